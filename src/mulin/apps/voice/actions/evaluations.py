"""Speakers' evaluations of a matter, the resulting closure or reopening, and unsuccessful follow-up calls.

A voice is a resident's report, and its speaker is that resident. A matter joins the voices about one problem, and a
unit (an organisation) is responsible for solving it. A follower is a voice whose speaker gets news of the matter but
may not evaluate it yet.
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import AbstractContextManager
from datetime import date, datetime, timedelta

from django.db import transaction
from django.db.models import Max
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.voice import search
from mulin.apps.voice.actions import attention, notifying, recordings, speaker_marks
from mulin.apps.voice.actions.deadlines import compute_response_deadline, get_matter_response_class
from mulin.apps.voice.actions.locking import get_represented_speaker, lock_voice, require_active_voice
from mulin.apps.voice.actions.photos import Photo, store_resident_photos
from mulin.apps.voice.actions.transition import MatterTransaction, lock_matter
from mulin.apps.voice.models import Correction, Evaluation, Matter, Voice, VoiceLink
from mulin.apps.voice.queries.assessment_deadlines import (
    compute_evaluation_window_end,
    is_evaluation_window_over,
    map_voices_to_evaluation_deadlines,
)
from mulin.apps.voice.queries.calling import find_departed_speaker
from mulin.apps.voice.queries.conflicts_of_interest import is_speaker_in_responsible_unit, is_viewer_in_responsible_unit
from mulin.apps.voice.queries.voices import needs_other_credential
from mulin.apps.voice.rules import act_times
from mulin.apps.voice.rules.attachment_roles import ADDITION_RECORDING, EVALUATION_RECORDING
from mulin.apps.voice.rules.corrections import RESULT_EVENT_TYPES
from mulin.apps.voice.rules.matter import JUDGING, MEETING_LEVEL, Outcome, Phase
from mulin.apps.voice.rules.rounds import PAPER_DAYS, RECURRENCE_DAYS, Verdict, compute_joint_evaluation_verdict
from mulin.apps.voice.rules.state import MatterState
from mulin.apps.voice.rules.text_cleaning import RECORDING_PLACEHOLDER, clean_limited_text
from mulin.core import gate
from mulin.core.dates import to_deadline_day, to_local_date
from mulin.core.events import MatterClosed, MatterReopened, MeetingWanted, publish_event
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.models import EscalationLevel
from mulin.core.groups.queries import get_community_committee, get_unit_of_last_resort
from mulin.core.i18n import language
from mulin.core.notifications.actions import cancel_notifications_about
from mulin.core.people.rules.presence import has_departed, require_present
from mulin.core.records import attachments, idempotency
from mulin.core.records import search as search_index
from mulin.core.records.audio import ValidatedRecording
from mulin.core.records.sealed_texts import erase_sealed_text, store_sealed_text
from mulin.core.records.transaction import action_transaction
from mulin.core.records.writing import RegisterWriter, write_to_register
from mulin.core.refusals import CONFIRMATION_PREFIX, Refusal, Unconfirmed, require


def forbid_evaluation_by_answer_recorder(actor_ref: str, locked: MatterTransaction) -> None:
    """Refuse to let the worker who recorded a unit's answer also record its evaluation."""
    if actor_ref in locked.state.answer_authors:
        raise Refusal(_("您曾代单位录入该事项的签收、承诺或办结，请由其他同事登记回访。"))


def _require_may_evaluate(by: Viewer, voice: Voice, locked: MatterTransaction, channel: str) -> None:
    """Refuse an evaluation that this viewer may not give or record for this voice."""
    if channel in Evaluation.SELF_GIVEN:
        _refuse_unproven_receipt(by, voice, locked)  # first, because the other refusals give their reasons
    _refuse_conflict_of_interest(by, voice, locked)
    _require_access_through_channel(by, voice, channel)
    _refuse_recorder_of_voice(by, voice, channel)


def _refuse_unproven_receipt(by: Viewer, voice: Voice, locked: MatterTransaction) -> None:
    if gate.has_permission(by, "own", voice) and needs_other_credential(voice, locked.matter, locked.state):
        raise Refusal(_("评价前需要确认身份。请用邻里卡登录，或到窗口、来电办理。"))


def _refuse_conflict_of_interest(by: Viewer, voice: Voice, locked: MatterTransaction) -> None:
    """Refuse if the viewer or the speaker would be evaluating their own unit's work.

    The first and the last test are both about the viewer. The first looks at the units that the viewer is signed in
    for. The last also finds somebody who works for such a unit but is signed in otherwise, for example as a resident.
    """
    is_signed_in_for_unit = by.groups & locked.state.involved_units
    if is_signed_in_for_unit:
        raise Refusal(_("承办单位不能评价，也不能代他人登记评价。"))
    if is_speaker_in_responsible_unit(voice, locked.matter, locked.state):
        raise Refusal(_("反映人在承办单位任职，不参加评价。"))
    forbid_evaluation_by_answer_recorder(by.ref, locked)
    if is_viewer_in_responsible_unit(by, locked.matter, locked.state):
        raise Refusal(_("承办单位不能评价，也不能代他人登记评价。"))


def _require_access_through_channel(by: Viewer, voice: Voice, channel: str) -> None:
    """Require the speaker for a channel in `SELF_GIVEN`, and a worker who may record evaluations for any other.

    Speakers prove that a voice is theirs with their resident's card (CARD), or with the voice's receipt (SLIP).
    """
    permission = "own" if channel in Evaluation.SELF_GIVEN else "voice.judge"
    if not gate.has_permission(by, permission, voice):
        raise Http404


def _is_viewer_the_speaker(by: Viewer, voice: Voice, channel: str) -> bool:
    if voice.speaker:
        return by.person == str(voice.speaker.uuid)
    if by.person:  # the viewer has a person record, but the speaker has none
        return False

    # There are no records to compare. On these channels, `_require_access_through_channel` has already required that
    # the voice is the viewer's own.
    return channel in Evaluation.SELF_GIVEN


def _refuse_recorder_of_voice(by: Viewer, voice: Voice, channel: str) -> None:
    """Refuse whoever recorded the voice, unless that is the speaker."""
    is_recorder = bool(by.ref) and by.ref == voice.recorded_by
    is_speaker = _is_viewer_the_speaker(by, voice, channel)
    if is_recorder and not is_speaker:
        raise Refusal(_("该诉求由您登记，请交由其他同事回访。"))


def _date_evaluation(locked: MatterTransaction, day: date | None) -> None:
    """Put an evaluation on the day on which a worker heard it; None stands for today."""
    reported_at = locked.state.reported_at or locked.state.clock_start
    locked.done_at = act_times.place_on_day(day, after=reported_at, now=locked.writer.now)
    if day and locked.done_at:
        act_times.require_after_result(day, reported_at)


def compute_verdict_time(matter: Matter, state: MatterState, now: datetime) -> datetime:
    """Return when a round would have been decided if every step had been typed on its day.

    That is with the last speaker's evaluation or, if one of them says nothing, when the time to evaluate ran out.
    """
    evaluations = Evaluation.objects.filter(matter=matter, round=state.round)
    moments = [evaluations.aggregate(last=Max("at"))["last"]]
    if len(state.evaluations_by_speaker) < len(state.speakers) or not state.speakers:
        moments.append(compute_evaluation_window_end(state.reported_at or now))
    return min(max(filter(None, moments), default=now), now)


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
    params = {"day": language.format_short_date(last_day), "n": PAPER_DAYS}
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


def require_speaker_present(voice: Voice, day: date, by: Viewer) -> None:
    """Ask a worker who writes down what a speaker said on a day by which the speaker had died or moved away."""
    speaker = find_departed_speaker(voice)
    if not voice.confidential:
        require_present(speaker, on=day, by=by)
        return

    # The usual question would give away a confidential caller's name and record.
    confirmation = f"{CONFIRMATION_PREFIX}{voice.thread.number}"
    if has_departed(speaker, day) and confirmation not in by.confirmations:
        raise Unconfirmed(_("反映人已迁出或去世，请核对。"), (confirmation,))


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
            # Not `_require_may_evaluate`: the first submission may have changed what that looks at.
            is_speaker = gate.has_permission(by, "own", locked_voice)
            if not is_speaker and not gate.has_permission(by, "voice.judge", locked_voice):
                raise Http404
            return locked.matter

        require_active_voice(locked_voice)
        _require_may_evaluate(by, locked_voice, locked, how)
        if how not in Evaluation.SELF_GIVEN:
            _date_evaluation(locked, on)
        late_payload = _check_late_evaluation_allowed(locked, voice, how, filled_on)
        if how not in {*Evaluation.SELF_GIVEN, Evaluation.How.MEETING}:  # a meeting has asked at the sign-in
            require_speaker_present(locked_voice, filled_on or to_local_date(locked.acted_at), by)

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
                **store_resident_photos(locked_voice.thread, photos, role="judged", now=locked.acted_at),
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
            locked.done_at = compute_verdict_time(locked.matter, locked.state, now)
        recompute_matter_outcome(locked)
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


def _choose_outcome(verdict: Verdict | None, *, is_explained: bool) -> Outcome:
    if is_explained:
        return Outcome.EXPLAINED
    return Outcome.SOLVED if verdict is Verdict.SOLVED else Outcome.UNJUDGED


def _count_solved_share(state: MatterState) -> list[int]:
    """Return an entry's `share`: how many speakers said solved, how many evaluated, and how many there are."""
    solved_count = sum(evaluation.solved for evaluation in state.evaluations_by_speaker.values())
    return [solved_count, len(state.evaluations_by_speaker), len(state.speakers)]


def _compute_verdict(state: MatterState, *, window_over: bool) -> Verdict | None:
    """Return what the speakers' evaluations of this round come to, or None while that is undecided."""
    solved_by_speaker = {voice: evaluation.solved for voice, evaluation in state.evaluations_by_speaker.items()}
    return compute_joint_evaluation_verdict(state.speakers, solved_by_speaker, window_over=window_over)


def _close_or_reopen_matter(locked: MatterTransaction, *, window_over: bool) -> None:
    """Close or reopen a matter once its speakers' evaluations, or the end of the window, have decided."""
    state = locked.state
    now = locked.writer.now
    verdict = _compute_verdict(state, window_over=window_over)
    if verdict is None:
        return

    number = locked.matter.thread.number
    if verdict is Verdict.NOT_SOLVED:
        _reopen_and_escalate_matter(locked)
        return

    outcome = _choose_outcome(verdict, is_explained=state.phase is Phase.EXPLAINED)
    share = _count_solved_share(state)
    locked.apply_entry("settled", {"outcome": str(outcome), "share": share}, on_behalf_of="")
    publish_event(MatterClosed(number, str(outcome), now))


def recompute_matter_outcome(locked: MatterTransaction) -> None:
    """Recompute a matter's outcome after an evaluation arrives or reports that had been evaluated are unlinked."""
    state = locked.state
    if state.phase in JUDGING:
        _close_or_reopen_matter(locked, window_over=False)
        return
    if state.phase is not Phase.CLOSED:
        return

    verdict = _compute_verdict(state, window_over=True)
    if verdict is Verdict.NOT_SOLVED:
        _reopen_and_escalate_matter(locked)
        return

    outcome = _choose_outcome(verdict, is_explained=state.outcome is Outcome.EXPLAINED)
    share = _count_solved_share(state)
    locked.apply_entry("recounted", {"outcome": str(outcome), "share": share}, on_behalf_of="")


def recompute_outcome_after_leaving(locked: MatterTransaction) -> None:
    """Recompute a matter's outcome without the speakers who left it, perhaps on a day before the others evaluated."""
    if locked.done_at:
        last_evaluated_at = locked.matter.evaluations.aggregate(last=Max("at"))["last"]
        locked.done_at = max(filter(None, (locked.done_at, last_evaluated_at, locked.state.reported_at)))
    recompute_matter_outcome(locked)


def _reopen_and_escalate_matter(locked: MatterTransaction) -> None:
    """Reopen a matter one escalation level higher; at the top level, request a meeting.

    The levels are UNIT, COMMUNITY, STREET and MEETING. The community's committee takes a matter over at its own level,
    and the unit of last resort at the two above it.
    """
    now = locked.writer.now
    matter = locked.matter
    number = matter.thread.number
    # Both the matter and the unit that holds it have a level. The step up starts from the higher one.
    current_level = max(locked.state.level, matter.holder.level)
    level = min(current_level + 1, MEETING_LEVEL)
    if level == EscalationLevel.COMMUNITY:
        holder = get_community_committee(matter.place_path)
    else:
        holder = get_unit_of_last_resort(matter.place_path)
    due = compute_response_deadline(get_matter_response_class(locked), locked.acted_at)

    locked.apply_entry(
        "reopened",
        {
            "level": level,
            "holder": str(holder.uuid),
            "holder_name": holder.name,
            "due": due.isoformat(),
            "share": _count_solved_share(locked.state),
        },
        on_behalf_of="",
    )

    publish_event(MatterReopened(number, level, now))
    if level == MEETING_LEVEL:
        publish_event(MeetingWanted(number, matter.title, matter.place_path, now))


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
            **store_resident_photos(locked_voice.thread, photos, role="added", now=now),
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
        _reopen_and_escalate_matter(locked)

        locked.store_result(matter_number)
        matter = locked.save_and_notify()
        recordings.store_audio_recording(locked_voice.thread, checked_recording, role=ADDITION_RECORDING, now=now)
        return matter


def _date_end_of_window(locked: MatterTransaction, window_ends: datetime) -> None:
    """Date a verdict back if its window ends later only because the result was typed late."""
    entries = locked.writer.list_thread_entries(locked.thread)
    last_result = next(entry for entry in reversed(entries) if entry.verb in RESULT_EVENT_TYPES)
    if not act_times.is_entered_late(last_result):
        return

    decided_at = compute_verdict_time(locked.matter, locked.state, locked.writer.now)
    if decided_at < window_ends:
        locked.done_at = decided_at


def close_evaluation_windows(*, now: datetime) -> int:
    """Conclude each matter whose evaluation window is over; return how many. Runs every minute; safe to repeat."""
    count = 0
    expired = Matter.objects.filter(phase__in=[*JUDGING], window_ends__lte=now)
    for number in expired.order_by("pk").values_list("thread__number", flat=True):
        with write_to_register(by=SYSTEM, now=now) as writer:
            locked = lock_matter(writer, number)
            window_ends = locked.state.window_ends
            # Checked again under the lock: an evaluation may have decided the matter since the query.
            if locked.state.phase in JUDGING and window_ends is not None and window_ends <= now:
                _date_end_of_window(locked, window_ends)
                _close_or_reopen_matter(locked, window_over=True)
                matter = locked.save_and_notify()
                if matter.phase == Phase.CLOSED:
                    # A speaker who was told of the result late, or never, still has time to evaluate it.
                    notifying.send_late_evaluation_invitations(locked.matter, locked.state, now)
                count += 1
    return count


def record_call_attempt(
    *,
    voice: Voice,
    declined: bool,
    again_at: datetime | None,
    by: Viewer,
    now: datetime,
    key: str = "",
    on: date | None = None,
) -> None:
    """Record a follow-up call that produced no evaluation.

    No entry is written: the register does not say who was called when. A speaker who declines is not called
    again, but can still evaluate with the receipt.
    """
    gate.require_permission(by, "voice.judge", voice)

    with transaction.atomic():
        if idempotency.claim_form_token(key, now=now) is not None:
            return
        links = VoiceLink.objects.select_for_update(of=("self",)).select_related("matter")
        link = links.filter(voice=voice, undone_at=None, matter__phase__in=[*JUDGING]).first()
        if link is None:
            raise Refusal(_("该事项不在回访期内，无需再拨打。"))

        called_at = act_times.date_step_on_voice(on, heard_at=voice.heard_at, now=now) or now
        require_speaker_present(voice, to_local_date(called_at), by)
        if again_at and not declined:
            require(again_at > called_at, _("再次拨打的时间须晚于当前时间。"))
            window_ends = link.matter.window_ends
            if window_ends and again_at >= window_ends:
                raise Refusal(_("评价于 %(day)s 截止，请约在此之前。") % {"day": language.format_deadline(window_ends)})

        # The link counts the calls (`tries`) of one round of the matter (`rung_round`); `ring_at` is the next call.
        earlier_tries = link.tries if link.rung_round == link.matter.round else 0
        link.tries = (earlier_tries or 0) + 1
        link.rung_round = link.matter.round
        # A call that is entered after a later one is counted, but what was said in the later one stands.
        if not (earlier_tries and link.rung_at and to_local_date(link.rung_at) > to_local_date(called_at)):
            link.rung_at = called_at
            link.rung_recorded_at = now
            link.ring_at = None if declined else again_at
            link.declined_at = called_at if declined else None
        link.save(update_fields=["rung_round", "tries", "rung_at", "rung_recorded_at", "ring_at", "declined_at"])
        idempotency.store_form_token_result(key, voice.thread.number)
