"""Computing the best sites for a new facility: walking times by `engines.reach`, plan by `engines.siting`."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

import numpy as np
from django.utils.translation import gettext as _
from numpy.typing import NDArray

from mulin.apps.nearby.queries import walking_times
from mulin.apps.nearby.queries.siting_proof import SitingProblem
from mulin.apps.nearby.rules.paces import WALK_LIMIT_SECONDS
from mulin.apps.nearby.rules.siting import TARGET_GROUPS, SitingQuestion
from mulin.core.places.walking_network import WalkingMap
from mulin.core.refusals import require
from mulin.engines import reach, siting

UNREACHABLE_SECONDS = 3 * 3600  # who cannot get there at all walks three hours, as the reckoning sees it
MOST_SITES = 1200
ALTERNATIVE_MARGIN_PERCENT = 10  # hundredths: how much worse another plan may be to be named
MAX_ALTERNATIVES = 5

Ints = NDArray[np.int64]


@dataclass(frozen=True)
class SitingResult:
    """The result of a siting study: the figures to store, and the problem and plan that prove them."""

    answer: dict[str, Any]
    task: SitingProblem
    plan: siting.Siting


@dataclass(frozen=True)
class SitingBaseline:
    """The situation before any new facility: each building's walking seconds and its counted residents."""

    cost: reach.Costs
    today: Ints
    kept: Ints  # to what stays; longer than today where something moves away
    weight: Ints
    there: int
    mine: NDArray[np.bool_]


@dataclass(frozen=True)
class _CandidateSites:
    """The candidate sites of a study: keys, positions, and walking seconds from every building."""

    keys: tuple[str, ...]
    snap: reach.Snap
    seconds: Ints


def _build_candidate_sites(
    ground: WalkingMap, cost: reach.Costs, place_path: str, asked: SitingQuestion
) -> _CandidateSites:
    never = set(asked.never)
    if asked.only:
        keys = [key for key in dict.fromkeys(asked.only) if key not in never]
        spots = np.array([key.split(",") for key in keys], np.int64).reshape(-1, 2)
        snap = reach.snap(ground.net, spots[:, 0], spots[:, 1])
    else:
        inside = tuple(asked.inside) or (place_path,)
        at = [number for number, path in enumerate(ground.buildings) if path.startswith(inside) and path not in never]
        keys = [ground.buildings[number] for number in at]
        snap = ground.doors.take(np.array(at, np.int64))
    near = np.flatnonzero((snap.edge >= 0) & ~snap.island)
    require(len(near) >= asked.count, _("与道路连通的候选位置不足，请增加候选位置。"))
    require(len(near) <= MOST_SITES, _("候选位置过多，请在地图上点选合适的位置。"))
    snap = snap.take(near)
    return _CandidateSites(
        tuple(keys[number] for number in near.tolist()), snap, compute_walking_seconds(ground, cost, snap)
    )


def compute_walking_seconds(ground: WalkingMap, cost: reach.Costs, there: reach.Snap) -> Ints:
    """Return walking seconds as a (buildings, destinations) array, with `UNREACHABLE_SECONDS` where unreachable."""
    return (
        reach.many_to_many(cost, ground.doors, there, UNREACHABLE_SECONDS - 1)
        .dense(UNREACHABLE_SECONDS)
        .astype(np.int64)
    )


def list_facilities_kept_in_siting(known: walking_times.WalkingTimes, asked: SitingQuestion) -> tuple[int, ...]:
    """Return the indices of a need's existing facilities that the study does not remove."""
    there = known.numbers.get(asked.need, ())
    return tuple(number for number in there if str(known.ground.facilities[number].uuid) not in asked.gone)


def compute_siting_baseline(ground: WalkingMap, people: Ints, place_path: str, asked: SitingQuestion) -> SitingBaseline:
    """Compute the walking times of a place's residents without any new facility."""
    known = walking_times.compute_walking_times(ground, asked.pace)
    cost = known.reach.cost
    there = known.numbers.get(asked.need, ())
    stays = list_facilities_kept_in_siting(known, asked)
    today, kept = (
        compute_walking_seconds(ground, cost, ground.places.take(np.array(those, np.int64))).min(
            axis=1, initial=UNREACHABLE_SECONDS
        )
        for those in (there, stays)
    )
    mine = np.array([path.startswith(place_path) for path in ground.buildings], bool)
    weight = people[:, list(TARGET_GROUPS[asked.who][1])].sum(axis=1) * mine
    return SitingBaseline(cost, today, kept, weight, len(there), mine)


def compute_best_sites(ground: WalkingMap, people: Ints, place_path: str, asked: SitingQuestion) -> SitingResult:
    """Compute the best sites for a place's residents, keeping existing facilities except removed ones."""
    now = compute_siting_baseline(ground, people, place_path, asked)
    sites = _build_candidate_sites(ground, now.cost, place_path, asked)
    today = now.today
    weight = now.weight
    mine = now.mine
    walk = np.minimum(sites.seconds, now.kept[:, None])
    # Residents who can reach no candidate are left out of the problem and reported as `left_out`.
    counted = (weight > 0) & (walk.min(axis=1) < UNREACHABLE_SECONDS)
    require(counted.any(), _("该范围内没有符合条件的居民，或其所在楼栋未接入路网。"))
    must = tuple(sites.keys.index(key) for key in asked.must if key in sites.keys)
    require(len(must) == len(asked.must), _("部分指定位置未接入路网。"))
    task = SitingProblem(asked.aim, asked.count, walk[counted], weight[counted], must)
    plan = task.solve()
    after = walk[:, list(plan.sites)].min(axis=1)
    answer = {
        "value": plan.value,
        "bound": plan.lower_bound,
        "proven": plan.proven and task.verify(plan),
        "cases": plan.certificate.cases if plan.certificate else 0,
        "sites": [
            _build_site_summary(
                ground, sites, column, int(weight[(after < now.kept) & (walk[:, column] == after)].sum())
            )
            for column in plan.sites
        ],
        "choices": len(sites.keys),
        "there": now.there,
        "left_out": int(weight.sum() - weight[counted].sum()),
        "before": summarize_walking_times(today[counted], weight[counted]) if now.there else None,
        "after": summarize_walking_times(after[counted], weight[counted]),
        "communities": _summarize_coverage_by_community(ground, weight * counted, today, after),
        "others": _list_alternative_sites(ground, sites, task, plan),
        "gained": _list_building_paths(ground, mine & (today > WALK_LIMIT_SECONDS) & (after <= WALK_LIMIT_SECONDS)),
        "still": _list_building_paths(ground, mine & (after > WALK_LIMIT_SECONDS)),
    }
    return SitingResult(answer, task, plan)


def _list_building_paths(ground: WalkingMap, which: NDArray[np.bool_]) -> list[str]:
    return [ground.buildings[number] for number in np.flatnonzero(which).tolist()]


def summarize_walking_times(seconds: Ints, weight: Ints) -> dict[str, int]:
    """Return the number of people, those within ten minutes, and the mean and longest walk."""
    total = int(weight.sum())
    return {
        "people": total,
        "within": int(weight[seconds <= WALK_LIMIT_SECONDS].sum()),
        "mean": int(weight @ seconds) // max(total, 1),
        "longest": int(seconds[weight > 0].max(initial=0)),
    }


def _build_site_summary(ground: WalkingMap, sites: _CandidateSites, column: int, people: int = 0) -> dict[str, Any]:
    """Return a site's key, coordinates, nearest building and the number of people it would serve."""
    at = [int(sites.snap.lon7[column]), int(sites.snap.lat7[column])]
    key = sites.keys[column]
    if key not in ground.number:
        spots = ground.net.project(ground.doors.lon7, ground.doors.lat7)
        away = spots - ground.net.project(np.array(at[:1]), np.array(at[1:]))
        key = ground.buildings[int(np.hypot(*away.T).argmin())]
    return {"key": sites.keys[column], "at": at, "near": key, "people": people}


def _summarize_coverage_by_community(ground: WalkingMap, weight: Ints, today: Ints, after: Ints) -> list[list[Any]]:
    """Return each community's path, residents, and those within ten minutes before and after."""
    home = np.array(["/".join(path.split("/")[:2]) + "/" for path in ground.buildings])
    found = []
    for path in np.unique(home[weight > 0]).tolist():
        own = weight * (home == path)
        within = [int(own[seconds <= WALK_LIMIT_SECONDS].sum()) for seconds in (today, after)]
        found.append([path, int(own.sum()), *within])
    return found


def _list_alternative_sites(
    ground: WalkingMap, sites: _CandidateSites, task: SitingProblem, plan: siting.Siting
) -> list[dict[str, Any]]:
    """Return the best single-site alternative of each compound or hamlet, unless it is much worse."""
    best = task.to_comparable_value(plan.value)
    seen = {_get_parent_path(_build_site_summary(ground, sites, column)["near"]) for column in plan.sites}
    found: list[dict[str, Any]] = []
    for one in task.list_site_swaps(plan.sites):
        if (
            abs(task.to_comparable_value(one.value) - best) * 100 > best * ALTERNATIVE_MARGIN_PERCENT
            or len(found) == MAX_ALTERNATIVES
        ):
            break
        site = _build_site_summary(ground, sites, one.column)
        if _get_parent_path(site["near"]) in seen:
            continue
        seen.add(_get_parent_path(site["near"]))
        time = task.seconds[:, [*one.rest, one.column]].min(axis=1)
        found.append(
            {**site, "instead": plan.sites.index(one.gone), "after": summarize_walking_times(time, task.weight)}
        )
    return found


def _get_parent_path(path: str) -> str:
    return path.rstrip("/").rpartition("/")[0]
