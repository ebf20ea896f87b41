"""A drawing in millimetres: shapes and outlined letters, written as SVG without styles, scripts or fonts."""

from __future__ import annotations

from dataclasses import dataclass, field
from itertools import groupby
from typing import Final, Literal
from xml.sax.saxutils import escape

import segno

from mulin.engines.identity.colour import Rgb, format_hex_colour
from mulin.engines.identity.glyph_outlines import Letters
from mulin.engines.identity.outline import Outline, Point, build_rectangle, format_coordinate, join_outlines

BLEED: Final = 3.0  # millimetres printed beyond the edge, so that a cut beside the line shows no white
MARGIN: Final = 10.0  # round a drawing for the print shop: bleed, then cut marks
NARROW_QUOTES: Final = str.maketrans("‘’“”", "''\"\"")  # Chinese faces draw these a full square wide
Anchor = Literal["start", "middle", "end"]


def _wrap_in_svg(width: float, height: float, title: str, inner: str) -> str:
    width_text = format_coordinate(width)
    height_text = format_coordinate(height)
    return (
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{width_text}mm" height="{height_text}mm" '
        f'viewBox="0 0 {width_text} {height_text}" role="img"><title>{escape(title)}</title>{inner}</svg>'
    )


@dataclass
class Drawing:
    """A vector drawing under construction, measured in millimetres and written as SVG.

    Parameters
    ----------
    wide, high
        Millimetres.
    title
        What it is, for those who hear it read.
    missing
        Characters that no face could draw; 〓 stands in their place.

    Examples
    --------
    >>> plate = Drawing(20, 10, "门牌")
    >>> plate.fill(build_rectangle(0, 0, 20, 10), (0, 0, 0))
    >>> plate.svg()[98:]
    '<title>门牌</title><path fill="#000000" d="M0 0L20 0L20 10L0 10Z"/></svg>'

    """

    wide: float
    high: float
    title: str
    missing: dict[str, None] = field(default_factory=dict)
    _parts: list[str] = field(default_factory=list)

    def ground(self, colour: Rgb) -> None:
        """Fill the whole background with a colour, including the bleed beyond the edge."""
        self.fill(build_rectangle(-BLEED, -BLEED, self.wide + 2 * BLEED, self.high + 2 * BLEED), colour)

    def add(self, inner: str) -> None:
        """Append SVG markup that was drawn earlier."""
        self._parts.append(inner)

    def fill(self, outline: Outline, colour: Rgb) -> None:
        """Fill an outline with a colour."""
        self._parts.append(f'<path fill="{format_hex_colour(colour)}" d="{outline.data}"/>')

    def stroke(self, outline: Outline, colour: Rgb, pen: float, dashes: str = "") -> None:
        """Stroke an outline with a line `pen` millimetres wide, with round ends."""
        dash_attribute = f' stroke-dasharray="{dashes}"' if dashes else ""
        self._parts.append(
            f'<path fill="none" stroke="{format_hex_colour(colour)}" stroke-width="{format_coordinate(pen)}" '
            f'stroke-linecap="round" stroke-linejoin="round"{dash_attribute} d="{outline.data}"/>'
        )

    def words(
        self,
        text: str,
        at: Point,
        size: float,
        letters: Letters,
        colour: Rgb,
        *,
        most: float = 0,
        anchor: Anchor = "start",
        spacing: float = 0,
    ) -> float:
        """Draw a line of text on its baseline, shrunk to at most `most` wide, and return its width."""
        if not text:
            return 0
        if max(text) < "\u2e80":  # no Chinese characters
            text = text.translate(NARROW_QUOTES)

        width = letters.wide(text, size, spacing)
        if most and width > most:
            size = size * most / width
            width = most

        x, baseline = at
        left = x - {"start": 0.0, "middle": width / 2, "end": width}[anchor]
        path_data = letters.path(text, size, spacing, (left, baseline))
        self.add(f'<path fill="{format_hex_colour(colour)}" d="{path_data}"/>')
        self.missing.update(dict.fromkeys(letters.missing(text)))
        return width

    def code(self, text: str, at: Point, side: float, colour: Rgb) -> None:
        """Draw a QR code; the caller must leave a quiet zone of four modules around it."""
        matrix = segno.make(text, error="m", micro=False).matrix
        module = side / len(matrix)
        bars = []
        for row, line in enumerate(matrix):
            column = 0
            for is_dark, run in groupby(line):
                run_length = len(list(run))
                if is_dark:
                    bars.append(build_rectangle(column, row, run_length, 1))
                column += run_length

        self.fill(join_outlines(bars).scaled(module).moved(*at), colour)

    def place(self, other: Drawing, at: Point, wide: float) -> float:
        """Embed another drawing, scaled to the given width, and return its height."""
        x, y = at
        height = other.high * wide / other.wide
        self._parts.append(
            f'<svg x="{format_coordinate(x)}" y="{format_coordinate(y)}" '
            f'width="{format_coordinate(wide)}" height="{format_coordinate(height)}" '
            f'viewBox="0 0 {format_coordinate(other.wide)} {format_coordinate(other.high)}">{other.inner}</svg>'
        )
        self.missing.update(other.missing)
        return height

    @property
    def inner(self) -> str:
        """Return the drawing's SVG markup without the enclosing `<svg>` element."""
        return "".join(self._parts)

    def svg(self) -> str:
        """Return the drawing as an SVG document at its trimmed size."""
        return _wrap_in_svg(self.wide, self.high, self.title, self.inner)

    def for_print(self) -> str:
        """Return the drawing as an SVG document for a print shop, with 3 mm of bleed and cut marks."""
        width = self.wide
        height = self.high
        mark_start = BLEED + 1
        mark_end = MARGIN - 1

        vertical_marks = "".join(
            f"M{format_coordinate(x)} {-mark_start}V{-mark_end}"
            f"M{format_coordinate(x)} {format_coordinate(height + mark_start)}V{format_coordinate(height + mark_end)}"
            for x in (0, width)
        )
        horizontal_marks = "".join(
            f"M{-mark_start} {format_coordinate(y)}H{-mark_end}"
            f"M{format_coordinate(width + mark_start)} {format_coordinate(y)}H{format_coordinate(width + mark_end)}"
            for y in (0, height)
        )

        bleed = build_rectangle(-BLEED, -BLEED, width + 2 * BLEED, height + 2 * BLEED).data
        inner = (
            f'<clipPath id="bleed"><path d="{bleed}"/></clipPath><g transform="translate({MARGIN} {MARGIN})">'
            f'<g clip-path="url(#bleed)">{self.inner}</g>'
            f'<path fill="none" stroke="#000" stroke-width=".1" d="{vertical_marks}{horizontal_marks}"/></g>'
        )
        return _wrap_in_svg(width + 2 * MARGIN, height + 2 * MARGIN, self.title, inner)
