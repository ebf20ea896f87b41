"""Reading a statistics table, whose rows have labels and hold figures.

To save paper, the rows may continue to the right with their own labels, as in 指标 | 数量 | 指标 | 数量 (item, figure,
item, figure). Each such repeat is a *half*, and a table that does not repeat is a single half.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

from mulin.engines.workbook import hints, parts
from mulin.engines.workbook.body import TableBody
from mulin.engines.workbook.grid import SheetView
from mulin.engines.workbook.headers import TableHeader
from mulin.engines.workbook.layout import Column, Row, TableKind
from mulin.engines.workbook.row_kinds import UNIT, looks_like_data_not_heading
from mulin.engines.workbook.row_values import read_row_values

_IDENTIFYING_HEADING = re.compile(
    r"姓名|名字|身份证|身份号|证件号|工单|受理[编单]?号|(?:户主|申请人|诉求人|来电人|对象|人员)$"
)
_STAFF_HEADING = re.compile(r"网格[员长]|负责人|联系人|联络员|填[报表][人员日时]|书记|主任")
_CODE_OR_STAFF_HEADING = re.compile(rf"[代编]码|编号|{_STAFF_HEADING.pattern}")
# How to name rows that are labelled only by a number, by the heading of the label column.
_NUMBERED_ROW_FORMATS = {"网格": "第{}网格", "网格号": "第{}网格", "楼栋": "{}幢", "年龄": "{}岁"}
_SUBTOTAL_PREFIX = re.compile(r"^(?:其中\s*:?|#|[内含]:)")  # "of which"


class LabelColumns(NamedTuple):
    """The numbers of the columns that say what each row of a statistics table counts."""

    labels: list[int]
    unit: int  # the column for units of measure, or 0 if there is none

    @property
    def last(self) -> int:
        """Return the number of the rightmost of these columns, after which the figures begin."""
        return max([*self.labels, self.unit])


class StatisticsTable(NamedTuple):
    """The labelled rows and the totals of a statistics table, and its columns without the repeated label columns."""

    rows: list[Row]
    totals: list[Row]
    columns: list[Column]


class _Half(NamedTuple):
    label_columns: LabelColumns
    value_columns: range  # those whose cells go into `Row.values`


def guess_table_kind(columns: Sequence[Column]) -> TableKind:
    """Return "rows" if a column identifies the person or case of each row, else "counts"."""
    for column in columns:
        heading = "".join(column.heads)
        is_figure = re.search("[数量率]$", heading)
        if _IDENTIFYING_HEADING.search(heading) and not _STAFF_HEADING.search(heading) and not is_figure:
            return "rows"
    return "counts"


def find_label_columns(
    grid: SheetView, header: TableHeader, body: TableBody, columns: Sequence[Column]
) -> LabelColumns:
    """Return the leading columns that label the rows of a statistics table, and its column for units."""
    label_columns: list[int] = []
    unit_column = 0
    columns_by_number = {column.number: column for column in columns}
    for number in range(header.left, header.right + 1):
        column = columns_by_number.get(number)  # None without a heading, or under one that is merged from the left
        texts = [hints.remove_spaces_nfkc(text) for row in body.entries if (text := grid.read_text(row, number))]
        has_words = any(not looks_like_data_not_heading(text) and re.search(r"\w", text) for text in texts)
        is_numbered_label = texts and column and column.heading in _NUMBERED_ROW_FORMATS and not label_columns
        holds_units = texts and all(UNIT.fullmatch(text) for text in texts)
        if label_columns and column and column.heading.endswith("单位"):  # with units that are not known, too
            holds_units = any(UNIT.fullmatch(text) for text in texts)
        holds_codes_or_staff = column and (column.serial or _CODE_OR_STAFF_HEADING.search(column.heading))

        if holds_units:
            unit_column = number
        elif holds_codes_or_staff:
            continue  # these do not say what a row counts
        elif has_words or is_numbered_label:
            label_columns.append(number)
        elif column and label_columns:
            break  # the first headed column without words after the labels begins the figures

    return LabelColumns(label_columns, unit_column)


def read_statistics_table(
    grid: SheetView, body: TableBody, columns: Sequence[Column], label_columns: LabelColumns
) -> StatisticsTable:
    """Read a statistics table; each row of the sheet gives one `Row` for each half that has a label in it."""
    halves = _find_halves(grid, body, columns, label_columns)
    if len(halves) == 1:
        rows = _read_rows_of_half(grid, body, columns, halves[0], body.entries)
        totals = [_read_total_row(grid, row_number, columns, label_columns) for row_number in body.totals]
    else:
        # A row may be a total in only one of the halves, so total rows are labelled like any other.
        row_numbers = sorted([*body.entries, *body.totals])
        totals = []
        rows = []
        for half in halves:
            half_rows = _read_rows_of_half(grid, body, columns, half, row_numbers)
            first_label_column = half.label_columns.labels[0]
            rows += [row for row in half_rows if grid.read_text(row.number, first_label_column)]

    repeated_label_columns = {number for half in halves[1:] for number in half.label_columns.labels}
    kept_columns = [column for column in columns if column.number not in repeated_label_columns]
    named_rows = _spell_out_numbered_rows(rows, columns, label_columns.labels[0])
    return StatisticsTable(named_rows, totals, kept_columns)


def _find_halves(
    grid: SheetView, body: TableBody, columns: Sequence[Column], first_label_columns: LabelColumns
) -> list[_Half]:
    """Return a statistics table's halves from left to right.

    For example, 指标 | 数量 | 指标 | 数量 has two halves, at the offsets 0 and 2 from the table's first column.
    """
    offsets = parts.find_statistics_table_repeat_offsets(
        grid, body, columns, first_label_columns.labels, first_label_columns.last
    )
    half_starts = [columns[0].number + offset for offset in offsets]
    table_end = columns[-1].number + 1
    half_ends = [*half_starts[1:], table_end]

    halves = []
    for offset, half_end in zip(offsets, half_ends, strict=True):
        label_columns = LabelColumns(
            labels=[number + offset for number in first_label_columns.labels],
            unit=first_label_columns.unit + offset if first_label_columns.unit else 0,
        )
        if offset == 0:
            value_columns = range(1, half_end)  # everything from the left edge of the sheet, including the labels
        else:
            # `read_statistics_table` drops the repeated label columns, so no values are kept for them.
            first_column_after_labels = max(label_columns.labels) + 1
            value_columns = range(first_column_after_labels, half_end)
        halves.append(_Half(label_columns, value_columns))
    return halves


def _read_rows_of_half(
    grid: SheetView, body: TableBody, columns: Sequence[Column], half: _Half, row_numbers: Sequence[int]
) -> list[Row]:
    """Read and label one half's share of the given rows of the sheet."""
    whole_rows = [read_row_values(grid, row_number, columns) for row_number in row_numbers]
    rows = [parts.copy_row_with_selected_columns(row, half.value_columns) for row in whole_rows]
    rows = _treat_all_zero_table_as_empty(grid, rows, last_label_column=max(half.label_columns.labels))
    return _label_rows(grid, body, rows, half.label_columns)


def _read_total_row(grid: SheetView, row_number: int, columns: Sequence[Column], label_columns: LabelColumns) -> Row:
    """Read a total row, in which only the cells to the right of the labels and units are open for filling."""
    total = read_row_values(grid, row_number, columns)
    figure_columns = tuple(column for column in total.open if column > label_columns.last)
    return replace(total, heads=("合计",), open=figure_columns)


def _label_rows(grid: SheetView, body: TableBody, rows: Sequence[Row], label_columns: LabelColumns) -> list[Row]:
    """Give each row its path of labels, outermost first: its section, the row that it nests under, and its own."""
    labelled_rows: list[Row] = []
    parent_names: tuple[str, ...] = ()  # of the last row that was not nested
    for row in rows:
        label = _read_row_label(grid, row.number, label_columns)
        if label.is_nested:
            names = (*parent_names, *label.names)
        else:
            names = label.names
            parent_names = label.names

        label_path = (*_find_section_path(body, row.number), *names)
        figure_columns = tuple(column for column in row.open if column > max(label_columns.labels))
        labelled_rows.append(replace(row, heads=label_path, unit=label.unit, label=label.printed, open=figure_columns))

    return labelled_rows


class _RowLabel(NamedTuple):
    """What a row's label cells say. The examples are for 其中：低保（户）, "of which on assistance (households)"."""

    printed: str  # 其中：低保（户）
    names: tuple[str, ...]  # ("低保",)
    unit: str  # 户
    is_nested: bool  # the label is indented or says 其中, so the row is part of a row above


def _read_row_label(grid: SheetView, row_number: int, label_columns: LabelColumns) -> _RowLabel:
    cell_texts = [grid.read_text(row_number, column) for column in label_columns.labels]
    distinct_texts = list(dict.fromkeys(filter(None, cell_texts)))  # a merged cell shows its text in each column
    split_texts = [hints.split_column_heading_and_notes(text) for text in distinct_texts]
    names = [name for name, _note, _starred in split_texts]
    notes = [note for _name, note, _starred in split_texts]

    bare_names = (_SUBTOTAL_PREFIX.sub("", name) for name in names)
    says_of_which = bool(names and _SUBTOTAL_PREFIX.match(names[0]))
    is_indented = _is_row_indented(grid, row_number, label_columns)
    return _RowLabel(
        printed=" / ".join(distinct_texts),
        names=tuple(filter(None, bare_names)),
        unit=_find_row_unit(grid, row_number, label_columns.unit, notes),
        is_nested=says_of_which or is_indented,
    )


def _find_section_path(body: TableBody, row_number: int) -> tuple[str, ...]:
    """Return the name of the nearest section banner above a row as a path of one label, or an empty path."""
    banners_above = [text for banner_row, text in body.sections.items() if banner_row < row_number]
    if not banners_above:
        return ()

    section_name = hints.split_column_heading_and_notes(banners_above[-1]).heading
    return (section_name,)


def _is_row_indented(grid: SheetView, row_number: int, label_columns: LabelColumns) -> bool:
    """Return whether a row's first label is set in: by spaces, by its cell's format, or by standing further right."""
    for column in label_columns.labels:
        if text := grid.read_text(row_number, column):
            has_indent = text != text.lstrip() or grid.sheet.read_style(row_number, column).indent
            return bool(has_indent) or column != label_columns.labels[0]
    return False


def _find_row_unit(grid: SheetView, row_number: int, unit_column: int, label_notes: Sequence[str]) -> str:
    """Return a row's unit, such as 户, from the units column or from the brackets in its labels."""
    unit_cell = grid.read_text(row_number, unit_column) if unit_column else ""
    if re.search(r"[\w%]", unit_cell):
        return hints.remove_spaces_nfkc(unit_cell).strip("()")
    unit_texts = map(hints.remove_spaces_nfkc, label_notes)
    return next((text.strip("()") for text in unit_texts if UNIT.fullmatch(text)), "")


def _treat_all_zero_table_as_empty(grid: SheetView, rows: list[Row], last_label_column: int) -> list[Row]:
    """Treat a statistics table's figures as empty cells if all of them are 0."""
    figures_by_row = [
        {
            column: value
            for column, value in row.values.items()
            if column > last_label_column and not isinstance(value, str)
        }
        for row in rows
    ]
    if any(value != 0 for figures in figures_by_row for value in figures.values()):
        return rows

    emptied_rows = []
    for row, figures in zip(rows, figures_by_row, strict=True):
        values = {column: value for column, value in row.values.items() if column not in figures}
        freed_columns = [column for column in figures if not grid.is_locked(row.number, column)]
        emptied_rows.append(replace(row, values=values, open=tuple(sorted({*row.open, *freed_columns}))))
    return emptied_rows


def _spell_out_numbered_rows(rows: list[Row], columns: Sequence[Column], first_label_column: int) -> list[Row]:
    """Turn row labels that are bare numbers into names, if their column says what they number: 3 becomes 第3网格."""
    heading = next((column.heading for column in columns if column.number == first_label_column), "")
    label_format = _NUMBERED_ROW_FORMATS.get(heading)
    if not label_format:
        return rows

    return [
        replace(row, heads=tuple(label_format.format(head) if head.isdigit() else head for head in row.heads))
        for row in rows
    ]
