"""Saving a new version of the path network; earlier ones are kept."""

from __future__ import annotations

from datetime import datetime

from django.utils.translation import gettext as _

from mulin.apps.nearby.actions.map_thread import map_transaction
from mulin.core.gate import Viewer
from mulin.core.places import walking_network
from mulin.core.places.drawn_map import select_pictures_in_use
from mulin.core.places.models import Place, Survey
from mulin.core.places.permission import require_permission_at
from mulin.core.refusals import require
from mulin.engines import reach

MAP_EDIT_PERMISSION = "map.edit"


def require_no_unaligned_drawing() -> None:
    """Refuse a street map while a community draws at an invented position, which that map could not show."""
    paths = [picture.place_path for picture in select_pictures_in_use() if picture.has_invented_origin]
    names = [community.title for community in Place.objects.filter(path__in=paths).order_by("path")]
    message = _(
        "%(names)s正在使用底图，不能同时使用 OpenStreetMap 地图。"
        "请先在“标注地图”中将底图对齐到真实坐标（保留楼栋和设施的位置），或删除底图及其标注。"
    )
    require(not names, message % {"names": "、".join(names)})


def save_walking_network(
    *, raw: reach.RawWays, source: str, credit: str, place: Place, by: Viewer, now: datetime
) -> Survey:
    """Store a new version of the walking network, which is used from now on."""
    require_permission_at(by, MAP_EDIT_PERMISSION, place.path)
    with map_transaction(place.path, by=by, now=now) as entry_writer:
        require_no_unaligned_drawing()
        way_count = len(raw.flags)
        survey = Survey.objects.create(
            source=source,
            credit=credit,
            ways=way_count,
            data=walking_network.serialize_walking_network(raw),
            added_by=by.ref,
            added_at=now,
        )
        entry_writer.add_entry("ways_read_in", ways=way_count, source=source)

    return survey
