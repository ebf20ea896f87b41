"""What had become of agenda items' resolutions by a day, for a paper that lists the items.

Core does not know resolutions, so their app registers the wording. This module is private.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable
from datetime import date
from typing import NamedTuple

from mulin.core.publications.results import map_printable_texts
from mulin.core.registry import Registry


class ItemKey(NamedTuple):
    """An agenda item: its meeting's key, and its number in that meeting."""

    meeting_id: int
    order: int


ProgressSource = Callable[[Collection[int], date], Iterable[tuple[ItemKey, str]]]
_sources: Registry[str, ProgressSource] = Registry()


def register(name: str, source: ProgressSource) -> None:
    """Register an app's function that yields sentences on the items of some meetings, as they stood on a day."""
    _sources.add(name, source)


def map_resolution_progress(meeting_ids: Collection[int], day: date) -> dict[ItemKey, str]:
    """Return the text on each item of the meetings that has a resolution, without residents' names."""
    if not meeting_ids:
        return {}

    sentences = [row for source in _sources.values() for row in source(meeting_ids, day)]
    printable = map_printable_texts(sentence for _key, sentence in sentences)

    progress: dict[ItemKey, str] = {}
    for key, sentence in sentences:
        progress[key] = progress.get(key, "") + printable[sentence]
    return progress
