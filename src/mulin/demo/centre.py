"""The demo story of a community centre, from a remark at a party members' talk to an approved building project.

A member says that residents of the estate must walk to the village office and back for a stamp. The
remark is passed up the next day. The whole leadership attends a second meeting, which decides on a
centre of five thousand square metres; it enters the plan, with milestones.

The functions are timelines: each yields the time of its next step, and acts when the demo year reaches that time.
`stage.action_count` counts the actions run. The methods of `MeetingSeeder` count their own, so a timeline adds only
those that it calls directly.
"""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta
from uuid import UUID

from mulin.apps.deliberation import actions as deliberation
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.groups.queries import list_office_holders
from mulin.core.meetings import actions as meetings
from mulin.core.meetings.actions import SignInLine
from mulin.core.meetings.rules import ChannelCount
from mulin.demo.context import DemoContext, get_story_reference_number
from mulin.demo.meeting_seeder import (
    NEXT_MORNING,
    NOTICE_LOCATION,
    MeetingSeeder,
    get_demo_evening,
    sample_adult_residents,
)
from mulin.demo.schedule import get_demo_date
from mulin.demo.units import OFFICE

STORY = "stamp-journey"
XZ = "XZ"
TALK_PROCEDURE = "party_talk"
COUNCIL_PROCEDURE = "party_council"
# Days of the demo year.
TALK_DAY = 41
COUNCIL_DAY = 150
POSTING_DAY = 151
IN_FORCE_DAY = 158
APPROVAL_DAY = 221
MEMBERS = 24
CAME = 21  # the members who attend
OPENING_REMARK = (
    "我是社区的老党员，替楼下的人说一句：安置小区的人办一张证明，要先回老村盖章，再回来盖章，两头跑，鞋都跑破了。"
)
TALK_SPEECHES = (
    ("for", "五个村的人住进一个小区，章还留在五个村。"),
    ("ask", "问谁能定这件事，在座的没有一个能定，那就今晚写下来，明天送上去。"),
)
MOTION = "在香樟家园建一处五千平方米的服务中心，文化、教育、卫生、社保、家政进一个门，列入街道明年的计划。"
DEBATE = (
    ("for", "三千多户，走十分钟都到得了，这是算过路的，不是估的。"),
    ("against", "旧灯具厂的房子要加固，先问清楚钱从哪里来。"),
    ("for", "办事处主任当场答：立项材料七十天内报上去，报没报，贴在门口。"),
)
DUTY_TEXT = "报齐服务中心的立项材料，批没批、缺什么，都贴在社区门口"
DAYS = 70  # the days allowed for the duty


def seed_community_centre(stage: DemoContext) -> Iterator[datetime]:
    """Seed the demo's community centre story: a discussion meeting, a council decision and a follow-up task."""
    yield from _seed_party_members_forum(stage)
    council = MeetingSeeder(stage, XZ, get_demo_evening(stage, COUNCIL_DAY))
    yield from _seed_council_decision(stage, council)


def _seed_party_members_forum(stage: DemoContext) -> Iterator[datetime]:
    talk = MeetingSeeder(stage, XZ, get_demo_evening(stage, TALK_DAY))
    members = sample_adult_residents(stage, XZ, count=14, key="members talk")
    yield (now := talk.begins - timedelta(days=3, hours=1))
    talk.create_meeting(TALK_PROCEDURE, "党员恳谈会：听见了什么，带来说", now, OFFICE)
    with talk.batch_writes(now):
        talk.add_agenda_items([get_story_reference_number(STORY)], "hear", now)
        talk.announce_meeting("香樟家园党员活动室", "这一个月您在楼里听见了什么，请原样带来。讲不完的，写在纸上。", now)

    yield (now := talk.begins - timedelta(minutes=6))
    seats = talk.enter_sign_in_sheet([SignInLine(person=person, capacity="party") for person in members], now)
    yield (now := talk.begins)
    talk.open_meeting_session(now)
    yield (now := now + timedelta(minutes=7))
    opener, *later_speakers = seats
    deliberation.record_meeting_remark(
        number=talk.number, words=OPENING_REMARK, item=1, seat=opener, by=talk.by, now=now
    )
    for seat, (side, gist) in zip(later_speakers, TALK_SPEECHES, strict=False):
        yield (now := now + timedelta(minutes=5))
        talk.record_speech(seat, side, gist, now)

    yield (now := now + timedelta(minutes=15))
    with talk.batch_writes(now):
        talk.record_item_outcome(order=1, became="这里定不了。连原话一起，明天送到街道。", now=now)
        talk.close_meeting(now + timedelta(minutes=1))

    yield (now := talk.begins + NEXT_MORNING)
    talk.post_drafted_minutes(now, signed=talk.seats)
    stage.action_count += 1  # the opening remark


def _seed_council_decision(stage: DemoContext, council: MeetingSeeder) -> Iterator[datetime]:
    """Seed the council that all sub-district leaders attend by invitation, and its resolution and duty."""
    by = council.by
    members = sample_adult_residents(stage, XZ, MEMBERS, "members council")
    yield (now := council.begins - timedelta(days=5))
    council.create_meeting(COUNCIL_PROCEDURE, "党员议事会：五个村的章，能不能进一个门", now, OFFICE)
    number = council.number
    with council.batch_writes(now):
        council.add_agenda_items([get_story_reference_number(STORY)], "decide", now)
        council.add_to_roll(members, "party", now)
        leaders = list(list_office_holders(stage.staff.groups[OFFICE], to_local_date(now)))
        invitations = [meetings.invite_to_meeting(number=number, office=office, by=by, now=now) for office in leaders]
        council.announce_meeting(
            "香樟家园党员活动室", "能定这件事的人都请到了，一个一个写着名字。今晚要有一个结果。", now
        )

    yield (now := council.begins - timedelta(days=1))
    with council.batch_writes(now):
        for invitation in invitations:
            meetings.answer_invitation(number=number, invited=invitation.uuid, answer="comes", by=by, now=now)

    yield (now := council.begins - timedelta(minutes=8))
    lines = [
        *(SignInLine(person=person) for person in members[:CAME]),
        *(SignInLine(office=office) for office in leaders),
    ]
    seats = council.enter_sign_in_sheet(lines, now)
    meetings.record_meeting_chair(number=number, seat=seats[-1], by=by, now=now)  # the leaders signed in last
    mover, seconder, *debaters = seats

    yield (now := council.begins)
    council.open_meeting_session(now)
    yield (now := now + timedelta(minutes=10))
    with council.batch_writes(now):
        motion = deliberation.propose_motion(number=number, item=1, text=MOTION, mover=mover, by=by, now=now).uuid
        deliberation.second_motion(number=number, motion=motion, seat=seconder, by=by, now=now)

    for seat, (side, gist) in zip(debaters, DEBATE, strict=False):
        yield (now := now + timedelta(minutes=6))
        council.record_speech(seat, side, gist, now)

    yield (now := now + timedelta(minutes=8))
    with council.batch_writes(now):
        deliberation.close_debate(number=number, motion=motion, by=by, now=now)
        deliberation.record_vote_count(
            number=number, motion=motion, counts=[ChannelCount("hand", yes=19, no=1, abstain=1)], by=by, now=now
        )
        council.record_item_outcome(1, "定了：建一处服务中心，列入明年的计划。材料哪天报、谁来报，写在决议里。", now)
        council.close_meeting(now + timedelta(minutes=2))

    stage.action_count += 2 * len(leaders)  # each was invited and answered
    stage.action_count += 5  # the chair, the motion, its seconding, the end of the debate and the vote count
    yield from _seed_resolution(stage, council, motion)


def _seed_resolution(stage: DemoContext, council: MeetingSeeder, motion: UUID) -> Iterator[datetime]:
    """Post the resolution of the council's motion, put it in force, and report its duty as done."""
    by = council.by
    yield (now := start_of_day(get_demo_date(POSTING_DAY)) + timedelta(hours=10))
    resolution = deliberation.create_resolution(number=council.number, motion=motion, by=by, now=now)
    resolution_number = resolution.thread.number
    due = get_demo_date(IN_FORCE_DAY + DAYS)
    deliberation.add_resolution_duty(
        number=resolution_number, owner=stage.staff.groups[OFFICE], what=DUTY_TEXT, due=due, by=by, now=now
    )
    deliberation.post_resolution(number=resolution_number, where=NOTICE_LOCATION, by=by, now=now)
    council.post_drafted_minutes(now, signed=council.seats)

    yield (now := start_of_day(get_demo_date(IN_FORCE_DAY)) + timedelta(hours=10))
    deliberation.put_resolution_in_force(number=resolution_number, by=by, now=now)
    yield (now := start_of_day(get_demo_date(APPROVAL_DAY)) + timedelta(hours=15))
    duty = resolution.duties.get().uuid
    text = "立项批了，批文和图纸贴在社区门口；招标的日子定了另贴。"
    deliberation.record_duty_done(number=resolution_number, duty=duty, text=text, by=by, now=now)
    stage.action_count += 5  # the resolution was created, given its duty, posted, put in force and carried out
