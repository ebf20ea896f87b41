"""Marking what a report needs from a worker, and a worker's steps that end it.

Three marks stand beside a report's state, each with a task: an open danger, an unheard recording, and later words.
Only a person removes one. The register records the worker's steps, never the kind of danger.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta

from django.utils.translation import gettext as _

from mulin.apps.voice import attention_tasks
from mulin.apps.voice.actions.alarms import queue_danger_alarm
from mulin.apps.voice.actions.locking import lock_voice, require_active_voice
from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries.emergency_phones import DUTY
from mulin.apps.voice.queries.urgency import TIME_TO_TAKE
from mulin.apps.voice.rules.attachment_roles import RECORDING_ROLES
from mulin.core import gate
from mulin.core.danger.reading import detect_danger
from mulin.core.danger.words import Danger
from mulin.core.gate import Viewer
from mulin.core.records.models import Attachment
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal

MAX_AGE_FOR_ALARM = timedelta(days=3)  # an older report stands first too, but a typed-in backlog wakes nobody
NO_OPEN_DANGER = {
    "danger_since": None,
    "escalates_at": None,
    "escalated_at": None,
    "alarm_sent_at": None,
    "alarm_messages": None,
}


def _update_voice(voice: Voice, **columns: object) -> None:
    for name, value in columns.items():
        setattr(voice, name, value)
    voice.save(update_fields=[*columns])


def _open_danger(voice: Voice, kind: str, now: datetime, *, with_alarm: bool) -> None:
    # Whoever claimed an earlier danger of this report has not taken this one.
    attention_tasks.list_task_claims(voice, attention_tasks.DANGER, attention_tasks.UNTAKEN_DANGER).delete()
    escalates_at = now + TIME_TO_TAKE if with_alarm else None
    columns = NO_OPEN_DANGER | {"danger_since": now, "escalates_at": escalates_at}
    _update_voice(voice, danger=kind, **columns)
    if with_alarm:
        queue_danger_alarm(voice, DUTY, now)


def _raise_if_dangerous(voice: Voice, text: str, now: datetime, *, urgent: bool, with_alarm: bool = True) -> None:
    """Escalate ("raise") a report if the text shows a danger or its speaker calls it `urgent`.

    Nothing happens if that same danger is open already. `voice.danger` is the kind of danger, which stays after a
    worker has acted; `danger_since` is set only until then. `Danger.STATED` is urgency without a sign of what it is
    about.
    """
    new_kind = detect_danger(text) or (Danger.STATED if urgent else None)
    if new_kind is None:
        return

    # The speaker is shown safety advice for the kind of danger. A bare "help!" after a report of gas, for example,
    # therefore keeps the kind that is known, so that the specific advice is not replaced by general advice.
    keeps_known_kind = new_kind is Danger.STATED and voice.danger
    kind = Danger(voice.danger) if keeps_known_kind else new_kind
    is_already_open = voice.danger_since is not None and kind == voice.danger
    if not is_already_open:
        _open_danger(voice, kind, now, with_alarm=with_alarm)


def note_first_words(voice: Voice, text: str, *, recording: bool, urgent: bool, now: datetime) -> None:
    """Mark a new report as urgent or unheard, as its words require; `urgent` means that its speaker said so."""
    needs_alarm = urgent or now - voice.heard_at <= MAX_AGE_FOR_ALARM
    _raise_if_dangerous(voice, text, now, urgent=urgent, with_alarm=needs_alarm)

    if recording:
        _update_voice(voice, unheard_since=now)


def note_later_words(voice: Voice, text: str, *, recording: bool, now: datetime, urgent: bool = False) -> None:
    """Make a task of what a speaker added to a locked report, and raise the report if that shows a danger."""
    _raise_if_dangerous(voice, text, now, urgent=urgent)
    unheard_since = voice.unheard_since
    if recording and unheard_since is None:
        unheard_since = now
    _update_voice(voice, added_since=voice.added_since or now, unheard_since=unheard_since)


def note_danger_in_words(voice: Voice, text: str, now: datetime) -> None:
    """Raise a locked report if words that need no other answer show a danger."""
    _raise_if_dangerous(voice, text, now, urgent=False)


def repeat_alarm_at_new_place(voice: Voice, now: datetime) -> None:
    """Tell the duty worker of the community to which an urgent report was passed."""
    if voice.danger:
        _open_danger(voice, voice.danger, now, with_alarm=True)


def end_tasks_on_triage(voice: Voice) -> None:
    """End the tasks that accepting, answering or referring this one report settles; a recording stays unheard."""
    if voice.danger_since or voice.added_since:
        _update_voice(voice, added_since=None, **NO_OPEN_DANGER)


def end_danger_tasks(voices: Sequence[Voice]) -> None:
    """End the danger tasks of reports that a worker put into a matter with the deadline for dangers."""
    for voice in voices:
        if voice.danger_since:
            _update_voice(voice, **NO_OPEN_DANGER)


def require_nothing_to_attend(voice: Voice) -> None:
    """Refuse a step taken for many reports at once on one that somebody must look at by itself."""
    if voice.unheard_since:
        raise Refusal(_("该诉求有未收听的录音，请先打开收听。"))
    if voice.danger_since:
        raise Refusal(_("该诉求为紧急诉求，请打开后单独处理。"))
    if voice.added_since:
        raise Refusal(_("该诉求有反映人的补充，请打开后单独处理。"))


def require_nothing_added_since(voice: Voice, seen: int | None) -> None:
    """Refuse a step from a page that showed `seen` additions if the speaker has added more since."""
    if seen is not None and voice.count_later_words() > seen:
        raise Refusal(_("反映人刚补充了内容，请查看后再办理。"))


def _lock_voice_for_worker(number: str, by: Viewer) -> Voice:
    voice = lock_voice(number)
    gate.require_permission(by, "matter.open", voice)
    require_active_voice(voice)
    return voice


def _detect_latest_danger(voice: Voice) -> Danger:
    """Return the danger in the newest of a report's texts that shows one; `STATED` if none does."""
    texts = [voice.words.text, *voice.corrections.order_by("pk").values_list("words__text", flat=True)]
    for text in reversed(texts):
        if kind := detect_danger(text):
            return kind
    return Danger.STATED


def raise_voice_urgency(*, number: str, by: Viewer, now: datetime) -> Voice:
    """Mark a report as urgent, also one that was lowered by mistake; an urgent one stays as it is."""
    with write_to_register(by=by, now=now) as writer:
        voice = _lock_voice_for_worker(number, by)
        if not voice.danger:
            _open_danger(voice, _detect_latest_danger(voice), now, with_alarm=True)
            writer.add_entry(voice.thread, "urgency_raised", {})
    return voice


def lower_voice_urgency(*, number: str, by: Viewer, now: datetime, seen: int | None = None) -> Voice:
    """Mark a report as not urgent; only new words or a worker raise it again."""
    with write_to_register(by=by, now=now) as writer:
        voice = _lock_voice_for_worker(number, by)
        require_nothing_added_since(voice, seen)
        if voice.danger:
            _update_voice(voice, danger="", **NO_OPEN_DANGER)
            writer.add_entry(voice.thread, "urgency_lowered", {})
    return voice


def record_danger_attended(*, number: str, by: Viewer, now: datetime, seen: int | None = None) -> Voice:
    """Record that a worker has acted on a report's danger; the report stays urgent, and its task ends."""
    with write_to_register(by=by, now=now) as writer:
        voice = _lock_voice_for_worker(number, by)
        require_nothing_added_since(voice, seen)
        if voice.danger_since:
            _update_voice(voice, added_since=None, **NO_OPEN_DANGER)
            writer.add_entry(voice.thread, "danger_attended", {})
    return voice


def record_later_words_handled(*, number: str, by: Viewer, now: datetime, seen: int | None = None) -> Voice:
    """Record that a worker has dealt with what a speaker added."""
    with write_to_register(by=by, now=now) as writer:
        voice = _lock_voice_for_worker(number, by)
        require_nothing_added_since(voice, seen)
        if voice.added_since:
            _update_voice(voice, added_since=None)
            writer.add_entry(voice.thread, "addition_handled", {})
    return voice


def record_recording_played(*, number: str, recording: Attachment, by: Viewer, now: datetime) -> None:
    """Count the oldest unheard recording of a report as heard when a worker plays it; a later one stays unheard."""
    with write_to_register(by=by, now=now) as writer:
        voice = _lock_voice_for_worker(number, by)
        if voice.unheard_since is None:
            return

        unheard = voice.thread.attachments.filter(role__in=RECORDING_ROLES, at__gte=voice.unheard_since)
        if unheard.order_by("pk").first() == recording:
            following = unheard.filter(at__gt=recording.at).order_by("pk").first()
            _update_voice(voice, unheard_since=following.at if following else None)
            writer.add_entry(voice.thread, "recording_heard", {})


def record_recordings_heard(*, number: str, by: Viewer, now: datetime, seen: int | None = None) -> Voice:
    """Record that a worker has heard a report's recordings, or has learnt from the speaker what they say."""
    with write_to_register(by=by, now=now) as writer:
        voice = _lock_voice_for_worker(number, by)
        require_nothing_added_since(voice, seen)
        if voice.unheard_since:
            _update_voice(voice, unheard_since=None)
            writer.add_entry(voice.thread, "recording_heard", {})
    return voice
