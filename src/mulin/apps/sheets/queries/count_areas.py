"""The areas that the labels of a count table can name: communities, and their grids, estates and buildings."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date
from functools import cached_property
from typing import NamedTuple

from mulin.apps.sheets.rules.value_formats import Word, find_matching_choice
from mulin.core.people.facts import Condition
from mulin.core.places import grids
from mulin.core.places.models import Grid, Kind, Place
from mulin.core.places.normalization import build_name_key, build_natural_sort_key
from mulin.core.places.queries import get_community_path, list_communities
from mulin.core.places.table import COMPOUNDS


class Area(NamedTuple):
    """The condition for living in an area, with the area's own name and those above it by the key of their fact."""

    condition: Condition
    names: dict[str, str]


class Areas:
    """The areas from a form's first day on; of estates and buildings, only those in the place that it is filled for."""

    def __init__(self, place: Place, first_day: date) -> None:
        self.place = place
        self.first_day = first_day
        self.communities: list[Place] = list(list_communities(ended=True).exclude(ended_on__lte=first_day))
        self.grids: list[Grid] = grids.sort_grids(Grid.objects.all())

    @cached_property
    def _homes(self) -> list[tuple[str, Place]]:
        """The estates and buildings, each with the key of its fact."""
        places = Place.objects.filter(path__startswith=self.place.path, kind__in=(*COMPOUNDS, Kind.BUILDING))
        standing = places.exclude(ended_on__lte=self.first_day).only("path", "kind", "name", "area_name")
        ordered = sorted(standing, key=lambda place: build_natural_sort_key(place.path))
        return [("building" if place.kind == Kind.BUILDING else "compound", place) for place in ordered]

    def parse_label(self, text: str, place_path: str) -> Condition | None:
        """Return the condition for the community that a text names, or else for the one such area in a place."""
        path_by_name = {community.name: community.path for community in self.communities}
        if name := find_matching_choice(Word(text), list(path_by_name)):
            return Condition("community", (path_by_name[name],))

        conditions = [*self._iter_grids_named(text, place_path)]
        conditions = conditions or [
            Condition(key, (place.path,))
            for key, place in self._homes
            if text in {place.name, place.area_name + place.name} and place.path.startswith(place_path)
        ]
        return conditions[0] if len(conditions) == 1 else None

    def _iter_grids_named(self, text: str, place_path: str) -> Iterator[Condition]:
        """Yield the grids of a place that a text names, with or without their community's name in front."""
        name_keys = {community.path: community.name_key for community in self.communities}
        for grid in self.grids:
            may_name_grid = "网格" in text or text == grid.name
            if may_name_grid and grid.place_path in name_keys and grid.place_path.startswith(place_path):
                without_community = build_name_key(text).removeprefix(name_keys[grid.place_path])
                if grid.name_key == grids.normalize_grid_name(without_community):
                    yield Condition("grid", (str(grid.uuid),))

    def list_areas(self, key: str) -> list[Area]:
        """Return the place's areas of one kind, for a table without row labels."""
        areas: list[tuple[str, str, dict[str, str]]]  # each with its value in a condition, its path and its names
        if key == "community":
            areas = [(place.path, place.path, {}) for place in self.communities]
        elif key == "grid":
            areas = [(str(grid.uuid), grid.place_path, {key: grid.name}) for grid in self.grids]
        else:
            homes = (place for kind, place in self._homes if kind == key)
            areas = [(place.path, place.path, {"compound": place.area_name, key: place.name}) for place in homes]

        community_names = {community.path: community.name for community in self.communities}
        return [
            Area(Condition(key, (value,)), {"community": community_names[get_community_path(path)], **names})
            for value, path, names in areas
            if path.startswith(self.place.path) and get_community_path(path) in community_names
        ]
