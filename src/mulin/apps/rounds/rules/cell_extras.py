"""What a sheet says beside its values: colours and notes become columns, and numbers are rounded as it shows them."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace
from decimal import ROUND_HALF_UP, Decimal

from mulin.core.spreadsheet import Sheet, SheetCell, SheetRow
from mulin.core.spreadsheet.cells import EMPTY
from mulin.core.spreadsheet.table import CellExtras

# Headings are stored, and so stay Chinese.
FILL = "底色"
INK = "字体颜色"
NOTE = "批注"
_FRACTION = re.compile(r"-?[0-9]{1,11}\.([0-9]{1,20})")
_FEWEST_STRIPES = 6


def round_figure(text: str, decimals: int | None) -> str:
    """Return a figure with at most so many decimals, and any other text as it is.

    >>> round_figure("333.335", 2), round_figure("1.5", 2), round_figure("-0.001", 2)
    ('333.34', '1.5', '0.00')
    """
    match = _FRACTION.fullmatch(text)
    if decimals is None or match is None or len(match[1]) <= decimals:
        return text
    return f"{Decimal(text).quantize(Decimal(10) ** -decimals, ROUND_HALF_UP) + 0:f}"


def round_as_shown(cell: SheetCell) -> SheetCell:
    """Return a cell with the figure that its spreadsheet shows."""
    text = round_figure(cell.text, cell.extras.decimals)
    return cell if text == cell.text else cell._replace(text=text)


def is_uncomputed(cell: SheetCell) -> bool:
    """Return whether a cell has a formula whose result the file does not store."""
    return bool(cell.extras.formula and cell.fault) and cell.text.startswith("=")


def _describe_colours(sheet: Sheet, colours_by_column: Sequence[Sequence[str]]) -> list[str]:
    """Name each row's colours, and their columns where rows differ in that. A column all in one colour says nothing."""
    columns = {
        heading: colours
        for heading, colours in zip(sheet.head, colours_by_column, strict=True)
        if heading and len(set(colours)) > 1
    }

    rows = []
    for position in range(len(sheet.lines)):
        headings_by_colour: dict[str, list[str]] = {}
        for heading, colours in columns.items():
            if colours[position]:
                headings_by_colour.setdefault(colours[position], []).append(heading)
        rows.append(headings_by_colour)

    def describe(colour: str, headings: Sequence[str]) -> str:
        return colour if len(headings) == len(columns) else f"{colour}（{'、'.join(headings)}）"

    return ["；".join(describe(colour, headings) for colour, headings in row.items()) for row in rows]


def _describe_notes(sheet: Sheet, line: SheetRow) -> str:
    cells = zip(sheet.head, line.cells, strict=False)
    return "；".join(
        f"{heading}：{cell.extras.note}" if heading else cell.extras.note for heading, cell in cells if cell.extras.note
    )


def are_stripes(cells: Sequence[SheetCell]) -> bool:
    """Return whether colours merely alternate from row to row."""
    texts = [cell.text for cell in cells]
    return len(texts) >= _FEWEST_STRIPES and len(set(texts[::2])) == len(set(texts[1::2])) == 1


def add_extra_columns(sheet: Sheet) -> Sheet:
    """Return a sheet with a further column for its fills, its font colours and its notes, as far as it has any."""
    columns = [[line.cells[column].extras for line in sheet.lines] for column in range(len(sheet.head))]
    texts_by_kind = {
        FILL: _describe_colours(sheet, [[extras.fill for extras in column] for column in columns]),
        INK: _describe_colours(sheet, [[extras.ink for extras in column] for column in columns]),
        NOTE: [_describe_notes(sheet, line) for line in sheet.lines],
    }

    for kind, texts in texts_by_kind.items():
        if any(texts):
            heading = f"{kind}（原表）" if kind in sheet.head else kind
            extras = CellExtras(made_of=kind)
            cells = [EMPTY._replace(text=text, extras=extras) for text in texts]
            lines = (SheetRow(line.number, (*line.cells, cell)) for line, cell in zip(sheet.lines, cells, strict=True))
            sheet = replace(sheet, head=(*sheet.head, heading), lines=tuple(lines))
    return sheet
