"""Validating a siting problem into one standard form: integer costs, allowed sites and required sites."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from functools import cached_property

import numpy as np
from numpy.typing import ArrayLike, NDArray

from mulin.engines.siting.errors import BadCosts, Impossible

Ints = NDArray[np.int64]
Bools = NDArray[np.bool_]
MAX_TOTAL_COST = 2**52  # weighted costs of all demand together stay far from the end of 64 bits, prices included


@dataclass(frozen=True)
class MedianProblem:
    """A validated p-median problem: weighted costs, allowed sites, fixed sites and the number to choose.

    Parameters
    ----------
    cost
        (n, m) integer costs of demand i at allowed site j, weights folded in.
    sites
        (m,) numbers of the allowed sites in the question.
    fixed
        (m,) sites that must be chosen.
    p
        How many sites to choose, fixed ones included.

    """

    cost: Ints
    sites: Ints
    fixed: Bools
    p: int

    @cached_property
    def order(self) -> NDArray[np.int32]:
        """Return each demand point's sites by ascending cost, ties by lower site number, shape (n, m)."""
        return np.argsort(self.cost, axis=1, kind="stable").astype(np.int32)

    @cached_property
    def sorted_cost(self) -> Ints:
        """Return each demand point's costs to all sites in ascending order, shape (n, m)."""
        return np.take_along_axis(self.cost, self.order.astype(np.int64), axis=1)

    def compute_total_cost(self, chosen: ArrayLike) -> int:
        """Return the total cost of a choice of sites, given as columns of this problem."""
        return int(self.cost[:, np.asarray(chosen)].min(axis=1).sum())

    def restrict_to_sites(self, keep: Ints) -> MedianProblem:
        """Return the same problem restricted to the given site columns."""
        return MedianProblem(self.cost[:, keep], self.sites[keep], self.fixed[keep], self.p)


def validate_cost_table(cost: ArrayLike, table_name: str = "成本表") -> Ints:
    """Validate an (n, m) table of non-negative whole numbers and return it as int64.

    Raises
    ------
    BadCosts
        It is empty, not two-dimensional, not whole, or negative.

    """
    table = np.asarray(cost)
    if table.ndim != 2 or not table.size:
        raise BadCosts(f"{table_name}为空或行列不完整")

    is_integer = np.issubdtype(table.dtype, np.integer)
    is_whole_float = (
        np.issubdtype(table.dtype, np.floating) and np.isfinite(table).all() and (table == np.floor(table)).all()
    )
    if not is_integer and not is_whole_float:
        raise BadCosts(f"{table_name}中含有非整数值；请先换算为整数（例如秒、米、分）")

    int_table = table.astype(np.int64)
    if (int_table < 0).any():
        row, column = np.argwhere(int_table < 0)[0]
        raise BadCosts(
            f"{table_name}第 {row + 1} 行第 {column + 1} 列为负数；无法到达的地点请填写足够大的数值，不能填 -1"
        )

    return int_table


def _validate_weight_column(weight: ArrayLike, demand_count: int) -> Ints:
    """Validate a flat list with one weight for each demand, and return it as a column of the shape (n, 1)."""
    if np.ndim(weight) == 1:
        # Like costs, weights must be whole and not negative, so they are checked as a table with one column.
        weight_column = validate_cost_table(np.asarray(weight)[:, None], table_name="人数")
        if len(weight_column) == demand_count:
            return weight_column
    raise BadCosts(f"成本表有 {demand_count} 行，人数有 {np.size(weight)} 项，数量不一致")


def compute_weighted_costs(cost: ArrayLike, weight: ArrayLike | None) -> Ints:
    """Multiply each demand's costs by its weight (None means 1 each).

    Raises
    ------
    BadCosts
        The two do not fit, a weight is not a whole number, or the sums get too large.

    """
    table = validate_cost_table(cost)
    if weight is not None:
        weight_column = _validate_weight_column(weight, demand_count=len(table))
        if float(weight_column.max()) * float(table.max()) > MAX_TOTAL_COST:
            raise BadCosts("成本与人数的乘积过大，无法精确计算；请改用更大的单位")

        table = table * weight_column

    worst_total_cost = float(table.max(axis=1).astype(float).sum())
    if worst_total_cost > MAX_TOTAL_COST:
        raise BadCosts("成本总和过大，无法精确计算；请改用更大的单位，并调低无法到达地点的数值")

    return table


def validate_site_numbers(sites: Iterable[int], m: int, word: str) -> Ints:
    """Validate site numbers and return them in ascending order.

    Raises
    ------
    Impossible
        A number that no site has.

    """
    numbers = np.unique(np.array(list(sites), np.int64))
    unknown_numbers = numbers[(numbers < 0) | (numbers >= m)]
    if len(unknown_numbers):
        raise Impossible(f"{word}第 {unknown_numbers[0]} 号不存在；备选地点只有 {m} 个（从 0 编号）")
    return numbers


def get_allowed_and_fixed_sites(m: int, p: int, fixed: Iterable[int], forbidden: Iterable[int]) -> tuple[Ints, Ints]:
    """Return the sites that may be chosen and the sites that must be.

    Raises
    ------
    Impossible
        No choice meets the conditions.

    """
    fixed_sites = validate_site_numbers(fixed, m, "必须保留的地点")
    forbidden_sites = validate_site_numbers(forbidden, m, "排除的地点")
    conflicting_sites = np.intersect1d(fixed_sites, forbidden_sites)
    if len(conflicting_sites):
        raise Impossible(f"第 {conflicting_sites[0]} 号地点不能同时设为保留和排除")

    allowed_sites = np.setdiff1d(np.arange(m), forbidden_sites)
    if not len(allowed_sites):
        raise Impossible("所有备选地点均已被排除")
    if p < 1:
        raise Impossible(f"选址数量不能少于 1 个，当前为 {p} 个")
    if p > len(allowed_sites):
        raise Impossible(f"需选 {p} 个地点，但可选地点只有 {len(allowed_sites)} 个")
    if len(fixed_sites) > p:
        raise Impossible(f"必须保留的地点有 {len(fixed_sites)} 个，超过选址数量（{p} 个）")

    return allowed_sites, fixed_sites


def build_median_problem(
    cost: ArrayLike,
    p: int,
    weight: ArrayLike | None = None,
    fixed: Iterable[int] = (),
    forbidden: Iterable[int] = (),
) -> MedianProblem:
    """Validate the inputs and build a p-median problem from them.

    Parameters
    ----------
    cost
        (n, m) whole costs of demand i at site j.
    p
        How many sites, fixed ones included.
    weight
        (n,) whole weights of the demand; None = 1 each.
    fixed, forbidden
        Sites that must, and sites that must not be chosen.

    Raises
    ------
    BadCosts
        See `compute_weighted_costs`.
    Impossible
        See `get_allowed_and_fixed_sites`.

    Examples
    --------
    >>> build_median_problem([[1, 2], [3, 4]], 1, weight=[1, 2], forbidden=[0]).cost.tolist()
    [[2], [8]]

    """
    weighted_costs = compute_weighted_costs(cost, weight)
    allowed_sites, fixed_sites = get_allowed_and_fixed_sites(weighted_costs.shape[1], p, fixed, forbidden)
    return MedianProblem(
        cost=np.ascontiguousarray(weighted_costs[:, allowed_sites]),
        sites=allowed_sites,
        fixed=np.isin(allowed_sites, fixed_sites),
        p=p,
    )
