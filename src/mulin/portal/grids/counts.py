"""Resident, household and matter counts for each grid; every count links to its list."""

from __future__ import annotations

from collections import Counter, defaultdict
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property

from django.db.models import QuerySet
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.voice.models import Matter
from mulin.apps.voice.queries.matter_filters import match_matter_state
from mulin.core.gate import Viewer
from mulin.core.people.facts import Condition, Selection
from mulin.core.people.facts.households import build_household_key
from mulin.core.people.models import SENSITIVE, Person
from mulin.core.places.grids import NO_GRID, GridMap
from mulin.core.places.models import Grid
from mulin.core.places.paths import get_parent_path
from mulin.core.places.queries import get_community_path, list_path_prefixes
from mulin.core.workbench import Cell
from mulin.core.workbench.action_pages import Text

Area = tuple[str, str]  # a community's path, and the uuid of one of its grids or NO_GRID


@dataclass(frozen=True)
class CountColumn:
    """A column of resident counts, with its filter conditions and the permission needed to see it."""

    label: Text
    verb: str
    conditions: tuple[Condition, ...] = ()


PEOPLE = CountColumn(gettext_lazy("人数"), "people.read")
COUNT_COLUMNS = (
    PEOPLE,
    CountColumn(gettext_lazy("60 岁及以上"), "people.read", (Condition.between("age", 60, None),)),
    CountColumn(gettext_lazy("80 岁及以上"), "people.read", (Condition.between("age", 80, None),)),
    CountColumn(gettext_lazy("独居"), SENSITIVE, (Condition("mark", ("alone",)),)),
    CountColumn(gettext_lazy("低保"), SENSITIVE, (Condition("mark", ("dibao",)),)),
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


def _count_residents_by_place_path(residents: QuerySet[Person]) -> list[tuple[str, int]]:
    # Grouping would make SQLite read the roll in the order of its paths, which is slower and saves few rows.
    return list(Counter(residents.order_by().values_list("place_path", flat=True)).items())


class GridCounts:
    """The counts for all grids (workers' patches) in or below a place, taken in a fixed number of queries."""

    def __init__(self, viewer: Viewer, now: datetime, among: QuerySet[Person]) -> None:
        self.viewer = viewer
        self.now = now
        self.among = among
        self.map = GridMap()
        self._areas: dict[str, Area] = {}
        self._counts_by_column: dict[CountColumn, tuple[Counter[Area], Counter[Area]]] = {}

    @property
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
        if path not in self._areas:  # every column asks about the same doors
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

    def _count_residents_by_grid(self, column: CountColumn) -> tuple[Counter[Area], Counter[Area]]:
        """Return two counts by grid: the residents who meet a column's conditions, and those who might.

        A resident might belong in a grid's count for two reasons. Either the data for the conditions is missing, such
        as the year of birth, or the address is not exact enough to tell the grid.
        """
        selected = Selection(column.conditions).run(self.viewer, self.now, among=self.among)
        matching_by_path = _count_residents_by_place_path(selected.people)
        lacking_data_by_path = _count_residents_by_place_path(selected.uncounted)

        counted = Counter[Area]()
        for path, resident_count in matching_by_path:
            counted[self._get_grid_key_for_place_path(path)] += resident_count

        uncounted = Counter[Area]()
        for path, resident_count in lacking_data_by_path:
            uncounted[self._get_grid_key_for_place_path(path)] += resident_count

        # Suppose that building 3 belongs to grid A, but some of its doors to grid B. A resident registered only at
        # "building 3" is counted for A above. They may live behind one of those doors, so B notes them as unknown.
        for path, resident_count in matching_by_path + lacking_data_by_path:
            own_area = self._get_grid_key_for_place_path(path)
            for area in self._grids_below.get(path, ()):
                if area != own_area:
                    uncounted[area] += resident_count

        return counted, uncounted

    def build_cell(self, question: CountColumn, area: Area) -> Cell:
        """Return a grid's count in a column (`question`) as a link, noting how many residents could not be counted."""
        community_path, _grid_uuid = area
        if not self.viewer.can(question.verb, community_path):
            return Cell()

        if question not in self._counts_by_column:
            self._counts_by_column[question] = self._count_residents_by_grid(question)
        counted, uncounted = self._counts_by_column[question]

        note = _("另 %(n)s 人不详") % {"n": uncounted[area]} if uncounted[area] else ""
        selection = build_grid_resident_selection(area).with_conditions(*question.conditions)
        return Cell(counted[area], href=selection.url, note=note)

    @cached_property
    def _households(self) -> Counter[Area]:
        residents = Selection().run(self.viewer, self.now, among=self.among).people
        homes = residents.order_by().values_list("place_path", "household", "place", "place__kind").distinct()
        return Counter(
            self._get_grid_key_for_place_path(path)
            for path, household_id, place_id, kind in homes
            if build_household_key(household_id, place_id, kind)
        )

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
