"""Queries for the voter register, and for the places by which it is compiled and split among polling stations."""

from __future__ import annotations

from collections import Counter
from typing import Any

from django.db.models import Count, QuerySet

from mulin.apps.election.models import Box, Voter
from mulin.apps.election.queries.election_file import ElectionFile
from mulin.apps.election.rules.defaults import ADULT
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.people.rules.ages import build_under_age_filter
from mulin.core.people.rules.presence import build_presence_filter
from mulin.core.places.models import Kind, Place
from mulin.core.places.normalization import build_natural_sort_key
from mulin.core.places.queries import list_path_prefixes

MOST_AT_ONCE = 500


def list_community_subplaces(file: ElectionFile) -> list[tuple[Place, str]]:
    """Return the community's compounds, hamlets and buildings, each with an unambiguous name."""
    community = file.row.place
    places = (
        Place.objects.standing()
        .filter(path__startswith=community.path)
        .exclude(kind=Kind.DOOR)
        .exclude(pk=community.pk)
    )

    ordered_places = sorted(places, key=lambda place: build_natural_sort_key(place.path))
    return [
        (place, place.title if place.parent_id == community.pk else place.title_with_area) for place in ordered_places
    ]


def _filter_unregistered_residents(file: ElectionFile, place: Place, viewer: Viewer) -> QuerySet[Person]:
    day = file.state.day
    residents = Person.objects.filter(build_presence_filter(day), place_path__startswith=place.path)
    registered_ids = file.row.voters.exclude(person=None).values("person")
    residents = residents.exclude(build_under_age_filter(ADULT, day)).exclude(pk__in=registered_ids)
    return gate.filter_visible(residents, viewer, "list")


def list_unregistered_residents(file: ElectionFile, place: Place, viewer: Viewer) -> list[Person]:
    """Return a place's residents who may be adults on election day and are not on the voter register."""
    residents = _filter_unregistered_residents(file, place, viewer)
    return list(residents.select_related("place").order_by("place_path", "pk")[:MOST_AT_ONCE])


def count_unregistered_residents(file: ElectionFile, viewer: Viewer) -> Counter[str]:
    """Count the unregistered residents of every place in the community, by path."""
    home_paths = _filter_unregistered_residents(file, file.row.place, viewer).values_list("place_path", flat=True)
    return Counter(path for home_path in home_paths for path in list_path_prefixes(home_path))


def list_visible_voters(file: ElectionFile, viewer: Viewer, words: str = "") -> QuerySet[Voter]:
    """Return the voters that the viewer may see, in order of registration, optionally filtered by name."""
    voters = file.row.voters.filter(name__contains=words) if words else file.row.voters.all()
    return gate.filter_visible(voters, viewer, "list").order_by("pk")


def list_voters_by_door(file: ElectionFile) -> list[Voter]:
    """Return the whole voter register in door order, for printouts."""

    def get_sort_key(voter: Voter) -> tuple[Any, int]:
        # "~" sorts the voters without a record last.
        door_key = build_natural_sort_key(voter.person.place_path) if voter.person else ["~"]
        return door_key, voter.pk

    return sorted(file.row.voters.select_related("person__place__parent", "holder"), key=get_sort_key)


class StationAssigner:
    """A lookup of each voter's ballot box: the mobile box, else the nearest place's station, else the first."""

    def __init__(self, file: ElectionFile) -> None:
        # Both are keyed by `order`, a box's number within the election. `file.boxes` has the rows of all boxes, also of
        # removed ones, and `file.state.boxes` has only the boxes in use.
        self.boxes = [file.boxes[order] for order in file.state.boxes]
        stations = Box.objects.filter(pk__in=[box.pk for box in self.boxes], places__isnull=False)
        # In reverse order a place precedes its ancestors, so the first match is the most specific.
        paths_and_orders = sorted(stations.values_list("places__path", "order"), reverse=True)
        self.places = [(path, file.boxes[order]) for path, order in paths_and_orders]

    def find_voter_box(self, voter: Voter) -> Box | None:
        """Return a voter's ballot box, or None while there is no polling station."""
        home_path = voter.person.place_path if voter.person else ""
        return self._find_box_for_home(voter.box_id, home_path)

    def count_ballots_by_box(self, voters: QuerySet[Voter]) -> Counter[Box | None]:
        """Count the ballots that each box may issue; a proxy's ballot is issued where its holder votes."""
        ballot_counts: Counter[Box | None] = Counter()
        # One row for each home and mobile box; `held` are the voters whose proxy a voter holds.
        homes = voters.filter(holder=None).values_list("box", "person__place_path").order_by()
        rows = homes.annotate(own=Count("pk", distinct=True), proxies=Count("held"))
        for box_id, home_path, voter_count, proxy_count in rows:
            ballot_counts[self._find_box_for_home(box_id, home_path or "")] += voter_count + proxy_count
        return ballot_counts

    def _find_box_for_home(self, mobile_box_id: int | None, home_path: str) -> Box | None:
        if mobile_box_id:
            return next(box for box in self.boxes if box.pk == mobile_box_id)

        for path, box in self.places:
            if home_path.startswith(path):
                return box
        return next((box for box in self.boxes if not box.mobile), None)
