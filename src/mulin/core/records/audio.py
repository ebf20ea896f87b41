"""Audio recordings: validating an upload, converting it to AAC or WAV, and serving it to a player."""

from __future__ import annotations

import hashlib
import io
import tempfile
import wave
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

import numpy as np
from django.http import HttpRequest, HttpResponse
from django.utils.translation import gettext as _

from mulin.core.media import audio_lengths, ffmpeg, formats
from mulin.core.records import attachments
from mulin.core.refusals import Refusal

MAX_SECONDS = 60
GRACE = 0.9  # seconds: a recorder that is stopped at the minute writes a little more
SILENCE_THRESHOLD = 100  # of 32,768, or -50 dB: silent is what is never louder for a fiftieth of a second
RATE = 8000  # samples a second, enough to tell speech from silence
SPEECH_RATE = 16_000  # samples a second, as speech recognisers take them
FFMPEG_TIMEOUT_SECONDS = 20  # seconds that ffmpeg may take while somebody waits for the page
CONVERTED = "audio/mp4"
SUFFIXES = {
    "audio/mp4": ".m4a",
    "audio/mpeg": ".mp3",
    "audio/wav": ".wav",
    "audio/webm": ".webm",
    "audio/ogg": ".ogg",
    "audio/amr": ".amr",
    "audio/aac": ".aac",
}


class BadSound(Refusal, ValueError):  # noqa: N818 - named by what it is
    """Raised when a recording cannot be accepted; the message says why and what to do."""


@dataclass(frozen=True)
class ValidatedRecording:
    """An audio recording that passed `validate_audio_upload`."""

    data: bytes
    content_type: str

    @property
    def sha256(self) -> str:
        """Return the SHA-256 by which a register entry refers to the recording."""
        return hashlib.sha256(self.data).hexdigest()


@contextmanager
def _write_temporary_file(data: bytes) -> Iterator[Path]:
    with tempfile.TemporaryDirectory(prefix="mulin-sound-") as folder:  # an MP4 cannot be read from a pipe
        path = Path(folder) / "source"
        path.write_bytes(data)
        yield path


def _is_audio_silent(samples: bytes, per_second: int) -> bool:
    """Return whether 16-bit samples are silent, measured by deviation so that a constant offset counts as silence."""
    values = np.frombuffer(samples, dtype="<i2", count=len(samples) // 2)
    window_size = max(per_second // 50, 1)  # a fiftieth of a second
    window_count = len(values) // window_size
    windows = values[: window_count * window_size].reshape(-1, window_size)
    is_window_loud = windows.std(axis=1) > SILENCE_THRESHOLD
    return not is_window_loud.any()


def _decode_samples(data: bytes, rate: int) -> bytes:
    """Return a recording's first audio stream as raw 16-bit mono samples, up to just past the time limit."""
    with _write_temporary_file(data) as source:
        return ffmpeg.run_ffmpeg_tool(
            "ffmpeg", *ffmpeg.SAFE_INPUT_ARGS, "-i", source, "-map", "0:a:0", "-t", str(MAX_SECONDS + 2), "-ac", "1",
            "-ar", str(rate), "-f", "s16le", "-", patience=FFMPEG_TIMEOUT_SECONDS,
        )  # fmt: skip


def _measure_audio_with_ffmpeg(data: bytes) -> tuple[float, bool]:
    """Return a recording's seconds, counted only just past the limit, and whether it is silent."""
    samples = _decode_samples(data, RATE)
    sample_count = len(samples) / 2  # of 16 bits each
    return sample_count / RATE, _is_audio_silent(samples, RATE)


def _measure_audio_from_headers(data: bytes, content_type: str) -> tuple[float, bool]:
    """Return a recording's seconds and whether it is silent, without ffmpeg; only WAV samples are examined."""
    if content_type == "audio/mp4" and not formats.read_mp4_codecs(io.BytesIO(data)).sound:
        raise formats.Broken
    if content_type == "audio/webm" and b"A_OPUS" not in data and b"A_VORBIS" not in data:
        raise formats.Broken

    seconds = audio_lengths.measure_audio_seconds(data)
    if content_type == "audio/wav":
        with suppress(wave.Error, EOFError, RuntimeError), wave.open(io.BytesIO(data)) as file:
            if file.getsampwidth() == 2:
                samples_per_second = file.getframerate() * file.getnchannels()
                return seconds, _is_audio_silent(file.readframes(len(data)), samples_per_second)

    may_lack_duration = content_type in {"audio/webm", "audio/mp4"}  # a short stream has none
    is_silent = not seconds and not may_lack_duration
    return seconds, is_silent


def validate_audio_upload(recording: bytes | ValidatedRecording) -> ValidatedRecording:
    """Return an upload as a validated recording, with its format detected from the bytes.

    Raises
    ------
    BadSound
        It is too large, not audio, too long or silent.
    """
    if isinstance(recording, ValidatedRecording):
        return recording

    not_audio_message = _("文件不是录音或已损坏。请重新录音，或改用文字。")
    content_type = audio_lengths.detect_audio_type(recording)
    if not content_type:
        raise BadSound(not_audio_message)
    if len(recording) > attachments.BYTES:
        raise BadSound(_("文件过大，不能超过 %(most)s MB。") % {"most": attachments.MEGABYTES})

    try:
        if ffmpeg.is_ffmpeg_installed():
            seconds, silent = _measure_audio_with_ffmpeg(recording)
        else:
            seconds, silent = _measure_audio_from_headers(recording, content_type)
    except formats.Broken as error:
        raise BadSound(not_audio_message) from error

    if seconds > MAX_SECONDS + GRACE:
        raise BadSound(_("每段录音最长 60 秒，请重新录制。没说完的可以稍后补充。"))
    if silent:
        raise BadSound(_("录音没有声音。请靠近手机重新录音，或改用文字。"))
    return ValidatedRecording(recording, content_type)


def convert_to_aac(data: bytes) -> ValidatedRecording | None:
    """Convert a recording to mono 24 kbit/s AAC without video or metadata; None if ffmpeg is absent or fails."""
    if not ffmpeg.is_ffmpeg_installed():
        return None

    with _write_temporary_file(data) as source:
        target = source.with_name("target")
        try:
            ffmpeg.run_ffmpeg_tool(
                "ffmpeg", *ffmpeg.SAFE_INPUT_ARGS, "-i", source, "-map", "0:a:0", *ffmpeg.STRIP_METADATA_ARGS,
                "-ac", "1", "-ar", "24000", "-c:a", "aac", "-b:a", "24k",
                "-fflags", "+bitexact", "-flags:a", "+bitexact", "-movflags", "+faststart", "-f", "ipod", target,
            )  # fmt: skip
        except formats.Broken:
            return None
        return ValidatedRecording(target.read_bytes(), CONVERTED)


def build_speech_wav(samples: bytes) -> ValidatedRecording:
    """Return 16-bit mono samples at `SPEECH_RATE` as a WAV file."""
    buffer = io.BytesIO()
    with wave.open(buffer, "wb") as file:
        file.setnchannels(1)
        file.setsampwidth(2)
        file.setframerate(SPEECH_RATE)
        file.writeframes(samples)
    return ValidatedRecording(buffer.getvalue(), "audio/wav")


def convert_to_wav(recording: ValidatedRecording) -> ValidatedRecording | None:
    """Convert a recording to the one format that every speech recogniser reads; None if ffmpeg is absent or fails."""
    if not ffmpeg.is_ffmpeg_installed():
        return None

    try:
        return build_speech_wav(_decode_samples(recording.data, SPEECH_RATE))
    except formats.Broken:
        return None


def serve_audio_recording(request: HttpRequest, data: bytes, content_type: str) -> HttpResponse:
    """Return a response with the recording or the requested byte range; Safari needs range support to play."""
    headers = {"Accept-Ranges": "bytes", "Cache-Control": "private, no-store"}
    byte_range = formats.parse_range_header(len(data), request.headers.get("Range", ""))
    if byte_range is None:
        return HttpResponse(data, content_type, headers=headers)
    if not byte_range:  # an empty range: it cannot be satisfied
        return HttpResponse(status=416, headers={**headers, "Content-Range": f"bytes */{len(data)}"})

    headers["Content-Range"] = f"bytes {byte_range.start}-{byte_range[-1]}/{len(data)}"
    return HttpResponse(data[byte_range.start : byte_range.stop], content_type, status=206, headers=headers)
