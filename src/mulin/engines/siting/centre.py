"""The p-centre problem: choosing sites so that the longest walk is as short as possible.

A `MedianProblem` has columns only for the sites that are not forbidden. The functions here choose columns, and
`problem.sites` maps each column back to the caller's site number.
"""

from __future__ import annotations

from collections.abc import Iterable

import numpy as np
import scipy
from numpy.typing import ArrayLike, NDArray

from mulin.engines.siting.branch_and_bound import run_branch_and_bound
from mulin.engines.siting.certificate import Certificate, compute_certified_lower_bound
from mulin.engines.siting.kernel import load_siting_c_library
from mulin.engines.siting.median import MAX_ALTERNATIVES, Alternative, Siting, compute_root_lagrange_multipliers
from mulin.engines.siting.problem import MedianProblem, build_median_problem

Ints = NDArray[np.int64]
_PRICE_SCALE = 1024  # the proof's Lagrange multipliers are whole numbers, in units of 1 / 1024 of a cost
_MAX_NODES_WITHOUT_KERNEL = 100


def _measure_longest_walk(problem: MedianProblem, columns: Ints) -> int:
    """Return the longest walk of any demand to the nearest of some sites."""
    return int(problem.cost[:, columns].min(axis=1).max())


def _compute_trivial_bound(problem: MedianProblem) -> int:
    """Return the longest walk if every site were open; no plan has a shorter one."""
    return int(problem.cost.min(axis=1).max())


def _bisect_for_shortest_radius(problem: MedianProblem, trivial_bound: int) -> Ints:
    """Return the sites whose longest walk is shortest, by bisection over the costs that occur in the table."""
    radii = np.unique(problem.cost)  # ascending
    radii = radii[radii >= trivial_bound]
    chosen = _choose_sites_farthest_first(problem)

    # Both are indexes into `radii`: none below `low` can be achieved, and `chosen` achieves the one at `high`.
    low = 0
    high = int(np.searchsorted(radii, _measure_longest_walk(problem, chosen)))
    while low < high:
        middle = (low + high) // 2
        covering_sites = _find_covering_sites(problem, int(radii[middle]))
        if covering_sites is None:
            low = middle + 1
        else:
            chosen = covering_sites
            high = int(np.searchsorted(radii, _measure_longest_walk(problem, chosen)))
    return chosen


def p_centre(
    cost: ArrayLike,
    p: int,
    *,
    fixed: Iterable[int] = (),
    forbidden: Iterable[int] = (),
    within_permille: int = 20,
    max_nodes: int = 2_000,
    kernel: bool = True,
) -> Siting:
    """Choose p sites that minimise the longest walk.

    Parameters
    ----------
    cost
        (n, m) whole seconds or metres from demand point i to site j.
    p
        How many sites to choose, fixed ones included.
    fixed, forbidden
        The sites that must be chosen, and those that must not.
    within_permille
        An alternative is a plan with one site exchanged. It is listed if its longest walk is at most this many
        thousandths longer.
    max_nodes
        How many branch-and-bound nodes the proof may take. If they do not suffice, the plan has no certificate, and
        only the solver vouches for it (`solver_bound`).
    kernel
        False uses NumPy instead of the compiled C library, and then allows the proof 100 nodes at most.

    Raises
    ------
    BadCosts
        The table is empty, negative, not whole or too large.
    Impossible
        No choice of sites meets `p`, `fixed` and `forbidden`.

    Notes
    -----
    Bisection over the distinct costs; each step asks HiGHS, SciPy's solver, for a cover with at most p sites. The
    certificate is a proof that `verify_centre` can check without a solver. It shows that within the next shorter
    radius some demand stays uncovered whatever p sites are chosen.

    Examples
    --------
    >>> plan = p_centre([[0, 5, 9], [5, 0, 4], [9, 4, 0]], 1)
    >>> plan.sites, plan.value, plan.proven
    ((1,), 5, True)

    """
    problem = build_median_problem(cost, p, weight=None, fixed=fixed, forbidden=forbidden)
    trivial_bound = _compute_trivial_bound(problem)
    chosen = _bisect_for_shortest_radius(problem, trivial_bound)

    value = _measure_longest_walk(problem, chosen)
    use_kernel = kernel and load_siting_c_library() is not None
    certificate, nodes = _prove_covering_radius_minimal(problem, value, max_nodes, kernel=use_kernel)

    nearest = np.argmin(problem.cost[:, chosen], axis=1)
    is_proven = certificate is not None or value == trivial_bound
    return Siting(
        sites=tuple(problem.sites[chosen].tolist()),
        assign=problem.sites[chosen][nearest],
        value=value,
        lower_bound=value if is_proven else trivial_bound,
        proven=is_proven,
        certificate=certificate,
        nodes=nodes,
        alternatives=_list_alternative_p_centre_plans(problem, chosen, value + value * within_permille // 1000),
        note="p-centre：最远的人走得最近",
        solver_bound=value,
    )


def _list_alternative_p_centre_plans(problem: MedianProblem, chosen: Ints, longest: int) -> tuple[Alternative, ...]:
    """Return the plans that differ by one site and whose longest walk is at most `longest`."""
    alternatives = []
    for position in np.flatnonzero(~problem.fixed[chosen]):  # in `chosen`, of a site that may be given up
        kept_columns = np.delete(chosen, position)
        # (n,) each demand's walk without that site; if no site is left, the farthest one stands in.
        walk_to_kept = problem.cost[:, kept_columns].min(axis=1) if len(kept_columns) else problem.cost.max(axis=1)
        # (n, m) each demand's walk if the site of that column is opened instead.
        walks_by_new_column = np.minimum(problem.cost, walk_to_kept[:, None])
        longest_by_new_column = walks_by_new_column.max(axis=0)  # (m,)

        acceptable_columns = np.flatnonzero(longest_by_new_column <= longest)
        for new_column in np.setdiff1d(acceptable_columns, chosen):
            site_numbers = np.sort(problem.sites[np.append(kept_columns, new_column)])
            alternatives.append(Alternative(tuple(site_numbers.tolist()), int(longest_by_new_column[new_column])))

    return tuple(sorted(alternatives, key=lambda plan: (plan.value, plan.sites))[:MAX_ALTERNATIVES])


def verify_centre(
    cost: ArrayLike, p: int, siting: Siting, *, fixed: Iterable[int] = (), forbidden: Iterable[int] = ()
) -> bool:
    """Check a p-centre plan without a solver: that its longest walk is `value`, and that none is below `lower_bound`.

    A plan that passes is thus optimal only if its `lower_bound` equals its `value`. An unproven plan claims only the
    trivial bound, and passes too.
    """
    problem = build_median_problem(cost, p, weight=None, fixed=fixed, forbidden=forbidden)
    sites = np.array(siting.sites, np.int64)
    if len(np.unique(sites)) != p or not np.isin(sites, problem.sites).all():
        return False
    if not np.isin(problem.sites[problem.fixed], sites).all():
        return False

    columns = np.searchsorted(problem.sites, np.sort(sites))
    if _measure_longest_walk(problem, columns) != siting.value:
        return False
    # Somebody is that far from every site there is, so such a bound needs no certificate.
    if siting.lower_bound <= _compute_trivial_bound(problem):
        return True
    if siting.certificate is None:
        return False

    # In this problem a plan's cost is the number of demands left uncovered; the proof must show at least one.
    coverage_problem = _build_radius_coverage_problem(problem, siting.lower_bound)
    return compute_certified_lower_bound(coverage_problem, siting.certificate, upper=1) >= 1


def _build_radius_coverage_problem(problem: MedianProblem, value: int) -> MedianProblem:
    """Build a p-median problem whose total cost is the number of demand points that must walk `value` or more.

    A walk costs 1 if it is at least `value`, and 0 if it is shorter. So a plan costs 0 exactly if its longest walk is
    shorter than `value`.
    """
    return MedianProblem((problem.cost >= value).astype(np.int64), problem.sites, problem.fixed, problem.p)


def _prove_covering_radius_minimal(
    problem: MedianProblem, value: int, max_nodes: int, *, kernel: bool
) -> tuple[Certificate | None, int]:
    """Return the proof that no plan has a longest walk below `value`, if one is found, and the nodes that it took.

    For example, the plan's longest walk is 300. The proof then shows that every choice of sites leaves at least one
    demand point with a walk of 300 or more.
    """
    if value == _compute_trivial_bound(problem):
        return None, 0

    # In this problem, a plan's cost is the number of demand points that must walk `value` or more.
    coverage_problem = _build_radius_coverage_problem(problem, value)
    # Branch and bound tries to beat the cost `upper`, here by finding a plan with no such point. If there is none, it
    # proves that 1 is a lower bound. `root` is the first bound, from which it starts.
    root = compute_root_lagrange_multipliers(coverage_problem, upper=1, scale=_PRICE_SCALE, kernel=kernel)
    node_limit = max_nodes if kernel else min(max_nodes, _MAX_NODES_WITHOUT_KERNEL)
    proof = run_branch_and_bound(coverage_problem, root, _PRICE_SCALE, node_limit, deadline=None, kernel=kernel)

    every_plan_has_long_walk = proof.lower >= 1
    certificate = proof.certificate if every_plan_has_long_walk else None
    return certificate, proof.nodes


def _choose_sites_farthest_first(problem: MedianProblem) -> Ints:
    """Choose the required sites, then repeatedly add the best site for the farthest demand point."""
    chosen = np.flatnonzero(problem.fixed).tolist()
    # (n,) each demand's walk so far; before any site is chosen, it is longer than the walk to any site.
    nearest_walk = problem.cost[:, chosen].min(axis=1) if chosen else problem.cost.max(axis=1) + 1
    while len(chosen) < problem.p:
        farthest_demand = int(np.argmax(nearest_walk))
        walk_to_site = problem.cost[farthest_demand].astype(np.float64)
        walk_to_site[chosen] = np.inf  # no site is chosen twice
        new_site = int(np.argmin(walk_to_site))
        chosen.append(new_site)
        nearest_walk = np.minimum(nearest_walk, problem.cost[:, new_site])

    return np.sort(np.array(chosen, np.int64))


def _find_covering_sites(problem: MedianProblem, radius: int) -> Ints | None:
    """Return p sites that cover every demand within the radius, or None if HiGHS finds no such choice."""
    covers = problem.cost <= radius  # (n, m) whether a site is near enough to a demand
    covers = covers[_drop_redundant_coverage_rows(covers)]
    site_count = covers.shape[1]

    # One variable of 0 or 1 for each site; open as few as possible.
    each_demand_covered = scipy.optimize.LinearConstraint(
        scipy.sparse.csr_array(covers.astype(np.float64)), lb=1, ub=np.inf
    )
    solution = scipy.optimize.milp(
        np.ones(site_count),
        constraints=each_demand_covered,
        bounds=scipy.optimize.Bounds(lb=problem.fixed.astype(float), ub=1),
        integrality=np.ones(site_count),
    )
    if solution.x is None or round(solution.fun) > problem.p:
        return None

    # If fewer than p sites suffice, any others make up the number.
    chosen = np.flatnonzero(solution.x > 0.5)
    unused_sites = np.setdiff1d(np.arange(site_count), chosen)
    spare_sites = unused_sites[: problem.p - len(chosen)]
    return np.sort(np.concatenate([chosen, spare_sites]))


def _drop_redundant_coverage_rows(covers: NDArray[np.bool_]) -> Ints:
    """Return the indexes of the demand points' rows that a cover has to check; of equal rows, the first.

    For example, A is covered by site 1, and B by sites 1 and 2. Whatever covers A covers B too, so B's row is left out.
    """
    _, first_indexes = np.unique(covers, axis=0, return_index=True)
    distinct_indexes = np.sort(first_indexes)
    rows = covers[distinct_indexes].astype(np.float32)

    # Row i contains row j if they share as many sites as j has.
    site_counts = rows.sum(axis=1)
    shared_site_counts = rows @ rows.T  # [i, j] for rows i and j
    contains_row = shared_site_counts >= site_counts[None, :]
    np.fill_diagonal(contains_row, val=False)
    needed_rows: Ints = distinct_indexes[~contains_row.any(axis=1)]
    return needed_rows
