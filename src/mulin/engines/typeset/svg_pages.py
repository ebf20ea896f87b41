"""Finished SVG drawings as PDF pages of their own size: signs, plates and logos for a print shop."""

from __future__ import annotations

from dataclasses import dataclass
from typing import ClassVar

from mulin.engines.typeset import document
from mulin.engines.typeset.document import BadSheet, TemplateData
from mulin.engines.typeset.qr import SvgImage

MOST_MM = 5000


@dataclass(frozen=True, kw_only=True)
class Drawn:
    """One SVG drawing that fills its page.

    Attributes
    ----------
    svg
        The drawing; its letters are outlines, since nothing here looks after fonts inside of it.
    wide_mm, high_mm
        The page.
    title
        What it shows, for those who hear it read.

    """

    template: ClassVar[str] = "drawn"
    # The renderer lets any run of text that is longer than `room` characters wrap. This page has no lines of text, so
    # the limit is set out of reach.
    room: ClassVar[int] = 10**6

    svg: str
    wide_mm: float
    high_mm: float
    title: str

    def __post_init__(self) -> None:
        document.validate_text("标题", self.title, most=120)
        if not (0 < self.wide_mm <= MOST_MM and 0 < self.high_mm <= MOST_MM):
            raise BadSheet("尺寸", f"边长不能超过 {MOST_MM} 毫米")
        if "<text" in self.svg:
            raise BadSheet("图", "文字须先转为轮廓")

    @property
    def heading(self) -> str:
        """Return the document's title."""
        return self.title

    def content(self) -> TemplateData:
        """Return the drawing's data for the typst template."""
        # `SvgImage` also carries QR codes and barcodes, whose templates need their width in modules (squares or bars).
        # This template does not read it, so 1 is only a placeholder.
        drawing = SvgImage(self.svg, modules=1)
        return {"drawing": drawing, "wide": self.wide_mm, "high": self.high_mm, "title": self.title}
