"""The file of rejected rows: the same format and columns as the upload, plus a column of reasons.

When the file is uploaded again, the last column is recognised and ignored. Template rows that begin with
“例：” are examples and are ignored too.

The rows must parse as they did in the original. So the file keeps the title, cell formats and merged
cells, and has a line above its headings with the columns and answers that were chosen.
"""

from __future__ import annotations

import csv
import io
import json
import re
from codecs import BOM_UTF8, BOM_UTF16_BE, BOM_UTF16_LE
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from datetime import datetime
from itertools import groupby
from typing import Any, NamedTuple

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.exports.spreadsheets import escape_formula
from mulin.core.imports.plan import RowProblem
from mulin.core.imports.questions import NONE, UNREAD, ImportDraft
from mulin.core.imports.staging import StagedUpload
from mulin.core.imports.steps import commas, totals
from mulin.core.imports.steps.merged_cells import find_merged_row_groups
from mulin.core.places.coordinates import CoordinateSystem
from mulin.core.spreadsheet import Sheet, SheetCell, SheetRow, cells, read_spreadsheet
from mulin.core.spreadsheet.import_field import ImportField
from mulin.core.spreadsheet.shape import TableShape
from mulin.core.spreadsheet.vocabulary import normalize_heading
from mulin.engines.workbook import Area

_REASONS = ImportField("reasons", gettext_lazy("哪里不对"), ())  # known by its label in every language
CHOICES_PREFIX = "上次导入时的选择（请不要改）："
# Two keys of the line of choices; see `collect_choices_for_rejects_file`.
DIVIDED = "divided"
COORDINATES = "coordinates"
MAX_CELL_LENGTH = 30_000  # the most characters written into one cell
EXCEL = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
REASONS_COLUMN_WIDTH = 60
_SEPARATOR_SAMPLE_BYTES = 2000  # how much of an uploaded CSV file is searched for its separator
# File signatures; old Excel files and web pages are returned as XLSX.
WRITTEN_BY_EXCEL = (b"PK", b"\xd0\xcf\x11\xe0", b"\x09\x08", b"<")


class RejectedRowsFile(NamedTuple):
    """A file to download: its bytes, content type and extension."""

    data: bytes
    kind: str
    ending: str


def read_staged_list(upload: StagedUpload, longest: int, shape: TableShape | None = None) -> Sheet:
    """Read the chosen sheet of an upload, which may be a corrected file of rejected rows, by default in its shape."""
    if shape is None:
        has_former_choice = upload.heading_line and not upload.shape
        shape = TableShape((upload.heading_line, 0)) if has_former_choice else TableShape.from_json(upload.shape)

    sheet = read_spreadsheet(upload.data, sheet=upload.sheet, longest=longest, shape=shape)
    return strip_error_column(replace(sheet, file_name=upload.name))


def strip_error_column(sheet: Sheet) -> Sheet:
    """Return a sheet without the reasons column of an earlier rejection."""
    sheet = _extract_embedded_import_choices(sheet)
    kept_columns = [index for index, name in enumerate(sheet.head) if normalize_heading(name) not in _REASONS.keys]
    if len(kept_columns) == len(sheet.head):
        return sheet

    return replace(
        sheet,
        head=tuple(sheet.head[index] for index in kept_columns),
        lines=tuple(SheetRow(line.number, tuple(line.cells[index] for index in kept_columns)) for line in sheet.lines),
        partial=True,  # rejected rows are only part of a list
    )


def _extract_embedded_import_choices(sheet: Sheet) -> Sheet:
    """Move earlier import choices from a re-uploaded sheet's title to `embedded_choices`; ignore a corrupted line."""
    title, prefix, choices_json = sheet.title.partition(CHOICES_PREFIX)
    if not prefix:
        return sheet

    choices = {}
    with suppress(ValueError, AttributeError, RecursionError):
        stored_choices, _end = json.JSONDecoder().raw_decode(choices_json)  # ignores any text after the JSON
        # Earlier versions wrote a field's column under "map:", and "" for none.
        choices = {re.sub("^map:", "column:", key): str(value) or NONE for key, value in stored_choices.items()}

    return replace(
        sheet,
        title=title.strip(),
        embedded_choices=choices,
        partial=True,
        has_section_titles=sheet.has_section_titles or DIVIDED in choices,
    )


def collect_choices_for_rejects_file(draft: ImportDraft, coordinates: str = "") -> dict[str, str]:
    """Collect what a file of rejected rows must carry so that its rows are read as they were in the whole list.

    The result has these keys:

    - The key of each question that the import asked, with its answer.
    - "use:" and a heading, for each column that the user chose.
    - `DIVIDED`, if the list was divided into buildings or village groups, by a column or by section titles.
    - `COORDINATES`, with the coordinate system that was chosen, if any.
    """
    # Answers about totals, examples and new buildings hold only for the rows as they were uploaded.
    one_time_key_prefixes = (totals.KEY, totals.EXAMPLE_KEY, "buildings:")
    choices = {key: answer for key, answer in draft.answers.items() if not key.startswith(one_time_key_prefixes)}

    # In a village, a bare door number such as "12" is a whole address, unless the list is divided into buildings or
    # groups. The rejected rows alone may no longer show that division. When they are uploaded again, DIVIDED sets
    # `Sheet.has_section_titles`, so that a row which lacks its building is refused again.
    if draft.sheet.has_section_titles or any(draft.get_raw_text(line, "building") for line in draft.sheet.lines):
        choices[DIVIDED] = "yes"

    choices |= {key: code for key, code in draft.list_column_choices().items() if code != UNREAD}
    if coordinates:
        choices[COORDINATES] = coordinates
    return choices


def format_import_choices_line(choices: Mapping[str, str]) -> str:
    """Format the line of the user's import choices that stands above the headings of a rejected-rows file."""
    return CHOICES_PREFIX + json.dumps(choices, ensure_ascii=False)


def find_embedded_coordinate_system(sheet: Sheet) -> str:
    """Return the coordinate system chosen for the list that these rejected rows came from, or ""."""
    system = sheet.embedded_choices.get(COORDINATES, "")
    return system if system in CoordinateSystem.values else ""


def _add_rows_sharing_merged_cells(reasons_by_line: dict[int, list[str]], sheet: Sheet, column: int) -> None:
    """Give a reason to each row that shares a merged cell of a column with a rejected row."""
    for group in find_merged_row_groups(sheet.lines, column):
        if any(line.number in reasons_by_line for line in group):
            for line in group:
                reasons_by_line.setdefault(line.number, [_("本行与有错误的行共用合并单元格，因此一并退回。")])


def group_reasons_by_line(
    sheet: Sheet, problems: Iterable[RowProblem], quantities: Iterable[int]
) -> dict[int, list[str]]:
    """Return why each row is rejected; rows that share a merged cell in one of `quantities` go back together."""
    reasons_by_line: dict[int, list[str]] = defaultdict(list)
    for problem in problems:
        reason = f"{problem.column}：{problem.what}" if problem.column else problem.what
        reasons_by_line[problem.line].append(reason)

    for column in quantities:
        if column < len(sheet.head):
            _add_rows_sharing_merged_cells(reasons_by_line, sheet, column)
    return reasons_by_line


def build_rejected_rows_file(
    data: bytes,
    sheet: Sheet,
    problems: Iterable[RowProblem],
    *,
    more: Sequence[str] = (),
    choices: Mapping[str, str] | None = None,
    quantities: Iterable[int] = (),
) -> RejectedRowsFile:
    """Build a file of an import's rejected rows, each with all its reasons.

    `more` are extra columns for answering a question, and `choices` come from `collect_choices_for_rejects_file`.
    Rows that share a merged cell in one of the columns `quantities` are returned together.
    """
    reasons_by_line = group_reasons_by_line(sheet, problems, quantities)

    choices = choices or {}
    if choices.get(commas.KEY) != commas.JOIN:  # a joined text stays only if the user said that it belongs together
        sheet = sheet.split_overflow_cells()

    added_headings = [name for name in more if name not in sheet.head]
    head = [*sheet.head, *added_headings, _("哪里不对")]
    blank_cells = [SheetCell("")] * len(added_headings)
    rows = [
        [*line.cells, *blank_cells, SheetCell("；".join(reasons_by_line[line.number]))]
        for line in sheet.lines
        if line.number in reasons_by_line
    ]

    choices_line = format_import_choices_line(choices) if choices else ""
    title_lines = [text[:MAX_CELL_LENGTH] for text in (sheet.title, choices_line) if text]
    return _build_file_like_upload(data, title_lines, head, rows)


def _build_file_like_upload(
    data: bytes, title_lines: Sequence[str], head: Sequence[str], rows: Sequence[Sequence[SheetCell]]
) -> RejectedRowsFile:
    """Build a CSV file or a workbook, whichever the uploaded `data` was and the rows allow."""
    if not data.startswith(WRITTEN_BY_EXCEL):
        return _build_csv_file(data, title_lines, head, rows)

    all_cells = [cell for row in rows for cell in row]
    has_date_without_year = any(cell.date and _parse_cell_datetime(cell) is None for cell in all_cells)
    has_merged_cells = any(cell.group for cell in all_cells)
    # A web page that poses as an Excel file may hold a date without a year, such as 3月12日, which a workbook cannot
    # store as a date. Such rows go into a CSV file. If there are merged cells, which only a workbook can keep, the
    # workbook is built all the same and holds that date as text.
    if has_date_without_year and not has_merged_cells:
        # The upload was no CSV file and has no separator or encoding to copy. Empty `data` gives commas and UTF-8.
        return _build_csv_file(data=b"", title_lines=title_lines, head=head, rows=rows)

    return _build_xlsx_file(title_lines, head, rows)


def _build_csv_file(
    data: bytes, title_lines: Sequence[str], head: Sequence[str], rows: Iterable[Sequence[SheetCell]]
) -> RejectedRowsFile:
    """Build a CSV file with the separator and encoding of the uploaded file."""
    encoding, bom = _detect_encoding_and_bom(data)
    sample = data[:_SEPARATOR_SAMPLE_BYTES].decode(encoding, "replace")
    separator = max((",", "\t", ";"), key=sample.count)

    buffer = io.StringIO(newline="")
    writer = csv.writer(buffer, delimiter=separator)
    padding = [""] * (len(head) - 1)
    writer.writerows([escape_formula(text), *padding] for text in title_lines)
    writer.writerow(map(escape_formula, head))
    writer.writerows([escape_formula(cell.text) for cell in row] for row in rows)

    content = bom + buffer.getvalue().encode(encoding, "replace")
    return RejectedRowsFile(content, f"text/csv; charset={encoding}", "csv")


def _detect_encoding_and_bom(data: bytes) -> tuple[str, bytes]:
    for bom, encoding in ((BOM_UTF16_LE, "utf-16-le"), (BOM_UTF16_BE, "utf-16-be")):
        if data.startswith(bom):
            return encoding, bom
    try:
        data.decode("utf-8")
    except UnicodeDecodeError:
        return "gb18030", b""
    return "utf-8", BOM_UTF8


def _build_xlsx_file(
    title_lines: Sequence[str], head: Sequence[str], rows: Sequence[Sequence[SheetCell]]
) -> RejectedRowsFile:
    """Build an XLSX file that keeps numbers and dates, and stores text as text, so no cell becomes a formula."""
    from openpyxl import Workbook  # slow to load
    from openpyxl.cell import WriteOnlyCell
    from openpyxl.styles import Alignment, Font
    from openpyxl.utils import get_column_letter
    from openpyxl.worksheet.cell_range import MultiCellRange

    struck_fault = cells.flag_struck_through(SheetCell("x")).fault  # the fault that any struck-through cell carries
    wrapped_alignment = Alignment(wrap_text=True, vertical="top")
    struck_font = Font(strike=True)

    def build_cell(cell: SheetCell, *, wrap: bool = True) -> object:
        value, number_format = _get_xlsx_value_and_format(cell, struck=cell.fault == struck_fault)
        xlsx_cell = WriteOnlyCell(worksheet, value=value)
        xlsx_cell.number_format = number_format
        if isinstance(value, str):
            xlsx_cell.data_type = "s"
            if wrap:
                xlsx_cell.alignment = wrapped_alignment

        if cell.fault == struck_fault:
            xlsx_cell.font = struck_font

        return xlsx_cell

    book = Workbook(write_only=True)
    worksheet = book.create_sheet()
    worksheet.column_dimensions[get_column_letter(len(head))].width = REASONS_COLUMN_WIDTH

    for text in title_lines:
        worksheet.append([build_cell(SheetCell(text), wrap=False)])
    worksheet.append([build_cell(SheetCell(name)) for name in head])
    for row in rows:
        worksheet.append([build_cell(cell) for cell in row])

    heading_row = len(title_lines) + 1
    worksheet.merged_cells = MultiCellRange(" ".join(map(str, _list_merged_areas(rows, first_row=heading_row + 1))))

    buffer = io.BytesIO()
    book.save(buffer)
    return RejectedRowsFile(buffer.getvalue(), EXCEL, "xlsx")


def _list_merged_areas(rows: Sequence[Sequence[SheetCell]], first_row: int) -> Iterator[Area]:
    """Yield each merged area, counted from 1; the rows begin at `first_row`."""
    for column, column_cells in enumerate(zip(*rows, strict=True), start=1):
        top = first_row
        for group, run in groupby(cell.group for cell in column_cells):
            size = len(list(run))
            if group and size > 1:
                yield Area(top, column, top + size - 1, column)
            top += size


def _parse_cell_datetime(cell: SheetCell) -> datetime | None:
    with suppress(ValueError):
        return datetime.fromisoformat(cell.text)
    return None


def _get_xlsx_value_and_format(cell: SheetCell, *, struck: bool) -> tuple[Any, str]:
    """Return the value and number format that reproduce a cell in a workbook.

    A cell's `fault` says that its text cannot be what was meant; being `struck` through is one such fault. A faulty
    cell is written so that it is rejected again if the user uploads the file without correcting it.
    """
    text = cell.text
    moment = _parse_cell_datetime(cell) if cell.date else None
    if moment:
        if cell.typed:  # typed as 3-12, and turned into a date by the spreadsheet
            return moment, "m-d"
        return moment, ("yyyy-mm-dd hh:mm:ss" if " " in text else "yyyy-mm-dd")

    # A spreadsheet keeps only 15 digits of a number, so a longer one, such as an identity number, is read as digits
    # with a fault. Written as text, the rounded digits would look intact, so they are written as a number again.
    has_damaged_value = bool(cell.fault) and not struck
    is_rounded = has_damaged_value and text.isdecimal()
    if cell.number or cell.format or is_rounded:
        with suppress(ValueError):
            number = int(text) if text.isdecimal() else float(text)
            return number, cell.format or "0"
    if has_damaged_value and text.startswith("="):  # an uncomputed formula would pass for a name as text
        text = "#VALUE!"

    # XML cannot hold control characters, so a workbook spells them as _xHHHH_.
    return re.sub(r"[\x00-\x08\x0b\x0c\x0e-\x1f]", lambda match: f"_x{ord(match[0]):04X}_", text), "@"
