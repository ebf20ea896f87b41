"""Recording that a unit has a matter and its latest news, and that it has taken note of them."""

from __future__ import annotations

from datetime import datetime

from django.db import transaction
from django.db.models import F, Q, QuerySet
from django.db.models.functions import Coalesce

from mulin.apps.voice.actions.consequences import dispatch_transaction
from mulin.apps.voice.models import Dispatch, Matter
from mulin.core.records.locking import lock_row


def record_delivery(dispatches: QuerySet[Dispatch], proof: Dispatch.Proof, now: datetime) -> int:
    """Note the proof on the dispatches that have none, or only a worker's word for it; return how many.

    It covers the latest news too, except a relayed answer: the worker who took that may not have passed the news on.
    """
    if proof == Dispatch.Proof.RELAYED:
        dispatches.update(told_facts=Coalesce("told_facts", "facts"))
    else:
        dispatches.update(told_facts=F("facts"), news_since=None, unproved_news="", news_told_at=None)

    is_unproven = Q(delivered_at=None)
    if proof not in Dispatch.WORKERS_WORD:
        is_unproven |= Q(proof__in=Dispatch.WORKERS_WORD)
    return dispatches.filter(is_unproven).update(proof=proof, delivered_at=now)


def forget_delivery(dispatch: Dispatch) -> None:
    """Drop a dispatch's proof; a unit that was sent nothing either has then heard nothing."""
    dispatch.proof = ""
    dispatch.delivered_at = None
    if dispatch.sent_at is None:
        dispatch.told_facts = None
    dispatch.save(update_fields=["proof", "delivered_at", "told_facts"])


def record_dispatch_opened(dispatch: Dispatch, now: datetime) -> None:
    """Note that the unit has opened the matter, which proves delivery and is no acceptance (签收)."""
    if dispatch.opened_at is not None and dispatch.news_since is None:
        return

    with dispatch_transaction(dispatch, now=now):
        this_dispatch = Dispatch.objects.filter(pk=dispatch.pk)
        record_delivery(this_dispatch, Dispatch.Proof.OPENED, now)
        this_dispatch.filter(opened_at=None).update(opened_at=now)
    dispatch.refresh_from_db(fields=["facts", "seen_facts", "changed_at", "news_since", "delivered_at", "opened_at"])


def record_news_seen(dispatch: Dispatch, version: str) -> None:
    """Note that the unit has pressed a key below its news, unless more has come since it opened that page."""
    if not dispatch.unseen_news or version != dispatch.news_version:
        return

    with transaction.atomic():
        lock_row(Matter, pk=dispatch.matter_id)  # before the dispatch, as every action does
        Dispatch.objects.filter(pk=dispatch.pk).update(seen_facts=dispatch.facts)
