"""Anchoring the ledger's head in the printed daily check code, so that its history cannot be rewritten."""

from __future__ import annotations

from mulin.apps.timebank.checks import CHAIN
from mulin.apps.timebank.models import Head
from mulin.core.records.models import Chain


def anchor_latest_ledger_hash() -> None:
    """Add the time-bank ledger's latest hash to the hashes that the next daily check code covers."""
    head = Head.objects.exclude(number=0).values_list("number", "hash").first()  # an empty ledger has number 0
    if not head:
        return

    number, head_hash = head
    if not Chain.objects.filter(name=CHAIN, seq=number).exists():
        Chain.objects.update_or_create(name=CHAIN, defaults={"seq": number, "head": head_hash})
