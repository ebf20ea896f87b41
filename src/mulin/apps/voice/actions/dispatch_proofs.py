"""Recording that a unit has a matter."""

from __future__ import annotations

from datetime import datetime

from django.db.models import Q, QuerySet

from mulin.apps.voice.actions.consequences import dispatch_transaction
from mulin.apps.voice.models import Dispatch


def record_delivery(dispatches: QuerySet[Dispatch], proof: Dispatch.Proof, now: datetime) -> int:
    """Note the proof on the dispatches that have none, or only a worker's word for it; return how many."""
    is_unproven = Q(delivered_at=None)
    if proof not in Dispatch.WORKERS_WORD:
        is_unproven |= Q(proof__in=Dispatch.WORKERS_WORD)
    return dispatches.filter(is_unproven).update(proof=proof, delivered_at=now)


def record_dispatch_opened(dispatch: Dispatch, now: datetime) -> None:
    """Note that the unit has opened the matter, which proves delivery and is no acceptance (签收)."""
    if dispatch.opened_at is not None:
        return

    unopened = Dispatch.objects.filter(pk=dispatch.pk, opened_at=None)
    with dispatch_transaction(dispatch, now=now):
        record_delivery(unopened, Dispatch.Proof.OPENED, now)
        unopened.update(opened_at=now)
