"""The cells of one row of a staff list, as one viewer reads them."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import replace
from functools import singledispatch

from django.db.models import Model

from mulin.core.gate import Viewer
from mulin.core.workbench.columns import Cell, Column


@singledispatch
def find_fuller_label(_record: Model, _viewer: Viewer, _row_texts: Collection[str]) -> str:
    """Return the label of a record in a cell if its usual one would not tell the viewer which is meant, or else "".

    `core.places`, which this package may not import, answers for places.
    """
    return ""


def _complete_labels(cell: Cell, viewer: Viewer, row_texts: Collection[str]) -> Cell:
    if isinstance(cell.text, Model) and (text := find_fuller_label(cell.text, viewer, row_texts)):
        cell = replace(cell, text=text)
    if isinstance(cell.note, Model) and (note := find_fuller_label(cell.note, viewer, row_texts)):
        cell = replace(cell, note=note)
    return cell


def build_row_cells(columns: Sequence[Column], row: object, viewer: Viewer) -> list[Cell]:
    """Return a row's cell for each column."""
    cells = [column.build_cell(row) for column in columns]
    row_texts = {text for cell in cells for text in (cell.text, cell.note) if isinstance(text, str)}
    return [_complete_labels(cell, viewer, row_texts) for cell in cells]
