"""Which elections' names of voters, counting staff and box custodians have expired."""

from __future__ import annotations

from datetime import datetime

from django.db.models import Exists, OuterRef, QuerySet

from mulin.apps.election.models import Election, Seat, Voter
from mulin.apps.election.policies import ENDED_PHASES
from mulin.core.meetings.models import ERASED_NAME
from mulin.core.places.queries import build_village_filter
from mulin.core.records import retention


def list_expired_elections(now: datetime, days: int) -> QuerySet[Election]:
    voters = Voter.objects.filter(election=OuterRef("pk")).exclude(name=ERASED_NAME)
    seats = Seat.objects.filter(table__election=OuterRef("pk")).exclude(name=ERASED_NAME)
    old_elections = Election.objects.filter(
        phase__in=ENDED_PHASES, starts_at__lt=retention.compute_retention_cutoff(now, days)
    )
    return (
        old_elections.filter(Exists(voters) | Exists(seats))
        .exclude(build_village_filter("place__path"))
        .select_related("thread")
        .order_by("pk")
    )
