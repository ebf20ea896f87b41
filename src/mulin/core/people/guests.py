"""Guests: people who take part without being residents, stored as a `Person` with a name and a phone.

The telephone is optional. `Person.objects` leaves guests out, so no roll, voters' list, sample or figure
counts them. Nothing here checks a permission or writes a register entry: the calling action does.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any

from django.db import transaction
from django.db.models import Exists, OuterRef, Q, QuerySet

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.parsing import normalize_input
from mulin.core.people.matching.doubles import list_records_with_name_and_phone, require_no_departed_double
from mulin.core.people.models import Different, Person
from mulin.core.people.rules import phone as phones
from mulin.core.people.rules.presence import build_presence_filter, has_departed
from mulin.core.places.actions import clean_place_name
from mulin.core.places.models import Place
from mulin.core.places.normalization import build_name_key
from mulin.core.places.queries import get_community_path
from mulin.core.registry import Registry

LONGEST_NAME = 120
_SEPARATORS = " ,，:：()（）"
_UNREGISTERED = re.compile("不在册|not registered")
_activity_sources: Registry[str, Callable[[datetime], QuerySet[Any, Any]]] = Registry()
_namesake_checks: Registry[str, Callable[[], QuerySet[Any, Any]]] = Registry()


def register_activity_source(name: str, source: Callable[[datetime], QuerySet[Any, Any]]) -> None:
    """Register an app's query for the keys of the guests who took part in something that ended after a moment."""
    _activity_sources.add(name, source)


def register_namesake_check(name: str, find_keys: Callable[[], QuerySet[Any, Any]]) -> None:
    """Register an app's query for guests named like a resident, where the app itself asks staff if they match."""
    _namesake_checks.add(name, find_keys)


@dataclass(frozen=True)
class GuestDetails:
    """The name and telephone of a non-resident who has no record yet."""

    name: str
    phone: str = ""


def split_name_and_phone(typed: str) -> tuple[str, str]:
    """Split typed text into a name and the telephone number it contains, if any.

    A text with a number also loses its door, which would otherwise become part of a guest's name.

    >>> split_name_and_phone("马兰 138 0000 1234"), split_name_and_phone("王桂芳 3-201")
    (('马兰', '138 0000 1234'), ('王桂芳 3-201', ''))
    """
    text = normalize_input(typed)
    number = phones.find_phone_number(text)
    if not number:
        return typed, ""

    name = phones.remove_doors(text).replace(number, " ", 1)
    return name.strip(_SEPARATORS), number


def parse_marked_guest(typed: str) -> GuestDetails | None:
    """Return the one person of a text that is marked 不在册, under the name as it was typed; None without the mark.

    >>> parse_marked_guest("马兰（不在册） 13800001234")
    GuestDetails(name='马兰', phone='13800001234')
    """
    text, phone = split_name_and_phone(typed)
    mark = _UNREGISTERED.search(text)
    return GuestDetails(text[: mark.start()].rstrip(" （(，,“"), phone) if mark else None


def get_or_create_guest(
    *, name: str, place_path: str, now: datetime, phone: str = "", by: Viewer = gate.ANONYMOUS, on: date | None = None
) -> Person:
    """Return the person with this name and telephone, creating a guest in that community if there is none.

    Somebody who was a resident on the day `on` matches, and so does the resident into whom such a guest was
    merged. A name without a number identifies nobody, so it always creates a guest. An invalid number is
    refused, and `by` is asked as `require_no_departed_double` says.
    """
    clean_name = clean_place_name(name, LONGEST_NAME)
    clean_phone = phones.clean_phone_number(phone)
    path = get_community_path(place_path) or place_path

    with transaction.atomic():
        Place.objects.select_for_update(no_key=True).get(path=path)  # so that two workers cannot add the same guest
        records = list_records_with_name_and_phone(clean_name, clean_phone)
        residents = [person for person in records if not person.guest and not has_departed(person, on)]
        if len(residents) == 1:
            return residents[0]

        for person in records:
            if person.guest and person.place_path == path and not has_departed(person, on):
                return person

        require_no_departed_double(records, by)
        return create_guest(name=clean_name, phone=clean_phone, place_path=path, now=now)


def create_guest(*, name: str, place_path: str, now: datetime, phone: str = "") -> Person:
    """Create a guest in a community without looking for an existing record, as for self-reported details."""
    clean_name = clean_place_name(name, LONGEST_NAME)
    clean_phone = phones.clean_phone_number(phone)
    place = Place.objects.get(path=get_community_path(place_path) or place_path)
    return Person.records.create(
        guest=True,
        name=clean_name,
        name_key=build_name_key(clean_name),
        phone=clean_phone,
        place=place,
        place_path=place.path,
        added_at=now,
    )


def list_guests() -> QuerySet[Person]:
    """Return all guests, without a permission check."""
    return Person.with_guests.filter(guest=True)


def exclude_active_guests(rows: QuerySet[Person], since: datetime) -> QuerySet[Person]:
    """Exclude the guests who took part in something, in any app, that ended after a moment."""
    for find_keys in _activity_sources.values():
        rows = rows.exclude(pk__in=find_keys(since))
    return rows


def list_guests_with_namesakes() -> QuerySet[Person]:
    """Return the guests who have the same name as a resident, except those an app already asks staff about."""
    guests = list_guests().filter(build_namesake_subquery())
    for find_keys in _namesake_checks.values():
        guests = guests.exclude(pk__in=find_keys())
    return guests


def _select_possible_doubles(guest_id: int | OuterRef) -> QuerySet[Person]:
    """Return the present residents, and those who have died or left and had a guest's telephone."""
    digits = phones.build_phone_digits_expression("phone")
    guest_digits = Person.records.filter(Q(pk=guest_id)).exclude(phone="").values_list(digits)
    return Person.objects.alias(digits=digits).filter(build_presence_filter() | Q(digits__in=guest_digits))


def list_resident_namesakes(guest: Person) -> QuerySet[Person]:
    """Return the residents of a guest's community with the same name, unless marked as different people."""
    namesakes = _select_possible_doubles(guest.pk).filter(
        name_key=guest.name_key, place_path__startswith=guest.place_path
    )
    namesakes = namesakes.exclude(pk__in=Different.objects.filter(one=guest).values("other"))
    return namesakes.exclude(pk__in=Different.objects.filter(other=guest).values("one")).order_by("place_path", "pk")


def build_namesake_subquery() -> Exists:
    """Return an `Exists` expression for a guest queryset: whether `list_resident_namesakes` would find anybody."""
    # `marked_different` is two subqueries deep: there one OuterRef reaches the namesake, and two reach the guest.
    namesake = OuterRef("pk")
    guest = OuterRef(OuterRef("pk"))
    marked_different = Different.objects.filter(Q(one=guest, other=namesake) | Q(one=namesake, other=guest))
    namesakes = _select_possible_doubles(guest).filter(
        name_key=OuterRef("name_key"), place_path__startswith=OuterRef("place_path")
    )
    return Exists(namesakes.filter(~Exists(marked_different)))
