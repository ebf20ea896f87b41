"""Creating many places at once from an imported list; reference data, so no register entry is written."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from itertools import groupby

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.places import walking_network
from mulin.core.places.actions import (
    LONGEST_NAME,
    clean_place_code,
    clean_place_name,
    format_door_name,
    validate_coordinates,
    validate_place_level,
)
from mulin.core.places.address import Address
from mulin.core.places.door_names import derive_door_name
from mulin.core.places.models import LEVEL, Kind, Place
from mulin.core.places.normalization import build_name_key
from mulin.core.places.paths import get_parent_path
from mulin.core.places.permission import require_permission_at
from mulin.core.places.queries import COMMUNITIES, clear_community_cache
from mulin.core.refusals import Refusal

BATCH = 500


def get_places_by_path(paths: Sequence[str]) -> dict[str, Place]:
    """Return the places with these paths, keyed by path."""
    places_by_path: dict[str, Place] = {}
    for start in range(0, len(paths), BATCH):
        batch = paths[start : start + BATCH]
        places_by_path |= {place.path: place for place in Place.objects.filter(path__in=batch)}
    return places_by_path


def bulk_create_doors(*, wanted: Sequence[tuple[Place, Address]], by: Viewer, now: datetime) -> dict[str, Place]:
    """Create the missing doors from (building, address) pairs, and return all of them by path."""
    doors_by_path: dict[str, Place] = {}
    for building, door_address in wanted:
        path = f"{building.path}{clean_place_code(Kind.DOOR, door_address.code)}/"
        if path in doors_by_path:
            continue

        require_permission_at(by, "people.edit", path)
        name = format_door_name(building.name, door_address.unit, door_address.door)[:LONGEST_NAME]
        name_key = build_name_key(name, LONGEST_NAME)
        doors_by_path[path] = Place(
            parent=building,
            kind=Kind.DOOR,
            code=door_address.code,
            path=path,
            name=name,
            name_key=name_key,
            ended_on=building.ended_on,
        )

    with transaction.atomic():
        Place.objects.bulk_create(doors_by_path.values(), batch_size=BATCH, ignore_conflicts=True)
        return get_places_by_path(list(doors_by_path))


def bulk_create_places(*, rows: Sequence[Place], by: Viewer, now: datetime) -> None:
    """Validate and save unsaved places that have a path and kind; each parent is stored or among the rows."""
    parent_paths = {get_parent_path(place.path) for place in rows} - {"/"}
    with transaction.atomic():
        stored_places = get_places_by_path(sorted(parent_paths))
        # Level by level from the top, so that each parent is stored before its children.
        for _level, level_group in groupby(sorted(rows, key=_get_place_level), key=_get_place_level):
            new_places = list(level_group)
            for place in new_places:
                place.parent = stored_places.get(get_parent_path(place.path))
                _clean_new_place(place, by)

            duplicates = get_places_by_path([place.path for place in new_places])
            if duplicates:
                duplicate = next(iter(duplicates.values()))
                raise Refusal(_("同一上级下已有代号 %(code)s，请更换。") % {"code": duplicate.code})

            created_places = Place.objects.bulk_create(new_places, batch_size=BATCH)
            stored_places |= {place.path: place for place in created_places}

        if any(place.lat_e7 is not None for place in rows):
            walking_network.invalidate_walking_map()

    if any(place.kind in COMMUNITIES for place in rows):
        clear_community_cache()


def _get_place_level(place: Place) -> int:
    return LEVEL[Kind(place.kind)]


def _clean_new_place(place: Place, by: Viewer) -> None:
    parent_path = place.parent.path if place.parent else ""
    parent_kind = place.parent.kind if place.parent else None
    # A list of residents brings its estates and buildings with it.
    may_add_home = place.kind not in {Kind.STREET, *COMMUNITIES} and by.can("people.edit", parent_path)
    if not may_add_home:
        require_permission_at(by, "places.edit", parent_path)
    validate_place_level(parent_kind, place.kind)
    validate_coordinates(place.lat_e7, place.lon_e7)

    place.name = clean_place_name(place.name)
    place.code = clean_place_code(place.kind, place.code)
    if place.parent and place.kind == Kind.DOOR:
        place.name = derive_door_name(place.name, place.code, place.parent.name, place.parent.number)
    place.name_key = build_name_key(place.name, LONGEST_NAME)
