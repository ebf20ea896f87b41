"""Branch and bound over Lagrangian bounds, recording a certificate as it goes.

The problem is the p-median: choose `p` of the sites so that the total cost of serving each demand point from its
cheapest chosen site is least. The search splits it into cases, by deciding for one site at a time whether it is chosen.

A case's lower bound comes from prices, which are one Lagrange multiplier for each demand point (see `lagrange`). Any
prices give a valid bound, and a subgradient ascent looks for those that give a high one. Its result also has `earn`,
each site's term in the bound, and `often`, the share of its last steps in which each site was picked.
"""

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
_LEAF = -1  # in a certificate's branches: the case is not split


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
        The costs, the sites and how many to choose.
    root
        The ascent's result before any site is decided: its prices, and the cost of the best choice known (`upper`).
    scale
        Prices and bounds are in units of 1 / scale.
    max_nodes, deadline
        Where to stop; what is proven by then is returned. A deadline (monotonic seconds) makes the answer depend on
        the machine, a number of cases does not. When a cheaper choice turns up, the search starts again, and each
        abandoned search counts as one case.
    kernel
        False runs the ascent and the local search in NumPy instead of the compiled C library.

    """
    upper = root.upper
    chosen = None
    restarts = 0
    while True:
        try:
            certificate, lower, nodes = _search_branch_and_bound_tree(
                problem, root, upper, scale, max_nodes=max_nodes - restarts, deadline=deadline, kernel=kernel
            )
        except _CheaperChoiceFound as cheaper_choice:
            # Where one better choice was, there may be others: look round before starting again.
            chosen = run_local_search(
                problem, rounds=400, seed=restarts + 1, start=cheaper_choice.chosen, kernel=kernel
            )
            upper = problem.compute_total_cost(chosen)
            restarts = restarts + 1
            continue

        return BranchAndBoundResult(upper, chosen, lower, certificate, nodes)


def _search_branch_and_bound_tree(
    problem: MedianProblem,
    root: AscentResult,
    upper: int,
    scale: int,
    *,
    max_nodes: int,
    deadline: float | None,
    kernel: bool,
) -> tuple[Certificate, int, int]:
    """Search the tree once; return its certificate, the lower bound it proves and its number of cases.

    A case is a `status` of every site: IN, OUT or FREE. `upper` is the cost to beat, and a case whose bound reaches it
    is closed. `branches` and `prices` record each case for the certificate.

    Raises
    ------
    _CheaperChoiceFound
        A choice cheaper than `upper` turned up.

    """
    initial_status = np.where(problem.fixed, IN, FREE).astype(np.int8)
    root_bound, root_status = compute_branch_node_bound(
        problem.cost, root.price, initial_status, scale=scale, p=problem.p, upper=upper
    )
    if root_bound >= upper:  # the root alone proves it
        return Certificate(scale, np.array([_LEAF]), np.array([root.price])), upper, 1

    # Leave out the sites that the root's bound has ruled out. From here on, every status and site is a column of
    # `reduced_problem`. `kept_columns` maps such a column back to one of `problem`, for reporting a choice, and
    # `reduced_problem.sites` maps it to the site's own number, for the certificate.
    kept_columns = np.flatnonzero(root_status != OUT)
    reduced_problem = problem.restrict_to_sites(kept_columns)
    reduced_status = root_status[kept_columns]
    first_site = _choose_branching_site(reduced_status, root.often[kept_columns])
    branches = [int(reduced_problem.sites[first_site])]
    prices = [root.price]
    lower = upper

    # Where the bound is close to `upper`, slightly better prices may close both halves at once.
    start_price = root.price
    lp_choice = None
    is_gap_small = (upper - root_bound) * SMALL_GAP_DIVISOR <= upper
    if is_gap_small:
        start_price, lp_choice = refine_dual_prices_by_lp(reduced_problem, reduced_status, root.price, scale)
    if lp_choice is not None and reduced_problem.compute_total_cost(lp_choice) < upper:
        raise _CheaperChoiceFound(reduced_problem.compute_total_cost(lp_choice), kept_columns[lp_choice])

    # An entry is a parent's status and prices, and the decision on one more site. IN is pushed last, so it goes first.
    stack = [(reduced_status, start_price, first_site, OUT), (reduced_status, start_price, first_site, IN)]
    while stack:
        parent_status, price, site, decision = stack.pop()
        case_status = parent_status.copy()
        case_status[site] = decision

        # Once the budget is spent, the remaining cases become leaves with their parent's prices.
        is_out_of_budget = len(branches) + len(stack) >= max_nodes or _has_passed(deadline)
        ascent = None
        if not is_out_of_budget:
            ascent = run_subgradient_ascent(
                reduced_problem, case_status, price, NODE_SETTINGS, upper=upper, scale=scale, kernel=kernel
            )
            if ascent.upper < upper and ascent.chosen is not None:
                raise _CheaperChoiceFound(ascent.upper, kept_columns[ascent.chosen])
            price = ascent.price

        # Computing the bound also decides every site whose other state could not beat `upper`.
        earn = None if ascent is None else ascent.earn
        bound, narrowed_status = compute_branch_node_bound(
            reduced_problem.cost, price, case_status, scale=scale, p=problem.p, upper=upper, earn=earn
        )
        prices.append(price)
        if bound >= upper or ascent is None:
            branches.append(_LEAF)
            lower = min(lower, bound)
            # If only one choice of sites is left, `bound` is its real cost. An ascent would already have tried that
            # choice and reported it above, so this matters only where the budget allowed none.
            if bound < upper and _has_one_site_selection_left(narrowed_status, problem.p):
                only_choice = np.flatnonzero(_get_sites_not_ruled_out(narrowed_status, problem.p))
                raise _CheaperChoiceFound(bound, kept_columns[only_choice])
            continue

        branch_site = _choose_branching_site(narrowed_status, ascent.often)
        branches.append(int(reduced_problem.sites[branch_site]))
        stack += [(narrowed_status, price, branch_site, OUT), (narrowed_status, price, branch_site, IN)]

    return Certificate(scale, np.array(branches), np.array(prices)), lower, len(branches)


def _has_passed(deadline: float | None) -> bool:
    return deadline is not None and time.monotonic() > deadline


def _has_one_site_selection_left(status: SiteStatus, p: int) -> bool:
    return int(_get_sites_not_ruled_out(status, p).sum()) == p


def _get_sites_not_ruled_out(status: SiteStatus, p: int) -> NDArray[np.bool_]:
    """Return the sites that may still be chosen: those that are IN if there are `p` of them, else all but the OUT."""
    is_in = status == IN
    remaining: NDArray[np.bool_] = is_in if int(is_in.sum()) >= p else status != OUT
    return remaining


def _choose_branching_site(status: SiteStatus, often: NDArray[np.float64]) -> int:
    """Return the undecided site to branch on: the one that subgradient steps chose nearest half the time."""
    free_sites = np.flatnonzero(status == FREE)
    distance_from_half = np.abs(often[free_sites] - 0.5)
    return int(free_sites[np.argmin(distance_from_half)])
