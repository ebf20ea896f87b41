"""Timing of the demo's stories: day numbers become reproducible times within working hours."""

from __future__ import annotations

import random
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import UTC, date, datetime, timedelta
from typing import Literal

from mulin.core.dates import start_of_day
from mulin.demo.stories import Story, StoryStep, StoryVoice

YEAR = 365  # the day of building, counted from the beginning of the demo's year
URGENT_CLASSES = {"danger"}
UNSCHEDULED = datetime(1, 1, 1, tzinfo=UTC)


@dataclass(frozen=True)
class StoryEvent:
    """One timed event of a demo story: a report, the opening of its matter, a joined report, or a step."""

    at: datetime
    what: Literal["voice", "open", "join", "step"]
    voice: int = 0
    step: StoryStep | None = None
    meeting_at: datetime | None = None


def get_demo_date(today: date, day: int) -> date:
    """Return the calendar date of a numbered day of the demo year."""
    return today + timedelta(days=day - YEAR)


def schedule_story_events(story: Story, today: date) -> list[StoryEvent]:
    """Return all events of a demo story with their times, in order."""
    chance = random.Random(f"when {story.key}")  # noqa: S311
    by_day: dict[int, list[StoryEvent]] = defaultdict(list)
    for day, beat in _order_story_events(story):
        by_day[day].append(beat)
    timed = []
    for day in sorted(by_day):
        minute = chance.randint(495, 615)  # a quarter past eight to a quarter past ten
        for beat in by_day[day]:
            at = start_of_day(get_demo_date(today, day)) + timedelta(minutes=minute, seconds=chance.randint(0, 59))
            timed.append(StoryEvent(at, beat.what, beat.voice, beat.step))
            minute += _pick_minutes_between_story_events(story, beat, chance)
    decided = iter([_compute_meeting_time(beat.at) for beat in timed if beat.step and beat.step.do == "meeting_done"])
    return [
        StoryEvent(beat.at, beat.what, beat.voice, beat.step, next(decided))
        if beat.step and beat.step.do == "meeting"
        else beat
        for beat in timed
    ]


def _compute_meeting_time(minuted: datetime) -> datetime:
    """Return 19:00 on the evening before a meeting's minutes are written."""
    return start_of_day(minuted.date()) - timedelta(hours=5)


def _pick_minutes_between_story_events(story: Story, beat: StoryEvent, chance: random.Random) -> int:
    if story.klass in URGENT_CLASSES:
        return chance.randint(3, 11)
    if beat.what != "step" or (beat.step and beat.step.do == "judge"):
        return chance.randint(4, 14)
    return chance.randint(25, 65)


def _order_story_events(story: Story) -> Iterator[tuple[int, StoryEvent]]:
    """Yield a demo story's (day, event) pairs in order; earlier reports join the matter as soon as it opens."""
    no_time = UNSCHEDULED
    start = story.first.day
    early = [index for index, said in enumerate(story.also, 1) if said.day < start]
    for index in early:
        yield story.also[index - 1].day, StoryEvent(no_time, "voice", index)
    yield start, StoryEvent(no_time, "voice", 0)
    yield start, StoryEvent(no_time, "open")
    for index in early:
        yield start, StoryEvent(no_time, "join", index)
    later = [(said.day, index) for index, said in enumerate(story.also, 1) if index not in early]
    later.sort()
    day = start
    for step in story.steps:
        day += step.after
        while later and later[0][0] <= day:
            spoken, index = later.pop(0)
            yield spoken, StoryEvent(no_time, "voice", index)
            yield spoken, StoryEvent(no_time, "join", index)
        yield day, StoryEvent(no_time, "step", step=step)
    for spoken, index in later:
        yield spoken, StoryEvent(no_time, "voice", index)
        yield spoken, StoryEvent(no_time, "join", index)


def pick_time_report_was_made(said: StoryVoice, recorded: datetime, chance: random.Random) -> datetime:
    """Return when a resident made a demo report: at or before its recording, depending on the channel."""
    morning = start_of_day(recorded.date())
    if said.channel in {"talk", "diary"}:
        return morning - timedelta(hours=24 - chance.randint(15, 20))
    if said.channel in {"box", "paper"}:
        return morning - timedelta(hours=24 * chance.randint(1, 2) - chance.randint(9, 16))
    if said.channel == "visit":
        return recorded - timedelta(minutes=chance.randint(25, 90))
    return recorded
