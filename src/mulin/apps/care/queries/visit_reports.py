"""Queries for what helpers send about their visits."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import date, datetime, timedelta

from django.db.models import Q, QuerySet

from mulin.apps.care.models import URGENT, FollowUp, Pair, Visit, VisitReport
from mulin.core import gate
from mulin.core.dates import end_of_day, start_of_day, to_local_date
from mulin.core.gate import Viewer

RECENT_PERIOD = timedelta(days=7)


def select_reports(viewer: Viewer) -> QuerySet[VisitReport]:
    """Return the reports that the viewer may read, oldest first, without loading their recordings."""
    reports = VisitReport.objects.select_related("visit").defer("sound").order_by("pk")
    return gate.filter_visible(reports, viewer, "read")


def list_recent_reports(pair: Pair, viewer: Viewer, now: datetime) -> list[VisitReport]:
    """Return what a pair's helper has sent in the last week and not taken back, latest first."""
    reports = select_reports(viewer).filter(visit__pair=pair, sent_at__gt=now - RECENT_PERIOD, withdrawn_at=None)
    return list(reports.order_by("-pk"))


def group_reports_by_visit(visits: Iterable[Visit], viewer: Viewer) -> dict[int, list[VisitReport]]:
    """Return the reports on some visits by the visit's primary key, those that were taken back too."""
    reports_by_visit: dict[int, list[VisitReport]] = {visit.pk: [] for visit in visits}
    for report in select_reports(viewer).filter(visit__in=list(reports_by_visit)):
        reports_by_visit[report.visit_id].append(report)
    return reports_by_visit


def list_follow_up_reports(follow_up: FollowUp, viewer: Viewer) -> list[VisitReport]:
    """Return the reports that raised a follow-up, and all that its helper sent while it was open."""
    if follow_up.visit is None:
        return []

    was_sent_meanwhile = Q(sent_at__gte=follow_up.raised_at)
    if follow_up.done_at:
        was_sent_meanwhile &= Q(sent_at__lte=follow_up.done_at)
    is_relevant = Q(visit=follow_up.visit) | was_sent_meanwhile
    return list(select_reports(viewer).filter(is_relevant, visit__pair=follow_up.pair_id))


def find_check_in(pair: Pair, day: date, now: datetime) -> Visit | None:
    """Return the visit at which a pair's helper checked in, and which her report about a day would end."""
    began_that_day = Q(began_at__gte=start_of_day(day), began_at__lt=end_of_day(day))
    is_meant = began_that_day
    if day == to_local_date(now):
        is_meant |= Q(state=Visit.State.BEGUN)  # it may have begun before midnight
    return pair.visits.filter(is_meant, began_at__isnull=False, ended_at=None).order_by("began_at").last()


def has_open_alarm(pair: Pair) -> bool:
    """Return whether an urgent follow-up on a pair waits for a worker."""
    return pair.follow_ups.filter(kind__in=URGENT, done_at=None).exists()
