"""Marking what a report needs from a worker, and a worker's steps that end it.

Four marks stand beside a report's state, each with a task: an open danger, a possible one that is in question, an
unheard recording, and later words. Only a person removes one. The register records the steps, never the kind of danger.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import datetime, timedelta

from django.utils.translation import gettext as _

from mulin.apps.voice import attention_tasks
from mulin.apps.voice.actions.alarms import queue_call_request, queue_danger_alarm
from mulin.apps.voice.actions.consequences import voice_transaction
from mulin.apps.voice.actions.locking import lock_voice, require_active_voice
from mulin.apps.voice.models import Channel, Voice
from mulin.apps.voice.queries.dispatch_content import list_held_photos
from mulin.apps.voice.queries.emergency_phones import DUTY
from mulin.apps.voice.queries.urgency import TIME_TO_TAKE
from mulin.apps.voice.rules.attachment_roles import RECORDING_ROLES
from mulin.apps.voice.rules.deadlines import FIRST_RESPONSE_TIME
from mulin.apps.voice.rules.text_cleaning import is_photo_placeholder, is_recording_placeholder
from mulin.core import gate
from mulin.core.danger.reading import DangerSign, detect_danger, read_danger
from mulin.core.danger.words import Danger
from mulin.core.gate import Viewer
from mulin.core.records.models import Attachment, Thread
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
NO_QUESTION = {"danger_question": "", "danger_asked_at": None, "possible_danger": ""}
_CHANNELS_WITHOUT_QUESTION = (Channel.IMPORT, Channel.OPEN311, Channel.SURVEY)
Question = Voice.DangerQuestion


def _update_voice(voice: Voice, **columns: object) -> None:
    for name, value in columns.items():
        setattr(voice, name, value)
    voice.save(update_fields=[*columns])


def open_danger(voice: Voice, kind: str, now: datetime, *, with_alarm: bool) -> None:
    """Make a locked report urgent, which ends any question about it."""
    # Whoever claimed an earlier danger of this report has not taken this one.
    attention_tasks.list_task_claims(voice, attention_tasks.DANGER, attention_tasks.UNTAKEN_DANGER).delete()
    escalates_at = now + TIME_TO_TAKE if with_alarm else None
    columns = NO_OPEN_DANGER | NO_QUESTION | {"danger_since": now, "escalates_at": escalates_at}
    _update_voice(voice, danger=kind, **columns)

    if voice.due_at and voice.due_at > now + FIRST_RESPONSE_TIME:  # a danger does not wait for a holiday to end
        _update_voice(voice, due_at=now + FIRST_RESPONSE_TIME)
        Thread.objects.filter(pk=voice.thread_id).update(due=voice.due_at)
    if with_alarm:
        queue_danger_alarm(voice, DUTY, now)


def _raise_danger(voice: Voice, new_kind: Danger, now: datetime, *, with_alarm: bool = True) -> None:
    """Make a report urgent, unless that same danger is open already.

    `voice.danger` is the kind of danger, which stays after a worker has acted; `danger_since` is set only until then.
    `Danger.STATED` is urgency without a sign of what it is about.
    """
    # The speaker is shown safety advice for the kind of danger. A bare "help!" after a report of gas, for example,
    # therefore keeps the kind that is known, so that the specific advice is not replaced by general advice.
    known_kind = voice.danger or voice.possible_danger
    kind = Danger(known_kind) if new_kind is Danger.STATED and known_kind else new_kind
    is_already_open = voice.danger_since is not None and kind == voice.danger
    if not is_already_open:
        open_danger(voice, kind, now, with_alarm=with_alarm)


def ask_about_danger(voice: Voice, kind: Danger, now: datetime) -> None:
    """Ask whether somebody is in danger now, unless an alarm is open; more words do not give more time to answer."""
    if voice.danger_since:
        return
    if not voice.is_danger_in_question or voice.is_only_photo_in_question:
        _update_voice(voice, danger_question=Question.ASKED, danger_asked_at=now, possible_danger=kind)
    elif kind is not Danger.STATED:
        _update_voice(voice, possible_danger=kind)


def _request_call_at_once(voice: Voice, kind: Danger, now: datetime, *, with_message: bool = True) -> None:
    """Have a worker check a possible danger whose writer has no page on which to be asked."""
    was_call_requested = voice.danger_question == Question.UNANSWERED and not voice.is_only_photo_in_question
    if voice.danger_since or was_call_requested:
        return
    _update_voice(voice, danger_question=Question.UNANSWERED, danger_asked_at=now, possible_danger=kind)
    if with_message:
        queue_call_request(voice, now)


def _check_first_possible_danger(voice: Voice, kind: Danger, now: datetime) -> None:
    if voice.channel in _CHANNELS_WITHOUT_QUESTION or voice.speaker_group_id:
        # Whoever imports a file is at the desk, and a long one must not flood the duty telephone.
        _request_call_at_once(voice, kind, now, with_message=voice.channel != Channel.IMPORT)
    else:
        ask_about_danger(voice, kind, now)


def note_first_words(voice: Voice, text: str, *, recording: bool, urgent: bool, now: datetime) -> None:
    """Mark a new report as urgent, in question or unheard; `urgent` means that its speaker said so."""
    sign = read_danger(text)
    is_recent = now - voice.heard_at <= MAX_AGE_FOR_ALARM
    if urgent or (sign and sign.is_sure):
        _raise_danger(voice, sign.kind if sign else Danger.STATED, now, with_alarm=urgent or is_recent)
    elif sign and is_recent:
        _check_first_possible_danger(voice, sign.kind, now)
    elif voice.only_aloud and not voice.by_another_hand:
        ask_about_danger(voice, Danger.STATED, now)
    elif is_photo_placeholder(voice.unmasked_words) and not voice.by_another_hand:
        _update_voice(voice, danger_question=Question.ASKED, danger_asked_at=now)

    if recording:
        _update_voice(voice, unheard_since=now)


def note_later_words(
    voice: Voice, text: str, *, recording: bool, now: datetime, urgent: bool = False, was_asked: bool = False
) -> None:
    """Make a task of what a speaker added to a locked report, and raise the alarm or ask if it shows a danger.

    `was_asked` means that the question about danger was put when the recording was announced.
    """
    sign = read_danger(text)
    if urgent or (sign and sign.is_sure):
        _raise_danger(voice, sign.kind if sign else Danger.STATED, now)
    elif sign:
        ask_about_danger(voice, sign.kind, now)
    elif is_recording_placeholder(text) and not was_asked:
        ask_about_danger(voice, Danger.STATED, now)

    unheard_since = voice.unheard_since
    if recording and unheard_since is None:
        unheard_since = now
    _update_voice(voice, added_since=voice.added_since or now, unheard_since=unheard_since)


def note_unread_words(voice: Voice, now: datetime) -> None:
    """Make a task of the words with which a neighbour joined a matter herself; only a worker sends them to its unit."""
    if voice.words_for_unit and voice.added_since is None:
        _update_voice(voice, added_since=now)


def _raise_or_request_call(voice: Voice, sign: DangerSign, now: datetime) -> None:
    if sign.is_sure:
        _raise_danger(voice, sign.kind, now)
    else:
        _request_call_at_once(voice, sign.kind, now)


def note_danger_in_words(voice: Voice, text: str, now: datetime) -> None:
    """Raise a locked report, or have a worker check it, if words that need no other answer show a danger."""
    if sign := read_danger(text):
        _raise_or_request_call(voice, sign, now)


def note_transcribed_words(voice: Voice, recording: Attachment, text: str, now: datetime) -> None:
    """Read a machine's draft of a recording for danger; it may raise a locked report, and never lowers one."""
    sign = read_danger(text)
    is_unheard = voice.unheard_since is not None and recording.at >= voice.unheard_since
    is_dealt_with = bool(voice.danger) and not is_unheard
    if sign is None or is_dealt_with:
        return

    is_recent = now - recording.at <= MAX_AGE_FOR_ALARM
    if sign.is_sure:
        _raise_danger(voice, sign.kind, now, with_alarm=is_recent)
    elif voice.is_danger_in_question:
        ask_about_danger(voice, sign.kind, now)
    elif is_unheard and is_recent and not voice.danger_question:  # her own "no" counts for more than a doubtful word
        _request_call_at_once(voice, sign.kind, now)


def note_corrected_transcript(voice: Voice, former_text: str, text: str, now: datetime) -> None:
    """Raise a locked report if a worker's correction shows a sure danger that the machine had not heard."""
    kind = detect_danger(text)
    if kind and kind != detect_danger(former_text) and kind != voice.danger:
        _raise_danger(voice, kind, now)


def note_unit_warning(voice: Voice, text: str, sign: DangerSign, now: datetime) -> None:
    """Raise a locked report, or have a worker check it, for a unit's words; its task and its page quote them."""
    _update_voice(voice, unit_warning=text.strip(), unit_warned_at=now)
    _raise_or_request_call(voice, sign, now)


def note_unit_cannot_go(voice: Voice, kind: str, text: str, now: datetime) -> None:
    """Raise the alarm for a locked report anew, because the unit that was sent to its danger cannot go."""
    _update_voice(voice, unit_warning=text, unit_warned_at=now)
    if voice.danger_since != now:  # otherwise the unit's words have just raised it
        open_danger(voice, kind, now, with_alarm=True)


def repeat_alarm_at_new_place(voice: Voice, now: datetime) -> None:
    """Tell the duty worker of the community to which an urgent or unchecked report was passed."""
    if voice.danger:
        open_danger(voice, voice.danger, now, with_alarm=True)
    elif voice.danger_question == Question.UNANSWERED and not voice.is_only_photo_in_question:
        queue_call_request(voice, now)


def _end_question_on_triage(voice: Voice) -> None:
    """End the question about a report that a worker has read; a resident who is being asked may still answer."""
    is_resident_being_asked = voice.danger_question == Question.ASKED and not voice.by_another_hand
    is_about_unheard_recording = voice.unheard_since is not None
    if voice.is_danger_in_question and not is_resident_being_asked and not is_about_unheard_recording:
        _update_voice(voice, **NO_QUESTION)


def note_spoken_report_known(voice: Voice) -> None:
    """Count a report that is only a recording as heard, as whoever decides on it must know what it says.

    A recording beside typed words stays unheard, and so does a later one: she may have decided without them.
    """
    if voice.unheard_since and voice.only_aloud:
        first_recording = voice.thread.attachments.filter(role__in=RECORDING_ROLES).order_by("pk").first()
        if first_recording:  # WeChat may not have handed it over yet
            note_recording_heard(voice, first_recording)


def end_tasks_on_triage(voice: Voice) -> None:
    """End the tasks that accepting, answering or referring this one report settles."""
    note_spoken_report_known(voice)
    if voice.danger_since or voice.added_since:
        _update_voice(voice, added_since=None, **NO_OPEN_DANGER)
    _end_question_on_triage(voice)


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
    if voice.is_danger_in_question:
        raise Refusal(_("该诉求可能涉及危险，请打开后单独处理。"))
    if voice.added_since:
        raise Refusal(_("该诉求有反映人的补充，请打开后单独处理。"))


def require_nothing_added_since(voice: Voice, seen: int | None) -> None:
    """Refuse a step from a page that showed `seen` additions if the speaker has added more since."""
    if seen is not None and voice.count_later_words() > seen:
        raise Refusal(_("反映人刚补充了内容，请查看后再办理。"))


def lock_voice_for_worker(number: str, by: Viewer) -> Voice:
    """Lock a report that still stands, for a worker who may accept it."""
    voice = lock_voice(number)
    gate.require_permission(by, "matter.open", voice)
    require_active_voice(voice)
    return voice


def _detect_latest_danger(voice: Voice) -> Danger:
    """Return the danger in the newest of a report's texts that shows one; `STATED` if none does."""
    texts = [voice.unmasked_words, *voice.corrections.order_by("pk").values_list("words__text", flat=True)]
    for text in reversed(texts):
        if sign := read_danger(text):
            return sign.kind
    return Danger.STATED


def raise_voice_urgency(*, number: str, by: Viewer, now: datetime) -> Voice:
    """Mark a report as urgent, also one that was lowered by mistake; an urgent one stays as it is."""
    with voice_transaction(number, by=by, now=now) as writer:
        voice = lock_voice_for_worker(number, by)
        if not voice.danger:
            open_danger(voice, _detect_latest_danger(voice), now, with_alarm=True)
            writer.add_entry(voice.thread, "urgency_raised", {})
    return voice


def lower_voice_urgency(*, number: str, by: Viewer, now: datetime, seen: int | None = None) -> Voice:
    """Mark a report as not urgent; only new words or a worker raise it again."""
    with voice_transaction(number, by=by, now=now) as writer:
        voice = lock_voice_for_worker(number, by)
        require_nothing_added_since(voice, seen)
        if voice.danger:
            _update_voice(voice, danger="", **NO_OPEN_DANGER)
            writer.add_entry(voice.thread, "urgency_lowered", {})
    return voice


def record_danger_attended(*, number: str, by: Viewer, now: datetime, seen: int | None = None) -> Voice:
    """Record that a worker has acted on a report's danger; the report stays urgent, and its task ends."""
    with write_to_register(by=by, now=now) as writer:
        voice = lock_voice_for_worker(number, by)
        require_nothing_added_since(voice, seen)
        if voice.danger_since:
            _update_voice(voice, added_since=None, **NO_OPEN_DANGER)
            writer.add_entry(voice.thread, "danger_attended", {})
    return voice


def record_later_words_handled(*, number: str, by: Viewer, now: datetime, seen: int | None = None) -> Voice:
    """Record that a worker has dealt with what a speaker added."""
    with write_to_register(by=by, now=now) as writer:
        voice = lock_voice_for_worker(number, by)
        require_nothing_added_since(voice, seen)
        if voice.added_since:
            _update_voice(voice, added_since=None)
            writer.add_entry(voice.thread, "addition_handled", {})
    return voice


def send_held_photos(*, number: str, uuids: Collection[str], by: Viewer, now: datetime) -> Voice:
    """Let the units see the held photos of a report that a worker has looked at; `uuids` are those on her page."""
    with voice_transaction(number, by=by, now=now) as writer:
        voice = lock_voice_for_worker(number, by)
        photos = [photo for photo in list_held_photos(voice) if str(photo.uuid) in uuids]
        if photos:
            Attachment.objects.filter(pk__in=[photo.pk for photo in photos]).update(audience=Attachment.STAFF)
            writer.add_entry(voice.thread, "photos_passed_on", {"count": len(photos)})
    return voice


def _mark_recordings_heard(voice: Voice) -> None:
    _update_voice(voice, unheard_since=None)
    # If only the recording was in question, whoever has heard it knows the answer.
    if voice.is_danger_in_question and voice.possible_danger == Danger.STATED:
        _update_voice(voice, **NO_QUESTION)


def note_recording_heard(voice: Voice, recording: Attachment) -> bool:
    """Count a recording of a locked report as heard if it is the oldest unheard one, and return whether it was."""
    if voice.unheard_since is None:
        return False

    unheard = voice.thread.attachments.filter(role__in=RECORDING_ROLES, at__gte=voice.unheard_since)
    if unheard.order_by("pk").first() != recording:
        return False

    following = unheard.filter(at__gt=recording.at).order_by("pk").first()
    if following:
        _update_voice(voice, unheard_since=following.at)
    else:
        _mark_recordings_heard(voice)
    return True


def record_recording_played(*, number: str, recording: Attachment, by: Viewer, now: datetime) -> None:
    """Count the oldest unheard recording of a report as heard when a worker plays it; a later one stays unheard."""
    with write_to_register(by=by, now=now) as writer:
        voice = lock_voice_for_worker(number, by)
        if note_recording_heard(voice, recording):
            writer.add_entry(voice.thread, "recording_heard", {})


def record_recordings_heard(*, number: str, by: Viewer, now: datetime, seen: int | None = None) -> Voice:
    """Record that a worker has heard a report's recordings, or has learnt from the speaker what they say."""
    with write_to_register(by=by, now=now) as writer:
        voice = lock_voice_for_worker(number, by)
        require_nothing_added_since(voice, seen)
        if voice.unheard_since:
            _mark_recordings_heard(voice)
            writer.add_entry(voice.thread, "recording_heard", {})
    return voice
