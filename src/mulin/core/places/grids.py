"""Queries about grids: which grid a place lies in, and which rows lie in a grid."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator
from functools import cached_property
from typing import Any

from django.db.models import Q, QuerySet
from django.db.models.functions import Coalesce
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.i18n.language import is_english_active
from mulin.core.parsing import parse_uuid
from mulin.core.parsing.numerals import convert_chinese_numerals
from mulin.core.places.models import Grid, GridPlace, Kind, Place
from mulin.core.places.normalization import build_name_key, build_natural_sort_key
from mulin.core.places.queries import COMMUNITIES, coarsen_place_to_building, get_community_title

NO_GRID = "none"  # in a query, in place of a grid's uuid
MOST_PATHS = 200  # in one condition; SQLite limits its depth
_NUMBERED_GRID_NAME = re.compile(r"(?:网格)?第?0*(?P<number>\d+)号?(?:网格)?")  # 第1网格, 网格01, 1号网格


def normalize_grid_name(name: str) -> str:
    """Normalise a grid's name for comparing, so that 第一网格 and 网格01 are equal.

    >>> normalize_grid_name("第一网格")
    '1'
    >>> normalize_grid_name("第 1 网格")
    '1'
    >>> normalize_grid_name("网格01")
    '1'
    >>> normalize_grid_name("1")
    '1'
    >>> normalize_grid_name("第十二网格")
    '12'
    >>> normalize_grid_name("桂花网格")
    '桂花'
    >>> normalize_grid_name("桂花")
    '桂花'
    """
    key = convert_chinese_numerals(build_name_key(name))[:80]
    number_match = _NUMBERED_GRID_NAME.fullmatch(key)
    if number_match:
        return number_match["number"]
    return key.removesuffix("网格") or key


def get_grid_title(grid: Grid) -> str:
    """Return a grid's name in the reader's language; only numbered grids have an English name."""
    if is_english_active() and grid.name_key.isdecimal():
        return _("第%(n)s网格") % {"n": grid.name_key}
    return grid.name


def sort_grids(grids: Iterable[Grid]) -> list[Grid]:
    """Sort grids by community, then by number, so that the second comes before the tenth."""
    return sorted(grids, key=lambda grid: (grid.place_path, build_natural_sort_key(grid.name_key)))


def list_grids(viewer: Viewer, verb: str = "people.read") -> list[Grid]:
    """Return the grids of the communities where the viewer holds the permission."""
    return sort_grids(gate.filter_visible(Grid.objects.filter(viewer.build_scope_filter(verb)), viewer, "list"))


def build_grid_choices(grids: Collection[Grid]) -> list[tuple[str, str]]:
    """Return each grid's uuid and name, with its community if the grids lie in several."""
    spans_communities = len({grid.place_path for grid in grids}) > 1
    choices = []
    for grid in grids:
        label = get_grid_title(grid)
        if spans_communities:
            label = f"{get_community_title(grid.place_path)} {label}"
        choices.append((str(grid.uuid), label))
    return choices


def _describe_building_ranges(places: list[Place]) -> Iterator[str]:
    """Yield the names of a compound's buildings, with three or more consecutive ones as a range."""
    runs: list[list[Place]] = []
    for place in places:
        last_number = runs[-1][-1].number if runs else ""
        if last_number.isdecimal() and place.number == str(int(last_number) + 1):
            runs[-1].append(place)
        else:
            runs.append([place])

    for run in runs:
        names = [place.own_title for place in run]
        if len(run) > 2:
            yield _("%(first)s至%(last)s") % {"first": names[0], "last": names[-1]}
        else:
            yield from names


def describe_grid_area(places: Iterable[Place]) -> str:
    """Describe a grid's places for residents (桂花新村 1幢至14幢); doors are private, so their building is named."""
    places_by_compound = defaultdict[Place | None, list[Place]](list)
    partial_names = dict[str, None]()  # an ordered set
    for place in sorted(places, key=lambda place: build_natural_sort_key(place.path)):
        public_place = coarsen_place_to_building(place)
        compound = public_place.parent
        if compound and compound.kind in COMMUNITIES:  # the place lies directly in its community
            compound = None

        if public_place == place:
            places_by_compound[compound].append(place)
        else:  # a door, so the grid has only a part of its building
            name = _prefix_with_compound(compound, public_place.own_title)
            partial_names[_("%(place)s（部分）") % {"place": name}] = None

    whole_names = []
    for compound, compound_places in places_by_compound.items():
        ranges = _("、").join(_describe_building_ranges(compound_places))
        whole_names.append(_prefix_with_compound(compound, ranges))

    return _("；").join([*whole_names, *partial_names])


def _prefix_with_compound(compound: Place | None, text: str) -> str:
    return f"{compound or ''} {text}".strip()


def select_places_with_grid() -> QuerySet[Any]:
    """Return all places with a query alias (`in_grid`) for the key of their own or nearest ancestor's grid."""
    link = "grid_link__grid"
    return Place.objects.alias(in_grid=Coalesce(link, f"parent__{link}", f"parent__parent__{link}"))


def build_within_grid_condition(value: str, column: str = "place_path") -> Q:
    """Return a Q for rows whose place path lies in the grid with this uuid, or in no grid for `NO_GRID`."""
    if value == NO_GRID:
        assigned_paths = select_places_with_grid().filter(in_grid__isnull=False).values("path")
        return ~Q((f"{column}__in", assigned_paths))

    grid_uuid = parse_uuid(value)
    grid_uuids = [grid_uuid] if grid_uuid else []
    grid_ids = Grid.objects.filter(uuid__in=grid_uuids).values("pk")
    paths_in_grid = select_places_with_grid().filter(in_grid__in=grid_ids).values("path")
    return Q((f"{column}__in", paths_in_grid))


class GridMap:
    """A lookup from place path to grid, loaded on first use."""

    @cached_property
    def _links(self) -> list[tuple[str, str, int]]:
        """The path and kind of each assigned place, with its grid's key."""
        return list(GridPlace.objects.values_list("place__path", "place__kind", "grid"))

    @cached_property
    def by_path(self) -> dict[str, Grid]:
        """Return the grids by the paths of the places assigned to them."""
        grids = Grid.objects.in_bulk({grid_id for _path, _kind, grid_id in self._links})
        return {path: grids[grid_id] for path, _kind, grid_id in self._links if grid_id in grids}

    def list_assigned_paths(self, value: str) -> list[str]:
        """Return the paths of the places assigned to the grid with this uuid."""
        return [path for path, grid in self.by_path.items() if str(grid.uuid) == value]

    def build_condition(self, value: str, column: str = "place_path") -> Q:
        """Return a Q for rows in the grid whose uuid is `value`, or in no grid if `value` is `NO_GRID`.

        It selects the same rows as `build_within_grid_condition`, but where possible by comparing paths, which an index
        answers quickly. A grid consists of single doors and of areas, such as buildings, with all that lies in them.
        """
        assigned_paths = set(self.list_assigned_paths(value))
        area_paths = tuple(path for path, kind, _grid_id in self._links if path in assigned_paths and kind != Kind.DOOR)

        # If a building belongs to this grid but one of its doors to another, the building's path matches too much.
        shares_an_area = any(path.startswith(area_paths) and path not in assigned_paths for path in self.by_path)
        if value == NO_GRID or shares_an_area or len(assigned_paths) > MOST_PATHS:
            return build_within_grid_condition(value, column)

        door_paths = sorted(assigned_paths.difference(area_paths))
        condition = Q((f"{column}__in", door_paths))
        for area_path in area_paths:
            # The custom lookup `below` is a `startswith` that can use an index, so it matches the area itself too.
            condition |= Q((f"{column}__below", area_path))
        return condition

    def find_grid(self, path: str) -> Grid | None:
        """Return the grid in which a place path lies, or None."""
        while path and path not in self.by_path:
            path = path[: path.rfind("/", 0, -1) + 1]  # the parent's, or "" above the sub-district
        return self.by_path[path] if path else None

    def get_grid_name(self, path: str) -> str:
        """Return the name of a place path's grid, or "" if it has none."""
        grid = self.find_grid(path)
        return get_grid_title(grid) if grid else ""

    def get_filter_value(self, path: str) -> str:
        """Return the query-string value of a place path's grid: its uuid, or `NO_GRID`."""
        grid = self.find_grid(path)
        return str(grid.uuid) if grid else NO_GRID
