"""Functions that draw meetings, lessons, shows and stalls for the demo's photos.

Each scene is drawn with the brush `b`, is centred on `x`, stands on `y`, and is about three times `s` pixels wide.
"""

from __future__ import annotations

from mulin.demo.drawing import BLUE, GREEN, INK, LEAF, MOSS, RED, SKIN, SURFACE, WARM, WOOD, YELLOW, Brush
from mulin.demo.things_outdoors import draw_people

COATS = (GREEN, WARM, BLUE, MOSS, "#7d6b91", "#c9a35a")


def _draw_figure(brush: Brush, x: float, y: float, height: float) -> None:
    """Draw somebody who faces the audience, without features."""
    head = height * 0.14
    top = y - height
    coat_colour = brush.chance.choice(COATS)
    hair_colour = brush.chance.choice(("#3a3430", "#8c8a86"))
    brush.draw_box(x - head * 1.4, top + head * 1.9, x + head * 1.4, y, coat_colour, radius=int(head))
    brush.draw_disc(x, top + head * 0.8, head * 1.05, hair_colour)
    brush.draw_disc(x, top + head * 1.15, head * 0.85, SKIN)


def _draw_banner(brush: Brush, x: float, y: float, size: float) -> None:
    """Draw a red banner with eight yellow blocks for its characters."""
    brush.draw_box(x - size * 1.3, y, x + size * 1.3, y + size * 0.26, RED)
    for character in range(-4, 4):
        brush.draw_box(
            x + size * (character * 0.26 + 0.06),
            y + size * 0.06,
            x + size * (character * 0.26 + 0.2),
            y + size * 0.2,
            YELLOW,
            radius=6,
        )


def _draw_audience(brush: Brush, x: float, y: float, size: float) -> None:
    for side in (-0.95, 0.95):
        draw_people(brush, x + side * size, y + size * 0.62, size * 0.85)


def draw_meeting(b: Brush, x: float, y: float, s: float) -> None:
    """Draw a few speakers at a table under a banner, and their audience."""
    _draw_banner(b, x, y - s * 1.9, s)
    count = b.chance.randint(3, 5)
    for seat in range(count):
        seats_from_middle = seat - (count - 1) / 2
        _draw_figure(b, x + seats_from_middle * s * 0.45, y - s * 0.3, height=s * 0.85)

    table_colour = b.chance.choice((WOOD, GREEN, BLUE))
    b.draw_box(x - s * 1.2, y - s * 0.55, x + s * 1.2, y - s * 0.15, table_colour, radius=8)
    _draw_audience(b, x, y, s)


def draw_lesson(b: Brush, x: float, y: float, s: float) -> None:
    """Draw a framed board with four lines of writing, a teacher beside it, and the class."""
    board_colour = b.chance.choice((GREEN, INK, BLUE))
    b.draw_box(x - s * 1.25, y - s * 1.85, x + s * 0.55, y - s * 0.75, WOOD, radius=10)
    b.draw_box(x - s * 1.2, y - s * 1.8, x + s * 0.5, y - s * 0.8, board_colour)
    for row in range(4):
        line_top = y - s * (1.64 - row * 0.2)
        line_end = x + s * b.chance.uniform(-0.4, 0.35)
        b.draw_box(x - s * 1.05, line_top, line_end, line_top + s * 0.05, SURFACE, radius=6)

    _draw_figure(b, x + s * 0.95, y - s * 0.1, height=s * 1.3)
    _draw_audience(b, x, y, s)


def draw_stage(b: Brush, x: float, y: float, s: float) -> None:
    """Draw performers on a wooden platform before a backdrop with a banner, and their audience."""
    backdrop_colour = b.chance.choice(("#e8c9a0", "#d9a58a"))
    b.draw_box(x - s * 1.3, y - s * 1.8, x + s * 1.3, y - s * 0.4, backdrop_colour)
    _draw_banner(b, x, y - s * 1.9, s)
    count = b.chance.randint(2, 6)
    for place in range(count):
        places_from_middle = place - (count - 1) / 2
        _draw_figure(b, x + places_from_middle * s * 0.4, y - s * 0.45, height=s * 0.9)

    b.draw_box(x - s * 1.45, y - s * 0.47, x + s * 1.45, y - s * 0.2, WOOD, radius=8)
    _draw_audience(b, x, y, s)


def draw_stall(b: Brush, x: float, y: float, s: float) -> None:
    """Draw two poles and two sellers, a striped awning, a counter with wares, and the customers."""
    for side in (-1, 1):
        b.draw_line([(x + side * s, y - s * 1.5), (x + side * s, y - s * 0.1)], WOOD, width=s * 0.04)
        _draw_figure(b, x + side * s * 0.4, y - s * 0.2, s * 0.95)

    awning = b.chance.choice((WARM, GREEN, BLUE))
    for stripe in range(-4, 4):
        left = x + stripe * s * 0.28
        colour = awning if stripe % 2 else SURFACE
        b.draw_box(left, y - s * 1.75, left + s * 0.28, y - s * 1.42, colour, radius=12)

    b.draw_box(x - s * 0.9, y - s * 0.5, x + s * 0.9, y - s * 0.1, WOOD, radius=8)
    for ware in range(-3, 4):
        b.draw_disc(x + ware * s * 0.23, y - s * 0.55, s * 0.07, b.chance.choice((YELLOW, LEAF, RED)))

    _draw_audience(b, x, y, s)
