"""The parts of a filled form's preview page.

`plan` holds what will be written into the form. A slot is a column, a labelled row or a single blank of the form. The
roll is the register of residents.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from functools import cached_property
from typing import Any

from mulin.apps.sheets.desk.preview import access_log
from mulin.apps.sheets.desk.preview.remarks import list_remarks
from mulin.apps.sheets.desk.preview.table import PreviewTable
from mulin.apps.sheets.desk.preview.values import SHOWN_NAMES, format_masked_value
from mulin.apps.sheets.queries.files import write_filled_file
from mulin.apps.sheets.queries.form_loading import OpenForm, list_writable_columns
from mulin.apps.sheets.queries.matching import RowMatch
from mulin.apps.sheets.queries.plan import FillPlan, PlannedRow
from mulin.apps.sheets.queries.row_subjects import RowSubject
from mulin.apps.sheets.rules.setup import EMPTY, TABLE, TYPED, Slot
from mulin.core.refusals import catch_refusal, require
from mulin.engines.workbook import Filled


@dataclass
class FillPreview:
    """The parts of a filled form's preview page, each computed when the template asks for it."""

    opened: OpenForm
    plan: FillPlan

    def __post_init__(self) -> None:
        self.table = PreviewTable(self.opened, self.plan)
        self.differences = self.plan.differences[:SHOWN_NAMES]  # pre-filled cells that disagree with the roll
        self.cell_changes = self.plan.update.changes[:SHOWN_NAMES] if self.plan.update else []

    @cached_property
    def _written(self) -> tuple[Filled | None, str]:
        """Return the filled file and "", or None and the reason why it cannot be written."""
        with catch_refusal() as attempt:
            require(not self.plan.refusal, self.plan.refusal)
            plan = self.plan
            if not self.opened.layout:  # each row would be a copy of the whole file; the preview needs only one
                plan = replace(plan, rows=plan.rows[:1])
            return write_filled_file(self.opened, plan), ""
        return None, attempt.why

    @property
    def refusal(self) -> str:
        """Return the reason why the filled file cannot be produced, or an empty string."""
        _filled, refusal = self._written
        return refusal

    @property
    def remarks(self) -> list[str]:
        """Return the remaining warnings that the worker should read before handing in the file."""
        filled, _refusal = self._written
        return list_remarks(self.opened, self.plan, filled)

    @property
    def own_slots(self) -> list[Slot]:
        """Return the columns, or the blanks of a form without a table, that are left to the worker."""
        slots = [slot for slot in list_writable_columns(self.opened) if slot.line <= 1]
        assignments = ((slot, self.opened.setup.get(slot)) for slot in slots)
        return [slot for slot, assignment in assignments if assignment.source in {EMPTY, TYPED} and not assignment.text]

    @property
    def missing(self) -> list[dict[str, Any]]:
        """Return, for each slot of the form, the residents whose value is missing from the resident roll."""
        gaps = []
        for slot in self.opened.slots_by_key.values():
            source = self.opened.setup.get(slot).source
            without_value = self.plan.missing.get(slot.key, ())
            subjects = [subject for subject in without_value if source not in subject.refused_sources]
            if subjects:
                gaps.append(
                    {
                        "slot": slot,
                        "is_from_table": source.startswith(TABLE),
                        "count": len(subjects),
                        "subjects": subjects[:SHOWN_NAMES],
                        "required": slot.column and slot.column.required,
                    }
                )
        return gaps

    @property
    def uncounted(self) -> list[tuple[str, Any]]:
        """Return the count table's cells where missing data left some people uncounted."""
        cells = []
        for planned_row in self.table.shown_rows:
            for key, figure in planned_row.figures.items():
                if figure.count and figure.count.uncounted:
                    cells.append((f"{planned_row.subject.label} · {self.opened.slots_by_key[key].label}", figure.count))
        return cells[:SHOWN_NAMES]

    @property
    def shown_differences(self) -> list[tuple[PlannedRow, str, object, object]]:
        """Return (row, column, sheet's value, roll's value) for pre-filled cells that differ from the roll."""
        differences: list[tuple[PlannedRow, str, object, object]] = []
        for difference in self.differences:
            slot = difference.slot
            sheet_value = format_masked_value(self.opened, slot, difference.sheet_value)
            roll_value = format_masked_value(self.opened, slot, difference.roll_value)
            differences.append((difference.planned_row, slot.label, sheet_value, roll_value))
        return differences

    @property
    def changed_cells(self) -> list[tuple[RowSubject, str, object, object]]:
        """Return the resident, the column, and the old and the new value of each cell that an update changes."""
        return [
            (
                change.planned_row.subject,
                change.slot.label,
                format_masked_value(self.opened, change.slot, change.sheet_value),
                format_masked_value(self.opened, change.slot, change.roll_value),
            )
            for change in self.cell_changes
        ]

    @property
    def unmatched(self) -> list[RowMatch]:
        """Return the sheet's existing rows that match no current resident."""
        removed_numbers = {match.row.number for match in self.plan.update.removed} if self.plan.update else set()
        failed_matches = (match for match in self.plan.matches if match.person is None or match.reason == "left")
        return [match for match in failed_matches if match.row.number not in removed_numbers][:SHOWN_NAMES]

    def log_previewed_people(self) -> None:
        """Log access to the data of the people whose values or names the preview shows."""
        shown_rows = self.table.shown_rows
        differing_rows = [difference.planned_row for difference in (*self.differences, *self.cell_changes)]

        access_log.log_people_in_rows(self.opened, [*shown_rows, *differing_rows])
        access_log.log_household_members_on_form(self.opened, shown_rows)
        access_log.log_people_added_or_removed(self.opened, self.plan)
