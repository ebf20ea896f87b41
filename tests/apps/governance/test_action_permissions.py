"""Who may call each action of governance.

The assertions are in `s.do`. It first calls the action as other people, and checks that exactly those whom the
action's line in the `who_may` table allows get through. Then it calls the action for real as `by`. In a line, a word
with a dot is a permission, and any other word is a party: somebody whom `s.party` has given that name. Every party
tries every later call, and must be refused unless the line allows them.
"""

from __future__ import annotations

from datetime import date
from functools import partial

from mulin.apps.governance.actions import appraisals, demands, mandates
from mulin.apps.governance.models import Demand
from mulin.core.groups.actions import appoint_to_office
from mulin.core.meetings import actions as meetings
from tests.actions.scenarios import Scene, who_may
from tests.apps.care.town import add_neighbour
from tests.apps.governance.meeting_setup import Sitting, appoint_supervisor

SIGNER = "voice.record or signer"


@who_may(
    {
        demands.start_meeting_demand: SIGNER,
        demands.sign_meeting_demand: SIGNER,
        demands.withdraw_demand_signature: SIGNER,
        demands.stop_meeting_demand: "office.see",
        demands.convene_demanded_meeting: "meeting.call",
    }
)
def test_who_may_demand_a_meeting(s: Scene) -> None:
    do = partial(s.do, by=s.worker)
    wang = s.world.wang
    li = s.world.li
    for index in range(30):  # so that two signatures are not enough
        add_neighbour(s.world, f"居民{index:02}")
    s.party("signer", wang)
    demand_fields = {"place": s.world.gh, "body": Demand.Body.values[0], "person": wang}
    demand_number = do(demands.start_meeting_demand, topic="停车", **demand_fields).thread.number

    # The next calls are about Li's signature. Wang stays under a name that no line allows, to check that having
    # started the demand does not let her act for Li.
    s.party("first signer", wang)
    s.party("signer", li)
    do(demands.sign_meeting_demand, number=demand_number, people=[li])
    do(demands.withdraw_demand_signature, number=demand_number, person=li)
    do(demands.stop_meeting_demand, number=demand_number, reason="已经开过会", by=s.clerk)

    demand_number = demands.start_meeting_demand(topic="路灯", **demand_fields, **s.system).thread.number
    Demand.objects.filter(thread__number=demand_number).update(state=Demand.State.REACHED)
    # The first call creates the meeting, and the second returns it. Both must check the permission.
    for _attempt in range(2):
        do(demands.convene_demanded_meeting, number=demand_number, by=s.secretary)


@who_may(
    {
        mandates.record_mandate: "meeting.call",
        mandates.set_agenda_item_topic_category: "meeting.call",
        mandates.end_mandate: "meeting.call",
        appraisals.record_committee_ratings: "meeting.call but not rated",
    }
)
def test_who_may_record_mandates_and_ratings(s: Scene) -> None:
    do = partial(s.do, by=s.secretary)
    place = s.world.gh
    subject = next(iter(mandates.list_topics_assembly_may_delegate(place.kind)))
    term = {"starts_on": s.today, "ends_on": s.today}
    mandate = do(mandates.record_mandate, place=place, subjects=[subject], record="居民会议记录", **term)
    do(mandates.end_mandate, number=mandate.thread.number, reason="收回")

    planned_meeting = meetings.create_meeting(procedure="delegates", title="年会", place=place, **s.system)
    meeting_number = planned_meeting.thread.number
    meetings.add_agenda_item(number=meeting_number, title="一年的事", **s.system)
    do(mandates.set_agenda_item_topic_category, number=meeting_number, order=1, subject=subject)

    appoint_to_office(group=s.world.committee, title="主任", person=s.world.li, starts_on=date(2024, 1, 1), **s.system)
    s.party("rated", s.world.li)
    chair = appoint_supervisor(place)
    sitting = Sitting(place, "yearly_appraisal", "representative", listed=5, start=s.wait(days=16)).open(chair)
    votes = dict.fromkeys(sitting.row.roll.filter(capacity="committee"), (3, 0, 0))  # fit, fair, unfit
    do(appraisals.record_committee_ratings, number=sitting.number, votes=votes)
