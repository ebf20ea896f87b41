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
        sorted_points = self.point[order]
        is_first_of_point = np.diff(sorted_points, prepend=-1) != 0  # no point is -1, so the first row counts too
        return self.select_rows(order[is_first_of_point])


def _list_distinct_pairs(point: Ints, segment: Ints, segment_count: int) -> tuple[Ints, Ints]:
    """Return the pairs of `point[i]` and `segment[i]` without repeats, sorted by point and then by segment."""
    # np.unique needs one number for each pair. With 100 segments, point 3 and segment 42 become 342.
    key = np.unique(point * segment_count + segment)
    return key // segment_count, key % segment_count


def _widen_radius_to_midpoints(radius_m: Floats) -> Floats:
    """Return the radius within which to look for pieces' midpoints, so as to miss no segment within `radius_m`.

    A segment may come within the radius with just the tip of a piece, and the midpoint is up to half a piece from
    there. For example, with pieces of 40 m, a segment that is 50 m away has a midpoint within 70 m.
    """
    midpoint_radius = radius_m + PIECE_M / 2
    # The tree measures in a flat projection, which is up to 1% off across a city. Adding 2% and 0.1 m covers that with
    # room to spare. Finding too many does no harm, as the distances are measured exactly afterwards.
    return midpoint_radius * 1.02 + 0.1


def _pair_points_with_near_segments(net: Network, lon7: Ints, lat7: Ints, radius_m: float | None) -> tuple[Ints, Ints]:
    """Return the point and the segment of every pair that may be within the radius, or by default may be nearest.

    A k-d tree can only find points, and a long segment may pass close by while its middle is far away. So every
    segment is cut into pieces of at most `PIECE_M` metres, and `net.pieces` has a tree of the pieces' midpoints.
    """
    segment_of_piece, tree = net.pieces
    xy = net.project(lon7, lat7)
    if radius_m is None:
        # The nearest segment is wanted. The segment of the nearest midpoint is one candidate, so there is no need to
        # look further than that midpoint.
        search_radius, _nearest_piece = tree.query(xy)
    else:
        search_radius = np.full(len(xy), radius_m)

    midpoint_radius = _widen_radius_to_midpoints(np.atleast_1d(search_radius))
    near_pieces = tree.query_ball_point(xy, midpoint_radius, return_sorted=False)

    # Flatten the lists: [[5, 6], [2]] gives the pieces [5, 6, 2] and their points [0, 0, 1].
    piece_counts = np.array([len(pieces) for pieces in near_pieces], np.int64)
    piece = np.fromiter((index for pieces in near_pieces for index in pieces), np.int64, count=int(piece_counts.sum()))
    point_of_piece = np.repeat(np.arange(len(xy)), piece_counts)

    # A point may have found several pieces of one segment.
    return _list_distinct_pairs(point_of_piece, segment_of_piece[piece], len(net.seg_a))


def project_onto_segments(net: Network, lon7: Ints, lat7: Ints, radius_m: float | None = None) -> Projections:
    """Project each point onto every segment within the radius, or by default onto all that may be nearest."""
    point, segment = _pair_points_with_near_segments(net, lon7, lat7, radius_m)

    # Every array below has one value for each pair. Coordinates ending in 7 are in 1e-7 degree.
    raw = net.raw
    start = net.seg_a[segment]
    end = net.seg_b[segment]
    point_lon7 = lon7[point]
    point_lat7 = lat7[point]

    # Two vectors in metres, in the plane at the point's latitude: from the point to the segment's start, and along it.
    east, north = metres_per_degree(point_lat7 / 1e7)
    to_start_x = (raw.lon7[start] - point_lon7) * east / 1e7
    to_start_y = (raw.lat7[start] - point_lat7) * north / 1e7
    along_x = (raw.lon7[end] - raw.lon7[start]) * east / 1e7
    along_y = (raw.lat7[end] - raw.lat7[start]) * north / 1e7

    # The nearest spot is the foot of the perpendicular, or the segment's end if the foot lies beyond it.
    squared_length = along_x**2 + along_y**2
    divisor = np.where(squared_length > 0, squared_length, 1.0)  # a segment may have no length
    dot_product = -(to_start_x * along_x + to_start_y * along_y)  # negated, to use the vector from start to point
    share = np.clip(dot_product / divisor, 0.0, 1.0)  # 0 at the segment's start, 1 at its end
    metres = np.hypot(to_start_x + share * along_x, to_start_y + share * along_y)
    projections = Projections(point, segment, metres, share)
    return projections if radius_m is None else projections.select_rows(metres <= radius_m)


def find_crossed_barriers(net: Network, lon7: Ints, lat7: Ints, foot: Projections) -> Ints:
    """Return the flags of the walls and water crossed by the line from each point to its projection.

    `foot` holds the projections, and the result has one value for each of them, 0 if nothing is crossed.
    """
    flags, tree = net.barriers
    crossed = np.zeros(len(foot.point), np.int64)
    if len(flags):
        point_xy = net.project(lon7[foot.point], lat7[foot.point])
        start_xy = net.xy[net.seg_a[foot.segment]]
        end_xy = net.xy[net.seg_b[foot.segment]]
        projection_xy = start_xy + (end_xy - start_xy) * foot.share[:, None]
        lines = shapely.linestrings(np.stack([point_xy, projection_xy], axis=1))
        # "crosses": a door in a wall, or a path along a bank, touches it and is not stopped.
        # The query returns two arrays with one entry for each crossing: the line, and the barrier that it crosses.
        line_index, barrier = tree.query(lines, predicate="crosses")
        np.bitwise_or.at(crossed, line_index, flags[barrier])  # `crossed[line] |= flag` for each crossing

    return crossed
