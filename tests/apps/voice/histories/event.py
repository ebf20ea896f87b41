"""An event of a history. Its function calls the product's own actions, and notes in the record who saw what."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import timedelta
from enum import Enum, auto

from tests.apps.voice.histories.scene import Scene
from tests.apps.voice.histories.sight import Sight

Happen = Callable[[Scene], None]
Condition = Callable[[Scene, Sight], object]


class Kind(Enum):
    """A history has any number of steps, but one change and one circumstance at most: each multiplies the states."""

    STEP = auto()
    CHANGE = auto()  # of the matter, and it lasts
    CIRCUMSTANCE = auto()  # under which messages are sent from then on


@dataclass(frozen=True)
class Event:
    name: str
    kind: Kind
    happen: Happen = field(compare=False)
    is_possible: Condition = field(compare=False)

    def play(self, scene: Scene) -> None:
        """Let the event happen, and the minute after it, in which messages leave and their receipts come."""
        scene.record.earlier_text_count = len(scene.record.texts)
        self.happen(scene)
        scene.record.last_event = self.name
        scene.reload_facts()
        scene.send_messages()
        scene.wait(timedelta(minutes=1))


History = tuple[Event, ...]


def event(name: str, when: Condition, kind: Kind = Kind.STEP) -> Callable[[Happen], Event]:
    """Make an event of a function; `when` says in which states it is tried."""
    return lambda happen: Event(name, kind, happen, when)
