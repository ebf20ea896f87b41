"""Walking times after a site of a plan is moved by hand."""

from __future__ import annotations

import json
from datetime import datetime
from typing import Any

import numpy as np

from mulin.apps.nearby.models import Study
from mulin.apps.nearby.queries.population import count_residents_by_building
from mulin.apps.nearby.queries.siting import (
    UNREACHABLE_SECONDS,
    Ints,
    SitingBaseline,
    compute_siting_baseline,
    compute_walking_seconds,
    select_usable_sites,
    summarize_walking_times,
)
from mulin.apps.nearby.rules import siting as rules
from mulin.apps.nearby.rules.points import Point
from mulin.core.places.walking_network import WalkingMap
from mulin.engines import reach


def _snap_points_to_walking_network(walking_map: WalkingMap, points: list[Point]) -> reach.Snap:
    coordinates = np.array(points, np.int64).reshape(-1, 2)
    return reach.snap(walking_map.net, lon7=coordinates[:, 0], lat7=coordinates[:, 1])


def _compute_walks_of_plan(
    walking_map: WalkingMap, baseline: SitingBaseline, sites: list[Point], left_out: int
) -> tuple[Ints, Ints]:
    """Return each building's seconds to its nearest facility: without the site at `left_out`, and with all sites."""
    snapped_sites = _snap_points_to_walking_network(walking_map, sites)
    seconds_to_sites = compute_walking_seconds(walking_map, baseline.cost, snapped_sites)  # (buildings, sites)
    seconds_to_existing = baseline.remaining_seconds  # (buildings,): to the nearest facility that stays

    seconds_to_other_sites = np.delete(seconds_to_sites, left_out, axis=1)
    seconds_to_nearest_other = seconds_to_other_sites.min(axis=1, initial=UNREACHABLE_SECONDS)
    seconds_without_site = np.minimum(seconds_to_nearest_other, seconds_to_existing)
    planned_seconds = np.minimum(seconds_to_sites.min(axis=1), seconds_to_existing)
    return seconds_without_site, planned_seconds


def evaluate_moved_site(
    walking_map: WalkingMap, study: Study, number: int, to: Point, now: datetime
) -> dict[str, Any] | None:
    """Return a plan's figures with the site at index `number` moved; None if the new point is unreachable.

    Everything but the moved site is cached, so that the answer keeps up with a finger dragging on the map.
    """
    new_site = _snap_points_to_walking_network(walking_map, [to])
    if not select_usable_sites(walking_map, new_site)[0]:
        return None

    question = rules.parse_siting_study_input(json.loads(study.asked))
    people = count_residents_by_building(walking_map, now)
    sites = [tuple(site["at"]) for site in json.loads(study.answer)["sites"]]

    def compute_walks_to_other_sites() -> tuple[SitingBaseline, Ints, Ints]:
        baseline = compute_siting_baseline(walking_map, people, study.place_path, question)
        seconds_without_site, planned_seconds = _compute_walks_of_plan(walking_map, baseline, sites, left_out=number)
        return baseline, seconds_without_site, planned_seconds

    baseline, seconds_without_site, planned_seconds = walking_map.memoize(
        ("moved", study.pk, number, people.tobytes()), compute_walks_to_other_sites
    )

    is_counted = (baseline.weight > 0) & (planned_seconds < UNREACHABLE_SECONDS)  # `weight`: residents per building
    seconds_to_new_site = compute_walking_seconds(walking_map, baseline.cost, new_site)[:, 0]
    if walking_map.is_drawn:  # as in the study, only the part of the drawing that holds its sites
        planned_site = _snap_points_to_walking_network(walking_map, [sites[number]])
        is_counted &= compute_walking_seconds(walking_map, baseline.cost, planned_site)[:, 0] < UNREACHABLE_SECONDS
        if not (seconds_to_new_site[is_counted] < UNREACHABLE_SECONDS).any():
            return None

    seconds_after = np.minimum(seconds_without_site, seconds_to_new_site)
    return summarize_walking_times(
        seconds_after[is_counted], baseline.weight[is_counted], estimated=walking_map.is_drawn
    )
