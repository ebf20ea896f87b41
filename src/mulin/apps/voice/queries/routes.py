"""Suggesting a unit for a category and place, the reason as the register stores it, and gaps in the routes."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from datetime import date
from typing import NamedTuple

from django.core.cache import cache
from django.db import transaction
from django.db.models import Q
from django.utils.translation import gettext as _

from mulin.apps.voice.models import Route
from mulin.apps.voice.queries import categories
from mulin.apps.voice.rules.routing import choose
from mulin.core import shared_cache
from mulin.core.groups.models import Group, GroupKind
from mulin.core.groups.queries import NAMES as UNITS
from mulin.core.groups.queries import get_subdistrict_office
from mulin.core.places.models import Place
from mulin.core.places.queries import NAMES as PLACES
from mulin.core.places.queries import list_communities

KEY, SECONDS = "mulin.routes", 60
Reason = Mapping[str, str]  # "by" says what decided; the rest are its values

TABLE, FALLBACK, MEETING = "table", "fallback", "meeting"


def by_table(*, place: str, category: str, unit: str, source: str) -> Reason:
    """Build the assignment reason that a route names the unit; an empty category means all."""
    return {"by": TABLE, "place": place, "category": category, "unit": unit, "source": source}


def by_fallback(*, category: str, office: str) -> Reason:
    """Build the assignment reason that no route applies, so the office takes the matter."""
    return {"by": FALLBACK, "category": category, "office": office}


def by_meeting(number: str) -> Reason:
    """Build the assignment reason that a meeting chose the unit."""
    return {"by": MEETING, "number": number}


def told(why: Reason | str) -> str:
    """Return an assignment reason in the active language; older entries hold text, which is returned as is."""
    if isinstance(why, str):
        return why
    if why["by"] == MEETING:
        return _("照会议 %(number)s 的决定") % {"number": why["number"]}
    what = categories.name(why["category"]) if why["category"] else _("所有的事")
    if why["by"] == FALLBACK:
        return _("分工表里没有写谁管“%(what)s”，由%(office)s兜底") % {
            "what": what,
            "office": UNITS.translate_name(why["office"]),
        }
    return _("按分工表：%(place)s的%(what)s归%(unit)s（%(source)s）") % {
        "place": PLACES.translate_name(why["place"]),
        "what": what,
        "unit": UNITS.translate_name(why["unit"]),
        "source": _(why["source"]),
    }


class Suggestion(NamedTuple):
    """A suggested unit with the reason for suggesting it."""

    unit: Group
    why: Reason

    @property
    def said(self) -> str:
        """Return the reason for the suggestion as a sentence."""
        return told(self.why)


class Gap(NamedTuple):
    """A category and the communities in which no unit is responsible for it."""

    category: str
    name: str
    places: list[Place]
    everywhere: bool


class Known(NamedTuple):
    """A route as plain values."""

    place_path: str
    place: str
    category: str
    unit: str
    unit_name: str
    source: str


def in_force(day: date) -> list[Known]:
    """Return the routes in force on a day whose unit still takes matters; cached for a minute."""
    known: list[Known] | None = cache.get(f"{KEY}.{day}")
    if known is None:
        rows = Route.objects.filter(starts_on__lte=day).filter(Q(ends_on=None) | Q(ends_on__gte=day))
        rows = rows.filter(unit__answers=True, unit__ended_on=None).order_by("-pk")
        names = ("place_path", "place__name", "category", "unit__uuid", "unit__name", "source")
        known = [
            Known(path, place, category, str(unit), *more)
            for path, place, category, unit, *more in rows.values_list(*names)
        ]
        cache.set(f"{KEY}.{day}", known, SECONDS)
    return known


def changed(day: date) -> None:
    """Clear a day's cached routes once the transaction commits."""
    transaction.on_commit(lambda: shared_cache.drop_cached_value(f"{KEY}.{day}"))


def _why(route: Known | None, category: str, office: Group) -> Reason:
    if route is None:
        return by_fallback(category=category, office=office.name)
    return by_table(place=route.place, category=route.category and category, unit=route.unit_name, source=route.source)


def suggestions(path: str, categories: Iterable[str], *, units: Sequence[Group], day: date) -> dict[str, Suggestion]:
    """Return the suggested unit at a place for each category; the office where no route applies."""
    near = {str(unit.uuid): unit for unit in units}
    office = next((unit for unit in units if unit.kind == GroupKind.OFFICE), None) or get_subdistrict_office()
    ways = [way for way in in_force(day) if way.unit in near]
    found = {}
    for code in categories:
        route = choose(ways, path, code)
        found[code] = Suggestion(near[route.unit] if route else office, _why(route, code, office))
    return found


def gaps(categories: Iterable[tuple[str, object]], *, day: date) -> list[Gap]:
    """Return the categories for which some communities have no responsible unit."""
    ways, places = in_force(day), list(list_communities())
    found = []
    for code, name in categories:
        missing = [place for place in places if choose(ways, place.path, code) is None]
        if missing:
            found.append(Gap(code, str(name), missing, len(missing) == len(places)))
    return found
