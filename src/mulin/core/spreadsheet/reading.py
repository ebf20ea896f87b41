"""Reading a list from a spreadsheet file of any supported format; formulas are never evaluated."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence

from django.utils.translation import gettext as _

from mulin.core.gc_tuning import reduce_garbage_collection
from mulin.core.spreadsheet import data_rows, headings, text
from mulin.core.spreadsheet.cells import EMPTY
from mulin.core.spreadsheet.fields import get_known_headings
from mulin.core.spreadsheet.grid import MAX_COLUMNS, RawGrid, SheetSource, format_column_letters
from mulin.core.spreadsheet.table import BadTable, Sheet, SheetRow, WhichSheet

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
    most_rows: int = WEB_ROWS,
    longest: int = LONGEST_CELL,
    most_bytes: int = MOST_BYTES,
) -> Sheet:
    """Read the list in a file: XLSX, XLS, CSV in any encoding, HTML and XML disguised as XLS, Word or PDF.

    Hidden sheets and rows are left out, and hidden columns are marked in `head`, so that they are read only when
    somebody chooses them. `told` says so, and names totals and notes. What is wrong with a cell is its `fault`, which
    matters only where its column is wanted.

    Raises
    ------
    WhichSheet
        Several sheets hold a list and `sheet` names none.
    BadTable
        Empty, too large, no table at all, or without column heads. The message says what to do.
    """
    found = _open_sheets(data, most_bytes)
    part, told = _choose_sheet(found, sheet)
    grid = _read_sheet_grid(part, most_rows + EXTRA_ROWS_ALLOWED)
    if not grid.lines:
        raise BadTable(_describe_empty_file(found))
    known = get_known_headings()
    top, below = headings.find_heading_rows(grid, known)
    above = grid.lines[:below]
    lines, left_out, totals, notes = data_rows.extract_data_rows(grid, slice(top, below), known)
    if len(lines) > most_rows or len(grid.lines) >= most_rows + EXTRA_ROWS_ALLOWED:
        raise BadTable(
            _("每次最多导入 %(most)s 行。请拆分为多个文件，或请管理员通过命令行导入。") % {"most": most_rows}
        )
    if top and not any(_MEANINGFUL_TITLE.search(cell.text) for line in above[:top] for cell in line.cells):
        told.append(_("列名位于第 %(line)s 行，已跳过上方的标题。") % {"line": above[top].number})
    if grid.far:
        told.append(
            _("第 %(line)s 行在 %(letter)s 列右侧还有内容，因距名单过远已跳过。")
            % {"line": grid.far, "letter": format_column_letters(MAX_COLUMNS - 1)}
        )
    last, overflow = text.join_overflow_cells(grid, above[top:], lines)
    hidden = grid.hidden_columns
    used = _find_used_columns(lines)
    del grid
    names = headings.build_column_names(above[top:], used, hidden)
    if unseen := [f"“{names[column]}”" for column in sorted(hidden & used)]:
        said = _("以下隐藏列默认不导入：%(names)s。如需导入，请取消隐藏后重新上传，或手动指定对应的列。")
        told.append(said % {"names": "、".join(unseen)})
    while names and not names[-1]:
        names.pop()
    return Sheet(
        tuple(names),
        _normalize_row_widths(lines, len(names), longest),
        (*told, *left_out.values()),
        "part" in left_out or data_rows.is_section_title(part.name),
        tuple(totals),
        title=" ".join(cell.text for line in above[:-1] for cell in line.cells if cell.text),
        name=part.name,
        notes=tuple(notes),
        overflow=overflow,
        overflow_head=names[last] if overflow else "",
    )


def list_importable_sheets(data: bytes, *, most_bytes: int = MOST_BYTES) -> tuple[str, ...]:
    """List the names of the sheets that hold a list, in the form that `read_spreadsheet` accepts.

    Raises
    ------
    BadTable
        The file cannot be read.
    """
    try:
        return (_choose_sheet(_open_sheets(data, most_bytes), "")[0].name,)
    except WhichSheet as several:
        return several.names


def extract_all_cell_texts(data: bytes, *, most_bytes: int = MOST_BYTES) -> Iterator[str]:
    """Yield every text in a file, hidden ones included, to find out whether it names a person.

    Raises
    ------
    BadTable
        The file cannot be read.
    """
    for _name, lines in read_all_sheets(data, most_bytes=most_bytes):
        for line in lines:
            yield from (cell.text for cell in line.cells if cell.text)


def read_all_sheets(data: bytes, *, most_bytes: int = MOST_BYTES) -> Iterator[tuple[str, list[SheetRow]]]:
    """Yield the name and the rows of every sheet in a file as they stand, hidden ones included.

    Raises
    ------
    BadTable
        The file cannot be read.
    """
    for part in _open_sheets(data, most_bytes):
        yield part.name, _read_sheet_grid(part, ALL_ROWS + EXTRA_ROWS_ALLOWED).lines


def convert_to_spreadsheet(data: bytes, *, most_bytes: int = MOST_BYTES) -> bytes:
    """Return a Word or PDF file's tables as a workbook, and a spreadsheet as it is.

    Every reading does this by itself. As it is slow, whoever reads a file several times converts it first.

    Raises
    ------
    BadTable
        The file is empty or too large, or a document without a table that can be read.
    """
    from mulin.core.spreadsheet import documents  # noqa: PLC0415 - its libraries are slow to load

    if len(data) > most_bytes:
        raise BadTable(_("文件不能超过 %(most)s MB，请拆分为多个文件。") % {"most": most_bytes // 1024 // 1024})
    if not data.strip():
        raise BadTable(_("文件为空。"))
    return documents.convert_document_to_workbook(data)


def _open_sheets(data: bytes, most_bytes: int) -> list[SheetSource]:
    from mulin.core.spreadsheet import file_formats  # noqa: PLC0415 - its libraries are slow to load

    table = convert_to_spreadsheet(data, most_bytes=most_bytes)
    return file_formats.open_spreadsheet(table, MAX_UNPACK_RATIO * most_bytes)


def _read_sheet_grid(part: SheetSource, most: int) -> RawGrid:
    from mulin.core.spreadsheet import file_formats  # noqa: PLC0415 - its libraries are slow to load

    try:
        return part.grid(most)
    except BadTable:
        raise
    except file_formats.CORRUPT_FILE_ERRORS as error:
        raise BadTable(file_formats.get_damaged_file_message()) from error


def _choose_sheet(parts: Sequence[SheetSource], name: str) -> tuple[SheetSource, list[str]]:
    """Return the sheet to read, and notes about the sheets that are not read."""
    visible = [part for part in parts if not part.hidden]
    if name:
        chosen = next((part for part in visible if part.name == name), None)
        if chosen is None:
            there = "、".join(part.name for part in visible)
            raise BadTable(_("未找到工作表“%(name)s”。文件中的工作表有：%(there)s") % {"name": name, "there": there})
        return chosen, []
    if len(parts) == 1:
        return parts[0], []
    begun = [(part, _read_sheet_grid(part, headings.HEADING_SEARCH_ROWS)) for part in visible]
    begun = [(part, grid) for part, grid in begun if grid.lines]
    if not begun:
        raise BadTable(_describe_empty_file(parts))
    lists = [part for part, grid in begun if _looks_like_list(grid, get_known_headings())] or [
        part for part, _grid in begun
    ]
    names = tuple(part.name for part in lists)
    if len(lists) > 1:
        raise WhichSheet(
            _("该文件有 %(count)s 个工作表含名单：%(names)s。请指定其中一个。")
            % {"count": len(names), "names": "、".join(names)},
            names,
        )
    others = "、".join(f"“{part.name}”" for part in parts if part is not lists[0])
    return lists[0], [_("已读取工作表“%(name)s”，未读取%(others)s。") % {"name": names[0], "others": others}]


def _looks_like_list(grid: RawGrid, known: Collection[str]) -> bool:
    """Return whether a sheet has known column headings with data below them."""
    found = [headings.count_known_headings(line, known) for line in grid.lines]
    return max(found) > 1 and found.index(max(found)) + 1 < len(found)


def _describe_empty_file(parts: Sequence[SheetSource]) -> str:
    for part in parts:
        if part.hidden and _read_sheet_grid(part, 1).lines:
            said = _("可见的工作表均为空，内容位于隐藏的工作表“%(name)s”中。请取消隐藏，保存后重新上传。")
            return said % {"name": part.name}
    return _("文件内容为空。")


def _find_used_columns(lines: Sequence[SheetRow]) -> set[int]:
    """Return the columns in which any data row has a value."""
    width = max((len(line.cells) for line in lines), default=0)
    empty = set(range(width))
    for line in lines:
        if not empty:
            break
        empty -= {column for column in empty if column < len(line.cells) and line.cells[column].text}
    return set(range(width)) - empty


def _normalize_row_widths(lines: list[SheetRow], width: int, longest: int) -> tuple[SheetRow, ...]:
    """Pad or cut the rows to the number of columns, and flag cells that are too long."""
    for index, line in enumerate(lines):
        row = line.cells
        if len(row) != width:
            row = (*row, *[EMPTY] * (width - len(row)))[:width]
        if any(len(cell.text) > longest for cell in row):
            said = _("不能超过 %(most)s 个字。") % {"most": longest}
            row = tuple(cell._replace(fault=said) if len(cell.text) > longest else cell for cell in row)
        if row is not line.cells:
            lines[index] = SheetRow(line.number, row)
    return tuple(lines)
