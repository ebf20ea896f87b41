"""Statistics on activities that articles and reports may quote."""

from __future__ import annotations

from datetime import date

from django.db.models import QuerySet, Sum
from django.utils.translation import gettext_lazy as _

from mulin.apps.culture.models import Occasion
from mulin.apps.culture.rules import kinds
from mulin.core.dates import end_of_day, start_of_day
from mulin.core.records import figures
from mulin.core.records.figures import QuotableFigure
from mulin.core.records.models import Thread


def list_held_occasions(place: str, since: date, until: date) -> QuerySet[Occasion]:
    """Return the activity dates (occasions) at a place and in a period that had at least one attendee."""
    days = {"starts_at__gte": start_of_day(since), "starts_at__lt": end_of_day(until)}
    return Occasion.objects.filter(activity__place_path__startswith=place, came__gt=0, **days)


def _sum_attendance(occasions: QuerySet[Occasion]) -> int:
    return occasions.aggregate(all=Sum("came"))["all"] or 0


def _list_held_classes(place: str, since: date, until: date) -> QuerySet[Occasion]:
    return list_held_occasions(place, since, until).filter(activity__kind__in=kinds.list_kinds_with_trait("learning"))


def _list_activity_threads(occasions: QuerySet[Occasion]) -> QuerySet[Thread]:
    return Thread.objects.filter(pk__in=occasions.values("activity__thread"))


def register_figures() -> None:
    # `ask` returns the figure and `rows` the threads behind it; the scope is a place, a first day and a last day.
    for figure in (
        QuotableFigure(
            key="occasions",
            title=_("举办活动场次"),
            ask=lambda *scope: list_held_occasions(*scope).count(),
            rows=lambda *scope: _list_activity_threads(list_held_occasions(*scope)),
        ),
        QuotableFigure(
            key="came",
            title=_("活动参加人次"),
            ask=lambda *scope: _sum_attendance(list_held_occasions(*scope)),
            rows=lambda *scope: _list_activity_threads(list_held_occasions(*scope)),
        ),
        QuotableFigure(
            key="learners",
            title=_("课程和讲座参加人次"),
            ask=lambda *scope: _sum_attendance(_list_held_classes(*scope)),
            rows=lambda *scope: _list_activity_threads(_list_held_classes(*scope)),
        ),
    ):
        figures.register(figure)
