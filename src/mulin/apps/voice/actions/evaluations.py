"""Recording what a speaker says of a matter's result: an evaluation, or later that the problem is back.

A voice is a resident's report, and its speaker is that resident. A matter joins the voices about one problem, and a
unit (an organisation) is responsible for solving it. A follower is a voice whose speaker gets news of the matter but
may not evaluate it yet.
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import AbstractContextManager
from datetime import date, datetime, timedelta

from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.voice import search
from mulin.apps.voice.actions import attention, evaluation_checks, notifying, recordings, speaker_marks, verdicts
from mulin.apps.voice.actions.locking import get_represented_speaker, lock_voice, require_active_voice
from mulin.apps.voice.actions.photos import Photo, store_later_photos
from mulin.apps.voice.actions.transition import MatterTransaction, lock_matter
from mulin.apps.voice.models import Correction, Evaluation, Matter, Voice
from mulin.apps.voice.queries.assessment_deadlines import (
    is_evaluation_window_over,
    map_voices_to_evaluation_deadlines,
)
from mulin.apps.voice.rules import act_times
from mulin.apps.voice.rules.attachment_roles import ADDITION_RECORDING, EVALUATION_RECORDING
from mulin.apps.voice.rules.matter import Phase
from mulin.apps.voice.rules.rounds import PAPER_DAYS, RECURRENCE_DAYS
from mulin.apps.voice.rules.text_cleaning import RECORDING_PLACEHOLDER, clean_limited_text
from mulin.core import gate
from mulin.core.dates import to_deadline_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.notifications.actions import cancel_notifications_about
from mulin.core.records import attachments
from mulin.core.records import search as search_index
from mulin.core.records.audio import ValidatedRecording
from mulin.core.records.sealed_texts import erase_sealed_text, store_sealed_text
from mulin.core.records.transaction import action_transaction
from mulin.core.records.writing import RegisterWriter
from mulin.core.refusals import Refusal, require


def _date_evaluation(locked: MatterTransaction, day: date | None) -> None:
    """Put an evaluation on the day on which a worker heard it; None stands for today."""
    reported_at = locked.state.reported_at or locked.state.clock_start
    locked.done_at = act_times.place_on_day(day, after=reported_at, now=locked.writer.now)
    if day and locked.done_at:
        act_times.require_after_result(day, reported_at)


def _check_late_evaluation_allowed(
    locked: MatterTransaction, voice_number: str, channel: str, filled_on: date | None
) -> dict[str, object]:
    """Return the excuse for an evaluation after the matter's evaluation period, as part of its entry's payload.

    There are two excuses: "told_late" for a speaker whose own deadline is still running, and "filled_on" for a paper
    form or a call that was in time. The result is empty if the evaluation is in time, and also if it is late without an
    excuse. In that case `apply_entry` refuses the evaluation if the matter is closed.
    """
    now = locked.writer.now
    if not is_evaluation_window_over(locked.matter, now=now):
        return {}
    own_deadline = map_voices_to_evaluation_deadlines(locked.matter).get(voice_number)
    if own_deadline is None:  # the voice is not one of those that may evaluate, or no result was reported
        return {}

    if now < own_deadline.ends:  # a speaker who was told of the result late has a later deadline
        return {"told_late": True}
    if channel == Evaluation.How.PAPER:
        last_day = to_deadline_day(own_deadline.ends)
        return {"filled_on": _clean_paper_form_day(filled_on, last_day, now).isoformat()}

    is_recent = now - own_deadline.ends <= timedelta(days=RECURRENCE_DAYS)
    if locked.done_at and locked.done_at < own_deadline.ends and is_recent:
        return {"filled_on": to_local_date(locked.done_at).isoformat()}
    return {}


def _clean_paper_form_day(filled_on: date | None, last_day: date, now: datetime) -> date:
    """Return the day on which a paper form was completed; a form without a date counts as completed on `last_day`.

    It is refused if it was completed after `last_day`, or is typed in more than `PAPER_DAYS` after that.
    """
    filled_on = filled_on or last_day
    days_since_deadline = (to_local_date(now) - last_day).days
    params = {"day": format_short_date(last_day), "n": PAPER_DAYS}
    in_time = filled_on <= last_day and days_since_deadline <= PAPER_DAYS
    require(
        in_time,
        _("评价已于%(day)s截止。截止前填写的表格，只能在截止后 %(n)s 天内补录。如问题仍未解决，请登记“问题又出现了”。")
        % params,
    )
    return filled_on


def _clean_text_beside_recording(text: str, recording: ValidatedRecording | None) -> str:
    """Return a speaker's cleaned text, or a placeholder if there is only a recording."""
    clean_text = clean_limited_text(text)
    if recording and not clean_text:
        return RECORDING_PLACEHOLDER
    return clean_text


def _note_evaluation_words(
    voice: Voice, comment: str, *, is_settled_with_worker: bool, has_photos: bool, has_recording: bool, now: datetime
) -> None:
    """Scan an evaluation's comment for danger, and give a worker a task if there is something to hear or read."""
    if has_recording:  # it cannot be scanned, so somebody always has to hear it
        attention.note_later_words(voice, comment, recording=True, now=now)
    elif is_settled_with_worker:  # a worker took the comment down and the problem is solved, so there is no task
        attention.note_danger_in_words(voice, comment, now)
    elif comment or has_photos:
        attention.note_later_words(voice, comment, recording=False, now=now)


def record_evaluation(
    *,
    voice: str,
    solved: bool,
    how: str,
    by: Viewer,
    now: datetime,
    heard: bool | None = None,
    satisfied: int | None = None,
    comment: str = "",
    photos: Sequence[Photo] = (),
    recording: bytes | ValidatedRecording | None = None,
    for_unit: bool = False,
    filled_on: date | None = None,
    key: str = "",
    on: date | None = None,
) -> Matter:
    """Record a resident's evaluation of a matter: whether it was solved and, optionally, heard and satisfied.

    `voice` is the voice's number and `how` an `Evaluation.How`: the speaker submits it with a receipt or card, or
    a worker records it who is neither in the unit nor the voice's recorder. `for_unit` means the speaker was told
    beforehand that the unit reads the comment. An evaluation after the window still counts, and the outcome is
    recomputed, if the speaker's own deadline has not passed or a paper form was `filled_on` a day within it.
    So does one that a worker heard `on` such a day.
    """
    if satisfied is not None and not 1 <= satisfied <= 5:
        raise Refusal(_("满意度请选择 1 至 5。"))

    checked_recording = recordings.validate_optional_audio_recording(recording)
    comment_text = _clean_text_beside_recording(comment, checked_recording)

    with voice_matter_transaction(voice, by=by, now=now, key=key) as locked:
        locked_voice = lock_voice(voice)
        matter_number = locked.thread.number
        if locked.is_replay:
            # Not `require_may_evaluate`: the first submission may have changed what that looks at.
            is_speaker = gate.has_permission(by, "own", locked_voice)
            if not is_speaker and not gate.has_permission(by, "voice.judge", locked_voice):
                raise Http404
            return locked.matter

        require_active_voice(locked_voice)
        evaluation_checks.require_may_evaluate(by, locked_voice, locked, how)
        if how not in Evaluation.SELF_GIVEN:
            _date_evaluation(locked, on)
        late_payload = _check_late_evaluation_allowed(locked, voice, how, filled_on)
        if how not in {*Evaluation.SELF_GIVEN, Evaluation.How.MEETING}:  # a meeting has asked at the sign-in
            evaluation_checks.require_speaker_present(locked_voice, filled_on or to_local_date(locked.acted_at), by)

        sealed, comment_ref = store_sealed_text(comment_text) if comment_text else (None, None)
        via_worker = how not in Evaluation.SELF_GIVEN
        # This brings up to date which of the matter's voices may evaluate, and which share a speaker. A worker who
        # records an evaluation has dealt with the speaker, so a follower gains the right to evaluate (`judge`).
        verified_voices = [voice] if via_worker else ()
        speaker_marks.update_matter_evaluator_flags(locked, judge=verified_voices)
        on_behalf_of = ""
        if via_worker and locked_voice.speaker is not None:
            on_behalf_of = str(locked_voice.speaker.uuid)

        locked.apply_entry(
            "judged",
            {
                "voice": voice,
                "heard": heard,
                "solved": solved,
                "satisfied": satisfied,
                "how": how,
                "comment": comment_ref,
                **late_payload,
                **store_later_photos(locked_voice, photos, role="judged", by=by, now=locked.acted_at),
                **recordings.build_recording_payload(checked_recording),
            },
            on_behalf_of=on_behalf_of,
        )

        evaluation = Evaluation.objects.create(
            matter=locked.matter,
            voice=locked_voice,
            round=locked.state.round,
            heard=heard,
            solved=solved,
            satisfied=satisfied,
            comment=sealed,
            for_unit=for_unit,
            how=how,
            by=by.ref,
            at=locked.acted_at,
        )

        _note_evaluation_words(
            locked_voice,
            comment_text,
            is_settled_with_worker=solved and via_worker,
            has_photos=bool(photos),
            has_recording=checked_recording is not None,
            now=now,
        )

        cancel_notifications_about(number=voice, about=matter_number, now=now)  # they ask for this evaluation
        if late_payload:
            notifying.cancel_late_evaluation_invitation(locked.matter, locked.state, voice, now)

        if locked.done_at:
            locked.done_at = verdicts.compute_verdict_time(locked.matter, locked.state, now)
        verdicts.recompute_matter_outcome(locked)
        locked.store_result(matter_number)
        matter = locked.save_and_notify()
        # Stored last: a rollback after a refusal would leave the file behind.
        recordings.store_audio_recording(
            locked_voice.thread, checked_recording, role=EVALUATION_RECORDING, now=evaluation.at
        )
        return matter


def delete_evaluation(evaluation: Evaluation, voice: Voice, writer: RegisterWriter) -> None:
    """Delete an evaluation's row with its comment and files; the caller writes the entry that takes it back."""
    comment = evaluation.comment
    evaluation.delete()
    files = voice.thread.attachments.filter(role__in=[EVALUATION_RECORDING, "judged"], at=evaluation.at)
    for attachment in files.select_related("thread"):
        attachments.delete_attachment(attachment, by=writer.by, now=writer.now)

    if comment is not None and comment.shredded_at is None:
        writer.add_entry(voice.thread, "redacted", {"sealed": [str(comment.uuid)]}, on_behalf_of="")
        erase_sealed_text(comment, now=writer.now)


def _get_linked_matter_number(voice_number: str) -> str:
    linked = Matter.objects.filter(links__voice__thread__number=voice_number, links__undone_at__isnull=True)
    number = linked.order_by("pk").values_list("thread__number", flat=True).first()
    if number is None:
        raise Refusal(_("该反映尚未受理，暂不能评价。"))
    return number


def voice_matter_transaction(
    voice_number: str, *, by: Viewer, now: datetime, key: str
) -> AbstractContextManager[MatterTransaction]:
    """Lock the matter that a voice belongs to; the caller checks the permission, which is on the voice."""
    return action_transaction(
        lambda writer: lock_matter(writer, _get_linked_matter_number(voice_number)),
        authorize=None,
        by=by,
        now=now,
        key=key,
    )


def reopen_closed_matter(
    *,
    voice: str,
    text: str,
    by: Viewer,
    now: datetime,
    photos: Sequence[Photo] = (),
    recording: bytes | ValidatedRecording | None = None,
    for_unit: bool = False,
    urgent: bool = False,
    key: str = "",
    on: date | None = None,
) -> Matter:
    """Reopen a closed matter one level higher because a speaker says it is not, or no longer, solved.

    `for_unit` means the speaker was told beforehand that the unit reads the text.
    """
    checked_recording = recordings.validate_optional_audio_recording(recording)
    clean_text = _clean_text_beside_recording(text, checked_recording)
    if not clean_text:
        raise Refusal(_("请简单说明现在的情况。"))

    with voice_matter_transaction(voice, by=by, now=now, key=key) as locked:
        locked_voice = lock_voice(voice)
        matter_number = locked.thread.number
        if not (gate.has_permission(by, "own", locked_voice) or gate.has_permission(by, "voice.record", locked_voice)):
            raise Http404
        if locked.is_replay:
            return locked.matter

        require_active_voice(locked_voice)
        if voice in locked.state.follower_voices:
            raise Refusal(_("您只是关注了这件事，不能申请重新办理。如仍有问题，请重新反映。"))
        closed_at = locked.state.closed_at
        if locked.state.phase is not Phase.CLOSED or closed_at is None:
            raise Refusal(_("这件事还在办理或评价中。"))
        if on and gate.has_permission(by, "voice.record", locked_voice):
            locked.done_at = act_times.place_on_day(on, after=closed_at, now=now)
            act_times.require_not_before(on, closed_at, _("日期不能早于结案日期（%(day)s）。"))
        if locked.acted_at - closed_at > timedelta(days=RECURRENCE_DAYS):
            raise Refusal(_("这件事结案已超过 %(days)s 天，请重新反映。") % {"days": RECURRENCE_DAYS})

        sealed, text_ref = store_sealed_text(clean_text)
        files = {
            **store_later_photos(locked_voice, photos, role="added", by=by, now=now),
            **recordings.build_recording_payload(checked_recording),
        }
        payload = {"voice": voice, "text": text_ref, **files, **act_times.build_act_payload(locked.done_at)}
        Correction.objects.create(voice=locked_voice, words=sealed, at=now, by=by.ref, again=True, for_unit=for_unit)

        attention.note_later_words(
            locked_voice, clean_text, recording=checked_recording is not None, urgent=urgent, now=now
        )
        search_index.refresh_search_index(search.VOICE, [locked_voice.pk])

        locked.writer.add_entry(
            locked.matter.thread, "said_again", payload, on_behalf_of=get_represented_speaker(by, locked_voice)
        )
        verdicts.reopen_and_escalate_matter(locked)

        locked.store_result(matter_number)
        matter = locked.save_and_notify()
        recordings.store_audio_recording(locked_voice.thread, checked_recording, role=ADDITION_RECORDING, now=now)
        return matter
