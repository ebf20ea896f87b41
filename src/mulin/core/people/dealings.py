"""A resident's history from every app, newest first, as far as the viewer may see it.

An app registers its part in `AppConfig.ready`. Each part asks the gate for its own rows.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from datetime import datetime
from heapq import merge
from itertools import islice

from django.utils.functional import Promise

from mulin.core.gate import Viewer
from mulin.core.people.models import Person


@dataclass(frozen=True)
class Dealing:
    """One thing: when, what it was, what it says, how it stands now in words that can be read out, where it lies.

    `slip` is the register number for which she may be given a slip, `wrong` where it is put down to somebody else.
    """

    at: datetime
    what: str | Promise
    text: str
    stands: str = ""
    url: str = ""
    slip: str = ""
    wrong: str = ""


Source = Callable[[Person, Viewer, int], Iterable[Dealing]]
_SOURCES: dict[str, Source] = {}


def register(name: str, source: Source) -> None:
    """Name the part of an app: its latest dealings with a person that the viewer may see, newest first, so many."""
    _SOURCES[name] = source


def latest(person: Person, viewer: Viewer, most: int) -> list[Dealing]:
    """The latest of all parts, newest first."""
    parts = [source(person, viewer, most) for source in _SOURCES.values()]
    return list(islice(merge(*parts, key=lambda one: one.at, reverse=True), most))
