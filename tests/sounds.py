"""Small sound files for tests."""

from __future__ import annotations

import io
import math
import struct
import wave

from django.core.files.uploadedfile import SimpleUploadedFile


def build_wav(seconds: float = 1, *, loud: int = 8000, offset: int = 0) -> bytes:
    """A tone of 400 Hz, at 8,000 samples a second."""
    samples = [offset + round(loud * math.sin(step * math.pi / 10)) for step in range(20)]  # one full period
    period = b"".join(struct.pack("<h", sample) for sample in samples)

    buffer = io.BytesIO()
    with wave.open(buffer, "wb") as file:
        file.setnchannels(1)
        file.setsampwidth(2)
        file.setframerate(8000)
        file.writeframes(period * round(seconds * 400))
    return buffer.getvalue()


def build_amr(seconds: float = 1) -> bytes:
    """Frames of 12.2 kbit/s as WeChat sends them, which decode to noise."""
    frames = []
    for frame in range(round(seconds * 50)):  # a frame lasts 20 ms
        noise = bytes((frame * 37 + position * 101) % 256 for position in range(31))
        frames.append(b"\x3c" + noise)  # the header byte names the bit rate
    return b"#!AMR\n" + b"".join(frames)


def build_recording_upload(data: bytes) -> SimpleUploadedFile:
    return SimpleUploadedFile("recording", data)
