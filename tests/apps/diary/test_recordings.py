"""A recording in a quick note: for the diary alone, or for a voice too."""

from __future__ import annotations

from typing import Any
from uuid import uuid4

import pytest
from django.utils import timezone

from mulin.apps.diary.models import DiaryEntry, DiaryRecording
from mulin.apps.diary.personal_data import redact_person_from_entry
from mulin.apps.voice.actions import intake
from mulin.apps.voice.models import Voice
from tests.apps.diary.test_quick_notes import NOTE, SEND, build_note_form
from tests.apps.voice.test_recordings import list_sources, run_jobs
from tests.browsers import signed_in
from tests.sounds import build_recording_upload, build_wav
from tests.world import World


def build_recording_form(world: World, audio: bytes, **overrides: str) -> dict[str, Any]:
    return build_note_form(world, text="", **overrides) | {"photos": [], "recording": build_recording_upload(audio)}


# A job converts a recording to MP4 if ffmpeg is installed. Tests run with an empty PATH unless they are marked `full`,
# so only the second case finds ffmpeg.
@pytest.mark.parametrize("kept_as", ["audio/wav", pytest.param("audio/mp4", marks=pytest.mark.full)])
def test_only_the_author_hears_a_note(world: World, kept_as: str) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    entry_page = worker.post(NOTE, build_recording_form(world, build_wav()), follow=True)
    (url,) = list_sources(entry_page.text)
    run_jobs()
    response = worker.get(url, headers={"Range": "bytes=0-1"})

    assert (response.status_code, response["Content-Type"]) == (206, kept_as)
    assert signed_in("gh-colleague", "secretary", world.gh).get(url).status_code == 404

    # Redacting any person from an entry deletes its whole recording, whether or not she is mentioned in it.
    redact_person_from_entry(DiaryEntry.objects.get(), world.wang)
    assert worker.get(url).status_code == 404


def test_a_report_takes_the_recording_and_erasing_it_erases_both(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    note_uuid = str(uuid4())

    for _time in range(2):
        form = build_recording_form(world, build_wav(), keep_as="report", uuid=note_uuid)
        response = worker.post(SEND, form)
        assert response.status_code == 200

    voice = Voice.objects.get()
    assert voice.only_aloud is True
    assert voice.thread.attachments.count() == 1
    assert DiaryRecording.objects.count() == 1

    intake.withdraw_voice(number=voice.thread.number, by=world.worker, now=timezone.now(), forget=True)
    assert not DiaryRecording.objects.exists()


@pytest.mark.parametrize(("ticked", "attachment_count"), [({"with_recording": "on"}, 1), ({}, 0)])
def test_drawing_a_voice_later_asks_about_the_recording(
    world: World, ticked: dict[str, str], attachment_count: int
) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    entry_url = worker.post(NOTE, build_recording_form(world, build_wav()))["Location"]
    worker.post(f"{entry_url}draw/", {"words": "车棚的灯不亮", "kind": "complaint", "key": "d", **ticked})

    assert Voice.objects.get().thread.attachments.count() == attachment_count


def test_a_silent_note_is_sent_back(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    silence = build_wav(loud=0)

    response = worker.post(SEND, build_recording_form(world, silence))

    assert response.status_code == 422
    assert "录音没有声音" in response.json()["error"]
