"""Reading the layout of a table whose header has been found: its columns, its rows and the texts around it."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple

from mulin.engines.workbook import hints, parts
from mulin.engines.workbook.body import TableBody, classify_table_body_rows
from mulin.engines.workbook.book import Workbook
from mulin.engines.workbook.columns import ColumnDescriber, build_columns_from_headers
from mulin.engines.workbook.figure_rows import list_figures_above, list_figures_after_labels, list_written_figures
from mulin.engines.workbook.grid import SheetView
from mulin.engines.workbook.headers import TableHeader
from mulin.engines.workbook.labels import BlankLocation, find_fillable_form_fields
from mulin.engines.workbook.layout import Blank, Layout, LayoutDoubt, RowRole, TableKind
from mulin.engines.workbook.package import BadWorkbookError
from mulin.engines.workbook.row_values import read_row_values
from mulin.engines.workbook.statistics_tables import (
    LabelColumns,
    find_label_columns,
    guess_table_kind,
    read_statistics_table,
)
from mulin.engines.workbook.titles import find_form_title

_MAX_INSTRUCTION_ROW = 100
_MAX_ROWS_OUTSIDE_TABLE = 40  # so many are read for the title, notes and blanks
_MIN_SIDE_NOTE_LENGTH = 5  # a shorter text is a name, a unit or an entry of a drop-down
_MAX_NOTES_BESIDE_ENTRIES = 3  # more are a column without a heading


RoleFinder = Callable[[Sequence[str]], RowRole | None]


class TableCorrections(NamedTuple):
    """What somebody has said about a table below its heads; `detection.read_form` explains the fields."""

    example_rows: Sequence[int] | None = None
    kind: TableKind | None = None
    label_column: int = 0
    find_role: RoleFinder | None = None
    reads_notes: bool = True


def _find_given_roles(grid: SheetView, header: TableHeader, find_role: RoleFinder | None) -> dict[int, RowRole]:
    if find_role is None:
        return {}
    rows = (row for row in sorted(grid.sheet.cells) if row > header.rows[0])
    return {row: role for row in rows if (texts := grid.list_row_texts(row)) and (role := find_role(texts))}


def _fit_header_to_roles(header: TableHeader, roles: Mapping[int, RowRole]) -> TableHeader:
    """End a header above a row that is said to be part of the table, and let it take in the notes that follow it."""
    bottom = min([header.bottom, *(row - 1 for row, role in roles.items() if role != "note")])
    while roles.get(bottom + 1) == "note":
        bottom += 1

    hint_rows = tuple(row for row in sorted({*header.hint_rows, *roles}) if row <= bottom)
    heading_rows = tuple(row for row in header.rows if row <= bottom and row not in roles)
    return header._replace(rows=heading_rows, hint_rows=hint_rows, bottom=bottom)


def read_table_layout(book: Workbook, grid: SheetView, header: TableHeader, corrections: TableCorrections) -> Layout:
    """Read a table as an empty list ("blank"), a list with entries ("rows") or a statistics table ("counts")."""
    roles = _find_given_roles(grid, header, corrections.find_role)
    header = _fit_header_to_roles(header, roles)
    roles = {row: role for row, role in roles.items() if row > header.bottom}

    header_columns = build_columns_from_headers(grid, header)
    if not header_columns:
        raise BadWorkbookError("no-table")

    # Lists may stand side by side, each under a top heading of its own, such as 80-89岁 and 90岁以上.
    columns_without_list_headings, side_by_side_lists = parts.split_side_by_side_lists(header_columns)
    column_numbers = [column.number for column in header_columns]
    serial_columns = {column.number for column in columns_without_list_headings if column.serial}
    body = classify_table_body_rows(
        grid,
        header,
        column_numbers,
        serial_columns,
        corrections.example_rows,
        roles=roles,
        reads_notes=corrections.reads_notes,
    )

    # Side-by-side lists only say where new entries go, so a table that has entries is not split into them.
    columns = header_columns if body.entries else columns_without_list_headings
    table_parts = side_by_side_lists if side_by_side_lists and not body.entries else parts.find_table_sections(body)

    # It is a statistics table if that kind is chosen or guessed and the rows have labels, and otherwise a list.
    label_columns = find_label_columns(grid, header, body, columns)
    kind = corrections.kind or guess_table_kind(columns)
    if corrections.label_column and body.entries:
        unit_column = 0 if label_columns.unit == corrections.label_column else label_columns.unit
        label_columns = LabelColumns([corrections.label_column], unit_column)
        kind = "counts"
    if kind == "counts" and label_columns.labels:
        rows, totals, columns = read_statistics_table(grid, body, columns, label_columns)
        table_parts = ()
    else:
        kind = "rows" if body.entries else "blank"
        rows = [read_row_values(grid, row_number, columns) for row_number in body.entries]
        totals = [read_row_values(grid, row_number, columns) for row_number in body.totals]

    # An empty list may repeat its columns to the right to save paper. 序号 | 姓名 | 序号 | 姓名 has two such panels,
    # at the offsets 0 and 2, and the layout lists only the first panel's columns. Side-by-side lists are panels too.
    panel_offsets = (0,) if rows else parts.find_repeated_column_group_offsets(columns)
    columns_per_panel = len(columns) // len(panel_offsets)

    doubts: dict[LayoutDoubt, bool] = {
        "heads": not header.sure,
        "example": body.unsure_example,
        "second-table": body.second_table,
    }
    layout = Layout(
        sheet=grid.sheet.name,
        sheets=tuple(sheet.name for sheet in book.sheets if not sheet.hidden),
        kind=kind,
        head_rows=(header.top, header.bottom),
        columns=tuple(columns[:columns_per_panel]),
        rows=tuple(rows),
        free_rows=tuple(body.free),
        example_rows=tuple(body.examples),
        total_rows=tuple(totals),
        label_columns=tuple(label_columns.labels) if kind == "counts" else (),
        protected=grid.sheet.protected,
        open_ended=body.open_ended,
        panels=panel_offsets,
        parts=table_parts,
        doubts=tuple(doubt for doubt, applies in doubts.items() if applies),
    )
    return _add_texts_around_table(book, grid, header, body, layout, reads_notes=corrections.reads_notes)


def _add_texts_around_table(
    book: Workbook, grid: SheetView, header: TableHeader, body: TableBody, layout: Layout, *, reads_notes: bool
) -> Layout:
    """Complete a layout with its title, notes and blanks, and with what the notes say about its columns."""
    outer_cells = grid.list_fields(list_rows_outside_table(grid, layout))
    title = find_form_title([cell for cell in outer_cells if cell.area.top < header.top])

    texts = [cell.text.strip() for cell in outer_cells if cell.area.top not in body.repeated_heads]
    compact_title = hints.remove_spaces_nfkc(title)
    notes = tuple(dict.fromkeys(text for text in texts if text and hints.remove_spaces_nfkc(text) != compact_title))

    sheet_notes = _read_instruction_worksheets(book, grid)
    instructions = [*notes, *sheet_notes] if reads_notes else []
    describer = ColumnDescriber(book, grid, header, body, instructions)
    columns = tuple(describer.describe_column(column, layout.columns) for column in layout.columns)

    blanks = [_reserve_blank_if_locked(grid, location) for location in list_fillable_fields_outside_table(grid, layout)]

    return replace(
        layout,
        title=title,
        columns=columns,
        notes=notes,
        sheet_notes=tuple(filter(None, sheet_notes)),
        side_notes=tuple(dict.fromkeys([*_list_texts_beside(grid, header, layout), *_list_row_remarks(layout)])),
        blanks=tuple(blanks),
        figures=tuple(location.blank for location in list_figures_around_list(grid, layout)),
        day=hints.find_form_as_of_date([*instructions, title, *(column.label for column in columns)]),
        nothing=hints.find_nothing_to_report_symbol(instructions),
    )


def _is_long_text(value: object) -> bool:
    return isinstance(value, str) and len(value.strip()) >= _MIN_SIDE_NOTE_LENGTH


def _list_texts_beside(grid: SheetView, header: TableHeader, layout: Layout) -> list[str]:
    """Return the texts to the left and right of a table's first rows."""
    table_rows = {*layout.free_rows, *layout.example_rows, *(row.number for row in (*layout.rows, *layout.total_rows))}
    rows = [*range(header.top, header.bottom + 1), *sorted(table_rows)[:_MAX_ROWS_OUTSIDE_TABLE]]
    # A text level with the headings is read as the last of them, even if a bare cell stands before it.
    gap = header.right - 1
    is_in_table = gap <= header.left or grid.read_text(header.bottom, gap) or grid.is_ruled(header.bottom, [gap])
    right = header.right if is_in_table else gap
    texts = [
        str(value).strip()
        for row in rows
        for column, value in grid.read_row(row).items()
        if not header.left <= column <= right and _is_long_text(value)
    ]
    return [] if layout.kind == "rows" and len(texts) > _MAX_NOTES_BESIDE_ENTRIES else texts


def _list_row_remarks(layout: Layout) -> list[str]:
    """Return the texts that follow the labels of a count table's rows, each behind its label."""
    return [
        f"{row.heads[-1]}：{str(value).strip()}"
        for row in layout.rows
        for column, value in row.values.items()
        if row.heads and column > max(layout.label_columns, default=0) and _is_long_text(value)
    ]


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


def list_figures_around_list(grid: SheetView, layout: Layout) -> list[BlankLocation]:
    """Return the figures that were typed around a list's entries, and so do not follow them."""
    rows = sorted([*list_rows_outside_table(grid, layout), *(row.number for row in layout.total_rows)])
    return list_written_figures(grid.list_fields(rows)) if layout.kind == "rows" else []


def list_rows_outside_table(grid: SheetView, layout: Layout) -> list[int]:
    """Return the first rows above and below a table that hold anything."""
    table_rows = {*layout.free_rows, *layout.example_rows, *(row.number for row in (*layout.rows, *layout.total_rows))}
    top, bottom = layout.head_rows
    rows = [row for row in sorted(grid.sheet.cells) if row not in table_rows and not top <= row <= bottom]
    return [row for row in rows if grid.read_row(row)][:_MAX_ROWS_OUTSIDE_TABLE]
