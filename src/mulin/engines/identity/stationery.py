"""Stationery: letterhead, notice board header, staff badge and contact card.

Lengths are millimetres. `drawing.words` takes a text, its (x, baseline), its size, a font and a colour; it shrinks
the text to `most` wide and returns the width drawn. A band that starts at -3 runs over the edge into the bleed.
"""

from __future__ import annotations

from typing import NamedTuple

from mulin.engines.identity.branding import Face, draw_logo_mark
from mulin.engines.identity.colour import Rgb
from mulin.engines.identity.drawing import Drawing
from mulin.engines.identity.glyph_outlines import Type
from mulin.engines.identity.outline import Point, build_rectangle, parse_svg_path
from mulin.engines.identity.palette import PAPER, WHITE


class Contact(NamedTuple):
    """A community's contact details: telephone, address and web page."""

    phone: str = ""
    address: str = ""
    link: str = ""  # its page; drawn as a QR code


class Bearer(NamedTuple):
    """The person named on a badge or card; a badge without a name has blank lines to write on."""

    name: str = ""
    role: str = ""
    phone: str = ""


def _draw_community_names(
    drawing: Drawing, face: Face, type_: Type, at: Point, size: float, *, inks: tuple[Rgb, Rgb], most: float
) -> None:
    """Draw the community's Chinese and English names beside a logo mark centred at the height of `at`."""
    left, middle = at
    name_ink, english_ink = inks
    largest_size_that_fits = most / type_.serif.wide(face.name, size=1, spacing=0.04)
    size = min(size, largest_size_that_fits)

    baseline_drop = 0.14 if face.name_en else 0.37  # of the size; the name moves up above an English one
    baseline = middle + size * baseline_drop
    drawing.words(face.name, (left, baseline), size, type_.serif, name_ink, spacing=0.04)

    english_position = (left + size * 0.03, middle + size * 0.8)
    drawing.words(face.name_en, english_position, size * 0.42, type_.plain, english_ink, most=most, spacing=0.03)


def draw_letterhead(face: Face, type_: Type, contact: Contact) -> Drawing:
    """Draw an A4 letterhead: logo and name above a double rule, contact details at the foot."""
    colours = face.palette
    drawing = Drawing(210, 297, f"{face.name} 信纸")
    draw_logo_mark(drawing, face, (25, 13), side=17)
    _draw_community_names(drawing, face, type_, (46, 21.5), size=9, inks=(colours.main, colours.quiet), most=139)
    drawing.fill(build_rectangle(25, 34, wide=160, high=0.9), colours.main)
    drawing.fill(build_rectangle(25, 35.7, wide=160, high=0.25), colours.main)

    # The foot.
    drawing.fill(build_rectangle(25, 277, wide=160, high=0.25), colours.main)
    drawing.words(contact.address, (25, 283.4), 3.4, type_.plain, colours.quiet, most=100)
    if contact.phone:
        line = f"{_get_phone_label(contact.phone)} {contact.phone}"
        drawing.words(line, (185, 283.4), 3.4, type_.plain, colours.quiet, most=55, anchor="end")

    return drawing


def draw_notice_board_header(face: Face, type_: Type, contact: Contact, parts: str) -> Drawing:
    """Draw the notice board's header, 1200 by 200 mm; `parts` names the sections posted below."""
    colours = face.palette
    drawing = Drawing(1200, 200, f"{face.name} 公告栏")
    drawing.ground(colours.main)
    drawing.fill(build_rectangle(-3, 190, wide=1206, high=13), colours.gold)
    draw_logo_mark(drawing, face, (40, 25), side=140, look="reversed")
    _draw_community_names(drawing, face, type_, (208, 95), size=66, inks=(PAPER, colours.soft), most=424)

    right = 1160.0  # where the texts on the right end; a QR code moves them to the left
    if contact.link:
        drawing.fill(build_rectangle(1022, 26, wide=138, high=138, corner=6), WHITE)  # the code's quiet zone
        drawing.code(contact.link, (1036, 40), side=110, colour=colours.ink)
        right = 992

    drawing.words("公告栏", (right, 94), 72, type_.bold, colours.gold, anchor="end", spacing=0.12)
    drawing.words("Notice Board", (right, 121), 18, type_.plain, colours.soft, anchor="end", spacing=0.03)
    drawing.words(parts, (right, 158), 23, type_.plain, PAPER, most=330, anchor="end")
    return drawing


def badge(face: Face, type_: Type, bearer: Bearer) -> Drawing:
    """Draw a 90 by 60 mm name badge for home visits, large enough for a seated resident to read."""
    colours = face.palette
    drawing = Drawing(90, 60, f"{face.name} 胸牌")
    drawing.ground(PAPER)
    drawing.fill(build_rectangle(-3, -3, wide=96, high=20), colours.main)
    draw_logo_mark(drawing, face, (6, 3.4), side=10.4, look="reversed")
    _draw_community_names(drawing, face, type_, (20, 8.6), size=6.6, inks=(PAPER, colours.soft), most=64)

    if bearer.name:
        drawing.words(bearer.name, (6, 39), 17, type_.bold, colours.main, most=78, spacing=0.04)
        drawing.words(bearer.role, (6.4, 51.4), 6.8, type_.plain, colours.ink, most=78)
    else:
        for title, y in (("姓名", 35), ("岗位", 51)):
            drawing.words(title, (6, y), 5, type_.plain, colours.quiet)
            drawing.stroke(parse_svg_path(f"M19 {y + 1.4}L84 {y + 1.4}"), colours.line, pen=0.4)

    return drawing


def card(face: Face, type_: Type, bearer: Bearer, contact: Contact) -> Drawing:
    """Draw a 90 by 54 mm contact card to leave with residents, with the telephone number in large digits."""
    colours = face.palette
    drawing = Drawing(90, 54, f"{face.name} 联系卡")
    drawing.ground(PAPER)
    draw_logo_mark(drawing, face, (6, 5), side=10)
    _draw_community_names(drawing, face, type_, (19, 10), size=6, inks=(colours.main, colours.quiet), most=65)

    name = bearer.name or "有事找我们"
    name_width = drawing.words(name, (6, 27.6), 7.8, type_.bold, colours.ink, most=50, spacing=0.03)
    drawing.words(bearer.role, (9 + name_width, 27.2), 4, type_.plain, colours.quiet, most=75 - name_width)

    # The foot band.
    phone = bearer.phone or contact.phone
    drawing.fill(build_rectangle(-3, 33, wide=96, high=24), colours.main)
    drawing.words(_get_phone_label(phone), (6, 39.6), 3.4, type_.plain, colours.soft)
    drawing.words(contact.address, (84, 39.6), 3.4, type_.plain, colours.soft, most=62, anchor="end")
    drawing.words(phone, (6, 49.4), 9.6, type_.bold, PAPER, most=78, spacing=0.02)
    return drawing


def _get_phone_label(phone: str) -> str:
    """Return the label for a telephone number: the public hotline must not pass for the community's own."""
    return "热线" if phone == "12345" else "电话"
