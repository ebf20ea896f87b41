"""Each community's public care thread, which records pairing runs and their household counts."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime

from django.utils.translation import gettext_noop

from mulin.core.gate import Viewer
from mulin.core.places.place_entries import PlaceEntryWriter, write_place_register_entries
from mulin.core.places.queries import get_community_path

KIND = "care"
TITLE = gettext_noop("结对帮扶")
MIN_PUBLIC_COUNT = 10  # households: of fewer no figure is public


def suppress_small_count(count: int) -> int:
    """Return a household count for publication: 0 if it is so small that it could identify people."""
    return count if count >= MIN_PUBLIC_COUNT else 0


@contextmanager
def care_transaction(path: str, *, by: Viewer, now: datetime) -> Iterator[PlaceEntryWriter]:
    """Open a transaction for writing to the care log (thread) of the community that contains a place path."""
    community_path = get_community_path(path)
    with write_place_register_entries(community_path, kind=KIND, title=TITLE, by=by, now=now, public=True) as entries:
        yield entries
