"""Exact dual prices from the p-median's linear relaxation, restricted to the few pairs that can matter.

p-median relaxations are often integral. Then the best prices close the gap at the root, but steps towards them never
quite arrive. HiGHS finds them at once; what they prove is recomputed in whole numbers, whoever found them.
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

    If the relaxation is too large to solve, return the given prices and None.
    """
    # Nobody pays much more than the price for being served; who needs dearer sites after all gets them next round.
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
        missing_pairs = (problem.cost * scale < price[:, None]) & ~pairs
        if not missing_pairs.any():
            break

        pairs |= missing_pairs

    return price, chosen


def _solve_lp_relaxation(
    problem: MedianProblem, status: SiteStatus, pairs: NDArray[np.bool_], scale: int
) -> tuple[Ints, NDArray[np.float64]] | None:
    """Solve the linear relaxation and return the demand prices (n,) and the site openings (m,).

    A demand that has no site among the candidate pairs pays its highest cost.
    """
    n, m = problem.cost.shape  # demands, sites
    unit = float(max(problem.cost.max(), 1))  # the solver gets costs between 0 and 1
    demand, site = np.nonzero(pairs)
    pair_count = len(demand)
    ones = np.ones(pair_count)
    pair_indexes = np.arange(pair_count)
    pairs_of_demand = scipy.sparse.coo_array((ones, (demand, pair_indexes)), shape=(n, pair_count))
    minus_site_of_pair = scipy.sparse.coo_array((-ones, (pair_indexes, site)), shape=(pair_count, m))

    # The variables are the pairs, then the site openings, then one fallback for each demand.
    objective = np.concatenate([problem.cost[demand, site], np.zeros(m), problem.cost.max(axis=1)]) / unit
    # A pair less its site's opening is at most 0, so a site serves only as far as it is open.
    only_open_sites = scipy.sparse.block_array(
        [[scipy.sparse.eye_array(pair_count), minus_site_of_pair, scipy.sparse.coo_array((pair_count, n))]]
    )
    all_served_by_p_sites = scipy.sparse.block_array(
        [
            [pairs_of_demand, None, scipy.sparse.eye_array(n)],  # a demand's pairs and its fallback add up to 1
            [None, scipy.sparse.coo_array(np.ones((1, m))), None],  # the openings add up to p
        ]
    )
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

    demand_duals = solution.eqlin.marginals[:n]  # the last equation is that of the p sites
    price: Ints = np.rint(demand_duals * unit * scale).astype(np.int64)
    site_openings = solution.x[pair_count : pair_count + m]
    return np.maximum(price, 0), site_openings
