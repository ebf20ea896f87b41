"""Removing a photo from a finished newspaper PDF, leaving a blank area and everything else in place."""

from __future__ import annotations

import io
import re
from pathlib import Path
from typing import Final, cast

import typst
from PIL import Image, ImageChops, ImageStat

from mulin.engines.typeset.newspaper.story import Photo

# The header of a JPEG's stream in a PDF, with its length in bytes, its width and its height.
PICTURE: Final = re.compile(rb"<</Length (\d+)[^>]*/DCTDecode/Width (\d+)/Height (\d+)[^>]*>>\s*stream\r?\n")
EMPTY: Final = (238, 236, 230)
MAX_PIXEL_DIFFERENCE: Final = 3  # of 255, on average: what saving the same cut once more changes, and no more
PAGE: Final = b"#set page(width: auto, height: auto, margin: 0pt)\n#image(sys.inputs.file, page: int(sys.inputs.page))"


def remove_photo_from_pdf(pdf: bytes, photo: Photo) -> bytes:
    """Return a newspaper PDF with a photo blanked out, or the same bytes if the photo is not in it.

    The image data is replaced, not covered, so it cannot be recovered from the file.
    """
    parts = []
    copied_up_to = 0
    for match in PICTURE.finditer(pdf):
        length, width, height = map(int, match.groups())
        start = match.end()
        end = start + length
        if _are_images_alike(pdf[start:end], photo.crop_to_jpeg(width, height)):
            # Pad the replacement to the old length, so that the PDF's byte offsets stay valid.
            parts += [pdf[copied_up_to:start], _build_blank_jpeg(width, height).ljust(length, b"\0")]
            copied_up_to = end

    return b"".join([*parts, pdf[copied_up_to:]])


def render_pdf_page_png(pdf: Path, number: int, *, ppi: int) -> bytes:
    """Render one page of a PDF file as a PNG."""
    inputs = {"file": f"/{pdf.name}", "page": str(number)}
    compiler = typst.Compiler(PAGE, root=str(pdf.parent), sys_inputs=inputs)
    return cast("bytes", compiler.compile(format="png", ppi=ppi))


def _are_images_alike(first_jpeg: bytes, second_jpeg: bytes) -> bool:
    with Image.open(io.BytesIO(first_jpeg)) as first, Image.open(io.BytesIO(second_jpeg)) as second:
        difference = ImageChops.difference(first, second)
        return max(ImageStat.Stat(difference).mean) < MAX_PIXEL_DIFFERENCE


def _build_blank_jpeg(width: int, height: int) -> bytes:
    """Return a plain progressive JPEG, which is smaller than any photo of the same dimensions."""
    file = io.BytesIO()
    Image.new("RGB", (width, height), EMPTY).save(file, "JPEG", progressive=True, optimize=True)
    return file.getvalue()
