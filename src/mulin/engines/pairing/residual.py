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
Node = tuple[int, int]
Arc = tuple[Node, int, int]  # to (or from) where, reduced cost, edge or -1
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
        self._edges_of: dict[int, Ints] = {}
        self._at_helper: dict[int, dict[int, int]] = {}
        self._of_household: dict[int, dict[int, int]] = {}
        self._index_initial_pairs(np.zeros(0, np.int64))

    def _index_initial_pairs(self, edges: Ints) -> None:
        self._given = edges
        self._given_rows = self.problem.rows[edges]
        cols = self.problem.cols[edges]
        self._given_by_helper = edges[np.argsort(cols, kind="stable")]
        self._given_cols = self.problem.cols[self._given_by_helper]
        self._changed: dict[int, bool] = {}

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
        del self.get_households_of(helper)[household], self.get_helpers_of(household)[helper]
        self._changed[edge] = False

    def list_paired_edges(self) -> Ints:
        """Return the edges that are currently pairs, in ascending order."""
        gone = np.array([edge for edge, there in self._changed.items() if not there], np.int64)
        new = np.array([edge for edge, there in self._changed.items() if there], np.int64)
        return np.union1d(np.setdiff1d(self._given, gone), new).astype(np.int64)

    def count_households_of(self, helper: int) -> int:
        """Return the number of households a helper has."""
        return len(self.get_households_of(helper))

    def _get_extra_household_cost(self, helper: int) -> int | None:
        load = self.count_households_of(helper)
        return self.problem.load_cost[load] if load < int(self.problem.capacity[helper]) else None

    def _iter_outgoing_arcs(self, node: Node) -> Iterator[Arc]:
        """Yield the residual arcs out of a node, with their reduced costs."""
        kind, place = node
        price = int(self.price[kind][place])
        if kind == HELPER:
            load = self._get_extra_household_cost(place)
            if load is not None:
                yield GOAL, load - price, -1
            for household, edge in self.get_households_of(place).items():
                back = int(self.price[HOUSEHOLD][household]) - int(self.cost[edge]) - price
                yield (HOUSEHOLD, household), back + self.toll, edge
            return
        begin = int(self.problem.start[place])
        end = int(self.problem.start[place + 1])
        cols = self.problem.cols[begin:end]
        reduced = (self.cost[begin:end] + self.price[HELPER][cols] - price).tolist()
        mine = self.get_helpers_of(place)
        for offset, helper in enumerate(cols.tolist()):
            if helper not in mine and self.problem.capacity[helper]:
                yield (HELPER, helper), reduced[offset], begin + offset
        left_out = int(self.unmet[place])
        if left_out < int(self.problem.demand[place]):
            yield GOAL, self.problem.unmet_cost(place, left_out) - price, -1

    def _iter_incoming_arcs(self, node: Node) -> Iterator[Arc]:
        """Yield the residual arcs into a node; an arc from the sink unloads a helper or serves an unmet need."""
        kind, place = node
        price = int(self.price[kind][place])
        if kind == HELPER:
            if place not in self._edges_of:
                self._edges_of[place] = np.flatnonzero(self.problem.cols == place)
            mine = self.get_households_of(place)
            for edge in self._edges_of[place].tolist():
                household = int(self.problem.rows[edge])
                if household not in mine:
                    reduced = int(self.cost[edge]) + price - int(self.price[HOUSEHOLD][household])
                    yield (HOUSEHOLD, household), reduced, edge
            load = self.count_households_of(place)
            if load:
                yield GOAL, price - self.problem.load_cost[load - 1], -1
            return
        for helper, edge in self.get_helpers_of(place).items():
            reduced = price - int(self.cost[edge]) - int(self.price[HELPER][helper])
            yield (HELPER, helper), reduced + self.toll, edge
        left_out = int(self.unmet[place])
        if left_out:
            yield GOAL, price - self.problem.unmet_cost(place, left_out - 1), -1

    def _run_dijkstra(
        self, origin: Node, arcs: Callable[[Node], Iterator[Arc]]
    ) -> tuple[dict[Node, int], dict[Node, tuple[Node, int]]]:
        best = {origin: 0}
        done = dict[Node, int]()
        came: dict[Node, tuple[Node, int]] = {}
        heap = [(0, origin)]
        while heap:
            distance, node = heappop(heap)
            if node in done:
                continue
            done[node] = distance
            if node == GOAL:
                break
            for target, reduced, edge in arcs(node):
                if node == origin and target == GOAL and arcs == self._iter_incoming_arcs:
                    continue  # out of the sink into the free slot and back is no move
                # A toll may have left prices a little off; a cost below 0 then counts as 0.
                reach = distance + max(0, reduced)
                if target not in done and reach < best.get(target, reach + 1):
                    best[target] = reach
                    came[target] = (node, edge)
                    heappush(heap, (reach, target))
        return done, came

    @staticmethod
    def _trace_augmenting_path(origin: Node, came: dict[Node, tuple[Node, int]]) -> tuple[list[int], Node]:
        """Return the edges of the path from the sink back to the origin, and the node next to the sink."""
        node, edge = came[GOAL]
        beside = node
        path = []
        while node != origin:
            node, edge = came[node]
            path.append(edge)
        return path, beside

    def _augment_along_path(self, path: list[int]) -> None:
        """Swap the paired and unpaired edges along an augmenting path."""
        pairs = [edge for edge in path if self._is_edge_currently_paired(edge)]
        others = [edge for edge in path if edge not in set(pairs)]
        for edge in pairs:
            self.remove_pair(edge)
        for edge in others:
            self.add_pair(edge)

    def _is_edge_currently_paired(self, edge: int) -> bool:
        return self.get_helpers_of(int(self.problem.rows[edge])).get(int(self.problem.cols[edge])) == edge

    def assign_helper_to(self, household: int) -> list[int]:
        """Give a household one more helper by the cheapest direct pair or chain of moves.

        Returns
        -------
        list of int
            Edges along the chain from the household on, joined and parted in turn; empty when it is left out.

        """
        origin = (HOUSEHOLD, household)
        done, came = self._run_dijkstra(origin, self._iter_outgoing_arcs)
        total = done[GOAL]
        for (kind, place), distance in done.items():
            if kind != SINK:
                self.price[kind][place] += total - distance
        path, (kind, place) = self._trace_augmenting_path(origin, came)
        if kind == HOUSEHOLD:
            self.unmet[place] += 1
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
        load = self._get_extra_household_cost(helper)
        price = int(self.price[HELPER][helper])
        if load is None or load >= price:
            return None
        origin = (HELPER, helper)
        done, came = self._run_dijkstra(origin, self._iter_incoming_arcs)
        wanted = price - load
        total = min(done.get(GOAL, wanted), wanted)
        for (kind, place), distance in done.items():
            if kind != SINK:
                self.price[kind][place] -= max(0, total - distance)
        if total == wanted:
            return None
        path, (kind, place) = self._trace_augmenting_path(origin, came)
        if kind == HOUSEHOLD:
            self.unmet[place] -= 1
        path.reverse()
        self._augment_along_path(path)
        return path

    def raise_helper_price(self, helper: int) -> None:
        """Raise the dual price of a new helper, or one with more capacity, to the most a household would pay."""
        if helper not in self._edges_of:
            self._edges_of[helper] = np.flatnonzero(self.problem.cols == helper)
        edges = self._edges_of[helper]
        if len(edges):
            paid = int((self.price[HOUSEHOLD][self.problem.rows[edges]] - self.cost[edges]).max())
            self.price[HELPER][helper] = max(int(self.price[HELPER][helper]), paid)
