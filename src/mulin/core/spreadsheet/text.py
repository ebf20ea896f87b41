"""Reading of plain-text tables: CSV and its variants."""

from __future__ import annotations

import csv
import io
import re
from collections.abc import Collection, Sequence
from functools import lru_cache, partial
from itertools import islice
from typing import NamedTuple

from django.utils.translation import gettext as _

from mulin.core.spreadsheet import cells
from mulin.core.spreadsheet.fields import get_free_text_headings, get_known_headings
from mulin.core.spreadsheet.grid import MAX_COLUMNS, RawGrid
from mulin.core.spreadsheet.table import BadTable, SheetCell, SheetRow
from mulin.core.spreadsheet.vocabulary import normalize_heading

_SEPARATORS = ",;\t，|"
_SEPARATOR_DIRECTIVE = re.compile(r'"?sep=(.)"?\r?\n?', re.IGNORECASE)  # a first line that only Excel reads
_CELL_CACHE_SIZE = 20_000
_LONGEST_HEAD = 40
_BINARY_SAMPLE_LENGTH = 4000
_MAX_UNPRINTABLE_IN_SAMPLE = 40
_SEPARATOR_SAMPLE_LENGTH = 20_000
_SEPARATOR_SAMPLE_ROWS = 20
csv.field_size_limit(2**31 - 1)  # holds for the whole process, so no list may set it for itself


class _SeparatorScore(NamedTuple):
    """How well a separator splits a text; the fields are compared in this order."""

    has_headings: bool = False
    rows_of_usual_width: int = 0
    usual_width: int = 0


def _looks_binary(text: str) -> bool:
    if "\x00" in text:
        return True
    sample = text[:_BINARY_SAMPLE_LENGTH]
    unprintable_count = sum(not character.isprintable() and not character.isspace() for character in sample)
    return unprintable_count > _MAX_UNPRINTABLE_IN_SAMPLE


def parse_csv_grid(text: str, most: int) -> RawGrid:
    """Parse CSV text into rows, numbered as a spreadsheet shows them even if a cell spans several lines.

    Reading stops after `most` non-empty rows; it is for the caller to refuse a list that reaches that limit.

    Raises
    ------
    BadTable
        It is no text, or a quotation mark has no end.
    """
    if _looks_binary(text):
        raise BadTable(_("该文件不是表格。仅支持 Excel（XLSX、XLS）和 CSV。"))

    directive = _SEPARATOR_DIRECTIVE.match(text)
    separator = directive[1] if directive else _detect_separator(text)
    grid = RawGrid(read_rest=partial(_read_trailing_csv_cells, text, separator))
    build_cell = lru_cache(_CELL_CACHE_SIZE)(cells.build_displayed_text_cell)
    line_number = 0
    reader = csv.reader(io.StringIO(text, newline=""), delimiter=separator, strict=True)
    try:
        for line_number, row in enumerate(reader, start=1):
            if not any(row) or (directive and line_number == 1):
                continue

            line = tuple(map(build_cell, row[:MAX_COLUMNS]))
            if not grid.first_too_wide_row and any(row[MAX_COLUMNS:]):
                grid.first_too_wide_row = line_number
            if not any(cell.text for cell in line):  # nothing is left after cleaning the cells and cutting the row
                continue
            if len(grid.lines) >= most:
                break

            grid.lines.append(SheetRow(line_number, line))
    except csv.Error as error:
        raise BadTable(_("第 %(line)s 行无法读取：引号不成对。") % {"line": line_number + 1}) from error

    return grid


def _read_trailing_csv_cells(text: str, separator: str, line_numbers: Collection[int], column: int) -> dict[int, str]:
    """Return, for each of these lines, its cells from `column` on as one text, with the separators between them."""
    reader = csv.reader(io.StringIO(text, newline=""), delimiter=separator)
    rests = {}
    for number, row in enumerate(islice(reader, max(line_numbers)), start=1):
        if number in line_numbers:
            rests[number] = separator.join(row[column:]).rstrip(f"{separator} ")
    return rests


def _find_split_lines(
    heading_lines: Sequence[SheetRow], lines: Sequence[SheetRow], last_column: int, last_heading: str
) -> dict[int, SheetRow]:
    """Return, by line number, the rows whose cells beyond the last heading seem to come from an unquoted comma."""
    longer_lines = {line.number: line for line in lines if any(cell.text for cell in line.cells[last_column + 1 :])}

    # Free text, such as a note, often has commas, so any cell after it is taken to be a part of it.
    if normalize_heading(last_heading) in get_free_text_headings():
        return longer_lines

    # Otherwise the cells may just be in unnamed columns, if the heading row has room for them, as `name,phone,,` has.
    heading_width = max(len(line.cells) for line in heading_lines)
    fit_unnamed_columns = all(len(line.cells) <= heading_width for line in longer_lines.values())
    return {} if fit_unnamed_columns else longer_lines


def join_overflow_cells(
    grid: RawGrid, heading_lines: Sequence[SheetRow], lines: list[SheetRow]
) -> tuple[int, dict[int, SheetCell]]:
    """Repair, in `lines`, the rows in which an unquoted comma seems to have split the last column.

    For example, under the headings `name,note` the row `Li,old,deaf` gets the note "old,deaf". The surplus cell
    ("deaf") stays where it is.

    The import lets the user undo the repair. Return what it needs for that: the index of the last named column, and
    that column's original cells ("old") by line number.
    """
    last_column, last_heading = max(
        (column, cell.text) for line in heading_lines for column, cell in enumerate(line.cells) if cell.text
    )
    if grid.read_rest is None:  # the file is not plain text, so it has no separators
        return last_column, {}

    split_lines = _find_split_lines(heading_lines, lines, last_column, last_heading)
    joined_texts = grid.read_rest(split_lines.keys(), last_column) if split_lines else {}
    for index, line in enumerate(lines):
        if line.number in joined_texts:
            lines[index] = line.replace_cell(last_column, cells.build_text_cell(joined_texts[line.number]))
    return last_column, {number: line.cells[last_column] for number, line in split_lines.items()}


def _detect_separator(text: str) -> str:
    """Detect the separator: the one that yields known headings, or else the most rows of equal length."""
    known_headings = get_known_headings()
    first_line, _newline, _rest = text.partition("\n")
    if first_line.strip('\r"') in known_headings:  # one column: a Chinese comma in it is no separator
        return ","

    def count_headings(row: list[str]) -> int:
        return sum(0 < len(value) < _LONGEST_HEAD and normalize_heading(value) in known_headings for value in row)

    def score_separator(separator: str) -> _SeparatorScore:
        reader = csv.reader(io.StringIO(text[:_SEPARATOR_SAMPLE_LENGTH], newline=""), delimiter=separator)
        try:
            rows = list(islice(reader, _SEPARATOR_SAMPLE_ROWS))
        except csv.Error:
            return _SeparatorScore()

        has_headings = any(count_headings(row) > 1 for row in rows)
        widths = [len(row) for row in rows if len(row) > 1]
        usual_width = max(set(widths), key=widths.count, default=0)
        return _SeparatorScore(has_headings, widths.count(usual_width), usual_width)

    return max(_SEPARATORS, key=score_separator)
