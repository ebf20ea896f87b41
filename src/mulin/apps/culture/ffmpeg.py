"""Converting a recording with ffmpeg to a 480p MP4 that any phone plays, and to MP3 for small radios.

ffmpeg is optional. Video is converted a minute at a time, so that the single job worker can do other
things in between. Audio is converted in one piece, because joined pieces click.
"""

from __future__ import annotations

import json
import math
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from mulin.core.media.ffmpeg import (
    SAFE_INPUT_ARGS,
    STRIP_METADATA_ARGS,
    TIMEOUT_SECONDS,
    is_ffmpeg_installed,
    run_ffmpeg_tool,
)
from mulin.core.media.formats import Broken

__all__ = [
    "MAX_SECONDS",
    "SEGMENT_SECONDS",
    "TIMEOUT_SECONDS",
    "MediaInfo",
    "convert_audio_to_mp3",
    "convert_video_segment",
    "is_ffmpeg_installed",
    "join_video_segments",
    "probe_recording",
]

SEGMENT_SECONDS = 60  # seconds of film in one step
MAX_SECONDS = 6 * 3600
# 25 frames a second, with the shorter side at most 480 pixels; -2 keeps the proportions, and both sides are even.
_DOWNSCALE_FILTER = "fps=25,scale='if(gt(iw,ih),-2,min(480,trunc(iw/2)*2))':'if(gt(iw,ih),min(480,trunc(ih/2)*2),-2)'"


@dataclass(frozen=True)
class MediaInfo:
    """The result of probing a recording: its number of video segments (0 for none) and whether it has audio."""

    spans: int
    sound: bool


def probe_recording(source: Path) -> MediaInfo:
    """Inspect a recording's streams and duration with ffprobe.

    Raises
    ------
    Broken
        Nothing that can be played.
    """
    report = json.loads(
        run_ffmpeg_tool("ffprobe", *SAFE_INPUT_ARGS, "-show_streams", "-show_format", "-of", "json", source)
    )
    streams = [stream for stream in report["streams"] if not stream["disposition"]["attached_pic"]]  # no cover art
    stream_kinds = {stream.get("codec_type") for stream in streams}
    seconds = float(report["format"].get("duration", 0))
    if not stream_kinds & {"video", "audio"} or seconds > MAX_SECONDS:
        raise Broken

    segment_count = 0
    if "video" in stream_kinds:
        segment_count = max(math.ceil(seconds / SEGMENT_SECONDS), 1)
    return MediaInfo(spans=segment_count, sound="audio" in stream_kinds)


def convert_video_segment(source: Path, target: Path, span: int, *, last: bool) -> None:
    """Convert one segment of the video to at most 700 kbit/s; the last segment runs to the end."""
    length = () if last else ("-t", str(SEGMENT_SECONDS))
    run_ffmpeg_tool(
        "ffmpeg", "-y", "-threads", "1", *SAFE_INPUT_ARGS, "-ss", str(span * SEGMENT_SECONDS),
        "-i", source, *length, *STRIP_METADATA_ARGS,
        "-map", "0:V:0", "-vf", _DOWNSCALE_FILTER, "-c:v", "libx264", "-preset", "veryfast", "-crf", "28",
        "-maxrate", "700k", "-bufsize", "1400k",
        "-pix_fmt", "yuv420p", "-profile:v", "main", "-threads", "1", "-f", "mp4", target,
    )  # fmt: skip


def convert_audio_to_mp3(source: Path, target: Path) -> None:
    """Convert the audio to mono MP3 at a constant 64 kbit/s and 44.1 kHz, which the simplest players read."""
    run_ffmpeg_tool(
        "ffmpeg", "-y", *SAFE_INPUT_ARGS, "-i", source, "-map", "0:a:0", *STRIP_METADATA_ARGS,
        "-ac", "1", "-ar", "44100", "-c:a", "libmp3lame", "-b:a", "64k", "-id3v2_version", "3", "-f", "mp3", target,
    )  # fmt: skip


def join_video_segments(spans: Sequence[Path], source: Path, listing: Path, target: Path) -> None:
    """Join video segments and the source's audio into an MP4 that can play before it has fully loaded."""
    listing.write_text("".join(f"file {path.name}\n" for path in spans), encoding="utf-8")
    run_ffmpeg_tool(
        "ffmpeg", "-y", "-f", "concat", "-i", listing, *SAFE_INPUT_ARGS, "-i", source,
        "-map", "0:v", "-map", "1:a:0?", *STRIP_METADATA_ARGS,
        "-c:v", "copy", "-c:a", "aac", "-ac", "1", "-b:a", "64k", "-movflags", "+faststart", "-f", "mp4", target,
    )  # fmt: skip
