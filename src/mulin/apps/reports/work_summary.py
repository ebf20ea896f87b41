"""A work summary (工作总结): its text from the apps' sentences, and its Word file. It is always Chinese."""

from __future__ import annotations

import itertools
from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date, datetime

from django.utils import translation
from docx.document import Document
from docx.enum.text import WD_ALIGN_PARAGRAPH, WD_COLOR_INDEX
from docx.oxml import parse_xml
from docx.oxml.ns import nsdecls
from docx.shared import Pt, RGBColor

from mulin.core.dates import to_local_date
from mulin.core.exports import word
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group, GroupKind
from mulin.core.i18n.date_formats import format_full_chinese_date
from mulin.core.i18n.numerals import format_chinese_numeral
from mulin.core.places.models import Kind as PlaceKind
from mulin.core.places.models import Place
from mulin.core.publications.work_summary import SummaryScope, list_summary_parts
from mulin.core.worklog.periods import MONTH, QUARTER, WEEK, YEAR, Period, format_day_range

PERIOD_WORDS = {
    WEEK: ("本周", "上周"),
    MONTH: ("本月", "上月"),
    QUARTER: ("本季度", "上季度"),
    YEAR: ("本年度", "上年"),
}
_PROBLEMS = "存在的问题"
RED = RGBColor(0xD0, 0x02, 0x1B)
_LETTERHEAD_MAX_FONT_POINTS = 36
_LETTERHEAD_WIDTH_POINTS = 400


@dataclass(frozen=True)
class WorkSummary:
    """The text of a summary; `sentences` are by heading, and no heading is without any."""

    title: str
    opening: str
    sentences: Mapping[str, Sequence[str]]
    author: str
    day: date

    @property
    def paragraphs(self) -> list[tuple[str, str]]:
        """The heading and text of each paragraph on the work done."""
        return [(heading, "".join(texts)) for heading, texts in self.sentences.items() if heading != _PROBLEMS]

    @property
    def problems(self) -> str:
        """The text on what is still unsolved."""
        return "".join(self.sentences.get(_PROBLEMS, ()))


def _build_scope(period: Period, place: Place, viewer: Viewer, now: datetime, *, own_work: bool) -> SummaryScope:
    """Return the scope of a period so far; one that is not over is compared with as many days of the one before."""
    last_day = min(period.last, to_local_date(now))
    period_word, earlier_word = PERIOD_WORDS.get(period.unit, ("本期", ""))

    earlier = None
    if previous := period.previous:
        earlier = (previous.first, previous.last, earlier_word)
        if last_day < period.last:
            same_day = min(previous.first + (last_day - period.first), previous.last)
            earlier = (previous.first, same_day, f"{earlier_word}同期")

    return SummaryScope(
        viewer=viewer,
        path=place.path,
        first_day=period.first,
        last_day=last_day,
        now=now,
        period_word=period_word,
        own_work=own_work,
        earlier=earlier,
    )


def _get_signing_body(place: Place) -> str:
    bodies = Group.objects.filter(place=place, kind__in=(GroupKind.OFFICE, GroupKind.COMMITTEE), ended_on=None)
    return bodies.order_by("pk").values_list("name", flat=True).first() or place.name


def compose_work_summary(period: Period, place: Place, viewer: Viewer, now: datetime, *, own_work: bool) -> WorkSummary:
    """Compose the summary of a place's work in a period, or with `own_work` of the viewer's own."""
    scope = _build_scope(period, place, viewer, now, own_work=own_work)
    with translation.override("zh-hans"):
        parts = list_summary_parts(scope)

    sentences_by_heading: dict[str, list[str]] = defaultdict(list)
    for part in parts:
        if part.sentences:
            sentences_by_heading[part.topic.value] += part.sentences
    if problems := [problem for part in parts for problem in part.problems]:
        sentences_by_heading[_PROBLEMS] = problems

    our_place = {PlaceKind.STREET.value: "我街道", "village": "我村"}.get(place.kind, "我社区")
    if own_work:
        subject = "本人"
        owner_name = viewer.name
        author = viewer.name
    else:
        subject = our_place
        owner_name = place.name
        author = _get_signing_body(place)

    return WorkSummary(
        title=f"{owner_name}{period.name}工作总结",
        opening=f"现将{subject}{format_day_range(scope.first_day, scope.last_day)}工作情况总结如下。",
        sentences=dict(sentences_by_heading),
        author=author,
        day=to_local_date(now),
    )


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


def _add_work_paragraphs(document: Document, summary: WorkSummary) -> None:
    for number, (heading, text) in enumerate(summary.paragraphs, 1):
        paragraph = document.add_paragraph()
        paragraph.paragraph_format.first_line_indent = word.INDENT
        paragraph.alignment = WD_ALIGN_PARAGRAPH.JUSTIFY

        label = f"（{format_chinese_numeral(number)}）" if len(summary.paragraphs) > 1 else ""
        run = paragraph.add_run(f"{label}{heading}。")
        run.bold = True
        word.set_run_font(run, "楷体", points=16)
        paragraph.add_run(word.clean_document_text(text))


def _add_signature(document: Document, summary: WorkSummary) -> None:
    for position, text in enumerate((summary.author, format_full_chinese_date(summary.day))):
        paragraph = document.add_paragraph(word.clean_document_text(text))
        paragraph.alignment = WD_ALIGN_PARAGRAPH.RIGHT
        paragraph.paragraph_format.right_indent = Pt(64)
        if position == 0:
            paragraph.paragraph_format.space_before = word.LINE_SPACING


def build_summary_document(summary: WorkSummary, now: datetime, *, letterhead: bool, annex: str = "") -> Document:
    """Return a summary as an official paper; `annex` is the title of what the caller appends to it."""
    document = word.create_official_document(summary.title, author=summary.author, made_at=now)
    if letterhead:
        _add_letterhead(document, summary.author)
    document.add_heading(word.clean_document_text(summary.title), level=0)
    word.add_body_paragraph(document, summary.opening)

    numerals = map(format_chinese_numeral, itertools.count(1))
    document.add_heading(f"{next(numerals)}、主要工作情况", level=1)
    _add_work_paragraphs(document, summary)

    if summary.problems:
        document.add_heading(f"{next(numerals)}、{_PROBLEMS}", level=1)
        word.add_body_paragraph(document, summary.problems)

    last_section_start = len(document.paragraphs)
    document.add_heading(f"{next(numerals)}、下一步工作打算", level=1)
    word.add_body_paragraph(document, "（请撰稿人填写）")
    document.paragraphs[-1].runs[0].font.highlight_color = WD_COLOR_INDEX.YELLOW

    if annex:
        word.add_body_paragraph(document, f"附件：{annex}")
        document.paragraphs[-1].paragraph_format.space_before = word.LINE_SPACING
    _add_signature(document, summary)

    # A signature must not stand alone on a page, so the last section stays with it.
    for paragraph in document.paragraphs[last_section_start:-1]:
        paragraph.paragraph_format.keep_with_next = True
    return document
