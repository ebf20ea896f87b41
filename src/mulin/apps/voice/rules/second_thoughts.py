"""State transitions that follow a one-press evaluation: taking it back, and answering the other two questions.

A matter gathers the reports (voices) of residents (speakers) about one problem. Each attempt to solve it is a round.
The speakers evaluate the result, and a verdict then ends the round by closing or reopening the matter. While that can
still be undone, `state.verdict` holds a snapshot of the state from just before it.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import timedelta
from typing import Any

from django.utils.translation import gettext as _

from mulin.apps.voice.rules.rounds import SATISFIED_THRESHOLD
from mulin.apps.voice.rules.state import JUDGING, MatterState, RoundState, UndoableVerdict, parse_entry_datetime
from mulin.core.records.writing import EntryData
from mulin.core.refusals import require

EVALUATION_UNDONE = "judgement_taken_back"
EVALUATION_COMPLETED = "judgement_completed"
VERDICT_EVENT_TYPES = frozenset({"settled", "reopened", "recounted"})
SECOND_THOUGHTS_TIME = timedelta(hours=24)  # how long a speaker can take back an evaluation or add to it
TIME_TO_CHOOSE_AGAIN = timedelta(hours=1)  # left to the speaker even if the evaluation period has just ended


def _find_late_evaluating_voice(closed_state: MatterState) -> str | None:
    """Return the voice whose evaluation arrived after a closed matter's last verdict, or None if none did.

    For example, if the verdict counted two speakers and three have evaluated now, the newest evaluation came late.
    """
    speakers_counted_at_verdict = closed_state.rounds[-1].judged
    if len(closed_state.evaluations_by_speaker) <= speakers_counted_at_verdict:
        return None

    voices_in_order_of_evaluation = list(closed_state.evaluations_by_voice)  # each new evaluation is added at the end
    return voices_in_order_of_evaluation[-1]


def track_undoable_verdict(before: MatterState | None, entry: EntryData) -> UndoableVerdict | None:
    """Return the verdict that taking back an evaluation would undo; None if `entry` is not such a verdict.

    This is called for each new entry with the matter's state `before` it, so a verdict can be undone only until the
    matter moves on. The result names the voices (reports) whose evaluations may be taken back.
    """
    if before is None or entry.verb not in VERDICT_EVENT_TYPES:
        return None

    if before.phase in JUDGING:  # the evaluation period ends with this verdict, and every evaluation contributed
        return UndoableVerdict(entry.at, frozenset(before.evaluations_by_voice), replace(before, verdict=None))

    # The matter was closed already, so this verdict revises an earlier one. It can be undone only if a late evaluation
    # caused it, and not if the problem came back or an evaluated report was unlinked from the matter.
    late_voice = _find_late_evaluating_voice(before)
    if late_voice is None:
        return None
    return UndoableVerdict(entry.at, frozenset({late_voice}), replace(before, verdict=None))


def can_undo_evaluation(state: MatterState, voice: str) -> bool:
    """Return whether a report's evaluation has decided nothing yet, or nothing has happened since it did."""
    if state.phase in JUDGING:
        return voice in state.evaluations_by_voice
    return state.verdict is not None and voice in state.verdict.voices


def apply_evaluation_undone(state: MatterState, entry: EntryData) -> MatterState:
    """Remove a report's evaluation, and return the matter to where it stood before any verdict that followed."""
    voice = entry.payload["voice"]
    require(can_undo_evaluation(state, voice), _("这件事已进入下一步办理，不能重新选择。如有其他情况，请补充说明。"))

    earlier_state = state.verdict.before if state.verdict else state
    remaining = {other: answers for other, answers in earlier_state.evaluations_by_voice.items() if other != voice}
    restored = replace(earlier_state, evaluations_by_voice=remaining)
    if restored.window_ends is None:
        return restored

    open_until = parse_entry_datetime(entry.payload["open_until"])
    return replace(restored, window_ends=max(restored.window_ends, open_until))


def _count_satisfaction(round_state: RoundState, satisfied: int) -> RoundState:
    """Move one evaluation of an ended round from unrated to rated.

    A round's counts are zero until it ends, when they are taken from its evaluations. A running round therefore has
    no `unrated` evaluation to move, and is returned unchanged.
    """
    if not round_state.unrated:
        return round_state
    is_pleased = satisfied >= SATISFIED_THRESHOLD
    return replace(round_state, unrated=round_state.unrated - 1, pleased=round_state.pleased + is_pleased)


def _add_answers_to_evaluation(state: MatterState, voice: str, answers: dict[str, Any]) -> MatterState:
    completed = replace(state.evaluations_by_voice[voice], **answers)
    return replace(state, evaluations_by_voice={**state.evaluations_by_voice, voice: completed})


def _add_satisfaction_to_round(state: MatterState, round_number: int, satisfied: int) -> MatterState:
    rounds = list(state.rounds)
    rounds[round_number - 1] = _count_satisfaction(rounds[round_number - 1], satisfied)
    return replace(state, rounds=tuple(rounds))


def _add_answers_to_state_before_verdict(
    verdict: UndoableVerdict, voice: str, answers: dict[str, Any]
) -> UndoableVerdict:
    """Add the answers to `verdict.before`, the saved state that is restored if the verdict is undone.

    Otherwise they would be lost when a neighbour takes back an evaluation. The saved round needs no update, because it
    takes its counts from the evaluations at the next verdict.
    """
    if voice not in verdict.before.evaluations_by_voice:
        return verdict
    return replace(verdict, before=_add_answers_to_evaluation(verdict.before, voice, answers))


def apply_evaluation_completed(state: MatterState, entry: EntryData) -> MatterState:
    """Add the answers "heard" and "satisfied", which a speaker may give after the one-press evaluation.

    By then the evaluation may have caused a verdict. For example, if it reopened the matter, `payload["round"]` is 1
    while the matter is already in round 2.
    """
    payload = entry.payload
    voice = payload["voice"]
    answers: dict[str, Any] = {name: payload[name] for name in ("heard", "satisfied") if name in payload}

    # The evaluation itself is kept only as long as its round is the current one.
    is_evaluation_kept = payload["round"] == state.round and voice in state.evaluations_by_voice
    if is_evaluation_kept:
        state = _add_answers_to_evaluation(state, voice, answers)

    # A round that has ended has totals of its evaluations.
    if "satisfied" in answers:
        state = _add_satisfaction_to_round(state, payload["round"], answers["satisfied"])

    # The snapshot for undoing a verdict has its own copy of the evaluation.
    if state.verdict:
        state = replace(state, verdict=_add_answers_to_state_before_verdict(state.verdict, voice, answers))
    return state


def find_undone_entries(entries: Sequence[EntryData]) -> set[int]:
    """Return the register positions of the evaluations and verdicts that these entries take back."""
    undoings = [entry.payload for entry in entries if entry.verb == EVALUATION_UNDONE]
    return {payload[name] for payload in undoings for name in ("answer_seq", "verdict_seq")}
