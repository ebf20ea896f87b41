"""Conversion of stored spreadsheet values to cells: the text a person sees, and any sign of corruption."""

from __future__ import annotations

import re
import unicodedata
from datetime import datetime, time, timedelta
from functools import lru_cache

from django.utils.translation import gettext as _

from mulin.core.spreadsheet.table import SheetCell

EMPTY = SheetCell("")
# blanks, and marks nobody sees that come along when a number is copied out of a phone's contacts
_INVISIBLE_CHARACTERS = (
    " \t\r\n\v\f\x00\x1c\x1d\x1e\x1f\x85\xa0\u2002\u2003\u2009\u3000"
    "\u200b\u200c\u200d\u200e\u200f\u202a\u202b\u202c\u202d\u202e\u2060\ufeff"
)
_FORMULA_ERROR = re.compile(r"#(N/A|REF!|VALUE!|DIV/0!|NAME\?|NUM!|NULL!|SPILL!|CALC!|GETTING_DATA)")
_COMBINING_MARKS = re.compile("[\u0300-\u036f]")
_TOO_NARROW_MARKS = re.compile(r"#{4,}")
_SCIENTIFIC = re.compile(r"([1-9])(?:\.(\d+))?E\+(\d{2,3})")  # 1.38E+10: first digit, decimals, exponent
_QUOTED_AS_FORMULA = re.compile(r'="([^"]*)"')  # how exports keep a spreadsheet from reading a number
# An apostrophe, which Mulin and other programs put before a text that would begin a formula.
_APOSTROPHE_ESCAPED = re.compile(r"'[\d-]+|'[=+@＝＋－＠-].*", re.DOTALL)
_MONTH_DAY = re.compile(r"(\d{1,2})月(\d{1,2})日")
_FORMAT_LITERAL = re.compile(r'"[^"]*"|[\\_*!].|\[[^\]]*\]')  # the parts of a number format that are no placeholders
# A number format that shows a unit, like `0.00"元"`, or scales the number, like `0!.0000` or `0,`.
_UNIT_OR_SCALE = re.compile(r'[元万千亿亩㎡]|平[方米]|公顷|m[2²]|[!\\"]\.|0,(?![#0])')
# formats that Chinese Excel and WPS know by number only (ECMA-376, 18.8.30)
_DATE_FORMAT = 'yyyy"年"m"月"d"日"'
_MONTH_FORMAT = 'yyyy"年"m"月"'
_MONTH_DAY_FORMAT = 'm"月"d"日"'
_MINUTE_FORMAT = 'h"时"mm"分"'
_SECOND_FORMAT = 'h"时"mm"分"ss"秒"'
CHINESE_FORMATS = (
    dict.fromkeys((27, 36, 50, 52, 57), _MONTH_FORMAT)
    | dict.fromkeys((28, 29, 51, 53, 54, 58), _MONTH_DAY_FORMAT)
    | dict.fromkeys((32, 34, 55), _MINUTE_FORMAT)
    | dict.fromkeys((33, 35, 56), _SECOND_FORMAT)
    | {30: "m-d-yy", 31: _DATE_FORMAT}
)
LONGEST_NUMBER = 10**15  # spreadsheets keep 15 digits


def resolve_number_format(number: int, custom_format: str = "") -> str:
    """Return a cell's custom number format, or else the built-in one with that id."""
    from openpyxl.styles.numbers import BUILTIN_FORMATS  # slow to load

    if custom_format.startswith("reserved-0x"):  # how Apache POI writes down the formats it has no words for
        number = int(custom_format.removeprefix("reserved-0x") or "0", 16)
    elif custom_format:
        return custom_format
    return CHINESE_FORMATS.get(number) or BUILTIN_FORMATS.get(number, "General")


def build_text_cell(text: str) -> SheetCell:
    """Build a cell from text, trimming invisible characters and undoing export escapes."""
    text = text.strip(_INVISIBLE_CHARACTERS)
    if not text:
        return EMPTY
    if _COMBINING_MARKS.search(text):  # a Mac writes é as two code points; other texts stay unchanged
        text = unicodedata.normalize("NFC", text)

    first_character = text[0]  # tested first, so that an ordinary cell meets none of these patterns
    if first_character == "#" and (_FORMULA_ERROR.fullmatch(text) or _TOO_NARROW_MARKS.fullmatch(text)):
        return build_error_cell(text)
    if first_character == "=" and (quoted_match := _QUOTED_AS_FORMULA.fullmatch(text)):
        return SheetCell(quoted_match[1].strip(_INVISIBLE_CHARACTERS))
    if first_character == "'" and _APOSTROPHE_ESCAPED.fullmatch(text):
        return SheetCell(text[1:])

    match = _SCIENTIFIC.fullmatch(text) if "E+" in text else None
    if match:
        first_digit, decimals, exponent = match.groups(default="")
        return _expand_exponent_notation(text, first_digit, decimals, int(exponent))

    return SheetCell(text)


def build_displayed_text_cell(text: str) -> SheetCell:
    """Build a cell from a format such as CSV that stores only displayed text, recognising 3月12日 as a date.

    A spreadsheet turns a typed door number such as 3-12 into the date 3月12日. `typed` keeps the 3-12, so that an
    import field for such numbers can restore it.
    """
    cell = build_text_cell(text)
    match = _MONTH_DAY.fullmatch(cell.text) if cell.text.endswith("日") else None
    if match:
        month, day = match.groups()
        return SheetCell(cell.text, date=True, typed=f"{int(month)}-{int(day)}")
    return cell


def flag_struck_through(cell: SheetCell) -> SheetCell:
    """Flag a struck-through cell as an error, since offices mark obsolete values that way."""
    if cell is EMPTY:
        return cell
    return cell._replace(fault=_("该单元格带有删除线。如不需要请删除内容，如需保留请去掉删除线。"))


def build_error_cell(text: str) -> SheetCell:
    """Build an invalid cell from a spreadsheet error value such as #REF! or ####."""
    if text.startswith("##"):
        return SheetCell(
            text, fault=_("该单元格只有 ####，可能因列宽不足在保存时丢失了内容。请加宽该列，保存后重新上传。")
        )
    return SheetCell(text, fault=_("该单元格的公式有错误（%(error)s），请直接填写内容。") % {"error": text})


def build_formula_cell(text: str) -> SheetCell:
    """Build an invalid cell for a formula whose result the file does not store."""
    message = _("该单元格的公式（%(formula)s）尚未计算。请用 Excel 或 WPS 打开并保存后重新上传。")
    return SheetCell(text, fault=message % {"formula": text[:40]})


def build_boolean_cell(value: bool) -> SheetCell:  # noqa: FBT001 - the cell's value
    """Build a cell that reads 是 (yes) or 否 (no)."""
    return SheetCell("是" if value else "否")


def _expand_exponent_notation(text: str, first_digit: str, decimals: str, exponent: int) -> SheetCell:
    """Expand exponent notation if no digit is lost: 1.944E+03 is 1944, but 1.38E+10 is flagged as rounded."""
    if len(decimals) < exponent:
        return SheetCell(text, fault=_format_rounded_number_error(text))
    shifted = f"{first_digit}{decimals[:exponent]}.{decimals[exponent:]}"  # the point moved `exponent` places right
    return SheetCell(shifted.rstrip("0").rstrip("."))


def _format_rounded_number_error(text: str) -> str:
    message = _("长数字被表格软件转成了 %(text)s，末尾几位已丢失。请将该列设为“文本”格式，对照原件重新填写。")
    return message % {"text": text}


@lru_cache(maxsize=512)
def _classify_number_format(number_format: str) -> str:
    """Return a number format's kind: zero_padded, duration, percent, unit, plain, month, date_without_year or date."""
    from openpyxl.styles.numbers import is_date_format, is_timedelta_format  # slow to load

    if re.fullmatch(r"0{2,}", number_format):
        return "zero_padded"
    if is_timedelta_format(number_format):
        return "duration"
    if not is_date_format(number_format):
        if "%" in _FORMAT_LITERAL.sub("", number_format):
            return "percent"
        return "unit" if _UNIT_OR_SCALE.search(number_format) else "plain"

    # Drop quoted and escaped text, brackets and later sections: m"月"d"日";@ leaves md.
    placeholders = re.sub(r'"[^"]*"|\\.|\[[^\]]*\]|;.*', "", number_format.lower())
    if {"y", "m"} <= set(placeholders) and "d" not in placeholders:
        return "month"

    shows_year_or_time = set(placeholders) & set("yhse")  # e is the year of an era
    lacks_year = "m" in placeholders and "d" in placeholders and not shows_year_or_time
    return "date_without_year" if lacks_year else "date"


def build_number_cell(value: float, form: str, epoch: datetime) -> SheetCell:
    """Build a cell from a number, as a date, time or percentage if its number format `form` says so."""
    kind = _classify_number_format(form)
    if kind == "plain":
        return _build_plain_number_cell(value)
    if kind == "percent":
        return SheetCell(f"{value * 100:.12g}%")
    if kind == "unit":
        return _build_plain_number_cell(value)._replace(format=form)
    if kind == "zero_padded":  # as in 0000, which pads to four digits
        return _build_plain_number_cell(value, digits=len(form))
    return _convert_serial_date(value, kind, epoch)


def _build_plain_number_cell(value: float, digits: int = 0) -> SheetCell:
    """Build a cell from a plain number, zero-padded to `digits` if given."""
    if value != int(value):
        # With `g`, a very small value would be written with an exponent.
        text = f"{value:.15f}".rstrip("0").rstrip(".") if abs(value) < 1 else f"{value:.15g}"
        return SheetCell(text)

    text = str(int(value))
    if abs(value) >= LONGEST_NUMBER:
        return SheetCell(text, fault=_format_rounded_number_error(text))
    if digits:
        return SheetCell(text.zfill(digits))
    # `SheetCell.number` is a warning, not a type: it marks a value that may have lost a leading zero by being stored as
    # a number. An import refuses such a cell in a column of identifiers.
    return SheetCell(text, number=may_lack_leading_zero(text))


def may_lack_leading_zero(text: str) -> bool:
    """Return whether a number could be a landline that lost its leading zero; mobiles begin with 1.

    >>> may_lack_leading_zero("57188880001"), may_lack_leading_zero("13800001234"), may_lack_leading_zero("88880001")
    (True, False, False)
    """
    is_mobile = len(text) == 11 and text[0] == "1"
    return len(text) > 8 and not is_mobile


def _convert_serial_date(value: float, kind: str, epoch: datetime) -> SheetCell:
    """Build a cell from a duration, time or date, which a spreadsheet stores as a number of days."""
    from openpyxl.utils.datetime import from_excel  # slow to load

    try:
        if kind == "duration":
            minutes = round(value * 24 * 60)
            return SheetCell(f"{minutes // 60}:{minutes % 60:02}")
        moment = from_excel(value, epoch)
    except OverflowError, ValueError:
        return build_error_cell("####")

    if isinstance(moment, time):
        timespec = "seconds" if moment.second else "minutes"
        return SheetCell(moment.isoformat(timespec))
    if not isinstance(moment, datetime):
        return build_error_cell("####")
    return build_date_cell(moment, short=kind == "date_without_year")._replace(month_only=kind == "month")


def build_date_cell(moment: datetime, *, short: bool = False) -> SheetCell:
    """Build a date cell, with the time if there is one; `short` means it is displayed without its year.

    A date without a year may be a number such as 3-12 that the spreadsheet misread, so `typed` keeps that form.
    """
    moment = (moment + timedelta(milliseconds=500)).replace(microsecond=0)  # rounded to the nearest second
    is_midnight = moment.time() == time()
    text = moment.date().isoformat() if is_midnight else moment.isoformat(" ")
    typed = f"{moment.month}-{moment.day}" if short else ""
    return SheetCell(text, date=True, typed=typed)
