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
from typing import NamedTuple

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


class _BoundedCase(NamedTuple):
    """What is known of a case once its lower bound has been computed."""

    bound: int
    price: Ints  # the prices that prove the bound
    # The case's status, narrowed: a free site is set OUT if no choice with it can beat `upper`, and IN if none without.
    status: SiteStatus
    split_column: int | None  # the site on which to split the case, or None if it is a leaf


@dataclass(frozen=True, kw_only=True)
class _CaseSolver:
    """Computes the bounds of the cases below the root, and raises `_CheaperChoiceFound` if a choice beats `upper`.

    `problem` lacks the sites that the root has ruled out, and every status here has one entry for each of its columns.
    `original_columns` gives the same site's column in the whole problem, in which a cheaper choice is reported.
    """

    problem: MedianProblem
    original_columns: Ints
    upper: int
    scale: int
    kernel: bool

    def refine_prices(self, status: SiteStatus, price: Ints) -> Ints:
        """Return the prices as refined by linear programming."""
        refined_price, choice = refine_dual_prices_by_lp(self.problem, status, price, self.scale)
        if choice is not None and self.problem.compute_total_cost(choice) < self.upper:
            raise _CheaperChoiceFound(self.problem.compute_total_cost(choice), self.original_columns[choice])
        return refined_price

    def bound_by_ascent(self, status: SiteStatus, parent_price: Ints) -> _BoundedCase:
        """Bound a case at prices improved from its parent's. It is a leaf if its bound reaches `upper`."""
        ascent = run_subgradient_ascent(
            self.problem, status, parent_price, NODE_SETTINGS, upper=self.upper, scale=self.scale, kernel=self.kernel
        )
        if ascent.upper < self.upper and ascent.chosen is not None:
            raise _CheaperChoiceFound(ascent.upper, self.original_columns[ascent.chosen])

        bound, narrowed_status = self._compute_bound(status, ascent.price, earn=ascent.earn)
        split_column = _choose_branching_site(narrowed_status, ascent.often) if bound < self.upper else None
        return _BoundedCase(bound, ascent.price, narrowed_status, split_column)

    def bound_as_leaf(self, status: SiteStatus, parent_price: Ints) -> _BoundedCase:
        """Bound a case at its parent's prices and do not split it, because the search has run out of cases or time."""
        bound, narrowed_status = self._compute_bound(status, parent_price, earn=None)

        # If the case has only one choice of sites left, `bound` is the real cost of that choice.
        p = self.problem.p
        if bound < self.upper and _has_one_site_selection_left(narrowed_status, p):
            only_choice = np.flatnonzero(_get_sites_not_ruled_out(narrowed_status, p))
            raise _CheaperChoiceFound(bound, self.original_columns[only_choice])
        return _BoundedCase(bound, parent_price, narrowed_status, split_column=None)

    def _compute_bound(self, status: SiteStatus, price: Ints, *, earn: Ints | None) -> tuple[int, SiteStatus]:
        return compute_branch_node_bound(
            self.problem.cost, price, status, scale=self.scale, p=self.problem.p, upper=self.upper, earn=earn
        )


def _split_case(status: SiteStatus, price: Ints, column: int) -> list[tuple[SiteStatus, Ints]]:
    """Return the status and starting prices of a case's two halves. The IN half is last, so a stack yields it first."""
    without_site = status.copy()
    without_site[column] = OUT
    with_site = status.copy()
    with_site[column] = IN
    return [(without_site, price), (with_site, price)]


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

    A case is a `status` of every site: IN, OUT or FREE. `upper` is the cost to beat.

    The certificate lists the cases in preorder, the IN half before the OUT half. For each it has the prices that prove
    its bound, and the number of the site on which it is split. For example, `branches` of [7, _LEAF, 3, _LEAF, _LEAF]
    split on site 7, and then split the half without site 7 on site 3.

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

    # The rest of the search leaves out the columns of the sites that the root has ruled out.
    kept_columns = np.flatnonzero(root_status != OUT)
    reduced_problem = problem.restrict_to_sites(kept_columns)
    reduced_status = root_status[kept_columns]
    solver = _CaseSolver(
        problem=reduced_problem, original_columns=kept_columns, upper=upper, scale=scale, kernel=kernel
    )

    # The root is the certificate's first case. Its prices are those that ruled out the sites above.
    split_column = _choose_branching_site(reduced_status, root.often[kept_columns])
    root_case = _BoundedCase(root_bound, root.price, reduced_status, split_column)

    # Where the bound is close to `upper`, starting from slightly better prices may close both halves at once.
    is_gap_small = (upper - root_bound) * SMALL_GAP_DIVISOR <= upper
    start_price = solver.refine_prices(reduced_status, root.price) if is_gap_small else root.price

    halves = _split_case(reduced_status, start_price, split_column)
    cases = [root_case, *_bound_cases_depth_first(solver, halves, max_cases=max_nodes - 1, deadline=deadline)]

    lowest_leaf_bound = min(case.bound for case in cases if case.split_column is None)
    return _build_certificate(cases, reduced_problem, scale), lowest_leaf_bound, len(cases)


def _bound_cases_depth_first(
    solver: _CaseSolver, first_cases: list[tuple[SiteStatus, Ints]], *, max_cases: int, deadline: float | None
) -> list[_BoundedCase]:
    """Bound some cases and all those into which they are split, and return them in preorder."""
    cases: list[_BoundedCase] = []
    stack = list(first_cases)
    while stack:
        status, parent_price = stack.pop()
        # Every case that waits on the stack must still go into the certificate, so it counts against the limit too.
        case_count = len(cases) + len(stack)
        if case_count >= max_cases or _has_passed(deadline):
            case = solver.bound_as_leaf(status, parent_price)
        else:
            case = solver.bound_by_ascent(status, parent_price)

        cases.append(case)
        if case.split_column is not None:
            stack += _split_case(case.status, case.price, case.split_column)
    return cases


def _build_certificate(cases: list[_BoundedCase], problem: MedianProblem, scale: int) -> Certificate:
    # The certificate names a site by the caller's number for it, which stays the same when columns are left out.
    site_number_by_column = problem.sites
    branches = [_LEAF if case.split_column is None else int(site_number_by_column[case.split_column]) for case in cases]
    return Certificate(scale, np.array(branches), np.array([case.price for case in cases]))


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
