"""The p-median problem: choosing sites with the least total cost, with a proof of optimality.

A `MedianProblem`'s `cost` has a row for each demand and a column for each allowed site, with the demands' weights
already multiplied in.

The proof is a lower bound. Give each demand a "price" (a Lagrange multiplier), and let a site earn from each demand the
amount by which the price exceeds the cost there. No plan costs less than the sum of the prices less the p highest
earnings. The "ascent" adjusts the prices step by step to raise this bound. To stay exact, prices and bounds are whole
numbers, multiplied by `scale`.
"""

from __future__ import annotations

import time
from collections.abc import Iterable
from dataclasses import dataclass

import numpy as np
from numpy.typing import ArrayLike, NDArray

from mulin.engines.siting.branch_and_bound import BranchAndBoundResult, run_branch_and_bound
from mulin.engines.siting.certificate import Certificate, compute_certified_lower_bound
from mulin.engines.siting.kernel import load_siting_c_library
from mulin.engines.siting.lagrange import (
    FREE,
    IN,
    ROOT_SETTINGS,
    AscentResult,
    SubgradientSettings,
    run_subgradient_ascent,
)
from mulin.engines.siting.local_search import compute_swap_savings, run_local_search
from mulin.engines.siting.problem import MedianProblem, build_median_problem

Ints = NDArray[np.int64]
MAX_ALTERNATIVES = 20
SMALL_CELLS = 400  # up to here NumPy searches as long as the compiled loop
MAX_NODES_WITHOUT_KERNEL = 150  # without the compiled loops a case costs a hundred times as much
_MAX_PRICE_SCALE = 1024


@dataclass(frozen=True)
class Alternative:
    """An alternative choice of sites that costs only a little more than the best plan."""

    sites: tuple[int, ...]
    value: int


@dataclass(frozen=True)
class Siting:
    """A siting plan with its cost, lower bound and certificate.

    Parameters
    ----------
    sites
        Chosen sites, ascending.
    assign
        (n,) site of every demand: the cheapest chosen one, the lowest number among equals.
    value
        Cost of the plan, as the objective counts it.
    lower_bound
        No plan costs less.
    proven
        Whether the two are equal: no better plan exists.
    certificate
        What `verify` checks; None where only the solver says so.
    nodes
        Cases looked at.
    alternatives
        Other plans within the margin that was asked for, cheapest first. They are what single exchanges and the search
        came by, not a complete list.
    note
        What the objective is, and what its figures mean.
    solver_bound
        What HiGHS says the bound is, where it was asked; nobody can check it without trusting the solver.

    """

    sites: tuple[int, ...]
    assign: Ints
    value: int
    lower_bound: int
    proven: bool
    certificate: Certificate | None
    nodes: int
    alternatives: tuple[Alternative, ...]
    note: str = ""
    solver_bound: int | None = None

    def gap(self) -> tuple[int, int]:
        """Return the optimality gap as a fraction of two integers: cost minus bound, and cost."""
        return self.value - self.lower_bound, self.value


def p_median(
    cost: ArrayLike,
    p: int,
    *,
    weight: ArrayLike | None = None,
    fixed: Iterable[int] = (),
    forbidden: Iterable[int] = (),
    within_permille: int = 20,
    max_nodes: int = 20_000,
    time_s: float | None = None,
    kernel: bool = True,
) -> Siting:
    """Choose p sites that minimise the total cost of serving each demand from its cheapest chosen site.

    Parameters
    ----------
    cost
        (n, m) whole costs (seconds, metres) of demand i at site j.
    p
        How many sites, fixed ones included.
    weight
        (n,) whole weights, for example people; None = 1 each.
    fixed, forbidden
        Sites that must, and that must not be chosen.
    within_permille
        How much dearer an alternative may be.
    max_nodes, time_s
        Where proving stops. Without `time_s` the answer does not depend on the machine.
    kernel
        False leaves the compiled loops aside.

    Raises
    ------
    BadCosts, Impossible
        The table is wrong, or no choice meets the conditions.

    Notes
    -----
    Iterated local search for the plan, Lagrangian prices for the bound, reduced-cost fixing, branch and bound for the
    rest; see `docs/engines/siting.md`.

    Examples
    --------
    >>> plan = p_median([[0, 5, 9], [5, 0, 4], [9, 4, 0]], 1, weight=[1, 1, 2])
    >>> plan.sites, plan.value, plan.proven
    ((2,), 13, True)

    """
    return solve_p_median(
        build_median_problem(cost, p, weight, fixed, forbidden),
        within_permille=within_permille,
        max_nodes=max_nodes,
        time_s=time_s,
        kernel=kernel,
        note="p-median：总成本最小",
    )


def solve_p_median(
    question: MedianProblem,
    *,
    within_permille: int = 20,
    max_nodes: int = 20_000,
    time_s: float | None = None,
    kernel: bool = True,
    note: str = "",
) -> Siting:
    """Solve a validated p-median problem: search for a cheap plan, then try to prove that none is cheaper."""
    kernel = kernel and load_siting_c_library() is not None
    deadline = None if time_s is None else time.monotonic() + time_s
    scale = choose_dual_price_scale(question)

    # `root` holds what is known before any branching: a lower `bound` on every plan's cost, and in `upper` the cost of
    # the best plan so far. Branch and bound then looks only for plans that cost less than `root.upper`.
    first_plan, root = _find_first_plan_and_bound(question, scale, kernel=kernel)
    searched_plan = _improve_plan_and_upper_bound(question, first_plan, root, scale, kernel=kernel)

    node_limit = max_nodes if kernel else min(max_nodes, MAX_NODES_WITHOUT_KERNEL)
    proof = run_branch_and_bound(question, root, scale, node_limit, deadline, kernel=kernel)
    cheaper_plan = proof.chosen  # None if branch and bound found none
    best_plan = searched_plan if cheaper_plan is None else np.sort(cheaper_plan)

    return build_siting_result(question, best_plan, proof, within_permille=within_permille, note=note)


def _find_first_plan_and_bound(question: MedianProblem, scale: int, *, kernel: bool) -> tuple[Ints, AscentResult]:
    """Return the columns of a good plan, and the lower bound for the whole problem.

    The numbers of rounds only set the effort. Each search has a seed of its own, so that it tries other swaps.
    """
    is_search_cheap = kernel or question.cost.size <= SMALL_CELLS
    first_rounds = 60 if is_search_cheap else 8
    plan = run_local_search(question, rounds=first_rounds, kernel=kernel)
    root = compute_root_lagrange_multipliers(question, question.compute_total_cost(plan), scale, kernel=kernel)

    cheaper_plan = root.chosen  # None unless computing the bound came across one
    if cheaper_plan is not None:
        plan = run_local_search(question, rounds=30, seed=2, start=cheaper_plan, kernel=kernel)
    return plan, root


def _improve_plan_and_upper_bound(
    question: MedianProblem, chosen: Ints, root: AscentResult, scale: int, *, kernel: bool
) -> Ints:
    """Repeat the local search until the root's bound proves the sites optimal, or searching no longer improves them.

    This is worth the time because a proof takes longest where the plan is not yet the best. Return the sites, and store
    their cost in `root.upper`.
    """
    root.upper = question.compute_total_cost(chosen)
    max_fruitless_searches = 3 if kernel else 1
    rounds = 400 if kernel else 20
    fruitless_searches = 0
    seed = 3  # the earlier searches used 1 and 2
    while not is_optimality_gap_closed(root, scale) and fruitless_searches < max_fruitless_searches:
        chosen = run_local_search(question, rounds, seed=seed, start=chosen, kernel=kernel)
        total_cost = question.compute_total_cost(chosen)
        fruitless_searches = 0 if total_cost < root.upper else fruitless_searches + 1
        root.upper = total_cost
        seed += 1
    return chosen


def build_siting_result(
    question: MedianProblem,
    chosen: Ints,
    proof: BranchAndBoundResult,
    *,
    within_permille: int,
    note: str,
) -> Siting:
    """Build the public `Siting` result from the chosen sites and their proof."""
    value = question.compute_total_cost(chosen)
    nearest = np.argmin(question.cost[:, chosen], axis=1)
    margin = value * within_permille // 1000
    return Siting(
        sites=tuple(question.sites[chosen].tolist()),
        assign=question.sites[chosen][nearest],
        value=value,
        lower_bound=min(proof.lower, value),
        proven=proof.lower >= value,
        certificate=proof.certificate,
        nodes=proof.nodes,
        alternatives=list_plans_with_one_site_swapped(question, chosen, margin),
        note=note,
    )


def choose_dual_price_scale(question: MedianProblem) -> int:
    """Return the factor by which prices are multiplied: as large as 64 bits allow, and at most 1024."""
    # A scaled bound adds up at most p times the worst total cost, and must stay well within 64 bits.
    worst_total_cost = float(question.cost.max(axis=1).astype(float).sum())
    largest_total = worst_total_cost * max(question.p, 1) + 1.0
    finest_scale = int(2.0**61 / largest_total)
    return max(1, min(_MAX_PRICE_SCALE, finest_scale))


def compute_root_lagrange_multipliers(question: MedianProblem, upper: int, scale: int, *, kernel: bool) -> AscentResult:
    """Run the ascent for the whole problem, before any branching; `upper` is the cost of the best known plan.

    The result has the prices, the `bound` that they give, and in `chosen` a cheaper plan if the ascent came across one.
    """
    status = np.where(question.fixed, IN, FREE).astype(np.int8)  # by site: `IN` must be chosen, `FREE` is undecided

    # Any prices give a valid bound, so these are only a first guess: each demand's second-lowest cost. For example, a
    # demand with the costs 3, 5 and 9 starts at 5, so its cheapest site earns 2 from it and the others nothing.
    has_several_sites = question.cost.shape[1] > 1
    cost_rank = 1 if has_several_sites else 0
    start_price = np.partition(question.cost, cost_rank, axis=1)[:, cost_rank] * scale

    # `theta` is the first step size. It shrinks after `patience` rounds without progress, down to `theta_end`.
    settings = ROOT_SETTINGS if kernel else SubgradientSettings(rounds=500, patience=12, theta=1.2, theta_end=1e-2)
    return run_subgradient_ascent(question, status, start_price, settings, upper=upper, scale=scale, kernel=kernel)


def is_optimality_gap_closed(root: AscentResult, scale: int) -> bool:
    """Return whether the Lagrangian bound, before any branching, proves the best known sites optimal."""
    # Costs are whole numbers, so if the best known plan costs 100, a better one costs at most 99. Any bound above 99
    # rules that out. `root.bound` is already multiplied by `scale`, and `root.upper` is not.
    next_better_cost = root.upper - 1
    return root.bound > next_better_cost * scale


def list_plans_with_one_site_swapped(question: MedianProblem, chosen: Ints, margin: int) -> tuple[Alternative, ...]:
    """Return up to `MAX_ALTERNATIVES` plans that differ by one site and cost at most `margin` more, cheapest first."""
    value = question.compute_total_cost(chosen)
    # The entry [position, column] is for replacing `chosen[position]` with that column. A swap that would remove a
    # fixed site or add a chosen one has a huge extra cost, so it is never within the margin.
    extra_costs = -compute_swap_savings(question, chosen)  # a swap that saves -5 costs 5 more
    is_affordable = extra_costs <= margin
    # `argwhere` and the boolean mask both list the swaps row by row, so `cheapest_first` fits `affordable_swaps`.
    affordable_swaps = np.argwhere(is_affordable)  # rows of (position, column)
    cheapest_first = np.argsort(extra_costs[is_affordable], kind="stable")

    alternatives = []
    for position, column in affordable_swaps[cheapest_first[:MAX_ALTERNATIVES]]:
        swapped_columns = chosen.copy()
        swapped_columns[position] = column
        sites = tuple(sorted(question.sites[swapped_columns].tolist()))
        alternatives.append(Alternative(sites, value + int(extra_costs[position, column])))

    return tuple(alternatives)


def verify(
    cost: ArrayLike,
    p: int,
    siting: Siting,
    *,
    weight: ArrayLike | None = None,
    fixed: Iterable[int] = (),
    forbidden: Iterable[int] = (),
) -> bool:
    """Check a p-median plan without a solver: its constraints, its cost, and the bound its certificate proves.

    Returns
    -------
    bool
        True if the plan meets the conditions, costs what it says, and the certificate proves its bound.

    Examples
    --------
    >>> cost = [[0, 5, 9], [5, 0, 4], [9, 4, 0]]
    >>> verify(cost, 1, p_median(cost, 1))
    True

    """
    return is_valid_siting_plan(build_median_problem(cost, p, weight, fixed, forbidden), siting)


def is_valid_siting_plan(question: MedianProblem, siting: Siting) -> bool:
    """Check a plan's constraints, cost and certificate against an already validated p-median problem."""
    sites = np.array(siting.sites, np.int64)
    if len(np.unique(sites)) != question.p or not np.isin(sites, question.sites).all():
        return False
    if not np.isin(question.sites[question.fixed], sites).all():
        return False

    # The problem has a column only for each allowed site. If those are the sites 0, 2 and 5, site 5 is column 2.
    columns = np.searchsorted(question.sites, np.sort(sites))
    assigned_columns = np.searchsorted(question.sites, siting.assign)
    if not np.isin(siting.assign, sites).all():
        return False

    assigned_cost = question.cost[np.arange(len(question.cost)), assigned_columns]  # already weighted
    if question.compute_total_cost(columns) != siting.value or int(assigned_cost.sum()) != siting.value:
        return False
    if siting.certificate is None:
        return False

    claimed_bound = siting.value if siting.proven else siting.lower_bound
    return compute_certified_lower_bound(question, siting.certificate, siting.value) >= claimed_bound
