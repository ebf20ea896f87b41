"""Certificates of optimality for siting: Lagrangian prices, in a branch-and-bound tree where they leave a gap.

The problem is to choose `p` sites so that serving each demand point from its cheapest chosen site costs least. A price
is a number for each demand point, a Lagrange multiplier. What a site "earns" is the sum of min(0, cost - price) over
the demand points, so it is never positive. Whatever the prices are, no choice costs less than their sum plus the `p`
lowest earnings. Checking a certificate therefore needs no solver, only this sum for each case of the tree.

A case is a `status` of every site: chosen (IN), ruled out (OUT) or undecided (FREE).
"""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

from mulin.engines.siting.lagrange import (
    FREE,
    IN,
    OUT,
    SiteStatus,
    compute_lagrangian_bound,
    compute_lagrangian_site_gains,
    fix_sites_by_reduced_cost,
)
from mulin.engines.siting.problem import MedianProblem

Ints = NDArray[np.int64]


@dataclass(frozen=True)
class Certificate:
    """A proof that no choice of sites costs less than the bound.

    Parameters
    ----------
    scale
        Prices are in units of 1 / scale of the cost.
    branch
        (K,) the cases in preorder: the site on which a case splits (first with it, then without it), -1 at a leaf.
        Sites are numbered as in the question.
    price
        (K, n) scaled prices of the demand in every case.

    """

    scale: int
    branch: Ints
    price: Ints

    @property
    def cases(self) -> int:
        """Return the number of branch-and-bound nodes in the optimality proof; 1 means no branching was needed."""
        return len(self.branch)


def compute_certified_lower_bound(problem: MedianProblem, certificate: Certificate, upper: int) -> int:
    """Return the lower bound that a certificate proves for any choice of sites, capped at `upper`.

    Parameters
    ----------
    problem, certificate
        The costs and sites, and the proof.
    upper
        Cost of a known choice. A case is closed as soon as nothing in it is cheaper than that.

    Notes
    -----
    The tree is replayed as the search built it. For example, a `branch` of [7, -1, 3, -1, -1] splits on site 7; the
    case with site 7 is a leaf, and the case without it splits on site 3 into two leaves. The lowest bound of any leaf
    holds for every choice. A malformed certificate proves nothing: the answer is then 0.

    """
    if not certificate.cases:
        return 0

    initial_status = np.where(problem.fixed, IN, FREE).astype(np.int8)
    root_bound, root_status = compute_branch_node_bound(
        problem.cost, certificate.price[0], initial_status, scale=certificate.scale, p=problem.p, upper=upper
    )

    # Sites that are OUT at the root are OUT in every case, so their columns are dropped. From here on a status has one
    # entry for each column of `kept_cost`, whereas the certificate names a site by its number.
    kept_columns = np.flatnonzero(root_status != OUT)
    kept_cost = problem.cost[:, kept_columns]
    column_of_site = {int(site): column for column, site in enumerate(problem.sites[kept_columns])}

    proven_bound = upper
    pending_statuses = [root_status[kept_columns]]  # of the cases still to be checked, the next one last
    for case in range(certificate.cases):
        if not pending_statuses:
            return 0

        status = pending_statuses.pop()
        if case == 0:  # the root, which was computed above
            bound = root_bound
        else:
            bound, status = compute_branch_node_bound(
                kept_cost, certificate.price[case], status, scale=certificate.scale, p=problem.p, upper=upper
            )

        split_site = int(certificate.branch[case])
        is_leaf = split_site < 0
        if is_leaf:
            proven_bound = min(proven_bound, bound)
            continue

        split_column = column_of_site.get(split_site)
        if split_column is None or status[split_column] != FREE:
            return 0
        # The certificate lists the case with the site first, so that one must be on top of the stack.
        pending_statuses.append(_decide_site(status, split_column, OUT))
        pending_statuses.append(_decide_site(status, split_column, IN))

    if pending_statuses:  # some cases were never looked at
        return 0
    return proven_bound


def _decide_site(status: SiteStatus, column: int, decision: int) -> SiteStatus:
    """Return a copy of a case's status in which one more site is IN or OUT."""
    decided_status = status.copy()
    decided_status[column] = decision
    return decided_status


def compute_branch_node_bound(
    cost: Ints, price: Ints, status: SiteStatus, *, scale: int, p: int, upper: int, earn: Ints | None = None
) -> tuple[int, SiteStatus]:
    """Return a branch-and-bound node's lower bound (at most `upper`) and which sites are then forced in or out.

    `price` and `earn` are multiplied by `scale`, so that they are whole numbers; `cost`, `upper` and the returned bound
    are not. `earn` is computed from the prices unless it is passed in.
    """
    price = price.astype(np.int64)
    if _is_site_selection_forced(status, p):
        return min(upper, compute_forced_selection_cost(cost, status, p)), status

    if earn is None:
        earn = compute_lagrangian_site_gains(cost, price, scale)  # a "gain" is what a site earns, so it is 0 or less
    scaled_bound = compute_lagrangian_bound(price, earn, status, p)

    # Costs are whole numbers, so any bound above `upper - 1` shows that nothing is cheaper than `upper`. For example,
    # with `upper` 50 and `scale` 10, the least such scaled bound is 491, which means 49.1.
    scaled_target = (upper - 1) * scale + 1
    if scaled_bound >= scaled_target:
        return upper, status

    # Only choices cheaper than `upper` matter. A FREE site becomes OUT if choosing it would lift the bound to the
    # target, and IN if leaving it out would.
    narrowed_status = fix_sites_by_reduced_cost(scaled_bound, earn, status, p, target=scaled_target)
    if _is_site_selection_forced(narrowed_status, p):
        return min(upper, compute_forced_selection_cost(cost, narrowed_status, p)), narrowed_status

    # The bound held for all choices of `status`, so it also holds for the fewer that `narrowed_status` leaves.
    unscaled_bound = -(-scaled_bound // scale)  # rounded up
    return min(upper, unscaled_bound), narrowed_status


def _is_site_selection_forced(status: SiteStatus, p: int) -> bool:
    chosen_count = int((status == IN).sum())
    free_count = int((status == FREE).sum())
    return chosen_count >= p or chosen_count + free_count <= p


def compute_forced_selection_cost(cost: Ints, status: SiteStatus, p: int) -> int:
    """Return the cost of the only remaining choice of sites, or the largest int64 if there is none."""
    chosen = np.flatnonzero(status == IN)
    if len(chosen) < p:  # then every free site is needed too
        chosen = np.flatnonzero(status != OUT)
    if len(chosen) != p:
        return int(np.iinfo(np.int64).max)
    return int(cost[:, chosen].min(axis=1).sum())
