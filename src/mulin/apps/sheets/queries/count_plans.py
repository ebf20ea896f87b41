"""Building the plan of a count table's figures.

A count table is an uploaded form that asks for numbers of residents. A `Slot` is a part of it that can be filled: a
column, a labelled row (such as an age band), or a "blank", which is a single space outside any table.

A measure is whom a label counts, or None if the label is not understood. A cell combines the measures of the
title, its row and its column.

The `formatter` is passed around for what it holds: the form (`opened`) and the `plan` that is being built.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from decimal import Decimal
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.sheets.queries import count_titles
from mulin.apps.sheets.queries.cell_formatting import CellFormatter
from mulin.apps.sheets.queries.count_areas import AreaRow, Areas
from mulin.apps.sheets.queries.count_labels import LabelReader
from mulin.apps.sheets.queries.count_tables import CountCell, ResidentCounter, describe_measure
from mulin.apps.sheets.queries.form_loading import OpenForm, list_writable_columns
from mulin.apps.sheets.queries.initial_setup import propose_resident_query
from mulin.apps.sheets.queries.plan import CellDifference, PlannedRow
from mulin.apps.sheets.queries.row_subjects import RowSubject
from mulin.apps.sheets.rules import labels
from mulin.apps.sheets.rules.labels import Measure
from mulin.apps.sheets.rules.setup import AS_LABELLED, COUNT, FACT, TYPED, Slot, list_count_table_rows
from mulin.core.places.queries import find_subdistrict
from mulin.core.refusals import require
from mulin.engines.workbook import Row


def _get_column_number(slot: Slot) -> int:
    """Return a slot's column number, or 0 for a blank, which is in no column."""
    return slot.column.number if slot.column else 0


@dataclass(frozen=True)
class _Axis:
    """The counted columns of a table, or its labelled rows, with the measure of each in the same order."""

    slots: list[Slot]
    measures: list[Measure | None]


@dataclass(frozen=True)
class _RowCounter:
    """What is needed to count the cells of any one row of a count table."""

    formatter: CellFormatter
    counter: ResidentCounter
    title_measure: Measure
    columns: _Axis

    def fill_counts(
        self, planned_row: PlannedRow, row_measure: Measure | None, *, row_label: str = "", sheet_row: Row | None = None
    ) -> None:
        """Write a row's figures into its planned row.

        `sheet_row` is the row as it stands in the uploaded file, or None for a new row. A text that is printed there
        always stays. A printed number stays too, unless the worker chose to replace the file's figures.
        """
        for slot, column_measure in zip(self.columns.slots, self.columns.measures, strict=True):
            column_number = _get_column_number(slot)
            printed_value = sheet_row.values.get(column_number) if sheet_row else None
            is_empty = sheet_row is None or column_number in sheet_row.open  # `open`: its empty, writable columns
            has_printed_number = isinstance(printed_value, int | Decimal)
            if not is_empty and not has_printed_number:
                continue

            figure = self._count_cell(row_measure, column_measure, cell_label=row_label + slot.label)
            if is_empty or self.formatter.opened.setup.replace_rows:
                _write_figure(planned_row, slot, figure)
            else:
                self._note_difference(planned_row, slot, figure, printed_value)

    def _count_cell(self, row_measure: Measure | None, column_measure: Measure | None, *, cell_label: str) -> CountCell:
        # If the row's or the column's label says "total population", the title's conditions do not narrow the cell.
        counts_everybody = count_titles.EVERYBODY.search(cell_label)
        base_measure = Measure() if counts_everybody else self.title_measure
        criteria = count_titles.build_cell_counting_criteria(base_measure, row_measure, column_measure)
        return self.counter.count_cell(criteria)

    def _note_difference(self, planned_row: PlannedRow, slot: Slot, figure: CountCell, printed_value: Any) -> None:
        """Add a printed number to the plan's differences if the count came out otherwise."""
        if figure.count and figure.count.number != printed_value:
            linked_row = PlannedRow(
                RowSubject(planned_row.subject.label, url=figure.count.url), row_number=planned_row.row_number
            )
            difference = CellDifference(linked_row, slot, sheet_value=printed_value, roll_value=figure.count.number)
            self.formatter.plan.differences.append(difference)


def _write_figure(planned_row: PlannedRow, slot: Slot, figure: CountCell) -> None:
    """Plan one cell. A figure has no `count` if the cell cannot be counted, as when its label is not understood."""
    planned_row.figures[slot.key] = figure  # for the preview
    planned_row.cells[slot.key] = figure.count.number if figure.count else None  # for the file


def plan_count_table(formatter: CellFormatter) -> None:
    """Plan a figure for each row and column of a count table, in `formatter.plan`."""
    opened = formatter.opened
    reader = LabelReader(opened)
    columns = _parse_axis(reader, _list_counted_columns(opened))
    labelled_rows = _parse_axis(reader, [slot for slot in opened.slots if slot.row_number])
    row_counter = _build_row_counter(formatter, reader, columns, labelled_rows)

    table = opened.layout  # None if the form has only blanks
    has_filled_rows = table is not None and table.kind == "rows"
    if table and labelled_rows.slots:  # each row says whom it counts, such as an age band
        _plan_labelled_rows(row_counter, labelled_rows, list_count_table_rows(table))
    elif table and has_filled_rows and opened.setup.is_submission:  # a community wrote its own figures
        _plan_submitted_rows(formatter, table.rows)
    else:  # the form names no rows, so it gets one for each area
        _plan_area_rows(formatter, row_counter)
    formatter.plan.questions += row_counter.counter.changes.list_questions()

    written_urls = {cell.count.url for row in formatter.plan.rows for cell in row.figures.values() if cell.count}
    counted = row_counter.counter.changes.counted
    formatter.plan.counted_changes = [change for url, change in counted.items() if url in written_urls]


def _list_counted_columns(opened: OpenForm) -> list[Slot]:
    """Return the columns that count whom their label names (`AS_LABELLED`) or whom a worker chose (`COUNT`)."""
    columns = list_writable_columns(opened)
    return [column for column in columns if opened.setup.get(column).source.startswith((AS_LABELLED, COUNT))]


def _parse_axis(reader: LabelReader, slots: list[Slot]) -> _Axis:
    return _Axis(slots, reader.parse_axis_measures(slots))


def _build_row_counter(formatter: CellFormatter, reader: LabelReader, columns: _Axis, rows: _Axis) -> _RowCounter:
    """Settle whom the table counts, and note in the plan how its title and labels were understood."""
    opened = formatter.opened
    label_measures = columns.measures + rows.measures
    depends_on_title = count_titles.depends_on_title(opened, columns.measures, rows.measures)
    _ask_about_title(formatter, depends_on_title=depends_on_title)
    _note_how_labels_were_read(formatter, reader, columns.slots + rows.slots, label_measures)

    # A title about people over 60 normally narrows every cell to them. The labels can overrule that, as when one
    # column is "over 60" and another is "total".
    title_measure = count_titles.get_title_measure(opened, label_measures)
    formatter.plan.scope_description = describe_measure(opened, title_measure)
    return _RowCounter(formatter, ResidentCounter(opened, reader.areas), title_measure, columns)


def _note_how_labels_were_read(
    formatter: CellFormatter, reader: LabelReader, slots: Sequence[Slot], measures: Sequence[Measure | None]
) -> None:
    """Add to the plan whom each label counts, in words, and a question about the labels that are unclear."""
    plan = formatter.plan
    measures_by_key = {slot.key: measure for slot, measure in zip(slots, measures, strict=True)}
    plan.questions += _list_label_questions(reader, slots, measures_by_key)
    # A label is "elsewhere" if it is about another community or grid.
    plan.elsewhere_keys = {key for key, measure in measures_by_key.items() if reader.areas.is_elsewhere(measure)}
    plan.measure_descriptions = {
        key: describe_measure(reader.opened, measure) for key, measure in measures_by_key.items()
    }


def _plan_labelled_rows(row_counter: _RowCounter, rows: _Axis, sheet_rows: Sequence[Row]) -> None:
    formatter = row_counter.formatter
    for slot, measure, sheet_row in zip(rows.slots, rows.measures, sheet_rows, strict=True):
        planned_row = PlannedRow(RowSubject(slot.label, url=""), row_number=slot.row_number)
        row_counter.fill_counts(planned_row, measure, row_label=slot.label, sheet_row=sheet_row)
        _add_manually_entered_counts(formatter, planned_row, slot, sheet_row)
        formatter.plan.rows.append(planned_row)


def _plan_submitted_rows(formatter: CellFormatter, sheet_rows: Sequence[Row]) -> None:
    """List the rows of a table that a community filled in itself, with no cells to write, so that its figures stay."""
    formatter.plan.rows = [
        PlannedRow(RowSubject(label="", url=""), row_number=sheet_row.number) for sheet_row in sheet_rows
    ]


def _plan_area_rows(formatter: CellFormatter, row_counter: _RowCounter) -> None:
    """Plan the figures of a form that names no rows."""
    opened = formatter.opened
    plan = formatter.plan
    for measure, subject in _list_areas(opened, row_counter.counter.areas):
        planned_row = formatter.build_planned_row(subject, list_writable_columns(opened))
        row_counter.fill_counts(planned_row, measure)
        plan.rows.append(planned_row)

    if not opened.layout:  # a form without a table has only blanks, which take the figures of its one row
        plan.blanks = plan.rows[0].cells


def _list_areas(opened: OpenForm, areas: Areas) -> list[tuple[Measure, RowSubject]]:
    """Return the rows of a table that names none: one for each community or grid, or one for the whole place."""
    # A column that is filled with the name of a grid, or of a community, shows that the form wants a row for each.
    by_grid = opened.find_column_by_source(FACT + "grid")
    by_community = opened.find_column_by_source(FACT + "community")
    area_rows = [AreaRow(Measure(), opened.place.name)]
    if opened.layout and (by_grid or by_community):
        area_rows = areas.list_area_rows(by_grid=bool(by_grid))

    subdistrict = find_subdistrict()
    rows = []
    for measure, community, grid in area_rows:
        # The values are keyed by data source, and fill the form's columns for the community, grid and subdistrict.
        subject = RowSubject(label=f"{community} {grid}".strip(), url="")
        subject.values[FACT + "community"] = community
        subject.values[FACT + "grid"] = grid
        subject.values[FACT + "street"] = subdistrict.name if subdistrict else None
        rows.append((measure, subject))
    return rows


def _ask_about_title(formatter: CellFormatter, *, depends_on_title: bool) -> None:
    """Refuse or question a title from which it cannot be read who is to be counted.

    A title such as 老年人统计表 narrows every cell to the elderly. If a title is not understood and the labels do not
    say who is counted either (`depends_on_title`), filling is refused. Otherwise all residents are counted, and the
    worker is asked to confirm that.
    """
    opened = formatter.opened
    # `setup.query` holds the conditions on who is counted, and is None until they have been chosen.
    is_selection_chosen = opened.setup.query is not None
    is_completed_by_community = opened.setup.is_submission
    if is_selection_chosen or is_completed_by_community:
        return

    is_title_understood = propose_resident_query(opened, opened.parsed.title, counting=True) is not None
    if is_title_understood:
        return

    refusal = _("无法从标题判断统计对象，请在“范围和日期”中选择。如需统计全部居民，不选条件直接保存即可。")
    require(not depends_on_title, refusal)
    has_worker_reviewed_setup = opened.setup.checked
    if not has_worker_reviewed_setup:
        question = _("标题中有无法识别的词，各栏暂按全部居民统计。如只统计部分居民，请在“范围和日期”中选择。")
        formatter.plan.questions.append(question)


def _list_label_questions(
    reader: LabelReader, slots: Sequence[Slot], measures: Mapping[str, Measure | None]
) -> list[str]:
    """Return a question about the labels that were not understood although they seem to count residents.

    A label seems to count residents if it mentions a group that the records know, or if it is a part or a whole:
    in 老年人 followed by 其中：独居 ("of which living alone"), the second is a part and the first is its whole.
    Other labels are left empty without a question, as are those that a worker has seen (no longer `guessed`).
    """
    unclear_slots = [slot for slot in slots if measures[slot.key] is None and reader.opened.setup.get(slot).guessed]
    unclear_keys = {slot.key for slot in unclear_slots}
    wholes_by_part_key = reader.wholes
    whole_keys = {whole.slot.key for whole in wholes_by_part_key.values()}

    unclear_labels = []
    for slot in unclear_slots:
        whole = wholes_by_part_key.get(slot.key)
        if whole and whole.slot.key in unclear_keys:  # the answer about its whole may settle it
            continue
        is_part_or_whole = whole or slot.key in whole_keys
        if is_part_or_whole or labels.mentions_known_group(slot.printed, reader.vocabulary):
            unclear_labels.append(slot.printed.strip())

    if not unclear_labels:
        return []

    question = _("无法识别以下栏目的统计对象，已留空：%(labels)s。请在“调整各列”中选择，或直接填写数字。")
    return [question % {"labels": _("、").join(dict.fromkeys(unclear_labels))}]


def _add_manually_entered_counts(
    formatter: CellFormatter, planned_row: PlannedRow, row_slot: Slot, sheet_row: Row
) -> None:
    """Write into a labelled row the fixed values that a worker typed for that row or for whole columns.

    A value typed for the row goes into all its cells, in place of any counts. A value typed for a column goes only
    into rows in which something was counted, and not into those about another community or grid.
    """
    # The cells that may be written: those that are empty in the file, and those that `fill_counts` has taken over.
    fillable_columns = [
        column
        for column in list_writable_columns(formatter.opened)
        if _get_column_number(column) in sheet_row.open or column.key in planned_row.figures
    ]

    is_typed_for_row = formatter.opened.setup.get(row_slot).source == TYPED
    if is_typed_for_row:
        row_value = formatter.get_constant_value(row_slot)
        if row_value is not None:
            for column in fillable_columns:
                planned_row.cells[column.key] = row_value
                planned_row.figures.pop(column.key, None)  # the preview would otherwise show the count
        return

    is_about_other_place = any(figure.is_elsewhere for figure in planned_row.figures.values())
    has_counts = any(figure.count for figure in planned_row.figures.values())
    if is_about_other_place or not has_counts:
        return

    for column in fillable_columns:
        column_value = formatter.get_constant_value(column)  # None for a column that is counted
        if column_value is not None:
            planned_row.cells[column.key] = column_value
