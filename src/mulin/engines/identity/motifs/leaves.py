"""Logo motifs of leaves, trees and crops.

A motif is drawn round the origin, with y downwards, and is returned bottom layer first. A shape with a `pen` is
stroked, any other is filled; the tone "ground" is the background's colour, so it cuts into what lies below.
"""

from __future__ import annotations

from itertools import pairwise

from mulin.engines.identity.motifs.shape import Shape
from mulin.engines.identity.outline import (
    build_circle,
    build_petal,
    build_rectangle,
    join_outlines,
    parse_svg_path,
    repeat_around_origin,
)


def draw_ginkgo_leaf() -> tuple[Shape, ...]:
    """Draw the ginkgo motif: a single fan-shaped leaf."""
    vein = parse_svg_path("M0 0L0 -26")
    veins = join_outlines(vein.turned(turn) for turn in (-62, -42, -22, 22, 42, 62)).moved(0, 12)
    stalk = parse_svg_path("M0 13C0 22 2 30 9 36")
    blade = parse_svg_path(
        "M0 17C-8 8 -24 6 -38 -3C-38 -19 -22 -33 -4 -33L0 -13L4 -33C22 -33 38 -19 38 -3C24 6 8 8 0 17Z"
    )
    return Shape(stalk, "light", pen=4), Shape(blade, "gold"), Shape(veins, "ground", pen=1.5)


def draw_plane_tree_leaf() -> tuple[Shape, ...]:
    """Draw the plane tree motif: a broad leaf with five points."""
    right = ((6, 14), (19, 19), (18, 11), (36, 9), (27, -2), (35, -14), (21, -12), (20, -25), (9, -18))
    left = tuple((-x, y) for x, y in reversed(right))
    tip = (0, -37)
    edge = "".join(f"L{x} {y}" for x, y in (*right, tip, *left))
    blade = parse_svg_path(f"M0 16{edge}Z")
    veins = join_outlines(
        parse_svg_path(f"M0 0L0 {-length}").turned(turn)
        for turn, length in ((0, 34), (44, 27), (-44, 27), (80, 22), (-80, 22))
    )
    stalk = parse_svg_path("M0 10L0 37")
    return (
        Shape(stalk, "gold", pen=4),
        Shape(blade),
        Shape(blade, "light", pen=3),
        Shape(veins.moved(0, 11), "ground", pen=1.8),
    )


def draw_camphor_tree() -> tuple[Shape, ...]:
    """Draw the camphor motif: a tree with a wide crown."""
    crown = join_outlines(
        build_circle(radius, x, y)
        for radius, x, y in ((15, 0, -21), (14, -18, -10), (14, 18, -10), (13, -9, 0), (13, 9, 0))
    )
    trunk = parse_svg_path("M-4 34L-3 14L-12 3L-9 0L0 9L9 0L12 3L3 14L4 34Z")
    berries = join_outlines(build_circle(2.5, x, y) for x, y in ((0, -25), (-17, -13), (17, -13), (-6, -9), (8, -13)))
    ground_line = parse_svg_path("M-21 34L21 34")
    return Shape(crown), Shape(trunk, "gold"), Shape(berries, "gold"), Shape(ground_line, "light", pen=3.4)


def draw_mulberry() -> tuple[Shape, ...]:
    """Draw the mulberry motif: a leaf and a berry."""
    rows = [(0, 2), (6.6, 3), (13.2, 2), (19.8, 3), (26.4, 2), (32.4, 1)]  # y, and the number of beads side by side
    beads = []
    for y, count in rows:
        middle_column = (count - 1) / 2
        beads += [build_circle(radius=4, x=(column - middle_column) * 7.6, y=y) for column in range(count)]
    berry = join_outlines(beads).turned(-8).moved(20, -13)

    stalk = parse_svg_path("M5 -1C8 -12 12 -20 16 -27")
    leaf = parse_svg_path("M0 0C-16 10 -31 -3 -26 -19C-23 -30 -10 -36 0 -46C10 -36 23 -30 26 -19C31 -3 16 10 0 0Z")
    veins = parse_svg_path("M0 0L0 -35M0 -7L14 -18M0 -7L-14 -18M0 -19L9 -27M0 -19L-9 -27")
    return (
        Shape(stalk, "light", pen=3),
        Shape(leaf.scaled(0.92).turned(-64).moved(10, 12)),
        Shape(veins.scaled(0.92).turned(-64).moved(10, 12), "ground", pen=1.7),
        Shape(berry, "ground", pen=5),  # a gap round the berry
        Shape(berry, "gold"),
    )


def draw_willow() -> tuple[Shape, ...]:
    """Draw the willow motif: branches hanging in front of the moon."""
    leaf = build_petal(long=15, wide=6.2)
    branches = ((-23, -20, 4), (-2, -30, 6), (19, -26, 3))  # x, top, and pairs of leaves
    leaves = join_outlines(
        leaf.turned(180 + side * 36).moved(x, top + 3 + 10 * step)
        for x, top, count in branches
        for step in range(count)
        for side in (1, -1)
    )
    stems = join_outlines(parse_svg_path(f"M{x} {top}L{x} {top + 10 * count + 6}") for x, top, count in branches)
    moon = build_circle(radius=12, x=19, y=19)
    bough = parse_svg_path("M-33 -10C-22 -35 14 -38 31 -18")
    return Shape(moon, "gold"), Shape(bough + stems, "light", pen=2.2), Shape(leaves)


def draw_elm_seeds() -> tuple[Shape, ...]:
    """Draw the elm motif: five seeds as round as coins."""
    coin = build_circle(radius=13.4, y=-22.5)
    notch = parse_svg_path("M0 -38L0 -30")
    gap_round_kernel = build_petal(long=12, wide=8).moved(0, -15.5)
    kernel = build_petal(long=8.4, wide=5).moved(0, -17.2)
    return (
        Shape(repeat_around_origin(coin, count=5)),
        Shape(repeat_around_origin(notch, count=5), "ground", pen=2.4),
        Shape(repeat_around_origin(gap_round_kernel, count=5), "ground"),
        Shape(repeat_around_origin(kernel, count=5), "gold"),
        Shape(build_circle(radius=5.4), "gold"),
    )


def draw_bamboo() -> tuple[Shape, ...]:
    """Draw the bamboo motif: two jointed stems with leaves."""
    stems = [(-9, (-37, -19, 1, 21), 36), (6, (-31, -9, 12), 35)]  # x, the y of each joint, and the y of the foot
    tubes = join_outlines(
        build_rectangle(x - 4, start + 0.9, wide=8, high=end - start - 1.8, corner=1.6)
        for x, joints, foot in stems
        for start, end in pairwise((*joints, foot))
    )
    leaf = build_petal(long=22, wide=7.6, belly=0.42)
    right = join_outlines(
        leaf.turned(turn).moved(11, y) for turn, y in ((48, -9), (84, -8), (120, -7), (60, 9), (104, 10))
    )
    left = join_outlines(leaf.turned(turn).moved(-14, y) for turn, y in ((-66, -14), (-104, -13), (-80, 6)))
    return Shape(tubes), Shape(right.scaled(0.98) + left.scaled(0.98), "gold")


def draw_tea_sprig() -> tuple[Shape, ...]:
    """Draw the tea motif: leaves and a bud."""
    stalk = parse_svg_path("M0 36L0 4")
    leaf = build_petal(long=40, wide=19, belly=0.55)
    lower_leaf = build_petal(long=27, wide=13, belly=0.55)
    veins = join_outlines(parse_svg_path("M0 -8L0 -30").turned(turn) for turn in (46, -46))
    gap_round_bud = build_petal(long=47, wide=15, belly=0.45)
    bud = build_petal(long=44, wide=11, belly=0.45)
    return (
        Shape(stalk, "light", pen=3.4),
        Shape((lower_leaf.turned(76) + lower_leaf.turned(-76)).moved(0, 26), "soft"),
        Shape((leaf.turned(46) + leaf.turned(-46)).moved(0, 10)),
        Shape(veins.moved(0, 10), "ground", pen=1.8),
        Shape(gap_round_bud.moved(0, 10), "ground"),
        Shape(bud.moved(0, 8), "gold"),
    )


def draw_water_caltrop() -> tuple[Shape, ...]:
    """Draw the water caltrop motif: a rosette of diamond-shaped leaves."""
    outer_leaf = parse_svg_path("M0 -37L8.4 -26.5L0 -14L-8.4 -26.5Z")
    vein = parse_svg_path("M0 -34L0 -17")
    inner_leaf = parse_svg_path("M0 -20L5 -13L0 -6.4L-5 -13Z")
    return (
        Shape(repeat_around_origin(outer_leaf, count=8)),
        Shape(repeat_around_origin(vein, count=8), "ground", pen=1.5),
        Shape(repeat_around_origin(inner_leaf, count=8, first=22.5), "gold"),  # between the outer leaves
        Shape(build_circle(radius=3.4)),
    )


def draw_wheat_ear() -> tuple[Shape, ...]:
    """Draw the wheat motif: a full ear."""
    grain = build_petal(long=16, wide=8.4)
    top_grain = build_petal(long=17, wide=8.4).moved(0, -19)
    side_grains = join_outlines(
        grain.turned(side * 32).moved(side * 2.4, 15 - 10.5 * step) for step in range(4) for side in (1, -1)
    )
    beard = join_outlines(
        parse_svg_path("M0 0L0 -9").turned(side * 24).moved(side * 12, -3 - 10.5 * step)
        for step in range(3)
        for side in (1, -1)
    )
    stalk = parse_svg_path("M0 37L0 -20")
    leaf = build_petal(long=27, wide=7, belly=0.45)
    return (
        Shape(stalk, "light", pen=2.8),
        Shape(beard, "light", pen=1.3),
        Shape(side_grains + top_grain, "gold"),
        Shape((leaf.turned(58) + leaf.turned(-58)).moved(0, 35)),
    )
