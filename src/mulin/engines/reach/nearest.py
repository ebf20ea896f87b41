"""The nearest facility of each type, and the walking time to it, from every junction and every home."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from functools import cached_property

import numpy as np
from numpy.typing import NDArray

from mulin.engines.reach.costs import BLOCKED, UNREACHED, Costs
from mulin.engines.reach.errors import BadQuestion
from mulin.engines.reach.search import SearchStarts, compute_junction_times, search_from_each_start
from mulin.engines.reach.snap import (
    AccessCosts,
    Snap,
    compute_same_edge_times,
    compute_times_to_edge_ends,
    find_pairs_on_same_edge,
    snap_mid_edge_junctions,
)

Ints = NDArray[np.int64]
Times = NDArray[np.int32]
MAX_LIMIT_S = 12 * 3600


def round_up_to_seconds(ms: NDArray[np.int32] | Ints) -> Times:
    """Round milliseconds up to seconds, so that a limit means the same in both units; -1 is out of reach.

    >>> round_up_to_seconds(np.array([0, 1, 1000, 600001, UNREACHED])).tolist()
    [0, 1, 1, 601, -1]
    """
    return np.where(ms >= UNREACHED, -1, -(-ms.astype(np.int64) // 1000)).astype(np.int32)


def convert_limit_to_ms(limit_s: int) -> int:
    """Validate a walking time limit in seconds and return it in milliseconds.

    Raises
    ------
    BadQuestion
        Not between 1 second and 12 hours.

    """
    if not 1 <= limit_s <= MAX_LIMIT_S:
        raise BadQuestion(f"步行时限 {limit_s} 秒不合理，应在 1 到 {MAX_LIMIT_S} 秒之间")
    return int(limit_s) * 1000


def find_network_entry_junctions(
    cost: Costs, points: Snap, foot: AccessCosts, *, towards: bool
) -> tuple[Ints, Ints, Ints]:
    """Return the junctions at which searches for snapped points enter the network, with the time to each.

    Returns
    -------
    (K,) point, (K,) junction, (K,) milliseconds
        Blocked entries are left out.

    """
    net = cost.net
    on = np.flatnonzero(points.edge >= 0)
    edge = points.edge[on]
    ends = (foot.from_u, foot.from_v) if towards else (foot.to_u, foot.to_v)
    who = [on, on]
    node = [net.u[edge], net.v[edge]]
    ms = [ends[0][on], ends[1][on]]
    if net.stations:
        stations = snap_mid_edge_junctions(net)
        base = compute_times_to_edge_ends(cost, stations)
        if towards:
            at, point = find_pairs_on_same_edge(stations, points)
            ms.append(compute_same_edge_times(stations, base, points, foot, (at, point)))
        else:
            point, at = find_pairs_on_same_edge(points, stations)
            ms.append(compute_same_edge_times(points, foot, stations, base, (point, at)))
        who.append(point)
        node.append(np.array([station.node for station in net.stations], np.int64)[at])
    who_all = np.concatenate(who)
    node_all = np.concatenate(node)
    ms_all = np.concatenate(ms)
    good = (ms_all < UNREACHED) & ~cost.shut[node_all]
    return who_all[good], node_all[good], ms_all[good]


@dataclass(frozen=True)
class Reach:
    """The walking time from every junction to the nearest facility of each type.

    Parameters
    ----------
    cost, limit_ms
        For whom, and how far.
    needs, places
        Keys of the needs, and the facilities of each.
    time_ms
        Per need (N,) milliseconds from every junction, `UNREACHED` beyond the limit.

    """

    cost: Costs
    limit_ms: int
    needs: tuple[str, ...]
    places: tuple[Snap, ...]
    time_ms: tuple[Times, ...]

    def index(self, need: str) -> int:
        """Return the index of a facility type among the types that were searched.

        Raises
        ------
        BadQuestion
            The answer does not know it.

        """
        if need not in self.needs:
            raise BadQuestion(f"没有算过“{need}”；算过的有：{'、'.join(self.needs)}")
        return self.needs.index(need)

    @cached_property
    def _tree_cache(self) -> dict[int, tuple[Ints, Ints]]:
        """The cached shortest-path trees, by index of the facility type."""
        return {}

    def tree(self, number: int) -> tuple[Ints, Ints]:
        """Return each junction's next junction towards its nearest facility (-1 at the last), and that facility.

        Notes
        -----
        A function of the times alone: of several equally fast ways on, the lowest junction; of several equally near
        facilities at one junction, the first. So every method of computing the times gives the same ways.

        """
        if number not in self._tree_cache:
            self._tree_cache[number] = _build_shortest_path_tree(self.cost, self.places[number], self.time_ms[number])
        return self._tree_cache[number]

    def at(self, doors: Snap) -> tuple[Times, Times]:
        """Return the walking milliseconds and the nearest facility for every home and facility type.

        Returns
        -------
        (D, C) int32, (D, C) int32
            `UNREACHED` and -1 where out of reach.

        """
        foot = compute_times_to_edge_ends(self.cost, doors)
        time = np.empty((len(doors), len(self.needs)), np.int32)
        which = np.empty_like(time)
        for number in range(len(self.needs)):
            time[:, number], which[:, number], _ = compute_home_to_facility_times(self, number, doors, foot)
        return time, which

    def seconds(self, doors: Snap) -> Times:
        """Return the walking seconds for every home and facility type, shape (D, C); -1 is out of reach."""
        foot = compute_times_to_edge_ends(self.cost, doors)
        columns = [
            compute_home_to_facility_times(self, number, doors, foot, facility=False)[0]
            for number in range(len(self.needs))
        ]
        return round_up_to_seconds(np.stack(columns, axis=1)) if columns else np.empty((len(doors), 0), np.int32)


def compute_home_to_facility_times(
    reach: Reach, number: int, doors: Snap, foot: AccessCosts, *, facility: bool = True
) -> tuple[Times, Times, Ints]:
    """Return each home's milliseconds to one facility type, that facility, and the first junction (-1 if none).

    Returns
    -------
    (D,) int32, (D,) int32, (D,) int64

    """
    net = reach.cost.net
    labels_ms = reach.time_ms[number]
    who, node, ms = find_network_entry_junctions(reach.cost, doors, foot, towards=False)
    total = ms + np.where(labels_ms[node] < UNREACHED, labels_ms[node].astype(np.int64), BLOCKED)
    points = reach.places[number]
    pairs = find_pairs_on_same_edge(doors, points)
    # A facility on the home's own edge is reached without passing any junction, so the search misses it.
    direct = compute_same_edge_times(doors, foot, points, compute_times_to_edge_ends(reach.cost, points), pairs)
    if facility:
        _, root = reach.tree(number)
        item = np.concatenate([root[node], pairs[1]])
    else:
        item = np.zeros(len(node) + len(pairs[1]), np.int64)
    first = np.concatenate([node, np.full(len(pairs[0]), -1)])
    door = np.concatenate([who, pairs[0]])
    total = np.concatenate([total, direct])
    order = np.lexsort((first, item, total, door))
    best = order[np.flatnonzero(np.diff(door[order], prepend=-1))]
    best = best[total[best] <= reach.limit_ms]
    time = np.full(len(doors), UNREACHED, np.int32)
    which = np.full(len(doors), -1, np.int32)
    ahead = np.full(len(doors), -1, np.int64)
    time[door[best]] = total[best]
    which[door[best]] = item[best]
    ahead[door[best]] = first[best]
    assert net.size == len(labels_ms)  # noqa: S101  an answer of another network would be read without an error
    return time, which, ahead


def _build_shortest_path_tree(cost: Costs, points: Snap, time: Times) -> tuple[Ints, Ints]:
    topology = cost.net.topology
    wide = np.where(time < UNREACHED, time.astype(np.int64), BLOCKED)
    tight = np.flatnonzero(wide[topology.rows] + cost.to_goal == wide[topology.indices])
    parent = np.full(cost.net.size, -1, np.int64)
    # Slots ascend by row; assigned backwards, the lowest row is written last and stays.
    parent[topology.indices[tight][::-1]] = topology.rows[tight][::-1]
    parent[time == UNREACHED] = -1
    who, node, ms = find_network_entry_junctions(cost, points, compute_times_to_edge_ends(cost, points), towards=True)
    order = np.lexsort((who, ms, node))
    first = order[np.flatnonzero(np.diff(node[order], prepend=-1))]
    first = first[ms[first] == wide[node[first]]]
    facility = np.full(cost.net.size, -1, np.int64)
    parent[node[first]] = -1
    facility[node[first]] = who[first]
    root = np.where(parent < 0, np.arange(cost.net.size), parent)
    # Pointer jumping: each round doubles how far every junction has looked towards its root.
    while (root[root] != root).any():
        root = root[root]
    return parent, facility[root]


def nearest(
    cost: Costs,
    sources: Mapping[str, Snap],
    limit_s: int = 600,
    *,
    kernel: bool | None = None,  # noqa: ARG001 - released
) -> Reach:
    """Compute the walking time to the nearest facility of each type, by one multi-source search per type.

    Parameters
    ----------
    cost
        The network as one walker feels it.
    sources
        The facilities of each need. One that is not attached reaches nobody (`Snap.report` names it).
    limit_s
        How far to look.
    kernel
        Has no effect; accepted because earlier versions had a compiled search.

    Raises
    ------
    BadQuestion
        The limit is not between 1 second and 12 hours.

    """
    limit_ms = convert_limit_to_ms(limit_s)
    starts: list[SearchStarts] = []
    for points in sources.values():
        _, node, ms = find_network_entry_junctions(cost, points, compute_times_to_edge_ends(cost, points), towards=True)
        starts.append((node, ms))
    time = compute_junction_times(cost, starts, limit_ms) if starts else []
    return Reach(cost, limit_ms, tuple(sources), tuple(sources.values()), tuple(time))


def select_k_nearest_per_group(group: Ints, time: Ints, item: Ints, k: int) -> Ints:
    """Return the indices of each group's k smallest (time, item) rows, each item once, sorted by group.

    >>> select_k_nearest_per_group(np.array([0, 0, 0, 1]), np.array([5, 3, 4, 9]), np.array([7, 7, 8, 7]), 2).tolist()
    [1, 2, 3]
    """
    order = np.lexsort((time, item, group))
    fresh = (np.diff(group[order], prepend=-1) != 0) | (np.diff(item[order], prepend=-1) != 0)
    order = order[fresh]
    order = order[np.lexsort((item[order], time[order], group[order]))]
    begins = np.flatnonzero(np.diff(group[order], prepend=-1))
    rank = np.arange(len(order)) - np.repeat(begins, np.diff(np.append(begins, len(order))))
    chosen: Ints = order[rank < k]
    return chosen


@dataclass(frozen=True)
class Several:
    """The k nearest facilities of one type from every junction, in compressed rows.

    Parameters
    ----------
    indptr
        (N + 1,) junction n has the entries `indptr[n]:indptr[n + 1]`, nearest first.
    time_ms, facility
        Entries; of equally near facilities the first comes first.

    """

    cost: Costs
    limit_ms: int
    k: int
    places: Snap
    indptr: Ints
    time_ms: Ints
    facility: Ints

    def at(self, doors: Snap) -> tuple[Times, Times]:
        """Return each home's k nearest times (ms) and facilities, shape (D, k), padded with `UNREACHED` and -1."""
        foot = compute_times_to_edge_ends(self.cost, doors)
        who, node, ms = find_network_entry_junctions(self.cost, doors, foot, towards=False)
        count = np.diff(self.indptr)[node]
        row = np.repeat(self.indptr[node] - (np.cumsum(count) - count), count) + np.arange(int(count.sum()))
        pairs = find_pairs_on_same_edge(doors, self.places)
        direct = compute_same_edge_times(
            doors, foot, self.places, compute_times_to_edge_ends(self.cost, self.places), pairs
        )
        door = np.concatenate([np.repeat(who, count), pairs[0]])
        total = np.concatenate([np.repeat(ms, count) + self.time_ms[row], direct])
        item = np.concatenate([self.facility[row], pairs[1]])
        near = np.flatnonzero(total <= self.limit_ms)
        chosen = near[select_k_nearest_per_group(door[near], total[near], item[near], self.k)]
        time = np.full((len(doors), self.k), UNREACHED, np.int32)
        which = np.full((len(doors), self.k), -1, np.int32)
        rank = np.arange(len(chosen)) - np.searchsorted(door[chosen], door[chosen])
        time[door[chosen], rank] = total[chosen]
        which[door[chosen], rank] = item[chosen]
        return time, which


def several(
    cost: Costs,
    points: Snap,
    k: int,
    limit_s: int = 600,
    *,
    kernel: bool | None = None,  # noqa: ARG001 - released
) -> Several:
    """Find the k nearest facilities of one type from every junction, by one truncated search per facility.

    Raises
    ------
    BadQuestion
        k is below 1, or the limit is not between 1 second and 12 hours.

    """
    if k < 1:
        raise BadQuestion(f"要找最近的 {k} 个设施，至少要一个")
    limit_ms = convert_limit_to_ms(limit_s)
    starts = list_search_start_junctions(cost, points, towards=True)
    rows: list[tuple[Ints, Ints, Ints]] = []
    for number, node, ms in search_from_each_start(cost, starts, limit_ms):
        rows.append((node, ms.astype(np.int64), np.full(len(node), number)))
    empty = np.empty(0, np.int64)
    node, ms_all, item = (
        np.concatenate([empty, *column]) for column in (zip(*rows, strict=True) if rows else [()] * 3)
    )
    chosen = select_k_nearest_per_group(node, ms_all, item, k)
    indptr = np.searchsorted(node[chosen], np.arange(cost.net.size + 1))
    return Several(cost, limit_ms, k, points, indptr, ms_all[chosen], item[chosen])


def list_search_start_junctions(cost: Costs, points: Snap, *, towards: bool) -> list[SearchStarts]:
    """Return the starting junctions and times of one search for each snapped point."""
    who, node, ms = find_network_entry_junctions(
        cost, points, compute_times_to_edge_ends(cost, points), towards=towards
    )
    order = np.argsort(who, kind="stable")
    cut = np.searchsorted(who[order], np.arange(1, len(points)))
    return list(zip(np.split(node[order], cut), np.split(ms[order], cut), strict=True)) if len(points) else []
