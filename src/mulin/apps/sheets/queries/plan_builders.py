"""Building the plan of cell values for each kind of form."""

from __future__ import annotations

from collections.abc import Sequence
from decimal import Decimal

from django.utils.translation import gettext as _

from mulin.apps.sheets.queries import count_tables, matching, row_subjects
from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.queries.initial_setup import propose_resident_query
from mulin.apps.sheets.queries.plan import CellDifference, CellFormatter, FillPlan, PlannedRow
from mulin.apps.sheets.queries.row_subjects import RowSubject
from mulin.apps.sheets.rules import value_formats
from mulin.apps.sheets.rules.labels import Measure, trim_overlapping_age_bands
from mulin.apps.sheets.rules.setup import (
    AS_LABELLED,
    BY_ROW,
    COUNT,
    FACT,
    MARKS,
    TYPED,
    RowMode,
    Slot,
    list_count_table_rows,
)
from mulin.core import gate
from mulin.core.parsing import parse_uuid
from mulin.core.people.facts import SelectionCount
from mulin.core.people.models import Person
from mulin.core.places.queries import find_subdistrict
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
    speller = CellFormatter(opened, plan)
    plan.blanks = speller.get_blank_values()
    with catch_refusal() as tried:
        if opened.setup.mode == RowMode.ONE:
            _compute_one_person_form_values(speller, log=log)
        elif opened.setup.mode == RowMode.COUNTS:
            _compute_count_table_values(speller)
        elif opened.setup.mode == RowMode.SOURCE:
            _compute_record_list_values(speller)
        elif opened.has_rows:
            _compute_prefilled_row_values(speller, log=log)
        else:
            _compute_resident_list_values(speller, reported, log=log)
    plan.refusal = tried.why
    return plan


def _list_writable_columns(opened: OpenForm) -> list[Slot]:
    return [slot for slot in opened.slots if slot.column and slot.writable]


def find_resident_for_individual_form(opened: OpenForm) -> Person | None:
    """Return the resident that a one-person form is about, if chosen and visible to the viewer."""
    chosen = parse_uuid(opened.answers.get("person", ""))
    rows = Person.objects.filter(uuid__in=[chosen] if chosen else [], place_path__startswith=opened.place.path)
    return gate.filter_visible(rows, opened.viewer, "read").select_related("place").first()


def _compute_one_person_form_values(speller: CellFormatter, *, log: bool) -> None:
    opened = speller.opened
    person = find_resident_for_individual_form(speller.opened)
    if person is None:
        raise Refusal(_("请先选择给哪位居民填。"))
    (item,) = row_subjects.load_person_rows(opened, [person], log=log)
    line = speller.build_planned_row(item, [slot for slot in opened.slots if slot.writable])
    speller.plan.lines = [line]
    speller.plan.blanks = line.cells
    speller.plan.who = person.name


def _compute_resident_list_values(speller: CellFormatter, reported: Sequence[Person] | None, *, log: bool) -> None:
    opened = speller.opened
    plan = speller.plan
    selection = speller.opened.selection
    if selection is None:
        raise Refusal(_("从标题看不出这张表要填哪些人，请先选人。"))
    reads = any(one.fact or one.source == MARKS for one in map(opened.setup.get, opened.slots))
    require(reads, _("没有一列能从档案里填。请在“调整各列”里指定，或者在“调整表头”里改正列名所在的行。"))
    people = reported
    if people is None:
        result = selection.run(opened.viewer, opened.now)
        people = list(result.people)
        plan.who = result.describe()
        plan.count = SelectionCount(len(people), result.uncounted.count(), selection.url, selection.uncounted_url)
    columns = _list_writable_columns(opened)
    found = row_subjects.load_person_or_household_rows(opened, people, log=log, whole=reported is not None)
    placed = _assign_rows_to_sections(opened, plan, found)
    plan.lines = [speller.build_planned_row(item, columns, part) for part, item in placed]


def _assign_rows_to_sections(
    opened: OpenForm, plan: FillPlan, found: Sequence[RowSubject]
) -> list[tuple[int, RowSubject]]:
    """Pair each row with its section of the list (`Layout.parts`); a resident who fits two appears in both."""
    parts = opened.layout.parts if opened.layout else ()
    if not parts:
        return [(0, item) for item in found]
    counter = count_tables.ResidentCounter(opened)
    members = [
        counter.find_matching_resident_ids(one)
        for one in trim_overlapping_age_bands([counter.parse_section_label(one.label) for one in parts])
    ]
    require(opened.setup.mode == RowMode.PEOPLE and None not in members, _describe_ambiguous_form_sections(opened))
    fits = [
        (item, [n for n, some in enumerate(members) if item.person and item.person.pk in (some or ())])
        for item in found
    ]
    plan.unplaced = [item for item, numbers in fits if not numbers]
    return sorted(((number, item) for item, numbers in fits for number in numbers), key=lambda one: one[0])


def _describe_ambiguous_form_sections(opened: OpenForm) -> str:
    said = _("这张表分成几部分（%(parts)s），看不出每一行该填在哪一部分。请每次只留一部分，另存后再上传。")
    return said % {"parts": _("、").join(one.label for one in (opened.layout.parts if opened.layout else ()))}


def _complete_existing_row(speller: CellFormatter, row: Row, item: RowSubject, *, known: bool) -> None:
    """Fill a row's empty cells and note differing ones; an unmatched row gets only the worker's answers."""
    opened = speller.opened
    line = PlannedRow(item, row=row.number)
    for slot in _list_writable_columns(opened):
        number = slot.column.number if slot.column else 0
        assignment = opened.setup.get(slot)
        if number in row.open and assignment.source == BY_ROW:
            answer = opened.answers.get(f"cell:{row.number}:{number}")
            line.cells[slot.key] = answer if answer in slot.choices else speller.format_slot_value(item, slot)
        elif number in row.open and known:
            line.cells[slot.key] = speller.format_slot_value(item, slot)
        elif known and assignment.fact and (theirs := row.values.get(number)) not in {None, "", speller.nothing}:
            ours = speller.format_slot_value(item, slot, report=False)
            coded = slot.column.codes.get(str(ours), ours) if slot.column else ours
            same = any(value_formats.matches_resident_roll_value(theirs, one, assignment.fact) for one in (ours, coded))
            if ours not in (None, speller.nothing) and not same:
                speller.plan.differences.append(CellDifference(line, slot, theirs, ours))
    speller.plan.lines.append(line)


def _compute_prefilled_row_values(speller: CellFormatter, *, log: bool) -> None:
    opened = speller.opened
    plan = speller.plan
    named = opened.find_column_by_source(FACT + "name", FACT + "head_name", FACT + "id_number")
    require(named, _("表里已经有内容，但看不出哪一列是姓名或身份证号。请在“调整各列”里指定。"))
    rows = opened.layout.rows if opened.layout else ()
    number = opened.find_column_by_source(FACT + "id_number")
    require(
        any(matching.read_cell_text(row, slot) for row in rows for slot in (named, number)),
        _(
            "表里的行已经印了内容，但没有姓名。请在“选人和日期”里勾选“去掉表里原有的名单或数字”，或者先删掉这些内容再上传。"
        ),
    )
    plan.matches = matching.match_rows_to_residents(opened)
    plan.who = _("表里已有的人，只补空格")
    here = list({one.person: None for one in plan.matches if one.person and one.reason != "left"})
    found = dict(zip(here, row_subjects.load_person_rows(opened, here, log=log), strict=True))
    for match in plan.matches:
        item = found.get(match.person) if match.person else None
        unknown = row_subjects.build_empty_row_for_person(match.person) if match.person else RowSubject(match.name, "")
        _complete_existing_row(speller, match.row, item or unknown, known=item is not None)


def _compute_record_list_values(speller: CellFormatter) -> None:
    opened = speller.opened
    plan = speller.plan
    source = speller.opened.source
    if source is None:
        raise Refusal(_("您没有填这类表格的权限。"))
    if not opened.has_rows or opened.layout is None:
        require(not (opened.layout and opened.layout.parts), _describe_ambiguous_form_sections(opened))
        span = {"what": source.title, "first": row_subjects.get_form_period_start(opened), "last": opened.day}
        plan.who = _("%(what)s，%(first)s 至 %(last)s") % span
        plan.lines = [
            speller.build_planned_row(item, _list_writable_columns(opened))
            for item in row_subjects.load_non_resident_record_rows(opened)
        ]
        return
    slot = opened.find_column_by_source(FACT + source.key)
    require(slot, _("表里已经有内容，但看不出哪一列是编号。请在“调整各列”里指定。"))
    keys = [matching.read_cell_text(row, slot) for row in opened.layout.rows]
    loaded = row_subjects.load_non_resident_record_rows(opened, [key for key in keys if key])
    found = {_normalize_record_key(item.values.get(FACT + source.key)): item for item in loaded}
    plan.who = _("表里已有的编号，只补空格")
    for row, key in zip(opened.layout.rows, keys, strict=True):
        item = found.get(_normalize_record_key(key))
        plan.not_found += [] if item else [(row.number, key)]
        _complete_existing_row(speller, row, item or RowSubject(key, ""), known=item is not None)


def _normalize_record_key(key: object) -> str:
    return "".join(str(key).upper().split())


def _compute_count_table_values(speller: CellFormatter) -> None:
    opened = speller.opened
    plan = speller.plan
    counter = count_tables.ResidentCounter(speller.opened)
    columns = [
        one for one in _list_writable_columns(opened) if opened.setup.get(one).source.startswith((AS_LABELLED, COUNT))
    ]
    rows = [slot for slot in opened.slots if slot.row]
    across = counter.parse_axis_measures(columns)
    down = counter.parse_axis_measures(rows)
    if opened.setup.query is None and counter.depends_on_title(across, down):
        clear = propose_resident_query(opened, opened.form.title, counting=True) is not None
        require(
            clear, _("从标题看不出这张表统计哪些人。请在“范围和日期”里选好再保存；统计全部居民的，不选条件直接保存。")
        )
    title = counter.get_title_measure([*across, *down])
    plan.who = counter.describe_measure(title)
    plan.readings = {
        one.key: counter.describe_measure(read) for one, read in zip(columns + rows, across + down, strict=True)
    }

    def fill_row_counts(line: PlannedRow, measure: Measure | None, label: str, row: Row | None = None) -> PlannedRow:
        for slot, other in zip(columns, across, strict=True):
            number = slot.column.number if slot.column else 0
            theirs = row.values.get(number) if row else None
            if row and number not in row.open and not isinstance(theirs, int | Decimal):
                continue
            # A cell labelled as the whole population is not narrowed by the title's conditions.
            added = Measure() if count_tables.EVERYBODY.search(label + slot.label) else title
            figure = counter.count_cell(count_tables.build_cell_counting_criteria(added, measure, other))
            if row is None or number in row.open or opened.setup.replace_rows:
                line.figures[slot.key] = figure
                line.cells[slot.key] = figure.count.number if figure.count else None
            elif figure.count and figure.count.number != theirs:
                linked = PlannedRow(RowSubject(line.item.label, figure.count.url), row=line.row)
                plan.differences.append(CellDifference(linked, slot, theirs, figure.count.number))
        return line

    if rows and opened.layout:
        for slot, measure, row in zip(rows, down, list_count_table_rows(opened.layout), strict=True):
            line = fill_row_counts(PlannedRow(RowSubject(slot.label, ""), row=slot.row), measure, slot.label, row)
            _add_manually_entered_counts(speller, line, slot, row)
            plan.lines.append(line)
        return
    by_grid = opened.find_column_by_source(FACT + "grid")
    by_community = opened.find_column_by_source(FACT + "community")
    units = (
        counter.list_area_rows(by_grid=bool(by_grid))
        if by_grid or by_community
        else [(Measure(), opened.place.name, "")]
    )
    top = find_subdistrict()
    for measure, community, grid in units:
        item = RowSubject(f"{community} {grid}".strip(), "", {FACT + "community": community, FACT + "grid": grid})
        item.values[FACT + "street"] = top.name if top else None
        plan.lines.append(fill_row_counts(speller.build_planned_row(item, _list_writable_columns(opened)), measure, ""))


def _add_manually_entered_counts(speller: CellFormatter, line: PlannedRow, slot: Slot, row: Row) -> None:
    """Add the counts that a worker typed for a table row, or for a column in the rows about this place."""
    elsewhere = any(figure.elsewhere for figure in line.figures.values())
    is_typed = speller.opened.setup.get(slot).source == TYPED
    for column in _list_writable_columns(speller.opened):
        number = column.column.number if column.column else 0
        if (number in row.open or column.key in line.figures) and (is_typed or not elsewhere):
            typed = speller.get_constant_value(slot if is_typed else column)
            if typed is not None and (is_typed or any(one.count for one in line.figures.values())):
                line.cells[column.key] = typed
                line.figures.pop(column.key, None)
