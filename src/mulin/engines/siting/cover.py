"""Maximal covering: choosing sites that reach as many people as possible within a limit."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, replace

import numpy as np
from numpy.typing import ArrayLike, NDArray

from mulin.engines.siting.errors import BadCosts
from mulin.engines.siting.median import Siting, is_valid_siting_plan, list_plans_with_one_site_swapped, solve_p_median
from mulin.engines.siting.problem import MedianProblem, build_median_problem, validate_cost_table

Ints = NDArray[np.int64]


@dataclass(frozen=True)
class Cover:
    """A maximal covering plan, with the number of people it covers.

    Parameters
    ----------
    siting
        The plan; its value is the number of people who are **not** covered, its bound how few that could be.
    covered, total
        People covered and people in all: a share as two integers.

    """

    siting: Siting
    covered: int
    total: int


def max_cover(
    cost: ArrayLike,
    p: int,
    radius: int,
    *,
    weight: ArrayLike | None = None,
    fixed: Iterable[int] = (),
    forbidden: Iterable[int] = (),
    within_permille: int = 20,
    max_nodes: int = 20_000,
    kernel: bool = True,
) -> Cover:
    """Choose p sites that reach the most people within the radius.

    Parameters
    ----------
    cost
        (n, m) whole seconds or metres from demand point i to site j.
    p
        How many sites to choose, fixed ones included.
    radius
        What counts as reached: at most this.
    weight
        (n,) whole numbers of people; None = 1 each.
    fixed, forbidden
        The sites that must be chosen, and those that must not.
    within_permille
        An alternative is a plan with one site exchanged. It is listed if it covers at most this many thousandths
        fewer people.
    max_nodes
        How many branch-and-bound nodes the proof of optimality may take.
    kernel
        False uses NumPy instead of the compiled C library.

    Raises
    ------
    BadCosts
        A table is empty, negative, not whole or too large, or the radius is negative.
    Impossible
        No choice of sites meets `p`, `fixed` and `forbidden`.

    Notes
    -----
    A p-median whose cost is the weight of those out of reach: the same search, the same proof.

    Examples
    --------
    >>> plan = max_cover([[100, 900], [700, 900], [900, 300]], 1, 600, weight=[5, 9, 7])
    >>> plan.siting.sites, plan.covered, plan.total
    ((1,), 7, 21)

    """
    problem = build_max_coverage_problem(cost, p, radius, weight=weight, fixed=fixed, forbidden=forbidden)
    # The solver would take the margin for alternatives as a share of its cost, the people who are not covered. Here it
    # is a share of those who are, so the alternatives are listed separately below.
    siting = solve_p_median(
        problem, within_permille=0, max_nodes=max_nodes, kernel=kernel, note=f"覆盖最多：{radius} 以内算到得了"
    )

    total = len(problem.cost) if weight is None else int(np.asarray(weight).sum())
    covered = total - siting.value
    chosen_columns = np.searchsorted(problem.sites, np.array(siting.sites))  # the problem has only the allowed sites
    allowed_loss = covered * within_permille // 1000
    alternatives = list_plans_with_one_site_swapped(problem, chosen_columns, allowed_loss)
    return Cover(replace(siting, alternatives=alternatives), covered, total)


def build_max_coverage_problem(
    cost: ArrayLike,
    p: int,
    radius: int,
    *,
    weight: ArrayLike | None,
    fixed: Iterable[int],
    forbidden: Iterable[int],
) -> MedianProblem:
    """Express maximal covering as a p-median that costs 0 for people in reach and their weight otherwise."""
    if radius < 0:
        raise BadCosts("覆盖半径不能为负数")
    is_out_of_reach = validate_cost_table(cost) > radius
    return build_median_problem(is_out_of_reach.astype(np.int64), p, weight, fixed, forbidden)


def verify_cover(
    cost: ArrayLike,
    p: int,
    radius: int,
    plan: Cover,
    *,
    weight: ArrayLike | None = None,
    fixed: Iterable[int] = (),
    forbidden: Iterable[int] = (),
) -> bool:
    """Check a plan of sites that should reach the most people (maximal covering), without a solver."""
    problem = build_max_coverage_problem(cost, p, radius, weight=weight, fixed=fixed, forbidden=forbidden)
    total = len(problem.cost) if weight is None else int(np.asarray(weight).sum())
    return (
        is_valid_siting_plan(problem, plan.siting) and plan.covered == total - plan.siting.value and plan.total == total
    )
