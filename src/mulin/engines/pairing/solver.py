"""The exact solver of the helper-household pairing problem.

An edge is a possible pair: edge `e` joins household `problem.rows[e]` to helper `problem.cols[e]`. A helper's first,
second ... household adds `problem.load_cost[0]`, `[1]` ... to the cost. Household `k` wants `problem.demand[k]`
helpers (one, if `problem.wanted` is None), and `problem.units` is the sum of these. A missing helper costs a penalty:
the household's risk times `problem.unmet`, which is larger than all other costs together. If some household wants
several helpers, `RISK_CLASSES` is added to the risk of one that is left with none at all.

A dual price is what it would cost to find a household one more helper, or to give a helper one more household.
The prices guide the search, and afterwards let `verify` prove that no cheaper plan exists.
"""

from __future__ import annotations

import numpy as np

from mulin.engines.pairing.dual_prices import EdgeArrays, compute_dual_prices
from mulin.engines.pairing.matching import solve_matching
from mulin.engines.pairing.problem import RISK_CLASSES, Ints, Plan, Problem, discount_costs_of_current_pairs
from mulin.engines.pairing.residual import ResidualNetwork

FLOAT64_EXACT_LIMIT = 2**53


def _solve_by_augmenting_paths(problem: Problem, cost: Ints) -> tuple[Ints, Ints, Ints]:
    """Assign helpers one at a time by shortest augmenting paths, the highest-risk households first.

    Return the edges that are pairs, the households' dual prices and the helpers' dual prices.
    """
    # The search counts each step by how much more it costs than the price says, and cannot handle a negative amount.
    # So everybody starts at the price of their cheapest step. A helper's is to take a first household.
    helper_price = np.full(len(problem.helpers), problem.load_cost[0], np.int64)

    # A household's steps are to do without a helper and pay the penalty, or to take one and pay the edge plus that
    # helper's price. For example, edges of 60 and 90 to helpers priced 0 give 60.
    household_price = problem.risk * problem.unmet
    offer_by_edge = cost + helper_price[problem.cols]
    np.minimum.at(household_price, problem.rows, offer_by_edge)  # each household keeps the lowest of its offers

    # The network copies both price arrays, and `assign_helper_to` updates the copies.
    network = ResidualNetwork(problem, cost, household_price, helper_price)
    for household in np.argsort(-problem.risk, kind="stable").tolist():
        for _ in range(int(problem.demand[household])):
            network.assign_helper_to(household)

    # A search raises the prices only of those whom it reaches, and only as far as it needs to. So the network still
    # holds lower bounds, and the exact prices are computed afresh.
    edges = network.list_paired_edges()
    exact_household_price, exact_helper_price = _compute_exact_prices(problem, cost, edges)
    return edges, exact_household_price, exact_helper_price


def _compute_exact_prices(problem: Problem, cost: Ints, edges: Ints) -> tuple[Ints, Ints]:
    """Return the households' and helpers' dual prices for a finished plan; they exist only if it is the cheapest."""
    is_pair = np.zeros(len(problem.rows), bool)
    is_pair[edges] = True
    prices = compute_dual_prices(problem, EdgeArrays(problem.rows, problem.cols, cost, is_pair))
    if prices is None:
        raise ArithmeticError("the paths are not shortest")
    return prices


def _could_exceed_float64(problem: Problem) -> bool:
    """Return whether the penalties could add up to more than SciPy, which computes in float64, can hold exactly."""
    highest_risk = RISK_CLASSES  # risks are numbered from 1 to `RISK_CLASSES`
    # Being left with no helper at all must outweigh every risk, so it can add this much to a household's own.
    no_helper_surcharge = RISK_CLASSES
    highest_penalty = (highest_risk + no_helper_surcharge) * problem.unmet
    return highest_penalty * max(1, problem.units) >= FLOAT64_EXACT_LIMIT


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
        Costs are in seconds. This many are taken off the cost of each pair that exists today, so that the plan tends
        to keep it.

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
    >>> two = Problem(
    ...     helpers=["h1", "h2"],
    ...     households=["a", "b"],
    ...     rows=ints(0, 0, 1),  # edge 0 joins a to h1, edge 1 joins a to h2, and edge 2 joins b to h1
    ...     cols=ints(0, 1, 0),
    ...     cost=ints(60, 90, 70),
    ...     capacity=ints(1, 1),
    ...     risk=ints(1, 4),
    ... )
    >>> plan = solve(two)  # b can only have h1, so a gets h2
    >>> plan.edges.tolist(), verify(two, plan).optimal
    ([1, 2], True)

    """
    if backend not in {"auto", "csgraph", "pure"}:
        raise ValueError(f"unknown backend {backend}")

    # SciPy's matching assigns exactly one column per row, so any other demand needs the Python solver.
    has_other_demand = problem.wanted is not None and bool((problem.demand != 1).any())
    cost = discount_costs_of_current_pairs(problem, stability)
    exceeds_float64 = _could_exceed_float64(problem)
    is_beyond_csgraph = has_other_demand or exceeds_float64
    if backend == "csgraph" and is_beyond_csgraph:
        raise ValueError("csgraph pairs each household with one helper, and sums below 2**53 seconds")

    if backend == "pure" or is_beyond_csgraph or not problem.households:
        return Plan(*_solve_by_augmenting_paths(problem, cost), backend="pure", stability=stability)
    return Plan(*solve_matching(problem, cost), backend="csgraph", stability=stability)
