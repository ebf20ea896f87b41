"""Checking, converting and serving a recording, with ffmpeg and without."""

from __future__ import annotations

import json
import subprocess
from contextlib import suppress
from pathlib import Path

import pytest
from django.test import RequestFactory

from mulin.core.media import audio_lengths, ffmpeg
from mulin.core.records import audio
from tests.sounds import build_amr, build_wav
from tests.world import build_jpeg

# ffmpeg's options for each format, and the content type that it must be recognised as
FORMATS = {
    "chrome": ("-c:a libopus -live 1 -cluster_time_limit 1000 -f webm", "audio/webm"),
    "webm": ("-c:a libopus -f webm", "audio/webm"),
    "safari": ("-c:a aac -movflags empty_moov -frag_duration 1000000 -f mp4", "audio/mp4"),
    "m4a": ("-c:a aac -f ipod", "audio/mp4"),
    "ogg": ("-c:a libopus -f ogg", "audio/ogg"),
    "mp3": ("-c:a libmp3lame -f mp3", "audio/mpeg"),
    "aac": ("-c:a aac -f adts", "audio/aac"),
}


def encode(folder: Path, source: str, options: str) -> bytes:
    output = folder / "made"
    subprocess.run(["ffmpeg", "-v", "error", "-y", "-f", "lavfi", "-i", source, *options.split(), output], check=True)
    return output.read_bytes()


def find_refusal(data: bytes) -> str:
    """Return the first clause of the refusal, or an empty text if the recording is accepted."""
    try:
        audio.validate_audio_upload(data)
    except audio.BadSound as error:
        first_clause = str(error).split("，")[0]
        return first_clause.split("。")[0]
    return ""


@pytest.mark.parametrize("tools", ["without", pytest.param("with", marks=pytest.mark.full)])
def test_what_is_too_long_silent_or_no_sound_is_named(tools: str) -> None:
    expects_ffmpeg = tools == "with"
    assert ffmpeg.is_ffmpeg_installed() == expects_ffmpeg

    # Each recording, and the beginning of its refusal; an empty one means that it is accepted.
    cases = {
        "longest WAV": (build_wav(seconds=60), ""),
        "longest AMR": (build_amr(seconds=60), ""),
        "quiet": (build_wav(loud=300), ""),
        "too long WAV": (build_wav(seconds=61), "每段录音最长 60 秒"),
        "too long AMR": (build_amr(seconds=61), "每段录音最长 60 秒"),
        "silent": (build_wav(loud=0), "录音没有声音"),
        "almost silent on a constant offset": (build_wav(loud=50, offset=3000), "录音没有声音"),
        "empty": (b"", "文件不是录音或已损坏"),
        "photo": (build_jpeg(), "文件不是录音或已损坏"),
        "cut inside the header": (build_wav()[:30], "文件不是录音或已损坏"),
        "signature of WebM alone": (b"\x1aE\xdf\xa3" + bytes(99), "文件不是录音或已损坏"),
        "playlist": (b"#EXTM3U\nother.wav\n", "文件不是录音或已损坏"),
        "over 12 MB": (build_wav() + bytes(12 * 2**20), "文件过大"),
    }
    for name, (data, refusal) in cases.items():
        assert find_refusal(data) == refusal, name


@pytest.mark.full
@pytest.mark.parametrize("name", FORMATS)
def test_each_format_is_measured_and_converted(name: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    options, content_type = FORMATS[name]
    data = encode(tmp_path, source="sine=400:d=5", options=f"-metadata title=secret-place {options}")  # a tone of 5 s

    assert audio.validate_audio_upload(data).content_type == content_type
    assert 3.9 < audio_lengths.measure_audio_seconds(data) < 5.2

    converted = audio.convert_to_aac(data)
    assert converted is not None
    assert b"secret-place" not in converted.data

    (tmp_path / "out").write_bytes(converted.data)
    probe = json.loads(ffmpeg.run_ffmpeg_tool("ffprobe", "-show_streams", "-of", "json", tmp_path / "out"))
    (stream,) = probe["streams"]
    assert (stream["codec_name"], stream["channels"]) == ("aac", 1)
    assert 20_000 < int(stream["bit_rate"]) < 28_000

    # Without ffmpeg the recording is kept as it came.
    monkeypatch.setenv("PATH", "")
    assert audio.validate_audio_upload(data).data == data
    assert audio.convert_to_aac(data) is None

    for size in range(0, 900, 7):  # a truncated file is accepted or refused, but raises no other error
        with suppress(audio.BadSound):
            audio.validate_audio_upload(data[:size])


@pytest.mark.full
def test_compressed_silence_and_a_film_without_sound_are_refused(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    chrome_options, _content_type = FORMATS["chrome"]
    silence = encode(tmp_path, "anullsrc=d=2", chrome_options)
    assert find_refusal(silence) == "录音没有声音"

    film = encode(tmp_path, "color=s=32x32:d=1", "-f mp4")
    assert find_refusal(film) == "文件不是录音或已损坏"

    monkeypatch.setenv("PATH", "")
    assert find_refusal(film) == "文件不是录音或已损坏"


@pytest.mark.parametrize(
    ("byte_range", "status", "body", "content_range"),
    [
        ("", 200, b"0123456789", None),
        ("bytes=0-1", 206, b"01", "bytes 0-1/10"),
        ("bytes=7-", 206, b"789", "bytes 7-9/10"),
        ("bytes=10-", 416, b"", "bytes */10"),
    ],
)
def test_ranges_are_answered(
    rf: RequestFactory, byte_range: str, status: int, body: bytes, content_range: str | None
) -> None:
    request = rf.get("/", headers={"Range": byte_range})
    response = audio.serve_audio_recording(request, b"0123456789", "audio/mp4")

    assert response.status_code == status
    assert response.content == body
    assert response.get("Content-Range") == content_range
    assert response["Cache-Control"] == "private, no-store"
