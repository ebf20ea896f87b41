"""Reading a list from a spreadsheet file of any supported format; formulas are never evaluated."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence

from django.utils.translation import gettext as _

from mulin.core.exports.spreadsheets import HELD_SHEET
from mulin.core.gc_tuning import reduce_garbage_collection
from mulin.core.spreadsheet import data_rows, headings, sideways, text
from mulin.core.spreadsheet.cells import EMPTY
from mulin.core.spreadsheet.fields import get_known_headings
from mulin.core.spreadsheet.grid import MAX_COLUMNS, RawGrid, SheetSource, format_column_letters
from mulin.core.spreadsheet.shape import FileOutline, OutlineRow, RowRole, TableShape, describe_first_columns
from mulin.core.spreadsheet.table import BadTable, CellExtras, Sheet, SheetRow, TooManyRows, WhichSheet

MOST_BYTES = 10 * 1024 * 1024  # for an upload
ALL_BYTES = 64 * 1024 * 1024  # for the command
MAX_UNPACK_RATIO = 10  # times as large as its file may a workbook be inside
LONGEST_CELL = 2000
WEB_ROWS = 20_000
ALL_ROWS = 100_000
_MEANINGFUL_TITLE = re.compile(r"[万千亿：:（(]元|[亩㎡]|平方米|上次导入时的选择")  # such a title is read after all
EXTRA_ROWS_ALLOWED = 1000  # titles, notes and hidden rows that may stand beside the entries


@reduce_garbage_collection()
def read_spreadsheet(
    data: bytes,
    *,
    sheet: str = "",
    shape: TableShape | None = None,
    most_rows: int = WEB_ROWS,
    longest: int = LONGEST_CELL,
    most_bytes: int = MOST_BYTES,
    with_extras: bool = False,
) -> Sheet:
    """Read the list in a file: XLSX, XLS, CSV in any encoding, HTML and XML disguised as XLS, Word or PDF.

    Hidden sheets and rows are left out, and hidden columns are marked in `head`, so that they are read only when
    somebody chooses them. `told` says so, and names totals and notes. What is wrong with a cell is its `fault`, which
    matters only where its column is wanted. What the user's `shape` leaves open is detected.
    `with_extras`, the cells also have their formulas, colours and notes.

    Raises
    ------
    WhichSheet
        Several sheets hold a list and `sheet` names none.
    BadTable
        Empty, too large, no table at all, or without column heads. The message says what to do.
    """
    sheet_sources = _open_sheets(data, most_bytes)
    source, notices = _choose_sheet(sheet_sources, sheet)
    grid = _read_sheet_grid(source, most_rows + EXTRA_ROWS_ALLOWED)
    if not grid.lines:
        raise BadTable(_describe_empty_file(sheet_sources))

    shape = shape or TableShape()
    label_choices = _describe_label_columns(grid)
    if shape.label_column:
        grid = sideways.turn_grid(grid, shape.label_column)
        notices.append(sideways.describe_turning(shape.label_column))

    known_headings = get_known_headings()
    heading_start, heading_end = headings.find_heading_rows(grid, known_headings, shape)
    title_lines = grid.lines[:heading_start]
    heading_lines = grid.lines[heading_start:heading_end]

    body = data_rows.ListBody(grid, slice(heading_start, heading_end), known_headings, shape.roles)
    lines = body.entries
    sections = {line.number: _join_texts([line]) for line in body.list_skipped("part")}
    if len(lines) > most_rows or len(grid.lines) >= most_rows + EXTRA_ROWS_ALLOWED:
        raise TooManyRows(_("每次最多导入 %(most)s 行。请拆分为多个文件。") % {"most": most_rows})

    if not shape.label_column:
        notices += _describe_skipped_surroundings(grid, title_lines, heading_lines)

    roles = {line.number: RowRole.NOTE for line in title_lines} | {line.number: RowRole.HEAD for line in heading_lines}
    roles |= {line.number: data_rows.get_skipped_role(reason) for reason, line in body.skipped}
    outline = FileOutline(
        list_outline_rows(grid.lines, roles), shape, label_choices, is_turned=bool(shape.label_column)
    )

    # An unquoted comma gives a CSV row more cells than there are headings. This joins the surplus into the last named
    # column of `lines`. That is only a guess, about which the import asks the user, so `overflow` keeps that column's
    # original cells by line number.
    last_column, overflow = text.join_overflow_cells(grid, heading_lines, lines)
    hidden_columns = grid.hidden_columns
    used_columns = _find_used_columns(lines)
    groups = headings.find_merged_groups(grid, heading_lines)
    totals = body.list_skipped("total")
    if with_extras:
        notices += _describe_hidden_formulas(grid)
        lines = _add_extras(lines, grid.extras)
        totals = _add_extras(totals, grid.extras)
    del grid  # frees its memory before the rows are rebuilt

    column_names = headings.build_column_names(heading_lines, used_columns, hidden_columns)
    notices += _describe_hidden_columns(column_names, hidden_columns & used_columns)

    while column_names and not column_names[-1]:
        column_names.pop()

    return Sheet(
        head=tuple(column_names),
        lines=_normalize_row_widths(lines, len(column_names), longest),
        told=(*notices, *data_rows.describe_skipped_rows(body.skipped).values()),
        # Whether section titles such as 第三组 divide the list, as skipped rows ("part") or as sheet names.
        has_section_titles=bool(sections) or data_rows.is_section_title(source.name),
        totals=tuple(totals),
        title=_join_texts([*title_lines, *heading_lines[:-1]]),  # all text above the lowest row of headings
        name=source.name,
        notes=tuple(_join_texts([line]) for line in body.list_skipped("note", "part")),
        overflow=overflow,
        overflow_head=column_names[last_column] if overflow else "",
        written_head=tuple(headings.build_column_names(heading_lines, used=(), hidden=())),
        groups=groups,
        sections=sections,
        heading_line=heading_lines[0].number,
        outline=outline,
    )


def list_outline_rows(lines: Sequence[SheetRow], roles: Mapping[int, RowRole]) -> list[OutlineRow]:
    """List rows with their texts and roles, by default as data. The titles of a turned sheet are no row."""
    if len(lines) > WEB_ROWS + EXTRA_ROWS_ALLOWED:  # only the command reads so many, and it shows no outline
        return []
    return [
        OutlineRow(number, [cell.text for cell in cells], roles.get(number, RowRole.DATA))
        for number, cells in lines
        if number
    ]


def _describe_label_columns(grid: RawGrid) -> dict[int, list[str]]:
    first_lines = grid.lines[: headings.HEADING_SEARCH_ROWS]
    return describe_first_columns([cell.text for cell in line.cells] for line in first_lines)


def _add_extras(lines: Sequence[SheetRow], extras: Mapping[tuple[int, int], CellExtras]) -> list[SheetRow]:
    """Return rows whose cells have their extras; an empty cell may have a colour or a note."""
    cells_by_number = {line.number: list(line.cells) for line in lines}
    for (number, column), cell_extras in extras.items():
        cells = cells_by_number.get(number)
        if cells is not None and column < MAX_COLUMNS:
            cells += [EMPTY] * (column + 1 - len(cells))
            cells[column] = cells[column]._replace(extras=cell_extras)
    return [SheetRow(number, tuple(cells)) for number, cells in cells_by_number.items()]


def _describe_hidden_formulas(grid: RawGrid) -> list[str]:
    notice = _("这是旧格式（.xls）的文件，如有公式，只能读到算出的数。要保留公式，请另存为 .xlsx 后重新上传。")
    return [notice] if grid.hides_formulas else []


def _join_texts(lines: Sequence[SheetRow]) -> str:
    return " ".join(cell.text for line in lines for cell in line.cells if cell.text)


def _describe_skipped_surroundings(
    grid: RawGrid, title_lines: Sequence[SheetRow], heading_lines: Sequence[SheetRow]
) -> list[str]:
    """Return the notices about titles above the headings and about content far to the right of the list."""
    notices = []
    title_cells = (cell for line in title_lines for cell in line.cells)
    if title_lines and not any(_MEANINGFUL_TITLE.search(cell.text) for cell in title_cells):
        notices.append(_("列名位于第 %(line)s 行，已跳过上方的标题。") % {"line": heading_lines[0].number})

    if grid.first_too_wide_row:
        notices.append(
            _("第 %(line)s 行在 %(letter)s 列右侧还有内容，超出了读取范围，这部分内容已跳过。")
            % {"line": grid.first_too_wide_row, "letter": format_column_letters(MAX_COLUMNS - 1)}
        )
    return notices


def _describe_hidden_columns(column_names: Sequence[str], hidden_columns: Collection[int]) -> list[str]:
    """Return the notice that names the hidden columns, or no notice if there are none."""
    if not hidden_columns:
        return []
    hidden_names = [f"“{column_names[column]}”" for column in sorted(hidden_columns)]
    message = _("以下隐藏列默认不导入：%(names)s。如需导入，请取消隐藏后重新上传，或手动指定对应的列。")
    return [message % {"names": "、".join(hidden_names)}]


def list_importable_sheets(data: bytes, *, most_bytes: int = MOST_BYTES) -> tuple[str, ...]:
    """List the names of the sheets that hold a list, in the form that `read_spreadsheet` accepts.

    Raises
    ------
    BadTable
        The file cannot be read.
    """
    try:
        source, _notices = _choose_sheet(_open_sheets(data, most_bytes), name="")
    except WhichSheet as error:
        return error.names
    return (source.name,)


def read_all_sheets(data: bytes, *, most_bytes: int = MOST_BYTES) -> Iterator[tuple[str, list[SheetRow]]]:
    """Yield the name and the rows of every sheet in a file as they stand, hidden ones included.

    Raises
    ------
    BadTable
        The file cannot be read.
    """
    for source in _open_sheets(data, most_bytes):
        yield source.name, _read_sheet_grid(source, ALL_ROWS + EXTRA_ROWS_ALLOWED).lines


def read_first_rows(data: bytes, *, sheet: str, most_rows: int, most_bytes: int = MOST_BYTES) -> RawGrid:
    """Return the first rows of one sheet as they stand, hidden ones included.

    Raises
    ------
    BadTable
        The file cannot be read.
    """
    source, _notices = _choose_sheet(_open_sheets(data, most_bytes), sheet)
    return _read_sheet_grid(source, most_rows)


def read_unheaded_sheet(data: bytes, *, sheet: str, most_rows: int, shape: TableShape) -> Sheet:
    """Return all rows of one sheet with their cells' extras, as a sheet without headings.

    Raises
    ------
    BadTable
        The file cannot be read.
    """
    grid = read_first_rows(data, sheet=sheet, most_rows=most_rows)
    label_choices = _describe_label_columns(grid)
    if shape.label_column:
        grid = sideways.turn_grid(grid, shape.label_column)

    outline = FileOutline(list_outline_rows(grid.lines, {}), shape, label_choices, is_turned=bool(shape.label_column))
    lines = tuple(_add_extras(grid.lines, grid.extras))
    return Sheet((), lines, told=tuple(_describe_hidden_formulas(grid)), outline=outline)


def read_held_text(data: bytes) -> str:
    """Return what one of Mulin's own workbooks says that it held when it was exported, or "" for any other file."""
    sources = [source for source in _open_all_sheets(data, MOST_BYTES) if source.name == HELD_SHEET]
    return "".join(line.cells[0].text for source in sources for line in _read_sheet_grid(source, WEB_ROWS).lines)


def convert_to_spreadsheet(data: bytes, *, most_bytes: int = MOST_BYTES) -> bytes:
    """Return a Word or PDF file's tables as a workbook, and a spreadsheet as it is.

    Every reading does this by itself. As it is slow, whoever reads a file several times converts it first.

    Raises
    ------
    BadTable
        The file is empty or too large, or a document without a table that can be read.
    """
    from mulin.core.spreadsheet import documents  # its libraries are slow to load

    if len(data) > most_bytes:
        raise BadTable(_("文件不能超过 %(most)s MB，请拆分为多个文件。") % {"most": most_bytes // 1024 // 1024})
    if not data.strip():
        raise BadTable(_("文件为空。"))
    return documents.convert_document_to_workbook(data)


def _open_sheets(data: bytes, most_bytes: int) -> list[SheetSource]:
    return [source for source in _open_all_sheets(data, most_bytes) if source.name != HELD_SHEET]


def _open_all_sheets(data: bytes, most_bytes: int) -> list[SheetSource]:
    from mulin.core.spreadsheet import file_formats  # its libraries are slow to load

    table = convert_to_spreadsheet(data, most_bytes=most_bytes)
    return file_formats.open_spreadsheet(table, MAX_UNPACK_RATIO * most_bytes)


def _read_sheet_grid(source: SheetSource, max_rows: int) -> RawGrid:
    from mulin.core.spreadsheet import file_formats  # its libraries are slow to load

    try:
        return source.grid(max_rows)
    except BadTable:
        raise
    except file_formats.CORRUPT_FILE_ERRORS as error:
        raise BadTable(file_formats.get_damaged_file_message()) from error


def _choose_sheet(sources: Sequence[SheetSource], name: str) -> tuple[SheetSource, list[str]]:
    """Return the sheet to read, and notes about the sheets that are not read."""
    visible_sources = [source for source in sources if not source.hidden]
    if name:
        chosen_source = next((source for source in visible_sources if source.name == name), None)
        if chosen_source is None:
            visible_names = "、".join(source.name for source in visible_sources)
            raise BadTable(
                _("未找到工作表“%(name)s”。文件中的工作表有：%(there)s") % {"name": name, "there": visible_names}
            )
        return chosen_source, []

    if len(sources) == 1:
        return sources[0], []

    previews = [(source, _read_sheet_grid(source, headings.HEADING_SEARCH_ROWS)) for source in visible_sources]
    previews = [(source, grid) for source, grid in previews if grid.lines]
    if not previews:
        raise BadTable(_describe_empty_file(sources))

    candidates = [source for source, grid in previews if _looks_like_list(grid, get_known_headings())]
    if not candidates:
        candidates = [source for source, _grid in previews]

    names = tuple(source.name for source in candidates)
    if len(candidates) > 1:
        raise WhichSheet(
            _("该文件有 %(count)s 个工作表含名单：%(names)s。请指定其中一个。")
            % {"count": len(names), "names": "、".join(names)},
            names,
        )

    [chosen_source] = candidates
    other_names = "、".join(f"“{source.name}”" for source in sources if source is not chosen_source)
    notice = _("已读取工作表“%(name)s”，未读取%(others)s。") % {"name": chosen_source.name, "others": other_names}
    return chosen_source, [notice]


def _looks_like_list(grid: RawGrid, known_headings: Collection[str]) -> bool:
    """Return whether a sheet has known column headings with data below them."""
    heading_counts = [headings.count_known_headings(line, known_headings) for line in grid.lines]
    best_count = max(heading_counts)
    has_rows_below = heading_counts.index(best_count) + 1 < len(heading_counts)
    return best_count > 1 and has_rows_below


def _describe_empty_file(sources: Sequence[SheetSource]) -> str:
    for source in sources:
        if source.hidden and _read_sheet_grid(source, max_rows=1).lines:
            message = _("可见的工作表均为空，内容位于隐藏的工作表“%(name)s”中。请取消隐藏，保存后重新上传。")
            return message % {"name": source.name}
    return _("文件内容为空。")


def _find_used_columns(lines: Sequence[SheetRow]) -> set[int]:
    """Return the columns in which any data row has a value."""
    width = max((len(line.cells) for line in lines), default=0)
    return {
        column for column in range(width) if any(column < len(cells) and cells[column].text for _row, cells in lines)
    }


def _normalize_row_widths(lines: list[SheetRow], width: int, max_length: int) -> tuple[SheetRow, ...]:
    """Pad or cut the rows to the number of columns, and flag cells that are too long."""
    for index, line in enumerate(lines):
        cells = line.cells
        if len(cells) != width:
            padding = (EMPTY,) * (width - len(cells))  # none for a row that is too wide
            cells = (*cells, *padding)[:width]
        if any(len(cell.text) > max_length for cell in cells):
            fault = _("不能超过 %(most)s 个字。") % {"most": max_length}
            cells = tuple(cell._replace(fault=fault) if len(cell.text) > max_length else cell for cell in cells)
        if cells is not line.cells:
            lines[index] = SheetRow(line.number, cells)

    return tuple(lines)
