"""A small minimum-cost flow on integers: successive shortest paths by label correction."""

from __future__ import annotations

from collections import deque


class MinCostFlow:
    """A minimum-cost flow network, filled one unit at a time along the cheapest path.

    Examples
    --------
    >>> net = MinCostFlow(3)
    >>> arc = net.add_arc(0, 1, 2, 5)
    >>> _ = net.add_arc(1, 2, 1, 0), net.add_arc(1, 2, 1, 7)
    >>> net.send(0, 2, 9), net.get_arc_flow(arc)
    ((2, 17), 2)

    """

    def __init__(self, nodes: int) -> None:
        self._arcs_from: list[list[int]] = [[] for _ in range(nodes)]
        # By arc. Arcs are stored in pairs, so that `arc ^ 1` is an arc's reverse.
        self._head: list[int] = []
        self._free_capacity: list[int] = []
        self._cost: list[int] = []

    def add_arc(self, tail: int, head: int, capacity: int, cost: int) -> int:
        """Add an arc to the flow network and return its number."""
        number = len(self._head)
        forward_arc = (tail, head, capacity, cost)
        reverse_arc = (head, tail, 0, -cost)  # sending along it takes flow back
        for start, end, free_capacity, price in (forward_arc, reverse_arc):
            self._arcs_from[start].append(len(self._head))
            self._head.append(end)
            self._free_capacity.append(free_capacity)
            self._cost.append(price)
        return number

    def get_arc_flow(self, arc: int) -> int:
        """Return the flow on an arc, which equals the free capacity of its reverse."""
        return self._free_capacity[arc ^ 1]

    def _find_cheapest_paths(self, source: int) -> tuple[list[int | None], list[int]]:
        """Return each node's least cost from the source, None if it is not reached, and the arc that leads to it."""
        distance: list[int | None] = [None] * len(self._arcs_from)
        incoming_arc = [-1] * len(self._arcs_from)
        distance[source] = 0
        queue = deque([source])
        queued_nodes = {source}
        while queue:
            node = queue.popleft()
            queued_nodes.discard(node)
            node_distance = distance[node]
            for arc in self._arcs_from[node]:
                if node_distance is None or not self._free_capacity[arc]:
                    continue

                target = self._head[arc]
                known_distance = distance[target]
                new_distance = node_distance + self._cost[arc]
                if known_distance is not None and known_distance <= new_distance:
                    continue

                distance[target] = new_distance
                incoming_arc[target] = arc
                if target not in queued_nodes:
                    queued_nodes.add(target)
                    queue.append(target)

        return distance, incoming_arc

    def send(self, source: int, sink: int, most: int) -> tuple[int, int]:
        """Send up to `most` units from source to sink at least cost; return the units sent and their cost."""
        units_sent = total_cost = 0
        while units_sent < most:
            distance, incoming_arc = self._find_cheapest_paths(source)
            path_cost = distance[sink]
            if path_cost is None:
                break

            # Push one unit along the path, walking it backwards.
            node = sink
            while node != source:
                arc = incoming_arc[node]
                self._free_capacity[arc] -= 1
                self._free_capacity[arc ^ 1] += 1
                node = self._head[arc ^ 1]

            units_sent += 1
            total_cost += path_cost

        return units_sent, total_cost
