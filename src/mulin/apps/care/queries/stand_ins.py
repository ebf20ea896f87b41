"""Queries for the pairs that need a stand-in, and for the helpers who could be one."""

from __future__ import annotations

from datetime import date, datetime
from typing import Any, NamedTuple

from django.db.models import Count, F, Q, QuerySet

from mulin.apps.care.actions.assessments import MAX_CAPACITY
from mulin.apps.care.models import OPEN, Assessment, Helper, Pair
from mulin.apps.care.queries.matching import list_barred_pairings, select_helpers_by_experience
from mulin.apps.care.queries.pairs import select_current_helpers
from mulin.apps.care.queries.walking_times import (
    TOO_FAR_S,
    compute_walk_seconds,
    get_building_path,
    list_unmapped_buildings,
)
from mulin.core.dates import to_local_date
from mulin.core.places.queries import get_community_path


class StandInCandidate(NamedTuple):
    """A helper who could stand in, with the walking time and whether already at capacity."""

    helper: Helper
    walk_seconds: int
    is_at_capacity: bool
    walk_guessed: bool = False  # the time comes from the addresses


def filter_pairs_needing_stand_in(rows: QuerySet[Pair], today: date) -> QuerySet[Pair]:
    """Return the pairs with a visit due during their helper's absence and no agreed stand-in.

    A stand-in's own pair `covers` the absent helper's pair, and has a `last_on`.
    """
    covered_ids = Pair.objects.filter(covers__isnull=False, state=Pair.State.ACTIVE).values("covers")
    absent_pairs = rows.filter(state=Pair.State.ACTIVE, last_on=None, helper__away_until__gte=today)
    return absent_pairs.filter(next_due__lte=F("helper__away_until")).exclude(pk__in=covered_ids)


def _list_available_helpers(pair: Pair, today: date) -> list[Any]:
    """Return the community's helpers who may visit a pair's resident while its own helper is away.

    Each has its number of open pairs as `load`; a helper who is just at capacity is included.
    """
    person = pair.person
    first_on = pair.helper.away_from or today
    last_on = pair.helper.away_until or today
    helpers = (
        select_current_helpers()
        .filter(Q(trained_until__gte=max(first_on, today)) | Q(pk__in=select_helpers_by_experience()))
        .filter(person__place_path__startswith=get_community_path(person.place_path))
        .exclude(person=person)
        .exclude(away_from__lte=last_on, away_until__gte=first_on)
        .exclude(pk__in=person.care_pairs.filter(state__in=OPEN).values("helper"))
        .annotate(load=Count("pairs", filter=Q(pairs__state__in=OPEN)))
        .filter(load__lte=F("capacity"), load__lt=MAX_CAPACITY)
    )
    if person.household_id:
        helpers = helpers.exclude(person__household=person.household_id)
    required_sex = Assessment.objects.filter(person=person, ended_at=None).values_list("only_sex", flat=True).first()
    if required_sex:
        helpers = helpers.filter(sex=required_sex)

    barred_uuids = {helper_uuid for helper_uuid, _person in list_barred_pairings([person.pk])}
    return list(helpers.exclude(uuid__in=barred_uuids).select_related("person__place").order_by("pk"))


def list_stand_in_candidates(pair: Pair, now: datetime) -> list[StandInCandidate]:
    """Return the community's helpers who could stand in for a pair, nearest first.

    Walks are in seconds. Helpers with spare capacity come before those who would have to take one household
    more than usual (`is_at_capacity`).
    """
    free_helpers = _list_available_helpers(pair, to_local_date(now))
    if not free_helpers:
        return []

    resident_building = get_building_path(pair.person.place)
    helper_buildings = [get_building_path(helper.person.place) for helper in free_helpers]
    [walks] = compute_walk_seconds([resident_building], helper_buildings, now).tolist()
    unmapped_buildings = list_unmapped_buildings([resident_building, *helper_buildings], now)
    candidates = [
        StandInCandidate(
            helper=helper,
            walk_seconds=int(walk),
            is_at_capacity=helper.load >= helper.capacity,
            walk_guessed=resident_building in unmapped_buildings or building in unmapped_buildings,
        )
        for helper, building, walk in zip(free_helpers, helper_buildings, walks, strict=True)
        if 0 <= walk < TOO_FAR_S  # a walk of -1 means out of reach
    ]
    return sorted(candidates, key=lambda candidate: (candidate.is_at_capacity, candidate.walk_seconds))
