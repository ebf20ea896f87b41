"""Assigning homes to the grids that an imported list of residents names, and undoing that."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field

from django.db.models import Q
from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.places.grids import GridMap, normalize_grid_name
from mulin.core.places.models import Grid, GridPlace, Kind, Place
from mulin.core.places.permission import require_permission_at
from mulin.core.places.queries import get_community_path
from mulin.core.refusals import require

VERB = "people.edit"  # whoever may record a resident's home may also record its grid


@dataclass
class GridAssignment:
    """An import's changes to grids (workers' areas): new grids, newly assigned places and reassigned places."""

    grids: list[Grid] = field(default_factory=list)
    links: list[GridPlace] = field(default_factory=list)
    moved: list[GridPlace] = field(default_factory=list)


def _find_partly_listed_buildings(buildings: list[Place], listed_places: Iterable[Place]) -> set[int | None]:
    """Return the ids of the buildings that have an inhabited door which the list does not name."""
    is_inhabited = Q(people__isnull=False, people__left_on=None, people__merged_into=None)
    inhabited_doors = Place.objects.filter(is_inhabited, parent__in=buildings).values_list("parent", "pk").distinct()
    listed_ids = {place.pk for place in listed_places}
    return {building_id for building_id, door_id in inhabited_doors if door_id not in listed_ids}


def _choose_places_to_assign_to_grids(grids_by_place: Mapping[Place, Grid], grid_map: GridMap) -> dict[Place, Grid]:
    """Return the places to link to grids, so that every listed home ends up in the grid that the list names.

    A door without a link of its own is in the grid of its building. Linking the building therefore saves linking each
    door, but it also moves the doors that the list does not name. It is done only if no inhabited door is missing from
    the list, or if the building is in no grid yet.

    For example, if the list puts 101 and 102 in grid A and 201 in grid B, the building is linked to A and 201 to B.
    """
    assignments = {place: grid for place, grid in grids_by_place.items() if place.kind != Kind.DOOR}
    doors_by_building = defaultdict[Place, dict[Place, Grid]](dict)
    for door, grid in grids_by_place.items():
        if door.kind != Kind.DOOR:
            continue
        if door.parent and door.parent.kind == Kind.BUILDING:
            doors_by_building[door.parent][door] = grid
        else:
            assignments[door] = grid

    partly_listed_ids = _find_partly_listed_buildings(list(doors_by_building), grids_by_place)
    for building, doors in doors_by_building.items():
        if building in assignments:  # the list names the building itself
            building_grid = assignments[building]
        elif (current_grid := grid_map.find_grid(building.path)) and building.pk in partly_listed_ids:
            building_grid = current_grid  # it stays there, for the sake of its unlisted doors
        else:
            [(building_grid, _door_count)] = Counter(doors.values()).most_common(1)
            assignments[building] = building_grid

        # A door needs a link if it is not in its building's grid. One that has a link already must have it updated.
        for door, grid in doors.items():
            has_own_link = door.path in grid_map.by_path
            if grid != building_grid or has_own_link:
                assignments[door] = grid

    return assignments


def assign_homes_to_grids(*, names: Mapping[str, str], by: Viewer) -> GridAssignment:
    """Compute the links that put each home, by path, into the named grid, creating missing grids.

    The caller stores the links, so that it can note what stood there before.
    """
    community_paths = {get_community_path(path) for path in names}
    for community_path in community_paths:
        require_permission_at(by, VERB, community_path)

    communities = Place.objects.filter(path__in=community_paths).in_bulk(field_name="path")
    assignment = GridAssignment()
    grids = {(grid.place_path, grid.name_key): grid for grid in Grid.objects.filter(place_path__in=community_paths)}
    grids_by_place = {}
    for place in Place.objects.filter(path__in=list(names)).select_related("parent").order_by("path"):
        community_path = get_community_path(place.path)
        name = names[place.path]
        name_key = normalize_grid_name(name)
        key = (community_path, name_key)
        if key not in grids:
            grids[key] = Grid.objects.create(
                community=communities[community_path], place_path=community_path, name=name, name_key=name_key
            )
            assignment.grids.append(grids[key])
        grids_by_place[place] = grids[key]

    chosen_grids = _choose_places_to_assign_to_grids(grids_by_place, GridMap())
    links = {link.place_id: link for link in GridPlace.objects.filter(place__in=list(chosen_grids))}
    for place, grid in chosen_grids.items():
        link = links.get(place.pk)
        if link is None:
            assignment.links.append(GridPlace(grid=grid, place=place))
        elif link.grid_id != grid.pk:
            link.grid = grid
            assignment.moved.append(link)

    return assignment


def remove_imported_grids(*, rows: Sequence[Grid | GridPlace], by: Viewer) -> dict[int, str]:
    """Delete the grids or links that an import made.

    A grid to which other places have been assigned since is kept. The result gives that reason for each such grid, by
    its primary key.
    """
    imported_grid_ids = [row.pk for row in rows if isinstance(row, Grid)]
    imported_links = [row for row in rows if isinstance(row, GridPlace)]

    affected_grids = Grid.objects.filter(pk__in={*imported_grid_ids, *(link.grid_id for link in imported_links)})
    for path in set(affected_grids.values_list("place_path", flat=True)):
        require_permission_at(by, VERB, path)

    GridPlace.objects.filter(pk__in=[link.pk for link in imported_links]).delete()
    Grid.objects.filter(pk__in=imported_grid_ids, links=None).delete()
    kept_grid_ids = Grid.objects.filter(pk__in=imported_grid_ids).values_list("pk", flat=True)
    return dict.fromkeys(kept_grid_ids, _("此后又划入了其他地点"))


def restore_previous_grid_of_place(*, link: GridPlace, grid: int, by: Viewer) -> None:
    """Move a place back to the grid that it had before an import."""
    require_permission_at(by, VERB, link.place.path)
    require(Grid.objects.filter(pk=grid).exists(), _("原网格已删除"))
    GridPlace.objects.filter(pk=link.pk).update(grid=grid)
