"""The demo's walking network and facilities, stored as an import would store them."""

from __future__ import annotations

import tomllib
from datetime import date, datetime
from pathlib import Path

from mulin.core.gate import SYSTEM
from mulin.core.places import walking
from mulin.core.places.models import Facility, Survey
from mulin.project.demo.layout import inside_of, lat_e7, lon_e7
from mulin.project.demo.neighbourhood import Ground
from mulin.project.demo.streets import survey

DATA = Path(__file__).with_name("facilities.toml")


def insert(ground: Ground, *, now: datetime) -> None:
    """Store the demo's walking network and bulk-create its facilities."""
    town = ground.town
    raw = survey(town)
    Survey.objects.create(
        source="编出来的路网",
        ways=len(raw.flags),
        data=walking.serialize_walking_network(raw),
        added_by=SYSTEM.ref,
        added_at=now,
    )
    rows: list[Facility] = []
    for code, table in tomllib.loads(DATA.read_text(encoding="utf-8")).items():
        outline = town.get_community_layout(code).outline
        for need, name, name_en, across, up, hours, step_free, capacity in table["facilities"]:
            spot = inside_of(outline, across, up)
            rows.append(
                Facility(
                    need=need,
                    name=name,
                    name_en=name_en,
                    place_path=ground.communities[code].path,
                    lat_e7=lat_e7(spot),
                    lon_e7=lon_e7(spot),
                    phone=f"000-0000-{len(rows) + 301:04d}",
                    hours=hours,
                    step_free=step_free,
                    capacity=capacity or None,
                    source="去看过",
                    checked_on=now.date() if len(rows) % 9 else None,
                    starts_on=date(2000, 1, 1),
                )
            )
    Facility.objects.bulk_create(rows)
    walking.invalidate_walking_map()
