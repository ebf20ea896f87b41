"""The public directory from which questions are answered: bodies, places, errands, home services and contacts."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from enum import Enum
from functools import cached_property

from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.care.models import Contact
from mulin.apps.care.queries.contacts import list_grid_workers_as_contacts
from mulin.apps.nearby.models import Errand, HomeService
from mulin.apps.nearby.queries.canteens_and_errands import list_current_facilities
from mulin.apps.voice.models import EmergencyPhones
from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import ANONYMOUS
from mulin.core.groups.models import Group, GroupKind
from mulin.core.places.models import Facility, Grid, Kind, Need, Place
from mulin.core.places.opening_hours import describe_opening_hours
from mulin.core.places.opening_hours_parser import parse_opening_hours
from mulin.core.places.queries import COMMUNITIES, get_community_path
from mulin.core.places.walking_network import build_in_force_filter
from mulin.engines.text.tokens import normal
from mulin.portal.search.everyday_words import COMMITTEE, OFFICE, PROPERTY
from mulin.portal.search.question import Reading, parse_listed_name

_SUBJECT_OF_KIND: dict[str, str] = {
    GroupKind.COMMITTEE: COMMITTEE,
    GroupKind.OFFICE: OFFICE,
    GroupKind.PROPERTY: PROPERTY,
}
_SUBJECT_OF_ROLE: dict[str, str] = {
    Contact.Role.WORKER: "社工",
    Contact.Role.GRID: "网格员",
    Contact.Role.STAIR: "楼组长",
}
_PLACE_SUFFIX = re.compile("(?<=..)(?:社区|小区|村)$")  # only where at least two characters remain


class Section(Enum):
    """The section of the search page whose rows a listing repeats, and with which it is switched off."""

    ERRANDS = "errands"
    UNITS = "units"
    PLACES = "places"
    HOME_SERVICES = "coming"
    CONTACTS = "staff"


@dataclass(frozen=True, kw_only=True)
class Listing:
    """One entry of the directory: somewhere to go or somebody to ring.

    Listings with the same `heading` and `detail` are shown together. `names` are what it is called and `category`
    what it is one of, both in the words that questions are compared with.
    """

    section: Section
    heading: str
    title: str
    path: str
    names: tuple[str, ...]
    category: str = ""
    detail: str = ""
    phone: str = ""
    hours: str = ""
    key: str = ""

    @cached_property
    def readings(self) -> list[Reading]:
        """Return the meaning of each name and of the category."""
        return [parse_listed_name(name) for name in (*self.names, self.category) if name]

    @cached_property
    def subjects(self) -> frozenset[str]:
        """Return everything that the listing is about."""
        return frozenset(subject for reading in self.readings for subject in reading.subjects)

    @property
    def serves_own_place_only(self) -> bool:
        """Return whether it is of no use to people elsewhere, as another estate's property manager is."""
        return self.section in (Section.UNITS, Section.CONTACTS, Section.HOME_SERVICES)

    @property
    def url(self) -> str:
        """Return the public page that says more."""
        if self.section in (Section.ERRANDS, Section.PLACES):
            return reverse("nearby:facility", args=[self.key])
        if self.section == Section.HOME_SERVICES:
            return reverse("nearby:where")
        codes_below_street = self.path.split("/")[1:-1]  # "BG/GH/3/" gives GH, the community, and 3
        return reverse("community", args=[codes_below_street[0]]) if codes_below_street else reverse("home")

    @property
    def hours_text(self) -> str:
        """Return the hours in words; those of bodies and contacts are stored so."""
        if self.section in (Section.UNITS, Section.CONTACTS) or not self.hours:
            return self.hours
        return describe_opening_hours(parse_opening_hours(self.hours))


class PlaceNames:
    """The names of the sub-district, its communities and their estates, as people write them in a question."""

    def __init__(self) -> None:
        places = Place.objects.standing().filter(kind__in=(Kind.STREET, *COMMUNITIES, Kind.COMPOUND, Kind.HAMLET))
        self.places = list(places.defer("shape").order_by("path"))
        self.communities = [place for place in self.places if place.kind in COMMUNITIES]
        self._short_names = {place.path: _PLACE_SUFFIX.sub("", place.name) for place in self.communities}

    def _map_spellings_to_paths(self) -> dict[str, str]:
        """Return the path of the place that each spelling means.

        If several places of one community share a spelling, it means the one with the shortest path: 桂花 means
        桂花社区 rather than its estate 桂花小区. A spelling that is used in several communities is left out.
        """
        paths_by_spelling: dict[str, set[str]] = {}
        for place in self.places:
            if place.kind == Kind.STREET:
                continue
            spellings = {place.name, _PLACE_SUFFIX.sub("", place.name), place.name_en}
            # A community also goes by its first two characters, unless those are a word for a subject.
            abbreviation = place.name[:2]
            if place.kind in COMMUNITIES and not parse_listed_name(abbreviation).subjects:
                spellings.add(abbreviation)
            for spelling in filter(None, spellings):
                paths_by_spelling.setdefault(normal(spelling), set()).add(place.path)

        path_by_spelling = {}
        for spelling, paths in paths_by_spelling.items():
            if len(spelling) < 2:
                continue
            communities = {get_community_path(path) for path in paths}
            if len(communities) == 1:
                path_by_spelling[spelling] = min(paths, key=len)
        return path_by_spelling

    def split_off_place(self, question: str) -> tuple[str, str]:
        """Return the path of the place that a question names, or "", and the question without that name."""
        text = normal(question)
        path_by_spelling = self._map_spellings_to_paths()
        spellings_in_text = [spelling for spelling in path_by_spelling if spelling in text]
        spelling = max(spellings_in_text, key=len, default="")
        if not spelling:
            return "", text

        # In 竹湾村委会 the 村 belongs to both words, so 村委 is put back when the village's name is taken out.
        remaining_text = text.replace(f"{spelling}委", " 村委").replace(spelling, " ")
        return path_by_spelling[spelling], remaining_text

    def remove_community_name(self, name: str, path: str) -> str:
        """Return a name without its community's, so that 榆树社区服务站 is not about trees."""
        short_name = self._short_names.get(get_community_path(path))
        return name.replace(short_name, " ") if short_name else name


def _build_body_listing(group: Group, place_names: PlaceNames) -> Listing:
    heading = str(group.get_kind_display()) if group.kind in _SUBJECT_OF_KIND else group.title
    return Listing(
        section=Section.UNITS,
        heading=heading,
        title=group.title,
        path=group.place_path,
        names=(place_names.remove_community_name(group.name, group.place_path), group.name_en),
        category=_SUBJECT_OF_KIND.get(group.kind, ""),
        phone=group.phone,
        hours=group.hours,
        key=str(group.uuid),
    )


def _add_duty_phone(listings: list[Listing], place: Place) -> None:
    """Give a place's duty telephone to its office or committee in `listings`, or add a listing if it has none."""
    kind = GroupKind.OFFICE if place.kind == Kind.STREET else GroupKind.COMMITTEE
    subject = _SUBJECT_OF_KIND[kind]

    is_listed = False
    for index, listing in enumerate(listings):
        if listing.path == place.path and listing.category == subject:
            is_listed = True
            if not listing.phone:
                listings[index] = replace(listing, phone=place.phone)

    if place.phone and not is_listed:
        listings.append(
            Listing(
                section=Section.UNITS,
                heading=str(kind.label),
                title=place.title,
                path=place.path,
                names=(),
                category=subject,
                phone=place.phone,
            )
        )


def _list_gas_lines() -> list[Listing]:
    """Return the gas emergency numbers. The mobiles that are kept beside them are not public."""
    emergency_phones = EmergencyPhones.objects.exclude(gas="").select_related("place").order_by("place__path")
    return [
        Listing(
            section=Section.UNITS,
            heading=_("燃气抢修"),
            title=phones.place.title,
            path=phones.place.path,
            names=("燃气抢修", "应急电话", "gas emergency"),
            phone=phones.gas,
        )
        for phones in emergency_phones
    ]


def list_bodies(place_names: PlaceNames) -> list[Listing]:
    """Return the organisations that the public may ring; a duty telephone stands in for a committee's own."""
    groups = Group.objects.filter(ended_on=None).exclude(kind=GroupKind.ASSOCIATION).exclude(answers=False, phone="")
    public_groups = gate.filter_visible(groups, ANONYMOUS, "search").order_by("place_path", "pk")
    listings = [_build_body_listing(group, place_names) for group in public_groups]

    for place in place_names.places:
        if place.kind in (Kind.STREET, *COMMUNITIES):
            _add_duty_phone(listings, place)
    return [*listings, *_list_gas_lines()]


def _build_place_listing(facility: Facility, need: Need | None, place_names: PlaceNames) -> Listing:
    return Listing(
        section=Section.PLACES,
        heading=need.title if need else facility.title,
        title=facility.title,
        path=facility.place_path,
        names=(place_names.remove_community_name(facility.name, facility.place_path), facility.name_en),
        category=need.name if need else "",
        phone=facility.phone,
        hours=facility.hours,
        key=str(facility.uuid),
    )


def list_places_and_errands(place_names: PlaceNames, now: datetime) -> Iterator[Listing]:
    """Yield each facility, and each errand with the hours and telephone of the facility that does it."""
    needs = {need.code: need for need in Need.objects.filter(build_in_force_filter(to_local_date(now)))}
    facilities = list_current_facilities(now)
    ordered_facilities = facilities.only("uuid", "need", "name", "name_en", "place_path", "phone", "hours").order_by(
        "place_path", "pk"
    )
    facility_listings = {
        facility.pk: _build_place_listing(facility, needs.get(facility.need), place_names)
        for facility in ordered_facilities
    }
    yield from facility_listings.values()

    for errand in Errand.objects.filter(facility__in=facilities).order_by("facility__place_path", "order", "pk"):
        facility_listing = facility_listings.get(errand.facility_id)
        if not facility_listing:
            continue

        detail = ""
        if errand.to_bring:
            detail = _("所需材料：%(papers)s") % {"papers": _("、").join(errand.to_bring)}
        yield replace(
            facility_listing,
            section=Section.ERRANDS,
            heading=errand.title,
            names=(errand.name, errand.name_en, *errand.list_other_names()),
            category="",
            detail=detail,
        )


def list_home_services(now: datetime) -> Iterator[Listing]:
    """Yield the services that come to a resident's home."""
    services = HomeService.objects.filter(build_in_force_filter(to_local_date(now))).order_by("place_path", "pk")
    for service in gate.filter_visible(services, ANONYMOUS, "search"):
        yield Listing(
            section=Section.HOME_SERVICES,
            heading=_("上门服务"),
            title=service.title,
            path=service.place_path,
            names=(f"上门 {service.does}", service.does_en, service.name),
            detail=" · ".join(filter(None, (service.work, service.fee))),
            phone=service.phone,
            hours=service.hours,
        )


def _build_contact_listing(contact: Contact) -> Listing:
    return Listing(
        section=Section.CONTACTS,
        heading=str(contact.get_role_display()),
        title=contact.name,
        path=contact.place_path,
        names=(contact.name,),
        category=_SUBJECT_OF_ROLE[contact.role],
        phone=contact.phone,
        hours=contact.hours,
    )


def list_contacts(subjects: frozenset[str]) -> Sequence[Listing]:
    """Return the public contacts in the roles that a question names; there are too many to load them all each time."""
    roles = [role for role, subject in _SUBJECT_OF_ROLE.items() if subject in subjects]
    if not roles:
        return []

    stored_contacts = Contact.objects.filter(role__in=roles, ends_on=None).order_by("place_path", "pk")
    contacts = list(gate.filter_visible(stored_contacts, ANONYMOUS, "search"))
    if Contact.Role.GRID in roles:
        contacts += list_grid_workers_as_contacts(Grid.objects.order_by("pk"))

    # A name is listed once in each community, with its first entry in `contacts`. A grid worker who is also a stored
    # contact thus gets the stored entry, which has hours. In a dict the last value wins, hence the reversal.
    first_contacts = {(contact.name, get_community_path(contact.place_path)): contact for contact in reversed(contacts)}
    listings = [_build_contact_listing(contact) for contact in first_contacts.values()]
    return sorted(listings, key=lambda listing: listing.path)
