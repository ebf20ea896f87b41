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
        self._out: list[list[int]] = [[] for _ in range(nodes)]
        self._to: list[int] = []
        self._left: list[int] = []
        self._cost: list[int] = []

    def add_arc(self, tail: int, head: int, capacity: int, cost: int) -> int:
        """Add an arc to the flow network and return its number."""
        number = len(self._to)
        for start, end, free_capacity, price in ((tail, head, capacity, cost), (head, tail, 0, -cost)):
            self._out[start].append(len(self._to))
            self._to.append(end)
            self._left.append(free_capacity)
            self._cost.append(price)
        return number

    def get_arc_flow(self, arc: int) -> int:
        """Return the flow on an arc."""
        # Arcs are stored in pairs: `arc ^ 1` is the reverse arc, whose free capacity equals the flow.
        return self._left[arc ^ 1]

    def send(self, source: int, sink: int, most: int) -> tuple[int, int]:
        """Send up to `most` units from source to sink at least cost; return the units sent and their cost."""
        units_sent = total_cost = 0
        while units_sent < most:
            distance: list[int | None] = [None] * len(self._out)
            incoming_arc = [-1] * len(self._out)
            distance[source] = 0
            queue = deque([source])
            queued_nodes = {source}
            while queue:
                node = queue.popleft()
                queued_nodes.discard(node)
                node_distance = distance[node]
                for arc in self._out[node]:
                    target = self._to[arc]
                    target_distance = distance[target]
                    if (
                        node_distance is None
                        or not self._left[arc]
                        or (target_distance is not None and target_distance <= node_distance + self._cost[arc])
                    ):
                        continue

                    distance[target] = node_distance + self._cost[arc]
                    incoming_arc[target] = arc
                    if target not in queued_nodes:
                        queued_nodes.add(target)
                        queue.append(target)

            path_cost = distance[sink]
            if path_cost is None:
                break

            node = sink
            while node != source:
                arc = incoming_arc[node]
                self._left[arc] -= 1
                self._left[arc ^ 1] += 1
                node = self._to[arc ^ 1]

            units_sent = units_sent + 1
            total_cost = total_cost + path_cost

        return units_sent, total_cost
