"""Running ffmpeg and ffprobe on uploaded files, where they are installed."""

from __future__ import annotations

import shutil
import subprocess
from pathlib import Path

from mulin.core.media.formats import Broken

TIMEOUT_SECONDS = 1800  # seconds for one run
# An upload is read as one of these and as nothing else: a playlist would make ffmpeg open other files.
SAFE_INPUT_ARGS = (
    "-protocol_whitelist",
    "file",
    "-format_whitelist",
    "mov,matroska,avi,flv,mpeg,asf,mp3,wav,ogg,flac,amr,aac",
)
STRIP_METADATA_ARGS = ("-map_metadata", "-1", "-map_chapters", "-1")


def is_ffmpeg_installed() -> bool:
    """Return whether both ffmpeg and ffprobe are on the PATH."""
    return bool(shutil.which("ffmpeg") and shutil.which("ffprobe"))


def run_ffmpeg_tool(program: str, *arguments: str | Path, patience: int = TIMEOUT_SECONDS) -> bytes:
    """Run ffmpeg or ffprobe and return its standard output.

    Raises
    ------
    Broken
        The program cannot read the file, or timed out.
    OSError
        It was killed, or the disk is full.
    """
    command = [program, "-v", "error", *map(str, arguments)]
    try:
        process = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, timeout=patience, check=False)  # noqa: S603 - fixed programs, files of our own naming
    except subprocess.TimeoutExpired as error:
        raise Broken from error

    was_killed = process.returncode < 0 or process.returncode == 255  # ffmpeg exits with 255 when it catches a signal
    if was_killed or b"No space left" in process.stderr:  # not the recording's fault
        raise OSError(f"{program} ended with {process.returncode}")
    if process.returncode:
        raise Broken

    return process.stdout
