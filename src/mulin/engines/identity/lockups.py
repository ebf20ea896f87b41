"""Logo lock-ups (mark plus name): horizontal, vertical and small, each in colour, reversed and black."""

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
    return (PAPER, face.palette.soft) if look == "reversed" else (face.palette.main, face.palette.quiet)


def _create_blank_logo_drawing(face: Face, look: Look, width: float, height: float) -> Drawing:
    drawing = Drawing(width + 2 * CLEAR_SPACE, height + 2 * CLEAR_SPACE, face.name)
    if look == "reversed":
        drawing.ground(face.palette.main)
    return drawing


def lying(face: Face, type_: Type, look: Look = "colour") -> Drawing:
    """Draw the horizontal logo, 30 mm high: the mark on the left and both names on the right."""
    size, english_size = (17.0, 5.6) if face.name_en else (19.0, 0.0)
    name_width = type_.serif.wide(face.name, size, 0.04)
    english_width = type_.plain.wide(face.name_en, english_size, 0.03)

    drawing = _create_blank_logo_drawing(face, look, 30 + 6 + max(name_width, english_width), 30)
    name_ink, english_ink = _get_logo_text_colours(face, look)
    draw_logo_mark(drawing, face, (CLEAR_SPACE, CLEAR_SPACE), 30, look)

    left = CLEAR_SPACE + 36
    drawing.words(
        face.name, (left, CLEAR_SPACE + (17.6 if english_size else 22)), size, type_.serif, name_ink, spacing=0.04
    )
    if english_size:
        drawing.words(
            face.name_en, (left + 0.6, CLEAR_SPACE + 26.6), english_size, type_.plain, english_ink, spacing=0.03
        )

    return drawing


def draw_vertical_logo(face: Face, type_: Type, look: Look = "colour") -> Drawing:
    """Draw the vertical logo: the mark above and the names centred below."""
    size = 13.0
    english_size = 4.8
    width = max(44.0, type_.serif.wide(face.name, size, 0.04), type_.plain.wide(face.name_en, english_size, 0.03))
    drawing = _create_blank_logo_drawing(face, look, width, 66 if face.name_en else 59)
    name_ink, english_ink = _get_logo_text_colours(face, look)

    middle = CLEAR_SPACE + width / 2
    draw_logo_mark(drawing, face, (middle - 20, CLEAR_SPACE), 40, look)
    drawing.words(face.name, (middle, CLEAR_SPACE + 56), size, type_.serif, name_ink, anchor="middle", spacing=0.04)
    drawing.words(
        face.name_en, (middle, CLEAR_SPACE + 64), english_size, type_.plain, english_ink, anchor="middle", spacing=0.03
    )
    return drawing


def draw_small_logo(face: Face, type_: Type, look: Look = "colour") -> Drawing:
    """Draw the compact logo: the mark and the Chinese name on one line."""
    name_width = type_.serif.wide(face.name, 9, 0.03)
    drawing = _create_blank_logo_drawing(face, look, 12 + 3 + name_width, 12)
    draw_logo_mark(drawing, face, (CLEAR_SPACE, CLEAR_SPACE), 12, look, ring=False)
    name_ink, _english_ink = _get_logo_text_colours(face, look)
    drawing.words(face.name, (CLEAR_SPACE + 15, CLEAR_SPACE + 9.3), 9, type_.serif, name_ink, spacing=0.03)
    return drawing


def draw_logo_without_text(face: Face, look: Look = "colour") -> Drawing:
    """Draw the logo mark alone, for stickers, stamps and screens."""
    drawing = Drawing(40, 40, face.name)
    draw_logo_mark(drawing, face, (0, 0), 40, look)
    return drawing


def favicon(face: Face) -> str:
    """Return the logo mark as a 32-pixel SVG favicon."""
    drawing = Drawing(32, 32, face.name)
    draw_logo_mark(drawing, face, (0, 0), 32, ring=False)
    return drawing.svg().replace('width="32mm" height="32mm"', 'width="32" height="32"')


def render_motif_sprite(hue: int) -> str:
    """Return one SVG sprite of all logo marks, each a symbol named by its motif's code."""
    symbols = []
    for code, motif in MOTIFS.items():
        drawing = Drawing(40, 40, motif.name)
        draw_logo_mark(drawing, Face(motif.name, "", hue, code), (0, 0), 40)
        symbols.append(f'<symbol id="{code}" viewBox="0 0 40 40">{drawing.inner}</symbol>')
    return f'<svg xmlns="http://www.w3.org/2000/svg">{"".join(symbols)}</svg>'
