"""A resident's history from every app, newest first, as far as the viewer may see it.

An app registers its part in `AppConfig.ready`. Each part asks the gate for its own rows.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass, replace
from datetime import datetime
from heapq import merge
from itertools import islice

from django.db.models import TextChoices
from django.utils.functional import Promise
from django.utils.translation import pgettext_lazy

from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.registry import Registry


class Topic(TextChoices):
    """The tabs of a resident's history timeline."""

    REQUESTS = "requests", pgettext_lazy("timeline", "诉求")
    VISITS = "visits", pgettext_lazy("timeline", "走访")
    NOTICES = "notices", pgettext_lazy("timeline", "通知")
    ACTIVITIES = "activities", pgettext_lazy("timeline", "活动")
    OTHER = "other", pgettext_lazy("timeline", "其他")


ICONS = dict(zip(Topic, ("inbox", "hand-heart", "megaphone", "users-round", "file-text"), strict=True))


@dataclass(frozen=True)
class HistoryItem:
    """One item in a resident's history: its time, type, text, current status and link.

    `stands` is the status in words that can be read out. `slip` is the register number for which a receipt
    may be printed, and `wrong` the URL at which the item is reassigned to another person. `quoted` means the
    text is the resident's own words, `private` that only this viewer sees the item.
    """

    at: datetime
    what: str | Promise
    text: str
    stands: str = ""
    url: str = ""
    slip: str = ""
    wrong: str = ""
    icon: str = ""  # that of its topic, if empty
    quoted: bool = False
    private: bool = False


HistorySource = Callable[[Person, Viewer, int], Iterable[HistoryItem]]
_SOURCES: Registry[str, tuple[HistorySource, Topic]] = Registry()


def register(name: str, source: HistorySource, topic: Topic = Topic.OTHER) -> None:
    """Register an app's function that returns a person's latest history items for a viewer, newest first."""
    _SOURCES.add(name, (source, topic))


def list_person_history(person: Person, viewer: Viewer, most: int, topic: str = "") -> list[HistoryItem]:
    """Return a person's latest history items from all apps, or of one topic, newest first."""
    items_by_source = []
    for source, source_topic in _SOURCES.values():
        if not topic or topic == source_topic:
            items = source(person, viewer, most)
            items_by_source.append([replace(item, icon=item.icon or ICONS[source_topic]) for item in items])

    newest_first = merge(*items_by_source, key=lambda item: item.at, reverse=True)
    return list(islice(newest_first, most))
