"""Planning a centre's rooms: `engines.reach` finds who can walk there, `engines.siting` the best rooms."""

from __future__ import annotations

import json
from typing import Any

import numpy as np
from django.utils.translation import gettext as _
from numpy.typing import NDArray

from mulin import canon
from mulin.apps.nearby.queries import siting_proof, walking_times
from mulin.apps.nearby.queries.siting import (
    UNREACHABLE_SECONDS,
    compute_walking_seconds,
    select_usable_sites,
    summarize_walking_times,
)
from mulin.apps.nearby.rules.room_plans import FIRST, ROOMS, SLOTS, USABLE_AREA_PERCENT, RoomPlanQuestion
from mulin.core.places.walking_network import WalkingMap
from mulin.core.refusals import Refusal, require
from mulin.engines import reach, siting

Ints = NDArray[np.int64]
SITE = "centre"
CATCHMENT_SECONDS = 15 * 60
SOLVER_TIME_LIMIT = 20.0


def _convert_wanted_rooms_for_solver(question: RoomPlanQuestion) -> list[siting.Room]:
    """Convert the wanted rooms to the engine's format; a most wanted room must open at least once."""
    wanted_rooms = [(code, priority, ROOMS[code]) for code, priority in question.wishes if priority and code in ROOMS]
    return [
        siting.Room(
            code=code,
            name=str(kind.name),
            share=kind.share,
            least_m2=kind.least_m2,
            most_m2=kind.most_m2,
            dm2_per_person=kind.dm2_per_person,
            sessions=1 if priority == FIRST else 0,  # the fewest time slots in which it must open
            priority=priority,
        )
        for code, priority, kind in wanted_rooms
    ]


def _estimate_room_demand(rooms: list[siting.Room], people: Ints) -> list[siting.Wish]:
    """Estimate how many people in walking distance want each room in each time slot, omitting zeros.

    `people` has one count for each age group.
    """
    wishes = []
    for room in rooms:
        kind = ROOMS[room.code]
        # `ages` is per thousand residents of each age group, and `when` is in per cent.
        thousandths_of_visitors = int(people @ np.array(kind.ages, np.int64))
        for slot in range(len(SLOTS)):
            visitors = thousandths_of_visitors * kind.when[slot] // (1000 * 100)
            wishes.append(siting.Wish(who="", room=room.code, slot=str(slot), people=visitors))

    return [wish for wish in wishes if wish.people]


def _compute_seconds_to_centre(walking_map: WalkingMap, question: RoomPlanQuestion) -> Ints:
    """Return each building's walking seconds to the planned centre; refuse a centre that nobody can walk to."""
    lon, lat = question.at
    centre = reach.snap(walking_map.net, np.array([lon], np.int64), np.array([lat], np.int64))
    require(select_usable_sites(walking_map, centre)[0], _("该位置无路可达，请在道路旁点选。"))

    # The time that each segment of the path network takes at this pace.
    segment_times = walking_times.compute_walking_times(walking_map, question.pace).reach.cost
    return compute_walking_seconds(walking_map, segment_times, centre)[:, 0]  # the centre is the only destination


def compute_community_centre_room_plan(
    walking_map: WalkingMap, people: Ints, place_path: str, question: RoomPlanQuestion
) -> tuple[dict[str, Any], bytes, NDArray[np.bool_]]:
    """Plan the rooms for a place's residents within a 15-minute walk; return the result, its proof and who is counted.

    `people` has a row for each building and a column for each age group.
    """
    seconds = _compute_seconds_to_centre(walking_map, question)
    in_place = np.array([path.startswith(place_path) for path in walking_map.buildings], bool)
    is_counted = walking_times.select_connected_buildings(walking_map)
    if walking_map.is_drawn:  # those behind a wall without a gate are not far, but unknown
        is_counted = is_counted & (seconds < UNREACHABLE_SECONDS)
    in_place &= is_counted

    in_catchment = in_place & (seconds <= CATCHMENT_SECONDS)
    catchment_by_age: Ints = people[in_catchment].sum(axis=0)
    registered_count = int(people[in_place].sum())
    # Where not everybody is registered, staff enter the real population, and the counts are scaled to it.
    if real_population := question.people:
        catchment_by_age = catchment_by_age * real_population // max(registered_count, 1)

    rooms = _convert_wanted_rooms_for_solver(question)
    wishes = _estimate_room_demand(rooms, catchment_by_age)
    require(bool(wishes), _("步行 15 分钟范围内的居民过少，无法测算。"))

    sites = {SITE: question.area_m2 * USABLE_AREA_PERCENT // 100}
    try:
        plan = siting.programme(sites, rooms, wishes, time_s=SOLVER_TIME_LIMIT)
    except siting.Impossible as error:
        raise Refusal(_("面积不足以容纳所有优先设置的功能室，请增加面积或减少优先项。")) from error

    residents_per_building = people.sum(axis=1) * in_place  # 0 outside the place
    inhabited = residents_per_building > 0
    walk_summary = summarize_walking_times(
        seconds[inhabited].clip(max=UNREACHABLE_SECONDS),
        residents_per_building[inhabited],
        estimated=walking_map.is_drawn,
    )
    answer = {
        "value": plan.unmet,  # the people not served, weighted by priority
        "bound": plan.lower_bound,  # no plan has a lower value
        "proven": plan.proven and not walking_map.is_drawn,
        "usable": sites[SITE],
        "comers": int(catchment_by_age.sum()),  # the residents within walking distance
        "registered": registered_count,
        "after": walk_summary,  # the residents' walks to the centre, once it exists
        # Rooms with the same `share` take turns in one space.
        "area": {share: area for (_site, share), area in plan.area.items()},
        "open": [
            [code, int(slot), area, _count_people_served(plan, wishes, code, slot)]
            for (_site, code, slot), area in plan.offered.items()
        ],
        "wanted": [[wish.room, int(wish.slot), wish.people] for wish in wishes],
    }
    return answer, _serialize_room_plan_proof(sites, rooms, wishes, plan), is_counted


def _count_people_served(plan: siting.Programme, wishes: list[siting.Wish], code: str, slot: str) -> int:
    return sum(
        count
        for (wish_index, _site), count in plan.served.items()
        if (wishes[wish_index].room, wishes[wish_index].slot) == (code, slot)
    )


def _serialize_room_plan_proof(
    sites: dict[str, int], rooms: list[siting.Room], wishes: list[siting.Wish], plan: siting.Programme
) -> bytes:
    """Serialise a room plan with everything needed to check it again."""
    proof = {
        "sites": sites,
        "rooms": [list(vars(room).values()) for room in rooms],
        "wishes": [list(vars(wish).values()) for wish in wishes],
        "area": [[*key, area] for key, area in plan.area.items()],
        "offered": [[*key, area] for key, area in plan.offered.items()],
        "served": [[*key, people] for key, people in plan.served.items()],
        "figures": [plan.unmet, plan.lower_bound, plan.proven],
    }
    return canon.to_canonical_json(proof).encode()


def is_room_plan_valid(data: bytes, check_code: str) -> bool:
    """Return whether a room plan matches its check code and is feasible; optimality is left to the solver."""
    if siting_proof.compute_proof_check_code(data) != check_code:
        return False

    proof = json.loads(data)
    unmet, lower_bound, proven = proof["figures"]
    plan = siting.Programme(
        sites=tuple(proof["sites"]),
        area={(site, share): area for site, share, area in proof["area"]},
        offered={(site, code, slot): area for site, code, slot, area in proof["offered"]},
        served={(number, site): people for number, site, people in proof["served"]},
        unmet=unmet,
        lower_bound=lower_bound,
        proven=proven,
    )
    rooms = [siting.Room(*values) for values in proof["rooms"]]
    wishes = [siting.Wish(*values) for values in proof["wishes"]]
    return siting.check_programme(proof["sites"], rooms, wishes, plan) == []
