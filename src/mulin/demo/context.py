"""The state that the demo's seeders share, and the reference numbers of seeded stories."""

from __future__ import annotations

import logging
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field

from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.records.models import Once
from mulin.core.refusals import Refusal
from mulin.demo.neighbourhood import DemoPlaces
from mulin.demo.staff import DemoStaff
from mulin.demo.stories import StoryVoice

FORM_KEY_PREFIX = "demo"
log = logging.getLogger(__name__)


@dataclass
class DemoContext:
    """The places, residents and staff of a demo build."""

    places: DemoPlaces
    people: dict[tuple[str, str], Person]
    staff: DemoStaff
    cards: dict[tuple[str, str], Viewer] = field(default_factory=dict)
    action_count: int = 0
    skipped_count: int = 0

    @contextmanager
    def skip_if_refused(self) -> Iterator[None]:
        """Count a filler step that the rules refuse, and go on: nobody has tried other seeds and sizes."""
        try:
            yield
        except Refusal as refusal:
            log.info("a step of the demo was skipped: %s", refusal)
            self.skipped_count += 1

    def get_speaker(self, story_voice: StoryVoice) -> Person:
        """Return the resident who makes a given report (voice) in a demo story."""
        return self.people[(f"{story_voice.community} {story_voice.door}", story_voice.speaker)]


def build_story_form_token(story: str, voice: int = 0) -> str:
    """Return the form token of a demo story's report, which determines its number and receipt secret."""
    return f"{FORM_KEY_PREFIX}:{story}:{voice}"


def get_story_reference_number(story: str, voice: int = 0) -> str:
    """Return the reference number of a demo story's voice, or an empty string if it was not seeded."""
    token = build_story_form_token(story, voice)
    number = Once.objects.filter(key=token).values_list("result", flat=True).first()
    return number or ""
