"""Building the plan of a form's figures.

A cell combines the measures of the whole form, its row and its column; None stands for a label that is not understood.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from dataclasses import replace
from decimal import Decimal
from functools import reduce

from django.utils.translation import gettext as _

from mulin.apps.sheets.queries import count_titles
from mulin.apps.sheets.queries.cell_formatting import CellFormatter
from mulin.apps.sheets.queries.count_doubts import add_questions
from mulin.apps.sheets.queries.count_labels import LabelReader, list_groups
from mulin.apps.sheets.queries.count_sentences import CountWording
from mulin.apps.sheets.queries.count_tables import CountCell, ResidentCounter
from mulin.apps.sheets.queries.form_loading import OpenForm, list_writable_columns
from mulin.apps.sheets.queries.initial_setup import propose_resident_query
from mulin.apps.sheets.queries.plan import CellDifference, PlannedCount, PlannedRow
from mulin.apps.sheets.queries.row_subjects import RowSubject
from mulin.apps.sheets.rules.labels import Measure
from mulin.apps.sheets.rules.setup import FACT, TYPED, RowMode, Slot, list_count_table_rows
from mulin.core.people.facts.scope import AREAS
from mulin.core.people.rules.population import Term
from mulin.core.places.parent_areas import get_area_names
from mulin.core.refusals import require
from mulin.engines.workbook import Layout, Row


def plan_counts(formatter: CellFormatter) -> None:
    """Plan a form's figures, in `formatter.plan`: those of a count table, and those above or below any table."""
    opened = formatter.opened
    plan = formatter.plan
    is_count_table = opened.setup.mode == RowMode.COUNTS
    blanks = [slot for slot in opened.slots if slot.blank and opened.layout and opened.setup.get(slot).is_count]
    if not is_count_table and not blanks:
        return

    planner = _CountPlanner(formatter)
    if is_count_table:
        planner.plan_table()
    if blanks and not opened.setup.is_submission:
        planner.plan_blanks(blanks)
    for counts in planner.axes:
        add_questions(opened, counts)
    for count in plan.counts.values():
        count.question = count.question or planner.ask_about_missing_data(count)

    changes = planner.counter.changes
    plan.questions += changes.list_questions()
    written_urls = {cell.count.url for count in plan.counts.values() for cell in count.cells if cell.count}
    plan.counted_changes = [change for url, change in changes.counted.items() if url in written_urls]


class _CountPlanner:
    """The planner of one form's figures, which also notes what each label counts and what is doubtful about it."""

    def __init__(self, formatter: CellFormatter) -> None:
        self.formatter = formatter
        self.opened = formatter.opened
        self.plan = formatter.plan
        self.reader = LabelReader(self.opened)
        self.counter = ResidentCounter(self.opened)
        self.wording = CountWording(self.opened)
        self.axes: list[list[PlannedCount]] = []

    def _add_axis(
        self,
        slots: Sequence[Slot],
        measures: Sequence[Measure | None],
        title: Measure,
        others: Sequence[Measure | None],
    ) -> list[PlannedCount]:
        """Note the columns, the rows or the blanks in the plan; `others` are the measures that cross them."""
        crossed = reduce(Measure.combine_with, filter(None, others), Measure())

        def plan_count(slot: Slot, measure: Measure | None) -> PlannedCount:
            count = PlannedCount(slot, measure, title, crossed, group=self.reader.find_chosen_group(slot)[0])
            count.sentence = self.wording.describe(count)
            return count

        counts = list(map(plan_count, slots, measures, strict=True))
        own_counts = [count for count in counts if self.opened.setup.get(count.slot).is_count]
        for count in own_counts:
            key = count.slot.key
            self.plan.counts[key] = count
            if count.measure and self.opened.scope.is_elsewhere(count.measure.narrow_by_title(title).conditions):
                self.plan.elsewhere_keys.add(key)

        # A heading that is a row of its own is narrowed there.
        own_heads = {slot.heads for slot in slots}
        for group, size in Counter(group for count in own_counts for group in list_groups(count.slot)).items():
            if size > 1 and group.heads not in own_heads:
                self.plan.groups[group.key] = plan_count(group, self.reader.parse_slot_measure(group))

        self.axes.append(own_counts)
        return counts

    def ask_about_missing_data(self, count: PlannedCount) -> str:
        """Ask once about a figure that may be far too low, because what it counts was seldom or never entered."""
        figures = count.figures
        if count.measure is None or not figures or not self.opened.setup.get(count.slot).guessed:
            return ""

        for condition in count.measure.narrow_by_title(count.title).conditions:
            matches = self.counter.get_matching_residents(condition) if condition.values == ("yes",) else None
            if matches and not matches.met:
                return _("档案中无人登记为“%(tag)s”，请核对") % {"tag": self.opened.scope.describe(condition)}
        if all(figure.uncounted > figure.number for figure in figures):
            return _("%(n)s 人无法判断") % {"n": max(figure.uncounted for figure in figures)}
        return ""

    def plan_blanks(self, slots: Sequence[Slot]) -> None:
        """Plan the figures beside a table. They replace last month's, but not without a question."""
        title = Measure(self.opened.conditions)
        for count in self._add_axis(slots, self.reader.parse_axis_measures(slots), title, others=()):
            cell = self._count_cell(Measure(), count)
            count.cells.append(cell)
            self.plan.blanks[count.slot.key] = cell.count.number if cell.count else None

            printed = count.slot.blank.printed if count.slot.blank else None
            is_expected = self.opened.setup.update_rows and cell.count
            if printed not in {None, self.plan.blanks[count.slot.key]} and not is_expected:
                count.question = _("表中原为 %(n)s，请核对") % {"n": printed}
            elif self._contradicts_list(count, cell):
                count.question = _("按档案统计，可能与表中名单不符")

    def _contradicts_list(self, count: PlannedCount, cell: CountCell) -> bool:
        """Return whether 本月人数 differs from its list, which also has those who were registered late."""
        if not (count.measure and cell.count and self.plan.count):
            return False

        measure = count.measure.settle_period()
        counts_others = measure.conditions or measure.households or measure.is_previous or measure.ignores_title
        return measure.figure == Term.CLOSING and not counts_others and cell.count.number != self.plan.count.number

    def plan_table(self) -> None:
        """Plan a figure for each row and column of a count table."""
        opened = self.opened
        column_slots = [slot for slot in list_writable_columns(opened) if opened.setup.get(slot).is_count]
        row_slots = [slot for slot in opened.slots if slot.row_number]
        column_measures = self.reader.parse_axis_measures(column_slots)
        row_measures = self.reader.parse_axis_measures(row_slots)
        _require_known_group(opened, column_measures, row_measures or [Measure()])

        title = count_titles.get_title_measure(opened, column_measures + row_measures)
        self.plan.scope_description = _("、").join(map(opened.scope.describe, title.conditions)) or _("全部居民")
        areas = [] if row_slots else self._list_area_rows(title)
        area_measures = [measure for measure, _subject in areas if len(areas) > 1]
        columns = self._add_axis(column_slots, column_measures, title, others=[*row_measures, *area_measures])
        rows = self._add_axis(row_slots, row_measures, title, others=column_measures)

        table = opened.layout  # None if the form has only blanks
        if table and rows:  # each row says whom it counts, such as an age band
            for row, sheet_row in zip(rows, list_count_table_rows(table), strict=True):
                file_row = _clear_figures(sheet_row, table) if opened.setup.replace_rows else sheet_row
                planned_row = PlannedRow(RowSubject(row.slot.label), row_number=file_row.number, file_row=file_row)
                self._add_row(planned_row, row.measure, columns)
                _add_manually_entered_counts(self.formatter, planned_row, row.slot)
                row.cells = list(planned_row.figures.values())
        elif table and table.kind == "rows" and opened.setup.is_submission:  # the community's own figures stay
            self.plan.rows = [PlannedRow(RowSubject(), row_number=row.number, file_row=row) for row in table.rows]
        else:  # the form names no rows, so it gets one for each area
            for measure, subject in areas:
                self._add_row(
                    self.formatter.build_planned_row(subject, list_writable_columns(opened)), measure, columns
                )

        if not table:
            self.plan.blanks = self.plan.rows[0].cells

    def _list_area_rows(self, title: Measure) -> list[tuple[Measure, RowSubject]]:
        """Return the rows of a table that names none: one for each area that it covers, or one for the whole place."""
        # A column that is filled with the name of a building, say, shows that the form wants a row for each.
        opened = self.opened
        keys = [key for key in AREAS if opened.find_column_by_source(FACT + key)]
        areas = [(Measure(), {"community": opened.place.name})]
        if keys:
            areas = [(Measure((area,)), names) for area, names in self.reader.areas.list_areas(keys[-1])]
        if keys and title.areas:
            areas = [
                area for area in areas if self.counter.count_cell(area[0].combine_with(Measure(title.areas))).count
            ]

        parent_names = get_area_names(opened.place)
        rows = []
        for measure, names in areas:
            subject = RowSubject(label=" ".join(filter(None, names.values())))
            subject.values.update({FACT + key: name or None for key, name in {**parent_names, **names}.items()})
            rows.append((measure, subject))
        return rows

    def _count_cell(self, row_measure: Measure | None, column: PlannedCount) -> CountCell:
        if row_measure is None or column.measure is None:
            return self.counter.count_cell(None)

        households = Measure(households=bool(row_measure.households or column.measure.households))
        measure = row_measure.combine_with(column.measure).combine_with(households)
        return self.counter.count_cell(measure.narrow_by_title(column.title))

    def _add_row(self, planned_row: PlannedRow, measure: Measure | None, columns: list[PlannedCount]) -> None:
        """Add a row to the plan with its figures. A printed text stays, and a number is compared or updated."""
        self.plan.rows.append(planned_row)
        for column in columns:
            slot = column.slot
            printed_value = planned_row.read_final_value(slot)
            if not planned_row.takes_value(slot) and not isinstance(printed_value, int | Decimal):
                continue

            cell = self._count_cell(measure, column)
            if planned_row.takes_value(slot):
                column.cells.append(cell)
                planned_row.figures[slot.key] = cell  # for the preview
                planned_row.cells[slot.key] = cell.count.number if cell.count else None  # for the file
            elif cell.count and self.opened.setup.update_rows:
                column.cells.append(cell)
                planned_row.figures[slot.key] = cell
                planned_row.changed_cells[slot.key] = cell.count.number
                if cell.count.number != printed_value:
                    column.question = _("表中原有数字将按档案更新，请核对")
            elif cell.count and cell.count.number != printed_value:
                column.question = _("表中原有数字与档案不一致，未修改")
                subject = RowSubject(planned_row.subject.label, url=cell.count.url)
                linked_row = PlannedRow(subject, row_number=planned_row.row_number)
                self.plan.differences.append(CellDifference(linked_row, slot, printed_value, cell.count.number))


def _clear_figures(row: Row, table: Layout) -> Row:
    """Return a row as it stands once the figures that the file came with are taken out."""
    texts = {
        column: value for column, value in row.values.items() if column in table.label_columns or isinstance(value, str)
    }
    return replace(row, values=texts, open=(*row.open, *(row.values.keys() - texts.keys())))


def _require_known_group(opened: OpenForm, *axes: Sequence[Measure | None]) -> None:
    """Refuse to count under a title with an unknown word, such as 空巢, until a worker has said whom it means."""
    setup = opened.setup
    if setup.query is not None or setup.is_submission:
        return

    # A stored setup may have been confirmed without a selection. That will do if each cell's labels name its group.
    needs_title = all(any(measure and measure.is_generic for measure in axis) for axis in axes)
    needs_title &= not any(count_titles.EVERYBODY.search(slot.label) for slot in opened.main_slots)
    if needs_title or not setup.checked or any(assignment.guessed for assignment in setup.slots.values()):
        is_understood = propose_resident_query(opened, opened.parsed.title, counting=True) is not None
        require(is_understood, _("无法从标题判断统计对象，请先设置条件；如需统计全部居民，请点击“不限条件”。"))


def _add_manually_entered_counts(formatter: CellFormatter, planned_row: PlannedRow, row_slot: Slot) -> None:
    """Write into a labelled row the fixed values that a worker typed for that row or for whole columns.

    A value typed for the row goes into all its cells, in place of any counts. A value typed for a column goes only
    into rows in which something was counted, and not into those about another community or grid.
    """
    fillable_columns = list(filter(planned_row.takes_value, list_writable_columns(formatter.opened)))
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
