"""Counts of voices, matters and commitments that texts may quote."""

from __future__ import annotations

from collections.abc import Callable
from datetime import date
from typing import Any

from django.db.models import Q, QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.models import Commitment, Matter, Round, Voice
from mulin.apps.voice.queries.act_days import match_done_between
from mulin.apps.voice.queries.as_of import select_past_voice_place
from mulin.apps.voice.queries.past_places import (
    annotate_opening_place,
    annotate_step_place,
    select_commitment_place,
    select_round_place,
)
from mulin.apps.voice.queries.undone_verdicts import exclude_undone_verdicts
from mulin.apps.voice.rules.matter import Phase
from mulin.apps.voice.rules.state import RoundResult
from mulin.core.dates import end_of_day, start_of_day
from mulin.core.db.sql_values import SqlValue
from mulin.core.records import figures
from mulin.core.records.figures import QuotableFigure
from mulin.core.records.models import Entry, Thread


def _build_date_range_filter(column: str, since: date, until: date) -> Q:
    return Q(**{f"{column}__gte": start_of_day(since), f"{column}__lt": end_of_day(until)})


def _build_row_counter(rows: QuerySet[Any], time_column: str, path: SqlValue) -> Callable[[str, date, date], int]:
    """Return a function that counts the rows within a period and a place."""

    def count_rows(place: str, since: date, until: date) -> int:
        in_period = _build_date_range_filter(time_column, since, until)
        counted_rows: QuerySet[Any] = rows.alias(counted_in=path).filter(in_period, counted_in__below=place)
        return counted_rows.count()

    return count_rows


def _count_heard_voices(place: str, since: date, until: date) -> int:
    heard = Voice.objects.exclude(state__in=Voice.GONE)
    count_rows = _build_row_counter(heard, "heard_at", select_past_voice_place(end_of_day(until)))
    return count_rows(place, since, until)


def _list_threads_of_opened_matters(place: str, since: date, until: date) -> QuerySet[Thread]:
    matters = Matter.objects.exclude(phase=Phase.MERGED).filter(_build_date_range_filter("opened_at", since, until))
    matters = annotate_opening_place(matters).filter(counted_in__below=place)
    return Thread.objects.filter(matter__in=matters)


def _list_threads_of_solved_matters(place: str, since: date, until: date) -> QuerySet[Thread]:
    """Return the threads of matters that speakers confirmed as solved in a period and that have not recurred.

    When a problem recurs, the result of its round changes from SOLVED to AGAIN, so the round no longer matches.
    """
    rounds = Round.objects.alias(counted_in=select_round_place("end_month")).filter(
        _build_date_range_filter("ended_at", since, until), result=RoundResult.SOLVED, counted_in__below=place
    )
    matters = Matter.objects.exclude(phase=Phase.MERGED).filter(pk__in=rounds.values("matter"))
    return Thread.objects.filter(matter__in=matters)


def _count_reopenings(place: str, since: date, until: date) -> int:
    reopenings = annotate_step_place(Entry.objects.all()).filter(
        thread__kind="matter", verb="reopened", counted_in__below=place
    )
    in_period = match_done_between(start_of_day(since), end_of_day(until))
    return exclude_undone_verdicts(reopenings.filter(in_period)).count()


def register_figures() -> None:
    delivered = Commitment.with_unpromised.all()  # the default manager leaves out those that were never promised
    reopened = QuotableFigure("reopened", _("未解决重办次数"), _count_reopenings)
    # `against` names the figure to show beside one that would look too good alone.
    for figure in (
        QuotableFigure("heard", _("收到的反映"), _count_heard_voices),
        QuotableFigure(
            "opened",
            _("新受理的事项"),
            lambda *place_and_period: _list_threads_of_opened_matters(*place_and_period).count(),
            _list_threads_of_opened_matters,
        ),
        QuotableFigure(
            "delivered",
            _("单位办结次数"),
            _build_row_counter(delivered, "delivered_at", select_commitment_place("delivered_at")),
            against=reopened,
        ),
        QuotableFigure(
            "solved",
            _("反映人确认解决的事项"),
            lambda *place_and_period: _list_threads_of_solved_matters(*place_and_period).count(),
            _list_threads_of_solved_matters,
            against=reopened,
        ),
    ):
        figures.register(figure)
