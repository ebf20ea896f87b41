"""Detection of a recording's format from its bytes, and parsing of Range headers; no database access."""

from __future__ import annotations

import io
import re
from collections.abc import Iterator
from dataclasses import dataclass
from typing import IO

MP4 = "mp4"
MP3 = "mp3"
OTHER = "other"
HEVC = {b"hvc1", b"hev1", b"dvh1", b"dvhe"}
PLAYABLE = {b"avc1", b"avc3"}
_OTHER_SIGNATURES = (
    b"\x1aE\xdf\xa3",  # Matroska and WebM
    b"\x00\x00\x01\xba",  # MPEG program stream
    b"FLV",
    b"OggS",
    b"fLaC",
    b"#!AMR",
    b"0&\xb2u",  # Windows Media
    b"\xff\xf1",  # AAC, MPEG-4
    b"\xff\xf9",  # AAC, MPEG-2
)
_PICTURE_BRANDS = {b"heic", b"heix", b"mif1", b"avif"}  # photographs that use the same container as MP4
_CONTAINER_BOXES = {b"moov", b"trak", b"mdia", b"minf", b"stbl"}
_MOST_BOXES = 100_000
_MAX_BOX_DEPTH = 6
_HEADER_BYTES = 8  # of a box: four for its size, four for its name
_LONG_HEADER_BYTES = 16
_HANDLER_TYPE_OFFSET = 8  # in the content of an `hdlr` box
_FIRST_CODEC_OFFSET = 12  # in the content of an `stsd` box
_BLANKING_CHUNK_BYTES = 2**20


def detect_container_format(head: bytes) -> str:
    """Return the format of a file's first bytes: MP4 (or QuickTime), MP3, other media, or "" if not media.

    >>> detect_container_format(b"ID3 and so on"), detect_container_format(b"%PDF-1.7")
    ('mp3', '')
    """
    first_box_name = head[4:8]
    subtype = head[8:12]  # the brand of an MP4, the form type of a RIFF file
    if first_box_name in {b"ftyp", b"moov", b"mdat", b"wide"}:
        return "" if subtype in _PICTURE_BRANDS else MP4

    # An MP3 frame starts with eleven set bits; the mask also tests the two bits that mean layer III.
    starts_with_mp3_frame = len(head) > 1 and head[0] == 0xFF and head[1] & 0xE6 == 0xE2
    if head.startswith(b"ID3") or starts_with_mp3_frame:
        return MP3

    is_riff = head.startswith(b"RIFF") and subtype in {b"AVI ", b"WAVE"}
    if is_riff or head.startswith(_OTHER_SIGNATURES):
        return OTHER
    return ""


class Broken(ValueError):  # noqa: N818 - named by what it is
    """Raised when an MP4's boxes are inconsistent: the file is truncated or is no MP4."""


def _iter_mp4_boxes(file: IO[bytes], start: int, end: int, depth: int = 0) -> Iterator[tuple[bytes, int, int, int]]:
    """Yield the name, start, content start and end of each MP4 box, depth first."""
    for _count in range(_MOST_BOXES):
        if start + _HEADER_BYTES > end:
            return

        file.seek(start)
        head = file.read(_LONG_HEADER_BYTES)
        size = int.from_bytes(head[:4])
        name = head[4:_HEADER_BYTES]
        content_start = start + _HEADER_BYTES
        if size == 1:  # the real size follows as 64 bits
            size = int.from_bytes(head[_HEADER_BYTES:])
            content_start = start + _LONG_HEADER_BYTES

        box_end = start + size if size else end  # size 0 means "to the end"
        if not content_start <= box_end <= end or depth > _MAX_BOX_DEPTH:
            raise Broken

        yield name, start, content_start, box_end
        if name in _CONTAINER_BOXES:
            yield from _iter_mp4_boxes(file, content_start, box_end, depth + 1)

        start = box_end

    raise Broken


@dataclass(frozen=True)
class Mp4Codecs:
    """The video and audio codecs of an MP4, as four-letter codes."""

    film: frozenset[bytes]
    sound: frozenset[bytes]


def _read_four_letter_code(file: IO[bytes], position: int) -> bytes:
    file.seek(position)
    return file.read(4)


def read_mp4_codecs(file: IO[bytes]) -> Mp4Codecs:
    """Read the video and audio codecs of an MP4 file.

    Raises
    ------
    Broken
        The file is truncated or has no index.
    """
    codecs_by_track_type: dict[bytes, set[bytes]] = {b"vide": set(), b"soun": set()}
    track_type = b""  # of the track whose boxes are being read
    has_index = False
    file_size = file.seek(0, io.SEEK_END)
    for name, _start, content_start, _end in _iter_mp4_boxes(file, 0, file_size):
        if name == b"moov":  # the index of all tracks
            has_index = True
        elif name == b"trak":  # a new track begins
            track_type = b""
        elif name == b"hdlr" and not track_type:  # the track's type; QuickTime has a second such box further in
            track_type = _read_four_letter_code(file, content_start + _HANDLER_TYPE_OFFSET)
        elif name == b"stsd" and track_type in codecs_by_track_type:  # the track's sample descriptions
            codec = _read_four_letter_code(file, content_start + _FIRST_CODEC_OFFSET)
            codecs_by_track_type[track_type].add(codec)

    if not has_index:
        raise Broken

    return Mp4Codecs(film=frozenset(codecs_by_track_type[b"vide"]), sound=frozenset(codecs_by_track_type[b"soun"]))


def blank_mp4_metadata(file: IO[bytes]) -> None:
    """Overwrite an MP4's location and device metadata in place, keeping box sizes so that nothing moves."""
    file_size = file.seek(0, io.SEEK_END)
    for name, start, content_start, end in _iter_mp4_boxes(file, 0, file_size):
        if name in {b"udta", b"meta", b"uuid"}:
            file.seek(start + 4)  # the name follows the size
            file.write(b"free")  # a box that players skip

            file.seek(content_start)
            for offset in range(content_start, end, _BLANKING_CHUNK_BYTES):
                chunk_size = min(_BLANKING_CHUNK_BYTES, end - offset)
                file.write(bytes(chunk_size))


def parse_range_header(size: int, header: str) -> range | None:
    """Return the bytes a Range header requests: empty if beyond the end, None if the header is to be ignored.

    >>> parse_range_header(100, "bytes=10-19")
    range(10, 20)
    >>> parse_range_header(100, "bytes=90-")
    range(90, 100)
    >>> parse_range_header(100, "bytes=-5")
    range(95, 100)
    >>> len(parse_range_header(100, "bytes=100-"))
    0
    >>> parse_range_header(100, "bytes=9-3") is None
    True
    >>> parse_range_header(100, "lines=1-2") is None
    True
    """
    match = re.fullmatch(r"bytes=([0-9]{0,18})-([0-9]{0,18})", header.strip())
    if not match or not any(match.groups()):
        return None

    first, last = match.groups()
    if not first:
        return range(max(size - int(last), 0), size)
    if last and int(last) < int(first):
        return None

    stop = min(int(last) + 1, size) if last else size
    return range(int(first), stop)
