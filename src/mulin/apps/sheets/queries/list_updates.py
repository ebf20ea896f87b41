"""Bringing the list in a worker's own file up to date: who goes, who comes, and whose age has changed.

The roll is the register of residents. `plan.matches` ties each row of the file to a resident, and `plan.rows` are the
rows to be written. A list may be divided into parts, such as one for each age band. A placement is a pair of a part's
index and a resident who belongs there.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from itertools import count
from typing import Any
from uuid import UUID

from django.utils.translation import gettext as _

from mulin.apps.sheets.queries import row_subjects
from mulin.apps.sheets.queries.cell_formatting import CellFormatter
from mulin.apps.sheets.queries.form_loading import OpenForm, list_writable_columns
from mulin.apps.sheets.queries.list_parts import assign_rows_to_sections
from mulin.apps.sheets.queries.matching import RowMatch
from mulin.apps.sheets.queries.plan import CellDifference, PlannedRow, PlannedUpdate
from mulin.apps.sheets.queries.row_subjects import RowSubject
from mulin.apps.sheets.rules.setup import HOUSEHOLD_SERIAL, SERIAL, RowMode
from mulin.apps.sheets.rules.value_formats import WrittenValue, matches_resident_roll_value
from mulin.core.people.facts import SelectionCount
from mulin.core.people.models import Person
from mulin.core.refusals import Refusal, require
from mulin.engines.workbook import Column, Layout, Row, format_value_for_column

KEEP = "keep"
REMOVE = "remove"
FEWEST_TO_QUESTION = 3  # rows; where more than these and more than half go, the selection is probably wrong


def build_fate_key(row_number: int) -> str:
    """Return the key of the worker's answer on whether a row stays."""
    return f"fate:{row_number}"


def plan_list_update(formatter: CellFormatter, *, log: bool) -> None:
    """Turn the plan of a list whose rows are matched into one that also removes, adds and ages its rows.

    `formatter` also carries the open form and the plan that is changed here. With `log`, access to sensitive values is
    logged.
    """
    opened = formatter.opened
    plan = formatter.plan
    layout = opened.layout
    selection = opened.selection
    if layout is None or selection is None:
        raise Refusal(_("无法从标题判断填报对象，请先选择人员。"))
    require(not _has_lists_side_by_side(opened), _("左右并排的名单无法更新，请上传空白表重新填写。"))

    selected = selection.run(opened.viewer, opened.now)
    people = list(selected.people)
    undecided_people = set(selected.uncounted)  # the roll lacks the data to say whether they belong
    plan.scope_description = selected.describe()
    plan.count = SelectionCount(len(people), len(undecided_people), selection.url, selection.uncounted_url)
    subjects = row_subjects.load_person_or_household_rows(opened, people, log=log)
    placements = assign_rows_to_sections(opened, plan, subjects)

    update = PlannedUpdate()
    plan.update = update
    _choose_rows_to_remove(opened, update, plan.matches, subjects, undecided_people)
    _drop_removed_rows(formatter, {match.row.number for match in update.removed})
    _update_ages(formatter, update, layout)
    _add_rows(formatter, update, layout, placements)

    if len(update.removed) > max(FEWEST_TO_QUESTION, len(plan.matches) / 2):
        question = _("表中共 %(all)s 行，将删除其中 %(n)s 行。请检查筛选条件是否正确、居民档案是否登记齐全。")
        plan.questions.append(question % {"all": len(plan.matches), "n": len(update.removed)})


def _has_lists_side_by_side(opened: OpenForm) -> bool:
    """Return whether the headings repeat: there are two serial number columns, or every heading occurs again."""
    headings = [slot.heads[-1] for slot in opened.slots if slot.column and slot.heads]
    return headings.count("序号") > 1 or all(headings.count(heading) > 1 for heading in headings)


def _list_row_people(opened: OpenForm, subject: RowSubject) -> set[UUID]:
    """Return the uuids of those whose row this is; a household's row may bear the name of any member."""
    if opened.setup.mode == RowMode.HOUSEHOLDS:
        return set(subject.people)
    return set(subject.people[:1])  # the row's own person comes first, before the head of the household


def _choose_rows_to_remove(
    opened: OpenForm,
    update: PlannedUpdate,
    matches: Sequence[RowMatch],
    wanted_subjects: Sequence[RowSubject],
    undecided_people: set[Person],
) -> None:
    """Remove those who have left or no longer belong; a row that the roll cannot judge stays."""
    belonging_uuids = {uuid for subject in wanted_subjects for uuid in _list_row_people(opened, subject)}
    for match in matches:
        if person := match.person:
            no_longer_belongs = person.uuid not in belonging_uuids and person not in undecided_people
            if match.reason == "left" or no_longer_belongs:
                update.outdated_row_numbers.add(match.row.number)

        answer = opened.answers.get(build_fate_key(match.row.number))
        if answer == REMOVE or (match.row.number in update.outdated_row_numbers and answer != KEEP):
            update.removed.append(match)


def _drop_removed_rows(formatter: CellFormatter, row_numbers: set[int]) -> None:
    plan = formatter.plan
    # A `RowSubject` is not hashable, so these are told apart by identity.
    dropped_ids = {id(planned_row.subject) for planned_row in plan.rows if planned_row.row_number in row_numbers}
    plan.rows = [planned_row for planned_row in plan.rows if planned_row.row_number not in row_numbers]
    plan.differences = [
        difference for difference in plan.differences if difference.planned_row.row_number not in row_numbers
    ]

    # `plan.missing` lists, for each column, the subjects whose value the roll lacks.
    for subjects in plan.missing.values():
        subjects[:] = [subject for subject in subjects if id(subject) not in dropped_ids]


def _update_ages(formatter: CellFormatter, update: PlannedUpdate, layout: Layout) -> None:
    """Write the age on the reference date over an older one, also where it is a band or a tick."""
    opened = formatter.opened
    plan = formatter.plan
    rows = {row.number: row for row in layout.rows}
    age_slots = [slot for slot in list_writable_columns(opened) if opened.setup.get(slot).fact == "age"]
    for planned_row in plan.rows:
        for slot in age_slots:
            if not slot.column:
                continue
            old_age = rows[planned_row.row_number].values.get(slot.column.number)
            is_age_known = planned_row.subject.values.get(opened.setup.get(slot).source) is not None
            if old_age is None or not is_age_known:
                continue

            new_age = _add_printed_age_unit(formatter.format_for_comparison(planned_row.subject, slot), old_age)
            if _is_cell_outdated(slot.column, old_age, new_age):
                planned_row.changed_cells[slot.key] = new_age
                update.age_changes.append(CellDifference(planned_row, slot, old_age, new_age))

    # `plan.differences` shows the worker the cells that disagree with the roll and are left as they are. Outdated ages
    # were noted there before the update, but are now rewritten.
    age_keys = {slot.key for slot in age_slots}
    plan.differences = [difference for difference in plan.differences if difference.slot.key not in age_keys]


def _add_printed_age_unit(new_age: WrittenValue, old_age: object) -> WrittenValue:
    """Give a number of years the unit of the cell that it replaces: 83 in place of "82岁" becomes "83岁"."""
    is_number_of_years = isinstance(new_age, int) and not isinstance(new_age, bool)
    printed_unit = str(old_age).lstrip("0123456789 ")
    if is_number_of_years and printed_unit in {"岁", "周岁"}:
        return f"{new_age}{printed_unit}"
    return new_age


def _is_cell_outdated(column: Column, old_value: object, new_value: WrittenValue) -> bool:
    """Return whether writing a new value in the column's format would change a cell that is not empty."""
    # The test for a list is for the type checker: only a blank with boxes to tick gets one, never a column.
    written_value = None if isinstance(new_value, list) else format_value_for_column(column, new_value)
    must_be_emptied = written_value is None  # such as the tick of an age band that the resident has left
    return must_be_emptied or not matches_resident_roll_value(old_value, written_value)


def find_part_of_row(layout: Layout, row_number: int) -> int:
    """Return the index of the part of a list in which a row stands."""
    return next((index for index, part in enumerate(layout.parts) if part.top <= row_number <= part.bottom), 0)


class _ListedResidents:
    """The residents whom the file lists already, including those whose rows are to be removed."""

    def __init__(self, matches: Sequence[RowMatch]) -> None:
        self.match_by_uuid = {match.person.uuid: match for match in matches if match.person}
        # An open match is a row for which the worker has yet to choose among several residents, its `candidates`.
        self._candidate_uuids = {person.uuid for match in matches if match.is_open for person in match.candidates}

    def find_match(self, uuids: set[UUID]) -> RowMatch | None:
        """Return the match of a row that lists one of these residents."""
        return next((self.match_by_uuid[uuid] for uuid in uuids if uuid in self.match_by_uuid), None)

    def may_include(self, uuids: set[UUID]) -> bool:
        """Return whether an open match may turn out to be one of these residents."""
        return not uuids.isdisjoint(self._candidate_uuids)


def _group_parts_by_person(placements: Sequence[tuple[int, RowSubject]]) -> dict[Person | None, set[int]]:
    parts_by_person: dict[Person | None, set[int]] = defaultdict(set)
    for part, subject in placements:
        parts_by_person[subject.person].add(part)
    return parts_by_person


def _add_rows(
    formatter: CellFormatter, update: PlannedUpdate, layout: Layout, placements: Sequence[tuple[int, RowSubject]]
) -> None:
    """Add those who are not listed yet, and move whoever now belongs to another part of the list.

    A resident whose row the worker has removed counts as listed, and so is not added again. A resident who fits several
    parts has a placement for each. Their row stays if it is in any of those parts, and otherwise moves to the first.
    """
    opened = formatter.opened
    listed = _ListedResidents(formatter.plan.matches)
    fitting_parts = _group_parts_by_person(placements)
    household_numbers = _read_household_numbers(opened, placements, listed.match_by_uuid)

    for part, subject in placements:
        uuids = _list_row_people(opened, subject)
        if match := listed.find_match(uuids):
            present_part = find_part_of_row(layout, match.row.number)
            if present_part not in fitting_parts[subject.person]:
                _move_row(formatter, update, match, part)  # does nothing if the row has been moved or removed
        elif not listed.may_include(uuids):
            _add_row(formatter, update, subject, part, household_numbers)


def _add_row(
    formatter: CellFormatter,
    update: PlannedUpdate,
    subject: RowSubject,
    part: int,
    household_numbers: dict[object, Any],
) -> None:
    """Plan a row for a resident whom the file does not list yet."""
    if not subject.person:
        return

    # The households were numbered from 1 when their rows were loaded. The new row must follow the file's numbering.
    loaded_household_number = subject.values.get(HOUSEHOLD_SERIAL)
    subject.values[HOUSEHOLD_SERIAL] = household_numbers.get(loaded_household_number)
    formatter.plan.rows.append(formatter.build_planned_row(subject, list_writable_columns(formatter.opened), part))
    update.added.append(subject.person)


def _read_household_numbers(
    opened: OpenForm, placements: Sequence[tuple[int, RowSubject]], matches: dict[UUID, RowMatch]
) -> dict[object, Any]:
    """Return the file's number for each of the roll's households; a new household gets the next one.

    The keys are the numbers that households were given when loaded from the roll. For example, {1: 7, 2: 13} says that
    the first is number 7 in the file, and that the second, if the file's numbers end at 12, is new.
    """
    slot = opened.find_column_by_source(HOUSEHOLD_SERIAL)
    if slot is None or slot.column is None:
        return {}

    column = slot.column.number
    file_number_by_roll_number: dict[object, Any] = {}
    for _part, subject in placements:
        own_uuid = subject.people[0]
        if match := matches.get(own_uuid):
            file_number_by_roll_number.setdefault(subject.values.get(HOUSEHOLD_SERIAL), match.row.values.get(column))

    printed_numbers = (str(match.row.values.get(column)) for match in matches.values())
    highest_number = max((int(number) for number in printed_numbers if number.isdecimal()), default=0)
    next_numbers = count(highest_number + 1)
    for _part, subject in placements:
        roll_number = subject.values.get(HOUSEHOLD_SERIAL)
        if roll_number not in file_number_by_roll_number:
            file_number_by_roll_number[roll_number] = next(next_numbers)
    return file_number_by_roll_number


def _move_row(formatter: CellFormatter, update: PlannedUpdate, match: RowMatch, part: int) -> None:
    """Plan a row anew in another part of the list, with everything that it holds."""
    planned_row = next(
        (planned_row for planned_row in formatter.plan.rows if planned_row.row_number == match.row.number), None
    )
    if planned_row is None:  # the row was removed, or has been moved already to another part that the resident fits
        return

    cells = read_row_cells(formatter.opened, match.row, planned_row)
    formatter.plan.rows.remove(planned_row)
    formatter.plan.rows.append(PlannedRow(planned_row.subject, cells, part=part))
    update.moved.append(match)


def _read_own_cell_value(row: Row, column_number: int, *, is_household_number: bool) -> WrittenValue:
    """Return what a cell of the file holds for this row alone.

    A cell that is merged over several rows gives its value to each of them. For example, a household's allowance of 300
    may span the rows of its three members. Only the first of them keeps such a figure, or the column would add up to
    900. A merged text or household number is kept by all three.
    """
    value = row.values.get(column_number, row.results.get(column_number))  # a formula's cell has only its result
    is_merged_from_above = column_number in row.continued
    is_figure = not isinstance(value, str) and not is_household_number
    return None if is_merged_from_above and is_figure else value


def read_row_cells(opened: OpenForm, row: Row, planned_row: PlannedRow) -> dict[str, WrittenValue]:
    """Return, by column, what a `row` of the file holds once its `planned_row` is written; no serial number."""
    cells: dict[str, WrittenValue] = {}
    for slot in opened.slots:
        if not slot.column or slot.column.serial:
            continue
        source = opened.setup.get(slot).source
        if source != SERIAL:
            cells[slot.key] = _read_own_cell_value(
                row, slot.column.number, is_household_number=source == HOUSEHOLD_SERIAL
            )

    # The plan fills the empty cells for which it has a value.
    cells |= {key: value for key, value in planned_row.cells.items() if value is not None}
    # It also overwrites outdated cells, and may empty one, such as the tick of an age band that the resident has left.
    return cells | planned_row.changed_cells
