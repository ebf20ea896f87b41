"""Word documents on the page of official papers, which WPS and Word both open.

That page is GB/T 9704-2012: A4, 16 pt 仿宋 in 22 lines, a title of 22 pt in 小标宋, numbered headings in 黑体, page
numbers of 14 pt outside.
"""

from __future__ import annotations

import io
from collections.abc import Sequence
from datetime import UTC, datetime
from typing import NamedTuple

import docx
from docx.document import Document
from docx.enum.style import WD_STYLE_TYPE
from docx.enum.text import WD_ALIGN_PARAGRAPH, WD_LINE_SPACING
from docx.opc.constants import RELATIONSHIP_TYPE
from docx.oxml import OxmlElement
from docx.oxml.ns import qn
from docx.shared import Mm, Pt, RGBColor
from docx.table import Table, _Row
from docx.text.paragraph import Paragraph
from docx.text.run import Run

from mulin.engines.workbook.copies import NOT_XML

# WPS and Word both come with these
BODY = "仿宋"
HEADS = "黑体"
LATIN = "Times New Roman"
TITLE_FONT = "方正小标宋简体"  # government offices have it; elsewhere a Song face stands in
DOCX_CONTENT_TYPE = "application/vnd.openxmlformats-officedocument.wordprocessingml.document"
TEXT_WIDTH = 156  # mm of text
SIZES = {"Normal": (BODY, 16), "Title": (TITLE_FONT, 22), "Heading 1": (HEADS, 16), "Footer": ("宋体", 14)}
LINE_SPACING = Pt(28.9)  # 22 lines fill the 225 mm of text
IN_TABLES = "Table Text"
SMALL = "Table Text Small"
INDENT = Pt(32)  # two characters
CENTER = WD_ALIGN_PARAGRAPH.CENTER
_MOST_COLUMNS_IN_NORMAL_SIZE = 5
_LONGEST_FIGURE = 7  # characters


class DocxCell(NamedTuple):
    """A table cell's text, its link and the small text below it."""

    text: str
    link: str = ""
    below: str = ""


def _set_up_page_and_styles(document: Document) -> None:
    """Set the document's page size and styles, and number its pages."""
    section = document.sections[0]
    section.page_width = Mm(210)
    section.page_height = Mm(297)
    section.top_margin = Mm(37)
    section.bottom_margin = Mm(35)
    section.left_margin = Mm(28)
    section.right_margin = Mm(26)

    _add_table_text_styles(document)
    _set_style_fonts(document)
    _set_paragraph_formats(document)

    for language in document.styles.element.iter(qn("w:lang")):
        language.set(qn("w:eastAsia"), "zh-CN")  # else every character is marked as a mistake

    document.settings.odd_and_even_pages_header_footer = True
    _add_page_number(section.footer.paragraphs[0], WD_ALIGN_PARAGRAPH.RIGHT)
    _add_page_number(section.even_page_footer.paragraphs[0], WD_ALIGN_PARAGRAPH.LEFT)


def _add_table_text_styles(document: Document) -> None:
    styles = document.styles
    for name, points in ((IN_TABLES, 12), (SMALL, 10.5)):
        styles.add_style(name, WD_STYLE_TYPE.PARAGRAPH).base_style = styles["Normal"]
        styles[name].paragraph_format.line_spacing_rule = WD_LINE_SPACING.SINGLE
        styles[name].font.size = Pt(points)


def _set_style_fonts(document: Document) -> None:
    for name, (chinese_font, points) in SIZES.items():
        style = document.styles[name]
        style.font.name = LATIN
        style.font.size = Pt(points)
        style.font.bold = False
        style.font.color.rgb = RGBColor(0, 0, 0)
        fonts = style.element.get_or_add_rPr().get_or_add_rFonts()
        for attribute in ("asciiTheme", "hAnsiTheme", "eastAsiaTheme", "cstheme"):
            fonts.attrib.pop(qn(f"w:{attribute}"), None)  # a theme's font would win over the one that is named

        fonts.set(qn("w:eastAsia"), chinese_font)


def _set_paragraph_formats(document: Document) -> None:
    """Set the spacing of text and headings, and centre the title without the border that the template gives it."""
    styles = document.styles
    styles["Normal"].paragraph_format.line_spacing = LINE_SPACING
    styles["Normal"].paragraph_format.space_after = Pt(0)
    heading = styles["Heading 1"].paragraph_format
    heading.space_before = Pt(0)
    heading.space_after = Pt(0)
    heading.first_line_indent = INDENT

    title = styles["Title"]
    title.paragraph_format.alignment = CENTER
    for border in title.element.pPr.findall(qn("w:pBdr")):
        title.element.pPr.remove(border)


def _add_page_number(footer: Paragraph, alignment: WD_ALIGN_PARAGRAPH) -> None:
    footer.alignment = alignment
    footer.add_run("— ")
    page_field = OxmlElement("w:fldSimple")
    page_field.set(qn("w:instr"), "PAGE")
    page_field.append(footer.add_run("1")._r)  # noqa: SLF001 - the library has no name for fields
    footer._p.append(page_field)  # noqa: SLF001
    footer.add_run(" —")


def add_linked_text(paragraph: Paragraph, cell: DocxCell) -> None:
    run = paragraph.add_run(clean_document_text(cell.text))
    if cell.link:
        link = OxmlElement("w:hyperlink")
        link.set(qn("r:id"), paragraph.part.relate_to(cell.link, RELATIONSHIP_TYPE.HYPERLINK, is_external=True))
        link.append(run._r)  # noqa: SLF001 - the library reads links and writes none
        paragraph._p.append(link)  # noqa: SLF001


def _is_figure(text: str) -> bool:
    starts_with_digit = text[:1].isdecimal()
    return text == "—" or (starts_with_digit and len(text) <= _LONGEST_FIGURE)


def add_table(
    document: Document,
    heads: Sequence[str],
    rows: Sequence[Sequence[DocxCell]],
    widths: Sequence[float],
    *,
    small: bool = False,
    text_width: int = TEXT_WIDTH,
    header_rows: int = 1,
) -> Table:
    """Add a table with relative column widths, right-aligned figures and a header repeated on each page.

    A header of several rows goes on in the first of `rows`.
    """
    previous_block = document.element.body[-2]  # the body's last element holds the section's properties
    if previous_block.tag == qn("w:tbl"):
        document.add_paragraph(style=SMALL)  # without a line between them two tables become one

    table: Table = document.add_table(rows=1 + len(rows), cols=len(heads), style="Table Grid")
    table.autofit = False
    needs_small_text = small or len(heads) > _MOST_COLUMNS_IN_NORMAL_SIZE
    style_id = document.styles[SMALL if needs_small_text else IN_TABLES].style_id
    column_widths = [Mm(text_width * width / sum(widths)) for width in widths]
    for column, width in zip(table.columns, column_widths, strict=True):
        column.width = width

    head_row = [DocxCell(head) for head in heads]
    for table_row, row in zip(table.rows, [head_row, *rows], strict=True):
        table_row._tr.get_or_add_trPr().append(OxmlElement("w:cantSplit"))  # noqa: SLF001
        for position, (table_cell, cell) in enumerate(zip(table_row.cells, row, strict=True)):
            table_cell.width = column_widths[position]
            paragraph = table_cell.paragraphs[0]
            paragraph._p.style = style_id  # noqa: SLF001 - `paragraph.style` searches all styles for each cell
            add_linked_text(paragraph, cell)
            if position > 0 and _is_figure(cell.text):
                paragraph.alignment = WD_ALIGN_PARAGRAPH.RIGHT
            if cell.below:
                paragraph.add_run(f"\n{cell.below}").font.size = Pt(9)

    for header_row in table.rows[:header_rows]:
        _repeat_header_row(header_row)
    _set_cell_margins(table)
    return table


def _repeat_header_row(header_row: _Row) -> None:
    """Repeat a row on each page, and keep it on the same page as the next."""
    for table_cell in header_row.cells:
        table_cell.paragraphs[0].paragraph_format.keep_with_next = True

    header_row._tr.get_or_add_trPr().append(OxmlElement("w:tblHeader"))  # noqa: SLF001


def _set_cell_margins(table: Table) -> None:
    margins = OxmlElement("w:tblCellMar")
    for side in ("left", "right"):
        margin = OxmlElement(f"w:{side}")
        margin.set(qn("w:w"), "60")  # twentieths of a point
        margin.set(qn("w:type"), "dxa")
        margins.append(margin)

    # Word requires the elements in this order.
    table._tbl.tblPr.find(qn("w:tblLook")).addprevious(margins)  # noqa: SLF001


def add_body_paragraph(document: Document, words: str) -> None:
    document.add_paragraph(clean_document_text(words)).paragraph_format.first_line_indent = INDENT


def create_official_document(title: str, *, author: str, made_at: datetime) -> Document:
    """Return an empty document with the page and styles of official papers."""
    document = docx.Document()
    _set_up_page_and_styles(document)

    properties = document.core_properties
    properties.title = clean_document_text(title)
    properties.author = clean_document_text(author)
    properties.comments = ""
    properties.created = properties.modified = made_at.astimezone(UTC)
    return document


def set_plain_page(document: Document) -> None:
    """Give a paper without a letterhead 25 lines of 27 pt on a page."""
    section = document.sections[0]
    section.top_margin = Mm(33)
    section.bottom_margin = Mm(25)
    document.styles["Normal"].paragraph_format.line_spacing = Pt(27)


def set_close_characters(document: Document) -> None:
    """Fit 28 characters into a line, with no gap beside figures and no punctuation in the margin."""
    style = document.styles["Normal"].element
    style.rPr.find(qn("w:sz")).addprevious(OxmlElement("w:spacing", {qn("w:val"): "-5"}))  # twentieths of a point
    for name in ("w:overflowPunct", "w:autoSpaceDE", "w:autoSpaceDN"):
        style.pPr.find(qn("w:spacing")).addprevious(OxmlElement(name, {qn("w:val"): "0"}))


def clean_document_text(text: str) -> str:
    """Remove the control characters that a Word file cannot hold; pasted text often has some."""
    return NOT_XML.sub("", text)


def set_run_font(run: Run, font: str, points: float) -> None:
    """Set the Chinese typeface and the size of a run of text."""
    run.font.size = Pt(points)
    run.element.get_or_add_rPr().get_or_add_rFonts().set(qn("w:eastAsia"), font)


def save_document(document: Document) -> bytes:
    """Return a document as the bytes of a .docx file."""
    file = io.BytesIO()
    document.save(file)
    return file.getvalue()
