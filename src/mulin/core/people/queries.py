"""Queries about people; those that take a viewer apply its permissions. None opens a transaction."""

from __future__ import annotations

import re
from dataclasses import dataclass
from datetime import date, datetime
from functools import reduce
from operator import or_

from django.db.models import Case, IntegerField, Q, QuerySet, Value, When
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.parsing import normalize_input
from mulin.core.people import consent, phone
from mulin.core.people import search as people_search
from mulin.core.people.consent import ConsentFacts, DelegationTerms, GivenConsent
from mulin.core.people.models import DataRequest, Merge, Person
from mulin.core.people.phone import mask_phone
from mulin.core.places import address
from mulin.core.places.models import Kind, Place
from mulin.core.places.normalization import build_name_key
from mulin.core.places.queries import (
    build_door_code_filter,
    find_places_matching_address,
    has_door_with_prefix,
    list_ancestor_name_keys,
)
from mulin.core.records import search as search_index
from mulin.core.refusals import Refusal
from mulin.engines.text.initials import matches_pinyin_initials

LONGEST = 200  # characters of a name and a door
MANY = 200  # people whose names begin with the same letters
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
    stays = Q(left_on__isnull=True)
    return Person.objects.filter(stays | Q(left_on__gt=on) if on else stays)


def get_signed_in_resident(viewer: Viewer) -> Person:
    """Return the signed-in resident; raise 404 for any other viewer."""
    person = Person.objects.filter(uuid=viewer.person).first() if viewer.person else None
    if person is None:
        raise Http404
    return person


def search_people(
    text: str, *, viewer: Viewer, within: str = "", newest: bool = False, gone: bool = False
) -> QuerySet[Person]:
    """Search people by part of a name, initials, door, card number or telephone; empty text finds all.

    Results are ordered by name. With `newest`, the most recently registered come first, and no more rows
    are examined than are needed. With `gone`, people who moved away or died are found too.
    """
    rows = (
        gate.filter_visible(Person.objects.all() if gone else list_current_residents(), viewer, "search")
        .filter(place_path__startswith=within)
        .select_related("place")
    )
    key = build_name_key(text.strip(_DICTATED_PUNCTUATION))
    by_name = ("name_key", "place_path", "pk")
    if not key:
        return rows.none() if text.strip() else rows.order_by(*by_name)
    by_number = _build_card_or_phone_filter(rows, text) or _build_initials_filter(
        rows, key, _get_single_community_path(viewer, within)
    )
    if by_number is not None:
        return rows.filter(by_number).order_by(*by_name)
    if len(_NAME_SEPARATORS.sub(" ", text).split()) > 1 and (
        named := [person.pk for person in find_people_by_typed_name(text, viewer)[1]]
    ):
        return rows.filter(pk__in=named).order_by(*by_name)
    home = address.parse_address(text)
    if home is not None and home.compound and not home.door:
        home = None
    door = Q(place__kind=Kind.DOOR, place__name_key__startswith=key)
    if home is None and not has_door_with_prefix(key):
        found = search_index.filter_by_search(rows, people_search.PERSON, key, few=True, exact=True)
        return found if newest else found.order_by(*by_name)
    lives = door if home is None else door | _build_address_filter(home, within)
    return rows.filter(Q(name_key__contains=key) | lives).order_by(*by_name)


def _build_card_or_phone_filter(rows: QuerySet[Person], text: str) -> Q | None:
    """Return a `Q` for the holder of this card number or the people at this telephone number, or None."""
    if holder := people_search.find_card_holder(text):
        return Q(pk=holder)
    number = phone.parse_phone_search(text)
    at = _build_phone_filter(rows, number) if number else Q()
    return at if number and rows.filter(at).exists() else None


def _build_initials_filter(rows: QuerySet[Person], key: str, within: str) -> Q | None:
    """Return a `Q` for names that have these pinyin initials (wgf) or contain these letters, or None."""
    if not (within and key.isascii() and key.isalpha()):
        return None
    names = rows.filter(place_path__startswith=within).values_list("pk", "name")
    found = [pk for pk, name in names.iterator(chunk_size=4000) if matches_pinyin_initials(name, key)]
    return Q(pk__in=found[:MANY]) | Q(name_key__contains=key)


def _build_phone_filter(rows: QuerySet[Person], number: str) -> Q:
    """Return a `Q` for people with this telephone number on their record or given with a report."""
    stands = (
        rows.exclude(phone="").alias(bare=phone.build_phone_digits_expression("phone")).filter(bare__contains=number)
    )
    return reduce(
        or_,
        (Q(pk__in=keys) for keys in people_search.list_phone_match_subqueries(number)),
        Q(pk__in=stands.values("pk")),
    )


def _get_single_community_path(viewer: Viewer, within: str) -> str:
    """Return the one community the search covers, small enough to scan; "" for the whole sub-district."""
    paths = {within} if within else {grant.path for grant in viewer.grants if grant.verb == "people.read"}
    near = min(paths, key=len, default="")
    return near if near.count("/") > 1 and all(path.startswith(near) for path in paths) else ""


def _build_address_filter(written: address.Address, within: str) -> Q:
    there = find_places_matching_address(within, written) if written.compound else []
    if there:
        return Q(place__in=there)
    at = Q(place__kind=Kind.DOOR, place__parent__code=written.building)
    return at & Q(place__in=Place.objects.filter(build_door_code_filter(written))) if written.door else at


def build_second_home_filter(at: Q) -> Q:
    """Return a `Q` for people whose second home, known from a merged record, meets a condition."""
    return Q(pk__in=Merge.objects.filter(at, two_homes=True).values("other__merged_into"))


def list_second_homes(person: Person) -> QuerySet[Place]:
    """Return the places where a person lives besides the registered address."""
    return Place.objects.filter(
        pk__in=Merge.objects.filter(other__merged_into=person, two_homes=True).values("other__place")
    )


def list_residents_by_name(name: str, within: str) -> QuerySet[Person]:
    """Return a place's residents with this name, without a permission check: for rules, not for pages."""
    here = Q(place_path__startswith=within) | build_second_home_filter(Q(other__place_path__startswith=within))
    rows = list_current_residents().filter(here, name_key=build_name_key(name))
    return rows.select_related("place").order_by("place_path", "pk")


def list_visible_namesakes(name: str, within: str, *, viewer: Viewer) -> list[Namesake]:
    """Return up to 20 visible residents of a place with this name, each with door and birth year."""
    return [
        build_namesake_details(person)
        for person in gate.filter_visible(list_residents_by_name(name, within), viewer, "search")[:20]
    ]


def build_namesake_details(person: Person) -> Namesake:
    """Return a person with the door, birth year and masked phone that tell namesakes apart."""
    door = person.place.title if person.place.kind == Kind.DOOR else ""
    return Namesake(person, door, person.birth_year, mask_phone(person.phone))


def get_person_by_typed_name(text: str, viewer: Viewer) -> Person:
    """Return the one resident a typed name means (`王桂芳`, or `王桂芳 3-201`); refuse none or several."""
    name, found = find_people_by_typed_name(text, viewer)
    if len(found) == 1:
        return found[0]
    if not found and (left := list_former_residents_by_name(name, viewer)):
        raise Refusal(_("%(name)s已迁出或去世。") % {"name": left[0].name})
    if not found:
        raise Refusal(_("未找到“%(text)s”。请核对姓名和门牌，或先新增居民。") % {"text": text.strip()[:60]})
    several = [build_namesake_details(person) for person in found[:6]]
    doors = "、".join(one.door or str(one.birth_year or "") for one in several)
    raise Refusal(
        _("有多位居民名叫%(name)s：%(doors)s。请在姓名后加上门牌，如 %(name)s 3-201。") % {"name": name, "doors": doors}
    )


def find_people_by_typed_name(text: str, viewer: Viewer) -> tuple[str, list[Person]]:
    """Return the name in a typed text, and the residents of exactly that name at the address it gives.

    The name may contain blanks; the door may follow or precede it.
    """
    words = _NAME_SEPARATORS.sub(" ", normalize_input(text)[:LONGEST]).split()
    parts = [(" ".join(words[:at]), " ".join(words[at:])) for at in range(len(words), 0, -1)]
    parts += [(rest, door) for door, rest in parts[1:]]
    written = address.parse_address(text)
    if written and written.door and written.compound and len(words) == 1:  # 王桂芳3幢201
        parts.append((written.compound, build_name_key(text).removeprefix(written.compound)))
    rows = list_current_residents().filter(name_key__in={build_name_key(name) for name, _door in parts} - {""})
    rows = rows.select_related("place__parent__parent__parent__parent")
    people = list(gate.filter_visible(rows, viewer, "search").order_by("place_path", "pk"))
    for name, door in parts:
        named = [person for person in people if person.name_key == build_name_key(name)]
        if named:
            return name, narrow_namesakes(named, door) if door else named
    return words[0] if words else "", []


def list_former_residents_by_name(name: str, viewer: Viewer) -> list[Person]:
    """Return up to two people with this name or card number who have moved away or died."""
    name_or_card = Q(name_key=build_name_key(name)) | Q(pk=people_search.find_card_holder(name))
    rows = Person.objects.filter(name_or_card, left_on__isnull=False).exclude(name_key="")
    return list(gate.filter_visible(rows, viewer, "search").order_by("pk")[:2])


def narrow_namesakes(people: list[Person], text: str) -> list[Person]:
    """Narrow a list of namesakes to those who fit a typed door, building, community or birth year."""
    key = build_name_key(text).replace("-", "")
    written = address.parse_address(text)
    homes = {place.pk for place in find_places_matching_address("", written)} if written else set()
    found = []
    for person in people:
        place = person.place
        codes = build_name_key(person.place_path).replace("-", "").strip("/").split("/")
        short = {codes[-1], "".join(codes[-2:]), str(person.birth_year)}  # 3201 is 3-201
        if (
            key in short
            or {place.pk, place.parent_id} & homes
            or (
                written is None
                and address.matches_ancestor_names(key, [place.name_key, *list_ancestor_name_keys(place)])
            )
        ):
            found.append(person)
    return found


def list_household_members(person: Person, *, viewer: Viewer) -> list[Person]:
    """Return the members of a person's household, including that person."""
    if person.household_id is None:
        return [person]
    rows = gate.filter_visible(list_current_residents().filter(household=person.household_id), viewer, "read")
    return list(rows.select_related("place").order_by("birth_year", "pk"))


def load_person_consent_data(person: Person) -> ConsentFacts:
    """Load a person's consents, delegations and birth data for the consent rules."""
    agreed = tuple(
        GivenConsent(
            row.purpose, row.given_at, row.subject, row.withdrawn_at, str(row.given_by.uuid) if row.given_by else ""
        )
        for row in person.consents.select_related("given_by")
    )
    entrusted = tuple(
        DelegationTerms(str(row.delegate.uuid), frozenset(row.purposes.split(",")), row.starts_on, row.ends_on)
        for row in person.delegations_given.select_related("delegate")
    )
    return ConsentFacts(person.birth_year, agreed, entrusted, person.birth_date)


def list_data_requests(viewer: Viewer) -> QuerySet[DataRequest]:
    """Return the data subject requests a viewer may see: open ones first, earliest deadline on top."""
    rows = gate.filter_visible(DataRequest.objects.all(), viewer, "list")
    open_first = Case(When(state=DataRequest.State.OPEN, then=Value(0)), default=Value(1), output_field=IntegerField())
    return rows.select_related("thread", "person", "delegate").order_by(open_first, "due_on", "-pk")


def has_consented(person: Person, purpose: str, *, now: datetime, subject: str = "") -> bool:
    """Return whether a person's consent to a purpose and subject is valid now."""
    return consent.has_valid_consent(load_person_consent_data(person), purpose, subject, now)


def has_withdrawn_consent(person: Person, purpose: str, *, now: datetime, subject: str = "") -> bool:
    """Return whether a person withdrew consent to a purpose and has no valid consent to it left."""
    return consent.is_consent_withdrawn(load_person_consent_data(person), purpose, subject, now)


def needs_guardian_consent(person: Person, *, now: datetime) -> bool:
    """Return whether a person may be under 14, so that a guardian must consent."""
    return consent.may_be_under_14(person.birth_year, to_local_date(now), person.birth_date)


def list_delegates(person: Person, purpose: str, *, on: date) -> list[Person]:
    """Return the delegates who may act for a person for a purpose on a day."""
    rows = person.delegations_given.filter(starts_on__lte=on).filter(Q(ends_on=None) | Q(ends_on__gte=on))
    rows = rows.exclude(delegate__left_on__lte=on)
    found = {
        row.delegate.pk: row.delegate for row in rows.select_related("delegate") if purpose in row.purposes.split(",")
    }
    return list(found.values())
