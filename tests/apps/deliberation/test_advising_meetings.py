"""A meeting that only advises may vote on a subject that it cannot decide; the vote then makes no resolution."""

from __future__ import annotations

from datetime import timedelta
from typing import Any

import pytest
from django.utils import timezone

from mulin.apps.deliberation import actions
from mulin.apps.deliberation.actions.paper_votes import PaperVote
from mulin.apps.deliberation.models import Motion, Resolution
from mulin.core.gate import SYSTEM
from mulin.core.meetings import actions as meetings
from mulin.core.meetings.models import Meeting
from mulin.core.meetings.rules import ChannelCount
from tests.apps.deliberation.meeting_outcomes import get_open_tasks_by_kind, list_integrity_findings
from tests.apps.deliberation.meeting_setup import NAMES
from tests.browsers import signed_in
from tests.world import World, build_world


@pytest.fixture
def world(db: None) -> World:
    return build_world()


def pass_motion_on_paper(world: World, title: str) -> str:
    """Let both committees pass a motion on an item with this title, and return the meeting's number."""
    now = timezone.now()
    called_at = now - timedelta(days=8)
    as_system: dict[str, Any] = {"by": SYSTEM, "now": called_at}
    meeting = meetings.create_meeting(
        procedure="committees_discuss", title="两委会", place=world.gh, convenor=world.committee, **as_system
    )
    number = meeting.thread.number

    meetings.add_agenda_item(number=number, title=title, purpose="decide", **as_system)
    meetings.call_meeting(number=number, starts_at=now - timedelta(hours=1), room="二楼", **as_system)
    members = [meetings.NewRollLine("member", name=name) for name in NAMES]
    roll = [line.uuid for line in meetings.add_to_meeting_roll(number=number, lines=members, **as_system)]
    meetings.record_notice_posted(number=number, posted_at=called_at, where="东门", **as_system)

    count = ChannelCount("hand", yes=5, no=1, abstain=0)
    vote = PaperVote(item=1, present=roll, mover=roll[0], seconder=roll[1], count=count, text=f"同意{title}")
    actions.record_paper_vote(number=number, vote=vote, by=SYSTEM, now=now)
    return number


def test_a_passed_proposal_is_recorded_and_asks_for_no_resolution(world: World) -> None:
    number = pass_motion_on_paper(world, "修改村规民约")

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
