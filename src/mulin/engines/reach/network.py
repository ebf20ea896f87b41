"""The walking network: junctions, the edges between them, and the surveyed segments of each edge.

It is built from `RawWays`, whose `refs` lists the points of all ways, one way after another. `start` holds the position
at which each way begins there. For example, the ways 7-8-9 and 9-4 have `refs` [7, 8, 9, 9, 4] and `start` [0, 3, 5].
`steps()` returns the positions at which a segment begins, here [0, 1, 3]; each segment ends at the next position.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property

import numpy as np
import scipy
import shapely
from numpy.typing import NDArray

from mulin.engines.reach.contraction import contract_segments
from mulin.engines.reach.edits import Edit, Outcome, apply_map_edits
from mulin.engines.reach.errors import NoWays
from mulin.engines.reach.ways import (
    BARRIERS,
    EDGE_SPLITTING_FLAGS,
    OBSTACLE_SPOTS,
    RawWays,
    Spot,
    Way,
    compute_distance_mm,
    metres_per_degree,
)

Ints = NDArray[np.int64]
Index = NDArray[np.int32]
Floats = NDArray[np.float64]
PIECE_M = 40.0


@dataclass(frozen=True)
class Topology:
    """Which junctions are neighbours, as a sparse matrix in SciPy's CSR (compressed sparse row) format.

    An arc is an edge walked in one direction. With E edges, arc `e` walks edge `e` from u to v, and arc `E + e` walks
    it from v to u. A slot is one stored cell of the matrix, and holds all arcs from one junction to another. Searches
    run backwards from the goal, so the row is the junction where those arcs end, and the column where they start.

    For example, edges 0 and 1 both join junctions 0 and 1, and edge 2 joins junctions 1 and 2:

        slot  walk    row  column  arcs
        0     1 -> 0  0    1       3, 4
        1     0 -> 1  1    0       0, 1
        2     2 -> 1  1    2       5
        3     1 -> 2  2    1       2
    """

    indptr: Index  # the first slot of each row, and then the number of slots: [0, 1, 3, 4]
    indices: Index  # the column of each slot: [1, 0, 2, 1]
    rows: Index  # the row of each slot: [0, 1, 1, 2]
    arcs: Ints  # the arcs, slot by slot: [3, 4, 0, 1, 5, 2]
    first: Ints  # the position in `arcs` at which each slot begins: [0, 2, 4, 5]

    def get_arc_slot(self, row: int, column: int) -> int:
        """Return the sparse-matrix position of the arc between two neighbouring junctions."""
        low = int(self.indptr[row])
        high = int(self.indptr[row + 1])
        return low + int(np.searchsorted(self.indices[low:high], column))


@dataclass(frozen=True)
class MidEdgeJunction:
    """A junction that a what-if link adds in the middle of an edge, with its position on that edge."""

    node: int
    edge: int
    segment: int
    along_mm: int


@dataclass(frozen=True)
class Network:
    """A walking network of junctions, edges and segments, stored as arrays.

    Parameters
    ----------
    raw
        The surveyed ways with the edits in them.
    node_point
        (N,) point of every junction.
    u, v
        (E,) junctions at the ends of every edge.
    seg_start
        (E + 1,) edge e consists of the segments `seg_start[e]:seg_start[e + 1]`.
    seg_a, seg_b
        (S,) points of every segment, in the direction u -> v of its edge.
    seg_way, length_mm
        (S,) way of the segment, and its length.
    component
        (N,) connected part, 0 = the one with the most junctions.
    outcomes
        What became of each edit.
    stations
        Junctions that what-if links put in the middle of edges.
    links_from
        Segments from this one on belong to what-if links; None without any.

    """

    raw: RawWays
    node_point: Ints
    u: Ints
    v: Ints
    seg_start: Ints
    seg_a: Ints
    seg_b: Ints
    seg_way: Ints
    length_mm: Ints
    component: Ints
    outcomes: tuple[Outcome, ...] = ()
    stations: tuple[MidEdgeJunction, ...] = ()
    links_from: int | None = None

    @property
    def size(self) -> int:
        """Return the number of junctions."""
        return len(self.node_point)

    @property
    def surveyed(self) -> int:
        """Return the number of segments that homes may be snapped to: all except those of what-if links."""
        return len(self.seg_a) if self.links_from is None else self.links_from

    @cached_property
    def xy(self) -> Floats:
        """Return the points in local metres, shape (P, 2); for drawing and proximity, never for lengths."""
        return self.project(self.raw.lon7, self.raw.lat7)

    @cached_property
    def origin(self) -> tuple[float, float]:
        """Return the network's centre as longitude and latitude in 1e-7 degree."""
        return float(np.median(self.raw.lon7)), float(np.median(self.raw.lat7))

    def project(self, lon7: Ints, lat7: Ints) -> Floats:
        """Convert WGS-84 points in 1e-7 degree to local metres, shape (K, 2)."""
        origin_lon7, origin_lat7 = self.origin
        east, north = metres_per_degree(np.array(origin_lat7 / 1e7))
        x = (lon7 - origin_lon7) * (east / 1e7)
        y = (lat7 - origin_lat7) * (north / 1e7)
        return np.stack([x, y], axis=-1).astype(np.float64)

    @cached_property
    def seg_edge(self) -> Ints:
        """Return the edge of every segment, shape (S,)."""
        return np.repeat(np.arange(len(self.u)), np.diff(self.seg_start))

    @cached_property
    def edge_mm(self) -> Ints:
        """Return the length of every edge in millimetres, shape (E,)."""
        return np.add.reduceat(self.length_mm, self.seg_start[:-1])  # sums the segments from one start to the next

    @cached_property
    def topology(self) -> Topology:
        """Return the network's arcs as a sparse matrix; `Topology` has an example. Loops are left out."""
        arc_starts = np.concatenate([self.u, self.v])
        arc_ends = np.concatenate([self.v, self.u])
        cell_of_arc = arc_ends * self.size + arc_starts  # the matrix's cells are numbered row by row

        arcs_without_loops = np.flatnonzero(arc_starts != arc_ends)
        arcs = arcs_without_loops[np.argsort(cell_of_arc[arcs_without_loops], kind="stable")]

        # Each cell that has an arc becomes a slot.
        slot_cells, first = np.unique(cell_of_arc[arcs], return_index=True)
        slot_rows, slot_columns = np.divmod(slot_cells, self.size)
        slots_per_row = np.bincount(slot_rows, minlength=self.size)
        indptr = np.concatenate([[0], np.cumsum(slots_per_row)]).astype(np.int32)
        return Topology(
            indptr=indptr,
            indices=slot_columns.astype(np.int32),
            rows=slot_rows.astype(np.int32),
            arcs=arcs,
            first=first,
        )

    @cached_property
    def pieces(self) -> tuple[Ints, scipy.spatial.cKDTree]:
        """Cut surveyed segments into pieces of at most `PIECE_M`; return their segments and a midpoint k-d tree.

        The tree serves to find the segments near a home. It can only hold points, and a long segment may pass close to
        a home while its own middle is far away.
        """
        a = self.xy[self.seg_a[: self.surveyed]]
        b = self.xy[self.seg_b[: self.surveyed]]
        east, north = (b - a).T
        piece_counts = np.maximum(np.ceil(np.hypot(east, north) / PIECE_M), 1).astype(np.int64)

        # For example, the first segment has 2 pieces and the second has 3.
        segment = np.repeat(np.arange(len(a)), piece_counts)  # of each piece: [0, 0, 1, 1, 1]
        first_piece = np.cumsum(piece_counts) - piece_counts  # of each segment: [0, 2]
        index_in_segment = np.arange(len(segment)) - first_piece[segment]  # of each piece: [0, 1, 0, 1, 2]
        share = (index_in_segment + 0.5) / piece_counts[segment]
        midpoints = a[segment] + (b - a)[segment] * share[:, None]
        return segment, scipy.spatial.cKDTree(midpoints)

    @cached_property
    def barriers(self) -> tuple[Ints, shapely.STRtree]:
        """Return the flags and a spatial index of the wall and water segments that separate homes from ways."""
        raw = self.raw
        # The segments of walls and water. Each runs from the point at its position in `raw.refs` to the next point.
        positions = raw.steps(flags=int(BARRIERS))
        ends = np.stack([self.xy[raw.refs[positions]], self.xy[raw.refs[positions + 1]]], axis=1)
        way = np.searchsorted(raw.start, positions, side="right") - 1  # the last way that starts at or before it
        return raw.flags[way] & int(BARRIERS), shapely.STRtree(shapely.linestrings(ends))

    def footpath_share(self) -> tuple[int, int]:
        """Return the metres of mapped footpaths and the metres of all ways, as two integers."""
        is_footpath = (self.raw.flags[self.seg_way] & Way.FOOTPATH) > 0
        return int(self.length_mm[is_footpath].sum()) // 1000, int(self.length_mm.sum()) // 1000

    def defects(self) -> list[str]:
        """Return warnings about the network: edits that could not be applied, and disconnected parts."""
        sizes = np.bincount(self.component)
        messages = [outcome.sentence for outcome in self.outcomes if not outcome.applied]
        if len(sizes) > 1:
            cut_off_count = int(sizes[1:].sum())  # part 0 is the main network
            messages.append(
                f"有 {len(sizes) - 1} 片道路未与主路网连通，共 {cut_off_count} 个路口（全部 {self.size} 个）"
            )
        return messages


def build(raw: RawWays, edits: Sequence[Edit] = ()) -> Network:
    """Build the walking network: apply the edits, split ways into segments, and contract those into edges.

    Parameters
    ----------
    raw
        From `read_osm` or `from_tables`.
    edits
        Hand edits, applied in order; one that cannot be applied is reported in `outcomes`, the rest still holds.

    Raises
    ------
    NoWays
        No way has two different points.

    """
    raw, outcomes = apply_map_edits(raw, edits)
    a, b, way, length = _list_segments(raw)

    # Each chain is a run of segments that becomes one edge, from the point `tail` to the point `head`.
    chains = contract_segments(a, b, _find_required_junctions(raw, a, b, way))
    # Only those end points become junctions, and are numbered anew. For example, the tails [7, 9] and heads [9, 4] give
    # the `junctions` [4, 7, 9], so `u` is [1, 2] and `v` is [2, 0].
    junctions, ends = np.unique(np.concatenate([chains.tail, chains.head]), return_inverse=True)
    u = ends[: len(chains.tail)]
    v = ends[len(chains.tail) :]
    order = chains.order  # the segments, edge by edge
    forward = chains.forward  # whether each of them runs in the direction of its edge
    return Network(
        raw=raw,
        node_point=junctions,
        u=u,
        v=v,
        seg_start=chains.start,
        seg_a=np.where(forward, a[order], b[order]),
        seg_b=np.where(forward, b[order], a[order]),
        seg_way=way[order],
        length_mm=length[order],
        component=label_connected_components(u, v, len(junctions)),
        outcomes=outcomes,
    )


def _list_segments(raw: RawWays) -> tuple[Ints, Ints, Ints, Ints]:
    """Return the first point, second point, way and length in millimetres of every walkable segment."""
    positions = raw.steps()  # without flags, only those of walkable ways
    a = raw.refs[positions]
    b = raw.refs[positions + 1]
    way_at_position = np.repeat(np.arange(len(raw.flags)), np.diff(raw.start))
    way = way_at_position[positions]

    given_length = raw.length_mm[positions]  # the surveyed length from each position to the next; 0 if there is none
    straight_length = compute_distance_mm(raw.lon7[a], raw.lat7[a], raw.lon7[b], raw.lat7[b])
    length = np.where(given_length > 0, given_length, straight_length)

    has_two_points = a != b
    if not has_two_points.any():
        raise NoWays("路网中没有可通行的路段")
    return a[has_two_points], b[has_two_points], way[has_two_points], length[has_two_points]


def _find_required_junctions(raw: RawWays, a: Ints, b: Ints, way: Ints) -> NDArray[np.bool_]:
    """Return the points that must stay junctions: gates, kerbs, and the ends of stairs."""
    is_obstacle: NDArray[np.bool_] = (raw.spot & int(OBSTACLE_SPOTS)) > 0
    segment_flags = raw.flags[way] & int(EDGE_SPLITTING_FLAGS)

    # For each point, the lowest and the highest flags among the segments that end at it
    lowest_flags = np.full(len(is_obstacle), 2**31)
    highest_flags = np.full(len(is_obstacle), -1)
    for ends in (a, b):
        np.minimum.at(lowest_flags, ends, segment_flags)
        np.maximum.at(highest_flags, ends, segment_flags)

    # Where the lowest and highest flags differ, two kinds of way meet at the point.
    return is_obstacle | (lowest_flags < highest_flags)


def label_connected_components(u: Ints, v: Ints, size: int) -> Ints:
    """Return each junction's connected component, numbered from the largest, shape (N,)."""
    graph = scipy.sparse.coo_array((np.ones(len(u), np.int8), (u, v)), shape=(size, size))
    _, label = scipy.sparse.csgraph.connected_components(graph, directed=False)

    labels_by_size = np.argsort(-np.bincount(label), kind="stable")  # the largest component first
    rank_of_label = np.empty(len(labels_by_size), np.int64)
    rank_of_label[labels_by_size] = np.arange(len(labels_by_size))
    component: Ints = rank_of_label[label]
    return component


def gates(net: Network) -> Mapping[int, tuple[tuple[int, int], ...]]:
    """Return the junctions that are gates, with their opening hours (empty if always open)."""
    hours = net.raw.hours or {}
    nodes = np.flatnonzero((net.raw.spot[net.node_point] & int(Spot.GATE)) > 0)
    return {int(node): hours.get(int(net.node_point[node]), ()) for node in nodes}
