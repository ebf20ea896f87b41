"""Speakers' evaluations of a matter, the resulting closure or reopening, and unsuccessful follow-up calls."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import AbstractContextManager
from datetime import date, datetime, timedelta

from django.db import transaction
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.voice import search
from mulin.apps.voice.actions import notifying, recordings, speaker_marks
from mulin.apps.voice.actions.deadlines import compute_response_deadline, get_matter_response_class
from mulin.apps.voice.actions.locking import get_represented_speaker, lock_voice, require_active_voice
from mulin.apps.voice.actions.photos import Photo, store_resident_photos
from mulin.apps.voice.actions.transition import MatterTransaction, lock_matter
from mulin.apps.voice.models import Correction, Evaluation, Matter, Voice, VoiceLink
from mulin.apps.voice.queries.assessment_deadlines import is_window_over, map_own_deadlines
from mulin.apps.voice.queries.conflicts_of_interest import is_speaker_in_responsible_unit, is_viewer_in_responsible_unit
from mulin.apps.voice.queries.voices import claims_registered_speaker_identity
from mulin.apps.voice.rules import deadlines
from mulin.apps.voice.rules.attachment_roles import ADDITION_RECORDING, EVALUATION_RECORDING
from mulin.apps.voice.rules.matter import JUDGING, MEETING_LEVEL, Outcome, Phase
from mulin.apps.voice.rules.rounds import PAPER_DAYS, RECURRENCE_DAYS, Verdict, compute_verdict
from mulin.apps.voice.rules.text_cleaning import RECORDING_PLACEHOLDER, clean_limited_text
from mulin.core import gate
from mulin.core.events import MatterClosed, MatterReopened, MeetingWanted, publish_event
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.queries import get_community_committee, get_subdistrict_office
from mulin.core.i18n import language
from mulin.core.notifications.actions import cancel_notifications_about
from mulin.core.records import idempotency
from mulin.core.records import search as search_index
from mulin.core.records.audio import ValidatedRecording
from mulin.core.records.days import to_local_date
from mulin.core.records.sealed_texts import store_sealed_text
from mulin.core.records.transaction import action_transaction
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal, require


def forbid_evaluation_by_answer_recorder(ref: str, transition: MatterTransaction) -> None:
    """Refuse to let the worker who recorded a unit's answer also record its evaluation."""
    if ref in transition.state.writers:
        raise Refusal(_("这个事项的签收、承诺或办结是您替单位记的，回访请换一位同事来登记。"))


def _require_may_evaluate(by: Viewer, voice: Voice, transition: MatterTransaction, how: str) -> None:
    if by.groups & transition.state.owners:
        raise Refusal(_("办这件事的单位不能评，也不能替人记评议。"))
    if is_speaker_in_responsible_unit(voice, transition.matter, transition.state):
        raise Refusal(_("反映人在办这件事的单位做事，不参加评议。"))
    forbid_evaluation_by_answer_recorder(by.ref, transition)
    if is_viewer_in_responsible_unit(by, transition.matter, transition.state):
        raise Refusal(_("办这件事的单位不能评，也不能替人记评议。"))
    own = gate.has_permission(by, "own", voice)
    if how in {Evaluation.How.SLIP, Evaluation.How.CARD}:
        if not own:
            raise Http404
        if how == Evaluation.How.SLIP and claims_registered_speaker_identity(voice, transition.matter):
            raise Refusal(_("这位反映人还用邻里卡或在窗口说过这件事。请用邻里卡登录，或者凭那一张回执来评。"))
    elif not gate.has_permission(by, "voice.judge", voice):
        raise Http404
    speaker = str(voice.speaker.uuid) if voice.speaker else ""
    if by.ref and by.ref == voice.recorded_by and by.person != speaker:
        raise Refusal(_("当初记录的人不能登记回访，请换一位同事打电话。"))


def _check_lateness(transition: MatterTransaction, voice: str, how: str, filled_on: date | None) -> dict[str, object]:
    """Return the payload that lets an evaluation count after the window; empty while that is open."""
    now = transition.writer.now
    own = map_own_deadlines(transition.matter).get(voice) if is_window_over(transition.matter, now=now) else None
    if own is None:
        return {}
    if now < own.ends:
        return {"told_late": True}
    if how != Evaluation.How.PAPER:
        return {}
    last = deadlines.to_deadline_day(own.ends)
    said = {"day": language.format_short_date(last), "n": PAPER_DAYS}
    in_time = (filled_on or last) <= last and (to_local_date(now) - last).days <= PAPER_DAYS
    require(
        in_time, _("评议到%(day)s为止，那以前填好的表在 %(n)s 天内可以补录。没有解决的，请登记“又出问题了”。") % said
    )
    return {"filled_on": (filled_on or last).isoformat()}


def record_evaluation(
    *,
    voice: str,
    heard: bool,
    solved: bool,
    satisfied: int,
    how: str,
    by: Viewer,
    now: datetime,
    comment: str = "",
    photos: Sequence[Photo] = (),
    recording: bytes | ValidatedRecording | None = None,
    for_unit: bool = False,
    filled_on: date | None = None,
    key: str = "",
) -> Matter:
    """Record a speaker's evaluation: whether heard, whether solved, and how satisfied.

    The speaker submits it with a receipt or card, or somebody records it who is neither in the unit nor the
    voice's recorder. `for_unit` means the speaker was told beforehand that the unit reads the comment. After the
    window, the result is recomputed for a speaker whose own time is not over, or whose paper form was
    `filled_on` a day within it.
    """
    if not 1 <= satisfied <= 5:
        raise Refusal(_("满意程度请选 1 到 5。"))
    aloud = recordings.check_recording(recording)
    added = clean_limited_text(comment) or (RECORDING_PLACEHOLDER if aloud else "")
    with _voice_matter_transaction(voice, by=by, now=now, key=key) as transition:
        row, number = lock_voice(voice), transition.thread.number
        if transition.is_replay:
            # Not `_require_may_evaluate`: the first submission may have changed what that looks at.
            if not (gate.has_permission(by, "own", row) or gate.has_permission(by, "voice.judge", row)):
                raise Http404
            return transition.matter
        require_active_voice(row)
        _require_may_evaluate(by, row, transition, how)
        late = _check_lateness(transition, voice, how, filled_on)
        sealed, comment_ref = store_sealed_text(added) if added else (None, None)
        seen = how not in {Evaluation.How.SLIP, Evaluation.How.CARD}  # somebody has spoken with her
        speaker_marks.update_speaker_marks(transition, judge=[voice] if seen else ())
        helped = seen and row.speaker is not None
        transition.apply_entry(
            "judged",
            {
                "voice": voice,
                "heard": heard,
                "solved": solved,
                "satisfied": satisfied,
                "how": how,
                "comment": comment_ref,
                **late,
                **store_resident_photos(row.thread, photos, role="judged", now=now),
                **recordings.build_recording_payload(aloud),
            },
            on_behalf_of=str(row.speaker.uuid) if helped and row.speaker else "",
        )
        Evaluation.objects.create(
            matter=transition.matter,
            voice=row,
            round=transition.state.round,
            heard=heard,
            solved=solved,
            satisfied=satisfied,
            comment=sealed,
            for_unit=for_unit,
            how=how,
            by=by.ref,
            at=now,
        )
        cancel_notifications_about(number=voice, about=number, now=now)  # the last of it asks her to judge
        if late:
            notifying.withdraw_kept_say(transition.matter, transition.state, voice, now)
        recompute_matter_outcome(transition)
        transition.store_result(number)
        matter = transition.save_and_notify()
        # Stored last: a rollback after a refusal would leave the file behind.
        recordings.store_recording(row.thread, aloud, role=EVALUATION_RECORDING, now=now)
        return matter


def _get_linked_matter_number(voice: str) -> str:
    linked = Matter.objects.filter(links__voice__thread__number=voice, links__undone_at__isnull=True)
    found = linked.order_by("pk").values_list("thread__number", flat=True).first()
    if found is None:
        raise Refusal(_("这条民声还没有立成事项，现在没有可评的。"))
    return found


def _voice_matter_transaction(
    voice: str, *, by: Viewer, now: datetime, key: str
) -> AbstractContextManager[MatterTransaction]:
    """Lock the matter that a voice belongs to; the caller checks the permission, which is on the voice."""
    return action_transaction(
        lambda writer: lock_matter(writer, _get_linked_matter_number(voice)), None, by=by, now=now, key=key
    )


def _close_or_reopen(transition: MatterTransaction, *, window_over: bool) -> None:
    """Close or reopen a matter once its speakers' evaluations, or the end of the window, have decided."""
    state, now = transition.state, transition.writer.now
    judged = {voice: judgement.solved for voice, judgement in state.counted.items()}
    said = compute_verdict(state.speakers, judged, window_over=window_over)
    if said is None:
        return
    number = transition.matter.thread.number
    if said is Verdict.NOT_SOLVED:
        _reopen_one_level_up(transition)
        return
    explained = state.phase is Phase.EXPLAINED
    outcome = Outcome.EXPLAINED if explained else Outcome.SOLVED if said is Verdict.SOLVED else Outcome.UNJUDGED
    share = [sum(judged.values()), len(judged), len(state.speakers)]
    transition.apply_entry("settled", {"outcome": str(outcome), "share": share}, on_behalf_of="")
    publish_event(MatterClosed(number, str(outcome), now))


def recompute_matter_outcome(transition: MatterTransaction) -> None:
    """Recompute a matter's outcome after an evaluation arrives or voices that had evaluated leave."""
    state = transition.state
    if state.phase in JUDGING:
        _close_or_reopen(transition, window_over=False)
        return
    if state.phase is not Phase.CLOSED:
        return
    judged = {voice: judgement.solved for voice, judgement in state.counted.items()}
    said = compute_verdict(state.speakers, judged, window_over=True)
    if said is Verdict.NOT_SOLVED:
        _reopen_one_level_up(transition)
        return
    explained = state.outcome is Outcome.EXPLAINED
    outcome = Outcome.EXPLAINED if explained else Outcome.SOLVED if said is Verdict.SOLVED else Outcome.UNJUDGED
    share = [sum(judged.values()), len(judged), len(state.speakers)]
    transition.apply_entry("recounted", {"outcome": str(outcome), "share": share}, on_behalf_of="")


def _reopen_one_level_up(transition: MatterTransaction) -> None:
    """Reopen a matter one escalation level higher; at the top level, request a meeting."""
    now, matter = transition.writer.now, transition.matter
    number = matter.thread.number
    level = min(max(transition.state.level, matter.holder.level) + 1, MEETING_LEVEL)
    holder = get_community_committee(matter.place_path) if level == 1 else get_subdistrict_office()
    due = compute_response_deadline(get_matter_response_class(transition), now)
    judged = transition.state.counted
    transition.apply_entry(
        "reopened",
        {
            "level": level,
            "holder": str(holder.uuid),
            "holder_name": holder.name,
            "due": due.isoformat(),
            "share": [
                sum(judgement.solved for judgement in judged.values()),
                len(judged),
                len(transition.state.speakers),
            ],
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
    key: str = "",
) -> Matter:
    """Reopen a closed matter one level higher because a speaker says it is not, or no longer, solved.

    `for_unit` means the speaker was told beforehand that the unit reads the text.
    """
    aloud = recordings.check_recording(recording)
    said = clean_limited_text(text) or (RECORDING_PLACEHOLDER if aloud else "")
    if not said:
        raise Refusal(_("请说一句现在是什么样。"))
    with _voice_matter_transaction(voice, by=by, now=now, key=key) as transition:
        row, number = lock_voice(voice), transition.thread.number
        if not (gate.has_permission(by, "own", row) or gate.has_permission(by, "voice.record", row)):
            raise Http404
        if transition.is_replay:
            return transition.matter
        require_active_voice(row)
        if voice in transition.state.following:
            raise Refusal(_("这条民声只跟着看，不能重新打开这件事。请当作新的事再说一次。"))
        closed = transition.state.closed_at
        if transition.state.phase is not Phase.CLOSED or closed is None:
            raise Refusal(_("这件事还在办，或者正在请大家评。"))
        if now - closed > timedelta(days=RECURRENCE_DAYS):
            raise Refusal(_("这件事了结已经超过 %(days)s 天，请当作新的事再说一次。") % {"days": RECURRENCE_DAYS})
        sealed, text_ref = store_sealed_text(said)
        sent = {
            **store_resident_photos(row.thread, photos, role="added", now=now),
            **recordings.build_recording_payload(aloud),
        }
        facts = {"voice": voice, "text": text_ref, **sent}
        Correction.objects.create(voice=row, words=sealed, at=now, by=by.ref, again=True, for_unit=for_unit)
        search_index.refresh_search_index(search.VOICE, [row.pk])
        transition.writer.add_entry(
            transition.matter.thread, "said_again", facts, on_behalf_of=get_represented_speaker(by, row)
        )
        _reopen_one_level_up(transition)
        transition.store_result(number)
        matter = transition.save_and_notify()
        recordings.store_recording(row.thread, aloud, role=ADDITION_RECORDING, now=now)
        return matter


def close_evaluation_windows(*, now: datetime) -> int:
    """Conclude each matter whose evaluation window is over; return how many. Runs every minute; safe to repeat."""
    closed = 0
    over = Matter.objects.filter(phase__in=[Phase.DONE, Phase.EXPLAINED], window_ends__lte=now)
    for number in over.order_by("pk").values_list("thread__number", flat=True):
        with write_to_register(by=SYSTEM, now=now) as writer:
            transition = lock_matter(writer, number)
            ended = transition.state.window_ends
            # Checked again under the lock: an evaluation may have decided the matter since the query.
            if transition.state.phase in {Phase.DONE, Phase.EXPLAINED} and ended is not None and ended <= now:
                _close_or_reopen(transition, window_over=True)
                if transition.save_and_notify().phase == Phase.CLOSED:
                    notifying.notify_of_kept_say(transition.matter, transition.state, now)
                closed += 1
    return closed


def record_call_attempt(
    *, voice: Voice, declined: bool, again_at: datetime | None, by: Viewer, now: datetime, key: str = ""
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
            raise Refusal(_("这件事现在不等人评，不用再打。"))
        if again_at and not declined:
            require(again_at > now, _("再打的时间已经过了，请写以后的时间。"))
            if (last := link.matter.window_ends) and again_at >= last:
                raise Refusal(_("过了 %(day)s 就不能再评了，请约在这以前。") % {"day": language.format_deadline(last)})
        link.tries = (link.tries or 0) + 1 if link.rung_round == link.matter.round else 1
        link.rung_round, link.rung_at = link.matter.round, now
        link.ring_at, link.declined_at = (None, now) if declined else (again_at, None)
        link.save(update_fields=["rung_round", "tries", "rung_at", "ring_at", "declined_at"])
        idempotency.store_form_token_result(key, voice.thread.number)
