"""Telling the apps where the roll was written; the many acts of one paste are told as one."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar

from django.db import transaction

from mulin.core.events import RollEdited, publish_event

_gathered_edits: ContextVar[list[RollEdited] | None] = ContextVar("gathered_edits", default=None)


def announce_edit(event: RollEdited) -> None:
    """Publish an edit, or keep it for the end of the `gather_edits` block that the caller runs in."""
    if not event.places:
        return

    gathered_edits = _gathered_edits.get()
    if gathered_edits is None:
        publish_event(event)
    else:
        gathered_edits.append(event)


@contextmanager
def gather_edits() -> Iterator[None]:
    """Announce a block's edits together at its end; handlers read the roll, so a rolled-back one does nothing."""
    edits: list[RollEdited] = []
    token = _gathered_edits.set(edits)
    try:
        yield
    finally:
        _gathered_edits.reset(token)

    if edits:
        places = frozenset(place_id for edit in edits for place_id in edit.places)
        moves = tuple(move for edit in edits for move in edit.moves)
        changes_presence = any(edit.changes_presence for edit in edits)
        with transaction.atomic():
            announce_edit(RollEdited(places, moves, edits[-1].at, changes_presence))
