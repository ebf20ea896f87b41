"""The monthly report as a Word or WPS document with real headings and tables; figures link to their rows."""

from __future__ import annotations

import io
from collections.abc import Mapping, Sequence

from django.urls import reverse
from django.utils.http import urlencode
from django.utils.translation import gettext as _
from django.utils.translation import ngettext, pgettext
from docx.document import Document
from docx.oxml.ns import qn
from docx.shared import Mm, Pt

from mulin.apps.reports import bar_picture
from mulin.apps.reports import month_summary as summary
from mulin.apps.reports.month_practices import PracticeLine
from mulin.apps.reports.queries.month_report import MonthReport, ReportLine
from mulin.apps.reports.queries.submissions import Correction, list_month_corrections
from mulin.apps.voice.models import Matter
from mulin.apps.voice.rules.month import Month
from mulin.apps.voice.rules.rates import RateKind
from mulin.core.exports.word import (
    CENTER,
    IN_TABLES,
    SMALL,
    TEXT_WIDTH,
    DocxCell,
    add_body_paragraph,
    add_linked_text,
    add_table,
    create_official_document,
    save_document,
)
from mulin.core.i18n.date_formats import format_full_date, format_year_month
from mulin.core.i18n.language import is_english_active
from mulin.core.i18n.numerals import format_chinese_numeral
from mulin.core.places.queries import get_community_title
from mulin.engines.typeset import NoFont

PracticeLines = Mapping[str, Sequence[PracticeLine]]  # by the code of their section


def _add_numbered_heading(document: Document, title: str, number: int) -> None:
    """Add the numbered heading of a part of the Word report."""
    # Leave a blank line after a table. The body's very last element holds the page settings.
    last_block = document.element.body[-2]
    if last_block.tag == qn("w:tbl"):
        document.add_paragraph(style=SMALL)

    heading = f"{number}. {title}" if is_english_active() else f"{format_chinese_numeral(number)}、{title}"
    document.add_heading(heading, level=1)


def _add_summary_section(document: Document, report: MonthReport, place_name: str) -> None:
    """Add the ten-line summary and the charts; the charts are skipped if no Chinese font is installed."""
    _add_numbered_heading(document, _("本月概要"), number=1)
    for number, line in enumerate(summary.build_summary_sentences(report, place_name), 1):
        add_body_paragraph(document, f"{number}. {line}")
    if not report.has_month_ended:
        document.add_paragraph(_("本月尚未结束；上月和去年同月为全月数据。"), style=SMALL)

    for number, chart in enumerate(summary.build_summary_charts(report), 1):
        try:
            bars = [bar_picture.Bar(bar.label, bar.n, is_filled=bar.month == report.month) for bar in chart.bars]
            png = bar_picture.render_bar_chart_png(bars)
        except NoFont:
            return

        paragraph = document.add_paragraph(style=IN_TABLES)
        paragraph.paragraph_format.keep_with_next = True
        paragraph.paragraph_format.space_before = Pt(12)
        paragraph.add_run().add_picture(io.BytesIO(png), width=Mm(TEXT_WIDTH))
        for properties in paragraph._p.iter(qn("wp:docPr")):  # noqa: SLF001 - the library has no name for what is read aloud
            properties.set("descr", "; ".join(f"{bar.label} {bar.n}" for bar in chart.bars))

        caption = document.add_paragraph(_("图%(n)s　%(title)s") % {"n": number, "title": chart.title}, style=IN_TABLES)
        caption.alignment = CENTER
        caption.paragraph_format.space_after = Pt(12)


def render_month_report_docx(
    report: MonthReport, practice_lines: PracticeLines, *, place_name: str, site: str
) -> bytes:
    """Render the monthly report as a .docx file; `place_name` names the place and `site` prefixes the links."""
    document = create_official_document(
        _format_report_title(report, place_name), author=place_name, made_at=report.made_at
    )
    _add_month_report(document, report, practice_lines, place_name=place_name, site=site)
    return save_document(document)


def _format_report_title(report: MonthReport, place_name: str) -> str:
    return _("%(where)s %(month)s 月报") % {
        "where": place_name,
        "month": format_year_month(report.month.first),
    }


def _build_comparison_cells(line: ReportLine, month: Month, site: str) -> list[DocxCell]:
    """Return a figure's linked cells for this month, last month and a year ago; a dash where it is not known."""
    cells = []
    for count, line_month in zip((line.n, *line.compared_counts), (month, *month.compared), strict=True):
        if count is None:
            cells.append(DocxCell("—"))
        else:
            cells.append(DocxCell(str(count), site + line.build_rows_url(line_month)))
    return cells


def _add_community_table(document: Document, report: MonthReport, site: str) -> None:
    """Add a row for each community, with the earlier figures in small print below each of this month's."""

    def build_stacked_cell(line: ReportLine) -> DocxCell:
        current, *earlier = _build_comparison_cells(line, report.month, site)
        return DocxCell(current.text, current.link, below="/".join(cell.text for cell in earlier))

    legend = document.add_paragraph(_("小字为上月 / 去年同月数据"), style=SMALL)
    legend.paragraph_format.keep_with_next = True

    community_rows = [(DocxCell(name), *map(build_stacked_cell, lines)) for name, lines in report.community_rows]
    figure_widths = [1.5] * len(report.community_headings)
    add_table(document, [_("社区"), *report.community_headings], community_rows, widths=(3, *figure_widths))


def _add_month_report(
    document: Document, report: MonthReport, practice_lines: PracticeLines, *, place_name: str, site: str
) -> None:
    """Add the monthly report, from its title on, to a document."""
    document.add_heading(_format_report_title(report, place_name), level=0)
    placeholders = {"day": format_full_date(report.made_at)}
    source = document.add_paragraph(_("数据来源：公开台账（%(day)s统计）") % placeholders, style=IN_TABLES)
    source.alignment = CENTER
    source.paragraph_format.space_after = Pt(16)

    _add_summary_section(document, report, place_name)

    for number, section in enumerate(report.sections, start=2):  # the summary is part 1
        _add_numbered_heading(document, section.title, number)
        if section.note and section.note.text:
            for note_line in section.note.text.splitlines():
                add_body_paragraph(document, note_line)
        if section.lines:
            rows = [
                (DocxCell(line.full_label), *_build_comparison_cells(line, report.month, site))
                for line in section.lines
            ]
            add_table(document, [_("指标"), *summary.get_comparison_headings(report)], rows, widths=(7, 2, 2, 2))
        _add_report_section_details(document, report, section.code, site)
        if section.code in practice_lines:
            _add_practice_lines(document, practice_lines[section.code])

    if report.community_rows:
        heading = summary.mark_report_month(_("各社区"), report)
        _add_numbered_heading(document, heading, number=len(report.sections) + 2)
        _add_community_table(document, report, site)

    for correction in list_month_corrections(report.month, report.made_at):
        if correction.changes:
            _add_correction_table(document, correction)


def _add_practice_lines(document: Document, lines: Sequence[PracticeLine]) -> None:
    for number, line in enumerate(lines, 1):
        add_body_paragraph(document, f"{number}. {line.text}")
    if not lines:
        add_body_paragraph(document, _("暂无。"))


def _add_correction_table(document: Document, correction: Correction) -> None:
    """Add the figures that changed after the report was handed in, with the records that account for it."""
    document.add_paragraph(style=SMALL)
    document.add_heading(_("%(day)s上报后的更正") % {"day": format_full_date(correction.since)}, level=1)

    rows = []
    for change in correction.changes:
        causes = [*(record.label for record in change.records), change.further_label]
        texts = (change.label, str(change.was), str(change.now), _("；").join(filter(None, causes)))
        rows.append(tuple(map(DocxCell, texts)))
    add_table(document, [_("指标"), _("上报数"), _("更正后"), _("相关记录")], rows, widths=(4, 2, 2, 7), small=True)


def _add_report_section_details(document: Document, report: MonthReport, code: str, site: str) -> None:
    """Add the tables or paragraphs that follow a section's figures."""
    if code == "judged":
        _add_rates_table(document, report, site)
    elif code == "decided":
        _add_meeting_decisions(document, report)
    elif code == "late" and report.overdue_matters:
        unit_rows = [
            (DocxCell(unit.name), DocxCell(str(unit.n)), DocxCell(unit.longest_overdue.title))
            for unit in report.overdue_units
        ]
        heads = [_("承办单位"), pgettext("report", "件数"), _("逾期最久的事项")]
        add_table(document, heads, unit_rows, widths=(6, 1.4, 7))
        _add_overdue_table(document, report.overdue_matters, site)
    elif code == "topics":
        _add_hot_topics(document, report, site)


def _add_rates_table(document: Document, report: MonthReport, site: str) -> None:
    month = report.month
    scope_query = {"month": str(month.number)}
    if month.place:
        scope_query["place"] = month.place

    def build_linked_count_cell(kind: RateKind, part: str, count: int) -> DocxCell:
        query = urlencode({"rate": kind, "part": part} | scope_query)
        return DocxCell(str(count), f"{site}{reverse('voice:rate_rows')}?{query}")

    comparisons = summary.build_rate_comparison_rows(report)
    shares = [
        (
            DocxCell(name),
            *map(DocxCell, formatted_rates),
            build_linked_count_cell(kind, "good", rate.good),
            build_linked_count_cell(kind, "all", rate.n),
            build_linked_count_cell(kind, "silent", rate.silent),
        )
        for kind, (name, formatted_rates), rate in zip(RateKind, comparisons, report.rates, strict=True)
    ]
    heads = [_("比例"), *summary.get_comparison_headings(report), _("达标数"), _("总数"), _("未答复或未评价")]
    add_table(document, heads, shares, widths=(2.2, 3.4, 3.4, 3.4, 1.7, 1.4, 2.2))


def _add_meeting_decisions(document: Document, report: MonthReport) -> None:
    for item, progress in report.decided_items:
        day = format_full_date(item.meeting.starts_at or report.made_at)
        placeholders = {"day": day, "where": get_community_title(item.meeting.place_path), "title": item.title}
        opening = _("%(day)s，%(where)s商议“%(title)s”：") % placeholders
        add_body_paragraph(document, opening + " ".join(item.disposition.split()))
        if progress:
            add_body_paragraph(document, progress)


def _add_overdue_table(document: Document, late: Sequence[Matter], site: str) -> None:
    rows = [
        (
            DocxCell(matter.thread.number, site + reverse("voice:matter_desk", args=[matter.thread.number])),
            DocxCell(matter.title),
            DocxCell(" · ".join(filter(None, (matter.holder.title, summary.describe_office_follow_up(matter))))),
            DocxCell(format_full_date(matter.due_at)),
        )
        for matter in late
        if matter.due_at
    ]
    add_table(
        document,
        [_("编号"), pgettext("kind", "事项"), _("承办单位"), _("逾期起始日")],
        rows,
        widths=(4, 4.4, 3.7, 3.7),
        small=True,
    )


def _add_hot_topics(document: Document, report: MonthReport, site: str) -> None:
    for topic in report.topics:
        people = ngettext("%(n)s 人", "%(n)s 人", topic.people) % {"n": topic.people}
        title = topic.public_title or _("尚未受理的问题")
        where = topic.where or _("多个地点")
        line = document.add_paragraph(f"{title} · {where} · ", style="List Bullet")
        add_linked_text(line, DocxCell(people, site + reverse("reports:topic", args=[topic.uuid])))

    if not report.topics:
        note = _("本节为实时数据，仅列入当月月报。") if report.has_month_ended else _("暂无。")
        add_body_paragraph(document, note)
