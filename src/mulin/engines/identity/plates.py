"""Plates for doors, houses and stairwells.

Lengths are millimetres. `drawing.words` takes a text, its (x, baseline), its size, a font and a colour; it shrinks
the text to `most` wide and returns the width drawn. A font's `wide` measures a text without drawing it.
"""

from __future__ import annotations

from typing import NamedTuple

from mulin.engines.identity.branding import Face, draw_logo_mark
from mulin.engines.identity.colour import Rgb
from mulin.engines.identity.drawing import Drawing
from mulin.engines.identity.glyph_outlines import Type
from mulin.engines.identity.outline import Point, build_rectangle, parse_svg_path
from mulin.engines.identity.palette import PAPER, WHITE
from mulin.engines.identity.symbols import get_pictogram

_PICTOGRAM_SIDE = 44  # in the units that `symbols` draws in
# Half the height of a digit, as a fraction of the font size. A baseline this far below a point centres digits on it.
_HALF_DIGIT_HEIGHT = 0.36


class Room(NamedTuple):
    """The text of a door plate; `symbol` is the pictogram's code and `hours` the opening hours as shown."""

    name: str
    name_en: str = ""
    symbol: str = ""
    hours: str = ""
    phone: str = ""
    link: str = ""  # drawn as a QR code


class House(NamedTuple):
    """The text of a house number plate; `kind` is the counting word (幢, 组), `english` translates both."""

    number: str
    kind: str
    estate: str = ""
    estate_en: str = ""
    english: str = ""


class Floor(NamedTuple):
    """The text of a floor sign; without a house, the same sign serves every staircase."""

    number: int
    house: str = ""
    doors: str = ""
    phone: str = ""


def draw_pictogram(drawing: Drawing, code: str, at: Point, side: float, inks: tuple[Rgb, Rgb]) -> None:
    """Draw a pictogram centred in a square; `inks` are the foreground and background colours."""
    scale = side / _PICTOGRAM_SIDE
    foreground, background = inks
    for shape in get_pictogram(code):
        colour = background if shape.tone == "ground" else foreground
        outline = shape.outline.scaled(scale).moved(*at)
        if shape.pen:
            drawing.stroke(outline, colour, shape.pen * scale)
        else:
            drawing.fill(outline, colour)


def door(face: Face, type_: Type, room: Room) -> Drawing:
    """Draw a door plate of 320 by 140 mm: the pictogram on the main colour, the room's name beside it."""
    colours = face.palette
    drawing = Drawing(320, 140, room.name)
    drawing.ground(PAPER)

    # The pictogram's panel, which runs over the edge into the bleed.
    drawing.fill(build_rectangle(-3, -3, wide=117, high=146), colours.main)
    draw_pictogram(drawing, room.symbol, (57, 70), side=78, inks=(WHITE, colours.main))

    drawing.words(room.name, (130, 48), 33, type_.bold, colours.main, most=176)
    drawing.words(room.name_en, (130.8, 66), 13.5, type_.plain, colours.quiet, most=176)
    hours_and_phone = "　".join(filter(None, (room.hours, room.phone)))
    drawing.words(hours_and_phone, (130.6, 88), 12, type_.plain, colours.ink, most=176)

    # The foot: a rule, the logo and the community's name.
    drawing.stroke(parse_svg_path("M131 101L306 101"), colours.gold, 0.8)
    draw_logo_mark(drawing, face, (131, 108), side=21, ring=False)
    max_name_width = 115 if room.link else 149  # the QR code takes the rest
    drawing.words(face.name, (157, 122.6), 11.5, type_.serif, colours.main, most=max_name_width, spacing=0.03)
    if room.link:
        drawing.code(room.link, (283, 107), side=23, colour=colours.ink)

    return drawing


def house(face: Face, type_: Type, plate: House) -> Drawing:
    """Draw a house number plate of 400 by 300 mm, readable from across the yard."""
    colours = face.palette
    drawing = Drawing(400, 300, f"{plate.estate}{plate.number}{plate.kind}")
    drawing.ground(colours.main)

    # The number and its counting word, centred together; a long number is set smaller.
    gap = 8
    available_width = 400 - 2 * 36  # the plate less a margin on each side
    kind_width = gap + type_.bold.wide(plate.kind, size=50)
    largest_fitting_size = (available_width - kind_width) / type_.bold.wide(plate.number, size=1)
    size = min(196.0, largest_fitting_size)
    number_width = type_.bold.wide(plate.number, size)
    left = (400 - number_width - kind_width) / 2
    middle_y = 110  # of the area above the foot, which begins with the rule at y = 216
    baseline = middle_y + _HALF_DIGIT_HEIGHT * size
    drawing.words(plate.number, (left, baseline), size, type_.bold, PAPER)
    drawing.words(plate.kind, (left + number_width + gap, baseline), 50, type_.bold, colours.gold)

    # The foot: the estate on the left and, if there is room, the community on the right; English below.
    # Each line runs from x = 92 to 366, so its two texts share 274 mm, less a gap between them.
    names_width = 274 - 22
    english_names_width = 274 - 14
    drawing.stroke(parse_svg_path("M34 216L366 216"), colours.gold, 0.9)
    draw_logo_mark(drawing, face, (34, 230), side=46, look="reversed")
    name_width = drawing.words(plate.estate or face.name, (92, 251), 25, type_.bold, PAPER, most=272, spacing=0.03)
    has_room_for_community = name_width < 200
    if plate.estate and has_room_for_community:
        width_left = names_width - name_width
        drawing.words(face.name, (366, 250), 15, type_.serif, colours.soft, most=width_left, anchor="end", spacing=0.03)

    english_name = plate.estate_en or face.name_en
    english_width = drawing.words(english_name, (92.6, 273), 14, type_.plain, colours.soft, most=180)
    english_width_left = english_names_width - english_width
    drawing.words(plate.english, (366, 273), 14, type_.plain, colours.soft, most=english_width_left, anchor="end")
    return drawing


def storey(face: Face, type_: Type, floor: Floor) -> Drawing:
    """Draw a staircase sign of 200 by 240 mm with the floor number, its flats and a telephone number."""
    colours = face.palette
    drawing = Drawing(200, 240, f"{floor.house or face.name} {floor.number}层")
    drawing.ground(PAPER)

    # The head band, which runs over the edge into the bleed.
    drawing.fill(build_rectangle(-3, -3, wide=206, high=41), colours.main)
    draw_logo_mark(drawing, face, (14, 8), side=22, look="reversed")
    if floor.house:
        drawing.words(floor.house, (44, 25.6), 18, type_.bold, PAPER, most=144)
    else:
        drawing.words(face.name, (44, 25), 16, type_.serif, PAPER, most=144, spacing=0.04)

    # The number and 层, centred together; a long number is set smaller.
    text = str(floor.number)
    largest_fitting_size = 126 / type_.bold.wide(text, size=1)
    size = min(138.0, largest_fitting_size)
    number_width = type_.bold.wide(text, size)
    suffix_width = 36  # a gap of 6, and 层 at size 30
    left = (200 - number_width - suffix_width) / 2
    baseline = 102 + _HALF_DIGIT_HEIGHT * size  # however long the number is, it stands in the middle
    drawing.words(text, (left, baseline), size, type_.bold, colours.main)
    drawing.words("层", (left + number_width + 6, baseline), 30, type_.bold, colours.main)

    caption = floor.doors or f"Floor {floor.number}"
    drawing.words(caption, (100, 183), 20, type_.plain, colours.ink, most=172, anchor="middle")
    drawing.stroke(parse_svg_path("M14 197L186 197"), colours.gold, 0.8)
    if floor.phone:
        drawing.words("服务电话", (14, 219), 12, type_.plain, colours.ink)
        drawing.words(floor.phone, (186, 220.5), 20, type_.bold, colours.main, most=116, anchor="end")

    return drawing
