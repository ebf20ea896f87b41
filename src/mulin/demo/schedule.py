"""Timing of the demo's stories: day numbers become reproducible times within working hours."""

from __future__ import annotations

import random
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, replace
from datetime import UTC, date, datetime, timedelta
from typing import Literal

from mulin.core.dates import start_of_day
from mulin.demo.clock import TODAY
from mulin.demo.stories import Story, StoryStep, StoryVoice

YEAR = 365  # the demo's today, counted from the beginning of its year
URGENT_CLASSES = {"danger"}
UNSCHEDULED = datetime(1, 1, 1, tzinfo=UTC)


@dataclass(frozen=True)
class StoryEvent:
    """One timed event of a demo story: a report, the opening of its matter, a joined report, or a step."""

    at: datetime
    what: Literal["voice", "open", "join", "step"]
    voice: int = 0  # 0 is the story's first voice; those of `also` count from 1
    step: StoryStep | None = None
    meeting_at: datetime | None = None


def get_demo_date(day: int) -> date:
    """Return the calendar date of a numbered day of the demo year."""
    return TODAY + timedelta(days=day - YEAR)


def get_demo_datetime(day: int, *, hour: int, minute: int = 0) -> datetime:
    """Return a local time on a numbered day of the demo year."""
    return start_of_day(get_demo_date(day)) + timedelta(hours=hour, minutes=minute)


def schedule_story_events(story: Story) -> list[StoryEvent]:
    """Return all events of a demo story with their times, in order."""
    rng = random.Random(f"when {story.key}")
    events_by_day: dict[int, list[StoryEvent]] = defaultdict(list)
    for day, event in _order_story_events(story):
        events_by_day[day].append(event)

    timed_events = []
    for day in sorted(events_by_day):
        minute = rng.randint(495, 615)  # a quarter past eight to a quarter past ten
        for event in events_by_day[day]:
            at = start_of_day(get_demo_date(day)) + timedelta(minutes=minute, seconds=rng.randint(0, 59))
            timed_events.append(replace(event, at=at))
            minute += _pick_minutes_between_story_events(story, event, rng)

    _set_meeting_times(timed_events)
    return timed_events


def _set_meeting_times(events: list[StoryEvent]) -> None:
    """Give each "meeting" step in the list its time, from the "meeting_done" step that follows it."""
    minuted_times = [event.at for event in events if event.step and event.step.do == "meeting_done"]
    meeting_times = map(_compute_meeting_time, minuted_times)
    for index, event in enumerate(events):
        if event.step and event.step.do == "meeting":
            events[index] = replace(event, meeting_at=next(meeting_times))


def _compute_meeting_time(minuted_at: datetime) -> datetime:
    """Return 19:00 on the evening before a meeting's minutes are written."""
    return start_of_day(minuted_at.date()) - timedelta(hours=5)


def _pick_minutes_between_story_events(story: Story, event: StoryEvent, rng: random.Random) -> int:
    if story.klass in URGENT_CLASSES:
        return rng.randint(3, 11)
    is_evaluation = event.step is not None and event.step.do == "judge"
    if event.what != "step" or is_evaluation:
        return rng.randint(4, 14)
    return rng.randint(25, 65)


def _list_later_voice_events(voices: list[tuple[int, int]]) -> Iterator[tuple[int, StoryEvent]]:
    """Yield the recording and the joining of each (day, index) voice, both on its own day."""
    for day, index in voices:
        yield day, StoryEvent(UNSCHEDULED, "voice", index)
        yield day, StoryEvent(UNSCHEDULED, "join", index)


def _order_story_events(story: Story) -> Iterator[tuple[int, StoryEvent]]:
    """Yield a demo story's (day, event) pairs in order; earlier reports join the matter as soon as it opens."""
    opening_day = story.first.day
    other_voices = [(voice.day, index) for index, voice in enumerate(story.also, 1)]
    early_voices = [(day, index) for day, index in other_voices if day < opening_day]
    later_voices = sorted((day, index) for day, index in other_voices if day >= opening_day)

    for day, index in early_voices:
        yield day, StoryEvent(UNSCHEDULED, "voice", index)
    yield opening_day, StoryEvent(UNSCHEDULED, "voice", 0)
    yield opening_day, StoryEvent(UNSCHEDULED, "open")
    for _day, index in early_voices:
        yield opening_day, StoryEvent(UNSCHEDULED, "join", index)

    # Each step comes after the later voices of its own day and of the days before.
    step_day = opening_day
    for step in story.steps:
        step_day += step.after
        due_voices = [(day, index) for day, index in later_voices if day <= step_day]
        later_voices = later_voices[len(due_voices) :]
        yield from _list_later_voice_events(due_voices)
        yield step_day, StoryEvent(UNSCHEDULED, "step", step=step)

    yield from _list_later_voice_events(later_voices)


def pick_time_report_was_made(voice: StoryVoice, recorded_at: datetime, rng: random.Random) -> datetime:
    """Return when a resident made a demo report: at or before its recording, depending on the channel."""
    midnight = start_of_day(recorded_at.date())
    if voice.channel in {"talk", "diary"}:
        hour = rng.randint(15, 20)
        return midnight - timedelta(days=1) + timedelta(hours=hour)
    if voice.channel in {"box", "paper"}:
        days_ago = rng.randint(1, 2)
        hour = rng.randint(9, 16)
        return midnight - timedelta(days=days_ago) + timedelta(hours=hour)
    if voice.channel == "visit":
        return recorded_at - timedelta(minutes=rng.randint(25, 90))
    return recorded_at
