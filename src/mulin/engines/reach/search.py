"""Multi-source Dijkstra searches, truncated at a time limit."""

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
        True searches from goals towards those who walk to them, False along the walk.

    Returns
    -------
    list of (N,) int32
        `UNREACHED` beyond the limit.

    """
    walking_graph = cost.goal_graph if towards else cost.start_graph
    graph = add_virtual_sources(walking_graph, starts)
    size = cost.net.size
    virtual_sources = np.arange(size, size + len(starts))
    distances = scipy.sparse.csgraph.dijkstra(graph, indices=virtual_sources, limit=limit_ms + 1.0)

    rows = []
    for line in np.atleast_2d(distances):
        row = line[:size]
        np.minimum(row, UNREACHED + 1.0, out=row)
        # Take off the extra millisecond that the arcs from the virtual source carry.
        row -= 1.0
        rows.append(row.astype(np.int32))

    return rows


def add_virtual_sources(graph: scipy.sparse.csr_array, starts: Sequence[SearchStarts]) -> scipy.sparse.csr_array:
    """Return the graph with one virtual source node added for each set of starting points.

    An arc to a start costs one millisecond more than its entry, for a stored zero is easily lost in a sparse matrix.
    """
    size = graph.shape[0]
    # Each source is one more row of the compressed sparse matrix, so the three arrays are extended at their ends.
    weights = [graph.data]
    indices = [graph.indices]
    indptr = [graph.indptr]
    arc_count = int(graph.indptr[-1])
    for nodes, entry_ms in starts:
        # A junction that is given several times gets one arc, with its least time.
        order = np.lexsort((entry_ms, nodes))  # by junction, then time
        sorted_nodes = nodes[order]
        is_first_of_junction = np.diff(sorted_nodes, prepend=-1) != 0  # differs from the one before; -1 is no junction
        fastest = order[is_first_of_junction]
        weights.append(entry_ms[fastest] + 1.0)
        indices.append(nodes[fastest].astype(np.int32))
        arc_count += len(fastest)
        indptr.append(np.array([arc_count], np.int32))

    shape = (size + len(starts), size + len(starts))
    return scipy.sparse.csr_array(
        (np.concatenate(weights), np.concatenate(indices), np.concatenate(indptr)), shape=shape
    )


def _compute_frame_metres(graph: scipy.sparse.csr_array, xy: NDArray[np.float64], limit_ms: int) -> float:
    """Return a straight distance that no walk within the limit exceeds, from the pace on the fastest arc."""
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


def search_from_each_start(
    cost: Costs, starts: Sequence[SearchStarts], limit_ms: int, *, towards: bool = True
) -> Iterator[tuple[int, Ints, Times]]:
    """Search from each set of starting points separately, yielding only the junctions it reaches.

    SciPy fills whole rows, so it is given only the junctions around a tile of starts. No walk within the limit leaves
    the frame: its straight extent is at most the limit times the largest ratio of straight distance to cost on any arc.

    Yields
    ------
    int, (K,) junctions ascending, (K,) milliseconds
        The number of the set, in no particular order of sets.

    """
    graph = cost.goal_graph if towards else cost.start_graph
    xy = cost.net.xy[cost.net.node_point]
    frame_metres = _compute_frame_metres(graph, xy, limit_ms)
    tiles = _group_starts_by_tile(starts, xy, frame_metres)

    by_x = np.argsort(xy[:, 0], kind="stable")
    sorted_x = xy[by_x, 0]
    for _tile, tile_starts in sorted(tiles.items()):
        start_xy = xy[np.concatenate([start.nodes for start in tile_starts])]
        low_x, low_y = start_xy.min(axis=0) - frame_metres
        high_x, high_y = start_xy.max(axis=0) + frame_metres

        # The junctions in the frame: a strip of x by binary search, then those of the strip whose y fits.
        strip = by_x[np.searchsorted(sorted_x, low_x) : np.searchsorted(sorted_x, high_x, side="right")]
        strip_y = xy[strip, 1]
        local_nodes = np.sort(strip[(strip_y >= low_y) & (strip_y <= high_y)])

        # In the local graph, a junction's number is its position in `local_nodes`.
        local_graph = graph[local_nodes][:, local_nodes]
        # Rows are dense: a few million numbers at a time are enough.
        batch_size = max(1, 4_000_000 // len(local_nodes))
        for begin in range(0, len(tile_starts), batch_size):
            batch = tile_starts[begin : begin + batch_size]
            local_starts = [(np.searchsorted(local_nodes, start.nodes), start.entry_ms) for start in batch]
            virtual_sources = np.arange(len(local_nodes), len(local_nodes) + len(batch))
            distances = scipy.sparse.csgraph.dijkstra(
                add_virtual_sources(local_graph, local_starts), indices=virtual_sources, limit=limit_ms + 1.0
            )

            for start, line in zip(batch, np.atleast_2d(distances), strict=True):
                reached = np.flatnonzero(np.isfinite(line[: len(local_nodes)]))
                # Take off the extra millisecond that the arcs from the virtual source carry.
                yield start.number, local_nodes[reached], (line[reached] - 1).astype(np.int32)
