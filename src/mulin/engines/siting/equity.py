"""Fair siting: the Kolm-Pollak equally-distributed equivalent of walking times, minimised exactly.

The equivalent is the one time that, walked by everybody, would be as bad as the times as they are:
EDE = ln( sum w_i exp(kappa d_i) / sum w_i ) / kappa. It grows with the sum of w_i exp(kappa d_i), so the least EDE is a
p-median with costs w exp(kappa d) (Horton, Logan, Murrell, Skipper, Speakman, arXiv 2401.15452).
"""

from __future__ import annotations

import math
from collections.abc import Iterable
from dataclasses import dataclass

import numpy as np
from numpy.typing import ArrayLike, NDArray

from mulin.engines.siting.errors import BadCosts
from mulin.engines.siting.local_search import run_local_search
from mulin.engines.siting.median import Siting, is_valid_siting_plan, solve_p_median
from mulin.engines.siting.problem import (
    MedianProblem,
    build_median_problem,
    get_allowed_and_fixed_sites,
    validate_cost_table,
)

Ints = NDArray[np.int64]
UNITS = 10**9  # a known plan costs so many units: n rounded costs are off by at most n / 2 of them
_MAX_MARGIN_EXPONENT = 14.0  # keeps the margin finite: about a million times the best cost


@dataclass(frozen=True)
class Equity:
    """A siting plan that minimises the inequality-averse mean (Kolm-Pollak equivalent) of walking times.

    Parameters
    ----------
    siting
        The plan; its value and bound are in units of `exp(log_unit)`, and the proof is for costs rounded to them.
    kappa
        Aversion to long walks, per second.
    log_unit
        Natural logarithm of one unit.
    ede_s, mean_s, worst_s
        The equivalent, the mean and the longest time of the plan, whole seconds, rounded up.

    """

    siting: Siting
    kappa: float
    log_unit: float
    ede_s: int
    mean_s: int
    worst_s: int


def _compute_log_costs(seconds: Ints, people: Ints, kappa: float) -> NDArray[np.float64]:
    """Return the (n, m) logarithms of people * exp(kappa * seconds).

    An address without people is computed as one person, only to avoid log(0). The caller must ignore those rows.
    """
    log_people = np.log(np.maximum(people, 1))
    log_costs: NDArray[np.float64] = log_people[:, None] + kappa * seconds
    return log_costs


def _find_quick_plan(seconds: Ints, p: int, fixed: Iterable[int], forbidden: Iterable[int], *, kernel: bool) -> Ints:
    """Return the site numbers of a good plan, found by a short local search on the plain walking times."""
    allowed_sites, fixed_sites = get_allowed_and_fixed_sites(seconds.shape[1], p, fixed, forbidden)
    plain_problem = MedianProblem(
        cost=np.ascontiguousarray(seconds[:, allowed_sites]),
        sites=allowed_sites,
        fixed=np.isin(allowed_sites, fixed_sites),
        p=p,
    )
    columns = run_local_search(plain_problem, rounds=20, kernel=kernel)
    sites: Ints = allowed_sites[columns]
    return sites


def _compute_log_sum_of_costs(seconds: Ints, people: Ints, kappa: float, sites: Ints) -> float:
    """Return the logarithm of a plan's sum of people * exp(kappa * seconds). The sum itself could overflow."""
    log_cost_at_nearest_site = _compute_log_costs(seconds, people, kappa)[:, sites].min(axis=1)  # (n,)
    is_inhabited = people > 0
    return float(np.logaddexp.reduce(log_cost_at_nearest_site[is_inhabited]))


def _convert_margin_to_costs(within_permille: int, *, log_sum: float, people: Ints, kappa: float) -> int:
    """Convert a margin on a plan's equivalent to the margin on its sum of costs, both in permille.

    An equivalent that is d seconds longer has a sum that is exp(kappa * d) times as large. For example, 20 permille of
    500 seconds is 10; with kappa 0.01 the sum may then be exp(0.1) = 1.105 times as large, a margin of 105 permille.
    """
    ede = (log_sum - math.log(int(people.sum()))) / kappa  # ln(sum / people) / kappa
    exponent = min(kappa * ede * within_permille / 1000, _MAX_MARGIN_EXPONENT)
    return int(math.expm1(exponent) * 1000)


def equity(
    cost_s: ArrayLike,
    p: int,
    *,
    kappa: float | None = None,
    weight: ArrayLike | None = None,
    fixed: Iterable[int] = (),
    forbidden: Iterable[int] = (),
    within_permille: int = 20,
    max_nodes: int = 20_000,
    kernel: bool = True,
) -> Equity:
    """Choose p sites that minimise the inequality-averse mean (Kolm-Pollak equivalent) of walking times.

    Parameters
    ----------
    cost_s
        (n, m) whole seconds of demand i to site j.
    p
        How many sites to choose, fixed ones included.
    kappa
        Aversion per second; larger looks more at the worst-off. None takes 1 / mean of `cost_s`.
    weight
        (n,) whole numbers of people; None = 1 each.
    fixed, forbidden
        The sites that must be chosen, and those that must not.
    within_permille
        An alternative is a plan with one site exchanged. It is listed if its equivalent is at most about this many
        thousandths longer.
    max_nodes
        How many branch-and-bound nodes the proof of optimality may take.
    kernel
        False uses NumPy instead of the compiled C library.

    Raises
    ------
    BadCosts
        A table is empty, negative or not whole, kappa is not positive, or there is nobody to be served.
    Impossible
        No choice of sites meets `p`, `fixed` and `forbidden`.

    Examples
    --------
    >>> plan = equity([[0, 900], [300, 300], [900, 0]], 1, kappa=0.01)
    >>> plan.siting.sites, plan.siting.proven, plan.worst_s
    ((0,), True, 900)

    """
    seconds, people = _validate_times_and_weights(cost_s, weight)
    if kappa is None:
        kappa = 1.0 / max(float(seconds.mean()), 1.0)
    if not (math.isfinite(kappa) and kappa > 0):
        raise BadCosts("不平等厌恶系数 kappa 须为正数")

    # Both are read twice, and may be iterators.
    fixed = tuple(fixed)
    forbidden = tuple(forbidden)

    # The solver needs whole numbers, but people * exp(kappa * seconds) can have any size. So a quickly found plan sets
    # the unit: its sum of costs is called `UNITS` units.
    quick_plan_sites = _find_quick_plan(seconds, p, fixed, forbidden, kernel=kernel)
    quick_plan_log_sum = _compute_log_sum_of_costs(seconds, people, kappa, quick_plan_sites)
    log_unit = quick_plan_log_sum - math.log(UNITS)  # unit = sum / UNITS

    kolm_pollak_costs = compute_kolm_pollak_costs(seconds, people, kappa, log_unit)
    problem = build_median_problem(kolm_pollak_costs, p, weight=None, fixed=fixed, forbidden=forbidden)
    cost_margin_permille = _convert_margin_to_costs(
        within_permille, log_sum=quick_plan_log_sum, people=people, kappa=kappa
    )
    siting = solve_p_median(
        problem,
        within_permille=cost_margin_permille,
        max_nodes=max_nodes,
        kernel=kernel,
        note=f"Kolm-Pollak 公平时间最小，kappa = {kappa:.6g}/秒；成本取整到 e^{log_unit:.4f}",
    )
    ede_s, mean_s, worst_s = _summarise_walking_times(seconds, people, kappa, siting)
    return Equity(siting, kappa, log_unit, ede_s, mean_s, worst_s)


def compute_kolm_pollak_costs(seconds: Ints, people: Ints, kappa: float, log_unit: float) -> Ints:
    """Return the (n, m) inequality-averse (Kolm-Pollak) exponential walking costs, rounded to whole units.

    A cost that alone exceeds a whole known plan (`UNITS`) is in no best plan, so capping it changes no result.
    """
    log_units = _compute_log_costs(seconds, people, kappa) - log_unit
    capped_log_units = np.minimum(log_units, math.log(UNITS + 1.0))
    cost: Ints = np.rint(np.exp(capped_log_units)).astype(np.int64)
    cost[people == 0] = 0
    return cost


def verify_equity(
    cost_s: ArrayLike,
    p: int,
    plan: Equity,
    *,
    weight: ArrayLike | None = None,
    fixed: Iterable[int] = (),
    forbidden: Iterable[int] = (),
) -> bool:
    """Check an equitable siting plan without a solver: its costs, its certificate and its reported times."""
    seconds, people = _validate_times_and_weights(cost_s, weight)
    cost = compute_kolm_pollak_costs(seconds, people, plan.kappa, plan.log_unit)
    summary = _summarise_walking_times(seconds, people, plan.kappa, plan.siting)
    problem = build_median_problem(cost, p, weight=None, fixed=fixed, forbidden=forbidden)
    return is_valid_siting_plan(problem, plan.siting) and summary == (plan.ede_s, plan.mean_s, plan.worst_s)


def _validate_times_and_weights(cost_s: ArrayLike, weight: ArrayLike | None) -> tuple[Ints, Ints]:
    seconds = validate_cost_table(cost_s, "步行时间表")
    if weight is None:
        people = np.ones(len(seconds), np.int64)
    else:
        one_row_table = validate_cost_table(np.atleast_2d(weight), "人数")
        people = one_row_table[0]

    if len(people) != len(seconds):
        raise BadCosts(f"步行时间表有 {len(seconds)} 行，人数有 {len(people)} 项，数量不一致")
    if not people.sum():
        raise BadCosts("没有服务对象：人数均为 0")

    return seconds, people


def _summarise_walking_times(seconds: Ints, people: Ints, kappa: float, siting: Siting) -> tuple[int, int, int]:
    """Return a plan's Kolm-Pollak equivalent, mean and longest walking time, in seconds rounded up."""
    times = seconds[:, list(siting.sites)].min(axis=1)
    is_inhabited = people > 0
    total = int(people.sum())
    log_costs = np.log(people[is_inhabited]) + kappa * times[is_inhabited]
    log_sum = float(np.logaddexp.reduce(log_costs))
    # A rounding error of the logarithm must not make a whole second more.
    ede = math.ceil((log_sum - math.log(total)) / kappa - 1e-6)
    person_seconds = int(people @ times)
    mean = -(-person_seconds // total)  # rounded up
    return ede, mean, int(times[is_inhabited].max())
