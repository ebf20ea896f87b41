"""A sheet as a reader sees it: the texts of each row, with a merged cell counting once."""

from __future__ import annotations

from collections.abc import Iterable
from decimal import Decimal
from functools import cached_property

from mulin.engines.workbook.labels import FormCell
from mulin.engines.workbook.package import MAIN
from mulin.engines.workbook.references import Area, format_cell_reference
from mulin.engines.workbook.sheet import Sheet, Value
from mulin.engines.workbook.styles import read_bool_attribute

MAX_COLUMNS_READ = 256  # columns that are looked at
DEFAULT_WIDTH = 9.0  # digits
_WHOLE_NUMBER_LIMIT = 10**20  # larger numbers stay Decimal


class SheetView:
    """A view of the values typed into a sheet; the results of formulas are left out."""

    def __init__(self, sheet: Sheet) -> None:
        self.sheet = sheet
        self.last = sheet.find_last_near_row()
        self._values: dict[int, dict[int, Value]] = {}

    def read_row(self, row: int) -> dict[int, Value]:
        """Return a worksheet row's entered values by column, with whole numbers as int and merges only once."""
        if row in self._values:
            return self._values[row]

        values: dict[int, Value] = {}
        for column, xml_element in self.sheet.cells.get(row, {}).items():
            has_content = len(xml_element) > 0  # a cell that is only formatted has no child elements
            if not has_content or column > MAX_COLUMNS_READ:
                continue
            area = self.find_area(row, column)
            if area.top != row or area.left != column:
                continue

            cell = self.sheet.read_cell(row, column)
            value = cell.value
            if isinstance(value, Decimal) and abs(value) < _WHOLE_NUMBER_LIMIT and value == int(value):
                value = int(value)
            is_empty = value is None or (isinstance(value, str) and not value.strip())
            if not cell.formula and not is_empty:
                values[column] = value

        self._values[row] = values
        return values

    def find_area(self, row: int, column: int) -> Area:
        """Return the merged area that contains a cell, or the cell alone."""
        return self.sheet.find_merge(row, column) or Area(row, column, row, column)

    def read_text(self, row: int, column: int) -> str:
        """Return the text a cell shows, taking it from the merged area's first cell if the cell is merged."""
        area = self.find_area(row, column)
        value = self.read_row(area.top).get(area.left)
        return "" if value is None else str(value)

    def list_texts(self, row: int) -> dict[Area, str]:
        """Return a row's texts from left to right, including merged cells that reach into it from above."""
        columns = {*self.read_row(row), *(area.left for area in self.sheet.list_merges(row))}
        texts = {self.find_area(row, column): self.read_text(row, column) for column in sorted(columns)}
        return {area: text for area, text in texts.items() if text}

    def list_row_texts(self, row: int) -> list[str]:
        """Return a row's own values as texts, from the first column to the last that has one."""
        values = self.read_row(row)
        return [str(values.get(column, "")).strip() for column in range(1, max(values, default=0) + 1)]

    def is_ruled(self, row: int, columns: Iterable[int]) -> bool:
        """Return whether most of a row's cells in the given columns have borders."""
        areas = {self.find_area(row, column) for column in columns}
        ruled_count = sum(self.sheet.read_style(area.top, area.left).ruled for area in areas)
        return 2 * ruled_count > len(areas)

    def is_hidden(self, row: int) -> bool:
        """Return whether a row is hidden."""
        return read_bool_attribute(self.sheet.rows.get(row), "hidden")

    def is_locked(self, row: int, column: int) -> bool:
        """Return whether the sheet's protection forbids writing into a cell."""
        return self.sheet.protected and self.sheet.read_style(row, column).locked

    @cached_property
    def widths(self) -> dict[int, float]:
        """Return the explicit column widths, in digits; a hidden column has width 0."""
        widths: dict[int, float] = {}
        for element in self.sheet.root.iterfind(f"{MAIN}cols/{MAIN}col"):
            first_column = int(element.get("min", 1))
            last_column = min(int(element.get("max", 0)), MAX_COLUMNS_READ)
            for column in range(first_column, last_column + 1):
                is_hidden = read_bool_attribute(element, "hidden")
                widths[column] = 0 if is_hidden else float(element.get("width", DEFAULT_WIDTH))
        return widths

    def list_fields(self, rows: Iterable[int]) -> list[FormCell]:
        """Return the cells of the given rows that have text or are framed for an answer."""
        fields = []
        for row in rows:
            for column in sorted(self.sheet.cells.get(row, ())):
                area = self.find_area(row, column)
                style = self.sheet.read_style(row, column)
                framed = style.ruled or (self.sheet.protected and not style.locked)
                text = self.read_text(row, column)
                starts_here = area.top == row and area.left == column
                if starts_here and column <= MAX_COLUMNS_READ and (text or framed):
                    # A formula's cell reads as empty, and would be taken for a blank to fill in. Nothing looks for the
                    # "="; it only gives the cell a text.
                    if self.sheet.has_formula(row, column):
                        text = "="
                    visible_area = area._replace(bottom=min(area.bottom, self.last))
                    fields.append(FormCell(format_cell_reference(row, column), visible_area, text, framed))

        return fields
