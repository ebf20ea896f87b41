"""A value as a file holds it becomes a cell: what a person sees there, and whether that can be what she meant."""

from __future__ import annotations

import re
import unicodedata
from datetime import datetime, time, timedelta
from functools import lru_cache

from django.utils.translation import gettext as _

from mulin.project.spreadsheet.table import Cell

EMPTY = Cell("")
# blanks, and marks nobody sees that come along when a number is copied out of a phone's contacts
_ENDS = (
    " \t\r\n\v\f\x00\x1c\x1d\x1e\x1f\x85\xa0\u2002\u2003\u2009\u3000"
    "\u200b\u200c\u200d\u200e\u200f\u202a\u202b\u202c\u202d\u202e\u2060\ufeff"
)
_ERROR = re.compile(r"#(N/A|REF!|VALUE!|DIV/0!|NAME\?|NUM!|NULL!|SPILL!|CALC!|GETTING_DATA)")
_APART = re.compile("[\u0300-\u036f]")
_WIDTH = re.compile(r"#{4,}")
_SCIENTIFIC = re.compile(r"([1-9])(?:\.(\d+))?E\+(\d{2,3})")
_QUOTED = re.compile(r'="([^"]*)"')  # how exports keep a spreadsheet from reading a number
_MARKED = re.compile(
    r"'[\d-]+|'[=+@＝＋－＠-].*", re.DOTALL
)  # what this product and others put before what begins a formula
_MONTH_DAY = re.compile(r"(\d{1,2})月(\d{1,2})日")
_LITERAL = re.compile(r'"[^"]*"|[\\_*!].|\[[^\]]*\]')  # the parts of a number format that are no placeholders
_UNIT_OR_SCALE = re.compile(r'[元万千亿亩㎡]|平[方米]|公顷|m[2²]|[!\\"]\.|0,(?![#0])')
# formats that Chinese Excel and WPS know by number only (ECMA-376, 18.8.30)
_DAY, _MONTH, _SHORT = 'yyyy"年"m"月"d"日"', 'yyyy"年"m"月"', 'm"月"d"日"'
_HOUR, _SECOND = 'h"时"mm"分"', 'h"时"mm"分"ss"秒"'
CHINESE_FORMATS = (
    dict.fromkeys((27, 36, 50, 52, 57), _MONTH)
    | dict.fromkeys((28, 29, 51, 53, 54, 58), _SHORT)
    | dict.fromkeys((32, 34, 55), _HOUR)
    | dict.fromkeys((33, 35, 56), _SECOND)
    | {30: "m-d-yy", 31: _DAY}
)
LONGEST_NUMBER = 10**15  # spreadsheets keep 15 digits


def format_of(number: int, own: str = "") -> str:
    """The number format that a file names by its number, or its own."""
    from openpyxl.styles.numbers import BUILTIN_FORMATS  # noqa: PLC0415 - slow to load

    if own.startswith("reserved-0x"):  # how Apache POI writes down the formats it has no words for
        number, own = int(own[11:] or "0", 16), ""
    return own or CHINESE_FORMATS.get(number) or BUILTIN_FORMATS.get(number, "General")


def of_text(text: str) -> Cell:
    """A cell that holds text, or stands in a file that holds nothing else."""
    text = text.strip(_ENDS)
    if not text:
        return EMPTY
    if _APART.search(text):  # é as two signs, as a Mac writes it; other texts stay sign for sign
        text = unicodedata.normalize("NFC", text)
    first = text[0]
    if first == "#" and (_ERROR.fullmatch(text) or _WIDTH.fullmatch(text)):
        return of_error(text)
    if first == "=" and (quoted := _QUOTED.fullmatch(text)):
        return Cell(quoted[1].strip(_ENDS))
    if first == "'" and _MARKED.fullmatch(text):
        return Cell(text[1:])
    if "E+" in text and (found := _SCIENTIFIC.fullmatch(text)):
        return _written_out(text, found[1], found[2] or "", int(found[3]))
    return Cell(text)


def of_shown(text: str) -> Cell:
    """A cell of a file that holds only what a spreadsheet showed when it was saved, like CSV."""
    cell = of_text(text)
    if cell.text.endswith("日") and (day := _MONTH_DAY.fullmatch(cell.text)):
        return Cell(cell.text, date=True, typed=f"{int(day[1])}-{int(day[2])}")
    return cell


def struck(cell: Cell) -> Cell:
    """A cell in struck-through type, by which offices mark what no longer holds."""
    if cell is EMPTY:
        return cell
    return cell._replace(fault=_("这一格在表里划掉了。不要了，请删掉；还要，请去掉删除线。"))


def of_error(text: str) -> Cell:
    """What a spreadsheet shows where it could not compute or show something."""
    if text.startswith("##"):
        return Cell(text, fault=_("这一格只有 ####：列太窄，存的时候丢了内容。请把列拉宽，重新保存再来。"))
    return Cell(text, fault=_("这一格是算错了的公式（%(error)s），请改成要写的内容。") % {"error": text})


def of_formula(text: str) -> Cell:
    """A formula whose result the file does not hold."""
    said = _("这一格是公式（%(formula)s），还没有算出来。请用 Excel 或 WPS 打开，保存一次再来。")
    return Cell(text, fault=said % {"formula": text[:40]})


def of_truth(value: bool) -> Cell:  # noqa: FBT001 - the cell's value
    """A ticked or unticked cell."""
    return Cell("是" if value else "否")


def _written_out(text: str, first: str, part: str, moved: int) -> Cell:
    """A number in exponent notation, where all its digits are there: 1.944E+03 is 1944, 1.38E+10 is any of millions."""
    if len(part) < moved:
        return Cell(text, fault=_rounded(text))
    return Cell(f"{first}{part[:moved]}.{part[moved:]}".rstrip("0").rstrip("."))


def _rounded(text: str) -> str:
    said = _("表格软件把这个长数字变成了 %(text)s，后面几位丢了。请把这一列设成“文本”格式，照原件重新填。")
    return said % {"text": text}


@lru_cache(maxsize=512)
def _kind(form: str) -> str:
    """What a number format makes of a number: noughts, duration, short (no year), date, percent, unit, or nothing."""
    from openpyxl.styles.numbers import is_date_format, is_timedelta_format  # noqa: PLC0415 - slow to load

    if re.fullmatch(r"0{2,}", form):
        return "noughts"
    if is_timedelta_format(form):
        return "duration"
    if not is_date_format(form):
        return "percent" if "%" in _LITERAL.sub("", form) else "unit" if _UNIT_OR_SCALE.search(form) else ""
    signs = re.sub(r'"[^"]*"|\\.|\[[^\]]*\]|;.*', "", form.lower())
    return "short" if "m" in signs and "d" in signs and not set(signs) & set("yhse") else "date"


def of_number(value: float, form: str, epoch: datetime) -> Cell:
    """A number, which is a date, a time or a percentage where its format says so."""
    kind = _kind(form)
    if kind == "percent":
        return Cell(f"{value * 100:.12g}%")
    if kind == "unit":
        return _plain_number(value)._replace(format=form)
    if kind and kind != "noughts":
        return _moment(value, kind, epoch)
    return _plain_number(value, len(form) if kind else 0)


def _plain_number(value: float, digits: int = 0) -> Cell:
    """A number, with noughts in front where its format asks for so many digits."""
    if value != int(value):
        return Cell(f"{value:.15f}".rstrip("0").rstrip(".") if abs(value) < 1 else f"{value:.15g}")
    text = str(int(value))
    if abs(value) >= LONGEST_NUMBER:
        return Cell(text, fault=_rounded(text))
    if digits:
        return Cell(text.zfill(digits))
    return Cell(text, number=may_lack_nought(text))


def may_lack_nought(text: str) -> bool:
    """Whether a number is long enough for a telephone with its area code, and no mobile, which begins with 1.

    >>> may_lack_nought("57188880001"), may_lack_nought("13800001234"), may_lack_nought("88880001")
    (True, False, False)
    """
    return len(text) > 8 and not (len(text) == 11 and text[0] == "1")


def _moment(value: float, kind: str, epoch: datetime) -> Cell:
    from openpyxl.utils.datetime import from_excel  # noqa: PLC0415 - slow to load

    try:
        if kind == "duration":
            minutes = round(value * 24 * 60)
            return Cell(f"{minutes // 60}:{minutes % 60:02}")
        found = from_excel(value, epoch)
    except (OverflowError, ValueError):
        return of_error("####")
    if isinstance(found, time):
        return Cell(found.isoformat("seconds" if found.second else "minutes"))
    if not isinstance(found, datetime):
        return of_error("####")
    return of_moment(found, short=kind == "short")


def of_moment(moment: datetime, *, short: bool = False) -> Cell:
    """A date, with its time where it has one; `short`: it is shown without its year."""
    moment = (moment + timedelta(milliseconds=500)).replace(microsecond=0)
    text = moment.date().isoformat() if moment.time() == time() else moment.isoformat(" ")
    return Cell(text, date=True, typed=f"{moment.month}-{moment.day}" if short else "")
