"""Shortest augmenting paths in the residual network, in plain Python: the reference solver, also for repairs.

An edge is a possible pair: edge `e` joins household `problem.rows[e]` to helper `problem.cols[e]`. Household `k` has
the edges from `problem.start[k]` up to `problem.start[k + 1]`, and wants `problem.demand[k]` helpers.

Each wanted helper is one unit of flow from the household to the sink. The residual network has an arc for every
change that can still be made to the plan:

    household -> helper   make a pair               costs `cost[edge]`
    helper -> sink        take one more household   costs `problem.load_cost[n]` for a helper who has n already
    household -> sink     do without a helper       costs `problem.unmet_cost(k, n)` if k lacks n already

A change that has been made can be undone along the opposite arc, at the negative of its cost.

Dijkstra's search cannot handle negative costs, so every node has a price: a lower bound on the cost of getting from
it to the sink, whose own price is 0. The search uses the reduced cost of an arc a -> b, which is its cost plus the
price of b less the price of a. For example, an edge of cost 60 from a household priced 100 to a helper priced 120 has
the reduced cost 60 + 120 - 100 = 80. The prices are kept such that no reduced cost is negative. Only a repair, which
starts from the prices of an older plan, can break this rule.
"""

from __future__ import annotations

from collections.abc import Iterator
from heapq import heappop, heappush

import numpy as np

from mulin.engines.pairing.problem import Ints, Problem

HELPER = 0
HOUSEHOLD = 1
SINK = 2
Node = tuple[int, int]  # its kind (one of the three above) and its index
NO_EDGE = -1  # an arc to or from the sink
Arc = tuple[Node, int, int]  # the node at the other end, the reduced cost, and the edge or NO_EDGE
GOAL: Node = (SINK, 0)  # the sink, at which both the forward and the backward search end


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
        Seconds added for each pair that is broken on the way. A repair uses it to keep existing pairs unless breaking
        them saves more than this.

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
        # Edges are numbered household by household, so ascending `edges` are already sorted by household.
        self._given = edges
        self._given_rows = self.problem.rows[edges]  # the households of `_given`

        # The same pairs, sorted by helper.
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
        """Return the cost of giving a helper one more household, or None if the helper is full."""
        load = self.count_households_of(helper)
        if load >= int(self.problem.capacity[helper]):
            return None
        return self.problem.load_cost[load]

    def _iter_outgoing_arcs(self, node: Node) -> Iterator[Arc]:
        """Yield the residual arcs out of a node, with their reduced costs."""
        kind, index = node
        price = int(self.price[kind][index])
        if kind == HELPER:
            # helper -> sink: the helper takes one more household.
            load_cost = self._get_extra_household_cost(index)
            if load_cost is not None:
                yield GOAL, load_cost - price, NO_EDGE
            # helper -> household: the pair is broken, which refunds its cost, and the household must look elsewhere.
            for household, edge in self.get_households_of(index).items():
                reduced_cost = -int(self.cost[edge]) + int(self.price[HOUSEHOLD][household]) - price
                yield (HOUSEHOLD, household), reduced_cost + self.toll, edge
            return

        # household -> helper: the household turns to a helper that it does not have yet.
        begin = int(self.problem.start[index])
        end = int(self.problem.start[index + 1])
        cols = self.problem.cols[begin:end]
        reduced_costs = (self.cost[begin:end] + self.price[HELPER][cols] - price).tolist()
        own_helpers = self.get_helpers_of(index)
        for offset, helper in enumerate(cols.tolist()):
            if helper not in own_helpers and self.problem.capacity[helper]:
                yield (HELPER, helper), reduced_costs[offset], begin + offset

        # household -> sink: the household does without one more helper.
        left_out = int(self.unmet[index])
        if left_out < int(self.problem.demand[index]):
            yield GOAL, self.problem.unmet_cost(index, left_out) - price, NO_EDGE

    def _iter_incoming_arcs(self, node: Node) -> Iterator[Arc]:
        """Yield the residual arcs into a node, each with the node that it comes from and its reduced cost.

        Every reduced cost here is `arc_cost + to_price - from_price`. The sink's price is 0, so the arcs that come
        from it have no `from_price`. An arc that undoes a change refunds its cost, so its `arc_cost` is negative.
        """
        kind, index = node
        to_price = int(self.price[kind][index])
        if kind == HELPER:
            # household -> helper: a household that the helper does not have yet makes a pair.
            if index not in self._edges_of:
                self._edges_of[index] = np.flatnonzero(self.problem.cols == index)

            own_households = self.get_households_of(index)
            for edge in self._edges_of[index].tolist():
                household = int(self.problem.rows[edge])
                if household not in own_households:
                    arc_cost = int(self.cost[edge])
                    from_price = int(self.price[HOUSEHOLD][household])
                    yield (HOUSEHOLD, household), arc_cost + to_price - from_price, edge

            # sink -> helper: the helper has one household less, which refunds the load cost of the last one.
            load = self.count_households_of(index)
            if load:
                arc_cost = -self.problem.load_cost[load - 1]
                yield GOAL, arc_cost + to_price, NO_EDGE

            return

        # helper -> household: one of the household's pairs is broken, which refunds its cost but pays the toll.
        for helper, edge in self.get_helpers_of(index).items():
            arc_cost = -int(self.cost[edge])
            from_price = int(self.price[HELPER][helper])
            yield (HELPER, helper), arc_cost + to_price - from_price + self.toll, edge

        # sink -> household: the household gets a helper that it lacked, which refunds the last penalty.
        left_out = int(self.unmet[index])
        if left_out:
            arc_cost = -self.problem.unmet_cost(index, left_out - 1)
            yield GOAL, arc_cost + to_price, NO_EDGE

    def _run_dijkstra(self, origin: Node, *, backwards: bool) -> tuple[dict[Node, int], dict[Node, tuple[Node, int]]]:
        """Search as far as the sink; return the settled nodes' distances, and from where each node was reached.

        A forward search starts at a household that needs a helper. A search `backwards` follows the arcs against
        their direction, from a helper who has room for one more household.
        """
        arcs = self._iter_incoming_arcs if backwards else self._iter_outgoing_arcs
        tentative_distances = {origin: 0}
        distances: dict[Node, int] = {}
        reached_from: dict[Node, tuple[Node, int]] = {}  # node -> the neighbour nearer to the origin, and their edge
        heap = [(0, origin)]
        while heap:
            distance, node = heappop(heap)
            if node in distances:
                continue

            distances[node] = distance
            if node == GOAL:
                break

            for target, reduced_cost, edge in arcs(node):
                # By the arc sink -> origin, the helper would give up a household just to fill that slot again.
                is_refilling_own_slot = backwards and node == origin and target == GOAL
                if is_refilling_own_slot or target in distances:
                    continue

                # Dijkstra's search needs costs of 0 or more. In a repair some can be negative, for example because
                # prices were updated from distances that included tolls. Such a cost counts as 0, so the path is then
                # the cheapest by these adjusted costs, and not necessarily by the real ones.
                new_distance = distance + max(0, reduced_cost)
                if target not in tentative_distances or new_distance < tentative_distances[target]:
                    tentative_distances[target] = new_distance
                    reached_from[target] = (node, edge)
                    heappush(heap, (new_distance, target))

        return distances, reached_from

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
        distances, predecessors = self._run_dijkstra(origin, backwards=False)
        path_cost = distances[GOAL]
        # Each settled node's price rises by its lead over the sink. If a is at distance 10 and b at 40, a rises by 30
        # more than b, so the reduced cost of a -> b falls by 30. It was at least 30, or b would have been nearer, so it
        # does not become negative.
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

        Such a chain is a cycle: sink -> ... -> helper -> sink. It leaves the sink by undoing something: a household
        no longer does without, or another helper gives up a household. It returns through this helper's free slot.
        Prices cancel out around a cycle, so its reduced costs add up to its real cost, which must be negative.

        Returns
        -------
        list of int or None
            Edges along the chain from the helper on, joined and parted in turn; None when nothing is saved.

        """
        load_cost = self._get_extra_household_cost(helper)
        if load_cost is None:  # the helper is full
            return None

        # The cycle has two parts, and only the last arc, helper -> sink, can gain anything. For example, with a price
        # of 300 and a load cost of 120, its reduced cost is 120 - 300, which is a gain of 180.
        slot_gain = int(self.price[HELPER][helper]) - load_cost
        if slot_gain <= 0:
            return None

        # The other part is the path from the sink to the helper. The chain pays if that costs less than the gain.
        origin = (HELPER, helper)
        distances, predecessors = self._run_dijkstra(origin, backwards=True)
        chain_pays = GOAL in distances and distances[GOAL] < slot_gain
        if not chain_pays:
            # The slot stays free. This lowers the helper's price to `load_cost`, so its arc is no longer negative.
            self._lower_prices(distances, path_cost=slot_gain)
            return None

        self._lower_prices(distances, path_cost=distances[GOAL])

        path, (kind_after_sink, index_after_sink) = self._trace_augmenting_path(origin, predecessors)
        if kind_after_sink == HOUSEHOLD:  # sink -> household: a household that was left out is served
            self.unmet[index_after_sink] -= 1

        path.reverse()
        self._augment_along_path(path)
        return path

    def _lower_prices(self, distances: dict[Node, int], path_cost: int) -> None:
        """After a backward search, lower the price of each node by how much nearer than `path_cost` it lies.

        For example, with `path_cost` 100, a helper at distance 0 falls by 100 and a household at distance 30 by 70. The
        reduced cost of household -> helper is `cost + helper's price - household's price`, so it falls by 30. It was at
        least 30, or the household would have been nearer, so it does not become negative.
        """
        for (kind, index), distance in distances.items():
            if kind != SINK:
                self.price[kind][index] -= max(0, path_cost - distance)

    def raise_helper_price(self, helper: int) -> None:
        """Raise the dual price of a new helper, or one with more capacity, to the most a household would pay.

        For example, a household priced 500 has an edge of cost 200 to the helper. With a helper's price below 300,
        that edge's reduced cost (200 + price - 500) would be negative.
        """
        if helper not in self._edges_of:
            self._edges_of[helper] = np.flatnonzero(self.problem.cols == helper)
        edges = self._edges_of[helper]
        if len(edges):
            highest_offer = int((self.price[HOUSEHOLD][self.problem.rows[edges]] - self.cost[edges]).max())
            self.price[HELPER][helper] = max(int(self.price[HELPER][helper]), highest_offer)
