"""Which verbatim texts of speeches, opinions and objections have expired."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from django.db.models import Q

from mulin.apps.deliberation.models import Opinion, ResolutionObjection, Speech
from mulin.core.places.queries import build_village_filter
from mulin.core.records.retention import compute_retention_cutoff


def list_expired_meeting_texts(now: datetime, days: int) -> Sequence[Any]:
    # A village's archives are kept whatever period is set.
    cutoff = compute_retention_cutoff(now, days)
    is_expired = Q(meeting__starts_at__lt=cutoff) & ~build_village_filter("meeting__place_path")
    speeches = Speech.objects.filter(is_expired, gist__isnull=False, gist__shredded_at=None)
    opinions = Opinion.objects.filter(is_expired, text__shredded_at=None)
    objections = ResolutionObjection.objects.filter(
        ~build_village_filter("resolution__place_path"),
        answered_at__lt=cutoff,
        text__shredded_at=None,
    )

    return [
        *objections.select_related("resolution__thread", "text").order_by("pk"),
        *speeches.select_related("meeting__thread", "gist").order_by("pk"),
        *opinions.select_related("meeting__thread", "text").order_by("pk"),
    ]
