"""Computing the best sites for a new facility: walking times by `engines.reach`, plan by `engines.siting`."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

import numpy as np
from django.utils.translation import gettext as _
from numpy.typing import NDArray

from mulin.apps.nearby.queries import walking_times
from mulin.apps.nearby.queries.siting_proof import SiteSwap, SitingProblem
from mulin.apps.nearby.rules.siting import TARGET_GROUPS, SitingQuestion
from mulin.core.places.picture_frames import measure_offset
from mulin.core.places.walk_time import WALK_LIMIT_SECONDS, compute_gap_limit, compute_sure_limit
from mulin.core.places.walking_network import WalkingMap
from mulin.core.refusals import require
from mulin.engines import reach, siting

UNREACHABLE_SECONDS = 3 * 3600  # stands in for the walking time of somebody who cannot get there at all
MOST_SITES = 1200
ALTERNATIVE_MARGIN_PERCENT = 10  # how much worse than the best plan a listed alternative may be
MAX_ALTERNATIVES = 5
# A drawing cannot tell close results apart, so its study always names two more sites to walk, which are not next door.
DRAWN_ALTERNATIVES = 2
DRAWN_METRES_APART = 100

Ints = NDArray[np.int64]


@dataclass(frozen=True)
class SitingResult:
    """The result of a siting study: the figures to store, and the problem and plan that prove them."""

    answer: dict[str, Any]
    problem: SitingProblem
    plan: siting.Siting
    is_counted: NDArray[np.bool_]  # by building


@dataclass(frozen=True)
class SitingBaseline:
    """The situation before any new facility: each building's walking seconds and its counted residents."""

    cost: reach.Costs
    seconds_today: Ints  # to the nearest existing facility
    remaining_seconds: Ints  # to the nearest facility that stays; longer than today where one moves away
    weight: Ints  # residents of the target group, per building
    facility_count: int  # the number of existing facilities
    in_place: NDArray[np.bool_]  # which buildings lie in the study's place


@dataclass(frozen=True)
class _CandidateSites:
    """The candidate sites of a study: keys, positions, and walking seconds from every building."""

    keys: tuple[str, ...]
    snap: reach.Snap
    seconds: Ints


def select_usable_sites(walking_map: WalkingMap, sites: reach.Snap) -> NDArray[np.bool_]:
    """Return a mask of the sites on the main network; on a drawing any picture will do."""
    is_on_path = sites.edge >= 0
    return is_on_path if walking_map.is_drawn else is_on_path & ~sites.island


def _keep_largest_part(sites: _CandidateSites, weight: Ints) -> tuple[_CandidateSites, Ints]:
    """Keep the sites and residents of the one connected part of a drawing that has the most residents."""
    is_reached = sites.seconds < UNREACHABLE_SECONDS  # (buildings, sites)
    is_in_part = is_reached[:, (weight @ is_reached).argmax()]
    columns = np.flatnonzero(is_reached[is_in_part].any(axis=0))
    keys = tuple(sites.keys[column] for column in columns.tolist())
    return _CandidateSites(keys, sites.snap.take(columns), sites.seconds[:, columns]), weight * is_in_part


def _build_candidate_sites(
    walking_map: WalkingMap, cost: reach.Costs, place_path: str, question: SitingQuestion
) -> _CandidateSites:
    """Return the sites that a study may choose from, leaving out those that are not on the main path network."""
    excluded = set(question.never)
    if question.only:  # points picked on the map
        keys = [key for key in dict.fromkeys(question.only) if key not in excluded]
        spots = np.array([key.split(",") for key in keys], np.int64).reshape(-1, 2)  # a key is "longitude,latitude"
        lon7, lat7 = spots.T
        snap = reach.snap(walking_map.net, lon7, lat7)
    else:  # every building in the allowed places
        allowed_paths = tuple(question.inside) or (place_path,)
        building_numbers = [
            number
            for number, path in enumerate(walking_map.buildings)
            if path.startswith(allowed_paths) and path not in excluded
        ]
        keys = [walking_map.buildings[number] for number in building_numbers]
        snap = walking_map.doors.take(np.array(building_numbers, np.int64))

    connected = np.flatnonzero(select_usable_sites(walking_map, snap))
    require(len(connected) >= question.count, _("与道路连通的候选位置不足，请增加候选位置。"))
    require(len(connected) <= MOST_SITES, _("候选位置过多，请在地图上点选合适的位置。"))

    snap = snap.take(connected)
    connected_keys = tuple(keys[number] for number in connected.tolist())
    return _CandidateSites(connected_keys, snap, compute_walking_seconds(walking_map, cost, snap))


def compute_walking_seconds(walking_map: WalkingMap, cost: reach.Costs, destinations: reach.Snap) -> Ints:
    """Return walking seconds as a (buildings, destinations) array, with `UNREACHABLE_SECONDS` where unreachable."""
    reachable = reach.many_to_many(cost, walking_map.doors, destinations, UNREACHABLE_SECONDS - 1)
    return reachable.dense(UNREACHABLE_SECONDS).astype(np.int64)


def list_facilities_kept_in_siting(times: walking_times.WalkingTimes, question: SitingQuestion) -> tuple[int, ...]:
    """Return the indices of a need's existing facilities that the study does not remove."""
    existing_numbers = times.facility_indexes_by_need.get(question.need, ())
    return tuple(
        number for number in existing_numbers if str(times.walking_map.facilities[number].uuid) not in question.gone
    )


def compute_siting_baseline(
    walking_map: WalkingMap, people: Ints, place_path: str, question: SitingQuestion
) -> SitingBaseline:
    """Compute the walking times of a place's residents without any new facility."""
    times = walking_times.compute_walking_times(walking_map, question.pace)
    cost = times.reach.cost
    existing_numbers = times.facility_indexes_by_need.get(question.need, ())
    kept_numbers = list_facilities_kept_in_siting(times, question)

    def compute_seconds_to_nearest(numbers: tuple[int, ...]) -> Ints:
        facilities = walking_map.places.take(np.array(numbers, np.int64))
        seconds: Ints = compute_walking_seconds(walking_map, cost, facilities).min(axis=1, initial=UNREACHABLE_SECONDS)
        return seconds

    seconds_today = compute_seconds_to_nearest(existing_numbers)
    seconds_to_kept = compute_seconds_to_nearest(kept_numbers)

    in_place = np.array([path.startswith(place_path) for path in walking_map.buildings], bool)
    _label, age_groups = TARGET_GROUPS[question.who]
    target_residents = people[:, list(age_groups)].sum(axis=1)  # `people` is (buildings, age groups)
    weight = target_residents * in_place
    return SitingBaseline(cost, seconds_today, seconds_to_kept, weight, len(existing_numbers), in_place)


def _summarize_chosen_sites(
    walking_map: WalkingMap,
    sites: _CandidateSites,
    columns: Sequence[int],
    baseline: SitingBaseline,
    seconds_after: Ints,
) -> list[dict[str, Any]]:
    """Return a summary of each chosen site, with the number of people for whom it becomes the nearest facility."""
    # The comparison is with the facilities that stay, not with today's. Somebody whose facility is removed uses the new
    # site even if it is farther away than the old one.
    uses_new_site = seconds_after < baseline.remaining_seconds
    summaries = []
    for column in columns:
        is_nearest_site = sites.seconds[:, column] == seconds_after
        people_served = int(baseline.weight[uses_new_site & is_nearest_site].sum())
        summaries.append(_build_site_summary(walking_map, sites, column, people=people_served))
    return summaries


def compute_best_sites(
    walking_map: WalkingMap, people: Ints, place_path: str, question: SitingQuestion
) -> SitingResult:
    """Compute the best sites for a place's residents, keeping existing facilities except removed ones."""
    baseline = compute_siting_baseline(walking_map, people, place_path, question)
    sites = _build_candidate_sites(walking_map, baseline.cost, place_path, question)
    seconds_today = baseline.seconds_today
    weight = baseline.weight
    in_place = baseline.in_place
    estimated = walking_map.is_drawn
    if estimated:  # a site behind a wall without a gate would serve nobody else
        sites, weight = _keep_largest_part(sites, weight)
        require(len(sites.keys) >= question.count, _("与道路连通的候选位置不足，请增加候选位置。"))
        in_place = in_place & (sites.seconds.min(axis=1) < UNREACHABLE_SECONDS)

    # (buildings, sites): the walk if that site opens, to it or to a facility that stays, whichever is nearer.
    seconds_per_site = np.minimum(sites.seconds, baseline.remaining_seconds[:, None])

    # Residents who can reach no candidate are left out of the problem, and the caller says how many.
    is_counted = (weight > 0) & (seconds_per_site.min(axis=1) < UNREACHABLE_SECONDS)
    require(is_counted.any(), _("该范围内没有符合条件的居民，或其所在楼栋未接入路网。"))

    required_columns = tuple(sites.keys.index(key) for key in question.must if key in sites.keys)
    require(len(required_columns) == len(question.must), _("部分指定位置未接入路网。"))

    problem = SitingProblem(
        aim=question.aim,
        count=question.count,
        seconds=seconds_per_site[is_counted],
        weight=weight[is_counted],
        must=required_columns,
    )
    plan = problem.solve()
    seconds_after = seconds_per_site[:, list(plan.sites)].min(axis=1)  # per building, with all the chosen sites open

    site_summaries = _summarize_chosen_sites(walking_map, sites, plan.sites, baseline, seconds_after)

    # These two are drawn on the map, which shows what changes from today for every building in the place, whether or
    # not its residents are counted.
    gap_limit = compute_gap_limit(estimated=estimated)
    newly_served = in_place & (seconds_today > gap_limit) & (seconds_after <= gap_limit)
    still_unserved = in_place & (seconds_after > gap_limit)

    counted_weight = weight[is_counted]
    summary_before = None
    if baseline.facility_count:
        summary_before = summarize_walking_times(seconds_today[is_counted], counted_weight, estimated=estimated)

    answer = {
        "value": plan.value,  # the cost that the solver minimised
        "bound": plan.lower_bound,  # no plan costs less
        "proven": not estimated and plan.proven and problem.verify(plan),
        "cases": plan.certificate.cases if plan.certificate else 0,  # the branches in the proof that it is the best
        "sites": site_summaries,
        "choices": len(sites.keys),
        "there": baseline.facility_count,  # the facilities that exist today
        "before": summary_before,
        "after": summarize_walking_times(seconds_after[is_counted], counted_weight, estimated=estimated),
        "communities": _summarize_coverage_by_community(walking_map, weight * is_counted, seconds_today, seconds_after),
        "others": _list_alternative_sites(walking_map, sites, problem, plan, were_picked=bool(question.only)),
        "gained": _list_building_paths(walking_map, newly_served),
        "still": _list_building_paths(walking_map, still_unserved),
    }
    return SitingResult(answer, problem, plan, is_counted)


def _list_building_paths(walking_map: WalkingMap, building_mask: NDArray[np.bool_]) -> list[str]:
    return [walking_map.buildings[number] for number in np.flatnonzero(building_mask).tolist()]


def _count_range_within_reach(seconds: Ints, weight: Ints) -> list[int]:
    """Count the people whose estimated walk is likely within ten minutes, and those for whom it may be."""
    limits = compute_sure_limit(estimated=True), compute_gap_limit(estimated=True)
    return [int(weight[seconds <= limit].sum()) for limit in limits]


def summarize_walking_times(seconds: Ints, weight: Ints, *, estimated: bool) -> dict[str, Any]:
    """Return the number of people, those within ten minutes, and the mean and longest walk.

    The summary of estimated walks also has "within_range".
    """
    total = int(weight.sum())
    estimate = {"within_range": _count_range_within_reach(seconds, weight)} if estimated else {}
    return {
        **estimate,
        "people": total,
        "within": int(weight[seconds <= WALK_LIMIT_SECONDS].sum()),
        "mean": int(weight @ seconds) // max(total, 1),
        "longest": int(seconds[weight > 0].max(initial=0)),
    }


def _build_site_summary(
    walking_map: WalkingMap, sites: _CandidateSites, column: int, people: int = 0
) -> dict[str, Any]:
    """Return a site's key, coordinates, nearest building and the number of people it would serve."""
    lon7 = int(sites.snap.lon7[column])
    lat7 = int(sites.snap.lat7[column])
    key = sites.keys[column]
    if key in walking_map.number:
        nearest_building = key
    else:
        # A site picked on the map is named after the nearest building.
        doors_xy = walking_map.net.project(walking_map.doors.lon7, walking_map.doors.lat7)
        site_xy = walking_map.net.project(np.array([lon7]), np.array([lat7]))
        x_offsets, y_offsets = (doors_xy - site_xy).T
        distances = np.hypot(x_offsets, y_offsets)
        nearest_building = walking_map.buildings[int(distances.argmin())]

    return {"key": key, "at": [lon7, lat7], "near": nearest_building, "people": people}


def _summarize_coverage_by_community(
    walking_map: WalkingMap, weight: Ints, seconds_today: Ints, seconds_after: Ints
) -> list[list[Any]]:
    """Return each community's path, residents, and those within ten minutes before and after.

    On a drawing, the last two are each the two ends of a range.
    """
    # The first two parts of a path name the sub-district and the community.
    building_communities = np.array(["/".join(path.split("/")[:2]) + "/" for path in walking_map.buildings])
    summaries = []
    for path in np.unique(building_communities[weight > 0]).tolist():
        community_weight = weight * (building_communities == path)
        within_counts = [
            _count_range_within_reach(seconds, community_weight)
            if walking_map.is_drawn
            else int(community_weight[seconds <= WALK_LIMIT_SECONDS].sum())
            for seconds in (seconds_today, seconds_after)
        ]
        summaries.append([path, int(community_weight.sum()), *within_counts])

    return summaries


def _list_alternative_sites(
    walking_map: WalkingMap, sites: _CandidateSites, problem: SitingProblem, plan: siting.Siting, *, were_picked: bool
) -> list[dict[str, Any]]:
    """Return the sites to name beside the chosen ones, each with the figures of the plan that has it."""
    if walking_map.is_drawn:
        swaps = _choose_swaps_to_walk(sites, problem, plan, metres_apart=0 if were_picked else DRAWN_METRES_APART)
    else:
        swaps = _choose_close_swaps(walking_map, sites, problem, plan)

    alternatives = []
    for swap in swaps:
        seconds = problem.seconds[:, [*swap.kept_sites, swap.added_site]].min(axis=1)
        walk_summary = summarize_walking_times(seconds, problem.weight, estimated=walking_map.is_drawn)
        site = _build_site_summary(walking_map, sites, swap.added_site)
        alternatives.append({**site, "instead": plan.sites.index(swap.removed_site), "after": walk_summary})
    return alternatives


def _choose_swaps_to_walk(
    sites: _CandidateSites, problem: SitingProblem, plan: siting.Siting, *, metres_apart: int
) -> list[SiteSwap]:
    """Return the next best swaps, however much worse, whose sites are some way from those already named."""
    points = list(zip(sites.snap.lon7.tolist(), sites.snap.lat7.tolist(), strict=True))
    named_columns = list(plan.sites)
    swaps: list[SiteSwap] = []
    for swap in problem.list_site_swaps(plan.sites):  # best first
        if len(swaps) == DRAWN_ALTERNATIVES:
            break

        distances = (abs(measure_offset(points[swap.added_site], points[column])) for column in named_columns)
        if min(distances) > metres_apart:
            named_columns.append(swap.added_site)
            swaps.append(swap)

    return swaps


def _choose_close_swaps(
    walking_map: WalkingMap, sites: _CandidateSites, problem: SitingProblem, plan: siting.Siting
) -> list[SiteSwap]:
    """Return the best single-site alternative of each compound or hamlet, unless it is much worse.

    Plans are compared by the figure that `to_comparable_value` returns. If the aim is ten-minute coverage, that is the
    number of people covered, and a worse plan has a lower one. For the other aims it is the total or the longest walk,
    and a worse plan has a higher one.
    """
    best_value = problem.to_comparable_value(plan.value)
    seen_compounds = {
        _get_parent_path(_build_site_summary(walking_map, sites, column)["near"]) for column in plan.sites
    }

    swaps: list[SiteSwap] = []
    for swap in problem.list_site_swaps(plan.sites):  # best first
        loss = abs(problem.to_comparable_value(swap.value) - best_value)
        is_much_worse = loss * 100 > best_value * ALTERNATIVE_MARGIN_PERCENT
        if is_much_worse or len(swaps) == MAX_ALTERNATIVES:
            break

        site = _build_site_summary(walking_map, sites, swap.added_site)
        compound = _get_parent_path(site["near"])
        if compound in seen_compounds:
            continue

        seen_compounds.add(compound)
        swaps.append(swap)

    return swaps


def _get_parent_path(path: str) -> str:
    parent_path, _slash, _last_part = path.rstrip("/").rpartition("/")
    return parent_path
