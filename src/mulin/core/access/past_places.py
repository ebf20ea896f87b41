"""The place, and so the community, for which an act counts if places were moved or merged before it was typed."""

from __future__ import annotations

from datetime import date
from typing import NamedTuple

from django.db.models import Q
from django.db.models.functions import Length
from django.utils import timezone

from mulin.core.access.models import RoleGrant
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.people.queries.act_places import locate_act
from mulin.core.places.models import Place, PlaceChange
from mulin.core.places.paths import get_community_path, list_path_prefixes
from mulin.core.places.queries import find_community_of_path, get_current_community_path, map_merged_communities


class Predecessor(NamedTuple):
    """A place as it was until a change moved or merged it."""

    change: PlaceChange
    place: Place


def list_predecessors(place: Place, day: date, by: Viewer) -> list[Predecessor]:
    """List what a place was before each move or merge since a day, the latest first.

    A community that took another in was two before. An act that names no more than that is the other's if `by` came
    with it, as she could have typed it for no other on its day.
    """
    if day >= timezone.localdate():
        return []

    kinds = (PlaceChange.Kind.MOVED, PlaceChange.Kind.MERGED)
    changes = PlaceChange.objects.filter(kind__in=kinds, on__gt=day, undone_at=None)
    predecessors = []
    for change in changes.select_related("place").defer("steps").order_by("-pk"):
        if former_place := _find_place_before(change, place, by):
            predecessors.append(Predecessor(change, former_place))
            place = former_place
    return predecessors


def _find_place_before(change: PlaceChange, place: Place, by: Viewer) -> Place | None:
    if change.kind == PlaceChange.Kind.MERGED and change.target_id == place.pk:
        return change.place if _came_with_merger(by, change) else None

    # A door that was registered after the change has no predecessor, but its building has.
    handed_over = Place.objects.filter(path__below=change.place.path, ended_on=change.on, successor__began_on=change.on)
    former_places = handed_over.filter(successor__path__in=list_path_prefixes(place.path))
    return former_places.order_by(Length("successor__path").desc(), "pk").first()


def _came_with_merger(viewer: Viewer, change: PlaceChange) -> bool:
    """Return whether a staff member worked in the community that was merged, and not yet in the one that it joined."""
    kind, _colon, login_uuid = viewer.ref.partition(":")
    if kind != "login" or change.target is None:
        return False

    grants = RoleGrant.objects.filter(
        Q(ends_on=None) | Q(ends_on__gte=change.on), login__uuid=login_uuid, ended_at=None
    )
    earlier_grants = grants.filter(starts_on__lt=to_local_date(change.at))  # the merger's own begin when it is typed
    worked_in_both = earlier_grants.filter(place__path__in=list_path_prefixes(change.target.path)).exists()
    return not worked_in_both and grants.filter(place__path__below=change.place.path).exists()


def locate_place_on(place: Place, day: date, verb: str, by: Viewer) -> Place:
    """Return the place at which a worker's act of a day is stored, given any of that place's earlier or later selves.

    What a community did at a building before that came to it is its own work, so `by` must hold `verb` at the result.
    """
    candidates = [place, *(predecessor.place for predecessor in list_predecessors(place, day, by))]
    while place.successor and place.ended_on and place.ended_on <= day:
        place = place.successor
        candidates.append(place)
    return next((candidate for candidate in reversed(candidates) if by.can(verb, candidate.path)), candidates[0])


def find_home_community(person: Person | None, community: Place, day: date) -> Place | None:
    """Return in which part of a merged community a resident lived on a day; None if in none, or it has no parts."""
    current_path = get_current_community_path(community.path)
    if person is None or current_path not in map_merged_communities().values():
        return None

    home_path = get_community_path(locate_act(person, day).path)
    return find_community_of_path(home_path) if get_current_community_path(home_path) == current_path else None
