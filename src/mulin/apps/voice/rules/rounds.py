"""Pure rules for a matter's rounds, each one cycle of answer and evaluation, and for their verdicts.

A round begins when the matter is opened or reopened. It is answered when somebody commits, plans, delivers
or explains. It ends when the speakers have evaluated it or the evaluation window closes.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import replace
from enum import StrEnum

from mulin.apps.voice.rules.act_times import DONE_AT, get_act_time
from mulin.apps.voice.rules.state import MatterState, RoundResult, RoundState
from mulin.apps.voice.rules.withdrawals import MATTER_TAKEN_UP, MATTER_WITHDRAWN
from mulin.core.records.writing import EntryData

ANSWER_EVENT_TYPES = frozenset({"promised", "milestone", "delivered", "explained"})
SATISFIED_THRESHOLD = 4  # of five: 满意, 很满意
WINDOW_DAYS = 7  # local default; shown with the rule
PAPER_DAYS = 14  # how long after the window an evaluation written within it can be typed in
UNTOLD_DAYS = 90  # how long after the window a speaker who was never notified may still evaluate
RECURRENCE_DAYS = 90  # how long after the end somebody may say that it is broken again; local default


def _start_matter_round(state: MatterState) -> RoundState:
    return RoundState(number=state.round, unit=state.holder, started_at=state.clock_start, answer_due=state.due)


def _end_matter_round(last: RoundState, before: MatterState, entry: EntryData, result: RoundResult) -> RoundState:
    """Return the round `last` as ended, with the counts of the evaluations in `before`, the state before the entry."""
    evaluations = before.evaluations_by_speaker.values()
    ratings = [evaluation.satisfied for evaluation in evaluations if evaluation.satisfied is not None]
    return replace(
        last,
        ended_at=get_act_time(entry),
        result=result,
        asked=len(before.speakers),
        judged=len(evaluations),
        yes=sum(evaluation.solved for evaluation in evaluations),
        pleased=sum(rating >= SATISFIED_THRESHOLD for rating in ratings),
        unrated=len(evaluations) - len(ratings),
    )


def _recount_matter_round(last: RoundState, before: MatterState, entry: EntryData, result: RoundResult) -> RoundState:
    """Count an ended round again; it keeps the time it ended, unless its speakers turn out to have decided sooner."""
    recounted = _end_matter_round(last, before, entry, result)
    if DONE_AT not in entry.payload or last.ended_at is None:
        return replace(recounted, ended_at=last.ended_at)
    return replace(recounted, ended_at=min(last.ended_at, get_act_time(entry)))


def _end_round_on_reopening(last: RoundState, before: MatterState, entry: EntryData) -> RoundState:
    """Return the round `last` as it stands once its matter is reopened.

    A round's `judged` is the number of evaluations when it was ended or last recounted. If the matter has more than
    that now, a late evaluation has arrived since.
    """
    if last.ended_at is None:  # the speakers' verdict ends the round
        return _end_matter_round(last, before, entry, RoundResult.NOT_SOLVED)

    has_late_evaluation = len(before.evaluations_by_speaker) > last.judged
    if has_late_evaluation:  # it overturned the verdict
        return _recount_matter_round(last, before, entry, RoundResult.NOT_SOLVED)

    # No new evaluation caused the reopening, so the problem is taken to have come back.
    return replace(last, result=RoundResult.AGAIN)


def _update_running_round(last: RoundState, before: MatterState, after: MatterState, entry: EntryData) -> RoundState:
    """Follow the responsible unit and, until the round is first answered, its clock."""
    if last.answered_at is not None:
        return replace(last, unit=after.holder)

    answered_at = get_act_time(entry) if entry.verb in ANSWER_EVENT_TYPES else None
    # An answer may move the deadline, so it is measured against the one that stood before.
    due = before.due if answered_at else after.due
    return replace(last, unit=after.holder, answered_at=answered_at, answer_due=due, started_at=after.clock_start)


def update_matter_rounds_for_entry(
    before: MatterState | None, after: MatterState, entry: EntryData
) -> tuple[RoundState, ...]:
    """Return a matter's handling rounds (answer, then evaluation) after one more register entry."""
    if before is None:
        return (_start_matter_round(after),)

    *earlier, last = before.rounds
    if entry.verb == "reopened":
        return (*earlier, _end_round_on_reopening(last, before, entry), _start_matter_round(after))

    if entry.verb == "settled":
        last = _end_matter_round(last, before, entry, RoundResult(entry.payload["outcome"]))
    elif entry.verb == "recounted":
        last = _recount_matter_round(last, before, entry, RoundResult(entry.payload["outcome"]))
    elif entry.verb == "merged":
        last = replace(last, ended_at=get_act_time(entry), result=RoundResult.MERGED)
    elif entry.verb == MATTER_WITHDRAWN:
        last = replace(last, ended_at=get_act_time(entry), result=RoundResult.WITHDRAWN)
    elif entry.verb == MATTER_TAKEN_UP:
        last = _update_running_round(replace(last, ended_at=None, result=RoundResult.RUNNING), before, after, entry)
    elif entry.verb in {"met", "unmerged"}:  # after a meeting, or an undone merge, the same round runs again
        last = replace(_start_matter_round(after), started_at=last.started_at, answered_at=last.answered_at)
    elif last.ended_at is None:
        last = _update_running_round(last, before, after, entry)
    return (*earlier, last)


class Verdict(StrEnum):
    """The reporting residents' joint verdict on one round of handling a matter."""

    SOLVED = "solved"
    NOT_SOLVED = "not_solved"
    UNJUDGED = "unjudged"


def compute_joint_evaluation_verdict(
    speakers: Collection[str], judged: Mapping[str, bool], *, window_over: bool
) -> Verdict | None:
    """Return the reporting residents' joint verdict on a round of handling a matter, or None while undecided.

    `judged` maps each speaker who has evaluated to whether it is solved; several voices of one speaker count once
    (`rules/speakers.py`). The round is decided when all have evaluated or the window ends. It is solved if more than
    half of the evaluations say so; a tie is not solved, and without any evaluation it is `UNJUDGED`.

    >>> compute_joint_evaluation_verdict(["a"], {"a": True}, window_over=False)
    <Verdict.SOLVED: 'solved'>
    >>> compute_joint_evaluation_verdict(["a", "b"], {"a": True}, window_over=False) is None
    True
    >>> compute_joint_evaluation_verdict(["a", "b"], {"a": True, "b": False}, window_over=False)
    <Verdict.NOT_SOLVED: 'not_solved'>
    >>> compute_joint_evaluation_verdict(["a"], {}, window_over=True)
    <Verdict.UNJUDGED: 'unjudged'>
    """
    counted = [judged[speaker] for speaker in speakers if speaker in judged]
    if len(counted) < len(speakers) and not window_over:
        return None
    if not counted:
        return Verdict.UNJUDGED if window_over else None
    return Verdict.SOLVED if 2 * sum(counted) > len(counted) else Verdict.NOT_SOLVED
