"""The state of a matter: frozen values, made only by folding its entries (`rules/matter.py`)."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from datetime import date, datetime
from enum import StrEnum

from mulin.core.dates import end_of_day

FIRST_RULES = date(2000, 1, 1)  # entries that do not name the version of their class mean the first one
MEETING_LEVEL = 3
DANGER_CLASS = "danger"  # the response class of a danger


class RoundResult(StrEnum):
    """The result with which one round of handling and evaluating a matter ended."""

    RUNNING = ""
    SOLVED = "solved"
    NOT_SOLVED = "not_solved"
    EXPLAINED = "explained"  # the speakers accepted the explanation; it is not solved
    UNJUDGED = "unjudged"  # nobody evaluated; never counted as solved
    AGAIN = "again"  # closed, and then a speaker said that it is broken again
    MERGED = "merged"  # continues in another matter, and is counted there
    WITHDRAWN = "withdrawn"  # nobody asks for it any more; counted in no rate


UNRATED_RESULTS = (RoundResult.MERGED, RoundResult.WITHDRAWN)  # from its end on, such a round is in no rate


@dataclass(frozen=True)
class RoundState:
    """The state of one round of handling a matter: its last unit's uuid and its counts of evaluations."""

    number: int
    unit: str
    started_at: datetime
    answer_due: datetime | None
    answered_at: datetime | None = None
    ended_at: datetime | None = None
    result: RoundResult = RoundResult.RUNNING
    asked: int = 0  # speakers entitled to evaluate
    judged: int = 0
    yes: int = 0  # evaluations that say it is solved
    pleased: int = 0  # evaluations that say satisfied or very satisfied
    unrated: int = 0  # of those judged, how many did not say whether they are satisfied
    missed_due: datetime | None = None  # a deadline that passed unanswered before the urgency was corrected


class Phase(StrEnum):
    """The phase of a matter's life cycle."""

    OPEN = "open"  # opened by a worker; not yet assigned to a unit
    ASKED = "asked"  # assigned to a unit, which has not yet accepted or declined
    ACCEPTED = "accepted"  # the unit has accepted it
    RETURNED = "returned"  # the unit has declined it; the sub-district office must reassign it
    PROMISED = "promised"  # has a commitment with a due date
    PLANNED = "planned"  # in the plan, with a next milestone
    MEETING = "meeting"  # escalated to the top level: a meeting has to take it up
    DONE = "done"  # every commitment is delivered; the speakers are asked to evaluate
    EXPLAINED = "explained"  # the unit has explained why it cannot be done; the speakers may object
    CLOSED = "closed"
    MERGED = "merged"


class Outcome(StrEnum):
    """The outcome with which a matter was closed."""

    NONE = ""
    SOLVED = "solved"
    EXPLAINED = "explained"
    UNJUDGED = "unjudged"
    WITHDRAWN = "withdrawn"  # its last speaker withdrew; neither solved nor overdue


LIVE = frozenset(
    {Phase.OPEN, Phase.ASKED, Phase.ACCEPTED, Phase.RETURNED, Phase.PROMISED, Phase.PLANNED, Phase.MEETING}
)
UNASSIGNED = frozenset({Phase.OPEN, Phase.RETURNED, Phase.MEETING})  # the holder only looks for a unit
VISIT_ARRANGED = "visit_arranged"
IN_THE_PLAN = "已纳入规划："  # begins a milestone that was set under a resolution
JUDGING = frozenset({Phase.DONE, Phase.EXPLAINED})
ANSWERING = frozenset({Phase.ASKED, Phase.ACCEPTED, Phase.PROMISED, Phase.PLANNED, Phase.RETURNED, Phase.OPEN})


@dataclass(frozen=True)
class CommitmentState:
    """The state of one commitment: its owner, content and dates.

    `due` is the date in force. `original_due` is set only if it has changed, `requested_due` while the unit asks for
    a later one, and `unpaused_due` during a pause. Work that was finished without a commitment is listed as
    delivered and not `promised`. An appointment is only a time at which the unit comes to look.
    """

    id: str
    owner: str
    what: str
    due: date
    delivered: bool = False
    original_due: date | None = None
    requested_due: date | None = None
    unpaused_due: date | None = None
    promised: bool = True
    is_appointment: bool = False
    replaced_deadline: datetime | None = None  # the matter's, before an appointment

    def with_due_date(self, day: date, *, unpaused_due: date | None = None) -> CommitmentState:
        """Return a copy of the commitment with another due date, remembering the original one."""
        original_day = self.original_due or self.due
        first = None if original_day == day else original_day
        is_still_wanted = self.requested_due is not None and self.requested_due > day
        wanted = self.requested_due if is_still_wanted else None
        return replace(self, due=day, original_due=first, requested_due=wanted, unpaused_due=unpaused_due)


@dataclass(frozen=True)
class EvaluationAnswers:
    """One resident's answers about a matter's result: felt heard, solved, and satisfaction; None if left out."""

    heard: bool | None
    solved: bool
    satisfied: int | None


@dataclass(frozen=True)
class UndoableVerdict:
    """A closure or reopening that the authors of `voices` can still undo, with the matter's earlier state."""

    at: datetime
    voices: frozenset[str]
    before: MatterState


@dataclass(frozen=True)
class UndoableAcceptance:
    """A unit's acceptance that can still be undone, with the matter's earlier state; `relayed` if by a worker."""

    at: datetime
    relayed: bool
    phase: Phase
    holder: str
    level: int
    involved_units: frozenset[str]
    handover: str


@dataclass(frozen=True)
class UndoableAnswer:
    """A unit's last answer, with the types of the entries that it wrote and the state that it replaced."""

    at: datetime
    actor: str
    verbs: tuple[str, ...]
    before: MatterState


@dataclass(frozen=True)
class ReportedResult:
    """A delivery or explanation of this round, with the commitments that it ended and the state that it replaced."""

    verb: str
    nth: int
    commitments: frozenset[str]
    before: MatterState
    done_at: datetime


@dataclass(frozen=True)
class AssistanceState:
    """The state of an assisting unit; one that is `involved` has worked on the matter and never evaluates it."""

    done: bool = False
    involved: bool = False


@dataclass(frozen=True)
class MatterState:
    """The state of a matter, computed by replaying all its register entries."""

    phase: Phase
    title: str
    klass: str  # the response class, which sets the deadlines
    holder: str  # the uuid of the responsible unit
    level: int  # the escalation level
    due: datetime | None
    clock_start: datetime
    round: int = 1
    voices: tuple[str, ...] = ()
    # From a repeat speaker's later voices to the first one.
    first_voice_by_repeat: Mapping[str, str] = field(default_factory=dict)
    withdrawn_voices: frozenset[str] = frozenset()
    follower_voices: frozenset[str] = frozenset()  # voices whose speakers follow the matter but may not evaluate
    commitments: tuple[CommitmentState, ...] = ()  # of this round
    released_commitment_ids: frozenset[str] = frozenset()  # ended with a revoked resolution
    answer_authors: frozenset[str] = frozenset()  # logins that wrote a unit's answer, in any round
    involved_units: frozenset[str] = frozenset()  # every group that ever accepted or promised; none may evaluate
    # This round's evaluations by voice number, including voices that have since left the matter.
    evaluations_by_voice: dict[str, EvaluationAnswers] = field(default_factory=dict)
    proposed_day: date | None = None  # a requested later date for a milestone, or in old entries for all commitments
    klass_from: date = FIRST_RULES  # the version of the class it was opened under
    pause_limit: int | None = None  # the most days it may be paused in total; None in old entries
    paused_at: datetime | None = None
    paused_days: int = 0  # in total, counting the current pause up to its planned end
    unpaused_due: datetime | None = None  # when the clock would have run out without the running pause
    paused_until: date | None = None
    handover: str = ""  # the unit that is asked to take over; the holder stays responsible until it says yes
    escalation_steps: int = 0  # how many levels up have been notified that the current deadline was missed
    milestone: str = ""
    window_ends: datetime | None = None
    outcome: Outcome = Outcome.NONE
    closed_at: datetime | None = None
    merged_into: str = ""
    phase_before_merge: Phase | None = None  # the phase and deadline at the time of merging, for undoing the merge
    due_before_merge: datetime | None = None
    rounds: tuple[RoundState, ...] = ()
    category: str = ""
    problem_kind: str = ""
    in_home: bool = False
    has_standard_title: bool = False
    arranged_visit: tuple[int, str] | None = None  # the round and the unit for which a worker arranged one
    acceptance: UndoableAcceptance | None = None
    verdict: UndoableVerdict | None = field(default=None, compare=False, repr=False)
    last_answer: UndoableAnswer | None = field(default=None, compare=False, repr=False)
    results: tuple[ReportedResult, ...] = ()  # of this round, for taking one back
    result_counts: Mapping[str, int] = field(default_factory=dict)  # by entry type, over all rounds
    assistants: Mapping[str, AssistanceState] = field(default_factory=dict)  # by the unit's uuid
    watched: bool = False  # supervised by the sub-district office (督办)
    was_nudged: bool = field(default=False, compare=False)  # by a speaker, in any round
    entered_late_at: datetime | None = None  # when the start of this round was typed, if that was on a later day
    hotline_deadlines: Mapping[str, datetime] = field(default_factory=dict)  # by voice
    uncapped_due: datetime | None = None  # when its own clock runs out, while a hotline's deadline is earlier
    withdrawn_at: datetime | None = None  # when its last speaker's withdrawal was typed, until it is kept or ended
    ends_at: datetime | None = None  # when it then ends by itself; never for a danger or a hotline ticket
    phase_before_withdrawal: Phase | None = None  # the phase and deadline when it ended so, for taking it up again
    due_before_withdrawal: datetime | None = None

    @property
    def awaits_withdrawal_decision(self) -> bool:
        """Return whether the last speaker has withdrawn, and a worker has yet to keep or end the matter."""
        return self.withdrawn_at is not None and self.phase in LIVE

    @property
    def is_visit_arranged(self) -> bool:
        """Return whether a worker has arranged the present unit's visit to the flat, in this round."""
        return self.arranged_visit == (self.round, self.holder)

    @property
    def is_held_back(self) -> bool:
        """Return whether nothing goes to units until that decision; work on a danger or a hotline ticket goes on."""
        return self.awaits_withdrawal_decision and self.ends_at is not None

    @property
    def running_due(self) -> datetime | None:
        """Return the deadline by which the matter is chased and shown; one that is held back is never overdue."""
        return None if self.is_held_back else self.due

    @property
    def hotline_due(self) -> datetime | None:
        """Return the earliest hotline deadline among the matter's active voices."""
        ends = (
            end
            for voice, end in self.hotline_deadlines.items()
            if voice in self.voices and voice not in self.withdrawn_voices
        )
        return min(ends, default=None)

    @property
    def reported_at(self) -> datetime | None:
        """Return when the last of this round's results came about."""
        return max((result.done_at for result in self.results), default=None)

    @property
    def own_due(self) -> datetime | None:
        """Return the matter's own deadline, ignoring any hotline's."""
        return self.uncapped_due or self.due

    def get_speaker_key(self, voice: str) -> str:
        """Return the number of the one report that stands for all reports by this report's author."""
        return self.first_voice_by_repeat.get(voice, voice)

    @property
    def speakers(self) -> tuple[str, ...]:
        """Return each resident entitled to evaluate the matter once, leaving out withdrawn reports and followers."""
        if not (self.first_voice_by_repeat or self.withdrawn_voices or self.follower_voices):
            return self.voices
        excluded = self.withdrawn_voices | self.follower_voices
        return tuple(dict.fromkeys(self.get_speaker_key(voice) for voice in self.voices if voice not in excluded))

    @property
    def follower_count(self) -> int:
        """Return the number of voices that follow the matter without evaluating it."""
        return len(self.follower_voices.difference(self.withdrawn_voices).intersection(self.voices))

    @property
    def voices_and_moved_evaluators(self) -> tuple[str, ...]:
        """Return the matter's voices, plus those that evaluated this round and have since moved to another matter."""
        return (*self.voices, *(voice for voice in self.evaluations_by_voice if voice not in self.voices))

    @property
    def evaluations_by_speaker(self) -> dict[str, EvaluationAnswers]:
        """Return each speaker's evaluation of this round; if two voices share a speaker, the last one counts."""
        if not self.evaluations_by_voice:
            return {}

        speakers = set(self.speakers)
        by_speaker = (
            (self.get_speaker_key(voice), evaluation) for voice, evaluation in self.evaluations_by_voice.items()
        )
        return {speaker: evaluation for speaker, evaluation in by_speaker if speaker in speakers}

    @property
    def open_commitments(self) -> tuple[CommitmentState, ...]:
        """Return the undelivered commitments."""
        return tuple(commitment for commitment in self.commitments if not commitment.delivered)

    @property
    def due_without_appointments(self) -> datetime | None:
        """Return the deadline if the open commitments end; an early appointment must not shorten anybody's time."""
        deadlines = [self.due, *(commitment.replaced_deadline for commitment in self.open_commitments)]
        return max(filter(None, deadlines), default=None)

    def without_open_commitments(self) -> MatterState:
        """Return a copy of the state in which nothing is promised, planned or requested any more."""
        return replace(
            self,
            due=self.due_without_appointments,
            commitments=tuple(commitment for commitment in self.commitments if commitment.delivered),
            released_commitment_ids=self.released_commitment_ids | {promise.id for promise in self.open_commitments},
            milestone="",
            proposed_day=None,
        )

    @property
    def can_be_declined(self) -> bool:
        """Return whether the responsible unit has promised nothing, or only to come and look."""
        if self.phase is Phase.PROMISED:
            return all(promise.is_appointment and promise.owner == self.holder for promise in self.open_commitments)
        return self.phase in {Phase.ASKED, Phase.ACCEPTED}

    @property
    def nearest_due(self) -> datetime | None:
        """Return the deadline of the open commitment that is due first, or else the matter's deadline."""
        if not self.open_commitments:
            return self.due
        return end_of_day(min(commitment.due for commitment in self.open_commitments))

    @property
    def latest_requested_day(self) -> date | None:
        """Return the latest requested date that awaits the community's approval."""
        requested_days = [commitment.requested_due for commitment in self.open_commitments if commitment.requested_due]
        return max(requested_days, default=self.proposed_day)


def parse_entry_date(text: str) -> date:
    """Parse an ISO date from an entry's payload."""
    return date.fromisoformat(text)


def parse_entry_datetime(text: str) -> datetime:
    """Parse an ISO datetime from an entry's payload."""
    return datetime.fromisoformat(text)
