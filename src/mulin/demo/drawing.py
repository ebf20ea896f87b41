"""Drawing primitives for the demo's generated photos: flat shapes in a few warm colours."""

from __future__ import annotations

import random
from collections.abc import Callable
from dataclasses import dataclass

from PIL import Image, ImageDraw

INK = "#21302d"
PAPER = "#faf6ef"
SURFACE = "#fffdf8"
GREEN = "#0f5a50"
LEAF = "#6f9a62"
MOSS = "#47734e"
WARM = "#b3441d"
BRICK = "#c98d6b"
WOOD = "#a5764d"
STEEL = "#9aa6a6"
DARK_STEEL = "#66736f"
GLOW = "#ffdf92"
WATER = "#86aeaa"
RIPPLE = "#b5d0cc"
SKIN = "#dcb08c"
STONE = "#b9b2a3"
BLUE = "#5d7f95"
RED = "#a3201d"
YELLOW = "#e9b949"


@dataclass
class Brush:
    """An image being drawn, with its own random generator and shape helpers."""

    image: Image.Image
    draw: ImageDraw.ImageDraw
    chance: random.Random

    def draw_box(  # noqa: PLR0917 - the four sides of a box have an order
        self, left: float, top: float, right: float, bottom: float, colour: str, radius: float = 0
    ) -> None:
        """Draw a filled rectangle, with rounded corners if a radius is given."""
        if radius > 4:  # a smaller radius does not show in the stored picture, and rounding takes ten times as long
            self.draw.rounded_rectangle((left, top, right, bottom), radius, fill=colour)
        else:
            self.draw.rectangle((left, top, right, bottom), fill=colour)

    def draw_disc(self, x: float, y: float, radius: float, colour: str, flat: float = 1.0) -> None:
        """Draw a filled circle, or an ellipse if `flat` is not 1."""
        self.draw.ellipse((x - radius, y - radius * flat, x + radius, y + radius * flat), fill=colour)

    def draw_line(self, points: list[tuple[float, float]], colour: str, width: float) -> None:
        """Draw a line with round joints and ends."""
        self.draw.line(points, fill=colour, width=round(width), joint="curve")
        for x, y in (points[0], points[-1]):
            self.draw_disc(x, y, width / 2 - 1, colour)

    def draw_polygon(self, points: list[tuple[float, float]], colour: str) -> None:
        """Draw a filled polygon."""
        self.draw.polygon(points, fill=colour)

    def draw_glow(self, x: float, y: float, radius: float) -> None:
        """Draw a patch of light that fades towards its edge."""
        # A small mask of rings, each more opaque than the one around it, is scaled up to the patch's size.
        mask = Image.new("L", (32, 32))
        mask_draw = ImageDraw.Draw(mask)
        for ring in range(16, 0, -1):
            opacity = round(190 * (1 - ring / 17) ** 1.6)
            mask_draw.ellipse((16 - ring, 16 - ring, 15 + ring, 15 + ring), fill=opacity)
        mask = mask.resize((int(2 * radius), int(2 * radius)), Image.Resampling.BILINEAR)
        self.image.paste(Image.new("RGB", mask.size, GLOW), (int(x - radius), int(y - radius)), mask)


ObjectPainter = Callable[[Brush, float, float, float], None]
