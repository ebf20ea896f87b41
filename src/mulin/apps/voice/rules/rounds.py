"""Pure rules for a matter's rounds, each one cycle of answer and evaluation, and for their verdicts.

A round begins when the matter is opened or reopened. It is answered when somebody commits, plans, delivers
or explains. It ends when the speakers have evaluated it or the evaluation window closes.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import replace
from enum import StrEnum

from mulin.apps.voice.rules.state import MatterState, RoundResult, RoundState
from mulin.core.records.writing import EntryData

ANSWER_EVENT_TYPES = frozenset({"promised", "milestone", "delivered", "explained"})
SATISFIED_THRESHOLD = 4  # of five: 满意, 很满意
WINDOW_DAYS = 7  # local default; shown with the rule
PAPER_DAYS = 14  # how long after the window a judgement that was written within it can be typed in
UNTOLD_DAYS = 90  # how long after the window a speaker whom nobody told keeps her say
RECURRENCE_DAYS = 90  # how long after the end somebody may say that it is broken again; local default


def _start_round(state: MatterState) -> RoundState:
    return RoundState(state.round, state.holder, state.clock_start, state.due)


def _end_round(last: RoundState, before: MatterState, said: EntryData, result: RoundResult) -> RoundState:
    judged = before.counted.values()
    return replace(
        last,
        ended_at=said.at,
        result=result,
        asked=len(before.speakers),
        judged=len(judged),
        yes=sum(judgement.solved for judgement in judged),
        pleased=sum(judgement.satisfied >= SATISFIED_THRESHOLD for judgement in judged),
    )


def _end_round_on_reopening(last: RoundState, before: MatterState, said: EntryData) -> RoundState:
    if last.ended_at and len(before.counted) <= last.judged:  # and not by a judgement on paper that came in afterwards
        return replace(last, result=RoundResult.AGAIN)
    return replace(_end_round(last, before, said, RoundResult.NOT_SOLVED), ended_at=last.ended_at or said.at)


def track_matter_rounds(before: MatterState | None, after: MatterState, said: EntryData) -> tuple[RoundState, ...]:
    """Return a matter's rounds after one more entry."""
    if before is None:
        return (_start_round(after),)
    *done, last = before.rounds
    if said.verb == "reopened":
        return (*done, _end_round_on_reopening(last, before, said), _start_round(after))
    if said.verb == "settled":
        last = _end_round(last, before, said, RoundResult(said.payload["outcome"]))
    elif said.verb == "recounted":
        last = replace(_end_round(last, before, said, RoundResult(said.payload["outcome"])), ended_at=last.ended_at)
    elif said.verb == "merged":
        last = replace(last, ended_at=said.at, result=RoundResult.MERGED)
    elif said.verb in {"met", "unmerged"}:
        last = replace(_start_round(after), started_at=last.started_at, answered_at=last.answered_at)
    elif last.ended_at is None:
        last = replace(last, unit=after.holder)
        if last.answered_at is None:
            answered = said.at if said.verb in ANSWER_EVENT_TYPES else None
            due = before.due if answered else after.due
            last = replace(last, answered_at=answered, answer_due=due, started_at=after.clock_start)
    return (*done, last)


class Verdict(StrEnum):
    """The speakers' joint verdict on a round."""

    SOLVED = "solved"
    NOT_SOLVED = "not_solved"
    UNJUDGED = "unjudged"


def compute_verdict(speakers: Collection[str], judged: Mapping[str, bool], *, window_over: bool) -> Verdict | None:
    """Return the speakers' joint verdict on a round, or None while it is undecided.

    Everybody who spoke has one say, however often she spoke (`rules/speakers.py`). A matter is judged when all of them
    have judged, or when the window ends; one judgement suffices. It is solved when more than half of those who judged
    say so; a tie is not solved. Silence is never "solved".

    >>> compute_verdict(["a"], {"a": True}, window_over=False)
    <Verdict.SOLVED: 'solved'>
    >>> compute_verdict(["a", "b"], {"a": True}, window_over=False) is None
    True
    >>> compute_verdict(["a", "b"], {"a": True, "b": False}, window_over=False)
    <Verdict.NOT_SOLVED: 'not_solved'>
    >>> compute_verdict(["a"], {}, window_over=True)
    <Verdict.UNJUDGED: 'unjudged'>
    """
    counted = [judged[one] for one in speakers if one in judged]
    if len(counted) < len(speakers) and not window_over:
        return None
    if not counted:
        return Verdict.UNJUDGED if window_over else None
    return Verdict.SOLVED if 2 * sum(counted) > len(counted) else Verdict.NOT_SOLVED
