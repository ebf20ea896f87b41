"""Residents' input before a meeting, for its organiser: who will come, suggested items and comments.

Comments are voices, which core does not know, so their app registers where to find them.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass

from mulin.core.gate import Viewer
from mulin.core.meetings.models import Meeting
from mulin.core.notifications import following
from mulin.core.registry import DeprecatedList, Registry

ITEM = "item"
WORDS = "words"


@dataclass(frozen=True)
class PreMeetingInput:
    """A suggested agenda item (`ITEM`) or an absentee's comment (`WORDS`); `url` is where it is answered."""

    kind: str
    text: str
    url: str


_sources: Registry[str, Callable[[Meeting, Viewer], Iterable[PreMeetingInput]]] = Registry()


def register(name: str, source: Callable[[Meeting, Viewer], Iterable[PreMeetingInput]]) -> None:
    """Register an app's function that lists the suggestions and comments sent to a meeting."""
    _sources.add(name, source)


sources = DeprecatedList(register)


def list_pre_meeting_input(meeting: Meeting, viewer: Viewer) -> list[PreMeetingInput]:
    """List the suggestions and comments sent to a meeting that the viewer may read."""
    return [contribution for source in _sources.values() for contribution in source(meeting, viewer)]


def summarize_expected_attendees(meeting: Meeting, viewer: Viewer) -> tuple[int, list[str]]:
    """Return how many residents said they will come, and the names of those the viewer may edit."""
    follows = following.list_thread_subscriptions([meeting.thread.number]).filter(comes=True)
    people = [follow.person for follow in follows]
    return len(people), [person.name for person in people if viewer.can("people.edit", person.place_path)]
