"""The p-centre problem: choosing sites so that the longest walk is as short as possible."""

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
        (n, m) whole seconds or metres.
    p, fixed, forbidden, within_permille, kernel
        As in `p_median`.
    max_nodes
        Cases the certificate may take; beyond, the bound is HiGHS's word (`solver_bound`) and there is no certificate.

    Raises
    ------
    BadCosts, Impossible
        As in `p_median`.

    Notes
    -----
    Bisection over the distinct costs; each step asks HiGHS for a cover with at most p sites. The certificate proves
    that within the next shorter radius some demand stays uncovered whatever p sites are chosen.

    Examples
    --------
    >>> plan = p_centre([[0, 5, 9], [5, 0, 4], [9, 4, 0]], 1)
    >>> plan.sites, plan.value, plan.proven
    ((1,), 5, True)

    """
    question = build_median_problem(cost, p, None, fixed, forbidden)
    radii = np.unique(question.cost)
    radii = radii[radii >= question.cost.min(axis=1).max()]
    chosen = _choose_sites_farthest_first(question)
    high = int(np.searchsorted(radii, question.cost[:, chosen].min(axis=1).max()))
    low = 0
    while low < high:
        middle = (low + high) // 2
        found = _find_covering_sites(question, int(radii[middle]))
        if found is None:
            low = middle + 1
        else:
            chosen = found
            high = int(np.searchsorted(radii, question.cost[:, chosen].min(axis=1).max()))
    value = int(question.cost[:, chosen].min(axis=1).max())
    certificate, nodes = _prove_covering_radius_minimal(
        question, value, max_nodes, kernel=kernel and load_siting_c_library() is not None
    )
    nearest = np.argmin(question.cost[:, chosen], axis=1)
    floor = int(question.cost.min(axis=1).max())
    return Siting(
        sites=tuple(question.sites[chosen].tolist()),
        assign=question.sites[chosen][nearest],
        value=value,
        lower_bound=value if certificate is not None or value == floor else floor,
        proven=certificate is not None or value == floor,
        certificate=certificate,
        nodes=nodes,
        alternatives=_list_alternative_p_centre_plans(question, chosen, value + value * within_permille // 1000),
        note="p-centre：最远的人走得最近",
        solver_bound=value,
    )


def _list_alternative_p_centre_plans(question: MedianProblem, chosen: Ints, longest: int) -> tuple[Alternative, ...]:
    """Return the plans that differ by one site and whose longest walk is at most `longest`."""
    found = []
    for place in np.flatnonzero(~question.fixed[chosen]):
        rest = np.delete(chosen, place)
        near = question.cost[:, rest].min(axis=1) if len(rest) else question.cost.max(axis=1)
        walk = np.minimum(question.cost, near[:, None]).max(axis=0)
        for column in np.setdiff1d(np.flatnonzero(walk <= longest), chosen):
            sites = np.sort(question.sites[np.append(rest, column)])
            found.append(Alternative(tuple(sites.tolist()), int(walk[column])))
    return tuple(sorted(found, key=lambda other: (other.value, other.sites))[:MAX_ALTERNATIVES])


def verify_centre(
    cost: ArrayLike, p: int, siting: Siting, *, fixed: Iterable[int] = (), forbidden: Iterable[int] = ()
) -> bool:
    """Check a p-centre plan without a solver: its longest walk, and that no plan has a shorter one."""
    question = build_median_problem(cost, p, None, fixed, forbidden)
    sites = np.array(siting.sites, np.int64)
    if len(np.unique(sites)) != p or not np.isin(sites, question.sites).all():
        return False
    if not np.isin(question.sites[question.fixed], sites).all():
        return False
    columns = np.searchsorted(question.sites, np.sort(sites))
    if int(question.cost[:, columns].min(axis=1).max()) != siting.value:
        return False
    # Somebody is that far from every site there is: nothing to prove.
    if siting.lower_bound <= int(question.cost.min(axis=1).max()):
        return True
    if siting.certificate is None:
        return False
    return (
        compute_certified_lower_bound(
            _build_radius_coverage_problem(question, siting.lower_bound), siting.certificate, 1
        )
        >= 1
    )


def _build_radius_coverage_problem(question: MedianProblem, value: int) -> MedianProblem:
    """Build a p-median problem counting demand points at least `value` away; cost 0 means a shorter radius."""
    return MedianProblem((question.cost >= value).astype(np.int64), question.sites, question.fixed, question.p)


def _prove_covering_radius_minimal(
    question: MedianProblem, value: int, max_nodes: int, *, kernel: bool
) -> tuple[Certificate | None, int]:
    if value == int(question.cost.min(axis=1).max()):
        return None, 0
    task = _build_radius_coverage_problem(question, value)
    root = compute_root_lagrange_multipliers(task, 1, 1024, kernel=kernel)
    proof = run_branch_and_bound(task, root, 1024, max_nodes if kernel else 100, None, kernel=kernel)
    return (proof.certificate if proof.lower >= 1 else None), proof.nodes


def _choose_sites_farthest_first(question: MedianProblem) -> Ints:
    """Choose the required sites, then repeatedly add the best site for the farthest demand point."""
    chosen = np.flatnonzero(question.fixed).tolist()
    near = question.cost[:, chosen].min(axis=1) if chosen else question.cost.max(axis=1) + 1
    while len(chosen) < question.p:
        far = int(np.argmax(near))
        cost = question.cost[far].astype(np.float64)
        cost[chosen] = np.inf
        chosen.append(int(np.argmin(cost)))
        near = np.minimum(near, question.cost[:, chosen[-1]])
    return np.sort(np.array(chosen, np.int64))


def _find_covering_sites(question: MedianProblem, radius: int) -> Ints | None:
    """Return p sites that cover every demand within the radius, or None if HiGHS finds no such choice."""
    within = question.cost <= radius
    # A demand whose sites include another one's is served with it.
    within = within[_drop_redundant_coverage_rows(within)]
    m = within.shape[1]
    answer = scipy.optimize.milp(
        np.ones(m),
        constraints=scipy.optimize.LinearConstraint(scipy.sparse.csr_array(within.astype(np.float64)), 1, np.inf),
        bounds=scipy.optimize.Bounds(question.fixed.astype(float), 1),
        integrality=np.ones(m),
    )
    if answer.x is None or round(answer.fun) > question.p:
        return None
    chosen = np.flatnonzero(answer.x > 0.5)
    spare = np.setdiff1d(np.arange(m), chosen)[: question.p - len(chosen)]
    return np.sort(np.concatenate([chosen, spare]))


def _drop_redundant_coverage_rows(within: NDArray[np.bool_]) -> Ints:
    """Return the coverage rows that are not a superset of another row, keeping the first of equal rows."""
    _, first = np.unique(within, axis=0, return_index=True)
    rows = within[np.sort(first)].astype(np.float32)
    size = rows.sum(axis=1)
    inside = rows @ rows.T >= size[None, :]
    np.fill_diagonal(inside, val=False)
    needed: Ints = np.sort(first)[~inside.any(axis=1)]
    return needed
