"""A room plan prepared for its page: how each room is used in the morning, the evening and at the weekend."""

from __future__ import annotations

import json
from collections.abc import Mapping
from datetime import datetime
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.nearby import map_svg
from mulin.apps.nearby.models import Study
from mulin.apps.nearby.queries.siting import UNREACHABLE_SECONDS
from mulin.apps.nearby.rules import room_plans as rules
from mulin.apps.nearby.rules.map_layout import Frame
from mulin.apps.nearby.rules.paces import PACES, round_up_minutes
from mulin.apps.nearby.rules.siting import STATES
from mulin.core.places.walking_network import load_walking_map

MAP_HALF_WIDTH_M = 700  # of the map, to each side of the centre


def convert_walking_times_to_minutes(found: Mapping[str, int] | None) -> dict[str, Any] | None:
    """Convert walking time statistics to whole minutes; `far` means somebody cannot reach the facility at all."""
    if found is None:
        return None
    longest = found["longest"]
    return {
        **found,
        "mean": round_up_minutes(found["mean"]),
        "longest": round_up_minutes(longest),
        "far": longest >= UNREACHABLE_SECONDS,
    }


def _build_shared_space_timetable_rows(found: Mapping[str, Any]) -> list[dict[str, Any]]:
    """Return each shared space with its area and its use in every time slot, largest first."""
    slots: dict[str, list[list[dict[str, Any]]]] = {share: [[] for _slot in rules.SLOTS] for share in found["area"]}
    for code, slot, area, people in found["open"]:
        kind = rules.ROOMS[code]
        slots[kind.share][slot].append({"name": kind.name, "area": area, "people": people})
    largest = sorted(found["area"].items(), key=lambda one: -one[1])
    return [{"name": rules.SHARES[share], "area": area, "slots": slots[share]} for share, area in largest]


def _build_room_demand_rows(asked: rules.RoomPlanQuestion, found: Mapping[str, Any]) -> list[dict[str, Any]]:
    """Return each requested room with its expected and served visitors, most wanted first."""
    rows = []
    for code, wish in sorted((one for one in asked.wishes if one[1]), key=lambda one: -one[1]):
        wanted = sum(people for room, _slot, people in found["wanted"] if room == code)
        served = sum(people for room, _slot, _area, people in found["open"] if room == code)
        rows.append(
            {"name": rules.ROOMS[code].name, "wish": rules.PRIORITY_LABELS[wish], "wanted": wanted, "served": served}
        )
    return rows


def build_room_plan_context(study: Study, now: datetime) -> dict[str, Any]:
    """Build the template context of a room plan."""
    asked = rules.parse_room_plan_input(json.loads(study.asked))
    found = json.loads(study.answer or "{}")
    context = {
        "study": study,
        "asked": asked,
        "found": found,
        "pace": PACES[asked.pace],
        "state": STATES[study.thread.state],
    }
    if not found:
        return context
    known = load_walking_map(now)
    shown = Frame(*map_svg.project_to_metres(known, *asked.at), MAP_HALF_WIDTH_M) if known else None
    used = sum(found["area"].values())
    return context | {
        "slots": rules.SLOTS,
        "walls": _build_shared_space_timetable_rows(found),
        "wishes": _build_room_demand_rows(asked, found),
        "used": used,
        "left": found["usable"] - used,
        "after": convert_walking_times_to_minutes(found["after"]),
        "map": map_svg.draw_picker_map(known, shown, [asked.at], label=_("中心位置")) if known and shown else "",
        "credit": known.credit if known else "",
        "checked": None,
    }
