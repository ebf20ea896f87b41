"""What-if analysis: exact incremental updates of walking times when a facility, gate or way changes.

For each need (a type of facility), a `Reach` holds the facilities (`places`) and every junction's walking time to the
nearest of them. Facilities are given as a `Snap`: a list of points, each attached to its nearest way. A junction is
*stale* if a change has broken its route, so that its time must be found again. A *start* of a search is a junction with
a time that it could have; the search keeps the least one, and spreads it to the neighbours.

The network's `topology` is a sparse matrix with one entry, called a slot, for each junction and each of its neighbours.
Slot `s` lies in row `rows[s]` and column `indices[s]`, and the slots of row `r` run from `indptr[r]` up to
`indptr[r + 1]`. Each slot has two times:

- `cost.to_goal[s]` is the walk from the column's junction to the row's. Searches use it, since they spread outwards
  from the facilities, against the direction of the walk.
- `cost.from_start[s]` is the walk from the row's junction to the column's.

An arc `(row, column)` in this module therefore stands for the walk from `column` to `row`.
"""

from __future__ import annotations

import heapq
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace

import numpy as np
from numpy.typing import NDArray

from mulin.engines.reach.costs import UNREACHED, Costs
from mulin.engines.reach.errors import BadQuestion
from mulin.engines.reach.nearest import Reach, find_network_entry_junctions
from mulin.engines.reach.search import SearchStarts
from mulin.engines.reach.snap import Snap, compute_times_to_edge_ends

Ints = NDArray[np.int64]
Times = NDArray[np.int32]


@dataclass(frozen=True)
class Delta:
    """A hypothetical change to paths or facilities, with the walking times that it alters.

    Parameters
    ----------
    before
        The answer it starts from; it is left as it is.
    cost, places
        Costs and facilities afterwards.
    nodes, time_ms
        Per need: the junctions whose time changes, ascending, and their new times (`UNREACHED` = no longer reached).

    """

    before: Reach
    cost: Costs
    places: tuple[Snap, ...]
    nodes: tuple[Ints, ...]
    time_ms: tuple[Times, ...]

    def touched(self) -> int:
        """Return the number of walking times (per junction and facility type) that change."""
        return sum(len(nodes) for nodes in self.nodes)

    def reach(self) -> Reach:
        """Return all walking times after the change; unchanged facility types share the earlier result's arrays."""
        size = self.cost.net.size
        rows = []
        for old_times, nodes, time in zip(self.before.time_ms, self.nodes, self.time_ms, strict=True):
            row = old_times
            has_new_junctions = len(old_times) < size  # added by a link
            if len(nodes) or has_new_junctions:
                row = np.concatenate([old_times, np.full(size - len(old_times), UNREACHED, np.int32)])
                row[nodes] = time
            rows.append(row)

        return replace(self.before, cost=self.cost, places=self.places, time_ms=tuple(rows))


def what_if(
    reach: Reach,
    *,
    add: Mapping[str, Snap] | None = None,
    remove: Mapping[str, Sequence[int]] | None = None,
    cost: Costs | None = None,
) -> Delta:
    """Compute the exact walking times after a change by updating the earlier result.

    Parameters
    ----------
    reach
        The answer now.
    add
        New facilities by need; they are numbered after those that stay.
    remove
        Facilities (by number) that go, by need.
    cost
        The same walker's times on the same network after a change: a way or gate closed, another hour of the day, or a
        new path added. None means that the ways stay as they are.

    Raises
    ------
    BadQuestion
        An unknown need or facility, or costs of another network.

    Notes
    -----
    A junction's time can only rise if its route used something that is now gone or slower. Those junctions are stale:
    their times are forgotten, and found again by a search that starts from their neighbours. The same search also
    starts from every new facility and every arc that became faster. Times are integers, so the result is exactly that
    of a full computation.

    """
    new_cost = cost or reach.cost
    # A link (a proposed new path) makes an extended copy of the network, which is marked by having `links_from`.
    has_links = new_cost.net.links_from is not None
    if new_cost.net is not reach.cost.net and not has_links:
        raise BadQuestion("前后路网不一致，无法比较")

    add = add or {}
    remove = remove or {}
    for key in {*add, *remove}:
        reach.index(key)  # raises for an unknown need

    has_same_costs = new_cost is reach.cost
    slower, faster = ([], []) if has_same_costs else _find_slower_and_faster_arcs(reach.cost, new_cost)
    places = []
    all_nodes = []
    all_times = []
    for need_index, need in enumerate(reach.needs):
        old_facilities = reach.places[need_index]
        added = add.get(need)
        removed_numbers = remove.get(need, ())
        facilities = _add_and_remove_facilities(old_facilities, added, removed_numbers)
        places.append(facilities)
        if facilities is old_facilities and has_same_costs:
            nodes = np.empty(0, np.int64)
            time = np.empty(0, np.int32)
        elif has_same_costs:
            nodes, time = _update_times_for_new_facilities(reach, need_index, facilities, added, removed_numbers)
        else:
            nodes, time = _update_times_for_new_costs(
                reach, need_index, facilities, new_cost, slower=slower, faster=faster
            )

        all_nodes.append(nodes)
        all_times.append(time)

    return Delta(reach, new_cost, tuple(places), tuple(all_nodes), tuple(all_times))


def _update_times_for_new_costs(
    reach: Reach,
    need_index: int,
    facilities: Snap,
    new_cost: Costs,
    *,
    slower: Iterable[tuple[int, int]],
    faster: Iterable[tuple[int, int]],
) -> tuple[Ints, Times]:
    """Return the changed junctions and times of one need after the `slower` and `faster` arcs have changed."""
    old_times = reach.time_ms[need_index]
    facility_starts = _find_facility_entry_junctions(new_cost, facilities)
    stale_nodes = _find_junctions_needing_new_route(reach, need_index, facility_starts, slower)
    faster_starts = _find_dijkstra_starts_at_faster_arcs(old_times, new_cost, stale_nodes, faster)
    all_starts = _concatenate_dijkstra_starts(facility_starts, faster_starts)
    return _recompute_changed_walking_times(new_cost, old_times, stale_nodes, all_starts, reach.limit_ms)


def _update_times_for_new_facilities(
    reach: Reach, need_index: int, facilities: Snap, added: Snap | None, removed_numbers: Sequence[int]
) -> tuple[Ints, Times]:
    """Return the changed junctions and times of one need that now has these `facilities`, with costs unchanged."""
    if len(removed_numbers):  # the junctions that led to a removed facility are stale
        _parent, nearest_facility = reach.tree(need_index)
        stale_nodes = np.flatnonzero(np.isin(nearest_facility, removed_numbers))
        searched_facilities = facilities
    else:  # only the added facilities can change a time
        stale_nodes = np.empty(0, np.int64)
        searched_facilities = facilities if added is None else added

    starts = _find_facility_entry_junctions(reach.cost, searched_facilities)
    return _recompute_changed_walking_times(reach.cost, reach.time_ms[need_index], stale_nodes, starts, reach.limit_ms)


def _add_and_remove_facilities(facilities: Snap, added: Snap | None, removed_numbers: Sequence[int]) -> Snap:
    if len(removed_numbers):
        unknown_numbers = [number for number in removed_numbers if not 0 <= number < len(facilities)]
        if unknown_numbers:
            raise BadQuestion(f"第 {unknown_numbers[0]} 号设施不存在；设施共 {len(facilities)} 个")
        is_kept = np.ones(len(facilities), bool)
        is_kept[list(removed_numbers)] = False
        facilities = facilities.take(np.flatnonzero(is_kept))
    return facilities if added is None else facilities.joined(added)


def _find_facility_entry_junctions(cost: Costs, facilities: Snap) -> SearchStarts:
    """Return the junctions on each facility's edge, with the time of the walk from there to the facility."""
    access_costs = compute_times_to_edge_ends(cost, facilities)
    _facility, node, ms = find_network_entry_junctions(cost, facilities, access_costs, towards=True)
    return node, ms


def _find_slower_and_faster_arcs(before: Costs, after: Costs) -> tuple[list[tuple[int, int]], list[tuple[int, int]]]:
    """Return the walking graph's arcs (row, column) that got slower and faster; new links count as faster."""
    topology = after.net.topology
    rows = topology.rows
    columns = topology.indices

    # A link adds junctions, and so slots. Its junctions are numbered after the old ones, and slots are ordered by row
    # and column. So the slots between two old junctions are exactly the old slots, in their old order.
    # A new slot counts as impassable before the change.
    old_size = before.net.size
    is_old_slot = (rows < old_size) & (columns < old_size)
    old_weights = np.full_like(after.to_goal, UNREACHED)
    old_weights[is_old_slot] = before.to_goal

    slower = np.flatnonzero(after.to_goal > old_weights)
    faster = np.flatnonzero(after.to_goal < old_weights)
    return (
        list(zip(rows[slower].tolist(), columns[slower].tolist(), strict=True)),
        list(zip(rows[faster].tolist(), columns[faster].tolist(), strict=True)),
    )


def _compute_least_time_by_junction(entries: SearchStarts, junction_count: int) -> Ints:
    """Return each junction's least time in `entries`, or `UNREACHED`; junctions beyond the count are ignored."""
    nodes, ms = entries
    is_counted = nodes < junction_count
    least_ms = np.full(junction_count, UNREACHED, np.int64)
    np.minimum.at(least_ms, nodes[is_counted], ms[is_counted])
    return least_ms


def _find_used_final_walks(reach: Reach, need_index: int) -> SearchStarts:
    """Return the junctions from which a route goes straight to a facility, with the time of that final walk."""
    next_junction, _facility = reach.tree(need_index)  # -1 where a route goes on to no other junction
    junctions, walk_ms = _find_facility_entry_junctions(reach.cost, reach.places[need_index])

    # Both masks have one element for each possible final walk.
    is_from_last_junction = next_junction[junctions] < 0
    # A junction next to two facilities has two such walks. Its route takes the one that gives it its time.
    gives_junction_its_time = walk_ms == reach.time_ms[need_index][junctions]

    is_used = is_from_last_junction & gives_junction_its_time
    return junctions[is_used], walk_ms[is_used]


def _find_route_ends_that_got_worse(reach: Reach, need_index: int, new_entries: SearchStarts) -> list[int]:
    """Return the last junctions of routes whose final walk to a facility is now impossible or slower.

    `new_entries` are the final walks after the change: the junctions next to the facilities, with their times to these.
    """
    used_junctions, old_walk_ms = _find_used_final_walks(reach, need_index)
    junction_count = len(reach.time_ms[need_index])
    new_walk_ms = _compute_least_time_by_junction(new_entries, junction_count)[used_junctions]

    route_ends: list[int] = used_junctions[new_walk_ms > old_walk_ms].tolist()
    return route_ends


def _find_junctions_needing_new_route(
    reach: Reach, need_index: int, new_entries: SearchStarts, slower: Iterable[tuple[int, int]]
) -> Ints:
    """Return, in ascending order, the junctions whose shortest route no longer holds."""
    next_junction, _facility = reach.tree(need_index)  # each junction's next one towards its facility, or -1
    topology = reach.cost.net.topology

    # First the junctions whose own next step got worse: the walk to the facility, or to their next junction.
    queue = _find_route_ends_that_got_worse(reach, need_index, new_entries)
    queue += [
        walk_start
        for walk_end, walk_start in slower
        if walk_start < len(next_junction) and next_junction[walk_start] == walk_end
    ]

    # Then every junction whose route passes through a stale one.
    stale_nodes: set[int] = set()
    while queue:
        junction = queue.pop()
        if junction in stale_nodes:
            continue
        stale_nodes.add(junction)
        neighbours = topology.indices[topology.indptr[junction] : topology.indptr[junction + 1]]
        routed_through_junction = neighbours[next_junction[neighbours] == junction]
        queue.extend(routed_through_junction.tolist())

    return np.array(sorted(stale_nodes), np.int64)


def _find_dijkstra_starts_at_faster_arcs(
    time: Times, after: Costs, stale_nodes: Ints, faster: Iterable[tuple[int, int]]
) -> SearchStarts:
    """Return, for each arc that became faster, the junction that it leads from and that junction's time by way of it.

    For example, if the walk from A to B now takes 20 s, and B is 100 s from its facility, this gives A with 120 s.
    That needs B's old `time` to be valid, so the arc is skipped if B is unreached, stale or new.
    """
    new_junction_count = after.net.size - len(time)
    has_valid_time = np.concatenate([time < UNREACHED, np.zeros(new_junction_count, bool)])
    has_valid_time[stale_nodes] = False

    from_junctions = []
    to_junctions = []
    slots = []
    for to_junction, from_junction in faster:  # an arc names the junction that it leads to first
        if has_valid_time[to_junction]:
            from_junctions.append(from_junction)
            to_junctions.append(to_junction)
            slots.append(after.net.topology.get_arc_slot(row=to_junction, column=from_junction))

    arc_ms = after.to_goal[np.array(slots, np.int64)]
    onward_ms = time[np.array(to_junctions, np.int64)].astype(np.int64)
    return np.array(from_junctions, np.int64), onward_ms + arc_ms


def _concatenate_dijkstra_starts(first_starts: SearchStarts, second_starts: SearchStarts) -> SearchStarts:
    first_nodes, first_ms = first_starts
    second_nodes, second_ms = second_starts
    return np.concatenate([first_nodes, second_nodes]), np.concatenate([first_ms, second_ms])


def _list_slots_of_junctions(cost: Costs, nodes: Ints) -> Ints:
    """Return the slots in the rows of these junctions, row after row.

    For example, a row of 2 slots from slot 10 on and a row of 3 from slot 40 on give [10, 11, 40, 41, 42].
    """
    indptr = cost.net.topology.indptr
    row_lengths = np.diff(indptr)[nodes]  # [2, 3]
    row_offsets = np.cumsum(row_lengths) - row_lengths  # where each row begins in the result: [0, 2]
    place_in_row = np.arange(int(row_lengths.sum())) - np.repeat(row_offsets, row_lengths)  # [0, 1, 0, 1, 2]
    first_slot_of_row = np.repeat(indptr[nodes], row_lengths)  # [10, 10, 40, 40, 40]
    slots: Ints = first_slot_of_row + place_in_row
    return slots


def _find_dijkstra_starts_at_stale_border(time: Times, after: Costs, stale_nodes: Ints) -> SearchStarts:
    """Return one start for each stale junction and each of its neighbours: its time if it went by that neighbour.

    Stale junctions have the `time` `UNREACHED`. A start by way of one therefore exceeds the limit, and the caller drops
    it. What remains are the starts at the border of the stale area.
    """
    topology = after.net.topology
    slots = _list_slots_of_junctions(after, stale_nodes)
    junctions = topology.rows[slots].astype(np.int64)
    neighbours = topology.indices[slots]
    junction_to_neighbour_ms = after.from_start[slots]  # this walk leads from the row to the column
    return junctions, time[neighbours].astype(np.int64) + junction_to_neighbour_ms


def _recompute_changed_walking_times(
    after: Costs, before: Times, stale_nodes: Ints, seeds: SearchStarts, limit: int
) -> tuple[Ints, Times]:
    """Rerun Dijkstra from start points and the stale area's edge; return changed junctions and walking times."""
    old_times = np.concatenate([before, np.full(after.net.size - len(before), UNREACHED, np.int32)])
    time = old_times.copy()
    time[stale_nodes] = UNREACHED

    node, ms = _concatenate_dijkstra_starts(seeds, _find_dijkstra_starts_at_stale_border(time, after, stale_nodes))
    within_limit = ms <= limit
    node = node[within_limit]
    ms = ms[within_limit]
    _run_dijkstra_in_place(after, time, list(zip(ms.tolist(), node.tolist(), strict=True)), limit)

    nodes = np.flatnonzero(time != old_times)
    return nodes, time[nodes]


def _run_dijkstra_in_place(after: Costs, time: Times, heap: list[tuple[int, int]], limit: int) -> None:
    """Run Dijkstra's search in plain Python: a change touches few junctions, and SciPy would fill whole rows."""
    topology = after.net.topology
    # A junction has about three ways, too few for NumPy's calls; an array's `data` gives plain integers.
    first_slots = topology.indptr.data
    neighbours = topology.indices.data
    weight = after.to_goal.data
    best_ms = time.data
    heapq.heapify(heap)
    while heap:
        ms, node = heapq.heappop(heap)
        if ms >= best_ms[node]:
            continue

        best_ms[node] = ms
        for slot in range(first_slots[node], first_slots[node + 1]):
            neighbour = neighbours[slot]
            neighbour_ms = ms + weight[slot]
            if neighbour_ms < best_ms[neighbour] and neighbour_ms <= limit:
                heapq.heappush(heap, (neighbour_ms, neighbour))
