"""Capacitated facility location: which sites to open and where people go when the nearest site is full.

The plan comes from HiGHS, the solver behind `scipy.optimize`. It comes with a price for each address (a Lagrange
multiplier), from which `compute_lower_bound` derives, without a solver, a cost that no plan can beat.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

import numpy as np
import scipy
from numpy.typing import ArrayLike, NDArray

from mulin.engines.siting.errors import BadCosts, Impossible, TooLittleRoom
from mulin.engines.siting.median import MAX_ALTERNATIVES, Alternative
from mulin.engines.siting.problem import MAX_TOTAL_COST, get_allowed_and_fixed_sites, validate_cost_table

Ints = NDArray[np.int64]
SCALE = 1024  # prices are whole numbers in units of 1 / SCALE
_MAX_SCALED_TOTAL_COST = MAX_TOTAL_COST * 64.0  # 2**58, so that sums of scaled costs stay well within int64


@dataclass(frozen=True)
class Sharing:
    """A capacitated siting plan: the opened sites and how many people go to each.

    Parameters
    ----------
    sites
        Opened sites.
    flow
        (n, m) people of demand i who go to site j.
    value
        Walking of all people, and what opening costs.
    lower_bound
        What the prices prove: no plan costs less. `verify_capacitated` recomputes it.
    solver_bound
        HiGHS's bound, unproven here.
    proven
        Whether the prices prove the plan best. If not, and `solver_bound` equals `value`, HiGHS says that it is.
    price
        (n,) prices of a served person, in units of 1 / 1024.
    alternatives
        Other plans within the margin, one exchange away, cheapest first.

    """

    sites: tuple[int, ...]
    flow: Ints
    value: int
    lower_bound: int
    solver_bound: int
    proven: bool
    price: Ints
    alternatives: tuple[Alternative, ...] = ()


def capacitated(
    cost: ArrayLike,
    demand: ArrayLike,
    capacity: ArrayLike,
    *,
    p: int | None = None,
    opening: ArrayLike | None = None,
    fixed: Iterable[int] = (),
    forbidden: Iterable[int] = (),
    within_permille: int = 20,
    time_s: float = 60.0,
) -> Sharing:
    """Open sites and assign people to them within each site's capacity; one address's people may be split.

    Parameters
    ----------
    cost
        (n, m) whole cost per person.
    demand, capacity
        (n,) people, (m,) places.
    p
        How many sites to open. With None, any number may be opened, whichever makes the total cost least.
    opening
        (m,) whole cost of opening a site; None = 0.
    fixed, forbidden
        Sites that must, and that must not be opened.
    within_permille
        An alternative is a plan with one site exchanged. It is listed if it costs at most this many thousandths more.
    time_s
        Longest time for HiGHS.

    Raises
    ------
    TooLittleRoom
        The largest sites that may be opened hold fewer people than there are.
    BadCosts
        A table is empty, negative, not whole, too large, or of the wrong size.
    Impossible
        No choice of sites meets `p`, `fixed` and `forbidden`, or none was found in time.

    Examples
    --------
    >>> plan = capacitated([[0, 5], [1, 9]], [10, 10], [12, 30], p=2)
    >>> plan.flow.tolist(), plan.value
    ([[2, 8], [10, 0]], 50)

    """
    problem = _CapacitatedProblem(cost, demand, capacity, p=p, opening=opening, fixed=fixed, forbidden=forbidden)
    chosen, solver_bound = problem.solve_for_sites(time_s)
    flow = problem.assign_people(chosen)
    value = problem.compute_plan_cost(flow, chosen)

    price = problem.compute_dual_prices()
    lower_bound = min(value, problem.compute_lower_bound(price))
    max_alternative_cost = value + value * within_permille // 1000
    return Sharing(
        sites=tuple(chosen.tolist()),
        flow=flow,
        value=value,
        lower_bound=lower_bound,
        solver_bound=min(value, solver_bound),
        proven=lower_bound == value,
        price=price,
        alternatives=problem.list_alternative_plans(chosen, max_alternative_cost),
    )


def verify_capacitated(
    cost: ArrayLike,
    demand: ArrayLike,
    capacity: ArrayLike,
    plan: Sharing,
    *,
    p: int | None = None,
    opening: ArrayLike | None = None,
    fixed: Iterable[int] = (),
    forbidden: Iterable[int] = (),
) -> bool:
    """Check a capacitated plan without a solver: everyone placed, no site overfull, its cost and its bound."""
    problem = _CapacitatedProblem(cost, demand, capacity, p=p, opening=opening, fixed=fixed, forbidden=forbidden)
    chosen = np.array(plan.sites, np.int64)
    if not (problem.allows_sites(chosen) and problem.allows_flow(plan.flow, chosen)):
        return False
    if problem.compute_plan_cost(plan.flow, chosen) != plan.value:
        return False

    proven_bound = min(plan.value, problem.compute_lower_bound(plan.price))
    is_at_bound = plan.lower_bound == plan.value
    return proven_bound >= plan.lower_bound and plan.proven == is_at_bound


def _validate_vector(values: ArrayLike, label: str) -> Ints:
    """Check a list of whole numbers as a cost table of one row, and return that row."""
    row: Ints = validate_cost_table(np.atleast_2d(values), label)[0]
    return row


class _CapacitatedProblem:
    """A validated capacitated facility location problem.

    There are n addresses and m sites. The solvers' variables are the n * m flows of people from an address to a site,
    address by address, and then m flags for whether a site is open.
    """

    def __init__(
        self,
        cost: ArrayLike,
        demand: ArrayLike,
        capacity: ArrayLike,
        *,
        p: int | None,
        opening: ArrayLike | None,
        fixed: Iterable[int],
        forbidden: Iterable[int],
    ) -> None:
        self.cost = validate_cost_table(cost)
        n, m = self.cost.shape
        self.demand = _validate_vector(demand, "人数")
        self.capacity = _validate_vector(capacity, "容量")
        if opening is None:
            self.opening = np.zeros(m, np.int64)
        else:
            self.opening = _validate_vector(opening, "开办成本")

        if len(self.demand) != n or len(self.capacity) != m or len(self.opening) != m:
            raise BadCosts(
                f"成本表为 {n} 行 {m} 列，人数有 {len(self.demand)} 个，容量有 {len(self.capacity)} 个，数量不一致"
            )

        if float(self.cost.max()) * float(self.demand.sum()) * SCALE > _MAX_SCALED_TOTAL_COST:
            raise BadCosts("成本与人数的乘积过大，无法精确计算；请改用更大的单位")

        self.p = p
        if p is None:
            self.allowed_sites, self.required_sites = _get_allowed_and_required_sites(m, fixed, forbidden)
        else:
            self.allowed_sites, self.required_sites = get_allowed_and_fixed_sites(m, p, fixed, forbidden)

        room = self._compute_largest_total_capacity()
        if room < self.demand.sum():
            raise TooLittleRoom(f"需服务 {self.demand.sum()} 人，可开放的地点最多容纳 {room} 人")

    def _compute_largest_total_capacity(self) -> int:
        """Return how many people the required sites and the largest of the others can take."""
        required_capacity = self.capacity[self.required_sites].sum()
        optional_sites = np.setdiff1d(self.allowed_sites, self.required_sites)
        optional_capacities = np.sort(self.capacity[optional_sites])[::-1]  # largest first
        if self.p is not None:
            optional_capacities = optional_capacities[: self.p - len(self.required_sites)]
        return int(required_capacity + optional_capacities.sum())

    def allows_sites(self, chosen: Ints) -> bool:
        """Return whether these are as many sites as wanted, all allowed, and include the required ones."""
        if self.p is not None and len(chosen) != self.p:
            return False
        return bool(np.isin(chosen, self.allowed_sites).all() and np.isin(self.required_sites, chosen).all())

    def allows_flow(self, flow: Ints, chosen: Ints) -> bool:
        """Return whether everybody goes to an open site, and no site is overfull."""
        closed_sites = np.setdiff1d(np.arange(len(self.capacity)), chosen)
        if not (flow >= 0).all() or flow[:, closed_sites].any():
            return False
        if not (flow.sum(axis=1) == self.demand).all():
            return False
        return bool((flow.sum(axis=0) <= self.capacity).all())

    def compute_plan_cost(self, flow: Ints, chosen: Ints) -> int:
        """Return what the people's walking and the opening of the sites cost together."""
        return int((flow * self.cost).sum() + self.opening[chosen].sum())

    def solve_for_sites(self, time_s: float) -> tuple[Ints, int]:
        """Solve the problem with HiGHS and return the sites to open and the solver's lower bound."""
        is_integer_variable = np.concatenate([np.zeros(self.cost.size), np.ones(len(self.capacity))])  # only the flags
        solution = scipy.optimize.milp(
            self._build_objective_coefficients(),
            constraints=self._build_constraints(),
            bounds=scipy.optimize.Bounds(self._build_variable_lower_bounds(), self._build_variable_upper_bounds()),
            integrality=is_integer_variable,
            options={"time_limit": time_s, "mip_rel_gap": 0.0},
        )
        if solution.x is None:
            raise Impossible("未能在限定时间内找到可行方案，请放宽条件或延长计算时间")

        # HiGHS computes in floating point: a bound a hair above a whole number is that number.
        tolerance = 1e-6 * max(1.0, abs(solution.mip_dual_bound))
        bound = int(np.ceil(solution.mip_dual_bound - tolerance))
        open_flags = solution.x[self.cost.size :]
        return np.flatnonzero(open_flags > 0.5), bound

    def assign_people(self, chosen: Ints) -> Ints:
        """Return the cheapest assignment of people to opened sites, shape (n, m); a transport LP, so integral."""
        n = len(self.demand)
        k = len(chosen)
        # The variables are the n * k flows. Each row of these matrices adds up the flows of one address, or one site.
        people_per_address = scipy.sparse.kron(scipy.sparse.eye_array(n), np.ones((1, k)), format="csr")
        people_per_site = scipy.sparse.kron(np.ones((1, n)), scipy.sparse.eye_array(k), format="csr")
        solution = scipy.optimize.linprog(
            self.cost[:, chosen].ravel().astype(float),
            A_eq=people_per_address,
            b_eq=self.demand,
            A_ub=people_per_site,
            b_ub=self.capacity[chosen],
            method="highs-ds",
        )
        if solution.x is None:
            raise Impossible("已开放地点的容量不足")

        flow = np.zeros(self.cost.shape, np.int64)
        flow[:, chosen] = np.rint(solution.x.reshape(n, k)).astype(np.int64)
        return flow

    def list_alternative_plans(self, chosen: Ints, max_cost: int) -> tuple[Alternative, ...]:
        """Return the plans that differ by one site and cost at most `max_cost`, cheapest first."""
        candidates = []
        for removed_site in np.setdiff1d(chosen, self.required_sites):
            for site in np.setdiff1d(self.allowed_sites, chosen):
                kept_sites = chosen[chosen != removed_site]
                sites = np.sort(np.append(kept_sites, site))
                # A plan costs at least what it would if everybody could go to the nearest site, so skip dear ones.
                nearest_cost = self.cost[:, sites].min(axis=1)
                lower_bound = int((self.demand * nearest_cost).sum() + self.opening[sites].sum())
                if lower_bound <= max_cost and self.capacity[sites].sum() >= self.demand.sum():
                    candidates.append((lower_bound, tuple(sites.tolist())))

        plans = []
        for _lower_bound, candidate_sites in sorted(candidates)[:MAX_ALTERNATIVES]:
            sites = np.array(candidate_sites)
            value = self.compute_plan_cost(self.assign_people(sites), sites)
            if value <= max_cost:
                plans.append(Alternative(candidate_sites, value))

        return tuple(sorted(plans, key=lambda plan: (plan.value, plan.sites)))

    def compute_dual_prices(self) -> Ints:
        """Return the scaled dual prices, shape (n,): the cost of one more person in the LP relaxation."""
        constraint = self._build_constraints()
        n = len(self.demand)
        rows = scipy.sparse.csr_array(constraint.A)
        is_equality = constraint.lb == constraint.ub
        solution = scipy.optimize.linprog(
            self._build_objective_coefficients(),
            A_eq=rows[np.flatnonzero(is_equality)],
            b_eq=constraint.ub[is_equality],
            A_ub=rows[np.flatnonzero(~is_equality)],
            b_ub=constraint.ub[~is_equality],
            bounds=np.stack([self._build_variable_lower_bounds(), self._build_variable_upper_bounds()], axis=1),
            method="highs",
        )
        if solution.x is None:
            return np.zeros(n, np.int64)

        demand_marginals = solution.eqlin.marginals[:n]  # the first n equalities are the addresses' rows
        price: Ints = np.rint(demand_marginals * SCALE).astype(np.int64)
        return price

    def _compute_best_site_gain(self, site: int, walk_minus_price: Ints) -> int:
        """Return a site's lowest possible sum of flow * (walk - price), given `walk - price` for each address.

        The site takes only people whose `walk - price` is negative, the most negative first, until it is full. For
        example, a site with 12 places and two addresses of 10 people, at -5 and -2, gives 10 * -5 + 2 * -2 = -54.
        """
        lowest_first = np.argsort(walk_minus_price, kind="stable")
        filled_so_far = np.minimum(np.cumsum(self.demand[lowest_first]), self.capacity[site])  # [10, 12]
        admitted = np.diff(filled_so_far, prepend=0)  # [10, 2]
        gain_per_head = np.minimum(walk_minus_price[lowest_first], 0)
        return int((gain_per_head * admitted).sum())

    def compute_lower_bound(self, price: Ints) -> int:
        """Return the lower bound on the cost that the prices prove, by Lagrangian relaxation.

        Every real plan serves each person once. Its cost is therefore unchanged if each person's price is added once,
        and subtracted again wherever that person is served:

            cost = sum of demand * price + sum over the open sites of (opening + sum of flow * (walk - price))

        Now drop the rule that everybody is served exactly once, so that each site can minimise its own term. No real
        plan has lower terms, so opening the sites with the lowest ones gives a lower bound.
        """
        walk_minus_price = self.cost * SCALE - np.asarray(price, np.int64)[:, None]  # (n, m)
        site_terms = self.opening * SCALE
        for site in range(len(self.capacity)):
            site_terms[site] += self._compute_best_site_gain(site, walk_minus_price[:, site])

        optional_sites = np.setdiff1d(self.allowed_sites, self.required_sites)
        optional_terms = np.sort(site_terms[optional_sites])
        if self.p is None:
            opened_terms = optional_terms[optional_terms < 0]
        else:
            opened_terms = optional_terms[: self.p - len(self.required_sites)]

        total = int((self.demand * price).sum()) + int(site_terms[self.required_sites].sum()) + int(opened_terms.sum())
        return -(-total // SCALE)  # rounded up

    def _build_objective_coefficients(self) -> NDArray[np.float64]:
        return np.concatenate([self.cost.ravel(), self.opening]).astype(float)

    def _build_variable_lower_bounds(self) -> NDArray[np.float64]:
        lower_bounds = np.zeros(self.cost.size + len(self.capacity))
        lower_bounds[self.cost.size + self.required_sites] = 1  # the flags of the required sites
        return lower_bounds

    def _build_variable_upper_bounds(self) -> NDArray[np.float64]:
        max_flows = np.repeat(self.demand, len(self.capacity))  # all of an address's people may go to any one site
        max_flags = np.zeros(len(self.capacity))
        max_flags[self.allowed_sites] = 1
        return np.concatenate([max_flows, max_flags]).astype(float)

    def _build_constraints(self) -> scipy.optimize.LinearConstraint:
        """Build the constraints in blocks of rows; each block has a part for the flows and a part for the flags.

        For example, with addresses a and b and sites 0 and 1, the Kronecker products below are these matrices:

            flows_of_address    flows_to_site    minus_demands
            a0 a1 b0 b1         a0 a1 b0 b1      flag 0     flag 1
             1  1  0  0          1  0  1  0      -demand a  0
             0  0  1  1          0  1  0  1      0          -demand a
                                                 -demand b  0
                                                 0          -demand b
        """
        n, m = self.cost.shape
        sparse = scipy.sparse
        demand = self.demand.astype(float)

        # For each address: the sum of its flows = its demand.
        flows_of_address = sparse.kron(sparse.eye_array(n), np.ones((1, m)))  # (n, n * m)
        no_flags = sparse.csr_array((n, m))
        blocks = [sparse.hstack([flows_of_address, no_flags])]
        low = [demand]
        high = [demand]

        # For each site: the sum of its flows - its capacity * its flag <= 0.
        flows_to_site = sparse.kron(np.ones((1, n)), sparse.eye_array(m))  # (m, n * m)
        minus_capacities = sparse.csr_array(-np.diag(self.capacity.astype(float)))  # (m, m)
        blocks.append(sparse.hstack([flows_to_site, minus_capacities]))
        low.append(np.full(m, -np.inf))
        high.append(np.zeros(m))

        # For each flow: the flow - its address's demand * its site's flag <= 0, so nobody goes to a closed site.
        # The capacities imply this, but it is tighter when said flow by flow.
        minus_demands = sparse.kron(-demand[:, None], sparse.eye_array(m))  # (n * m, m)
        blocks.append(sparse.hstack([sparse.eye_array(n * m), minus_demands]))
        low.append(np.full(n * m, -np.inf))
        high.append(np.zeros(n * m))

        if self.p is not None:  # the sum of the flags = p
            no_flows = sparse.csr_array((1, n * m))
            all_flags = sparse.csr_array(np.ones((1, m)))
            blocks.append(sparse.hstack([no_flows, all_flags]))
            low.append(np.array([float(self.p)]))
            high.append(np.array([float(self.p)]))

        return scipy.optimize.LinearConstraint(
            sparse.csr_array(sparse.vstack(blocks)), np.concatenate(low), np.concatenate(high)
        )


def _get_allowed_and_required_sites(m: int, fixed: Iterable[int], forbidden: Iterable[int]) -> tuple[Ints, Ints]:
    """Return the allowed and the required sites when any number of sites may be opened."""
    forbidden_sites = list(forbidden)
    # `get_allowed_and_fixed_sites` also checks the number of sites to open. The largest possible number passes that.
    allowed_count = max(1, m - len(set(forbidden_sites)))
    return get_allowed_and_fixed_sites(m, p=allowed_count, fixed=fixed, forbidden=forbidden_sites)
