"""Reading the ruled tables of a PDF that holds text."""

from __future__ import annotations

import io
import re
import time
from bisect import bisect_left
from collections import defaultdict
from collections.abc import Iterator, Sequence
from typing import Any

import pdfplumber
from django.utils.translation import gettext as _
from pdfminer.pdfdocument import PDFEncryptionError
from pdfminer.psexceptions import PSException
from pdfplumber.utils.exceptions import MalformedPDFException, PdfminerException
from pdfplumber.utils.text import extract_text

from mulin.core.spreadsheet.document_tables import Block, DocumentCell, DocumentTable
from mulin.core.spreadsheet.table import BadTable

MOST_PAGES = 100
TIME_LIMIT = 30  # seconds
MOST_LINES = 20_000  # on a page; finding cells takes the square of their number
_DAMAGE = (PdfminerException, MalformedPDFException, PSException, LookupError, TypeError, ValueError, AttributeError)
Box = tuple[float, float, float, float]  # left, top, right, bottom
_PAGE_NUMBER = re.compile(r"[-—–\s第页共/，,\d]+|page.*", re.IGNORECASE)
_UNMAPPED_GLYPH = re.compile(r"\(cid:\d+\)")


def read_pdf_blocks(data: bytes) -> list[Block]:
    """Return a PDF's tables and the lines of text around them, without page numbers and repeated titles.

    Raises
    ------
    BadTable
        It is a scan, has a password, is damaged or is too long.
    """
    try:
        with pdfplumber.open(io.BytesIO(data)) as document:
            blocks = list(_read_pages(document.pages))
    except BadTable:
        raise
    except _DAMAGE as error:
        if any(isinstance(cause, PDFEncryptionError) for cause in error.args):
            raise BadTable(_("该文件设有打开密码，请取消密码并另存后重新上传。")) from error
        raise BadTable(_("该 PDF 文件无法打开，可能已损坏，请重新获取。")) from error

    kept: list[Block] = []
    for block in blocks:
        if isinstance(block, DocumentTable):
            kept.append(_join_row_cut_by_page(kept[-1], block) if kept else block)
        elif block not in kept and not _PAGE_NUMBER.fullmatch(block):
            kept.append(block)
    return kept


def _read_pages(pages: Sequence[Any]) -> Iterator[Block]:
    too_long = _("PDF 不能超过 %(n)s 页。请向对方索取 Excel 文件，或拆分为多个文件。") % {"n": MOST_PAGES}
    if len(pages) > MOST_PAGES:
        raise BadTable(too_long)

    deadline = time.monotonic() + TIME_LIMIT
    for page in pages:
        if time.monotonic() > deadline or len(page.edges) > MOST_LINES:
            raise BadTable(too_long)
        if _is_scan(page):
            message = _("该 PDF 的第 %(page)s 页是扫描件或照片，无法读取文字。请向对方索取 Excel 或 Word 文件。")
            raise BadTable(message % {"page": page.page_number})

        yield from _read_page(page)
        page.close()


def _is_scan(page: Any) -> bool:
    """Return whether a page is a picture; text that a scanner laid over it is a guess, and is not trusted."""
    largest = max((image["width"] * image["height"] for image in page.images), default=0)
    return bool(largest and not page.chars) or (2 * largest > page.width * page.height and not page.edges)


def _read_page(page: Any) -> list[Block]:
    # A slanted text is a watermark or a seal.
    level = page.filter(lambda item: item["object_type"] != "char" or abs(item["matrix"][1]) < 0.01)
    tables = [table for table in level.find_tables() if len(table.cells) > 1]
    placed: list[tuple[float, Block]] = [(table.bbox[1], _read_table(table.cells, level.chars)) for table in tables]

    outside = level.filter(
        lambda item: item["object_type"] == "char" and not any(_is_inside(item, table.bbox) for table in tables)
    )
    placed += [(line["top"], line["text"]) for line in outside.extract_text_lines()]
    return [block for _top, block in sorted(placed, key=lambda pair: pair[0])]


def _is_inside(character: dict[str, Any], box: Box) -> bool:
    left, top, right, bottom = box
    across = (character["x0"] + character["x1"]) / 2
    down = (character["top"] + character["bottom"]) / 2
    return bool(left <= across < right and top <= down < bottom)


def _read_table(boxes: Sequence[Box], characters: Sequence[dict[str, Any]]) -> DocumentTable:
    lefts = sorted({box[0] for box in boxes})
    tops = sorted({box[1] for box in boxes})
    characters_by_row = defaultdict(list)
    for character in characters:
        characters_by_row[bisect_left(tops, (character["top"] + character["bottom"]) / 2)].append(character)

    cells = []
    for box in sorted(boxes, key=lambda box: (box[1], box[0])):
        top = bisect_left(tops, box[1]) + 1
        bottom = bisect_left(tops, box[3])
        near = (character for row in range(top, bottom + 1) for character in characters_by_row[row])
        text = _read_cell_text([character for character in near if _is_inside(character, box)], box)
        cells.append(DocumentCell(top, bisect_left(lefts, box[0]) + 1, bottom, bisect_left(lefts, box[2]), text))
    return DocumentTable(cells)


def _read_cell_text(characters: list[dict[str, Any]], box: Box) -> str:
    """Return a cell's text; a line break stays only if the cell was not too narrow for it."""
    text = _UNMAPPED_GLYPH.sub("\ufffd", extract_text(characters)) if characters else ""
    if "\n" not in text:
        return text

    size = max(character["size"] for character in characters)
    used = max(character["x1"] for character in characters) - min(character["x0"] for character in characters)
    is_full = used + 2 * size >= box[2] - box[0]
    # A number that does not fit moves to the next line whole, and leaves room behind.
    has_moved_number = re.search(r"\D\n\d", text) is not None
    return text.replace("\n", "") if is_full or has_moved_number else text


def _join_row_cut_by_page(before: Block, table: DocumentTable) -> DocumentTable:
    """Add to the last row of a page what has run over to the next; return the next page's table without that."""
    if not isinstance(before, DocumentTable) or before.width != table.width:
        return table

    first_texts = {cell.top: cell.text for cell in before.cells if cell.left == 1}
    heads = {cell.text for cell in before.cells if cell.top == 1}
    row = next((cell.top for cell in table.cells if cell.text not in heads or not cell.text), 1)
    rest = {cell.left: cell.text for cell in table.cells if cell.top == row}
    is_numbered = all(text.isdecimal() for top, text in first_texts.items() if top > before.height - 2 and top > 1)
    if not is_numbered or rest.get(1) != "":
        return table

    for index, cell in enumerate(before.cells):
        if cell.bottom == before.height:
            before.cells[index] = cell._replace(text=cell.text + rest.get(cell.left, ""))
    return DocumentTable([cell._replace(text="") if cell.top == row else cell for cell in table.cells])
