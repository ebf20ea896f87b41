"""Settling the dispatches that the demo's units have not answered, as the workers of a well-run community would."""

from __future__ import annotations

from datetime import datetime, timedelta

from mulin.apps.voice.actions.consequences import dispatch_transaction
from mulin.apps.voice.actions.dispatch_proofs import record_delivery, record_dispatch_opened
from mulin.apps.voice.models import Dispatch
from mulin.apps.voice.queries.dispatches import list_dispatches_awaiting_proof, load_unit_reaches, match_urgent_matters
from mulin.core.dates import start_of_day, to_local_date

TIME_TO_TELL = timedelta(minutes=10)


def settle_unanswered_dispatches(now: datetime) -> None:
    """Let each unit open its matter, or be rung if it has no login; only today's newest still waits for its call."""
    undelivered = list_dispatches_awaiting_proof().select_related("unit").order_by("created_at", "pk")
    recent = undelivered.filter(news_since=None, created_at__gte=start_of_day(to_local_date(now))).exclude(
        match_urgent_matters("matter__")
    )
    still_to_ring = recent.last()

    dispatches = [dispatch for dispatch in undelivered if dispatch != still_to_ring]
    reaches = load_unit_reaches(dispatch.unit for dispatch in dispatches)
    for dispatch in dispatches:
        told_at = min((dispatch.news_since or dispatch.created_at) + TIME_TO_TELL, now)
        if reaches[dispatch.unit_id].has_login:
            record_dispatch_opened(dispatch, told_at)
        else:
            with dispatch_transaction(dispatch, now=told_at):
                record_delivery(Dispatch.objects.filter(pk=dispatch.pk), Dispatch.Proof.TOLD, told_at)
