"""The public thread on which the changes to a community's facilities and ways are recorded."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime

from django.utils.translation import gettext_noop

from mulin.core.gate import Viewer
from mulin.core.places import walking_network
from mulin.core.places.place_entries import PlaceEntryWriter, write_place_register_entries
from mulin.core.places.queries import get_community_path

KIND = "circle"
TITLE = gettext_noop("十分钟生活圈")


@contextmanager
def map_transaction(path: str, *, by: Viewer, now: datetime, moves: bool = True) -> Iterator[PlaceEntryWriter]:
    """Open a register transaction for a community's map; with `moves`, the map gets a new version."""
    with write_place_register_entries(
        get_community_path(path), kind=KIND, title=TITLE, by=by, now=now, public=True
    ) as entry_writer:
        yield entry_writer
        if moves:
            walking_network.invalidate_walking_map()
