"""Figures on meetings and resolutions that texts can quote."""

from __future__ import annotations

from datetime import date

from django.db.models import QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.apps.deliberation.models import Resolution
from mulin.core.meetings.models import Meeting
from mulin.core.meetings.queries import OVER
from mulin.core.records import figures
from mulin.core.records.days import end_of, midnight
from mulin.core.records.figures import Figure
from mulin.core.records.models import Thread


def _held(place: str, since: date, until: date) -> QuerySet[Thread]:
    rows = Meeting.objects.filter(starts_at__gte=midnight(since), starts_at__lt=end_of(until), state__in=OVER)
    return Thread.objects.filter(meeting__in=rows.filter(place_path__below=place))


def _passed(place: str, since: date, until: date) -> QuerySet[Thread]:
    rows = Resolution.objects.filter(passed_at__gte=midnight(since), passed_at__lt=end_of(until))
    rows = rows.exclude(state=Resolution.State.REVOKED).filter(place_path__below=place)
    return Thread.objects.filter(resolution__in=rows)


def register() -> None:
    figures.register(Figure("meetings", _("开过的会"), lambda *asked: _held(*asked).count(), _held))
    figures.register(Figure("resolutions", _("通过的决议"), lambda *asked: _passed(*asked).count(), _passed))
