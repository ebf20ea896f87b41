"""Multi-source Dijkstra searches, truncated at a time limit.

A search begins at several junctions, each with its own initial time in milliseconds, which SciPy does not support. Each
set of starts therefore gets an extra node, a virtual source, with one arc to each of its junctions.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import NamedTuple

import numpy as np
import scipy
from numpy.typing import NDArray

from mulin.engines.reach.costs import UNREACHED, Costs

Ints = NDArray[np.int64]
Times = NDArray[np.int32]
SearchStarts = tuple[Ints, Ints]  # junctions, and milliseconds at which the search enters each

# A sparse matrix easily loses a stored zero, so each arc from a virtual source costs this much more than it should.
# A search adds it to its limit and takes it off its results.
_SOURCE_EXTRA_MS = 1.0
_MAX_DISTANCES_AT_ONCE = 4_000_000  # bounds the memory of one call of SciPy


def compute_junction_times(
    cost: Costs, starts: Sequence[SearchStarts], limit_ms: int, *, towards: bool = True
) -> list[Times]:
    """Return the least milliseconds from each set of starting points to every junction.

    Parameters
    ----------
    cost, limit_ms
        For whom, and how far.
    starts
        One set of starts per search; entries may repeat a junction.
    towards
        True gives the times for walking from each junction to the starts, False from the starts to each junction.

    Returns
    -------
    list of (N,) int32
        `UNREACHED` beyond the limit.

    """
    walking_graph = cost.goal_graph if towards else cost.start_graph
    graph = add_virtual_sources(walking_graph, starts)
    size = cost.net.size
    virtual_sources = np.arange(size, size + len(starts))
    distances = scipy.sparse.csgraph.dijkstra(graph, indices=virtual_sources, limit=limit_ms + _SOURCE_EXTRA_MS)

    rows = []
    for line in np.atleast_2d(distances):
        row = line[:size]
        # SciPy gives infinity beyond the limit. This cap makes it exactly `UNREACHED` after the subtraction.
        np.minimum(row, UNREACHED + _SOURCE_EXTRA_MS, out=row)
        row -= _SOURCE_EXTRA_MS
        rows.append(row.astype(np.int32))

    return rows


def add_virtual_sources(graph: scipy.sparse.csr_array, starts: Sequence[SearchStarts]) -> scipy.sparse.csr_array:
    """Return the graph with one virtual source node added for each set of starting points.

    An arc to a start costs its entry time plus `_SOURCE_EXTRA_MS`.
    """
    size = graph.shape[0]
    # A compressed sparse matrix stores its arcs row after row: `data` has their weights, `indices` their targets, and
    # `indptr` the running count of arcs after each row. A source is one more row, so it is appended to all three.
    weights = [graph.data]
    indices = [graph.indices]
    indptr = [graph.indptr]
    arc_count = int(graph.indptr[-1])
    for nodes, entry_ms in starts:
        # A junction that is given several times gets one arc, with its least time. For example, the junctions
        # [7, 4, 7] with the times [30, 20, 10] sort to (4, 20), (7, 10), (7, 30), of which the first two are kept.
        order = np.lexsort((entry_ms, nodes))  # by junction, then time
        sorted_nodes = nodes[order]
        is_first_of_junction = np.diff(sorted_nodes, prepend=-1) != 0  # differs from the one before; -1 is no junction
        fastest = order[is_first_of_junction]
        weights.append(entry_ms[fastest] + _SOURCE_EXTRA_MS)
        indices.append(nodes[fastest].astype(np.int32))
        arc_count += len(fastest)
        indptr.append(np.array([arc_count], np.int32))

    shape = (size + len(starts), size + len(starts))
    return scipy.sparse.csr_array(
        (np.concatenate(weights), np.concatenate(indices), np.concatenate(indptr)), shape=shape
    )


def _compute_max_reach_metres(graph: scipy.sparse.csr_array, xy: NDArray[np.float64], limit_ms: int) -> float:
    """Return a straight distance that no walk within the limit exceeds: the top speed on any arc times the limit."""
    arcs_per_junction = np.diff(graph.indptr)
    rows = np.repeat(np.arange(graph.shape[0]), arcs_per_junction)  # for each arc, the junction that it leaves
    is_passable = np.isfinite(graph.data)
    arc_vectors = xy[rows[is_passable]] - xy[graph.indices[is_passable]]
    arc_metres = np.hypot(arc_vectors[:, 0], arc_vectors[:, 1])
    arc_speeds = arc_metres / graph.data[is_passable]
    top_metres_per_ms = float(arc_speeds.max(initial=0.0))
    return max(top_metres_per_ms * limit_ms, 1.0) * 1.001


class _NumberedStarts(NamedTuple):
    number: int  # of the set among those given
    nodes: Ints
    entry_ms: Ints


def _group_starts_by_tile(
    starts: Sequence[SearchStarts], xy: NDArray[np.float64], tile_metres: float
) -> dict[tuple[int, int], list[_NumberedStarts]]:
    """Group the non-empty sets of starts by the square tile in which their first junction lies."""
    tiles: dict[tuple[int, int], list[_NumberedStarts]] = {}
    for number, (nodes, entry_ms) in enumerate(starts):
        if len(nodes):
            tile_x, tile_y = np.floor(xy[nodes[0]] / tile_metres).astype(int)
            tiles.setdefault((int(tile_x), int(tile_y)), []).append(_NumberedStarts(number, nodes, entry_ms))
    return tiles


class _JunctionLocator:
    """The junctions' positions in metres, sorted by x so that those of an area are found quickly."""

    def __init__(self, xy: NDArray[np.float64]) -> None:
        self._xy = xy
        self._by_x = np.argsort(xy[:, 0], kind="stable")
        self._sorted_x = xy[self._by_x, 0]

    def list_junctions_around(self, nodes: Ints, margin_metres: float) -> Ints:
        """Return, in ascending order, the junctions in the bounding box of `nodes`, widened by a margin."""
        nodes_xy = self._xy[nodes]
        low_x, low_y = nodes_xy.min(axis=0) - margin_metres
        high_x, high_y = nodes_xy.max(axis=0) + margin_metres

        first = np.searchsorted(self._sorted_x, low_x)
        past_last = np.searchsorted(self._sorted_x, high_x, side="right")
        with_fitting_x = self._by_x[first:past_last]
        y = self._xy[with_fitting_x, 1]
        inside: NDArray[np.int64] = np.sort(with_fitting_x[(y >= low_y) & (y <= high_y)])
        return inside


def _search_among_junctions(
    graph: scipy.sparse.csr_array, junctions: Ints, starts: Sequence[_NumberedStarts], limit_ms: int
) -> Iterator[tuple[int, Ints, Times]]:
    """Search from each set of starts in the part of the graph that consists of `junctions`, which are ascending."""
    # In the local graph, a junction's number is its position in `junctions`.
    local_graph = graph[junctions][:, junctions]
    local_size = len(junctions)
    batch_size = max(1, _MAX_DISTANCES_AT_ONCE // local_size)
    for begin in range(0, len(starts), batch_size):
        batch = starts[begin : begin + batch_size]
        local_starts = [(np.searchsorted(junctions, start.nodes), start.entry_ms) for start in batch]
        virtual_sources = np.arange(local_size, local_size + len(batch))
        distances = scipy.sparse.csgraph.dijkstra(
            add_virtual_sources(local_graph, local_starts), indices=virtual_sources, limit=limit_ms + _SOURCE_EXTRA_MS
        )

        for start, line in zip(batch, np.atleast_2d(distances), strict=True):
            reached_locally = np.flatnonzero(np.isfinite(line[:local_size]))
            yield start.number, junctions[reached_locally], (line[reached_locally] - _SOURCE_EXTRA_MS).astype(np.int32)


def search_from_each_start(
    cost: Costs, starts: Sequence[SearchStarts], limit_ms: int, *, towards: bool = True
) -> Iterator[tuple[int, Ints, Times]]:
    """Search from each set of starting points separately, yielding only the junctions it reaches.

    SciPy returns a distance to every junction of its graph for every search, which is wasteful in a whole city. But a
    walk within the limit stays near its start: ten minutes at 1.2 m/s cover at most 720 m. The starts are therefore
    grouped into square tiles, and each tile is searched in a small graph of the junctions within that distance.

    Yields
    ------
    int, (K,) junctions ascending, (K,) milliseconds
        The number of the set, in no particular order of sets.

    """
    graph = cost.goal_graph if towards else cost.start_graph
    xy = cost.net.xy[cost.net.node_point]
    max_reach_metres = _compute_max_reach_metres(graph, xy, limit_ms)
    tiles = _group_starts_by_tile(starts, xy, tile_metres=max_reach_metres)

    locator = _JunctionLocator(xy)
    for _tile, tile_starts in sorted(tiles.items()):
        start_nodes = np.concatenate([start.nodes for start in tile_starts])
        nearby_junctions = locator.list_junctions_around(start_nodes, margin_metres=max_reach_metres)
        yield from _search_among_junctions(graph, nearby_junctions, tile_starts, limit_ms)
