"""Which rounds have expired: each has a period of its own, and those of earlier versions keep the common one."""

from __future__ import annotations

from datetime import datetime

from django.db.models import QuerySet

from mulin.apps.rounds.models import Round
from mulin.core.dates import to_local_date
from mulin.core.records.retention import compute_retention_cutoff


def select_expired_rounds(now: datetime, days: int) -> QuerySet[Round]:
    cutoff = to_local_date(compute_retention_cutoff(now, days))
    return Round.objects.filter(keep_until__lte=cutoff).order_by("pk")


def select_expired_earlier_rounds(now: datetime, days: int) -> QuerySet[Round]:
    cutoff = to_local_date(compute_retention_cutoff(now, days))
    return Round.objects.filter(keep_until=None, due_on__lt=cutoff).order_by("pk")
