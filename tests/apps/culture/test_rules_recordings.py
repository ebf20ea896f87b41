"""Detecting a recording's format from its bytes, blanking its metadata, and parsing Range headers."""

from __future__ import annotations

from io import BytesIO

import pytest

from mulin.apps.culture.rules.recordings import (
    Broken,
    Mp4Codecs,
    blank_mp4_metadata,
    detect_container_format,
    parse_range_header,
    read_mp4_codecs,
)

NO_TRACKS = Mp4Codecs(frozenset(), frozenset())
# An MP4 box begins with its size and its name, of four bytes each. Two sizes have a meaning of their own:
RUNS_TO_THE_END = (0).to_bytes(4)
WIDE_SIZE_FOLLOWS = (1).to_bytes(4)  # in eight bytes after the name
OVERSIZED_BOX = WIDE_SIZE_FOLLOWS + b"moov" + (2**56 + 16).to_bytes(8)


def build_box(name: bytes, *contents: bytes) -> bytes:
    body = b"".join(contents)
    return (8 + len(body)).to_bytes(4) + name + body


def build_wide_box(name: bytes, contents: bytes) -> bytes:
    return WIDE_SIZE_FOLLOWS + name + (16 + len(contents)).to_bytes(8) + contents


def build_track(kind: bytes, codec: bytes) -> bytes:
    media_handler = build_box(b"hdlr", bytes(8), kind, b"more")
    data_handler = build_box(b"hdlr", bytes(8), b"alis")  # a second `hdlr`, which does not give the track's kind
    sample_description = build_box(b"stsd", bytes(12), codec, b"more")
    media_information = build_box(b"minf", data_handler, build_box(b"stbl", sample_description))
    return build_box(b"trak", build_box(b"mdia", media_handler, media_information))


def build_nested_boxes(depth: int) -> bytes:
    return build_box(b"moov", build_nested_boxes(depth - 1)) if depth else b""


def test_the_container_is_read_from_the_first_bytes() -> None:
    image_heads = [b"1234ftyp" + brand + b"more" for brand in (b"heic", b"heix", b"mif1", b"avif")]
    # An MPEG audio frame begins with eleven set bits, two bits for the version and two for the layer. MP3 is layer III.
    mp3_frames = [b"\xff\xfb", b"\xff\xe2\x00", b"\xff\xf3\x00"]  # of MPEG-1, MPEG-2.5 and MPEG-2
    aac_frame = b"\xff\xf1"  # the same eleven bits, but the layer bits are zero
    webm = b"\x1aE\xdf\xa3"
    jpeg = b"\xff\xd8\xff"
    broken_mp3_frame = b"\xfe\xfb"  # one of the eleven bits is not set
    # The bytes "1234" stand for a size. An empty format means that it is neither film nor sound.
    heads_by_format = {
        "mp4": [b"1234ftypisom", b"1234moov", b"1234mdat", b"1234wide"],
        "mp3": [b"ID3", *mp3_frames],
        "other": [b"RIFF1234AVI LIST", b"RIFF1234WAVEfmt ", webm, b"OggS", b"#!AMR", aac_frame],
        "": [*image_heads, b"", b"\xff", jpeg, broken_mp3_frame, b"%PDF-1.7", b"RIFF1234WEBP", b"12345678WAVE"],
    }

    for container_format, heads in heads_by_format.items():
        for head in heads:
            assert detect_container_format(head) == container_format, head


def test_the_codecs_of_film_and_sound_are_told_apart() -> None:
    index = build_box(
        b"moov", build_track(b"vide", b"avc1"), build_track(b"soun", b"mp4a"), build_track(b"text", b"tx3g")
    )
    mp4_bytes = build_box(b"ftyp") + index + build_box(b"mdat", bytes(100))

    codecs = read_mp4_codecs(BytesIO(mp4_bytes))

    assert codecs == Mp4Codecs(frozenset({b"avc1"}), frozenset({b"mp4a"}))


def test_a_box_may_have_a_wide_size_or_run_to_the_end() -> None:
    contents = build_track(b"vide", b"hvc1")
    for mp4_bytes in (
        build_wide_box(b"mdat", bytes(9)) + build_wide_box(b"moov", contents),
        RUNS_TO_THE_END + b"moov" + contents,
    ):
        assert read_mp4_codecs(BytesIO(mp4_bytes)).film == {b"hvc1"}


def test_empty_index_trailing_bytes_and_seven_levels_are_accepted() -> None:
    for mp4_bytes in (build_box(b"moov"), build_box(b"moov") + b"1234567", build_nested_boxes(7)):
        assert read_mp4_codecs(BytesIO(mp4_bytes)) == NO_TRACKS


@pytest.mark.parametrize(
    "mp4_bytes",
    [
        b"",
        build_box(b"mdat"),
        build_box(b"moov", bytes(8))[:-1],
        (7).to_bytes(4) + b"moov",
        build_nested_boxes(8),
        OVERSIZED_BOX,
    ],
    ids=["empty", "no index", "cut off", "smaller than its head", "eight levels", "beyond the end"],
)
def test_boxes_that_do_not_add_up_are_broken(mp4_bytes: bytes) -> None:
    with pytest.raises(Broken):
        read_mp4_codecs(BytesIO(mp4_bytes))


def test_metadata_is_overwritten_and_nothing_else_moves() -> None:
    long_size = 2 * 2**20 + 5
    film = build_box(b"mdat", b"film")
    file = BytesIO(
        build_box(b"uuid", b"x" * long_size)
        + build_box(b"moov", build_box(b"udta", b"here"))
        + build_wide_box(b"meta", b"me")
        + film
    )
    blank_mp4_metadata(file)
    expected = (
        build_box(b"free", bytes(long_size))
        + build_box(b"moov", build_box(b"free", bytes(4)))
        + build_wide_box(b"free", bytes(2))
        + film
    )

    # Compared outside the assertion, so that a failure does not print two megabytes.
    is_as_expected = file.getvalue() == expected
    assert is_as_expected


def test_metadata_that_runs_to_the_end_keeps_its_length() -> None:
    file = BytesIO(RUNS_TO_THE_END + b"udta" + b"here")
    blank_mp4_metadata(file)
    assert file.getvalue() == RUNS_TO_THE_END + b"free" + bytes(4)


def test_a_range_includes_its_last_byte_and_ends_with_the_file() -> None:
    # An empty range lies beyond the end; with None the header is ignored.
    expected = {
        " bytes=10-19 ": range(10, 20),
        "bytes=0-0": range(1),
        "bytes=90-": range(90, 100),
        "bytes=90-99": range(90, 100),
        "bytes=90-100": range(90, 100),
        "bytes=99-": range(99, 100),
        "bytes=100-": range(0),
        "bytes=-1": range(99, 100),
        "bytes=-101": range(100),
        "bytes=-0": range(0),
        "bytes=4-3": None,
        "bytes=-": None,
        "bytes=0-1,5-6": None,
        "lines=1-2": None,
    }

    file_size = 100
    assert {header: parse_range_header(file_size, header) for header in expected} == expected
