"""The meetings related to a matter: where it was raised, decided and appraised.

An app that knows of links beyond the agenda (such as what was said in the room) registers a condition
in `AppConfig.ready`.
"""

from __future__ import annotations

from collections.abc import Callable, Collection

from django.db.models import F, Q

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.meetings.models import AgendaItem, Meeting
from mulin.core.registry import Registry

MAX_MEETINGS = 20
_conditions: Registry[object, Callable[[Collection[str]], Q]] = Registry()


def register(condition: Callable[[Collection[str]], Q]) -> None:
    """Register a filter for meetings related to given register numbers."""
    _conditions.add(condition, condition)


def list_related_meetings(numbers: Collection[str], viewer: Viewer, *, also: Q | None = None) -> list[Meeting]:
    """List the meetings related to any of the register numbers, by date; `also` is a filter for further ones."""
    given_numbers = [number for number in numbers if number]
    is_related = Q(pk__in=AgendaItem.objects.filter(about__in=given_numbers).values("meeting"))
    for condition in _conditions.values():
        is_related |= condition(given_numbers)
    if also:
        is_related |= also

    meetings = gate.filter_visible(Meeting.objects.filter(is_related), viewer, "list")
    return list(meetings.select_related("thread").order_by(F("starts_at").asc(nulls_last=True), "pk")[:MAX_MEETINGS])
