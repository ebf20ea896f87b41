"""Speakers' audio recordings: stored beside the text, hashed in the register, converted by a job.

A recording identifies its speaker, so no unit hears it and no consent makes it public.
"""

from __future__ import annotations

import hashlib
import json
import uuid
from collections.abc import Iterator
from datetime import datetime

from django.utils.translation import gettext_lazy

from mulin.apps.voice.actions.locking import lock_voice
from mulin.apps.voice.actions.transcripts import request_transcription
from mulin.apps.voice.rules.attachment_roles import RECORDING_ROLES
from mulin.core import jobs, storage
from mulin.core.gate import SYSTEM
from mulin.core.jobs.work import JobRun
from mulin.core.records import attachments, audio, file_removal
from mulin.core.records.audio import ValidatedRecording
from mulin.core.records.checks import Finding
from mulin.core.records.models import Attachment, Entry, Thread
from mulin.core.records.writing import write_to_register

CONVERSION_JOB = "voice.convert_recording"


def validate_optional_audio_recording(recording: bytes | ValidatedRecording | None) -> ValidatedRecording | None:
    """Validate a report's audio recording, if there is one, before any row is locked."""
    return None if recording is None else audio.validate_audio_upload(recording)


def build_recording_payload(recording: ValidatedRecording | None) -> dict[str, str]:
    """Return the entry payload that holds a recording's hash; empty without a recording."""
    return {"recording": recording.sha256} if recording else {}


def _store_recording_file(name: uuid.UUID, recording: ValidatedRecording, suffix: str) -> dict[str, object]:
    path = attachments.write_attachment_file(name, recording.data, suffix)
    return {
        "path": path,
        "content_type": recording.content_type,
        "size": len(recording.data),
        "sha256": recording.sha256,
    }


def store_audio_recording(thread: Thread, recording: ValidatedRecording | None, *, role: str, now: datetime) -> None:
    """Attach a recording to a voice's thread. Call this after the last refusal: a rollback leaves the file."""
    if recording is None:
        return

    name = uuid.uuid4()
    file_fields = _store_recording_file(name, recording, audio.SUFFIXES[recording.content_type])
    attachment = Attachment.objects.create(
        uuid=name, thread=thread, role=role, audience=Attachment.WORDS, at=now, **file_fields
    )
    request_transcription(attachment, now)  # first, so that the server hears the original
    jobs.enqueue_job(CONVERSION_JOB, by=SYSTEM, now=now, facts={"recording": str(name)})


def _convert_recording_to_aac(work: JobRun) -> None:
    """Convert a stored recording to AAC, keeping the row's uuid, since a restore treats a missing uuid as erased."""
    attachment = Attachment.objects.select_related("thread").filter(uuid=work.facts["recording"]).first()
    if attachment is None or work.cursor.get("converted"):
        return

    with work.keep_lease_alive():
        original = storage.read_file(attachment.path)
        converted = None if original is None else audio.convert_to_aac(original)
    if converted is None:
        return

    with work.step(converted=True), write_to_register(by=SYSTEM, now=work.now()) as writer:
        lock_voice(attachment.thread.number)  # an erasure holds this lock too
        still_stored = Attachment.objects.filter(pk=attachment.pk)
        if still_stored.exists():
            file_fields = _store_recording_file(attachment.uuid, converted, ".aac.m4a")
            still_stored.update(**file_fields)
            writer.add_entry(
                attachment.thread,
                "recording_converted",
                {"was": attachment.sha256, **build_recording_payload(converted)},
            )
            file_removal.delete_files_on_commit(attachment.path, now=work.now())


def verify_recording_hashes() -> Iterator[Finding]:
    """Yield a finding for each recording whose hash differs from its row's or is in no register entry."""
    rows = list(Attachment.objects.filter(role__in=RECORDING_ROLES).values_list("thread__number", "path", "sha256"))
    if not rows:
        return

    payloads = Entry.objects.filter(payload__contains='"recording":"').values_list("payload", flat=True)
    registered_hashes = {json.loads(payload).get("recording") for payload in payloads.iterator()}

    for number, path, digest in rows:
        data = storage.read_file(path)
        if data is None:  # converted or erased meanwhile; a restore names files that are missing
            continue
        if hashlib.sha256(data).hexdigest() != digest or digest not in registered_hashes:
            yield Finding(number, "录音与台账不一致")


def register_audio_conversion_job() -> None:
    jobs.register(CONVERSION_JOB, _convert_recording_to_aac, title=gettext_lazy("转换录音"))
