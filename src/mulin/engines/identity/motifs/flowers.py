"""Logo motifs of flowers and fruits.

The numbers are drawing units from the motif's centre, with y pointing down; turns are in degrees.
"""

from __future__ import annotations

from mulin.engines.identity.motifs.shape import Shape
from mulin.engines.identity.outline import (
    build_circle,
    build_petal,
    join_outlines,
    parse_svg_path,
    repeat_around_origin,
)


def draw_osmanthus() -> tuple[Shape, ...]:
    """Draw the osmanthus motif: three four-petalled flowers between three leaves."""
    flower = repeat_around_origin(build_petal(long=14, wide=13, belly=0.66), count=4, first=45) + build_circle(3)
    spots = [(0, -18), (15.6, 9), (-15.6, 9)]
    leaves = repeat_around_origin(build_petal(long=38, wide=15, belly=0.62), count=3, first=60)
    veins = repeat_around_origin(parse_svg_path("M0 -8L0 -30"), count=3, first=60)
    return (
        Shape(leaves),
        Shape(veins, "ground", pen=1.6),
        Shape(join_outlines(build_circle(15.5, *spot) for spot in spots), "ground"),
        Shape(join_outlines(flower.moved(*spot) for spot in spots), "gold"),
        Shape(join_outlines(build_circle(2.6, *spot) for spot in spots), "ground"),
    )


def draw_plum_blossom() -> tuple[Shape, ...]:
    """Draw the plum blossom motif: five round petals with their stamens."""
    petals = repeat_around_origin(build_circle(15, y=-21), count=5)
    stamens = repeat_around_origin(parse_svg_path("M0 0L0 -17"), count=5)
    stamen_tips = repeat_around_origin(build_circle(2.6, y=-18), count=5)
    return (
        Shape(petals),
        Shape(stamens, "ground", pen=1.8),
        Shape(stamen_tips, "gold"),
        Shape(build_circle(8), "ground"),
        Shape(build_circle(5.2), "gold"),
    )


def draw_lotus() -> tuple[Shape, ...]:
    """Draw the lotus motif: an open flower above water."""
    side_petal = build_petal(long=34, wide=17, belly=0.55)
    upper_wave = parse_svg_path("M-30 23C-20 18 -10 28 0 23C10 18 20 28 30 23")
    lower_wave = parse_svg_path("M-18 31C-12 27 -6 35 0 31C6 27 12 35 18 31")
    return (
        Shape((side_petal.turned(68) + side_petal.turned(-68)).moved(0, 16), "soft"),
        Shape((side_petal.turned(38) + side_petal.turned(-38)).moved(0, 16)),
        Shape(build_petal(long=46, wide=27, belly=0.48).moved(0, 17.5), "ground"),
        Shape(build_petal(long=42, wide=22, belly=0.48).moved(0, 16), "gold"),
        Shape(upper_wave, "light", pen=2.6),
        Shape(lower_wave, "light", pen=2.6),
    )


def draw_pomegranate() -> tuple[Shape, ...]:
    """Draw the pomegranate motif: a ripe fruit opened to show its seeds."""
    seeds = [(0, 2), (-7, 6.5), (7, 6.5), (0, 11), (-7, 15.5), (7, 15.5), (0, 20)]
    crown = parse_svg_path("M-11 -34L-5 -27L0 -36L5 -27L11 -34L8 -14L-8 -14Z")
    opening = parse_svg_path("M0 -9C14 -2 17 22 0 30C-17 22 -14 -2 0 -9Z")
    return (
        Shape(crown, "gold"),
        Shape(build_circle(26, y=10)),
        Shape(opening, "ground"),
        Shape(join_outlines(build_circle(3.4, x, y) for x, y in seeds), "gold"),
    )


def draw_loquat() -> tuple[Shape, ...]:
    """Draw the loquat motif: three fruits under their leaves."""
    fruits = [(-12.5, 9), (12.5, 9), (0, 23)]
    leaf = build_petal(long=35, wide=15, belly=0.55)
    leaves = leaf.turned(62) + leaf.turned(-62) + build_petal(long=32, wide=14, belly=0.55)
    veins = join_outlines(parse_svg_path("M0 -4L0 -22").turned(turn) for turn in (0, 62, -62))
    calyx = repeat_around_origin(build_petal(long=4.6, wide=3), count=5)

    shapes = [Shape(leaves.moved(0, -5)), Shape(veins.moved(0, -5), "ground", pen=1.6)]
    for spot in fruits:
        shapes.append(Shape(build_circle(14.6, *spot), "ground"))
        shapes.append(Shape(build_circle(12.6, *spot), "gold"))
    shapes.append(Shape(join_outlines(calyx.moved(x, y + 3) for x, y in fruits), "ground"))
    return tuple(shapes)


def draw_sunflower() -> tuple[Shape, ...]:
    """Draw the sunflower motif: petals round a disc of seeds."""
    petals = repeat_around_origin(build_petal(long=38, wide=12, belly=0.62), count=14)
    outer_seeds = repeat_around_origin(build_circle(1.9, y=-9.6), count=10)
    inner_seeds = repeat_around_origin(build_circle(1.9, y=-4.6), count=5)
    return (
        Shape(petals, "gold"),
        Shape(build_circle(18), "ground"),
        Shape(build_circle(15.4)),
        Shape(outer_seeds + inner_seeds, "ground"),
    )


def draw_wisteria() -> tuple[Shape, ...]:
    """Draw the wisteria motif: a hanging cluster that tapers downwards."""
    bloom = parse_svg_path("M0 -5.6C5.6 -5.6 6.4 1 0 5.6C-6.4 1 -5.6 -5.6 0 -5.6Z")
    rows = [(-9, 4), (0, 3), (9, 4), (18, 3), (27, 2), (35, 1)]  # y, number of blooms
    bloom_spacing = 11

    gold_blooms = []
    soft_blooms = []
    for row, (y, bloom_count) in enumerate(rows):
        middle_column = (bloom_count - 1) / 2
        for column in range(bloom_count):
            placed_bloom = bloom.moved((column - middle_column) * bloom_spacing, y)
            if (column + row) % 2 == 0:  # the tones alternate like a chessboard
                gold_blooms.append(placed_bloom)
            else:
                soft_blooms.append(placed_bloom)

    leaf = build_petal(long=27, wide=11, belly=0.5)
    leaves = leaf.turned(98) + leaf.turned(-98) + leaf.turned(52) + leaf.turned(-52)
    return (
        Shape(leaves.moved(0, -19)),
        Shape(join_outlines(gold_blooms), "gold"),
        Shape(join_outlines(soft_blooms), "soft"),
    )
