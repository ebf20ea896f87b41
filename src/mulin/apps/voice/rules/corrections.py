"""Corrections (更正) of a voice or matter: what they do to a matter's state, and how a history reads with them.

Entries never change. A correction is a further entry that names the wrong step by its type and by how many entries
of that type came before it, as a corrected day does. Its reason and the wrong version are sealed texts.

A matter's deadline is `state.due`. If a hotline (12345) ticket has an earlier one, `hotline_due`, then `due` is capped
to it and the matter's own deadline waits in `uncapped_due`. `own_due` is the matter's own deadline in either case.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from datetime import datetime, timedelta
from enum import StrEnum
from typing import NamedTuple

from django.utils.translation import gettext as _

from mulin.apps.voice.rules import act_times, tickets, unit_answers
from mulin.apps.voice.rules.assistance import ASSISTANCE_REPORTED
from mulin.apps.voice.rules.second_thoughts import EVALUATION_UNDONE
from mulin.apps.voice.rules.state import (
    JUDGING,
    LIVE,
    CommitmentState,
    MatterState,
    Outcome,
    Phase,
    ReportedResult,
    RoundState,
    parse_entry_date,
    parse_entry_datetime,
)
from mulin.core.records.writing import EntryData
from mulin.core.refusals import Refusal, require

MATTER_CORRECTED = "put_right"
VOICE_CORRECTED = "voice_put_right"
CORRECTION_EVENT_TYPES = (MATTER_CORRECTED, VOICE_CORRECTED)
RESULT_EVENT_TYPES = frozenset({"delivered", "explained"})
REPORT_EVENT_TYPES = RESULT_EVENT_TYPES | {"progress", ASSISTANCE_REPORTED}
REPLACEABLE_FACTS = ("text", "ground", "photos")


class Corrected(StrEnum):
    """The part of a voice or matter that a correction puts right."""

    ANSWER = "answer"
    REFERRAL = "referral"
    PHONE = "phone"
    PHOTOS = "photos"
    URGENCY = "urgency"
    REPORT = "report"  # a unit's result, explanation or progress note
    LAST_ANSWER = "last_answer"  # see `rules/unit_answers.py`


class Step(NamedTuple):
    """An entry as it reads after its corrections.

    `nth` counts the earlier entries of its type. `versions` are the positions in the thread of the entry itself and
    of each correction of it; the last one holds the wording in force.
    """

    entry: EntryData
    nth: int
    versions: tuple[int, ...]
    undone: bool = False

    @property
    def name(self) -> str:
        """Return the step's name in a form, such as "delivered_0"."""
        return f"{self.entry.verb}_{self.nth}"


def _move_corrected_facts(correction: Step, wrong: Step) -> tuple[Step, Step]:
    """Return the correction without its new text, ground and photos, and the wrong step with them in place."""
    payload = correction.entry.payload
    right_facts = {name: payload[name] for name in REPLACEABLE_FACTS if name in payload}
    other_facts = {name: value for name, value in payload.items() if name not in right_facts}

    right_entry = replace(wrong.entry, payload=wrong.entry.payload | right_facts)
    corrected = Step(right_entry, wrong.nth, (*wrong.versions, *correction.versions), undone="undone" in payload)
    return correction._replace(entry=replace(correction.entry, payload=other_facts)), corrected


def list_steps(entries: Sequence[EntryData]) -> list[Step]:
    """Return a step for each entry of a thread, with the corrected texts and photos in place of the wrong ones."""
    counts = Counter[str]()
    steps: dict[tuple[str, int], Step] = {}
    for position, entry in enumerate(entries):
        nth = counts[entry.verb]
        counts[entry.verb] += 1
        steps[entry.verb, nth] = Step(entry, nth, versions=(position,))
        if entry.verb not in CORRECTION_EVENT_TYPES:
            continue

        target = (entry.payload.get("verb", ""), entry.payload.get("nth", 0))
        if target not in steps:  # it corrects no step, or one of a type that the caller left out
            continue

        correction, corrected = _move_corrected_facts(correction=steps[entry.verb, nth], wrong=steps[target])
        steps[target] = corrected
        steps[entry.verb, nth] = correction

        # An answer that was taken back may have written a second entry.
        for other_verb, other_nth in entry.payload.get("with", ()):
            if (other_verb, other_nth) in steps:
                steps[other_verb, other_nth] = steps[other_verb, other_nth]._replace(undone=True)
    return list(steps.values())


def iter_standing_entries(entries: Sequence[EntryData]) -> Iterator[tuple[int, EntryData]]:
    """Yield the corrected entries that were not taken back, each with the position of the entry that words it."""
    for step in list_steps(entries):
        if not step.undone:
            yield step.versions[-1], step.entry


def list_current_reports(entries: Sequence[EntryData]) -> list[Step]:
    """Return the results and progress notes of a matter's current round, newest first.

    A round is one attempt to solve the matter, and each reopening starts a new one. A speaker may take back the
    evaluation that reopened the matter, and the previous round is then the current one again.
    """
    reports: list[Step] = []
    previous_round: list[Step] = []
    for step in list_steps(entries):
        if step.entry.verb == "reopened":
            previous_round = reports
            reports = []
        elif step.entry.verb == EVALUATION_UNDONE and not reports:
            # This round has no result to evaluate yet, so the undone evaluation is one that led to the reopening.
            reports = previous_round
        elif step.entry.verb in REPORT_EVENT_TYPES:
            reports.append(step)
    return reports[::-1]


def _remember_result(before: MatterState, after: MatterState, entry: EntryData) -> MatterState:
    """Add a reported result to the state, with all that is needed to take it back."""
    verb = entry.verb
    newly_delivered_ids = frozenset(
        commitment.id
        for commitment in after.commitments
        if commitment.delivered and commitment not in before.commitments
    )
    nth = before.result_counts.get(verb, 0)
    result = ReportedResult(
        verb,
        nth,
        commitments=newly_delivered_ids,
        before=replace(before, results=()),
        done_at=act_times.get_act_time(entry),
    )
    return replace(after, results=(*before.results, result), result_counts={**before.result_counts, verb: nth + 1})


def _hold_round_to_missed_deadline(state: MatterState) -> MatterState:
    """Keep a round late if it had already missed its deadline when the urgency was corrected.

    A round's first answer is measured against `answer_due`, which normally follows the matter's deadline after every
    entry. A correction may move that deadline later, so `answer_due` is set back to `missed_due`, the one missed.
    """
    *earlier, current = state.rounds
    if current.missed_due is None or current.answer_due == current.missed_due:
        return state
    return replace(state, rounds=(*earlier, replace(current, answer_due=current.missed_due)))


def track_corrections(before: MatterState | None, after: MatterState, entry: EntryData) -> MatterState:
    """Remember what a reported result replaced, and hold a round to a deadline that it missed before a correction."""
    if before is not None and entry.verb in RESULT_EVENT_TYPES:
        after = _remember_result(before, after, entry)
    elif entry.verb == "reopened":  # the results of an earlier round cannot be taken back
        after = replace(after, results=())
    return _hold_round_to_missed_deadline(after)


def find_obstacle_to_correcting_report(phase: str, outcome: str, *, judged: bool) -> str:
    """Return why a matter's results can no longer be corrected, or "" while no speaker has answered."""
    if phase == Phase.MERGED:
        return _("该事项已合并到其他事项，请先取消合并。")
    if outcome == Outcome.WITHDRAWN:
        return _("该事项已按撤回结案，请先恢复办理。")
    if judged or outcome not in {Outcome.NONE, Outcome.UNJUDGED}:
        return _("反映人已评价，不能再更正。如需说明，请使用“答复反映人”。")
    return ""


def _resume_handling(state: MatterState, before: MatterState) -> MatterState:
    """Return a finished matter to the phase, clock and round that it had before its last result."""
    return replace(
        state,
        phase=before.phase,
        due=before.own_due,  # without a hotline's deadline, which the caller applies again
        uncapped_due=None,
        escalation_steps=before.escalation_steps,
        proposed_day=before.proposed_day,
        milestone=before.milestone,
        handover=before.handover,
        paused_at=before.paused_at,
        paused_until=before.paused_until,
        unpaused_due=before.unpaused_due,
        watched=state.watched and before.watched,  # a supervision (督办) that has ended since does not start again
        window_ends=None,
        outcome=Outcome.NONE,
        closed_at=None,
        rounds=before.rounds,
    )


def _reopen_commitments(commitments: Sequence[CommitmentState], result: ReportedResult) -> tuple[CommitmentState, ...]:
    """Return the commitments with those that a result delivered open again.

    When a unit finishes work that it never promised, the result itself adds a delivered commitment for that work.
    Such a commitment is dropped, because nothing was owed before the result.
    """
    ids_delivered_by_result = result.commitments
    ids_promised_before = {commitment.id for commitment in result.before.commitments}
    reopened = []
    for commitment in commitments:
        if commitment.id not in ids_delivered_by_result:
            reopened.append(commitment)
        elif commitment.id in ids_promised_before:
            reopened.append(replace(commitment, delivered=False))
    return tuple(reopened)


def _get_result_to_take_back(state: MatterState, entry: EntryData) -> ReportedResult:
    """Return the result of this round that an entry names, refusing one that cannot be taken back.

    A result is "delivered" (a unit finished its part) or "explained" (the matter cannot be solved). Deliveries are
    independent of each other, so any of them can be taken back. An explanation ends the work on the whole matter, so
    it must be taken back before any earlier result.
    """
    target = (entry.payload["verb"], entry.payload["nth"])
    result = next((result for result in state.results if (result.verb, result.nth) == target), None)
    if result is None:
        raise Refusal(_("无法撤回：该操作已撤回，或已有后续操作。"))

    last_result = state.results[-1]
    require(result is last_result or last_result.verb == "delivered", _("请先撤回之后提交的“无法办理”。"))
    return result


def _remove_result(state: MatterState, result: ReportedResult) -> MatterState:
    """Drop a result, and reopen the commitments that it delivered."""
    remaining_results = tuple(other for other in state.results if other is not result)
    return replace(state, commitments=_reopen_commitments(state.commitments, result), results=remaining_results)


def _fit_phase_to_commitments(state: MatterState) -> MatterState:
    """Make a matter PROMISED, and due with its nearest commitment, if and only if it has open commitments."""
    if state.open_commitments:
        return replace(state, phase=Phase.PROMISED, due=state.nearest_due, milestone="")
    if state.phase is Phase.PROMISED:
        return replace(state, phase=Phase.ACCEPTED)
    return state


def _take_back_finishing_result(state: MatterState, result: ReportedResult) -> MatterState:
    """Take back the result that finished a matter, by returning to the phase and deadline saved just before it."""
    restored = _remove_result(_resume_handling(state, result.before), result)
    if restored.phase is Phase.PROMISED and not restored.open_commitments:
        return replace(restored, phase=Phase.ACCEPTED)
    return restored


def _take_back_earlier_result(state: MatterState, result: ReportedResult) -> MatterState:
    """Take back a result of a matter that a later result has finished.

    The matter runs again as it did just before it was finished. Its phase and deadline of that time did not allow for
    the commitments that reopen now, so they are worked out again.
    """
    finishing_result = state.results[-1]
    running_again = _resume_handling(state, finishing_result.before)
    return _fit_phase_to_commitments(_remove_result(running_again, result))


def _apply_result_taken_back(state: MatterState, entry: EntryData) -> MatterState:
    """Return a matter's state without one of this round's results."""
    result = _get_result_to_take_back(state, entry)
    is_finished = state.phase in JUDGING | {Phase.CLOSED}
    if not is_finished:
        return _fit_phase_to_commitments(_remove_result(state, result))
    if result is state.results[-1]:
        return _take_back_finishing_result(state, result)
    return _take_back_earlier_result(state, result)


def _shift_unpaused_due(state: MatterState, new_due: datetime) -> datetime | None:
    """Move the deadline that a paused matter would have without its pause by as much as its deadline moves."""
    shift = new_due - state.due if state.due else timedelta()
    return state.unpaused_due + shift if state.unpaused_due else None


def _set_round_deadline(current: RoundState, new_due: datetime, *, was_missed: bool) -> RoundState:
    """Give an unanswered round a new `answer_due`, the deadline against which its first answer is measured.

    A round that has already missed its deadline keeps that one, as `missed_due`, so that it stays late.
    """
    if current.answered_at is not None:
        return current

    missed_due = current.missed_due
    if not missed_due and was_missed:
        missed_due = current.answer_due
    return replace(current, missed_due=missed_due, answer_due=missed_due or new_due)


def _apply_urgency_corrected(state: MatterState, entry: EntryData) -> MatterState:
    """Return a matter's state in another response class, with the dates that `correct_matter_urgency` computed.

    The payload has the matter's own new deadline as "due", and the new dates of commitments by id as "days". It has
    the key "missed" if the old deadline had already passed. Both `state` and the returned state hold the matter's own
    deadline in `due`; the caller caps it with a hotline's afterwards.
    """
    payload = entry.payload
    require(state.phase in LIVE, _("该事项不在办理中，无需更正紧急程度。"))
    require(payload["class"] != state.klass, _("紧急程度没有变化。"))

    new_day_by_id = {promise_id: parse_entry_date(day) for promise_id, day in payload["days"].items()}
    commitments = tuple(
        commitment.with_due_date(new_day_by_id[commitment.id]) if commitment.id in new_day_by_id else commitment
        for commitment in state.commitments
    )
    own_due = parse_entry_datetime(payload["due"])
    capped_due = min(own_due, state.hotline_due) if state.hotline_due else own_due  # the deadline that will be in force
    *earlier, current = state.rounds
    current = _set_round_deadline(current, capped_due, was_missed="missed" in payload)
    is_still_overdue = capped_due <= entry.at

    return replace(
        state,
        klass=payload["class"],
        klass_from=parse_entry_date(payload["class_from"]),
        pause_limit=payload["pause_days"],
        commitments=commitments,
        due=own_due,
        unpaused_due=_shift_unpaused_due(state, own_due),
        escalation_steps=state.escalation_steps if is_still_overdue else 0,  # otherwise the escalation starts again
        rounds=(*earlier, current),
    )


def _apply_to_own_deadline(
    correct: Callable[[MatterState, EntryData], MatterState], state: MatterState, entry: EntryData
) -> MatterState:
    """Lift any hotline's cap from a matter's deadline, apply `correct`, and then cap the new deadline again."""
    uncapped = tickets.restore_matter_own_deadline(state) or state  # never None here; `or state` narrows the type
    corrected = correct(uncapped, entry)
    # `before=None` keeps the `escalation_steps` that `correct` has set.
    return tickets.cap_with_hotline_deadline(before=None, after=corrected)


def _apply_report_corrected(state: MatterState, entry: EntryData) -> MatterState:
    """Return a matter's state after a unit's report was reworded, or its result taken back."""
    obstacle = find_obstacle_to_correcting_report(state.phase, state.outcome, judged=bool(state.evaluations_by_speaker))
    require(not obstacle, obstacle)

    is_taken_back = "undone" in entry.payload
    if not is_taken_back:
        return state  # only the report's text or photos change

    # The check above ignores evaluations that no longer count, such as that of a withdrawn voice. Those allow a
    # rewording, but they still prevent taking a result back.
    require(not state.evaluations_by_voice, _("反映人已评价，不能再更正。如需说明，请使用“答复反映人”。"))
    return _apply_to_own_deadline(_apply_result_taken_back, state, entry)


def apply_matter_corrected(state: MatterState, entry: EntryData) -> MatterState:
    """Return a matter's state after a correction of its urgency, or of a unit's report or last answer."""
    if entry.payload["what"] == Corrected.LAST_ANSWER:
        return unit_answers.apply_answer_taken_back(state)

    # `verdict` holds a snapshot of the state, which is restored if a speaker takes back an evaluation. Restoring it
    # would lose this correction, so it is dropped.
    state = replace(state, verdict=None)
    if entry.payload["what"] == Corrected.URGENCY:
        return _apply_to_own_deadline(_apply_urgency_corrected, state, entry)
    return _apply_report_corrected(state, entry)
