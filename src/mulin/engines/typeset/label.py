"""Item labels (标签) with a barcode and a spine strip: 70 by 37 mm, 24 to an A4 sheet."""

from __future__ import annotations

from dataclasses import dataclass
from itertools import groupby
from typing import ClassVar

import zxingcpp

from mulin.engines.typeset import document
from mulin.engines.typeset.document import BadSheet, TemplateData, join_lines_with_spaces
from mulin.engines.typeset.qr import SvgImage

_MAX_TITLE_LENGTH = 24


def draw_barcode(code: str) -> SvgImage:
    """Draw a Code 128 barcode as transparent SVG, without quiet zones and with one unit per module.

    Examples
    --------
    >>> draw_barcode("1010000011").modules
    90

    """
    symbol = zxingcpp.create_barcode(code, zxingcpp.BarcodeFormat.Code128)
    image = memoryview(zxingcpp.write_barcode_to_image(symbol, scale=1, add_quiet_zones=False))
    _height, total_width, *_channels = image.shape or (0, 0)
    first_pixel_row = image.tobytes()[:total_width]

    x = 0
    bars = []
    for is_light, run in groupby(first_pixel_row):
        width = len(list(run))
        if not is_light:
            bars.append(f"M{x} 0h{width}v1h-{width}z")  # the SVG path of a bar
        x += width

    svg_start = f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {total_width} 1" preserveAspectRatio="none">'
    return SvgImage(f'{svg_start}<path d="{"".join(bars)}"/></svg>', total_width)


@dataclass(frozen=True, kw_only=True)
class Label:
    """The barcode label of one book or other lendable item.

    Attributes
    ----------
    title, owner
        What it is, and whose.
    code
        What a scanner reads: up to 40 signs of ASCII.
    spine
        The call number, on a strip to cut off for the spine; a slash parts its lines. May be empty.

    """

    template: ClassVar[str] = "label"
    room: ClassVar[int] = 12  # the longest unbroken run of text that fits a line, in full-width characters

    title: str
    owner: str
    code: str
    spine: str = ""

    def __post_init__(self) -> None:
        document.validate_text("名称", self.title)
        document.validate_text("所属单位", self.owner)
        document.validate_text("索书号", self.spine, most=40, needed=False)
        if not (0 < len(self.code) <= 40 and self.code.isascii() and self.code.isprintable()):
            raise BadSheet("条码", "须为 1 至 40 位字母或数字")

    @property
    def heading(self) -> str:
        """Return the document's title."""
        return join_lines_with_spaces(self.owner)

    def content(self) -> TemplateData:
        """Return the label's data for the typst template."""
        title = join_lines_with_spaces(self.title)
        if len(title) > _MAX_TITLE_LENGTH:
            title = f"{title[: _MAX_TITLE_LENGTH - 1]}…"

        return {
            "title": title,
            "owner": join_lines_with_spaces(self.owner),
            "code": self.code,
            "bars": draw_barcode(self.code),
            "spine": [part for part in join_lines_with_spaces(self.spine).split("/") if part],
        }
