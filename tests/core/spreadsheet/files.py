"""Files as people have them, made by the tests."""

from __future__ import annotations

import io
from collections.abc import Callable, Iterable
from typing import Any

import openpyxl

from mulin.core.spreadsheet import Sheet
from mulin.core.spreadsheet.fields import analyze_headings
from mulin.core.spreadsheet.import_field import ImportField


def build_xlsx(*rows: Iterable[Any], change: Callable[[Any], None] | None = None, **sheets: list[list[Any]]) -> bytes:
    """Return a workbook of these rows, plus further sheets by name; `change` may edit it before it is saved."""
    book = openpyxl.Workbook()
    for row in rows:
        book.active.append(row)

    for name, sheet_rows in sheets.items():
        sheet = book.create_sheet(name)
        for row in sheet_rows:
            sheet.append(row)

    if change:
        change(book)

    buffer = io.BytesIO()
    book.save(buffer)
    return buffer.getvalue()


def list_cell_texts(sheet: Sheet) -> list[list[str]]:
    """Return the text of each cell of the data rows."""
    return [[cell.text for cell in line.cells] for line in sheet.lines]


def find_ambiguous_fields(fields: tuple[ImportField, ...], head: tuple[str, ...]) -> dict[str, tuple[str, ...]]:
    """Return the fields that several columns fit equally well, with those columns' headings."""
    matches = analyze_headings(head).match_fields_to_columns(fields)
    return {code: tuple(head[index] for index in columns) for code, columns in matches.items() if len(columns) > 1}
