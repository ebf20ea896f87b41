"""The demo story of parking in a resettlement estate: forty voices, a talk, a hearing and a council without quorum.

The council is called again and passes a resolution. Three units take on duties, and one is late. The
residents who spoke assess the result, and the matter is reopened.

Each step yields the moment at which it happens, and goes on once the demo's clock has reached that moment.
`stage.action_count` counts the actions run; `MeetingSeeder` counts its own, and the others are added here.
"""

from __future__ import annotations

from collections.abc import Generator, Iterator
from datetime import datetime, timedelta
from typing import NamedTuple
from uuid import UUID

from mulin.apps.deliberation import actions as deliberation
from mulin.apps.deliberation.models import Duty, Opinion
from mulin.apps.voice.actions import evaluations, unit_actions
from mulin.apps.voice.actions.photos import Photo
from mulin.apps.voice.models import Commitment, Evaluation
from mulin.core.meetings import actions as meetings
from mulin.core.meetings.rules import ChannelCount
from mulin.core.people.models import Person
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal
from mulin.demo.context import DemoContext, get_story_reference_number
from mulin.demo.meeting_seeder import (
    NEXT_MORNING,
    NOTICE_LOCATION,
    MeetingSeeder,
    get_demo_evening,
    sample_adult_residents,
)
from mulin.demo.pictures import get_demo_photo
from mulin.demo.schedule import get_demo_date, get_demo_datetime
from mulin.demo.staff import CALLBACK
from mulin.demo.stories import BadStory, Story

STORY = "estate-parking"
XZ = "XZ"
# Days of the demo year.
TALK_DAY = 109
HEARING_DAY = 122
FIRST_COUNCIL_DAY = 130
SECOND_COUNCIL_DAY = 137
POSTING_DAY = 138
IN_FORCE_DAY = 154
APPRAISAL_DAY = 177
# The quorum is two thirds, so fourteen of twenty-one: fifteen come and two leave.
MEMBERS = 21
FIRST_CAME = 15
LEFT = 2
CALLS_PER_BATCH = 10  # follow-up calls that are entered in one transaction

# Each speech has a side and a gist.
TALK_SPEECHES = (
    ("for", "三百二十个位子，九百辆车，谁都没有错，错在加起来。"),
    ("against", "没有车的人说，绿地是交了钱的，不能一夜变成车位。"),
    ("ask", "开三轮的问，三轮算不算车，满场安静了一下，都说算。"),
    ("for", "先把救护车那条路让出来，别的慢慢争。"),
)
# Each opinion has a side, a text, the answer that it gets and the reason for that answer.
OPINIONS = (
    ("for", "救命通道刷红漆，谁停谁拖走，不讲情面。", "adopted", "写进方案第一条，大门到最远一幢全程刷红。"),
    ("for", "每户头一辆抽签，第二辆停到外面去。", "adopted", "写进方案第二条，每三个月重抽一次。"),
    ("against", "按出钱多少来排。", "refused", "听证会上反对的人多；车位是大家的地，不按钱分。"),
    ("ask", "三轮和电瓶车也要有一个带顶的地方。", "adopted", "雨棚两排，各留一排，写进方案第三条。"),
    ("against", "外场太远，夜里黑，女同志不敢走。", "partly", "灯和夜里值守写进去了；路程缩短要动围墙，另行商议。"),
    ("for", "每年春节留二十个位子给回家的孩子。", "partly", "先留十个，过了春节看够不够。"),
)
MOTION = "救命通道刷红漆，违停即拖；每户头一辆抽签，第二辆停外场；三轮、电瓶车各留一排雨棚；外场装灯，夜里有人值守。"
DEBATE = (
    ("for", "抽签不认人，抓阄分鱼塘分到今天没有翻过脸。"),
    ("against", "老人住一楼，车停外场，送医院要多走十二分钟。"),
    ("for", "那就把送医院写明白：急用可以先停红线外，二十分钟。"),
)


class DutySpec(NamedTuple):
    """A unit's promise in the parking story: days until due, days taken, result text and photo caption."""

    unit: str
    what: str
    days: int
    days_taken: int
    text: str
    photo_caption: str


DUTIES = (
    DutySpec(
        unit="XZ:property",
        what="从大门到最远一幢刷红线，装两处拖车提示牌",
        days=9,
        days_taken=5,
        text="红线一千一百米刷完，提示牌立好。",
        photo_caption="弯弯的一道红线",
    ),
    DutySpec(
        unit="XZ:committee",
        what="办好头一次抽签，贴出名单和下一次的日子",
        days=12,
        days_taken=9,
        text="三百七十二个号当众抽完，名单贴满一面墙。",
        photo_caption="抽签箱",
    ),
    DutySpec(
        unit="street:construction",
        what="外场铺石子、装灯，安排夜里值守",
        days=14,
        days_taken=19,  # five days late, and it says so
        text="石子铺平，灯装了两盏；变压器晚到，迟了五天。",
        photo_caption="石子地上停进第一排车",
    ),
)
DUTY_AFTER_REOPENING = DutySpec(
    unit="street:office",
    what="从外场到一期的围墙上开一道小门，路上加四盏灯",
    days=13,
    days_taken=10,
    text="小门开了，走回家五分钟；四盏灯，一路不黑。",
    photo_caption="围墙上新开的小门",
)


def seed_parking_story(stage: DemoContext, story: Story) -> Iterator[datetime]:
    """Seed the meetings, duties and assessments that follow the forty parking complaints."""
    # Wait until the talk is called: the story has no number before its first voice is seeded.
    yield get_demo_evening(stage, TALK_DAY) - timedelta(days=3, hours=2)
    matter = get_story_reference_number(STORY)
    yield from _seed_parking_discussion_meeting(stage, matter)
    hearing = MeetingSeeder(stage, XZ, get_demo_evening(stage, HEARING_DAY))
    yield from _seed_parking_hearing(stage, hearing, matter)
    council = MeetingSeeder(stage, XZ, get_demo_evening(stage, FIRST_COUNCIL_DAY))
    yield from _seed_parking_council_meeting(stage, council, matter)
    yield from _seed_fulfilled_parking_duties(stage, matter)
    yield from _seed_appraisal_meeting(stage, story, matter)


def _seed_parking_discussion_meeting(stage: DemoContext, matter: str) -> Iterator[datetime]:
    talk = MeetingSeeder(stage, XZ, get_demo_evening(stage, TALK_DAY))
    now = talk.begins - timedelta(days=3, hours=2)
    talk.create_meeting("talk", "停车，先把话说完", now)
    with talk.batch_writes(now):
        talk.add_agenda_items([matter], "hear", now)
        talk.invite_units(come=["XZ:property", "street:construction"], away=["street:police"], now=now)
        talk.announce_meeting(
            room="香樟家园篮球场", words="有车的、没车的、开三轮的都来。今晚不定办法，只把每个人的难处说完。", now=now
        )

    yield (now := talk.begins - timedelta(days=1))
    talk.answer_invitations(now)
    yield (now := talk.begins - timedelta(minutes=10))
    seats = talk.sign_in_attendees(sample_adult_residents(stage, XZ, count=18, key="parking talk"), now)
    yield (now := talk.begins)
    talk.open_meeting_session(now)
    for seat, (side, gist) in zip(seats, TALK_SPEECHES, strict=False):
        yield (now := now + timedelta(minutes=4))
        talk.record_speech(seat, side, gist, now)

    yield (now := now + timedelta(minutes=20))
    with talk.batch_writes(now):
        talk.record_item_outcome(
            order=1,
            became="四十个人说的并成三句：让出救命的路，公平地分，给三轮和电瓶车一个位置。办法写成草案，开听证会。",
            now=now,
        )
        talk.close_meeting(now)

    yield (now := talk.begins + NEXT_MORNING)
    talk.post_drafted_minutes(now, signed=talk.seats)


def _seed_parking_hearing(stage: DemoContext, hearing: MeetingSeeder, matter: str) -> Iterator[datetime]:
    """Seed a hearing of twelve representatives in which every opinion gets a reasoned answer."""
    people = sample_adult_residents(stage, XZ, count=12, key="parking hearing")
    yield (now := hearing.begins - timedelta(days=8))
    hearing.create_meeting("hearing", "香樟家园停车办法听证会", now)
    with hearing.batch_writes(now):
        hearing.add_agenda_items([matter], "hear", now)
        hearing.add_to_roll(people, "representative", now, affected=7)
        hearing.invite_units(come=["XZ:property", "street:construction"], away=[], now=now)
        meetings.publish_agenda_item_material(number=hearing.number, order=1, text=MOTION, by=hearing.by, now=now)
        hearing.announce_meeting(
            room="香樟家园活动室",
            words="草案贴在门口，听证以前谁都可以在边上写字。代表每幢楼推选，有车没车各半。",
            now=now,
        )

    yield (now := hearing.begins - timedelta(days=1))
    hearing.answer_invitations(now)
    yield (now := hearing.begins - timedelta(minutes=8))
    seats = hearing.sign_in_attendees(people, now)
    yield (now := hearing.begins)
    hearing.open_meeting_session(now)
    opinions: list[tuple[Opinion, str, str]] = []
    for seat, (side, text, answer, reason) in zip(seats, OPINIONS, strict=False):
        yield (now := now + timedelta(minutes=5))
        opinion = deliberation.record_opinion(
            number=hearing.number, item=1, seat=seat, side=side, text=text, by=hearing.by, now=now
        )
        opinions.append((opinion, answer, reason))

    yield (now := now + timedelta(minutes=9))
    with hearing.batch_writes(now):
        hearing.record_item_outcome(order=1, became="六条意见记下，三天内逐条答复，再交议事会表决。", now=now)
        hearing.close_meeting(now)

    yield (now := get_demo_datetime(HEARING_DAY + 2, hour=10))
    with hearing.batch_writes(now):
        for opinion, answer, reason in opinions:
            deliberation.answer_opinion(
                number=hearing.number, opinion=opinion.uuid, answer=answer, reason=reason, by=hearing.by, now=now
            )
        hearing.post_drafted_minutes(now, signed=hearing.seats)

    stage.action_count += 2 * len(opinions) + 1  # each opinion and its answer, and the published draft


def _seed_parking_council_meeting(stage: DemoContext, council: MeetingSeeder, matter: str) -> Iterator[datetime]:
    """Seed a council that loses its quorum at 19:42 and passes the motion a week later."""
    members = sample_adult_residents(stage, XZ, count=MEMBERS, key="parking council")
    yield (now := council.begins - timedelta(days=4))
    council.create_meeting("council", "香樟家园停车议事会", now)
    with council.batch_writes(now):
        council.add_agenda_items([matter], "decide", now)
        council.add_to_roll(members, "member", now)
        council.invite_units(come=["XZ:property", "street:construction"], away=["street:police"], now=now)
        meetings.publish_agenda_item_material(number=council.number, order=1, text=MOTION, by=council.by, now=now)
        council.announce_meeting(
            room="香樟家园议事厅",
            words="听证会的六条意见都有了答复，附在后面。今晚表决。",
            now=now,
            shown="公告栏上的议事会通知",
        )

    yield (now := council.begins - timedelta(days=1))
    council.answer_invitations(now)
    yield (now := council.begins - timedelta(minutes=5))
    seats = council.sign_in_attendees(members[:FIRST_CAME], now)
    yield council.begins
    council.open_meeting_session(council.begins)
    motion = yield from _seed_motion_debate(stage, council, seats)

    quorum_lost_at = council.begins + timedelta(minutes=42)
    yield quorum_lost_at
    for seat in seats[-LEFT:]:
        meetings.sign_out_attendee(number=council.number, seat=seat, by=council.by, now=quorum_lost_at)

    yield (now := quorum_lost_at + timedelta(minutes=2))
    _expect_quorum_refusal(council, motion, now)
    meetings.adjourn_without_quorum(number=council.number, by=council.by, now=now)

    yield from _seed_second_council_sitting(stage, council, members, motion)
    yield from _seed_parking_resolution(stage, council, motion, matter)


def _seed_second_council_sitting(
    stage: DemoContext, council: MeetingSeeder, members: list[Person], motion: UUID
) -> Iterator[datetime]:
    """Call the adjourned council again, and pass the motion with seventeen members present."""
    yield (now := get_demo_datetime(FIRST_COUNCIL_DAY + 1, hour=9, minute=20))
    council.begins = get_demo_evening(stage, SECOND_COUNCIL_DAY)
    council.announce_meeting(
        room="香樟家园议事厅",
        words="上一回走了两位，人数不够，没有表决。这一回请说好能坐到最后。",
        now=now,
        shown="单元门上重新贴的通知",
    )

    yield (now := council.begins - timedelta(minutes=5))
    council.sign_in_attendees(members[: MEMBERS - 4], now)
    yield council.begins
    council.open_meeting_session(council.begins)
    yield (now := council.begins + timedelta(minutes=9))
    with council.batch_writes(now):
        deliberation.close_debate(number=council.number, motion=motion, by=council.by, now=now)
        hands = ChannelCount("hand", yes=13, no=3, abstain=1)
        deliberation.record_vote_count(number=council.number, motion=motion, counts=[hands], by=council.by, now=now)
        council.record_item_outcome(order=1, became="表决通过。谁来办、哪天办完，写在决议里，张贴十五天。", now=now)
        council.close_meeting(now + timedelta(minutes=2))


def _seed_motion_debate(
    stage: DemoContext, council: MeetingSeeder, seats: list[UUID]
) -> Generator[datetime, None, UUID]:
    """Move, second and debate the parking motion, close the debate and return the motion's UUID."""
    number = council.number
    by = council.by
    now = council.begins + timedelta(minutes=6)
    yield now
    mover, seconder, *speakers = seats
    motion = deliberation.propose_motion(number=number, item=1, text=MOTION, mover=mover, by=by, now=now).uuid
    deliberation.second_motion(number=number, motion=motion, seat=seconder, by=by, now=now)
    for seat, (side, gist) in zip(speakers, DEBATE, strict=False):
        yield (now := now + timedelta(minutes=5))
        council.record_speech(seat, side, gist, now)

    yield (now := now + timedelta(minutes=4))
    deliberation.close_debate(number=number, motion=motion, by=by, now=now)
    stage.action_count += 3  # moving, seconding and closing the debate
    return motion


def _expect_quorum_refusal(council: MeetingSeeder, motion: UUID, now: datetime) -> None:
    """Try to count a vote without a quorum; fail the demo build unless the refusal says it was lost at 19:42."""
    hands = ChannelCount("hand", yes=12, no=1, abstain=0)
    try:
        deliberation.record_vote_count(number=council.number, motion=motion, counts=[hands], by=council.by, now=now)
    except Refusal as refusal:
        if "19:42" not in str(refusal):
            raise
    else:
        raise BadStory("the quorum was lost, and yet it was counted")


def _seed_parking_resolution(
    stage: DemoContext, council: MeetingSeeder, motion: UUID, matter: str
) -> Iterator[datetime]:
    """Record the resolution and its duties, post it for fifteen days, and put it in force."""
    by = council.by
    groups = stage.staff.groups
    yield (now := get_demo_datetime(POSTING_DAY, hour=9, minute=50))
    resolution = deliberation.create_resolution(number=council.number, motion=motion, by=by, now=now)
    number = resolution.thread.number
    for duty in DUTIES:
        due = get_demo_date(IN_FORCE_DAY + duty.days)
        deliberation.add_resolution_duty(
            number=number, owner=groups[duty.unit], what=duty.what, due=due, matter=matter, by=by, now=now
        )

    deliberation.post_resolution(number=number, where=NOTICE_LOCATION, by=by, now=now)
    council.post_drafted_minutes(now, signed=council.seats)
    yield (now := get_demo_datetime(IN_FORCE_DAY, hour=9, minute=30))
    deliberation.put_resolution_in_force(number=number, by=by, now=now)
    stage.action_count += 3 + len(DUTIES)  # creating, posting and putting in force, and each duty


def _seed_fulfilled_parking_duties(stage: DemoContext, matter: str) -> Iterator[datetime]:
    """Record the parking resolution's three duties as fulfilled, two on time and one late."""
    for duty in DUTIES:
        yield (now := get_demo_datetime(IN_FORCE_DAY + duty.days_taken, hour=15))
        _record_commitment_fulfilled(stage, matter, duty, now)


def _record_commitment_fulfilled(stage: DemoContext, matter: str, duty: DutySpec, now: datetime) -> None:
    unit_actions.deliver_commitment(
        number=matter,
        commitment=Commitment.objects.get(matter__thread__number=matter, what=duty.what).uuid,
        text=duty.text,
        photos=[Photo(get_demo_photo(duty.photo_caption, STORY), duty.photo_caption)],
        by=stage.staff.get_unit_responder(stage.staff.groups[duty.unit], turn=0),
        now=now,
    )
    stage.action_count += 1


def _seed_appraisal_meeting(stage: DemoContext, story: Story, matter: str) -> Iterator[datetime]:
    """Seed the review meeting at which residents rate one duty unsolved, reopening the matter a level higher."""
    people = [stage.get_speaker(story_voice) for story_voice in (story.first, *story.also)]
    meeting = MeetingSeeder(stage, XZ, get_demo_evening(stage, APPRAISAL_DAY))
    yield (now := meeting.begins - timedelta(days=3, hours=1))
    meeting.create_meeting("appraisal", "停车办法，说的人来评", now)
    with meeting.batch_writes(now):
        meeting.add_agenda_items([matter], "evaluate", now)
        meeting.invite_units(come=["XZ:property", "street:construction"], away=[], now=now)
        meeting.announce_meeting(
            room="香樟家园篮球场", words="当初说过话的四十位都请到。三件事一件一件评，办的人坐在边上听。", now=now
        )

    yield (now := meeting.begins - timedelta(days=1))
    meeting.answer_invitations(now)
    yield (now := meeting.begins - timedelta(minutes=10))
    seats = meeting.sign_in_attendees(people[:12], now)
    yield (now := meeting.begins)
    meeting.open_meeting_session(now)
    red_line, lottery, outer_car_park = (Duty.objects.get(number=matter, what=spec.what) for spec in DUTIES)
    yield (now := now + timedelta(minutes=len(seats)))
    with meeting.batch_writes(now):
        for index, seat in enumerate(seats):
            is_solved = index % 3 == 0  # a third of them find it bright enough
            _record_attendee_rating_of_duty(meeting, seat, outer_car_park, now, solved=is_solved)
        for duty in (red_line, lottery):
            for seat in seats[:3]:
                _record_attendee_rating_of_duty(meeting, seat, duty, now, solved=True)

    yield (now := now + timedelta(minutes=6))
    meeting.record_item_outcome(
        order=1, became="红线和抽签，说好；外场太黑太远，说没有解决。重新打开，高一级来办。", now=now
    )
    meeting.close_meeting(now)
    yield (now := meeting.begins + NEXT_MORNING)
    meeting.post_drafted_minutes(now, signed=meeting.seats)
    yield from _seed_final_parking_solution(stage, matter, len(people))


def _record_attendee_rating_of_duty(
    meeting: MeetingSeeder, seat: UUID, duty: Duty, now: datetime, *, solved: bool
) -> None:
    deliberation.record_duty_appraisal(
        number=meeting.number,
        item=1,
        seat=seat,
        duty=duty.uuid,
        heard=True,
        solved=solved,
        satisfied=4 if solved else 2,
        by=meeting.by,
        now=now,
    )
    meeting.stage.action_count += 1


def _seed_final_parking_solution(stage: DemoContext, matter: str, voice_count: int) -> Iterator[datetime]:
    """Seed the parking story's solution, a new gate in a wall, and calls in which most residents say solved."""
    promised_day = APPRAISAL_DAY + 11
    yield (now := get_demo_datetime(promised_day, hour=10, minute=20))
    due = get_demo_date(promised_day + DUTY_AFTER_REOPENING.days)
    unit_actions.make_commitment(
        number=matter, what=DUTY_AFTER_REOPENING.what, due=due, by=stage.staff.get_office_member(turn=0), now=now
    )

    fulfilled_day = promised_day + DUTY_AFTER_REOPENING.days_taken
    yield (now := get_demo_datetime(fulfilled_day, hour=15, minute=50))
    _record_commitment_fulfilled(stage, matter, DUTY_AFTER_REOPENING, now)

    now = get_demo_datetime(fulfilled_day + 1, hour=9)
    by = stage.staff.viewers[CALLBACK]
    for batch_start in range(0, voice_count, CALLS_PER_BATCH):
        yield (now := now + CALLS_PER_BATCH * timedelta(minutes=11))
        with write_to_register(by=by, now=now):
            for index in range(batch_start, min(batch_start + CALLS_PER_BATCH, voice_count)):
                solved = index % 9 != 4  # all but one in nine
                evaluations.record_evaluation(
                    voice=get_story_reference_number(STORY, index),
                    heard=True,
                    solved=solved,
                    satisfied=4 if solved else 3,
                    how=Evaluation.How.PHONE,
                    by=by,
                    now=now,
                )

    stage.action_count += voice_count
