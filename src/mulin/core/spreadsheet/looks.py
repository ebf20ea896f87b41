"""What a cell's style shows beside its value: its colours, and the decimals to which a number is rounded."""

from __future__ import annotations

import colorsys
import re
from collections.abc import Sequence
from typing import Any

from openpyxl.styles.colors import COLOR_INDEX

from mulin.core.spreadsheet.table import CellExtras

RGB = tuple[int, int, int]
_HEX_COLOUR = re.compile(r"(?:[0-9a-f]{2})?([0-9a-f]{6})", re.IGNORECASE)
_THEME_ORDER = ("lt1", "dk1", "lt2", "dk2", *(f"accent{number}" for number in range(1, 7)), "hlink", "folHlink")
_PADDING = re.compile(r'"[^"]*"|[\\_*].|\[[^\]]*\]|[¥￥$元 ]')
_FIXED_DECIMALS = re.compile(r"[#,0]*0(?:\.([0#]+))?")
# The names become cells, and so stay Chinese. Each has the hue, in degrees, at which it ends.
_HUES = ((15, "红色"), (42, "橙色"), (70, "黄色"), (170, "绿色"), (255, "蓝色"), (330, "紫色"), (361, "红色"))
_LEAST_CHROMA = 12  # of 255; below it a colour is a grey
_PALE = 0.78
_WHITE = 0.98
_DARK = 0.3


def count_shown_decimals(number_format: str) -> int | None:
    """Return to how many decimals a number format rounds, or None if it shows what there is, or scales it.

    >>> [count_shown_decimals(form) for form in ("0.00_ ", '"¥"#,##0;-0', "General", "0.0,")]
    [2, 0, None, None]
    """
    match = _FIXED_DECIMALS.fullmatch(_PADDING.sub("", number_format.partition(";")[0]))
    return len(match[1] or "") if match and '"."' not in number_format and "\\." not in number_format else None


def name_colour(rgb: RGB | None, *, is_font: bool = False) -> str:
    """Return the everyday name of a colour, or "" for that of plain paper or plain writing.

    >>> name_colour((255, 255, 0)), name_colour((198, 224, 180)), name_colour((255, 255, 255))
    ('黄色', '浅绿色', '')
    """
    if rgb is None:
        return ""

    hue, lightness, _saturation = colorsys.rgb_to_hls(*(part / 255 for part in rgb))
    if max(rgb) - min(rgb) >= _LEAST_CHROMA:
        name = next(name for end, name in _HUES if 360 * hue < end)
        return f"浅{name}" if lightness > _PALE else name
    if lightness < _DARK:
        return "" if is_font else "黑色"
    return "" if lightness > _WHITE else "灰色"


def build_style_extras(number_format: str, fill: RGB | None, font: RGB | None) -> CellExtras:
    """Return the extras that all cells of a style have."""
    return CellExtras(
        fill=name_colour(fill), ink=name_colour(font, is_font=True), decimals=count_shown_decimals(number_format)
    )


def list_theme_colours(scheme: Any) -> list[str]:
    """Return the colours of a workbook's `clrScheme` element, in the order in which styles number them."""
    colours = (scheme.find(f"{{*}}{name}/*") for name in _THEME_ORDER)
    return ["" if colour is None else colour.get("lastClr") or colour.get("val", "") for colour in colours]


def read_colour(element: Any, theme: Sequence[str]) -> RGB | None:
    """Return the colour that an element of a workbook's styles gives directly, by its theme or by the old palette."""
    if element is None:
        return None

    text = element.get("rgb", "")
    for attribute, palette in (("theme", theme), ("indexed", COLOR_INDEX)):
        number = element.get(attribute, "")
        if number.isdecimal() and int(number) < len(palette):
            text = palette[int(number)]

    match = _HEX_COLOUR.fullmatch(text)
    if match is None:
        return None

    tint = float(element.get("tint", 0))  # towards white if positive, else towards black
    red, green, blue = (round(part + tint * (255 - part if tint > 0 else part)) for part in bytes.fromhex(match[1]))
    return red, green, blue
