"""Small demo repairs spread over the year, so that every month and every community has statistics."""

from __future__ import annotations

import random
from collections.abc import Sequence
from dataclasses import replace
from functools import cache
from itertools import cycle
from pathlib import Path
from typing import Any

from mulin.apps.voice.rules.categories import DEFAULT_CATEGORIES
from mulin.demo import stories
from mulin.demo.names import NameGenerator
from mulin.demo.people import SHOWCASE_COMMUNITY
from mulin.demo.stories import Story, StoryStep, StoryVoice
from mulin.demo.units import PROPERTY_NAMES

_REPORT_CHANNELS = ("counter", "phone", "visit")
FILE = Path(__file__).parent / "everyday" / "routine.toml"
DUE = 6  # days from the promise
DELIVERED_AFTER = {"solved": 3, "unjudged": 4, "late": DUE + 3}  # "running" and "overdue" are not delivered


def _list_named_story_residents(community: str) -> list[StoryVoice]:
    """Return the named residents who report in a community's demo stories, except in the flagship story."""
    flagship = stories.get_flagship_story()
    first_voices = (story.first for story in stories.load_all_demo_stories() if story is not flagship)
    return [
        voice
        for voice in first_voices
        if voice.community == community and voice.speaker and voice.door and not voice.unit
    ]


def _build_repair_steps(course: str, promised: str, done: str, day: int) -> tuple[StoryStep, ...]:
    """Return a repair's promise, delivery and rating, as far as its `course` goes; `after` is in days."""
    steps = [StoryStep("promise", after=1, fact={"what": promised, "due": DUE})]
    if course in DELIVERED_AFTER:
        steps.append(StoryStep("deliver", after=DELIVERED_AFTER[course], fact={"text": done, "photo": done}))

    if course in {"solved", "late"}:
        satisfied = 3 if course == "late" else 4 + day % 2  # 4 and 5 by turns
        rating = {"who": 0, "heard": True, "solved": True, "satisfied": satisfied, "how": "phone"}
        steps.append(StoryStep("judge", after=1, fact=rating))

    return tuple(steps)


def _invent_speaker(day: int) -> StoryVoice:
    """Invent a resident of the showcase community, whose few story residents would otherwise report everything."""
    rng = random.Random(f"speaker {day}")
    born = rng.randint(1952, 1992)
    name = NameGenerator(rng).pick_full_name(born, woman=rng.random() < 0.5)
    building = rng.randint(1, 16)
    floor = rng.randint(1, 6)
    flat = rng.randint(5, 6)
    door = f"{building}-{floor}0{flat}"
    return StoryVoice(SHOWCASE_COMMUNITY, channel="", day=day, words="", door=door, speaker=name, born=born)


@cache
def load_routine_repair_stories() -> tuple[Story, ...]:
    """Load the small routine repairs of every demo as scripted cases (stories)."""
    return _build_repair_stories(stories.read_toml_file(FILE)["matters"], invent_speakers=False)


@cache
def load_showcase_repair_stories() -> tuple[Story, ...]:
    """Load the further repairs of the full demo, with which no month has far fewer matters than the last."""
    return _build_repair_stories(stories.read_toml_file(FILE)["showcase"], invent_speakers=True)


def _build_repair_stories(rows: Sequence[Sequence[Any]], *, invent_speakers: bool) -> tuple[Story, ...]:
    categories = {default.code: default.name for default in DEFAULT_CATEGORIES}
    communities = {community for community, *_rest in rows}
    speakers = {community: cycle(_list_named_story_residents(community)) for community in communities}
    repair_stories = []
    for community, day, category, course, title, _english, words, promised, done in rows:
        channel = _REPORT_CHANNELS[day % len(_REPORT_CHANNELS)]
        unit = "property" if community in PROPERTY_NAMES else "committee"
        is_invented = invent_speakers and community == SHOWCASE_COMMUNITY
        speaker = _invent_speaker(day) if is_invented else next(speakers[community])
        voice = replace(speaker, channel=channel, day=day, words=words, where="", consent=False)
        repair_stories.append(
            Story(
                key=f"routine-{community}-{day}",
                first=replace(voice, kind="complaint", anonymous=False),
                title=title,
                public=f"居民反映：{title}。",
                klass="ordinary",
                category=categories[category],
                ask=f"{community}:{unit}",
                steps=_build_repair_steps(course, promised, done, day),
            )
        )

    return tuple(repair_stories)
