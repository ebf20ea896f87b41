"""Logo motifs of buildings and other built things.

A motif is drawn round the origin, with y downwards, and is returned bottom layer first. A shape with a `pen` is
stroked, any other is filled; the tone "ground" is the background's colour, so it cuts into what lies below.
"""

from __future__ import annotations

from mulin.engines.identity.motifs.shape import Shape
from mulin.engines.identity.outline import (
    build_circle,
    build_rectangle,
    join_outlines,
    parse_svg_path,
    repeat_around_origin,
)


def draw_arched_bridge() -> tuple[Shape, ...]:
    """Draw the bridge motif: an arch above rippling water."""
    moon = build_circle(radius=6.5, x=22, y=-24)
    arch = parse_svg_path("M-38 8L-38 1C-24 -2 -16 -19 0 -19C16 -19 24 -2 38 1L38 8L17 8C17 -13 -17 -13 -17 8Z")
    ripples = (
        parse_svg_path("M-34 16C-25 12 -17 20 -8.5 16C0 12 8.5 20 17 16C22 13.6 28 14 34 16"),
        parse_svg_path("M-25 24C-17 20 -8 28 0 24C8 20 17 28 25 24"),
        parse_svg_path("M-13 32C-8 29 -4 35 0 32C4 29 8 35 13 32"),
    )
    return Shape(moon, "gold"), Shape(arch), *(Shape(ripple, "gold", pen=2.8) for ripple in ripples)


def draw_roofs() -> tuple[Shape, ...]:
    """Draw the roofs motif: houses close together with lit windows."""
    roof = parse_svg_path("M-20 0C-11 -4 -4 -10 0 -17C4 -10 11 -4 20 0L17 5C11 3 4 -1 0 -6C-4 -1 -11 3 -17 5Z")
    back_wall = build_rectangle(-11, -13, wide=22, high=18)
    front_houses = [(-15, 5), (15, 5)]
    front_walls = join_outlines(build_rectangle(x - 11, y + 5, wide=22, high=20) for x, y in front_houses)
    front_roofs = join_outlines(roof.moved(x, y) for x, y in front_houses)
    windows = join_outlines(build_rectangle(x - 4, 15, wide=8, high=9, corner=1) for x, _y in front_houses)
    ground_line = parse_svg_path("M-28 30L28 30")
    return (
        Shape(roof.moved(0, -19)),
        Shape(back_wall),
        Shape(front_roofs, "ground", pen=4),  # a gap that sets them off from the house behind
        Shape(front_walls),
        Shape(front_roofs),
        Shape(windows, "gold"),
        Shape(ground_line, "light", pen=3),
    )


def draw_garden_window() -> tuple[Shape, ...]:
    """Draw the garden window motif: four round sides, bars, and a flower in the middle."""
    centres = ((0, -17), (17, 0), (0, 17), (-17, 0))
    frame = join_outlines(build_circle(19, x, y) for x, y in centres)
    opening = join_outlines(build_circle(14.6, x, y) for x, y in centres) + build_rectangle(-14, -14, wide=28, high=28)
    crossed_bar = parse_svg_path("M0 -15L0 -33M-8 -22L8 -22")
    diamond = parse_svg_path("M0 -15L15 0L0 15L-15 0Z")
    petal = build_circle(radius=4.6, y=-5)
    return (
        Shape(frame),
        Shape(opening, "ground"),
        Shape(repeat_around_origin(crossed_bar, count=4), "light", pen=2.4),
        Shape(diamond, "light", pen=2.4),
        Shape(repeat_around_origin(petal, count=4), "gold"),
    )


def draw_lantern() -> tuple[Shape, ...]:
    """Draw the lantern motif."""
    cord_and_tassels = parse_svg_path("M0 -38L0 -28M-6 24L-6 36M0 24L0 38M6 24L6 36")
    body = parse_svg_path("M-12 -22C-36 -18 -36 16 -12 20L12 20C36 16 36 -18 12 -22Z")
    ribs = parse_svg_path("M0 -20C-9 -12 -9 10 0 18M0 -20C9 -12 9 10 0 18M0 -20L0 18")
    top_cap = build_rectangle(-13, -28, wide=26, high=6, corner=1.5)
    bottom_cap = build_rectangle(-13, 19, wide=26, high=6, corner=1.5)
    return (
        Shape(cord_and_tassels, "gold", pen=2.6),
        Shape(body),
        Shape(ribs.scaled(wide=1.5, high=1.06), "ground", pen=2),
        Shape(top_cap + bottom_cap, "gold"),
    )
