"""Naming a building or door so that it cannot be taken for its namesake in another estate of the community."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from functools import reduce
from operator import or_

from django.db.models import Q

from mulin.core.i18n.language import is_english_active
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import get_community_path, list_path_prefixes


def _get_last_code(path: str) -> str:
    _parent_path, _slash, code = path.rstrip("/").rpartition("/")
    return code


def _find_estates_of_namesakes(building_paths: set[str]) -> dict[str, Place]:
    """Return the estate of each of these buildings that shares its number with another of its community."""
    codes = {_get_last_code(path) for path in building_paths}
    communities = {get_community_path(path) for path in building_paths}
    is_in_communities = reduce(or_, (Q(path__below=community) for community in communities))
    buildings = list(
        Place.objects.filter(is_in_communities, kind=Kind.BUILDING, code__in=codes).select_related("parent")
    )
    counts = Counter((get_community_path(building.path), building.code) for building in buildings)

    estates = {}
    for building in buildings:
        community_path = get_community_path(building.path)
        has_namesake = counts[community_path, building.code] > 1
        if has_namesake and building.parent and building.parent.path != community_path:
            estates[building.path] = building.parent
    return estates


def name_places(places: Iterable[Place]) -> dict[str, str]:
    """Return the name of each place by path, after its estate's (稻香园1幢) if its community has two of that number.

    It sends at most one query, however many places are given.
    """
    places_by_path = {place.path: place for place in places}
    building_paths = {}  # by the path of the building itself, or of one of its doors
    for path, place in places_by_path.items():
        if place.kind == Kind.BUILDING:
            building_paths[path] = path
        elif place.kind == Kind.DOOR:
            *_higher_paths, parent_path, _own_path = list_path_prefixes(path)
            building_paths[path] = parent_path
    estates = _find_estates_of_namesakes(set(building_paths.values())) if building_paths else {}

    names = {}
    for path, place in places_by_path.items():
        estate = estates.get(building_paths.get(path, ""))
        if estate is None or place.name.startswith(estate.name):
            names[path] = place.title
        elif is_english_active():
            names[path] = f"{place.title}, {estate.title}"
        else:
            names[path] = f"{estate.title}{place.title}"
    return names


def name_places_in_list(_sample: Place, places: Sequence[Place]) -> dict[Place, str]:
    """Return the names of the places in the cells of a staff list, for `workbench.columns.name_instances`."""
    names = name_places(places)
    return {place: names[place.path] for place in places}


def name_place(place: Place) -> str:
    """Return one place's name as `name_places` gives it; a list asks that function for all its rows at once."""
    return name_places([place])[place.path]
