"""Reading the values of one row of a table."""

from __future__ import annotations

from collections.abc import Sequence

from mulin.engines.workbook.body import is_placeholder_value
from mulin.engines.workbook.grid import SheetView
from mulin.engines.workbook.layout import Column, Row


def read_row_values(grid: SheetView, row_number: int, columns: Sequence[Column]) -> Row:
    """Read a row; a merged cell's value counts in each of its rows, but only in its first column."""
    values = {}
    formula_results = {}
    continued_columns = []  # whose value stands in a merged cell that begins further up
    empty_columns = []
    for column in columns:
        area = grid.find_area(row_number, column.number)  # the merged cell that covers this one, or the cell itself
        is_first_column_of_area = area.left == column.number
        value = grid.read_row(area.top).get(area.left) if is_first_column_of_area else None
        if value is not None and not is_placeholder_value(value):
            values[column.number] = value
            if area.top < row_number:
                continued_columns.append(column.number)
        elif grid.sheet.has_formula(row_number, column.number):
            formula_results[column.number] = grid.sheet.read_cell(row_number, column.number).value
        elif (
            area.top == row_number and is_first_column_of_area and not column.reserved
        ):  # reserved: e.g. for signatures
            empty_columns.append(column.number)

    open_columns = tuple(
        column_number for column_number in empty_columns if not grid.is_locked(row_number, column_number)
    )
    return Row(row_number, values, open_columns, results=formula_results, continued=tuple(continued_columns))
