"""Figures on meetings and resolutions that texts can quote."""

from __future__ import annotations

from datetime import date

from django.db.models import QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.apps.deliberation.models import Resolution
from mulin.core.dates import end_of_day, start_of_day
from mulin.core.meetings.models import Meeting
from mulin.core.meetings.queries import HELD_STATES
from mulin.core.records import figures
from mulin.core.records.figures import QuotableFigure
from mulin.core.records.models import Thread


def _list_held_meeting_threads(place: str, since: date, until: date) -> QuerySet[Thread]:
    meetings = Meeting.objects.filter(
        starts_at__gte=start_of_day(since), starts_at__lt=end_of_day(until), state__in=HELD_STATES
    )
    return Thread.objects.filter(meeting__in=meetings.filter(place_path__below=place))


def _list_passed_resolution_threads(place: str, since: date, until: date) -> QuerySet[Thread]:
    resolutions = Resolution.objects.filter(passed_at__gte=start_of_day(since), passed_at__lt=end_of_day(until))
    resolutions = resolutions.exclude(state=Resolution.State.REVOKED).filter(place_path__below=place)
    return Thread.objects.filter(resolution__in=resolutions)


def register_figures() -> None:
    figures.register(
        QuotableFigure(
            key="meetings",
            title=_("召开的会议"),
            ask=lambda place, since, until: _list_held_meeting_threads(place, since, until).count(),
            rows=_list_held_meeting_threads,
        )
    )
    figures.register(
        QuotableFigure(
            key="resolutions",
            title=_("通过的决议"),
            ask=lambda place, since, until: _list_passed_resolution_threads(place, since, until).count(),
            rows=_list_passed_resolution_threads,
        )
    )
