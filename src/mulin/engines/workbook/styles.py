"""A workbook's cell formats: reading their properties, and adding variants for written values."""

from __future__ import annotations

import re
from copy import deepcopy
from typing import Literal, NamedTuple

from lxml import etree

from mulin.engines.workbook.package import MAIN, Element

# built-in; the short date is shown as the reader's system writes days
TEXT_FORMAT = 49
SHORT_DATE = 14
BUILT_IN_DATES = frozenset([14, 15, 16, 17, 22, 27, 28, 29, 30, 31, 36, 50, 51, 52, 53, 54, 57, 58])
_BUILT_IN_DATES_WITHOUT_YEAR = frozenset([16, 28, 29, 51, 53, 54, 58])
RED_INDEXES = frozenset(["2", "10"])
StyleVariant = Literal["date", "wrap", "shrink", "black"]
_FORMAT_LITERALS = re.compile(r'"[^"]*"|\[[^\]]*\]|\\.|General|G/通用格式', re.IGNORECASE)
_DEFAULT_FONT_SIZE = 11


class CellStyle(NamedTuple):
    """The properties of a cell format that matter for filling in a form."""

    locked: bool = True
    ruled: bool = False
    red: bool = False
    date: bool = False
    hides_year: bool = False  # of a date
    text: bool = False
    wrap: bool = False
    shrink: bool = False
    indent: int = 0
    size: float = _DEFAULT_FONT_SIZE  # of the type, in points


def read_bool_attribute(element: Element, attribute: str, *, default: bool = False) -> bool:
    """Return a boolean attribute of an XML element, or the default if the element or attribute is missing."""
    value = None if element is None else element.get(attribute)
    return default if value is None else value in {"1", "true"}


def _is_red_colour_element(colour: Element) -> bool:
    if colour is None:
        return False
    rgb = colour.get("rgb", "")
    if re.fullmatch("[0-9A-Fa-f]{6,8}", rgb):
        red, green, blue = bytes.fromhex(rgb[-6:])
        return red >= 0xB0 and max(green, blue) <= 0x50
    return colour.get("indexed") in RED_INDEXES


class StyleTable:
    """The cell formats of `styles.xml`, looked up by a cell's style index."""

    def __init__(self, root: Element) -> None:
        self._formats = root.find(f"{MAIN}cellXfs")
        self._codes = {element.get("numFmtId"): element.get("formatCode", "") for element in root.iter(f"{MAIN}numFmt")}
        self._fonts = root.findall(f"{MAIN}fonts/{MAIN}font")
        # By border index, whether the border has at least two sides.
        self._ruled = [
            sum(side.get("style", "none") != "none" for side in border) >= 2
            for border in root.iterfind(f"{MAIN}borders/{MAIN}border")
        ]
        self._known: list[CellStyle] = []
        if self._formats is not None:
            self._known = [self._read_cell_style(element) for element in self._formats]
        self._variants: dict[tuple[int, StyleVariant], int] = {}

    def _read_cell_style(self, element: Element) -> CellStyle:
        number_format = element.get("numFmtId", "0")
        code = self._codes.get(number_format)
        if code:
            letters = _FORMAT_LITERALS.sub("", code).lower()
            is_date = "y" in letters or "d" in letters
            hides_year = "y" not in letters
        else:
            is_date = int(number_format) in BUILT_IN_DATES
            hides_year = int(number_format) in _BUILT_IN_DATES_WITHOUT_YEAR

        # A font or border that the file lacks counts as none.
        border_index = int(element.get("borderId", 0))
        is_ruled = any(self._ruled[border_index : border_index + 1])  # empty if the index is out of range
        font_index = int(element.get("fontId", 0))
        fonts_from_index = self._fonts[font_index:]
        font = fonts_from_index[0] if fonts_from_index else etree.Element(f"{MAIN}font")
        size = font.find(f"{MAIN}sz")

        alignment = element.find(f"{MAIN}alignment")
        return CellStyle(
            locked=read_bool_attribute(element.find(f"{MAIN}protection"), "locked", default=True),
            ruled=is_ruled,
            red=_is_red_colour_element(font.find(f"{MAIN}color")),
            date=is_date,
            hides_year=is_date and hides_year,
            text=code == "@" or int(number_format) == TEXT_FORMAT,
            wrap=read_bool_attribute(alignment, "wrapText"),
            shrink=read_bool_attribute(alignment, "shrinkToFit"),
            indent=0 if alignment is None else int(alignment.get("indent", 0)),
            size=_DEFAULT_FONT_SIZE if size is None else float(size.get("val", _DEFAULT_FONT_SIZE)),
        )

    def __getitem__(self, index: int) -> CellStyle:
        return self._known[index] if index < len(self._known) else CellStyle()

    def add_variant(self, index: int, variant: StyleVariant) -> int:
        """Return the index of a format's date, wrapped, shrunk or black variant, adding the variant if needed."""
        if (index, variant) in self._variants:
            return self._variants[index, variant]

        style = self[index]
        already_applies = {"date": style.date, "wrap": style.wrap, "shrink": style.shrink, "black": not style.red}
        if already_applies[variant] or self._formats is None:
            self._variants[index, variant] = index
            return index

        new_format = deepcopy(self._formats[index]) if index < len(self._known) else etree.Element(f"{MAIN}xf")
        if variant == "date":
            new_format.attrib.update({"numFmtId": str(SHORT_DATE), "applyNumberFormat": "1"})
        elif variant == "black":
            new_format.set("fontId", str(self._add_black_font(int(new_format.get("fontId", 0)))))
        else:
            if new_format.find(f"{MAIN}alignment") is None:
                new_format.insert(0, etree.Element(f"{MAIN}alignment"))
            attribute = "wrapText" if variant == "wrap" else "shrinkToFit"
            new_format.find(f"{MAIN}alignment").set(attribute, "1")
            new_format.set("applyAlignment", "1")

        self._formats.append(new_format)
        self._formats.set("count", str(len(self._formats)))
        self._known.append(self._read_cell_style(new_format))
        new_index = len(self._known) - 1
        self._variants[index, variant] = new_index
        return new_index

    def _add_black_font(self, index: int) -> int:
        font = deepcopy(self._fonts[index])
        font.remove(font.find(f"{MAIN}color"))
        self._fonts[-1].addnext(font)
        self._fonts.append(font)
        font.getparent().set("count", str(len(self._fonts)))
        return len(self._fonts) - 1
