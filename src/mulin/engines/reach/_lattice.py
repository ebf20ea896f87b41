"""A walking network for ground of which only the walls and gates are known.

People are taken to walk anywhere but through a wall. Points lie on a square lattice and beside each wall, where they
keep a narrow lane open. Near points are joined unless a wall lies between, and a gate is a point that sees through its
wall. Lengths are raised by `DETOUR`, for the houses and bends that nobody drew.

Areas that overlap form one *sheet*, which is worked in its own metres; no way leads from one sheet to another.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import NamedTuple

import numpy as np
import scipy
import shapely
from numpy.typing import NDArray

from mulin.engines.reach.edits import Gate, Path, Point
from mulin.engines.reach.network import Network, label_connected_components
from mulin.engines.reach.ways import NO_HEIGHT, RawWays, Spot, metres_per_degree

Ints = NDArray[np.int64]
Floats = NDArray[np.float64]

SPACING_M = 20
JOIN_M = 28.5  # just over a cell's diagonal
BESIDE_WALL_M = 1.5
DETOUR = 1.35
GATE_REACH_M = 30  # a gate belongs to the nearest wall within this distance
GATE_WIDTH_M = 3  # and opens every wall this near to that spot, such as one that two estates share
EDGE_REACH_M = 30  # an open wall that ends this near to the edge of its sheet is taken to leave it


@dataclass(frozen=True)
class _Plane:
    """The metres east and north of a sheet's north-west corner."""

    origin: Floats
    unit: Floats  # the metres in 1e-7 degree of longitude and of latitude

    @classmethod
    def lay_over(cls, sheet: shapely.Geometry) -> _Plane:
        west, _south, _east, north = sheet.bounds
        return cls(np.array([west, north]), np.array(metres_per_degree(np.array(north / 1e7))) / 1e7)

    def to_metres(self, points: Floats) -> Floats:
        return (points - self.origin) * self.unit

    def to_points(self, metres: Floats) -> Ints:
        return np.rint(metres / self.unit + self.origin).astype(np.int64)


class _Mesh(NamedTuple):
    """The points of a sheet, the pairs that are joined, and the gates among the points."""

    points: Ints  # (P, 2) in 1e-7 degree
    pairs: Ints  # (E, 2)
    length_mm: Ints
    gates: dict[int, Gate]


def join_areas(areas: Sequence[Sequence[Point]]) -> list[shapely.Geometry]:
    """Return the sheets that some outlines form, in 1e-7 degree."""
    return list(shapely.get_parts(shapely.union_all([shapely.Polygon(area) for area in areas])))


def _trace_walls(walls: Sequence[Path], plane: _Plane, ground: shapely.Geometry) -> shapely.Geometry:
    """Return the walls of a sheet in metres, those that end near its edge drawn on beyond it."""
    outside = ground.buffer(EDGE_REACH_M, join_style="mitre").boundary
    lines = []
    for wall in walls:
        line = shapely.LineString(plane.to_metres(np.array(wall.points, np.float64)))
        if not ground.intersects(line):
            continue

        lines.append(line)
        ends = shapely.get_parts(line.boundary)  # a ring has none
        ends_near_edge = ends[shapely.distance(ends, ground.boundary) <= EDGE_REACH_M]
        lines.extend(shapely.shortest_line(ends_near_edge, outside))

    return shapely.MultiLineString(lines)


def _lay_points(ground: shapely.Geometry, walls: shapely.Geometry) -> Floats:
    """Return the lattice's points that are clear of the walls, and points along both sides of each wall."""
    _west, south, east, _north = ground.bounds
    eastings, northings = np.meshgrid(np.arange(0, east + 1, SPACING_M), np.arange(0, south - 1, -SPACING_M))
    points = np.stack([eastings.ravel(), northings.ravel()], axis=1)

    if not walls.is_empty:
        strip = walls.buffer(BESIDE_WALL_M, cap_style="square", join_style="mitre", mitre_limit=2)
        shapely.prepare(strip)
        beside_walls = np.unique(shapely.get_coordinates(shapely.segmentize(strip.boundary, SPACING_M)), axis=0)
        points = np.concatenate([points[~shapely.intersects_xy(strip, points)], beside_walls])

    with_margin = ground.buffer(1, join_style="mitre")  # so that rounding loses no point on the edge
    shapely.prepare(with_margin)
    on_ground: Floats = points[shapely.intersects_xy(with_margin, points)]
    return on_ground


def _attach_gates(gates: Sequence[Gate], plane: _Plane, walls: shapely.Geometry) -> tuple[list[Gate], Floats]:
    """Return the gates that are near a wall, and their spots on it in metres."""
    if walls.is_empty or not gates:
        return [], np.empty((0, 2))

    clicks = shapely.points(plane.to_metres(np.array([gate.at for gate in gates], np.float64)))
    to_wall = shapely.shortest_line(clicks, walls)
    is_near = shapely.length(to_wall) <= GATE_REACH_M
    spots = shapely.get_coordinates(to_wall[is_near])[1::2]  # each line's second point
    return [gate for gate, near in zip(gates, is_near, strict=True) if near], spots


def _cross_walls(metres: Floats, pairs: Ints, walls: shapely.Geometry) -> NDArray[np.bool_]:
    """Return for each pair of points whether the line between them meets a wall."""
    shapely.prepare(walls)
    crosses: NDArray[np.bool_] = shapely.intersects(walls, shapely.linestrings(metres[pairs]))
    return crosses


def _find_pairs_near_walls(metres: Floats, pairs: Ints, walls: shapely.Geometry) -> NDArray[np.bool_]:
    """Return which pairs may meet a wall, since testing a line costs far more than measuring a distance."""
    step = 2.0
    samples = scipy.spatial.cKDTree(shapely.get_coordinates(shapely.segmentize(walls, step)))
    to_wall, _sample = samples.query(metres, distance_upper_bound=JOIN_M + step)
    # A line that meets a wall is as long as the ways from its two ends to that spot, which is near a sample.
    length = np.hypot(*(metres[pairs[:, 0]] - metres[pairs[:, 1]]).T)
    may_meet: NDArray[np.bool_] = to_wall[pairs].sum(axis=1) <= length + step
    return may_meet


def _join_points(metres: Floats, first_gate: int, walls: shapely.Geometry) -> Ints:
    """Return the pairs of near points with no wall between them; the points from `first_gate` on are gates."""
    pairs: Ints = scipy.spatial.cKDTree(metres, balanced_tree=False).query_pairs(JOIN_M, output_type="ndarray")
    pairs = pairs[np.argsort(pairs[:, 0] * len(metres) + pairs[:, 1])]  # the tree's order is no promise
    if walls.is_empty:
        return pairs

    is_cut = np.zeros(len(pairs), bool)
    has_gate = pairs[:, 1] >= first_gate  # a pair's second point has the higher number
    suspects = _find_pairs_near_walls(metres, pairs, walls) & ~has_gate
    is_cut[suspects] = _cross_walls(metres, pairs[suspects], walls)

    # Only a gate sees through its opening, so that nobody slips past it when it is shut.
    openings = shapely.multipoints(metres[first_gate:]).buffer(GATE_WIDTH_M, quad_segs=4)
    is_cut[has_gate] = _cross_walls(metres, pairs[has_gate], walls.difference(openings))
    return pairs[~is_cut]


def _build_mesh(sheet: shapely.Geometry, walls: Sequence[Path], gates: Sequence[Gate]) -> _Mesh:
    plane = _Plane.lay_over(sheet)
    ground = shapely.transform(sheet, plane.to_metres)
    wall_lines = _trace_walls(walls, plane, ground)

    open_points = _lay_points(ground, wall_lines)
    attached_gates, gate_spots = _attach_gates(gates, plane, wall_lines)
    metres = np.concatenate([open_points, gate_spots])
    pairs = _join_points(metres, len(open_points), wall_lines)

    length = np.hypot(*(metres[pairs[:, 0]] - metres[pairs[:, 1]]).T)
    length_mm = np.maximum(np.rint(length * DETOUR * 1000).astype(np.int64), 1)  # 0 would mean "not measured"
    return _Mesh(plane.to_points(metres), pairs, length_mm, dict(enumerate(attached_gates, len(open_points))))


def _list_wall_points(wall: Path) -> Ints:
    """Return a wall's points, with more between far corners: a map shows a line if it shows one of its points."""
    line = shapely.segmentize(shapely.LineString(wall.points), 4000)  # in 1e-7 degree, about 40 m
    points: Ints = np.rint(shapely.get_coordinates(line)).astype(np.int64)
    return points


def _assemble_ways(mesh: _Mesh, walls: Sequence[Path]) -> RawWays:
    """Return a way of two points for each pair of a mesh, and after those the walls."""
    wall_points = [_list_wall_points(wall) for wall in walls]
    points = np.concatenate([mesh.points, *wall_points])
    pair_count = len(mesh.pairs)
    point_counts = np.concatenate([np.full(pair_count, 2), np.array([len(line) for line in wall_points], np.int64)])
    refs = np.concatenate([mesh.pairs.ravel(), np.arange(len(mesh.points), len(points))])

    length_mm = np.zeros(len(refs), np.int64)
    length_mm[: 2 * pair_count : 2] = mesh.length_mm  # at each way's first point
    flags = np.zeros(len(point_counts), np.int64)
    flags[pair_count:] = [wall.flags for wall in walls]
    spot = np.zeros(len(points), np.int64)
    spot[list(mesh.gates)] = int(Spot.GATE)

    return RawWays(
        lon7=points[:, 0].copy(),
        lat7=points[:, 1].copy(),
        height_cm=np.full(len(points), NO_HEIGHT, np.int64),
        spot=spot,
        point_id=np.arange(len(points)),
        start=np.concatenate([[0], np.cumsum(point_counts)]),
        refs=refs,
        flags=flags,
        way_id=np.arange(len(flags)),
        name=np.zeros(len(flags), np.int64),
        length_mm=length_mm,
        hours={point: gate.hours for point, gate in mesh.gates.items() if gate.hours} or None,
    )


def _merge_meshes(meshes: Sequence[_Mesh]) -> _Mesh:
    point_counts = [len(mesh.points) for mesh in meshes]
    offsets = list(zip(np.cumsum([0, *point_counts[:-1]]).tolist(), meshes, strict=True))
    return _Mesh(
        np.concatenate([mesh.points for mesh in meshes]),
        np.concatenate([mesh.pairs + offset for offset, mesh in offsets]),
        np.concatenate([mesh.length_mm for mesh in meshes]),
        {point + offset: gate for offset, mesh in offsets for point, gate in mesh.gates.items()},
    )


def build_lattice(areas: Sequence[Sequence[Point]], walls: Sequence[Path], gates: Sequence[Gate]) -> Network:
    """Build the network over one area or more, each given by its corners.

    A wall is a `Path` with `Way.WALL` or `Way.WATER`; one without length is left out, as is a gate near no wall. The
    largest part of every sheet counts as the main network, so only what is walled in is an island.
    """
    walls = [wall for wall in walls if len(set(wall.points)) > 1]
    meshes = [_build_mesh(sheet, walls, gates) for sheet in join_areas(areas)]
    mesh = _merge_meshes(meshes)

    # Nearly every point is a crossing, so nothing is contracted: a point is a junction, and a pair is an edge.
    u = mesh.pairs[:, 0].copy()
    v = mesh.pairs[:, 1].copy()
    part = label_connected_components(u, v, len(mesh.points))
    sheet_ends = np.cumsum([len(sheet_mesh.points) for sheet_mesh in meshes])
    main_parts = [sheet_parts.min() for sheet_parts in np.split(part, sheet_ends[:-1])]  # numbered from the largest
    _parts, component = np.unique(np.where(np.isin(part, main_parts), 0, part), return_inverse=True)

    return Network(
        raw=_assemble_ways(mesh, walls),
        node_point=np.arange(len(mesh.points)),
        u=u,
        v=v,
        seg_start=np.arange(len(u) + 1),
        seg_a=u,
        seg_b=v,
        seg_way=np.arange(len(u)),
        length_mm=mesh.length_mm,
        component=component,
    )
