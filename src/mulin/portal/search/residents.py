"""The staff search's residents, their emergency contacts and landlords, and homes."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Iterator
from contextlib import suppress
from dataclasses import replace
from typing import Any, NamedTuple

from django.db.models import Exists, F, OuterRef, Q, QuerySet
from django.db.models.lookups import Contains, EndsWith
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop, pgettext_lazy

from mulin.core import gate, parsing
from mulin.core.parsing.identity_numbers import parse_identity_number
from mulin.core.people.changes.departures import annotate_deaths
from mulin.core.people.desk.cells import build_record_visit_link, describe_age, get_home_url
from mulin.core.people.facts import FactType, list_detail_facts
from mulin.core.people.models import Mark, MarkKind, Person
from mulin.core.people.models.residence import Dwelling
from mulin.core.people.queries import list_current_residents, search_people
from mulin.core.people.queries.identity_numbers import find_people_by_identity_numbers
from mulin.core.people.queries.mark_kinds import CONTACT, CONTACT_PHONE
from mulin.core.people.queries.sensitive_reads import authorize_sensitive_read
from mulin.core.people.rules import phone as phones
from mulin.core.places.address import parse_address
from mulin.core.places.gazetteer import load_gazetteer
from mulin.core.places.grids import GridMap
from mulin.core.places.labels import format_label_for_viewer
from mulin.core.places.models import Kind, Place
from mulin.core.places.normalization import build_name_key
from mulin.core.practices.state import get_feature_switches
from mulin.core.records.search.columns import build_column_search_filter, build_words_or_code_filter
from mulin.core.refusals import Refusal
from mulin.engines.text.tokens import normal
from mulin.portal.search.hits import HitButton, Search, SearchHit, StaffSearchSection, join_details
from mulin.portal.search.name_matching import remove_label

READ = "people.read"
CALL = "people.edit"
TAIL_LENGTH = 4
CONTACT_KINDS = (CONTACT, CONTACT_PHONE)


class ResidentMatch(NamedTuple):
    """A resident, with the column and value by which she was found unless that is her name or home."""

    person: Person
    reason: str = ""
    logged_as: str = ""  # the field of the access log, if the reason is sensitive


def _parse_phone_digits(words: str) -> str:
    """Return the digits of a telephone number or of its last four, perhaps after their label, or ""."""
    text = re.sub("^(?:电话|手机|尾?号码?|[ :])+", "", normal(words))
    return text if re.fullmatch("[0-9]{4}", text) else phones.parse_phone_search(text)


def _build_phone_filter(search: Search, column: str) -> Q:
    digits = _parse_phone_digits(search.words)
    if not digits:
        return Q(pk__in=[])

    lookup = EndsWith if len(digits) == TAIL_LENGTH else Contains
    return Q(lookup(phones.build_phone_digits_expression(column), digits))


def _describe_phone(search: Search) -> str:
    """Say which digits matched. They are the typed ones, so that the line reveals no others."""
    digits = _parse_phone_digits(search.words)
    if len(digits) == TAIL_LENGTH:
        return _("尾号 %(digits)s") % {"digits": digits}
    return _("号码相符") if digits else ""


def _select_marks(search: Search) -> QuerySet[Mark]:
    marks = Mark.objects.in_use().in_force_on(search.today).filter(person__left_on=None, person__merged_into=None)
    return gate.filter_visible(marks, search.viewer, "list")


def _find_marks(search: Search, codes: Collection[str]) -> QuerySet[Mark]:
    """Find the tags that hold the words; beside a tag's name, the words may also be the resident's."""
    kinds = [kind for code, kind in search.mark_kinds.items() if code in codes]
    text_kinds = [kind for kind in kinds if kind.type != MarkKind.Type.PHONE]
    is_text = Q(kind__in=[kind.code for kind in text_kinds])

    has_words = is_text & build_words_or_code_filter(search.words, ["value"])
    name, _space, other_words = normal(search.words).partition(" ")
    if len(other_words) > 1:  # as in 葛秀兰 车牌
        has_words |= is_text & Q(person__name=name) & build_words_or_code_filter(other_words, ["value"])

    for kind in text_kinds:
        if other_words := remove_label(search.words, kind.title):
            is_meant = Q(person__name=other_words) | build_words_or_code_filter(other_words, ["value"])
            has_words |= Q(kind=kind.code) & is_meant

    has_number = Q(kind__in=[kind.code for kind in kinds]) & _build_phone_filter(search, "value")
    return _select_marks(search).filter(has_words | has_number).select_related("person__place").order_by("-pk")


def _log_access(search: Search, people: list[Person], field: str) -> None:
    if people:
        purpose = gettext_noop("查找居民档案")
        authorize_sensitive_read(people, field=field, purpose=purpose, viewer=search.viewer, now=search.now)


def _find_named_residents(search: Search, most: int) -> list[ResidentMatch]:
    reason = _("号码相符") if phones.parse_phone_search(search.words) else ""
    people = search_people(search.words, viewer=search.viewer, newest=True)
    return [ResidentMatch(person, reason) for person in people[:most]]


def _iter_identified_people(search: Search, most: int) -> Iterator[ResidentMatch]:
    """Yield whom a whole identity number, birth date or name identifies, also among former residents and guests."""
    people = gate.filter_visible(annotate_deaths(Person.with_guests.all()), search.viewer, "search")
    people = people.exclude(name_key="").select_related("place").order_by("-pk")  # an erased record has no name

    with suppress(Refusal):
        number = parse_identity_number(search.words)
        holder_ids = find_people_by_identity_numbers([number], viewer=search.viewer).get(number, [])
        for person in people.filter(pk__in=holder_ids):
            yield ResidentMatch(person, join_details(_("身份证号"), _("号码相符")), "identity")

    with suppress(Refusal):
        for person in people.filter(birth_date=parsing.parse_typed_date(search.words))[:most]:
            yield ResidentMatch(person, _("%(day)s 生") % {"day": person.birth_date})

    # A landlord has her line among the contacts.
    is_landlord = Exists(Dwelling.objects.filter(owner=OuterRef("pk"), door__ended_on=None))
    for person in people.filter(Q(guest=False) | ~is_landlord, name_key=build_name_key(search.words))[:most]:
        yield ResidentMatch(person, _("来宾") if person.guest else "")


def _iter_resident_matches(search: Search, most: int) -> Iterator[ResidentMatch]:
    """Yield the matches, the likeliest kind first; a resident may come several times."""
    viewer = search.viewer
    residents = gate.filter_visible(list_current_residents(), viewer, "search").select_related("place").order_by("-pk")
    residents = residents.filter(viewer.build_scope_filter(READ, lookup="below"))  # spares scanning other communities

    if _parse_phone_digits(search.words):
        callable_residents = residents.filter(viewer.build_scope_filter(CALL)).exclude(phone="")
        for person in callable_residents.filter(_build_phone_filter(search, "phone"))[:most]:
            yield ResidentMatch(person, join_details(_("本人电话"), _describe_phone(search)))

    if not re.fullmatch("0[0-9]{3}", normal(search.words)):  # 0006 ends a telephone number, and is not building 6
        yield from _find_named_residents(search, most)
    if search.is_single_character:
        return

    yield from _iter_identified_people(search, most)

    for mark in _find_marks(search, search.mark_kinds.keys() - CONTACT_KINDS).iterator(chunk_size=most):
        kind = search.mark_kinds[mark.kind]
        value = _describe_phone(search) if kind.type == MarkKind.Type.PHONE else mark.value
        yield ResidentMatch(mark.person, f"{kind.title} {value}", "marks")

    open_facts = [fact for fact in list_detail_facts() if fact.type is FactType.TEXT and not fact.verb]
    labels = {fact.column: str(fact.label) for fact in open_facts}
    if any(map(str.isdecimal, search.words)):
        labels["household__number"] = _("户号")

    for column, label in labels.items():
        matches = residents.filter(build_column_search_filter(search.words, [column])).annotate(value=F(column))
        for resident in matches[:most]:
            yield ResidentMatch(resident, f"{label} {resident.value}")


def _find_residents(search: Search, most: int) -> list[ResidentMatch]:
    matches: dict[int, ResidentMatch] = {}
    for match in _iter_resident_matches(search, most):
        matches.setdefault(match.person.pk, match)
        if len(matches) == most:
            break
    return list(matches.values())


def _show_residents(search: Search, matches: list[ResidentMatch]) -> list[SearchHit]:
    for field in {match.logged_as for match in matches} - {""}:
        _log_access(search, [match.person for match in matches if match.logged_as == field], field)

    hits = []
    for person, reason, _logged_as in matches:
        age = describe_age(person, search.today)
        summary = join_details(person.get_sex_display(), age, person.get_relation_display())
        hits.append(
            SearchHit(
                url=reverse("people:person", args=[person.uuid]),
                head=search.highlight(person.name),
                text=search.highlight(reason or summary),
                details=(person.place,),
                icon="user-round",
                tag=person.departure_label,
                person=None if person.left_on else person,
                is_named=not reason,
            )
        )
    return hits


def _find_contacts(search: Search, most: int) -> list[Any]:
    """Find the marks that name an emergency contact, and the dwellings whose owner lives elsewhere."""
    if search.is_single_character:
        return []

    marks = {mark.person_id: mark for mark in _find_marks(search, CONTACT_KINDS)[: most * len(CONTACT_KINDS)]}

    # A flat's page names its owner, but her telephone belongs to the community that keeps her record.
    may_call = search.viewer.build_scope_filter(CALL, "owner__place_path")
    has_number = may_call & _build_phone_filter(search, "owner__phone")
    is_meant = has_number | build_column_search_filter(search.words, ["owner__name"])
    if other_words := remove_label(search.words, _("房东")):  # as in 房东周建平 or 3-201的房东
        doors = _find_homes(replace(search, words=other_words), most)
        is_meant |= Q(door__in=doors) | build_column_search_filter(other_words, ["owner__name"])

    dwellings = Dwelling.objects.filter(is_meant, owner__isnull=False, door__ended_on=None)
    dwellings = dwellings.exclude(owner__place=F("door"), owner__left_on=None).select_related("door", "owner")
    return [*marks.values(), *gate.filter_visible(dwellings, search.viewer, "list").order_by("pk")[:most]]


def _build_contact_hit(search: Search, person: Person, values: dict[tuple[int, str], str]) -> SearchHit:
    button = None
    if (person.pk, CONTACT_PHONE) in values and search.viewer.can(CALL, person.place_path):
        button = HitButton(_("拨打"), reverse("people:call", args=[person.uuid]), "phone", {"kind": CONTACT_PHONE})

    role = _("%(name)s的紧急联系人") % {"name": person.name}
    return SearchHit(
        url=reverse("people:person", args=[person.uuid]),
        head=search.highlight(values.get((person.pk, CONTACT)) or _("紧急联系人")),
        text=search.highlight(join_details(role, _describe_phone(search))),
        icon="user-round",
        button=button,
    )


def _build_landlord_hit(search: Search, door: Place, owner: Person) -> SearchHit:
    return SearchHit(
        url=get_home_url(door),
        head=search.highlight(owner.name),
        text=search.highlight(join_details(format_label_for_viewer(door, search.viewer), _describe_phone(search))),
        details=(_("房东"),),
        icon="house",
        person=owner if search.viewer.can(CALL, owner.place_path) else None,
    )


def _show_contacts(search: Search, rows: list[Any]) -> list[SearchHit]:
    people = [row.person for row in rows if isinstance(row, Mark)]
    _log_access(search, people, "marks")

    marks = _select_marks(search).filter(person__in=people, kind__in=CONTACT_KINDS)
    values = {(mark.person_id, mark.kind): mark.value for mark in marks}
    contact_hits = [_build_contact_hit(search, person, values) for person in people]
    return contact_hits + [_build_landlord_hit(search, row.door, row.owner) for row in rows[len(people) :]]


def _find_homes(search: Search, _most: int) -> list[Place]:
    may_be_address = any(map(str.isnumeric, search.words)) or parse_address(search.words) is not None
    if not may_be_address or normal(search.words).isdecimal():
        return []

    paths = {grant.path for grant in search.viewer.grants if grant.verb == READ}
    gazetteer = load_gazetteer(paths.pop() if len(paths) == 1 else "")
    places = dict.fromkeys(place for match in gazetteer.match_address(search.words) for place in match.places)
    return [place for place in places if get_home_url(place) and search.viewer.can(READ, place.path)]


def _show_homes(search: Search, homes: list[Place]) -> list[SearchHit]:
    viewer = search.viewer
    uses = {dwelling.door_id: dwelling.get_use_display() for dwelling in Dwelling.objects.filter(door__in=homes)}
    resident_counts = Counter(list_current_residents().filter(place__in=homes).values_list("place", flat=True))
    grids = GridMap()

    hits = []
    for home in homes:
        is_door = home.kind == Kind.DOOR
        note_url = build_record_visit_link(home).href
        may_note = viewer.can("voice.record", home.path) and get_feature_switches().is_url_enabled(note_url, viewer)
        size = _("%(n)s 人") % {"n": resident_counts[home.pk]} if is_door else ""
        hits.append(
            SearchHit(
                url=get_home_url(home),
                head=search.highlight(format_label_for_viewer(home, viewer), home.title),
                text=search.highlight(join_details(uses.get(home.pk, ""), size, grids.get_grid_name(home.path))),
                icon="house" if is_door else "building-2",
                button=HitButton(_("随手记"), note_url) if is_door and may_note else None,
                is_named=True,
            )
        )
    return hits


HOMES = StaffSearchSection("homes", pgettext_lazy("search", "房屋"), READ, _find_homes, _show_homes)
RESIDENTS = StaffSearchSection("people", pgettext_lazy("tab", "居民"), READ, _find_residents, _show_residents)
NAMED_RESIDENTS = replace(RESIDENTS, find=_find_named_residents)
CONTACTS = StaffSearchSection("contacts", gettext_lazy("其他联系人"), READ, _find_contacts, _show_contacts)
