"""Which mediation case files have expired."""

from __future__ import annotations

from datetime import datetime

from django.db.models import Q, QuerySet

from mulin.apps.mediation.models import Case
from mulin.core.places.queries import build_village_filter
from mulin.core.records import retention


def list_expired_cases(now: datetime, days: int) -> QuerySet[Case]:
    cutoff = retention.compute_retention_cutoff(now, days)
    closed_cases = Case.objects.filter(due_on=None, thread__changed_at__lt=cutoff)

    is_anonymised = Q(mediator="")
    is_in_village = build_village_filter("place__path")  # a village's archives are kept whatever period is set
    return closed_cases.exclude(is_anonymised | is_in_village).select_related("thread").order_by("pk")
