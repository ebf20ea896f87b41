"""Signposts: destination, direction, minutes at an older person's pace, and wheelchair access.

The drawings are in millimetres. `drawing.words` takes a text, its (x, baseline), its size, a font and a colour; it
shrinks the text to `most` wide and returns the width drawn.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from typing import Final, NamedTuple

from mulin.engines.identity.branding import Face, draw_logo_mark
from mulin.engines.identity.drawing import Drawing
from mulin.engines.identity.glyph_outlines import Type
from mulin.engines.identity.outline import parse_svg_path
from mulin.engines.identity.palette import PAPER
from mulin.engines.identity.plates import draw_pictogram
from mulin.engines.identity.symbols import build_arrow

MAX_POINTERS: Final = 7  # as many lines as somebody can read while walking
PANEL_WIDTH = 700.0
HEADER_HEIGHT = 96.0
ROW_HEIGHT = 118.0
FOOTER_HEIGHT = 52.0
STEP_FREE_LABEL: Final = ("step_free", "无台阶", "Step-free")
STEPS_LABEL: Final = ("steps", "有台阶", "Steps")
NO_DIRECTION: Final = 3.0  # metres: what is nearer has no direction


class Pointer(NamedTuple):
    """One destination on a signpost.

    `turn` is clockwise from where the reader looks; `step_free` is True, False for steps on the way, None where nobody
    knows. With `most_minutes`, the time is an estimate from `minutes` to that.
    """

    turn: int
    symbol: str
    name: str
    name_en: str
    minutes: int
    step_free: bool | None = None
    most_minutes: int | None = None


def bearing(metres: Sequence[tuple[float, float]], along: float = 25) -> int | None:
    """Return a walk's initial bearing in degrees clockwise from north, or None if it barely moves.

    Parameters
    ----------
    metres
        The walk as (east, north).
    along
        How far one looks ahead: the bit to the kerb says nothing yet.

    Examples
    --------
    >>> bearing([(0, 0), (0, 4), (60, 4)]), bearing([(5, 5), (5, 5)])
    (79, None)

    """
    start_east, start_north = metres[0]
    # Move (east, north) along the walk until `along` metres are covered or the walk ends.
    east, north = metres[0]
    distance_walked = 0.0
    for next_east, next_north in metres[1:]:
        step_length = math.dist((east, north), (next_east, next_north))
        if step_length and distance_walked + step_length >= along:
            share = (along - distance_walked) / step_length
            east += (next_east - east) * share
            north += (next_north - north) * share
            break

        distance_walked += step_length
        east = next_east
        north = next_north

    east_offset = east - start_east
    north_offset = north - start_north
    if math.hypot(east_offset, north_offset) < NO_DIRECTION:
        return None
    return round(math.degrees(math.atan2(east_offset, north_offset))) % 360


def turn(towards: int, heading: int) -> int:
    """Return the arrow's angle for a bearing, to the nearest 45 degrees, for a reader facing `heading`.

    >>> turn(90, 0), turn(0, 90), turn(350, 0), turn(180, 0), turn(100, 80)
    (90, 270, 0, 180, 0)
    """
    angle = (towards - heading) % 360
    return round(angle / 45) * 45 % 360


def in_order(pointers: Sequence[Pointer]) -> list[Pointer]:
    """Sort a signpost's destinations: straight ahead first, then by size of turn, then the nearest first.

    >>> [one.turn for one in in_order([Pointer(t, "", "", "", 1) for t in (180, 270, 90, 0, 45)])]
    [0, 45, 90, 270, 180]
    """

    def get_sort_key(pointer: Pointer) -> tuple[int, int, int, str]:
        size_of_turn = min(pointer.turn, 360 - pointer.turn)
        return size_of_turn, pointer.turn, pointer.minutes, pointer.name

    return sorted(pointers, key=get_sort_key)


def _draw_pointer_row(drawing: Drawing, face: Face, type_: Type, pointer: Pointer, top: float) -> None:
    """Draw one destination under a rule: arrow, pictogram and names on the left, minutes and steps on the right."""
    colours = face.palette
    middle = top + ROW_HEIGHT / 2
    drawing.stroke(parse_svg_path(f"M30 {top}L{PANEL_WIDTH - 30} {top}"), colours.gold, 0.8)
    drawing.fill(build_arrow(pointer.turn).scaled(1.62).moved(68, middle), colours.gold)
    draw_pictogram(drawing, pointer.symbol, (152, middle), side=58, inks=(PAPER, colours.main))
    drawing.words(pointer.name, (204, top + 60), 44, type_.bold, PAPER, most=318)
    drawing.words(pointer.name_en, (205, top + 91), 18, type_.plain, colours.soft, most=296)

    drawing.words("分钟", (PANEL_WIDTH - 30, top + 45), 19, type_.bold, PAPER, anchor="end")
    drawing.words("min", (PANEL_WIDTH - 68, top + 62), 15, type_.plain, colours.soft)
    minutes_end = (PANEL_WIDTH - 76, top + 62)
    if pointer.most_minutes:
        minutes_range = f"{pointer.minutes}~{pointer.most_minutes}"
        drawing.words(minutes_range, minutes_end, 40, type_.bold, PAPER, anchor="end", most=96)
        drawing.words("估计 estimated", (PANEL_WIDTH - 30, top + 94), 19, type_.bold, colours.gold, anchor="end")
        return

    drawing.words(str(pointer.minutes), minutes_end, 60, type_.bold, PAPER, anchor="end")
    if pointer.step_free is None:
        return

    # From the right edge leftwards: the English label, the Chinese label, the pictogram.
    symbol, label, english = STEP_FREE_LABEL if pointer.step_free else STEPS_LABEL
    labels_width = drawing.words(english, (PANEL_WIDTH - 30, top + 94), 15, type_.plain, colours.soft, anchor="end")
    label_position = (PANEL_WIDTH - 38 - labels_width, top + 94.6)
    labels_width += drawing.words(label, label_position, 19, type_.bold, colours.gold, anchor="end")
    symbol_position = (PANEL_WIDTH - 57 - labels_width, top + 87.4)
    draw_pictogram(drawing, symbol, symbol_position, side=25, inks=(colours.gold, colours.main))


def post(face: Face, type_: Type, pointers: Sequence[Pointer], note: str = "") -> Drawing:
    """Draw a signpost panel 700 mm wide, with names 44 mm high that older people can read from ten metres.

    Parameters
    ----------
    face, type_
        Whose, and set in what.
    pointers
        At most `MAX_POINTERS`, in the order they shall stand.
    note
        Below all: whose pace, and of which day.

    """
    colours = face.palette
    shown_pointers = pointers[:MAX_POINTERS]
    height = HEADER_HEIGHT + ROW_HEIGHT * len(shown_pointers) + FOOTER_HEIGHT
    drawing = Drawing(PANEL_WIDTH, height, f"{face.name} 指路牌")
    drawing.ground(colours.main)

    draw_logo_mark(drawing, face, (30, 17), side=62, look="reversed")
    drawing.words(face.name, (110, 59), 33, type_.serif, PAPER, most=320, spacing=0.04)
    drawing.words(face.name_en, (PANEL_WIDTH - 30, 57), 15, type_.plain, colours.soft, most=214, anchor="end")

    for row, pointer in enumerate(shown_pointers):
        _draw_pointer_row(drawing, face, type_, pointer, top=HEADER_HEIGHT + row * ROW_HEIGHT)

    footer_top = drawing.high - FOOTER_HEIGHT
    drawing.stroke(parse_svg_path(f"M30 {footer_top}L{PANEL_WIDTH - 30} {footer_top}"), colours.gold, 0.8)
    drawing.words(note, (30, drawing.high - 19), 15, type_.plain, colours.soft, most=PANEL_WIDTH - 60)
    return drawing
