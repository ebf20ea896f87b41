"""The rows of a full export that are about guests: people who own a flat or take part, and live elsewhere."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Sequence
from datetime import datetime
from functools import cached_property
from typing import NamedTuple

from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.imports.journal import ImportJournal
from mulin.core.imports.questions import ImportDraft
from mulin.core.imports.roll.departures import Departure
from mulin.core.people import guests
from mulin.core.people.actions import record_departure
from mulin.core.people.models import Person
from mulin.core.people.rules.phone import extract_phone_digits
from mulin.core.places.normalization import build_name_key
from mulin.core.spreadsheet import SheetRow

GUEST_WORD = "来宾"
# The row's position among the list's guests with its name and telephone. Several may have one name and no number.
GUEST = "guest_position"


def read_guest_rows(draft: ImportDraft, lines: Sequence[SheetRow]) -> None:
    """Mark rows as those of guests."""
    earlier_counts = Counter[tuple[str, str, str]]()
    for line in lines:
        name_key = build_name_key(draft.get_row_text(line, "name"))
        digits = extract_phone_digits(draft.get_row_text(line, "phone"))
        key = (draft.get_row_text(line, "community"), name_key, digits)
        draft.set_text(line.number, GUEST, str(earlier_counts[key]))
        earlier_counts[key] += 1

    if lines:
        draft.add_note(_("%(n)s 行为来宾，只登记姓名和电话，不计入居民。") % {"n": len(lines)})


class ListedGuest(NamedTuple):
    """A guest as a row describes her; `path` is her community."""

    line: int
    name: str
    phone: str
    path: str
    death: Departure | None


class GuestChanges:
    """The guests whom an import adds, and the deaths of those who are registered."""

    def __init__(self) -> None:
        self._pending: list[tuple[ListedGuest, Person | None]] = []

    @cached_property
    def _stored(self) -> dict[tuple[str, str, str], list[Person]]:
        people_by_key = defaultdict(list)
        for guest in Person.records.filter(guest=True).select_related("merged_into").order_by("pk"):
            key = (guest.place_path, guest.name_key, extract_phone_digits(guest.phone))
            people_by_key[key].append(guest.merged_into or guest)
        return {key: list(dict.fromkeys(people)) for key, people in people_by_key.items()}

    def find_guest(self, listed: ListedGuest, position: int) -> Person | None:
        """Return a guest's record, or that into which it has been merged."""
        people = self._stored.get((listed.path, build_name_key(listed.name), extract_phone_digits(listed.phone)), [])
        return people[position] if position < len(people) else None

    def accept_guest(self, listed: ListedGuest, stored: Person | None) -> str:
        """Queue what a valid row changes, and return its outcome."""
        if stored and (stored.left_on or not listed.death):
            return "same"
        self._pending.append((listed, stored))
        return "changed" if stored else "new"

    def write(self, journal: ImportJournal, *, by: Viewer, now: datetime) -> dict[int, int]:
        """Save the guests, and return the new ones' keys by line."""
        new_ids_by_line = {}
        for listed, stored in self._pending:
            guest = stored or guests.create_guest(name=listed.name, phone=listed.phone, place_path=listed.path, now=now)
            if stored is None:
                journal.track_created([guest])
                new_ids_by_line[listed.line] = guest.pk
            if death := listed.death:
                record_departure(person=guest, on=death.day, day_unknown=death.day_unknown, died=True, by=by, now=now)
        return new_ids_by_line
