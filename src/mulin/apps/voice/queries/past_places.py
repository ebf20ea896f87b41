"""Where a report or matter lay when something happened to it, for counts by place.

An open one follows a place that is moved or merged, but what happened before stays with the place of that time. In
each function, `thread` and `path` are the lookups from the counted row to its thread and to its present place's path.
"""

from __future__ import annotations

from datetime import datetime
from typing import Any

from django.db.models import CharField, F, OuterRef, Q, QuerySet, Subquery
from django.db.models.functions import Cast, Coalesce
from django.db.models.lookups import LessThan

from mulin.apps.voice.models import FormerPlace, Matter
from mulin.apps.voice.queries.act_days import select_given_day
from mulin.core.db.sql_values import SqlValue
from mulin.core.records.models import Entry


def _select_place(had_not_left: Q, thread: str, path: str) -> SqlValue:
    former_places = FormerPlace.objects.filter(had_not_left, thread=OuterRef(thread), change__undone_at=None)
    former_path = Subquery(former_places.order_by("until", "pk").values("place_path")[:1])
    return Coalesce(former_path, F(path), output_field=CharField())


def select_place_at(column: str, thread: str = "thread", path: str = "place_path") -> SqlValue:
    """Return an expression for a row's place at the moment in one of its columns."""
    return _select_place(Q(until__gt=OuterRef(column)), thread, path)


def select_place_before(end: datetime) -> SqlValue:
    """Return an expression for a matter's place just before a month ended."""
    return _select_place(Q(until__gte=end), "thread", "place_path")


def select_due_commitment_place() -> SqlValue:
    """Return an expression for a commitment's place when it was delivered or fell due, whichever came first."""
    had_not_left = Q(until__gt=OuterRef("delivered_at")) | Q(change__on__gt=OuterRef("due_on"))
    return _select_place(had_not_left, "matter__thread", "matter__place_path")


def select_commitment_place(column: str) -> SqlValue:
    """Return an expression for a commitment's place at the moment in one of its columns."""
    return select_place_at(column, "matter__thread", "matter__place_path")


def select_round_place(month_field: str) -> SqlValue:
    """Return an expression for a round's place in the month by which it is counted: "due_month" or "end_month"."""
    if month_field == "due_month":
        # An answer stays with the community in which it was given, even if its deadline came after the move.
        had_not_left = Q(until__gt=OuterRef("answered_at")) | Q(until__gte=OuterRef("answer_due"))
        return _select_place(had_not_left, "matter__thread", "place_path")
    return select_place_at("ended_at", "matter__thread")


def _map_closing_places(condition: Q) -> dict[int, str]:
    """Return, by thread, where those matters were closed whose end was typed only after their place had moved."""
    left_since = FormerPlace.objects.filter(condition, until__gt=F("thread__matter__closed_at"), change__undone_at=None)
    return dict(left_since.order_by("-until", "-pk").values_list("thread", "place_path"))  # so the earliest one stays


def get_shown_path(matter: Matter) -> str:
    """Return the path of an open matter's present place, or of the one in which it was closed."""
    closing_places = _map_closing_places(Q(thread=matter.thread_id)) if matter.closed_at else {}
    return closing_places.get(matter.thread_id, matter.place_path)


def match_matters_of_place(path: str) -> Q:
    """Return the condition that a matter is open in a place or was closed there; it keeps the index on the path."""
    is_stored_here = Q(place_path__below=path)
    closing_places = _map_closing_places(Q()) if path else {}
    if not closing_places:
        return is_stored_here

    closed_here = {thread_id for thread_id, closed_in in closing_places.items() if closed_in.startswith(path)}
    closed_elsewhere = closing_places.keys() - closed_here
    return (is_stored_here & ~Q(thread__in=sorted(closed_elsewhere))) | Q(thread__in=sorted(closed_here))


def match_threads_ever_in(path: str) -> Q:
    """Return the condition that a row's thread lies or once lay in a place; far cheaper than its place on a day."""
    former_threads = FormerPlace.objects.filter(place_path__below=path).values("thread")
    return Q(thread__place_path__below=path) | Q(thread__in=former_threads)


def annotate_opening_place(matters: QuerySet[Matter]) -> QuerySet[Any]:
    """Give matters `counted_in`, their place on the day on which they were accepted."""
    return matters.annotate(counted_in=select_place_at("opened_at"))


def annotate_step_place(entries: QuerySet[Entry]) -> QuerySet[Any]:
    """Give entries `counted_in`, the place of their report or matter on the day of their step."""
    # Nothing is typed before it happens, so the day that staff gave matters only for an entry typed after the move.
    was_dated_before = Q(LessThan(OuterRef("given_day"), Cast("change__on", CharField())))
    had_not_left = Q(until__gt=OuterRef("at")) | was_dated_before
    place = _select_place(had_not_left, "thread", "thread__place_path")
    return entries.alias(given_day=select_given_day()).annotate(counted_in=place)
