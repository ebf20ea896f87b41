"""Queries about people; those that take a viewer apply its permissions. None opens a transaction."""

from __future__ import annotations

import re
from dataclasses import dataclass
from datetime import date, datetime

from django.db.models import Case, IntegerField, Q, QuerySet, Value, When
from django.http import Http404

from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.db.natural_order import NaturalOrder
from mulin.core.gate import Viewer
from mulin.core.people import search as people_search
from mulin.core.people.matching.reader import read_lines
from mulin.core.people.models import Consent, DataRequest, Merge, Person, Purpose
from mulin.core.people.rules import consent, phone
from mulin.core.people.rules.phone import mask_phone
from mulin.core.people.rules.presence import build_presence_filter
from mulin.core.places import address
from mulin.core.places.mentions import find_searched_homes
from mulin.core.places.models import Kind, Place
from mulin.core.places.normalization import build_name_key
from mulin.core.places.queries import (
    has_door_with_prefix,
)
from mulin.core.records import search as search_index
from mulin.engines.text.initials import matches_pinyin_initials

LONGEST = 200  # characters of a name and a door
MANY = 200  # people whose names begin with the same letters
_USUAL_NAME_LENGTH = 3
_DICTATED_PUNCTUATION = " \u3000。，、；？！“”"  # what a dictation leaves around a name
_NAME_SEPARATORS = re.compile(r"[()【】,，、;]")


@dataclass(frozen=True)
class Namesake:
    """One of several people with the same name, with the details that tell them apart."""

    person: Person
    door: str  # empty when only the community is known
    birth_year: int | None
    phone: str  # masked
    is_elsewhere: bool = False  # registered in a community that the viewer may not read


def list_current_residents(on: date | None = None) -> QuerySet[Person]:
    """Return the residents who have not moved away or died (by the given day)."""
    return Person.objects.filter(build_presence_filter(on))


def get_signed_in_resident(viewer: Viewer) -> Person:
    """Return the signed-in resident; raise 404 for any other viewer."""
    person = Person.objects.filter(uuid=viewer.person).first() if viewer.person else None
    if person is None:
        raise Http404
    return person


def get_signed_in_participant(viewer: Viewer) -> Person:
    """Return the record under which the viewer helps and takes part, a guest's too; raise 404 if there is none."""
    person = Person.with_guests.filter(uuid=viewer.participant).first() if viewer.participant else None
    if person is None:
        raise Http404
    return person


def search_people(
    text: str, *, viewer: Viewer, within: str = "", newest: bool = False, include_departed: bool = False
) -> QuerySet[Person]:
    """Search people by part of a name, initials, door, card number or telephone; empty text finds all.

    Results are ordered by name. With `newest`, a search for part of a name gives the most recently registered first.
    With `include_departed`, people who moved away or died are found too.
    """
    people = Person.objects.all() if include_departed else list_current_residents()
    people = gate.filter_visible(people, viewer, "search").filter(place_path__startswith=within).select_related("place")
    key = build_name_key(text.strip(_DICTATED_PUNCTUATION))
    by_name = (NaturalOrder("name_key"), "place_path", "pk")
    if not key:
        return people.none() if text.strip() else people.order_by(*by_name)

    special_filter = _build_special_search_filter(people, text, key, viewer=viewer, within=within)
    if special_filter is not None:
        return people.filter(special_filter).order_by(*by_name)

    # Any other text is part of a name, and is looked up in the search index.
    newest_first = search_index.filter_by_search(
        people,
        people_search.PERSON,
        key,
        few=True,  # chooses the query that suits rare words, as names mostly are
        exact=True,  # takes the key literally
    )
    return newest_first if newest else newest_first.order_by(*by_name)


def _build_special_search_filter(
    people: QuerySet[Person], text: str, key: str, *, viewer: Viewer, within: str
) -> Q | None:
    """Return a `Q` for the first of these that the text is: a number, initials, a name with a door, or an address.

    Return None if it is none of them. `key` is the text normalised as a name.
    """
    by_number = _build_card_or_phone_filter(people, text)
    if by_number is not None:
        return by_number

    by_initials = _build_initials_filter(people, key, _get_single_community_path(viewer, within))
    if by_initials is not None:
        return by_initials

    has_several_words = len(_NAME_SEPARATORS.sub(" ", text).split()) > 1
    if has_several_words and (named_ids := _list_ids_by_name_and_home(people, text)):
        return Q(pk__in=named_ids)

    return _build_name_or_home_filter(text, key, _get_single_community_path(viewer, within))


def _list_ids_by_name_and_home(people: QuerySet[Person], text: str) -> list[int]:
    """Return the keys of those who have the name in a text, and any address and birth year that it gives."""
    [line] = read_lines([text[:LONGEST]])
    if len(line.mentions) != 1 or not line.mentions[0].name:
        return []

    [mention] = line.mentions
    namesakes = people.filter(name_key=build_name_key(mention.name))
    if mention.birth_year:
        namesakes = namesakes.filter(birth_year=mention.birth_year)
    homes = namesakes.values_list("pk", "place_path")
    return [pk for pk, path in homes if not mention.address or path.startswith(mention.place_paths)]


def _build_name_or_home_filter(text: str, key: str, within: str) -> Q | None:
    """Return a `Q` for people who live at an address or whose door starts with it, or None if the text is neither."""
    is_like_name = len(key) <= _USUAL_NAME_LENGTH and address.parse_address(text) is None
    homes = [] if is_like_name else find_searched_homes(text, within)
    if not homes and not has_door_with_prefix(key):
        return None

    begins_door = Q(place__kind=Kind.DOOR, place__name_key__startswith=key)
    return Q(name_key__contains=key) | begins_door | Q(place__in=homes) | Q(place__parent__in=homes)


def _build_card_or_phone_filter(people: QuerySet[Person], text: str) -> Q | None:
    """Return a `Q` for the holder of this card number or the people at this telephone number, or None."""
    if holder_id := people_search.find_card_holder(text):
        return Q(pk=holder_id)

    number = phone.parse_phone_search(text)
    if not number:
        return None
    phone_filter = _build_phone_filter(people, number)
    return phone_filter if people.filter(phone_filter).exists() else None


def _build_initials_filter(people: QuerySet[Person], key: str, within: str) -> Q | None:
    """Return a `Q` for names that have these pinyin initials (wgf) or contain these letters, or None."""
    if not (within and key.isascii() and key.isalpha()):
        return None
    names = people.filter(place_path__startswith=within).values_list("pk", "name")
    matching_ids = [pk for pk, name in names.iterator(chunk_size=4000) if matches_pinyin_initials(name, key)]
    return Q(pk__in=matching_ids[:MANY]) | Q(name_key__contains=key)


def _build_phone_filter(people: QuerySet[Person], number: str) -> Q:
    """Return a `Q` for people with this telephone number on their record or given with a report."""
    on_record = (
        people.exclude(phone="").alias(bare=phone.build_phone_digits_expression("phone")).filter(bare__contains=number)
    )
    phone_filter = Q(pk__in=on_record.values("pk"))
    for person_ids in people_search.list_phone_match_subqueries(number):
        phone_filter |= Q(pk__in=person_ids)
    return phone_filter


def _get_single_community_path(viewer: Viewer, within: str) -> str:
    """Return the one community the search covers, small enough to scan; "" for the whole sub-district."""
    paths = {within} if within else {grant.path for grant in viewer.grants if grant.verb == "people.read"}
    # A path gains a code and a slash at each level: "BG/" is a sub-district, and "BG/GH/" is a community in it.
    widest_path = min(paths, key=len, default="")
    is_below_subdistrict = widest_path.count("/") > 1
    if is_below_subdistrict and all(path.startswith(widest_path) for path in paths):
        return widest_path
    return ""


def build_second_home_filter(at: Q) -> Q:
    """Return a `Q` for people whose second home, known from a merged record, meets a condition.

    `at` is a condition on `Merge`. Its `other` is the record that was merged away, whose address is the second home.
    """
    return Q(pk__in=Merge.objects.filter(at, two_homes=True).values("other__merged_into"))


def list_second_homes(person: Person) -> QuerySet[Place]:
    """Return the places where a person lives besides the registered address."""
    return Place.objects.filter(
        pk__in=Merge.objects.filter(other__merged_into=person, two_homes=True).values("other__place")
    )


def list_residents_by_name(name: str, within: str) -> QuerySet[Person]:
    """Return a place's residents with this name, without a permission check: for rules, not for pages."""
    lives_here = Q(place_path__startswith=within) | build_second_home_filter(Q(other__place_path__startswith=within))
    residents = list_current_residents().filter(lives_here, name_key=build_name_key(name))
    return residents.select_related("place").order_by("place_path", "pk")


def build_namesake_details(person: Person) -> Namesake:
    """Return a person with the door, birth year and masked phone that tell namesakes apart."""
    door = person.place.title if person.place.kind == Kind.DOOR else ""
    return Namesake(person, door, person.birth_year, mask_phone(person.phone))


def list_household_members(person: Person, *, viewer: Viewer) -> list[Person]:
    """Return the members of a person's household, including that person."""
    if person.household_id is None:
        return [person]
    members = gate.filter_visible(list_current_residents().filter(household=person.household_id), viewer, "read")
    return list(members.select_related("place").order_by("birth_year", "pk"))


def list_data_requests(viewer: Viewer) -> QuerySet[DataRequest]:
    """Return the data subject requests a viewer may see: open ones first, earliest deadline on top."""
    data_requests = gate.filter_visible(DataRequest.objects.all(), viewer, "list")
    open_first = Case(When(state=DataRequest.State.OPEN, then=Value(0)), default=Value(1), output_field=IntegerField())
    return data_requests.select_related("thread", "person", "delegate").order_by(open_first, "due_on", "-pk")


def has_consented(person: Person, purpose: str, *, now: datetime, subject: str = "") -> bool:
    """Return whether a person's consent to a purpose and subject is valid now."""
    return consent.has_valid_consent(person.load_consent_facts(), purpose, subject, now)


def count_standing_consents(person: Person, purpose: str) -> int:
    """Return how many of a person's consents to a purpose are not withdrawn."""
    return person.consents.filter(purpose=purpose, withdrawn_at=None).count()


def find_people_refusing_calls(is_of_people: Q, *, now: datetime, subject: str = "") -> set[int]:
    """Return the keys of those who refuse calls, among the people that a filter on a consent's `person` names."""
    withdrawals = Consent.objects.filter(is_of_people, purpose=Purpose.CONTACT, withdrawn_at__isnull=False)
    people = Person.records.filter(pk__in=withdrawals.values("person")).prefetch_related("consents")
    return {person.pk for person in people if person.has_refused_calls(now=now, subject=subject)}


def needs_guardian_consent(person: Person, *, now: datetime) -> bool:
    """Return whether a person may be under 14, so that a guardian must consent."""
    return consent.may_be_under_14(person.birth_year, to_local_date(now), person.birth_date)


def list_delegates(person: Person, purpose: str, *, on: date) -> list[Person]:
    """Return the delegates who may act for a person for a purpose on a day."""
    delegations = person.delegations_given.filter(starts_on__lte=on).filter(Q(ends_on=None) | Q(ends_on__gte=on))
    delegations = delegations.filter(build_presence_filter(on, "delegate"))
    delegates = {
        delegation.delegate.pk: delegation.delegate
        for delegation in delegations.select_related("delegate")
        if purpose in delegation.purposes.split(",")
    }
    return list(delegates.values())
