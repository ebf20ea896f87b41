"""Detection of tables in several parts: columns repeated to the right, and sections under banner rows."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from mulin.engines.workbook.body import AGE_OR_GRID_HEADING, TableBody
from mulin.engines.workbook.grid import SheetView, looks_like_data_not_heading
from mulin.engines.workbook.hints import split_column_heading_and_notes
from mulin.engines.workbook.layout import Column, Part, Row
from mulin.engines.workbook.references import LAST_ROW


def find_repeated_column_group_offsets(columns: Sequence[Column]) -> tuple[int, ...]:
    """Return the column offset of each repetition of a table's columns, as in a list printed in two halves."""
    names = [column.heads for column in columns]
    is_list = any(column.serial or column.heads == ("姓名",) for column in columns)
    for width in range(2, len(names) // 2 + 1):
        if names == names[:width] * (len(names) // width) and is_list:
            return tuple(column.number - columns[0].number for column in columns[::width])
    return (0,)


def split_side_by_side_lists(columns: Sequence[Column]) -> tuple[list[Column], tuple[Part, ...]]:
    """Split lists that stand side by side under their own headings into shared columns and one part each."""
    if all(len(column.heads) > 1 for column in columns):
        inner_columns = [
            replace(column, heads=column.heads[1:], serial=column.heads[1:] == ("序号",)) for column in columns
        ]
        panels = find_repeated_column_group_offsets(inner_columns)
        width = len(columns) // len(panels)
        labels = [column.heads[0] for column in columns[::width]]
        each_panel_has_label = [column.heads[0] for column in columns] == [
            label for label in labels for _ in range(width)
        ]
        # 老人 and 志愿者 over the same headings are one list of pairs.
        are_separate_lists = any(column.serial for column in inner_columns) or all(
            map(AGE_OR_GRID_HEADING.search, labels)
        )
        if each_panel_has_label and are_separate_lists and len(set(labels)) == len(panels) > 1:
            return inner_columns, tuple(
                Part(label, 1, LAST_ROW, panel) for label, panel in zip(labels, panels, strict=True)
            )

    return list(columns), ()


def find_table_sections(body: TableBody) -> tuple[Part, ...]:
    """Return a table's sections under banner rows; empty unless there are several."""
    banner_rows = sorted(body.sections)
    rows = [*body.free, *body.entries, *body.examples]
    parts = [
        Part(split_column_heading_and_notes(body.sections[top], asides=True)[0], top + 1, next_top - 1)
        for top, next_top in zip(banner_rows, [*banner_rows[1:], LAST_ROW], strict=False)
        if any(top < row < next_top for row in rows)
    ]
    return tuple(parts) if len({part.label for part in parts}) > 1 else ()


def find_statistics_table_repeat_offsets(
    grid: SheetView, body: TableBody, columns: Sequence[Column], labels: Sequence[int], edge: int
) -> list[int]:
    """Return the column offsets at which a statistics table repeats sideways with other row labels."""
    figure_columns = [column for column in columns if column.number > edge]
    distances = [
        column.number - figure_columns[0].number
        for column in figure_columns[1:]
        if column.heads == figure_columns[0].heads
    ]

    def has_row_labels_at_column_offset(distance: int) -> bool:
        texts = (grid.read_text(row, labels[0] + distance) for row in body.entries)
        return labels[0] + distance > edge + 1 and any(text and not looks_like_data_not_heading(text) for text in texts)

    return [0, *filter(has_row_labels_at_column_offset, distances)]


def copy_row_with_selected_columns(row: Row, columns: range) -> Row:
    """Return a copy of a table row that keeps only the given columns."""
    values = {column: value for column, value in row.values.items() if column in columns}
    return replace(row, values=values, open=tuple(column for column in row.open if column in columns))
