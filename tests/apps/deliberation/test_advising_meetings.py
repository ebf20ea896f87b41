"""A meeting that only advises may vote on a subject that it cannot decide; the vote then makes no resolution."""

from __future__ import annotations

from datetime import timedelta
from typing import Any
from uuid import UUID

import pytest
from django.utils import timezone

from mulin.apps.deliberation import actions
from mulin.apps.deliberation.actions import motions, resolutions
from mulin.apps.deliberation.actions.paper_votes import PaperVote
from mulin.apps.deliberation.models import Motion, Resolution
from mulin.core.gate import SYSTEM
from mulin.core.meetings import actions as meetings
from mulin.core.meetings.models import Attendance, Meeting
from mulin.core.meetings.rules import ChannelCount
from tests.apps.deliberation.meeting_outcomes import get_open_tasks_by_kind, list_integrity_findings
from tests.apps.deliberation.meeting_setup import NAMES
from tests.browsers import signed_in
from tests.world import World, build_world


@pytest.fixture
def world(db: None) -> World:
    return build_world()


def call_advising_meeting(world: World, title: str, procedure: str) -> tuple[str, list[UUID]]:
    """Call a meeting on an item with this title for an hour ago, and return its number and the lines of its roll."""
    now = timezone.now()
    called_at = now - timedelta(days=8)
    as_system: dict[str, Any] = {"by": SYSTEM, "now": called_at}
    convenor = world.office if procedure == "party_council" else world.committee
    meeting = meetings.create_meeting(
        procedure=procedure, title="两委会", place=world.gh, convenor=convenor, **as_system
    )
    number = meeting.thread.number

    meetings.add_agenda_item(number=number, title=title, purpose="decide", **as_system)
    meetings.call_meeting(number=number, starts_at=now - timedelta(hours=1), room="二楼", **as_system)
    capacity = "party" if procedure == "party_council" else "member"
    members = [meetings.NewRollLine(capacity, name=name) for name in NAMES]
    roll = [line.uuid for line in meetings.add_to_meeting_roll(number=number, lines=members, **as_system)]
    meetings.record_notice_posted(number=number, posted_at=called_at, where="东门", **as_system)
    return number, roll


def pass_motion_on_paper(world: World, title: str, procedure: str = "committees_discuss") -> str:
    """Let an advising meeting pass a motion on an item with this title, and return the meeting's number."""
    number, roll = call_advising_meeting(world, title, procedure)

    count = ChannelCount("hand", yes=5, no=1, abstain=0)
    vote = PaperVote(item=1, present=roll, mover=roll[0], seconder=roll[1], count=count, text=f"同意{title}")
    actions.record_paper_vote(number=number, vote=vote, by=SYSTEM, now=timezone.now())
    return number


@pytest.mark.parametrize(
    ("procedure", "title"), [("committees_discuss", "修改村规民约"), ("party_council", "修改居民公约")]
)
def test_a_passed_proposal_is_recorded_and_asks_for_no_resolution(world: World, procedure: str, title: str) -> None:
    number = pass_motion_on_paper(world, title, procedure)

    assert (Motion.objects.get().state, Meeting.objects.get().state) == ("passed", "held")
    assert not Resolution.objects.exists()
    assert not list_integrity_findings()

    open_tasks = get_open_tasks_by_kind(world.clerk)
    assert "meetings.minutes" in open_tasks
    assert "meetings.resolve" not in open_tasks

    page = signed_in("gh-colleague", "secretary", world.gh).get(f"/desk/meetings/{number}/").text
    assert "公布纪要" in page
    assert "形成决议" not in page


def test_an_everyday_subject_still_gets_its_resolution(world: World) -> None:
    pass_motion_on_paper(world, "北门装灯")

    assert Resolution.objects.get().thread.title == "同意北门装灯"


def test_an_everyday_motion_passed_in_the_room_asks_for_its_resolution(world: World) -> None:
    number, roll = call_advising_meeting(world, "北门装灯", "committees_discuss")
    in_room: dict[str, Any] = {"number": number, "by": SYSTEM, "now": timezone.now()}
    meetings.record_sign_in_sheet(lines=[meetings.SignInLine(listed=line) for line in roll], **in_room)
    mover, seconder = Attendance.objects.order_by("pk").values_list("uuid", flat=True)[:2]

    meetings.open_meeting_sitting(**in_room)
    motion = motions.propose_motion(item=1, text="同意北门装灯", mover=mover, **in_room).uuid
    motions.second_motion(motion=motion, seat=seconder, **in_room)
    motions.close_debate(motion=motion, **in_room)
    motions.record_vote_count(motion=motion, counts=[ChannelCount("hand", yes=5, no=1, abstain=0)], **in_room)
    meetings.record_agenda_item_result(order=1, text="通过", **in_room)
    meetings.close_meeting(**in_room)

    assert get_open_tasks_by_kind(world.clerk)["meetings.resolve"].text == "两委会"

    resolutions.create_resolution(motion=motion, **in_room)
    assert "meetings.resolve" not in get_open_tasks_by_kind(world.clerk)
