"""Capacitated facility location: which sites to open and where people go when the nearest site is full."""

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
SCALE = 1024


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
        How many sites to open; None = as many as pay, given `opening`.
    opening
        (m,) whole cost of opening a site; None = 0.
    fixed, forbidden
        Sites that must, and that must not be opened.
    within_permille
        How much dearer an alternative may be.
    time_s
        Longest time for HiGHS.

    Raises
    ------
    TooLittleRoom
        The largest sites that may be opened hold fewer people than there are.
    BadCosts, Impossible
        As in `p_median`.

    Examples
    --------
    >>> plan = capacitated([[0, 5], [1, 9]], [10, 10], [12, 30], p=2)
    >>> plan.flow.tolist(), plan.value
    ([[2, 8], [10, 0]], 50)

    """
    problem = _CapacitatedProblem(cost, demand, capacity, p, opening, fixed, forbidden)
    chosen, solver_bound = problem.solve_for_sites(time_s)
    flow = problem.assign_people(chosen)
    value = int((flow * problem.cost).sum() + problem.opening[chosen].sum())

    price = problem.compute_dual_prices()
    lower_bound = min(value, problem.compute_lower_bound(price))
    alternatives = problem.list_alternative_plans(chosen, value + value * within_permille // 1000)
    return Sharing(
        tuple(chosen.tolist()),
        flow,
        value,
        lower_bound,
        min(value, solver_bound),
        lower_bound == value,
        price,
        alternatives,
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
    problem = _CapacitatedProblem(cost, demand, capacity, p, opening, fixed, forbidden)
    chosen = np.array(plan.sites, np.int64)
    closed_sites = np.setdiff1d(np.arange(len(problem.capacity)), chosen)
    return (
        (p is None or len(chosen) == p)
        and bool(np.isin(chosen, problem.may).all() and np.isin(problem.must, chosen).all())
        and bool((plan.flow >= 0).all() and not plan.flow[:, closed_sites].any())
        and bool((plan.flow.sum(axis=1) == problem.demand).all())
        and bool((plan.flow.sum(axis=0) <= problem.capacity).all())
        and int((plan.flow * problem.cost).sum() + problem.opening[chosen].sum()) == plan.value
        and min(plan.value, problem.compute_lower_bound(plan.price)) >= plan.lower_bound
        and plan.proven == (plan.lower_bound == plan.value)
    )


class _CapacitatedProblem:
    """A validated capacitated facility location problem."""

    def __init__(
        self,
        cost: ArrayLike,
        demand: ArrayLike,
        capacity: ArrayLike,
        p: int | None,
        opening: ArrayLike | None,
        *sets: Iterable[int],
    ) -> None:
        self.cost = validate_cost_table(cost)
        n, m = self.cost.shape
        self.demand = validate_cost_table(np.atleast_2d(demand), "人数")[0]
        self.capacity = validate_cost_table(np.atleast_2d(capacity), "容量")[0]
        if opening is None:
            self.opening = np.zeros(m, np.int64)
        else:
            self.opening = validate_cost_table(np.atleast_2d(opening), "开办成本")[0]

        if len(self.demand) != n or len(self.capacity) != m or len(self.opening) != m:
            raise BadCosts(
                f"成本表是 {n} 行 {m} 列，人数有 {len(self.demand)} 个，容量有 {len(self.capacity)} 个，对不上"
            )

        if float(self.cost.max()) * float(self.demand.sum()) * SCALE > MAX_TOTAL_COST * 64.0:
            raise BadCosts("成本乘人数太大，算不准；请换大一点的单位")

        self.p = p
        if p is None:
            self.may, self.must = _get_allowed_and_required_sites(m, *sets)
        else:
            self.may, self.must = get_allowed_and_fixed_sites(m, p, *sets)

        required_capacity = self.capacity[self.must].sum()
        optional_capacities = np.sort(self.capacity[np.setdiff1d(self.may, self.must)])[::-1]
        free_site_count = None if p is None else p - len(self.must)
        room = int(required_capacity + optional_capacities[:free_site_count].sum())
        if room < self.demand.sum():
            raise TooLittleRoom(f"要服务 {self.demand.sum()} 人，能开的地点最多只容得下 {room} 人")

    def solve_for_sites(self, time_s: float) -> tuple[Ints, int]:
        """Solve the problem with HiGHS and return the sites to open and the solver's lower bound."""
        solution = scipy.optimize.milp(
            self._build_objective_coefficients(),
            constraints=self._build_constraints(),
            bounds=scipy.optimize.Bounds(self._build_variable_lower_bounds(), self._build_variable_upper_bounds()),
            integrality=np.concatenate([np.zeros(self.cost.size), np.ones(len(self.capacity))]),
            options={"time_limit": time_s, "mip_rel_gap": 0.0},
        )
        if solution.x is None:
            raise Impossible("在规定的时间内没有找到可行的安排，请放宽条件或给更长的时间")

        # HiGHS computes in floating point: a bound a hair above a whole number is that number.
        bound = int(np.ceil(solution.mip_dual_bound - 1e-6 * max(1.0, abs(solution.mip_dual_bound))))
        return np.flatnonzero(solution.x[self.cost.size :] > 0.5), bound

    def assign_people(self, chosen: Ints) -> Ints:
        """Return the cheapest assignment of people to opened sites, shape (n, m); a transport LP, so integral."""
        n = len(self.demand)
        k = len(chosen)
        solution = scipy.optimize.linprog(
            self.cost[:, chosen].ravel().astype(float),
            A_eq=scipy.sparse.kron(np.eye(n), np.ones((1, k)), format="csr"),
            b_eq=self.demand,
            A_ub=scipy.sparse.kron(np.ones((1, n)), np.eye(k), format="csr"),
            b_ub=self.capacity[chosen],
            method="highs-ds",
        )
        if solution.x is None:
            raise Impossible("开放的地点装不下所有的人")

        flow = np.zeros(self.cost.shape, np.int64)
        flow[:, chosen] = np.rint(solution.x.reshape(n, k)).astype(np.int64)
        return flow

    def list_alternative_plans(self, chosen: Ints, most: int) -> tuple[Alternative, ...]:
        """Return the plans that differ by one site and cost at most `most`, cheapest first."""
        candidates = []
        for removed_site in np.setdiff1d(chosen, self.must):
            for site in np.setdiff1d(self.may, chosen):
                sites = np.sort(np.append(chosen[chosen != removed_site], site))
                # Without capacities it costs less: what is too dear even then is not looked at.
                lower_bound = int((self.demand * self.cost[:, sites].min(axis=1)).sum() + self.opening[sites].sum())
                if lower_bound <= most and self.capacity[sites].sum() >= self.demand.sum():
                    candidates.append((lower_bound, tuple(sites.tolist())))

        plans = []
        for _, candidate_sites in sorted(candidates)[:MAX_ALTERNATIVES]:
            sites = np.array(candidate_sites)
            value = int((self.assign_people(sites) * self.cost).sum() + self.opening[sites].sum())
            plans.append(Alternative(candidate_sites, value))

        return tuple(sorted((plan for plan in plans if plan.value <= most), key=lambda plan: (plan.value, plan.sites)))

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

        price: Ints = np.rint(solution.eqlin.marginals[:n] * SCALE).astype(np.int64)
        return price

    def compute_lower_bound(self, price: Ints) -> int:
        """Return the lower bound on the cost that the dual prices prove.

        A site that is open takes the people who gain most per head until it is full; p sites (or all that pay) are
        opened. Whole numbers throughout.
        """
        gain = self.cost * SCALE - np.asarray(price, np.int64)[:, None]
        worth = self.opening * SCALE
        for site in range(len(self.capacity)):
            order = np.argsort(gain[:, site], kind="stable")
            places = np.diff(np.minimum(np.cumsum(self.demand[order]), self.capacity[site]), prepend=0)
            worth[site] += int((np.minimum(gain[order, site], 0) * places).sum())

        optional_worth = np.sort(worth[np.setdiff1d(self.may, self.must)])
        optional_worth = (
            optional_worth[optional_worth < 0] if self.p is None else optional_worth[: self.p - len(self.must)]
        )
        total = int((self.demand * price).sum()) + int(worth[self.must].sum()) + int(optional_worth.sum())
        return -(-total // SCALE)

    def _build_objective_coefficients(self) -> NDArray[np.float64]:
        return np.concatenate([self.cost.ravel(), self.opening]).astype(float)

    def _build_variable_lower_bounds(self) -> NDArray[np.float64]:
        low = np.zeros(self.cost.size + len(self.capacity))
        low[self.cost.size + self.must] = 1
        return low

    def _build_variable_upper_bounds(self) -> NDArray[np.float64]:
        open_ = np.zeros(len(self.capacity))
        open_[self.may] = 1
        return np.concatenate([np.repeat(self.demand, len(self.capacity)), open_]).astype(float)

    def _build_constraints(self) -> scipy.optimize.LinearConstraint:
        (n, m) = self.cost.shape
        sparse = scipy.sparse
        demand_rows = sparse.hstack([sparse.kron(np.eye(n), np.ones((1, m))), sparse.csr_array((n, m))])
        capacity_rows = sparse.hstack(
            [sparse.kron(np.ones((1, n)), np.eye(m)), sparse.csr_array(-np.diag(self.capacity.astype(float)))]
        )
        # Nobody goes to a site that is not open: implied by the capacities, but tighter person by person.
        open_site_rows = sparse.hstack(
            [sparse.eye_array(n * m), sparse.kron(-self.demand[:, None].astype(float), np.eye(m))]
        )

        blocks = [demand_rows, capacity_rows, open_site_rows]
        low = [self.demand.astype(float)]
        high = [self.demand.astype(float)]
        low += [np.full(m, -np.inf), np.full(n * m, -np.inf)]
        high += [np.zeros(m), np.zeros(n * m)]
        if self.p is not None:
            blocks.append(sparse.hstack([sparse.csr_array((1, n * m)), sparse.csr_array(np.ones((1, m)))]))
            low.append(np.array([float(self.p)]))
            high.append(np.array([float(self.p)]))

        return scipy.optimize.LinearConstraint(
            sparse.csr_array(sparse.vstack(blocks)), np.concatenate(low), np.concatenate(high)
        )


def _get_allowed_and_required_sites(m: int, fixed: Iterable[int], forbidden: Iterable[int]) -> tuple[Ints, Ints]:
    """Return the allowed and the required sites when any number of sites may be opened."""
    forbidden_sites = list(forbidden)
    return get_allowed_and_fixed_sites(m, max(1, m - len(set(forbidden_sites))), fixed, forbidden_sites)
