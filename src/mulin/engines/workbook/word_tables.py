"""A Word document's body as paragraphs and tables, with each table's cells in columns as a reader sees them."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from mulin.engines.workbook.package import BadWorkbookError, Element, OfficePackage
from mulin.engines.workbook.references import Area
from mulin.engines.workbook.word import (
    W,
    WordCell,
    WordPassage,
    WordRow,
    iter_word_children,
    read_word_row,
)


class WordTable(NamedTuple):
    """A table of a Word document."""

    rows: list[WordRow]

    @property
    def width(self) -> int:
        """Return the number of columns."""
        return max(cell.right for row in self.rows for cell in row.cells)

    def list_areas(self) -> list[tuple[Area, WordCell]]:
        """Return each cell that starts an area, with the rows and columns that it covers, counted from 1."""
        areas: list[tuple[Area, WordCell]] = []
        area_index_by_column: dict[int, int] = {}  # the index of the area that a merge continues, by its first column
        for number, row in enumerate(self.rows, 1):
            for cell in row.cells:
                index = area_index_by_column.get(cell.left)
                if cell.continues and index is not None:
                    area, first_cell = areas[index]
                    if area.bottom == number - 1:  # the area ends in the row above, so the cell extends it
                        areas[index] = area._replace(bottom=number), first_cell
                        continue

                area_index_by_column[cell.left] = len(areas)
                areas.append((Area(top=number, left=cell.left, bottom=number, right=cell.right), cell))

        return areas


def is_word_document(package: OfficePackage) -> bool:
    """Return whether an Office file is a Word document."""
    return bool(package.parse(package.main).tag == f"{W}document")


def list_word_blocks(package: OfficePackage) -> list[WordPassage | WordTable]:
    """Return a document's paragraphs and tables in reading order."""
    try:
        return _list_blocks(package.parse(package.main).find(f"{W}body"))
    except (ValueError, TypeError) as error:
        raise BadWorkbookError("not-xlsx") from error


def _list_blocks(parent: Element) -> list[WordPassage | WordTable]:
    blocks: list[WordPassage | WordTable] = []
    for element in iter_word_children(parent, "p", "tbl"):
        if element.tag == f"{W}p":
            blocks.append(WordPassage([element]))
        elif element.find(f"{W}tr/{W}tc/{W}tbl") is not None:  # a table that only places the tables inside it
            for cell in element.iterfind(f"{W}tr/{W}tc"):
                blocks += _list_blocks(cell)
        else:
            rows = [row for row in map(read_word_row, iter_word_children(element, "tr")) if row.cells]
            if rows:
                blocks.append(WordTable(_align_columns(rows)))

    return blocks


def _align_columns(rows: Sequence[WordRow]) -> list[WordRow]:
    """Renumber the cells' columns by the row with most cells, whose cells become the columns 1, 2, 3.

    The cells come numbered by Word's own grid, which gains a column for every misaligned border. For example, if the
    longest row's cells end in the grid columns 1, 4 and 5, and another row's in 3 and 5, then that row's first cell
    covers the columns 1 and 2, because 4 is the border nearest to 3, and its second cell is column 3.
    """
    reference_cells = max(rows, key=lambda row: len(row.cells)).cells
    grid_border_by_column = {column: cell.right for column, cell in enumerate(reference_cells, 1)}
    aligned_rows = []
    for row in rows:
        cells = []
        first_column = 1
        for index, cell in enumerate(row.cells):
            # Each later cell needs a column too. Of the columns left, the cell ends in the one whose border is nearest.
            later_cell_count = len(row.cells) - index - 1
            possible_last_columns = range(first_column, len(reference_cells) - later_cell_count + 1)
            grid_border = cell.right
            distances = {column: abs(grid_border_by_column[column] - grid_border) for column in possible_last_columns}
            last_column = min(distances, key=distances.__getitem__)
            cells.append(cell._replace(left=first_column, right=last_column))
            first_column = last_column + 1

        aligned_rows.append(WordRow(row.element, cells))

    return aligned_rows
