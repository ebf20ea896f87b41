"""The table of a preview: the first rows of a list, or those of a count table.

A slot is a part of the form that can be filled: a column, a labelled row of a count table, or a blank outside the
table. `opened.layout` is the table as it was uploaded, and `plan` holds what will be written into it.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.sheets.desk.preview.values import format_cell_value, format_masked_value
from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.queries.plan import FillPlan, PlannedRow
from mulin.apps.sheets.rules.setup import SERIAL, RowMode, Slot
from mulin.core.workbench import Cell
from mulin.engines.workbook import Part

SHOWN_ROWS = 3
SHOWN_COUNTS = 200


@dataclass
class PreviewTable:
    """The headings and cells of a preview's table, each computed when the template asks for it."""

    opened: OpenForm
    plan: FillPlan

    @property
    def is_counts(self) -> bool:
        """Return whether the table holds numbers of residents."""
        return self.opened.setup.mode == RowMode.COUNTS

    @property
    def shown_rows(self) -> list[PlannedRow]:
        """Return the planned rows that the page has room for."""
        shown_count = SHOWN_COUNTS if self.is_counts else SHOWN_ROWS
        return self.plan.rows[:shown_count]

    @property
    def columns(self) -> list[Slot]:
        """Return the slots of the visible columns."""
        return [slot for slot in self.opened.slots_by_key.values() if slot.column and not slot.column.hidden]

    @property
    def headings(self) -> list[tuple[str, str]]:
        """Return each visible column's label, and in a count table whom it counts."""
        return [(slot.label, self.plan.measure_descriptions.get(slot.key, "")) for slot in self.columns]

    @property
    def rows(self) -> list[tuple[str, str, list[Cell]]]:
        """Return the label, whom it counts, and the cells, for the first rows of a list or those of a count table."""
        # A count table has one planned row for each row slot, in the same order, with a description of whom it counts.
        # Other tables have no row slots, so all their rows get "".
        descriptions = [
            self.plan.measure_descriptions.get(slot.key, "")
            for slot in self.opened.slots_by_key.values()
            if slot.row_number
        ]

        table_rows = []
        for index, planned_row in enumerate(self.shown_rows):
            label = self._get_row_label(planned_row)
            description = descriptions[index] if index < len(descriptions) else ""
            cells = [self._build_cell(planned_row, slot, serial_number=index + 1) for slot in self.columns]
            table_rows.append((label, description, cells))
        return table_rows

    @property
    def has_labels(self) -> bool:
        """Return whether the table's rows have labels of their own, as in a count table."""
        return any(slot.row_number for slot in self.opened.slots_by_key.values()) or bool(self._parts)

    @property
    def _parts(self) -> tuple[Part, ...]:
        """Return the labelled sections of a new list; empty for a count table or a pre-filled sheet."""
        if not self.opened.layout or self.opened.has_rows or self.is_counts:
            return ()
        return self.opened.layout.parts

    def _get_row_label(self, planned_row: PlannedRow) -> str:
        if self._parts:
            return self._parts[planned_row.part].label
        return planned_row.subject.label if self.has_labels else ""

    def _build_cell(self, planned_row: PlannedRow, slot: Slot, serial_number: int) -> Cell:
        if figure := planned_row.figures.get(slot.key):
            return Cell(str(figure.count.number), href=figure.count.url) if figure.count else Cell("—")
        if slot.key in planned_row.changed_cells:  # only ages are written over, and they need no masking
            return Cell(format_cell_value(slot, planned_row.changed_cells[slot.key]))

        uploaded_value = self._find_uploaded_value(planned_row, slot)
        if uploaded_value is not None:
            return Cell(format_masked_value(self.opened, slot, uploaded_value), style="soft")
        if self._holds_formula(planned_row, slot):
            return Cell(_("公式"), style="soft")
        if self._shows_serial_number(slot):
            return Cell(str(serial_number))

        text = format_masked_value(self.opened, slot, planned_row.cells.get(slot.key))
        is_link = bool(text) and self._names_subject(slot)
        href = planned_row.subject.url if is_link else ""
        return Cell(text, href=href)

    def _find_uploaded_value(self, planned_row: PlannedRow, slot: Slot) -> Any:
        """Return what the uploaded file holds in a cell, or None if it holds nothing or that is not kept."""
        layout = self.opened.layout
        column = slot.column
        if not (layout and column and planned_row.row_number):
            return None
        if self.plan.update and column.serial:  # an update numbers the rows anew
            return None

        for row in layout.rows:
            if row.number == planned_row.row_number:
                return row.values.get(column.number)
        return None

    def _holds_formula(self, planned_row: PlannedRow, slot: Slot) -> bool:
        """Return whether a cell is in a column of formulas, or in a total row that has no cell to fill."""
        if not slot.column:
            return False
        if slot.column.formula:
            return True

        total_rows = self.opened.layout.total_rows if self.opened.layout else ()
        # `row.open` holds the numbers of a row's empty, writable columns.
        return any(row.number == planned_row.row_number and not row.open for row in total_rows)

    def _shows_serial_number(self, slot: Slot) -> bool:
        if self.opened.setup.get(slot).source == SERIAL:
            return True
        # A locked column is never written to and so has no source, but a locked serial column has its own numbers.
        return bool(slot.column and slot.column.serial and slot.column.locked)

    def _names_subject(self, slot: Slot) -> bool:
        """Return whether a column holds the resident's name, or the key of the record that a row is about."""
        fact = self.opened.setup.get(slot).fact
        record_type = self.opened.record_type
        return fact == "name" or (record_type is not None and fact == record_type.key)
