"""QR codes inside a page: SVG with presentation attributes only, which a strict content policy lets through."""

from __future__ import annotations

import segno
from django.utils.html import format_html
from django.utils.safestring import SafeString

QUIET_ZONE = 4  # modules of margin, as the standard asks
_PIXELS_PER_MODULE = 5


def render_qr_svg(text: str, label: str) -> SafeString:
    """Render a text as an inline SVG QR code; `label` is for screen readers.

    >>> render_qr_svg("mulin", "二维码")[:66]
    '<svg class="qr" role="img" aria-label="二维码" viewBox="0 0 29 29" wi'
    """
    code = segno.make(text, error="m", micro=False)
    side = len(code.matrix) + 2 * QUIET_ZONE
    dark_squares = []
    for y, row in enumerate(code.matrix):
        for x, is_dark in enumerate(row):
            if is_dark:
                dark_squares.append(f"M{x + QUIET_ZONE} {y + QUIET_ZONE}h1v1h-1z")  # the SVG path of a unit square

    return format_html(
        '<svg class="qr" role="img" aria-label="{}" viewBox="0 0 {side} {side}" width="{wide}" height="{wide}" '
        'shape-rendering="crispEdges"><rect width="{side}" height="{side}" fill="#fff"/>'
        '<path d="{}" fill="#000"/></svg>',
        label,
        "".join(dark_squares),
        side=side,
        wide=side * _PIXELS_PER_MODULE,
    )
