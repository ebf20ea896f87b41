"""What follows the question whether somebody is in danger now (现在有人身危险吗): an answer, or silence.

`attention` asks it, once words that may report a danger have been saved.
"""

from __future__ import annotations

from datetime import datetime

from django.db import transaction
from django.db.models import Q

from mulin.apps.voice.actions import attention
from mulin.apps.voice.actions.alarms import queue_call_request
from mulin.apps.voice.actions.consequences import voice_transaction
from mulin.apps.voice.actions.locking import (
    get_represented_speaker,
    lock_voice,
    require_active_voice,
    require_speaker_or_worker,
)
from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries.urgency import TIME_TO_ANSWER
from mulin.core import gate
from mulin.core.clock import JUMP_THRESHOLD
from mulin.core.danger.words import Danger
from mulin.core.gate import Viewer
from mulin.core.records.writing import write_to_register

Question = Voice.DangerQuestion


def confirm_danger(*, number: str, by: Viewer, now: datetime) -> Voice:
    """Raise the alarm because somebody is in danger; this holds also after "no" and after the report was accepted."""
    with voice_transaction(number, by=by, now=now) as writer:
        voice = lock_voice(number)
        require_speaker_or_worker(by, voice)
        require_active_voice(voice)

        is_repeated = bool(voice.danger) and not voice.danger_question
        if not is_repeated:
            attention.open_danger(voice, voice.possible_danger or Danger.STATED, now, with_alarm=True)
            writer.add_entry(voice.thread, "urgency_raised", {}, on_behalf_of=get_represented_speaker(by, voice))
    return voice


def deny_danger(*, number: str, by: Viewer, now: datetime, seen: int | None = None) -> Voice:
    """Record that nobody is in danger, if that question is open; an alarm that was raised stays."""
    with write_to_register(by=by, now=now) as writer:
        voice = lock_voice(number)
        require_speaker_or_worker(by, voice)
        require_active_voice(voice)
        attention.require_nothing_added_since(voice, seen)

        if voice.is_danger_in_question:
            is_speaker = gate.has_permission(by, "own", voice)
            voice.danger_question = Question.DENIED if is_speaker else Question.CLEARED
            voice.save(update_fields=["danger_question"])
            writer.add_entry(voice.thread, "danger_denied", {})
    return voice


def request_calls_after_silence(*, now: datetime) -> int:
    """Tell the duty worker to check each report whose question got no answer in time; return how many.

    Silence about a photo without words makes only the task, and none if a worker has dealt with the report.
    Safe to repeat.
    """
    is_time_up = Q(danger_asked_at__lte=now - TIME_TO_ANSWER)
    was_clock_set_back = Q(danger_asked_at__gt=now + JUMP_THRESHOLD)
    overdue = Voice.objects.filter(is_time_up | was_clock_set_back, danger_question=Question.ASKED)
    count = 0
    for voice in overdue.exclude(state__in=Voice.GONE).order_by("pk"):
        unchanged_voice = overdue.filter(pk=voice.pk)
        with transaction.atomic():
            if voice.is_only_photo_in_question:
                was_seen = voice.state != Voice.State.WAITING
                unchanged_voice.update(danger_question="" if was_seen else Question.UNANSWERED)
            elif unchanged_voice.update(danger_question=Question.UNANSWERED):
                queue_call_request(voice, now)
                count += 1
    return count
