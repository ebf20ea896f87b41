"""Pages of a recorded report whose transcript is still a draft."""

from __future__ import annotations

from django.utils import timezone

from mulin.apps.voice.actions import attention, intake
from mulin.apps.voice.models import Transcript
from mulin.core.gate import ANONYMOUS
from mulin.core.places.models import Place
from tests.pages.samples import page, world
from tests.pages.samples_voice import as_worker
from tests.sounds import build_wav


@world
def create_recorded_report() -> None:
    now = timezone.now()
    community = Place.objects.get(path="BG/GH/")
    voice = intake.record_voice(
        by=ANONYMOUS, now=now, words="", recording=build_wav(), channel="web", place=community, words_for_unit=True
    ).voice
    recording = voice.thread.attachments.get()
    Transcript.objects.create(voice=voice, recording=recording, asked_at=now, draft="车棚的门关不上了，麻烦来看看")
    attention.note_recording_heard(voice, recording)  # or it would stand first on every worker's pages


def name_recorded_report() -> dict[str, str]:
    return {"number": Transcript.objects.earliest("pk").voice.thread.number}


for query in ("?do=open&recorded", "?do=transcript"):
    page("voice:voice_desk", name_recorded_report, query=query, sign_in=as_worker, desk=True)
