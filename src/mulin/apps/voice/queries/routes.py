"""Suggesting a unit for a category and place, the reason as the register stores it, and gaps in the routes."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from datetime import date
from typing import NamedTuple

from django.core.cache import cache
from django.db import transaction
from django.db.models import Q
from django.utils.translation import gettext as _

from mulin.apps.voice.models import Route
from mulin.apps.voice.queries import categories
from mulin.apps.voice.rules import utilities
from mulin.apps.voice.rules.routing import choose_assignment_route
from mulin.core.db import shared_cache
from mulin.core.groups.models import Group, GroupKind
from mulin.core.groups.queries import NAMES as UNIT_NAMES
from mulin.core.groups.queries import get_unit_of_last_resort
from mulin.core.places.models import Place
from mulin.core.places.queries import NAMES as PLACE_NAMES
from mulin.core.places.queries import list_communities
from mulin.core.refusals import Refusal

KEY = "mulin.routes"
SECONDS = 60
AssignmentReason = Mapping[str, str]  # "by" says what decided; the rest are its values

TABLE = "table"
FALLBACK = "fallback"
MEETING = "meeting"
SUPPLIER = "supplier"


def build_routed_assignment_reason(*, place: str, category: str, unit: str, source: str) -> AssignmentReason:
    """Build the reason for assigning a matter to the unit that a routing rule names; no category means all."""
    return {"by": TABLE, "place": place, "category": category, "unit": unit, "source": source}


def build_fallback_assignment_reason(*, category: str, office: str) -> AssignmentReason:
    """Build the reason for assigning a matter to the office because no routing rule applies."""
    return {"by": FALLBACK, "category": category, "office": office}


def build_meeting_assignment_reason(number: str) -> AssignmentReason:
    """Build the reason for assigning a matter to the unit that a meeting chose."""
    return {"by": MEETING, "number": number}


def describe_assignment_reason(reason: AssignmentReason | str) -> str:
    """Return an assignment reason in the active language; older entries hold text, which is returned as is."""
    if isinstance(reason, str):
        return reason
    if reason["by"] == MEETING:
        return _("按会议 %(number)s 的决定") % {"number": reason["number"]}
    if reason["by"] == SUPPLIER:
        return _("水、电、气分属不同单位，本事项由%(unit)s承办") % {"unit": UNIT_NAMES.translate_name(reason["unit"])}

    category_name = categories.get_category_name(reason["category"]) if reason["category"] else _("全部类别")
    if reason["by"] == FALLBACK:
        return _("分工表未指定“%(what)s”的承办单位，由%(office)s兜底") % {
            "what": category_name,
            "office": UNIT_NAMES.translate_name(reason["office"]),
        }
    return _("按分工表：%(place)s的%(what)s由%(unit)s负责（%(source)s）") % {
        "place": PLACE_NAMES.translate_name(reason["place"]),
        "what": category_name,
        "unit": UNIT_NAMES.translate_name(reason["unit"]),
        "source": _(reason["source"]),
    }


class UnitSuggestion(NamedTuple):
    """A suggested unit with the reason for suggesting it."""

    unit: Group
    why: AssignmentReason

    @property
    def explanation(self) -> str:
        """Return the reason for the suggestion as a sentence."""
        return describe_assignment_reason(self.why)


class RouteGap(NamedTuple):
    """A category and the communities in which no unit is responsible for it."""

    category: str
    name: str
    places: list[Place]
    everywhere: bool


class CachedRoute(NamedTuple):
    """A rule that routes matters to a unit, as plain values for the cache."""

    place_path: str
    place: str
    category: str
    unit: str
    unit_name: str
    source: str


def list_assignment_routes_in_force(day: date) -> list[CachedRoute]:
    """Return the routing rules in force on a day whose unit still takes matters; cached for a minute."""
    routes: list[CachedRoute] | None = cache.get(f"{KEY}.{day}")
    if routes is None:
        in_force = Route.objects.filter(starts_on__lte=day).filter(Q(ends_on=None) | Q(ends_on__gte=day))
        in_force = in_force.filter(unit__answers=True, unit__ended_on=None).order_by("-pk")
        columns = ("place_path", "place__name", "category", "unit__uuid", "unit__name", "source")
        routes = [
            CachedRoute(path, place, category, str(unit), unit_name, source)
            for path, place, category, unit, unit_name, source in in_force.values_list(*columns)
        ]
        cache.set(f"{KEY}.{day}", routes, SECONDS)
    return routes


def invalidate_assignment_route_cache(day: date) -> None:
    """Clear a day's cached rules for routing matters to units once the transaction commits."""
    transaction.on_commit(lambda: shared_cache.drop_cached_value(f"{KEY}.{day}"))


def _build_unit_suggestion_reason(route: CachedRoute | None, category: str, office: Group) -> AssignmentReason:
    if route is None:
        return build_fallback_assignment_reason(category=category, office=office.name)

    routed_category = category if route.category else ""  # a route without a category serves all
    return build_routed_assignment_reason(
        place=route.place, category=routed_category, unit=route.unit_name, source=route.source
    )


def _find_better_supplier(routed: Group, words: str, units: Sequence[Group], office: Group) -> Group | None:
    """Return who should get a report on water, power or gas instead of the routed unit, or None if that fits.

    One route serves all three, so it may name another utility's supplier. Only a gas company may work on gas.
    """
    needed_utility = utilities.find_utility_in_words(words)
    routed_utility = utilities.find_utility_of_supplier(routed.name)
    if not needed_utility or needed_utility == routed_utility:
        return None

    supplier = next((unit for unit in units if utilities.find_utility_of_supplier(unit.name) == needed_utility), None)
    if routed_utility:  # the route names the supplier of another utility
        return supplier or office
    if needed_utility == utilities.GAS:
        return supplier
    return None


def _find_unit_of_last_resort(path: str) -> Group | None:
    with suppress(Refusal):
        return get_unit_of_last_resort(path)
    return None


def suggest_responsible_units(
    path: str, categories: Iterable[str], *, units: Sequence[Group], day: date, words: str = ""
) -> dict[str, UnitSuggestion]:
    """Return the suggested unit at a place for each category; the office where no route applies.

    With a report's `words`, gas or power is not suggested for the waterworks. Nothing is suggested until the
    office is registered.
    """
    units_by_uuid = {str(unit.uuid): unit for unit in units}
    office = next((unit for unit in units if unit.kind == GroupKind.OFFICE), None)
    if office is None:
        office = _find_unit_of_last_resort(path)
    if office is None:
        return {}

    routes = [route for route in list_assignment_routes_in_force(day) if route.unit in units_by_uuid]
    suggestions = {}
    for code in categories:
        route = choose_assignment_route(routes, path, code)
        unit = units_by_uuid[route.unit] if route else office
        suggestions[code] = UnitSuggestion(unit, _build_unit_suggestion_reason(route, code, office))

    utilities_suggestion = suggestions.get(utilities.CATEGORY)
    if utilities_suggestion is None:
        return suggestions

    supplier = _find_better_supplier(utilities_suggestion.unit, words, units, office)
    if supplier:
        suggestions[utilities.CATEGORY] = UnitSuggestion(supplier, {"by": SUPPLIER, "unit": supplier.name})
    return suggestions


def find_categories_lacking_unit(categories: Iterable[tuple[str, object]], *, day: date) -> list[RouteGap]:
    """Return the categories for which some communities have no responsible unit."""
    routes = list_assignment_routes_in_force(day)
    places = list(list_communities())

    gaps = []
    for code, name in categories:
        missing = [place for place in places if choose_assignment_route(routes, place.path, code) is None]
        if missing:
            gaps.append(RouteGap(code, str(name), places=missing, everywhere=len(missing) == len(places)))
    return gaps
