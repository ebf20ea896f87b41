"""The demo year's livelihood talks (民生恳谈会): their topics, attendees, speeches and outcomes."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime, timedelta
from functools import cache
from pathlib import Path
from typing import Any
from uuid import UUID

from mulin.core.records.writing import write_to_register
from mulin.demo.context import DemoContext, get_story_reference_number
from mulin.demo.meeting_seeder import NEXT_MORNING, MeetingSeeder, get_demo_evening, sample_adult_residents
from mulin.demo.stories import read_toml_file

FOLDER = Path(__file__).parent / "talks"
POSTED = timedelta(days=3, hours=2)  # from the notice to the meeting
DOORS = timedelta(minutes=12)  # from the sign-in to the start
SIGNED = timedelta(days=4, hours=15)  # from the meeting to the signing of its minutes
RECENT = 330  # day of the year; earlier talks were kept on paper, and typed in as they ended
SETTLING = timedelta(minutes=11)  # to settle an agenda item after its speeches
CLOSING = timedelta(minutes=4)


@dataclass(frozen=True)
class TalkItem:
    """An agenda item of a demo discussion meeting: the story it is about, its speeches and its outcome."""

    about: str
    said: tuple[tuple[str, str], ...]  # the side and gist of each speech
    became: str  # the outcome


@dataclass(frozen=True)
class TalkSpec:
    """A demo discussion meeting: the organisations that attend or decline, and how many residents come."""

    key: str
    community: str
    day: int
    title: str
    room: str
    notice: str
    came: int  # how many residents attend
    items: tuple[TalkItem, ...]
    units: tuple[str, ...] = ()
    away: tuple[str, ...] = ()  # the units that decline


def _parse_demo_forum_meeting(raw: dict[str, Any]) -> TalkSpec:
    items = tuple(
        TalkItem(item["about"], tuple((side, gist) for side, gist in item["said"]), item["became"])
        for item in raw["item"]
    )
    plain_fields = {name: value for name, value in raw.items() if name not in {"item", "units", "away"}}
    return TalkSpec(**plain_fields, items=items, units=tuple(raw.get("units", ())), away=tuple(raw.get("away", ())))


@cache
def load_demo_forum_meetings() -> tuple[TalkSpec, ...]:
    """Load all demo residents' forums (discussion meetings) from their TOML files, in date order."""
    talks: list[TalkSpec] = []
    for file in sorted(FOLDER.glob("*.toml")):
        talks.extend(_parse_demo_forum_meeting(raw) for raw in read_toml_file(file)["talk"])
    return tuple(sorted(talks, key=lambda talk: talk.day))


def _compute_speech_duration(gist: str) -> timedelta:
    return timedelta(minutes=3, seconds=len(gist))


def _compute_agenda_item_duration(item: TalkItem) -> timedelta:
    return sum((_compute_speech_duration(gist) for _side, gist in item.said), SETTLING)


def _record_forum_meeting_session(seeder: MeetingSeeder, talk: TalkSpec, now: datetime) -> list[UUID]:
    """Record a forum's sign-ins, speeches and outcomes at their own times; return residents' attendance ids."""
    at = seeder.begins
    residents = sample_adult_residents(seeder.stage, talk.community, talk.came, talk.key)
    seats = seeder.sign_in_attendees(residents, now, at - DOORS)
    seeder.open_meeting_session(now, at)

    for order, item in enumerate(talk.items, 1):
        for seat, (side, gist) in zip(seats, item.said, strict=False):
            at += _compute_speech_duration(gist)
            seeder.record_speech(seat, side, gist, now, order, at=at)
        at += SETTLING
        seeder.record_item_outcome(order, item.became, now, at)

    seeder.close_meeting(now)
    return seats


def _announce_forum_meeting(seeder: MeetingSeeder, talk: TalkSpec, now: datetime) -> None:
    seeder.add_agenda_items([get_story_reference_number(item.about) for item in talk.items], "hear", now)
    seeder.invite_units(talk.units, talk.away, now)
    seeder.answer_invitations(now)
    seeder.announce_meeting(talk.room, talk.notice, now, since=seeder.begins - POSTED)


def seed_forum_meeting(stage: DemoContext, talk: TalkSpec) -> Iterator[datetime]:
    """Seed one demo residents' forum: its notice three days ahead, invitations, session and signed minutes."""
    begins = get_demo_evening(stage, talk.day)
    seeder = MeetingSeeder(stage, talk.community, begins)
    ends = begins + sum(map(_compute_agenda_item_duration, talk.items), CLOSING)

    if talk.day < RECENT:  # one transaction in place of five, for a quick first start
        yield ends
        with write_to_register(by=seeder.by, now=ends):
            seeder.create_meeting("talk", talk.title, ends)
            with seeder.batch_writes(ends):
                _announce_forum_meeting(seeder, talk, ends)
                seats = _record_forum_meeting_session(seeder, talk, ends)
                seeder.post_drafted_minutes(ends, signed=seats)
        return

    now = begins - POSTED
    yield now
    seeder.create_meeting("talk", talk.title, now)
    with seeder.batch_writes(now):
        _announce_forum_meeting(seeder, talk, now)

    yield ends
    with seeder.batch_writes(ends):
        seats = _record_forum_meeting_session(seeder, talk, ends)

    now = begins + NEXT_MORNING
    yield now
    seeder.post_drafted_minutes(now)

    now = begins + SIGNED
    yield now
    seeder.sign_minutes(seats, now)
