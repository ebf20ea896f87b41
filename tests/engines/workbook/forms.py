"""Forms for tests, drawn as text: one line for each row, cells between bars.

A line that begins with `#` is ruled, with `!` ruled and red. `<` joins the cell to the left, `^` the cell above.
"""

from __future__ import annotations

import io
import warnings
from collections.abc import Callable
from typing import Any

import docx
import openpyxl
from openpyxl.styles import Alignment, Border, Font, Protection, Side

from mulin.engines.workbook import Document, Layout, read_form

RULED = Border(*[Side("thin")] * 4)
UNLOCKED = Protection(locked=False)


def _get_cell_text(rows: list[list[str]], row: int, column: int) -> str:
    """Return the text of a cell, or an empty one outside the drawing."""
    if row < len(rows) and column < len(rows[row]):
        return rows[row][column]
    return ""


def _find_merges(rows: list[list[str]]) -> list[tuple[int, int, int, int]]:
    """Return each merged area as (top, left, bottom, right), counted from 0."""
    merges = []
    for top, row in enumerate(rows):
        for left, text in enumerate(row):
            if text in {"<", "^"}:
                continue

            right = left
            bottom = top
            while _get_cell_text(rows, top, right + 1) == "<":
                right += 1
            while _get_cell_text(rows, bottom + 1, left) == "^":
                bottom += 1
            if (bottom, right) != (top, left):
                merges.append((top, left, bottom, right))

    return merges


def draw_sheet(sheet: Any, lines: tuple[str, ...] | list[str]) -> None:
    rows = [line.lstrip("#!").split("|") for line in lines]
    for number, (line, row) in enumerate(zip(lines, rows, strict=True), 1):
        is_ruled = line.startswith(("#", "!"))
        is_red = line.startswith("!")
        for column, text in enumerate(row, 1):
            cell = sheet.cell(number, column)
            if text not in {"", "<", "^"}:
                is_short_number = text.isascii() and text.isdigit() and len(text) < 6
                cell.value = int(text) if is_short_number else text
            if is_ruled:
                cell.border = RULED
                cell.alignment = Alignment("center", "center")
            if is_red:
                cell.font = Font(color="FFFF0000", size=11)

    for top, left, bottom, right in _find_merges(rows):
        sheet.merge_cells(start_row=top + 1, start_column=left + 1, end_row=bottom + 1, end_column=right + 1)


def draw_workbook(*lines: str, then: Callable[[Any], object] = lambda _sheet: None) -> bytes:
    """Draw the lines on the first sheet; `then` gets that sheet for further changes before it is saved."""
    book = openpyxl.Workbook()
    draw_sheet(book.active, lines)
    then(book.active)

    output = io.BytesIO()
    book.save(output)
    return output.getvalue()


def _add_table(document: Any, rows: list[list[str]]) -> None:
    table = document.add_table(rows=len(rows), cols=len(rows[0]), style="Table Grid")
    for top, left, bottom, right in _find_merges(rows):
        table.cell(top, left).merge(table.cell(bottom, right))

    for number, row in enumerate(rows):
        for column, text in enumerate(row):
            if text in {"<", "^"}:
                continue
            for character in text:
                table.cell(number, column).paragraphs[0].add_run(character)


def draw_document(*lines: str, then: Callable[[Any], object] = lambda _document: None) -> bytes:
    """Ruled lines make a table, others paragraphs. Every character is a run of its own, as after much editing."""
    document = docx.Document()
    table_rows = [line.removeprefix("#").split("|") for line in lines if line.startswith("#")]
    for line in lines:
        if not line.startswith("#"):
            paragraph = document.add_paragraph()
            for character in line:
                paragraph.add_run(character)
        elif not document.tables:  # the first ruled line places the one table, with all its rows
            _add_table(document, table_rows)

    then(document)
    output = io.BytesIO()
    document.save(output)
    return output.getvalue()


def read_layout(data: bytes, **answers: Any) -> Layout:
    layout = read_form(data, **answers)
    assert isinstance(layout, Layout)
    return layout


def read_document(data: bytes) -> Document:
    document = read_form(data)
    assert isinstance(document, Document)
    return document


def open_sheet(data: bytes, *, results: bool = True, name: str = "") -> Any:
    """Open the named or the first sheet; with `results`, a formula's cell holds its result instead of its text."""
    with warnings.catch_warnings(action="ignore"):
        book = openpyxl.load_workbook(io.BytesIO(data), data_only=results)
    return book[name] if name else book.worksheets[0]


def read_sheet_lines(data: bytes, first: int = 1, name: str = "") -> list[str]:
    """Return what openpyxl reads, drawn as the forms are."""
    lines = []
    for row in open_sheet(data, name=name).iter_rows(min_row=first, values_only=True):
        texts = ["" if value is None else str(value) for value in row]
        lines.append("|".join(texts).rstrip("|"))
    return lines


def read_document_lines(data: bytes) -> list[str]:
    """Return the paragraphs, then the rows of the tables, drawn as the forms are."""
    document = docx.Document(io.BytesIO(data))
    lines = [paragraph.text for paragraph in document.paragraphs]
    for table in document.tables:
        for row in table.rows:
            # python-docx repeats a merged cell for each column that it covers.
            distinct_cells = dict.fromkeys(cell._tc for cell in row.cells)
            texts = ["".join(paragraph.text for paragraph in cell.p_lst) for cell in distinct_cells]
            lines.append("|".join(texts))
    return lines
