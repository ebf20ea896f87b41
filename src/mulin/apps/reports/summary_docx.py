"""A work summary as a Word file, with the month's figures as its annex."""

from __future__ import annotations

import math
from collections.abc import Iterator
from datetime import datetime

from docx.document import Document
from docx.enum.text import WD_ALIGN_PARAGRAPH
from docx.oxml import parse_xml
from docx.oxml.ns import nsdecls
from docx.shared import Pt, RGBColor
from docx.text.paragraph import Paragraph

from mulin.apps.reports.queries.month_report import MonthReport
from mulin.apps.reports.rules.rewriting import end_sentence
from mulin.apps.reports.summary_lines import DraftSection
from mulin.apps.reports.work_summary import WorkSummary
from mulin.core.exports import word
from mulin.core.i18n.date_formats import format_full_chinese_date
from mulin.core.i18n.numerals import format_chinese_numeral

RED = RGBColor(0xD0, 0x02, 0x1B)
_LETTERHEAD_MAX_FONT_POINTS = 36
_LETTERHEAD_WIDTH_POINTS = 400
_CHARACTER_POINTS = 16
_CHARACTERS_IN_LINE = 28
_MOST_COUNTED_POINTS = 99
_FULL_PARAGRAPH = 300  # characters, about half a page; the next point begins a new one
_ANNEX_LABELS = {"meetings": "各类会议合计（含党组织会议）"}  # the text counts each kind apart


def _list_points(section: DraftSection) -> Iterator[tuple[str, str]]:
    """Yield a section's text in pieces, each with the words in bold before it."""
    if section.is_minor:
        yield f"{section.label}。", ""

    points: list[str] = []
    for line in section.ticked_lines:
        if not (points and line.stored.continues):
            points.append("")
        points[-1] += end_sentence(line.text)

    is_counted = section.is_enumerated and 1 < len(points) <= _MOST_COUNTED_POINTS
    for number, text in enumerate(points, 1):
        lead = f"{format_chinese_numeral(number)}是" if is_counted else ""
        yield lead, text.removeprefix(lead)


def estimate_length(summary: WorkSummary) -> tuple[int, int]:
    """Return about how many characters and pages the paper has."""
    character_count = 0
    line_count = 8 if summary.has_letterhead else 5  # for the title and the signature
    for section in summary.sections:
        if section.is_printed:
            text = "".join(lead + text for lead, text in _list_points(section))
            character_count += len(text)
            width = sum(0.5 if character.isascii() else 1 for character in text)
            line_count += math.ceil(width / _CHARACTERS_IN_LINE)
            line_count += bool(section.title and not section.is_minor)

    lines_on_page = 22 if summary.has_letterhead else 25
    return round(character_count, -1), math.ceil(line_count / lines_on_page)


def _add_letterhead(document: Document, name: str) -> None:
    paragraph = document.add_paragraph(style=word.IN_TABLES)
    paragraph.alignment = word.CENTER
    paragraph.paragraph_format.space_after = Pt(24)

    run = paragraph.add_run(word.clean_document_text(name))
    font_points = min(_LETTERHEAD_MAX_FONT_POINTS, _LETTERHEAD_WIDTH_POINTS // len(name))
    word.set_run_font(run, word.TITLE_FONT, font_points)
    run.font.color.rgb = RED

    border = parse_xml(
        f'<w:pBdr {nsdecls("w")}><w:bottom w:val="thickThinSmallGap" w:sz="24" w:space="6" w:color="{RED}"/></w:pBdr>'
    )
    paragraph.paragraph_format.element.get_or_add_pPr().pStyle.addnext(border)  # Word insists on this order


def _start_paragraph(document: Document) -> Paragraph:
    paragraph = document.add_paragraph()
    paragraph.paragraph_format.first_line_indent = word.INDENT
    paragraph.alignment = WD_ALIGN_PARAGRAPH.JUSTIFY
    return paragraph


def _add_section(document: Document, section: DraftSection) -> None:
    if section.title and not section.is_minor:
        document.add_heading(word.clean_document_text(section.label), level=1)
    if not section.ticked_lines:
        return

    paragraph = _start_paragraph(document)
    for lead, text in _list_points(section):
        if len(paragraph.text) > _FULL_PARAGRAPH:
            paragraph = _start_paragraph(document)
        if lead:
            run = paragraph.add_run(word.clean_document_text(lead))
            run.bold = True
            word.set_run_font(run, "楷体", points=_CHARACTER_POINTS)

        for index, part in enumerate(filter(None, map(str.strip, text.splitlines()))):
            if index:
                paragraph = _start_paragraph(document)
            paragraph.add_run(word.clean_document_text(part))


def _add_signature(document: Document, summary: WorkSummary) -> None:
    """Add the signature on the right, with the day centred below it."""
    width = max(len(summary.signature), 8) + 2
    for position, text in enumerate((summary.signature, format_full_chinese_date(summary.day))):
        paragraph = document.add_paragraph(word.clean_document_text(text))
        paragraph.alignment = word.CENTER
        paragraph.paragraph_format.left_indent = Pt(max(_CHARACTERS_IN_LINE - width - 1, 0) * _CHARACTER_POINTS)
        if position == 0:
            paragraph.paragraph_format.space_before = document.styles["Normal"].paragraph_format.line_spacing


def _list_annex_rows(report: MonthReport, site: str) -> list[list[word.DocxCell]]:
    return [
        [
            word.DocxCell(section.title),
            word.DocxCell(_ANNEX_LABELS.get(line.figure_name, line.full_label)),
            word.DocxCell(str(line.n), site + line.build_rows_url(report.month)),
        ]
        for section in report.sections
        for line in section.lines
        if line.n
    ]


def _add_community_table(document: Document, report: MonthReport) -> None:
    """Add the communities that have a figure, with the columns that have one."""
    communities = [(name, lines) for name, lines in report.community_rows if any(line.n for line in lines)]
    columns = sorted({index for _name, lines in communities for index, line in enumerate(lines) if line.n})
    if not columns:
        return

    heads = ["社区", *(report.community_headings[index] for index in columns)]
    rows = [
        [word.DocxCell(name), *(word.DocxCell(str(lines[index].n or "—")) for index in columns)]
        for name, lines in communities
    ]
    word.add_table(document, heads, rows, widths=[2, *[1] * len(columns)])


def render_summary_docx(summary: WorkSummary, now: datetime, *, report: MonthReport | None, site: str) -> bytes:
    """Render the ticked lines as an official paper; the figures of `report` that are not zero are annexed."""
    document = word.create_official_document(summary.title, author=summary.signature, made_at=now)
    word.set_close_characters(document)
    if summary.has_letterhead:
        _add_letterhead(document, summary.signature)
    else:
        word.set_plain_page(document)

    title = document.add_heading(word.clean_document_text(summary.title), level=0).paragraph_format
    title.space_after = title.line_spacing = document.styles["Normal"].paragraph_format.line_spacing
    for section in summary.sections:
        if section.is_printed:
            _add_section(document, section)

    last_text_index = len(document.paragraphs) - 1
    annex_rows = _list_annex_rows(report, site) if report else []
    annex_title = f"{summary.subject.place.name}{summary.subject.period.name}月报数据"
    if annex_rows:
        word.add_body_paragraph(document, f"附件：{annex_title}")
        document.paragraphs[-1].paragraph_format.space_before = title.space_after
    _add_signature(document, summary)

    # A signature must not stand alone on a page.
    for paragraph in document.paragraphs[last_text_index:-1]:
        paragraph.paragraph_format.keep_with_next = True

    if report and annex_rows:
        document.add_paragraph("附件").paragraph_format.page_break_before = True
        document.add_heading(word.clean_document_text(annex_title), level=0)
        word.add_table(document, ["项目", "指标", "数量"], annex_rows, widths=(3, 7, 2))
        _add_community_table(document, report)
    return word.save_document(document)
