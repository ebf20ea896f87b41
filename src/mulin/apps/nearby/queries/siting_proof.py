"""The siting problem for the engine, its stored proof, and re-verifying that proof without a solver."""

from __future__ import annotations

import io
from collections.abc import Sequence
from dataclasses import dataclass, replace
from hashlib import sha256

import numpy as np
from numpy.typing import NDArray

from mulin import canon
from mulin.apps.nearby.rules.siting import FAR, STEPS, WITHIN
from mulin.core.places.walk_time import WALK_LIMIT_SECONDS
from mulin.engines import siting

Ints = NDArray[np.int64]
# The most cases in a proof for the shortest longest walk; beyond that, the plan has no checkable proof.
MAX_PROOF_CASES = 300


@dataclass(frozen=True)
class SiteSwap:
    """The swap of one chosen site for another candidate, with the resulting objective and total walk."""

    value: int
    total_seconds: int  # the seconds walked by all residents together
    removed_site: int  # the column of the site that is given up
    added_site: int  # the column of the site that replaces it
    kept_sites: tuple[int, ...]  # the columns of the sites that stay


@dataclass(frozen=True)
class SitingProblem:
    """A facility siting problem: walking seconds from each door to each site, residents, required sites.

    The seconds are capped by the walk to the existing facilities. `aim` is the least total walk (`STEPS`), the most
    residents within ten minutes (`WITHIN`), or the shortest longest walk (`FAR`).
    """

    aim: str
    count: int  # how many sites to choose
    seconds: Ints  # (doors, candidate sites); a site is known by its column
    weight: Ints  # (doors,): residents
    must: tuple[int, ...] = ()  # the columns that must be chosen

    def compute_objective(self, seconds: Ints) -> Ints:
        """Compute the objective for each column of walking times; lower is better."""
        if self.aim == FAR:
            longest_walks: Ints = seconds.max(axis=0)
            return longest_walks

        costs = seconds > WALK_LIMIT_SECONDS if self.aim == WITHIN else seconds  # a resident beyond the limit counts 1
        weighted_costs: Ints = self.weight @ costs
        return weighted_costs

    def to_comparable_value(self, value: int) -> int:
        """Convert the solver's objective value to the figure shown: for ten-minute coverage, residents covered."""
        return int(self.weight.sum()) - value if self.aim == WITHIN else value

    def list_site_swaps(self, chosen: Sequence[int]) -> list[SiteSwap]:
        """Return every plan that differs from the chosen one in a single site, best first."""
        swaps = []
        for removed in chosen:
            if removed in self.must:
                continue

            remaining = tuple(column for column in chosen if column != removed)
            # `initial` serves when no site remains; no candidate's walk is longer.
            seconds_to_remaining = self.seconds[:, list(remaining)].min(axis=1, initial=int(self.seconds.max()))
            # (doors, candidates): each door's walk if that candidate joins the remaining sites
            seconds_per_candidate = np.minimum(seconds_to_remaining[:, None], self.seconds)
            values = self.compute_objective(seconds_per_candidate).tolist()
            total_walks = (self.weight @ seconds_per_candidate).tolist()
            swaps += [
                SiteSwap(
                    value=value, total_seconds=total_walk, removed_site=removed, added_site=column, kept_sites=remaining
                )
                for column, (value, total_walk) in enumerate(zip(values, total_walks, strict=True))
                if column not in chosen
            ]

        return sorted(swaps, key=lambda swap: (swap.value, swap.total_seconds, swap.added_site))

    def solve(self) -> siting.Siting:
        """Return the best plan; among equal ones, single swaps lead to the one with the least walking."""
        if self.aim == STEPS:
            return siting.p_median(self.seconds, self.count, weight=self.weight, fixed=self.must)

        if self.aim == WITHIN:
            plan = siting.max_cover(
                self.seconds, self.count, WALK_LIMIT_SECONDS, weight=self.weight, fixed=self.must
            ).siting
        else:
            plan = siting.p_centre(self.seconds, self.count, fixed=self.must, max_nodes=MAX_PROOF_CASES)

        while True:
            seconds_to_nearest = self.seconds[:, list(plan.sites)].min(axis=1)
            total_walk = int(self.weight @ seconds_to_nearest)
            swaps = self.list_site_swaps(plan.sites)
            if not swaps:
                return plan

            best_swap = swaps[0]
            if best_swap.value > plan.value or best_swap.total_seconds >= total_walk:
                return plan
            plan = self._replace_plan_sites(plan, sorted([*best_swap.kept_sites, best_swap.added_site]))

    def _replace_plan_sites(self, plan: siting.Siting, sites: list[int]) -> siting.Siting:
        """Return the plan with other sites, and each door assigned to its cheapest one."""
        costs_of_sites = self._build_cost_matrix()[:, sites]  # (doors, chosen sites)
        cheapest_positions = costs_of_sites.argmin(axis=1)  # positions in `sites`
        return replace(plan, sites=tuple(sites), assign=np.array(sites, np.int64)[cheapest_positions])

    def _build_cost_matrix(self) -> Ints:
        """Return the cost of each door at each site: the seconds, or for `WITHIN` 1 beyond the limit and else 0."""
        return (self.seconds > WALK_LIMIT_SECONDS).astype(np.int64) if self.aim == WITHIN else self.seconds

    def verify(self, plan: siting.Siting) -> bool:
        """Check without a solver that a plan is feasible, has its stated value and is optimal."""
        if self.aim == FAR:
            return siting.verify_centre(self.seconds, self.count, plan, fixed=self.must)
        return siting.verify(self._build_cost_matrix(), self.count, plan, weight=self.weight, fixed=self.must)


def pack_siting_proof(problem: SitingProblem, plan: siting.Siting) -> bytes:
    """Serialise a siting problem and its plan with everything needed to verify it again."""
    certificate = plan.certificate
    if certificate:
        scale = certificate.scale
        branch = certificate.branch
        price = certificate.price
    else:
        scale = 0  # tells `unpack_siting_proof` that there is no certificate
        branch = np.empty(0, np.int64)
        price = np.empty((0, 0), np.int64)

    buffer = io.BytesIO()
    np.savez_compressed(
        buffer,
        aim=np.frombuffer(problem.aim.encode(), np.uint8),
        figures=np.array([problem.count, plan.value, plan.lower_bound, plan.proven, scale], np.int64),
        seconds=problem.seconds.astype(np.int32),
        weight=problem.weight,
        must=np.array(problem.must, np.int64),
        sites=np.array(plan.sites, np.int64),
        assign=plan.assign,
        branch=branch,
        price=price,
    )
    return buffer.getvalue()


def unpack_siting_proof(data: bytes) -> tuple[SitingProblem, siting.Siting]:
    """Return the siting problem and the plan in a stored proof."""
    with np.load(io.BytesIO(data), allow_pickle=False) as arrays:
        count, value, bound, proven, scale = arrays["figures"].tolist()
        seconds = arrays["seconds"].astype(np.int64)
        aim = arrays["aim"].tobytes().decode()
        problem = SitingProblem(aim, count, seconds, arrays["weight"], tuple(arrays["must"].tolist()))

        certificate = siting.Certificate(scale, arrays["branch"], arrays["price"]) if scale else None
        plan = siting.Siting(
            sites=tuple(arrays["sites"].tolist()),
            assign=arrays["assign"],
            value=value,
            lower_bound=bound,
            proven=bool(proven),
            certificate=certificate,
            nodes=len(arrays["branch"]),
            alternatives=(),
        )

    return problem, plan


def compute_proof_check_code(data: bytes) -> str:
    """Compute a proof's printed check code, which changes whenever the proof does.

    >>> compute_proof_check_code(b"") == compute_proof_check_code(b"0")
    False
    """
    return canon.compute_check_code(sha256(data).hexdigest(), 16)


def is_siting_proof_valid(data: bytes, check_code: str) -> bool:
    """Return whether a stored proof has the register's check code and proves its plan optimal."""
    if compute_proof_check_code(data) != check_code:
        return False
    problem, plan = unpack_siting_proof(data)
    return problem.verify(plan)
