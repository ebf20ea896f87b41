"""The nearest facility of each type, and the walking time to it, from every junction and every home.

A "need" is a facility type, a "door" a home's snapped entrance, and `foot` the times between snapped points and the
ends of their edges. In array shapes, N counts junctions, D doors and C facility types.

An edge runs between the junctions `u` and `v`. Stored times are int32 milliseconds, where `UNREACHED`, the largest
int32, means out of reach. Times are added as int64, where `BLOCKED` is a mark far above any sum of int32 times.
"""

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
    seconds = -(-ms.astype(np.int64) // 1000)  # rounded up
    return np.where(ms >= UNREACHED, -1, seconds).astype(np.int32)


def _mark_run_starts(numbers: Ints) -> NDArray[np.bool_]:
    """Return a mask of the non-negative numbers that differ from the one before; the first always does."""
    is_start: NDArray[np.bool_] = np.diff(numbers, prepend=-1) != 0
    return is_start


def convert_limit_to_ms(limit_s: int) -> int:
    """Validate a walking time limit in seconds and return it in milliseconds.

    Raises
    ------
    BadQuestion
        Not between 1 second and 12 hours.

    """
    if not 1 <= limit_s <= MAX_LIMIT_S:
        raise BadQuestion(f"步行时限 {limit_s} 秒无效，须在 1 至 {MAX_LIMIT_S} 秒之间")
    return int(limit_s) * 1000


def find_network_entry_junctions(
    cost: Costs, points: Snap, foot: AccessCosts, *, towards: bool
) -> tuple[Ints, Ints, Ints]:
    """Return the junctions at which searches for snapped points enter the network, with the time to each.

    With `towards` the times are those of walking from the junction to the point; without it, the other way.

    Returns
    -------
    (K,) point, (K,) junction, (K,) milliseconds
        Blocked entries are left out.

    """
    net = cost.net
    attached = np.flatnonzero(points.edge >= 0)
    edge = points.edge[attached]
    u_ms, v_ms = (foot.from_u, foot.from_v) if towards else (foot.to_u, foot.to_v)

    # A point enters at both ends of its edge.
    point_parts = [attached, attached]
    node_parts = [net.u[edge], net.v[edge]]
    ms_parts = [u_ms[attached], v_ms[attached]]

    # A what-if link is a trial way, which begins and ends at new junctions in the middle of edges (`net.stations`).
    # A point also enters at any of those that lies on its own edge.
    if net.stations:
        stations = snap_mid_edge_junctions(net)
        station_costs = compute_times_to_edge_ends(cost, stations)
        # Both functions take the side from which one walks first, and the side to which one walks second.
        if towards:  # from the station to the point
            station_index, point = find_pairs_on_same_edge(stations, points)
            ms_parts.append(compute_same_edge_times(stations, station_costs, points, foot, (station_index, point)))
        else:  # from the point to the station
            point, station_index = find_pairs_on_same_edge(points, stations)
            ms_parts.append(compute_same_edge_times(points, foot, stations, station_costs, (point, station_index)))

        station_nodes = np.array([station.node for station in net.stations], np.int64)
        point_parts.append(point)
        node_parts.append(station_nodes[station_index])

    all_points = np.concatenate(point_parts)
    all_nodes = np.concatenate(node_parts)
    all_ms = np.concatenate(ms_parts)
    is_passable = (all_ms < UNREACHED) & ~cost.shut[all_nodes]
    return all_points[is_passable], all_nodes[is_passable], all_ms[is_passable]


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
            raise BadQuestion(f"尚未计算“{need}”；已计算的有：{'、'.join(self.needs)}")
        return self.needs.index(need)

    @cached_property
    def _tree_cache(self) -> dict[int, tuple[Ints, Ints]]:
        """The cached shortest-path trees, by index of the facility type."""
        return {}

    def tree(self, number: int) -> tuple[Ints, Ints]:
        """Return each junction's next junction towards its nearest facility (-1 at the last), and that facility.

        `number` is the index of the facility type.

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
        facilities = np.empty_like(time)
        for number in range(len(self.needs)):
            time[:, number], facilities[:, number], _ = compute_home_to_facility_times(self, number, doors, foot)
        return time, facilities

    def seconds(self, doors: Snap) -> Times:
        """Return the walking seconds for every home and facility type, shape (D, C); -1 is out of reach."""
        foot = compute_times_to_edge_ends(self.cost, doors)
        if not self.needs:
            return np.empty((len(doors), 0), np.int32)

        columns = []
        for number in range(len(self.needs)):
            time, _facilities, _junctions = compute_home_to_facility_times(self, number, doors, foot, facility=False)
            columns.append(time)

        return round_up_to_seconds(np.stack(columns, axis=1))


def compute_home_to_facility_times(
    reach: Reach, number: int, doors: Snap, foot: AccessCosts, *, facility: bool = True
) -> tuple[Times, Times, Ints]:
    """Return each home's milliseconds to one facility type, that facility, and the first junction (-1 if none).

    `number` is the index of the facility type. With `facility=False` the facilities are not worked out, which saves
    building the shortest-path tree; every home within reach then gets facility 0.

    Returns
    -------
    (D,) int32, (D,) int32, (D,) int64

    """
    junction_ms = reach.time_ms[number]

    # The candidate walks of a door: first, one through each junction at which it enters the network.
    entry_door, entry_node, entry_ms = find_network_entry_junctions(reach.cost, doors, foot, towards=False)
    # From a junction that is out of reach, the walk gets the time `BLOCKED`, and is dropped at the limit below.
    onward_ms = np.where(junction_ms[entry_node] < UNREACHED, junction_ms[entry_node].astype(np.int64), BLOCKED)

    # A facility on the home's own edge is reached without passing any junction, so the search misses it.
    facilities = reach.places[number]
    pairs = find_pairs_on_same_edge(doors, facilities)
    direct_door, direct_facility = pairs
    facility_costs = compute_times_to_edge_ends(reach.cost, facilities)
    direct_ms = compute_same_edge_times(doors, foot, facilities, facility_costs, pairs)

    # From here on, each array has one element for each candidate walk of either kind.
    door = np.concatenate([entry_door, direct_door])
    total_ms = np.concatenate([entry_ms + onward_ms, direct_ms])
    first_junction = np.concatenate([entry_node, np.full(len(direct_door), -1)])
    if facility:
        _parent, facility_of_junction = reach.tree(number)
        facility_index = np.concatenate([facility_of_junction[entry_node], direct_facility])
    else:
        facility_index = np.zeros(len(entry_node) + len(direct_facility), np.int64)

    # Keep the fastest walk of each door: lexsort orders by its last key first, so it is the first of that door's run.
    # `order`, `fastest_walks` and `kept_walks` all hold positions in the arrays of candidate walks.
    order = np.lexsort((first_junction, facility_index, total_ms, door))
    fastest_walks = order[_mark_run_starts(door[order])]
    kept_walks = fastest_walks[total_ms[fastest_walks] <= reach.limit_ms]
    reached_doors = door[kept_walks]

    time = np.full(len(doors), UNREACHED, np.int32)
    nearest_facility = np.full(len(doors), -1, np.int32)
    next_junction = np.full(len(doors), -1, np.int64)
    time[reached_doors] = total_ms[kept_walks]
    nearest_facility[reached_doors] = facility_index[kept_walks]
    next_junction[reached_doors] = first_junction[kept_walks]
    # Times that were computed on another network would index without an error, and give wrong results.
    assert reach.cost.net.size == len(junction_ms)  # noqa: S101
    return time, nearest_facility, next_junction


def _build_shortest_path_tree(cost: Costs, points: Snap, time: Times) -> tuple[Ints, Ints]:
    """Return each junction's parent (the next junction towards its nearest facility, or -1) and that facility."""
    # A real time plus an arc's cost could equal `UNREACHED` and pass for a way on. It can never equal `BLOCKED`.
    time64 = np.where(time < UNREACHED, time.astype(np.int64), BLOCKED)
    parent = _find_next_junctions(cost, time64)
    parent[time == UNREACHED] = -1

    # An entry is a walk from a junction straight to a facility on an adjoining edge. Keep the fastest entry of each
    # junction: lexsort orders by its last key first.
    facility_costs = compute_times_to_edge_ends(cost, points)
    entry_facility, entry_node, entry_ms = find_network_entry_junctions(cost, points, facility_costs, towards=True)
    order = np.lexsort((entry_facility, entry_ms, entry_node))
    fastest_entries = order[_mark_run_starts(entry_node[order])]
    direct_node = entry_node[fastest_entries]
    direct_ms = entry_ms[fastest_entries]
    direct_facility = entry_facility[fastest_entries]

    # A junction for which the search found nothing faster than that walk is a root of the tree.
    is_root = direct_ms == time64[direct_node]
    roots = direct_node[is_root]
    parent[roots] = -1
    facility_of_root = np.full(cost.net.size, -1, np.int64)
    facility_of_root[roots] = direct_facility[is_root]

    return parent, facility_of_root[_find_tree_roots(parent)]


def _find_next_junctions(cost: Costs, time_ms: Ints) -> Ints:
    """Return for each junction the lowest neighbour that a fastest way passes next, or -1 if there is none."""
    # The search runs backwards from the facilities, so the graph is stored transposed: an arc's row is the junction
    # to which one walks, and its column the one from which one walks.
    walk_from = cost.net.topology.indices
    walk_to = cost.net.topology.rows
    arc_ms = cost.to_goal  # the time to walk each arc, in the order of that graph
    # A fastest way uses an arc if the arc's cost is just the difference between the times at its ends.
    used_arcs = np.flatnonzero(time_ms[walk_to] + arc_ms == time_ms[walk_from])

    # A junction may have several such arcs, and NumPy keeps the last value that is assigned to an index. The arcs are
    # sorted by `walk_to`, so they are assigned in reverse for the lowest neighbour to stay.
    reversed_arcs = used_arcs[::-1]
    next_junction = np.full(cost.net.size, -1, np.int64)
    next_junction[walk_from[reversed_arcs]] = walk_to[reversed_arcs]
    return next_junction


def _find_tree_roots(parent: Ints) -> Ints:
    """Return the root above each junction; one whose parent is -1 is its own root."""
    ancestor = np.where(parent < 0, np.arange(len(parent)), parent)
    # Each round replaces a junction's ancestor by that ancestor's own, until all of them are roots.
    while (ancestor[ancestor] != ancestor).any():
        ancestor = ancestor[ancestor]
    return ancestor


def nearest(
    cost: Costs,
    sources: Mapping[str, Snap],
    limit_s: int = 600,
    *,
    kernel: bool | None = None,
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
    return Reach(cost, limit_ms, needs=tuple(sources), places=tuple(sources.values()), time_ms=tuple(time))


def select_k_nearest_per_group(group: Ints, time: Ints, item: Ints, k: int) -> Ints:
    """Return the indices of each group's k smallest (time, item) rows, each item once, sorted by group.

    >>> select_k_nearest_per_group(np.array([0, 0, 0, 1]), np.array([5, 3, 4, 9]), np.array([7, 7, 8, 7]), 2).tolist()
    [1, 2, 3]
    """
    # Keep the fastest row of each item in each group: lexsort orders by its last key first.
    order = np.lexsort((time, item, group))
    is_first_of_item = _mark_run_starts(group[order]) | _mark_run_starts(item[order])
    item_rows = order[is_first_of_item]

    # Sort those rows by group, fastest first, and number them from 0 within each group.
    ranked_rows = item_rows[np.lexsort((item[item_rows], time[item_rows], group[item_rows]))]
    group_starts = np.flatnonzero(_mark_run_starts(group[ranked_rows]))
    group_sizes = np.diff(np.append(group_starts, len(ranked_rows)))
    rank = np.arange(len(ranked_rows)) - np.repeat(group_starts, group_sizes)
    nearest_rows: Ints = ranked_rows[rank < k]
    return nearest_rows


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
        entry_door, entry_node, entry_ms = find_network_entry_junctions(self.cost, doors, foot, towards=False)

        # The candidate walks of a door: first, to each facility stored for a junction at which it enters the network.
        rows_per_entry = np.diff(self.indptr)[entry_node]
        stored_rows = _concatenate_ranges(starts=self.indptr[entry_node], lengths=rows_per_entry)
        indirect_door = np.repeat(entry_door, rows_per_entry)
        indirect_ms = np.repeat(entry_ms, rows_per_entry) + self.time_ms[stored_rows]

        # Then, to each facility on the door's own edge, without passing a junction.
        pairs = find_pairs_on_same_edge(doors, self.places)
        direct_door, direct_facility = pairs
        facility_costs = compute_times_to_edge_ends(self.cost, self.places)
        direct_ms = compute_same_edge_times(doors, foot, self.places, facility_costs, pairs)

        door = np.concatenate([indirect_door, direct_door])
        total_ms = np.concatenate([indirect_ms, direct_ms])
        facility = np.concatenate([self.facility[stored_rows], direct_facility])
        within_limit = np.flatnonzero(total_ms <= self.limit_ms)
        chosen = select_k_nearest_per_group(door[within_limit], total_ms[within_limit], facility[within_limit], self.k)
        kept_walks = within_limit[chosen]

        # The kept walks are sorted by door, nearest first, so a walk's rank is its distance from its door's first.
        sorted_doors = door[kept_walks]
        first_walk_of_door = np.searchsorted(sorted_doors, sorted_doors)
        rank = np.arange(len(kept_walks)) - first_walk_of_door

        time = np.full((len(doors), self.k), UNREACHED, np.int32)
        facilities = np.full((len(doors), self.k), -1, np.int32)
        time[sorted_doors, rank] = total_ms[kept_walks]
        facilities[sorted_doors, rank] = facility[kept_walks]
        return time, facilities


def _concatenate_ranges(starts: Ints, lengths: Ints) -> Ints:
    """Return ranges of numbers one after another: the starts [10, 4] and lengths [3, 2] give [10, 11, 12, 4, 5]."""
    start_in_result = np.cumsum(lengths) - lengths
    shifts = np.repeat(starts - start_in_result, lengths)
    numbers: Ints = np.arange(int(lengths.sum())) + shifts
    return numbers


def several(
    cost: Costs,
    points: Snap,
    k: int,
    limit_s: int = 600,
    *,
    kernel: bool | None = None,
) -> Several:
    """Find the k nearest facilities of one type from every junction, by one truncated search per facility.

    Raises
    ------
    BadQuestion
        k is below 1, or the limit is not between 1 second and 12 hours.

    """
    if k < 1:
        raise BadQuestion(f"查找的设施数量不能少于 1 个，当前为 {k} 个")

    limit_ms = convert_limit_to_ms(limit_s)
    starts = list_search_start_junctions(cost, points, towards=True)

    empty = np.empty(0, np.int64)  # something to concatenate if no search runs
    node_parts = [empty]
    ms_parts = [empty]
    facility_parts = [empty]
    for facility_index, reached_nodes, ms in search_from_each_start(cost, starts, limit_ms):
        node_parts.append(reached_nodes)
        ms_parts.append(ms.astype(np.int64))
        facility_parts.append(np.full(len(reached_nodes), facility_index))

    node = np.concatenate(node_parts)
    ms_all = np.concatenate(ms_parts)
    facility = np.concatenate(facility_parts)
    nearest_rows = select_k_nearest_per_group(node, ms_all, facility, k)
    # The rows are sorted by junction, so this finds where each junction's rows begin.
    indptr = np.searchsorted(node[nearest_rows], np.arange(cost.net.size + 1))
    return Several(cost, limit_ms, k, points, indptr, ms_all[nearest_rows], facility[nearest_rows])


def list_search_start_junctions(cost: Costs, points: Snap, *, towards: bool) -> list[SearchStarts]:
    """Return the starting junctions and times of one search for each snapped point."""
    access_costs = compute_times_to_edge_ends(cost, points)
    point, node, ms = find_network_entry_junctions(cost, points, access_costs, towards=towards)
    if not len(points):
        return []

    # Sort the entries by point, and cut them where the next point begins.
    order = np.argsort(point, kind="stable")
    cuts = np.searchsorted(point[order], np.arange(1, len(points)))
    return list(zip(np.split(node[order], cuts), np.split(ms[order], cuts), strict=True))
