"""The monthly report to superiors (月报): its sections, figures and the office's comments."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import datetime
from functools import lru_cache
from typing import NamedTuple

from django.db.models import Count, OuterRef, QuerySet, Subquery
from django.urls import reverse
from django.utils.functional import Promise
from django.utils.http import urlencode
from django.utils.translation import gettext_lazy as _

from mulin.apps.reports.models import MonthNote, Topic
from mulin.apps.reports.queries import month as month_queries
from mulin.apps.reports.queries.month import MonthFigures
from mulin.apps.reports.queries.topics import annotate_public_title
from mulin.apps.reports.rules.month import SECTIONS
from mulin.apps.voice.models import Channel, Matter
from mulin.apps.voice.queries import as_of, categories, rates, reminders
from mulin.apps.voice.queries.act_days import match_done_before
from mulin.apps.voice.queries.cached_counts import get_cached_count
from mulin.apps.voice.queries.rates import RateScope, RateSet
from mulin.apps.voice.rules.month import Month
from mulin.core import gate
from mulin.core.dates import last_day_of_month, to_local_date
from mulin.core.gate import Viewer
from mulin.core.meetings.models import AgendaItem
from mulin.core.places.models import Place
from mulin.core.publications.resolution_progress import ItemKey, map_resolution_progress
from mulin.core.records import queries as register_queries
from mulin.core.records.models import Entry

LATE = 20
TOPICS = 5
DECIDED = 30
TITLES: dict[str, str | Promise] = {
    "heard": _("诉求情况"),
    "doing": _("办理情况"),
    "judged": _("回访评价"),
    "decided": _("会议议定"),
    "late": _("逾期事项"),
    "urged": _("催办和督办"),
    "topics": _("热点问题"),
    "raised": _("逾期上报"),
    "meetings": _("会议召开"),
    "work": _("其他各项工作"),
    "problems": _("存在的问题"),
}
NAMES: dict[str, str | Promise] = {
    "heard": _("收到诉求"),
    "about": _("归入事项的诉求"),
    "opened": _("受理事项"),
    "promised": _("单位承诺"),
    "delivered": _("单位办结"),
    "solved": _("居民确认解决"),
    "not_solved": _("未解决或无法办理"),
    "unjudged": _("未评价"),
    "withdrawn": _("撤回结案"),
    "reopened": _("重办"),
    "late": _("当前逾期"),
    "late_then": _("月底逾期"),
    "raised": _("逾期上报"),
    "meetings": _("召开会议"),
    "decided": _("已有结果的议题"),
    "urged": _("催办次数"),
    "watched": _("督办的事项"),
}
BREAKDOWN_LABELS = {"channel": _("来源"), "category": _("类别")}
COMMUNITY_TABLE_FIGURES = (
    "heard",
    "opened",
    "promised",
    "delivered",
    "solved",
    "not_solved",
    "unjudged",
    "reopened",
    "late",
)


@lru_cache(4096)
def _encode_drill_down_query_string(place: str, key: str) -> str:
    return urlencode({"place": place, "key": key})


@lru_cache(64)
def _build_drill_down_base_url(month: str) -> str:
    return reverse("reports:month", args=[month]) + "rows/"


@dataclass(frozen=True)
class ReportLine:
    """One figure of the monthly report, with its label, comparison values and drill-down filter."""

    label: str
    n: int
    figure_name: str
    place: str = ""
    key: str = ""
    breakdown: str = ""  # "channel" or "category"; empty for a total
    compared_counts: tuple[int | None, ...] = ()  # last month and a year ago; None where nothing was recorded then

    @property
    def rows_query_string(self) -> str:
        """Return the query string that selects the rows this figure counts."""
        return _encode_drill_down_query_string(self.place, self.key)

    @property
    def full_label(self) -> str:
        """Return the figure's label, prefixed by its breakdown (channel or category) if it has one."""
        return f"{BREAKDOWN_LABELS[self.breakdown]} · {self.label}" if self.breakdown else self.label

    def build_rows_url(self, month: Month) -> str:
        """Return the URL of the rows that this figure counts in a month."""
        return f"{_build_drill_down_base_url(month.text)}{self.figure_name}/?{self.rows_query_string}"


@dataclass(frozen=True)
class ReportSection:
    """One section of the monthly report, with its figures and the office's comment."""

    code: str
    title: str
    lines: list[ReportLine]
    note: MonthNote | None


class OverdueUnit(NamedTuple):
    """A responsible organisation (unit) with overdue matters: their number and the one overdue longest."""

    name: str
    n: int
    longest_overdue: Matter


class DecidedItem(NamedTuple):
    """An agenda item with a result, and how far its resolution had come on the month's last day, in Chinese."""

    item: AgendaItem
    progress: str


@dataclass(frozen=True)
class MonthReport:
    """The complete monthly report of one community or of the whole sub-district."""

    month: Month
    sections: list[ReportSection]
    community_rows: list[tuple[str, list[ReportLine]]]  # each community's name and lines
    rates: RateSet  # answered in time, solved and satisfied
    overdue_matters: list[Matter]
    topics: list[Topic]
    made_at: datetime
    communities: list[Place]
    community_headings: list[str]  # the headings of the per-community table
    compared_rates: list[RateSet]  # of last month and of a year ago
    overdue_units: list[OverdueUnit]
    decided_items: list[DecidedItem]

    @property
    def has_month_ended(self) -> bool:
        """Return whether the month has ended, in which case the report shows nothing of today's state."""
        return self.month.end <= self.made_at

    def get_total_line(self, figure_name: str) -> ReportLine:
        """Return a figure's total line, without breakdown."""
        lines = (line for section in self.sections for line in section.lines)
        return next(line for line in lines if line.figure_name == figure_name and not line.breakdown)

    def iter_lines(self) -> Iterable[tuple[str, ReportLine]]:
        """Yield every figure with its section code, the per-community figures last."""
        for section in self.sections:
            yield from ((section.code, line) for line in section.lines)
        for _place, lines in self.community_rows:
            yield from (("places", line) for line in lines)


def get_figure_label(figure_name: str, month: Month, now: datetime) -> str:
    """Return a figure's label; for a past month, "overdue now" becomes "overdue at month end"."""
    if figure_name == "late" and month.end <= now:
        return str(NAMES["late_then"])
    return str(NAMES[figure_name])


def _build_monthly_report_line(
    monthly_figures: list[MonthFigures], label: str, figure_name: str, place: str, *, key: str = "", breakdown: str = ""
) -> ReportLine:
    current, *earlier_months = monthly_figures
    # A month without any record gives None, not zero: nothing is known about it.
    compared = tuple(
        figures.get_count(figure_name, place=place, key=key) if figures.counts.total() else None
        for figures in earlier_months
    )
    count = current.get_count(figure_name, place=place, key=key)
    return ReportLine(
        label=label,
        n=count,
        figure_name=figure_name,
        place=place,
        key=key,
        breakdown=breakdown,
        compared_counts=compared,
    )


def _build_report_lines_by_section(
    monthly_figures: list[MonthFigures], report_month: Month, now: datetime
) -> dict[str, list[ReportLine]]:
    place = report_month.place

    def build_total_lines(*figure_names: str) -> list[ReportLine]:
        return [
            _build_monthly_report_line(monthly_figures, get_figure_label(name, report_month, now), name, place)
            for name in figure_names
        ]

    def list_breakdown_keys(figure_name: str) -> list[str]:
        """Return a figure's breakdown keys, including those that occur only in the compared months."""
        keys = [key for figures in monthly_figures for key in figures.list_breakdown_keys(figure_name)]
        return list(dict.fromkeys(keys))

    def build_breakdown_lines(figure_name: str, breakdown: str, labels: dict[str, str]) -> list[ReportLine]:
        return [
            _build_monthly_report_line(
                monthly_figures, labels.get(key, key), figure_name, place, key=key, breakdown=breakdown
            )
            for key in list_breakdown_keys(figure_name)
        ]

    channel_names = {code: str(label) for code, label in Channel.choices}
    category_keys = [*list_breakdown_keys("about"), *list_breakdown_keys("opened")]
    category_names = {key: categories.get_category_name(key) for key in category_keys}
    return {
        "heard": [
            *build_total_lines("heard"),
            *build_breakdown_lines("heard", "channel", channel_names),
            *build_breakdown_lines("about", "category", category_names),
        ],
        "doing": [
            *build_total_lines("opened"),
            *build_breakdown_lines("opened", "category", category_names),
            *build_total_lines("promised", "delivered", "withdrawn"),
        ],
        "judged": build_total_lines("solved", "not_solved", "unjudged", "reopened"),
        "decided": build_total_lines("decided"),
        "late": build_total_lines("late"),
        "urged": build_total_lines("urged", "watched"),
        "topics": [],
        "raised": build_total_lines("raised"),
        "meetings": build_total_lines("meetings"),
        "work": [],
        "problems": [],
    }


def _list_overdue_with_follow_up(report_month: Month, now: datetime) -> list[Matter]:
    """Return overdue matters, longest overdue first, with how often each was chased and if it is supervised.

    For a past month, return the matters that were overdue at its end, in their state at that time.
    """
    reminder_entries = Entry.objects.filter(
        match_done_before(report_month.end), thread=OuterRef("thread"), verb="urged"
    )
    reminder_count = reminder_entries.values("thread").annotate(n=Count("pk")).values("n")
    matters = (
        month_queries.list_records_counted_in_month("late", report_month, key="", now=now)
        .select_related("thread", "holder")
        .defer("description")
        .annotate(
            urged=Subquery(reminder_count),
            watched=reminders.match_supervised_matter(report_month.end),
        )
    )
    if report_month.end > now:
        return list(matters)
    return as_of.rewind_overdue_matters_in_memory(matters, report_month.end)


def _group_overdue_by_unit(late: list[Matter]) -> list[OverdueUnit]:
    """Group matters that are sorted longest overdue first; the unit with the most of them comes first."""
    matters_by_unit: dict[int, list[Matter]] = {}
    for matter in late:
        matters_by_unit.setdefault(matter.holder_id, []).append(matter)

    units = [
        OverdueUnit(name=matters[0].holder.title, n=len(matters), longest_overdue=matters[0])
        for matters in matters_by_unit.values()
    ]
    return sorted(units, key=lambda unit: -unit.n)


def list_visible_report_sections(viewer: Viewer) -> list[str]:
    """Return the report sections that the viewer may read and comment on; hot topics are restricted."""
    return [code for code in SECTIONS if code != "topics" or viewer.can_somewhere("matter.steer")]


def _list_report_hot_topics(viewer: Viewer, place: str) -> QuerySet[Topic]:
    topics = gate.filter_visible(annotate_public_title(Topic.objects.order_by("rank")), viewer, "list")
    if place:
        topics = topics.filter(place_path__below=place)
    return topics[:TOPICS]


def _list_decided_items(report_month: Month, now: datetime) -> list[AgendaItem]:
    """Return the latest `DECIDED` agenda items that got a result in a month, oldest first."""
    newest_first = month_queries.list_records_counted_in_month("decided", report_month, key="", now=now)
    items = list(newest_first.select_related("meeting__thread")[:DECIDED])
    items.reverse()
    return items


def _add_progress(items: list[AgendaItem], report_month: Month, now: datetime) -> list[DecidedItem]:
    last_day = min(last_day_of_month(report_month.first), to_local_date(now))
    progress = map_resolution_progress({item.meeting_id for item in items}, last_day)
    return [DecidedItem(item, progress.get(ItemKey(item.meeting_id, item.order), "")) for item in items]


def _count_figures_and_rates(
    report_month: Month, now: datetime
) -> tuple[list[MonthFigures], list[RateSet], list[AgendaItem]]:
    """Return the figures and rates of a month and its comparison months, and its decided agenda items."""
    months = [report_month, *report_month.compared]
    scopes = []
    for period in months:
        until = period.end if period.end <= now else None
        scopes.append(RateScope((period.number,), place=period.place, until=until))

    # This is called only to fill its cache. It reads the register once for all the months that have ended, whereas
    # `count_month_figures` would otherwise read it once for each.
    as_of.find_matters_overdue_at_times([period.end for period in months if period.end <= now])
    monthly_figures = month_queries.count_month_figures(months, month_queries.FIGURE_TYPES, now)

    minimum_sample_size = rates.get_minimum_sample_size(to_local_date(now))
    monthly_rates = rates.compute_rates_for_scopes(scopes, now=now, least=minimum_sample_size)

    has_decided_items = monthly_figures[0].get_count("decided") > 0
    decided_items = _list_decided_items(report_month, now) if has_decided_items else []
    return monthly_figures, monthly_rates, decided_items


def build_month_report(report_month: Month, places: list[Place], viewer: Viewer, *, now: datetime) -> MonthReport:
    """Build the monthly report in a fixed number of queries."""
    with register_queries.pin_latest_register_hash(register_queries.get_latest_register_hash()):
        monthly_figures, monthly_rates, decided = get_cached_count(
            lambda: _count_figures_and_rates(report_month, now), "report", report_month, now=now
        )
        late = _list_overdue_with_follow_up(report_month, now)
        lines = _build_report_lines_by_section(monthly_figures, report_month, now)

    notes = {
        note.section: note
        for note in MonthNote.objects.filter(month=report_month.number, place_path=report_month.place)
    }
    headings = [get_figure_label(figure_name, report_month, now) for figure_name in COMMUNITY_TABLE_FIGURES]
    community_rows = []
    if not report_month.place:  # only the sub-district's report compares communities
        for place in places:
            community_lines = [
                _build_monthly_report_line(monthly_figures, heading, figure_name, place.path)
                for heading, figure_name in zip(headings, COMMUNITY_TABLE_FIGURES, strict=True)
            ]
            community_rows.append((place.title, community_lines))

    current_rates, *compared_rates = monthly_rates
    is_over = report_month.end <= now
    topics = [] if is_over else list(_list_report_hot_topics(viewer, report_month.place))
    return MonthReport(
        month=report_month,
        sections=[
            ReportSection(code, str(TITLES[code]), lines[code], notes.get(code))
            for code in list_visible_report_sections(viewer)
        ],
        community_rows=community_rows,
        rates=current_rates,
        overdue_matters=late[:LATE],
        topics=topics,
        made_at=now,
        communities=places,
        community_headings=headings,
        compared_rates=compared_rates,
        overdue_units=_group_overdue_by_unit(late),
        decided_items=_add_progress(decided, report_month, now),
    )
