"""Computing the formulas of a workbook and storing their results.

Rows that were added to a sheet are copies of one template row. They are not in the XML or in `sheet.cells`, but in
`sheet.copies`: `values` maps each added row's number to its values, `styles` and `formulas` hold the template row's
cells by column, and `after` is the template row's number.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from decimal import Decimal

from mulin.engines.workbook.copies import RawValue
from mulin.engines.workbook.formulas import NoResultError, compile_formula
from mulin.engines.workbook.package import Element
from mulin.engines.workbook.references import Area, format_cell_reference
from mulin.engines.workbook.sheet import Sheet, clear_cell, store_cell_value

MOST_CELLS_READ = 5_000_000  # by all formulas together; a running total in every row reads the square of the rows
Result = str | Decimal | bool


def iter_existing_cells_in_range(sheet: Sheet, area: Area) -> Iterator[tuple[int, int]]:
    """Yield the cells of an area that exist in the file, without walking a whole empty column."""
    copied_rows = sheet.copies.values if sheet.copies else {}
    copied_columns = sheet.copies.styles if sheet.copies else {}  # every added row has the template row's columns

    # Walk the area's rows or the sheet's, whichever are fewer; the same goes for a single column. Either may include
    # cells that are missing or outside the area, so both are checked below.
    is_small_area = area.bottom - area.top < len(sheet.cells) + len(copied_rows)
    rows = range(area.top, area.bottom + 1) if is_small_area else sorted([*sheet.cells, *copied_rows])

    for row in rows:
        if not area.top <= row <= area.bottom:
            continue
        existing_columns = copied_columns if row in copied_rows else sheet.cells.get(row, {})
        columns = [area.left] if area.left == area.right else sorted(existing_columns)
        for column in columns:
            if column in existing_columns and area.left <= column <= area.right:
                yield row, column


@dataclass
class _ReadBudget:
    """How many more cells the formulas of all sheets together may read."""

    cells_left: int


class _Calculation:
    """The evaluator of one sheet's formulas, which computes each formula once, on demand."""

    def __init__(self, sheet: Sheet, calculations_by_name: dict[str, _Calculation], budget: _ReadBudget) -> None:
        self.sheet = sheet
        self.calculations_by_name = calculations_by_name
        self.budget = budget
        self.formulas_in_xml = {(row, column): formula for row, column, formula in sheet.list_formulas()}

        # By cell: its formula's element, and the row that the element stands in. The added rows have no elements
        # of their own, and use those of the row that they copy.
        self.formulas: dict[tuple[int, int], tuple[Element, int]] = {}
        if copies := sheet.copies:
            template_row = copies.after
            for row in copies.values:
                for column, formula in copies.formulas.items():
                    self.formulas[row, column] = (formula, template_row)

        for (row, column), formula in self.formulas_in_xml.items():
            self.formulas[row, column] = (formula, row)

        # Each element is compiled once, into a function of a row offset. For a formula in row 4, offset 0 computes
        # row 4 itself, and offset 3 its copy in row 7. None stands for a formula that is left to the spreadsheet.
        self.compiled: dict[Element, Callable[[int], Result] | None] = {}
        self.results: dict[tuple[int, int], RawValue] = {}

    def get_sheet_calculation(self, sheet: str) -> _Calculation:
        """Return the formula evaluator of the named worksheet, or raise `NoResultError` if there is none."""
        if sheet.casefold() not in self.calculations_by_name:
            raise NoResultError
        return self.calculations_by_name[sheet.casefold()]

    def read_one(self, sheet: str, row: int, column: int) -> RawValue:
        """Return one cell's value, computing its formula if it has one."""
        calculation = self.get_sheet_calculation(sheet) if sheet else self
        if (row, column) in calculation.formulas:
            return calculation.compute_cell((row, column))
        return calculation.sheet.read_raw(row, column)

    def read_all(self, sheet: str, area: Area) -> Iterator[RawValue]:
        """Yield the values of an area's cells that exist in the file."""
        calculation = self.get_sheet_calculation(sheet) if sheet else self
        for row, column in iter_existing_cells_in_range(calculation.sheet, area):
            self.budget.cells_left -= 1
            if self.budget.cells_left < 0:
                raise NoResultError
            yield calculation.read_one("", row, column)  # "" is that calculation's own sheet

    def compute_cell(self, position: tuple[int, int]) -> Result:
        """Return the result of the formula at a row and column, or raise `NoResultError`."""
        if position not in self.results:
            self.results[position] = None  # a formula that refers to itself finds no result
            formula, formula_row = self.formulas[position]
            if formula not in self.compiled:
                is_normal = formula.get("t", "normal") == "normal"  # not, say, an array formula
                self.compiled[formula] = compile_formula(formula.text or "", formula_row, self) if is_normal else None
            if compute := self.compiled[formula]:
                row, _column = position
                self.results[position] = compute(row - formula_row)

        result = self.results[position]
        if result is None:
            raise NoResultError

        return result

    def store_results(self) -> Iterator[str]:
        """Compute and store each formula's result, yielding the references of the cells left without one."""
        for position in sorted(self.formulas):  # from the top, so that a chain of rows needs no deep recursion
            with suppress(NoResultError):
                self.compute_cell(position)

            result = self.results[position]
            if position in self.formulas_in_xml:
                cell = self.formulas_in_xml[position].getparent()
                clear_cell(cell)
                if result is not None:
                    store_cell_value(cell, result)
            elif self.sheet.copies:
                row, column = position
                self.sheet.copies.values[row][column] = result

            if result is None:
                yield f"{self.sheet.name}!{format_cell_reference(*position)}"


def recompute_all_formulas(sheets: list[Sheet]) -> list[str]:
    """Replace every stored formula result, which may be stale, and return the cells left without one."""
    calculations: dict[str, _Calculation] = {}
    budget = _ReadBudget(cells_left=MOST_CELLS_READ)
    for sheet in sheets:
        calculations[sheet.name.casefold()] = _Calculation(sheet, calculations_by_name=calculations, budget=budget)
    return [cell for calculation in calculations.values() for cell in calculation.store_results()]
