"""The rent that was in arrears on a day, whatever was paid or remitted afterwards."""

from __future__ import annotations

import json
from collections import defaultdict
from datetime import date
from typing import NamedTuple

from django.db.models import Q

from mulin.apps.collective import queries
from mulin.apps.collective.models import Amendment, Contract
from mulin.apps.collective.rules import rent
from mulin.core.records.models import Money


class RentArrears(NamedTuple):
    """What a tenant owed on a day; `since` is the oldest due date that was not paid in full."""

    contract: Contract
    fen: int
    since: date


def _map_rent_paid_by(path: str, day: date) -> dict[int, dict[date, int]]:
    """Return the rent received by a day for each period, by thread id. A reversed line was never a payment."""
    lines = Money.objects.filter(
        thread__contract__place_path__startswith=path, day__lte=day, counters=None, countered_by=None
    )
    paid_by_thread: dict[int, dict[date, int]] = defaultdict(dict)
    for thread_id, period, fen in lines.values_list("thread", "about").annotate(net=queries.NET_AMOUNT).order_by():
        paid_by_thread[thread_id][date.fromisoformat(period)] = int(fen)
    return paid_by_thread


def _map_adjustments_in_force(path: str, day: date) -> dict[int, list[tuple[str, str, int]]]:
    """Return the changes of rent that had taken effect by a day, by contract id."""
    amendments = Amendment.objects.filter(
        contract__place_path__startswith=path, state=Amendment.State.APPLIED, first__isnull=False
    )
    adjustments = defaultdict(list)
    for amendment in amendments.exclude(in_force_on__gt=day).order_by("order"):
        adjustments[amendment.contract_id].append((amendment.kind, str(amendment.first), amendment.fen))
    return adjustments


def list_rent_arrears(path: str, day: date, *, public: bool = False) -> list[RentArrears]:
    """Return the leases within a place whose rent was overdue at the end of a day, in the order of their entry.

    With `public`, only rent that was a month overdue counts, as on the public board.
    """
    due_by = rent.get_public_arrears_cutoff(day) if public else day
    was_signed = Q(state=Contract.State.SIGNED) & (Q(signed_on=None) | Q(signed_on__lte=day))
    contracts = Contract.objects.filter(was_signed, place_path__startswith=path).select_related("thread")
    paid_by_thread = _map_rent_paid_by(path, day)
    adjustments = _map_adjustments_in_force(path, day)

    arrears = []
    for contract in contracts.order_by("pk"):
        contract.adjustments = json.dumps(adjustments[contract.pk])  # as on that day; the row is not saved
        instalments = queries.list_contract_instalments(contract)
        unpaid = rent.list_unpaid_instalments(instalments, paid_by_thread[contract.thread_id])
        overdue = [instalment for instalment in unpaid if instalment.due_on <= due_by]
        if overdue:
            fen = sum(instalment.fen for instalment in overdue)
            arrears.append(RentArrears(contract, fen, since=min(instalment.due_on for instalment in overdue)))
    return arrears
