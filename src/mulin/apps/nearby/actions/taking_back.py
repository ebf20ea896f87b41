"""Taking back a click on the map: a facility that was never there, and a correction that was ended by mistake."""

from __future__ import annotations

from datetime import date, datetime, timedelta

from django.utils.translation import gettext as _

from mulin.apps.nearby.actions.facilities import MAP_EDIT_PERMISSION
from mulin.apps.nearby.actions.map_thread import map_transaction
from mulin.apps.nearby.rules.facility_payload import build_facility_payload
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.places.models import Facility, WayEdit
from mulin.core.places.permission import require_permission_at
from mulin.core.records.locking import lock_row_or_404
from mulin.core.refusals import require


def withdraw_facility(*, facility: Facility, by: Viewer, now: datetime) -> None:
    """End a facility that was listed today before its first day, so that no day counts it."""
    require_permission_at(by, MAP_EDIT_PERMISSION, facility.place_path)
    with map_transaction(facility.place_path, by=by, now=now) as entry_writer:
        locked_facility = lock_row_or_404(Facility, pk=facility.pk)
        require(locked_facility.starts_on == to_local_date(now), _("只能删除今天新增的设施，其余请在设施页面停用。"))

        locked_facility.ends_on = locked_facility.starts_on - timedelta(days=1)
        locked_facility.save(update_fields=["ends_on"])
        entry_writer.add_entry("place_closed", **build_facility_payload(locked_facility))


def restore_map_correction(*, row: WayEdit, ends_on: date | None, by: Viewer, now: datetime) -> None:
    """Undo the ending of a correction, giving it the last day that it had before."""
    require_permission_at(by, MAP_EDIT_PERMISSION, row.place_path)
    with map_transaction(row.place_path, by=by, now=now) as entry_writer:
        correction = lock_row_or_404(WayEdit, pk=row.pk)
        if correction.ends_on == ends_on:
            return

        correction.ends_on = ends_on
        correction.save(update_fields=["ends_on"])
        entry_writer.add_entry(
            "way_marked", mark=str(correction.uuid), kind=correction.kind, name=correction.name, hours=correction.hours
        )
