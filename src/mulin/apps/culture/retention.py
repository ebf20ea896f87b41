"""Which activities' sign-up and attendance lists have expired."""

from __future__ import annotations

from datetime import datetime

from django.db.models import Exists, OuterRef, QuerySet

from mulin.apps.culture.models import Activity, Occasion, Presence, SignUp
from mulin.core.records import retention


def list_expired_activities(now: datetime, days: int) -> QuerySet[Activity]:
    recent_occasions = Occasion.objects.filter(
        activity=OuterRef("pk"), ends_at__gte=retention.compute_retention_cutoff(now, days)
    )
    named_sign_ups = SignUp.objects.filter(activity=OuterRef("pk")).exclude(person=None, name="")
    named_presences = Presence.objects.filter(occasion__activity=OuterRef("pk")).exclude(person=None, name="")
    return (
        Activity.objects.filter(~Exists(recent_occasions))
        .filter(Exists(named_sign_ups) | Exists(named_presences))
        .order_by("pk")
    )
