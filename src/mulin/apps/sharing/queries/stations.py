"""Queries of lending stations: their keepers, opening hours and rules in force."""

from __future__ import annotations

from datetime import date, datetime
from uuid import UUID

from django.db.models import Q, QuerySet, Value
from django.http import Http404

from mulin.apps.sharing.models import Item, ItemKind, Loan, Rule, Station
from mulin.apps.sharing.rules.lending_terms import LendingTerms, select_lending_terms
from mulin.core.dates import ZONE, to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.queries import list_groups_managed_by
from mulin.core.places.models import Facility
from mulin.core.places.opening_hours_parser import parse_opening_hours
from mulin.core.places.queries import choose_duty_phone, find_community_of_path, find_subdistrict
from mulin.core.places.walking_network import build_in_force_filter
from mulin.core.records.calendar import get_cached_calendar

LEND_PERMISSION = "things.lend"
LIBRARY = "library"


def list_stations() -> QuerySet[Station]:
    """Return all lending stations, in the order in which they were opened."""
    return Station.objects.select_related("facility").order_by("number")


def list_active_stations(today: date) -> QuerySet[Station]:
    """Return the lending stations whose facility has not been closed."""
    return list_stations().filter(Q(facility__ends_on=None) | Q(facility__ends_on__gte=today))


def list_managed_stations(viewer: Viewer, today: date) -> QuerySet[Station]:
    """Return the stations that the viewer keeps, as an office holder of their group or a worker of the place."""
    is_keeper = viewer.build_scope_filter(LEND_PERMISSION) | Q(group__in=list_groups_managed_by(viewer, today))
    return list_stations().filter(is_keeper).annotate(kept_by=Value(viewer.ref))  # read by `is_station_keeper`


def get_managed_station_or_404(viewer: Viewer, uuid: UUID, now: datetime) -> Station:
    """Return the station with this UUID, or raise 404 unless the viewer keeps it."""
    station = list_managed_stations(viewer, to_local_date(now)).filter(uuid=uuid).first()
    if station is None:
        raise Http404
    return station


def is_station_keeper(viewer: Viewer, station: Station, now: datetime) -> bool:
    """Return whether the viewer is a keeper of a lending station.

    A station that `list_managed_stations` loaded for this viewer needs no query.
    """
    known_keeper_ref = getattr(station, "kept_by", None)
    if viewer.ref in (SYSTEM.ref, known_keeper_ref) or viewer.can(LEND_PERMISSION, station.place_path):
        return True
    return list_groups_managed_by(viewer, to_local_date(now)).filter(pk=station.group_id).exists()


def require_station_keeper(by: Viewer, station: Station, now: datetime) -> None:
    """Raise 404 unless the actor is a keeper of the station."""
    if not is_station_keeper(by, station, now):
        raise Http404


def build_group_borrower_filter(viewer: Viewer) -> Q:
    """Build the filter for the loans that a group of the viewer's places has in its own name."""
    return Q(person=None, group__isnull=False) & viewer.build_scope_filter(LEND_PERMISSION, "group__place_path")


def list_eligible_facilities(viewer: Viewer, today: date) -> QuerySet[Facility]:
    """Return the facilities at which a worker could open a lending station."""
    facilities = Facility.objects.filter(
        viewer.build_scope_filter(LEND_PERMISSION),
        build_in_force_filter(today),
        need__in=(LIBRARY, "service", "activity"),
    )
    return facilities.order_by("place_path", "name")


def is_station_open(station: Station, now: datetime) -> bool | None:
    """Return whether a station is open at a moment, or None if its hours are unknown."""
    local_now = now.astimezone(ZONE)
    if station.facility.is_temporarily_closed(local_now.date()):
        return False

    hours = parse_opening_hours(station.facility.hours)
    is_holiday = get_cached_calendar().is_holiday(local_now.date())
    return hours.is_open_at(local_now, holiday=is_holiday) if hours else None


def get_station_phone(station: Station) -> str:
    """Return the number for readers to ring: the facility's, else the group's, else the duty telephone."""
    if station.facility.phone:
        return station.facility.phone
    if station.group.phone:
        return station.group.phone
    return choose_duty_phone(find_community_of_path(station.place_path), find_subdistrict())


def list_station_rules(station: Station) -> QuerySet[Rule]:
    """Return every lending rule, past or future, that concerns a station, the latest first."""
    return Rule.objects.filter(Q(station=station) | Q(station=None)).order_by("-starts_on", "-pk")


def get_lending_terms(item: Item, station: Station, today: date) -> LendingTerms:
    """Return the lending terms in force for an item at a station on a day."""
    rules = list_station_rules(station).filter(Q(item=item) | Q(item=None), kind=item.kind, starts_on__lte=today)
    return select_lending_terms(rules, item.kind)


def map_lending_terms(loans: list[Loan], today: date) -> dict[int, LendingTerms]:
    """Return the terms in force for each loan on a day, by loan id, with one query for each station."""
    stations = {loan.station for loan in loans}
    rules_by_station = {station: list(list_station_rules(station).filter(starts_on__lte=today)) for station in stations}

    terms = {}
    for loan in loans:
        rules = rules_by_station[loan.station]
        item_rules = (rule for rule in rules if rule.kind == loan.item.kind and rule.item_id in {loan.item_id, None})
        terms[loan.pk] = select_lending_terms(item_rules, loan.item.kind)
    return terms


def get_terms_by_kind(station: Station, today: date) -> dict[ItemKind, LendingTerms]:
    """Return a station's lending terms for each kind of item, ignoring the rules of single items."""
    rules = list(list_station_rules(station).filter(item=None, starts_on__lte=today))
    return {kind: select_lending_terms([rule for rule in rules if rule.kind == kind], kind) for kind in ItemKind}
