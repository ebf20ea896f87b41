"""The format and length of a sound file, read from its bytes without decoding it."""

from __future__ import annotations

import struct
from collections.abc import Callable

from mulin.core.media import formats

_AMR_BYTES = (13, 14, 16, 18, 20, 21, 27, 32, 6, 1, 1, 1, 1, 1, 1, 1)  # of a frame of 20 ms, by its mode (RFC 4867)
_AMR_WB_BYTES = (18, 24, 33, 37, 41, 47, 51, 59, 61, 6, 1, 1, 1, 1, 1, 1)
_AAC_RATES = (96000, 88200, 64000, 48000, 44100, 32000, 24000, 22050, 16000, 12000, 11025, 8000, 7350)
_MP3_KBITS = (0, 32, 40, 48, 56, 64, 80, 96, 112, 128, 160, 192, 224, 256, 320)
_MP3_LOW_KBITS = (0, 8, 16, 24, 32, 40, 48, 56, 64, 80, 96, 112, 128, 144, 160)  # MPEG-2 and 2.5
_MP3_RATES = (44100, 48000, 32000)  # of MPEG-1
_MP3_RATE_DIVISORS = (4, 4, 2, 1)  # by version: MPEG-2.5, reserved, MPEG-2, MPEG-1
_MPEG_1 = 3
_AMR_FRAMES_PER_SECOND = 50
_OPUS_RATE = 48000
_WEBM_CLUSTER = b"\x1fC\xb6u"


def detect_audio_type(data: bytes) -> str:
    """Return the content type of a file that may hold audio, or "" for any other file.

    >>> detect_audio_type(b"#!AMR and so on"), detect_audio_type(b"%PDF-1.7")
    ('audio/amr', '')
    """
    container = formats.detect_container_format(data[:16])
    if container == formats.MP4:
        return "audio/mp4"
    if container == formats.MP3:
        return "audio/mpeg"
    if data.startswith(b"RIFF") and data[8:12] == b"WAVE":
        return "audio/wav"

    types_by_signature = {
        b"\x1aE\xdf\xa3": "audio/webm",
        b"OggS": "audio/ogg",
        b"#!AMR": "audio/amr",
        b"\xff\xf1": "audio/aac",
        b"\xff\xf9": "audio/aac",
    }
    for signature, audio_type in types_by_signature.items():
        if data.startswith(signature):
            return audio_type
    return ""


def _read_big_endian_int(data: bytes, start: int, size: int = 4) -> int:
    return int.from_bytes(data[start : start + size])


def _measure_wav_seconds(data: bytes) -> float:
    # A chunk is a name of 4 bytes, a size of 4 bytes, and its content. The byte rate is 8 bytes into that of "fmt ".
    (bytes_per_second,) = struct.unpack_from("<I", data, data.index(b"fmt ") + 16)
    chunk_offset = data.index(b"data")
    (declared_size,) = struct.unpack_from("<I", data, chunk_offset + 4)
    present_size = len(data) - (chunk_offset + 8)
    return float(min(declared_size, present_size) / bytes_per_second)


def _measure_amr_seconds(data: bytes) -> float:
    frame_sizes = _AMR_WB_BYTES if data.startswith(b"#!AMR-WB") else _AMR_BYTES
    offset = data.index(b"\n") + 1  # the frames follow the signature's line
    frames = 0
    while offset < len(data):
        mode = (data[offset] >> 3) & 0b1111
        offset += frame_sizes[mode]
        frames += 1
    return frames / _AMR_FRAMES_PER_SECOND


def _measure_mp4_seconds(data: bytes) -> float:
    # After its name, the media header has a version and flags (4 bytes), two dates, the time scale and the duration.
    # In version 1 the dates and the duration take 8 bytes each, otherwise 4.
    header_offset = data.index(b"mdhd")
    is_64_bit = data[header_offset + 4] == 1
    if is_64_bit:
        ticks_per_second = _read_big_endian_int(data, header_offset + 24)
        ticks = _read_big_endian_int(data, header_offset + 28, size=8)
    else:
        ticks_per_second = _read_big_endian_int(data, header_offset + 16)
        ticks = _read_big_endian_int(data, header_offset + 20)

    if b"mvex" in data:  # Safari writes fragments, so take the time at which the last one begins
        fragment_offset = data.rfind(b"tfdt")
        if fragment_offset > 0:
            time_size = 8 if data[fragment_offset + 4] else 4  # by the version, as above
            ticks = _read_big_endian_int(data, fragment_offset + 8, time_size)
    return ticks / ticks_per_second


def _measure_ogg_seconds(data: bytes) -> float:
    # The last page's header says how many samples have been played at its end.
    (samples,) = struct.unpack_from("<q", data, data.rindex(b"OggS\0") + 6)
    if b"OpusHead" in data[:100]:
        rate = _OPUS_RATE
    else:
        (rate,) = struct.unpack_from("<I", data, data.index(b"\x01vorbis") + 12)  # past the version and the channels
    return float(samples / rate)


def _measure_webm_seconds(data: bytes) -> float:
    head = data[: data.index(_WEBM_CLUSTER)]
    # The Duration element, as a float of eight or of four bytes.
    for marker, number_format in ((b"D\x89\x88", ">d"), (b"D\x89\x84", ">f")):
        if marker in head:
            (milliseconds,) = struct.unpack_from(number_format, head, head.index(marker) + len(marker))
            if milliseconds > 0:
                return float(milliseconds / 1000)

    # Chrome writes no duration, so take the time at which the last cluster begins.
    offset = data.rindex(_WEBM_CLUSTER) + len(_WEBM_CLUSTER)
    # Skip the cluster's size, a number that is one byte long plus one for each leading zero bit.
    leading_zeros = 8 - data[offset].bit_length()
    offset += 1 + leading_zeros
    if data[offset] != 0xE7:  # the Timestamp element
        return 0

    timestamp_size = data[offset + 1] & 0b111  # the low bits of the byte after the element's id
    milliseconds = _read_big_endian_int(data, offset + 2, timestamp_size)
    return milliseconds / 1000


def _measure_aac_seconds(data: bytes) -> float:
    offset = 0
    frames = 0
    while data[offset : offset + 1] == b"\xff":
        frame_size = (_read_big_endian_int(data, offset + 3, size=3) >> 5) & 0x1FFF  # 13 bits of the ADTS header
        if not frame_size:
            break
        offset += frame_size
        frames += 1

    rate_index = (data[2] >> 2) & 0b1111
    sample_rate = _AAC_RATES[rate_index]
    return frames * 1024 / sample_rate  # a frame holds 1024 samples


def _measure_mp3_seconds(data: bytes) -> float:
    offset = 0
    if data.startswith(b"ID3"):  # skip the tag, whose size is written in four bytes of seven bits
        tag_size = 0
        for byte in data[6:10]:
            tag_size = (tag_size << 7) + byte
        offset = 10 + tag_size  # the tag's own header is 10 bytes

    seconds = 0.0
    while offset + 4 < len(data) and data[offset] == 0xFF:
        # The second and third byte of a frame's header.
        version = (data[offset + 1] >> 3) & 0b11
        flags = data[offset + 2]
        bit_rate_index = flags >> 4
        rate_index = (flags >> 2) & 0b11
        padding = (flags >> 1) & 1
        if not 0 < bit_rate_index < 15:  # free format, or invalid
            break

        rate = _MP3_RATES[rate_index] // _MP3_RATE_DIVISORS[version]
        if version == _MPEG_1:
            frame_samples = 1152
            kbits = _MP3_KBITS[bit_rate_index]
        else:
            frame_samples = 576
            kbits = _MP3_LOW_KBITS[bit_rate_index]

        bytes_per_second = 125 * kbits  # 125 bytes are one kilobit
        offset += frame_samples * bytes_per_second // rate + padding
        seconds += frame_samples / rate

    return seconds


_MEASURES: dict[str, Callable[[bytes], float]] = {
    "audio/wav": _measure_wav_seconds,
    "audio/amr": _measure_amr_seconds,
    "audio/mp4": _measure_mp4_seconds,
    "audio/ogg": _measure_ogg_seconds,
    "audio/webm": _measure_webm_seconds,
    "audio/aac": _measure_aac_seconds,
    "audio/mpeg": _measure_mp3_seconds,
}


def measure_audio_seconds(data: bytes) -> float:
    """Return an audio file's duration in seconds; for a file written as a stream, a lower bound.

    Raises
    ------
    Broken
        The file is no sound, or its headers are cut off.
    """
    try:
        return _MEASURES[detect_audio_type(data)](data)
    except (LookupError, ValueError, ZeroDivisionError, struct.error) as error:
        raise formats.Broken from error
