"""An estate's parking problem, from the talk to the appraisal, built through the real actions."""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import date, datetime, timedelta
from uuid import UUID

from mulin.apps.deliberation import actions
from mulin.apps.voice.actions import matters
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Grant, Viewer
from mulin.core.groups.actions import appoint_to_office
from mulin.core.groups.models import Group
from mulin.core.meetings import actions as meetings
from mulin.core.meetings.actions.invitations import NewRollLine
from mulin.core.meetings.rules import ChannelCount
from mulin.core.people.models import Person
from mulin.core.places.models import Place

FOR = "消防车进不来，出了事谁也担不起。"
AGAINST = "先要有地方停，再来划线，不然只是把车赶到马路上去。"
MOTION = "划出四十个车位，消防通道一律不停车。"
PEOPLE = 12


@dataclass
class Story:
    """The story's setting, and the numbers of the matter, meetings and resolutions created so far."""

    keeper: Viewer
    place: Place
    committee: Group
    unit: Group
    start: datetime  # of the council
    matter: str = ""
    resolution: str = ""
    waiting: str = ""  # a resolution that has no duties yet
    talk: str = ""
    council: str = ""
    seats: list[UUID] = field(default_factory=list)


def begin_story(*, place: Place, committee: Group, unit: Group, start: datetime) -> Story:
    """Start a story whose council begins at `start`."""
    keeper = Viewer(ref="login:keeper", name="书记", grants=(Grant("meeting.call", place.path),))
    return Story(keeper, place, committee, unit, start)


def _call_meeting(story: Story, kind: str, title: str, start: datetime, **options: object) -> str:
    by = story.keeper
    called_at = start - timedelta(days=9)
    number = meetings.create_meeting(
        procedure=kind, title=title, place=story.place, convenor=story.committee, by=by, now=called_at
    ).thread.number
    meetings.call_meeting(
        number=number,
        starts_at=start,
        room="二楼会议室",
        notice="小区里车越来越多，消防通道常常堵住。\n请大家坐下来，一起想办法。",
        by=by,
        now=called_at,
        **options,  # type: ignore[arg-type]
    )
    return number


def hold_talk(story: Story, speaker: Person) -> str:
    """Hold a talk at which `speaker` raises the problem, and open a matter for it."""
    by = story.keeper
    start = story.start - timedelta(days=20)
    story.talk = number = _call_meeting(story, "talk", "停车恳谈会", start)
    meetings.add_agenda_item(number=number, title="车怎么停", by=by, now=start - timedelta(days=8))
    meetings.record_notice_posted(
        number=number, posted_at=start - timedelta(days=8), where="公开栏", by=by, now=start - timedelta(days=8)
    )

    seat = meetings.sign_in_attendee(number=number, person=speaker, by=by, now=start).uuid
    meetings.open_meeting_sitting(number=number, by=by, now=start)
    remark = actions.record_meeting_remark(
        number=number, words="救护车开不进来", item=1, seat=seat, by=by, now=start + timedelta(minutes=4)
    )

    end = start + timedelta(hours=1)
    meetings.record_agenda_item_result(number=number, order=1, text="请议事会定。", by=by, now=end)
    meetings.close_meeting(number=number, summary="", by=by, now=end)

    story.matter = remark.number
    worker = Viewer(
        ref="login:worker", grants=tuple(Grant(verb, story.place.path) for verb in ("matter.open", "voice.read"))
    )
    matters.open_matter(
        number=remark.number,
        title="消防通道上停满了车",
        description="夜里救护车进不来。",
        category="shared",
        klass="complex",
        by=worker,
        now=end,
    )
    return number


def open_council(story: Story) -> str:
    """Call and open the council: twelve members, of whom ten attend, with the head in the chair."""
    by = story.keeper
    start = story.start
    prepared_at = start - timedelta(days=8)
    story.council = number = _call_meeting(story, "council", "桂花新村的车怎么停", start)
    head = appoint_to_office(
        group=story.committee,
        title="主任",
        holder_name="沈主任",
        starts_on=to_local_date(start) - timedelta(days=300),
        by=SYSTEM,
        now=prepared_at,
    )

    meetings.add_agenda_item(
        number=number, title="消防通道上的车", about=story.matter, purpose="decide", by=by, now=prepared_at
    )
    meetings.add_agenda_item(number=number, title="晚上外来的车", purpose="hear", by=by, now=prepared_at)
    meetings.add_agenda_item(number=number, title="指路的牌子", purpose="decide", by=by, now=prepared_at)
    text = "十月里数了七个晚上，通道上每晚停着十一到十九辆车。"
    meetings.publish_agenda_item_material(number=number, order=1, text=text, by=by, now=prepared_at)
    meetings.publish_agenda_item_material(number=number, order=3, text="现在没有牌子。", by=by, now=prepared_at)

    lines = [NewRollLine("member", name=f"邻居{index:02}") for index in range(1, PEOPLE + 1)]
    roll_lines = meetings.add_to_meeting_roll(number=number, lines=lines, by=by, now=prepared_at)
    meetings.invite_to_meeting(number=number, office=head, by=by, now=prepared_at)
    invitation = meetings.invite_to_meeting(number=number, unit=story.unit, by=by, now=prepared_at)
    meetings.answer_invitation(
        number=number,
        invited=invitation.uuid,
        answer="declines",
        words="那天要值班，意见写在材料里。",
        by=by,
        now=prepared_at,
    )
    meetings.record_notice_posted(number=number, posted_at=prepared_at, where="公开栏", by=by, now=prepared_at)

    arrived_at = start - timedelta(minutes=5)
    for line in roll_lines[:-2]:
        story.seats.append(meetings.sign_in_attendee(number=number, listed=line.uuid, by=by, now=arrived_at).uuid)

    chair = meetings.sign_in_attendee(number=number, office=head, by=by, now=arrived_at).uuid
    meetings.record_meeting_chair(number=number, seat=chair, by=by, now=arrived_at)
    meetings.open_meeting_sitting(number=number, by=by, now=start)
    return number


def hold_debate(story: Story) -> None:
    """Let both sides speak, pass two resolutions and close the council."""
    by = story.keeper
    number = story.council
    seats = story.seats

    def at(minutes: int) -> datetime:
        return story.start + timedelta(minutes=minutes)

    speeches = (("for", FOR), ("against", AGAINST), ("ask", "划了线，晚上回来晚的停哪里？"))
    for index, (side, gist) in enumerate(speeches):
        actions.record_speech(
            number=number, item=1, seat=seats[index], side=side, gist=gist, seconds=90, by=by, now=at(2 + index)
        )

    story.resolution = _pass_resolution(story, item=1, text=MOTION, at=at(10), result_text="照动议办。")
    story.waiting = _pass_resolution(
        story, item=3, text="北门立一块牌子，写明消防通道。", at=at(30), result_text="照动议办。"
    )
    meetings.record_agenda_item_result(
        number=number, order=2, text="没有议完，下次接着议。", postponed=True, by=by, now=at(50)
    )
    meetings.close_meeting(number=number, summary="", by=by, now=at(60))


def _pass_resolution(story: Story, item: int, text: str, at: datetime, result_text: str) -> str:
    """Move, second and pass a motion by show of hands, and return the number of its resolution."""
    by = story.keeper
    number = story.council
    (mover, seconder, *_others) = story.seats
    motion = actions.propose_motion(number=number, item=item, text=text, mover=mover, by=by, now=at).uuid
    actions.second_motion(number=number, motion=motion, seat=seconder, by=by, now=at)
    actions.close_debate(number=number, motion=motion, by=by, now=at + timedelta(minutes=8))
    counts = [ChannelCount("hand", yes=7, no=2, abstain=1)]
    actions.record_vote_count(number=number, motion=motion, counts=counts, by=by, now=at + timedelta(minutes=9))
    meetings.record_agenda_item_result(
        number=number, order=item, text=result_text, by=by, now=at + timedelta(minutes=10)
    )
    return actions.create_resolution(
        number=number, motion=motion, matters=[story.matter], by=by, now=at + timedelta(minutes=10)
    ).thread.number


def assign_duties(story: Story, due: date) -> None:
    """Give the resolution two duties (one for the matter), post it, and put it in force fifteen days later."""
    by = story.keeper
    number = story.resolution
    day = story.start + timedelta(days=1)
    matter_duty = {"what": "划车位线", "matter": story.matter, "budget": 860_000}
    for duty_fields in (matter_duty, {"what": "每月数一次夜里停了多少车"}):
        actions.add_resolution_duty(number=number, owner=story.unit, due=due, by=by, now=day, **duty_fields)  # type: ignore[arg-type]
    actions.post_resolution(number=number, where="公开栏", by=by, now=day)
    actions.put_resolution_in_force(number=number, by=by, now=day + timedelta(days=15))


def post_second_resolution(story: Story, now: datetime) -> None:
    """The second resolution gets a duty without a matter, and is posted."""
    due = to_local_date(now) + timedelta(days=40)
    actions.add_resolution_duty(
        number=story.waiting, owner=story.unit, what="立牌子", due=due, by=story.keeper, now=now
    )
    actions.post_resolution(number=story.waiting, where="北门", by=story.keeper, now=now)
