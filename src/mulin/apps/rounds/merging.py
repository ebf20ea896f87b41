"""Merging two records of one person who are on the same round."""

from __future__ import annotations

from mulin.apps.rounds.actions.projection import refresh_stops
from mulin.apps.rounds.models import Attempt, Stop
from mulin.core.people import merging
from mulin.core.people.merging import MergeContext, MergeRules


def _join_stops(work: MergeContext) -> None:
    """Move the attempts and replies of the duplicate's stops to the kept person's stops on the same rounds."""
    kept_stops_by_round = {stop.round_id: stop for stop in Stop.objects.filter(person=work.kept)}
    for stop in Stop.objects.filter(person=work.other, round__in=kept_stops_by_round).order_by("pk"):
        kept_stop = kept_stops_by_round[stop.round_id]
        work.update_rows(stop.attempts.all(), stop=kept_stop)
        work.update_rows(stop.replies.all(), stop=kept_stop)


def _refresh_both_records(work: MergeContext) -> None:
    stops = Stop.objects.filter(person__in=(work.kept, work.other))
    visits = set(Attempt.objects.filter(stop__in=stops).values_list("visit", flat=True))
    refresh_stops(stops.values_list("pk", flat=True), work.now, visits)


def register_merging() -> None:
    """Register what happens to a person's stops when two records are merged.

    `settle` runs first, and empties the duplicate's stops on the rounds that have both records. `moves` then points
    the duplicate's stops at the kept person. A person can have only one stop on a round, and the move skips rows that
    would break that constraint, so the emptied stops stay with the duplicate. `joined` runs last after a merge, and
    `parted` runs last when one is undone.
    """
    rules = MergeRules(
        moves=("rounds.Stop.person",), settle=_join_stops, joined=_refresh_both_records, parted=_refresh_both_records
    )
    merging.register("rounds", rules)
