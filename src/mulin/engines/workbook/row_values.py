"""Reading the values of one row of a table."""

from __future__ import annotations

from collections.abc import Sequence

from mulin.engines.workbook.body import is_placeholder_value
from mulin.engines.workbook.grid import SheetView
from mulin.engines.workbook.layout import Column, Row


def read_row_values(grid: SheetView, row_number: int, columns: Sequence[Column]) -> Row:
    """Read a row; a merged cell's value counts in each of its rows, but only in its first column.

    `values` are those that were typed in, as `grid.read_row` leaves out formulas. The open columns are those in which a
    value can still be written.
    """
    values = {}
    formula_results = {}
    continued_columns = []  # whose value stands in a merged cell that begins further up
    empty_columns = []
    for column in columns:
        area = grid.find_area(row_number, column.number)  # the merged cell that covers this one, or the cell itself
        is_first_column_of_area = area.left == column.number
        is_first_cell_of_area = is_first_column_of_area and area.top == row_number
        value = grid.read_row(area.top).get(area.left) if is_first_column_of_area else None
        if value is not None and not is_placeholder_value(value):
            values[column.number] = value
            if area.top < row_number:
                continued_columns.append(column.number)
        elif grid.sheet.has_formula(row_number, column.number):
            formula_results[column.number] = grid.sheet.read_cell(row_number, column.number).value
        elif is_first_cell_of_area and not column.reserved:  # a reserved column is left for signatures, for example
            empty_columns.append(column.number)

    open_columns = tuple(
        column_number for column_number in empty_columns if not grid.is_locked(row_number, column_number)
    )
    return Row(row_number, values, open_columns, results=formula_results, continued=tuple(continued_columns))
