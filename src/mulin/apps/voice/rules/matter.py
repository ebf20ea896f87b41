"""A matter's state machine, as a fold over its register entries.

`apply_matter_entry` alone defines which entry may follow which. An action calls it before writing, and `mulin verify`
calls it again for every entry ever written: both must agree.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import replace
from datetime import datetime
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.apps.voice.rules import (
    act_times,
    assistance,
    commitments,
    corrections,
    guards,
    handovers,
    pausing,
    rounds,
    second_thoughts,
    speakers,
    tickets,
    unit_answers,
    withdrawals,
)
from mulin.apps.voice.rules.handovers import HANDOVER_PHASES
from mulin.apps.voice.rules.pausing import NO_PAUSE
from mulin.apps.voice.rules.state import (
    ANSWERING,
    FIRST_RULES,
    IN_THE_PLAN,
    JUDGING,
    LIVE,
    MEETING_LEVEL,
    VISIT_ARRANGED,
    CommitmentState,
    EvaluationAnswers,
    MatterState,
    Outcome,
    Phase,
    parse_entry_date,
    parse_entry_datetime,
)
from mulin.core.dates import end_of_day
from mulin.core.i18n.date_formats import format_full_chinese_date
from mulin.core.records.writing import EntryData
from mulin.core.refusals import Refusal, require

__all__ = [
    "ANSWERING",
    "HANDOVER_PHASES",
    "JUDGING",
    "LIVE",
    "MEETING_LEVEL",
    "UNANSWERED",
    "CommitmentState",
    "EvaluationAnswers",
    "MatterState",
    "Outcome",
    "Phase",
    "apply_matter_entry",
    "compute_matter_state_from_entries",
]

UNANSWERED = frozenset({Phase.OPEN, Phase.ASKED, Phase.ACCEPTED, Phase.RETURNED})
_MAX_MILESTONE_LENGTH = 300  # of `Matter.milestone`

NUDGED = "nudged"
UNIT_ANSWER_EVENT_TYPES = frozenset(
    {"accepted", "handover_accepted", "promised", "milestone", "delivered", "explained"}
)
_AMENDING_EVENT_TYPES = frozenset(
    {second_thoughts.EVALUATION_UNDONE, second_thoughts.EVALUATION_COMPLETED, corrections.MATTER_CORRECTED}
)


def _apply_matter_opened(_state: None, entry: EntryData) -> MatterState:
    payload = entry.payload
    return MatterState(
        phase=Phase.OPEN,
        title=payload["title"],
        klass=payload["class"],
        holder=payload["holder"],
        level=payload["level"],
        due=parse_entry_datetime(payload["due"]),
        clock_start=parse_entry_datetime(payload["clock_start"]),
        voices=tuple(payload["voices"]),
        first_voice_by_repeat=payload.get("same", {}),
        withdrawn_voices=frozenset(payload.get("gone", ())),
        follower_voices=frozenset(payload.get("follow", ())),  # voices that may not evaluate yet
        category=payload["category"],
        problem_kind=payload.get("problem_kind", ""),
        in_home=payload.get("in_home", False),
        has_standard_title=payload.get("standard_title", False),
        klass_from=parse_entry_date(payload["class_from"]) if "class_from" in payload else FIRST_RULES,
        pause_limit=payload.get("pause_days"),
        hotline_deadlines={voice: parse_entry_datetime(due) for voice, due in payload.get("limits", {}).items()},
        entered_late_at=entry.at if act_times.is_entered_late(entry) else None,
    )


def _compute_deadline_after_linking(state: MatterState, entry: EntryData, new_start: datetime) -> datetime | None:
    """Return a matter's deadline once a voice is linked and the clock runs from `new_start`."""
    is_from_earlier_release = "due" not in entry.payload
    if is_from_earlier_release:
        # Such an entry stores no deadline. If the clock now starts 2 days earlier, an unanswered matter is due 2 days
        # earlier too.
        if state.due is not None and state.phase in UNANSWERED:
            brought_forward_by = state.clock_start - new_start
            return state.due - brought_forward_by
        return state.due

    keeps_deadline = not entry.payload["due"]
    if keeps_deadline:
        return state.due

    new_due = parse_entry_datetime(entry.payload["due"])
    require(state.due is None or new_due <= state.due, _("合并诉求不能推迟办理时限。"))
    return new_due


def _apply_voice_linked(state: MatterState, entry: EntryData) -> MatterState:
    voice = entry.payload["voice"]
    require(state.phase is not Phase.MERGED, _("该事项已合并，请关联到合并后的事项。"))
    require(
        state.phase is not Phase.CLOSED, _("该事项已结案。如仍有问题，请受理为新事项，或请原反映人提交“问题又出现了”。")
    )
    require(voice not in state.voices, _("该诉求已在本事项中。"))

    # The clock runs from the oldest voice, so linking an older one can bring the deadline forward.
    start = min(state.clock_start, parse_entry_datetime(entry.payload["recorded_at"]))
    due = _compute_deadline_after_linking(state, entry, new_start=start)

    after = replace(state, voices=(*state.voices, voice), clock_start=start, due=due)
    after = tickets.set_hotline_deadline(after, voice, entry.payload.get("limit", ""))
    return speakers.flag_newly_linked_voice(after, voice, entry.payload)


def _apply_evaluator_flags_changed(state: MatterState, entry: EntryData) -> MatterState:
    require(state.phase in LIVE | JUDGING, _("该事项已结案，评价结果以结案时的统计为准。"))
    return speakers.apply_evaluator_flag_changes(state, entry.payload)


def _apply_voice_unlinked(state: MatterState, entry: EntryData) -> MatterState:
    voice = entry.payload["voice"]
    require(voice in state.voices, _("该诉求不属于本事项。"))
    guards.require_several_voices(len(state.voices))
    # A voice that has evaluated stays, or unlinking could be used to remove a negative evaluation.
    is_undoing_merge = "back_to" in entry.payload
    require(
        voice not in state.evaluations_by_voice or is_undoing_merge,
        _("该反映人已评价，不能单独移出。如合并有误，请取消合并。"),
    )

    # The clock now runs from the oldest remaining voice.
    start = state.clock_start
    due = state.due
    if "clock_start" in entry.payload:
        start = parse_entry_datetime(entry.payload["clock_start"])
        if "due" in entry.payload:
            due = parse_entry_datetime(entry.payload["due"])
        # After a reopening the clock runs from that moment and not from any voice, so unlinking may not move it at all.
        was_reopened = state.round != 1
        require(start >= state.clock_start and not was_reopened, _("移出诉求不能使办理时限提前。"))

    remaining = tuple(other for other in state.voices if other != voice)
    return replace(state, voices=remaining, clock_start=start, due=due)


def _apply_recategorised(state: MatterState, entry: EntryData) -> MatterState:
    payload = entry.payload
    after = replace(
        state,
        category=payload["category"],
        problem_kind=payload.get("problem_kind", ""),
        in_home=payload.get("in_home", False),
    )
    require(after != state, _("类别没有变化。"))
    return after


def _apply_title_edited(state: MatterState, entry: EntryData) -> MatterState:
    return replace(state, title=entry.payload["title"], has_standard_title=entry.payload.get("standard_title", False))


def _apply_visit_arranged(state: MatterState, entry: EntryData) -> MatterState:
    return replace(state, arranged_visit=(state.round, entry.payload["to"]))


def _apply_unit_assigned(state: MatterState, entry: EntryData) -> MatterState:
    payload = entry.payload
    is_taken_from_unit = "from" in payload  # 改派
    if is_taken_from_unit:
        state = state.without_open_commitments()
    require(is_taken_from_unit or state.phase is not Phase.PROMISED, _("该事项已有单位作出承诺，请使用“改派”。"))
    return replace(
        state, phase=Phase.ASKED, holder=payload["to"], level=max(state.level, payload["level"]), milestone=""
    )


def _apply_matter_accepted(state: MatterState, entry: EntryData) -> MatterState:
    return replace(state, phase=Phase.ACCEPTED, involved_units=state.involved_units | {state.holder})


def _apply_matter_declined(state: MatterState, entry: EntryData) -> MatterState:
    guards.require_matter_declinable(state)
    returned = replace(state, phase=Phase.RETURNED, holder=entry.payload["back_to"])
    if state.phase is not Phase.PROMISED:
        return returned

    # The unit came and saw that the work is not its own, so its appointment ends.
    return replace(returned.without_open_commitments(), milestone=state.milestone, proposed_day=state.proposed_day)


def _apply_milestone_under_resolution(state: MatterState, entry: EntryData) -> MatterState:
    """Note a step towards the commitments that a meeting's resolution imposed.

    Those commitments still set the phase and the deadline, so the milestone's date goes only into its text.
    """
    require(state.phase is Phase.PROMISED, _("该事项不在办理中，不能列入计划。"))
    day = parse_entry_date(entry.payload["due"])
    milestone = f"{IN_THE_PLAN}{format_full_chinese_date(day)}前，{entry.payload['text']}"
    return replace(state, milestone=milestone[:_MAX_MILESTONE_LENGTH])


def _apply_milestone_set(state: MatterState, entry: EntryData) -> MatterState:
    """Mark a matter as planned, with its next milestone's date as the deadline.

    The payload's "due" is the date that the unit named. A unit needs approval to plan beyond a certain day. If the
    named date is beyond it, the payload has that day as "until", which is the deadline while approval is awaited.
    """
    payload = entry.payload
    is_under_resolution = "under_resolution" in payload
    if is_under_resolution:
        return _apply_milestone_under_resolution(state, entry)

    guards.require_no_open_commitment(state)
    named_day = parse_entry_date(payload["due"])
    needs_approval = "until" in payload
    deadline_day = parse_entry_date(payload["until"]) if needs_approval else named_day
    return replace(
        state,
        phase=Phase.PLANNED,
        milestone=payload["text"],
        due=end_of_day(deadline_day),
        involved_units=state.involved_units | {state.holder},
        proposed_day=named_day if needs_approval else state.proposed_day,
    )


def _apply_matter_declared_unsolvable(state: MatterState, entry: EntryData) -> MatterState:
    return replace(
        state,
        phase=Phase.EXPLAINED,
        due=None,
        proposed_day=None,
        **NO_PAUSE,
        evaluations_by_voice={},
        involved_units=state.involved_units | {state.holder},
        window_ends=parse_entry_datetime(entry.payload["window_ends"]),
    )


def _apply_evaluation(state: MatterState, entry: EntryData) -> MatterState:
    payload = entry.payload
    # Typed in after the window from paper that was in time, or given by a speaker who was told late or never.
    is_late = "filled_on" in payload or "told_late" in payload
    takes_evaluations = state.phase in JUDGING or (is_late and state.phase is Phase.CLOSED)
    require(takes_evaluations, _("现在还不能评价，请在办好后再评价。"))
    require(payload["voice"] in state.voices, _("只有反映人可以评价。"))
    require(payload["voice"] not in state.follower_voices, _("反映人身份尚未核实，目前只能关注进展，不能评价。"))
    require(payload["voice"] not in state.evaluations_by_voice, _("本轮已评价，无需重复评价。"))
    require(
        state.get_speaker_key(payload["voice"]) not in state.evaluations_by_speaker,
        _("该反映人本轮已评价，每人只能评价一次。"),
    )
    is_in_window = state.window_ends is not None and entry.at < state.window_ends
    require(is_late or is_in_window, _("本轮评价已结束。"))
    if act_times.DONE_AT in payload and state.reported_at:
        act_times.require_after_result(act_times.get_act_day(entry), state.reported_at)

    evaluation = EvaluationAnswers(payload["heard"], payload["solved"], payload["satisfied"])
    return replace(state, evaluations_by_voice={**state.evaluations_by_voice, payload["voice"]: evaluation})


def _apply_matter_closed(state: MatterState, entry: EntryData) -> MatterState:
    require(state.phase in JUDGING, _("该事项不在评价期，不能结案。"))
    return replace(
        state,
        phase=Phase.CLOSED,
        outcome=Outcome(entry.payload["outcome"]),
        due=None,
        window_ends=None,
        closed_at=act_times.get_act_time(entry),
        watched=False,
    )


def _apply_outcome_recounted(state: MatterState, entry: EntryData) -> MatterState:
    require(state.phase is Phase.CLOSED, _("该事项尚未结案，无需重新统计。"))
    closed_at = state.closed_at
    if closed_at and act_times.DONE_AT in entry.payload:
        closed_at = min(closed_at, act_times.get_act_time(entry))
    return replace(state, outcome=Outcome(entry.payload["outcome"]), closed_at=closed_at)


def _apply_matter_reopened(state: MatterState, entry: EntryData) -> MatterState:
    require(state.phase in JUDGING | {Phase.CLOSED}, _("该事项仍在办理，无需重办。"))
    payload = entry.payload
    level = payload["level"]
    require(level > state.level or level == MEETING_LEVEL, _("重办的事项须由上一级办理。"))

    reopened_at = act_times.get_act_time(entry)
    return replace(
        state,
        phase=Phase.MEETING if level == MEETING_LEVEL else Phase.OPEN,
        round=state.round + 1,
        level=level,
        holder=payload["holder"],
        due=parse_entry_datetime(payload["due"]),
        clock_start=reopened_at,
        entered_late_at=entry.at if act_times.is_entered_late(entry) else None,
        commitments=(),
        evaluations_by_voice={},
        window_ends=None,
        outcome=Outcome.NONE,
        closed_at=None,
        milestone="",
        **NO_PAUSE,
        paused_days=0,
        # Expired deadlines are dropped.
        hotline_deadlines={voice: end for voice, end in state.hotline_deadlines.items() if end > reopened_at},
    )


def _apply_meeting_held(state: MatterState, entry: EntryData) -> MatterState:
    require(state.phase is Phase.MEETING, _("该事项不是待上会状态。"))
    return replace(
        state,
        phase=Phase.OPEN,
        due=parse_entry_datetime(entry.payload["due"]),
        clock_start=act_times.get_act_time(entry),
    )


def _apply_matter_merged(state: MatterState, entry: EntryData) -> MatterState:
    require(not state.watched, _("该事项正由街道督办。请将另一事项合并到本事项，或先请街道结束督办。"))
    due = state.unpaused_due or state.due
    return replace(
        state,
        phase=Phase.MERGED,
        merged_into=entry.payload["into"],
        phase_before_merge=state.phase,
        due_before_merge=due,
        due=None,
    )


def _apply_matter_unmerged(state: MatterState, entry: EntryData) -> MatterState:
    payload = entry.payload
    phase = Phase(payload.get("phase", Phase.OPEN))  # older entries store no phase
    due = parse_entry_datetime(payload["due"]) if payload["due"] else None
    return replace(
        state, phase=phase, merged_into="", phase_before_merge=None, due_before_merge=None, due=due, **NO_PAUSE
    )


def _apply_supervision_started(state: MatterState, entry: EntryData) -> MatterState:
    return replace(state, watched=True)


def _apply_supervision_ended(state: MatterState, entry: EntryData) -> MatterState:
    guards.require_matter_supervised(is_watched=state.watched)
    return replace(state, watched=False)


def _keep_state_unchanged(state: MatterState, entry: EntryData) -> MatterState:
    return state


_TRANSITIONS: dict[str, Callable[[Any, EntryData], MatterState]] = {
    "opened": _apply_matter_opened,
    "linked": _apply_voice_linked,
    "unlinked": _apply_voice_unlinked,
    "speakers_marked": _apply_evaluator_flags_changed,
    "edited": _apply_title_edited,
    "recategorised": _apply_recategorised,
    "split": _keep_state_unchanged,
    "asked": _apply_unit_assigned,
    "accepted": _apply_matter_accepted,
    handovers.ACCEPTANCE_UNDONE: handovers.apply_acceptance_undone,
    "declined": _apply_matter_declined,
    "promised": commitments.apply_commitment_made,
    "brought_forward": commitments.apply_date_brought_forward,
    "date_proposed": commitments.apply_extension_requested,
    "date_agreed": commitments.apply_extension_approved,
    "date_refused": commitments.apply_extension_refused,
    "milestone": _apply_milestone_set,
    "paused": pausing.apply_clock_paused,
    "resumed": pausing.apply_clock_resumed,
    "reply_recounted": pausing.apply_holiday_skipped,
    "holiday_skipped": pausing.apply_holiday_skipped,
    "late_told": pausing.apply_overdue_escalated,
    tickets.TICKET_DUE_SET: tickets.apply_hotline_deadline_changed,
    "handover_proposed": handovers.apply_handover_proposed,
    "handover_accepted": handovers.apply_handover_accepted,
    "handover_refused": handovers.apply_handover_refused,
    "progress": _keep_state_unchanged,
    "missed": commitments.apply_commitment_missed,
    "released": commitments.apply_commitment_released,
    "delivered": commitments.apply_commitment_delivered,
    "explained": _apply_matter_declared_unsolvable,
    "judged": _apply_evaluation,
    second_thoughts.EVALUATION_UNDONE: second_thoughts.apply_evaluation_undone,
    second_thoughts.EVALUATION_COMPLETED: second_thoughts.apply_evaluation_completed,
    "settled": _apply_matter_closed,
    "recounted": _apply_outcome_recounted,
    "reopened": _apply_matter_reopened,
    "met": _apply_meeting_held,
    "merged": _apply_matter_merged,
    "unmerged": _apply_matter_unmerged,
    withdrawals.SPEAKERS_LEFT: withdrawals.apply_speakers_left,
    withdrawals.MATTER_KEPT: withdrawals.apply_matter_kept,
    withdrawals.MATTER_WITHDRAWN: withdrawals.apply_matter_withdrawn,
    withdrawals.MATTER_TAKEN_UP: withdrawals.apply_matter_taken_up,
    "urged": _keep_state_unchanged,
    "watched": _apply_supervision_started,
    "unwatched": _apply_supervision_ended,
    corrections.MATTER_CORRECTED: corrections.apply_matter_corrected,
    assistance.ASSISTANCE_ASKED: assistance.apply_assistance_asked,
    assistance.ASSISTANCE_REPORTED: assistance.apply_assistance_reported,
    assistance.ASSISTANCE_ENDED: assistance.apply_assistance_ended,
    "discussed": _keep_state_unchanged,
    "replied": _keep_state_unchanged,
    "call_wanted": _keep_state_unchanged,
    "called": _keep_state_unchanged,
    VISIT_ARRANGED: _apply_visit_arranged,
}


def _reset_for_new_deadline(after: MatterState, old_due: datetime | None) -> MatterState:
    """Clear what belonged to the old deadline, after an entry other than a pause or a resume has changed it.

    `unpaused_due` is the deadline from before a running pause, which an early resume goes back to. It is cleared so
    that resuming cannot overwrite the new deadline.

    `escalation_steps` counts the levels that were told of the missed deadline. It starts again unless the deadline
    only came forward. A `due` of None means that the clock is stopped, so stopping or starting it resets the count too.
    """
    is_brought_forward = after.due is not None and old_due is not None and after.due < old_due
    return replace(after, unpaused_due=None, escalation_steps=after.escalation_steps if is_brought_forward else 0)


def _apply_entry_to_own_deadline(before: MatterState | None, entry: EntryData) -> MatterState:
    """Run an entry's transition on a state whose `due` is the matter's own deadline."""
    after = _TRANSITIONS[entry.verb](before, entry)
    if before is not None and after.due != before.due and entry.verb not in {"paused", "resumed"}:
        return _reset_for_new_deadline(after, old_due=before.due)
    return after


def _apply_entry_with_hotline_deadline(state: MatterState | None, entry: EntryData) -> MatterState:
    """Apply a register entry to a matter whose deadline may be capped by that of a hotline ticket.

    If a matter is due on the 20th and its ticket on the 15th, `due` is the 15th and `uncapped_due` the 20th. Without a
    cap, `uncapped_due` is None. The transitions know nothing of caps, so the cap is lifted first and put back after.
    """
    without_cap = tickets.restore_matter_own_deadline(state)
    after = _apply_entry_to_own_deadline(without_cap, entry)

    was_capped = state is not None and state.uncapped_due is not None
    if not after.hotline_deadlines and not was_capped:
        return after

    # Besides capping, this resets `escalation_steps` if the deadline in force has become later than it was in `state`.
    # That can happen when a cap ends, so the call is needed even if the last ticket's deadline has just gone.
    return tickets.cap_with_hotline_deadline(before=state, after=after)


def _require_entry_in_order(state: MatterState | None, entry: EntryData) -> None:
    """Refuse an entry before the matter is opened, a second opening, and a step that is dated before its round."""
    if state is None and entry.verb != "opened":
        raise Refusal(_("该事项尚未受理。"))
    if state is not None and entry.verb == "opened":
        raise Refusal(_("该事项已受理。"))
    if state is not None and act_times.DONE_AT in entry.payload:
        act_times.require_within_round(act_times.get_act_day(entry), state.clock_start)


def _drop_outdated_handover(before: MatterState | None, after: MatterState, entry: EntryData) -> MatterState:
    """End a proposed handover once the matter leaves the phases that allow one, or goes to another unit.

    Undoing the acceptance of a handover also changes the holder. But it restores the proposal on purpose, so that
    change does not count.
    """
    holder_changed = before is not None and after.holder != before.holder and entry.verb != handovers.ACCEPTANCE_UNDONE
    if after.handover and (after.phase not in HANDOVER_PHASES or holder_changed):
        return replace(after, handover="")
    return after


def _note_answer_author(after: MatterState, entry: EntryData) -> MatterState:
    """Remember the login that recorded a unit's answer, because that login may not record the evaluation.

    A commitment with a "resolution" was imposed by a meeting. Whoever recorded it did not answer for the unit.
    """
    is_answer_by_staff = entry.verb in UNIT_ANSWER_EVENT_TYPES and entry.actor.startswith("login:")
    if is_answer_by_staff and "resolution" not in entry.payload:
        return replace(after, answer_authors=after.answer_authors | {entry.actor})
    return after


def _track_rounds_and_undo_data(before: MatterState | None, after: MatterState, entry: EntryData) -> MatterState:
    """Keep the handling rounds up to date, and what is needed to undo a verdict, an acceptance or a result.

    A round is one cycle of answer and evaluation, and begins when the matter is opened or reopened.
    A verdict is a closure, reopening or recount that evaluations caused. It is undone if one of them is taken back.
    """
    verdict = second_thoughts.track_undoable_verdict(before, entry)
    if verdict is not after.verdict:
        after = replace(after, verdict=verdict)

    new_rounds = rounds.update_matter_rounds_for_entry(before, after, entry)
    acceptance = handovers.track_undoable_acceptance(before, after, entry)
    if new_rounds != after.rounds or acceptance != after.acceptance:
        after = replace(after, rounds=new_rounds, acceptance=acceptance)
    return corrections.track_corrections(before, after, entry)


def apply_matter_entry(state: MatterState | None, entry: EntryData) -> MatterState | None:
    """Return a matter's state after one more entry, or raise a refusal if the entry is not allowed.

    Entries of the voice that opened the number (`heard`, `consented` …) leave the state unchanged.
    """
    if entry.verb == NUDGED and state is not None:  # no step of the work, so it ends nobody's way back
        return replace(state, was_nudged=True)

    transition = _TRANSITIONS.get(entry.verb)
    if transition is None:
        return state
    _require_entry_in_order(state, entry)
    if state is not None:
        guards.require_step_possible(state, entry.verb)

    # These entries amend an earlier step. Their transitions return the complete state, with its clock and rounds.
    if entry.verb in _AMENDING_EVENT_TYPES:
        amended = withdrawals.track_wait(transition(state, entry), entry)
        return unit_answers.track_undoable_answer(state, amended, entry)

    is_escalation = entry.verb == "late_told"  # it needs the deadline in force, even if that is a hotline's
    after = transition(state, entry) if is_escalation else _apply_entry_with_hotline_deadline(state, entry)
    after = _drop_outdated_handover(state, after, entry)
    after = withdrawals.track_wait(after, entry)
    after = _note_answer_author(after, entry)
    after = _track_rounds_and_undo_data(state, after, entry)
    return unit_answers.track_undoable_answer(state, after, entry)


def compute_matter_state_from_entries(entries: Iterable[EntryData]) -> MatterState | None:
    """Return the matter state that a thread's entries add up to, or None if no matter was opened."""
    state: MatterState | None = None
    for entry in entries:
        state = apply_matter_entry(state, entry)
    return state
