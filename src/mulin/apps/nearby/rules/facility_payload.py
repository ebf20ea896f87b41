"""The details of a facility that register entries record: public facts, with numbers as integers."""

from __future__ import annotations

from typing import Any

from mulin.core.places.models import Facility
from mulin.core.places.picture_frames import has_invented_position

RECORDED_FIELDS = ("need", "name", "lat_e7", "lon_e7", "hours", "step_free", "capacity")


def build_facility_payload(facility: Facility) -> dict[str, Any]:
    """Return a facility's details for a register entry; `ends` is its last day."""
    details = {name: getattr(facility, name) for name in RECORDED_FIELDS}
    if has_invented_position(facility.lon_e7, facility.lat_e7):  # the register is public
        details.update(lat_e7=None, lon_e7=None)

    last_day = facility.ends_on.isoformat() if facility.ends_on else ""
    return {"place": str(facility.uuid), **details, "ends": last_day}
