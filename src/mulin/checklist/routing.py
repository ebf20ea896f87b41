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
# Every other category goes to the committee, including 物业服务: no firm should judge complaints about itself.
DEFAULT_HANDLERS = {
    **dict.fromkeys(("shared", "utilities", "clean", "parking", "green"), FIRM),
    **dict.fromkeys(("health", "school", "resettlement"), OFFICE),
}
Routes = dict[tuple[Place, str], Group]  # by place and category; an empty category is everything else


def _is_street_path(path: str) -> bool:
    return path.count("/") == 1  # "BG/", not "BG/GH/"


def _is_street_unit(unit: Group) -> bool:
    if unit.kind == GroupKind.OFFICE:
        return True
    return _is_street_path(unit.place_path) and unit.kind != GroupKind.PROPERTY


class RoutingTable:
    """Today's rules for which organisation handles each category of residents' reports in each place.

    A handler is FIRM, COMMITTEE or a sub-district unit's uuid.
    """

    def __init__(self, today: date) -> None:
        self.communities = list(list_communities())
        building_parents = Place.objects.standing().filter(kind=Kind.BUILDING).values_list("parent", flat=True)
        self._ids_of_places_with_buildings = set(building_parents.distinct())
        self._estates = list(Place.objects.standing().filter(kind__in=[Kind.COMPOUND, Kind.HAMLET]).order_by("path"))
        self._units = list(list_responsible_units().order_by("place_path", "name_key", "pk"))
        self._committees = {unit.place_path: unit for unit in self._units if unit.kind == GroupKind.COMMITTEE}

        office_first = sorted(self._units, key=lambda unit: unit.kind != GroupKind.OFFICE)
        self.street_units = {str(unit.uuid): unit for unit in office_first if _is_street_unit(unit)}

        current_routes = Route.objects.exclude(ends_on__lt=today).select_related("place", "unit").order_by("pk")
        # The routes that this table saved, by place and category; `custom_routes` were added one by one.
        self._saved = {(route.place, route.category): route for route in current_routes if route.source == SOURCE}
        self.custom_routes = [route for route in current_routes if route.source != SOURCE]

    def list_estates(self, home: Place) -> list[Place]:
        """Return the estates and hamlets of a community."""
        return [estate for estate in self._estates if get_community_path(estate.path) == home.path]

    def list_served_places(self, home: Place) -> list[Place]:
        """List the places that can have a property firm: estates, and the community for buildings outside them."""
        estates = self.list_estates(home)
        if home.pk in self._ids_of_places_with_buildings or not estates:
            return [*estates, home]
        return estates

    def list_firms(self, place: Place) -> list[Group]:
        """List the property firms whose service area includes a place."""
        return [
            unit for unit in self._units if unit.kind == GroupKind.PROPERTY and place.path.startswith(unit.place_path)
        ]

    @property
    def _has_been_saved(self) -> bool:
        """Whether an earlier save of this table left routes that are still in force."""
        return bool(self._saved)

    def find_firm(self, place: Place) -> Group | None:
        """Return the property firm that the table shows for a place, or None if it shows no firm.

        The choice of a firm is stored only as routes. The place's firm is therefore the one to which the routes send
        some category of its reports. If they send none to a firm and the table has been saved, the place has no firm.
        Before the first save nobody has chosen yet, so the firm is guessed from the firms' service areas.
        """
        firms = self.list_firms(place)
        routes = [*self._saved.values(), *self.custom_routes]
        categories = {route.category for route in routes}
        winning_routes = (choose_assignment_route(routes, place.path, category) for category in categories)
        firm_routes = [route for route in winning_routes if route and route.unit in firms]
        if firm_routes:
            # Categories may lead to different firms. The route of the smallest place wins, and then the latest.
            return max(firm_routes, key=lambda route: (len(route.place_path), route.pk)).unit

        if self._has_been_saved:
            return None

        # The guess is the only firm whose service area is exactly this place. If there is none, an estate is assumed
        # to be served by the firm of its whole community. A hamlet (a rural village) is assumed to have no firm.
        local_firms = [firm for firm in firms if firm.place_path == place.path]
        if not local_firms and place.kind != Kind.HAMLET:
            community_paths = {get_community_path(place.path)}
            if is_community_alone():  # there, a firm that was typed without a place belongs to the root
                community_paths |= {firm.place_path for firm in firms if _is_street_path(firm.place_path)}
            local_firms = [firm for firm in firms if firm.place_path in community_paths]
        return local_firms[0] if len(local_firms) == 1 else None

    def find_handler(self, category: str) -> str:
        """Return who handles a category of reports by the routing rules, or the default if no rule says."""
        saved_routes = [route for route in self._saved.values() if route.category == category]
        street_wide_custom_routes = [
            route for route in self.custom_routes if route.category == category and _is_street_path(route.place_path)
        ]
        routes = [*saved_routes, *street_wide_custom_routes]

        for route in routes:
            if str(route.unit.uuid) in self.street_units:
                return str(route.unit.uuid)
        if any(route.unit.kind == GroupKind.PROPERTY for route in routes):
            return FIRM
        return self._choose_unrouted_handler(category)

    def _choose_unrouted_handler(self, category: str) -> str:
        """Return the handler of a category that no route gives to a firm or a sub-district unit.

        The choice of COMMITTEE is stored as no route at all. So the question is whether somebody chose the committee,
        or the category's default still holds.
        """
        default_handler = DEFAULT_HANDLERS.get(category, COMMITTEE)
        if default_handler == OFFICE and self._office_default_holds():
            return next(iter(self.street_units))  # the office comes first
        if default_handler == FIRM and self._firm_default_holds():
            return FIRM
        return COMMITTEE

    def _office_default_holds(self) -> bool:
        if self._has_been_saved:  # choosing the office would have left a route, so the committee was chosen
            return False
        return not is_community_alone()  # a community that runs the installation by itself needs no office

    def _firm_default_holds(self) -> bool:
        # While no place has a firm, choosing FIRM leaves no route either, so a missing route proves nothing. Once some
        # saved route leads to a firm, a category without one must have been left to the committee.
        return not any(route.unit.kind == GroupKind.PROPERTY for route in self._saved.values())

    def plan_routes(self, firms: Mapping[Place, Group | None], handlers: Mapping[str, str]) -> Routes:
        """Return the fewest routing rules that express the chosen firms and handlers, leaving custom rules alone."""
        plan: Routes = {}
        for home in self.communities:
            committee = self._committees[home.path]
            plan[home, ""] = committee
            for category, handler in handlers.items():
                if handler == FIRM:
                    plan |= self._plan_firm_routes(home, category, firms, committee)
                elif handler in self.street_units:
                    plan[home, category] = self.street_units[handler]
                # COMMITTEE needs no rule, since the community's rule for everything else covers it.

        # A planned rule for one category would outrank the place's custom rule for everything else, so it goes too.
        custom_keys = {(route.place, route.category) for route in self.custom_routes}
        return {
            (place, category): unit
            for (place, category), unit in plan.items()
            if (place, category) not in custom_keys and (place, "") not in custom_keys
        }

    def _plan_firm_routes(
        self, home: Place, category: str, firms: Mapping[Place, Group | None], committee: Group
    ) -> Routes:
        """Return the rules that send a category to each place's firm in one community, or else to its committee."""
        routes: Routes = {}
        community_firm = firms.get(home)
        if community_firm:
            routes[home, category] = community_firm

        # An estate needs a rule of its own only if its firm is not the community's.
        for estate in self.list_estates(home):
            estate_firm = firms.get(estate)
            if estate_firm != community_firm:
                routes[estate, category] = estate_firm or committee
        return routes

    def save_routes(self, planned: Routes, *, by: Viewer, now: datetime) -> None:
        """End the default report-routing rules that differ from the plan and add the new ones, from today."""
        unchanged_keys = {key for key, route in self._saved.items() if planned.get(key) == route.unit}
        with transaction.atomic():
            for key, route in self._saved.items():
                if key not in unchanged_keys:
                    end_assignment_route(route=route, by=by, now=now)

            for (place, category), unit in planned.items():
                if (place, category) not in unchanged_keys:
                    day = to_local_date(now)
                    add_assignment_route(
                        place=place, category=category, unit=unit, starts_on=day, source=SOURCE, by=by, now=now
                    )
