"""Functions that draw outdoor objects for the demo's photos.

Each object is drawn with the brush `b`, is centred on `x`, stands on `y`, and is about `s` pixels large.
Most other numbers are fractions of `s`; `y` grows downwards.
"""

from __future__ import annotations

import math

from mulin.demo.drawing import (
    BLUE,
    BRICK,
    DARK_STEEL,
    GREEN,
    INK,
    LEAF,
    MOSS,
    PAPER,
    RED,
    RIPPLE,
    SKIN,
    STEEL,
    STONE,
    SURFACE,
    WARM,
    WATER,
    WOOD,
    YELLOW,
    Brush,
)


def draw_street_lamps(b: Brush, x: float, y: float, s: float) -> None:
    for offset in (-0.75, 0.0, 0.75):
        pole_x = x + offset * s
        height = s * (1.25 - 0.25 * (offset + 0.75))  # lower towards the right
        b.draw_glow(pole_x + s * 0.2, y - height + s * 0.08, s * 0.38)
        b.draw_line([(pole_x, y), (pole_x, y - height), (pole_x + s * 0.2, y - height)], DARK_STEEL, width=s * 0.045)
        b.draw_box(pole_x + s * 0.12, y - height, pole_x + s * 0.3, y - height + s * 0.06, SURFACE, radius=6)


def draw_fence(b: Brush, x: float, y: float, s: float) -> None:
    for post in range(9):
        post_x = x - s + post * s * 0.25
        b.draw_line([(post_x, y), (post_x, y - s * 0.62)], WOOD, width=s * 0.05)
    for rail_height in (0.55, 0.3):
        b.draw_line([(x - s * 1.1, y - s * rail_height), (x + s * 1.1, y - s * rail_height)], "#8c6240", width=s * 0.06)


def draw_park_bench(b: Brush, x: float, y: float, s: float) -> None:
    for leg_offset in (-0.7, 0.7):
        b.draw_line([(x + leg_offset * s, y), (x + leg_offset * s, y - s * 0.42)], INK, width=s * 0.07)
    b.draw_box(x - s * 0.95, y - s * 0.48, x + s * 0.95, y - s * 0.38, WOOD, radius=10)  # the seat
    b.draw_box(x - s * 0.95, y - s * 0.8, x + s * 0.95, y - s * 0.68, "#b98a60", radius=10)  # the backrest
    for strut_offset in (-0.8, 0.8):
        b.draw_line([(x + strut_offset * s, y - s * 0.4), (x + strut_offset * s, y - s * 0.8)], WOOD, width=s * 0.05)


def draw_water(b: Brush, x: float, y: float, s: float) -> None:
    """Draw rippled water with a bank."""
    b.draw_box(x - s * 4, y - s * 0.55, x + s * 4, y + s * 2, WATER)
    b.draw_box(x - s * 4, y - s * 0.62, x + s * 4, y - s * 0.53, MOSS)
    for _ in range(16):
        ripple_x = x + b.chance.uniform(-2, 2) * s
        ripple_y = y + b.chance.uniform(-0.4, 0.9) * s
        b.draw_line(
            [(ripple_x, ripple_y), (ripple_x + s * b.chance.uniform(0.15, 0.5), ripple_y)], RIPPLE, width=s * 0.022
        )


def draw_boat(b: Brush, x: float, y: float, s: float) -> None:
    """Draw a small boat with a pole."""
    hull = [(x - s, y - s * 0.35), (x + s, y - s * 0.35), (x + s * 0.7, y), (x - s * 0.7, y)]
    b.draw_polygon(hull, "#7b5535")
    rim = [(x - s, y - s * 0.35), (x + s, y - s * 0.35), (x + s * 0.95, y - s * 0.27), (x - s * 0.95, y - s * 0.27)]
    b.draw_polygon(rim, WOOD)
    pole = [(x + s * 0.1, y - s * 1.3), (x + s * 0.75, y + s * 0.1)]
    b.draw_line(pole, "#c9a35a", width=s * 0.04)


def draw_fruit_tree(b: Brush, x: float, y: float, s: float) -> None:
    trunk = [(x - s * 0.12, y), (x + s * 0.12, y), (x + s * 0.06, y - s * 0.8), (x - s * 0.06, y - s * 0.8)]
    b.draw_polygon(trunk, "#7b5535")
    crown = ((-0.35, -0.9, 0.36), (0.35, -0.9, 0.36), (0, -1.2, 0.45), (0, -0.85, 0.38))
    for offset_x, offset_y, radius in crown:
        colour = MOSS if radius > 0.4 else LEAF
        b.draw_disc(x + offset_x * s, y + offset_y * s, radius * s, colour)
    for _fruit in range(9):
        b.draw_disc(x + b.chance.uniform(-0.5, 0.5) * s, y - b.chance.uniform(0.75, 1.4) * s, s * 0.035, YELLOW)


def draw_bamboo(b: Brush, x: float, y: float, s: float) -> None:
    """Draw a stand of bamboo or reeds."""
    for stalk in range(11):
        stalk_x = x - s + stalk * s * 0.2 + b.chance.uniform(-0.05, 0.05) * s
        height = s * b.chance.uniform(1.0, 1.6)
        colour = MOSS if stalk % 2 else LEAF
        b.draw_line([(stalk_x, y), (stalk_x + s * 0.05, y - height)], colour, width=s * 0.05)
        for leaf_level in (0.5, 0.75, 0.95):
            b.draw_polygon(
                [
                    (stalk_x, y - height * leaf_level),
                    (stalk_x + s * 0.22, y - height * leaf_level - s * 0.1),
                    (stalk_x + s * 0.05, y - height * leaf_level + s * 0.02),
                ],
                LEAF,
            )


def draw_repaired_roof(b: Brush, x: float, y: float, s: float) -> None:
    """Draw a house whose roof has some new tiles."""
    b.draw_box(x - s * 0.8, y - s * 0.6, x + s * 0.8, y, "#eadfc9")  # the wall
    b.draw_box(x - s * 0.16, y - s * 0.45, x + s * 0.16, y, "#7b5535")  # the door
    roof = [
        (x - s * 1.05, y - s * 0.55),
        (x + s * 1.05, y - s * 0.55),
        (x + s * 0.75, y - s * 1.2),
        (x - s * 0.75, y - s * 1.2),
    ]
    b.draw_polygon(roof, "#5f6a6a")
    for row in range(4):
        for column in range(9):
            is_new = row < 2 and 3 < column < 7
            tile_x = x - s * 0.86 + column * s * 0.2
            tile_y = y - s * (0.7 + row * 0.14)
            colour = "#d98d63" if is_new else "#75807f"
            b.draw_disc(tile_x + row * s * 0.03, tile_y, s * 0.075, colour, flat=0.6)


def draw_van(b: Brush, x: float, y: float, s: float) -> None:
    body_colour = b.chance.choice((SURFACE, "#d7e0dc", "#e2c79a"))
    b.draw_box(x - s, y - s * 0.72, x + s * 0.75, y - s * 0.14, body_colour, radius=26)
    nose = [
        (x + s * 0.7, y - s * 0.14),
        (x + s * 0.7, y - s * 0.6),
        (x + s * 0.88, y - s * 0.52),
        (x + s, y - s * 0.3),
        (x + s, y - s * 0.14),
    ]
    b.draw_polygon(nose, body_colour)
    b.draw_box(x + s * 0.35, y - s * 0.62, x + s * 0.7, y - s * 0.36, "#a9c4c0", radius=8)  # the window
    b.draw_box(x - s * 0.9, y - s * 0.36, x + s * 0.25, y - s * 0.3, GREEN)  # a stripe
    for wheel_offset in (-0.6, 0.6):
        b.draw_disc(x + wheel_offset * s, y - s * 0.12, s * 0.17, INK)
        b.draw_disc(x + wheel_offset * s, y - s * 0.12, s * 0.07, STEEL)


def draw_ambulance(b: Brush, x: float, y: float, s: float) -> None:
    """Draw a van with a red cross and a blue light."""
    draw_van(b, x, y, s)
    b.draw_box(x - s * 0.47, y - s * 0.66, x - s * 0.35, y - s * 0.4, RED)
    b.draw_box(x - s * 0.54, y - s * 0.59, x - s * 0.28, y - s * 0.47, RED)
    b.draw_box(x + s * 0.1, y - s * 0.8, x + s * 0.3, y - s * 0.71, BLUE, radius=8)


def draw_wheelchair_ramp(b: Brush, x: float, y: float, s: float) -> None:
    """Draw a wheelchair or pram on a ramp with a yellow line."""
    b.draw_polygon([(x - s * 1.2, y + s * 0.16), (x + s * 1.2, y + s * 0.16), (x + s * 1.2, y - s * 0.12)], STONE)
    b.draw_line([(x - s * 1.2, y + s * 0.16), (x + s * 1.2, y - s * 0.12)], YELLOW, width=s * 0.05)
    large_wheel = (x - s * 0.42, y - s * 0.78, x + s * 0.3, y - s * 0.06)
    b.draw.ellipse(large_wheel, outline=INK, width=round(s * 0.05))
    frame = [
        (x - s * 0.3, y - s * 1.1),
        (x - s * 0.2, y - s * 0.5),
        (x + s * 0.35, y - s * 0.5),
        (x + s * 0.45, y - s * 0.1),
    ]
    b.draw_line(frame, GREEN, width=s * 0.07)
    b.draw_disc(x + s * 0.45, y - s * 0.08, s * 0.09, INK)  # the front wheel


def draw_people(b: Brush, x: float, y: float, s: float) -> None:
    """Draw five people from behind, so that no face is shown."""
    coats = (GREEN, WARM, BLUE, "#7d6b91", MOSS, "#8d6a4a", "#c9a35a")
    start = b.chance.randrange(len(coats))
    for index, offset in enumerate((-0.8, -0.4, 0.0, 0.4, 0.8)):
        person_x = x + offset * s
        radius = s * b.chance.uniform(0.13, 0.17)
        top = y - s * b.chance.uniform(0.75, 0.95)
        coat = coats[(start + index) % len(coats)]
        hair = ("#3a3430", "#8c8a86", "#d3d0ca")[(start + index) % 3]

        b.draw_box(person_x - radius * 1.35, top + radius * 0.9, person_x + radius * 1.35, y, coat, radius=int(radius))
        b.draw_disc(person_x, top, radius, hair)
        b.draw_disc(person_x, top + radius * 0.55, radius * 0.6, SKIN, flat=0.7)


def draw_rubbish_bins(b: Brush, x: float, y: float, s: float) -> None:
    for offset, colour, height in ((-0.55, MOSS, 0.75), (0.1, BLUE, 0.7), (0.7, BRICK, 0.5)):
        b.draw_polygon(
            [
                (x + (offset - 0.26) * s, y - height * s),
                (x + (offset + 0.26) * s, y - height * s),
                (x + (offset + 0.2) * s, y),
                (x + (offset - 0.2) * s, y),
            ],
            colour,
        )
        lid_colour = INK if height > 0.6 else "#8d5236"
        b.draw_box(
            x + (offset - 0.3) * s,
            y - (height + 0.08) * s,
            x + (offset + 0.3) * s,
            y - height * s,
            lid_colour,
            radius=8,
        )


def draw_manhole_cover(b: Brush, x: float, y: float, s: float) -> None:
    b.draw_disc(x, y - s * 0.12, s * 0.8, "#4a5552", flat=0.42)
    b.draw_disc(x, y - s * 0.16, s * 0.74, DARK_STEEL, flat=0.4)
    for groove in range(-3, 4):
        half_width = math.sqrt(1 - (groove / 4.2) ** 2) * 0.66  # a chord of the round cover, a little short of its rim
        b.draw_line(
            [
                (x - half_width * s, y - s * 0.16 + groove * s * 0.075),
                (x + half_width * s, y - s * 0.16 + groove * s * 0.075),
            ],
            "#4a5552",
            width=s * 0.022,
        )


def draw_lane(b: Brush, x: float, y: float, s: float) -> None:
    """Draw a lane in perspective with fresh road markings."""
    b.draw_polygon(
        [
            (x - s * 1.5, y + s * 0.7),
            (x + s * 1.5, y + s * 0.7),
            (x + s * 0.22, y - s * 0.75),
            (x - s * 0.22, y - s * 0.75),
        ],
        "#a7a79f",
    )
    # The dashes of the centre line, each from its near end to its far end; they narrow with distance.
    for near, far in ((1.25, 1.0), (0.72, 0.5), (0.3, 0.12), (-0.02, -0.14), (-0.25, -0.34)):
        middle = (near + far) / 2
        half_width = 0.05 * (middle + 1)
        b.draw_polygon(
            [
                (x - half_width * s, y + near * s * 0.55),
                (x + half_width * s, y + near * s * 0.55),
                (x + half_width * s * 0.8, y + far * s * 0.55),
                (x - half_width * s * 0.8, y + far * s * 0.55),
            ],
            PAPER,
        )

    b.draw_line([(x - s * 1.35, y + s * 0.7), (x - s * 0.2, y - s * 0.75)], YELLOW, width=s * 0.05)


def draw_sitting_cat(b: Brush, x: float, y: float, s: float) -> None:
    coat = b.chance.choice(("#d38b4a", "#b98a60", "#5b5a57"))
    body = [(x - s * 0.35, y), (x + s * 0.35, y), (x + s * 0.18, y - s * 0.65), (x - s * 0.18, y - s * 0.65)]
    b.draw_polygon(body, coat)
    b.draw_disc(x, y - s * 0.1, s * 0.36, coat, flat=0.45)  # the haunches
    b.draw_disc(x, y - s * 0.75, s * 0.22, coat)  # the head
    for side in (-1, 1):
        ear = [
            (x + side * s * 0.21, y - s * 0.78),
            (x + side * s * 0.18, y - s * 1.05),
            (x + side * s * 0.03, y - s * 0.93),
        ]
        b.draw_polygon(ear, coat)
        b.draw_disc(x + side * s * 0.08, y - s * 0.78, s * 0.03, INK)  # an eye

    tail = [(x + s * 0.3, y - s * 0.1), (x + s * 0.6, y - s * 0.2), (x + s * 0.62, y - s * 0.45)]
    b.draw_line(tail, coat, width=s * 0.09)


def draw_quilts(b: Brush, x: float, y: float, s: float) -> None:
    """Draw flowered quilts on a drying rack."""
    for pole_offset in (-1.0, 1.0):
        b.draw_line([(x + pole_offset * s, y), (x + pole_offset * s, y - s * 1.15)], STEEL, width=s * 0.06)

    b.draw_line([(x - s, y - s * 1.12), (x + s, y - s * 1.12)], STEEL, width=s * 0.05)
    for index, colour in enumerate((WARM, BLUE, "#c9a35a")):
        left = x - s * 0.9 + index * s * 0.63
        b.draw_box(left, y - s * 1.14, left + s * 0.52, y - s * 0.3, colour, radius=14)
        for _ in range(9):
            b.draw_disc(
                left + b.chance.uniform(0.08, 0.44) * s, y - b.chance.uniform(0.4, 1.02) * s, s * 0.05, "#f6dcc0"
            )


def draw_stacked_stones(b: Brush, x: float, y: float, s: float) -> None:
    colours = (STONE, "#a69e8e", "#c7c0b1")
    for stone in range(14):
        row, column = divmod(stone, 5)
        stone_x = x - s * 0.95 + column * s * 0.46 + row * s * 0.16
        b.draw_box(
            stone_x - s * 0.2,
            y - s * (0.24 + row * 0.25),
            stone_x + s * 0.22,
            y - s * row * 0.25,
            colours[stone % 3],
            radius=26,
        )


def draw_arrow_sign(b: Brush, x: float, y: float, s: float) -> None:
    """Draw a wooden sign with an arrow."""
    b.draw_line([(x, y), (x, y - s * 0.8)], "#7b5535", width=s * 0.09)
    b.draw_box(x - s * 0.75, y - s * 1.3, x + s * 0.75, y - s * 0.75, WOOD, radius=14)
    b.draw_line([(x - s * 0.45, y - s * 1.02), (x + s * 0.4, y - s * 1.02)], PAPER, width=s * 0.07)
    b.draw_line(
        [(x + s * 0.2, y - s * 1.17), (x + s * 0.42, y - s * 1.02), (x + s * 0.2, y - s * 0.87)], PAPER, width=s * 0.07
    )
