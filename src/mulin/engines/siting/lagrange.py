"""Lagrangian lower bounds on the cost of any choice of sites, from prices on the demand.

Each demand i offers a price u_i for being served. A site j then earns r_j = sum over i of min(0, c_ij - u_i), and no
choice of p sites can cost less than sum u_i plus the p least r_j. Good prices are found by subgradient steps; what a
price vector proves, five lines of NumPy recompute.

The code calls r_j `earn`, or a site's gain. It is never positive, and it is counted as a cost: a site with -8 is
"cheaper" than one with -3, and is picked first.
"""

from __future__ import annotations

import ctypes
from dataclasses import dataclass
from typing import NamedTuple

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
    """The iteration limits and step sizes of a subgradient search.

    The step size starts at `theta` and shrinks after `patience` rounds without progress; below `theta_end` the search
    ends.
    """

    rounds: int
    patience: int
    theta: float
    theta_end: float


ROOT_SETTINGS = SubgradientSettings(rounds=3000, patience=25, theta=1.2, theta_end=2e-3)
NODE_SETTINGS = SubgradientSettings(rounds=160, patience=8, theta=0.7, theta_end=2e-2)

# kernel.c uses the same figures.
_MIN_RELATIVE_PROGRESS = 1e-5  # a round that raises the bound by less counts as stalled
_THETA_DECAY = 0.6
_MOMENTUM = 0.4  # the share of the last direction that is kept in the next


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
        (m,) share of the last steps in which a site was picked. Branch and bound uses it to choose where to split.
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
    gains: Ints = np.minimum(cost * scale - price[:, None], 0).sum(axis=0)
    return gains


def compute_lagrangian_bound(price: Ints, earn: Ints, status: SiteStatus, p: int) -> int:
    """Return the scaled lower bound on the cost of any choice of sites that respects those forced in or out.

    >>> compute_lagrangian_bound(np.array([5, 5]), np.array([-3, -1, -2]), np.zeros(3, np.int8), 1)
    7
    """
    is_in = status == IN
    missing_count = p - int(is_in.sum())
    best_gains = np.sort(earn[status == FREE])[:missing_count]
    return int(price.sum()) + int(earn[is_in].sum()) + int(best_gains.sum())


def fix_sites_by_reduced_cost(bound: int, earn: Ints, status: SiteStatus, p: int, target: int) -> SiteStatus:
    """Return a copy of `status` in which the FREE sites are IN or OUT as far as the bound can decide them.

    `target` is the scaled bound at which a choice can no longer beat the best one known. A site is OUT if choosing it
    would raise `bound` to `target` or more, and IN if leaving it out would.

    For example, two sites are to be picked, A, B and C have an `earn` of -8, -5 and -1, `bound` is 100 and `target`
    105. The bound counts the two cheapest, A and B. Leaving out A brings in C, for 100 + 8 - 1 = 107, so A is IN.
    Choosing C pushes out B, for 100 + 5 - 1 = 104, so C stays FREE.
    """
    free_sites = np.flatnonzero(status == FREE)
    missing_count = p - int((status == IN).sum())
    new_status = status.copy()
    if missing_count <= 0:
        new_status[free_sites] = OUT
        return new_status

    order = free_sites[np.lexsort((free_sites, earn[free_sites]))]  # cheapest first, ties by site number
    picked_sites = order[:missing_count]
    other_sites = order[missing_count:]
    if not len(other_sites):
        new_status[picked_sites] = IN
        return new_status

    dearest_picked = picked_sites[-1]
    cheapest_other = other_sites[0]
    bound_if_chosen = bound + (earn[other_sites] - earn[dearest_picked])  # for each of `other_sites`
    bound_if_left_out = bound + (earn[cheapest_other] - earn[picked_sites])  # for each of `picked_sites`
    new_status[other_sites[bound_if_chosen >= target]] = OUT
    new_status[picked_sites[bound_if_left_out >= target]] = IN
    return new_status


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
        The costs, and which sites are in, out or free.
    price
        (n,) scaled prices to start from.
    steps
        The iteration limits and step sizes.
    upper
        Cost of the best choice known.
    scale
        Prices and bounds are in units of 1 / scale.
    kernel
        False uses NumPy instead of the compiled C library.

    """
    library = load_siting_c_library() if kernel else None
    if library is None:
        return _run_subgradient_ascent_numpy(problem, status, price, steps, upper=upper, scale=scale)

    n, m = problem.cost.shape
    order = np.ascontiguousarray(problem.order)
    cost = np.ascontiguousarray(problem.sorted_cost)

    # The C function writes its results into these arrays.
    best_price = price.astype(np.int64).copy()
    earn = np.zeros(m, np.int64)
    often = np.zeros(m)
    chosen = np.full(problem.p, -1, np.int32)
    best_upper = np.array([upper], np.int64)

    bound = library.siting_ascend(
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
        get_array_pointer(best_upper),
        get_array_pointer(best_price),
        get_array_pointer(earn),
        get_array_pointer(often),
        get_array_pointer(chosen),
    )
    if bound == np.iinfo(np.int64).min:  # how the C function reports a failed allocation
        raise MemoryError

    found_better_choice = chosen[0] >= 0  # otherwise the array still holds its -1s
    better_choice = np.sort(chosen.astype(np.int64)) if found_better_choice else None
    return AscentResult(
        bound=int(bound), price=best_price, earn=earn, often=often, upper=int(best_upper[0]), chosen=better_choice
    )


def _build_initial_result(price: Ints, *, site_count: int, upper: int) -> AscentResult:
    """Return a result whose bound is so low that the first round improves on it."""
    return AscentResult(
        bound=np.iinfo(np.int64).min,
        price=price,
        earn=np.zeros(site_count, np.int64),
        often=np.zeros(site_count),
        upper=upper,
        chosen=None,
    )


class _Round(NamedTuple):
    """What one set of prices gives."""

    scaled_price: Ints
    scaled_earn: Ints
    scaled_bound: int
    picked_sites: Ints
    plan_cost: int  # the real cost of `picked_sites`, which is an upper bound
    subgradient: Ints


def _evaluate_prices(problem: MedianProblem, status: SiteStatus, scaled_cost: Ints, scaled_price: Ints) -> _Round:
    open_sites = np.flatnonzero(status == IN)
    free_sites = np.flatnonzero(status == FREE)
    missing_count = problem.p - len(open_sites)

    # A site's `earn` is the sum of min(0, cost - price) over the demands. The lower it is, the better the site.
    scaled_earn = np.minimum(scaled_cost - scaled_price[:, None], 0).sum(axis=0)  # (m,)
    cheapest_first = free_sites[np.lexsort((free_sites, scaled_earn[free_sites]))]  # ties by site number
    picked_sites = np.sort(np.concatenate([open_sites, cheapest_first[:missing_count]]))

    # A picked site serves a demand that offers more than it costs. Each demand should be served once:
    # the price of an unserved one has to rise, and that of one served several times to fall.
    times_served = (scaled_cost[:, picked_sites] < scaled_price[:, None]).sum(axis=1)  # (n,)

    return _Round(
        scaled_price=scaled_price,
        scaled_earn=scaled_earn,
        scaled_bound=int(scaled_price.sum()) + int(scaled_earn[picked_sites].sum()),
        picked_sites=picked_sites,
        plan_cost=int(problem.cost[:, picked_sites].min(axis=1).sum()),
        subgradient=1 - times_served,
    )


def _keep_improvements(best: AscentResult, this_round: _Round) -> None:
    # A moving average of how often each site is picked. Only the caller uses it, to choose a site to branch on.
    best.often *= 0.95
    best.often[this_round.picked_sites] += 0.05

    if this_round.plan_cost < best.upper:
        best.upper = this_round.plan_cost
        best.chosen = this_round.picked_sites

    if this_round.scaled_bound > best.bound:
        best.bound = this_round.scaled_bound
        best.price = this_round.scaled_price.copy()
        best.earn = this_round.scaled_earn


def _run_subgradient_ascent_numpy(
    problem: MedianProblem, status: SiteStatus, price: Ints, steps: SubgradientSettings, *, upper: int, scale: int
) -> AscentResult:
    """Run the ascent in NumPy, by the same method as `siting_ascend` in kernel.c.

    Each round picks the cheapest sites at `round_price`, keeps in `best` whatever improves on it, and moves the prices
    one step. Prices, `earn` and bounds are multiplied by `scale`; `cost` and `upper` are not.
    """
    demand_count, site_count = problem.cost.shape
    scaled_cost = problem.cost * scale

    round_price = price.astype(np.int64).copy()
    best = _build_initial_result(round_price, site_count=site_count, upper=upper)
    direction = np.zeros(demand_count)  # in which the prices last moved
    theta = steps.theta  # scales the length of a step
    stalled_rounds = 0  # since the bound last rose noticeably
    for _ in range(steps.rounds):
        this_round = _evaluate_prices(problem, status, scaled_cost, round_price)
        subgradient = this_round.subgradient

        has_progressed = this_round.scaled_bound > best.bound + _MIN_RELATIVE_PROGRESS * abs(best.bound)
        stalled_rounds = 0 if has_progressed else stalled_rounds + 1
        _keep_improvements(best, this_round)

        # Costs are whole numbers, so any bound above `upper - 1` shows that no plan is cheaper than `upper`.
        is_proven_optimal = best.bound > (best.upper - 1) * scale
        is_everybody_served_once = not subgradient.any()  # then no price has a reason to move
        if is_proven_optimal or is_everybody_served_once:
            break

        if stalled_rounds >= steps.patience:  # start again from the best prices, with smaller steps
            stalled_rounds = 0
            theta = theta * _THETA_DECAY
            if theta < steps.theta_end:
                break
            round_price = best.price.copy()
            direction = np.zeros(demand_count)
            continue

        direction = subgradient + _MOMENTUM * direction
        # If the momentum leads downhill, drop it. The next round, at the same prices, follows the subgradient alone.
        if float(direction @ subgradient) <= 0:
            direction = np.zeros(demand_count)
            continue

        # Polyak's step size: the gap between the best plan and this bound, over the squared length of the direction.
        scaled_gap = best.upper * scale - this_round.scaled_bound
        step = theta * scaled_gap / float(direction @ direction)
        round_price = np.maximum(round_price + np.rint(step * direction).astype(np.int64), 0)

    return best
