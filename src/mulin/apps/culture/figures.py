"""Statistics on activities that articles and reports may quote."""

from __future__ import annotations

from datetime import date

from django.db.models import QuerySet, Sum
from django.utils.translation import gettext_lazy as _

from mulin.apps.culture.models import Occasion
from mulin.apps.culture.rules import kinds
from mulin.core.records import figures
from mulin.core.records.days import end_of_day, start_of_day
from mulin.core.records.figures import QuotableFigure
from mulin.core.records.models import Thread


def held(place: str, since: date, until: date) -> QuerySet[Occasion]:
    """Return the occasions at a place and in a period that had at least one attendee."""
    days = {"starts_at__gte": start_of_day(since), "starts_at__lt": end_of_day(until)}
    return Occasion.objects.filter(activity__place_path__startswith=place, came__gt=0, **days)


def _came(rows: QuerySet[Occasion]) -> int:
    return rows.aggregate(all=Sum("came"))["all"] or 0


def _classes(place: str, since: date, until: date) -> QuerySet[Occasion]:
    return held(place, since, until).filter(activity__kind__in=kinds.having("learning"))


def _threads(rows: QuerySet[Occasion]) -> QuerySet[Thread]:
    return Thread.objects.filter(pk__in=rows.values("activity__thread"))


def register() -> None:
    for figure in (
        QuotableFigure(
            "occasions", _("办了的活动场次"), lambda *of: held(*of).count(), lambda *of: _threads(held(*of))
        ),
        QuotableFigure("came", _("参加活动的人次"), lambda *of: _came(held(*of)), lambda *of: _threads(held(*of))),
        QuotableFigure(
            "learners", _("来上课、听讲座的人次"), lambda *of: _came(_classes(*of)), lambda *of: _threads(_classes(*of))
        ),
    ):
        figures.register(figure)
