"""The demo's lesson with sound."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from mulin.core.media.ffmpeg import run_ffmpeg_tool
from mulin.demo import associations


@pytest.mark.full
def test_the_sound_is_a_small_mp3_that_decodes_to_its_end() -> None:
    sound = Path(associations.__file__).with_name("lesson_sound.mp3")

    report = json.loads(run_ffmpeg_tool("ffprobe", "-count_frames", "-show_streams", "-of", "json", sound))

    (stream,) = report["streams"]
    assert stream["codec_name"] == "mp3"
    assert int(stream["nb_read_frames"]) * 576 // 16_000 == 45  # seconds, at 576 samples a frame
    assert sound.stat().st_size < 150_000
