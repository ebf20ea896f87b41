"""What waits for a worker today, for the page her day begins with."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

from django.db.models import Count, Q, Window

from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.queries import voices
from mulin.apps.voice.queries.counted import once
from mulin.apps.voice.queries.matters import SHOWN, Row, counts, told
from mulin.apps.voice.queries.paging import part
from mulin.apps.voice.queries.voices import OpenStack
from mulin.apps.voice.rules.matter import LIVE
from mulin.core.gate import Viewer

FEW = 8
STATES = ("running", "late", "proposals")


@dataclass(frozen=True)
class Today:
    """What the page shows."""

    waiting: list[Voice]
    waiting_count: int
    waiting_late: int
    counts: dict[str, int]
    soon: list[Row]
    stacks: list[OpenStack]
    to_ask: int


def today(viewer: Viewer, *, now: datetime) -> Today:
    """At most six queries, however much there is."""
    here = viewer.scope("voice.read", lookup="below")
    sums = {"of_all": Window(Count("pk")), "late": Window(Count("pk", filter=Q(due_at__lte=now)))}
    waiting = list(voices.waiting(viewer).annotate(**sums)[:FEW])
    counted = vars(waiting[0]) if waiting else dict.fromkeys(sums, 0)
    soon = Matter.objects.filter(here, phase__in=[*LIVE], due_at__isnull=False).order_by("due_at")
    return Today(
        waiting=waiting,
        waiting_count=counted["of_all"],
        waiting_late=counted["late"],
        counts=once(lambda: counts(here, *STATES, now=now), STATES, here, now=now),
        soon=told(part(soon, 0, FEW).values_list(*SHOWN), now=now),
        stacks=voices.open_stacks(viewer),
        to_ask=voices.to_ask(viewer).count(),
    )
