"""QR codes as vector drawings."""

from __future__ import annotations

from itertools import groupby
from typing import NamedTuple

import segno

from mulin.engines.typeset.document import BadSheet


class SvgImage(NamedTuple):
    """An SVG image, with its width in barcode modules."""

    svg: str
    modules: int


def draw_qr_code(text: str) -> SvgImage:
    """Draw a QR code as black-on-transparent SVG, without its quiet zone.

    The templates keep four modules free around it, as the standard asks; drawn in, the zone would push the code out
    of line with the text.

    Parameters
    ----------
    text
        What a camera shall read; at most 200 bytes in UTF-8, so that the modules stay large enough for old cameras.

    Returns
    -------
    SvgImage
        An SVG document, one unit per module.

    Raises
    ------
    BadSheet
        When the text is empty, too long, or not encodable.

    References
    ----------
    ISO/IEC 18004, error correction level M.

    Examples
    --------
    >>> drawing = draw_qr_code("https://example.org/t/7")
    >>> drawing.modules, drawing.svg[:42]
    (25, '<svg xmlns="http://www.w3.org/2000/svg" vi')

    """
    try:
        size = len(text.encode())
    except UnicodeEncodeError as error:
        raise BadSheet("二维码", "内容含有无法编码的字符") from error

    if not 0 < size <= 200:
        raise BadSheet("二维码", f"内容须为 1 至 200 字节，当前为 {size} 字节")

    matrix = segno.make(text, error="m", micro=False).matrix
    side = len(matrix)
    path = []
    for y, row in enumerate(matrix):
        x = 0
        for is_dark, run in groupby(row):
            width = len(list(run))
            if is_dark:
                path.append(f"M{x} {y}h{width}v1h-{width}z")  # a rectangle one module high
            x += width

    drawing = f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {side} {side}"><path d="{"".join(path)}"/></svg>'
    return SvgImage(drawing, side)
