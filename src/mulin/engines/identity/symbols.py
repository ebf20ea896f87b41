"""Original pictograms with the meanings of GB/T 10001, bold enough to be read from across a yard.

Each is drawn round the origin within 22 units to every side, in one colour; `ground` cuts out. A `Shape` is an
outline, its tone and, if it is stroked and not filled, the width of the pen. A circle is given by radius, x and y, and
a rectangle by x, y, width, height and the radius of its corners.
"""

from __future__ import annotations

from typing import Final

from mulin.engines.identity.motifs.shape import Shape
from mulin.engines.identity.outline import Outline, build_circle, build_petal, build_rectangle, parse_svg_path


def _build_person_outline(x: float, head_radius: float, *, skirt: bool = False) -> Outline:
    """Build the outline of a standing person."""
    if skirt:
        body = parse_svg_path("M-4 -8L4 -8L9.5 9L4.6 9L4.6 21L0.8 21L0.8 11L-0.8 11L-0.8 21L-4.6 21L-4.6 9L-9.5 9Z")
    else:
        body = parse_svg_path("M-6.5 -8L6.5 -8L7.5 7L4.8 7L4.8 21L0.8 21L0.8 8L-0.8 8L-0.8 21L-4.8 21L-4.8 7L-7.5 7Z")
    return build_circle(head_radius, 0, -15.6).moved(x, 0) + body.moved(x, 0)


SYMBOLS: Final[dict[str, tuple[Shape, ...]]] = {
    "market": (
        Shape(build_petal(17, 9).turned(-24).moved(-4, -1) + build_petal(19, 10).turned(14).moved(4, -1)),
        Shape(parse_svg_path("M-12 -2C-12 -22 12 -22 12 -2"), "light", 2.6),
        Shape(parse_svg_path("M-20 -3L20 -3L15 20L-15 20Z")),
        Shape(parse_svg_path("M-8 3L-6 14M0 3L0 14M8 3L6 14"), "ground", 2.6),
    ),
    "pharmacy": (
        Shape(build_rectangle(-9, -21, 18, 42, 9).turned(45)),
        Shape(build_rectangle(-5.6, 1.5, 11.2, 16, 5.4).turned(45), "ground"),
        Shape(parse_svg_path("M-14 -19L-14 -7M-20 -13L-8 -13"), "light", 4.4),
    ),
    "clinic": (Shape(build_rectangle(-7, -21, 14, 42, 1.5) + build_rectangle(-21, -7, 42, 14, 1.5)),),
    "canteen": (
        Shape(parse_svg_path("M-21 -1L21 -1C21 11 14 17 8 18L8 21L-8 21L-8 18C-14 17 -21 11 -21 -1Z")),
        Shape(parse_svg_path("M2 -5L17 -21M8 -5L21 -17"), "light", 2.6),
        Shape(parse_svg_path("M-13 -6C-17 -11 -9 -14 -13 -20M-5 -6C-9 -11 -1 -14 -5 -20"), "light", 2.4),
    ),
    "service": (
        Shape(build_circle(6.6, 0, -13.6)),
        Shape(parse_svg_path("M-12 7C-12 -8 12 -8 12 7Z")),
        Shape(build_rectangle(-21, 8, 42, 5.4, 1) + build_rectangle(-17, 15, 34, 6, 0)),
    ),
    "kindergarten": (
        Shape(build_circle(6, -5, -12)),
        Shape(parse_svg_path("M-5 -2L-5 7M-5 0L-16 -8M-5 0L6 -8M-5 8L-11 19M-5 8L1 19"), "light", 5.4),
        Shape(build_circle(6, 14, 14)),
    ),
    "school": (
        Shape(parse_svg_path("M0 -8L0 -22"), "light", 2.4),
        Shape(parse_svg_path("M1 -22L12 -19L1 -15Z")),
        Shape(parse_svg_path("M-21 0L-9 0L0 -9L9 0L21 0L21 20L-21 20Z")),
        Shape(
            build_rectangle(-3.4, 9, 6.8, 11)
            + build_rectangle(-16, 6, 6, 6)
            + build_rectangle(10, 6, 6, 6)
            + build_circle(2.6, 0, 1.6),
            "ground",
        ),
    ),
    "activity": (
        Shape(build_circle(13, 0, 0).scaled(1, 1.12).moved(0, -7) + build_rectangle(-3.4, 4, 6.8, 18, 2), "light"),
        Shape(parse_svg_path("M-12 4.4L12 4.4"), "ground", 2.4),
        Shape(build_circle(4.6, 16, 13)),
    ),
    "park": (
        Shape(
            build_circle(9.5, -8, -11)
            + build_circle(7.5, -14, -3)
            + build_circle(7.5, -2, -3)
            + build_rectangle(-9.8, 0, 3.6, 21)
        ),
        Shape(parse_svg_path("M4 8L21 8M4 14L21 14M7 14L7 20M18 14L18 20"), "light", 3),
    ),
    "bus": (
        Shape(
            build_rectangle(-16, -20, 32, 36, 5) + build_rectangle(-12, 15, 6, 6, 1) + build_rectangle(6, 15, 6, 6, 1)
        ),
        Shape(build_rectangle(-12, -12, 24, 14, 1.5) + build_rectangle(-6, -17, 12, 2.6), "ground"),
        Shape(build_circle(2.6, -10, 9.4) + build_circle(2.6, 10, 9.4), "ground"),
    ),
    "library": (
        Shape(parse_svg_path("M-1.6 -12C-8 -17 -15 -17 -21 -15L-21 14C-15 12 -8 12 -1.6 17Z")),
        Shape(parse_svg_path("M1.6 -12C8 -17 15 -17 21 -15L21 14C15 12 8 12 1.6 17Z")),
        Shape(
            parse_svg_path(
                "M-16 -8C-12 -9 -9 -8 -6 -6M-16 0C-12 -1 -9 0 -6 2M16 -8C12 -9 9 -8 6 -6M16 0C12 -1 9 0 6 2"
            ),
            "ground",
            2,
        ),
    ),
    "toilet": (
        Shape(_build_person_outline(-12, 4.6) + _build_person_outline(12, 4.6, skirt=True)),
        Shape(parse_svg_path("M0 -20L0 20"), "light", 1.8),
    ),
    "parcel": (
        Shape(parse_svg_path("M0 -21L19 -11L19 11L0 21L-19 11L-19 -11Z")),
        Shape(parse_svg_path("M-19 -11L0 -1L19 -11M0 -1L0 21M-9.5 -16L9.5 -6"), "ground", 2.4),
    ),
    "repair": (
        Shape(build_rectangle(-4, -8, 8, 28, 4).turned(45) + build_circle(11.5, 0, -10).turned(45)),
        Shape(build_rectangle(-4.2, -24, 8.4, 14, 1).turned(45), "ground"),
        Shape(build_circle(2, 0, 15).turned(45), "ground"),
    ),
    "step_free": (
        Shape(build_circle(4.4, -3, -17)),
        Shape(parse_svg_path("M-3 -9L-2 3L9 3L14 15L18 14M-2.6 -4L7 -4"), "light", 4.2),
        Shape(parse_svg_path("M-6.6 -1C-16 3 -15 19 -3 19.6C3 19.6 7 15.6 8 11"), "light", 3.4),
    ),
    "steps": (Shape(parse_svg_path("M-20 20L-20 12L-9 12L-9 3L2 3L2 -6L13 -6L13 -15L21 -15L21 20Z")),),
    "place": (
        Shape(parse_svg_path("M0 21C-6 11 -15 3 -15 -7C-15 -27 15 -27 15 -7C15 3 6 11 0 21Z")),
        Shape(build_circle(5.6, 0, -7), "ground"),
    ),
    "house": (
        Shape(parse_svg_path("M0 -20L22 -1L16 -1L16 19L-16 19L-16 -1L-22 -1Z")),
        Shape(build_rectangle(-4, 6, 8, 13), "ground"),
    ),
    "phone": (
        Shape(parse_svg_path("M-13 -17C-19 -5 4 19 17 14"), "light", 6.4),
        Shape(parse_svg_path("M-17 -19L-8 -20L-5 -9L-12 -6Z").moved(0, 0) + parse_svg_path("M5 9L9 3L20 8L17 18Z")),
    ),
}

ARROW: Final = parse_svg_path("M0 -21L17 -3L9.6 3.4L4.6 -2L4.6 21L-4.6 21L-4.6 -2L-9.6 3.4L-17 -3Z")  # straight on


def build_arrow(turn: int) -> Outline:
    """Build an arrow rotated clockwise by `turn` degrees: 0 is straight on, 90 to the right."""
    return ARROW.turned(turn)


def get_pictogram(code: str) -> tuple[Shape, ...]:
    """Return the pictogram for a kind of place, or the generic place marker if the kind has none."""
    return SYMBOLS.get(code, SYMBOLS["place"])
