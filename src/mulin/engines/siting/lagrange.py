"""Lagrangian lower bounds on the cost of any choice of sites, from prices on the demand.

Each demand i offers a price u_i for being served. A site j then earns r_j = sum over i of min(0, c_ij - u_i), and no
choice of p sites can cost less than sum u_i plus the p least r_j. Good prices are found by subgradient steps; what a
price vector proves, five lines of NumPy recompute.
"""

from __future__ import annotations

import ctypes
from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

from mulin.engines.siting.kernel import get_array_pointer, load_siting_c_library
from mulin.engines.siting.problem import MedianProblem

Ints = NDArray[np.int64]
SiteStatus = NDArray[np.int8]
FREE = 0
IN = 1
OUT = -1


@dataclass(frozen=True)
class SubgradientSettings:
    """The iteration limits and step sizes of a subgradient search."""

    rounds: int
    patience: int
    theta: float
    theta_end: float


ROOT_SETTINGS = SubgradientSettings(rounds=3000, patience=25, theta=1.2, theta_end=2e-3)
NODE_SETTINGS = SubgradientSettings(rounds=160, patience=8, theta=0.7, theta_end=2e-2)


@dataclass
class AscentResult:
    """The result of a subgradient ascent: the best bound, its prices, and the best choice of sites known.

    Parameters
    ----------
    bound
        Scaled lower bound.
    price, earn
        (n,) prices and (m,) what every site earns at them, both scaled.
    often
        (m,) share of the last steps in which a site was picked.
    upper, chosen
        Cost of the best choice known, and that choice if it was found here.

    """

    bound: int
    price: Ints
    earn: Ints
    often: NDArray[np.float64]
    upper: int
    chosen: Ints | None


def compute_lagrangian_site_gains(cost: Ints, price: Ints, scale: int) -> Ints:
    """Return each site's scaled gain in the Lagrangian relaxation at the given multipliers, shape (m,)."""
    earned: Ints = np.minimum(cost * scale - price[:, None], 0).sum(axis=0)
    return earned


def compute_lagrangian_bound(price: Ints, earn: Ints, status: SiteStatus, p: int) -> int:
    """Return the scaled lower bound on the cost of any choice of sites that respects those forced in or out.

    >>> compute_lagrangian_bound(np.array([5, 5]), np.array([-3, -1, -2]), np.zeros(3, np.int8), 1)
    7
    """
    chosen = status == IN
    need = p - int(chosen.sum())
    least = np.sort(earn[status == FREE])[:need]
    return int(price.sum()) + int(earn[chosen].sum()) + int(least.sum())


def fix_sites_by_reduced_cost(bound: int, earn: Ints, status: SiteStatus, p: int, target: int) -> SiteStatus:
    """Force each undecided site in or out if the opposite costs at least the scaled target; return all states.

    Without site r of the cheapest pick the next cheapest comes in; with site j the dearest of the pick goes.
    """
    free = np.flatnonzero(status == FREE)
    need = p - int((status == IN).sum())
    fixed = status.copy()
    if need <= 0:
        fixed[free] = OUT
        return fixed
    order = free[np.lexsort((free, earn[free]))]
    pick = order[:need]
    rest = order[need:]
    if not len(rest):
        fixed[pick] = IN
        return fixed
    fixed[rest[bound - earn[pick[-1]] + earn[rest] >= target]] = OUT
    fixed[pick[bound - earn[pick] + earn[rest[0]] >= target]] = IN
    return fixed


def run_subgradient_ascent(
    problem: MedianProblem,
    status: SiteStatus,
    price: Ints,
    steps: SubgradientSettings,
    *,
    upper: int,
    scale: int,
    kernel: bool = True,
) -> AscentResult:
    """Raise the Lagrangian bound by subgradient steps until the gap closes or no step helps.

    Parameters
    ----------
    problem, status
        The question, and which sites are in, out or free.
    price
        (n,) scaled prices to start from.
    steps
        How hard to look.
    upper
        Cost of the best choice known.
    scale
        Prices and bounds are in units of 1 / scale.
    kernel
        False leaves the compiled loop aside.

    """
    compiled = load_siting_c_library() if kernel else None
    if compiled is None:
        return _run_subgradient_ascent_numpy(problem, status, price, steps, upper=upper, scale=scale)
    n, m = problem.cost.shape
    order = np.ascontiguousarray(problem.order)
    cost = np.ascontiguousarray(problem.sorted_cost)
    best = price.astype(np.int64).copy()
    earn = np.zeros(m, np.int64)
    often = np.zeros(m)
    chosen = np.full(problem.p, -1, np.int32)
    known = np.array([upper], np.int64)
    bound = compiled.siting_ascend(
        n,
        m,
        problem.p,
        get_array_pointer(order),
        get_array_pointer(cost),
        ctypes.c_longlong(scale),
        get_array_pointer(status),
        steps.rounds,
        steps.patience,
        ctypes.c_double(steps.theta),
        ctypes.c_double(steps.theta_end),
        get_array_pointer(known),
        get_array_pointer(best),
        get_array_pointer(earn),
        get_array_pointer(often),
        get_array_pointer(chosen),
    )
    if bound == np.iinfo(np.int64).min:
        raise MemoryError
    found = np.sort(chosen.astype(np.int64)) if chosen[0] >= 0 else None
    return AscentResult(int(bound), best, earn, often, int(known[0]), found)


def _run_subgradient_ascent_numpy(
    problem: MedianProblem, status: SiteStatus, price: Ints, steps: SubgradientSettings, *, upper: int, scale: int
) -> AscentResult:
    cost = problem.cost
    scaled = problem.cost * scale
    inside = np.flatnonzero(status == IN)
    free = np.flatnonzero(status == FREE)
    need = problem.p - len(inside)
    now = price.astype(np.int64).copy()
    way = np.zeros(len(cost))
    best = AscentResult(
        np.iinfo(np.int64).min, now, np.zeros(cost.shape[1], np.int64), np.zeros(cost.shape[1]), upper, None
    )
    theta = steps.theta
    stall = 0
    for _ in range(steps.rounds):
        earn = np.minimum(scaled - now[:, None], 0).sum(axis=0)
        order = free[np.lexsort((free, earn[free]))]
        picked = np.sort(np.concatenate([inside, order[:need]]))
        bound = int(now.sum()) + int(earn[picked].sum())
        best.often *= 0.95
        best.often[picked] += 0.05
        mine = cost[:, picked]
        value = int(mine.min(axis=1).sum())
        if value < best.upper:
            best.upper = value
            best.chosen = picked
        gap = 1 - (mine * scale < now[:, None]).sum(axis=1)
        stall = 0 if bound > best.bound + 1e-5 * abs(best.bound) else stall + 1
        if bound > best.bound:
            best.bound = bound
            best.price = now.copy()
            best.earn = earn
        # Costs are integers, so any bound above `upper - 1` already proves `upper` optimal.
        if best.bound >= (best.upper - 1) * scale + 1 or not gap.any():
            break
        if stall >= steps.patience:
            stall = 0
            theta = theta * 0.6
            if theta < steps.theta_end:
                break
            now = best.price.copy()
            way = np.zeros(len(cost))
            continue
        way = gap + 0.4 * way
        if float(way @ gap) <= 0:
            way = np.zeros(len(cost))
            continue
        step = theta * (best.upper * scale - bound) / float(way @ way)
        now = np.maximum(now + np.rint(step * way).astype(np.int64), 0)
    return best
