"""The demo's work log: the first community's secretary types in her branch's year and the last days' events."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date, datetime, time, timedelta

from mulin.core.dates import ZONE, shift_month
from mulin.core.groups.member_actions import MembershipDetails, update_membership
from mulin.core.groups.models import Group, Membership
from mulin.core.worklog.actions import NoteInput, WriteupInput, write_up_event
from mulin.core.worklog.models import Category, PartyForm
from mulin.core.worklog.sources import Attendee, EventFacts
from mulin.demo.clock import TODAY
from mulin.demo.context import DemoContext
from mulin.demo.event_photos import hold_event_files
from mulin.demo.meeting_seeder import sample_adult_residents

HOME = "GH"
PARTY_DAYS = (
    "春节前走访老党员", "巷道卫生大扫除", "植树护绿", "清理楼道杂物", "防汛排查", "端午包粽子送邻居",
    "重温入党誓词", "高温天给环卫工送水", "开学护学岗", "重阳节陪老人过节", "消防通道排查", "年终听取群众意见",
)  # fmt: skip


@dataclass(frozen=True)
class PastEvent:
    """An event from the secretary's notebook."""

    category: str
    title: str
    day: date
    room: str
    notes: tuple[str, ...]
    agreed: str = ""
    counts_as: tuple[str, ...] = ()


def _list_branch_events() -> list[PastEvent]:
    """Return a year's party days and committee meetings; each quarter's last party day is also its assembly."""
    events = []
    for months_ago in range(len(PARTY_DAYS), -1, -1):
        day = shift_month(TODAY, -months_ago).replace(day=15)
        month = day.month
        title = PARTY_DAYS[month - 1]
        notes: tuple[str, ...] = (f"支部党员开展“{title}”活动。",)
        counts_as: tuple[str, ...] = ()
        if month % 3 == 0:
            notes += ("支部书记讲党课，通报本季度工作。",)
            counts_as = (PartyForm.ASSEMBLY.value, PartyForm.LECTURE.value)

        committee_meeting = PastEvent(
            category=Category.PARTY_MEETING,
            title=f"{month}月支委会",
            day=day.replace(day=6),
            room="社区会议室",
            notes=(f"商定本月主题党日的内容：{title}。",),
            counts_as=(PartyForm.COMMITTEE.value,),
        )
        party_day = PastEvent(
            category=Category.PARTY_DAY, title=title, day=day, room="党群服务中心", notes=notes, counts_as=counts_as
        )
        events += [committee_meeting, party_day]

    return [event for event in events if event.day < TODAY]


def _list_recent_events() -> list[PastEvent]:
    return [
        PastEvent(
            category=Category.ACTIVITY,
            title="防范电信诈骗讲座",
            day=TODAY - timedelta(days=3),
            room="社区活动室",
            notes=("社区民警讲了三种常见的骗局。", "现场帮老人设置了手机的来电拦截。"),
        ),
        PastEvent(
            category=Category.TALK,
            title="楼道晾晒恳谈会",
            day=TODAY - timedelta(days=1),
            room="小广场",
            notes=("低层住户晒不到太阳，被子只好晾在楼道里。", "有居民建议在小广场南侧装晾衣架。"),
            agreed="先在小广场南侧试装两组晾衣架，一个月后再听意见。",
        ),
    ]


def _write_up(stage: DemoContext, event: PastEvent, group: Group, attendees: list[Attendee], now: datetime) -> None:
    secretary = stage.staff.viewers[f"{HOME.lower()}-secretary"]
    token = f"demo-worklog-{event.category}-{event.day}"
    hold_event_files(event.title, event.day, token, secretary, now, signatures=len(attendees))

    facts = EventFacts(
        category=event.category,
        title=event.title,
        starts_at=datetime.combine(event.day, time(14), ZONE),
        room=event.room,
        place=stage.places.communities[HOME],
        group=group,
        attendees=attendees,
        headcount=len(attendees),
    )
    notes = [NoteInput(text) for text in event.notes]
    content = WriteupInput(counts_as=event.counts_as, notes=notes, agreed=event.agreed)
    write_up_event(facts=facts, content=content, key=token, by=secretary, now=now)
    stage.action_count += 1


def _seed_branch_year(stage: DemoContext, branch: Group, now: datetime) -> None:
    """Write up the branch's year; its last member is housebound, and the first brings her the lessons."""
    secretary = stage.staff.viewers[f"{HOME.lower()}-secretary"]
    *active_members, housebound_member = branch.memberships.filter(ends_on=None).select_related("person").order_by("pk")
    first_member = active_members[0] if active_members else None
    details = MembershipDetails(status=Membership.Status.HOUSEBOUND, lesson_bringer=first_member)
    update_membership(membership=housebound_member, details=details, by=secretary, now=now)

    attendees = [Attendee(member.person.name, member.person) for member in active_members]
    committee_members = attendees[:3]
    for event in _list_branch_events():
        present = committee_members if event.category == Category.PARTY_MEETING else attendees
        _write_up(stage, event, branch, present, now)


def seed_work_log(stage: DemoContext, now: datetime) -> None:
    """Write up the first community's past events, and its branch's year if the demo has that branch."""
    if branch := Group.objects.filter(key=f"{HOME}:branch").first():
        _seed_branch_year(stage, branch, now)

    committee = Group.objects.get(key=f"{HOME}:committee")
    for event in _list_recent_events():
        residents = sample_adult_residents(stage, HOME, count=14, key=event.title)
        attendees = [Attendee(person.name, person) for person in residents]
        _write_up(stage, event, committee, attendees, now)
