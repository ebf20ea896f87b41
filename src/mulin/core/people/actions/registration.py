"""Actions that add, find and edit people. They write no register entry (personal data)."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from datetime import date, datetime

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people import journal, search
from mulin.core.people.changes import reviews
from mulin.core.people.changes.households import get_or_create_household
from mulin.core.people.changes.relocation import relocate_people, require_residential_place
from mulin.core.people.forms.disambiguation import MOST
from mulin.core.people.matching.doubles import list_records_with_name_and_phone, require_no_departed_double
from mulin.core.people.matching.mention import Mention
from mulin.core.people.matching.registered_people import build_candidate
from mulin.core.people.matching.resolver import Scope, resolve_mention
from mulin.core.people.models import Edit, Household, Person
from mulin.core.people.queries import Namesake
from mulin.core.people.queries.personal_details import OLDEST
from mulin.core.people.rules import phone as phones
from mulin.core.people.rules.choices import Arrival
from mulin.core.places.actions import clean_place_name
from mulin.core.places.models import Place
from mulin.core.places.normalization import build_name_key, collapse_whitespace
from mulin.core.places.optimistic_locking import compute_row_fingerprint
from mulin.core.places.permission import require_permission_at
from mulin.core.places.queries import get_community_path
from mulin.core.records import idempotency
from mulin.core.refusals import Changed, Refusal, require

LONGEST_NAME = 120
_LONGEST_SOURCE_KEY = 80
EDITED = ("name", "phone", "birth_year", "place_path", "left_on")


@dataclass(frozen=True)
class FindOrAddResult:
    """The result of `find_or_add_person`: the person found or added, or the candidates to choose from."""

    person: Person | None
    candidates: tuple[Namesake, ...] = ()
    added: bool = False


def clean_birth_year(year: int | None, now: datetime) -> int | None:
    """Return a birth year, refusing one that is in the future or implausibly early."""
    this_year = to_local_date(now).year
    if year is not None and not this_year - OLDEST <= year <= this_year:
        raise Refusal(_("出生年份须在 %(first)s 至 %(last)s 之间。") % {"first": this_year - OLDEST, "last": this_year})
    return year


def clean_arrival_day(arrival: str, day: date | None, birth_year: int | None, now: datetime) -> date | None:
    """Return the day of a resident's arrival, which is today unless given; None if the kind of arrival is unknown."""
    require(arrival in {"", *Arrival.values}, _("请从列表中选择。"))
    if not arrival:
        return None

    arrival_day = day or to_local_date(now)
    journal.require_past_day(arrival_day, now)
    if birth_year is not None:
        fits_birth = arrival_day.year == birth_year if arrival == Arrival.BORN else arrival_day.year >= birth_year
        require(fits_birth, _("迁入或出生日期与出生年份不符，请核对。"))
    return arrival_day


def add_person(
    *,
    name: str,
    place: Place,
    by: Viewer,
    now: datetime,
    phone: str = "",
    birth_year: int | None = None,
    household: Household | None = None,
    source_key: str = "",
    arrival: str = "",
    arrived_on: date | None = None,
    key: str = "",
) -> Person:
    """Register a person at a door, or in a community if no door is known; a repeated `key` adds nobody.

    `arrival` says whether the person was born here or moved in, on the day `arrived_on` or else today.
    """
    require_permission_at(by, "people.edit", place.path)
    require_residential_place(place)
    clean_name = clean_place_name(name, LONGEST_NAME)
    clean_phone = phones.clean_phone_number(phone)
    year = clean_birth_year(birth_year, now)
    if household is not None and household.door_id != place.pk:
        raise Refusal(_("该户不在此门牌下。"))
    arrival_day = clean_arrival_day(arrival, arrived_on, year, now)

    with journal.record_edit(Edit.Source.REGISTRATION, by=by, now=now) as edit:
        earlier_uuid = idempotency.claim_form_token(key, now=now)
        if earlier_uuid is not None:
            return Person.objects.select_related("place").get(uuid=earlier_uuid)

        require_no_departed_double(list_records_with_name_and_phone(clean_name, clean_phone), by)
        person = Person.objects.create(
            name=clean_name,
            name_key=build_name_key(clean_name),
            household=household or get_or_create_household(place),
            place=place,
            place_path=place.path,
            phone=clean_phone,
            birth_year=year,
            source_key=collapse_whitespace(source_key)[:_LONGEST_SOURCE_KEY],
            added_at=now,
            arrival=arrival,
            arrived_on=arrival_day,
        )
        edit.note_registered([person])
        search.index_person(person)
        reviews.review_households_of_newcomers([person.household_id], now)
        idempotency.store_form_token_result(key, str(person.uuid))
    return person


def find_or_add_person(
    *,
    name: str,
    place: Place,
    by: Viewer,
    now: datetime,
    phone: str = "",
    birth_year: int | None = None,
    another: bool = False,
    key: str = "",
    birth_date: date | None = None,
    on: date | None = None,
    arrival: str = "",
    arrived_on: date | None = None,
    choose_household: Callable[[], Household | None] = lambda: None,
) -> FindOrAddResult:
    """Find the resident whom a name, door, birth and telephone describe, or register a new one.

    A certain match gets the telephone number if the record has none. Anybody else who may be meant is returned as a
    candidate, also one who has left or is registered in another community; `another` states that the person is none
    of them. `choose_household` is asked only if somebody is added. `on` is the day of an act that is typed late.
    """
    require_permission_at(by, "people.edit", place.path)
    clean_name = clean_place_name(name, LONGEST_NAME)
    clean_phone = phones.clean_phone_number(phone)
    year = clean_birth_year(birth_year, now)

    with transaction.atomic():
        Place.objects.select_for_update(no_key=True).get(pk=place.pk)  # so that two workers cannot add the same person
        if not another:
            mention = Mention(
                clean_name, place_paths=(place.path,), phone=clean_phone, birth_year=year, birth_date=birth_date
            )
            scope = Scope(None, get_community_path(place.path), is_registering=True)
            resolution = resolve_mention(mention, scope, on=on or to_local_date(now))
            if resolution.person:
                _fill_missing_phone(resolution.person, clean_phone, by, now)
                return FindOrAddResult(resolution.person)
            if resolution.candidates:
                by_door = sorted(resolution.candidates[:MOST], key=lambda person: (person.place_path, person.pk))
                candidates = tuple(build_candidate(person, by) for person in by_door)
                return FindOrAddResult(person=None, candidates=candidates)

        person = add_person(
            name=clean_name,
            place=place,
            phone=clean_phone,
            birth_year=year,
            household=choose_household(),
            arrival=arrival,
            arrived_on=arrived_on,
            by=by,
            now=now,
            key=key,
        )
    return FindOrAddResult(person, added=True)


def _fill_missing_phone(person: Person, number: str, by: Viewer, now: datetime) -> None:
    if number and not person.phone:
        with journal.record_edit(Edit.Source.FORM, [person], by=by, now=now):
            person.phone = number
            person.save(update_fields=["phone"])


def compute_person_version(person: Person) -> str:
    """Return a fingerprint of a person's editable fields, used to detect concurrent edits."""
    return compute_row_fingerprint(person, *EDITED)


def lock_unchanged_person(person: Person, based_on: str) -> Person:
    """Lock and reload a person, refusing if the row has changed since the form was shown."""
    current = Person.with_guests.select_for_update(no_key=True).get(pk=person.pk)
    if based_on and compute_person_version(current) != based_on:
        raise Changed(_("该档案已被他人修改。您填写的内容已保留，请核对最新内容后重新保存。"))
    return current


def update_person(
    *,
    person: Person,
    name: str,
    by: Viewer,
    now: datetime,
    phone: str | None = None,
    birth_year: int | None = None,
    place: Place | None = None,
    on: date | None = None,
    based_on: str = "",
) -> Person:
    """Update a person's name and birth year and, if given, the telephone and address that they have since `on`."""
    clean_name = clean_place_name(name, LONGEST_NAME)
    year = clean_birth_year(birth_year, now)
    clean_phone = None if phone is None else phones.clean_phone_number(phone)

    with journal.record_edit(Edit.Source.FORM, [person], by=by, now=now, on=on):
        current = lock_unchanged_person(person, based_on)
        if by.ref != gate.SYSTEM.ref:
            gate.require_permission(by, "people.edit", current)

        current.name = clean_name
        current.name_key = build_name_key(clean_name)
        current.birth_year = year
        if current.birth_date and current.birth_date.year != year:
            current.birth_date = None
        if clean_phone is not None:
            current.phone = clean_phone
        current.save()

        if place is not None and place.pk != current.place_id:
            require_permission_at(by, "people.edit", place.path)
            relocate_people([current], place, get_or_create_household(place), relations={}, now=now)
        search.index_person(current)
    return current
