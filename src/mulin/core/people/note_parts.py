"""What other apps ask below a worker's note (随手记) about a resident, and save with it."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any
from uuid import UUID

from django.dispatch import Signal
from django.forms import BoundField
from django.http import QueryDict
from django.urls import reverse

from mulin.core.gate import Viewer
from mulin.core.people.models import Person

# Sent with `person`, `viewer` and the posted `data`, if any; a receiver returns its `NotePart`s.
parts_wanted = Signal()
# Sent once with a `SentNote` as `note`, in the note's transaction and before it is stored.
note_sent = Signal()
# Sent with a note's `uuid`, its unsaved `contacts` and `now`, whenever it is written, corrected or taken back.
contacts_noted = Signal()
# Sent with a `RetractedNote` as `note`, after its contacts were rewritten.
note_retracted = Signal()


@dataclass(frozen=True)
class NotePart:
    """Optional fields under one heading."""

    title: str
    fields: Sequence[BoundField]


@dataclass(kw_only=True)
class SentNote:
    """A note with all its posted `data`. `channel` and `finding` are those of the contact record, or empty.

    A receiver says in `remarks` what it saved or could not save, and may name the page that comes next.
    """

    uuid: UUID
    people: Sequence[Person]
    at: datetime
    channel: str
    finding: str
    data: QueryDict
    by: Viewer
    now: datetime
    remarks: list[str] = field(default_factory=list)
    next_url: str = ""
    is_warning: bool = False


@dataclass(frozen=True, kw_only=True)
class RetractedNote:
    """A note about these people that is deleted, or else no longer says that they were reached."""

    person_ids: Collection[int]
    saved_at: datetime  # the `now` of its `SentNote`, by which a receiver knows what it saved with it
    is_deleted: bool
    now: datetime


def list_note_parts(person: Person, viewer: Viewer, data: QueryDict | None) -> list[NotePart]:
    responses: list[Any] = parts_wanted.send(sender=None, person=person, viewer=viewer, data=data)
    return [part for _receiver, parts in responses for part in parts]


def build_note_url(person: Person | None = None, **known: str) -> str:
    """Return the address of the note, with what its entrance knows."""
    return reverse("diary:write", query={"visit": str(person.uuid), **known} if person else known)
