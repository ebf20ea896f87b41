"""Resident, household and matter counts for each grid; every count links to its list."""

from __future__ import annotations

from collections import Counter, defaultdict
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property
from typing import Any

from django.db.models import Case, Count, Min, Q, QuerySet, Value, When
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries.matter_filters import match_matter_state
from mulin.core.gate import Viewer
from mulin.core.people.facts import Condition, Selection
from mulin.core.people.facts.households import select_household_key
from mulin.core.people.facts.selection import SelectionResult
from mulin.core.people.models import SENSITIVE, Person
from mulin.core.places.grids import NO_GRID, GridMap
from mulin.core.places.models import Grid, Kind
from mulin.core.places.paths import get_parent_path
from mulin.core.places.queries import get_community_path, list_path_prefixes
from mulin.core.workbench import Cell
from mulin.core.workbench.action_pages import Text

Area = tuple[str, str]  # a community's path, and the uuid of one of its grids or NO_GRID
_UNKNOWN = "_unknown"  # after a column's name, for its count of those who lack the data


@dataclass(frozen=True)
class CountColumn:
    """A column of resident counts, with its filter conditions and the permission needed to see it."""

    name: str
    label: Text
    verb: str
    conditions: tuple[Condition, ...] = ()


PEOPLE = CountColumn("people", gettext_lazy("人数"), "people.read")
COUNT_COLUMNS = (
    PEOPLE,
    CountColumn("aged_60", gettext_lazy("60 岁及以上"), "people.read", (Condition.between("age", 60, None),)),
    CountColumn("aged_80", gettext_lazy("80 岁及以上"), "people.read", (Condition.between("age", 80, None),)),
    CountColumn("alone", gettext_lazy("独居"), SENSITIVE, (Condition("mark", ("alone",)),)),
    CountColumn("dibao", gettext_lazy("低保"), SENSITIVE, (Condition("mark", ("dibao",)),)),
)


def get_grid_count_key(path: str, grid: Grid | None) -> Area:
    """Return the key for counts of a grid (a worker's patch), or of the part of a community in no grid."""
    return get_community_path(path), str(grid.uuid) if grid else NO_GRID


def build_grid_resident_selection(area: Area) -> Selection:
    """Return the query that selects the residents of a grid, or of the part of a community in no grid."""
    community_path, grid_uuid = area
    conditions = [Condition("grid", (grid_uuid,))]
    if grid_uuid == NO_GRID:  # a grid's uuid implies its community, but "no grid" does not
        conditions.insert(0, Condition("community", (community_path,)))
    return Selection(tuple(conditions))


class GridCounts:
    """The counts for all grids (workers' patches) in or below a place, taken in a fixed number of queries."""

    def __init__(self, viewer: Viewer, now: datetime, among: QuerySet[Person]) -> None:
        self.viewer = viewer
        self.now = now
        self.among = among
        self.map = GridMap()
        self._areas: dict[str, Area] = {}

    @cached_property
    def questions(self) -> list[CountColumn]:
        """List the table columns of resident counts that the viewer may see."""
        return [column for column in COUNT_COLUMNS if self.viewer.can_somewhere(column.verb)]

    def _find_area(self, path: str) -> Area:
        parent_path = get_parent_path(path)
        lies_within_community = parent_path.count("/") > 1
        if lies_within_community and path not in self.map.by_path:  # then it goes with its building or estate
            return self._get_grid_key_for_place_path(parent_path)
        return get_grid_count_key(path, self.map.find_grid(path))

    def _get_grid_key_for_place_path(self, path: str) -> Area:
        if path not in self._areas:  # every column asks about the same places
            self._areas[path] = self._find_area(path)
        return self._areas[path]

    @cached_property
    def _grids_below(self) -> dict[str, set[Area]]:
        """Map each place's path to the grids that have been assigned a place inside it, such as some of its doors."""
        areas_by_path = defaultdict(set)
        for path, grid in self.map.by_path.items():
            ancestor_paths = list_path_prefixes(path)[:-1]
            for ancestor_path in ancestor_paths:
                areas_by_path[ancestor_path].add(get_grid_count_key(path, grid))
        return areas_by_path

    def _select_residents(self, conditions: tuple[Condition, ...] = ()) -> SelectionResult:
        return Selection(conditions).run(self.viewer, self.now, among=self.among)

    @cached_property
    def _counts_by_place(self) -> list[dict[str, Any]]:
        """All columns' counts, from one reading of the roll; the doors that go with their building share a row."""
        results = {column.name: self._select_residents(column.conditions) for column in self.questions}
        aggregates = {"households": Count(select_household_key(), distinct=True)}
        for name, result in results.items():
            aggregates[name], aggregates[name + _UNKNOWN] = result.build_aggregates()

        goes_with_building = Q(place__kind=Kind.DOOR, place__grid_link=None)
        own_path = Case(When(goes_with_building, then=Value("")), default="place_path")
        places = self._select_residents().people.order_by().values("place__parent", own_path=own_path)
        rows: list[Any] = list(places.annotate(path=Min("place_path"), **aggregates))

        for name, result in results.items():
            result.log_counts(sum(row[name] for row in rows), sum(row[name + _UNKNOWN] for row in rows))
        return rows

    @cached_property
    def _residents(self) -> Counter[tuple[str, Area]]:
        """By column and grid, the residents who meet the column's conditions."""
        counts = Counter[tuple[str, Area]]()
        for row in self._counts_by_place:
            area = self._get_grid_key_for_place_path(row["path"])
            for column in self.questions:
                counts[column.name, area] += row[column.name]
        return counts

    @cached_property
    def _uncounted(self) -> Counter[tuple[str, Area]]:
        """By column and grid, the residents who might belong in the count.

        Either the data for the conditions is missing, such as the year of birth, or the address is not exact enough to
        tell the grid.
        """
        counts = Counter[tuple[str, Area]]()
        for row in self._counts_by_place:
            own_area = self._get_grid_key_for_place_path(row["path"])
            # Suppose that building 3 belongs to grid A, but some of its doors to grid B. A resident registered only at
            # "building 3" is counted for A. They may live behind one of those doors, so B notes them as unknown.
            other_areas = self._grids_below.get(row["path"], set()) - {own_area}

            for column in self.questions:
                lacking_data = row[column.name + _UNKNOWN]
                counts[column.name, own_area] += lacking_data
                for area in other_areas:
                    counts[column.name, area] += row[column.name] + lacking_data
        return counts

    def build_cell(self, question: CountColumn, area: Area) -> Cell:
        """Return a grid's count in a column (`question`) as a link, noting how many residents could not be counted."""
        community_path, _grid_uuid = area
        if not self.viewer.can(question.verb, community_path):
            return Cell()

        uncounted = self._uncounted[question.name, area]
        note = _("另 %(n)s 人不详") % {"n": uncounted} if uncounted else ""
        selection = build_grid_resident_selection(area).with_conditions(*question.conditions)
        return Cell(self._residents[question.name, area], href=selection.url, note=note)

    @cached_property
    def _households(self) -> Counter[Area]:
        counts = Counter[Area]()
        for row in self._counts_by_place:
            counts[self._get_grid_key_for_place_path(row["path"])] += row["households"]
        return counts

    def build_household_cell(self, area: Area) -> Cell:
        """Return a grid's number of households, linking to their members sorted by address."""
        return Cell(self._households[area], href=f"{build_grid_resident_selection(area).url}&sort=place_path")

    @cached_property
    def _matters(self) -> Counter[Area]:
        open_matters = Matter.objects.filter(
            self.viewer.build_scope_filter("voice.read"), match_matter_state("running", self.now)
        )
        return Counter(map(self._get_grid_key_for_place_path, open_matters.values_list("place_path", flat=True)))

    def build_matter_cell(self, area: Area) -> Cell:
        """Return a grid's number of open matters as a link."""
        community_path, grid_uuid = area
        if not self.viewer.can("voice.read", community_path):
            return Cell()

        query = {"state": "running", "place": community_path, "grid": grid_uuid}
        return Cell(self._matters[area], href=reverse("voice:desk", query=query))
