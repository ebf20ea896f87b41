"""What the list 大家的事 holds: the matters of one estate or community, open or ended."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime
from typing import NamedTuple

from django.db.models import Count, Q, QuerySet

from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries.matters import MatterFilters, list_visible_matters
from mulin.apps.voice.queries.past_places import match_matters_of_place
from mulin.apps.voice.rules.state import Phase
from mulin.core.gate import ANONYMOUS
from mulin.core.places.models import Place
from mulin.core.places.paths import get_community_path
from mulin.core.places.table import COMPOUNDS

# The values of `state` for the two tabs. A matter that awaits its rating has no result yet.
UNDER_WAY = "under_way"
ENDED = "ended"
_IS_ENDED = Q(phase=Phase.CLOSED)


class TabCounts(NamedTuple):
    """How many matters each tab has."""

    under_way: int
    ended: int


def list_estates(community_path: str) -> QuerySet[Place]:
    """Return the estates and hamlets of a community."""
    return Place.objects.standing().filter(parent__path=community_path, kind__in=COMPOUNDS).order_by("path")


def _match_place(path: str) -> Q:
    """Return the condition for a place's list; an estate's also has what concerns its whole community."""
    community_path = get_community_path(path)
    if path.rstrip("/") == community_path.rstrip("/"):
        return match_matters_of_place(path)
    return match_matters_of_place(path) | Q(place_path=community_path)


def list_public_matters(filters: MatterFilters, *, now: datetime) -> QuerySet[Matter]:
    """Return the filtered matters, the latest first; results are dated by their end."""
    matters = list_visible_matters(ANONYMOUS, replace(filters, place_path=""), now=now)
    if filters.place_path:
        matters = matters.filter(_match_place(filters.place_path))

    if filters.state == ENDED:
        return matters.filter(_IS_ENDED).order_by("-closed_at", "-pk")
    return matters.exclude(_IS_ENDED) if filters.state == UNDER_WAY else matters


def count_matters_by_tab(filters: MatterFilters, *, now: datetime) -> TabCounts:
    """Count the matters that pass the filters other than the state."""
    matters = list_public_matters(replace(filters, state=""), now=now)
    return TabCounts(**matters.aggregate(under_way=Count("pk", filter=~_IS_ENDED), ended=Count("pk", filter=_IS_ENDED)))
