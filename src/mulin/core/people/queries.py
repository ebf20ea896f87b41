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
from mulin.core.gate import Viewer
from mulin.core.people import consent, phone
from mulin.core.people import search as people_search
from mulin.core.people.consent import Agreed, Entrusted, Facts
from mulin.core.people.models import DataRequest, Household, Merge, Person, Purpose
from mulin.core.people.phone import mask
from mulin.core.places import address
from mulin.core.places.models import Kind, Place
from mulin.core.places.normal import name_key
from mulin.core.places.queries import a_door_begins, names_above, with_code, written_at
from mulin.core.records import search as search_index
from mulin.core.records.days import local_day
from mulin.core.refusals import Refusal
from mulin.core.typed import plain
from mulin.engines.text.initials import begins

LONGEST = 200  # characters of a name and a door
MANY = 200  # people whose names begin with the same letters
_AROUND = " \u3000。，、；？！“”"  # what a dictation leaves around a name
_BESIDE = re.compile(r"[()【】,，、;]")


@dataclass(frozen=True)
class Candidate:
    """One of several people with the same name, with the details that tell them apart."""

    person: Person
    door: str  # empty when only the community is known
    birth_year: int | None
    phone: str  # masked


def living(on: date | None = None) -> QuerySet[Person]:
    """Return the residents who have not moved away or died (by the given day)."""
    stays = Q(left_on__isnull=True)
    return Person.objects.filter(stays | Q(left_on__gt=on) if on else stays)


def herself(viewer: Viewer) -> Person:
    """Return the signed-in resident; raise 404 for any other viewer."""
    person = Person.objects.filter(uuid=viewer.person).first() if viewer.person else None
    if person is None:
        raise Http404
    return person


def search(
    text: str, *, viewer: Viewer, within: str = "", newest: bool = False, gone: bool = False
) -> QuerySet[Person]:
    """Search people by part of a name, initials, door, card number or telephone; empty text finds all.

    Results are ordered by name. With `newest`, the most recently registered come first, and no more rows
    are examined than are needed. With `gone`, people who moved away or died are found too.
    """
    rows = (
        gate.visible(Person.objects.all() if gone else living(), viewer, "search")
        .filter(place_path__startswith=within)
        .select_related("place")
    )
    key, by_name = name_key(text.strip(_AROUND)), ("name_key", "place_path", "pk")
    if not key:
        return rows.none() if text.strip() else rows.order_by(*by_name)
    by_number = _by_number(rows, text) or _by_letters(rows, key, _one_community(viewer, within))
    if by_number is not None:
        return rows.filter(by_number).order_by(*by_name)
    if len(_BESIDE.sub(" ", text).split()) > 1 and (named := [person.pk for person in written(text, viewer)[1]]):
        return rows.filter(pk__in=named).order_by(*by_name)
    home = address.parse(text)
    if home is not None and home.compound and not home.door:
        home = None
    door = Q(place__kind=Kind.DOOR, place__name_key__startswith=key)
    if home is None and not a_door_begins(key):
        found = search_index.matching(rows, people_search.PERSON, key, few=True, exact=True)
        return found if newest else found.order_by(*by_name)
    lives = door if home is None else door | _at(home, within)
    return rows.filter(Q(name_key__contains=key) | lives).order_by(*by_name)


def _by_number(rows: QuerySet[Person], text: str) -> Q | None:
    """Return a `Q` for the holder of this card number or the people at this telephone number, or None."""
    if holder := people_search.holder(text):
        return Q(pk=holder)
    number = phone.looked_up(text)
    at = _reached_at(rows, number) if number else Q()
    return at if number and rows.filter(at).exists() else None


def _by_letters(rows: QuerySet[Person], key: str, within: str) -> Q | None:
    """Return a `Q` for names that have these pinyin initials (wgf) or contain these letters, or None."""
    if not (within and key.isascii() and key.isalpha()):
        return None
    names = rows.filter(place_path__startswith=within).values_list("pk", "name")
    found = [pk for pk, name in names.iterator(chunk_size=4000) if begins(name, key)]
    return Q(pk__in=found[:MANY]) | Q(name_key__contains=key)


def _reached_at(rows: QuerySet[Person], number: str) -> Q:
    """Return a `Q` for people with this telephone number on their record or given with a report."""
    stands = rows.exclude(phone="").alias(bare=phone.bare("phone")).filter(bare__contains=number)
    return reduce(
        or_, (Q(pk__in=keys) for keys in people_search.list_phone_matches(number)), Q(pk__in=stands.values("pk"))
    )


def _one_community(viewer: Viewer, within: str) -> str:
    """Return the one community the search covers, small enough to scan; "" if it covers the whole street."""
    paths = {within} if within else {grant.path for grant in viewer.grants if grant.verb == "people.read"}
    near = min(paths, key=len, default="")
    return near if near.count("/") > 1 and all(path.startswith(near) for path in paths) else ""


def _at(written: address.Address, within: str) -> Q:
    there = written_at(within, written) if written.compound else []
    if there:
        return Q(place__in=there)
    at = Q(place__kind=Kind.DOOR, place__parent__code=written.building)
    return at & Q(place__in=Place.objects.filter(with_code(written))) if written.door else at


def with_second_home(at: Q) -> Q:
    """Return a `Q` for people with a second home that matches `at`, a condition on `people.Merge`."""
    return Q(pk__in=Merge.objects.filter(at, two_homes=True).values("other__merged_into"))


def second_homes(person: Person) -> QuerySet[Place]:
    """Return the places where a person lives besides the registered address."""
    return Place.objects.filter(
        pk__in=Merge.objects.filter(other__merged_into=person, two_homes=True).values("other__place")
    )


def same_name(name: str, within: str) -> QuerySet[Person]:
    """Return a place's residents with this name, without a permission check: for rules, not for pages."""
    here = Q(place_path__startswith=within) | with_second_home(Q(other__place_path__startswith=within))
    rows = living().filter(here, name_key=name_key(name))
    return rows.select_related("place").order_by("place_path", "pk")


def candidates(name: str, within: str, *, viewer: Viewer) -> list[Candidate]:
    """Return up to 20 visible residents of a place with this name, each with door and birth year."""
    return [candidate(person) for person in gate.visible(same_name(name, within), viewer, "search")[:20]]


def candidate(person: Person) -> Candidate:
    """Return a person with the door, birth year and masked phone that tell namesakes apart."""
    door = person.place.title if person.place.kind == Kind.DOOR else ""
    return Candidate(person, door, person.birth_year, mask(person.phone))


def meant(text: str, viewer: Viewer) -> Person:
    """Return the one resident a typed name means (`王桂芳`, or `王桂芳 3-201`); refuse none or several."""
    name, found = written(text, viewer)
    if len(found) == 1:
        return found[0]
    if not found and (left := gone(name, viewer)):
        raise Refusal(_("%(name)s已经不在这里住了：搬走了，或者去世了。") % {"name": left[0].name})
    if not found:
        raise Refusal(_("没有找到“%(text)s”。请核对姓名和门牌，或者先登记。") % {"text": text.strip()[:60]})
    several = [candidate(person) for person in found[:6]]
    doors = "、".join(one.door or str(one.birth_year or "") for one in several)
    raise Refusal(
        _("有几位%(name)s：%(doors)s。请在姓名后面写上门牌，像 %(name)s 3-201。") % {"name": name, "doors": doors}
    )


def written(text: str, viewer: Viewer) -> tuple[str, list[Person]]:
    """Return the name in a typed text, and the residents of exactly that name at the address it gives.

    The name may contain blanks; the door may follow or precede it.
    """
    words = _BESIDE.sub(" ", plain(text)[:LONGEST]).split()
    parts = [(" ".join(words[:at]), " ".join(words[at:])) for at in range(len(words), 0, -1)]
    parts += [(rest, door) for door, rest in parts[1:]]
    written = address.parse(text)
    if written and written.door and written.compound and len(words) == 1:  # 王桂芳3幢201
        parts.append((written.compound, name_key(text).removeprefix(written.compound)))
    rows = living().filter(name_key__in={name_key(name) for name, _door in parts} - {""})
    rows = rows.select_related("place__parent__parent__parent__parent")
    people = list(gate.visible(rows, viewer, "search").order_by("place_path", "pk"))
    for name, door in parts:
        named = [person for person in people if person.name_key == name_key(name)]
        if named:
            return name, narrow_by_home(named, door) if door else named
    return words[0] if words else "", []


def gone(name: str, viewer: Viewer) -> list[Person]:
    """Return up to two people with this name or card number who have moved away or died."""
    hers = Q(name_key=name_key(name)) | Q(pk=people_search.holder(name))
    rows = Person.objects.filter(hers, left_on__isnull=False).exclude(name_key="")
    return list(gate.visible(rows, viewer, "search").order_by("pk")[:2])


def narrow_by_home(people: list[Person], text: str) -> list[Person]:
    """Narrow a list of namesakes to those who fit a typed door, building, community or birth year."""
    key, written = name_key(text).replace("-", ""), address.parse(text)
    homes = {place.pk for place in written_at("", written)} if written else set()
    found = []
    for person in people:
        place, codes = person.place, name_key(person.place_path).replace("-", "").strip("/").split("/")
        short = {codes[-1], "".join(codes[-2:]), str(person.birth_year)}  # 3201 is 3-201
        if (
            key in short
            or {place.pk, place.parent_id} & homes
            or (written is None and address.lies_in(key, [place.name_key, *names_above(place)]))
        ):
            found.append(person)
    return found


def household_of(person: Person, *, viewer: Viewer) -> list[Person]:
    """Return the members of a person's household, including that person."""
    if person.household_id is None:
        return [person]
    rows = gate.visible(living().filter(household=person.household_id), viewer, "read")
    return list(rows.select_related("place").order_by("birth_year", "pk"))


def households_at(door: Place, *, viewer: Viewer) -> QuerySet[Household]:
    """Return the households at a door that the viewer may see."""
    return gate.visible(Household.objects.filter(door=door), viewer, "read").order_by("label", "pk")


def facts(person: Person) -> Facts:
    """Load a person's consents, delegations and birth data for the consent rules."""
    agreed = tuple(
        Agreed(row.purpose, row.given_at, row.subject, row.withdrawn_at, str(row.given_by.uuid) if row.given_by else "")
        for row in person.consents.select_related("given_by")
    )
    entrusted = tuple(
        Entrusted(str(row.delegate.uuid), frozenset(row.purposes.split(",")), row.starts_on, row.ends_on)
        for row in person.delegations_given.select_related("delegate")
    )
    return Facts(person.birth_year, agreed, entrusted, person.birth_date)


def requests(viewer: Viewer) -> QuerySet[DataRequest]:
    """Return the data subject requests a viewer may see: open ones first, earliest deadline on top."""
    rows = gate.visible(DataRequest.objects.all(), viewer, "list")
    open_first = Case(When(state=DataRequest.State.OPEN, then=Value(0)), default=Value(1), output_field=IntegerField())
    return rows.select_related("thread", "person", "delegate").order_by(open_first, "due_on", "-pk")


def allows(person: Person, purpose: str, *, now: datetime, subject: str = "") -> bool:
    """Return whether a person's consent to a purpose and subject is valid now."""
    return consent.allowed(facts(person), purpose, subject, now)


def need_consent(person: Person, purpose: str, *, now: datetime, subject: str = "") -> None:
    """Refuse unless a person has a valid consent to this purpose."""
    if not allows(person, purpose, now=now, subject=subject):
        label = dict(Purpose.choices).get(purpose, purpose)
        raise Refusal(_("本人没有同意“%(purpose)s”，或者已经收回了。") % {"purpose": label})


def took_back(person: Person, purpose: str, *, now: datetime, subject: str = "") -> bool:
    """Return whether a person withdrew consent to a purpose and has no valid consent to it left."""
    return consent.taken_back(facts(person), purpose, subject, now)


def is_child(person: Person, *, now: datetime) -> bool:
    """Return whether a person may be under 14, so that a guardian must consent."""
    return consent.is_child(person.birth_year, local_day(now), person.birth_date)


def may_come_for(person: Person, purpose: str, *, on: date) -> list[Person]:
    """Return the delegates who may act for a person for a purpose on a day."""
    rows = person.delegations_given.filter(starts_on__lte=on).filter(Q(ends_on=None) | Q(ends_on__gte=on))
    rows = rows.exclude(delegate__left_on__lte=on)
    found = {
        row.delegate.pk: row.delegate for row in rows.select_related("delegate") if purpose in row.purposes.split(",")
    }
    return list(found.values())
