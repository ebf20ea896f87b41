"""Text as glyph outlines, so that a drawing looks the same in every browser and print shop without fonts."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cache, lru_cache
from pathlib import Path
from threading import RLock
from typing import Any, Final, NamedTuple

from fontTools.pens.basePen import BasePen
from fontTools.ttLib import TTFont

from mulin.engines.identity.outline import Outline, Point, join_outlines

MISSING_GLYPH: Final = "〓"  # what Chinese printers have always put where a piece of type is missing
_FONT_LOCK = RLock()  # an open font unpacks its outlines as they are drawn, and two at once spoil them


class _OutlinePen(BasePen):  # type: ignore[misc]
    """A fontTools pen that records a glyph's outline, flipped because y grows upwards in fonts."""

    def __init__(self, glyphs: Any, scale: float) -> None:
        super().__init__(glyphs)
        self.pieces: list[tuple[str, tuple[Point, ...]]] = []
        self._scale = scale

    def _add_path_command(self, kind: str, *points: Point) -> None:
        self.pieces.append((kind, tuple((x * self._scale, -y * self._scale) for x, y in points)))

    def _moveTo(self, pt: Point) -> None:  # noqa: N802 - fontTools' own names
        self._add_path_command("M", pt)

    def _lineTo(self, pt: Point) -> None:  # noqa: N802
        self._add_path_command("L", pt)

    def _curveToOne(self, pt1: Point, pt2: Point, pt3: Point) -> None:  # noqa: N802
        self._add_path_command("C", pt1, pt2, pt3)

    def _closePath(self) -> None:  # noqa: N802
        self._add_path_command("Z")


class Line(NamedTuple):
    """A typeset line of text: its outline, running right from the origin on the baseline, and its width."""

    outline: Outline
    wide: float


class _Font(NamedTuple):
    """The character map, glyphs and scale of an open font file."""

    names: dict[int, str]
    glyphs: Any
    scale: float


@cache
def _load_font(file: Path | str, number: int) -> _Font:
    font = TTFont(file, fontNumber=number, lazy=True)
    return _Font(names=font.getBestCmap() or {}, glyphs=font.getGlyphSet(), scale=1 / font["head"].unitsPerEm)


class Letters:
    """One font weight, with fallback fonts, that turns text into outlines.

    Parameters
    ----------
    files
        Font files with the number of the face in each; what the first has not is taken from the next.

    """

    def __init__(self, files: Sequence[tuple[Path | str, int]]) -> None:
        self._files = tuple(files)
        self._get_glyph = lru_cache(maxsize=4000)(self._draw_glyph)  # each at size 1
        # Cached because the plates of one estate repeat most of their words.
        self.path = lru_cache(maxsize=2000)(self._build_svg_path)

    def missing(self, text: str) -> list[str]:
        """Return the characters of a text that none of the fonts has."""
        return [char for char in dict.fromkeys(text) if self._find_font_with_char(char) is None]

    def _find_font_with_char(self, char: str) -> _Font | None:
        for file, face_number in self._files:  # opened one after the other: the first has nearly everything
            font = _load_font(file, face_number)
            if ord(char) in font.names:
                return font
        return None

    def _draw_glyph(self, char: str) -> Line:
        font = self._find_font_with_char(char)
        if font is None:
            if char == MISSING_GLYPH:  # no font has even that: leave a space
                return Line(Outline(()), wide=1)
            return self._get_glyph(MISSING_GLYPH)

        with _FONT_LOCK:
            glyph = font.glyphs[font.names[ord(char)]]
            pen = _OutlinePen(font.glyphs, font.scale)
            glyph.draw(pen)
            return Line(Outline(tuple(pen.pieces)), glyph.width * font.scale)

    def wide(self, text: str, size: float, spacing: float = 0) -> float:
        """Return the width of a line of text; `spacing` is the letter spacing as a fraction of the size."""
        gap_count = max(0, len(text) - 1)
        return size * (sum(self._get_glyph(char).wide for char in text) + spacing * gap_count)

    def _build_svg_path(self, text: str, size: float, spacing: float, at: Point) -> str:
        """Return the SVG path data of a line of text that begins at `at`."""
        return self.set(text, size, spacing).outline.moved(*at).data

    def set(self, text: str, size: float, spacing: float = 0) -> Line:
        """Typeset a line of text as one outline."""
        parts = []
        right = 0.0
        for char in text:
            glyph = self._get_glyph(char)
            parts.append(glyph.outline.scaled(size).moved(right, 0))
            right += size * (glyph.wide + spacing)

        width = right - size * spacing if text else 0  # no spacing after the last character
        return Line(join_outlines(parts), width)


@dataclass(frozen=True)
class Type:
    """The three fonts of a branding kit: serif for names, bold for reading from afar, plain for the rest."""

    serif: Letters
    bold: Letters
    plain: Letters
