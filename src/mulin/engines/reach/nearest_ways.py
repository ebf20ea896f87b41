"""Projecting points onto the nearest ways, and finding the walls or water in between."""

from __future__ import annotations

from dataclasses import dataclass

import numpy as np
import shapely
from numpy.typing import NDArray

from mulin.engines.reach.network import PIECE_M, Network
from mulin.engines.reach.ways import metres_per_degree

Ints = NDArray[np.int64]
Floats = NDArray[np.float64]


@dataclass(frozen=True)
class Projections:
    """Projections of points onto segments: the point, the segment, the distance and the fraction along it."""

    point: Ints
    segment: Ints
    metres: Floats
    share: Floats

    def select_rows(self, selection: Ints | NDArray[np.bool_]) -> Projections:
        """Return the selected projections."""
        return Projections(
            self.point[selection], self.segment[selection], self.metres[selection], self.share[selection]
        )

    def nearest(self) -> Projections:
        """Return each point's nearest projection, in point order; the first segment wins a tie."""
        order = np.lexsort((self.segment, self.metres, self.point))  # by point, then distance, then segment
        is_first_of_point = np.diff(self.point[order], prepend=-1) != 0
        return self.select_rows(order[is_first_of_point])


def project_onto_segments(net: Network, lon7: Ints, lat7: Ints, radius_m: float | None = None) -> Projections:
    """Project each point onto every segment within the radius, or by default onto all that may be nearest."""
    segment_of_piece, tree = net.pieces
    xy = net.project(lon7, lat7)
    if radius_m is None:
        search_radius, _nearest_piece = tree.query(xy)
    else:
        search_radius = np.full(len(xy), radius_m)

    # The tree holds the pieces' midpoints, which may lie half a piece beyond the radius.
    midpoint_radius = np.atleast_1d(search_radius) + PIECE_M / 2
    # The local plane stretches east-west by up to a percent across a city: widen before measuring exactly.
    near_pieces = tree.query_ball_point(xy, midpoint_radius * 1.02 + 0.1, return_sorted=False)
    count = np.array([len(pieces) for pieces in near_pieces], np.int64)
    piece = np.fromiter((index for pieces in near_pieces for index in pieces), np.int64, count=int(count.sum()))

    # One number for each pair of point and segment lets np.unique drop the repeats.
    segment_count = len(net.seg_a)
    point_of_piece = np.repeat(np.arange(len(xy)), count)
    key = np.unique(point_of_piece * segment_count + segment_of_piece[piece])
    point = key // segment_count
    segment = key % segment_count

    raw = net.raw
    a = net.seg_a[segment]
    b = net.seg_b[segment]
    x7 = lon7[point]
    y7 = lat7[point]
    # In the plane at each point's own latitude: (ax, ay) leads from the point to the segment, (dx, dy) along it.
    east, north = metres_per_degree(y7 / 1e7)
    ax = (raw.lon7[a] - x7) * east / 1e7
    ay = (raw.lat7[a] - y7) * north / 1e7
    dx = (raw.lon7[b] - raw.lon7[a]) * east / 1e7
    dy = (raw.lat7[b] - raw.lat7[a]) * north / 1e7

    squared_length = dx**2 + dy**2
    divisor = np.where(squared_length > 0, squared_length, 1.0)  # a segment may have no length
    share = np.clip(-(ax * dx + ay * dy) / divisor, 0.0, 1.0)
    metres = np.hypot(ax + share * dx, ay + share * dy)
    projections = Projections(point, segment, metres, share)
    return projections if radius_m is None else projections.select_rows(metres <= radius_m)


def find_crossed_barriers(net: Network, lon7: Ints, lat7: Ints, foot: Projections) -> Ints:
    """Return the flags of the walls and water crossed by the line from each point to its projection, shape (K,)."""
    flags, tree = net.barriers
    crossed = np.zeros(len(foot.point), np.int64)
    if len(flags):
        begin = net.project(lon7[foot.point], lat7[foot.point])
        a = net.xy[net.seg_a[foot.segment]]
        b = net.xy[net.seg_b[foot.segment]]
        end = a + (b - a) * foot.share[:, None]
        lines = shapely.linestrings(np.stack([begin, end], axis=1))
        # "crosses": a door in a wall, or a path along a bank, touches it and is not stopped.
        line_index, barrier = tree.query(lines, predicate="crosses")
        np.bitwise_or.at(crossed, line_index, flags[barrier])

    return crossed
