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
    wanted = [number for number in numbers if number]
    here = Q(pk__in=AgendaItem.objects.filter(about__in=wanted).values("meeting"))
    for condition in _conditions.values():
        here |= condition(wanted)
    rows = gate.filter_visible(Meeting.objects.filter(here | also if also else here), viewer, "list")
    return list(rows.select_related("thread").order_by(F("starts_at").asc(nulls_last=True), "pk")[:MAX_MEETINGS])
