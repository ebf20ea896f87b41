"""Staff tasks of lending stations, which name the station but never a reader or a book."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime, timedelta
from typing import Any
from uuid import UUID

from django.db.models import Min, Q, QuerySet
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.sharing.models import Box, Kind, Loan
from mulin.apps.sharing.queries.loans import late
from mulin.apps.sharing.queries.stations import VERB
from mulin.core.gate import Viewer
from mulin.core.records import owed
from mulin.core.records.days import to_local_date

ASKED = Q(state=Loan.State.ASKED) & ~Q(item__kind=Kind.BOOK)


def _by_station(viewer: Viewer, rows: Q) -> QuerySet[Any]:
    """Return one row for each station with matching loans; the task takes the earliest loan's day."""
    return (
        Loan.objects.filter(viewer.build_scope_filter(VERB, "station__place_path"), rows)
        .values("station")
        .annotate(Min("pk"))
    )


def _boxes(viewer: Viewer, _now: datetime) -> QuerySet[Box]:
    return Box.objects.filter(viewer.build_scope_filter(VERB, "target__place_path"), sent_at__isnull=False)


def _page(name: str, query: str = "") -> Callable[[str], str]:
    return lambda key: reverse(f"sharing:{name}", args=[UUID(key)]) + query


def register() -> None:
    station: dict[str, Any] = {
        "text": "station__facility__name",
        "key": "station__uuid",
        "place": "station__place_path",
    }
    owed.register(
        owed.TaskType(
            "sharing.asked",
            _("审核借用申请"),
            VERB,
            lambda viewer, _now: _by_station(viewer, ASKED),
            day=Min("asked_at"),
            due=lambda day: day + timedelta(days=1),
            url=_page("loans", "?pile=asked"),
            **station,
        ),
        owed.TaskType(
            "sharing.late",
            _("催还借用"),
            VERB,
            lambda viewer, now: _by_station(viewer, late(to_local_date(now))),
            day=Min("due_on"),
            due=lambda day: day + timedelta(days=14),
            url=_page("loans", "?pile=late"),
            covers=("sharing.Loan.due_on", "sharing.Loan.ends_at"),
            **station,
        ),
        owed.TaskType(
            "sharing.box",
            _("签收书箱"),
            VERB,
            _boxes,
            day="sent_at",
            due=lambda day: day + timedelta(days=7),
            text="target__facility__name",
            key="target__uuid",
            url=_page("boxes", "?view=coming"),
            place="target__place_path",
        ),
    )
