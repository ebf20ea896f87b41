"""Decoding of text files in an unknown encoding."""

from __future__ import annotations

import codecs
from contextlib import suppress

from django.utils.translation import gettext as _

from mulin.core.spreadsheet.table import BadTable

# Stands for half a character, cut off by the program that wrote the file.
REPLACEMENT_CHARACTER = "\ufffd"
MIN_CHARACTERS_PER_ERROR = 200  # characters for each broken one: with more of them it is another encoding, or no text
ENCODINGS = ("utf-8", "gb18030")
_UTF16_BOMS = {codecs.BOM_UTF16_LE: "utf-16-le", codecs.BOM_UTF16_BE: "utf-16-be"}
_SEPARATOR_BYTES = b"\n\r,;\t"  # between cells and rows
_SAMPLE_BYTES = 4000
_MIN_CHARACTERS_PER_NUL = 8  # with more NULs than that, the file is no text


def decode_unknown_encoding(data: bytes) -> str:
    """Decode bytes as UTF-8 or UTF-16, with or without a byte order mark, or else as GB 18030.

    Stray NULs are dropped; a file full of them is left for its reader to refuse as no text. A few
    broken characters become `REPLACEMENT_CHARACTER`, for the reader to send their rows back.

    Raises
    ------
    BadTable
        It is none of them.
    """
    utf16_encoding = _UTF16_BOMS.get(data[:2]) or _detect_utf16_without_bom(data)
    if utf16_encoding:
        text = data.decode(utf16_encoding, "replace")
        if text.count(REPLACEMENT_CHARACTER) * MIN_CHARACTERS_PER_ERROR <= len(text):
            return _strip_bom_and_nuls(text)

    for encoding in ENCODINGS:
        with suppress(UnicodeDecodeError):
            return _strip_bom_and_nuls(data.decode(encoding))

    candidates = (data.decode(encoding, "replace") for encoding in ENCODINGS)
    text = min(candidates, key=lambda candidate: candidate.count(REPLACEMENT_CHARACTER))
    broken_count = text.count(REPLACEMENT_CHARACTER)
    # One broken character is allowed in a text of any length.
    if broken_count > 1 and broken_count * MIN_CHARACTERS_PER_ERROR > len(text):
        raise BadTable(_("无法识别文件的文字编码。请在 Excel 中另存为“CSV UTF-8”后重新上传。"))

    return _strip_bom_and_nuls(text)


def _detect_utf16_without_bom(data: bytes) -> str:
    r"""Detect UTF-16 without a byte order mark, from the NUL bytes beside line ends and separators.

    UTF-16 stores a comma as the low byte "," and the high byte NUL: b",\x00" in little-endian and b"\x00," in
    big-endian order. So its separators all stand at even offsets, or all at odd ones. In UTF-8 or GB 18030 they stand
    at both, and only a stray NUL makes one of them look like such a pair.
    """
    start = data[:_SAMPLE_BYTES]
    if b"\x00" not in start:
        return ""

    even_bytes = start[0::2]
    odd_bytes = start[1::2]
    for encoding, low_bytes, high_bytes in (("utf-16-le", even_bytes, odd_bytes), ("utf-16-be", odd_bytes, even_bytes)):
        separator_count = sum(
            byte in _SEPARATOR_BYTES and high_byte == 0 for byte, high_byte in zip(low_bytes, high_bytes, strict=False)
        )
        # A separator in the position of a high byte speaks against this encoding.
        separators_in_high_bytes = sum(byte in _SEPARATOR_BYTES for byte in high_bytes)
        if separator_count > separators_in_high_bytes:
            return encoding

    return ""


def _strip_bom_and_nuls(text: str) -> str:
    text = text.lstrip("\ufeff")
    is_full_of_nuls = text.count("\x00") * _MIN_CHARACTERS_PER_NUL > len(text)
    return text if is_full_of_nuls else text.replace("\x00", "")
