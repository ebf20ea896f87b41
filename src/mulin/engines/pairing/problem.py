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
        self._validate_arrays()
        self._validate_edges()
        self._validate_values()

    def _validate_arrays(self) -> None:
        integer_arrays = (self.rows, self.cols, self.cost, self.capacity, self.risk)
        if any(array.dtype != np.int64 or array.ndim != 1 for array in integer_arrays):
            raise ValueError("arrays must be one-dimensional int64")

        edge_lengths_agree = len(self.cols) == len(self.cost) == len(self.rows)
        if not edge_lengths_agree or len(self.capacity) != len(self.helpers):
            raise ValueError("edges or capacities have different lengths")

        household_count = len(self.households)
        wanted_fits = self.wanted is None or len(self.wanted) == household_count
        if len(self.risk) != household_count or not wanted_fits:
            raise ValueError("risk or wanted have another length than the households")

    def _validate_edges(self) -> None:
        if len(self.rows) == 0:
            return

        rows_in_range = self.rows.min() >= 0 and self.rows.max() < len(self.households)
        cols_in_range = self.cols.min() >= 0 and self.cols.max() < len(self.helpers)
        if not (rows_in_range and cols_in_range):
            raise ValueError("an edge names somebody who is not there")
        if (np.diff(self.rows) < 0).any():
            raise ValueError("edges must ascend by household")
        if not self._are_edges_distinct():
            raise ValueError("two edges join the same two")

    def _validate_values(self) -> None:
        loads = self.load_cost
        if not loads or loads[0] < 0 or list(loads) != sorted(loads):
            raise ValueError("load_cost must ascend from 0 or more")
        if ((self.capacity < 0) | (self.capacity > len(loads))).any():
            raise ValueError("capacity outside load_cost")
        if ((self.risk < 1) | (self.risk > RISK_CLASSES)).any():
            raise ValueError(f"risk outside 1 to {RISK_CLASSES}")
        if self.wanted is not None and (self.wanted < 0).any():
            raise ValueError("wanted must not be negative")
        if self.current is not None and len(self.current) != len(self.rows):
            raise ValueError("current has another length than the edges")
        if self.nodes is not None and len(self.nodes) != len(self.helpers):
            raise ValueError("nodes has another length than the helpers")

        # `unmet` is the penalty in seconds for a missing helper, and `unmet_cost` multiplies it by at most this much.
        highest_penalty = 2 * RISK_CLASSES * self.unmet
        if highest_penalty * max(1, self.units) >= 2**62:
            raise ValueError("costs too large for 64 bits")

    def without(self, gone: Collection[str]) -> Problem:
        """Return a copy of the problem in which the given helpers have no capacity."""
        if not gone:
            return self
        capacity = self.capacity.copy()
        gone_ids = set(gone)
        gone_indexes = [index for index, helper_id in enumerate(self.helpers) if helper_id in gone_ids]
        capacity[gone_indexes] = 0

        reduced_problem = copy(self)  # what was checked once holds for it too, so it is not checked again
        object.__setattr__(reduced_problem, "capacity", capacity)
        return reduced_problem

    def _are_edges_distinct(self) -> bool:
        keys = self.rows * max(1, len(self.helpers)) + self.cols  # one number for each household and helper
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
        """Return the base penalty, in seconds, for a helper that a household wants but does not get.

        Serving a household matters more than any walk. The penalty therefore exceeds any difference between the
        costs of two plans' pairs. For example, if 10 helpers are wanted, edges cost up to 600 and the highest
        load cost is 360, the pairs of any plan cost between 0 and 10 * (600 + 360) = 9600, and the penalty is 9601.

        `unmet_cost` multiplies this by the household's risk, so that a scarce helper goes to the higher risk.
        """
        if not len(self.cost):
            return 1

        # Each wanted helper adds an edge's cost and a load cost to a plan, or 0 if it is missing.
        most_per_helper = int(self.cost.max()) + self.load_cost[-1]
        least_per_helper = min(0, int(self.cost.min()))
        return self.units * (most_per_helper - least_per_helper) + 1

    def unmet_cost(self, household: int, unit: int) -> int:
        """Return the penalty for one missing helper of a household; `unit` is how many others it is missing already.

        For example, a household that wants two helpers and gets none pays the penalties for `unit` 0 and `unit` 1.
        """
        already_missing = unit
        is_left_with_nobody = already_missing + 1 == int(self.demand[household])
        weight = int(self.risk[household])

        # Every household's first helper comes before any household's second. Adding RISK_CLASSES (4) achieves that: a
        # first helper then weighs 5 to 8, and a further one 1 to 4. If nobody wants a second, nothing is added.
        any_wants_several = self.wanted is not None and bool((self.demand > 1).any())
        if is_left_with_nobody and any_wants_several:
            weight += RISK_CLASSES
        return weight * self.unmet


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
