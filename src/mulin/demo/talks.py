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
POSTED = timedelta(days=3, hours=2)
DOORS = timedelta(minutes=12)
SIGNED = timedelta(days=4, hours=15)
RECENT = 330  # day of the year; earlier talks were kept on paper, and typed in as they ended
SETTLING = timedelta(minutes=11)
CLOSING = timedelta(minutes=4)


@dataclass(frozen=True)
class TalkItem:
    """An agenda item of a demo discussion meeting: the story it is about, its speeches and its outcome."""

    about: str
    said: tuple[tuple[str, str], ...]
    became: str


@dataclass(frozen=True)
class TalkSpec:
    """A demo discussion meeting: the organisations that attend or decline, and how many residents come."""

    key: str
    community: str
    day: int
    title: str
    room: str
    notice: str
    came: int
    items: tuple[TalkItem, ...]
    units: tuple[str, ...] = ()
    away: tuple[str, ...] = ()


def _parse_demo_forum_meeting(raw: dict[str, Any]) -> TalkSpec:
    items = tuple(
        TalkItem(item["about"], tuple((side, gist) for side, gist in item["said"]), item["became"])
        for item in raw["item"]
    )
    plain = {name: value for name, value in raw.items() if name not in {"item", "units", "away"}}
    return TalkSpec(**plain, items=items, units=tuple(raw.get("units", ())), away=tuple(raw.get("away", ())))


@cache
def load_demo_forum_meetings() -> tuple[TalkSpec, ...]:
    """Load all demo residents' forums (discussion meetings) from their TOML files, in date order."""
    found = [
        _parse_demo_forum_meeting(raw) for file in sorted(FOLDER.glob("*.toml")) for raw in read_toml_file(file)["talk"]
    ]
    return tuple(sorted(found, key=lambda talk: talk.day))


def _compute_speech_duration(gist: str) -> timedelta:
    return timedelta(minutes=3, seconds=len(gist))


def _compute_agenda_item_duration(item: TalkItem) -> timedelta:
    return sum((_compute_speech_duration(gist) for _side, gist in item.said), SETTLING)


def _record_forum_meeting_session(held: MeetingSeeder, talk: TalkSpec, now: datetime) -> list[UUID]:
    """Record a forum's sign-ins, speeches and outcomes at their own times; return residents' attendance ids."""
    at = held.begins
    seats = held.sign_in_attendees(
        sample_adult_residents(held.stage, talk.community, talk.came, talk.key), now, at - DOORS
    )
    held.open_meeting_session(now, at)
    for order, item in enumerate(talk.items, 1):
        for seat, (side, gist) in zip(seats, item.said, strict=False):
            at += _compute_speech_duration(gist)
            held.record_speech(seat, side, gist, now, order, at=at)
        at += SETTLING
        held.record_item_outcome(order, item.became, now, at)
    held.close_meeting(now)
    return seats


def _announce_forum_meeting(held: MeetingSeeder, talk: TalkSpec, now: datetime) -> None:
    held.add_agenda_items([get_story_reference_number(item.about) for item in talk.items], "hear", now)
    held.invite_units(talk.units, talk.away, now)
    held.answer_invitations(now)
    held.announce_meeting(talk.room, talk.notice, now, since=held.begins - POSTED)


def seed_forum_meeting(stage: DemoContext, talk: TalkSpec) -> Iterator[datetime]:
    """Seed one demo residents' forum: its notice three days ahead, invitations, session and signed minutes."""
    begins = get_demo_evening(stage, talk.day)
    held = MeetingSeeder(stage, talk.community, begins)
    ends = begins + sum(map(_compute_agenda_item_duration, talk.items), CLOSING)
    if talk.day < RECENT:  # one transaction in place of five, for a quick first start
        yield ends
        with write_to_register(by=held.by, now=ends):
            held.create_meeting("talk", talk.title, ends)
            with held.batch_writes(ends):
                _announce_forum_meeting(held, talk, ends)
                held.post_drafted_minutes(ends, signed=_record_forum_meeting_session(held, talk, ends))
        return
    yield (now := begins - POSTED)
    held.create_meeting("talk", talk.title, now)
    with held.batch_writes(now):
        _announce_forum_meeting(held, talk, now)
    yield ends
    with held.batch_writes(ends):
        seats = _record_forum_meeting_session(held, talk, ends)
    yield (now := begins + NEXT_MORNING)
    held.post_drafted_minutes(now)
    yield (now := begins + SIGNED)
    held.sign_minutes(seats, now)
