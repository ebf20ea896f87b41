"""A work summary (工作总结): the period's results under the office's headings, as the writer has left them.

Only her decisions are stored, so every line that she has not rewritten follows its record. It is always Chinese.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime
from functools import cache

from mulin.apps.reports.models import SummaryLine
from mulin.apps.reports.queries.summary import SummarySubject, get_default_signature, list_stored_lines, load_outline
from mulin.apps.reports.result_order import sort_by_practice
from mulin.apps.reports.rules.outline import NEXT_STEPS, PROBLEMS, Outline, OutlineHeading, number_headings
from mulin.apps.reports.rules.rewriting import name_community
from mulin.apps.reports.summary_lines import DraftLine, DraftSection, compute_key
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.places.models import Kind as PlaceKind
from mulin.core.publications.results import Heading, Result, ResultKind, list_results
from mulin.core.publications.work_summary import SummaryScope
from mulin.core.worklog.periods import MONTH, QUARTER, WEEK, YEAR, Period

PERIOD_WORDS = {
    WEEK: ("本周", "上周"),
    MONTH: ("本月", "上月"),
    QUARTER: ("本季度", "上季度"),
    YEAR: ("全年", "上年"),
}
PROPOSED_RESULTS = 3  # under each heading, and as many decisions; besides, each kind of record has its first
_STANDING_TOTALS = (compute_key("pairs"), compute_key("clubs"))  # every period has them
_CLOSING_TITLES = {ResultKind.PROBLEM: PROBLEMS, ResultKind.NEXT_STEP: NEXT_STEPS}


@dataclass(frozen=True)
class WorkSummary:
    """A summary's draft; its first section is the opening."""

    subject: SummarySubject
    title: str
    sections: Sequence[DraftSection]
    signature: str
    has_letterhead: bool
    day: date

    @property
    def lines(self) -> list[DraftLine]:
        """Every line, ticked or not."""
        return [line for section in self.sections for line in section.lines]

    @property
    def has_work(self) -> bool:
        """Whether anything was done in the period; what is still open from earlier ones does not count."""
        lines = [line for line in self.lines if line.heading and line.key not in _STANDING_TOTALS]
        return any(line.category or line.stored.text for line in lines)

    @property
    def has_text(self) -> bool:
        """Whether the paper would hold more than its opening."""
        return any(section.is_printed for section in self.sections[1:])

    def find_section(self, key: str) -> DraftSection | None:
        return next((section for section in self.sections if section.key == key), None)

    def find_line(self, key: str) -> DraftLine | None:
        return next((line for line in self.lines if line.key == key), None)


def build_summary_scope(subject: SummarySubject, viewer: Viewer, now: datetime) -> SummaryScope:
    """Return the scope of a period so far; one that is not over is compared with as many days of the one before."""
    period = subject.period
    last_day = min(period.last, to_local_date(now))
    period_word, earlier_word = PERIOD_WORDS.get(period.unit, ("本期", ""))
    if period.unit == YEAR and last_day < period.last:
        period_word = "今年以来"

    earlier = None
    if previous := period.previous:
        earlier = (previous.first, previous.last, earlier_word)
        if last_day < period.last:
            same_day = min(previous.first + (last_day - period.first), previous.last)
            earlier = (previous.first, same_day, f"{earlier_word}同期")

    return SummaryScope(
        viewer=viewer,
        path=subject.place.path,
        first_day=period.first,
        last_day=last_day,
        now=now,
        period_word=period_word,
        own_work=bool(subject.author),
        earlier=earlier,
    )


def _build_opening(results: Iterable[Result], scope: SummaryScope, period: Period) -> Result:
    """Return the first line: the figures of the roll, and the days that the summary covers."""
    days = period if scope.last_day == period.last else Period(period.first, scope.last_day)
    whose = "本人" if scope.own_work else ""
    roll_results = [result for result in results if result.heading == Heading.OPENING]
    sentences = [*(result.text for result in roll_results), f"现将{whose}{days.name}工作情况报告如下。"]

    opening = Result(key="opening", kind=ResultKind.COUNT, category="", heading=Heading.OPENING, sentences=sentences)
    return replace(opening, link=roll_results[0].link, source=roll_results[0].source) if roll_results else opening


def word_for_subject(text: str, result: Result, subject: SummarySubject) -> str:
    """Return a result's text, with its community in the sub-district's summary."""
    is_streets = subject.place.kind == PlaceKind.STREET and not subject.author
    return name_community(text, result.community) if is_streets else text


def _choose_proposed_keys(results: Iterable[Result], titles: Mapping[str, str]) -> set[str]:
    """Return the keys of the totals and, under each title, of the weightiest results and of each source's first."""
    ranks: Counter[tuple[str, ResultKind, bool, bool]] = Counter()
    told_sources = set()

    keys = set()
    for result in results:
        # Problems that are only counted must not push out the work that slipped or failed.
        is_counted_problem = result.kind == ResultKind.PROBLEM and result.state is None
        group = (titles[result.key], result.kind, result.is_decision, is_counted_problem)
        ranks[group] += 1
        source = (titles[result.key], result.kind, result.source)
        if result.kind == ResultKind.COUNT or ranks[group] <= PROPOSED_RESULTS or source not in told_sources:
            keys.add(result.key)
        told_sources.add(source)
    return keys


def _build_lines(
    results: Sequence[Result], rows: Iterable[SummaryLine], outline: Outline, subject: SummarySubject
) -> list[DraftLine]:
    """Return a line for each result, by practice and there the weightiest first, and then for each text without one."""
    rows_by_key = {row.key: row for row in rows}
    untouched_row = SummaryLine()
    follow_title = cache(outline.follow_title)

    usual_titles = {}
    for result in results:
        taught_title = outline.categories.get(compute_key(result.category), result.heading.value)
        usual_titles[result.key] = follow_title(_CLOSING_TITLES.get(result.kind, taught_title))
    proposed_keys = _choose_proposed_keys(results, usual_titles)

    lines = []
    for result in sort_by_practice(results):
        key = compute_key(result.key)
        row = rows_by_key.pop(key, untouched_row)
        title = follow_title(row.heading or usual_titles[result.key])
        wording = word_for_subject(result.text, result, subject)
        lines.append(DraftLine(key, row, title, result, wording, result.key in proposed_keys))

    return lines + [DraftLine(row.key, row, follow_title(row.heading)) for row in rows_by_key.values() if row.text]


def _date_title(title: str, period: Period, *, looks_ahead: bool) -> str:
    """Put the right year into a heading, as an outline serves for years."""
    if not looks_ahead:
        return re.sub(r"^\d{4}年度?", period.name, title)

    next_period = f"{period.first.year + 1}年" if period.unit == YEAR else "下一步"
    return re.sub(r"^(\d{4}年度?|下一步)", next_period, title)


def _list_printed_headings(
    headings: Sequence[OutlineHeading], lines_by_title: Mapping[str, Sequence[DraftLine]]
) -> list[OutlineHeading]:
    """Return the headings that have a ticked line, and those above them."""
    printed_titles = set()
    major_title = ""
    for heading in headings:
        if not heading.is_minor:
            major_title = heading.title
        if any(line.is_ticked for line in lines_by_title.get(heading.title, ())):
            printed_titles |= {major_title, heading.title}
    return [heading for heading in headings if heading.title in printed_titles]


def _build_sections(lines: Iterable[DraftLine], outline: Outline, period: Period) -> list[DraftSection]:
    lines_by_title = defaultdict(list)
    for line in sorted(lines, key=lambda line: (line.stored.position is None, line.stored.position or 0)):
        lines_by_title[line.heading].append(line)

    sections = [DraftSection("", lines=lines_by_title.pop(""), is_printed=True)]
    headings = outline.complete_headings(lines_by_title)
    numbers = number_headings(_list_printed_headings(headings, lines_by_title))
    for first, second in (("一、", "二、"), ("（一）", "（二）")):
        if second not in numbers.values():  # an only heading is not numbered
            numbers = {title: number.removeprefix(first) for title, number in numbers.items()}

    for title, is_minor in headings:
        looks_ahead = title == outline.follow_title(NEXT_STEPS)
        section = DraftSection(
            title=title,
            number=numbers.get(title, ""),
            name=_date_title(title, period, looks_ahead=looks_ahead),
            lines=lines_by_title[title],
            is_minor=is_minor,
            is_enumerated=looks_ahead or title == outline.follow_title(PROBLEMS),
            is_printed=title in numbers,
        )
        sections.append(section)
    return sections


def compose_work_summary(subject: SummarySubject, viewer: Viewer, now: datetime) -> WorkSummary:
    """Compose a summary from the records that the viewer may see."""
    scope = build_summary_scope(subject, viewer, now)
    results = list_results(scope)
    opening = _build_opening(results, scope, subject.period)
    results = [opening, *(result for result in results if result.heading != Heading.OPENING)]

    outline, outline_row = load_outline(subject)
    lines = _build_lines(results, list_stored_lines(subject, viewer), outline, subject)

    owner_name = viewer.name if subject.author else subject.place.name
    return WorkSummary(
        subject=subject,
        title=f"{owner_name}{subject.period.name}工作总结",
        sections=_build_sections(lines, outline, subject.period),
        signature=outline_row.signature or get_default_signature(subject, viewer),
        has_letterhead=outline_row.has_letterhead,
        day=to_local_date(now),
    )
