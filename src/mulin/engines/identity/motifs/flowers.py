"""Logo motifs of flowers and fruits."""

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
    flower = repeat_around_origin(build_petal(14, 13, 0.66), 4, 45) + build_circle(3)
    spots = [(0, -18), (15.6, 9), (-15.6, 9)]
    return (
        Shape(repeat_around_origin(build_petal(38, 15, 0.62), 3, 60)),
        Shape(repeat_around_origin(parse_svg_path("M0 -8L0 -30"), 3, 60), "ground", 1.6),
        Shape(join_outlines(build_circle(15.5, *spot) for spot in spots), "ground"),
        Shape(join_outlines(flower.moved(*spot) for spot in spots), "gold"),
        Shape(join_outlines(build_circle(2.6, *spot) for spot in spots), "ground"),
    )


def draw_plum_blossom() -> tuple[Shape, ...]:
    """Draw the plum blossom motif: five round petals with their stamens."""
    return (
        Shape(repeat_around_origin(build_circle(15, 0, -21), 5)),
        Shape(repeat_around_origin(parse_svg_path("M0 0L0 -17"), 5), "ground", 1.8),
        Shape(repeat_around_origin(build_circle(2.6, 0, -18), 5), "gold"),
        Shape(build_circle(8), "ground"),
        Shape(build_circle(5.2), "gold"),
    )


def draw_lotus() -> tuple[Shape, ...]:
    """Draw the lotus motif: an open flower above water."""
    outer = build_petal(34, 17, 0.55)
    return (
        Shape((outer.turned(68) + outer.turned(-68)).moved(0, 16), "soft"),
        Shape((outer.turned(38) + outer.turned(-38)).moved(0, 16)),
        Shape(build_petal(46, 27, 0.48).moved(0, 17.5), "ground"),
        Shape(build_petal(42, 22, 0.48).moved(0, 16), "gold"),
        Shape(parse_svg_path("M-30 23C-20 18 -10 28 0 23C10 18 20 28 30 23"), "light", 2.6),
        Shape(parse_svg_path("M-18 31C-12 27 -6 35 0 31C6 27 12 35 18 31"), "light", 2.6),
    )


def draw_pomegranate() -> tuple[Shape, ...]:
    """Draw the pomegranate motif: a ripe fruit opened to show its seeds."""
    seeds = [(0, 2), (-7, 6.5), (7, 6.5), (0, 11), (-7, 15.5), (7, 15.5), (0, 20)]
    return (
        Shape(parse_svg_path("M-11 -34L-5 -27L0 -36L5 -27L11 -34L8 -14L-8 -14Z"), "gold"),
        Shape(build_circle(26, 0, 10)),
        Shape(parse_svg_path("M0 -9C14 -2 17 22 0 30C-17 22 -14 -2 0 -9Z"), "ground"),
        Shape(join_outlines(build_circle(3.4, x, y) for x, y in seeds), "gold"),
    )


def draw_loquat() -> tuple[Shape, ...]:
    """Draw the loquat motif: three fruits under their leaves."""
    fruits = [(-12.5, 9), (12.5, 9), (0, 23)]
    leaf = build_petal(35, 15, 0.55)
    leaves = leaf.turned(62) + leaf.turned(-62) + build_petal(32, 14, 0.55)
    veins = join_outlines(parse_svg_path("M0 -4L0 -22").turned(turn) for turn in (0, 62, -62))
    calyx = repeat_around_origin(build_petal(4.6, 3), 5)

    shapes = [Shape(leaves.moved(0, -5)), Shape(veins.moved(0, -5), "ground", 1.6)]
    for spot in fruits:
        shapes.append(Shape(build_circle(14.6, *spot), "ground"))
        shapes.append(Shape(build_circle(12.6, *spot), "gold"))
    shapes.append(Shape(join_outlines(calyx.moved(x, y + 3) for x, y in fruits), "ground"))
    return tuple(shapes)


def draw_sunflower() -> tuple[Shape, ...]:
    """Draw the sunflower motif: petals round a disc of seeds."""
    seeds = repeat_around_origin(build_circle(1.9, 0, -9.6), 10) + repeat_around_origin(build_circle(1.9, 0, -4.6), 5)
    return (
        Shape(repeat_around_origin(build_petal(38, 12, 0.62), 14), "gold"),
        Shape(build_circle(18), "ground"),
        Shape(build_circle(15.4)),
        Shape(seeds, "ground"),
    )


def draw_wisteria() -> tuple[Shape, ...]:
    """Draw the wisteria motif: a hanging cluster that tapers downwards."""
    bloom = parse_svg_path("M0 -5.6C5.6 -5.6 6.4 1 0 5.6C-6.4 1 -5.6 -5.6 0 -5.6Z")
    rows = [(-9, 4), (0, 3), (9, 4), (18, 3), (27, 2), (35, 1)]
    spots = [
        ((column - (bloom_count - 1) / 2) * 11, y, (column + row) % 2)
        for row, (y, bloom_count) in enumerate(rows)
        for column in range(bloom_count)
    ]
    leaf = build_petal(27, 11, 0.5)
    return (
        Shape((leaf.turned(98) + leaf.turned(-98) + leaf.turned(52) + leaf.turned(-52)).moved(0, -19)),
        Shape(join_outlines(bloom.moved(x, y) for x, y, is_odd in spots if not is_odd), "gold"),
        Shape(join_outlines(bloom.moved(x, y) for x, y, is_odd in spots if is_odd), "soft"),
    )
