"""The figures of a month, counted in one query, and the rows behind each figure.

A past month's figures change only if something that happened in it is entered late or corrected: see `as_of`.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any, NamedTuple

from django.db.models import CharField, Count, F, Manager, OuterRef, Q, QuerySet, Subquery, Value

from mulin.apps.voice.models import Commitment, Escalation, Matter, Round, Voice
from mulin.apps.voice.queries import as_of
from mulin.apps.voice.queries.act_days import match_done_between, select_given_day
from mulin.apps.voice.queries.cached_counts import get_cached_count
from mulin.apps.voice.queries.past_places import (
    annotate_opening_place,
    annotate_step_place,
    select_commitment_place,
    select_place_at,
    select_place_before,
    select_round_place,
)
from mulin.apps.voice.rules.matter import LIVE
from mulin.apps.voice.rules.month import Month
from mulin.apps.voice.rules.state import RoundResult
from mulin.core.dates import end_of_day, start_of_day
from mulin.core.db.community_paths import select_community_path
from mulin.core.db.sql_values import SqlValue
from mulin.core.meetings.models import AgendaItem, Meeting
from mulin.core.meetings.queries import HELD_STATES
from mulin.core.records.models import Entry

NOT_SOLVED = (RoundResult.NOT_SOLVED, RoundResult.AGAIN, RoundResult.EXPLAINED)


@dataclass(frozen=True, kw_only=True)
class Days(Month):
    """Any range of days, where the monthly report's figures ask for a month."""

    first_day: date
    last_day: date

    @classmethod
    def between(cls, first_day: date, last_day: date, place: str = "") -> Days:
        """Return the days from one to another, both included."""
        return cls(100 * first_day.year + first_day.month, place, first_day=first_day, last_day=last_day)

    @property
    def start(self) -> datetime:
        """Return the midnight at which the first day starts."""
        return start_of_day(self.first_day)

    @property
    def end(self) -> datetime:
        """Return the midnight at which the last day ends."""
        return end_of_day(self.last_day)

    @property
    def following(self) -> int:
        """Return the number of the month after the last day's."""
        return Month(100 * self.last_day.year + self.last_day.month).following


class FigureType(NamedTuple):
    """A type of monthly figure: its queryset, breakdown key ("" for none) and ordering column.

    The rows have `counted_in`, the path of the place where the counted thing happened.
    """

    rows: Callable[[Month, datetime], QuerySet[Any]]
    breakdown_by: str | Callable[[Month], SqlValue]
    order: str

    def build_breakdown_key(self, month: Month) -> SqlValue:
        """Return the expression that the figure is broken down by, as of the end of the month."""
        return F(self.breakdown_by) if isinstance(self.breakdown_by, str) else self.breakdown_by(month)


def _build_within_month_filter(column: str, month: Month) -> Q:
    return Q(**{f"{column}__gte": month.start, f"{column}__lt": month.end})


def build_voices_in_month_filter(month: Month) -> Q:
    """Return the filter for the residents' reports (voices) that were heard in a month."""
    return _build_within_month_filter("heard_at", month) & ~Q(state=Voice.State.MISTAKE)


def _list_steps_done_in_month(verb: str, month: Month) -> QuerySet[Any]:
    return annotate_step_place(Entry.objects.filter(match_done_between(month.start, month.end), verb=verb))


def _list_month_voices(month: Month, _now: datetime) -> QuerySet[Voice]:
    voices = Voice.objects.filter(build_voices_in_month_filter(month))
    return voices.annotate(counted_in=as_of.select_past_voice_place(month.end))


def _list_opened_matters(month: Month, _now: datetime) -> QuerySet[Matter]:
    matters = Matter.objects.filter(
        ~as_of.match_matters_merged_before(month.end), _build_within_month_filter("opened_at", month)
    )
    return annotate_opening_place(matters)


def _build_commitments_figure(commitments: Manager[Commitment], column: str) -> FigureType:
    def list_commitments(month: Month, _now: datetime) -> QuerySet[Commitment]:
        in_month = commitments.filter(_build_within_month_filter(column, month))
        return in_month.annotate(counted_in=select_commitment_place(column))

    return FigureType(rows=list_commitments, breakdown_by="", order=column)


def _build_ended_rounds_figure(*results: str) -> FigureType:
    def list_ended_rounds(month: Month, _now: datetime) -> QuerySet[Any]:
        # `stood` is the round's result as it stood at the end of the month.
        return (
            Round.objects.filter(end_month__gte=month.number, end_month__lt=month.following)
            .filter(_build_within_month_filter("ended_at", month))
            .annotate(stood=as_of.select_past_round_result(month.end), counted_in=select_round_place("end_month"))
            .filter(stood__in=[str(result) for result in results])
        )

    return FigureType(rows=list_ended_rounds, breakdown_by="", order="ended_at")


def _list_reopened_rounds(month: Month, _now: datetime) -> QuerySet[Round]:
    """Return the second and later rounds begun in a month, except those merged away before its end."""
    later_rounds = Round.objects.filter(_build_within_month_filter("started_at", month), number__gt=1)
    later_rounds = later_rounds.exclude(result=RoundResult.MERGED, ended_at__lt=month.end)
    return later_rounds.annotate(counted_in=select_place_at("started_at", "matter__thread"))


def _list_overdue_matters(month: Month, now: datetime) -> QuerySet[Matter]:
    """Return the matters overdue now or, for a past month, overdue at its end."""
    if month.end <= now:
        matters = Matter.objects.filter(thread__in=[*as_of.find_matters_overdue_at_time(month.end)])
    else:
        matters = Matter.objects.filter(phase__in=[*LIVE], due_at__lte=now)
    return matters.annotate(counted_in=select_place_before(month.end))


def _list_escalations(month: Month, now: datetime) -> QuerySet[Escalation]:
    escalations = Escalation.objects.filter(_build_within_month_filter("at", month), at__lte=now)
    return escalations.annotate(counted_in=select_place_at("at", "matter__thread", "matter__place_path"))


def _list_supervised_matters(month: Month, _now: datetime) -> QuerySet[Matter]:
    """Return the matters whose supervision began or went on in a month, each where that was first so."""
    steps = _list_steps_done_in_month("watched", month)
    first_place = steps.filter(thread=OuterRef("thread")).order_by("seq").values("counted_in")[:1]
    return Matter.objects.filter(thread__in=steps.values("thread")).annotate(counted_in=Subquery(first_place))


def _list_decided_items(month: Month, _now: datetime) -> QuerySet[AgendaItem]:
    items = AgendaItem.objects.filter(
        _build_within_month_filter("meeting__starts_at", month), meeting__state__in=HELD_STATES, postponed=False
    )
    return items.exclude(disposition="").annotate(counted_in=F("meeting__place_path"))


def _list_held_meetings(month: Month, _now: datetime) -> QuerySet[Meeting]:
    meetings = Meeting.objects.filter(_build_within_month_filter("starts_at", month), state__in=HELD_STATES)
    return meetings.annotate(counted_in=F("place_path"))


FIGURE_TYPES = {
    "heard": FigureType(rows=_list_month_voices, breakdown_by="channel", order="heard_at"),
    # The voices that were linked to a matter at the end of the month, by that matter's category.
    "about": FigureType(
        rows=lambda month, now: _list_month_voices(month, now).filter(
            Q(links__undone_at=None) | Q(links__undone_at__gte=month.end), links__at__lt=month.end
        ),
        breakdown_by=lambda month: as_of.select_past_matter_category(month.end, "links__matter"),
        order="heard_at",
    ),
    "opened": FigureType(
        rows=_list_opened_matters,
        breakdown_by=lambda month: as_of.select_past_matter_category(month.end),
        order="opened_at",
    ),
    "promised": _build_commitments_figure(Commitment.objects, "promised_at"),
    "delivered": _build_commitments_figure(Commitment.with_unpromised, "delivered_at"),
    "solved": _build_ended_rounds_figure(RoundResult.SOLVED),
    "not_solved": _build_ended_rounds_figure(*NOT_SOLVED),
    "unjudged": _build_ended_rounds_figure(RoundResult.UNJUDGED),
    "withdrawn": _build_ended_rounds_figure(RoundResult.WITHDRAWN),
    "reopened": FigureType(rows=_list_reopened_rounds, breakdown_by="", order="started_at"),
    "late": FigureType(rows=_list_overdue_matters, breakdown_by="", order="due_at"),
    "raised": FigureType(rows=_list_escalations, breakdown_by="", order="at"),
    "urged": FigureType(
        rows=lambda month, _now: _list_steps_done_in_month("urged", month), breakdown_by="", order="at"
    ),
    "watched": FigureType(rows=_list_supervised_matters, breakdown_by="", order="opened_at"),
    "decided": FigureType(rows=_list_decided_items, breakdown_by="", order="meeting__starts_at"),
    "meetings": FigureType(rows=_list_held_meetings, breakdown_by="", order="starts_at"),
}


def _list_counted_records_in_place(kind: FigureType, month: Month, now: datetime) -> QuerySet[Any]:
    records: QuerySet[Any] = kind.rows(month, now)
    return records.filter(counted_in__below=month.place) if month.place else records


def list_records_counted_in_month(figure_name: str, month: Month, key: str, *, now: datetime) -> QuerySet[Any]:
    """Return the rows that a monthly figure counts, newest first; overdue matters come longest overdue first."""
    kind = FIGURE_TYPES[figure_name]
    records = _list_counted_records_in_place(kind, month, now)
    if key and kind.breakdown_by:
        records = records.annotate(key=kind.build_breakdown_key(month)).filter(key=key)
    # Selected again by primary key, so that a row that a join repeats is listed once.
    place = Subquery(kind.rows(month, now).filter(pk=OuterRef("pk")).values("counted_in")[:1])
    records = records.model._default_manager.filter(pk__in=records.values("pk")).annotate(counted_in=place)
    if records.model is Entry:
        records = records.annotate(given_day=select_given_day())
    ordering = kind.order if figure_name == "late" else f"-{kind.order}"
    ordered_records: QuerySet[Any] = records.order_by(ordering, "-pk")
    return ordered_records


class MonthFigures:
    """A month's counts by figure type, community and breakdown key; an empty community or key means all."""

    def __init__(self) -> None:
        self.counts: Counter[tuple[str, str, str]] = Counter()

    def add_count(self, figure_name: str, place: str, key: str, n: int) -> None:
        """Add a count for one community and key, and to the totals that include it."""
        for path in {"", place}:
            for breakdown_key in {"", key}:
                self.counts[figure_name, path, breakdown_key] += n

    def get_count(self, figure_name: str, *, place: str = "", key: str = "") -> int:
        """Return one figure, in total or for a community or breakdown key."""
        return self.counts[figure_name, place, key]

    def count_by_community(self, figure_name: str) -> Counter[str]:
        """Return a figure for each community that has any of it."""
        counts = self.counts.items()
        return Counter({path: count for (name, path, key), count in counts if name == figure_name and path and not key})

    def list_breakdown_keys(self, figure_name: str) -> list[str]:
        """Return a figure's breakdown keys, largest count first."""
        totals = {
            key: count for (name, path, key), count in self.counts.items() if name == figure_name and key and not path
        }
        return sorted(totals, key=lambda key: (-totals[key], key))


def get_month_figures(month: Month, *figure_names: str, now: datetime) -> MonthFigures:
    """Return the wanted figures of a month, or all, counted in one query at most once a minute."""

    def count_figures() -> MonthFigures:
        [figures] = count_month_figures([month], figure_names or tuple(FIGURE_TYPES), now)
        return figures

    return get_cached_count(count_figures, month, figure_names, now=now)


def count_month_figures(
    months: Sequence[Month], figure_names: Iterable[str], now: datetime, *, with_breakdown: bool = True
) -> list[MonthFigures]:
    """Count the wanted figures of several months in one query."""

    def build_text_literal(value: str) -> Value:
        return Value(value, output_field=CharField())

    queries = []
    for figure_name in figure_names:
        kind = FIGURE_TYPES[figure_name]
        has_keys = with_breakdown and kind.breakdown_by
        for month in months:
            columns = {
                "of_month": Value(month.number),
                "figure": build_text_literal(figure_name),
                "home": select_community_path("counted_in"),
                "key": kind.build_breakdown_key(month) if has_keys else build_text_literal(""),
            }
            records = (
                _list_counted_records_in_place(kind, month, now).order_by().annotate(**columns).values_list(*columns)
            )
            has_duplicates = figure_name == "about"  # its join repeats a voice once for each link
            queries.append(records.annotate(n=Count("pk", distinct=has_duplicates)))

    figures_by_month = {month.number: MonthFigures() for month in months}
    combined = queries[0].union(*queries[1:], all=True) if len(queries) > 1 else queries[0]
    for number, figure_name, community_path, key, count in combined:
        figures_by_month[number].add_count(figure_name, community_path, key, count)
    return list(figures_by_month.values())
