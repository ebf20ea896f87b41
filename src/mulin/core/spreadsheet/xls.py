"""Reading of Excel 97-2003 workbooks (.xls, .et), which older Office and WPS versions still write."""

from __future__ import annotations

import io
from functools import partial

import xlrd
from django.utils.translation import gettext as _
from openpyxl.utils.datetime import MAC_EPOCH, WINDOWS_EPOCH

from mulin.core.spreadsheet import cells, looks
from mulin.core.spreadsheet.grid import RawGrid, SheetSource
from mulin.core.spreadsheet.table import NO_EXTRAS, BadTable, CellExtras, SheetCell
from mulin.engines.workbook import Area

_MOST_CELLS = 10_000_000  # of all sheets


def open_xls_workbook(data: bytes) -> list[SheetSource]:
    """Return the sheets of an Excel 97-2003 workbook, in order.

    Raises
    ------
    BadTable
        It has a password, or is broken.
    """
    try:
        book = xlrd.open_workbook(
            file_contents=data, formatting_info=True, on_demand=True, ragged_rows=True, logfile=io.StringIO()
        )
    except xlrd.XLRDError as error:
        if "encrypted" in str(error):
            raise BadTable(get_password_protected_message()) from error
        raise

    sheets = []
    cell_count = 0
    for sheet in map(book.sheet_by_index, range(book.nsheets)):
        sheets.append(sheet)
        # xlrd keeps every cell up to a row's last formatted one, and a row itself costs as much as twenty.
        cell_count += sum(20 + sheet.row_len(row) for row in range(sheet.nrows))
        if cell_count > _MOST_CELLS:
            message = _("工作表超过 %(most)s 个单元格。请删除不需要的行、列和合并单元格，或拆分为多个文件。")
            raise BadTable(message % {"most": _MOST_CELLS})

    return [SheetSource(sheet.name, sheet.visibility != 0, partial(_read_xls_grid, book, sheet)) for sheet in sheets]


def get_password_protected_message() -> str:
    """Return the message that tells the user how to remove a workbook's password."""
    return _(
        "该文件设有打开密码，无法读取。请用 Excel 或 WPS 打开，"
        "在“文件”的“信息”（WPS 为“文档加密”）中取消密码，保存后重新上传。"
    )


def _read_xls_grid(book: xlrd.Book, sheet: xlrd.sheet.Sheet, max_rows: int) -> RawGrid:
    # xlrd counts from 0 and excludes the ends; an area includes them and counts its rows from 1.
    grid = RawGrid(merged=[Area(top + 1, left, bottom, right - 1) for top, bottom, left, right in sheet.merged_cells])
    grid.hidden_columns = {column for column, layout in sheet.colinfo_map.items() if layout.hidden or not layout.width}
    grid.hides_formulas = True
    extras_by_style = [_read_style_extras(book, style) for style in book.xf_list]

    for index in range(sheet.nrows):
        if set(sheet.row_types(index)) <= {xlrd.XL_CELL_EMPTY, xlrd.XL_CELL_BLANK}:
            continue

        row = {column: _read_xls_cell(book, sheet, index, column) for column in range(sheet.row_len(index))}
        for column in row:
            if (extras := extras_by_style[sheet.cell_xf_index(index, column)]) != NO_EXTRAS:
                grid.extras[index + 1, column] = extras
        grid.add_row(index + 1, row, hidden=index in sheet.rowinfo_map and bool(sheet.rowinfo_map[index].hidden))
        if len(grid.lines) >= max_rows:
            break

    for (index, column), note in sheet.cell_note_map.items():
        grid.add_note(index + 1, column, note.text.removeprefix(f"{note.author}:"))
    return grid


def _read_number_format(book: xlrd.Book, style: xlrd.formatting.XF) -> str:
    own_format = book.format_map[style.format_key].format_str if style.format_key in book.format_map else ""
    if own_format in {None, "General"}:  # xlrd has no text for Chinese formats
        own_format = ""
    return cells.resolve_number_format(style.format_key, own_format)


def _read_style_extras(book: xlrd.Book, style: xlrd.formatting.XF) -> CellExtras:
    fill = book.colour_map.get(style.background.pattern_colour_index) if style.background.fill_pattern else None
    fonts = book.font_list[style.font_index : style.font_index + 1]  # an unused style may name a font that is not there
    ink = book.colour_map.get(fonts[0].colour_index) if fonts else None
    return looks.build_style_extras(_read_number_format(book, style), fill, ink)


def _read_xls_cell(book: xlrd.Book, sheet: xlrd.sheet.Sheet, row: int, column: int) -> SheetCell:
    cell = _convert_xls_value(book, sheet, row, column)
    style = book.xf_list[sheet.cell_xf_index(row, column)]
    font = book.font_list[style.font_index]
    return cells.flag_struck_through(cell) if font.struck_out else cell


def _convert_xls_value(book: xlrd.Book, sheet: xlrd.sheet.Sheet, row: int, column: int) -> SheetCell:
    kind = sheet.cell_type(row, column)
    value = sheet.cell_value(row, column)
    if kind == xlrd.XL_CELL_TEXT:
        return cells.build_text_cell(value)

    if kind in {xlrd.XL_CELL_NUMBER, xlrd.XL_CELL_DATE}:
        number_format = _read_number_format(book, book.xf_list[sheet.cell_xf_index(row, column)])
        epoch = MAC_EPOCH if book.datemode else WINDOWS_EPOCH
        return cells.build_number_cell(value, number_format, epoch)

    if kind == xlrd.XL_CELL_BOOLEAN:
        return cells.build_boolean_cell(bool(value))
    if kind == xlrd.XL_CELL_ERROR:
        return cells.build_error_cell(xlrd.error_text_from_code.get(value, "#N/A"))

    return cells.EMPTY
