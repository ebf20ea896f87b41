"""The rows behind the overview's figures. The overview counts these querysets, and its links list them."""

from __future__ import annotations

from datetime import date
from typing import Any, NamedTuple

from django.db.models import F, Q, QuerySet

from mulin.apps.voice.models import Commitment, Matter, Round
from mulin.apps.voice.queries.past_places import (
    select_commitment_place,
    select_due_commitment_place,
    select_place_at,
    select_round_place,
)
from mulin.apps.voice.queries.rates import JUDGED
from mulin.apps.voice.rules.matter import LIVE, Phase
from mulin.apps.voice.rules.state import Outcome, RoundResult
from mulin.core.db.sql_values import SqlValue
from mulin.core.places.models import Kind

# A pin would reveal the home of somebody who is ill, frail or in a quarrel.
PRIVATE_CATEGORIES = ("care", "health", "noise")
# A commitment is on time if it was delivered on or before its due day, and the second condition alone says that. The
# first adds no rows, but is cheap and settles most of them, so SQLite need not convert those to local days in Python.
ON_TIME = Q(delivered_at__lt=F("due_on")) | Q(delivered_at__date__lte=F("due_on"))


class FigureQuery(NamedTuple):
    """The queryset that a figure counts, with the lookups of its date, category and unit.

    `place` is where the counted thing happened; `placed_rows` has it as `counted_in`.
    """

    rows: QuerySet[Any]
    day: str
    place: SqlValue
    category: str
    unit: str

    @property
    def placed_rows(self) -> QuerySet[Any]:
        """The rows, each with its place."""
        rows: QuerySet[Any] = self.rows.annotate(counted_in=self.place)
        return rows


def _build_matter_count_query(matters: QuerySet[Matter], place: SqlValue) -> FigureQuery:
    return FigureQuery(matters, day="opened_at__date", place=place, category="category", unit="holder")


def _build_commitment_count_query(condition: Q, day: str) -> FigureQuery:
    # The default manager leaves out work that a unit finished without promising it first. These figures count it too.
    commitments = Commitment.with_unpromised.filter(condition)
    place = select_due_commitment_place() if day == "due_on" else select_commitment_place("delivered_at")
    return FigureQuery(commitments, day=day, place=place, category="matter__category", unit="owner")


def _build_handling_round_count_query(*results: str) -> FigureQuery:
    rounds = Round.objects.filter(result__in=[str(result) for result in results])
    place = select_round_place("end_month")
    return FigureQuery(rounds, day="ended_at__date", place=place, category="matter__category", unit="unit")


def build_overview_figure_queries(today: date) -> dict[str, FigureQuery]:
    """Return the query of every overview figure, keyed by the name used in its URL.

    A commitment is `due` once it is delivered or its day has passed, so that a unit cannot raise its rate by leaving
    work undone or by dropping it afterwards.
    """
    delivered = Q(delivered_at__isnull=False)
    overdue = Q(delivered_at=None, dropped_at=None, due_on__lt=today, matter__phase__in=[*LIVE], matter__ends_at=None)
    given_up = Q(delivered_at=None, dropped_at__date__gt=F("due_on")) & ~Q(matter__outcome=Outcome.WITHDRAWN)
    open_public_matters = Matter.objects.filter(phase__in=[*LIVE], thread__public=True)
    return {
        "opened": _build_matter_count_query(Matter.objects.exclude(phase=Phase.MERGED), select_place_at("opened_at")),
        "pinned": _build_matter_count_query(
            open_public_matters.filter(place__kind=Kind.BUILDING).exclude(category__in=PRIVATE_CATEGORIES),
            F("place_path"),
        ),
        "delivered": _build_commitment_count_query(delivered, "delivered_at__date"),
        "due": _build_commitment_count_query(delivered | overdue | given_up, "due_on"),
        "on-time": _build_commitment_count_query(ON_TIME, "due_on"),
        "missed": _build_commitment_count_query(Q(delivered_at__date__gt=F("due_on")) | overdue | given_up, "due_on"),
        "judged": _build_handling_round_count_query(*JUDGED),
        "solved": _build_handling_round_count_query(RoundResult.SOLVED),
        "not-solved": _build_handling_round_count_query(
            *(result for result in JUDGED if result is not RoundResult.SOLVED)
        ),
        "unjudged": _build_handling_round_count_query(RoundResult.UNJUDGED),
    }
