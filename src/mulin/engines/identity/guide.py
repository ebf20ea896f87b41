"""A community's style guide on one A3 sheet, for the office wall and for print shops.

Lengths are millimetres. `words` takes a text, its (x, baseline), its size, a font and a colour, and shrinks the
text to `most` wide. `place` takes a drawing and its upper left corner.
"""

from __future__ import annotations

from collections.abc import Sequence

from mulin.engines.identity import lockups, plates, stationery
from mulin.engines.identity.branding import Face
from mulin.engines.identity.colour import compute_contrast, format_hex_colour
from mulin.engines.identity.drawing import Drawing
from mulin.engines.identity.glyph_outlines import Type
from mulin.engines.identity.motifs import MOTIFS
from mulin.engines.identity.outline import build_rectangle
from mulin.engines.identity.palette import PAPER, WHITE
from mulin.engines.identity.plates import Room
from mulin.engines.identity.signposts import Pointer, in_order, post
from mulin.engines.identity.stationery import Bearer, Contact


def _draw_colour_swatches(drawing: Drawing, face: Face, type_: Type, y: float) -> None:
    """Draw each palette colour with its hex value and its contrast to the text colour used on it."""
    colours = face.palette
    swatches = (
        ("主色", colours.main, PAPER),
        ("深色", colours.deep, PAPER),
        ("暖色", colours.gold, colours.main),
        ("浅底", colours.tint, colours.main),
        ("墨色", colours.ink, PAPER),
        ("纸色", PAPER, colours.ink),
    )
    for number, (name, colour, text_colour) in enumerate(swatches):
        x = 20 + number * 37.6
        # The swatch lies on a slightly larger rectangle, which shows as its border.
        drawing.fill(build_rectangle(x, y, wide=36, high=25, corner=1.6), colours.line)
        drawing.fill(build_rectangle(x + 0.2, y + 0.2, wide=35.6, high=24.6, corner=1.5), colour)

        contrast_text = f"{compute_contrast(colour, text_colour):.1f} : 1"
        drawing.words(name, (x + 3, y + 8.4), 5, type_.bold, text_colour)
        drawing.words(format_hex_colour(colour), (x + 3, y + 14.6), 3.5, type_.plain, text_colour)
        drawing.words(contrast_text, (x + 3, y + 20), 3.2, type_.plain, text_colour)


def _draw_letterhead_and_marks(sheet: Drawing, face: Face, type_: Type, contact: Contact) -> None:
    """Draw the letterhead and the mark alone, where a guide has no signpost."""
    colours = face.palette
    sheet.fill(build_rectangle(251.8, 57.8, wide=98.4, high=139), colours.line)
    sheet.fill(build_rectangle(252, 58, wide=98, high=138.6), WHITE)
    sheet.place(stationery.draw_letterhead(face, type_, contact), (252, 58), wide=98)

    marks = (
        ("标志", lockups.draw_logo_without_text(face), 60),
        ("单色印刷", lockups.draw_logo_without_text(face, "ink"), 132),
    )
    for label, mark, top in marks:
        sheet.place(mark, (358, top), wide=42)
        sheet.words(label, (379, top + 51), 4.4, type_.plain, colours.quiet, anchor="middle")


def guide(
    face: Face,
    type_: Type,
    contact: Contact,
    board: str,
    *,
    rooms: Sequence[Room] = (),
    pointers: Sequence[Pointer] = (),
) -> Drawing:
    """Draw the style guide on landscape A3, with sample door plates and a signpost if their data is given."""
    colours = face.palette
    sheet = Drawing(420, 297, f"{face.name} 标识")
    sheet.ground(PAPER)

    # The head: logo, title and the community's choices.
    sheet.place(lockups.lying(face, type_), (15.5, 11), wide=150)
    sheet.words("社区标识使用规范", (400, 27), 6.4, type_.bold, colours.main, anchor="end")
    choices_text = " · ".join(filter(None, (face.name, face.name_en, f"色相 {face.hue}°", MOTIFS[face.motif].name)))
    sheet.words(choices_text, (400, 34), 3.6, type_.plain, colours.quiet, anchor="end", most=190)

    _draw_colour_swatches(sheet, face, type_, y=58)

    # A row of the other logos, the badge and the card.
    sheet.place(lockups.draw_vertical_logo(face, type_, "reversed"), (20, 91), wide=52)
    sheet.fill(build_rectangle(76, 91, wide=52, high=46), WHITE)
    sheet.place(lockups.lying(face, type_, "ink"), (78, 94), wide=48)
    sheet.place(lockups.draw_small_logo(face, type_), (78, 115), wide=48)
    sheet.place(stationery.badge(face, type_, Bearer()), (132, 91), wide=54)
    sheet.place(stationery.card(face, type_, Bearer(), contact), (190, 91), wide=54)

    # Two door plates below them, a signpost of four lines on the right, and the board's header at the foot.
    for number, room in enumerate(rooms[:2]):
        sheet.place(plates.door(face, type_, room), (20 + number * 114, 148), wide=110)
    if pointers:
        sheet.place(post(face, type_, in_order(pointers)[:4]), (252, 58), wide=148)
    else:
        _draw_letterhead_and_marks(sheet, face, type_, contact)
    sheet.place(stationery.draw_notice_board_header(face, type_, contact, board), (20, 209), wide=380)
    return sheet
