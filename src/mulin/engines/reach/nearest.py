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
from typing import NamedTuple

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


def _find_entries_at_link_junctions(
    cost: Costs, points: Snap, foot: AccessCosts, *, towards: bool
) -> tuple[Ints, Ints, Ints]:
    """Return the point, junction and milliseconds for each station that lies on a point's edge.

    A station is an extra junction in the middle of an edge, where a proposed new path joins the network. On an edge
    u--point--station--v, the point reaches the station without passing u or v.
    """
    stations = snap_mid_edge_junctions(cost.net)
    station_costs = compute_times_to_edge_ends(cost, stations)
    # In these calls the origins of the walks come first, and the destinations second.
    if towards:  # from the station to the point
        station_index, point = find_pairs_on_same_edge(stations, points)
        ms = compute_same_edge_times(stations, station_costs, points, foot, (station_index, point))
    else:  # from the point to the station
        point, station_index = find_pairs_on_same_edge(points, stations)
        ms = compute_same_edge_times(points, foot, stations, station_costs, (point, station_index))

    station_nodes = np.array([station.node for station in cost.net.stations], np.int64)
    return point, station_nodes[station_index], ms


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

    # Each part is (points, junctions, milliseconds). A point enters at both ends of its edge.
    parts = [(attached, net.u[edge], u_ms[attached]), (attached, net.v[edge], v_ms[attached])]
    if net.stations:
        parts.append(_find_entries_at_link_junctions(cost, points, foot, towards=towards))

    all_points, all_nodes, all_ms = (np.concatenate(column) for column in zip(*parts, strict=True))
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
        Ties go to the junction, or the facility, with the lowest number. So the result depends only on the times, and
        not on the method that computed them.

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


class _Walks(NamedTuple):
    """Possible walks from homes to facilities, as parallel arrays with one element for each walk."""

    door: Ints
    ms: Ints
    facility: Ints
    first_junction: Ints  # -1 for a walk that passes no junction

    def select(self, rows: Ints | NDArray[np.bool_]) -> _Walks:
        return _Walks(self.door[rows], self.ms[rows], self.facility[rows], self.first_junction[rows])

    def concatenate(self, other: _Walks) -> _Walks:
        return _Walks._make(np.concatenate(columns) for columns in zip(self, other, strict=True))


def _list_direct_walks(cost: Costs, doors: Snap, foot: AccessCosts, facilities: Snap) -> _Walks:
    """Return the walks to facilities on a home's own edge, which pass no junction, so that a search misses them."""
    pairs = find_pairs_on_same_edge(doors, facilities)
    door, facility = pairs
    facility_costs = compute_times_to_edge_ends(cost, facilities)
    ms = compute_same_edge_times(doors, foot, facilities, facility_costs, pairs)
    return _Walks(door, ms, facility, first_junction=np.full(len(door), -1))


def _list_candidate_walks(
    reach: Reach, number: int, doors: Snap, foot: AccessCosts, *, with_facilities: bool
) -> _Walks:
    """Return a walk through each junction at which a home enters the network, and then the direct walks."""
    junction_ms = reach.time_ms[number]
    door, junction, ms_to_junction = find_network_entry_junctions(reach.cost, doors, foot, towards=False)
    # From a junction that is out of reach, the walk takes the time `BLOCKED`, which is beyond any limit.
    onward_ms = np.where(junction_ms[junction] < UNREACHED, junction_ms[junction].astype(np.int64), BLOCKED)
    direct_walks = _list_direct_walks(reach.cost, doors, foot, reach.places[number])

    if with_facilities:
        _parent, facility_of_junction = reach.tree(number)
        facility = facility_of_junction[junction]
    else:  # 0 is only a placeholder
        facility = np.zeros(len(door), np.int64)
        direct_walks = direct_walks._replace(facility=np.zeros(len(direct_walks.door), np.int64))

    return _Walks(door, ms_to_junction + onward_ms, facility, first_junction=junction).concatenate(direct_walks)


def _keep_fastest_walk_of_each_door(walks: _Walks) -> _Walks:
    # lexsort orders by its last key first: by door, then by time, and a tie by facility and junction.
    order = np.lexsort((walks.first_junction, walks.facility, walks.ms, walks.door))
    is_first_of_door = _mark_run_starts(walks.door[order])
    return walks.select(order[is_first_of_door])


def compute_home_to_facility_times(
    reach: Reach, number: int, doors: Snap, foot: AccessCosts, *, facility: bool = True
) -> tuple[Times, Times, Ints]:
    """Return each home's milliseconds to the nearest facility of one type, that facility, and the first junction.

    `number` is the index of the facility type. A home that is out of reach gets `UNREACHED`, -1 and -1. A caller that
    needs only the times passes `facility=False`, which saves building the shortest-path tree. The facilities that are
    returned then mean nothing.

    Returns
    -------
    (D,) int32, (D,) int32, (D,) int64

    """
    candidates = _list_candidate_walks(reach, number, doors, foot, with_facilities=facility)
    fastest = _keep_fastest_walk_of_each_door(candidates)
    walks = fastest.select(fastest.ms <= reach.limit_ms)

    time = np.full(len(doors), UNREACHED, np.int32)
    nearest_facility = np.full(len(doors), -1, np.int32)
    next_junction = np.full(len(doors), -1, np.int64)
    time[walks.door] = walks.ms
    nearest_facility[walks.door] = walks.facility
    next_junction[walks.door] = walks.first_junction
    # Times that were computed on another network would index without an error, and give wrong results.
    assert reach.cost.net.size == len(reach.time_ms[number])  # noqa: S101
    return time, nearest_facility, next_junction


def _build_shortest_path_tree(cost: Costs, points: Snap, time: Times) -> tuple[Ints, Ints]:
    """Return each junction's parent (the next junction towards its nearest facility, or -1) and that facility."""
    # Parents are found by testing whether one time plus an arc's cost equals another. Such a sum could equal
    # `UNREACHED` by chance, so that mark is replaced by `BLOCKED`, which is too large for that.
    time64 = np.where(time < UNREACHED, time.astype(np.int64), BLOCKED)
    parent = _find_next_junctions(cost, time64)
    parent[time == UNREACHED] = -1

    # The way ends at a root: a junction from which one walks straight to the facility.
    roots, root_facilities = _find_last_junctions(cost, points, time64)
    parent[roots] = -1

    # Every other junction has the facility of the root that its way leads to.
    facility_of_root = np.full(cost.net.size, -1, np.int64)
    facility_of_root[roots] = root_facilities
    return parent, facility_of_root[_find_tree_roots(parent)]


def _find_last_junctions(cost: Costs, facilities: Snap, time_ms: Ints) -> tuple[Ints, Ints]:
    """Return the junctions whose fastest way goes straight to a facility on an adjoining edge, and those facilities."""
    facility_costs = compute_times_to_edge_ends(cost, facilities)
    facility, junction, ms = find_network_entry_junctions(cost, facilities, facility_costs, towards=True)

    # Keep the fastest such walk of each junction: lexsort orders by its last key first.
    order = np.lexsort((facility, ms, junction))
    fastest = order[_mark_run_starts(junction[order])]

    # `time_ms` is each junction's best time by any way. A walk that takes longer is beaten by a way via a neighbour.
    is_best_way = ms[fastest] == time_ms[junction[fastest]]
    best = fastest[is_best_way]
    return junction[best], facility[best]


def _find_next_junctions(cost: Costs, time_ms: Ints) -> Ints:
    """Return for each junction the lowest neighbour that a fastest way passes next, or -1 if there is none."""
    # The topology is a sparse matrix with a cell for each walk between neighbours (an arc). It is laid out for
    # searching backwards from a goal, so the column (`indices`) is the walk's start and the row its end. These three
    # arrays have one element for each cell, row by row.
    walk_from = cost.net.topology.indices
    walk_to = cost.net.topology.rows
    arc_ms = cost.to_goal

    # `time_ms` is each junction's time to its nearest facility. If A has 50 s, its neighbour B has 30 s, and walking
    # from A to B takes 20 s, then a fastest way from A goes on to B.
    used_arcs = np.flatnonzero(time_ms[walk_to] + arc_ms == time_ms[walk_from])

    # A junction may have several such arcs, say to the neighbours 3 and 7. NumPy keeps the last value that is assigned
    # to an index, so the arcs are reversed: 7 is assigned first, and then overwritten by 3.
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

    def _list_walks_through_junctions(self, doors: Snap, foot: AccessCosts) -> _Walks:
        """Return a walk to each facility that is stored for a junction at which a home enters the network."""
        door, junction, ms_to_junction = find_network_entry_junctions(self.cost, doors, foot, towards=False)

        # A junction with three stored facilities gives three walks, so its door and time are repeated three times.
        facility_counts = np.diff(self.indptr)[junction]
        stored_rows = _concatenate_ranges(starts=self.indptr[junction], lengths=facility_counts)
        return _Walks(
            door=np.repeat(door, facility_counts),
            ms=np.repeat(ms_to_junction, facility_counts) + self.time_ms[stored_rows],
            facility=self.facility[stored_rows],
            first_junction=np.repeat(junction, facility_counts),
        )

    def at(self, doors: Snap) -> tuple[Times, Times]:
        """Return each home's k nearest times (ms) and facilities, shape (D, k), padded with `UNREACHED` and -1."""
        foot = compute_times_to_edge_ends(self.cost, doors)
        indirect_walks = self._list_walks_through_junctions(doors, foot)
        candidates = indirect_walks.concatenate(_list_direct_walks(self.cost, doors, foot, self.places))
        in_reach = candidates.select(candidates.ms <= self.limit_ms)
        walks = in_reach.select(select_k_nearest_per_group(in_reach.door, in_reach.ms, in_reach.facility, self.k))

        # The walks are sorted by door, nearest first. The doors [4, 4, 9] have their first walks at the positions
        # [0, 0, 2], which gives the ranks [0, 1, 0].
        first_walk_of_door = np.searchsorted(walks.door, walks.door)
        rank = np.arange(len(walks.door)) - first_walk_of_door

        time = np.full((len(doors), self.k), UNREACHED, np.int32)
        facilities = np.full((len(doors), self.k), -1, np.int32)
        time[walks.door, rank] = walks.ms
        facilities[walks.door, rank] = walks.facility
        return time, facilities


def _concatenate_ranges(starts: Ints, lengths: Ints) -> Ints:
    """Return ranges of numbers one after another: the starts [10, 4] and lengths [3, 2] give [10, 11, 12, 4, 5]."""
    # In the example, the ranges begin at the positions 0 and 3 of the result, so 10 - 0 and 4 - 3 are added to the
    # positions 0 to 4: the shifts are [10, 10, 10, 1, 1].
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
