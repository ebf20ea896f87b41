"""Bar charts as images for documents, in black and white with labelled bars so that they photocopy well."""

from __future__ import annotations

import io
from collections.abc import Sequence
from typing import NamedTuple

from PIL import Image, ImageDraw, ImageFont

from mulin.core.web.bar_charts import WIDTH, compute_bar_widths
from mulin.engines.typeset import FontBook

WIDE = 1840  # the image's width in pixels: 156 mm at 300 an inch
ROW = 76  # the height of a row
LETTER = 48  # the type size in pixels, 12 point, which is also the height of a bar
GAP = 24
LINE = 4  # the thickness of lines


class Bar(NamedTuple):
    """One labelled bar of a chart."""

    name: str
    value: int
    is_filled: bool


def render_bar_chart_png(bars: Sequence[Bar]) -> bytes:
    """Draw a PNG bar chart; comparison bars are only outlined."""
    path, face = FontBook.of_machine().files("sans")[0]  # the first choice among the fonts
    font = ImageFont.truetype(path, LETTER, index=face)
    longest_name = max(font.getlength(bar.name) for bar in bars)
    longest_value = max(font.getlength(str(bar.value)) for bar in bars)

    # The names get at most half of the width, and shrink if they need more.
    max_name_width = WIDE / 2
    name_scale = min(1, max_name_width / max(longest_name, 1))
    name_font = font.font_variant(size=int(LETTER * name_scale))
    left = round(min(longest_name, max_name_width)) + 2 * GAP
    room_for_bars = WIDE - left - 2 * GAP - longest_value
    relative_widths = compute_bar_widths([bar.value for bar in bars])  # out of `WIDTH`

    image = Image.new("L", (WIDE, ROW * len(bars)), "white")
    draw = ImageDraw.Draw(image)
    for index, (bar, relative_width) in enumerate(zip(bars, relative_widths, strict=True)):
        middle = index * ROW + ROW // 2
        right = left + round(room_for_bars * relative_width / WIDTH)
        draw.text((left - GAP, middle), bar.name, "black", name_font, anchor="rm")
        box = (left, middle - LETTER // 2, right, middle + LETTER // 2)
        fill = "black" if bar.is_filled else "white"
        outline_width = LINE if bar.value else 0
        draw.rectangle(box, fill=fill, outline="black", width=outline_width)
        draw.text((right + GAP, middle), str(bar.value), "black", font, anchor="lm")

    draw.line((left, 0, left, image.height), "black", LINE)
    buffer = io.BytesIO()
    image.save(buffer, "PNG")
    return buffer.getvalue()
