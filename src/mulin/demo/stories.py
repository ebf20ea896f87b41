"""Loading the demo's stories from TOML files: each is a resident's voice and the steps that follow."""

from __future__ import annotations

import tomllib
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field, fields
from functools import cache
from pathlib import Path
from typing import Any

from mulin.demo.layout import COMMUNITIES

FOLDER = Path(__file__).parent / "stories"


class BadStory(ValueError):  # noqa: N818 - named by what it is
    """The error raised for a demo story that is invalid or does not run as written."""


@dataclass(frozen=True)
class StoryVoice:
    """One resident's report (voice) in a demo story; `day` counts from the start of the demo year."""

    community: str
    channel: str
    day: int
    words: str
    door: str = ""
    where: str = ""
    speaker: str = ""
    born: int | None = None
    consent: bool = False
    anonymous: bool = False
    unit: str = ""
    kind: str = "complaint"


@dataclass(frozen=True)
class StoryStep:
    """One step of a demo story: its action, its arguments and the days since the previous step."""

    do: str
    after: int
    fact: dict[str, Any]

    def text(self, name: str = "text") -> str:
        """Return a text argument of the story step, or an empty string if it is missing."""
        return str(self.fact.get(name, ""))


@dataclass(frozen=True)
class Story:
    """A scripted demo case: one matter from the first resident's report to its state today."""

    key: str
    first: StoryVoice
    title: str
    public: str
    klass: str
    category: str
    ask: str
    steps: tuple[StoryStep, ...]
    also: tuple[StoryVoice, ...] = ()
    english: dict[str, str] = field(default_factory=dict)


_VOICE_FIELDS = {item.name for item in fields(StoryVoice)}


def _parse_demo_story_voice(raw: dict[str, Any], community: str) -> StoryVoice:
    values = {name: value for name, value in raw.items() if name in _VOICE_FIELDS}
    values["community"] = community
    return StoryVoice(**values)


def _parse_demo_story_step(raw: dict[str, Any]) -> StoryStep:
    arguments = {name: value for name, value in raw.items() if name not in {"do", "after"}}
    return StoryStep(do=raw["do"], after=raw["after"], fact=arguments)


def _parse_demo_story(raw: dict[str, Any]) -> Story:
    known_keys = _VOICE_FIELDS | {"key", "title", "public", "class", "category", "ask", "step", "also"}
    english = {name: value for name, value in raw.items() if name.endswith("_en")}
    unknown_keys = set(raw) - known_keys - set(english)
    if unknown_keys:
        raise BadStory(f"{raw.get('key')}: {', '.join(sorted(unknown_keys))}")

    steps = tuple(_parse_demo_story_step(raw_step) for raw_step in raw["step"])
    return Story(
        key=raw["key"],
        first=_parse_demo_story_voice(raw, raw["community"]),
        title=raw["title"],
        public=raw["public"].strip(),
        klass=raw["class"],
        category=raw["category"],
        ask=raw["ask"],
        steps=steps,
        also=tuple(_parse_demo_story_voice(raw_voice, raw["community"]) for raw_voice in raw.get("also", ())),
        english=english,
    )


@cache
def load_all_demo_stories(folder: Path = FOLDER) -> tuple[Story, ...]:
    """Load all demo stories, ordered by community and then as written."""
    order = {plan.code: index for index, plan in enumerate(COMMUNITIES)}
    all_stories = [story for file in sorted(folder.glob("*.toml")) for story in parse_demo_story_file(file)]
    return tuple(sorted(all_stories, key=lambda story: order[story.first.community]))


def read_toml_file(file: Path) -> dict[str, Any]:
    return tomllib.loads(file.read_text("utf-8"))


def parse_demo_story_file(file: Path) -> tuple[Story, ...]:
    """Parse the demo stories of one TOML file."""
    return tuple(_parse_demo_story(raw) for raw in read_toml_file(file)["story"])


def get_flagship_story() -> Story:
    """Return the story of building 7's stairs, whose commitment the tour rewrites."""
    return next(story for story in load_all_demo_stories() if story.key == "flagship")


def list_non_anonymous_story_voices(stories: Iterable[Story]) -> Iterator[StoryVoice]:
    """Yield every resident's report (voice) in the demo stories whose speaker gives a name."""
    for story in stories:
        for voice in (story.first, *story.also):
            if voice.speaker:
                yield voice
