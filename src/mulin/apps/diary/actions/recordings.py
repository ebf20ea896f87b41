"""Storing the audio recording of a quick note, and the job that converts it."""

from __future__ import annotations

from datetime import datetime

from django.utils.translation import gettext_lazy

from mulin.apps.diary.models import DiaryEntry, DiaryRecording
from mulin.core import jobs
from mulin.core.gate import SYSTEM
from mulin.core.jobs.work import JobRun
from mulin.core.records import audio
from mulin.core.records.audio import ValidatedRecording

CONVERT = "diary.convert_recording"


def store_diary_recording(entry: DiaryEntry, recording: ValidatedRecording, now: datetime) -> None:
    """Store a new diary entry's recording and queue its conversion."""
    stored_recording = DiaryRecording.objects.create(
        entry=entry, sound=recording.data, content_type=recording.content_type
    )
    jobs.enqueue_job(CONVERT, by=SYSTEM, now=now, facts={"recording": str(stored_recording.uuid)})


def _run_audio_conversion_job(work: JobRun) -> None:
    """Replace a recording with its AAC version; the original stays if ffmpeg is absent or fails.

    If a worker is killed, another runs the job again. `work.cursor` holds the progress that earlier runs have saved.
    """
    recordings = DiaryRecording.objects.filter(uuid=work.facts["recording"])
    recording = recordings.first()
    if recording is None or work.cursor.get("converted"):
        return

    with work.keep_lease_alive():
        converted_audio = audio.convert_to_aac(bytes(recording.sound))

    if converted_audio:
        # A step is a transaction that also saves its keyword arguments in `work.cursor`.
        with work.step(converted=True):
            recordings.update(sound=converted_audio.data, content_type=converted_audio.content_type)


def register_audio_conversion_job() -> None:
    jobs.register(CONVERT, _run_audio_conversion_job, title=gettext_lazy("转换录音"))
