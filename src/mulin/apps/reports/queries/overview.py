"""The figures of the overview, for the sub-district or one community, in a fixed number of queries."""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass, field
from datetime import date, datetime, timedelta
from typing import Any, NamedTuple

from django.db.models import Case, Count, F, IntegerField, Min, Q, QuerySet, When

from mulin.apps.reports.queries.figures import ON_TIME, FigureQuery, build_overview_figure_queries
from mulin.apps.reports.queries.month import build_voices_in_month_filter
from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries import rates
from mulin.apps.voice.queries.cached_counts import get_cached_count
from mulin.apps.voice.queries.matters import build_state_condition, compute_week_end
from mulin.apps.voice.queries.past_places import select_place_at
from mulin.apps.voice.rules.matter import LIVE
from mulin.apps.voice.rules.month import Month
from mulin.apps.voice.rules.rates import Rate, list_months_backwards_from
from mulin.apps.voice.rules.state import RoundResult
from mulin.core.dates import to_local_date
from mulin.core.db.community_paths import select_community_path
from mulin.core.gate import Viewer

OFFICE = "office.see"
COMMUNITY = "community.see"
STEER = "matter.steer"
STATES = ("late", "week", "running", "returned", "climbed", "meeting", "proposals", "watched")
TREND_MONTHS = 12
TOTAL = ""  # the key of the sum over all groups


@dataclass(frozen=True)
class Period:
    """A run of whole months, earliest first."""

    months: tuple[Month, ...]

    @classmethod
    def ending_this_month(cls, now: datetime, count: int) -> Period:
        """Return the period of `count` months that ends with the current month."""
        this_month = int(f"{to_local_date(now):%Y%m}")
        numbers = reversed(list_months_backwards_from(this_month, count))
        return cls(tuple(Month(number) for number in numbers))

    @property
    def first_day(self) -> date:
        """Return the first day of the period's first month."""
        return self.months[0].first

    @property
    def last_day(self) -> date:
        """Return the last day of the period's last month."""
        return Month(self.months[-1].following).first - timedelta(days=1)


class LateUnit(NamedTuple):
    """A responsible organisation (unit) with overdue matters: how many, and when the oldest fell due."""

    uuid: str
    name: str
    name_en: str
    n: int
    since: datetime


class Building(NamedTuple):
    """A building with open matters; its coordinates are None if it is not on the map."""

    path: str
    lon_e7: int | None
    lat_e7: int | None
    running: int
    late: int


@dataclass
class Overview:
    """The overview's counts by group: by community, or by category within one. `TOTAL` is the sum."""

    year: Period
    period: Period
    least: int  # the smallest sample for which a rate is shown
    monthly: Counter[tuple[str, str, int]] = field(default_factory=Counter)  # figure, group, month
    counts: Counter[tuple[str, str]] = field(default_factory=Counter)  # state or figure, group
    channels: Counter[tuple[str, str]] = field(default_factory=Counter)  # of this month's requests: channel, community
    late_units: list[LateUnit] = field(default_factory=list)
    buildings: list[Building] = field(default_factory=list)

    def add_count(self, name: str, group: str, n: int, month: int = 0) -> None:
        """Add a count to a figure, for one community or category and for the total; with `month`, to that month's."""
        for key in {group, TOTAL}:  # a set, so that the total's own key is counted only once
            if month:
                self.monthly[name, key, month] += n
            else:
                self.counts[name, key] += n

    def has_figures(self, group: str) -> bool:
        """Return whether anything was counted for a community or category."""
        return any(count and key[1] == group for key, count in (*self.monthly.items(), *self.counts.items()))

    def list_monthly_counts(self, name: str, group: str = TOTAL) -> list[int]:
        """Return a figure's value for each of the last twelve months."""
        return [self.monthly[name, group, month.number] for month in self.year.months]

    def sum_period(self, name: str, group: str = TOTAL) -> int:
        """Return a figure's sum over the chosen period."""
        return sum(self.monthly[name, group, month.number] for month in self.period.months)

    def get_completion_rate(self, group: str = TOTAL) -> Rate:
        """Return the share of due commitments that the responsible organisation reported done in time."""
        return Rate(self.counts["on-time", group], self.counts["due", group], least=self.least)

    def get_solved_rate(self, group: str = TOTAL) -> Rate:
        """Return the share of evaluated attempts at a matter (rounds) that the residents called solved."""
        solved_count = self.sum_period("solved", group)
        judged_count = self.sum_period("judged", group)
        unjudged_count = self.sum_period("unjudged", group)
        return Rate(solved_count, judged_count, silent=unjudged_count, least=self.least)

    def count_channels(self) -> list[tuple[str, int]]:
        """Return this month's number of residents' reports (voices) by intake channel, largest first."""
        totals: Counter[str] = Counter()
        for (channel, _community), count in self.channels.items():
            totals[channel] += count

        channels = sorted(totals, key=lambda channel: (-totals[channel], channel))
        return [(channel, totals[channel]) for channel in channels]


class _OverviewCounter:
    """The queries that fill one `Overview`."""

    def __init__(self, viewer: Viewer, place: str, span: int, now: datetime) -> None:
        self.viewer = viewer
        self.place = place
        self.now = now
        today = to_local_date(now)
        self.figures = build_overview_figure_queries(today)
        self.overview = Overview(
            year=Period.ending_this_month(now, TREND_MONTHS),
            period=Period.ending_this_month(now, span),
            least=rates.get_minimum_sample_size(today),
        )

    def build_place_filter(self, path: str = "place_path") -> Q:
        if self.place:
            return Q(**{f"{path}__below": self.place})
        return self.viewer.build_scope_filter(OFFICE, path)

    def select_grouped_rows(self, figure: FigureQuery) -> QuerySet[Any]:
        """Return a statistic's records, each annotated with its community or, within one, its category."""
        group = F(figure.category) if self.place else select_community_path("counted_in")
        rows_in_place = figure.placed_rows.filter(self.build_place_filter("counted_in"))
        rows: QuerySet[Any] = rows_in_place.order_by().annotate(group=group)
        return rows

    def count_by_month(self, name: str, moment: str) -> None:
        """Count a figure for each month of the trend; `moment` names the field that dates a row."""
        months = self.overview.year.months
        # Latest month first, since a row gets the first case that it matches.
        month_cases = (
            When(Q(**{f"{moment}__gte": trend_month.start}), then=trend_month.number)
            for trend_month in reversed(months)
        )
        rows = self.select_grouped_rows(self.figures[name]).filter(
            **{f"{moment}__gte": months[0].start, f"{moment}__lt": months[-1].end}
        )

        monthly = rows.annotate(month=Case(*month_cases, output_field=IntegerField())).values_list("group", "month")
        for group, month, count in monthly.annotate(n=Count("pk")):
            self.overview.add_count(name, group, count, month)

    def count_rounds(self) -> None:
        """Count the ended attempts at matters (rounds) per month: evaluated, unevaluated and solved."""
        judged = self.figures["judged"]
        judged_or_not = judged.rows | self.figures["unjudged"].rows
        ended = judged._replace(rows=judged_or_not)  # grouped by the same fields as the judged ones
        month_numbers = [month.number for month in self.overview.year.months]
        rows = self.select_grouped_rows(ended).filter(end_month__in=month_numbers)
        for group, month, result, count in rows.values_list("group", "end_month", "result").annotate(n=Count("pk")):
            figure_name = "unjudged" if result == RoundResult.UNJUDGED else "judged"
            solved_count = count if result == RoundResult.SOLVED else 0
            self.overview.add_count(figure_name, group, count, month)
            self.overview.add_count("solved", group, solved_count, month)

    def count_due_commitments(self) -> None:
        period = self.overview.period
        rows = self.select_grouped_rows(self.figures["due"]).filter(due_on__range=(period.first_day, period.last_day))
        count_rows = rows.values_list("group").annotate(n=Count("pk"), kept=Count("pk", filter=ON_TIME))
        for group, due_count, on_time_count in count_rows:
            self.overview.add_count("due", group, due_count)
            self.overview.add_count("on-time", group, on_time_count)

    def count_open_matters(self) -> None:
        """Count the open matters that are in each of `STATES`, and those that await their follow-up call."""
        state_counts = {
            name: Count("pk", filter=build_state_condition(name, self.now, compute_week_end(self.now)))
            for name in STATES
        }
        open_matters = Matter.objects.filter(phase__in=[*LIVE])
        figure = self.figures["pinned"]._replace(rows=open_matters)  # grouped by today's place, as the pinned ones
        for group, *counts in self.select_grouped_rows(figure).values_list("group").annotate(**state_counts):
            for name, count in zip(STATES, counts, strict=True):
                self.overview.add_count(name, group, count)

        awaiting_call = Matter.objects.filter(self.build_place_filter(), build_state_condition("judging", self.now))
        self.overview.counts["judging", TOTAL] = awaiting_call.count()

    def count_late_units(self) -> None:
        """Count the overdue matters of each responsible unit, the unit with most first."""
        open_matters = Matter.objects.filter(phase__in=[*LIVE])
        overdue_matters = open_matters.filter(self.build_place_filter(), due_at__lte=self.now)
        units = overdue_matters.values_list("holder__uuid", "holder__name", "holder__name_en")
        unit_rows = units.annotate(n=Count("pk"), since=Min("due_at")).order_by("-n", "since", "holder")
        self.overview.late_units = [
            LateUnit(str(uuid), name, name_en, count, since) for uuid, name, name_en, count, since in unit_rows
        ]

    def count_buildings(self) -> None:
        """Count the open and the overdue matters of each building, for the map's pins."""
        matters = self.figures["pinned"].rows.filter(self.build_place_filter())
        places = matters.values_list("place__path", "place__lon_e7", "place__lat_e7")
        building_rows = places.annotate(n=Count("pk"), late=Count("pk", filter=Q(due_at__lte=self.now)))
        self.overview.buildings = [Building(*row) for row in building_rows.order_by("-n", "-late", "place__path")]

    def count_voices(self) -> None:
        """Count by community the residents' reports that are waiting, and those heard this month, also by channel."""
        month = self.overview.year.months[-1]
        is_waiting = Q(state=Voice.State.WAITING) & self.build_place_filter()
        is_heard = build_voices_in_month_filter(month) & self.build_place_filter("heard_in")
        voices = Voice.objects.alias(heard_in=select_place_at("heard_at")).filter(is_waiting | is_heard).order_by()
        places = (select_community_path(), select_community_path("heard_in"))
        count_rows = voices.values_list(*places, "channel").annotate(
            waiting=Count("pk", filter=is_waiting), heard=Count("pk", filter=is_heard)
        )

        for present_path, community_path, channel, waiting, heard in count_rows:
            self.overview.add_count("waiting", present_path, waiting)
            self.overview.add_count("heard", community_path, heard)
            self.overview.channels += Counter({(channel, community_path): heard})  # this leaves out a count of 0

    def count_all(self) -> Overview:
        """Run every count and return the filled-in overview."""
        self.count_by_month("opened", "opened_at")
        self.count_by_month("delivered", "delivered_at")
        self.count_rounds()
        self.count_due_commitments()
        self.count_open_matters()
        self.count_late_units()
        self.count_buildings()
        self.count_voices()
        return self.overview


def compute_overview(viewer: Viewer, *, place: str = "", span: int, now: datetime) -> Overview:
    """Count the overview of one community, or all the viewer oversees; cached for a minute if nothing changes."""
    scope = place or sorted(grant.path for grant in viewer.grants if grant.verb == OFFICE)
    return get_cached_count(
        lambda: _OverviewCounter(viewer, place, span, now).count_all(), "overview", scope, span, now=now
    )
