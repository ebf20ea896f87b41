"""A room plan prepared for its page: how each room is used in the morning, the evening and at the weekend.

A plan's `answer` is JSON, and is empty until the plan has been computed. This module reads these keys:

- "usable" is the centre's usable area, and "area" the area of each shared space, by its code (`share`).
- "open" has [room code, time slot, area, people served] for each room and slot in which the room is open.
- "wanted" has [room code, time slot, people expected].
- "after" summarises the residents' walking times to the planned centre, in seconds.
"""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.nearby import map_svg
from mulin.apps.nearby.models import Study
from mulin.apps.nearby.queries.siting import UNREACHABLE_SECONDS
from mulin.apps.nearby.queries.study_basis import build_basis_context, is_on_todays_map
from mulin.apps.nearby.rules import room_plans as rules
from mulin.apps.nearby.rules.map_layout import Frame
from mulin.apps.nearby.rules.paces import PACES
from mulin.apps.nearby.rules.siting import STATES
from mulin.core.places.walk_time import WalkTime, format_range
from mulin.core.places.walking_network import load_walking_map

MAP_HALF_WIDTH_M = 700  # from the centre to each edge of the map


def format_head_count(count: int | Sequence[int]) -> str:
    """Format a number of people, or the two ends of an estimated one."""
    return str(count) if isinstance(count, int) else format_range(*count)


def convert_walking_times_to_minutes(summary: Mapping[str, Any] | None) -> dict[str, Any] | None:
    """Prepare walking time statistics for display; `far` means somebody cannot reach the facility at all."""
    if summary is None:
        return None

    longest = summary["longest"]
    estimated = "within_range" in summary
    return {
        **summary,
        "within": format_head_count(summary.get("within_range", summary["within"])),
        "mean": WalkTime(summary["mean"], estimated),
        "longest": WalkTime(longest, estimated),
        "far": longest >= UNREACHABLE_SECONDS,
    }


def _build_shared_space_timetable_rows(answer: Mapping[str, Any]) -> list[dict[str, Any]]:
    """Return each shared space with its area and its use in every time slot, largest first.

    Rooms with the same `share` take turns in one space. `answer["open"]` says which room is open in which slot.
    """
    rooms_by_share_and_slot: dict[str, list[list[dict[str, Any]]]] = {
        share: [[] for _slot in rules.SLOTS] for share in answer["area"]
    }
    for code, slot, area, people in answer["open"]:
        room = rules.ROOMS[code]
        rooms_by_share_and_slot[room.share][slot].append({"name": room.name, "area": area, "people": people})

    largest_first = sorted(answer["area"].items(), key=lambda share_and_area: -share_and_area[1])
    return [
        {"name": rules.SHARES[share], "area": area, "slots": rooms_by_share_and_slot[share]}
        for share, area in largest_first
    ]


def _build_room_demand_rows(question: rules.RoomPlanQuestion, answer: Mapping[str, Any]) -> list[dict[str, Any]]:
    """Return each requested room with its expected and served visitors, most wanted first."""
    wishes = [(code, priority) for code, priority in question.wishes if priority]
    wishes.sort(key=lambda code_and_priority: -code_and_priority[1])

    rows = []
    for code, priority in wishes:
        expected_visitors = sum(people for room, _slot, people in answer["wanted"] if room == code)
        served_visitors = sum(people for room, _slot, _area, people in answer["open"] if room == code)
        rows.append(
            {
                "name": rules.ROOMS[code].name,
                "wish": rules.PRIORITY_LABELS[priority],
                "wanted": expected_visitors,
                "served": served_visitors,
            }
        )

    return rows


def build_room_plan_context(study: Study, now: datetime) -> dict[str, Any]:
    """Build the template context of a room plan."""
    question = rules.parse_room_plan_input(json.loads(study.asked))
    answer = json.loads(study.answer or "{}")
    context = {
        "study": study,
        "asked": question,
        "found": answer,
        "pace": PACES[question.pace],
        "state": STATES[study.thread.state],
    }
    if not answer:
        return context

    walking_map = load_walking_map(now)
    picture = ""
    if walking_map and is_on_todays_map(question.at, walking_map):
        x, y = map_svg.project_to_metres(walking_map, *question.at)
        frame = Frame(x, y, half_width=MAP_HALF_WIDTH_M)
        picture = map_svg.draw_picker_map(walking_map, frame, [question.at], label=_("中心位置"))

    used_area = sum(answer["area"].values())
    return context | {
        **build_basis_context(answer),
        "slots": rules.SLOTS,
        "walls": _build_shared_space_timetable_rows(answer),  # the timetable, with one row for each shared space
        "wishes": _build_room_demand_rows(question, answer),
        "used": used_area,
        "left": answer["usable"] - used_area,
        "after": convert_walking_times_to_minutes(answer["after"]),
        "map": picture,
        "credit": walking_map.credit if walking_map else "",
        "checked": None,  # the report's view sets this to True or False when asked to verify the proof again
    }
