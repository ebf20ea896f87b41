"""Turning the answer that was typed for a column of a table into the text that is stored."""

from __future__ import annotations

import re
from contextlib import suppress
from datetime import date
from fractions import Fraction

from django.utils.translation import gettext as _

from mulin.apps.rounds.rules.column_types import DATE, MONEY, NUMBER_LIMIT, NUMBER_SCALE, PERSON, PHOTO, format_number
from mulin.apps.rounds.rules.columns import DECLINED_OR_UNSURE, Column
from mulin.apps.rounds.rules.formula_results import compute_typed_formula
from mulin.apps.rounds.rules.option_lists import SEPARATOR, find_spelled_out_options
from mulin.apps.rounds.rules.secret_numbers import is_masked_secret
from mulin.apps.rounds.rules.typed_texts import explain_refused_value, require_no_secret_number
from mulin.core import parsing
from mulin.core.parsing.days import parse_month_and_day
from mulin.core.parsing.numerals import parse_number
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.questions import MANY, NUMBER, TEXT, parse_question_answer
from mulin.core.refusals import Refusal, require, require_max_length

LONGEST_ANSWER = 200
_LONGEST_QUOTE = 20
_SIGN = re.compile("^¥?[-−负]")
_BIRTH = re.compile("出生|生日|birth", re.IGNORECASE)


def asks_for_birth(column: Column) -> bool:
    """Return whether a column's days are births, which need not be near today."""
    return bool(_BIRTH.search(f"{column.label} {column.fact}"))


def find_yearless_day(column: Column, typed: str, today: date) -> date | None:
    """Return the nearest day that a text such as 1月5日 or 1/5 can mean; None for other texts, and for a birth."""
    month_and_day = parse_month_and_day(typed)
    if month_and_day is None or asks_for_birth(column):
        return None

    days = []
    for year in (today.year - 1, today.year, today.year + 1):
        with suppress(ValueError):
            days.append(date(year, *month_and_day))
    return min(days, key=lambda day: abs(day - today), default=None)


def parse_answer(column: Column, typed: str) -> str:
    """Return the text to store for an answer that stays with the table, and changes no resident's record."""
    text = collapse_whitespace(typed)
    if text in DECLINED_OR_UNSURE or text in column.options:
        return text
    if column.secret:
        return _parse_secret_text(text)
    if column.kind in {TEXT, PERSON}:
        return parse_free_text(text)
    if column.kind in {NUMBER, MONEY}:
        read_number = compute_typed_formula if text.startswith(("=", "＝")) else _parse_signed_number
        return format_number(column, read_number(column, text))
    if column.kind == DATE:
        return parsing.parse_typed_date(text).isoformat()
    require(column.kind != PHOTO, _("此列只能上传照片，请打开该行上传。"))

    chosen_options = _parse_chosen_options(column, text)
    is_allowed_count = column.kind == MANY or len(chosen_options) == 1
    require(chosen_options and is_allowed_count, _("请从列表中选择。"))
    return SEPARATOR.join(chosen_options)


def parse_free_text(typed: str) -> str:
    """Return a typed text as a table may keep it, or raise `Refusal`."""
    text = require_max_length(collapse_whitespace(typed), LONGEST_ANSWER)
    require_no_secret_number(text)
    if reason := explain_refused_value(text):
        raise Refusal(reason)
    return text


def _parse_secret_text(text: str) -> str:
    require(not is_masked_secret(text), _("此列保密，只显示尾号。请填写完整号码。"))
    if reason := explain_refused_value(text):
        raise Refusal(reason)
    return require_max_length(text, LONGEST_ANSWER)


def _parse_signed_number(column: Column, text: str) -> int:
    """Parse a number or an amount into ten-thousandths; nothing is rounded."""
    unsigned_text, minus_count = _SIGN.subn("", parsing.normalize_for_parsing(text).removeprefix("+"))
    value: Fraction | None
    if column.kind == MONEY:
        amount = parsing.parse_money(unsigned_text)
        require(not amount.rounded, _("金额最多保留两位小数。"))
        value = Fraction(amount.hundredths, 100)
    else:
        value = parse_number(unsigned_text.removesuffix("个"))
    if value is None:
        raise parsing.build_invalid_input_refusal(_("无法识别“%(text)s”，请只填写数字，如 3、-2 或 1.5。"), text)

    number = value * NUMBER_SCALE
    require(value < NUMBER_LIMIT and number.denominator == 1, _("数字最多 11 位整数、4 位小数。编号请使用文字列。"))
    return -int(number) if minus_count else int(number)


def _parse_chosen_options(column: Column, text: str) -> list[str]:
    """Return the options that a text names, either in their own words or by their numbers, which count from 1."""
    # An answer may have waited on a phone while its option was renamed.
    options_by_name = dict(column.former_options) | {option: option for option in column.options}
    names = [text] if text in options_by_name else find_spelled_out_options(text, list(options_by_name))
    if names is not None:
        named_options = {options_by_name[name] for name in names}
        return [option for option in column.options if option in named_options]

    # Among the options 2, 4 and 6, a typed 3 must not become the third.
    has_numeric_options = any(option[:1].isdecimal() for option in column.options)
    if has_numeric_options or not text[:1].isnumeric():
        message = _("“%(text)s”不是此列的选项。可选：%(options)s。")
        raise Refusal(message % {"text": text[:_LONGEST_QUOTE], "options": SEPARATOR.join(column.options)})

    option_numbers = parse_question_answer(column, text)
    return [column.options[number - 1] for number in option_numbers]
