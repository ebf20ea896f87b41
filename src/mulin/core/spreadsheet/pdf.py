"""Reading the ruled tables of a PDF that holds text."""

from __future__ import annotations

import io
import re
import time
from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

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
_DAMAGE_ERRORS = (
    PdfminerException,
    MalformedPDFException,
    PSException,
    LookupError,
    TypeError,
    ValueError,
    AttributeError,
)
Box = tuple[float, float, float, float]  # left, top, right, bottom
_PAGE_NUMBER = re.compile(r"[-—–\s第页共/，,\d]+|page.*", re.IGNORECASE)  # - 3 -, 第3页，共8页, Page 3
_UNMAPPED_GLYPH = re.compile(r"\(cid:\d+\)")  # how pdfminer writes a glyph that has no Unicode character


class _PlacedBlock(NamedTuple):
    top: float
    block: Block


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
    except _DAMAGE_ERRORS as error:
        if any(isinstance(cause, PDFEncryptionError) for cause in error.args):
            raise BadTable(_("该文件设有打开密码，请取消密码并另存后重新上传。")) from error
        raise BadTable(_("该 PDF 文件无法打开，可能已损坏，请重新获取。")) from error

    kept_blocks: list[Block] = []
    for block in blocks:
        if isinstance(block, DocumentTable):
            table = _join_row_cut_by_page(kept_blocks[-1], block) if kept_blocks else block
            kept_blocks.append(table)
        elif block not in kept_blocks and not _PAGE_NUMBER.fullmatch(block):  # a line of text, new and no page number
            kept_blocks.append(block)
    return kept_blocks


def _read_pages(pages: Sequence[Any]) -> Iterator[Block]:
    too_long_message = _("PDF 不能超过 %(n)s 页。请向对方索取 Excel 文件，或拆分为多个文件。") % {"n": MOST_PAGES}
    if len(pages) > MOST_PAGES:
        raise BadTable(too_long_message)

    deadline = time.monotonic() + TIME_LIMIT
    for page in pages:
        if time.monotonic() > deadline or len(page.edges) > MOST_LINES:
            raise BadTable(too_long_message)
        if _is_scan(page):
            message = _("该 PDF 的第 %(page)s 页是扫描件或照片，无法读取文字。请向对方索取 Excel 或 Word 文件。")
            raise BadTable(message % {"page": page.page_number})

        yield from _read_page(page)
        page.close()


def _is_scan(page: Any) -> bool:
    """Return whether a page is a picture of a document, so that it has no text that can be trusted."""
    largest_image_area = max((image["width"] * image["height"] for image in page.images), default=0)
    if largest_image_area and not page.chars:
        return True

    # A scanner may lay the text that it has guessed over its picture, but the table's lines stay part of the picture.
    # A page that has drawn lines (`edges`) is therefore taken to be a real table on a background image.
    is_mostly_image = 2 * largest_image_area > page.width * page.height
    return is_mostly_image and not page.edges


def _is_upright(pdf_object: dict[str, Any]) -> bool:
    """Return whether an object is anything but slanted text, which is a watermark or a seal."""
    if pdf_object["object_type"] != "char":
        return True
    slant = pdf_object["matrix"][1]  # `b` of the text matrix (a, b, c, d, e, f), which is 0 for level text
    return bool(abs(slant) < 0.01)


def _read_page(page: Any) -> list[Block]:
    upright_page = page.filter(_is_upright)
    tables = [table for table in upright_page.find_tables() if len(table.cells) > 1]
    placed_blocks = []
    for table in tables:
        _left, top, _right, _bottom = table.bbox
        placed_blocks.append(_PlacedBlock(top, _read_table(table.cells, upright_page.chars)))

    def is_text_outside_tables(pdf_object: dict[str, Any]) -> bool:
        return pdf_object["object_type"] == "char" and not any(_is_inside(pdf_object, table.bbox) for table in tables)

    text_lines = upright_page.filter(is_text_outside_tables).extract_text_lines()
    placed_blocks += [_PlacedBlock(line["top"], line["text"]) for line in text_lines]

    return [placed.block for placed in sorted(placed_blocks, key=lambda placed: placed.top)]


def _is_inside(character: dict[str, Any], box: Box) -> bool:
    left, top, right, bottom = box
    centre_x = (character["x0"] + character["x1"]) / 2
    centre_y = (character["top"] + character["bottom"]) / 2
    return bool(left <= centre_x < right and top <= centre_y < bottom)


def _read_table(boxes: Sequence[Box], characters: Sequence[dict[str, Any]]) -> DocumentTable:
    """Return the table whose cells have these boxes, with rows and columns counted from 1."""
    column_starts = sorted({left for left, _top, _right, _bottom in boxes})
    row_starts = sorted({top for _left, top, _right, _bottom in boxes})

    characters_by_row = defaultdict(list)
    for character in characters:
        centre_y = (character["top"] + character["bottom"]) / 2
        row_number = bisect_left(row_starts, centre_y)
        characters_by_row[row_number].append(character)

    cells = []
    for box in sorted(boxes, key=lambda box: (box[1], box[0])):  # by top, then left
        left, top, right, bottom = box
        first_row = bisect_right(row_starts, top)
        last_row = bisect_left(row_starts, bottom)  # a border belongs to the row above it
        first_column = bisect_right(column_starts, left)
        last_column = bisect_left(column_starts, right)

        row_characters = (character for row in range(first_row, last_row + 1) for character in characters_by_row[row])
        text = _read_cell_text([character for character in row_characters if _is_inside(character, box)], box)
        cells.append(DocumentCell(first_row, first_column, last_row, last_column, text))

    return DocumentTable(cells)


def _read_cell_text(characters: list[dict[str, Any]], box: Box) -> str:
    """Return a cell's text, without the line breaks that come from automatic wrapping.

    A PDF does not say which line breaks were typed. If the text fills the cell's width, they are taken to be wraps.
    """
    text = _UNMAPPED_GLYPH.sub("\ufffd", extract_text(characters)) if characters else ""
    if "\n" not in text:
        return text

    font_size = max(character["size"] for character in characters)
    text_width = max(character["x1"] for character in characters) - min(character["x0"] for character in characters)
    left, _top, right, _bottom = box
    # Wrapped text stops short of the borders by the cell's padding and by the character that did not fit. The width of
    # two characters is allowed for that; a Chinese character is as wide as the font size.
    is_full = text_width + 2 * font_size >= right - left
    # A number that does not fit moves to the next line whole, and leaves room behind.
    has_moved_number = re.search(r"\D\n\d", text) is not None
    return text.replace("\n", "") if is_full or has_moved_number else text


def _join_row_cut_by_page(previous_block: Block, table: DocumentTable) -> DocumentTable:
    """Append the part of a row that has run over to the next page to the last row of `previous_block`, in place.

    Return the next page's `table` with that part blanked. The blank row stays, so that no cell has to be renumbered.
    Unlike the coordinates of a `Box`, a `DocumentCell`'s `top` and `bottom` are row numbers and its `left` is a column
    number, all counted from 1.
    """
    if not isinstance(previous_block, DocumentTable) or previous_block.width != table.width:
        return table

    first_data_row = _find_first_data_row(table, previous_block)
    texts_by_column = {cell.left: cell.text for cell in table.cells if cell.top == first_data_row}

    # In a numbered list, a row without a number is the rest of the row before it.
    lacks_number = texts_by_column.get(1) == ""
    if not _ends_with_numbered_rows(previous_block) or not lacks_number:
        return table

    for index, cell in enumerate(previous_block.cells):
        if cell.bottom == previous_block.height:
            previous_block.cells[index] = cell._replace(text=cell.text + texts_by_column.get(cell.left, ""))
    return DocumentTable([cell._replace(text="") if cell.top == first_data_row else cell for cell in table.cells])


def _find_first_data_row(table: DocumentTable, previous_table: DocumentTable) -> int:
    """Return the number of a table's first row that does not just repeat the previous page's headings.

    The cells are in reading order, and an empty one never counts as a heading. If all cells are headings, return 1.
    """
    heading_texts = {cell.text for cell in previous_table.cells if cell.top == 1}
    for cell in table.cells:
        if not cell.text or cell.text not in heading_texts:
            return cell.top
    return 1


def _ends_with_numbered_rows(table: DocumentTable) -> bool:
    """Return whether a table's last two rows, apart from its heading row, begin with a number."""
    first_checked_row = max(table.height - 1, 2)
    first_column_texts = {cell.top: cell.text for cell in table.cells if cell.left == 1}
    return all(text.isdecimal() for row, text in first_column_texts.items() if row >= first_checked_row)
