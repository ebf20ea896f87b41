"""Small sound files for tests."""

from __future__ import annotations

import io
import math
import struct
import wave

from django.core.files.uploadedfile import SimpleUploadedFile


def build_wav(seconds: float = 1, *, loud: int = 8000, offset: int = 0) -> bytes:
    """A tone of 400 Hz, at 8,000 samples a second."""
    period = b"".join(struct.pack("<h", offset + round(loud * math.sin(sample * math.pi / 10))) for sample in range(20))
    buffer = io.BytesIO()
    with wave.open(buffer, "wb") as file:
        file.setparams((1, 2, 8000, 0, "NONE", ""))
        file.writeframes(period * round(seconds * 400))
    return buffer.getvalue()


def build_amr(seconds: float = 1) -> bytes:
    """Frames of 12.2 kbit/s as WeChat sends them, which decode to noise."""
    frames = (
        b"\x3c" + bytes((frame * 37 + position * 101) % 256 for position in range(31))
        for frame in range(round(seconds * 50))
    )
    return b"#!AMR\n" + b"".join(frames)


def build_recording_upload(data: bytes) -> SimpleUploadedFile:
    return SimpleUploadedFile("recording", data)
