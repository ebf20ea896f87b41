"""A matter's next steps: who must do what, since when and by when. They follow from its state, never from the clock."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, datetime, timedelta
from enum import StrEnum
from typing import NamedTuple

from mulin.apps.voice.rules import deadlines
from mulin.apps.voice.rules.assistance import ASSISTANCE_ASKED
from mulin.apps.voice.rules.reminders import CHASING_EVENT_TYPES, list_unanswered_nudges
from mulin.apps.voice.rules.state import IN_THE_PLAN, JUDGING, LIVE, MatterState, Phase, parse_entry_date
from mulin.core.dates import end_of_day, start_of_day, to_deadline_day, to_local_date
from mulin.core.records.writing import EntryData


class Party(StrEnum):
    """Who takes a step. The community is that of the matter's place, so its steps follow a matter that is moved."""

    COMMUNITY = "community"
    OFFICE = "office"
    UNIT = "unit"
    SPEAKERS = "speakers"


class Act(StrEnum):
    """What a step is. Of several steps, a page names the first in this order."""

    DECIDE = "decide"  # whether to go on after the last speaker has withdrawn
    REASSIGN = "reassign"
    TELL = "tell"  # a unit that is not known to have its message
    ARRANGE = "arrange"  # the visit of a unit that has no way to find the flat
    REVIEW = "review"  # a request for more time
    TAKE = "take"  # answer a proposed handover
    ASSIGN = "assign"
    MEET = "meet"
    HANDLE = "handle"  # the committee's or the office's own work
    ACCEPT = "accept"
    PROMISE = "promise"
    DELIVER = "deliver"
    MILESTONE = "milestone"
    EVALUATE = "evaluate"
    ASSIST = "assist"
    FOLLOW_UP = "follow_up"  # on somebody else's work
    SUPERVISE = "supervise"  # the office, once an overdue matter is reported to it


class StepTask(StrEnum):
    """A step's name on 待办. Claims, addresses and saved filters hold it, so it must not change."""

    NONE = ""  # the call list and the meeting have tasks of their own
    WITHDRAWN = "voice.withdrawn"
    ASSIGN = "voice.assign"
    ESCALATED = "voice.escalated"
    RETURNED = "voice.returned"
    URGENT = "voice.dispatch_urgent"
    CALL = "voice.dispatch_call"
    FAILED = "voice.dispatch_failed"
    ARRANGE = "voice.arrange_visit"
    REVIEW = "voice.later_day"
    HANDLE = "voice.handle"
    OFFICE_HANDLE = "voice.office_handle"
    PROMISE_DUE = "voice.promise_due"
    MILESTONE = "voice.milestone"
    OVERDUE = "voice.overdue"
    NUDGED = "voice.nudged"
    SUPERVISE = "voice.supervise"
    UNIT_ACCEPT = "voice.unit_accept"
    UNIT_PROMISE = "voice.unit_promise"
    UNIT_DELIVER = "voice.unit_deliver"
    UNIT_MILESTONE = "voice.unit_milestone"
    UNIT_ASSIST = "voice.assist"


# The tasks of whoever handles a matter (经办人). Of a matter's tasks, the first in this order names her.
HANDLERS_TASKS: tuple[str, ...] = (
    *(StepTask.WITHDRAWN, StepTask.ASSIGN, StepTask.ESCALATED, StepTask.RETURNED),
    *(StepTask.OFFICE_HANDLE, StepTask.HANDLE, StepTask.URGENT, StepTask.FAILED, StepTask.CALL),
    *(StepTask.PROMISE_DUE, StepTask.OVERDUE, StepTask.MILESTONE, StepTask.REVIEW, StepTask.NUDGED),
    StepTask.ARRANGE,
)


class Step(NamedTuple):
    """One next step of a matter."""

    party: Party
    act: Act
    task: StepTask
    due: datetime | None
    since: datetime | None = None  # from when it is a task; None: at once
    unit: str = ""  # the uuid of the unit that takes the step, or that it is about
    commitment: str = ""
    barred: frozenset[str] = frozenset()  # the logins and units that must leave it to others


class UnprovedMessage(NamedTuple):
    """What a unit was sent, or cannot be sent, and is not known to have."""

    unit: str
    call_from: datetime
    has_failed: bool = False


@dataclass(frozen=True)
class StepFacts:
    """All that a matter's next steps depend on."""

    state: MatterState
    entries: Sequence[EntryData] = ()  # may be left out unless `depends_on_entries`
    own_units: Mapping[str, Party] = field(default_factory=dict)  # the committees and the office, by uuid
    unproved: Sequence[UnprovedMessage] = ()
    is_urgent: bool = False
    is_holder_dissolved: bool = False
    can_unit_find_flat: bool = True  # a speaker lets it read her door or ring her

    def get_party(self, unit: str) -> Party:
        """Return who does a unit's work."""
        return self.own_units.get(unit, Party.UNIT)

    @property
    def overseer(self) -> Party:
        """Who assigns the matter and follows it up: the community, until 未解决 has taken it to the office."""
        is_with_office = self.get_party(self.state.holder) is Party.OFFICE
        return Party.OFFICE if is_with_office and self.state.round > 1 else Party.COMMUNITY


_OWN_TASKS = {Party.COMMUNITY: StepTask.HANDLE, Party.OFFICE: StepTask.OFFICE_HANDLE}
_UNIT_AT_WORK = frozenset({Phase.ASKED, Phase.ACCEPTED, Phase.PROMISED})
_TIME_TO_DECIDE = timedelta(days=1)


def _has_milestone_under_resolution(state: MatterState) -> bool:
    return state.phase is Phase.PROMISED and state.milestone.startswith(IN_THE_PLAN)


def depends_on_entries(state: MatterState) -> bool:
    """Return whether a matter's steps depend on who wrote an entry or when, which its state does not hold."""
    is_reported_to_office = state.escalation_steps >= deadlines.OFFICE
    has_dated_step = state.latest_requested_day or state.assistants or _has_milestone_under_resolution(state)
    return state.phase in LIVE and bool(has_dated_step or is_reported_to_office or state.was_nudged or state.in_home)


def _find_last_entry(facts: StepFacts, *verbs: str, **values: object) -> EntryData | None:
    """Return the last entry of these types whose payload has the values; an older release's may lack the keys."""
    for entry in reversed(facts.entries):
        if entry.verb in verbs and all(entry.payload.get(name, value) == value for name, value in values.items()):
            return entry
    return None


def _allow_day_of_entry(due: datetime | None, entry: EntryData | None) -> datetime | None:
    """Return a deadline, or the end of the day on which the step arose if that is later: none arrives overdue."""
    if due is None or entry is None or entry.at < due:
        return due
    return end_of_day(to_local_date(entry.at))


def _build_urgent_step(facts: StepFacts, party: Party, act: Act, unit: str = "") -> Step:
    return Step(party, act, StepTask.URGENT, end_of_day(to_local_date(facts.state.clock_start)), unit=unit)


def _iter_calls(facts: StepFacts) -> Iterator[Step]:
    for message in facts.unproved:
        if facts.is_urgent:
            yield _build_urgent_step(facts, Party.COMMUNITY, Act.TELL, message.unit)
        elif facts.get_party(message.unit) is Party.UNIT:  # the others have the work on their own list
            due = end_of_day(to_local_date(message.call_from))
            task, since = (StepTask.FAILED, None) if message.has_failed else (StepTask.CALL, message.call_from)
            yield Step(Party.COMMUNITY, Act.TELL, task, due, since, message.unit)


def _build_assignment(facts: StepFacts) -> Step:
    state = facts.state
    if state.phase is Phase.RETURNED:
        step = Step(facts.overseer, Act.REASSIGN, StepTask.RETURNED, state.due)
    else:
        task = StepTask.ESCALATED if facts.overseer is Party.OFFICE else StepTask.ASSIGN
        step = Step(facts.overseer, Act.ASSIGN, task, state.due)
    return _build_urgent_step(facts, step.party, step.act) if facts.is_urgent else step


def _iter_visit_arrangement(facts: StepFacts) -> Iterator[Step]:
    """Yield the community's step to bring a unit and a resident together, if the unit cannot find her flat."""
    state = facts.state
    is_with_unit = state.phase in _UNIT_AT_WORK and facts.get_party(state.holder) is Party.UNIT
    if not state.in_home or not is_with_unit or facts.can_unit_find_flat or state.is_visit_arranged:
        return

    # The unit can do nothing before it, so it is due on the day on which the unit got the job.
    handing = _find_last_entry(facts, "asked", "handover_accepted", "reopened")
    due = end_of_day(to_local_date(handing.at if handing else state.clock_start))
    yield Step(Party.COMMUNITY, Act.ARRANGE, StepTask.ARRANGE, due, unit=state.holder)


def _iter_reviews(facts: StepFacts) -> Iterator[Step]:
    """Yield a step for each request for more time; its author and the units that work on the matter are barred."""
    state = facts.state

    def build_review(due: datetime | None, request: EntryData | None, unit: str, commitment: str = "") -> Step:
        barred = state.involved_units | ({request.actor} if request else set())
        due = _allow_day_of_entry(due, request)
        return Step(Party.COMMUNITY, Act.REVIEW, StepTask.REVIEW, due, None, unit, commitment, barred)

    if state.phase is Phase.PLANNED and state.proposed_day:
        yield build_review(state.due, _find_last_entry(facts, "date_proposed", "milestone"), state.holder)

    waiting = [promise for promise in state.open_commitments if promise.requested_due]
    if state.proposed_day and state.open_commitments:  # an earlier release's request, which names no commitment
        waiting = [max(state.open_commitments, key=lambda promise: promise.due)]
    for promise in waiting:
        request = _find_last_entry(facts, "date_proposed", id=promise.id)
        yield build_review(end_of_day(promise.due), request, promise.owner, promise.id)


def _build_work(facts: StepFacts, unit: str, act: Act, unit_task: StepTask, due: datetime | None) -> Step:
    party = facts.get_party(unit)
    return Step(party, act, _OWN_TASKS.get(party, unit_task), due, unit=unit)


def _cap_at_hotline_deadline(state: MatterState, day: date) -> datetime:
    return min(end_of_day(day), state.hotline_due or end_of_day(day))


def _iter_promised_work(facts: StepFacts) -> Iterator[Step]:
    """Yield the open commitments, and for each that is somebody else's a follow-up from its day."""
    state = facts.state
    own_parties = set()
    for promise in sorted(state.open_commitments, key=lambda promise: promise.due):
        party = facts.get_party(promise.owner)
        due = _cap_at_hotline_deadline(state, promise.due)
        if party is Party.UNIT:
            yield Step(party, Act.DELIVER, StepTask.UNIT_DELIVER, due, unit=promise.owner, commitment=promise.id)
        elif party not in own_parties:  # one task, by the nearest day
            own_parties.add(party)
            yield Step(party, Act.HANDLE, _OWN_TASKS[party], due, unit=promise.owner)

        if party is not facts.overseer:
            since = min(start_of_day(promise.due), due)
            yield Step(facts.overseer, Act.FOLLOW_UP, StepTask.PROMISE_DUE, due, since, promise.owner, promise.id)


def _build_holders_work(facts: StepFacts) -> Step:
    """Return what the responsible unit owes before it has promised anything; nobody signs for their own matter."""
    state = facts.state
    party = facts.get_party(state.holder)
    if party is not Party.UNIT:
        return Step(party, Act.HANDLE, _OWN_TASKS[party], state.due, unit=state.holder)
    if state.phase is Phase.ASKED:
        return Step(party, Act.ACCEPT, StepTask.UNIT_ACCEPT, state.due, unit=state.holder)
    if state.phase is Phase.ACCEPTED:
        return Step(party, Act.PROMISE, StepTask.UNIT_PROMISE, state.due, unit=state.holder)

    last_day_begins = start_of_day(to_deadline_day(state.due)) if state.due else None
    return Step(party, Act.MILESTONE, StepTask.UNIT_MILESTONE, state.due, last_day_begins, state.holder)


def _iter_milestone_under_resolution(facts: StepFacts) -> Iterator[Step]:
    """Yield the follow-up of a milestone that is not the deadline; a report on its day or later ends it."""
    state = facts.state
    milestone = _find_last_entry(facts, "milestone")
    if milestone is None or not _has_milestone_under_resolution(state):
        return

    day = parse_entry_date(milestone.payload["due"])
    report = _find_last_entry(facts, "progress")
    if report is None or to_local_date(report.at) < day:
        since = start_of_day(day)
        if state.paused_until:
            since = max(since, end_of_day(state.paused_until))
        yield Step(facts.overseer, Act.FOLLOW_UP, StepTask.MILESTONE, end_of_day(day), since, state.holder)


def _iter_main_work(facts: StepFacts) -> Iterator[Step]:
    state = facts.state
    follow_up = Step(facts.overseer, Act.FOLLOW_UP, StepTask.OVERDUE, state.due, state.due, state.holder)
    if state.phase in {Phase.OPEN, Phase.RETURNED}:
        yield _build_assignment(facts)
        if facts.get_party(state.holder) is Party.OFFICE and facts.overseer is not Party.OFFICE:
            yield follow_up._replace(party=Party.OFFICE)  # it answers for a returned matter
    elif state.phase is Phase.MEETING:
        yield Step(Party.COMMUNITY, Act.MEET, StepTask.NONE, state.due)
        yield follow_up
    elif state.phase is Phase.PROMISED:
        yield from _iter_promised_work(facts)
        yield from _iter_milestone_under_resolution(facts)
    else:
        work = _build_holders_work(facts)
        yield work
        if work.party is not facts.overseer:
            yield follow_up


def _iter_other_units_work(facts: StepFacts) -> Iterator[Step]:
    state = facts.state
    if state.handover:
        yield _build_work(facts, state.handover, Act.TAKE, StepTask.UNIT_ACCEPT, state.due)

    for unit, part in state.assistants.items():
        if not part.done and unit != state.holder:
            due = _allow_day_of_entry(state.due, _find_last_entry(facts, ASSISTANCE_ASKED, to=unit))
            yield _build_work(facts, unit, Act.ASSIST, StepTask.UNIT_ASSIST, due)


def _iter_oversight(facts: StepFacts) -> Iterator[Step]:
    """Yield what staff must do because the responsible unit is gone, or the matter was reported to the office."""
    state = facts.state
    holder_party = facts.get_party(state.holder)
    if facts.is_holder_dissolved and holder_party is Party.UNIT:
        yield Step(Party.COMMUNITY, Act.REASSIGN, StepTask.ASSIGN, state.due, unit=state.holder)

    if state.escalation_steps >= deadlines.OFFICE and holder_party is not Party.OFFICE:
        due = _allow_day_of_entry(state.due, _find_last_entry(facts, "late_told", step=deadlines.OFFICE))
        yield Step(Party.OFFICE, Act.SUPERVISE, StepTask.SUPERVISE, due, unit=state.holder)


def _iter_answer_to_nudge(facts: StepFacts) -> Iterator[Step]:
    """Yield a follow-up if a speaker nudged when the work was overdue, until somebody chases it or takes a step."""
    state = facts.state
    deadline = min(filter(None, (state.due, state.nearest_due)), default=None)
    if deadline is None or not state.was_nudged:
        return

    nudges = list_unanswered_nudges(facts.entries, also_answered_by=CHASING_EVENT_TYPES)
    if first := next((at for at in nudges if at >= deadline), None):
        due = end_of_day(to_local_date(first) + _TIME_TO_DECIDE)
        yield Step(facts.overseer, Act.FOLLOW_UP, StepTask.NUDGED, due, unit=state.holder)


def _iter_steps(facts: StepFacts) -> Iterator[Step]:
    state = facts.state
    if state.awaits_withdrawal_decision and state.withdrawn_at:
        due = state.ends_at or end_of_day(to_local_date(state.withdrawn_at) + _TIME_TO_DECIDE)
        yield Step(Party.COMMUNITY, Act.DECIDE, StepTask.WITHDRAWN, due)
    if state.is_held_back:
        return

    yield from _iter_calls(facts)
    if state.phase in JUDGING:
        yield Step(Party.SPEAKERS, Act.EVALUATE, StepTask.NONE, state.window_ends)
    elif state.phase in LIVE:
        yield from _iter_visit_arrangement(facts)
        yield from _iter_reviews(facts)
        yield from _iter_main_work(facts)
        yield from _iter_other_units_work(facts)
        yield from _iter_oversight(facts)
        yield from _iter_answer_to_nudge(facts)


def list_next_steps(facts: StepFacts) -> list[Step]:
    """Return a matter's next steps, with those that will arise by the mere passing of time.

    A matter that is open has at least one, and one that has ended asks for no work.
    """
    return list(_iter_steps(facts))
