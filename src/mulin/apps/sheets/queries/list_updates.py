"""Bringing the list in a worker's own file up to date: who goes, who comes, and which cells have changed.

The roll is the register of residents. `plan.matches` ties each row of the file to a resident, and `plan.rows` are the
rows to be written. A list may be divided into parts, such as one for each age band. A placement is a pair of a part's
index and a resident who belongs there.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from datetime import date
from itertools import count, product
from typing import cast
from uuid import UUID

from django.utils.translation import gettext as _

from mulin.apps.sheets.queries import row_subjects, written_cells
from mulin.apps.sheets.queries.cell_formatting import CellFormatter
from mulin.apps.sheets.queries.form_loading import OpenForm, list_writable_columns
from mulin.apps.sheets.queries.list_parts import assign_rows_to_sections
from mulin.apps.sheets.queries.matching import RowMatch, pass_rows_to_survivors
from mulin.apps.sheets.queries.plan import CellDifference, FillPlan, PlannedRow, PlannedUpdate
from mulin.apps.sheets.queries.row_subjects import RowSubject
from mulin.apps.sheets.queries.written_cells import EarlierDownload, hash_cell
from mulin.apps.sheets.rules.notes import list_labelled_values
from mulin.apps.sheets.rules.population_words import find_title_period
from mulin.apps.sheets.rules.setup import HOUSEHOLD_SERIAL, SERIAL, TODAY, RowMode
from mulin.apps.sheets.rules.titles import find_title_month
from mulin.apps.sheets.rules.value_formats import WrittenValue, matches_cell
from mulin.core.dates import to_local_date
from mulin.core.parsing import parse_typed_date
from mulin.core.people.models import Person
from mulin.core.refusals import catch_refusal, require
from mulin.engines.workbook import Layout

KEEP = "keep"
REMOVE = "remove"
TAKE_ROLL = "take_roll"  # the key of the answer that typed cells are to follow the roll too
FEWEST_TO_QUESTION = 3  # rows; where more than these and more than half go, the selection is probably wrong


def limit_day_to_title(title: str, day: date) -> date:
    """Return `day`, or the end of the month or quarter in a title if that is earlier."""
    period = find_title_period(title, day) if find_title_month(title, day) else None
    return min(day, period.last) if period else day


def ask_about_day_after_title(opened: OpenForm, plan: FillPlan) -> None:
    if limit_day_to_title(opened.setup.title or opened.parsed.title, opened.day) < opened.day:
        question = _("统计日期（%(day)s）晚于标题中的月份，名单会包含此后的变动。")
        plan.questions.append(question % {"day": opened.day})


def start_list_update(opened: OpenForm, plan: FillPlan, download: EarlierDownload) -> PlannedUpdate:
    """Begin the update of a list whose rows are matched, before their values are loaded."""
    if passed_matches := pass_rows_to_survivors(opened, plan.matches):
        question = _("%(names)s已迁出或去世，该户仍有其他成员。请核对该行手工填写的内容（如银行账号）是否仍适用。")
        plan.questions.append(question % {"names": _("、").join(match.name for match in passed_matches)})
    ask_about_day_after_title(opened, plan)

    today = to_local_date(opened.now)
    # Wherever the texts around the table have the last download's reference date or its day, those move on.
    days = dict.fromkeys(filter(None, [download.reference_day]), opened.day)
    days |= dict.fromkeys(download.days, today)
    for label, value in list_labelled_values("\n".join(opened.parsed.notes)):
        if opened.setup.blank_sources.get(label) == TODAY:
            with catch_refusal():
                filed_on = parse_typed_date(value)
                days[filed_on] = max(filed_on, today)  # one that was typed in advance stays
    days |= dict.fromkeys(filter(None, [opened.parsed.day]), opened.day)
    return PlannedUpdate(days=days)


def plan_list_update(formatter: CellFormatter, update: PlannedUpdate, *, log: bool) -> None:
    """Turn the plan of a list whose rows are matched into one that also removes, adds and corrects its rows.

    `formatter` also carries the open form and the plan that is changed here. With `log`, access to sensitive values is
    logged.
    """
    opened = formatter.opened
    plan = formatter.plan
    layout = cast("Layout", opened.layout)
    require(not _has_lists_side_by_side(opened), _("左右并排的名单无法更新，请上传空白表重新填写。"))

    people, undecided_people = plan.select_residents(opened)
    subjects = row_subjects.load_person_or_household_rows(opened, people, log=log)
    placements = assign_rows_to_sections(opened, plan, subjects)

    _choose_rows_to_remove(opened, update, plan.matches, subjects, undecided_people)
    _drop_removed_rows(formatter, {match.row.number for match in update.removed})
    _update_cells(formatter, update, layout)
    _ask_about_typed_cells(plan)
    _add_rows(formatter, update, layout, placements)
    _place_rows_with_households(plan, layout)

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
            may_stay = person in undecided_people and match.reason != "left"
            if person.uuid not in belonging_uuids and not may_stay:
                update.outdated_row_numbers.add(match.row.number)

        answer = opened.answers.get(f"fate:{match.row.number}")  # whether the row stays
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


def _update_cells(formatter: CellFormatter, update: PlannedUpdate, layout: Layout) -> None:
    """Let the cells that Mulin wrote follow the roll. Of the typed ones only ages do, unless the worker asks for it."""
    opened = formatter.opened
    plan = formatter.plan
    matches = {match.row.number: match for match in plan.matches if match.person and match.reason != "left"}
    differences = {(cell.planned_row.row_number, cell.slot.key): cell for cell in plan.differences}
    # A cell that is merged over several rows is no one resident's.
    shared_cells = {(row.number - up, column) for row in layout.rows for column in row.continued for up in (0, 1)}

    for planned_row, slot in product(plan.rows, written_cells.list_following_columns(opened)):
        match = matches.get(planned_row.row_number)
        if not match or (match.row.number, slot.column_number) in shared_cells:
            continue
        old_value = match.row.values.get(slot.column_number)
        if old_value is None or slot.column_number in match.row.open:
            continue

        cell_key = (match.row.number, slot.key)
        old_hash = hash_cell(slot, old_value)
        new_value = formatter.format_from_source(planned_row.subject, slot)
        assignment = opened.setup.get(slot)
        if old_hash in match.written:
            is_outdated = hash_cell(slot, new_value) != old_hash and slot.key not in formatter.withheld_slot_keys
        elif assignment.fact == "age" and planned_row.subject.values.get(assignment.source) is not None:
            is_outdated = not matches_cell(slot, old_value, _add_printed_age_unit(new_value, old_value))
        elif cell_key in differences and opened.answers.get(TAKE_ROLL):
            is_outdated = True
        else:
            continue

        differences.pop(cell_key, None)
        if is_outdated:
            new_value = _add_printed_age_unit(formatter.format_slot_value(planned_row.subject, slot), old_value)
            planned_row.changed_cells[slot.key] = new_value
            update.changes.append(CellDifference(planned_row, slot, old_value, new_value))

    plan.differences = list(differences.values())


def _ask_about_typed_cells(plan: FillPlan) -> None:
    """Ask about the cells that stay although the roll says otherwise, unless the last download confirmed them."""
    confirmed_hashes = {match.row.number: match.written for match in plan.matches}
    labels = []
    for cell in plan.differences:
        difference_hash = hash_cell(cell.slot, cell.sheet_value, cell.roll_value)
        if difference_hash not in confirmed_hashes[cell.planned_row.row_number]:
            labels.append(cell.slot.label)

    if labels:
        question = _("%(n)s 处已填内容与档案不一致，将保留表中内容：%(columns)s。")
        plan.questions.append(question % {"n": len(labels), "columns": _("、").join(dict.fromkeys(labels))})


def _place_rows_with_households(plan: FillPlan, layout: Layout) -> None:
    last_rows: dict[tuple[int, int], int] = {}  # by part and household
    for planned_row in plan.rows:  # those of the file come first
        household_id = planned_row.subject.person.household_id if planned_row.subject.person else None
        if household_id and planned_row.row_number:
            last_rows[find_part_of_row(layout, planned_row.row_number), household_id] = planned_row.row_number
        elif household_id:
            planned_row.below_row = last_rows.get((planned_row.part, household_id), 0)


def hash_written_rows(opened: OpenForm, plan: FillPlan) -> Iterator[tuple[Person, set[str]]]:
    """Yield each listed resident with the hashes by which the next update knows her row and Mulin's cells in it."""
    formatter = CellFormatter(opened, plan)
    slots = written_cells.list_following_columns(opened)
    matches = {match.row.number: match for match in plan.matches}
    title_hash = written_cells.hash_title(opened.setup.title or opened.parsed.title)
    for planned_row in plan.rows:
        subject = planned_row.subject
        if not subject.person:
            continue

        match = matches.get(planned_row.row_number)
        cells = read_row_cells(opened, planned_row)
        hashes = {title_hash, written_cells.hash_row_identity(opened, cells)}
        for slot in slots:
            if planned_row.is_filled(slot) or slot.key in planned_row.changed_cells:
                # An answer from the door is not the roll's value, and so counts as typed.
                hashes.add(hash_cell(slot, formatter.format_from_source(subject, slot)))
            elif match and hash_cell(slot, cells.get(slot.key)) in match.written:
                hashes.add(hash_cell(slot, cells.get(slot.key)))
        yield subject.person, hashes

    for cell in plan.differences if plan.update else ():
        if person := cell.planned_row.subject.person:
            yield person, {hash_cell(cell.slot, cell.sheet_value, cell.roll_value)}


def _add_printed_age_unit(new_age: WrittenValue, old_age: object) -> WrittenValue:
    """Give a number of years the unit of the cell that it replaces: 83 in place of "82岁" becomes "83岁"."""
    is_number_of_years = isinstance(new_age, int) and not isinstance(new_age, bool)
    printed_unit = str(old_age).lstrip("0123456789 ")
    if is_number_of_years and printed_unit in {"岁", "周岁"}:
        return f"{new_age}{printed_unit}"
    return new_age


def find_part_of_row(layout: Layout, row_number: int) -> int:
    """Return the index of the part of a list in which a row stands."""
    return next((index for index, part in enumerate(layout.parts) if part.top <= row_number <= part.bottom), 0)


def _add_rows(
    formatter: CellFormatter, update: PlannedUpdate, layout: Layout, placements: Sequence[tuple[int, RowSubject]]
) -> None:
    """Add those who are not listed yet, and move whoever now belongs to another part of the list.

    A resident whose row the worker has removed counts as listed, and so is not added again. A resident who fits several
    parts has a placement for each. Their row stays if it is in any of those parts, and otherwise moves to the first.
    """
    opened = formatter.opened
    plan = formatter.plan
    match_by_uuid = {match.person.uuid: match for match in plan.matches if match.person}
    # An open match is a row for which the worker has yet to choose among several residents, its `candidates`.
    candidate_uuids = {person.uuid for match in plan.matches if match.is_open for person in match.candidates}
    fitting_parts = {(part, subject.person) for part, subject in placements}
    unmoved_rows = {planned_row.row_number: planned_row for planned_row in plan.rows}
    _follow_household_numbers(opened, [subject for _part, subject in placements], match_by_uuid)

    for part, subject in placements:
        uuids = _list_row_people(opened, subject)
        if match := next((match_by_uuid[uuid] for uuid in uuids if uuid in match_by_uuid), None):
            is_misplaced = (find_part_of_row(layout, match.row.number), subject.person) not in fitting_parts
            if is_misplaced and (old_row := unmoved_rows.pop(match.row.number, None)):
                plan.rows.remove(old_row)
                plan.rows.append(PlannedRow(old_row.subject, read_row_cells(opened, old_row), part=part))
                update.moved.append(match)
        elif subject.person and uuids.isdisjoint(candidate_uuids):
            plan.rows.append(formatter.build_planned_row(subject, list_writable_columns(opened), part))
            update.added.append(subject.person)


def _follow_household_numbers(opened: OpenForm, subjects: Sequence[RowSubject], matches: dict[UUID, RowMatch]) -> None:
    """Give the households, which were numbered from 1 when loaded, the file's numbers; a new one gets the next."""
    slot = opened.find_column_by_source(HOUSEHOLD_SERIAL)
    if slot is None:
        return

    printed_numbers = {uuid: match.row.values.get(slot.column_number) for uuid, match in matches.items()}
    highest_number = max((int(text) for text in map(str, printed_numbers.values()) if text.isdecimal()), default=0)
    new_numbers = count(highest_number + 1)
    households = defaultdict(list)
    for subject in subjects:
        households[subject.values.get(HOUSEHOLD_SERIAL)].append(subject)

    for members in households.values():
        listed_uuids = [member.people[0] for member in members if member.people[0] in matches]
        number = printed_numbers[listed_uuids[0]] if listed_uuids else next(new_numbers)
        for member in members:
            member.values[HOUSEHOLD_SERIAL] = number


def read_row_cells(opened: OpenForm, planned_row: PlannedRow) -> dict[str, WrittenValue]:
    """Return, by column, what a row holds for itself alone once it is written; no serial number.

    A cell that is merged over several rows gives its value to each of them. For example, a household's allowance of 300
    may span the rows of its three members. Only the first of them keeps such a figure, or the column would add up to
    900. A merged text or household number is kept by all three.
    """
    row = planned_row.file_row
    cells = dict(planned_row.cells)
    for slot in opened.slots:
        source = opened.setup.get(slot).source
        if row and slot.column and not slot.column.serial and source != SERIAL:
            value = row.results.get(slot.column_number, planned_row.read_final_value(slot))  # of a formula, its result
            is_figure = not isinstance(value, str) and source != HOUSEHOLD_SERIAL
            cells[slot.key] = None if is_figure and slot.column_number in row.continued else value
    return cells
