"""Shortest augmenting paths in the residual network, in plain Python: the reference solver, also for repairs.

Every arc a -> b has a reduced cost: its cost plus the price of b less the price of a, the sink's price being 0.
Prices are kept such that none is negative, so that Dijkstra's search holds and may stop at its goal.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from heapq import heappop, heappush

import numpy as np

from mulin.engines.pairing.problem import Ints, Problem

HELPER = 0
HOUSEHOLD = 1
SINK = 2
Node = tuple[int, int]  # its kind (one of the three above) and its index
NO_EDGE = -1  # an arc to or from the sink
Arc = tuple[Node, int, int]  # to (or from) where, reduced cost, edge or NO_EDGE
GOAL: Node = (SINK, 0)


class ResidualNetwork:
    """The residual network of a pairing plan that is being built or repaired.

    Parameters
    ----------
    problem : Problem
        The problem.
    cost : int64 array, shape (E,)
        Edge costs, stability included.
    household_price, helper_price : int64 arrays
        Prices to begin with.
    toll : int
        Seconds added for each pair that is broken on the way.

    """

    def __init__(
        self, problem: Problem, cost: Ints, household_price: Ints, helper_price: Ints, *, toll: int = 0
    ) -> None:
        self.problem = problem
        self.cost = cost
        self.toll = toll
        self.price = {HOUSEHOLD: household_price.copy(), HELPER: helper_price.copy()}
        self.unmet = np.zeros(len(problem.households), np.int64)  # units of each household that were left out
        # Filled as searches reach a node.
        self._edges_of: dict[int, Ints] = {}  # helper -> all candidate edges
        self._at_helper: dict[int, dict[int, int]] = {}  # helper -> household -> edge of the pair
        self._of_household: dict[int, dict[int, int]] = {}  # household -> helper -> edge of the pair
        self._index_initial_pairs(np.zeros(0, np.int64))

    def _index_initial_pairs(self, edges: Ints) -> None:
        """Keep the initial ("given") pairs sorted by household and by helper, for binary search in either order."""
        self._given = edges
        self._given_rows = self.problem.rows[edges]  # the households of `_given`
        cols = self.problem.cols[edges]
        self._given_by_helper = edges[np.argsort(cols, kind="stable")]
        self._given_cols = self.problem.cols[self._given_by_helper]  # the helpers of `_given_by_helper`
        self._changed: dict[int, bool] = {}  # edge -> whether it is a pair now

    def set_initial_pairs(self, edges: Ints) -> None:
        """Start from the given pairs (edges ascending), which are read only when a search reaches them."""
        self._index_initial_pairs(edges)

    def get_households_of(self, helper: int) -> dict[int, int]:
        """Return a helper's households, each with its edge."""
        if helper not in self._at_helper:
            low, high = np.searchsorted(self._given_cols, (helper, helper + 1))
            edges = self._given_by_helper[low:high]
            self._at_helper[helper] = dict(zip(self.problem.rows[edges].tolist(), edges.tolist(), strict=True))
        return self._at_helper[helper]

    def get_helpers_of(self, household: int) -> dict[int, int]:
        """Return a household's helpers, each with its edge."""
        if household not in self._of_household:
            low, high = np.searchsorted(self._given_rows, (household, household + 1))
            edges = self._given[low:high]
            self._of_household[household] = dict(zip(self.problem.cols[edges].tolist(), edges.tolist(), strict=True))
        return self._of_household[household]

    def add_pair(self, edge: int) -> None:
        """Pair the helper and the household of an edge."""
        household = int(self.problem.rows[edge])
        helper = int(self.problem.cols[edge])
        self.get_households_of(helper)[household] = edge
        self.get_helpers_of(household)[helper] = edge
        self._changed[edge] = True

    def remove_pair(self, edge: int) -> None:
        """Separate the helper and the household of an edge."""
        household = int(self.problem.rows[edge])
        helper = int(self.problem.cols[edge])
        del self.get_households_of(helper)[household]
        del self.get_helpers_of(household)[helper]
        self._changed[edge] = False

    def list_paired_edges(self) -> Ints:
        """Return the edges that are currently pairs, in ascending order."""
        removed_edges = np.array([edge for edge, is_paired in self._changed.items() if not is_paired], np.int64)
        added_edges = np.array([edge for edge, is_paired in self._changed.items() if is_paired], np.int64)
        return np.union1d(np.setdiff1d(self._given, removed_edges), added_edges).astype(np.int64)

    def count_households_of(self, helper: int) -> int:
        """Return the number of households a helper has."""
        return len(self.get_households_of(helper))

    def _get_extra_household_cost(self, helper: int) -> int | None:
        load = self.count_households_of(helper)
        if load >= int(self.problem.capacity[helper]):
            return None
        return self.problem.load_cost[load]

    def _iter_outgoing_arcs(self, node: Node) -> Iterator[Arc]:
        """Yield the residual arcs out of a node, with their reduced costs."""
        kind, index = node
        price = int(self.price[kind][index])
        if kind == HELPER:
            # A helper takes one more household, or hands one of its households on.
            load_cost = self._get_extra_household_cost(index)
            if load_cost is not None:
                yield GOAL, load_cost - price, NO_EDGE
            for household, edge in self.get_households_of(index).items():
                reverse_cost = int(self.price[HOUSEHOLD][household]) - int(self.cost[edge]) - price
                yield (HOUSEHOLD, household), reverse_cost + self.toll, edge
            return

        # A household turns to a helper that it does not have yet, or does without one.
        begin = int(self.problem.start[index])
        end = int(self.problem.start[index + 1])
        cols = self.problem.cols[begin:end]
        reduced_costs = (self.cost[begin:end] + self.price[HELPER][cols] - price).tolist()
        own_helpers = self.get_helpers_of(index)
        for offset, helper in enumerate(cols.tolist()):
            if helper not in own_helpers and self.problem.capacity[helper]:
                yield (HELPER, helper), reduced_costs[offset], begin + offset

        left_out = int(self.unmet[index])
        if left_out < int(self.problem.demand[index]):
            yield GOAL, self.problem.unmet_cost(index, left_out) - price, NO_EDGE

    def _iter_incoming_arcs(self, node: Node) -> Iterator[Arc]:
        """Yield the residual arcs into a node; an arc from the sink unloads a helper or serves an unmet need."""
        kind, index = node
        price = int(self.price[kind][index])
        if kind == HELPER:
            # A helper is joined by a household that it does not have yet, or has one household less.
            if index not in self._edges_of:
                self._edges_of[index] = np.flatnonzero(self.problem.cols == index)

            own_households = self.get_households_of(index)
            for edge in self._edges_of[index].tolist():
                household = int(self.problem.rows[edge])
                if household not in own_households:
                    reduced_cost = int(self.cost[edge]) + price - int(self.price[HOUSEHOLD][household])
                    yield (HOUSEHOLD, household), reduced_cost, edge

            load = self.count_households_of(index)
            if load:
                yield GOAL, price - self.problem.load_cost[load - 1], NO_EDGE

            return

        # A household is given up by one of its helpers, or gets a helper that it was missing.
        for helper, edge in self.get_helpers_of(index).items():
            reduced_cost = price - int(self.cost[edge]) - int(self.price[HELPER][helper])
            yield (HELPER, helper), reduced_cost + self.toll, edge

        left_out = int(self.unmet[index])
        if left_out:
            yield GOAL, price - self.problem.unmet_cost(index, left_out - 1), NO_EDGE

    def _run_dijkstra(
        self, origin: Node, arcs: Callable[[Node], Iterator[Arc]]
    ) -> tuple[dict[Node, int], dict[Node, tuple[Node, int]]]:
        """Search as far as the sink; return the settled nodes' distances, and the node and edge before each node."""
        tentative_distances = {origin: 0}
        distances: dict[Node, int] = {}
        predecessors: dict[Node, tuple[Node, int]] = {}
        heap = [(0, origin)]
        while heap:
            distance, node = heappop(heap)
            if node in distances:
                continue

            distances[node] = distance
            if node == GOAL:
                break

            for target, reduced_cost, edge in arcs(node):
                if node == origin and target == GOAL and arcs == self._iter_incoming_arcs:
                    continue  # the direct arc between the free slot and the sink moves nobody
                if target in distances:
                    continue

                # A toll may have left prices a little off; a cost below 0 then counts as 0.
                new_distance = distance + max(0, reduced_cost)
                if target not in tentative_distances or new_distance < tentative_distances[target]:
                    tentative_distances[target] = new_distance
                    predecessors[target] = (node, edge)
                    heappush(heap, (new_distance, target))

        return distances, predecessors

    @staticmethod
    def _trace_augmenting_path(origin: Node, predecessors: dict[Node, tuple[Node, int]]) -> tuple[list[int], Node]:
        """Return the edges of the path from the sink back to the origin, and the node next to the sink."""
        last_node, _no_edge = predecessors[GOAL]
        node = last_node
        path = []
        while node != origin:
            node, edge = predecessors[node]
            path.append(edge)
        return path, last_node

    def _augment_along_path(self, path: list[int]) -> None:
        """Swap the paired and unpaired edges along an augmenting path."""
        paired_edges = [edge for edge in path if self._is_edge_currently_paired(edge)]
        unpaired_edges = [edge for edge in path if edge not in set(paired_edges)]
        for edge in paired_edges:
            self.remove_pair(edge)
        for edge in unpaired_edges:
            self.add_pair(edge)

    def _is_edge_currently_paired(self, edge: int) -> bool:
        household = int(self.problem.rows[edge])
        helper = int(self.problem.cols[edge])
        return self.get_helpers_of(household).get(helper) == edge

    def assign_helper_to(self, household: int) -> list[int]:
        """Give a household one more helper by the cheapest direct pair or chain of moves.

        Returns
        -------
        list of int
            Edges along the chain from the household on, joined and parted in turn; empty when it is left out.

        """
        origin = (HOUSEHOLD, household)
        distances, predecessors = self._run_dijkstra(origin, self._iter_outgoing_arcs)
        path_cost = distances[GOAL]
        # Raising each settled node's price by its lead over the sink keeps all reduced costs from going negative.
        for (kind, index), distance in distances.items():
            if kind != SINK:
                self.price[kind][index] += path_cost - distance

        path, (last_kind, last_index) = self._trace_augmenting_path(origin, predecessors)
        if last_kind == HOUSEHOLD:  # the chain ends by leaving that household without a helper it wants
            self.unmet[last_index] += 1

        path.reverse()
        self._augment_along_path(path)
        return path

    def fill_free_slot(self, helper: int) -> list[int] | None:
        """Give a helper one more household if some chain of moves lowers the total cost.

        Returns
        -------
        list of int or None
            Edges along the chain from the helper on, joined and parted in turn; None when nothing is saved.

        """
        load_cost = self._get_extra_household_cost(helper)
        price = int(self.price[HELPER][helper])
        if load_cost is None or load_cost >= price:
            return None

        origin = (HELPER, helper)
        distances, predecessors = self._run_dijkstra(origin, self._iter_incoming_arcs)
        # The free slot is worth `surplus`. A chain pays only if it costs less than that.
        surplus = price - load_cost
        path_cost = min(distances.get(GOAL, surplus), surplus)
        for (kind, index), distance in distances.items():
            if kind != SINK:
                self.price[kind][index] -= max(0, path_cost - distance)

        if path_cost == surplus:  # no chain pays
            return None

        path, (last_kind, last_index) = self._trace_augmenting_path(origin, predecessors)
        if last_kind == HOUSEHOLD:  # the chain ends by serving a household that was left out
            self.unmet[last_index] -= 1

        path.reverse()
        self._augment_along_path(path)
        return path

    def raise_helper_price(self, helper: int) -> None:
        """Raise the dual price of a new helper, or one with more capacity, to the most a household would pay."""
        if helper not in self._edges_of:
            self._edges_of[helper] = np.flatnonzero(self.problem.cols == helper)
        edges = self._edges_of[helper]
        if len(edges):
            highest_offer = int((self.price[HOUSEHOLD][self.problem.rows[edges]] - self.cost[edges]).max())
            self.price[HELPER][helper] = max(int(self.price[HELPER][helper]), highest_offer)
