"""The public thread on which changes to a community's logo and signs are recorded."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime

from django.utils.translation import gettext_noop

from mulin.core.gate import Viewer
from mulin.core.places.place_entries import PlaceEntryWriter, write_place_register_entries
from mulin.core.places.queries import get_community_path

KIND = "face"
TITLE = gettext_noop("社区的样子")


@contextmanager
def branding_transaction(path: str, *, by: Viewer, now: datetime) -> Iterator[PlaceEntryWriter]:
    """Open a register transaction for the logo, home photo and signs of the community containing a place."""
    with write_place_register_entries(
        get_community_path(path), kind=KIND, title=TITLE, by=by, now=now, public=True
    ) as writer:
        yield writer
