"""Building the plan of cell values for each kind of form.

A `Slot` is a column or a single blank of the form. The worker's setup assigns it a `source`, a string that says what
fills it. The roll is the register of residents, and a fact is one of its fields: the source `FACT + "name"` is the
resident's name. The steps that take a `formatter` add their results to `formatter.plan`.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from uuid import UUID

from django.utils.translation import gettext as _

from mulin.apps.sheets.queries import matching, row_subjects
from mulin.apps.sheets.queries.cell_formatting import CellFormatter
from mulin.apps.sheets.queries.count_plans import plan_counts
from mulin.apps.sheets.queries.form_loading import OpenForm, list_writable_columns
from mulin.apps.sheets.queries.initial_setup import propose_resident_query
from mulin.apps.sheets.queries.list_parts import assign_rows_to_sections, describe_ambiguous_form_sections
from mulin.apps.sheets.queries.list_updates import ask_about_day_after_title, plan_list_update, start_list_update
from mulin.apps.sheets.queries.plan import CellDifference, FillPlan, PlannedRow
from mulin.apps.sheets.queries.row_subjects import RowSubject
from mulin.apps.sheets.queries.sense_checks import check_plan_for_sense
from mulin.apps.sheets.queries.single_forms import plan_form_for_one_record, plan_forms_for_residents
from mulin.apps.sheets.queries.written_cells import find_earlier_download
from mulin.apps.sheets.rules import value_formats
from mulin.apps.sheets.rules.setup import BY_ROW, FACT, HOUSEHOLD_SERIAL, MARKS, VISITS, RowMode, Slot
from mulin.apps.sheets.rules.value_formats import WrittenValue
from mulin.core.people.facts import Selection
from mulin.core.people.models import Person
from mulin.core.refusals import Refusal, catch_refusal, require
from mulin.engines.workbook import Row


def compute_form_fill_values(
    opened: OpenForm, *, log: bool = False, reported: Sequence[Person] | None = None
) -> FillPlan:
    """Compute the values that a form would be filled with now.

    With `log`, access to everybody's sensitive values is logged. `reported` replaces the selection with
    the people that a community submitted.
    """
    plan = FillPlan(note_digests=[digest for digests in opened.note_digests.values() for digest in digests])
    formatter = CellFormatter(opened, plan)
    plan.blanks = formatter.get_blank_values()
    with catch_refusal() as attempt:
        mode = opened.setup.mode
        if mode == RowMode.ONE:  # a copy of the whole form for each resident
            plan_forms_for_residents(formatter, log=log)
        elif mode == RowMode.RECORDS:  # another app's records, such as tickets, instead of residents
            _compute_record_values(formatter)
        elif opened.has_rows:  # a list of residents that came with people already on it
            _compute_prefilled_row_values(formatter, log=log)
        elif mode != RowMode.COUNTS:
            _compute_resident_list_values(formatter, reported, log=log)

        plan_counts(formatter)
        check_plan_for_sense(opened, plan)

    plan.refusal = attempt.why
    return plan


def _compute_resident_list_values(formatter: CellFormatter, reported: Sequence[Person] | None, *, log: bool) -> None:
    """Plan an empty list of residents. The `reported` people are listed in place of its selection."""
    opened = formatter.opened
    plan = formatter.plan
    people = plan.select_residents(opened)[0] if reported is None else reported
    ask_about_day_after_title(opened, plan)

    # A column reads either one fact or, with the source `MARKS`, all of a resident's tags.
    assignments = (opened.setup.get(slot) for slot in opened.slots)
    reads_roll = any(assignment.fact or assignment.source == MARKS for assignment in assignments)
    require(reads_roll, _("没有可从档案填写的列。请在下方选择，或修改表头所在行。"))

    columns = list_writable_columns(opened)
    # A list of household members normally adds everybody who lives with one of `people`. A community's reported people
    # include them already.
    is_reported = reported is not None
    subjects = row_subjects.load_person_or_household_rows(opened, people, log=log, only_given_people=is_reported)
    placements = assign_rows_to_sections(opened, plan, subjects)
    plan.rows = [formatter.build_planned_row(subject, columns, part) for part, subject in placements]


def _note_difference(formatter: CellFormatter, planned_row: PlannedRow, slot: Slot, sheet_value: object) -> None:
    """Note in the plan a filled cell that says something other than the roll, whether in words or as a code."""
    fact_key = formatter.opened.setup.get(slot).fact
    roll_value = formatter.format_from_source(planned_row.subject, slot)
    is_same = value_formats.matches_cell(slot, sheet_value, roll_value, fact_key)
    # A head who has died leaves the roll without one.
    may_be_former_head = fact_key == "head_name" and formatter.plan.update is not None
    if (may_be_former_head or _says_something(formatter, roll_value)) and not is_same:
        formatter.plan.differences.append(CellDifference(planned_row, slot, sheet_value, roll_value))


def _says_something(formatter: CellFormatter, value: object) -> bool:
    """Return whether a value is neither unknown nor the form's symbol for "there is none", such as /."""
    return value not in (None, formatter.nothing_symbol)


def _read_row_choice(formatter: CellFormatter, row: Row, subject: RowSubject, slot: Slot) -> WrittenValue:
    """Return the worker's choice for one cell, or else what the resident answered on a door-to-door round."""
    answer = formatter.opened.answers.get(f"cell:{row.number}:{slot.column_number}")
    return answer if answer in slot.choices else formatter.format_slot_value(subject, slot)


def _complete_existing_row(formatter: CellFormatter, row: Row, subject: RowSubject, *, is_matched: bool) -> None:
    """Plan the values for the empty cells of a row that came with the file, and check its other cells.

    `is_matched` means that the row was recognised as a current resident or a record, whose values are in `subject`.
    Without a match, only the columns that are chosen by hand for each row (`BY_ROW`) are filled.
    """
    opened = formatter.opened
    planned_row = PlannedRow(subject, row_number=row.number, file_row=row)
    for slot in list_writable_columns(opened):
        assignment = opened.setup.get(slot)
        if planned_row.takes_value(slot):
            if assignment.source == BY_ROW:
                planned_row.cells[slot.key] = _read_row_choice(formatter, row, subject, slot)
            elif is_matched:
                planned_row.cells[slot.key] = formatter.format_slot_value(subject, slot)
        elif is_matched and assignment.fact:
            sheet_value = row.values.get(slot.column_number)
            if sheet_value != "" and _says_something(formatter, sheet_value):
                _note_difference(formatter, planned_row, slot, sheet_value)

    formatter.plan.rows.append(planned_row)


def _compute_prefilled_row_values(formatter: CellFormatter, *, log: bool) -> None:
    """Plan a list that came with people on it: match each row to a resident by name or ID number, and complete it."""
    opened = formatter.opened
    plan = formatter.plan
    identifying_slot = opened.find_column_by_source(FACT + "name", FACT + "head_name", FACT + "id_number")
    rows = opened.layout.rows if opened.layout else ()
    if opened.setup.is_submission and not identifying_slot:
        # This is a community's completed file, whose rows are taken as they are.
        plan.rows = [PlannedRow(RowSubject(), row_number=row.number, file_row=row) for row in rows]
        return

    require(identifying_slot, _("表中已有内容，但未识别到姓名或身份证号列。请在下方选择。"))
    id_number_slot = opened.find_column_by_source(FACT + "id_number")
    require(
        any(matching.read_cell_text(row, slot) for row in rows for slot in (identifying_slot, id_number_slot)),
        _("表中各行已有内容，但没有姓名。请在“更多设置”中勾选“清除表中原有的名单或数据”，或删除这些内容后重新上传。"),
    )

    plan.matches = matching.match_rows_to_residents(opened)
    download = find_earlier_download(opened)
    matching.recognize_written_rows(opened, plan.matches, download)
    if opened.setup.update_rows:
        plan.update = start_list_update(opened, plan, download)
    plan.scope_description = _("表中已有人员，仅补全空白")

    present_matches = [match for match in plan.matches if match.reason != "left"]
    present_people = list(dict.fromkeys(match.person for match in present_matches if match.person))
    subjects = row_subjects.load_person_rows(opened, present_people, log=log)
    subject_by_person = dict(zip(present_people, subjects, strict=True))
    members = {match.person.uuid: match.person for match in present_matches if match.person and match.is_of_household}
    for household in row_subjects.load_household_rows(opened, list(members.values()), log=log) if members else ():
        del household.values[HOUSEHOLD_SERIAL]  # the file has its own numbers
        subject_by_person |= {members[uuid]: household for uuid in household.people if uuid in members}

    for match in plan.matches:
        if match.person is None:
            _complete_existing_row(formatter, match.row, RowSubject(label=match.name), is_matched=False)
        elif match.person in subject_by_person:
            _complete_existing_row(formatter, match.row, subject_by_person[match.person], is_matched=True)
        else:  # the resident has moved away or died
            empty_subject = row_subjects.build_empty_row_for_person(match.person)
            _complete_existing_row(formatter, match.row, empty_subject, is_matched=False)

    if plan.update:
        plan_list_update(formatter, plan.update, log=log)


def _compute_record_values(formatter: CellFormatter) -> None:
    """Plan a form for records other than residents: all those of its period, or those whose keys it already has."""
    opened = formatter.opened
    plan = formatter.plan
    record_type = opened.record_type
    if record_type is None:
        raise Refusal(_("您没有填写此类表格的权限，或所用的登记表不在此处。可在“表头和数据行”中改选表格类型。"))

    if opened.layout is None:
        plan_form_for_one_record(formatter, record_type)
        return

    if not opened.has_rows or record_type.name == VISITS:
        require(not opened.layout.parts, describe_ambiguous_form_sections(opened))
        placeholders = {
            "what": record_type.title,
            "first": row_subjects.get_form_period_start(opened),
            "last": opened.day,
        }
        plan.scope_description = _("%(what)s，%(first)s 至 %(last)s") % placeholders
        if record_type.table:
            plan.scope_description = " · ".join(
                [str(record_type.title), *map(opened.scope.describe, opened.conditions)]
            )
        is_elsewhere = opened.takes_conditions and opened.scope.is_elsewhere(opened.conditions)
        subjects = [] if is_elsewhere else row_subjects.load_non_resident_record_rows(opened, record_type)
        if record_type.name == VISITS:
            subjects = _keep_visits_to_selection(opened, plan, subjects)
        if opened.has_rows:
            subjects = _complete_logged_visits(formatter, opened.layout.rows, subjects)
        plan.rows += [formatter.build_planned_row(subject, list_writable_columns(opened)) for subject in subjects]
        return

    key_slot = opened.find_column_by_source(FACT + record_type.key)
    key_title = next(column.title for column in record_type.columns if column.key == record_type.key)
    require(key_slot, _("表中已有内容，请在下方选择“%(column)s”所在的列。") % {"column": key_title})
    keys = [matching.read_cell_text(row, key_slot) for row in opened.layout.rows]
    records = row_subjects.load_non_resident_record_rows(opened, record_type, [key for key in keys if key])
    record_by_key = {_normalize_record_key(subject.values.get(FACT + record_type.key)): subject for subject in records}
    plan.scope_description = _("表中已有编号，仅补全空白")
    for row, key in zip(opened.layout.rows, keys, strict=True):
        subject = record_by_key.get(_normalize_record_key(key))
        if not subject:
            plan.not_found.append((row.number, key))
        _complete_existing_row(formatter, row, subject or RowSubject(label=key), is_matched=subject is not None)


def _complete_logged_visits(
    formatter: CellFormatter, rows: Sequence[Row], visits: Sequence[RowSubject]
) -> list[RowSubject]:
    """Complete the rows that a log came with, and return the visits that it lacks."""
    day_slot = formatter.opened.find_column_by_source(FACT + "day")
    name_slot = formatter.opened.find_column_by_source(FACT + "name")
    require(day_slot and name_slot, _("表中已有内容，请在下方选择走访日期和走访对象所在的列。"))
    visits_by_name = defaultdict(list)
    for visit in visits:
        visits_by_name[_normalize_record_key(visit.label)].append(visit)

    logged_ids: set[int] = set()  # two visits may be equal in every value
    for row in rows:
        day = matching.read_cell_text(row, day_slot)
        name = matching.read_cell_text(row, name_slot)
        candidates = [
            visit
            for visit in visits_by_name[_normalize_record_key(name)]
            if value_formats.matches_resident_roll_value(day, visit.values[FACT + "day"])
        ]
        logged_ids.update(map(id, candidates))
        if len(candidates) == 1:
            _complete_existing_row(formatter, row, candidates[0], is_matched=True)
        else:
            formatter.plan.not_found.append((row.number, day))
            _complete_existing_row(formatter, row, RowSubject(label=name), is_matched=False)

    if formatter.plan.not_found:
        formatter.plan.questions.append(_("表中有的行无法对应到本期的某一次走访，已原样保留，请核对。"))
    return [visit for visit in visits if id(visit) not in logged_ids]


def _keep_visits_to_selection(opened: OpenForm, plan: FillPlan, visits: list[RowSubject]) -> list[RowSubject]:
    """Keep the visits to those who belonged to the form's group on the first or the last day of its period."""
    selection = opened.selection
    if selection is None and propose_resident_query(opened, opened.parsed.title, counting=True) is None:
        plan.questions.append(_("标题中有无法识别的词，暂填入全部走访。如只填部分居民的，请选择条件。"))
    if selection is None or not opened.setup.query or opened.scope.is_elsewhere(opened.conditions):
        return visits

    selected_uuids: set[UUID] = set()
    for day in (row_subjects.get_form_period_start(opened), opened.day):
        selected = Selection(selection.conditions, day).run(opened.viewer, opened.now)
        selected_uuids.update(selected.people.values_list("uuid", flat=True))
    plan.scope_description += " · " + Selection(selection.conditions).run(opened.viewer, opened.now).describe()
    return [visit for visit in visits if selected_uuids.intersection(visit.people)]


def _normalize_record_key(key: object) -> str:
    return "".join(str(key).upper().split())
