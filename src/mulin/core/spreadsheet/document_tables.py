"""The tables and lines of text that a Word or PDF file consists of."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple


class DocumentCell(NamedTuple):
    """A cell with the rows and columns that it covers in its table, counted from 1."""

    top: int
    left: int
    bottom: int
    right: int
    text: str
    is_struck_through: bool = False


class DocumentTable(NamedTuple):
    """A table of a document."""

    cells: list[DocumentCell]

    @classmethod
    def from_lines(cls, lines: Sequence[str], width: int) -> DocumentTable:
        """Build a table of one wide cell for each line, as titles and notes stand in a spreadsheet."""
        return cls(
            [DocumentCell(top=row, left=1, bottom=row, right=width, text=line) for row, line in enumerate(lines, 1)]
        )

    @property
    def width(self) -> int:
        """Return the number of columns."""
        return max((cell.right for cell in self.cells), default=0)

    @property
    def height(self) -> int:
        """Return the number of rows."""
        return max((cell.bottom for cell in self.cells), default=0)


Block = DocumentTable | str
