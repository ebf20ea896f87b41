"""Warnings about a whole list of residents, shown before it is imported."""

from __future__ import annotations

import re

from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.core.people.rules import phone as phones
from mulin.core.spreadsheet import Sheet
from mulin.core.spreadsheet.fields import Mapped


def list_resident_warnings(sheet: Sheet, mapped: Mapped) -> list[str]:
    """List warnings about a whole residents' list, to show before it is imported."""
    return [
        *_warn_of_masked_phones(sheet, mapped),
        *_warn_of_decimal_door_numbers(sheet, mapped),
    ]


def _warn_of_masked_phones(sheet: Sheet, mapped: Mapped) -> list[str]:
    """Warn that masked phone numbers are ignored, so new residents will have none."""
    if "phone" not in mapped:
        return []

    lines = [line.number for line in sheet.lines if phones.is_masked_phone(line.cells[mapped["phone"]].text)]
    if not lines:
        return []

    message = ngettext(
        "%(n)s 行的电话含星号（首次出现在第 %(line)s 行），未导入：已有居民的电话不变，新增居民的电话留空。",
        "%(n)s 行的电话含星号（首次出现在第 %(line)s 行），未导入：已有居民的电话不变，新增居民的电话留空。",
        len(lines),
    )
    return [message % {"n": len(lines), "line": lines[0]}]


def _warn_of_decimal_door_numbers(sheet: Sheet, mapped: Mapped) -> list[str]:
    """Warn that door 3.10 may have become 3.1, unless a trailing zero shows that the column was kept as text."""
    if "door" not in mapped:
        return []

    doors = {line.number: line.cells[mapped["door"]].text for line in sheet.lines}
    decimal_doors = {line: door for line, door in doors.items() if re.fullmatch(r"\d+\.\d{1,2}", door)}
    if not decimal_doors or any(re.fullmatch(r"\d+\.\d*0", door) for door in doors.values()):
        return []

    message = _(
        "门牌被填成了小数（第 %(line)s 行的 %(door)s）。表格软件会去掉末尾的 0（3.10 变为 3.1），"
        "导致两户合为一户。请核对原件，建议按 3-10 的格式填写。"
    )
    first_line = min(decimal_doors)
    return [message % {"line": first_line, "door": decimal_doors[first_line]}]
