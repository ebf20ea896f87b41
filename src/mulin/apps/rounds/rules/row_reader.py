"""How the workbook's evaluator reads the inputs of one row."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from decimal import Decimal

from mulin.engines.workbook.formulas import NoResultError
from mulin.engines.workbook.references import Area


class Unknown:
    """The value of a cell that says 不清楚, or whose own formula failed."""


UNKNOWN = Unknown()
Input = Decimal | str | Unknown | None  # a text is an option, and None an empty cell


@dataclass
class RowReader:
    """A `CellReader` whose `inputs` stand in A1, A2 and so on."""

    inputs: Sequence[Input] = ()

    def read_one(self, sheet: str, row: int, column: int) -> Decimal | str | None:
        """Return one input."""
        value = self.inputs[row - 1]
        if isinstance(value, Unknown):
            raise NoResultError
        return value

    def read_all(self, sheet: str, area: Area) -> Iterator[Decimal | str]:
        """Yield one input of SUM, MIN or MAX; unlike in a spreadsheet, an empty one is 0."""
        yield self.read_one(sheet, area.top, area.left) or Decimal(0)
