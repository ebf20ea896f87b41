"""Storing the use and the owner that a residents' list gives each door."""

from __future__ import annotations

from collections import defaultdict
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property

from django.utils.translation import gettext as _

from mulin.core.gate import Viewer
from mulin.core.imports.journal import ImportJournal
from mulin.core.imports.place_index import ResolvedHome
from mulin.core.imports.plan import ImportRow
from mulin.core.imports.roll.columns import OWNER, OWNER_PHONE
from mulin.core.imports.roll.corrections import NewerCorrections
from mulin.core.imports.roll.dwelling_columns import USE
from mulin.core.people.actions.dwellings import update_dwelling
from mulin.core.people.changes.departures import annotate_deaths
from mulin.core.people.guests import GuestDetails
from mulin.core.people.journal import get_open_edit
from mulin.core.people.models import Person
from mulin.core.people.models.residence import Dwelling
from mulin.core.people.queries.sensitive_reads import split_into_batches
from mulin.core.people.rules.choices import DoorUse
from mulin.core.people.rules.phone import extract_phone_digits, mask_phone
from mulin.core.people.rules.presence import format_name_with_departure
from mulin.core.places.models import Kind, Place
from mulin.core.places.normalization import build_name_key
from mulin.core.places.queries import get_community_path


@dataclass(slots=True)
class _ListedDwelling:
    """What a list changes about one door; None leaves the stored value."""

    home: ResolvedHome
    use: str | None = None
    owner: GuestDetails | None = None


class DwellingChanges:
    """The uses and owners in the accepted rows of an import that differ from the stored ones, by the door's path."""

    def __init__(self, corrections: NewerCorrections) -> None:
        self._corrections = corrections
        self._changes: dict[str, _ListedDwelling] = {}

    @cached_property
    def _stored(self) -> dict[str, Dwelling]:
        return {dwelling.door.path: dwelling for dwelling in Dwelling.objects.select_related("door", "owner")}

    @property
    def homes(self) -> list[ResolvedHome]:
        """The homes that must exist before the changes are written."""
        return [listed_dwelling.home for listed_dwelling in self._changes.values()]

    def accept_row(self, row: ImportRow, home: ResolvedHome) -> bool:
        """Take a valid row's use and owner, and return whether they change anything."""
        # A door that is yet to be created is `home.door`, in the building `home.place`. A stored door is `home.place`.
        is_door = home.door is not None or home.place.kind == Kind.DOOR
        if not is_door or not (row.text(USE) or row.text(OWNER)):
            return False

        door_code = home.door.code if home.door else ""
        title = f"{home.place.title}{door_code}"
        stored_dwelling = self._stored.get(home.path) or Dwelling()
        # Several rows may name one door, so this row adds to what earlier ones changed. The entry is put back below
        # only if it holds a change.
        listed_dwelling = self._changes.pop(home.path, None) or _ListedDwelling(home)
        values_before = (listed_dwelling.use, listed_dwelling.owner)

        self._accept_use(row, title, stored_dwelling, listed_dwelling)
        self._accept_owner(row, title, stored_dwelling, listed_dwelling)
        if listed_dwelling.use or listed_dwelling.owner:
            self._changes[home.path] = listed_dwelling
        return values_before != (listed_dwelling.use, listed_dwelling.owner)

    def _keeps_stored_value(self, stored_dwelling: Dwelling, value: object, title: str, label: str) -> bool:
        """Return whether a stored value stays because a worker corrected it by hand, and note that for the user."""
        is_kept = bool(value and stored_dwelling.corrected_by_hand and not self._corrections.takes_list)
        if is_kept:
            self._corrections.note_kept_value(title, label)
        return is_kept

    def _accept_use(
        self, row: ImportRow, title: str, stored_dwelling: Dwelling, listed_dwelling: _ListedDwelling
    ) -> None:
        use = row.text(USE)
        if use in {"", stored_dwelling.use, listed_dwelling.use}:
            return
        if self._keeps_stored_value(stored_dwelling, stored_dwelling.use, title, _("房屋使用")):
            return

        listed_dwelling.use = use
        if stored_dwelling.use:
            row.note_change(title, _("房屋使用"), stored_dwelling.get_use_display(), DoorUse(use).label)

    def _accept_owner(
        self, row: ImportRow, title: str, stored_dwelling: Dwelling, listed_dwelling: _ListedDwelling
    ) -> None:
        owner = GuestDetails(row.text(OWNER), row.text(OWNER_PHONE))
        has_earlier_owner_with_phone = listed_dwelling.owner and listed_dwelling.owner.phone
        if not owner.name or has_earlier_owner_with_phone or _is_stored_owner(owner, stored_dwelling.owner):
            return
        if self._keeps_stored_value(stored_dwelling, stored_dwelling.owner, title, _("房东")):
            return

        listed_dwelling.owner = owner
        stored_owner = stored_dwelling.owner
        departed_owner = self._find_departed_owner(owner, listed_dwelling.home.path)
        if stored_owner or departed_owner:
            old_owner = f"{stored_owner.name} {mask_phone(stored_owner.phone)}" if stored_owner else ""
            new_owner = f"{format_name_with_departure(owner.name, departed_owner)} {owner.phone}"
            row.note_change(title, _("房东"), old_owner, new_owner)

    @cached_property
    def _departed_by_name(self) -> dict[str, list[Person]]:
        people_by_name = defaultdict(list)
        for person in annotate_deaths(Person.with_guests.exclude(left_on=None)):
            people_by_name[person.name_key].append(person)
        return people_by_name

    def _find_departed_owner(self, owner: GuestDetails, door_path: str) -> Person | None:
        """Return who had the owner's name, and that door or telephone, and has died or left the community."""
        digits = extract_phone_digits(owner.phone)
        for person in self._departed_by_name.get(build_name_key(owner.name), ()):
            has_phone = bool(digits) and extract_phone_digits(person.phone) == digits
            is_in_community = person.place_path.startswith(get_community_path(door_path))
            if person.place_path == door_path or (has_phone and is_in_community):
                return person
        return None

    def write(self, journal: ImportJournal, *, by: Viewer, now: datetime) -> None:
        """Save the uses and owners; the doors must already exist."""
        for paths in split_into_batches(list(self._changes)):
            doors = list(Place.objects.filter(path__in=paths))
            get_open_edit().watch_doors(door.pk for door in doors)

            new_dwellings_without_owner = []  # these are created in bulk
            for door in doors:
                listed_dwelling = self._changes[door.path]
                if door.path not in self._stored and listed_dwelling.owner is None:
                    new_dwellings_without_owner.append(Dwelling(door=door, use=listed_dwelling.use or ""))
                    continue
                dwelling = update_dwelling(
                    door=door, use=listed_dwelling.use, owner=listed_dwelling.owner, by_hand=False, by=by, now=now
                )
                if door.path not in self._stored:
                    journal.track_created([dwelling])

            journal.track_created(Dwelling.objects.bulk_create(new_dwellings_without_owner))


def _is_stored_owner(listed_owner: GuestDetails, stored_owner: Person | None) -> bool:
    """Return whether the listed owner adds nothing to the stored one: the same name, and no new telephone number."""
    if stored_owner is None or stored_owner.name_key != build_name_key(listed_owner.name):
        return False

    is_resident_with_phone = bool(stored_owner.phone) and not stored_owner.guest
    if is_resident_with_phone:  # a resident keeps her own number
        return True
    return extract_phone_digits(listed_owner.phone) in {"", extract_phone_digits(stored_owner.phone)}
