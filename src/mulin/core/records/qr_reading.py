"""Reading QR codes from a photographed sheet of paper, so that a code need not be typed."""

from __future__ import annotations

import io
from collections.abc import Iterable

import zxingcpp
from PIL import Image

from mulin.core.records.attachments import sanitize_upload

QR = (zxingcpp.BarcodeFormat.QRCode,)  # a `BarcodeFormats` that lives until exit would be reported as a leak


def read_qr_codes(photo: bytes, formats: Iterable[zxingcpp.BarcodeFormat] = QR) -> list[str]:
    """Return the texts of the QR codes (or other `formats`) on a photo, from top to bottom.

    Raises
    ------
    BadFile
        It is no photo, or one that is broken or too large.
    """
    sanitized, _content_type, _width, _height = sanitize_upload(photo)
    if sanitized.startswith(b"%PDF-"):
        return []
    with Image.open(io.BytesIO(sanitized)) as image:
        barcodes = zxingcpp.read_barcodes(image.convert("RGB"), formats=zxingcpp.BarcodeFormats(list(formats)))
    return [barcode.text for barcode in sorted(barcodes, key=lambda barcode: barcode.position.top_left.y)]
