"""Transcribing residents' recordings: a job asks the operator's server for a draft, and a worker confirms it."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from uuid import UUID

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.voice.actions import alarms, attention
from mulin.apps.voice.actions.consequences import voice_transaction
from mulin.apps.voice.actions.locking import lock_voice
from mulin.apps.voice.models import Transcript, Voice
from mulin.apps.voice.queries.transcripts import list_voice_transcripts
from mulin.apps.voice.rules.text_cleaning import clean_limited_text
from mulin.core import jobs, storage
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.jobs.running import compute_retry_delay, list_claimable_jobs
from mulin.core.jobs.work import JobRun
from mulin.core.notifications.gateways import speech
from mulin.core.notifications.gateways.speech import Transcription
from mulin.core.records.audio import ValidatedRecording
from mulin.core.records.models import Attachment
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import require

JOB = "voice.transcribe_recording"
MAX_ATTEMPTS = 4  # over six minutes; by then somebody should have listened


def _enqueue_transcription(transcript: Transcript, now: datetime, *, failures: int = 0) -> None:
    due_at = now + compute_retry_delay(failures) if failures else now
    jobs.enqueue_job(JOB, by=SYSTEM, now=now, at=due_at, facts={"transcript": transcript.pk, "failures": failures})


def request_transcription(recording: Attachment, now: datetime) -> None:
    """Have a report's new recording transcribed, if that channel is on."""
    if speech.is_transcription_on():
        voice = Voice.objects.get(thread=recording.thread_id)
        _enqueue_transcription(Transcript.objects.create(recording=recording, voice=voice, asked_at=now), now)


def _find_unanswered_transcript(work: JobRun) -> Transcript | None:
    transcripts = Transcript.objects.filter(pk=work.facts["transcript"], draft="", confirmed_at=None)
    return transcripts.exclude(voice__state__in=Voice.GONE).select_related("recording", "voice__thread").first()


def _store_transcription(work: JobRun, voice: Voice, transcription: Transcription) -> None:
    """Store the server's answer for a locked report, or the failure, which is tried again if it may pass."""
    transcript = _find_unanswered_transcript(work)
    if transcript is None:  # withdrawn or erased while the server was at work
        return

    transcript.draft = transcription.text
    transcript.failure = transcription.failure or ""
    transcript.save(update_fields=["draft", "failure"])

    failures = work.facts["failures"] + 1
    if transcription.failure is None:
        attention.note_transcribed_words(voice, transcript.recording, transcript.draft, work.now())
    elif not transcription.failure.is_permanent and failures < MAX_ATTEMPTS:
        _enqueue_transcription(transcript, work.now(), failures=failures)


def _transcribe_recording(work: JobRun) -> None:
    transcript = _find_unanswered_transcript(work)
    if transcript is None or work.cursor.get("ended"):
        return

    # Jobs run one at a time, and a slow server must not keep an alarm waiting behind a row of recordings.
    if list_claimable_jobs(work.now()).filter(kind=alarms.JOB).exists():
        with work.step(ended=True):
            _enqueue_transcription(transcript, work.now(), failures=work.facts["failures"])
        return

    with work.keep_lease_alive():
        data = storage.read_file(transcript.recording.path)
        if data is None:  # just converted; the next attempt reads the new file
            raise FileNotFoundError
        recording = ValidatedRecording(data, transcript.recording.content_type)
        transcription = speech.transcribe_recording(recording, now=work.now())

    number = transcript.voice.thread.number
    with work.step(ended=True), voice_transaction(number, by=SYSTEM, now=work.now()):
        _store_transcription(work, lock_voice(number), transcription)


def retry_transcriptions(*, number: str, by: Viewer, now: datetime) -> None:
    """Ask the server again for the texts of a report's recordings that it has not given."""
    with write_to_register(by=by, now=now):
        voice = attention.lock_voice_for_worker(number, by)
        require(speech.is_transcription_on(), _("语音转写未开通，请直接收听录音。"))

        for transcript in list_voice_transcripts(voice):
            if transcript.can_be_asked_again(now):
                transcript.asked_at = now
                transcript.failure = ""
                transcript.save(update_fields=["asked_at", "failure"])
                _enqueue_transcription(transcript, now)


def _confirm_transcript(voice: Voice, transcript: Transcript, text: str, by: Viewer, now: datetime) -> None:
    former_text = transcript.confirmed_text or transcript.draft
    transcript.draft = ""
    transcript.confirmed_text = text
    transcript.confirmed_at = now
    transcript.confirmed_by = by.ref
    transcript.save(update_fields=["draft", "confirmed_text", "confirmed_at", "confirmed_by"])

    attention.note_corrected_transcript(voice, former_text, text, now)
    if text:
        attention.note_recording_heard(voice, transcript.recording)


def confirm_transcripts(*, number: str, texts: Mapping[UUID, str], by: Viewer, now: datetime) -> None:
    """Record what a worker found a report's recordings to say, by their uuids; an empty text discards a draft."""
    clean_texts = {uuid: clean_limited_text(text) for uuid, text in texts.items()}
    with voice_transaction(number, by=by, now=now) as writer:
        voice = attention.lock_voice_for_worker(number, by)

        for transcript in list_voice_transcripts(voice):
            text = clean_texts.get(transcript.recording.uuid)
            is_repeated = transcript.confirmed_at is not None and text == transcript.confirmed_text
            if text is not None and not is_repeated:
                _confirm_transcript(voice, transcript, text, by, now)
                writer.add_entry(voice.thread, "transcript_checked", {})


def register_transcription_job() -> None:
    jobs.register(JOB, _transcribe_recording, title=gettext_lazy("转写录音"))
