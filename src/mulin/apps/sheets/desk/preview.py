"""The preview of a filled form: its first rows, missing values, open questions and column sources."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, replace
from datetime import date
from functools import cached_property
from typing import Any

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.sheets.forms.setup import format_form_field_label
from mulin.apps.sheets.queries import row_subjects, sources
from mulin.apps.sheets.queries.files import write_filled_file
from mulin.apps.sheets.queries.form_loading import OpenForm
from mulin.apps.sheets.queries.plan import CellFormatter, FillPlan, PlannedRow
from mulin.apps.sheets.queries.row_subjects import RowSubject
from mulin.apps.sheets.rules.setup import AS_LABELLED, BY_ROW, COUNT, EMPTY, FACT, SERIAL, TYPED, RowMode, Slot
from mulin.core.people.access_log import log_person_access
from mulin.core.people.identity_numbers import list_undecryptable_numbers
from mulin.core.people.models import Person
from mulin.core.refusals import catch_refusal, require
from mulin.core.workbench import Cell
from mulin.engines.workbook import Filled, Part, Problem, format_value_for_column

SHOWN_ROWS = 3
SHOWN_COUNTS = 200
SHOWN_NAMES = 100
PROBLEMS = {
    "formula": gettext_lazy("%(cell)s 是公式，未填写。"),
    "locked": gettext_lazy("%(cell)s 受保护，未填写。"),
    "merged": gettext_lazy("%(cell)s 是合并单元格，未填写。"),
    "too-long": gettext_lazy("%(cell)s 的内容有 %(length)s 个字，超出表格限制，未填写。请精简后手工填入。"),
    "not-a-choice": gettext_lazy("%(cell)s 的内容不在下拉选项中，请核对。"),
    "differs": gettext_lazy("%(cell)s 已有其他内容，未修改。"),
}


def format_cell_value(slot: Slot, value: Any) -> str:
    """Return a value as it will appear in the filled file."""
    if isinstance(value, list):
        return " ".join(f"☑{option}" for option in value)
    if slot.column:
        value = format_value_for_column(slot.column, value)
    if isinstance(value, date):
        return f"{value.year}年{value.month}月{value.day}日"
    return "" if value is None else str(value)


@dataclass
class FillPreview:
    """The parts of a filled form's preview page, each computed when the template asks for it.

    A slot is a field of the form. It is exactly one of a table's `column`, a count table's `row`, or a `blank`, which
    is a space to write in outside the table. A line is a row of the plan, and its `item` the person or record that it
    is about. The `layout` is the form's table, if it has one; the `open` columns of a row there are those whose cells
    are empty and take a value. `opened.has_rows` means that the table came with people in it, to be completed.
    """

    opened: OpenForm
    plan: FillPlan

    def __post_init__(self) -> None:
        # The formatter is used only to mask values and for `withheld_slot_keys`, which it works out from the form when
        # it is created. It needs a plan to write notes to, and gets a throwaway one so that `self.plan` is unchanged.
        self.formatter = CellFormatter(self.opened, FillPlan())
        self.slots = {slot.key: slot for slot in self.opened.slots}
        self.is_counts = self.opened.setup.mode == RowMode.COUNTS
        shown_count = SHOWN_COUNTS if self.is_counts else SHOWN_ROWS
        self.shown_rows = self.plan.rows[:shown_count]
        self.differences = self.plan.differences[:SHOWN_NAMES]  # pre-filled cells that disagree with the roll
        self.age_changes = self.plan.update.age_changes[:SHOWN_NAMES] if self.plan.update else []

    @cached_property
    def _written(self) -> tuple[Filled | None, str]:
        """Return the filled file and "", or None and the reason why it cannot be written."""
        with catch_refusal() as attempt:
            require(not self.plan.refusal, self.plan.refusal)
            plan = self.plan
            if not self.opened.layout:  # each line would be a copy of the whole file; the preview needs only one
                plan = replace(plan, rows=plan.rows[:1])
            return write_filled_file(self.opened, plan), ""
        return None, attempt.why

    @property
    def filled(self) -> Filled | None:
        """Return the file as it would be downloaded, so that the page can report its problems."""
        filled, _refusal = self._written
        return filled

    @property
    def refusal(self) -> str:
        """Return the reason why the filled file cannot be produced, or an empty string."""
        _filled, refusal = self._written
        return refusal

    def log_previewed_people(self) -> None:
        """Log access to the data of the people whose values or names the preview shows."""
        self._log_people_in_shown_rows()
        self._log_household_members_on_form()
        self._log_people_added_or_removed()

    def _log_people_in_shown_rows(self) -> None:
        difference_rows = [difference.planned_row for difference in (*self.differences, *self.age_changes)]
        shown_subjects = [planned_row.subject for planned_row in (*self.shown_rows, *difference_rows)]
        if record_type := self.opened.record_type:  # set if the rows are an app's records, such as hotline tickets
            self._log_people_in_records(shown_subjects, field=record_type.field)
        else:
            self._log_residents(shown_subjects)

    def _log_people_in_records(self, records: list[RowSubject], *, field: str) -> None:
        """Log one access to `field` for everybody whose data the records show."""
        opened = self.opened
        uuids = {person_uuid for record in records for person_uuid in record.people}
        log_person_access(uuids, field=field, purpose=row_subjects.PURPOSE, viewer=opened.viewer, now=opened.now)

    def _log_residents(self, subjects: list[RowSubject]) -> None:
        """Log the sensitive fields that the form reads about the residents whom `subjects` are about.

        The row loader logs each such field as it reads it, so the rows are loaded again and then discarded.
        """
        residents = list(dict.fromkeys(subject.person for subject in subjects if subject.person))
        if not residents:
            return
        # A form that lists whole households would otherwise also load, and log, members who are not in `residents`.
        row_subjects.load_person_or_household_rows(self.opened, residents, log=True, only_given_people=True)

    def _log_household_members_on_form(self) -> None:
        """Log the fields of the small table of household members that a form about one person may have."""
        if self.opened.setup.mode == RowMode.ONE and self.shown_rows:
            members = Person.objects.filter(uuid__in=self.shown_rows[0].subject.people)
            row_subjects.load_member_rows(self.opened, list(members), log=True)

    def _log_people_added_or_removed(self) -> None:
        """Log the names of the people whom an update adds to or removes from the uploaded list."""
        opened = self.opened
        if self.plan.update:
            removed_people = [match.person for match in self.plan.update.removed if match.person]
            listed_people = [*self.plan.update.added, *removed_people]
            uuids = [person.uuid for person in listed_people]
            log_person_access(uuids, field="name", purpose=row_subjects.PURPOSE, viewer=opened.viewer, now=opened.now)

    @property
    def columns(self) -> list[Slot]:
        """Return the form's fields (slots) for the visible columns of the preview table."""
        return [slot for slot in self.slots.values() if slot.column and not slot.column.hidden]

    @property
    def headings(self) -> list[tuple[str, str]]:
        """Return each visible column's label, and in a count table whom it counts."""
        return [(slot.label, self.plan.measure_descriptions.get(slot.key, "")) for slot in self.columns]

    def _find_uploaded_value(self, planned_row: PlannedRow, slot: Slot) -> Any:
        """Return what the uploaded file holds in a cell, or None if it holds nothing or that is not kept."""
        layout = self.opened.layout
        column = slot.column
        if not (layout and column and planned_row.row_number):
            return None
        if self.plan.update and column.serial:  # an update numbers the rows anew
            return None

        for row in layout.rows:
            if row.number == planned_row.row_number:
                return row.values.get(column.number)
        return None

    def _holds_formula(self, planned_row: PlannedRow, slot: Slot) -> bool:
        """Return whether a cell is in a column of formulas, or in a total row that has no cell to fill."""
        if not slot.column:
            return False
        total_rows = self.opened.layout.total_rows if self.opened.layout else ()
        sheet_row_number = planned_row.row_number
        return slot.column.formula or any(row.number == sheet_row_number and not row.open for row in total_rows)

    def _shows_serial_number(self, slot: Slot) -> bool:
        if self.opened.setup.get(slot).source == SERIAL:
            return True
        # A locked column is never written to and so has no source, but a locked serial column has its own numbers.
        return bool(slot.column and slot.column.serial and slot.column.locked)

    def _names_row(self, slot: Slot) -> bool:
        """Return whether a column holds the resident's name, or the key of the record that a row is about."""
        fact = self.opened.setup.get(slot).fact
        record_type = self.opened.record_type
        return fact == "name" or (record_type is not None and fact == record_type.key)

    def _format_masked_value(self, slot: Slot, value: Any) -> object:
        return self.formatter.mask_for_preview(slot, format_cell_value(slot, value))

    def _build_cell(self, planned_row: PlannedRow, slot: Slot, number: int) -> Cell:
        if figure := planned_row.figures.get(slot.key):
            return Cell(str(figure.count.number), href=figure.count.url) if figure.count else Cell("—")
        if slot.key in planned_row.changed_cells:  # only ages are written over, and they need no masking
            return Cell(format_cell_value(slot, planned_row.changed_cells[slot.key]))

        uploaded_value = self._find_uploaded_value(planned_row, slot)
        if uploaded_value is not None:
            return Cell(self._format_masked_value(slot, uploaded_value), style="soft")
        if self._holds_formula(planned_row, slot):
            return Cell(_("公式"), style="soft")
        if self._shows_serial_number(slot):
            return Cell(str(number))

        text = self._format_masked_value(slot, planned_row.cells.get(slot.key))
        is_link = bool(text) and self._names_row(slot)
        href = planned_row.subject.url if is_link else ""
        return Cell(text, href=href)

    @property
    def rows(self) -> list[tuple[str, str, list[Cell]]]:
        """Return the label, whom it counts, and the cells, for the first rows of a list or those of a count table."""
        # A count table has one line for each row slot, in the same order, with a description of whom it counts. Other
        # tables have no row slots, so all their lines get "".
        descriptions = [
            self.plan.measure_descriptions.get(slot.key, "") for slot in self.slots.values() if slot.row_number
        ]

        table_rows = []
        for index, planned_row in enumerate(self.shown_rows):
            label = self._get_row_label(planned_row)
            description = descriptions[index] if index < len(descriptions) else ""
            cells = [self._build_cell(planned_row, slot, number=index + 1) for slot in self.columns]
            table_rows.append((label, description, cells))
        return table_rows

    @property
    def has_labels(self) -> bool:
        """Return whether the table's rows have labels of their own, as in a count table."""
        return any(slot.row_number for slot in self.slots.values()) or bool(self._parts)

    @property
    def _parts(self) -> tuple[Part, ...]:
        """Return the labelled sections of a new list; empty for a count table or a pre-filled sheet."""
        if not self.opened.layout or self.opened.has_rows or self.is_counts:
            return ()
        return self.opened.layout.parts

    def _get_row_label(self, planned_row: PlannedRow) -> str:
        if self._parts:
            return self._parts[planned_row.part].label
        return planned_row.subject.label if self.has_labels else ""

    @property
    def blanks(self) -> list[tuple[str, object]]:
        """Return the label and value of each blank outside the table that gets filled."""
        filled_blanks = ((self.slots[key], value) for key, value in self.plan.blanks.items() if value is not None)
        return [
            (format_form_field_label(slot), self._format_masked_value(slot, value)) for slot, value in filled_blanks
        ]

    @property
    def missing(self) -> list[dict[str, Any]]:
        """Return, for each field of the form, the residents whose value is missing from the resident roll."""
        gaps = []
        for slot in self.slots.values():
            subjects = self.plan.missing.get(slot.key)
            if subjects:
                gaps.append(
                    {
                        "slot": slot,
                        "count": len(subjects),
                        "subjects": subjects[:SHOWN_NAMES],
                        "required": _is_required_column(slot),
                    }
                )
        return gaps

    def _is_unassigned(self, slot: Slot) -> bool:
        """Return whether a field has neither a data source nor a typed text."""
        assignment = self.opened.setup.get(slot)
        return assignment.source in {EMPTY, TYPED} and not assignment.text

    def _is_answered(self, slot: Slot) -> bool:
        """Return whether a column is filled with what residents answered in a door-to-door survey.

        Those answers are the only thing that can fill a column which has no data source and no typed text.
        """
        if not slot.column or not self._is_unassigned(slot):
            return False
        return any(planned_row.is_filled(slot) for planned_row in self.plan.rows)

    def _keeps_uploaded_values(self, slot: Slot) -> bool:
        """Return whether a column has no data source but already holds values in the uploaded file."""
        layout = self.opened.layout
        if not (layout and slot.column and self.opened.setup.get(slot).source == EMPTY):
            return False
        return any(row.values.get(slot.column.number) is not None for row in layout.rows)

    def _expects_value(self, slot: Slot) -> bool:
        """Return whether the worker should be told if a form field stays empty."""
        has_heading = bool(slot.heads)
        if not (slot.writable and has_heading):
            return False
        if self.opened.layout:
            return self._expects_value_in_form_with_table(slot)
        return self._expects_value_in_form_without_table(slot)

    def _expects_value_in_form_with_table(self, slot: Slot) -> bool:
        setup = self.opened.setup
        is_outside_table = slot.blank is not None
        if is_outside_table:  # such a field is optional, unless it is set to take a text that the worker types
            return setup.get(slot).source == TYPED
        if slot.column:
            return True
        # What remains is a labelled row of a count table, such as "Party members". It expects a value only if a data
        # source was proposed or chosen for it, which puts its key in `setup.slots`.
        return slot.key in setup.slots

    def _expects_value_in_form_without_table(self, slot: Slot) -> bool:
        # A form may repeat a line of fields, such as one for each family member. Only the first line is expected to be
        # filled, unless a later field is set to take a text that the worker types.
        is_to_be_typed = self.opened.setup.get(slot).source == TYPED
        is_repeated_line = slot.blank is not None and slot.blank.line > 1
        return is_to_be_typed or not is_repeated_line

    def _find_complete_column_keys(self) -> set[str]:
        """Return the keys of the columns that have no cell left to fill, and so need no data source.

        This can only be so if the table was uploaded with people already in it, and no rows are being added.
        """
        came_with_people = self.opened.has_rows
        adds_rows = self.plan.update is not None and bool(self.plan.update.added)
        if adds_rows or not came_with_people:
            return set()

        uploaded_rows = self.opened.layout.rows if self.opened.layout else ()
        columns_with_empty_cell = {column_number for row in uploaded_rows for column_number in row.open}
        return {
            slot.key
            for slot in self.slots.values()
            if slot.column and slot.column.number not in columns_with_empty_cell
        }

    @property
    def empty_slots(self) -> list[tuple[str, bool]]:
        """Return the label of each form field that nothing fills, with whether the form requires it."""
        complete_column_keys = self._find_complete_column_keys()
        labels = []
        for slot in filter(self._expects_value, self.slots.values()):
            if slot.key in complete_column_keys:
                continue
            if self._is_unassigned(slot) and not self._is_answered(slot):
                labels.append((slot.label, _is_required_column(slot)))
        return labels

    @property
    def uncounted(self) -> list[tuple[str, Any]]:
        """Return the count table's cells where missing data left some people uncounted."""
        cells = []
        for planned_row in self.shown_rows:
            for key, figure in planned_row.figures.items():
                if figure.count and figure.count.uncounted:
                    cells.append((f"{planned_row.subject.label} · {self.slots[key].label}", figure.count))
        return cells[:SHOWN_NAMES]

    @property
    def unknown_codes(self) -> list[tuple[str, str]]:
        """Return the resident data values that have no entry yet in their column's list of allowed codes."""
        unknown_words = []
        for (slot_key, word), code in self.plan.codes.items():
            if code.needs_confirmation and code.value is None:
                unknown_words.append((self.slots[slot_key].label, word))
        return unknown_words

    @property
    def new_codes(self) -> list[tuple[str, str, str]]:
        """Return (column, value, code) for each guessed code that needs confirmation."""
        codes = []
        for slot in self.slots.values():  # in the order of the columns
            for (slot_key, word), code in self.plan.new_codes.items():
                if slot_key == slot.key:
                    codes.append((slot.label, word, format_cell_value(slot, code.value)))
        return codes

    @property
    def shown_differences(self) -> list[tuple[PlannedRow, str, object, object]]:
        """Return (row, column, sheet's value, roll's value) for pre-filled cells that differ from the roll."""
        rows: list[tuple[PlannedRow, str, object, object]] = []
        for difference in self.differences:
            slot = difference.slot
            sheet_value = self._format_masked_value(slot, difference.sheet_value)
            roll_value = self._format_masked_value(slot, difference.roll_value)
            rows.append((difference.planned_row, slot.label, sheet_value, roll_value))
        return rows

    @property
    def changed_ages(self) -> list[tuple[RowSubject, str, str]]:
        """Return each resident whose age an update changes, with the old and the new value."""
        return [
            (
                change.planned_row.subject,
                format_cell_value(change.slot, change.sheet_value),
                format_cell_value(change.slot, change.roll_value),
            )
            for change in self.age_changes
        ]

    @property
    def unmatched(self) -> list[Any]:
        """Return the sheet's existing rows that match no current resident."""
        removed_rows = {match.row.number for match in self.plan.update.removed} if self.plan.update else set()
        unmatched_rows = (match for match in self.plan.matches if match.person is None or match.reason == "left")
        return [match for match in unmatched_rows if match.row.number not in removed_rows][:SHOWN_NAMES]

    @property
    def remarks(self) -> list[str]:
        """Return the remaining warnings that the worker should read before handing in the file."""
        return [*self._explain_empty_counts(), *self._list_value_warnings(), *self._list_file_warnings()]

    def _explain_empty_counts(self) -> Iterator[str]:
        """Yield a sentence for each reason why cells of a count table have no figure."""
        cells_by_reason: dict[str, list[tuple[str, str]]] = {}  # a cell is a row's label and a column's key
        for planned_row in self.plan.rows:
            for key, figure in planned_row.figures.items():
                if figure.count is None:
                    cells_by_reason.setdefault(figure.blank_reason, []).append((planned_row.subject.label, key))

        for reason, cells in cells_by_reason.items():
            labels = _("、").join(self._name_empty_cells(cells))
            yield _("%(labels)s：%(why)s，已留空（不填 0）。") % {"labels": labels, "why": reason}

    def _name_empty_cells(self, cells: list[tuple[str, str]]) -> list[str]:
        """Name a wholly empty row by its own label, and any other empty cell by its column's."""
        empty_cells = set(cells)
        empty_row_labels = []
        for planned_row in self.plan.rows:
            cells_of_row = {(planned_row.subject.label, key) for key in planned_row.figures}
            if cells_of_row and cells_of_row <= empty_cells:
                empty_row_labels.append(planned_row.subject.label)

        column_labels = [self.slots[key].label for row_label, key in cells if row_label not in empty_row_labels]
        return [*empty_row_labels, *dict.fromkeys(column_labels)]

    def _has_unreadable_id_numbers(self) -> bool:
        """Return whether the form asks for identity numbers and some at its place cannot be decrypted."""
        opened = self.opened
        has_id_column = opened.find_column_by_source(FACT + "id_number") is not None
        has_id_field = any(assignment.fact == "id_number" for assignment in opened.setup.slots.values())
        if not (has_id_column or has_id_field):
            return False
        return list_undecryptable_numbers().filter(person__place_path__startswith=opened.place.path).exists()

    def _list_value_warnings(self) -> Iterator[str]:
        opened = self.opened
        plan = self.plan
        for key, row_count in plan.unrecorded.items():
            if row_count:
                message = _("%(column)s：%(n)s 行未登记，已留空。如确认均不属于此类，可在“调整各列”中改为填“否”。")
                yield message % {"column": self.slots[key].label, "n": row_count}

        if withheld_labels := [self.slots[key].label for key in self.slots if key in self.formatter.withheld_slot_keys]:
            if opened.setup.wall:  # the list will be posted publicly
                message = _("%(columns)s：公示名单不填写此类信息。")
            else:
                message = _("%(columns)s：您没有权限或本地未设此项，已留空。")
            yield message % {"columns": _("、").join(withheld_labels)}

        if opened.setup.wall and opened.has_rows:
            yield _("表中原有内容不会修改或隐去，张贴前请自行检查。")

        if self._has_unreadable_id_numbers():
            yield _("加密密钥丢失，部分身份证号无法读取，已留空。请联系管理员。")
        if plan.unplaced_subjects:
            names = _("、").join(subject.label for subject in plan.unplaced_subjects[:SHOWN_NAMES])
            yield _("%(n)s 人不属于表中任何部分，未填入：%(names)s") % {
                "n": len(plan.unplaced_subjects),
                "names": names,
            }

        for row, key in plan.not_found[:SHOWN_NAMES]:
            yield _("第 %(row)s 行 %(key)s：未找到记录，未填写。") % {"row": row, "key": key}

        if waiting_count := self._count_cells_awaiting_choice():
            yield _("还有 %(n)s 个单元格需在“逐行核对”中选择。") % {"n": waiting_count}

    def _count_cells_awaiting_choice(self) -> int:
        asked_keys = {slot.key for slot in self.slots.values() if self.opened.setup.get(slot).source == BY_ROW}
        waiting_count = 0
        for planned_row in self.plan.rows:
            waiting_count += sum(key in asked_keys and value is None for key, value in planned_row.cells.items())
        return waiting_count

    def _list_file_warnings(self) -> Iterator[str]:
        if self.filled is None:
            return

        yield from map(_explain_cell_problem, self.filled.problems[:SHOWN_NAMES])
        update = self.plan.update
        total_rows = self.opened.layout.total_rows if self.opened.layout else ()
        # `row.values` leaves out empty cells and formulas, and labels are text. Anything else was typed as a figure.
        has_typed_total = any(not isinstance(value, str) for row in total_rows for value in row.values.values())
        changes_rows = update is not None and bool(update.added or update.removed)
        if changes_rows and has_typed_total:
            yield _("合计为手工填写的数字，未自动更新，请下载后重新计算。")
        if len(self.filled.files) > 1:
            yield _("表格受保护，无法增加行，已分为 %(n)s 份打包下载。") % {"n": len(self.filled.files)}

        if self.filled.uncomputed:
            yield _("有 %(n)s 个公式须打开文件后才会计算。上报前请用 Excel 或 WPS 打开并保存一次。") % {
                "n": len(self.filled.uncomputed)
            }

    def _describe_assignment(self, slot: Slot, fact_choices: sources.Choices) -> str:
        """Return where a form field's data comes from."""
        opened = self.opened
        assignment = opened.setup.get(slot)
        if not slot.writable:
            description = _("不修改")
        elif assignment.source.startswith((AS_LABELLED, COUNT)):  # it counts whom its label names, or a chosen group
            description = self.plan.measure_descriptions.get(slot.key) or _("留空")
        elif self._is_answered(slot):
            description = _("上门采集的信息")
        elif self._keeps_uploaded_values(slot):
            description = _("保留表中内容")
        elif self.is_counts and assignment.fact in opened.catalogue:
            description = str(opened.catalogue[assignment.fact].label)
        elif assignment.text:
            description = f"“{assignment.text}”"
        else:
            source_labels = dict(sources.list_field_data_source_choices(opened, slot, fact_choices))
            description = source_labels[assignment.source]
        return description

    @property
    def assignments(self) -> list[tuple[str, str]]:
        """Return each form field's label with a description of where its data comes from."""
        opened = self.opened
        fact_choices = [] if self.is_counts else sources.list_data_source_choices(self.opened)
        descriptions = []
        for slot in self.slots.values():
            description = self._describe_assignment(slot, fact_choices)
            is_repeated_line = slot.blank and slot.blank.line > 1
            is_unused_blank_beside_table = slot.blank and opened.layout and not opened.setup.get(slot).source
            if not is_repeated_line and not is_unused_blank_beside_table:
                descriptions.append((format_form_field_label(slot), description))

        return descriptions


def _is_required_column(slot: Slot) -> bool:
    return bool(slot.column and slot.column.required)


def _explain_cell_problem(problem: Problem) -> str:
    return str(PROBLEMS[problem.reason]) % {"cell": problem.cell, "length": len(str(problem.wanted))}
