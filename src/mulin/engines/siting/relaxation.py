"""Exact dual prices from the p-median's linear relaxation, restricted to the few pairs that can matter.

The task is to choose p of m sites for n demands. A lower bound on its cost comes from giving each demand a "price": a
site earns from a demand the amount by which the price exceeds the cost there, and no plan costs less than the sum of
the prices less the p highest earnings. Prices are whole numbers, multiplied by `scale`.

The best prices are the dual values of the linear relaxation, in which sites may be partly open. They often raise the
bound to the cost of the best plan, which proves it optimal without any branching. Adjusting prices step by step never
quite reaches them, but the solver HiGHS finds them at once. The caller recomputes the bound in whole numbers.
"""

from __future__ import annotations

import numpy as np
import scipy
from numpy.typing import NDArray

from mulin.engines.siting.lagrange import IN, SiteStatus
from mulin.engines.siting.problem import MedianProblem

Ints = NDArray[np.int64]
MAX_PAIRS = 20_000  # of doors and sites: a second of HiGHS
ROUNDS = 4


def refine_dual_prices_by_lp(
    problem: MedianProblem, status: SiteStatus, price: Ints, scale: int
) -> tuple[Ints, Ints | None]:
    """Return better scaled dual prices (n,) from the linear relaxation, and the p sites that it favours.

    `status` says of each site whether it is already chosen (`IN`) or undecided; the caller has removed the sites that
    are ruled out. If the relaxation is too large to solve, return the given prices and None.
    """
    # A linear programme with every pair of demand and site would be too large. A site earns nothing from a demand whose
    # price is below the cost there, so such pairs are left out, with a margin of a quarter as prices will change.
    # For example, a demand with the price 80 keeps the sites that cost it up to 100.
    pairs = problem.cost * scale <= price[:, None] * 5 // 4  # (n, m): whether a demand may be served by a site
    chosen = None
    for _ in range(ROUNDS):
        if int(pairs.sum()) > MAX_PAIRS:
            break
        solution = _solve_lp_relaxation(problem, status, pairs, scale)
        if solution is None:
            break

        price, site_openings = solution
        most_open_first = np.argsort(-site_openings, kind="stable")
        chosen = np.sort(most_open_first[: problem.p])
        # If a new price exceeds the cost of a pair that was left out, that site earns something which the solver did
        # not see. Such pairs are added and the programme is solved again.
        missing_pairs = (problem.cost * scale < price[:, None]) & ~pairs
        if not missing_pairs.any():
            break

        pairs |= missing_pairs

    return price, chosen


def _solve_lp_relaxation(
    problem: MedianProblem, status: SiteStatus, pairs: NDArray[np.bool_], scale: int
) -> tuple[Ints, NDArray[np.float64]] | None:
    """Solve the linear relaxation and return the demand prices (n,) and the site openings (m,).

    The variables are how far each pair is used (x), how far each site is open (y), and for each demand a fallback (f)
    at its highest cost, so that a demand without any pair can still be served. The total cost is minimised subject to:

    - x - y <= 0 for each pair and its site,
    - sum of x + f = 1 for each demand,
    - sum of y = p.
    """
    n, m = problem.cost.shape  # demands, sites
    unit = max(float(problem.cost.max()), 1.0)  # the solver gets costs between 0 and 1
    demand, site = np.nonzero(pairs)
    pair_count = len(demand)
    ones = np.ones(pair_count)
    pair_indexes = np.arange(pair_count)

    # The columns are all x, then all y, then all f. Each matrix is put together from one block for each of the three.
    objective = np.concatenate([problem.cost[demand, site], np.zeros(m), problem.cost.max(axis=1)]) / unit

    # x - y <= 0, with a row for each pair, so that a site serves only as far as it is open.
    x_of_pair = scipy.sparse.eye_array(pair_count)
    minus_y_of_pair = scipy.sparse.coo_array((-ones, (pair_indexes, site)), shape=(pair_count, m))
    no_f = scipy.sparse.coo_array((pair_count, n))
    only_open_sites = scipy.sparse.block_array([[x_of_pair, minus_y_of_pair, no_f]])

    # sum of x + f = 1, with a row for each demand; then one row for sum of y = p. None is a block of zeros.
    all_x_of_demand = scipy.sparse.coo_array((ones, (demand, pair_indexes)), shape=(n, pair_count))
    f_of_demand = scipy.sparse.eye_array(n)
    all_y = scipy.sparse.coo_array(np.ones((1, m)))
    all_served_by_p_sites = scipy.sparse.block_array([[all_x_of_demand, None, f_of_demand], [None, all_y, None]])

    pair_bounds = [(0, None)] * pair_count
    opening_bounds = [(int(state == IN), 1) for state in status]  # a site that is already in stays fully open
    fallback_bounds = [(0, None)] * n

    solution = scipy.optimize.linprog(
        objective,
        A_ub=only_open_sites.tocsr(),
        b_ub=np.zeros(pair_count),
        A_eq=all_served_by_p_sites.tocsr(),
        b_eq=np.append(np.ones(n), problem.p),
        bounds=[*pair_bounds, *opening_bounds, *fallback_bounds],
        method="highs-ds",
    )
    if solution.x is None:
        return None

    # The marginal of a demand's equation is what serving that demand adds to the total cost, which is its price. The
    # solver's costs were divided by `unit`, so that is undone before scaling.
    demand_duals = solution.eqlin.marginals[:n]  # the last equation is that of the p sites
    price: Ints = np.rint(demand_duals * unit * scale).astype(np.int64)
    site_openings = solution.x[pair_count : pair_count + m]
    return np.maximum(price, 0), site_openings  # no cost is negative, so a negative price would only lower the bound
