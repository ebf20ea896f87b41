"""The exact solver of the helper-household pairing problem."""

from __future__ import annotations

import numpy as np

from mulin.engines.pairing.dual_prices import EdgeArrays, compute_dual_prices
from mulin.engines.pairing.matching import solve_matching
from mulin.engines.pairing.problem import RISK_CLASSES, Ints, Plan, Problem, discount_costs_of_current_pairs
from mulin.engines.pairing.residual import ResidualNetwork

FLOAT64_EXACT_LIMIT = 2**53


def _solve_by_augmenting_paths(problem: Problem, cost: Ints) -> tuple[Ints, Ints, Ints]:
    """Assign helpers one at a time by shortest augmenting paths, the highest-risk households first."""
    # To begin with, a helper costs her first load, and a household the least of its penalty and its edges.
    helper_price = np.full(len(problem.helpers), problem.load_cost[0], np.int64)
    household_price = problem.risk * problem.unmet
    edge_prices = cost + helper_price[problem.cols]
    np.minimum.at(household_price, problem.rows, edge_prices)

    network = ResidualNetwork(problem, cost, household_price, helper_price)
    for household in np.argsort(-problem.risk, kind="stable").tolist():
        for _ in range(int(problem.demand[household])):
            network.assign_helper_to(household)

    edges = network.list_paired_edges()
    used = np.zeros(len(problem.rows), bool)
    used[edges] = True
    prices = compute_dual_prices(problem, EdgeArrays(problem.rows, problem.cols, cost, used))
    if prices is None:
        raise ArithmeticError("the paths are not shortest")

    proven_household_price, proven_helper_price = prices
    return edges, proven_household_price, proven_helper_price


def solve(problem: Problem, *, backend: str = "auto", stability: int = 0) -> Plan:
    """Return the pairs that cover households by risk first and then cost least, with dual prices as proof.

    Parameters
    ----------
    problem : Problem
        Candidates, costs, capacities and risks.
    backend : str
        `csgraph` (SciPy's sparse matching; one helper per household), `pure` (shortest augmenting paths in
        Python) or `auto`: the first where it can be used.
    stability : int
        Seconds by which a pair of today counts as nearer; the exact way to keep relationships.

    Returns
    -------
    Plan
        `verify` proves it without the solver.

    Raises
    ------
    ValueError
        An unknown backend, or `csgraph` where households want several helpers or costs are too large for float64.

    Notes
    -----
    Households of risk 4 are covered as often as possible, then those of risk 3, and so on; among all such plans
    the one with the fewest seconds (walk, skills, dialect, continuity, load) is found. Where households want
    several helpers, everybody's first one comes before anybody's second.

    Examples
    --------
    >>> from mulin.engines.pairing import Problem, verify
    >>> ints = lambda *values: np.array(values, np.int64)
    >>> two = Problem(["h1", "h2"], ["a", "b"], ints(0, 0, 1), ints(0, 1, 0), ints(60, 90, 70), ints(1, 1), ints(1, 4))
    >>> plan = solve(two)
    >>> plan.edges.tolist(), verify(two, plan).optimal
    ([1, 2], True)

    """
    if backend not in {"auto", "csgraph", "pure"}:
        raise ValueError(f"unknown backend {backend}")

    # SciPy's matching assigns exactly one column per row, so any other demand needs the Python solver.
    has_other_demand = problem.wanted is not None and bool((problem.demand != 1).any())
    cost = discount_costs_of_current_pairs(problem, stability)
    highest_penalty = 2 * RISK_CLASSES * problem.unmet  # the most that `Problem.unmet_cost` returns
    exceeds_float64 = highest_penalty * max(1, problem.units) >= FLOAT64_EXACT_LIMIT  # SciPy computes in float64
    is_beyond_csgraph = has_other_demand or exceeds_float64
    if backend == "csgraph" and is_beyond_csgraph:
        raise ValueError("csgraph pairs each household with one helper, and sums below 2**53 seconds")

    if backend == "pure" or is_beyond_csgraph or not problem.households:
        return Plan(*_solve_by_augmenting_paths(problem, cost), backend="pure", stability=stability)
    return Plan(*solve_matching(problem, cost), backend="csgraph", stability=stability)
