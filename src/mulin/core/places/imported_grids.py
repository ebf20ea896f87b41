"""Assigning homes to the grids that an imported list of residents names, and undoing that."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from django.db.models import Q
from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.places.grids import GridMap, normalize_grid_name
from mulin.core.places.models import Grid, GridPlace, Kind, Place
from mulin.core.places.permission import require_permission_at
from mulin.core.places.queries import get_community_path
from mulin.core.refusals import require

VERB = "people.edit"  # who may say where somebody lives may say which grid that is


@dataclass
class GridAssignment:
    """An import's changes to grids (workers' areas): new grids, newly assigned places and reassigned places."""

    grids: list[Grid] = field(default_factory=list)
    links: list[GridPlace] = field(default_factory=list)
    moved: list[GridPlace] = field(default_factory=list)


def _choose_places_to_assign_to_grids(listed: Mapping[Place, Grid], known: GridMap) -> dict[Place, Grid]:
    """Assign a whole building to a grid if that equals assigning its flats, or if it has no grid yet."""
    chosen = {place: grid for place, grid in listed.items() if place.kind != Kind.DOOR}
    buildings = defaultdict[Place, dict[Place, Grid]](dict)
    for door, grid in listed.items():
        if door.kind == Kind.DOOR and door.parent and door.parent.kind == Kind.BUILDING:
            buildings[door.parent][door] = grid
        elif door.kind == Kind.DOOR:
            chosen[door] = grid
    lived_in = Q(people__isnull=False, people__left_on=None, people__merged_into=None)
    others = Place.objects.filter(lived_in, parent__in=list(buildings)).values_list("parent", "pk").distinct()
    named = {door.pk for door in listed}
    partly = {building for building, door in others if door not in named}
    for building, doors in buildings.items():
        whole = chosen.get(building) or known.find_grid(building.path)
        if building not in chosen and (whole is None or building.pk not in partly):
            whole = chosen[building] = Counter(doors.values()).most_common(1)[0][0]
        chosen |= {door: grid for door, grid in doors.items() if grid != whole or door.path in known.by_path}
    return chosen


def assign_homes_to_grids(*, names: Mapping[str, str], by: Viewer) -> GridAssignment:
    """Compute the links that put each home, by path, into the named grid, creating missing grids.

    The caller stores the links, so that it can note what stood there before.
    """
    homes = {get_community_path(path) for path in names}
    for home in homes:
        require_permission_at(by, VERB, home)
    communities = Place.objects.filter(path__in=homes).in_bulk(field_name="path")
    done = GridAssignment()
    grids = {(grid.place_path, grid.name_key): grid for grid in Grid.objects.filter(place_path__in=homes)}
    listed = {}
    for place in Place.objects.filter(path__in=list(names)).select_related("parent").order_by("path"):
        home = get_community_path(place.path)
        name = names[place.path]
        if (key := (home, normalize_grid_name(name))) not in grids:
            grids[key] = Grid.objects.create(community=communities[home], place_path=home, name=name, name_key=key[1])
            done.grids.append(grids[key])
        listed[place] = grids[key]
    chosen = _choose_places_to_assign_to_grids(listed, GridMap())
    links = {link.place_id: link for link in GridPlace.objects.filter(place__in=list(chosen))}
    for place, grid in chosen.items():
        if place.pk not in links:
            done.links.append(GridPlace(grid=grid, place=place))
        elif links[place.pk].grid_id != grid.pk:
            links[place.pk].grid = grid
            done.moved.append(links[place.pk])
    return done


def remove_imported_grids(*, rows: Sequence[Grid | GridPlace], by: Viewer) -> dict[int, str]:
    """Delete the grids or links that an import made; return the grids kept because they have other places."""
    grids = Grid.objects.filter(pk__in={row.pk if isinstance(row, Grid) else row.grid_id for row in rows})
    for path in set(grids.values_list("place_path", flat=True)):
        require_permission_at(by, VERB, path)
    GridPlace.objects.filter(pk__in=[row.pk for row in rows if isinstance(row, GridPlace)]).delete()
    made = Grid.objects.filter(pk__in=[row.pk for row in rows if isinstance(row, Grid)])
    made.filter(links=None).delete()
    return dict.fromkeys(made.values_list("pk", flat=True), _("此后又划入了其他地点"))


def restore_previous_grid_of_place(*, link: GridPlace, grid: int, by: Viewer) -> None:
    """Move a place back to the grid that it had before an import."""
    require_permission_at(by, VERB, link.place.path)
    require(Grid.objects.filter(pk=grid).exists(), _("原网格已删除"))
    GridPlace.objects.filter(pk=link.pk).update(grid=grid)
