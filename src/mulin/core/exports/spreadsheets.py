"""CSV and XLSX writers that prevent formula injection and keep Chinese text intact."""

from __future__ import annotations

import csv
import io
import unicodedata
from codecs import BOM_UTF8
from collections.abc import Iterable, Iterator, Sequence
from datetime import date, datetime
from decimal import Decimal
from itertools import chain, islice
from typing import TYPE_CHECKING

from django.utils.timezone import localtime

from mulin.core.dates import format_iso_date, get_precision

if TYPE_CHECKING:
    from openpyxl import Workbook
    from openpyxl.worksheet._write_only import WriteOnlyWorksheet

HELD_SHEET = "mulin-held"
_HELD_CELL_LENGTH = 8000
_FORMULA_PREFIXES = ("=", "+", "-", "@", "\t", "\r", "＝", "＋", "－", "＠")
_WIDTH_SAMPLE_ROWS = 200  # rows that are measured to choose the column widths
# The limits of a column's width, in characters.
_NARROWEST = 8
_WIDEST = 48
_DATE_FORMAT = "yyyy-mm-dd"
_DATETIME_FORMAT = "yyyy-mm-dd hh:mm"


def escape_formula(text: str) -> str:
    """Prefix an apostrophe to text that a spreadsheet would evaluate as a formula.

    >>> escape_formula("=cmd|' /C calc'!A0"), escape_formula("王桂芳")
    ("'=cmd|' /C calc'!A0", '王桂芳')
    """
    return f"'{text}" if text.startswith(_FORMULA_PREFIXES) else text


def _format_cell(value: object) -> str:
    """Return a cell's value as text, with datetimes in local time."""
    if isinstance(value, datetime):
        return f"{localtime(value):%Y-%m-%d %H:%M}"
    if isinstance(value, date):
        return format_iso_date(value)
    return "" if value is None else str(value)


def _format_csv_cell(value: object) -> str:
    """Return a cell's text; the sign of a negative number begins no formula."""
    return str(value) if isinstance(value, int | Decimal) else escape_formula(_format_cell(value))


def stream_csv(rows: Iterable[Iterable[object]]) -> Iterator[bytes]:
    """Yield rows as CSV lines, after a BOM so that Excel reads Chinese correctly."""
    yield BOM_UTF8
    buffer = io.StringIO(newline="")
    writer = csv.writer(buffer)
    for row in rows:
        writer.writerow([_format_csv_cell(cell) for cell in row])
        yield buffer.getvalue().encode("utf-8", "replace")
        buffer.seek(0)
        buffer.truncate()


def build_csv(rows: Iterable[Iterable[object]]) -> bytes:
    """Return rows as the bytes of one CSV file."""
    return b"".join(stream_csv(rows))


def compute_display_width(text: str) -> int:
    """Return how many columns a text takes; wide ("W") and full-width ("F") characters take two."""
    return sum(2 if unicodedata.east_asian_width(character) in "WF" else 1 for character in text)


def _build_xlsx_cell(sheet: WriteOnlyWorksheet, value: object) -> object:
    """Build an XLSX cell: numbers and dates keep their type, and anything else is forced to text."""
    from openpyxl.cell.cell import ILLEGAL_CHARACTERS_RE, WriteOnlyCell  # slow to load

    if isinstance(value, int | Decimal) and not isinstance(value, bool):
        return value
    if isinstance(value, datetime):
        cell = WriteOnlyCell(sheet, localtime(value).replace(tzinfo=None))
        cell.number_format = _DATETIME_FORMAT
        return cell
    if isinstance(value, date) and not get_precision(value):
        cell = WriteOnlyCell(sheet, value)
        cell.number_format = _DATE_FORMAT
        return cell

    text = ILLEGAL_CHARACTERS_RE.sub("", _format_cell(value))
    if not text:
        return None  # a truly empty cell, which spreadsheets count and filter as such

    may_be_read_as_formula_or_number = text[0] in "=#+-.0123456789"
    if not may_be_read_as_formula_or_number:
        return text

    cell = WriteOnlyCell(sheet, text)
    cell.data_type = "s"  # a string, never a formula
    cell.number_format = "@"  # it stays text when edited, so a telephone number keeps its leading zero
    return cell


def _build_header_cells(sheet: WriteOnlyWorksheet, names: Sequence[object]) -> list[object]:
    from openpyxl.cell import WriteOnlyCell  # slow to load
    from openpyxl.styles import Font

    cells = [WriteOnlyCell(sheet, str(name)) for name in names]
    for cell in cells:
        cell.data_type = "s"  # users name their own columns
        cell.font = Font(bold=True)
    return list(cells)


def add_held_sheet(book: Workbook, held: str) -> None:
    """Add the sheet, which no menu unhides, with the text by which an import knows what a workbook held at first."""
    sheet = book.create_sheet(HELD_SHEET)
    sheet.sheet_state = "veryHidden"
    for start in range(0, len(held), _HELD_CELL_LENGTH):
        sheet.append([held[start : start + _HELD_CELL_LENGTH]])


def build_xlsx(rows: Iterable[Sequence[object]], held: str = "") -> bytes:
    """Return rows as the bytes of an XLSX workbook, with the first row as a frozen header."""
    from openpyxl import Workbook  # slow to load
    from openpyxl.utils import get_column_letter

    remaining_rows = iter(rows)
    sample_rows = list(islice(remaining_rows, _WIDTH_SAMPLE_ROWS))
    book = Workbook(write_only=True)
    sheet = book.create_sheet()
    sheet.freeze_panes = "A2"

    for number, column in enumerate(zip(*sample_rows, strict=True), start=1):
        width = max(compute_display_width(_format_cell(value)) for value in column) + 2
        sheet.column_dimensions[get_column_letter(number)].width = min(max(width, _NARROWEST), _WIDEST)

    for number, row in enumerate(chain(sample_rows, remaining_rows)):
        if number == 0:
            sheet.append(_build_header_cells(sheet, row))
        else:
            sheet.append([_build_xlsx_cell(sheet, value) for value in row])

    if held:
        add_held_sheet(book, held)

    buffer = io.BytesIO()
    book.save(buffer)
    return buffer.getvalue()
