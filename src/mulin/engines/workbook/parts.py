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
    listing = any(one.serial or one.heads == ("姓名",) for one in columns)
    for width in range(2, len(names) // 2 + 1):
        if names == names[:width] * (len(names) // width) and listing:
            return tuple(column.number - columns[0].number for column in columns[::width])
    return (0,)


def split_side_by_side_lists(columns: Sequence[Column]) -> tuple[list[Column], tuple[Part, ...]]:
    """Split lists that stand side by side under their own headings into shared columns and one part each."""
    if all(len(one.heads) > 1 for one in columns):
        bare = [replace(one, heads=one.heads[1:], serial=one.heads[1:] == ("序号",)) for one in columns]
        panels = find_repeated_column_group_offsets(bare)
        width = len(columns) // len(panels)
        labels = [one.heads[0] for one in columns[::width]]
        headed = [one.heads[0] for one in columns] == [label for label in labels for _ in range(width)]
        # 老人 and 志愿者 over the same headings are one list of pairs.
        apart = any(one.serial for one in bare) or all(map(AGE_OR_GRID_HEADING.search, labels))
        if headed and apart and len(set(labels)) == len(panels) > 1:
            return bare, tuple(Part(label, 1, LAST_ROW, panel) for label, panel in zip(labels, panels, strict=True))
    return list(columns), ()


def find_table_sections(body: TableBody) -> tuple[Part, ...]:
    """Return a table's sections under banner rows; empty unless there are several."""
    tops = sorted(body.sections)
    rows = [*body.free, *body.entries, *body.examples]
    parts = [
        Part(split_column_heading_and_notes(body.sections[top], asides=True)[0], top + 1, following - 1)
        for top, following in zip(tops, [*tops[1:], LAST_ROW], strict=False)
        if any(top < row < following for row in rows)
    ]
    return tuple(parts) if len({part.label for part in parts}) > 1 else ()


def find_statistics_table_repeat_offsets(
    grid: SheetView, body: TableBody, columns: Sequence[Column], labels: Sequence[int], edge: int
) -> list[int]:
    """Return the column offsets at which a statistics table repeats sideways with other row labels."""
    figures = [column for column in columns if column.number > edge]
    distances = [one.number - figures[0].number for one in figures[1:] if one.heads == figures[0].heads]

    def has_row_labels_at_column_offset(distance: int) -> bool:
        texts = (grid.read_text(row, labels[0] + distance) for row in body.entries)
        return labels[0] + distance > edge + 1 and any(text and not looks_like_data_not_heading(text) for text in texts)

    return [0, *filter(has_row_labels_at_column_offset, distances)]


def copy_row_with_selected_columns(row: Row, columns: range) -> Row:
    """Return a copy of a table row that keeps only the given columns."""
    values = {column: value for column, value in row.values.items() if column in columns}
    return replace(row, values=values, open=tuple(column for column in row.open if column in columns))
