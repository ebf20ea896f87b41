"""The task to correct the roll of a coming meeting on which somebody has died or moved away."""

from __future__ import annotations

from datetime import datetime, timedelta

from django.db.models import OuterRef, Q, QuerySet, Subquery
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.core.gate import Viewer
from mulin.core.meetings.models import Capacity, Listed, Meeting
from mulin.core.people.models import Departure
from mulin.core.records import tasks

PERMISSION = "meeting.call"
UPCOMING_STATES = (Meeting.State.WANTED, Meeting.State.NOTICED, Meeting.State.INQUORATE)
CAPACITIES_KEPT_AFTER_MOVE = (Capacity.OWNER, Capacity.STAKEHOLDER, Capacity.PARTY)


def _list_meetings_with_departed_voters(viewer: Viewer, _now: datetime) -> QuerySet[Meeting]:
    # Two levels out: past the query of departures, to the meeting.
    roll = Listed.objects.filter(meeting=OuterRef(OuterRef("pk")))
    has_died = Q(died=True, person__in=roll.values("person"))
    # Owners, members of a collective and party members stay entitled after moving away.
    has_moved = Q(person__in=roll.exclude(capacity__in=CAPACITIES_KEPT_AFTER_MOVE).values("person"))
    first_departure = Departure.objects.filter(has_died | has_moved).order_by("noted_at").values("noted_at")[:1]

    meetings = Meeting.objects.filter(viewer.build_scope_filter(PERMISSION), state__in=UPCOMING_STATES)
    return meetings.annotate(gone_at=Subquery(first_departure)).filter(gone_at__isnull=False)


def register_tasks() -> None:
    tasks.register(
        tasks.TaskType(
            name="meetings.gone",
            title=_("核对应到名单（有人迁出或去世）"),
            verb=PERMISSION,
            rows=_list_meetings_with_departed_voters,
            day="gone_at",
            due=lambda day: day + timedelta(days=1),
            text="title",
            key="thread__number",
            url=lambda number: reverse("meetings:roll", args=[number]),
            suggestion=True,
        )
    )
