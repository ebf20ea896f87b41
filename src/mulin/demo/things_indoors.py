"""Functions that draw indoor objects for the demo's photos.

Each object is drawn with the brush `b`, is centred on `x`, stands on `y`, and is about `s` pixels large.
"""

from __future__ import annotations

import math

from mulin.demo.drawing import (
    BLUE,
    DARK_STEEL,
    GLOW,
    GREEN,
    INK,
    LEAF,
    MOSS,
    PAPER,
    RED,
    SKIN,
    STEEL,
    SURFACE,
    WARM,
    WOOD,
    YELLOW,
    Brush,
)


def draw_hanging_lamp(b: Brush, x: float, y: float, s: float) -> None:
    top = y - s * 1.35
    b.draw_glow(x, top + s * 0.2, s * 0.85)
    b.draw_line([(x, top - s * 0.5), (x, top)], INK, width=s * 0.03)  # the cord

    # The shade, and the bulb below it.
    b.draw_polygon(
        [
            (x - s * 0.2, top + s * 0.12),
            (x + s * 0.2, top + s * 0.12),
            (x + s * 0.09, top - 4),
            (x - s * 0.09, top - 4),
        ],
        GREEN,
    )
    b.draw_disc(x, top + s * 0.15, s * 0.11, "#fff4cf")


def draw_stairs(b: Brush, x: float, y: float, s: float) -> None:
    """Draw six steps that rise to the right."""
    for step in range(6):
        left = x - s + step * s * 0.3
        top = y - (step + 1) * s * 0.15
        step_colour = "#c3b9a5" if step % 2 else "#cfc5b2"
        edge_colour = YELLOW if step in {0, 5} else "#e6dfd0"  # the first and the last step are marked
        b.draw_box(left, top, x + s * 1.05, y, step_colour)
        b.draw_box(left, top, x + s * 1.05, top + s * 0.025, edge_colour)


def draw_stairs_with_handrail(brush: Brush, x: float, y: float, size: float) -> None:
    draw_stairs(brush, x, y, size)
    slope = [(x - size * 0.95, y - size * 0.62), (x + size * 0.85, y - size * 1.5), (x + size * 1.12, y - size * 1.5)]
    for step in range(4):  # the posts
        post_x = x - size * 0.8 + step * size * 0.5
        top = y - size * 0.69 - step * size * 0.245
        brush.draw_line([(post_x, top), (post_x, top + size * 0.52)], MOSS, width=size * 0.04)
    brush.draw_line([*slope, (x + size * 1.12, y - size * 1.36)], GREEN, width=size * 0.085)


def draw_lit_stairwell(b: Brush, x: float, y: float, s: float) -> None:
    """Draw a lit lamp above stairs with a handrail."""
    draw_hanging_lamp(b, x - s * 0.15, y - s * 0.75, s * 0.8)
    draw_stairs_with_handrail(b, x, y, s)


def draw_chalk_marked_stairs(b: Brush, x: float, y: float, s: float) -> None:
    """Draw stairs with chalk circles wherever a handhold is needed."""
    draw_stairs(b, x, y, s)
    for step in range(6):
        mark_x = x - s * 0.84 + step * s * 0.3
        mark_y = y - step * s * 0.15 - s * 0.075
        # One circle on the step, and one on the wall above it.
        b.draw.ellipse(
            (mark_x - s * 0.07, mark_y - s * 0.05, mark_x + s * 0.07, mark_y + s * 0.06),
            outline="#fffdf8",
            width=round(s * 0.024),
        )
        b.draw.ellipse(
            (mark_x - s * 0.1, mark_y - s * 0.72, mark_x + s * 0.1, mark_y - s * 0.52),
            outline="#fffdf8",
            width=round(s * 0.026),
        )


def draw_burnt_lamp_socket(b: Brush, x: float, y: float, s: float) -> None:
    # Rings of soot around the socket, from the outside in.
    b.draw_disc(x, y - s * 0.72, s * 0.62, "#cbb893")
    b.draw_disc(x, y - s * 0.72, s * 0.5, "#8c7a60")
    b.draw_disc(x, y - s * 0.72, s * 0.38, "#2f2b28")
    b.draw_disc(x, y - s * 0.72, s * 0.2, STEEL)
    b.draw_disc(x, y - s * 0.72, s * 0.11, INK)

    # Three loose wires.
    for wire_offset, colour in ((-0.12, RED), (0.02, "#d9b64a"), (0.16, INK)):
        b.draw_line(
            [
                (x + wire_offset * s, y - s * 0.6),
                (x + wire_offset * s * 2.2, y - s * 0.2),
                (x + wire_offset * s * 4, y - s * 0.02),
            ],
            colour,
            width=s * 0.04,
        )


def draw_pipe(b: Brush, x: float, y: float, s: float) -> None:
    """Draw a new pipe with two joints."""
    b.draw_line(
        [(x - s, y - s * 0.25), (x + s * 0.3, y - s * 0.25), (x + s * 0.3, y - s * 1.2)], "#d9702e", width=s * 0.2
    )
    b.draw_line([(x - s, y - s * 0.29), (x + s * 0.25, y - s * 0.29)], "#ee9a5f", width=s * 0.04)
    for joint_x, joint_y in ((x - s * 0.45, y - s * 0.25), (x + s * 0.3, y - s * 0.75)):
        is_upright = joint_y < y - s * 0.5
        half_width = s * (0.14 if is_upright else 0.06)
        half_height = s * (0.06 if is_upright else 0.14)
        b.draw_box(
            joint_x - half_width,
            joint_y - half_height,
            joint_x + half_width,
            joint_y + half_height,
            DARK_STEEL,
            radius=8,
        )


def draw_posted_notice(b: Brush, x: float, y: float, s: float) -> None:
    """Draw a sheet pinned to a notice board, with lines of text and a red seal."""
    left = x - s * 0.5
    top = y - s * 1.4
    width = s
    height = s * 1.3

    # The board's frame, the board and the sheet.
    b.draw_box(left - s * 0.12, top - s * 0.12, left + width + s * 0.12, top + height + s * 0.12, "#8d6a4a", radius=14)
    b.draw_box(left - s * 0.06, top - s * 0.06, left + width + s * 0.06, top + height + s * 0.06, "#d6c09a", radius=6)
    b.draw_box(left, top, left + width, top + height, SURFACE)

    # The heading and the lines of text.
    b.draw_box(left + s * 0.25, top + s * 0.1, left + s * 0.75, top + s * 0.17, INK, radius=5)
    for row in range(7):
        line_end = left + s * b.chance.choice((0.62, 0.78, 0.88))
        b.draw_box(
            left + s * 0.12, top + s * (0.28 + row * 0.12), line_end, top + s * (0.31 + row * 0.12), "#a9b0ab", radius=4
        )

    # The seal and the two pins.
    b.draw.ellipse(
        (left + s * 0.62, top + s * 0.98, left + s * 0.88, top + s * 1.24), outline=RED, width=round(s * 0.025)
    )
    b.draw_disc(left + s * 0.75, top + s * 1.11, s * 0.035, RED)
    for pin_offset in (0.05, 0.95):
        b.draw_disc(left + s * pin_offset, top + s * 0.05, s * 0.03, WARM)


def draw_books(b: Brush, x: float, y: float, s: float) -> None:
    """Draw a pile of books on a table."""
    b.draw_box(x - s * 1.1, y - s * 0.06, x + s * 1.1, y + s * 0.06, "#8c6240", radius=8)
    for row, colour in enumerate((GREEN, "#7d2f2a", BLUE, "#c9a35a")):
        shift = b.chance.uniform(-0.08, 0.08) * s
        top = y - s * (0.22 + row * 0.16)
        b.draw_box(x - s * 0.55 + shift, top, x + s * 0.5 + shift, top + s * 0.15, colour, radius=6)
        b.draw_box(x + s * 0.4 + shift, top + s * 0.03, x + s * 0.5 + shift, top + s * 0.12, PAPER)


def draw_hand_on_rail(b: Brush, x: float, y: float, s: float) -> None:
    # The rail.
    b.draw_line(
        [
            (x - s * 1.3, y - s * 0.35),
            (x + s * 0.55, y - s * 0.75),
            (x + s * 1.2, y - s * 0.72),
            (x + s * 1.25, y - s * 0.5),
        ],
        GREEN,
        width=s * 0.17,
    )

    # The sleeve, the hand and its fingers.
    b.draw_line([(x - s * 1.0, y + s * 0.35), (x - s * 0.1, y - s * 0.38)], BLUE, width=s * 0.42)
    b.draw_line([(x - s * 0.25, y - s * 0.3), (x + s * 0.02, y - s * 0.52)], SKIN, width=s * 0.3)
    for finger in range(4):
        finger_x = x - s * 0.12 + finger * s * 0.12
        finger_y = y - s * 0.63 - finger * s * 0.03
        b.draw_line([(finger_x, finger_y), (finger_x + s * 0.05, finger_y + s * 0.24)], SKIN, width=s * 0.1)
        b.draw_disc(finger_x, finger_y, s * 0.05, "#e8c3a4")


def draw_meter_box(b: Brush, x: float, y: float, s: float) -> None:
    """Draw a wall-mounted meter box with a dial."""
    b.draw_box(x - s * 0.55, y - s * 1.3, x + s * 0.55, y - s * 0.2, STEEL, radius=20)
    b.draw_box(x - s * 0.48, y - s * 1.23, x + s * 0.48, y - s * 0.27, "#dfe5e1", radius=12)

    # The dial, its green range and its needle.
    b.draw_disc(x, y - s * 0.85, s * 0.3, SURFACE)
    b.draw.arc((x - s * 0.27, y - s * 1.12, x + s * 0.27, y - s * 0.58), 200, 320, fill=LEAF, width=round(s * 0.06))
    angle = math.radians(b.chance.uniform(230, 290))
    b.draw_line(
        [(x, y - s * 0.85), (x + math.cos(angle) * s * 0.22, y - s * 0.85 + math.sin(angle) * s * 0.22)],
        RED,
        width=s * 0.03,
    )

    # Three lights, and the cable below.
    for light, colour in enumerate((LEAF, LEAF, WARM)):
        b.draw_disc(x - s * 0.2 + light * s * 0.2, y - s * 0.4, s * 0.045, colour)
    b.draw_line([(x, y - s * 0.2), (x, y)], DARK_STEEL, width=s * 0.07)


def draw_door(b: Brush, x: float, y: float, s: float) -> None:
    """Draw a door with light behind its pane."""
    b.draw_box(x - s * 0.52, y - s * 1.5, x + s * 0.52, y, "#7b5535", radius=8)
    b.draw_box(x - s * 0.45, y - s * 1.43, x + s * 0.45, y, GREEN, radius=6)
    b.draw_box(x - s * 0.32, y - s * 1.3, x + s * 0.32, y - s * 0.8, GLOW, radius=6)
    b.draw_line([(x, y - s * 1.3), (x, y - s * 0.8)], GREEN, width=s * 0.04)
    b.draw_disc(x + s * 0.33, y - s * 0.6, s * 0.05, YELLOW)


def draw_bottles(b: Brush, x: float, y: float, s: float) -> None:
    """Draw a row of bottles whose contents go from brown to clear."""
    b.draw_box(x - s * 1.05, y - s * 0.05, x + s * 1.05, y + s * 0.06, WOOD, radius=8)
    for index, colour in enumerate(("#8a6a3c", "#b7995f", "#d8c79a", "#dfe9e4")):
        bottle_x = x - s * 0.72 + index * s * 0.48
        b.draw_box(bottle_x - s * 0.17, y - s * 0.68, bottle_x + s * 0.17, y - s * 0.05, colour, radius=18)
        b.draw_box(bottle_x - s * 0.08, y - s * 0.85, bottle_x + s * 0.08, y - s * 0.66, "#cfd8d3", radius=8)


def draw_stacked_boxes(b: Brush, x: float, y: float, s: float) -> None:
    row_colours = ("#cda977", "#c49a63", "#d6b888")
    for column, row in ((-0.5, 0), (0.1, 0), (0.7, 0), (-0.2, 1), (0.4, 1), (0.1, 2)):
        left = x + (column - 0.35) * s
        bottom = y - row * s * 0.44
        b.draw_box(left, bottom - s * 0.42, left + s * 0.56, bottom, row_colours[row], radius=6)
        b.draw_box(left + s * 0.23, bottom - s * 0.42, left + s * 0.33, bottom, "#b98a60")


def draw_loudspeaker(b: Brush, x: float, y: float, s: float) -> None:
    b.draw_box(x - s * 0.45, y - s * 1.25, x + s * 0.45, y, INK, radius=18)
    b.draw_disc(x, y - s * 0.42, s * 0.3, DARK_STEEL)
    b.draw_disc(x, y - s * 0.42, s * 0.14, STEEL)
    b.draw_disc(x, y - s * 0.98, s * 0.15, DARK_STEEL)
    b.draw_box(x - s * 0.4, y - s * 0.76, x + s * 0.4, y - s * 0.68, RED, radius=4)


def draw_helmets(b: Brush, x: float, y: float, s: float) -> None:
    """Draw three helmets or caps on a shelf."""
    b.draw_box(x - s * 1.1, y - s * 0.05, x + s * 1.1, y + s * 0.05, WOOD, radius=8)
    for index, colour in enumerate((YELLOW, BLUE, RED)):
        helmet_x = x - s * 0.68 + index * s * 0.68
        b.draw.pieslice((helmet_x - s * 0.28, y - s * 0.62, helmet_x + s * 0.28, y + s * 0.5), 180, 360, fill=colour)
        b.draw_box(helmet_x - s * 0.3, y - s * 0.1, helmet_x + s * 0.36, y - s * 0.04, INK, radius=6)
