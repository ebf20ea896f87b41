"""A council that follows its procedure, called through the real actions."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any
from uuid import UUID

from mulin.core.meetings import actions
from mulin.core.meetings.models import Meeting
from mulin.core.people.actions import add_person
from mulin.core.people.models import Person
from tests.core.street_setup import NOW, SYSTEM, Street, build

START = NOW + timedelta(days=4, hours=9)  # seven in the evening


def at_minute(minutes: float) -> datetime:
    return START + timedelta(minutes=minutes)


@dataclass
class Hall:
    """A called meeting and the people on its roll."""

    town: Street
    number: str
    people: list[Person]
    seats: dict[Person, UUID]

    @property
    def row(self) -> Meeting:
        return Meeting.objects.select_related("thread", "convenor").get(thread__number=self.number)

    def run_action(self, action: Callable[..., Any], moment: datetime, /, **facts: Any) -> Any:
        """Run an action on this meeting as the secretary, at the given moment."""
        return action(number=self.number, by=self.town.secretary, now=moment, **facts)

    def sign_in(self, *people: Person, minute: float = -5) -> None:
        for person in people:
            self.seats[person] = self.run_action(actions.sign_in_attendee, at_minute(minute), person=person).uuid


def call_council(members: int = 21, procedure: str = "council", *, posted: bool = True) -> Hall:
    """Create and call a meeting with an agenda item and a full roll; by default its notice is posted in time."""
    town = build()
    meeting = actions.create_meeting(
        procedure=procedure, title="停车怎么停", place=town.gh, convenor=town.committee, by=town.secretary, now=NOW
    )
    hall = Hall(town, meeting.thread.number, people=[], seats={})
    hall.people = [add_person(name=f"成员{index}", place=town.door, by=SYSTEM, now=NOW) for index in range(members)]

    hall.run_action(actions.add_agenda_item, NOW, title="北门装道闸")
    hall.run_action(actions.call_meeting, NOW, starts_at=START, room="二楼")
    roll_lines = [actions.NewRollLine("member", person) for person in hall.people]
    hall.run_action(actions.add_to_meeting_roll, NOW, lines=roll_lines)
    hall.run_action(actions.publish_agenda_item_material, NOW, order=1, text="两种道闸的报价")
    if posted:
        hall.run_action(actions.record_notice_posted, NOW, posted_at=NOW, where="东门宣传栏")

    return hall
