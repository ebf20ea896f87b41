"""The nearest-first pairing that people make by hand, as a baseline for the proposal."""

from __future__ import annotations

from collections import Counter

from mulin.engines.pairing import Problem


def pair_households_with_nearest_helper(problem: Problem, walk: dict[tuple[str, str], int]) -> dict[str, str]:
    """Map each household, highest risk first, to the nearest eligible helper with spare capacity."""
    spare_capacity = dict(zip(problem.helpers, problem.capacity.tolist(), strict=True))
    helpers_by_home: dict[str, list[str]] = {home: [] for home in problem.households}
    # Each edge of the problem is a candidate pair: its row is the household, and its column the helper.
    for row, column in zip(problem.rows.tolist(), problem.cols.tolist(), strict=True):
        helpers_by_home[problem.households[row]].append(problem.helpers[column])

    rows_by_risk = sorted(range(len(problem.households)), key=lambda row: (-int(problem.risk[row]), row))
    helper_by_home: dict[str, str] = {}
    for row in rows_by_risk:
        home = problem.households[row]
        free_helpers = [helper for helper in helpers_by_home[home] if spare_capacity[helper]]
        if free_helpers:
            nearest_helper = min(free_helpers, key=lambda helper: (walk[home, helper], helper))
            helper_by_home[home] = nearest_helper
            spare_capacity[nearest_helper] -= 1

    return helper_by_home


def count_paired_households_by_risk(risks: dict[str, int], paired: dict[str, str]) -> dict[int, int]:
    """Count the households that have a helper, by risk level.

    >>> count_paired_households_by_risk({"a": 4, "b": 4, "c": 1}, {"a": "h"})
    {4: 1, 1: 0}
    """
    counts = Counter(risks[home] for home in paired if home in risks)
    return {risk: counts[risk] for risk in sorted(set(risks.values()), reverse=True)}
