"""Drawn portraits of the demo's contacts and helpers, one for each name, with no real photographs."""

from __future__ import annotations

import io
import random

from PIL import Image, ImageDraw

from mulin.demo.drawing import BLUE, GREEN, INK, MOSS, PAPER, SKIN, WARM, Brush

SIDE = 960  # drawn three times as large as it is kept
BACKGROUND_COLOURS = ("#e3ddcc", "#d9e4dc", "#eadfd0", "#dbe2e6")
HAIR = ("#2b2724", "#3b322c", "#4a3f37", "#6f6a66")


def render_portrait(name: str) -> bytes:
    """Draw a JPEG portrait for a name; the same name always gives the same bytes."""
    rng = random.Random(f"face {name}")
    image = Image.new("RGB", (SIDE, SIDE), rng.choice(BACKGROUND_COLOURS))
    brush = Brush(image, ImageDraw.Draw(image), rng)
    hair = rng.choice(HAIR)
    middle = SIDE / 2
    has_long_hair = rng.random() < 0.5
    if has_long_hair:
        brush.draw_box(left=middle - 235, top=250, right=middle + 235, bottom=690, colour=hair, radius=190)

    # Shoulders, neck and collar.
    shirt_colour = rng.choice((GREEN, MOSS, BLUE, WARM))
    brush.draw_disc(middle, 1060, radius=400, colour=shirt_colour, flat=0.85)
    brush.draw_box(left=middle - 70, top=600, right=middle + 70, bottom=790, colour="#c99a76", radius=60)
    brush.draw_polygon([(middle - 110, 735), (middle, 860), (middle + 110, 735)], PAPER)

    # The head, with a fringe that is parted on the left, in the middle or on the right.
    brush.draw_disc(middle, 460, radius=195, colour=hair, flat=1.12)
    brush.draw_disc(middle, 490, radius=180, colour=SKIN, flat=1.12)
    parting = rng.choice((-70, 0, 70))
    brush.draw.pieslice((middle - 192, 250, middle + 192, 590), start=180, end=360, fill=hair)
    brush.draw_disc(middle + parting, 440, radius=105, colour=SKIN, flat=0.5)

    # Eyes, eyebrows and cheeks.
    for side in (-1, 1):
        brush.draw_disc(middle + side * 72, 500, radius=15, colour=INK)
        brush.draw_line([(middle + side * 45, 462), (middle + side * 100, 456)], hair, width=11)
        brush.draw_disc(middle + side * 108, 562, radius=27, colour="#e0a184", flat=0.8)

    wears_glasses = rng.random() < 0.4
    if wears_glasses:
        for side in (-1, 1):
            lens = (middle + side * 72 - 52, 450, middle + side * 72 + 52, 550)
            brush.draw.rounded_rectangle(lens, radius=40, outline=INK, width=9)
        brush.draw_line([(middle - 20, 495), (middle + 20, 495)], INK, width=9)

    smile = (middle - 70, 520, middle + 70, 625)
    brush.draw.arc(smile, start=25, end=155, fill="#9a4a36", width=13)

    output = io.BytesIO()
    image.reduce(3).save(output, "JPEG", quality=88)
    return output.getvalue()
