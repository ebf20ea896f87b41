"""The pairing problem as arrays, and the plan that solves it."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from copy import copy
from dataclasses import dataclass, field
from functools import cached_property

import numpy as np
from numpy.typing import NDArray

Ints = NDArray[np.int64]
Flags = NDArray[np.bool_]
RISK_CLASSES = 4  # risk 1 (lowest) to 4


@dataclass(frozen=True)
class Problem:
    """A pairing problem: candidate helper-household pairs, their costs, capacities and household risks.

    Parameters
    ----------
    helpers, households : sequence of str
        Pseudonymous references, H and K of them.
    rows, cols : int64 array, shape (E,)
        Household and helper of each candidate edge, ascending by household; at most one edge for two.
    cost : int64 array, shape (E,)
        Cost of each edge in seconds; may be negative.
    capacity : int64 array, shape (H,)
        Most households per helper; 0 to the length of `load_cost`.
    risk : int64 array, shape (K,)
        1 (lowest) to 4.
    wanted : int64 array, shape (K,), or None
        How many different helpers a household is to have; None is one each.
    load_cost : tuple of int
        Seconds for a helper's first, second ... household, ascending and not negative.
    current : bool array, shape (E,), or None
        Which edges are pairs today.
    nodes : sequence of int, or None
        Place of each helper in the walking network.

    Raises
    ------
    ValueError
        Shapes, order or ranges do not fit, with the first thing that is wrong.

    """

    helpers: Sequence[str]
    households: Sequence[str]
    rows: Ints
    cols: Ints
    cost: Ints
    capacity: Ints
    risk: Ints
    wanted: Ints | None = None
    load_cost: tuple[int, ...] = (0, 120, 360)
    current: Flags | None = None
    nodes: Sequence[int] | None = None

    def __post_init__(self) -> None:
        for has_failed, message in self._list_validation_checks():
            if has_failed:
                raise ValueError(message)

    def _list_validation_checks(self) -> list[tuple[bool, str]]:
        edge_count = len(self.rows)
        helper_count = len(self.helpers)
        household_count = len(self.households)
        integer_arrays = (self.rows, self.cols, self.cost, self.capacity, self.risk)
        if any(array.dtype != np.int64 or array.ndim != 1 for array in integer_arrays):
            return [(True, "arrays must be one-dimensional int64")]
        if not (len(self.cols) == len(self.cost) == edge_count and len(self.capacity) == helper_count):
            return [(True, "edges or capacities have different lengths")]
        if len(self.risk) != household_count or (self.wanted is not None and len(self.wanted) != household_count):
            return [(True, "risk or wanted have another length than the households")]

        loads = self.load_cost
        indexes_in_range = edge_count == 0 or (
            self.rows.min() >= 0
            and self.rows.max() < household_count
            and self.cols.min() >= 0
            and self.cols.max() < helper_count
        )
        if not indexes_in_range:
            return [(True, "an edge names somebody who is not there")]

        key_steps = np.diff(self.rows) * max(1, helper_count) + np.diff(self.cols)
        return [
            (bool((np.diff(self.rows) < 0).any()), "edges must ascend by household"),
            (bool((key_steps == 0).any()) or not self._are_edges_distinct(), "two edges join the same two"),
            (not loads or loads[0] < 0 or list(loads) != sorted(loads), "load_cost must ascend from 0 or more"),
            (bool(((self.capacity < 0) | (self.capacity > len(loads))).any()), "capacity outside load_cost"),
            (bool(((self.risk < 1) | (self.risk > RISK_CLASSES)).any()), f"risk outside 1 to {RISK_CLASSES}"),
            (self.wanted is not None and bool((self.wanted < 0).any()), "wanted must not be negative"),
            (self.current is not None and len(self.current) != edge_count, "current has another length than the edges"),
            (self.nodes is not None and len(self.nodes) != helper_count, "nodes has another length than the helpers"),
            (2 * RISK_CLASSES * self.unmet * max(1, self.units) >= 2**62, "costs too large for 64 bits"),
        ]

    def without(self, gone: Collection[str]) -> Problem:
        """Return a copy of the problem in which the given helpers have no capacity."""
        if not gone:
            return self
        capacity = self.capacity.copy()
        gone_ids = set(gone)
        capacity[[index for index, helper_id in enumerate(self.helpers) if helper_id in gone_ids]] = 0
        reduced_problem = copy(self)  # what was checked once holds for it too, so it is not checked again
        object.__setattr__(reduced_problem, "capacity", capacity)
        return reduced_problem

    def _are_edges_distinct(self) -> bool:
        keys = self.rows * max(1, len(self.helpers)) + self.cols
        return bool((np.diff(np.sort(keys)) > 0).all())  # several times quicker than np.unique

    @cached_property
    def start(self) -> Ints:
        """Return where each household's candidate pairs start in the edge arrays, shape (K + 1,)."""
        return np.searchsorted(self.rows, np.arange(len(self.households) + 1)).astype(np.int64)

    @cached_property
    def demand(self) -> Ints:
        """Return the number of helpers each household wants, shape (K,)."""
        return np.ones(len(self.households), np.int64) if self.wanted is None else self.wanted

    @cached_property
    def units(self) -> int:
        """Return the total number of helpers wanted by all households."""
        return int(self.demand.sum())

    @cached_property
    def unmet(self) -> int:
        """Return the base penalty for a missing helper, above all other costs together, so coverage comes first.

        With weights r*M a cover of greatest weight is lexicographically greatest over the risk classes, because
        the sets that can be covered together are the independent sets of a matroid.
        """
        if not len(self.cost):
            return 1
        spread = int(self.cost.max()) - min(0, int(self.cost.min()))
        return self.units * (spread + self.load_cost[-1]) + 1

    def unmet_cost(self, household: int, unit: int) -> int:
        """Return the penalty for a household's `unit`-th missing helper (from 0); losing the last costs most."""
        risk = int(self.risk[household])
        wanted = int(self.demand[household])
        any_wants_several = self.wanted is not None and bool((self.demand > 1).any())
        is_last_helper = unit == wanted - 1 and any_wants_several
        return (risk + (RISK_CLASSES if is_last_helper else 0)) * self.unmet


@dataclass(frozen=True)
class Plan:
    """A pairing plan: the chosen pairs and the dual prices that prove them optimal.

    Parameters
    ----------
    edges : int64 array
        Edges of the problem that are pairs, ascending.
    household_price, helper_price : int64 arrays, shape (K,), (H,)
        Dual prices: what one helper more wanted by a household, or one household more at a helper, would cost.
    backend : str
        Who found it.
    stability : int
        Seconds taken off edges that are pairs today.
    chains : tuple of Chain
        How pairs were moved, for a repair.
    left : tuple of str
        Helpers who have left since the problem was made, for a repair.

    """

    edges: Ints
    household_price: Ints
    helper_price: Ints
    backend: str
    stability: int = 0
    chains: tuple[Chain, ...] = field(default=())
    left: tuple[str, ...] = ()


@dataclass(frozen=True)
class Move:
    """One household's change of helper; None on either side means no helper."""

    household: str
    left: str | None
    joins: str | None


@dataclass(frozen=True)
class Chain:
    """A sequence of helper changes that depend on each other, with its cost in seconds."""

    moves: tuple[Move, ...]
    cost: int


def discount_costs_of_current_pairs(problem: Problem, stability: int) -> Ints:
    """Return the candidate pairs' costs, with a bonus of `stability` seconds taken off the existing pairs."""
    if not stability or problem.current is None:
        return problem.cost
    return problem.cost - stability * problem.current.astype(np.int64)
