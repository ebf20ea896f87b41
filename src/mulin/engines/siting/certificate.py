"""Certificates of optimality for siting: Lagrangian prices, in a branch-and-bound tree where they leave a gap.

Checking needs no solver: recompute what every site earns at the prices, add up, compare.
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
        The question, and the proof.
    upper
        Cost of a known choice. A case is closed as soon as nothing in it is cheaper than that.

    Notes
    -----
    In every case the sites whose other state would cost at least `upper` are fixed first; their number makes the rest
    small. A malformed certificate proves nothing: the answer is then 0.

    """
    column_of_site = {int(site): column for column, site in enumerate(problem.sites)}
    root_status = np.where(problem.fixed, IN, FREE).astype(np.int8)
    cost = problem.cost
    proven_bound = upper

    # The cases still to be checked, the next one last. Each is its parent's status of all sites, the column on which
    # the parent split, and whether that column is now IN or OUT. The root changes no column, which FREE stands for.
    pending_cases: list[tuple[SiteStatus, int, int]] = [(root_status, 0, FREE)]
    for case in range(certificate.cases):
        if not pending_cases:
            return 0

        parent_status, split_column, split_state = pending_cases.pop()
        status = parent_status.copy()
        if split_state != FREE:
            if status[split_column] != FREE:
                return 0
            status[split_column] = split_state

        bound, status = compute_branch_node_bound(
            cost, certificate.price[case], status, scale=certificate.scale, p=problem.p, upper=upper
        )
        if case == 0:
            # Columns that are out at the root are out in every case, so they are dropped and the rest renumbered.
            kept_columns = np.flatnonzero(status != OUT)
            cost = cost[:, kept_columns]
            status = status[kept_columns]
            column_of_site = {int(site): column for column, site in enumerate(problem.sites[kept_columns])}

        next_split_site = int(certificate.branch[case])
        is_leaf = next_split_site < 0
        if is_leaf:
            proven_bound = min(proven_bound, bound)
            continue
        if next_split_site not in column_of_site:
            return 0

        pending_cases.append((status, column_of_site[next_split_site], OUT))
        pending_cases.append((status, column_of_site[next_split_site], IN))

    if pending_cases:  # some cases were never looked at
        return 0
    return proven_bound


def compute_branch_node_bound(
    cost: Ints, price: Ints, status: SiteStatus, *, scale: int, p: int, upper: int, earn: Ints | None = None
) -> tuple[int, SiteStatus]:
    """Return a branch-and-bound node's lower bound (at most `upper`) and which sites are then forced in or out.

    `earn` is what every site earns at the prices, where that is known already.
    """
    price = price.astype(np.int64)
    if _is_site_selection_forced(status, p):
        return min(upper, compute_forced_selection_cost(cost, status, p)), status

    if earn is None:
        earn = compute_lagrangian_site_gains(cost, price, scale)
    bound = compute_lagrangian_bound(price, earn, status, p)
    # Costs are integers, so any bound above `upper - 1` rules out a cheaper choice.
    target = (upper - 1) * scale + 1
    if bound >= target:
        return upper, status

    status = fix_sites_by_reduced_cost(bound, earn, status, p, target)
    # What was fixed away costs at least `upper`; if nothing is left to choose, only one choice remains to be looked at.
    if _is_site_selection_forced(status, p):
        return min(upper, compute_forced_selection_cost(cost, status, p)), status

    unscaled_bound = -(-bound // scale)  # rounded up
    return min(upper, unscaled_bound), status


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
