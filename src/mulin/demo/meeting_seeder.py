"""Helpers that take a demo meeting from notice to minutes, shared by the talks and the long stories."""

from __future__ import annotations

import random
from collections.abc import Iterable, Sequence
from contextlib import AbstractContextManager
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from uuid import UUID

from mulin.apps.deliberation import actions as deliberation
from mulin.apps.deliberation.queries import minutes
from mulin.apps.deliberation.queries.meeting import load_meeting_record
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.queries import list_office_holders
from mulin.core.meetings import actions as meetings
from mulin.core.meetings.actions import NewRollLine, SignInLine
from mulin.core.meetings.actions.transition import MeetingTransaction
from mulin.core.meetings.models import Attendance, Invitation
from mulin.core.people.models import Person
from mulin.core.records.models import Thread
from mulin.demo.clock import TODAY
from mulin.demo.context import DemoContext
from mulin.demo.pictures import get_demo_photo
from mulin.demo.schedule import get_demo_date
from mulin.demo.staff import get_representative_name

EVENING = timedelta(hours=19)
NEXT_MORNING = timedelta(hours=14, minutes=20)  # after the beginning
NOTICE_LOCATION = "公告栏和每个门厅"
_MAX_SIGNATORIES = 3


def get_demo_evening(stage: DemoContext, day: int) -> datetime:
    """Return 19:00 on a numbered day of the demo year."""
    return start_of_day(get_demo_date(day)) + EVENING


def sample_adult_residents(stage: DemoContext, community: str, count: int, key: str) -> list[Person]:
    """Return up to `count` adults of a community; the same `key` always gives the same people."""
    this_year = TODAY.year
    door_prefix = f"{community} "
    adults = []
    for (home, _name), person in stage.people.items():
        lives_there = home == community or home.startswith(door_prefix)
        if lives_there and person.birth_year and person.birth_year < this_year - 20:
            adults.append(person)
    return random.Random(key).sample(adults, min(count, len(adults)))


@dataclass
class MeetingSeeder:
    """The seeder of one demo meeting; a step is recorded at `now` and may have happened at another time, `at`.

    `number` is the meeting's reference number, once `create_meeting` has set it.
    """

    stage: DemoContext
    community: str
    begins: datetime
    number: str = ""
    invitations: list[tuple[Invitation, bool]] = field(default_factory=list)  # each with whether the unit comes
    seats: list[UUID] = field(default_factory=list)  # of the latest sign-in sheet

    @property
    def by(self) -> Viewer:
        """The community's secretary, who calls its meetings and keeps their record."""
        return self.stage.staff.viewers[f"{self.community.lower()}-secretary"]

    def _count_actions(self, count: int = 1) -> None:
        self.stage.action_count += count

    def batch_writes(self, now: datetime) -> AbstractContextManager[MeetingTransaction]:
        """Return a context manager that records the enclosed meeting steps in one transaction."""
        return meetings.batch_meeting_actions(self.number, by=self.by, now=now)

    def create_meeting(self, procedure: str, title: str, now: datetime, convenor: str = "") -> None:
        """Create the meeting, convened by the named group or else by the community's committee."""
        host = self.stage.staff.groups[convenor or f"{self.community}:committee"]
        place = self.stage.places.communities[self.community]
        meeting = meetings.create_meeting(
            procedure=procedure, title=title, place=place, convenor=host, by=self.by, now=now
        )
        self.number = meeting.thread.number
        self._count_actions()

    def add_agenda_items(self, numbers: Sequence[str], purpose: str, now: datetime) -> None:
        """Add the records (threads) with the given reference numbers to the agenda under their own titles."""
        titles = dict(Thread.objects.filter(number__in=numbers).values_list("number", "title"))
        for about in numbers:
            meetings.add_agenda_item(
                number=self.number, title=titles[about], about=about, purpose=purpose, by=self.by, now=now
            )
        self._count_actions(len(numbers))

    def add_to_roll(self, people: Iterable[Person], capacity: str, now: datetime, affected: int = 0) -> None:
        """Put people on the meeting's roll, marking the first `affected` of them as affected by the topic."""
        lines = [
            NewRollLine(capacity, person, affected=index < affected, named=index % 6 != 4)  # most agree to be named
            for index, person in enumerate(people)
        ]
        meetings.add_to_meeting_roll(number=self.number, lines=lines, by=self.by, now=now)
        self._count_actions()

    def invite_units(self, come: Iterable[str], away: Iterable[str], now: datetime) -> None:
        """Invite units to the meeting, remembering which will attend and which will decline."""
        guests = [(group_key, True) for group_key in come] + [(group_key, False) for group_key in away]
        for group_key, comes in guests:
            invitation = meetings.invite_to_meeting(
                number=self.number, unit=self.stage.staff.groups[group_key], by=self.by, now=now
            )
            self.invitations.append((invitation, comes))
            self._count_actions()

    def announce_meeting(
        self, room: str, words: str, now: datetime, shown: str = "", since: datetime | None = None
    ) -> None:
        """Set the time and room and post the notice `words`, with a photo of it if `shown` gives a caption.

        `since` is when the notice went up, if that was not `now`.
        """
        meetings.call_meeting(number=self.number, starts_at=self.begins, room=room, notice=words, by=self.by, now=now)
        photo = get_demo_photo(shown, self.number) if shown else None
        meetings.record_notice_posted(
            number=self.number, posted_at=since or now, where=NOTICE_LOCATION, photo=photo, by=self.by, now=now
        )
        self._count_actions(2)

    def answer_invitations(self, now: datetime) -> None:
        """Record whether each invited unit sends a representative or declines."""
        with self.batch_writes(now):
            for invitation, comes in self.invitations:
                answer = "sends" if comes else "declines"
                meetings.answer_invitation(
                    number=self.number, invited=invitation.uuid, answer=answer, by=self.by, now=now
                )
        self._count_actions(len(self.invitations))

    def enter_sign_in_sheet(self, lines: Sequence[SignInLine], now: datetime) -> list[UUID]:
        """Record a meeting's paper sign-in list, and return the attendance (seat) UUID of each line."""
        seats = []
        for attendance in meetings.record_sign_in_sheet(number=self.number, lines=lines, by=self.by, now=now):
            if not isinstance(attendance, Attendance):
                raise attendance  # a refused line comes back as its refusal
            seats.append(attendance.uuid)
        self._count_actions(len(seats))
        self.seats = seats
        return seats

    def sign_in_attendees(self, people: Sequence[Person], now: datetime, at: datetime | None = None) -> list[UUID]:
        """Sign in the people, unit representatives and committee officers; return the people's seats."""
        units = [invitation.unit for invitation, comes in self.invitations if comes and invitation.unit]
        offices = list(list_office_holders(self.stage.staff.groups[f"{self.community}:committee"], to_local_date(now)))
        # A sign-in can be refused if an attendee of the same name is already there; `another=True` confirms that this
        # is someone else. The staff's lines set it, so that a namesake on an earlier line cannot get them refused.
        lines = [
            *(SignInLine(person=person, at=at) for person in people),
            *(SignInLine(unit=unit, name=get_representative_name(unit.key), another=True, at=at) for unit in units),
            *(SignInLine(office=office, another=True, at=at) for office in offices),
        ]
        with self.batch_writes(now):
            seats = self.enter_sign_in_sheet(lines, now)
            if offices:
                # The officers are the last lines of the sheet, so the last seat is an officer's.
                meetings.record_meeting_chair(number=self.number, seat=seats[-1], by=self.by, now=now, at=at)
                self._count_actions()

        return seats[: len(people)]

    def open_meeting_session(self, now: datetime, at: datetime | None = None) -> None:
        """Open the meeting's session."""
        meetings.open_meeting_sitting(number=self.number, by=self.by, now=now, at=at)
        self._count_actions()

    def record_speech(
        self, seat: UUID, side: str, gist: str, now: datetime, item: int = 1, *, at: datetime | None = None
    ) -> None:
        """Record the gist of one attendee's speech on an agenda item."""
        seconds = min(118, 30 + 2 * len(gist))  # just under two minutes at most
        deliberation.record_speech(
            number=self.number, item=item, seat=seat, side=side, seconds=seconds, gist=gist, by=self.by, now=now, at=at
        )
        self._count_actions()

    def record_item_outcome(self, order: int, became: str, now: datetime, at: datetime | None = None) -> None:
        """Record the outcome of an agenda item."""
        meetings.record_agenda_item_result(number=self.number, order=order, text=became, by=self.by, now=now, at=at)
        self._count_actions()

    def close_meeting(self, now: datetime) -> None:
        meetings.close_meeting(number=self.number, by=self.by, now=now)
        self._count_actions()

    def post_drafted_minutes(self, now: datetime, signed: Sequence[UUID] = ()) -> None:
        """Post minutes drafted from the meeting's record, and confirm them at once if signatories are given."""
        with self.batch_writes(now) as locked:
            text = minutes.draft_minutes(load_meeting_record(locked.meeting, locked.lines), now=now)
            meetings.post_minutes(number=self.number, text=text, by=self.by, now=now)
            if signed:
                self.sign_minutes(signed, now)
        self._count_actions()

    def sign_minutes(self, seats: Sequence[UUID], now: datetime) -> None:
        """Confirm the minutes with the signatures of up to three attendees, which makes them final."""
        signatories = seats[:_MAX_SIGNATORIES]
        meetings.confirm_minutes(number=self.number, version=1, signed=signatories, by=self.by, now=now)
        self._count_actions()
