"""A demo council with money for only some repairs: members tick their choices, then vote on one motion."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta

from mulin.apps.deliberation import actions as deliberation
from mulin.apps.deliberation.queries.option_ballots import OptionBallotSummary
from mulin.core.dates import to_local_date
from mulin.core.meetings import actions as meetings
from mulin.core.meetings.rules import ChannelCount
from mulin.core.meetings.rules.statutory import POSTING_DAYS
from mulin.core.parsing import amounts
from mulin.demo.context import DemoContext
from mulin.demo.meeting_seeder import (
    NEXT_MORNING,
    NOTICE_LOCATION,
    MeetingSeeder,
    get_demo_evening,
    sample_adult_residents,
)

DAY = 300  # the meeting's day, counted from the start of the demo year
MONEY = 600_000  # in fen
TITLE = "六千元先办哪几样"
OPTIONS = "楼道扶手 2400\n凉亭补漏 3800\n晾衣架 1500\n乒乓球台 2800\n门口坡道 1800"
TICKED_BALLOTS = ("1 2", "1 5", "1 2 5", "1 3", "2 4", "1 2 3", "1 5", "1 2 5", "2 3")


def seed_repair_budget_council(stage: DemoContext) -> Iterator[datetime]:
    """Seed the repair budget council, from its notice to the finished work.

    This generator is a timeline: it yields the time of each step before performing it. The demo's clock runs all
    timelines in time order, and resumes this one when it reaches that time.
    """
    council = MeetingSeeder(stage, "YX", get_demo_evening(stage, DAY))
    members = sample_adult_residents(stage, "YX", len(TICKED_BALLOTS), "repairs")
    by = council.by
    if len(members) < len(TICKED_BALLOTS):
        return

    yield (now := council.begins - timedelta(days=5, hours=4))
    council.create_meeting("council", "今年的零修费怎么用", now)
    number = council.number
    with council.batch_writes(now):
        meetings.add_agenda_item(number=number, title=TITLE, purpose="decide", by=by, now=now)
        meetings.publish_agenda_item_material(number=number, order=1, text=OPTIONS, by=by, now=now)
        council.add_to_roll(members, "member", now)
        council.announce_meeting("银杏里社区议事厅", "五样都问过价，钱不够都办。先勾一勾，再表决。", now)

    yield (now := council.begins)
    with council.batch_writes(now):
        seats = council.sign_in_attendees(members, now)
        council.open_meeting_session(now)

    yield (now := now + timedelta(minutes=25))
    with council.batch_writes(now):
        deliberation.set_spending_options(
            number=number,
            item=1,
            money=MONEY,
            options=amounts.parse_costed_options(OPTIONS, MONEY),
            most=3,
            by=by,
            now=now,
        )
        ballot_result = deliberation.record_option_ballots(
            number=number, item=1, text="\n".join(TICKED_BALLOTS), by=by, now=now
        )
        text = OptionBallotSummary(TITLE, ballot_result).motion
        motion = deliberation.propose_motion(number=number, item=1, text=text, mover=seats[0], by=by, now=now).uuid
        deliberation.second_motion(number=number, motion=motion, seat=seats[1], by=by, now=now)
        deliberation.close_debate(number=number, motion=motion, by=by, now=now)
        hands = ChannelCount("hand", yes=8, no=0, abstain=1)
        deliberation.record_vote_count(number=number, motion=motion, counts=[hands], by=by, now=now)
        council.record_item_outcome(1, text, now)
        council.close_meeting(now)

    yield (now := council.begins + NEXT_MORNING)
    resolution = deliberation.create_resolution(number=number, motion=motion, by=by, now=now)
    resolution_number = resolution.thread.number
    owner = stage.staff.groups["YX:committee"]
    due = to_local_date(now) + timedelta(days=30)
    deliberation.add_resolution_duty(
        number=resolution_number, owner=owner, what="请师傅做完这几样，贴出发票", due=due, by=by, now=now
    )
    deliberation.post_resolution(number=resolution_number, where=NOTICE_LOCATION, by=by, now=now)
    posted_at = now
    council.post_drafted_minutes(now)

    yield (now := now + timedelta(days=4))
    council.sign_minutes(seats, now)
    # A resolution takes effect only after it has been posted for `POSTING_DAYS`.
    yield (now := posted_at + timedelta(days=POSTING_DAYS + 1))
    deliberation.put_resolution_in_force(number=resolution_number, by=by, now=now)
    yield (now := now + timedelta(days=10))
    deliberation.record_duty_done(
        number=resolution_number, duty=resolution.duties.get().uuid, text="都做好了，发票贴在公告栏。", by=by, now=now
    )
    # The demo reports how many actions it ran. `council` counts its own; these are the calls made directly above.
    stage.action_count += 13
