"""Building the plan of cell values for each kind of form."""

from __future__ import annotations

from collections.abc import Sequence

from django.utils.translation import gettext as _

from mulin.apps.sheets.queries import matching, row_subjects
from mulin.apps.sheets.queries.count_plans import plan_count_table
from mulin.apps.sheets.queries.form_loading import OpenForm, list_writable_columns
from mulin.apps.sheets.queries.list_parts import assign_rows_to_sections, describe_ambiguous_form_sections
from mulin.apps.sheets.queries.list_updates import plan_list_update
from mulin.apps.sheets.queries.plan import CellDifference, CellFormatter, FillPlan, PlannedRow
from mulin.apps.sheets.queries.row_subjects import RowSubject
from mulin.apps.sheets.queries.sense_checks import check_plan_for_sense
from mulin.apps.sheets.queries.single_forms import plan_form_for_one_record, plan_forms_for_residents
from mulin.apps.sheets.rules import value_formats
from mulin.apps.sheets.rules.setup import (
    BY_ROW,
    FACT,
    MARKS,
    RowMode,
    Slot,
)
from mulin.core.people.facts import SelectionCount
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
    plan = FillPlan()
    formatter = CellFormatter(opened, plan)
    plan.blanks = formatter.get_blank_values()
    with catch_refusal() as attempt:
        mode = opened.setup.mode
        has_table = opened.layout is not None
        if mode == RowMode.ONE:  # a copy of the whole form for each resident
            plan_forms_for_residents(formatter, log=log)
        elif mode == RowMode.COUNTS:
            plan_count_table(formatter)
        elif mode == RowMode.SOURCE:  # another app's records, such as tickets, instead of residents
            if has_table:
                _compute_record_list_values(formatter)
            else:
                plan_form_for_one_record(formatter)
        elif opened.has_rows:  # a list of residents that came with people already on it
            _compute_prefilled_row_values(formatter, log=log)
        else:
            _compute_resident_list_values(formatter, reported, log=log)

        check_plan_for_sense(opened, plan)

    plan.refusal = attempt.why
    return plan


def _compute_resident_list_values(formatter: CellFormatter, reported: Sequence[Person] | None, *, log: bool) -> None:
    opened = formatter.opened
    plan = formatter.plan
    selection = opened.selection
    if selection is None:
        raise Refusal(_("无法从标题判断填报对象，请先选择人员。"))

    # The roll is the register of residents. A column reads either one field of it (a fact) or, with the source `MARKS`,
    # all of a resident's tags.
    assignments = (opened.setup.get(slot) for slot in opened.slots)
    reads_roll = any(assignment.fact or assignment.source == MARKS for assignment in assignments)
    require(reads_roll, _("没有可从档案填写的列。请在“调整各列”中指定，或在“调整表头”中更正列名所在行。"))
    people = reported
    if people is None:
        selected = selection.run(opened.viewer, opened.now)
        people = list(selected.people)
        plan.scope_description = selected.describe()
        plan.count = SelectionCount(len(people), selected.uncounted.count(), selection.url, selection.uncounted_url)

    columns = list_writable_columns(opened)
    # The people that a community reported already include the members of each household, so none must be added.
    is_list_complete = reported is not None
    subjects = row_subjects.load_person_or_household_rows(
        opened, people, log=log, one_row_per_household=is_list_complete
    )
    placements = assign_rows_to_sections(opened, plan, subjects)
    plan.lines = [formatter.build_planned_row(item, columns, part) for part, item in placements]


def _note_difference(formatter: CellFormatter, line: PlannedRow, slot: Slot, sheet_value: object) -> None:
    """Note in the plan a pre-filled cell that says something other than the roll, whether in words or as a code."""
    fact_key = formatter.opened.setup.get(slot).fact
    roll_value = formatter.format_slot_value(line.item, slot, report=False)
    coded_value = slot.column.codes.get(str(roll_value), roll_value) if slot.column else roll_value
    is_same = any(
        value_formats.matches_resident_roll_value(sheet_value, value, fact_key) for value in (roll_value, coded_value)
    )
    if roll_value not in (None, formatter.nothing_symbol) and not is_same:
        formatter.plan.differences.append(CellDifference(line, slot, sheet_value, roll_value))


def _complete_existing_row(formatter: CellFormatter, row: Row, item: RowSubject, *, is_matched: bool) -> None:
    """Fill a row's empty cells and note differing ones; an unmatched row gets only the worker's answers."""
    opened = formatter.opened
    line = PlannedRow(item, row=row.number)
    for slot in list_writable_columns(opened):
        column_number = slot.column.number if slot.column else 0
        assignment = opened.setup.get(slot)
        is_empty = column_number in row.open
        sheet_value = row.values.get(column_number)
        is_filled = sheet_value not in {None, "", formatter.nothing_symbol}

        if is_empty and assignment.source == BY_ROW:  # the worker chooses for each row
            answer = opened.answers.get(f"cell:{row.number}:{column_number}")
            line.cells[slot.key] = answer if answer in slot.choices else formatter.format_slot_value(item, slot)
        elif is_empty and is_matched:
            line.cells[slot.key] = formatter.format_slot_value(item, slot)
        elif is_matched and assignment.fact and is_filled:
            _note_difference(formatter, line, slot, sheet_value)

    formatter.plan.lines.append(line)


def _compute_prefilled_row_values(formatter: CellFormatter, *, log: bool) -> None:
    opened = formatter.opened
    plan = formatter.plan
    name_slot = opened.find_column_by_source(FACT + "name", FACT + "head_name", FACT + "id_number")
    rows = opened.layout.rows if opened.layout else ()
    if opened.setup.is_submission and not name_slot:  # a community's completed file: its rows are taken as they are
        plan.lines = [PlannedRow(RowSubject(label="", url=""), row=row.number) for row in rows]
        return

    require(name_slot, _("表中已有内容，但未识别到姓名或身份证号列。请在“调整各列”中指定。"))
    number_slot = opened.find_column_by_source(FACT + "id_number")
    require(
        any(matching.read_cell_text(row, slot) for row in rows for slot in (name_slot, number_slot)),
        _("表中各行已有内容，但没有姓名。请在“人员和日期”中勾选“清除表中原有的名单或数据”，或删除这些内容后重新上传。"),
    )

    plan.matches = matching.match_rows_to_residents(opened)
    plan.scope_description = _("表中已有人员，仅补全空白")

    present_matches = (match for match in plan.matches if match.reason != "left")
    present_people = list(dict.fromkeys(match.person for match in present_matches if match.person))
    subjects = row_subjects.load_person_rows(opened, present_people, log=log)
    subject_by_person = dict(zip(present_people, subjects, strict=True))

    for match in plan.matches:
        if match.person is None:
            _complete_existing_row(formatter, match.row, RowSubject(label=match.name, url=""), is_matched=False)
        elif match.person in subject_by_person:
            _complete_existing_row(formatter, match.row, subject_by_person[match.person], is_matched=True)
        else:  # the resident has moved away or died
            empty_subject = row_subjects.build_empty_row_for_person(match.person)
            _complete_existing_row(formatter, match.row, empty_subject, is_matched=False)

    if opened.setup.update_rows:
        plan_list_update(formatter, log=log)


def _compute_record_list_values(formatter: CellFormatter) -> None:
    """Plan a list of records other than residents: all those of its period, or those whose keys it already has."""
    opened = formatter.opened
    plan = formatter.plan
    source = opened.source
    if source is None:
        raise Refusal(_("您没有填写此类表格的权限。"))

    if not opened.has_rows or opened.layout is None:
        has_sections = opened.layout and opened.layout.parts
        require(not has_sections, describe_ambiguous_form_sections(opened))
        placeholders = {"what": source.title, "first": row_subjects.get_form_period_start(opened), "last": opened.day}
        plan.scope_description = _("%(what)s，%(first)s 至 %(last)s") % placeholders
        plan.lines = [
            formatter.build_planned_row(item, list_writable_columns(opened))
            for item in row_subjects.load_non_resident_record_rows(opened)
        ]
        return

    key_slot = opened.find_column_by_source(FACT + source.key)
    require(key_slot, _("表中已有内容，但未识别到编号列。请在“调整各列”中指定。"))
    keys = [matching.read_cell_text(row, key_slot) for row in opened.layout.rows]
    records = row_subjects.load_non_resident_record_rows(opened, [key for key in keys if key])
    record_by_key = {_normalize_record_key(item.values.get(FACT + source.key)): item for item in records}
    plan.scope_description = _("表中已有编号，仅补全空白")
    for row, key in zip(opened.layout.rows, keys, strict=True):
        item = record_by_key.get(_normalize_record_key(key))
        if not item:
            plan.not_found.append((row.number, key))
        _complete_existing_row(formatter, row, item or RowSubject(label=key, url=""), is_matched=item is not None)


def _normalize_record_key(key: object) -> str:
    return "".join(str(key).upper().split())
