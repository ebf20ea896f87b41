"""How `test_meetings` asks a procedure about a case.

Each function is named after the procedure's field that it tests, and returns whether the case is accepted. A case is
the first argument, such as a number of days or of votes.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date, timedelta
from unittest import mock

from mulin.apps.deliberation.rules import speaking_queue
from mulin.apps.deliberation.rules.state import Room
from mulin.apps.governance import queries
from mulin.apps.governance.models import Demand
from mulin.apps.governance.rules import compute_next_meeting_deadline
from mulin.core.groups.office_holders import ServingMember
from mulin.core.meetings.actions import deadlines
from mulin.core.meetings.actions.eligibility import NoVote, require_eligible_voter
from mulin.core.meetings.rules import AgendaItemState, Seat, compute_headcount_at, list_meeting_action_violations
from mulin.core.meetings.rules.composition import list_representative_roll_violations
from mulin.core.meetings.rules.powers import list_obstacles_to_resolution
from mulin.core.meetings.rules.procedure import ELIGIBLE
from mulin.core.meetings.rules.state import RollLineState
from mulin.core.meetings.rules.tally import ChannelCount, MotionTally, compute_motion_verdict
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.records.writing import EntryData
from mulin.core.refusals import Refusal
from tests.core.meetings.procedures import START, build_meeting_state
from tests.core.street_setup import build

DAY = START.date()  # a Tuesday, weeks away from any holiday


def _build_roll(representatives, committee=0, affected=0):
    """Build a roll of committee members and representatives; the agenda affects the first `affected` of these."""
    committee_lines = [RollLineState("committee")] * committee
    representative_lines = [
        RollLineState("representative", affected=index < affected) for index in range(representatives)
    ]
    return {str(index): line for index, line in enumerate(committee_lines + representative_lines)}


def _lacks_violation(code, procedure, at=START, **facts):
    meeting_state = build_meeting_state(procedure=procedure, **facts)
    violations = list_meeting_action_violations(procedure, meeting_state, "notice", at)
    return code not in {violation.code for violation in violations}


def notice_days(days, procedure):
    return _lacks_violation("notice", procedure, START - timedelta(days))


def short_notice(reason, procedure):
    return _lacks_violation("notice", procedure, START - timedelta(days=1), urgent=reason)


def material_days(days, procedure):
    """Return whether papers that are sent so many days before the meeting are in time."""
    return str(DAY - timedelta(days)) <= deadlines.compute_meeting_papers_deadline(procedure, START)


def summary_days(days, procedure):
    """Return whether minutes that are finished so many days after the meeting are in time."""
    return str(DAY + timedelta(days)) <= deadlines.compute_minutes_deadline(procedure, START)


def posting_days(days, procedure):
    """Return whether posting the result until so many days after the meeting is long enough."""
    return DAY + timedelta(days) >= deadlines.compute_resolution_posting_end(procedure, START)


def speech_seconds(seconds, procedure):
    """The room's clock counts down from this figure; a longer speech is still recorded."""
    return seconds <= procedure.speech_seconds


def speeches_each(count, procedure):
    """Return whether one member may speak so many times on one item."""
    meeting_state = build_meeting_state(procedure=procedure, seats={"a": Seat("member", office="", came_at=START)})
    # `speech` would be the speaker's request in the queue, and `gist` a summary of the words. There is neither.
    fact = {"item": 1, "seat": "a", "side": "for", "seconds": 60, "speech": "", "gist": None, "at": START.isoformat()}
    room = Room()
    try:
        for act in range(count):
            # A speech without a request is stored under its `act`, so each needs its own to be counted.
            entry = EntryData("spoken", actor="", on_behalf_of="", at=START, payload=fact | {"act": str(act)})
            room = speaking_queue.apply_speech_given(room, meeting_state, entry)
    except Refusal:
        return False

    return True


def least_age(age, procedure):
    """Return whether somebody who reaches this age in the year of the meeting may vote."""
    home = Place.objects.first() or build().gh
    voter = Person.objects.create(name="王桂芳", place=home, birth_year=DAY.year - age, added_at=START)
    anywhere = ""  # every address lies within this path
    try:
        # `of_age` only confirms that this year's birthday has passed. Somebody born a year too late is still refused.
        require_eligible_voter(voter, path=anywhere, age=procedure.least_age, day=DAY, of_age=True)
    except NoVote:
        return False
    return True


def quorum(present, procedure):
    """Return whether a meeting has its quorum when so many of the 48 people on its roll are present.

    At a representatives' meeting the 48 are 41 representatives and 7 committee members.
    """
    if procedure.kind == "delegates":
        roll = _build_roll(representatives=41, committee=7)
    else:
        # `ELIGIBLE` gives the set of capacities that may vote. Any of them will do; `min` always picks the same one.
        eligible_capacity = min(ELIGIBLE[procedure.eligible])
        roll = {str(index): RollLineState(eligible_capacity) for index in range(48)}

    present_names = list(roll)[:present]
    seats = {name: Seat(roll[name].capacity, office="", came_at=START, listed=name) for name in present_names}
    meeting_state = build_meeting_state(procedure=procedure, roll=roll, seats=seats)
    return compute_headcount_at(procedure, meeting_state, START).ok


def majority(yes, procedure):
    """Return whether a motion passes with so many votes in favour, when 40 of the 48 who are entitled vote."""
    hands = ChannelCount("hand", yes=yes, no=40 - yes, abstain=0, area=100, area_yes=99)
    tally = MotionTally(entitled=48, present=40, counts=(hands,), area=100)
    return compute_motion_verdict(procedure, tally).ok


def by_area(case, procedure):
    """All 48 owners of 3,000 square metres are there; of those who vote, all but one agree."""
    voters, voting_area, agreeing_area = case
    hands = ChannelCount("hand", yes=voters - 1, no=1, abstain=0, area=voting_area, area_yes=agreeing_area)
    tally = MotionTally(entitled=48, present=48, counts=(hands,), area=3000)
    return compute_motion_verdict(procedure, tally).ok


def representatives_share(count, procedure):
    """Return whether so many representatives are enough on a roll that also has 7 committee members."""
    meeting_state = build_meeting_state(roll=_build_roll(representatives=count, committee=7), women=count)
    return not any(list_representative_roll_violations(procedure, meeting_state))


def women_share(women, procedure):
    meeting_state = build_meeting_state(roll=_build_roll(representatives=41, committee=7), women=women)
    return not any(list_representative_roll_violations(procedure, meeting_state))


def representatives_least(count, procedure):
    return _lacks_violation("representatives", procedure, roll=_build_roll(count))


def affected_share(count, procedure):
    return _lacks_violation("affected", procedure, roll=_build_roll(representatives=15, affected=count))


def _count_needed_signatures(procedure):
    """Return the signatures needed to demand a meeting, by who signs: of 1,000 adults or of 41 representatives."""
    place = Place(kind="community")
    with mock.patch.multiple(
        queries,
        get_procedure_in_force=lambda *_: procedure,
        count_electorate=lambda *_: {"adults": 1000, "households": 400},
        list_representatives=lambda *_: [ServingMember(None, "代表")] * 41,
    ):
        demand = Demand(pk=0, place=place, area=place, body="assembly")
        return {count.way: count.needed for count in queries.count_valid_demand_signatures(demand, DAY)}


def demand_share(signed, procedure):
    return signed >= _count_needed_signatures(procedure)["adults"]


def demand_representatives(signed, procedure):
    return signed >= _count_needed_signatures(procedure)["representatives"]


def every_months(day, procedure):
    """Return whether a meeting on that day is soon enough, if the last one was in November 2026."""
    deadline = compute_next_meeting_deadline(last=DAY, months=procedure.every_months, today=DAY)
    return date.fromisoformat(day) <= deadline


def powers(changes, procedure):
    """Return whether the meeting may pass a resolution on an agenda item; `changes` replace the item's fields.

    Unchanged, the item's subject is "everybody": an important question for all residents. The party organisation has
    discussed it (`party_on`), and the assembly's mandate for its representatives to decide it runs (`mandate_until`).
    """
    item = AgendaItemState("议题", subject="everybody", party_on=DAY, mandate_until=DAY)
    return not any(list_obstacles_to_resolution(procedure, replace(item, **changes), DAY))
