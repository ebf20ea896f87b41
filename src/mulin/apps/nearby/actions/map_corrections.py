"""Local corrections to the map: gates, paths, ramps, works."""

from __future__ import annotations

import json
from collections.abc import Sequence
from datetime import date, datetime, timedelta

from django.utils.translation import gettext as _

from mulin.apps.nearby.actions.map_thread import map_transaction
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.places.models import EditKind, WayEdit
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.places.opening_hours_parser import parse_opening_hours
from mulin.core.places.permission import require_permission_at
from mulin.core.records import idempotency
from mulin.core.refusals import Refusal

MAP_EDIT_PERMISSION = "map.edit"
Point = tuple[int, int]  # lon_e7, lat_e7


def require_enough_map_correction_points(kind: str, points: Sequence[Point]) -> None:
    """Refuse a map correction without a point, and a path with fewer than two."""
    if kind in {EditKind.WALL, EditKind.RIVER}:
        raise Refusal(_("围墙和河流只能画在底图上。"))
    if kind == EditKind.PATH and len(points) < 2:
        raise Refusal(_("标注小路至少需要两个点。"))
    if not points:
        raise Refusal(_("请在地图上点选位置。"))


def add_map_correction(
    *,
    kind: str,
    points: Sequence[Point],
    place_path: str,
    source: str,
    by: Viewer,
    now: datetime,
    name: str = "",
    steps: bool = False,
    hours: str = "",
    starts_on: date | None = None,
    ends_on: date | None = None,
    key: str = "",
) -> WayEdit:
    """Add a gate, path, ramp or roadworks to the walking network, valid from a given day."""
    require_permission_at(by, MAP_EDIT_PERMISSION, place_path)
    require_enough_map_correction_points(kind, points)
    if not source.strip():
        raise Refusal(_("请填写信息来源，如“现场查看”。"))

    first_day = starts_on or to_local_date(now)
    if ends_on and ends_on < first_day:
        raise Refusal(_("结束日期不能早于开始日期。"))

    opening_hours = parse_opening_hours(hours) if kind == EditKind.GATE else None
    with map_transaction(place_path, by=by, now=now) as entry_writer:
        if (earlier_uuid := idempotency.claim_form_token(key, now=now)) is not None:
            return WayEdit.objects.get(uuid=earlier_uuid)

        # Texts are cut to the lengths of their columns.
        correction = WayEdit.objects.create(
            kind=kind,
            place_path=place_path,
            name=collapse_whitespace(name)[:80],
            points=json.dumps([list(point) for point in points]),
            steps=steps and kind == EditKind.PATH,
            hours=opening_hours.text if opening_hours else "",
            source=collapse_whitespace(source)[:200],
            starts_on=first_day,
            ends_on=ends_on,
            set_by=by.ref,
            set_at=now,
        )
        entry_writer.add_entry(
            "way_marked", mark=str(correction.uuid), kind=kind, name=correction.name, hours=correction.hours
        )
        idempotency.store_form_token_result(key, str(correction.uuid))

    return correction


def end_map_correction(*, row: WayEdit, by: Viewer, now: datetime) -> None:
    """End a map correction as of today; a second call does nothing."""
    require_permission_at(by, MAP_EDIT_PERMISSION, row.place_path)
    today = to_local_date(now)
    with map_transaction(row.place_path, by=by, now=now) as entry_writer:
        locked_correction = WayEdit.objects.select_for_update(no_key=True).get(pk=row.pk)
        if locked_correction.ends_on is None or locked_correction.ends_on >= today:
            locked_correction.ends_on = today - timedelta(days=1)  # the last valid day
            locked_correction.save(update_fields=["ends_on"])
            entry_writer.add_entry(
                "way_unmarked",
                mark=str(locked_correction.uuid),
                kind=locked_correction.kind,
                name=locked_correction.name,
            )
