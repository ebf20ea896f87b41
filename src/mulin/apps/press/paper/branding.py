"""A community's logo kit as files: SVG for screens, PDF with crop marks for printing, and CSS."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache

from mulin.engines import identity, typeset
from mulin.engines.identity import lockups
from mulin.engines.identity.colour import format_hex_colour

GROUPS = ("logo", "paper", "wall", "house", "stairs", "street")  # one PDF each; a print shop cuts a group alike


@cache
def load_logo_fonts() -> identity.Type:
    """Load the machine's fonts for logos and signs, once per process."""
    book = typeset.FontBook.of_machine()
    serif = book.files("serif", weight=700)
    bold = book.files("sans", weight=700)
    plain = book.files("sans", weight=400)
    return identity.Type(identity.Letters(serif), identity.Letters(bold), identity.Letters(plain))


@cache
def build_pdf_style(face: identity.Face) -> typeset.Look:
    """Build the colours and logo that a community's PDFs use."""
    palette = face.palette
    return typeset.Look(
        main=format_hex_colour(palette.main),
        tint=format_hex_colour(palette.tint),
        gold=format_hex_colour(palette.gold),
        mark=lockups.draw_logo_without_text(face).svg(),
        reversed=lockups.draw_logo_without_text(face, "reversed").svg(),
    )


def build_drawing_page(drawing: identity.Drawing, *, cut: bool = False) -> typeset.Drawn:
    """Build a PDF page the size of a drawing; `cut` adds bleed and crop marks for a print shop."""
    margins = 2 * identity.MARGIN if cut else 0
    svg = drawing.for_print() if cut else drawing.svg()
    return typeset.Drawn(svg=svg, wide_mm=drawing.wide + margins, high_mm=drawing.high + margins, title=drawing.title)


def pack_drawings_as_zip(face: identity.Face, drawings: Mapping[str, identity.Drawing]) -> bytes:
    """Pack a community's drawings into the ZIP for the print shop."""
    files = {"README.txt": identity.told(face, drawings).encode("utf-8-sig")}
    for group in GROUPS:
        pages = [
            build_drawing_page(drawing, cut=True) for name, drawing in drawings.items() if name.startswith(f"{group}/")
        ]
        if pages:
            files[f"{group}.pdf"] = typeset.sheet("drawn", pages).pdf

    files |= {f"{name}.svg": drawing.svg().encode() for name, drawing in drawings.items()}
    files |= {"web/theme.css": identity.theme(face).encode(), "web/favicon.svg": identity.favicon(face).encode()}
    return identity.parcel(files)
