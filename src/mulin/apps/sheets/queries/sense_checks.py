"""Plausibility checks of a planned file. A doubtful value is left empty, and each finding becomes a question.

A slot is one fillable part of a form: a table's `column`, a count table's row, or a `blank`, which is a single field
such as "Name: ____". A slot's source says what fills it: FACT + "sex" is the resident's own sex, HEAD + "sex" that of
the head of the resident's household, and MEMBER + "sex" that of a family member listed on the resident's form.

`opened.layout` is the form's table, or None if it has only blanks. `opened.setup.mode` says what each of `plan.rows`
is about: a resident (PEOPLE, MEMBERS), a household (HOUSEHOLDS), a row of figures (COUNTS) or another kind of record
(RECORDS). With ONE, the form has no table, and each row is a whole copy of it.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from datetime import date
from decimal import Decimal
from itertools import filterfalse, islice

from django.utils.translation import gettext as _

from mulin.apps.sheets.queries.form_loading import OpenForm, list_columns_or_blanks
from mulin.apps.sheets.queries.initial_setup import ROW_NAMING_SOURCES
from mulin.apps.sheets.queries.plan import FillPlan, PlannedRow
from mulin.apps.sheets.rules.parts import find_sums, find_wholes
from mulin.apps.sheets.rules.setup import FACT, MEMBER, RELATIVES, RowMode, Slot
from mulin.apps.sheets.rules.value_formats import matches_resident_roll_value
from mulin.core.imports.questions import join_first_names
from mulin.core.parsing.identity_numbers import extract_birth_date, parse_identity_number
from mulin.core.people.queries.personal_details import parse_sex_from_identity_number
from mulin.core.refusals import catch_refusal
from mulin.engines.workbook import format_value_for_column

MOST_NAMED = 5
_MOST_SUMS = 3  # that are questioned for one total; a wrong condition spoils it in every row
_Cell = tuple[PlannedRow, Slot]
_IDENTITY_FACTS = ("id_number", "sex", "birth_date", "age")
_SEXES = {"male": "男", "female": "女"}


def check_plan_for_sense(opened: OpenForm, plan: FillPlan) -> None:
    """Add a question to the plan for whatever in the filled file would make no sense."""
    plan.questions += _check_dropdowns(opened, plan)
    if opened.setup.mode == RowMode.COUNTS:
        plan.questions += _check_parts(opened, plan)
    elif opened.setup.mode != RowMode.RECORDS:
        plan.questions += _check_owners(opened, plan)
        plan.questions += _check_identity_numbers(opened, plan)

    keys = [slot.key for slot in opened.slots if opened.setup.get(slot).source not in ROW_NAMING_SOURCES]
    plan.is_empty = all(planned_row.cells.get(key) is None for planned_row in plan.rows for key in keys)
    plan.is_empty &= not any(planned_row.changed_cells for planned_row in plan.rows)

    for slot in opened.slots:  # a remembered text must not silently undo a figure that was corrected in the file
        printed = slot.blank.printed if slot.blank and opened.setup.get(slot).text else None
        if printed is not None and printed != plan.blanks.get(slot.key):
            question = _("表中原为 %(n)s，请核对") % {"n": printed}
            plan.questions.append(_("%(act)s：%(subject)s") % {"act": slot.label, "subject": question})


def _name_rows(planned_rows: Sequence[PlannedRow]) -> str:
    names = [planned_row.subject.label or str(planned_row.row_number) for planned_row in planned_rows]
    return join_first_names(names, MOST_NAMED)


def _is_allowed(planned_row: PlannedRow, slot: Slot) -> bool:
    value = planned_row.read_final_value(slot)
    if slot.column is None:
        return value is None or str(value) in slot.choices

    written_value = format_value_for_column(slot.column, value)  # type: ignore[arg-type]
    return written_value is None or str(written_value).strip() in {*slot.choices, *slot.column.codes.values()}


def _check_dropdowns(opened: OpenForm, plan: FillPlan) -> Iterator[str]:
    """Question each value that a drop-down would refuse; one that Mulin planned is also left out."""
    for slot in opened.main_slots:
        if slot.column:
            has_dropdown = slot.column.has_dropdown
        else:
            # A blank's `choices` are either the words beside its tick boxes or the entries of a drop-down.
            has_dropdown = slot.blank is not None and slot.blank.kind != "boxes"
        if not has_dropdown or not slot.choices:
            continue

        refused_rows = [planned_row for planned_row in plan.rows if not _is_allowed(planned_row, slot)]
        rows_filled_by_mulin = [planned_row for planned_row in refused_rows if planned_row.is_filled(slot)]
        rows_filled_before_upload = [planned_row for planned_row in refused_rows if not planned_row.is_filled(slot)]
        for planned_row in rows_filled_by_mulin:
            planned_row.cells[slot.key] = None

        if rows_filled_by_mulin:
            question = _("%(column)s：内容不在下拉选项中，未填写（%(names)s）。")
            yield question % {"column": slot.label, "names": _name_rows(rows_filled_by_mulin)}
        if rows_filled_before_upload:
            question = _("%(column)s：表中原有内容不在下拉选项中，请核对（%(names)s）。")
            yield question % {"column": slot.label, "names": _name_rows(rows_filled_before_upload)}


def _check_parts(opened: OpenForm, plan: FillPlan) -> Iterator[str]:
    """Compare each cell that counts a part, such as 其中:女 (of which women), with the cell that counts its whole."""
    columns = list_columns_or_blanks(opened)
    row_slots = [slot for slot in opened.slots if slot.row_number]
    # The plan has one row for each named row of the table, in the same order. A table that names no rows has
    # planned rows but no row slots, hence the zip is not strict.
    named_rows = dict(zip((slot.key for slot in row_slots), plan.rows, strict=False))

    figure_columns = [slot for slot in columns if opened.setup.get(slot).source not in ROW_NAMING_SOURCES]
    figure_columns = list(filterfalse(_is_label, figure_columns))

    def list_cells(slot: Slot) -> list[_Cell]:
        if slot.row_number:
            return [(named_rows[slot.key], column) for column in figure_columns]
        return [(planned_row, slot) for planned_row in plan.rows]

    for key, whole in (find_wholes(columns) | find_wholes(row_slots)).items():
        if whole.is_certain and not _counts_households(whole.slot):  # households set no limit to their members
            for cell, whole_cell in zip(list_cells(opened.slots_by_key[key]), list_cells(whole.slot), strict=True):
                yield from _check_part(*cell, *whole_cell)

    for total, parts in (*find_sums(figure_columns), *find_sums(row_slots)):
        if len({_counts_households(slot) for slot in (total, *parts)}) == 1:
            findings = map(_check_sum, list_cells(total), zip(*map(list_cells, parts), strict=True), strict=False)
            yield from islice(filter(None, findings), _MOST_SUMS)


def _check_sum(total_cell: _Cell, part_cells: Sequence[_Cell]) -> str:
    """Question figures that do not add up to their total; with an empty cell among them, nothing can be said."""
    values = [planned_row.read_final_value(slot) for planned_row, slot in (total_cell, *part_cells)]
    total, *parts = [value for value in values if isinstance(value, int | Decimal)] or [0]
    if len(parts) < len(part_cells) or sum(parts) == total:
        return ""

    is_down_a_column = part_cells[0][1] is total_cell[1]
    labels = [planned_row.subject.label if is_down_a_column else slot.heading for planned_row, slot in part_cells]
    names = join_first_names(labels, MOST_NAMED)
    question = _("“%(parts)s”相加为 %(n)s，与“%(whole)s”的 %(all)s 不符，请核对。")
    return question % {"parts": names, "n": sum(parts), "whole": _name_cell(*total_cell), "all": total}


def _check_part(planned_row: PlannedRow, slot: Slot, whole_row: PlannedRow, whole_slot: Slot) -> Iterator[str]:
    """Question a figure that exceeds its whole; one that Mulin computed is also left out."""
    part = planned_row.read_final_value(slot)
    total = whole_row.read_final_value(whole_slot)
    if isinstance(part, int | Decimal) and isinstance(total, int | Decimal) and part > total:
        question = _("“%(part)s”为 %(n)s，大于“%(whole)s”的 %(all)s，请核对。")
        if planned_row.is_filled(slot):
            planned_row.cells[slot.key] = None
            planned_row.figures.pop(slot.key, None)
            question = _("“%(part)s”为 %(n)s，大于“%(whole)s”的 %(all)s，未填写，请核对。")
        names = {"part": _name_cell(planned_row, slot), "whole": _name_cell(whole_row, whole_slot)}
        yield question % {**names, "n": part, "all": total}


def _counts_households(slot: Slot) -> bool:
    """Return whether a label counts households, of whose members there may be more."""
    return slot.unit == "户" or bool(re.search("户数|[(（]户[)）]|[户庭]$", slot.printed))


def _is_label(slot: Slot) -> bool:
    """Return whether a column holds no counts: serial numbers, codes, rates or averages."""
    return bool(slot.column and (slot.column.serial or re.search("[代编]码|编号|[率比均]", slot.label)))


def _name_cell(planned_row: PlannedRow, slot: Slot) -> str:
    return " · ".join(filter(None, (planned_row.subject.label, slot.label)))


def _check_owners(opened: OpenForm, plan: FillPlan) -> Iterator[str]:
    """Leave out a resident's own details where a reader would take them for those of the household's head.

    For example, a list of residents may have the columns "head's name | ID number". In the row for the head's son, the
    son's number would stand beside his father's name.
    """
    # Any other form that names only the head has a row or a copy for each head.
    lists_members = opened.setup.mode in {RowMode.PEOPLE, RowMode.MEMBERS} and not opened.has_rows
    if not (lists_members and opened.setup.is_about_household):
        return

    for slot in opened.slots:
        if opened.setup.get(slot).source.removeprefix(FACT) not in _IDENTITY_FACTS:
            continue

        planned_rows = [
            planned_row for planned_row in plan.rows if planned_row.is_filled(slot) and not _is_head(planned_row)
        ]
        for planned_row in planned_rows:
            planned_row.cells[slot.key] = None
        if planned_rows:
            question = _(
                "%(column)s：该列紧邻户主姓名，填入其他成员的信息容易混淆，已留空（%(names)s）。请改为户主的信息。"
            )
            yield question % {"column": slot.label, "names": _name_rows(planned_rows)}


def _is_head(planned_row: PlannedRow) -> bool:
    resident_name = planned_row.subject.label
    return planned_row.subject.values.get(FACT + "head_name") == resident_name


def _check_identity_numbers(opened: OpenForm, plan: FillPlan) -> Iterator[str]:
    """Question a sex or a birth date that contradicts the identity number beside it."""
    # Group the slots by the person whom they describe. A form for one resident may list the family, a member to a row.
    # All those blanks have the prefix MEMBER, so they are told apart by their row number, `blank.line`.
    slots_by_person: dict[tuple[str, int], dict[str, Slot]] = {}
    for slot in opened.slots:
        assignment = opened.setup.get(slot)
        if assignment.source.startswith((FACT, *RELATIVES, MEMBER)) and assignment.fact in _IDENTITY_FACTS:
            owner_prefix = assignment.source.removesuffix(assignment.fact)
            slots_by_fact = slots_by_person.setdefault((owner_prefix, slot.line), {})
            slots_by_fact.setdefault(assignment.fact, slot)  # the first field for each fact

    for slots in slots_by_person.values():
        if "id_number" in slots and len(slots) > 1:
            planned_rows = [
                planned_row for planned_row in plan.rows if _contradicts_identity_number(planned_row, slots)
            ]
            if planned_rows:
                yield _("性别或出生日期与身份证号不一致，请核对（%(names)s）。") % {"names": _name_rows(planned_rows)}


def _contradicts_identity_number(planned_row: PlannedRow, slots: Mapping[str, Slot]) -> bool:
    values = {fact: planned_row.read_final_value(slot) for fact, slot in slots.items()}
    with catch_refusal():
        number = parse_identity_number(str(values["id_number"]))
        return _contradicts_sex(values.get("sex"), number) or _contradicts_birth_date(values.get("birth_date"), number)
    return False  # the cell holds no valid number


def _contradicts_sex(cell_value: object, identity_number: str) -> bool:
    """Return whether a cell names exactly one sex, and the identity number encodes the other."""
    named_sexes = [word for word in _SEXES.values() if word in str(cell_value or "")]
    return len(named_sexes) == 1 and named_sexes[0] != _SEXES[parse_sex_from_identity_number(identity_number)]


def _contradicts_birth_date(cell_value: object, identity_number: str) -> bool:
    """Return whether a cell holds a date, or a text that starts with a year, that the identity number contradicts."""
    looks_like_date = isinstance(cell_value, date) or re.match(r"(?:19|20)\d\d", str(cell_value or ""))
    if not looks_like_date:
        return False

    birth_date = extract_birth_date(identity_number)
    # A spreadsheet stores 1940年10月 as the first of the month, so only the year and month of such a date are compared.
    if isinstance(cell_value, date) and cell_value.day == 1:
        return not matches_resident_roll_value(cell_value.strftime("%Y-%m"), birth_date)
    return not matches_resident_roll_value(cell_value, birth_date)
