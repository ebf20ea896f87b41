"""The plan of a fill: the value for each cell, and the warnings that the worker must see.

A slot is a column or a single blank of the form. The roll is the register of residents.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from dataclasses import dataclass, field, replace
from datetime import date
from uuid import UUID

from django.utils.translation import gettext as _

from mulin.apps.sheets.queries.count_tables import CountCell
from mulin.apps.sheets.queries.counted_changes import CountedChange
from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.queries.matching import RowMatch
from mulin.apps.sheets.queries.row_subjects import RowSubject
from mulin.apps.sheets.rules.labels import Measure
from mulin.apps.sheets.rules.setup import Slot
from mulin.apps.sheets.rules.value_formats import FormattedValue, WrittenValue
from mulin.core.people.facts import Selection, SelectionCount
from mulin.core.people.models import Person
from mulin.core.refusals import Refusal
from mulin.engines.workbook import Row


@dataclass
class PlannedRow:
    """A row to write into a form, with cells keyed by slot."""

    subject: RowSubject
    cells: dict[str, WrittenValue] = field(default_factory=dict)
    row_number: int = 0  # in the uploaded sheet, or 0 for a new row
    figures: dict[str, CountCell] = field(default_factory=dict)  # in a count table, how each cell was counted
    part: int = 0  # the index of its section, in a list that has several
    changed_cells: dict[str, WrittenValue] = field(default_factory=dict)  # written over what the row held
    below_row: int = 0  # a new row follows this one of the uploaded sheet, the last of its household
    file_row: Row | None = None  # what the uploaded sheet holds in this row and keeps

    def takes_value(self, slot: Slot) -> bool:
        """Return whether the row is new, or its cell is empty and neither locked nor covered by a merged cell."""
        return self.file_row is None or slot.column_number in self.file_row.open

    def read_final_value(self, slot: Slot) -> WrittenValue:
        """Return what a cell will hold once the file is written: a corrected, a planned or the uploaded value."""
        if slot.key in self.changed_cells:
            return self.changed_cells[slot.key]
        if self.file_row and not self.is_filled(slot):
            return self.file_row.values.get(slot.column_number)
        return self.cells.get(slot.key)

    def is_filled(self, slot: Slot) -> bool:
        """Return whether something is written into the row's cell."""
        return self.cells.get(slot.key) is not None


@dataclass(frozen=True)
class CellDifference:
    """A pre-filled cell that disagrees with the roll."""

    planned_row: PlannedRow
    slot: Slot
    sheet_value: object
    roll_value: object


@dataclass
class PlannedUpdate:
    """What bringing a list up to date changes. `moved` are rows that go into another part of the list."""

    added: list[Person] = field(default_factory=list)
    removed: list[RowMatch] = field(default_factory=list)
    moved: list[RowMatch] = field(default_factory=list)
    changes: list[CellDifference] = field(default_factory=list)
    days: dict[date, date] = field(default_factory=dict)  # the new day for each old one around the table
    outdated_row_numbers: set[int] = field(default_factory=set)  # the rows that would go unless the worker keeps them


@dataclass
class PlannedCount:
    """A counted column, named row or blank, or a group of them: what it counts by itself, and its figures."""

    slot: Slot
    measure: Measure | None  # None if its label is not understood
    title: Measure  # the group that the whole form is about
    crossed: Measure  # all that the labels of the table's other axis say
    group: Measure  # what a worker has chosen for the headings above it, which is part of `measure`
    sentence: str = ""
    question: str = ""  # why a worker has to confirm it
    cells: list[CountCell] = field(default_factory=list)

    @property
    def figures(self) -> list[SelectionCount]:
        """Return the figures of those of its cells that could be counted."""
        return [cell.count for cell in self.cells if cell.count]


@dataclass
class FillPlan:
    """The values to write into a form, with the gaps and questions found while computing them."""

    rows: list[PlannedRow] = field(default_factory=list)
    blanks: dict[str, WrittenValue] = field(default_factory=dict)  # by slot key
    refusal: str = ""  # why nothing can be filled yet
    scope_description: str = ""
    count: SelectionCount | None = None  # of the selected residents

    # By slot key: who lacks a value, how many rows lack a yes or no, and the form's code for each word of the roll.
    missing: defaultdict[str, list[RowSubject]] = field(default_factory=lambda: defaultdict(list))
    unrecorded: defaultdict[str, int] = field(default_factory=lambda: defaultdict(int))
    codes: dict[tuple[str, str], FormattedValue] = field(default_factory=dict)
    code_counts: Counter[tuple[str, str]] = field(default_factory=Counter)

    matches: list[RowMatch] = field(default_factory=list)  # the resident whom each uploaded row means
    differences: list[CellDifference] = field(default_factory=list)
    not_found: list[tuple[int, str]] = field(default_factory=list)  # row number and key of each unknown record
    unplaced_subjects: list[RowSubject] = field(default_factory=list)  # selected, but of no part of the list
    counts: dict[str, PlannedCount] = field(default_factory=dict)  # by slot key
    groups: dict[str, PlannedCount] = field(default_factory=dict)  # of counts, by key
    note_digests: list[str] = field(default_factory=list)  # of the notes that are shown beside it
    questions: list[str] = field(default_factory=list)  # what a worker has to confirm before the file goes out
    update: PlannedUpdate | None = None  # set while an uploaded list is brought up to date
    elsewhere_keys: set[str] = field(default_factory=set)  # a count table's rows and columns about other communities
    counted_changes: list[CountedChange] = field(default_factory=list)  # its figures of population change
    is_empty: bool = False  # nothing would be written but serial numbers and the names of places

    def require_fillable(self) -> None:
        """Refuse to hand out or submit a form into which nothing can be filled yet."""
        if self.refusal:
            raise Refusal(self.refusal)

    def select_residents(self, opened: OpenForm) -> tuple[list[Person], set[Person]]:
        """Note the form's selection; return who meets it, and for whom the roll lacks the data to say."""
        selection = opened.selection
        if selection is None:
            raise Refusal(_("无法从标题判断填报对象，请先选择人员。"))
        if opened.scope.is_elsewhere(opened.conditions):
            self.scope_description = _("不在本次填报范围内")
            return [], set()

        selected = selection.run(opened.viewer, opened.now)
        people = list(selected.people)
        undecided_people = set(selected.uncounted)
        self.scope_description = replace(selected, selection=Selection()).describe()  # the day has its own field
        self.count = SelectionCount(len(people), len(undecided_people), selection.url, selection.uncounted_url)
        return people, undecided_people

    @property
    def people(self) -> list[UUID]:
        """Return the uuids of everybody whose data the filled file discloses."""
        return list(
            dict.fromkeys(person_uuid for planned_row in self.rows for person_uuid in planned_row.subject.people)
        )

    @property
    def listed_residents(self) -> list[Person]:
        """Return the resident of each row that is about one, in the order of the rows."""
        return [planned_row.subject.person for planned_row in self.rows if planned_row.subject.person]

    @property
    def new_codes(self) -> dict[tuple[str, str], FormattedValue]:
        """Return the codes that were guessed and are not yet confirmed."""
        return {
            key: formatted
            for key, formatted in self.codes.items()
            if formatted.needs_confirmation and formatted.value is not None
        }
