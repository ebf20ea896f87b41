"""Queries for the stops of visiting rounds: all that count, the open ones, and the visited ones."""

from __future__ import annotations

from django.db.models import Exists, F, OuterRef, Q, QuerySet

from mulin.apps.care.models import Pair, Round, Stop
from mulin.core import gate
from mulin.core.gate import Viewer

SETTLED = (Stop.Outcome.REACHED, Stop.Outcome.SKIPPED)
DONE = Q(outcome__in=SETTLED) | Q(round__kind=Round.Kind.PAIRING, paired=True)


def select_visiting_round_stops(viewer: Viewer) -> QuerySet[Stop]:
    """Return visiting rounds' stops (one per resident) with a `paired` flag, except unfinished ones of leavers."""
    here = Q(person__left_on=None, person__place_path__startswith=F("round__place_path"))
    pairs = Pair.objects.filter(person=OuterRef("person"), began_at__isnull=False)
    paired = Exists(pairs.filter(Q(state=Pair.State.ACTIVE) | Q(ended_at__gte=OuterRef("round__made_at"))))
    rows = Stop.objects.annotate(paired=paired).filter(here | DONE, person__merged_into=None)
    return gate.filter_visible(rows, viewer, "list")


def select_unfinished_round_stops(viewer: Viewer) -> QuerySet[Stop]:
    """Return the unfinished stops (residents to reach) of the visiting rounds that are still open."""
    return select_visiting_round_stops(viewer).filter(~DONE, round__closed_at=None)


def select_stops_where_resident_met(viewer: Viewer) -> QuerySet[Stop]:
    """Return the stops of visiting rounds at which the resident was met."""
    return gate.filter_visible(
        Stop.objects.filter(round__kind=Round.Kind.VISIT, outcome=Stop.Outcome.REACHED), viewer, "list"
    )
