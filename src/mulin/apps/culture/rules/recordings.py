"""Re-exports from `mulin.core.media.formats` that identify a recording's format from its bytes."""

from mulin.core.media.formats import (
    HEVC,
    MP3,
    MP4,
    OTHER,
    PLAYABLE,
    Broken,
    Mp4Codecs,
    blank_mp4_metadata,
    detect_container_format,
    parse_range_header,
    read_mp4_codecs,
)

__all__ = [
    "HEVC",
    "MP3",
    "MP4",
    "OTHER",
    "PLAYABLE",
    "Broken",
    "Mp4Codecs",
    "blank_mp4_metadata",
    "detect_container_format",
    "parse_range_header",
    "read_mp4_codecs",
]
