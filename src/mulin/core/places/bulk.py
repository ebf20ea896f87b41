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
from mulin.core.places.permission import require_permission_at
from mulin.core.places.queries import COMMUNITIES, clear_community_cache
from mulin.core.refusals import Refusal

BATCH = 500


def get_places_by_path(paths: Sequence[str]) -> dict[str, Place]:
    """Return the places with these paths, keyed by path."""
    found: dict[str, Place] = {}
    for start in range(0, len(paths), BATCH):
        found.update({place.path: place for place in Place.objects.filter(path__in=paths[start : start + BATCH])})
    return found


def bulk_create_doors(*, wanted: Sequence[tuple[Place, Address]], by: Viewer, now: datetime) -> dict[str, Place]:  # noqa: ARG001
    """Create the missing doors from (building, address) pairs, and return all of them by path."""
    rows: dict[str, Place] = {}
    for building, written in wanted:
        path = f"{building.path}{clean_place_code(Kind.DOOR, written.code)}/"
        if path in rows:
            continue
        require_permission_at(by, "people.edit", path)
        name = format_door_name(building.name, written.unit, written.door)[:LONGEST_NAME]
        key = build_name_key(name, LONGEST_NAME)
        rows[path] = Place(parent=building, kind=Kind.DOOR, code=written.code, path=path, name=name, name_key=key)
    with transaction.atomic():
        Place.objects.bulk_create(rows.values(), batch_size=BATCH, ignore_conflicts=True)
        return get_places_by_path(list(rows))


def bulk_create_places(*, rows: Sequence[Place], by: Viewer, now: datetime) -> None:  # noqa: ARG001
    """Validate and save unsaved places that have a path and kind; each parent is stored or among the rows."""
    above = {row.path: row.path.rstrip("/").rpartition("/")[0] for row in rows}
    with transaction.atomic():
        stored = get_places_by_path(sorted({f"{path}/" for path in above.values() if path}))
        for _same, some in groupby(sorted(rows, key=_get_place_level), key=_get_place_level):
            new = list(some)
            for row in new:
                row.parent = stored.get(f"{above[row.path]}/")
                _clean_new_place(row, by)
            for place in get_places_by_path([row.path for row in new]).values():
                raise Refusal(_("同一上级下已有代号 %(code)s，请更换。") % {"code": place.code})
            stored.update({row.path: row for row in Place.objects.bulk_create(new, batch_size=BATCH)})
        if any(row.lat_e7 is not None for row in rows):
            walking_network.invalidate_walking_map()
    if any(row.kind in COMMUNITIES for row in rows):
        clear_community_cache()


def _get_place_level(row: Place) -> int:
    return LEVEL[Kind(row.kind)]


def _clean_new_place(row: Place, by: Viewer) -> None:
    require_permission_at(by, "places.edit", row.parent.path if row.parent else "")
    validate_place_level(row.parent.kind if row.parent else None, row.kind)
    validate_coordinates(row.lat_e7, row.lon_e7)
    row.name = clean_place_name(row.name)
    row.code = clean_place_code(row.kind, row.code)
    if row.parent and row.kind == Kind.DOOR:
        row.name = derive_door_name(row.name, row.code, row.parent.name, row.parent.code)
    row.name_key = build_name_key(row.name, LONGEST_NAME)
