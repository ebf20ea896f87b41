"""Who may call each action of deliberation.

`who_may` gives each action a rule. In a rule, a word with a dot is a permission, and any other word is a party: a
person whom the test has added under that name with `s.party`. Those after "but not" are refused whatever permissions
they hold.

`s.do(action, by=...)` is the assertion. It first tries the call as every party, and as staff who just lack the
permission, checks each outcome against the rule and rolls it back. Then it makes the call for real as `by`. Its
`allowed=` replaces the rule for one call. An action that is called directly, with `**s.system`, only sets the scene.
"""

from __future__ import annotations

from datetime import timedelta
from functools import partial
from uuid import UUID

from mulin.apps.deliberation import actions
from mulin.apps.deliberation.actions import appraisals, follow_ups, opinions, series, writeups
from mulin.apps.deliberation.actions.paper_votes import PaperVote
from mulin.apps.deliberation.models import Duty, Series
from mulin.apps.voice.actions import intake
from mulin.core.access.actions.cards import get_or_create_resident_login
from mulin.core.gate import Viewer
from mulin.core.meetings import actions as meetings
from mulin.core.meetings.actions.recording import PastMeeting
from mulin.core.meetings.rules import ChannelCount
from mulin.core.worklog.proceedings import Sitting
from tests.actions.scenarios import Scene, who_may
from tests.apps.collective.village import Village
from tests.core.takedowns.matter_setup import open_named_matter

CALLER = "meeting.call"  # the permission to call and run a meeting
NOT_THE_MOVER = "meeting.call but not mover"


def open_session(s: Scene, procedure: str, about: str = "") -> tuple[str, list[UUID]]:
    """Call a meeting, wait nine days and open it; return its number and the seats of Wang, Li and a third resident."""
    meeting = meetings.create_meeting(
        procedure=procedure, title="停车", place=s.world.gh, convenor=s.world.committee, **s.system
    )
    arguments = {"number": meeting.thread.number, **s.system}
    people = (s.world.wang, s.world.li, s.person(f"代表{procedure}"))

    meetings.add_agenda_item(title="北门装道闸", about=about, **arguments)
    meetings.call_meeting(starts_at=s.now + timedelta(days=9), room="二楼", **arguments)
    meetings.publish_agenda_item_material(order=1, text="两种报价", **arguments)
    if procedure == "council":
        meetings.add_to_meeting_roll(lines=[meetings.NewRollLine("member", person) for person in people], **arguments)

    meetings.record_notice_posted(posted_at=s.now, where="东门", **arguments)
    arguments["now"] = s.wait(days=9)
    seats = [meetings.sign_in_attendee(person=person, **arguments).uuid for person in people]
    meetings.open_meeting_sitting(**arguments)
    s.party("attendee", s.world.li)  # no rule names an attendee, so Li must be refused every action from now on
    return meeting.thread.number, seats


def put_to_the_vote(s: Scene, number: str, seats: list[UUID]) -> UUID:
    arguments = {"number": number, **s.system}
    motion = actions.propose_motion(item=1, text="装刷卡道闸", mover=seats[0], **arguments).uuid
    actions.second_motion(motion=motion, seat=seats[1], **arguments)
    actions.close_debate(motion=motion, **arguments)
    return motion


@who_may(
    {
        actions.request_floor: CALLER,
        actions.withdraw_floor_request: CALLER,
        actions.record_speech: CALLER,
        actions.record_meeting_remark: CALLER,
        actions.record_opinion: CALLER,
        actions.answer_opinion: CALLER,
        opinions.strike_opinion: CALLER,
        actions.set_spending_options: CALLER,
        actions.record_option_ballots: CALLER,
        actions.correct_option_ballot: CALLER,
        actions.propose_motion: CALLER,
        actions.withdraw_motion: CALLER,
        actions.reword_motion: CALLER,
        actions.second_motion: CALLER,
        actions.close_debate: CALLER,
        actions.record_vote_count: "meeting.call but not mover or named",
        actions.correct_vote_count: "meeting.call but not mover or named",
        actions.reopen_motion: CALLER,
        actions.create_follow_up_meeting: CALLER,
        series.add_meeting_to_series: CALLER,
    }
)
def test_who_may_record_what_happens_in_the_room(s: Scene) -> None:
    receipt = intake.record_voice(words="车没处停", channel="counter", place=s.world.gh, **s.system)
    about = receipt.voice.thread.number
    number, seats = open_session(s, "council", about)
    do = partial(s.do, number=number, by=s.secretary)

    floor_request = do(actions.request_floor, item=1, seat=seats[0], side="for")
    do(actions.withdraw_floor_request, speech=floor_request.uuid)
    do(actions.record_speech, item=1, seat=seats[0], side="for", seconds=60)
    do(actions.record_meeting_remark, words="路灯也坏了", item=1, seat=seats[1])
    opinion = do(actions.record_opinion, item=1, seat=seats[1], side="against", text="太贵")
    do(actions.answer_opinion, opinion=opinion.uuid, answer="adopted", reason="选便宜的")
    do(opinions.strike_opinion, opinion=opinion.uuid)
    do(actions.set_spending_options, item=1, money=1000, options=[("道闸", 600), ("路灯", 500)])
    do(actions.record_option_ballots, item=1, text="1")
    do(actions.correct_option_ballot, item=1, slip=1, text="2")

    withdrawn_motion = do(actions.propose_motion, item=1, text="不装", mover=seats[0])
    do(actions.withdraw_motion, motion=withdrawn_motion.uuid)
    motion = actions.propose_motion(number=number, item=1, text="装道闸", mover=seats[0], **s.system).uuid
    do(actions.reword_motion, motion=motion, text=f"装刷卡道闸，推举{s.colleague.name}管")
    do(actions.second_motion, motion=motion, seat=seats[1])
    do(actions.close_debate, motion=motion)
    do(actions.reopen_motion, motion=motion)
    actions.close_debate(number=number, motion=motion, **s.system)

    # A vote may not be counted by whoever moved the motion (Wang, in the first seat), or by somebody whom its text
    # names (the colleague, since the rewording above).
    movers_login = get_or_create_resident_login(s.world.wang, now=s.now)
    s.party("mover", Viewer(ref=f"login:{movers_login.uuid}"))
    s.party("named", s.colleague)
    do(actions.record_vote_count, motion=motion, counts=[ChannelCount("hand", yes=3, no=0, abstain=0)])
    do(
        actions.correct_vote_count,
        motion=motion,
        counts=[ChannelCount("hand", yes=2, no=1, abstain=0)],
        reason="数错了",
    )

    # Whoever is recused from an agenda item may not set its options. Wang, the party "mover", is now recused.
    meetings.record_attendee_recusal(number=number, seat=seats[0], order=1, **s.system)
    do(
        actions.set_spending_options,
        item=1,
        money=900,
        options=[("道闸", 600), ("路灯", 500)],
        anew=True,  # discards the ballots recorded above
        allowed=NOT_THE_MOVER,
    )
    do(
        series.add_meeting_to_series,
        series=Series.objects.create(title="停车", place_path=s.world.gh.path, begun_at=s.now),
    )
    do(actions.create_follow_up_meeting, title="再议停车", procedure="council")


@who_may(
    {
        actions.create_resolution: CALLER,
        actions.add_resolution_duty: CALLER,
        actions.delete_resolution_duty: CALLER,
        actions.post_resolution: CALLER,
        actions.object_to_resolution: "meeting.call or voice.record",
        actions.answer_objections: "meeting.call but not objector",
        actions.put_resolution_in_force: CALLER,
        actions.record_duty_done: "meeting.call or owner",
        actions.record_duty_appraisal: "meeting.call but not owner",
        appraisals.correct_duty_appraisal: "meeting.call but not owner",
        actions.revoke_resolution: CALLER,
    }
)
def test_who_may_take_a_resolution_from_the_vote_to_its_appraisal(s: Scene) -> None:
    meeting, seats = open_session(s, "council")
    resolutions = []
    for _ in range(2):  # the second resolution is there to be revoked
        motion = put_to_the_vote(s, meeting, seats)
        counts = [ChannelCount("hand", yes=3, no=0, abstain=0)]
        actions.record_vote_count(number=meeting, motion=motion, counts=counts, **s.system)
        resolution = s.do(actions.create_resolution, number=meeting, motion=motion, by=s.secretary)
        resolutions.append(resolution.thread.number)
    meetings.record_agenda_item_result(number=meeting, order=1, text="通过", **s.system)
    meetings.close_meeting(number=meeting, **s.system)
    s.party("owner", s.world.unit)
    s.party("objector", s.world.wang)

    do = partial(s.do, number=resolutions[0], by=s.secretary)
    duty = {"owner": s.world.property, "what": "装道闸", "due": s.today + timedelta(days=90)}
    do(actions.add_resolution_duty, **duty)
    do(actions.delete_resolution_duty, duty=Duty.objects.get().uuid)
    actions.add_resolution_duty(number=resolutions[0], **duty, **s.system)
    do(actions.post_resolution, where="公开栏")
    # Through the counter, because anybody may object on the web.
    do(actions.object_to_resolution, text="太贵", channel="counter", person=s.world.wang, by=s.worker)
    do(actions.answer_objections, orders=[1], upheld=False, reason="比过价了")
    s.wait(days=20)
    do(actions.put_resolution_in_force)
    do(actions.record_duty_done, duty=Duty.objects.get().uuid, text="装好了", by=s.world.unit)
    do(actions.revoke_resolution, number=resolutions[1], reason="重复了")

    appraisal, seats = open_session(s, "appraisal")
    verdict = {"heard": True, "solved": True, "satisfied": 5}
    rating = do(
        actions.record_duty_appraisal, number=appraisal, item=1, seat=seats[0], duty=Duty.objects.get().uuid, **verdict
    )
    do(appraisals.correct_duty_appraisal, number=appraisal, appraisal=rating.uuid, **verdict)


@who_may({writeups.write_up_called_meeting: CALLER})
def test_who_may_write_up_a_called_meeting(s: Scene) -> None:
    number, _seats = open_session(s, "talk")
    past = PastMeeting(kind="talk", title="停车", starts_at=s.now, place=s.world.gh)
    s.do(writeups.write_up_called_meeting, number=number, past=past, sitting=Sitting(), by=s.secretary)


@who_may({actions.record_paper_vote: CALLER})
def test_who_may_record_a_vote_from_paper(s: Scene) -> None:
    # A paper vote needs a motion and a roll. A meeting of a village's cooperative about a draft lease has both.
    village = Village(place=s.world.gh)
    draft_lease = village.create_lease(asset="Z02")  # the code of a shop that the cooperative owns
    number = village.open_meeting(draft_lease, ago=0)["number"]  # it sits today
    cooperative = village.books.group
    roll = list(cooperative.meetings.get().roll.values_list("uuid", flat=True))
    s.wait(days=1)
    count = ChannelCount("hand", yes=3, no=0, abstain=0)
    vote = PaperVote(item=1, present=roll, mover=roll[0], seconder=roll[1], count=count)
    s.do(actions.record_paper_vote, number=number, vote=vote, by=s.secretary)


@who_may({follow_ups.arrange_follow_up_meeting: CALLER})
def test_who_may_arrange_a_follow_up_meeting(s: Scene) -> None:
    number, _seats = open_session(s, "talk", about=open_named_matter(s.world))
    meetings.record_agenda_item_result(number=number, order=1, text="交议事会", **s.system)
    meetings.close_meeting(number=number, **s.system)

    plan = follow_ups.FollowUpPlan("council", "停车议事会", s.now + timedelta(days=9), "二楼", same_people=True)
    s.do(follow_ups.arrange_follow_up_meeting, number=number, plan=plan, by=s.secretary)
