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
    brush.draw_box(
        x - head * 1.4, y - height + head * 1.9, x + head * 1.4, y, brush.chance.choice(COATS), radius=int(head)
    )
    brush.draw_disc(x, y - height + head * 0.8, head * 1.05, brush.chance.choice(("#3a3430", "#8c8a86")))
    brush.draw_disc(x, y - height + head * 1.15, head * 0.85, SKIN)


def _draw_banner(brush: Brush, x: float, y: float, size: float) -> None:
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
    _draw_banner(b, x, y - s * 1.9, s)
    count = b.chance.randint(3, 5)
    for seat in range(count):
        _draw_figure(b, x + (seat - (count - 1) / 2) * s * 0.45, y - s * 0.3, s * 0.85)
    b.draw_box(x - s * 1.2, y - s * 0.55, x + s * 1.2, y - s * 0.15, b.chance.choice((WOOD, GREEN, BLUE)), radius=8)
    _draw_audience(b, x, y, s)


def draw_lesson(b: Brush, x: float, y: float, s: float) -> None:
    b.draw_box(x - s * 1.25, y - s * 1.85, x + s * 0.55, y - s * 0.75, WOOD, radius=10)
    b.draw_box(x - s * 1.2, y - s * 1.8, x + s * 0.5, y - s * 0.8, b.chance.choice((GREEN, INK, BLUE)))
    for row in range(4):
        top = y - s * (1.64 - row * 0.2)
        b.draw_box(x - s * 1.05, top, x + s * b.chance.uniform(-0.4, 0.35), top + s * 0.05, SURFACE, radius=6)
    _draw_figure(b, x + s * 0.95, y - s * 0.1, s * 1.3)
    _draw_audience(b, x, y, s)


def draw_stage(b: Brush, x: float, y: float, s: float) -> None:
    b.draw_box(x - s * 1.3, y - s * 1.8, x + s * 1.3, y - s * 0.4, b.chance.choice(("#e8c9a0", "#d9a58a")))
    _draw_banner(b, x, y - s * 1.9, s)
    count = b.chance.randint(2, 6)
    for place in range(count):
        _draw_figure(b, x + (place - (count - 1) / 2) * s * 0.4, y - s * 0.45, s * 0.9)
    b.draw_box(x - s * 1.45, y - s * 0.47, x + s * 1.45, y - s * 0.2, WOOD, radius=8)
    _draw_audience(b, x, y, s)


def draw_stall(b: Brush, x: float, y: float, s: float) -> None:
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
