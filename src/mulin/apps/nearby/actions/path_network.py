"""Saving a new version of the path network; earlier ones are kept."""

from __future__ import annotations

from datetime import datetime

from mulin.apps.nearby.actions.map_thread import map_transaction
from mulin.core.gate import Viewer
from mulin.core.places import walking_network
from mulin.core.places.models import Place, Survey
from mulin.core.places.permission import require_permission_at
from mulin.engines import reach

MAP_EDIT_PERMISSION = "map.edit"


def save_walking_network(
    *, raw: reach.RawWays, source: str, credit: str, place: Place, by: Viewer, now: datetime
) -> Survey:
    """Store a new version of the walking network, which is used from now on."""
    require_permission_at(by, MAP_EDIT_PERMISSION, place.path)
    with map_transaction(place.path, by=by, now=now) as entry_writer:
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
