"""The demo's walking network and facilities, stored as an import would store them."""

from __future__ import annotations

import tomllib
from datetime import date, datetime
from pathlib import Path

from mulin.core.gate import SYSTEM
from mulin.core.places import walking_network
from mulin.core.places.models import Facility, Survey
from mulin.demo.layout import compute_latitude_e7, compute_longitude_e7, interpolate_point
from mulin.demo.neighbourhood import DemoPlaces
from mulin.demo.street_layout import build_walking_network

DATA = Path(__file__).with_name("facilities.toml")


def seed_network_and_facilities(ground: DemoPlaces, *, now: datetime) -> None:
    """Store the demo's walking network and bulk-create its facilities."""
    town = ground.town
    network = build_walking_network(town)
    Survey.objects.create(
        source="编出来的路网",
        ways=len(network.flags),
        data=walking_network.serialize_walking_network(network),
        added_by=SYSTEM.ref,
        added_at=now,
    )

    facilities: list[Facility] = []
    for code, table in tomllib.loads(DATA.read_text(encoding="utf-8")).items():
        outline = town.get_community_layout(code).outline
        for need, name, name_en, across, up, hours, step_free, capacity in table["facilities"]:
            spot = interpolate_point(outline, across, up)  # both in thousandths of the community's outline
            checked_on = now.date() if len(facilities) % 9 else None  # every ninth has never been checked
            facilities.append(
                Facility(
                    need=need,
                    name=name,
                    name_en=name_en,
                    place_path=ground.communities[code].path,
                    lat_e7=compute_latitude_e7(spot),
                    lon_e7=compute_longitude_e7(spot),
                    phone=f"000-0000-{len(facilities) + 301:04d}",
                    hours=hours,
                    step_free=step_free,
                    capacity=capacity or None,
                    source="去看过",
                    checked_on=checked_on,
                    starts_on=date(2000, 1, 1),
                )
            )

    Facility.objects.bulk_create(facilities)
    walking_network.invalidate_walking_map()
