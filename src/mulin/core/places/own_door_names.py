"""The doors that have a name where others have a number, such as 门卫室."""

from __future__ import annotations

from string import ascii_lowercase, digits

from django.db.models import F, Value
from django.db.models.functions import Left, Replace

from mulin.core.places.models import Kind, Place
from mulin.core.places.name_finder import NameFinder

_NUMBER_INITIALS = [*digits, *ascii_lowercase, "-", ""]


def load_own_door_names(within: str) -> NameFinder[str]:
    """Return the paths of a place's named doors, by the name without its building's."""
    doors = Place.objects.standing().filter(kind=Kind.DOOR, path__startswith=within)
    doors = doors.annotate(own_name=Replace("name_key", F("parent__name_key"), Value("")))
    named_doors = doors.alias(initial=Left("own_name", 1)).exclude(initial__in=_NUMBER_INITIALS)

    names = NameFinder[str]()
    for own_name, path in named_doors.order_by("path").values_list("own_name", "path"):
        if len(own_name) > 1:
            names.add_names([own_name], path)
    return names
