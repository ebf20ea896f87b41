"""Which names in meeting records have expired: attendance, rolls and objections."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from django.db.models import Q

from mulin.core.meetings.models import ERASED_NAME, Attendance, Listed, Objection
from mulin.core.places.queries import build_village_filter
from mulin.core.records.retention import compute_retention_cutoff


def list_expired_meeting_names(now: datetime, days: int) -> Sequence[Any]:
    """List the expired attendance rows, roll lines and objections; office holders and villages' meetings are spared."""
    is_old = Q(meeting__starts_at__lt=compute_retention_cutoff(now, days))
    is_expired = is_old & ~build_village_filter("meeting__place_path")
    seats = Attendance.objects.filter(is_expired, office=None).exclude(name=ERASED_NAME)
    lines = Listed.objects.filter(is_expired).exclude(name=ERASED_NAME)
    objections = Objection.objects.filter(is_expired, text__shredded_at=None)
    return [
        *seats.select_related("meeting__thread").order_by("pk"),
        *lines.select_related("meeting__thread").order_by("pk"),
        *objections.select_related("meeting__thread", "text"),
    ]
