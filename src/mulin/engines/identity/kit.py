"""A community's complete branding kit, and the ZIP file for the print shop."""

from __future__ import annotations

import io
import zipfile
from collections.abc import Mapping, Sequence
from typing import Final

from mulin.engines.identity import lockups, plates, stationery
from mulin.engines.identity.branding import Face
from mulin.engines.identity.colour import compute_contrast, format_hex_colour
from mulin.engines.identity.drawing import BLEED, Drawing
from mulin.engines.identity.glyph_outlines import Type
from mulin.engines.identity.plates import Floor, House, Room
from mulin.engines.identity.stationery import Bearer, Contact

FIXED_ZIP_DATE: Final = (1980, 1, 1, 0, 0, 0)  # the same kit gives the same bytes on any day


def kit(
    face: Face,
    type_: Type,
    contact: Contact,
    *,
    board: str = "居务公开",
    rooms: Sequence[Room] = (),
    houses: Sequence[House] = (),
    floors: Sequence[Floor] = (),
) -> dict[str, Drawing]:
    """Draw the logos, stationery and plates of a community: every item that needs no street position.

    Parameters
    ----------
    face
        The community's branding: its name, English name, hue and motif.
    type_
        The three fonts to use: serif, bold and plain.
    contact
        The telephone number, address and web page to print.
    board
        The heading of the notice board.
    rooms, houses, floors
        Each of these gets a plate.

    Returns
    -------
    dict
        Drawings by the names of their files, without an ending.

    """
    # The logo comes horizontal ("lying"), vertical ("standing") and small, each in every colour scheme of `LOOKS`.
    draw_by_name = {"lying": lockups.lying, "standing": lockups.draw_vertical_logo, "small": lockups.draw_small_logo}
    drawings = {
        f"logo/{name}-{look}": draw(face, type_, look) for name, draw in draw_by_name.items() for look in lockups.LOOKS
    }

    drawings |= {
        "logo/mark": lockups.draw_logo_without_text(face),
        "paper/letterhead": stationery.draw_letterhead(face, type_, contact),
        "paper/badge": stationery.badge(face, type_, Bearer()),
        "paper/card": stationery.card(face, type_, Bearer(), contact),
        "wall/board": stationery.draw_notice_board_header(face, type_, contact, board),
    }

    drawings |= {f"wall/door-{number:02}": plates.door(face, type_, room) for number, room in enumerate(rooms, 1)}
    drawings |= {f"house/{number:03}": plates.house(face, type_, house) for number, house in enumerate(houses, 1)}
    return drawings | {f"stairs/{floor.number:02}": plates.storey(face, type_, floor) for floor in floors}


def told(face: Face, drawn: Mapping[str, Drawing]) -> str:
    """Return the instructions for the print shop: the kit's colours and the size of each drawing."""
    colours = face.palette
    named_colours = (
        ("主色", colours.main),
        ("深色", colours.deep),
        ("暖色", colours.gold),
        ("浅底", colours.tint),
        ("墨色", colours.ink),
    )
    lines = [f"{face.name}　{face.name_en}".strip(), "", "颜色（sRGB；印刷前请打样核对）"]
    for name, colour in named_colours:
        red, green, blue = colour
        lines.append(f"  {name}  {format_hex_colour(colour)}  {red} {green} {blue}")
    lines.append(f"  主色在纸上的对比度 {compute_contrast(colours.main, colours.paper):.1f} : 1")

    lines.append("")
    lines.append(
        f"尺寸（毫米）。PDF 四边各留 {BLEED:.0f} 毫米出血，带裁切线；SVG 为成品尺寸。文字已转曲，无需安装字体。"
    )
    if any(name.startswith("stairs/") for name in drawn):
        lines.append("楼层牌（stairs）按套印制，每个楼梯间一套。")
    for name, drawing in drawn.items():
        lines.append(f"  {name}  {drawing.wide:.0f} × {drawing.high:.0f}  {drawing.title}")

    return "\r\n".join(lines) + "\r\n"


def parcel(files: Mapping[str, bytes]) -> bytes:
    """Pack files into one ZIP in the given order; equal files give equal bytes.

    >>> zipfile.ZipFile(io.BytesIO(parcel({"a.txt": b"1"}))).namelist()
    ['a.txt']
    """
    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w") as archive:
        for name, data in files.items():
            entry = zipfile.ZipInfo(name, FIXED_ZIP_DATE)
            entry.external_attr = 0o644 << 16  # a ZIP keeps the Unix file mode in the upper 16 bits
            # A PDF is compressed already.
            compression = zipfile.ZIP_STORED if name.endswith(".pdf") else zipfile.ZIP_DEFLATED
            archive.writestr(entry, data, compression, compresslevel=6)

    return buffer.getvalue()
