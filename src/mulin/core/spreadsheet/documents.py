"""Turning the tables of a Word or PDF file into a workbook, which an import then reads like any other."""

from __future__ import annotations

import io
import zipfile
from collections.abc import Iterator, Sequence
from typing import Any

import openpyxl
from django.utils.translation import gettext as _
from openpyxl.cell.cell import ILLEGAL_CHARACTERS_RE
from openpyxl.styles import Font

from mulin.core.records.attachments import BadFile
from mulin.core.spreadsheet import libreoffice
from mulin.core.spreadsheet.document_tables import Block, DocumentCell, DocumentTable
from mulin.core.spreadsheet.table import BadTable
from mulin.engines.workbook import Area, BadWorkbookError, package
from mulin.engines.workbook.package import OfficePackage
from mulin.engines.workbook.word import WordPassage
from mulin.engines.workbook.word_tables import list_word_blocks

_OLD_WORD_SIGNATURES = (package.COMPOUND_FILE, b"{\\rtf")
MOST_CELLS = 200_000


def convert_document_to_workbook(data: bytes) -> bytes:
    """Return the tables of a Word or PDF file as an XLSX file, and any other file as it is.

    Raises
    ------
    BadTable
        The document has no table that can be read. The message says why.
    """
    if data.startswith(b"%PDF"):
        from mulin.core.spreadsheet import pdf  # its library is slow to load

        return _build_workbook(pdf.read_pdf_blocks(data))

    is_old_word_file = data.startswith(_OLD_WORD_SIGNATURES) and package.detect_non_zip_format(data) == "doc"
    if is_old_word_file and libreoffice.find_libreoffice():
        try:
            data = libreoffice.convert_office_file(data, "doc", "docx")
        except BadFile as error:
            raise BadTable(str(error)) from error

    if not _is_word_file(data):
        return data
    return _build_workbook(list(_read_word_blocks(data)))


def _is_word_file(data: bytes) -> bool:
    if not data.startswith(b"PK"):
        return False
    try:
        with zipfile.ZipFile(io.BytesIO(data)) as archive:
            return "word/document.xml" in archive.namelist()
    except zipfile.BadZipFile, ValueError, NotImplementedError:
        return False


def _read_word_blocks(data: bytes) -> Iterator[Block]:
    try:
        blocks = list_word_blocks(OfficePackage(data, package.MOST_CELLS))
    except BadWorkbookError as error:
        if error.reason == "too-large":
            raise BadTable(_("文件中的表格过大。请向对方索取 Excel 文件，或拆分为多个文件。")) from error
        raise BadTable(_("该 Word 文件无法打开或含有宏，请另存为 .docx 后重新上传。")) from error

    for block in blocks:
        if isinstance(block, WordPassage):
            yield block.plain
            continue

        cells = []
        for area, cell in block.list_areas():
            passage = cell.passage
            cells.append(DocumentCell(*area, passage.plain, passage.is_struck_through))
        yield DocumentTable(cells)


def _build_workbook(blocks: Sequence[Block]) -> bytes:
    """Write tables of one width below one another, as a list that runs over pages; another width begins a sheet."""
    tables = [block for block in blocks if isinstance(block, DocumentTable)]
    if not tables:
        raise BadTable(_("文件中没有带框线的表格，图片形式的表格也无法读取。请向对方索取 Excel 文件。"))
    if sum(len(table.cells) for table in tables) > MOST_CELLS:
        raise BadTable(_("文件中的表格过大。请向对方索取 Excel 文件，或拆分为多个文件。"))

    book = openpyxl.Workbook()
    sheet = book.worksheets[0]
    sheet.title = "表1"
    width = tables[0].width
    last_row = 0
    pending_lines: list[str] = []  # the text since the last table; it is written above the next one, on its sheet

    for block in blocks:
        if isinstance(block, str):
            if block.strip():
                pending_lines.append(block)
            continue

        if block.width != width:
            sheet = book.create_sheet(f"表{len(book.worksheets) + 1}")
            width = block.width
            last_row = 0
        last_row = _write_table(sheet, DocumentTable.from_lines(pending_lines, width), last_row)
        last_row = _write_table(sheet, block, last_row)
        pending_lines = []
    _write_table(sheet, DocumentTable.from_lines(pending_lines, width), last_row)

    buffer = io.BytesIO()
    book.save(buffer)
    return buffer.getvalue()


def _write_table(sheet: Any, table: DocumentTable, last_row: int) -> int:
    """Write a table below a row, and return its own last row."""
    for cell in table.cells:
        text = ILLEGAL_CHARACTERS_RE.sub("", cell.text).strip()
        target = sheet.cell(last_row + cell.top, cell.left, text)
        target.data_type = "s"  # =王 is no formula
        if cell.is_struck_through:
            target.font = Font(strike=True)

    for cell in table.cells:
        if (cell.top, cell.left) != (cell.bottom, cell.right):
            sheet.merge_cells(str(Area(last_row + cell.top, cell.left, last_row + cell.bottom, cell.right)))
    return last_row + table.height
