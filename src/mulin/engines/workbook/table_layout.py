"""Reading the layout of a table whose header has been found: its columns, its rows and the texts around it."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

from mulin.engines.workbook import hints, parts
from mulin.engines.workbook.body import TableBody, classify_table_body_rows
from mulin.engines.workbook.book import Workbook
from mulin.engines.workbook.columns import add_hints_and_choices_to_columns, build_columns_from_headers
from mulin.engines.workbook.figure_rows import list_figures_above, list_figures_after_labels
from mulin.engines.workbook.grid import SheetView
from mulin.engines.workbook.headers import TableHeader
from mulin.engines.workbook.labels import BlankLocation, find_fillable_form_fields
from mulin.engines.workbook.layout import Blank, Column, Layout, LayoutDoubt, Part, Row, TableKind
from mulin.engines.workbook.package import BadWorkbookError
from mulin.engines.workbook.row_values import read_row_values
from mulin.engines.workbook.statistics_tables import find_label_columns, guess_table_kind, read_statistics_table
from mulin.engines.workbook.titles import find_form_title

_MAX_INSTRUCTION_ROW = 100
_MAX_ROWS_OUTSIDE_TABLE = 40  # so many are read for the title, notes and blanks


class _TableContent(NamedTuple):
    """The part of a layout that is read differently for each kind of table."""

    kind: TableKind
    columns: Sequence[Column]
    rows: Sequence[Row]
    totals: Sequence[Row]
    table_parts: tuple[Part, ...] = ()  # for different kinds of entry, such as 80-89岁 and 90岁以上
    label_columns: Sequence[int] = ()


def read_table_layout(
    book: Workbook,
    grid: SheetView,
    header: TableHeader,
    example_rows: Sequence[int] | None,
    chosen_kind: TableKind | None,
) -> Layout:
    """Read a table as an empty list ("blank"), a list with entries ("rows") or a statistics table ("counts")."""
    header_columns = build_columns_from_headers(grid, header)
    if not header_columns:
        raise BadWorkbookError("no-table")

    # Lists may stand side by side, each under a top heading of its own, such as 80-89岁 and 90岁以上.
    columns_without_list_headings, side_by_side_lists = parts.split_side_by_side_lists(header_columns)
    column_numbers = [column.number for column in header_columns]
    serial_columns = {column.number for column in columns_without_list_headings if column.serial}
    body = classify_table_body_rows(grid, header, column_numbers, serial_columns, example_rows)

    # Side-by-side lists only say where new entries go, so a table that has entries is not split into them.
    if body.entries:
        content = _read_table_with_entries(grid, header, body, header_columns, chosen_kind)
    else:
        content = _read_empty_list(grid, body, columns_without_list_headings, side_by_side_lists)

    # An empty list may repeat its columns to the right to save paper. 序号 | 姓名 | 序号 | 姓名 has two such panels,
    # at the offsets 0 and 2, and the layout lists only the first panel's columns. Side-by-side lists are panels too.
    panel_offsets = (0,) if content.rows else parts.find_repeated_column_group_offsets(content.columns)
    columns_per_panel = len(content.columns) // len(panel_offsets)

    doubts: dict[LayoutDoubt, bool] = {
        "heads": not header.sure,
        "example": body.unsure_example,
        "second-table": body.second_table,
    }
    layout = Layout(
        sheet=grid.sheet.name,
        sheets=tuple(sheet.name for sheet in book.sheets if not sheet.hidden),
        kind=content.kind,
        head_rows=(header.top, header.bottom),
        columns=tuple(content.columns[:columns_per_panel]),
        rows=tuple(content.rows),
        free_rows=tuple(body.free),
        example_rows=tuple(body.examples),
        total_rows=tuple(content.totals),
        label_columns=tuple(content.label_columns),
        protected=grid.sheet.protected,
        open_ended=body.open_ended,
        panels=panel_offsets,
        parts=content.table_parts,
        doubts=tuple(doubt for doubt, applies in doubts.items() if applies),
    )
    return _add_texts_around_table(book, grid, header, body, layout)


def _read_empty_list(
    grid: SheetView, body: TableBody, columns: Sequence[Column], side_by_side_lists: tuple[Part, ...]
) -> _TableContent:
    totals = [read_row_values(grid, row_number, columns) for row_number in body.totals]
    table_parts = side_by_side_lists or parts.find_table_sections(body)
    return _TableContent("blank", columns, rows=(), totals=totals, table_parts=table_parts)


def _read_table_with_entries(
    grid: SheetView, header: TableHeader, body: TableBody, columns: Sequence[Column], chosen_kind: TableKind | None
) -> _TableContent:
    """Read a statistics table if that kind is chosen or guessed and the rows have labels, and otherwise a list."""
    label_columns = find_label_columns(grid, header, body, columns)
    kind = chosen_kind or guess_table_kind(columns)
    if kind == "counts" and label_columns.labels:
        table = read_statistics_table(grid, body, columns, label_columns)
        return _TableContent("counts", table.columns, table.rows, table.totals, label_columns=label_columns.labels)

    rows = [read_row_values(grid, row_number, columns) for row_number in body.entries]
    totals = [read_row_values(grid, row_number, columns) for row_number in body.totals]
    return _TableContent("rows", columns, rows, totals, table_parts=parts.find_table_sections(body))


def _add_texts_around_table(
    book: Workbook, grid: SheetView, header: TableHeader, body: TableBody, layout: Layout
) -> Layout:
    """Complete a layout with its title, notes and blanks, and with what the notes say about its columns."""
    outer_cells = grid.list_fields(list_rows_outside_table(grid, layout))
    title = find_form_title([cell for cell in outer_cells if cell.area.top < header.top])

    texts = [cell.text.strip() for cell in outer_cells if cell.area.top not in body.repeated_heads]
    compact_title = hints.remove_spaces_nfkc(title)
    notes = tuple(dict.fromkeys(text for text in texts if text and hints.remove_spaces_nfkc(text) != compact_title))

    instructions = [*notes, *_read_instruction_worksheets(book, grid)]
    columns = add_hints_and_choices_to_columns(book, grid, header, body, columns=layout.columns, notes=instructions)

    blanks = [_reserve_blank_if_locked(grid, location) for location in list_fillable_fields_outside_table(grid, layout)]

    return replace(
        layout,
        title=title,
        columns=columns,
        notes=notes,
        blanks=tuple(blanks),
        day=hints.find_form_as_of_date([*instructions, title, *(column.label for column in columns)]),
        nothing=hints.find_nothing_to_report_symbol(instructions),
    )


def _reserve_blank_if_locked(grid: SheetView, location: BlankLocation) -> Blank:
    area = location.fields[0].area
    if grid.is_locked(area.top, area.left):
        return replace(location.blank, reserved=True)
    return location.blank


def _read_instruction_worksheets(book: Workbook, grid: SheetView) -> list[str]:
    """Return the rows of the workbook's instruction sheets, each joined into one text."""
    instruction_grids = [
        SheetView(sheet) for sheet in book.sheets if sheet is not grid.sheet and re.search("说明|须知", sheet.name)
    ]
    return [
        "：".join(other_grid.list_texts(row).values())
        for other_grid in instruction_grids
        for row in range(1, min(other_grid.last, _MAX_INSTRUCTION_ROW) + 1)
    ]


def list_fillable_fields_outside_table(grid: SheetView, layout: Layout) -> list[BlankLocation]:
    """Return the blanks to fill in above and below a table."""
    figures = list_figures_above(grid, layout.head_rows[0])
    figure_rows = {figure.fields[0].area.top for figure in figures}
    other_rows = [row for row in list_rows_outside_table(grid, layout) if row not in figure_rows]
    cells = grid.list_fields(other_rows)
    return [*figures, *list_figures_after_labels(cells), *find_fillable_form_fields(cells)]


def list_rows_outside_table(grid: SheetView, layout: Layout) -> list[int]:
    """Return the first rows above and below a table that hold anything."""
    table_rows = {*layout.free_rows, *layout.example_rows, *(row.number for row in (*layout.rows, *layout.total_rows))}
    top, bottom = layout.head_rows
    rows = [row for row in sorted(grid.sheet.cells) if row not in table_rows and not top <= row <= bottom]
    return [row for row in rows if grid.read_row(row)][:_MAX_ROWS_OUTSIDE_TABLE]
