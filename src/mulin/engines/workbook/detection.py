"""Detecting a form's layout: which sheet holds its table, and what kind of table that is.

A form is a `Document` for one person, with labelled blanks, or a table with a `Layout`. A table is either a list, with
a row for each person or case, or a statistics table, whose rows have labels and hold figures. It may be subdivided:

- *Panels* repeat a list's columns to the right to save paper, as in 序号 | 姓名 | 序号 | 姓名.
- *Parts* are for different kinds of entry, such as 80-89岁 and 90岁以上. They are sections under banner rows, or
  *side-by-side lists*, which are panels with a heading each.
- *Halves* are to a statistics table what panels are to a list: its rows continue to the right, with their own labels.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from typing import NamedTuple

from mulin.engines.workbook import hints, parts
from mulin.engines.workbook.body import TableBody, classify_table_body_rows, is_placeholder_value
from mulin.engines.workbook.book import Workbook
from mulin.engines.workbook.columns import add_hints_and_choices_to_columns, build_columns_from_headers
from mulin.engines.workbook.grid import SheetView, looks_like_data_not_heading
from mulin.engines.workbook.headers import (
    MAX_HEADER_ROW,
    UNIT,
    HeadingPredicate,
    TableHeader,
    build_table_header,
    find_table_header,
)
from mulin.engines.workbook.labels import BlankLocation, FormCell, find_fillable_form_fields, list_labelled_texts
from mulin.engines.workbook.layout import Column, Document, Layout, LayoutDoubt, Part, Row, TableKind
from mulin.engines.workbook.package import BadWorkbookError, OfficePackage
from mulin.engines.workbook.references import Area
from mulin.engines.workbook.sheet import Sheet
from mulin.engines.workbook.word import WordFile
from mulin.engines.workbook.word_detection import asks_for_one_name, is_table_of_rows
from mulin.engines.workbook.word_sheets import build_workbook_of_tables, list_word_sheets
from mulin.engines.workbook.word_tables import is_word_document

_AUXILIARY_SHEET_NAME = re.compile(r"说明|须知|字典|代码|编码|选项|码表|数据源|[示样范]例|样表|封面|目录")
_IDENTIFYING_HEADING = re.compile(
    r"姓名|名字|身份证|身份号|证件号|工单|受理[编单]?号|(?:户主|申请人|诉求人|来电人|对象|人员)$"
)
_STAFF_HEADING = re.compile(r"网格[员长]|负责人|联系人|联络员|填[报表]|书记|主任")
_PERSONAL_DETAIL_LABEL = re.compile(r"姓名|性别|民族|出生.*|身份证.*|.*住址")
# How to name rows that are labelled only by a number, by the heading of the label column.
_NUMBERED_ROW_FORMATS = {"网格": "第{}网格", "网格号": "第{}网格", "楼栋": "{}幢", "年龄": "{}岁"}
_SUBTOTAL_PREFIX = re.compile(r"^(?:其中\s*:?|#|[内含]:)")
_ATTACHMENT_PREFIX = re.compile(r"^附[件表]?\s*[\d一二三四五六七八九十-]*\s*[:：]?\s*")
_SPACE_BETWEEN_CHINESE = re.compile(r"(?<=[\u4e00-\u9fff]) (?=[\u4e00-\u9fff])")
_MAX_TITLE_LENGTH = 60
_MAX_INSTRUCTION_ROW = 100
LONGEST_DOCUMENT = 200  # rows of a sheet for one person


def _find_form_title(fields: Sequence[FormCell]) -> str:
    """Return the first short text that sounds like a form's name (…表, …册), or else the first short text."""
    # A title stands outside the table's frame, or is the very first cell, as when it is merged across the top row.
    possible_titles = [" ".join(cell.text.split()) for cell in fields if not cell.framed or cell is fields[0]]
    texts = [_ATTACHMENT_PREFIX.sub("", text) for text in possible_titles]
    candidates = [text for text in texts if 0 < len(text) <= _MAX_TITLE_LENGTH and not re.search("[:：。]", text)]

    first_candidate = candidates[0] if candidates else ""
    title = next((text for text in candidates if re.search("表|册|单|账|书", text)), first_candidate)
    return _SPACE_BETWEEN_CHINESE.sub("", title)


def _build_single_person_form(fields: Sequence[FormCell], sheet: str = "") -> Document:
    blanks = tuple(location.blank for location in find_fillable_form_fields(fields))
    title = _find_form_title(fields)
    notes = tuple(cell.text.strip() for cell in fields if "。" in cell.text)
    return Document(
        title=title,
        blanks=blanks,
        notes=notes,
        day=hints.find_form_as_of_date(notes),
        sheet=sheet,
        entries=tuple(list_labelled_texts(fields)),
    )


def list_single_person_form_cells(grid: SheetView) -> list[FormCell]:
    """Return the cells of a sheet that is a form for one person rather than a table."""
    return grid.list_fields(range(1, min(grid.last, LONGEST_DOCUMENT) + 1))


def _read_single_person_sheet(book: Workbook, grid: SheetView) -> Document:
    """Read a sheet that is a form for one person, with the drop-down of each of its blanks."""
    cells = list_single_person_form_cells(grid)
    blanks = []
    for location in find_fillable_form_fields(cells):
        blank = location.blank
        cell = location.fields[0]
        is_empty = not cell.text.strip()
        if is_empty and (choices := book.list_choices(grid.sheet, cell.area.top, cell.area.left)):
            blank = replace(blank, choices=tuple(choices))
        blanks.append(blank)
    return replace(_build_single_person_form(cells, grid.sheet.name), blanks=tuple(blanks))


def _is_single_person_form(grid: SheetView, heads: TableHeader | None) -> bool:
    """Return whether a sheet is a form for one person: labels such as 姓名, each beside an empty cell.

    `heads` is what was taken for a table's header, if anything. A row of labels is easily mistaken for one.
    """
    locations = find_fillable_form_fields(grid.list_fields(range(1, min(grid.last, MAX_HEADER_ROW) + 1)))
    if heads is None:
        return len(locations) > 1

    answer_cells = _list_simple_answer_cells(locations)
    if _is_header_row_of_labels(grid, heads, answer_cells):
        return True
    return _asks_for_details_downwards(grid, heads, answer_cells)


def _list_simple_answer_cells(locations: Sequence[BlankLocation]) -> list[tuple[str, Area]]:
    """Return the label and the position of each bordered cell that is the answer to a single label."""
    answer_cells: list[tuple[str, Area]] = []
    for location in locations:
        blank = location.blank
        cell = location.fields[0]  # a blank may be spread over several cells
        is_in_inner_table = bool(blank.line)  # it has a row number in a small table, such as that of the family
        has_single_label = len(blank.heads) == 1  # unlike 姓名 under 代办人
        if not is_in_inner_table and cell.framed and has_single_label:
            answer_cells.append((blank.heading, cell.area))
    return answer_cells


def _is_header_row_of_labels(grid: SheetView, heads: TableHeader, answer_cells: Sequence[tuple[str, Area]]) -> bool:
    """Return whether each text of the supposed header has an answer cell, and another row has some too.

    | 姓名 | __ | 性别 | __ |    <- taken for the header
    | 电话 | __ | 住址 | __ |
    """
    answer_rows = [area.top for _label, area in answer_cells]
    count_in_header_row = answer_rows.count(heads.top)
    has_blank_for_each_heading = count_in_header_row == len(grid.list_texts(heads.top))
    return has_blank_for_each_heading and count_in_header_row > 1 and len(set(answer_rows)) > 1


def _asks_for_details_downwards(grid: SheetView, heads: TableHeader, answer_cells: Sequence[tuple[str, Area]]) -> bool:
    """Return whether several rows ask for a personal detail, each with its label on the left of the answer cell.

    | 姓名 | __ |
    | 住址 | __ |
    """
    detail_rows = [
        area.top
        for label, area in answer_cells
        if _PERSONAL_DETAIL_LABEL.fullmatch(label) and area.left > 1 and grid.read_text(area.top, area.left - 1)
    ]
    # If the details begin further down, there is room for a table's body above them, and the header is believed.
    first_body_row = heads.bottom + 1
    return len(set(detail_rows)) > 1 and detail_rows[0] <= first_body_row


def list_fillable_fields_outside_table(grid: SheetView, layout: Layout) -> list[BlankLocation]:
    """Return the blanks to fill in above and below a table."""
    return find_fillable_form_fields(grid.list_fields(_list_rows_outside_table(grid, layout)))


def _list_rows_outside_table(grid: SheetView, layout: Layout) -> list[int]:
    table_rows = {*layout.free_rows, *layout.example_rows, *(row.number for row in (*layout.rows, *layout.total_rows))}
    top, bottom = layout.head_rows
    rows = [row for row in sorted(grid.sheet.cells) if row not in table_rows and not top <= row <= bottom]
    return [row for row in rows if grid.read_row(row)][:MAX_HEADER_ROW]


def _read_table_row_values(grid: SheetView, number: int, columns: Sequence[Column]) -> Row:
    """Read row `number`; a merged cell's value counts in each of its rows, but only in its first column."""
    values = {}
    results = {}  # of formulas
    continued_columns = []  # whose value stands in a merged cell that begins further up
    empty_columns = []
    for column in columns:
        area = grid.find_area(number, column.number)  # the merged cell that covers this one, or the cell itself
        is_first_column_of_area = area.left == column.number
        value = grid.read_row(area.top).get(area.left) if is_first_column_of_area else None
        if value is not None and not is_placeholder_value(value):
            values[column.number] = value
            if area.top < number:
                continued_columns.append(column.number)
        elif grid.sheet.has_formula(number, column.number):
            results[column.number] = grid.sheet.read_cell(number, column.number).value
        elif area.top == number and is_first_column_of_area and not column.reserved:  # reserved: e.g. for signatures
            empty_columns.append(column.number)

    open_columns = tuple(column_number for column_number in empty_columns if not grid.is_locked(number, column_number))
    return Row(number, values, open_columns, results=results, continued=tuple(continued_columns))


def _find_row_label_columns(
    grid: SheetView, heads: TableHeader, body: TableBody, columns: Sequence[Column]
) -> tuple[list[int], int]:
    """Return the leading columns that label the rows of a statistics table, and the units-of-measure column or 0."""
    label_columns: list[int] = []
    unit_column = 0
    by_number = {column.number: column for column in columns}
    for number in range(heads.left, heads.right + 1):
        column = by_number.get(number)
        texts = [hints.remove_spaces_nfkc(text) for row in body.entries if (text := grid.read_text(row, number))]
        has_words = any(not looks_like_data_not_heading(text) and re.search(r"\w", text) for text in texts)
        is_numbered_label = texts and column and column.heading in _NUMBERED_ROW_FORMATS and not label_columns
        if texts and all(UNIT.fullmatch(text) for text in texts):
            unit_column = number
        elif column and (column.serial or re.search(rf"[代编]码|编号|{_STAFF_HEADING.pattern}", column.heading)):
            continue  # numbers, codes and staff names do not say what a row counts
        elif has_words or is_numbered_label:
            label_columns.append(number)
        elif column and label_columns:
            break  # the figures have begun

    return label_columns, unit_column


def _is_row_indented(grid: SheetView, number: int, label_columns: Sequence[int]) -> bool:
    """Return whether a row's first label is set in: by spaces, by its cell's format, or by standing further right."""
    for column in label_columns:
        if text := grid.read_text(number, column):
            has_indent = text != text.lstrip() or grid.sheet.read_style(number, column).indent
            return bool(has_indent) or column != label_columns[0]
    return False


def _find_row_unit(grid: SheetView, number: int, unit_column: int, label_notes: Sequence[str]) -> str:
    """Return a row's unit, such as 户, from the units column or from the brackets in its labels."""
    unit_cell = grid.read_text(number, unit_column) if unit_column else ""
    unit_texts = map(hints.remove_spaces_nfkc, [unit_cell, *label_notes])
    return next((text.strip("()") for text in unit_texts if UNIT.fullmatch(text)), "")


def _label_statistics_table_rows(
    grid: SheetView, body: TableBody, rows: Sequence[Row], label_columns: Sequence[int], unit_column: int
) -> list[Row]:
    """Label a statistics table's rows; one that is indented or says 其中 (of which) nests under the one above."""
    labelled_rows: list[Row] = []
    parent_labels: tuple[str, ...] = ()  # of the last row that was not nested
    for row in rows:
        cell_texts = [grid.read_text(row.number, column) for column in label_columns]
        label_texts = list(dict.fromkeys(filter(None, cell_texts)))
        split_texts = [hints.split_column_heading_and_notes(text) for text in label_texts]
        names = [name for name, _note, _starred in split_texts]
        label_notes = [note for _name, note, _starred in split_texts]
        own_labels = tuple(filter(None, (_SUBTOTAL_PREFIX.sub("", name) for name in names)))

        says_of_which = bool(names and _SUBTOTAL_PREFIX.match(names[0]))
        is_indented = _is_row_indented(grid, row.number, label_columns)
        if says_of_which or is_indented:
            label_path = (*parent_labels, *own_labels)
        else:
            label_path = parent_labels = own_labels

        sections_above = [text for number, text in body.sections.items() if number < row.number]
        if sections_above:
            section_name, _notes, _starred = hints.split_column_heading_and_notes(sections_above[-1])
            label_path = (section_name, *label_path)

        unit = _find_row_unit(grid, row.number, unit_column, label_notes)
        figure_columns = tuple(column for column in row.open if column > max(label_columns))
        labelled_rows.append(
            replace(row, heads=label_path, unit=unit, label=" / ".join(label_texts), open=figure_columns)
        )

    return labelled_rows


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


class _Half(NamedTuple):
    """The column numbers of one half of a statistics table. A table that does not repeat is a single half."""

    label_columns: list[int]
    unit_column: int  # 0 if there is none
    value_columns: range  # those whose cells go into `Row.values`


def _find_halves(
    grid: SheetView, body: TableBody, columns: Sequence[Column], label_columns: Sequence[int], unit_column: int
) -> list[_Half]:
    """Return a statistics table's halves from left to right; `label_columns` and `unit_column` are the first one's.

    For example, 指标 | 数量 | 指标 | 数量 has two halves, at the offsets 0 and 2 from the table's first column.
    """
    last_text_column = max([*label_columns, unit_column])
    offsets = parts.find_statistics_table_repeat_offsets(grid, body, columns, label_columns, last_text_column)
    half_starts = [columns[0].number + offset for offset in offsets]
    table_end = columns[-1].number + 1
    half_ends = [*half_starts[1:], table_end]

    halves = []
    for offset, half_end in zip(offsets, half_ends, strict=True):
        half_label_columns = [column + offset for column in label_columns]
        half_unit_column = unit_column + offset if unit_column else 0
        if offset == 0:
            value_columns = range(1, half_end)  # everything from the left edge of the sheet, including the labels
        else:
            # `_read_statistics_table` drops the repeated label columns, so no values are kept for them.
            first_column_after_labels = max(half_label_columns) + 1
            value_columns = range(first_column_after_labels, half_end)
        halves.append(_Half(half_label_columns, half_unit_column, value_columns))
    return halves


def _read_rows_of_half(
    grid: SheetView, body: TableBody, columns: Sequence[Column], half: _Half, row_numbers: Sequence[int]
) -> list[Row]:
    """Read and label one half's share of the given rows of the sheet."""
    whole_rows = [_read_table_row_values(grid, number, columns) for number in row_numbers]
    rows = [parts.copy_row_with_selected_columns(row, half.value_columns) for row in whole_rows]
    rows = _treat_all_zero_table_as_empty(grid, rows, last_label_column=max(half.label_columns))
    return _label_statistics_table_rows(grid, body, rows, half.label_columns, half.unit_column)


def _read_statistics_table(
    grid: SheetView, body: TableBody, columns: Sequence[Column], label_columns: Sequence[int], unit_column: int
) -> tuple[list[Row], list[Row], list[Column]]:
    """Return a statistics table's labelled rows, totals and columns.

    In a table with several halves, each row of the sheet gives one `Row` for each half that has a label in it.
    """
    halves = _find_halves(grid, body, columns, label_columns, unit_column)
    if len(halves) == 1:
        rows = _read_rows_of_half(grid, body, columns, halves[0], body.entries)
        last_text_column = max([*label_columns, unit_column])
        totals = [_read_statistics_total(grid, number, columns, last_text_column) for number in body.totals]
    else:
        # A row may be a total in only one of the halves, so total rows are labelled like any other.
        row_numbers = sorted([*body.entries, *body.totals])
        totals = []
        rows = []
        for half in halves:
            half_rows = _read_rows_of_half(grid, body, columns, half, row_numbers)
            rows += [row for row in half_rows if grid.read_text(row.number, half.label_columns[0])]

    repeated_label_columns = {column for half in halves[1:] for column in half.label_columns}
    kept_columns = [column for column in columns if column.number not in repeated_label_columns]
    return _spell_out_numbered_rows(rows, columns, label_columns[0]), totals, kept_columns


def _read_statistics_total(grid: SheetView, number: int, columns: Sequence[Column], last_text_column: int) -> Row:
    """Read a total row, in which only the cells to the right of the labels and units are open for filling."""
    total = _read_table_row_values(grid, number, columns)
    figure_columns = tuple(column for column in total.open if column > last_text_column)
    return replace(total, heads=("合计",), open=figure_columns)


def _guess_table_kind(columns: Sequence[Column]) -> TableKind:
    """Return "rows" if a column identifies the person or case of each row, else "counts"."""
    for column in columns:
        heading = "".join(column.heads)
        is_figure = re.search("[数量率]$", heading)
        if _IDENTIFYING_HEADING.search(heading) and not _STAFF_HEADING.search(heading) and not is_figure:
            return "rows"
    return "counts"


class _TableContent(NamedTuple):
    """The part of a layout that is read differently for each kind of table."""

    kind: TableKind
    columns: Sequence[Column]
    rows: Sequence[Row]
    totals: Sequence[Row]
    table_parts: tuple[Part, ...] = ()
    label_columns: Sequence[int] = ()


def _read_empty_list(
    grid: SheetView, body: TableBody, columns: Sequence[Column], side_by_side_lists: tuple[Part, ...]
) -> _TableContent:
    totals = [_read_table_row_values(grid, number, columns) for number in body.totals]
    table_parts = side_by_side_lists or parts.find_table_sections(body)
    return _TableContent("blank", columns, rows=(), totals=totals, table_parts=table_parts)


def _read_table_with_entries(
    grid: SheetView, heads: TableHeader, body: TableBody, columns: Sequence[Column], chosen_kind: TableKind | None
) -> _TableContent:
    """Read a statistics table if that kind is chosen or guessed and the rows have labels, and otherwise a list."""
    label_columns, unit_column = _find_row_label_columns(grid, heads, body, columns)
    kind = chosen_kind or _guess_table_kind(columns)
    if kind == "counts" and label_columns:
        rows, totals, kept_columns = _read_statistics_table(grid, body, columns, label_columns, unit_column)
        return _TableContent("counts", kept_columns, rows, totals, label_columns=label_columns)

    rows = [_read_table_row_values(grid, number, columns) for number in body.entries]
    totals = [_read_table_row_values(grid, number, columns) for number in body.totals]
    return _TableContent("rows", columns, rows, totals, table_parts=parts.find_table_sections(body))


def _read_table_layout(
    book: Workbook, grid: SheetView, heads: TableHeader, examples: Sequence[int] | None, chosen_kind: TableKind | None
) -> Layout:
    """Read a table as an empty list ("blank"), a list with entries ("rows") or a statistics table ("counts")."""
    header_columns = build_columns_from_headers(grid, heads)
    if not header_columns:
        raise BadWorkbookError("no-table")

    # For side-by-side lists, `list_columns` are the columns without the heading above each list.
    list_columns, side_by_side_lists = parts.split_side_by_side_lists(header_columns)
    column_numbers = [column.number for column in list_columns]
    serial_columns = {column.number for column in list_columns if column.serial}
    body = classify_table_body_rows(grid, heads, column_numbers, serial_columns, examples)

    # Side-by-side lists and panels only say where new entries go, so a table that has entries is not split into them.
    if body.entries:
        content = _read_table_with_entries(grid, heads, body, header_columns, chosen_kind)
    else:
        content = _read_empty_list(grid, body, list_columns, side_by_side_lists)

    # A panel is given by its distance in columns from the first. For example, 序号 | 姓名 | 序号 | 姓名 has the panels
    # (0, 2), and the layout lists only the first panel's two columns.
    panels = (0,) if content.rows else parts.find_repeated_column_group_offsets(content.columns)
    columns_per_panel = len(content.columns) // len(panels)

    doubts: dict[LayoutDoubt, bool] = {
        "heads": not heads.sure,
        "example": body.unsure_example,
        "second-table": body.second_table,
    }
    layout = Layout(
        sheet=grid.sheet.name,
        sheets=tuple(sheet.name for sheet in book.sheets if not sheet.hidden),
        kind=content.kind,
        head_rows=(heads.top, heads.bottom),
        columns=tuple(content.columns[:columns_per_panel]),
        rows=tuple(content.rows),
        free_rows=tuple(body.free),
        example_rows=tuple(body.examples),
        total_rows=tuple(content.totals),
        label_columns=tuple(content.label_columns),
        protected=grid.sheet.protected,
        open_ended=body.open_ended,
        panels=panels,
        parts=content.table_parts,
        doubts=tuple(doubt for doubt, applies in doubts.items() if applies),
    )
    return _add_texts_around_table(book, grid, heads, body, layout)


def _add_texts_around_table(
    book: Workbook, grid: SheetView, heads: TableHeader, body: TableBody, layout: Layout
) -> Layout:
    """Complete a layout with its title, notes and blanks, and with what the notes say about its columns."""
    outer_cells = grid.list_fields(_list_rows_outside_table(grid, layout))
    title = _find_form_title([cell for cell in outer_cells if cell.area.top < heads.top])
    texts = [cell.text.strip() for cell in outer_cells if cell.area.top not in body.repeated_heads]
    compact_title = hints.remove_spaces_nfkc(title)
    notes = tuple(dict.fromkeys(text for text in texts if text and hints.remove_spaces_nfkc(text) != compact_title))
    instructions = [*notes, *_read_instruction_worksheets(book, grid)]
    columns = add_hints_and_choices_to_columns(book, grid, heads, body, columns=layout.columns, notes=instructions)

    blanks = []
    for location in find_fillable_form_fields(outer_cells):
        area = location.fields[0].area
        is_locked = grid.is_locked(area.top, area.left)
        blanks.append(replace(location.blank, reserved=True) if is_locked else location.blank)

    return replace(
        layout,
        title=title,
        columns=columns,
        notes=notes,
        blanks=tuple(blanks),
        day=hints.find_form_as_of_date([*instructions, title, *(column.label for column in columns)]),
        nothing=hints.find_nothing_to_report_symbol(instructions),
    )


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


def _list_sheets_with_forms(
    worksheets: Sequence[Sheet], knows: HeadingPredicate | None, *, has_given_header: bool
) -> list[tuple[SheetView, TableHeader | None]]:
    """Return the sheets that may hold the form, with their headers; auxiliary sheets only as a last resort."""
    candidates = []
    for worksheet in worksheets:
        grid = SheetView(worksheet)
        heads = find_table_header(grid, knows)
        if heads or has_given_header or _is_single_person_form(grid, heads=None):
            candidates.append((grid, heads))

    main_candidates = [(grid, heads) for grid, heads in candidates if not _AUXILIARY_SHEET_NAME.search(grid.sheet.name)]
    return main_candidates or candidates


def detect_sheet_layout(
    book: Workbook,
    sheet: str | None = None,
    *,
    head_rows: tuple[int, int] | None = None,
    example_rows: Sequence[int] | None = None,
    kind: TableKind | None = None,
    knows: HeadingPredicate | None = None,
) -> Layout | Document:
    """Detect the table or single-person form in a workbook; `read_form` explains the arguments."""
    if sheet:
        worksheets = [worksheet for worksheet in book.sheets if worksheet.name == sheet]
    else:
        worksheets = [worksheet for worksheet in book.sheets if not worksheet.hidden]

    candidates = _list_sheets_with_forms(worksheets, knows, has_given_header=bool(head_rows))
    if not candidates:
        raise BadWorkbookError("no-table")

    sure_candidates = [(grid, heads) for grid, heads in candidates if heads and heads.sure]
    grid, heads = (sure_candidates or candidates)[0]
    if head_rows:
        top, bottom = head_rows
        if not 1 <= top <= bottom <= grid.last:
            raise BadWorkbookError("no-table")
        heads = build_table_header(grid, top, bottom)
    elif heads is None or (kind is None and _is_single_person_form(grid, heads)):
        return _read_single_person_sheet(book, grid)

    layout = _read_table_layout(book, grid, heads, example_rows, kind)
    layout = replace(layout, tables=tuple(candidate.sheet.name for candidate, _heads in candidates))
    return replace(layout, doubts=("sheet", *layout.doubts)) if len(candidates) > 1 else layout


class _Corrections(NamedTuple):
    """What a user has said about one table, overriding the detection; None leaves a value to be detected."""

    head_rows: tuple[int, int] | None
    example_rows: Sequence[int] | None
    kind: TableKind | None


def _detect_word_tables(
    package: OfficePackage,
    document: Document,
    sheet: str | None,
    corrections: _Corrections,
    knows: HeadingPredicate | None,
) -> dict[str, Layout]:
    """Return the layouts of a document's lists and count tables, each of which counts as a sheet.

    The `corrections` are for the table named `sheet`, or else for the first table that is accepted.
    """
    sheets = list_word_sheets(package)
    if not sheets:
        return {}

    book = Workbook(build_workbook_of_tables(sheets))
    # If the document asks for one person's name, its tables are mostly part of that person's form and not lists.
    has_own_name = asks_for_one_name(document, sheets.values())
    # Giving the header rows of a document's only table says that it is a list or count table, whatever it looks like.
    is_chosen_by_header = len(sheets) == 1 and corrections.head_rows

    layouts: dict[str, Layout] = {}
    for name, word_sheet in sheets.items():
        with suppress(BadWorkbookError):  # a table that cannot be read is left out
            layout = detect_sheet_layout(book, name, knows=knows)
            if not isinstance(layout, Layout):
                continue
            if not (is_chosen_by_header or is_table_of_rows(layout, word_sheet, has_own_name=has_own_name)):
                continue

            is_first_accepted = not layouts
            needs_corrections = (name == sheet) if sheet else is_first_accepted
            layouts[name] = _correct_layout(book, name, layout, corrections, knows) if needs_corrections else layout
    return layouts


def _correct_layout(
    book: Workbook, sheet: str, layout: Layout, corrections: _Corrections, knows: HeadingPredicate | None
) -> Layout:
    """Detect a table again with the user's corrections; keep `layout` if that gives a form for one person instead."""
    corrected = detect_sheet_layout(
        book,
        sheet,
        head_rows=corrections.head_rows,
        example_rows=corrections.example_rows,
        kind=corrections.kind,
        knows=knows,
    )
    return corrected if isinstance(corrected, Layout) else layout


def _detect_word_form(
    package: OfficePackage, sheet: str | None, corrections: _Corrections, knows: HeadingPredicate | None
) -> Layout | Document:
    """Detect a list or a count table in a Word document, or else the blanks of a form for one person."""
    document = _build_single_person_form(WordFile(package).fields)
    layouts = _detect_word_tables(package, document, sheet, corrections, knows)

    if layouts and (not sheet or sheet in layouts):
        first_table = next(iter(layouts))
        layout = layouts[sheet or first_table]
        doubts = layout.doubts
        if len(layouts) > 1 and not sheet:
            doubts = ("sheet", *doubts)
        names = tuple(layouts)
        title = layout.title or document.title
        return replace(layout, title=title, sheets=names, tables=names, doubts=doubts, extension="docx")
    if not document.blanks:
        raise BadWorkbookError("no-table")
    return document


def read_form(
    data: bytes,
    *,
    sheet: str | None = None,
    head_rows: tuple[int, int] | None = None,
    example_rows: Sequence[int] | None = None,
    kind: TableKind | None = None,
    knows: HeadingPredicate | None = None,
) -> Layout | Document:
    """Detect the table in an XLSX or DOCX file, or the blanks of a form for one person.

    Parameters
    ----------
    data
        An XLSX or DOCX file.
    sheet, head_rows, example_rows, kind
        Somebody's answers to `Layout.doubts`; each overrides what would be found.
    knows
        Says whether a bare heading is one that the caller can fill; it helps to find the heads.

    Raises
    ------
    BadWorkbookError
        If the file is of another kind, damaged or encrypted, holds macros, or has nothing to fill.

    """
    package = OfficePackage(data)
    if is_word_document(package):
        return _detect_word_form(package, sheet, _Corrections(head_rows, example_rows, kind), knows)

    book = Workbook(package)
    try:
        return detect_sheet_layout(book, sheet, head_rows=head_rows, example_rows=example_rows, kind=kind, knows=knows)
    except BadWorkbookError:
        raise
    except ValueError as error:  # a malformed range or width
        raise BadWorkbookError("not-xlsx") from error
