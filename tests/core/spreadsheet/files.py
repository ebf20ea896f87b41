"""Files as people have them, made by the tests."""

from __future__ import annotations

import io
from collections.abc import Callable, Iterable
from typing import Any

import openpyxl

from mulin.core.spreadsheet import Sheet


def xlsx(*rows: Iterable[Any], change: Callable[[Any], None] | None = None, **sheets: list[list[Any]]) -> bytes:
    """A workbook of these rows, and of more sheets by name; `change` is given the workbook before it is saved."""
    book = openpyxl.Workbook()
    for row in rows:
        book.active.append(row)
    for name, more in sheets.items():
        sheet = book.create_sheet(name)
        for row in more:
            sheet.append(row)
    if change:
        change(book)
    out = io.BytesIO()
    book.save(out)
    return out.getvalue()


def texts(sheet: Sheet) -> list[list[str]]:
    """The entries as text."""
    return [[cell.text for cell in line.cells] for line in sheet.lines]
