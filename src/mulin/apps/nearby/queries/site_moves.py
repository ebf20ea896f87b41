"""Walking times after a site of a plan is moved by hand."""

from __future__ import annotations

import json
from datetime import datetime

import numpy as np

from mulin.apps.nearby.models import Study
from mulin.apps.nearby.queries.population import count_residents_by_building
from mulin.apps.nearby.queries.siting import (
    UNREACHABLE_SECONDS,
    Ints,
    SitingBaseline,
    compute_siting_baseline,
    compute_walking_seconds,
    summarize_walking_times,
)
from mulin.apps.nearby.rules import siting as rules
from mulin.apps.nearby.rules.points import Point
from mulin.core.places.walking_network import WalkingMap
from mulin.engines import reach


def _snap_points_to_walking_network(ground: WalkingMap, points: list[Point]) -> reach.Snap:
    at = np.array(points, np.int64).reshape(-1, 2)
    return reach.snap(ground.net, at[:, 0], at[:, 1])


def evaluate_moved_site(
    ground: WalkingMap, study: Study, number: int, to: Point, now: datetime
) -> dict[str, int] | None:
    """Return a plan's figures with the site at index `number` moved; None if the new point is unreachable.

    Everything but the moved site is cached, so that the answer keeps up with a finger dragging on the map.
    """
    there = _snap_points_to_walking_network(ground, [to])
    if there.edge[0] < 0 or there.island[0]:
        return None
    asked = rules.parse_siting_study_input(json.loads(study.asked))
    people = count_residents_by_building(ground, now)
    sites = [tuple(site["at"]) for site in json.loads(study.answer)["sites"]]

    def compute_walks_to_other_sites() -> tuple[SitingBaseline, Ints, Ints]:
        known = compute_siting_baseline(ground, people, study.place_path, asked)
        planned = np.minimum(
            compute_walking_seconds(ground, known.cost, _snap_points_to_walking_network(ground, sites)),
            known.kept[:, None],
        )
        rest = np.delete(planned, number, axis=1).min(axis=1, initial=UNREACHABLE_SECONDS)
        return known, np.minimum(rest, known.kept), planned.min(axis=1)

    known, rest, planned = ground.memoize(("moved", study.pk, number, people.tobytes()), compute_walks_to_other_sites)
    counted = (known.weight > 0) & (planned < UNREACHABLE_SECONDS)
    after = np.minimum(rest, compute_walking_seconds(ground, known.cost, there)[:, 0])
    return summarize_walking_times(after[counted], known.weight[counted])
