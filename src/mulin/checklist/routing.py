"""The default routing table, derived from each estate's property firm and each category's handler."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import date, datetime

from django.db import transaction
from django.utils.translation import gettext_noop

from mulin.apps.voice.actions.routes import add_assignment_route, end_assignment_route
from mulin.apps.voice.models import Route
from mulin.apps.voice.rules.routing import choose_assignment_route
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group, GroupKind
from mulin.core.groups.queries import list_responsible_units
from mulin.core.places.models import Kind, Place
from mulin.core.places.queries import get_community_path, is_community_alone, list_communities

SOURCE = gettext_noop("开通时选定的常用分工")  # also tells these routes from those that were added one by one
FIRM = "firm"
COMMITTEE = "committee"
OFFICE = "office"
# Every other category is the committee's, among them 物业服务: no firm should judge complaints about itself.
DEFAULT_HANDLERS = dict.fromkeys(("shared", "utilities", "clean", "parking", "green"), FIRM) | dict.fromkeys(
    ("health", "school", "resettlement"), OFFICE
)
Routes = dict[tuple[Place, str], Group]  # by place and category; an empty category is everything else


class RoutingTable:
    """Today's rules for which organisation handles each category of residents' reports in each place.

    A handler is FIRM, COMMITTEE or a sub-district unit's uuid.
    """

    def __init__(self, today: date) -> None:
        self.homes = list(list_communities())
        self._with_buildings = set(Place.objects.filter(kind=Kind.BUILDING).values_list("parent", flat=True).distinct())
        self._estates = list(Place.objects.filter(kind__in=[Kind.COMPOUND, Kind.HAMLET]).order_by("path"))
        self._units = list(list_responsible_units().order_by("place_path", "name_key", "pk"))
        self._committees = {unit.place_path: unit for unit in self._units if unit.kind == GroupKind.COMMITTEE}
        self.street_units = {
            str(unit.uuid): unit
            for unit in sorted(self._units, key=lambda unit: unit.kind != GroupKind.OFFICE)
            if unit.kind == GroupKind.OFFICE or (unit.place_path.count("/") == 1 and unit.kind != GroupKind.PROPERTY)
        }
        running = Route.objects.exclude(ends_on__lt=today).select_related("place", "unit").order_by("pk")
        self._usual = {(row.place, row.category): row for row in running if row.source == SOURCE}
        self.own = [row for row in running if row.source != SOURCE]

    def list_estates(self, home: Place) -> list[Place]:
        """Return the estates and hamlets of a community."""
        return [estate for estate in self._estates if get_community_path(estate.path) == home.path]

    def list_served_places(self, home: Place) -> list[Place]:
        """List the places that can have a property firm: estates, and the community for buildings outside them."""
        estates = self.list_estates(home)
        return [*estates, home] if home.pk in self._with_buildings or not estates else estates

    def list_firms(self, place: Place) -> list[Group]:
        """List the property firms whose service area includes a place."""
        return [one for one in self._units if one.kind == GroupKind.PROPERTY and place.path.startswith(one.place_path)]

    def find_firm(self, place: Place) -> Group | None:
        """Return a place's property firm by the routing rules or, before the first save, its only firm."""
        firms = self.list_firms(place)
        routes = [*self._usual.values(), *self.own]
        chosen = (
            choose_assignment_route(routes, place.path, category) for category in {row.category for row in routes}
        )
        named = [row for row in chosen if row and row.unit in firms]
        if named:
            return max(named, key=lambda row: (len(row.place_path), row.pk)).unit
        here = [firm for firm in firms if firm.place_path == place.path]
        here = here or [
            firm for firm in firms if firm.place_path == get_community_path(place.path) and place.kind != Kind.HAMLET
        ]
        return here[0] if len(here) == 1 and not self._usual else None

    def find_handler(self, category: str) -> str:
        """Return who handles a category of reports by the routing rules, or the default if no rule says."""
        routes = [row for row in (*self._usual.values(), *self.own) if row.category == category]
        routes = [row for row in routes if row.source == SOURCE or row.place_path.count("/") == 1]
        if named := [row.unit for row in routes if str(row.unit.uuid) in self.street_units]:
            return str(named[0].uuid)
        if any(row.unit.kind == GroupKind.PROPERTY for row in routes):
            return FIRM
        usual = DEFAULT_HANDLERS.get(category, COMMITTEE)
        if usual == OFFICE:
            return COMMITTEE if self._usual or is_community_alone() else next(iter(self.street_units))
        # Saved routes that name no firm at all cannot say which categories would be a firm's.
        names_firms = any(row.unit.kind == GroupKind.PROPERTY for row in self._usual.values())
        return COMMITTEE if names_firms else usual

    def plan_routes(self, firms: Mapping[Place, Group | None], handlers: Mapping[str, str]) -> Routes:
        """Return the fewest routing rules that express the chosen firms and handlers, leaving custom rules alone."""
        planned: Routes = {}
        for home in self.homes:
            committee = self._committees[home.path]
            planned[home, ""] = committee
            for category, handler in handlers.items():
                unit = firms.get(home) if handler == FIRM else self.street_units.get(handler)
                if unit:
                    planned[home, category] = unit
                for estate in self.list_estates(home) if handler == FIRM else ():
                    if firms.get(estate) != unit:
                        planned[estate, category] = firms.get(estate) or committee
        own = {(row.place, row.category) for row in self.own}
        return {key: unit for key, unit in planned.items() if key not in own and (key[0], "") not in own}

    def save_routes(self, planned: Routes, *, by: Viewer, now: datetime) -> None:
        """End the default report-routing rules that differ from the plan and add the new ones, from today."""
        kept = {key for key, row in self._usual.items() if planned.get(key) == row.unit}
        with transaction.atomic():
            for key, row in self._usual.items():
                if key not in kept:
                    end_assignment_route(route=row, by=by, now=now)
            for (place, category), unit in planned.items():
                if (place, category) not in kept:
                    day = to_local_date(now)
                    add_assignment_route(
                        place=place, category=category, unit=unit, starts_on=day, source=SOURCE, by=by, now=now
                    )
