"""The parts of a filled form's preview page.

`plan` holds what will be written into the form. A slot is a column, a labelled row or a single blank of the form. The
roll is the register of residents.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from mulin.apps.sheets.desk.preview.remarks import SHOWN_NAMES, list_remarks
from mulin.apps.sheets.desk.preview.table import PreviewTable
from mulin.apps.sheets.queries import row_subjects
from mulin.apps.sheets.queries.files import write_filled_file
from mulin.apps.sheets.queries.form_loading import OpenForm, list_writable_columns
from mulin.apps.sheets.queries.masking import format_masked_value
from mulin.apps.sheets.queries.matching import RowMatch
from mulin.apps.sheets.queries.plan import CellDifference, FillPlan
from mulin.apps.sheets.rules.setup import EMPTY, TABLE, TYPED, RowMode, Slot
from mulin.core.people.access_log import log_person_access
from mulin.core.people.models import Person
from mulin.core.refusals import catch_refusal
from mulin.engines.workbook import Filled


@dataclass
class FillPreview:
    """The parts of a filled form's preview page, most of them computed when the template asks for it."""

    opened: OpenForm
    plan: FillPlan

    def __post_init__(self) -> None:
        self.table = PreviewTable(self.opened, self.plan)
        self.differences = self._mask_cells(self.plan.differences)  # pre-filled cells that disagree with the roll
        self.cell_changes = self._mask_cells(self.plan.update.changes if self.plan.update else [])

        self._filled: Filled | None = None
        with catch_refusal() as attempt:
            self._filled = self._write_trial_file()
        self.refusal = attempt.why

    def _mask_cells(self, cells: list[CellDifference]) -> list[CellDifference]:
        mask = partial(format_masked_value, self.opened)
        return [
            replace(cell, sheet_value=mask(cell.slot, cell.sheet_value), roll_value=mask(cell.slot, cell.roll_value))
            for cell in cells[:SHOWN_NAMES]
        ]

    def _write_trial_file(self) -> Filled:
        """Return the filled file, or refuse with the reason why it cannot be written."""
        plan = self.plan
        plan.require_fillable()
        if not self.opened.layout:  # each row would be a copy of the whole file; the preview needs only one
            plan = replace(plan, rows=plan.rows[:1])
        return write_filled_file(self.opened, plan)

    @property
    def remarks(self) -> list[str]:
        """Return the remaining warnings that the worker should read before handing in the file."""
        return list_remarks(self.opened, self.plan, self._filled)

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
                gaps.append({"slot": slot, "is_from_table": source.startswith(TABLE), "subjects": subjects})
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
    def unmatched(self) -> list[RowMatch]:
        """Return the sheet's existing rows that match no current resident."""
        removed_numbers = {match.row.number for match in self.plan.update.removed} if self.plan.update else set()
        failed_matches = (match for match in self.plan.matches if match.person is None or match.reason == "left")
        return [match for match in failed_matches if match.row.number not in removed_numbers][:SHOWN_NAMES]

    def log_previewed_people(self) -> None:
        """Log access to the data of the people whose values or names the preview shows."""
        opened = self.opened
        differing_rows = [difference.planned_row for difference in (*self.differences, *self.cell_changes)]
        subjects = [planned_row.subject for planned_row in (*self.table.shown_rows, *differing_rows)]
        log_access = partial(log_person_access, purpose=row_subjects.PURPOSE, viewer=opened.viewer, now=opened.now)

        if opened.record_type:  # the rows are an app's records, such as hotline tickets
            log_access({uuid for subject in subjects for uuid in subject.people}, field=opened.record_type.field)
        elif residents := list(dict.fromkeys(subject.person for subject in subjects if subject.person)):
            # The loaders log each sensitive field as they read it, so the rows are loaded again and then discarded.
            # A form that lists whole households must not log the members who are not shown.
            row_subjects.load_person_or_household_rows(opened, residents, log=True, only_given_people=True)
            if opened.setup.mode == RowMode.ONE:  # it may have a small table of household members
                members = Person.objects.filter(uuid__in=subjects[0].people)
                row_subjects.load_member_rows(opened, list(members), log=True)

        if update := self.plan.update:
            removed_people = [match.person for match in update.removed if match.person]
            log_access([person.uuid for person in (*update.added, *removed_people)], field="name")
