"""Computing a street sign's arrows and walking times with `engines.reach` on the map of `core.places`."""

from __future__ import annotations

import uuid
from collections.abc import Sequence
from datetime import datetime
from typing import NamedTuple

import numpy as np
from django.db.models import QuerySet
from django.utils.translation import gettext as _

from mulin.apps.press.models import Sign, SignState
from mulin.apps.press.rules.street_signs import MAX_ARROWS, MAX_WALK_MINUTES, Arrow, describe_outdated_arrows
from mulin.core.places.drawn_map import is_published
from mulin.core.places.models import StepFree
from mulin.core.places.walk_time import WalkTime
from mulin.core.places.walking_network import WalkingMap, has_walking_network, load_walking_map
from mulin.core.refusals import Refusal, require
from mulin.engines import identity, reach

OLD = "old"
WHEELS = "wheelchair"
# What a new sign points to.
DEFAULT_DESTINATIONS = ("service", "clinic", "market", "canteen", "library", "toilet", "bus")
# How far along a walk its arrow points. The first steps on a drawing's lattice say little of its direction.
_LOOK_AHEAD_METRES = 25
_DRAWN_LOOK_AHEAD_METRES = 60


class SignPosition(NamedTuple):
    """A sign's coordinates and the direction its reader faces."""

    lon_e7: int
    lat_e7: int
    heading: int


class OutdatedSign(NamedTuple):
    """An installed sign with the reasons it is outdated."""

    sign: Sign
    reasons: list[str]


def can_make_signs(place_path: str) -> bool:
    """Return whether a place has walking times that residents may see."""
    return has_walking_network() and is_published(place_path)


def require_map_for_signs(place_path: str, now: datetime) -> WalkingMap:
    """Return the walking map; refuse if there is none, or if the place's drawing is not published."""
    walking_map = load_walking_map(now)
    if walking_map is None:
        raise Refusal(_("尚未导入路网，无法计算步行时间。"))

    require(is_published(place_path), _("步行时间尚未向居民公布，请公布后再制作标牌。"))
    return walking_map


def _compute_nearest_facilities(walking_map: WalkingMap, pace: str) -> tuple[reach.Reach, dict[str, list[int]]]:
    """Compute the nearest facility for every daily need at one walking pace, cached for each map version.

    Also returns, for each need, the indexes of its candidates in `walking_map.facilities`. A route's `facility` is a
    position in that list of candidates, or negative if none is within reach.
    """

    def search_walking_network() -> tuple[reach.Reach, dict[str, list[int]]]:
        walker = reach.walkers()[pace]
        indexes_by_need: dict[str, list[int]] = {need.code: [] for need in walking_map.needs}
        for index, facility in enumerate(walking_map.facilities):
            is_inaccessible = walker.wheels and facility.step_free == StepFree.NO
            if facility.need in indexes_by_need and not is_inaccessible:
                indexes_by_need[facility.need].append(index)

        places = {
            need: walking_map.places.take(np.array(indexes, np.int64)) for need, indexes in indexes_by_need.items()
        }
        cost = reach.costs(walking_map.net, walker)
        return reach.nearest(cost, places, limit_s=MAX_WALK_MINUTES * 60), indexes_by_need

    return walking_map.memoize(("sign", pace), search_walking_network)


def _compute_arrow_direction(walking_map: WalkingMap, route: reach.Route, heading: int) -> int | None:
    longitudes, latitudes = zip(*route.points, strict=True)
    route_metres = walking_map.net.project(np.array(longitudes, np.int64), np.array(latitudes, np.int64))
    look_ahead = _DRAWN_LOOK_AHEAD_METRES if walking_map.is_drawn else _LOOK_AHEAD_METRES
    bearing = identity.bearing([(float(x), float(y)) for x, y in route_metres.tolist()], look_ahead)
    return None if bearing is None else identity.turn(bearing, heading)


def _assess_step_free_route(
    walking_map: WalkingMap, start: reach.Snap, need: str, facility_index: int, turn_from_north: int
) -> str:
    """Return "yes" if a wheelchair can follow the arrow to the facility, "no" if not, "" if unknown."""
    wheelchair_reach, indexes_by_need = _compute_nearest_facilities(walking_map, WHEELS)
    route = reach.explain(wheelchair_reach, start, need)

    facility = walking_map.facilities[facility_index]
    is_same_facility = route.facility >= 0 and indexes_by_need[need][route.facility] == facility_index
    reaches_step_free_door = is_same_facility and facility.step_free == StepFree.YES
    if reaches_step_free_door and _compute_arrow_direction(walking_map, route, heading=0) == turn_from_north:
        return "yes"

    return "no" if facility.step_free == StepFree.NO else ""


def compute_sign_arrows(walking_map: WalkingMap, spot: SignPosition, needs: Sequence[str]) -> tuple[Arrow, ...]:
    """Compute arrows to the nearest facility of each need within twenty minutes at an older person's pace."""
    start = reach.snap(walking_map.net, [spot.lon_e7], [spot.lat_e7])  # where the sign joins the network
    walking_reach, indexes_by_need = _compute_nearest_facilities(walking_map, OLD)

    arrows = []
    for need in needs:
        if need not in indexes_by_need:
            continue

        route = reach.explain(walking_reach, start, need)
        if route.facility < 0:  # none within reach
            continue

        facility_index = indexes_by_need[need][route.facility]
        facility = walking_map.facilities[facility_index]
        turn_from_north = _compute_arrow_direction(walking_map, route, heading=0)
        if turn_from_north is None:
            continue  # the sign stands at the facility

        if walking_map.is_drawn:  # it shows no steps
            step_free = ""
        elif route.stairs_m:
            step_free = "no"
        else:
            step_free = _assess_step_free_route(walking_map, start, need, facility_index, turn_from_north)

        turn = _compute_arrow_direction(walking_map, route, spot.heading)
        arrows.append(
            Arrow(
                facility=str(facility.uuid),
                need=need,
                name=facility.name,
                name_en=facility.name_en,
                turn=turn or 0,
                minutes=WalkTime(route.seconds, walking_map.is_drawn).shortest,
                step_free=step_free,
                estimated_seconds=max(1, route.seconds) if walking_map.is_drawn else 0,
            )
        )

    return tuple(arrows[:MAX_ARROWS])


def compute_current_sign_arrows(walking_map: WalkingMap, sign: Sign) -> tuple[Arrow, ...]:
    """Compute the arrows an existing sign would have if it were made today."""
    return compute_sign_arrows(walking_map, SignPosition(sign.lon_e7, sign.lat_e7, sign.heading), sign.needs.split())


def list_outdated_signs(signs: QuerySet[Sign], now: datetime) -> list[OutdatedSign]:
    """Return the installed signs whose arrows are no longer correct.

    Only signs made on an older map version are recomputed, each once per version.
    """
    walking_map = load_walking_map(now)
    if walking_map is None:
        return []

    older_signs = (
        signs.filter(state=SignState.STANDING).exclude(network=walking_map.version).order_by("place_path", "pk")
    )
    # One dict for each map version: by sign, the heading and needs last seen, and the arrows computed from them.
    cached_arrows: dict[uuid.UUID, tuple[str, tuple[Arrow, ...]]] = walking_map.memoize("signs", dict)

    outdated_signs = []
    for sign in older_signs:
        inputs = f"{sign.heading} {sign.needs}"
        cached_inputs, arrows = cached_arrows.get(sign.uuid, ("", ()))
        if cached_inputs != inputs:
            arrows = compute_current_sign_arrows(walking_map, sign)
            cached_arrows[sign.uuid] = inputs, arrows
        if reasons := describe_outdated_arrows(sign.printed, arrows):
            outdated_signs.append(OutdatedSign(sign, reasons))

    return outdated_signs
