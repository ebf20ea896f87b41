"""The types of a table's columns, and the numbers by which their values are sorted and summed."""

from __future__ import annotations

import re
from datetime import date
from decimal import Decimal

from django.utils.translation import gettext_lazy, gettext_noop

from mulin.core.questions import MANY, NUMBER, ONE, TEXT, Question

MONEY = "money"
DATE = "date"
YES_NO = "yesno"
PERSON = "person"
PHOTO = "photo"

TYPE_LABELS = {
    TEXT: gettext_lazy("文字"),
    NUMBER: gettext_lazy("数字"),
    MONEY: gettext_lazy("金额"),
    DATE: gettext_lazy("日期"),
    ONE: gettext_lazy("选项"),
    MANY: gettext_lazy("多选"),
    YES_NO: gettext_lazy("是 / 否"),
    PERSON: gettext_lazy("人员"),
    PHOTO: gettext_lazy("照片"),
}
NUMBER_TYPES = (NUMBER, MONEY)
CHOICE_TYPES = (ONE, MANY, YES_NO)
YES_NO_OPTIONS = (gettext_noop("是"), gettext_noop("否"))
TICKS = frozenset("√✓✔☑✅") | {"✔\ufe0f", "☑\ufe0f"}
OPTIONS_BY_MARK = dict.fromkeys(TICKS, YES_NO_OPTIONS[0]) | dict.fromkeys("×✗✘✕☒❌xX", YES_NO_OPTIONS[1])
HAS_PHOTO = gettext_noop("有照片")  # the value of an answer that is a photo

# `Answer.number` holds numbers and amounts in ten-thousandths, and a date as its ordinal.
NUMBER_SCALE = 10_000
NUMBER_LIMIT = 10**11  # below it, the sum of a full table fits into 64 bits
_STORED_NUMBER = re.compile(r"-?[0-9]{1,11}(?:\.[0-9]{1,4})?")


def compute_number(column: Question, value: str) -> int | None:
    """Return the `Answer.number` of a stored value, or None if it is no number, amount or date."""
    if column.kind in {NUMBER, MONEY} and _STORED_NUMBER.fullmatch(value):
        return int(Decimal(value) * NUMBER_SCALE)
    if column.kind != DATE:
        return None

    try:
        return date.fromisoformat(value).toordinal()
    except ValueError:  # such as 不愿回答
        return None


def format_number(column: Question, number: int) -> str:
    """Return an `Answer.number`, or a sum of them, as the column stores its values."""
    if column.kind == DATE:
        return date.fromordinal(number).isoformat()

    value = Decimal(number) / NUMBER_SCALE
    return f"{value:.2f}" if column.kind == MONEY else f"{value:f}"
