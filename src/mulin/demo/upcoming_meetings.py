"""Two demo meetings that have not been held yet, so that a visitor can run the first one today.

The simulation in `year.py` runs all of the demo's seeders in time order. A seeder yields the time of its next step, and
takes that step when the simulation has reached that time and resumes it.

`stage.action_count` is the number of actions in the demo, which the build stores as a measure of its size.
`MeetingSeeder` counts the actions of its own methods, so only the direct calls to `meetings` are added here.
"""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta

from mulin.core.dates import start_of_day
from mulin.core.meetings import actions as meetings
from mulin.demo.clock import END, TODAY
from mulin.demo.context import DemoContext, get_story_reference_number
from mulin.demo.meeting_seeder import EVENING, MeetingSeeder, sample_adult_residents

NOTICE_PHOTO_CAPTION = "公告栏上新贴的开会通知"
MEMBERS = 9  # six of them make the quorum
REPAIR_BUDGET_TEXT = (
    "街道今年给桂花新村留了八千元零修费，不够都做：\n"
    "一、小花园添两张带靠背的长凳，四千六百元；\n"
    "二、北院的石板路重铺十二米，七千八百元；\n"
    "三、七号楼门口搭一段雨棚，三千二百元；\n"
    "四、车棚加两盏灯，九百元。"
)


def seed_todays_council_meeting(stage: DemoContext) -> Iterator[datetime]:
    """Seed a council meeting that follows today's election, announced in time."""
    begins = END + timedelta(minutes=90)
    council = MeetingSeeder(stage, community="GH", begins=begins)
    now = council.begins - timedelta(days=4) + timedelta(hours=1)
    yield now
    council.create_meeting(procedure="council", title="八千元零修费，先修哪一样", now=now)
    with council.batch_writes(now):
        meetings.add_agenda_item(
            number=council.number, title="八千元先修哪一样", purpose="decide", by=council.by, now=now
        )
        council.add_agenda_items([get_story_reference_number("locker-beep")], purpose="hear", now=now)
        meetings.publish_agenda_item_material(
            number=council.number, order=1, text=REPAIR_BUDGET_TEXT, by=council.by, now=now
        )
        members = sample_adult_residents(stage, community="GH", count=MEMBERS, key="small repairs")
        council.add_to_roll(members, capacity="member", now=now)
        council.invite_units(come=["GH:property"], away=[], now=now)
        council.announce_meeting(
            room="桂花新村居民议事厅",
            words="钱不够都做，哪些先做，大家先勾一勾，再举手定。说得清为什么的，请早点来。",
            now=now,
            shown=NOTICE_PHOTO_CAPTION,
        )

    stage.action_count += 2  # `add_agenda_item` and `publish_agenda_item_material`

    now = council.begins - timedelta(days=1)
    yield now
    council.answer_invitations(now)


def seed_upcoming_forum_meeting(stage: DemoContext) -> Iterator[datetime]:
    """Seed a discussion meeting four days from now whose notice was posted yesterday."""
    talk = MeetingSeeder(stage, community="YX", begins=start_of_day(TODAY) + timedelta(days=4) + EVENING)
    now = talk.begins - timedelta(days=5, hours=3)
    yield now
    talk.create_meeting(procedure="talk", title="年三十的锣鼓，敲到几点", now=now)
    with talk.batch_writes(now):
        meetings.add_agenda_item(
            number=talk.number, title="守岁的和早睡的，各让一步在哪里", purpose="hear", by=talk.by, now=now
        )
        talk.announce_meeting(
            room="银杏里社区议事厅",
            words="爱热闹的、怕吵的、家里有小孩和病人的，都请来。自带茶杯。",
            now=now,
            shown=NOTICE_PHOTO_CAPTION,
        )

    stage.action_count += 1  # `add_agenda_item`
