"""The nearest-first pairing that people make by hand, as a baseline for the proposal."""

from __future__ import annotations

from collections import Counter

from mulin.engines.pairing import Problem


def pair_households_with_nearest_helper(problem: Problem, walk: dict[tuple[str, str], int]) -> dict[str, str]:
    """Map each household, highest risk first, to the nearest eligible helper with spare capacity."""
    left = dict(zip(problem.helpers, problem.capacity.tolist(), strict=True))
    options: dict[str, list[str]] = {name: [] for name in problem.households}
    for row, col in zip(problem.rows.tolist(), problem.cols.tolist(), strict=True):
        options[problem.households[row]].append(problem.helpers[col])
    order = sorted(range(len(problem.households)), key=lambda row: (-int(problem.risk[row]), row))
    found: dict[str, str] = {}
    for row in order:
        home = problem.households[row]
        free = [helper for helper in options[home] if left[helper]]
        if free:
            found[home] = min(free, key=lambda helper: (walk[home, helper], helper))
            left[found[home]] -= 1
    return found


def count_paired_households_by_risk(risks: dict[str, int], paired: dict[str, str]) -> dict[int, int]:
    """Count the households that have a helper, by risk level.

    >>> count_paired_households_by_risk({"a": 4, "b": 4, "c": 1}, {"a": "h"})
    {4: 1, 1: 0}
    """
    counted = Counter(risks[home] for home in paired if home in risks)
    return {risk: counted[risk] for risk in sorted(set(risks.values()), reverse=True)}
