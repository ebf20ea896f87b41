"""The grid filter, grid counts and grid column of a staff list."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable
from functools import cached_property, reduce
from operator import or_
from typing import Any

from django.db.models import QuerySet
from django.http import QueryDict
from django.utils.translation import gettext_lazy as _

from mulin.core.places.grids import NO_GRID, GridMap, build_grid_choices, list_grids
from mulin.core.places.models import Grid
from mulin.core.web.pages import Request
from mulin.core.workbench import ChoiceFilter, Column
from mulin.core.workbench.columns import Rows, resolve_attribute_path

PARAMETER = "grid"
_COMMUNITY_PARAMETERS = ("community", "place")


class GridListing:
    """A list's filter and column for grids (workers' areas), hidden if none exist; `column` is the place path."""

    def __init__(self, request: Request, verb: str, column: str = "place_path", query: QueryDict | None = None) -> None:
        self.request = request
        self.query = request.GET if query is None else query
        self.verb = verb
        self.column = column
        self.map = GridMap()

    @cached_property
    def grids(self) -> list[Grid]:
        """Return the viewer's grids (workers' areas), limited to the communities the list is filtered by."""
        query = self.query
        chosen_paths = [path for name in _COMMUNITY_PARAMETERS for path in query.getlist(name)]
        community_paths = tuple(path for path in chosen_paths if path)
        if not community_paths:
            community_paths = ("",)  # every path starts with it

        return [
            grid
            for grid in list_grids(self.request.viewer, self.verb)
            if grid.place_path.startswith(community_paths) or str(grid.uuid) in query.getlist(PARAMETER)
        ]

    @property
    def is_one_community(self) -> bool:
        """Return whether all listed grids are in one community, so that their names are distinct."""
        return len({grid.place_path for grid in self.grids}) == 1

    def filter_rows(self, rows: Rows, ticked: list[str]) -> Rows:
        """Keep the rows that lie in the selected grids (workers' areas)."""
        if isinstance(rows, QuerySet):
            return rows.filter(reduce(or_, (self.map.build_condition(value, self.column) for value in ticked)))
        return [row for row in rows if self.map.get_filter_value(resolve_attribute_path(row, self.column)) in ticked]

    def count_rows(self, rows: Rows) -> Counter[str]:
        """Count the list's rows in each grid (a worker's area)."""
        if isinstance(rows, QuerySet):
            # "pk" is selected too, so that a distinct query does not merge the rows of one path.
            counts_by_path = Counter(path for _pk, path in rows.order_by().values_list("pk", self.column))
        else:
            counts_by_path = Counter(resolve_attribute_path(row, self.column) for row in rows)

        counts_by_grid = Counter[str]()
        for path, count in counts_by_path.items():
            counts_by_grid[self.map.get_filter_value(path)] += count
        return counts_by_grid

    def build_filter(self, *, counts: bool = True) -> ChoiceFilter:
        """Return the grid filter, with counts if only one community is shown."""
        choices = build_grid_choices(self.grids)
        if self.grids or NO_GRID in self.query.getlist(PARAMETER):
            choices.append((NO_GRID, str(_("未划入网格"))))

        shows_counts = counts and self.is_one_community
        count = self.count_rows if shows_counts else None
        return ChoiceFilter(PARAMETER, _("网格"), choices, apply=self.filter_rows, count=count)

    def build_column(self, read_path: Callable[[Any], str] | None = None) -> Column:
        """Return the column of each row's grid; `read_path` gets the place path of rows that the list wraps."""

        def get_grid_name(row: Any) -> str:
            path = read_path(row) if read_path else resolve_attribute_path(row, self.column)
            return self.map.get_grid_name(path)

        return Column(_("网格"), get_grid_name, shown=self.is_one_community, exported=bool(self.grids))
