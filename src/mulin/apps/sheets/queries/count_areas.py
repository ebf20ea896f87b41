"""The communities and grids that the labels of a count table can name.

A grid is a part of a community. A `Measure` holds the conditions on the residents whom a label counts.
"""

from __future__ import annotations

from datetime import date
from typing import NamedTuple

from mulin.apps.sheets.rules.labels import Measure
from mulin.apps.sheets.rules.value_formats import Word, find_matching_choice
from mulin.core.people.facts import Condition
from mulin.core.places import grids
from mulin.core.places.models import Grid, Place
from mulin.core.places.normalization import build_name_key
from mulin.core.places.queries import list_communities


class AreaRow(NamedTuple):
    """A community or grid as a row of a count table; a community's row has no `grid_name`."""

    measure: Measure
    community_name: str
    grid_name: str = ""


class Areas:
    """All grids, and the communities from a form's first day on, as seen from the place that it is filled for."""

    def __init__(self, place: Place, first_day: date) -> None:
        self.place = place
        self.communities: list[Place] = list(list_communities(ended=True).exclude(ended_on__lte=first_day))
        self.grids: list[Grid] = grids.sort_grids(Grid.objects.all())

    def list_own_values(self, area: Condition) -> list[str]:
        """Return those of a condition's communities or grids that lie in the place that the form is filled for."""
        grid_paths = {str(grid.uuid): grid.place_path for grid in self.grids}
        return [value for value in area.values if grid_paths.get(value, value).startswith(self.place.path)]

    def parse_label(self, text: str, place_path: str) -> Condition | None:
        """Return the condition for the community that a text names, or else for the one grid that it names."""
        path_by_name = {community.name: community.path for community in self.communities}
        if name := find_matching_choice(Word(text), list(path_by_name)):
            return Condition("community", (path_by_name[name],))

        matching_grids = self._list_grids_named(text, place_path)
        if len(matching_grids) != 1:
            return None
        return Condition("grid", (str(matching_grids[0].uuid),))

    def _list_grids_named(self, text: str, place_path: str) -> list[Grid]:
        """Return the grids of a place that a text names, with or without their community's name in front."""
        name_keys = {community.path: community.name_key for community in self.communities}
        matching_grids = []
        for grid in self.grids:
            may_name_grid = "网格" in text or text == grid.name
            if may_name_grid and grid.place_path in name_keys and grid.place_path.startswith(place_path):
                without_community = build_name_key(text).removeprefix(name_keys[grid.place_path])
                if grid.name_key == grids.normalize_grid_name(without_community):
                    matching_grids.append(grid)
        return matching_grids

    def is_elsewhere(self, measure: Measure) -> bool:
        """Return whether a label names a community or grid outside the place that the form is filled for."""
        return any(self.list_own_values(area) != list(area.values) for area in measure.areas)

    def list_area_rows(self, *, by_grid: bool) -> list[AreaRow]:
        """Return a row for each community or grid, for a table without row labels."""
        name_by_path = {
            community.path: community.name
            for community in self.communities
            if community.path.startswith(self.place.path)
        }
        if not by_grid:
            return [AreaRow(Measure((Condition("community", (path,)),)), name) for path, name in name_by_path.items()]

        local_grids = (grid for grid in self.grids if grid.place_path in name_by_path)
        return [
            AreaRow(Measure((Condition("grid", (str(grid.uuid),)),)), name_by_path[grid.place_path], grid.name)
            for grid in local_grids
        ]
