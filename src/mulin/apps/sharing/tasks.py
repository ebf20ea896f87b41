"""Staff tasks of lending stations, which name the station but never a reader or a book."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime, timedelta
from typing import Any
from uuid import UUID

from django.db.models import Exists, Min, OuterRef, Q, QuerySet
from django.db.models.functions import Coalesce
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.sharing.models import HOLDING_STATES, Box, ItemKind, Loan
from mulin.apps.sharing.queries.loans import build_overdue_filter
from mulin.apps.sharing.queries.stations import LEND_PERMISSION, build_group_borrower_filter
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.records import tasks

ASKED = Q(state=Loan.State.ASKED) & ~Q(item__kind=ItemKind.BOOK)


def _group_loans_by_station(viewer: Viewer, condition: Q) -> QuerySet[Any]:
    """Return one row for each station with matching loans; the task takes the earliest loan's day."""
    return (
        Loan.objects.filter(viewer.build_scope_filter(LEND_PERMISSION, "station__place_path"), condition)
        .values("station")
        .annotate(Min("pk"))  # an aggregate makes the query group by station
    )


def _list_stations_with_overdue_loans(viewer: Viewer, now: datetime) -> QuerySet[Any]:
    """Return the stations with overdue loans, except those that are closed today and can take nothing back."""
    today = to_local_date(now)
    is_closed = Q(station__facility__closed_from__lte=today, station__facility__closed_to__gte=today)
    return _group_loans_by_station(viewer, build_overdue_filter(today) & ~is_closed)


def _list_requests_of_groups(viewer: Viewer, now: datetime) -> QuerySet[Any]:
    """Return a row for each request in a group's own name that was approved, is on loan, or has failed for now.

    No resident gets the messages about such a request, so the group's community follows it here.
    """
    later_requests = Loan.objects.filter(item=OuterRef("item"), group=OuterRef("group"), pk__gt=OuterRef("pk"))
    has_failed = Q(state=Loan.State.MISSED, ends_at__gt=now) & ~Exists(
        later_requests.exclude(series=OuterRef("series"))
    )
    loans = Loan.objects.filter(build_group_borrower_filter(viewer), Q(state__in=HOLDING_STATES) | has_failed)
    return loans.values("series").annotate(visit_on=Min(Coalesce("fetch_on", "due_on")))


def _list_incoming_boxes(viewer: Viewer, _now: datetime) -> QuerySet[Box]:
    return Box.objects.filter(viewer.build_scope_filter(LEND_PERMISSION, "target__place_path"), sent_at__isnull=False)


def _make_station_url_builder(name: str, query: str = "") -> Callable[[str], str]:
    return lambda key: reverse(f"sharing:{name}", args=[UUID(key)]) + query


def register_tasks() -> None:
    station_columns: dict[str, Any] = {
        "text": "station__facility__name",
        "key": "station__uuid",
        "place": "station__place_path",
    }
    tasks.register(
        tasks.TaskType(
            "sharing.asked",
            _("审核借用申请"),
            LEND_PERMISSION,
            lambda viewer, _now: _group_loans_by_station(viewer, ASKED),
            day=Min("asked_at"),
            due=lambda day: day + timedelta(days=1),
            url=_make_station_url_builder("loans", "?pile=asked"),
            **station_columns,
        ),
        tasks.TaskType(
            "sharing.late",
            _("催还"),
            LEND_PERMISSION,
            _list_stations_with_overdue_loans,
            day=Min("due_on"),
            due=lambda day: day + timedelta(days=14),
            url=_make_station_url_builder("loans", "?pile=late"),
            covers=("sharing.Loan.due_on", "sharing.Loan.ends_at"),
            **station_columns,
        ),
        tasks.TaskType(
            "sharing.borrowed",
            _("跟进以组织名义借用的物品"),
            LEND_PERMISSION,
            _list_requests_of_groups,
            day="visit_on",
            text="item__title",
            key="series",
            url=lambda _key: reverse("sharing:mine"),
            place="group__place_path",
        ),
        tasks.TaskType(
            "sharing.box",
            _("签收书箱"),
            LEND_PERMISSION,
            _list_incoming_boxes,
            day="sent_at",
            due=lambda day: day + timedelta(days=7),
            text="target__facility__name",
            key="target__uuid",
            url=_make_station_url_builder("boxes", "?view=coming"),
            place="target__place_path",
            suggestion=True,
        ),
    )
