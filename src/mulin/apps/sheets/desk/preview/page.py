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
from mulin.apps.sheets.desk.preview.slots import describe_assignments, is_required_column, list_empty_slots
from mulin.apps.sheets.desk.preview.table import PreviewTable
from mulin.apps.sheets.desk.preview.values import SHOWN_NAMES, format_cell_value, format_masked_value
from mulin.apps.sheets.forms.setup import format_form_field_label
from mulin.apps.sheets.queries.files import write_filled_file
from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.queries.matching import RowMatch
from mulin.apps.sheets.queries.plan import FillPlan, PlannedRow
from mulin.apps.sheets.queries.row_subjects import RowSubject
from mulin.apps.sheets.rules.setup import TABLE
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
        self.age_changes = self.plan.update.age_changes[:SHOWN_NAMES] if self.plan.update else []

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
    def assignments(self) -> list[tuple[str, str]]:
        """Return each slot's label with a description of where its data comes from."""
        return describe_assignments(self.opened, self.plan)

    @property
    def empty_slots(self) -> list[tuple[str, bool]]:
        """Return the label of each slot that nothing fills, with whether the form requires it."""
        return list_empty_slots(self.opened, self.plan)

    @property
    def blanks(self) -> list[tuple[str, object]]:
        """Return the label and value of each blank outside the table that gets filled."""
        filled_blanks = (
            (self.opened.slots_by_key[key], value) for key, value in self.plan.blanks.items() if value is not None
        )
        return [
            (format_form_field_label(slot), format_masked_value(self.opened, slot, value))
            for slot, value in filled_blanks
        ]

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
                        "required": is_required_column(slot),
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
    def unknown_codes(self) -> list[tuple[str, str]]:
        """Return the resident data values that have no entry yet in their column's list of allowed codes."""
        unknown_words = []
        for (slot_key, word), code in self.plan.codes.items():
            if code.needs_confirmation and code.value is None:
                unknown_words.append((self.opened.slots_by_key[slot_key].label, word))
        return unknown_words

    @property
    def new_codes(self) -> list[tuple[str, str, str]]:
        """Return (column, value, code) for each guessed code that needs confirmation."""
        codes = []
        for slot in self.opened.slots_by_key.values():  # in the order of the columns
            for (slot_key, word), code in self.plan.new_codes.items():
                if slot_key == slot.key:
                    codes.append((slot.label, word, format_cell_value(slot, code.value)))
        return codes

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
    def changed_ages(self) -> list[tuple[RowSubject, str, str]]:
        """Return each resident whose age an update changes, with the old and the new value."""
        return [
            (
                change.planned_row.subject,
                format_cell_value(change.slot, change.sheet_value),
                format_cell_value(change.slot, change.roll_value),
            )
            for change in self.age_changes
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
        differing_rows = [difference.planned_row for difference in (*self.differences, *self.age_changes)]

        access_log.log_people_in_rows(self.opened, [*shown_rows, *differing_rows])
        access_log.log_household_members_on_form(self.opened, shown_rows)
        access_log.log_people_added_or_removed(self.opened, self.plan)
