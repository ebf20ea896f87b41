"""The monthly report as a Word or WPS document with real headings and tables; figures link to their rows.

The page is that of official papers (GB/T 9704-2012): A4, 16 pt 仿宋 in 22 lines, a title of 22 pt in 小标宋, numbered
headings in 黑体, page numbers of 14 pt outside.
"""

from __future__ import annotations

import io
from collections.abc import Sequence
from datetime import UTC, datetime
from typing import NamedTuple

import docx
from django.urls import reverse
from django.utils import dateformat
from django.utils.http import urlencode
from django.utils.translation import gettext as _
from django.utils.translation import ngettext, pgettext
from docx.document import Document
from docx.enum.style import WD_STYLE_TYPE
from docx.enum.text import WD_ALIGN_PARAGRAPH, WD_LINE_SPACING
from docx.opc.constants import RELATIONSHIP_TYPE
from docx.oxml import OxmlElement
from docx.oxml.ns import qn
from docx.shared import Mm, Pt, RGBColor
from docx.text.paragraph import Paragraph

from mulin.apps.reports import bar_picture
from mulin.apps.reports import month_summary as summary
from mulin.apps.reports.queries.month_report import MonthReport, ReportLine
from mulin.apps.voice.models import Matter
from mulin.apps.voice.rules.month import Month
from mulin.apps.voice.rules.rates import RateKind
from mulin.core.dates import to_local_date
from mulin.core.i18n.language import is_english_active
from mulin.core.places.queries import get_community_title
from mulin.engines.typeset import NoFont

# WPS and Word both come with these
BODY = "仿宋"
HEADS = "黑体"
LATIN = "Times New Roman"
TITLE_FONT = "方正小标宋简体"  # government offices have it; elsewhere a Song face stands in
DOCX_CONTENT_TYPE = "application/vnd.openxmlformats-officedocument.wordprocessingml.document"
TEXT_WIDTH = 156  # mm of text
SIZES = {"Normal": (BODY, 16), "Title": (TITLE_FONT, 22), "Heading 1": (HEADS, 16), "Footer": ("宋体", 14)}
LINE_SPACING = Pt(28.9)  # 22 lines fill the 225 mm of text
NUMERALS = ("一", "二", "三", "四", "五", "六", "七", "八", "九", "十", "十一", "十二")
IN_TABLES = "Table Text"
SMALL = "Table Text Small"
INDENT = Pt(32)  # two characters
CENTER = WD_ALIGN_PARAGRAPH.CENTER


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
    styles = document.styles
    for name, points in ((IN_TABLES, 12), (SMALL, 10.5)):
        styles.add_style(name, WD_STYLE_TYPE.PARAGRAPH).base_style = styles["Normal"]
        styles[name].paragraph_format.line_spacing_rule = WD_LINE_SPACING.SINGLE
        styles[name].font.size = Pt(points)
    for name, (font, points) in SIZES.items():
        style = styles[name]
        style.font.name = LATIN
        style.font.size = Pt(points)
        style.font.bold = False
        style.font.color.rgb = RGBColor(0, 0, 0)
        fonts = style.element.get_or_add_rPr().get_or_add_rFonts()
        for part in ("asciiTheme", "hAnsiTheme", "eastAsiaTheme", "cstheme"):
            fonts.attrib.pop(qn(f"w:{part}"), None)  # a theme's font would win over the one that is named
        fonts.set(qn("w:eastAsia"), font)
    styles["Normal"].paragraph_format.line_spacing = LINE_SPACING
    styles["Normal"].paragraph_format.space_after = Pt(0)
    heading = styles["Heading 1"].paragraph_format
    heading.space_before = Pt(0)
    heading.space_after = Pt(0)
    heading.first_line_indent = INDENT
    title = styles["Title"]
    title.paragraph_format.alignment = CENTER
    for line in title.element.pPr.findall(qn("w:pBdr")):
        title.element.pPr.remove(line)
    for language in styles.element.iter(qn("w:lang")):
        language.set(qn("w:eastAsia"), "zh-CN")  # else every character is marked as a mistake
    document.settings.odd_and_even_pages_header_footer = True
    _add_page_number(section.footer.paragraphs[0], WD_ALIGN_PARAGRAPH.RIGHT)
    _add_page_number(section.even_page_footer.paragraphs[0], WD_ALIGN_PARAGRAPH.LEFT)


def _add_page_number(foot: Paragraph, side: WD_ALIGN_PARAGRAPH) -> None:
    foot.alignment = side
    foot.add_run("— ")
    number = OxmlElement("w:fldSimple")
    number.set(qn("w:instr"), "PAGE")
    number.append(foot.add_run("1")._r)  # noqa: SLF001 - the library has no name for fields
    foot._p.append(number)  # noqa: SLF001
    foot.add_run(" —")


def _add_linked_text(paragraph: Paragraph, cell: DocxCell) -> None:
    run = paragraph.add_run(cell.text)
    if cell.link:
        link = OxmlElement("w:hyperlink")
        link.set(qn("r:id"), paragraph.part.relate_to(cell.link, RELATIONSHIP_TYPE.HYPERLINK, is_external=True))
        link.append(run._r)  # noqa: SLF001 - the library reads links and writes none
        paragraph._p.append(link)  # noqa: SLF001


def _add_table(
    document: Document,
    heads: Sequence[str],
    rows: Sequence[Sequence[DocxCell]],
    widths: Sequence[float],
    *,
    small: bool = False,
) -> None:
    """Add a table with relative column widths, right-aligned figures and a header repeated on each page."""
    if document.element.body[-2].tag == qn("w:tbl"):
        document.add_paragraph(style=SMALL)  # without a line between them two tables become one
    table = document.add_table(rows=1 + len(rows), cols=len(heads), style="Table Grid")
    table.autofit = False
    style = SMALL if len(heads) > 5 or small else IN_TABLES
    wide = [Mm(TEXT_WIDTH * width / sum(widths)) for width in widths]
    for column, width in zip(table.columns, wide, strict=True):
        column.width = width
    for line, row in zip(table.rows, [[DocxCell(head) for head in heads], *rows], strict=True):
        line._tr.get_or_add_trPr().append(OxmlElement("w:cantSplit"))  # noqa: SLF001
        for position, (box, cell) in enumerate(zip(line.cells, row, strict=True)):
            box.width = wide[position]
            paragraph = box.paragraphs[0]
            paragraph.style = style
            _add_linked_text(paragraph, cell)
            if position and (cell.text[:1].isdecimal() or cell.text == "—") and len(cell.text) < 8:
                paragraph.alignment = WD_ALIGN_PARAGRAPH.RIGHT
            if cell.below:
                paragraph.add_run(f"\n{cell.below}").font.size = Pt(9)
    for box in table.rows[0].cells:
        box.paragraphs[0].paragraph_format.keep_with_next = True
    table.rows[0]._tr.get_or_add_trPr().append(OxmlElement("w:tblHeader"))  # noqa: SLF001
    margins = OxmlElement("w:tblCellMar")
    for side in ("left", "right"):
        margin = OxmlElement(f"w:{side}")
        margin.set(qn("w:w"), "60")
        margin.set(qn("w:type"), "dxa")
        margins.append(margin)
    table._tbl.tblPr.find(qn("w:tblLook")).addprevious(margins)  # noqa: SLF001 - Word wants its order


def _add_body_paragraph(document: Document, words: str) -> None:
    document.add_paragraph(words).paragraph_format.first_line_indent = INDENT


def _add_numbered_heading(document: Document, title: str, n: int) -> None:
    """Add the numbered heading of the Word report's part `n`, counted from zero."""
    if document.element.body[-2].tag == qn("w:tbl"):
        document.add_paragraph(style=SMALL)
    document.add_heading(f"{n + 1}. {title}" if is_english_active() else f"{NUMERALS[n]}、{title}", level=1)


def _add_summary_section(document: Document, report: MonthReport, where: str) -> None:
    """Add the ten-line summary and the charts; the charts are skipped if no Chinese font is installed."""
    _add_numbered_heading(document, _("本月概要"), 0)
    for n, line in enumerate(summary.build_summary_sentences(report, where), 1):
        _add_body_paragraph(document, f"{n}. {line}")
    for n, picture in enumerate(summary.build_summary_charts(report), 1):
        try:
            drawn = bar_picture.render_bar_chart_png(
                [(bar.label, bar.n, bar.month == report.month) for bar in picture.bars]
            )
        except NoFont:
            return
        holder = document.add_paragraph(style=IN_TABLES)
        holder.paragraph_format.keep_with_next = True
        holder.paragraph_format.space_before = Pt(12)
        holder.add_run().add_picture(io.BytesIO(drawn), width=Mm(TEXT_WIDTH))
        for about in holder._p.iter(qn("wp:docPr")):  # noqa: SLF001 - the library has no name for what is read aloud
            about.set("descr", "; ".join(f"{bar.label} {bar.n}" for bar in picture.bars))
        caption = document.add_paragraph(_("图%(n)s　%(title)s") % {"n": n, "title": picture.title}, style=IN_TABLES)
        caption.alignment = CENTER
        caption.paragraph_format.space_after = Pt(12)


def render_month_report_docx(report: MonthReport, *, where: str, site: str) -> bytes:
    """Render the monthly report as a .docx file; `where` names the place and `site` prefixes the links."""
    document = docx.Document()
    _set_up_page_and_styles(document)
    month = report.month

    def build_figure_cell(line: ReportLine, n: int | None, when: Month) -> DocxCell:
        return DocxCell("—") if n is None else DocxCell(str(n), site + line.build_rows_url(when))

    def build_comparison_cells(line: ReportLine) -> list[DocxCell]:
        return [
            build_figure_cell(line, *one)
            for one in zip((line.n, *line.compared), (month, *month.compared), strict=True)
        ]

    def build_stacked_cell(line: ReportLine) -> DocxCell:
        now, *earlier = build_comparison_cells(line)
        return DocxCell(now.text, now.link, "/".join(one.text for one in earlier))

    whose = {"where": where, "month": dateformat.format(month.first, _("Y年n月"))}
    about = document.core_properties
    about.title = title = _("%(where)s %(month)s 月报") % whose
    about.author = where
    about.comments = ""
    about.created = about.modified = report.made_at.astimezone(UTC)
    document.add_heading(title, level=0)
    made = {"day": _format_full_date(report.made_at)}
    source = document.add_paragraph(_("%(day)s根据公开台账统计。点击数字可查看明细。") % made, style=IN_TABLES)
    source.alignment = CENTER
    source.paragraph_format.space_after = Pt(16)
    _add_summary_section(document, report, where)
    for n, section in enumerate(report.sections, 1):
        _add_numbered_heading(document, section.title, n)
        if section.note and section.note.text:
            for words in section.note.text.splitlines():
                _add_body_paragraph(document, words)
        if section.lines:
            lines = [(DocxCell(line.named), *build_comparison_cells(line)) for line in section.lines]
            _add_table(document, [_("指标"), *summary.get_comparison_headings()], lines, (7, 2, 2, 2))
        _add_report_section_details(document, report, section.code, site)
    if report.across:
        _add_numbered_heading(document, _("各社区"), len(report.sections) + 1)
        document.add_paragraph(
            _("每个数下面的小字：上月 / 去年同月"), style=SMALL
        ).paragraph_format.keep_with_next = True
        across = [(DocxCell(name), *map(build_stacked_cell, lines)) for name, lines in report.across]
        _add_table(document, [_("社区"), *report.heads], across, (3, *[1.5] * len(report.heads)))
    out = io.BytesIO()
    document.save(out)
    return out.getvalue()


def _add_report_section_details(document: Document, report: MonthReport, code: str, site: str) -> None:
    """Add the tables or paragraphs that follow a section's figures."""
    if code == "judged":
        _add_rates_table(document, report, site)
    elif code == "decided":
        _add_meeting_decisions(document, report)
    elif code == "late" and report.late:
        held = [(DocxCell(one.name), DocxCell(str(one.n)), DocxCell(one.longest.title)) for one in report.holders]
        _add_table(document, [_("承办单位"), pgettext("report", "件数"), _("逾期最久的事项")], held, (6, 1.4, 7))
        _add_overdue_table(document, report.late, site)
    elif code == "topics":
        _add_hot_topics(document, report, site)


def _format_full_date(moment: datetime) -> str:
    return dateformat.format(to_local_date(moment), _("Y年n月j日"))


def _add_rates_table(document: Document, report: MonthReport, site: str) -> None:
    month = report.month
    asked = {"month": str(month.number)} | ({"place": month.place} if month.place else {})

    def build_linked_count_cell(which: RateKind, name: str, n: int) -> DocxCell:
        return DocxCell(
            str(n), f"{site}{reverse('voice:rate_rows')}?{urlencode({'rate': which, 'part': name} | asked)}"
        )

    shares = [
        (
            DocxCell(name),
            *map(DocxCell, shown),
            build_linked_count_cell(which, "good", rate.good),
            build_linked_count_cell(which, "all", rate.n),
            build_linked_count_cell(which, "silent", rate.silent),
        )
        for which, (name, shown), rate in zip(
            RateKind, summary.build_rate_comparison_rows(report), report.three, strict=True
        )
    ]
    heads = [_("比例"), *summary.get_comparison_headings(), _("达标数"), _("总数"), _("未答复或未评价")]
    _add_table(document, heads, shares, (2.2, 3.4, 3.4, 3.4, 1.7, 1.4, 2.2))


def _add_meeting_decisions(document: Document, report: MonthReport) -> None:
    for item in report.decided:
        day = _format_full_date(item.meeting.starts_at or report.made_at)
        said = {"day": day, "where": get_community_title(item.meeting.place_path), "title": item.title}
        _add_body_paragraph(
            document, _("%(day)s，%(where)s议“%(title)s”：") % said + " ".join(item.disposition.split())
        )


def _add_overdue_table(document: Document, late: Sequence[Matter], site: str) -> None:
    rows = [
        (
            DocxCell(row.thread.number, site + reverse("voice:matter_desk", args=[row.thread.number])),
            DocxCell(row.title),
            DocxCell(" · ".join(filter(None, (row.holder.title, summary.describe_office_follow_up(row))))),
            DocxCell(_format_full_date(row.due_at)),
        )
        for row in late
        if row.due_at
    ]
    _add_table(
        document,
        [_("编号"), pgettext("kind", "事项"), _("承办单位"), _("逾期起始日")],
        rows,
        (4, 4.4, 3.7, 3.7),
        small=True,
    )


def _add_hot_topics(document: Document, report: MonthReport, site: str) -> None:
    for topic in report.topics:
        people = ngettext("%(n)s 个人", "%(n)s 个人", topic.people) % {"n": topic.people}
        said = topic.public_title or _("尚未受理的问题")
        where = topic.where or _("不止一处")
        line = document.add_paragraph(f"{said} · {where} · ", style="List Bullet")
        _add_linked_text(line, DocxCell(people, site + reverse("reports:topic", args=[topic.uuid])))
    if not report.topics:
        over = _("本节反映当前情况，只列入当月月报。")
        _add_body_paragraph(document, over if report.over else _("现在没有。"))
