"""Actions that create, edit and delete grids (网格); like buildings, grids get no register entries."""

from __future__ import annotations

import hashlib
from collections.abc import Collection
from datetime import datetime

from django.db import transaction
from django.utils.translation import gettext as _

from mulin import canon
from mulin.core.access.grid_workers import MANAGE, list_grid_worker_candidates
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.parsing import phones
from mulin.core.places.actions import clean_place_name
from mulin.core.places.grids import normalize_grid_name
from mulin.core.places.models import Grid, GridPlace, Place
from mulin.core.places.permission import require_permission_at
from mulin.core.places.queries import COMMUNITIES
from mulin.core.records import idempotency
from mulin.core.refusals import Changed, require

LONGEST_NAME = 40


def compute_grid_edit_fingerprint(grid: Grid) -> str:
    """Return a fingerprint of a grid and its places, used to detect concurrent edits."""
    place_paths = sorted(grid.links.values_list("place__path", flat=True))
    content = canon.to_canonical_json([grid.name, grid.worker, grid.phone, place_paths])
    return hashlib.sha256(content.encode()).hexdigest()[:16]


def _validate_and_save_grid(grid: Grid, name: str, places: Collection[Place], now: datetime) -> Grid:
    grid.name = clean_place_name(name, LONGEST_NAME)
    grid.name_key = normalize_grid_name(grid.name)
    namesake = Grid.objects.filter(community=grid.community, name_key=grid.name_key).exclude(pk=grid.pk).first()
    require(namesake is None, _("本社区已有“%(name)s”，请更换名称。") % {"name": namesake})

    community_path = grid.place_path
    if grid.worker:
        candidates = list_grid_worker_candidates([community_path], to_local_date(now))[community_path]
        require(grid.worker in candidates, _("该同事目前不在本社区工作，请另选他人。"))

    all_inside_community = all(
        place.path.startswith(community_path) and place.path != community_path for place in places
    )
    require(all_inside_community, _("网格只能包含本社区的小区、楼栋和门牌。"))

    grid.save()
    grid.links.all().delete()
    # A place is in one grid only, so take these places away from any other grid.
    GridPlace.objects.filter(place__in=places).delete()
    GridPlace.objects.bulk_create(GridPlace(grid=grid, place=place) for place in dict.fromkeys(places))
    return grid


def _lock_community(community: Place) -> None:
    Place.objects.select_for_update(no_key=True).get(pk=community.pk)


def create_grid(
    *,
    community: Place,
    name: str,
    places: Collection[Place],
    by: Viewer,
    now: datetime,
    worker: str = "",
    phone: str = "",
    key: str = "",
) -> Grid:
    """Create a grid (one worker's service area); a place that belonged to another grid moves to the new one."""
    require_permission_at(by, MANAGE, community.path)
    require(community.kind in COMMUNITIES, _("请选择具体的社区或村。"))
    with transaction.atomic():
        earlier_uuid = idempotency.claim_form_token(key, now=now)
        earlier_grid = Grid.objects.filter(uuid=earlier_uuid).first() if earlier_uuid else None
        if earlier_grid:
            return earlier_grid

        _lock_community(community)
        grid = Grid(
            community=community, place_path=community.path, worker=worker, phone=phones.clean_phone_number(phone)
        )
        idempotency.store_form_token_result(key, str(grid.uuid))
        return _validate_and_save_grid(grid, name, places, now)


def update_grid(
    *,
    grid: Grid,
    name: str,
    places: Collection[Place],
    by: Viewer,
    now: datetime,
    worker: str = "",
    phone: str = "",
    based_on: str = "",
) -> Grid:
    """Set the name, worker, telephone and places of a grid (one worker's service area)."""
    require_permission_at(by, MANAGE, grid.place_path)
    with transaction.atomic():
        _lock_community(grid.community)
        current_grid = Grid.objects.filter(pk=grid.pk).first()
        if current_grid is None or (based_on and compute_grid_edit_fingerprint(current_grid) != based_on):
            raise Changed(_("该网格已被他人修改。您填写的内容已保留，请核对最新内容后重新保存。"))

        current_grid.worker = worker
        current_grid.phone = phones.clean_phone_number(phone, stored=[current_grid.phone])
        return _validate_and_save_grid(current_grid, name, places, now)


def delete_grid(*, grid: Grid, by: Viewer) -> None:
    """Delete a grid (a worker's service area); its places fall to the grid of an enclosing place, or to none."""
    require_permission_at(by, MANAGE, grid.place_path)
    Grid.objects.filter(pk=grid.pk).delete()
