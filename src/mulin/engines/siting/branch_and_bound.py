"""Branch and bound over Lagrangian bounds, recording a certificate as it goes."""

from __future__ import annotations

import time
from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

from mulin.engines.siting.certificate import Certificate, compute_branch_node_bound
from mulin.engines.siting.lagrange import FREE, IN, NODE_SETTINGS, OUT, AscentResult, SiteStatus, run_subgradient_ascent
from mulin.engines.siting.local_search import run_local_search
from mulin.engines.siting.problem import MedianProblem
from mulin.engines.siting.relaxation import refine_dual_prices_by_lp

Ints = NDArray[np.int64]
SMALL_GAP_DIVISOR = 1000  # a thousandth is little


@dataclass(frozen=True)
class BranchAndBoundResult:
    """The result of branch and bound: the best cost, the proven bound and its certificate.

    Parameters
    ----------
    upper, chosen
        Cheapest cost, and the choice (columns of the problem) if a cheaper one than given was found.
    lower
        Proven bound; equal to `upper` = optimal.
    certificate
        Checks without a solver.
    nodes
        Cases looked at.

    """

    upper: int
    chosen: Ints | None
    lower: int
    certificate: Certificate
    nodes: int


class _CheaperChoiceFound(Exception):  # noqa: N818  not an error: a cheaper choice turned up, the tree starts again with it
    """A signal that a cheaper choice of sites was found, so that branch and bound restarts with it."""

    def __init__(self, upper: int, chosen: Ints) -> None:
        super().__init__(upper)
        self.upper = upper
        self.chosen = chosen


def run_branch_and_bound(
    problem: MedianProblem,
    root: AscentResult,
    scale: int,
    max_nodes: int,
    deadline: float | None,
    *,
    kernel: bool = True,
) -> BranchAndBoundResult:
    """Close the optimality gap by depth-first branch and bound, trying each site first open, then closed.

    Parameters
    ----------
    problem
        The question.
    root
        Prices at the root, and the best choice known.
    scale
        Prices and bounds are in units of 1 / scale.
    max_nodes, deadline
        Where to stop; what is proven by then is returned. A deadline (monotonic seconds) makes the answer depend on
        the machine, a number of cases does not.
    kernel
        False leaves the compiled loop aside.

    """
    upper = root.upper
    chosen = None
    spent = 0
    while True:
        try:
            certificate, lower, nodes = _search_branch_and_bound_tree(
                problem, root, upper, scale, (max_nodes - spent, deadline), kernel=kernel
            )
        except _CheaperChoiceFound as better:
            # Where one better choice was, there may be others: look round before starting again.
            chosen = run_local_search(problem, 400, seed=spent + 1, start=better.chosen, kernel=kernel)
            upper = problem.compute_total_cost(chosen)
            spent = spent + 1
            continue
        return BranchAndBoundResult(upper, chosen, lower, certificate, nodes)


def _search_branch_and_bound_tree(
    problem: MedianProblem,
    root: AscentResult,
    upper: int,
    scale: int,
    limits: tuple[int, float | None],
    *,
    kernel: bool,
) -> tuple[Certificate, int, int]:
    max_nodes, deadline = limits
    status = np.where(problem.fixed, IN, FREE).astype(np.int8)
    bound, status = compute_branch_node_bound(problem.cost, root.price, status, scale=scale, p=problem.p, upper=upper)
    branches = [-1]
    prices = [root.price]
    if bound >= upper:
        return Certificate(scale, np.array(branches), np.array(prices)), upper, 1
    keep = np.flatnonzero(status != OUT)
    small = problem.restrict_to_sites(keep)
    status = status[keep]
    small = MedianProblem(small.cost, small.sites, small.fixed, small.p)
    lower = upper
    split = _choose_branching_site(status, root.often[keep])
    branches[0] = int(small.sites[split])
    # Where little is missing, prices that are a little better may close both halves at once.
    start = root.price
    leaning = None
    if (upper - bound) * SMALL_GAP_DIVISOR <= upper:
        start, leaning = refine_dual_prices_by_lp(small, status, root.price, scale)
    if leaning is not None and small.compute_total_cost(leaning) < upper:
        raise _CheaperChoiceFound(small.compute_total_cost(leaning), keep[leaning])
    stack = [(status, start, split, OUT), (status, start, split, IN)]
    while stack:
        status, price, site, state = stack.pop()
        status = status.copy()
        status[site] = state
        out_of_time = len(branches) + len(stack) >= max_nodes or (deadline is not None and time.monotonic() > deadline)
        found = None
        if not out_of_time:
            found = run_subgradient_ascent(small, status, price, NODE_SETTINGS, upper=upper, scale=scale, kernel=kernel)
            if found.upper < upper and found.chosen is not None:
                raise _CheaperChoiceFound(found.upper, keep[found.chosen])
            price = found.price
        earn = None if found is None else found.earn
        bound, status = compute_branch_node_bound(
            small.cost, price, status, scale=scale, p=problem.p, upper=upper, earn=earn
        )
        prices.append(price)
        if bound >= upper or found is None:
            branches.append(-1)
            lower = min(lower, bound)
            if bound < upper and _has_one_site_selection_left(status, problem.p):
                raise _CheaperChoiceFound(bound, keep[np.flatnonzero(_get_sites_not_ruled_out(status, problem.p))])
            continue
        split = _choose_branching_site(status, found.often)
        branches.append(int(small.sites[split]))
        stack += [(status, price, split, OUT), (status, price, split, IN)]
    return Certificate(scale, np.array(branches), np.array(prices)), lower, len(branches)


def _has_one_site_selection_left(status: SiteStatus, p: int) -> bool:
    return int(_get_sites_not_ruled_out(status, p).sum()) == p


def _get_sites_not_ruled_out(status: SiteStatus, p: int) -> NDArray[np.bool_]:
    inside = status == IN
    left: NDArray[np.bool_] = inside if int(inside.sum()) >= p else status != OUT
    return left


def _choose_branching_site(status: SiteStatus, often: NDArray[np.float64]) -> int:
    """Return the undecided site to branch on: the one that subgradient steps chose nearest half the time."""
    free = np.flatnonzero(status == FREE)
    doubt = np.abs(often[free] - 0.5)
    return int(free[np.argmin(doubt)])
