"""What a preview says about the slots of a form: what fills each, and which stay empty.

A slot is a `column`, a labelled row of a count table, or a `blank`, which is a space to write in outside the table.
Its `source` says what fills it. `opened.layout` is the form's table as it was uploaded, or None if it has only blanks.
"""

from __future__ import annotations

from django.utils.translation import gettext as _

from mulin.apps.sheets.forms.setup import format_form_field_label
from mulin.apps.sheets.queries import sources
from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.queries.plan import FillPlan
from mulin.apps.sheets.rules.setup import AS_LABELLED, COUNT, EMPTY, TABLE, TYPED, RowMode, Slot


def describe_assignments(opened: OpenForm, plan: FillPlan) -> list[tuple[str, str]]:
    """Return each slot's label with a description of where its data comes from."""
    is_counts = opened.setup.mode == RowMode.COUNTS
    fact_choices = [] if is_counts else sources.list_data_source_choices(opened)
    descriptions = []
    for slot in opened.slots_by_key.values():
        description = _describe_assignment(opened, plan, slot, fact_choices)
        is_repeated_line = slot.blank and slot.blank.line > 1
        is_unused_blank_beside_table = slot.blank and opened.layout and not opened.setup.get(slot).source
        if not is_repeated_line and not is_unused_blank_beside_table:
            descriptions.append((format_form_field_label(slot), description))

    return descriptions


def _describe_assignment(opened: OpenForm, plan: FillPlan, slot: Slot, fact_choices: sources.Choices) -> str:
    """Return where a slot's data comes from."""
    assignment = opened.setup.get(slot)
    if not slot.writable:
        description = _("不修改")
    elif assignment.source.startswith((AS_LABELLED, COUNT)):  # it counts whom its label names, or a chosen group
        description = plan.measure_descriptions.get(slot.key) or _("留空")
    elif assignment.source.startswith(TABLE) and assignment.source in opened.table_columns:
        description = opened.table_columns[assignment.source].label
    elif _is_answered(opened, plan, slot):
        description = _("上门采集的信息")
    elif _keeps_uploaded_values(opened, slot):
        description = _("保留表中内容")
    elif opened.setup.mode == RowMode.COUNTS and assignment.fact in opened.catalogue:
        description = str(opened.catalogue[assignment.fact].label)
    elif assignment.text:
        description = f"“{assignment.text}”"
    else:
        source_labels = dict(sources.list_field_data_source_choices(opened, slot, fact_choices))
        description = source_labels[assignment.source]
    return description


def list_empty_slots(opened: OpenForm, plan: FillPlan) -> list[tuple[str, bool]]:
    """Return the label of each slot that nothing fills, with whether the form requires it."""
    complete_column_keys = _find_complete_column_keys(opened, plan)
    labels = []
    for slot in opened.slots_by_key.values():
        if not _expects_value(opened, slot) or slot.key in complete_column_keys:
            continue
        if _is_unassigned(opened, slot) and not _is_answered(opened, plan, slot):
            labels.append((slot.label, is_required_column(slot)))
    return labels


def _expects_value(opened: OpenForm, slot: Slot) -> bool:
    """Return whether the worker should be told if a slot stays empty."""
    has_heading = bool(slot.heads)
    if not (slot.writable and has_heading):
        return False
    if opened.layout:
        return _expects_value_in_form_with_table(opened, slot)
    return _expects_value_in_form_without_table(opened, slot)


def _expects_value_in_form_with_table(opened: OpenForm, slot: Slot) -> bool:
    setup = opened.setup
    is_outside_table = slot.blank is not None
    if is_outside_table:  # such a slot is optional, unless it is set to take a text that the worker types
        return setup.get(slot).source == TYPED
    if slot.column:
        return True
    # What remains is a labelled row of a count table, such as "Party members". It expects a value only if a data
    # source was proposed or chosen for it, which puts its key in `setup.slots`.
    return slot.key in setup.slots


def _expects_value_in_form_without_table(opened: OpenForm, slot: Slot) -> bool:
    # A form may repeat a line of blanks, such as one for each family member. Only the first line is expected to be
    # filled, unless a later blank is set to take a text that the worker types.
    is_to_be_typed = opened.setup.get(slot).source == TYPED
    is_repeated_line = slot.blank is not None and slot.blank.line > 1
    return is_to_be_typed or not is_repeated_line


def _find_complete_column_keys(opened: OpenForm, plan: FillPlan) -> set[str]:
    """Return the keys of the columns that have no cell left to fill, and so need no data source.

    This can only be so if the table was uploaded with people already in it, and no rows are being added.
    """
    came_with_people = opened.has_rows
    adds_rows = plan.update is not None and bool(plan.update.added)
    if adds_rows or not came_with_people:
        return set()

    uploaded_rows = opened.layout.rows if opened.layout else ()
    # `row.open` holds the numbers of a row's empty, writable columns.
    columns_with_empty_cell = {column_number for row in uploaded_rows for column_number in row.open}
    return {
        slot.key
        for slot in opened.slots_by_key.values()
        if slot.column and slot.column.number not in columns_with_empty_cell
    }


def _is_unassigned(opened: OpenForm, slot: Slot) -> bool:
    """Return whether a slot has neither a data source nor a typed text."""
    assignment = opened.setup.get(slot)
    return assignment.source in {EMPTY, TYPED} and not assignment.text


def _is_answered(opened: OpenForm, plan: FillPlan, slot: Slot) -> bool:
    """Return whether a column is filled with what residents answered in a door-to-door survey.

    Those answers are the only thing that can fill a column which has no data source and no typed text.
    """
    if not slot.column or not _is_unassigned(opened, slot):
        return False
    return any(planned_row.is_filled(slot) for planned_row in plan.rows)


def _keeps_uploaded_values(opened: OpenForm, slot: Slot) -> bool:
    """Return whether a column has no data source but already holds values in the uploaded file."""
    layout = opened.layout
    if not (layout and slot.column and opened.setup.get(slot).source == EMPTY):
        return False
    return any(row.values.get(slot.column.number) is not None for row in layout.rows)


def is_required_column(slot: Slot) -> bool:
    """Return whether a slot is a column that the form marks as required."""
    return bool(slot.column and slot.column.required)
