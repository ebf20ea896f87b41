"""Logo lock-ups (mark plus name): horizontal, vertical and small, each in colour, reversed and black.

Lengths are millimetres. `drawing.words` takes a text, its (x, baseline), its size, a font and a colour.
"""

from __future__ import annotations

from typing import Final

from mulin.engines.identity.branding import BLACK, Face, Look, draw_logo_mark
from mulin.engines.identity.colour import Rgb
from mulin.engines.identity.drawing import Drawing
from mulin.engines.identity.glyph_outlines import Type
from mulin.engines.identity.motifs import MOTIFS
from mulin.engines.identity.palette import PAPER

LOOKS: Final[tuple[Look, ...]] = ("colour", "reversed", "ink")
CLEAR_SPACE: Final = 6.0  # free on every side: nothing comes nearer to a lock-up


def _get_logo_text_colours(face: Face, look: Look) -> tuple[Rgb, Rgb]:
    """Return the text colours of the Chinese name and of the English name under it."""
    if look == "ink":
        return BLACK, BLACK
    if look == "reversed":
        return PAPER, face.palette.soft
    return face.palette.main, face.palette.quiet


def _create_blank_logo_drawing(face: Face, look: Look, width: float, height: float) -> Drawing:
    drawing = Drawing(width + 2 * CLEAR_SPACE, height + 2 * CLEAR_SPACE, face.name)
    if look == "reversed":
        drawing.ground(face.palette.main)
    return drawing


def lying(face: Face, type_: Type, look: Look = "colour") -> Drawing:
    """Draw the horizontal logo, 30 mm high: the mark on the left and both names on the right."""
    mark_side = 30
    gap = 6
    if face.name_en:
        size = 17.0
        english_size = 5.6
        name_baseline = 17.6
    else:
        size = 19.0
        english_size = 0.0
        name_baseline = 22
    name_width = type_.serif.wide(face.name, size, spacing=0.04)
    english_width = type_.plain.wide(face.name_en, english_size, spacing=0.03)

    drawing = _create_blank_logo_drawing(face, look, mark_side + gap + max(name_width, english_width), mark_side)
    name_ink, english_ink = _get_logo_text_colours(face, look)
    draw_logo_mark(drawing, face, (CLEAR_SPACE, CLEAR_SPACE), mark_side, look)

    left = CLEAR_SPACE + mark_side + gap
    drawing.words(face.name, (left, CLEAR_SPACE + name_baseline), size, type_.serif, name_ink, spacing=0.04)
    if face.name_en:
        english_position = (left + 0.6, CLEAR_SPACE + 26.6)
        drawing.words(face.name_en, english_position, english_size, type_.plain, english_ink, spacing=0.03)

    return drawing


def draw_vertical_logo(face: Face, type_: Type, look: Look = "colour") -> Drawing:
    """Draw the vertical logo: the mark above and the names centred below."""
    size = 13.0
    english_size = 4.8
    mark_side = 40
    name_width = type_.serif.wide(face.name, size, spacing=0.04)
    english_width = type_.plain.wide(face.name_en, english_size, spacing=0.03)
    width = max(44.0, name_width, english_width)
    height = 66 if face.name_en else 59
    drawing = _create_blank_logo_drawing(face, look, width, height)
    name_ink, english_ink = _get_logo_text_colours(face, look)

    middle = CLEAR_SPACE + width / 2
    draw_logo_mark(drawing, face, (middle - mark_side / 2, CLEAR_SPACE), mark_side, look)
    drawing.words(face.name, (middle, CLEAR_SPACE + 56), size, type_.serif, name_ink, anchor="middle", spacing=0.04)
    drawing.words(
        face.name_en, (middle, CLEAR_SPACE + 64), english_size, type_.plain, english_ink, anchor="middle", spacing=0.03
    )
    return drawing


def draw_small_logo(face: Face, type_: Type, look: Look = "colour") -> Drawing:
    """Draw the compact logo: the mark and the Chinese name on one line."""
    size = 9
    mark_side = 12
    gap = 3
    name_width = type_.serif.wide(face.name, size, spacing=0.03)
    drawing = _create_blank_logo_drawing(face, look, mark_side + gap + name_width, mark_side)
    draw_logo_mark(drawing, face, (CLEAR_SPACE, CLEAR_SPACE), mark_side, look, ring=False)

    name_ink, _english_ink = _get_logo_text_colours(face, look)
    name_position = (CLEAR_SPACE + mark_side + gap, CLEAR_SPACE + 9.3)
    drawing.words(face.name, name_position, size, type_.serif, name_ink, spacing=0.03)
    return drawing


def draw_logo_without_text(face: Face, look: Look = "colour") -> Drawing:
    """Draw the logo mark alone, for stickers, stamps and screens."""
    drawing = Drawing(40, 40, face.name)
    draw_logo_mark(drawing, face, at=(0, 0), side=40, look=look)
    return drawing


def favicon(face: Face) -> str:
    """Return the logo mark as a 32-pixel SVG favicon."""
    drawing = Drawing(32, 32, face.name)
    draw_logo_mark(drawing, face, at=(0, 0), side=32, ring=False)
    return drawing.svg().replace('width="32mm" height="32mm"', 'width="32" height="32"')


def render_motif_sprite(hue: int) -> str:
    """Return one SVG sprite of all logo marks, each a symbol named by its motif's code."""
    symbols = []
    for code, motif in MOTIFS.items():
        drawing = Drawing(40, 40, motif.name)
        face = Face(name=motif.name, name_en="", hue=hue, motif=code)
        draw_logo_mark(drawing, face, at=(0, 0), side=40)
        symbols.append(f'<symbol id="{code}" viewBox="0 0 40 40">{drawing.inner}</symbol>')
    return f'<svg xmlns="http://www.w3.org/2000/svg">{"".join(symbols)}</svg>'
