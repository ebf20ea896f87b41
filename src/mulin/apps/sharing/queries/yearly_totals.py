"""Yearly totals of lending between communities.

A total below ten is given as None, because it might identify somebody.
"""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass
from datetime import date

from django.db.models import Count, Q, QuerySet

from mulin.apps.sharing.models import LENT_STATES, ItemKind, Loan
from mulin.core.dates import end_of_day, start_of_day
from mulin.core.places.models import Kind as PlaceKind
from mulin.core.places.queries import list_communities

MIN_PUBLISHED_COUNT = 10
TotalsTable = list[tuple[str, list[int | None]]]


@dataclass(frozen=True)
class AnnualLendingTotals:
    """The lending totals of one year, by community and by kind of item.

    `by_community` gives for each community what its own people borrowed there, what it lent to others, what it
    borrowed from others, and what its people requested in vain. `by_kind` gives for each kind what went from
    city to village and back.
    """

    by_community: TotalsTable
    by_kind: TotalsTable
    lost_count: int | None


def suppress_small_count(count: int) -> int | None:
    """Return a count if it is large enough to publish, else None."""
    return count if count >= MIN_PUBLISHED_COUNT else None


def list_loans_in_period(first: date, last: date) -> QuerySet[Loan]:
    """Return the loans that went out between two days, inclusive."""
    return Loan.objects.filter(state__in=LENT_STATES, out_at__gte=start_of_day(first), out_at__lt=end_of_day(last))


def compute_annual_lending_totals(year: int) -> AnnualLendingTotals:
    """Compute a year's lending totals, with communities in the order of their codes, not ranked."""
    places = list(list_communities(ended=True).order_by("path"))
    villages = {place.path for place in places if place.kind == PlaceKind.VILLAGE}
    loans = Loan.objects.filter(
        Q(state__in=LENT_STATES, out_at__year=year) | Q(state=Loan.State.MISSED, closed_at__year=year)
    )
    counts = loans.values_list("from_path", "to_path", "item__kind", "state").annotate(Count("pk"))

    community_sums = Counter[tuple[str, str]]()  # by path and column
    kind_sums = Counter[tuple[str, str]]()  # by kind of item and direction
    lost_count = 0
    for lender_path, borrower_path, kind, state, count in counts:
        if state == Loan.State.MISSED:
            community_sums[borrower_path, "missed"] += count
            continue

        if state == Loan.State.LOST:
            lost_count += count

        if lender_path == borrower_path:
            community_sums[lender_path, "own"] += count
        else:
            community_sums[lender_path, "lent"] += count
            community_sums[borrower_path, "borrowed"] += count

        if lender_path in villages and borrower_path not in villages:
            kind_sums[kind, "to city"] += count
        elif borrower_path in villages and lender_path not in villages:
            kind_sums[kind, "to village"] += count

    columns = ("own", "lent", "borrowed", "missed")
    by_community = []
    for place in places:
        totals = [suppress_small_count(community_sums[place.path, column]) for column in columns]
        by_community.append((place.title, totals))

    directions = ("to village", "to city")
    by_kind = []
    for item_kind in ItemKind:
        totals = [suppress_small_count(kind_sums[item_kind.value, direction]) for direction in directions]
        by_kind.append((str(item_kind.label), totals))

    return AnnualLendingTotals(by_community=by_community, by_kind=by_kind, lost_count=suppress_small_count(lost_count))
