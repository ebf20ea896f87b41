"""A generated typeface, so that the quick tests make real PDFs on a machine without Chinese fonts.

Every character is a box: one em wide for Chinese, half of that for Latin. Text can be read back from the PDF.
"""

from __future__ import annotations

import hashlib
import os
import unicodedata
from functools import cache
from pathlib import Path

from fontTools.fontBuilder import FontBuilder
from fontTools.pens.ttGlyphPen import TTGlyphPen

from mulin.engines.typeset import FontBook
from mulin.engines.typeset.fonts import SANS

EM = 1000
ASCENT = 880
DESCENT = -120
# The first and last code point of each range that the typeface covers.
BLOCKS = ((0x20, 0x7E), (0xA0, 0x17F), (0x2010, 0x2027), (0x2030, 0x205E), (0x2100, 0x27BF), (0x3000, 0x9FFF))
BLOCKS += ((0xFF01, 0xFF5E), (0xFFE0, 0xFFE6), (0x20BB7, 0x20BB7))  # full-width forms, and the 𠮷 of some names
SOURCE = Path(__file__)
FOLDER = SOURCE.parent.parent / ".pytest_cache" / f"typeface-{hashlib.sha256(SOURCE.read_bytes()).hexdigest()[:8]}"


def _draw_box(width: int) -> object:
    pen = TTGlyphPen(None)
    pen.moveTo((50, 0))
    for corner in ((50, 730), (width - 50, 730), (width - 50, 0)):
        pen.lineTo(corner)
    pen.closePath()
    return pen.glyph()


def _get_width(code_point: int) -> int:
    # Wide, full-width or of ambiguous width; the accented Latin letters below U+2000 stay narrow.
    is_wide = code_point > 0x2000 and unicodedata.east_asian_width(chr(code_point)) in "WFA"
    return EM if is_wide else EM // 2


def _write_font(path: Path) -> None:
    names = {code_point: f"u{code_point:05X}" for first, last in BLOCKS for code_point in range(first, last + 1)}
    widths = {".notdef": EM} | {name: _get_width(code_point) for code_point, name in names.items()}
    boxes = {width: _draw_box(width) for width in (EM, EM // 2)}

    font = FontBuilder(EM, isTTF=True)
    font.setupGlyphOrder(list(widths))
    font.setupCharacterMap(names)
    font.setupGlyf({name: boxes[width] for name, width in widths.items()}, calcGlyphBounds=False)
    font.setupHorizontalMetrics({name: (width, 50) for name, width in widths.items()})
    font.setupHorizontalHeader(ascent=ASCENT, descent=DESCENT)
    font.setupNameTable({"familyName": SANS[0], "styleName": "Regular", "psName": "MulinTestBoxes"})
    font.setupOS2(sTypoAscender=ASCENT, sTypoDescender=DESCENT, sCapHeight=730, fsType=0, ulUnicodeRange1=1)
    font.setupPost(keepGlyphNames=False)

    partial_file = path.with_suffix(f".{os.getpid()}")  # two test processes may write it at once
    font.save(partial_file)
    partial_file.replace(path)


@cache
def load_font_book() -> FontBook:
    """The book that holds only this typeface; the file is written once for a checkout."""
    if not (FOLDER / "boxes.ttf").exists():
        FOLDER.mkdir(parents=True, exist_ok=True)
        _write_font(FOLDER / "boxes.ttf")
    return FontBook([FOLDER], system=False)
