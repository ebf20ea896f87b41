"""The content of a collective's public board as plain values, shown live or frozen into a statement."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from datetime import date
from typing import Any, NamedTuple

from django.db.models import Case, Exists, OuterRef, Q, Sum, Value, When

from mulin.apps.collective import queries
from mulin.apps.collective.asset_states import rewind_asset_states
from mulin.apps.collective.models import KINDS, OPENING, TERMS, Asset, Books, Contract, Payout, build_rent_terms
from mulin.apps.collective.rules import law, rent
from mulin.core.dates import to_local_date
from mulin.core.places.queries import get_community_path

BoardData = dict[str, Any]
MIN_COMPARABLE_LEASES = 2  # with fewer neighbours in its own community a lease is compared across the sub-district
SHOWN_FIELDS = (
    "what",
    "tenant",
    "insider",
    "state",
    "ground",
    "found",
    "resolution",
    "meeting",
    "revoked",
    "minutes",
    "area",
)
LOADED_FIELDS = (
    *SHOWN_FIELDS,
    *TERMS,
    *("kind", "place_path", "counts_from", "next_due", "why", "arrears", "called_off_on"),
    *("thread__number", "thread__opened_at", "thread__changed_at"),
)
ASSET_FIELDS = ("name", "kind", "area", "fen", "where", "state", "keeper", "note")
_PAYOUTS_SHOWN = 3


class Price(NamedTuple):
    """A running lease's price, in fen per square metre and year."""

    contract_id: int
    community: str
    fen: int


def compute_account_summary(books: Books, first: date, last: date) -> BoardData:
    """Return a period's opening balance, income and spending by kind, and closing balance."""
    # The balance with which the books began is not income, so it always counts towards the opening balance.
    is_opening_line = Case(When(Q(day__lt=first) | Q(kind=OPENING), then=Value(1)), default=Value(0))
    lines = queries.list_money_lines(books).filter(day__lte=last).annotate(early=is_opening_line)
    totals = lines.values_list("kind", "early").annotate(Sum("fen")).order_by()

    opening = 0
    fen_by_kind = Counter[str]()
    for kind, is_opening, fen in totals:
        if is_opening:
            opening += int(fen) if KINDS[kind].incoming else -int(fen)
        else:
            fen_by_kind[kind] += int(fen)

    used_kinds = [kind for kind in KINDS if fen_by_kind[kind]]
    income = [[kind, fen_by_kind[kind]] for kind in used_kinds if KINDS[kind].incoming]
    spending = [[kind, fen_by_kind[kind]] for kind in used_kinds if not KINDS[kind].incoming]
    closing = opening + sum(fen if KINDS[kind].incoming else -fen for kind, fen in fen_by_kind.items())
    return {"opening": opening, "came": income, "went": spending, "closing": closing}


def load_comparison_prices(contracts: Sequence[Contract], today: date) -> dict[str, list[Price]]:
    """Return, by asset kind, the prices of running leases to compare these contracts with, in one query.

    A lease is compared within its own community if that has `MIN_COMPARABLE_LEASES` other leases of its kind, and
    otherwise with those of every community. The `contracts` all belong to one collective, and so to one community.
    If they alone include enough running leases of a kind, no other community needs to be loaded for that kind.
    """
    sized_contracts = [contract for contract in contracts if contract.kind and contract.area]
    if not sized_contracts:
        return {}

    running_counts = Counter(
        contract.kind
        for contract in sized_contracts
        if contract.earns_rent and contract.starts_on <= today <= contract.ends_on
    )
    # A lease is not compared with itself, so it has one lease fewer to be compared with than were counted.
    rare_kinds = {
        contract.kind for contract in sized_contracts if running_counts[contract.kind] - 1 < MIN_COMPARABLE_LEASES
    }
    own_community = get_community_path(sized_contracts[0].place_path)
    is_comparable = Q(kind__in=rare_kinds) | Q(place_path__startswith=own_community)
    other_leases = Contract.objects.filter(
        is_comparable, state=Contract.State.SIGNED, starts_on__lte=today, ends_on__gte=today
    )
    other_leases = other_leases.exclude(ground=Contract.Ground.HOUSEHOLDS).filter(area__gt=0)

    prices_by_kind: dict[str, list[Price]] = defaultdict(list)
    for contract_id, kind, path, area, *terms in other_leases.values_list("pk", "kind", "place_path", "area", *TERMS):
        price = rent.compute_unit_price(build_rent_terms(*terms), area, today)
        prices_by_kind[kind].append(Price(contract_id, get_community_path(path), price))

    return prices_by_kind


def list_comparable_prices(contract: Contract, prices_by_kind: Mapping[str, list[Price]]) -> list[Price]:
    """Return the prices of other leases of the same kind, from the same community if it has enough."""
    if not (contract.kind and contract.area):
        return []

    other_prices = [price for price in prices_by_kind.get(contract.kind, ()) if price.contract_id != contract.pk]
    own_community = get_community_path(contract.place_path)
    nearby_prices = [price for price in other_prices if price.community == own_community]
    return nearby_prices if len(nearby_prices) >= MIN_COMPARABLE_LEASES else other_prices


def serialize_lease(
    contract: Contract, paid: Mapping[date, int], prices_by_kind: Mapping[str, list[Price]], today: date
) -> BoardData:
    """Return a contract as the public board shows it, given its payments and the comparison prices."""
    other_prices = [price.fen for price in list_comparable_prices(contract, prices_by_kind)]
    terms = contract.terms
    optional_values = {
        "rise_fen": contract.rise_fen,
        "arrears": contract.arrears,
        "remitted": sum(adjustment.fen for adjustment in terms.adjustments if adjustment.kind == rent.REMISSION),
        "first_due_on": str(contract.first_due_on or ""),
        "called_off_on": str(contract.called_off_on or ""),
    }
    return {
        **{name: value for name, value in optional_values.items() if value},
        **{name: getattr(contract, name) for name in (*SHOWN_FIELDS, "months", "rise", "rise_years", "why")},
        "number": contract.thread.number,
        "starts_on": contract.starts_on.isoformat(),
        "ends_on": contract.ends_on.isoformat(),
        "counts_from": contract.counts_from.isoformat() if contract.counts_from else "",
        "yearly": rent.compute_yearly_rent(terms, today),
        "price": rent.compute_unit_price(terms, contract.area, today) if contract.area else None,
        "usual": rent.compute_median_price(other_prices),
        "others": len(other_prices),
        "long": rent.is_long_lease(terms),
        "too_long": rent.exceeds_legal_term(terms),
        # Unpaid rent becomes public only a month after its due date.
        "owed": queries.compute_rent_owed(contract, paid, rent.get_public_arrears_cutoff(today)),
        "paid": sum(paid.values()),
        "day": today.isoformat(),
    }


def load_lease_summary(contract: Contract, today: date) -> BoardData:
    """Return one contract as the public board shows it, querying its payments and comparison prices."""
    return serialize_lease(contract, queries.get_rent_paid(contract), load_comparison_prices([contract], today), today)


def _is_contract_on_public_board(contract: Contract, today: date) -> bool:
    """Return whether a contract belongs on the public board.

    A dropped contract's rent is no longer owed, so dropping one could hide a debt. It therefore stays on the board
    for `DROPPED_DAYS` in two cases: it was signed and then called off before its start, or it was carried over from
    before these books and had been listed for more than `MISTAKE_DAYS`. The others leave the board at once: drafts
    and household land, on which no rent was owed, and carried-over entries that were promptly voided as mistakes.
    """
    if contract.state != Contract.State.DROPPED:
        return True

    entered_on = to_local_date(contract.thread.opened_at)
    dropped_on = to_local_date(contract.thread.changed_at)
    predates_books = contract.ground == Contract.Ground.BEFORE
    was_long_public = predates_books and (dropped_on - entered_on).days > law.MISTAKE_DAYS
    was_called_off = contract.called_off_on is not None
    is_recent = (today - dropped_on).days <= law.DROPPED_DAYS
    return is_recent and (was_long_public or was_called_off)


def list_public_board_leases(books: Books, today: date) -> list[BoardData]:
    """Return the publicly shown contracts: drafts, running, ended with rent owed, and recently voided."""
    has_unpaid_rent = Q(next_due__isnull=False)
    may_be_shown = Q(ends_on__gte=today) | has_unpaid_rent | Q(state=Contract.State.DROPPED)
    candidates = (
        Contract.objects.filter(may_be_shown, books=books.pk)
        .select_related("thread")
        .only(*LOADED_FIELDS)
        .order_by("pk")
    )
    contracts = [contract for contract in candidates if _is_contract_on_public_board(contract, today)]

    paid_by_thread = queries.get_rent_paid_by_thread(books)
    prices_by_kind = load_comparison_prices(contracts, today)
    return [
        serialize_lease(contract, paid_by_thread[contract.thread_id], prices_by_kind, today) for contract in contracts
    ]


def _serialize_asset(asset: Mapping[str, Any], day: date) -> BoardData:
    data = {name: asset[name] for name in (*ASSET_FIELDS, "let", "state_on") if name in asset}
    data["missing"] = asset["missing_on"] is not None and asset["missing_on"] <= day
    return data


def _list_assets(books: Books, day: date, today: date) -> list[BoardData]:
    """Return the assets with their use on a day, the disposed ones last."""
    running_leases = Contract.objects.filter(
        assets=OuterRef("pk"), state="signed", starts_on__lte=day, ends_on__gte=day
    )
    rows = books.assets.annotate(let=Exists(running_leases)).order_by("pk")
    assets: list[Any] = list(rows.values(*ASSET_FIELDS, "uuid", "let", "missing_on"))
    if day < today:
        assets = rewind_asset_states(books, assets, day)

    assets.sort(key=lambda asset: asset["state"] == Asset.State.GONE)
    return [_serialize_asset(asset, day) for asset in assets]


def _serialize_payout(payout: Payout) -> BoardData:
    data: BoardData = {
        "number": payout.thread.number,
        "title": payout.title,
        "state": payout.state,
        "fen": payout.payable,
    }
    if payout.unpaid:
        data["unpaid"] = payout.unpaid
    data["day"] = payout.pay_on.isoformat()
    return data


def build_public_accounts_content(
    books: Books, first: date, last: date, today: date, assets_on: date | None = None
) -> BoardData:
    """Return a period's accounts with today's contracts and latest payouts, and the assets' use today or on a day."""
    assets_on = assets_on or today
    payouts = books.payouts.exclude(state=Payout.State.DROPPED).select_related("thread").order_by("-pk")
    return {
        "day": today.isoformat(),
        "first": first.isoformat(),
        "last": last.isoformat(),
        **compute_account_summary(books, first, last),
        **({"assets_on": assets_on.isoformat()} if assets_on < today else {}),
        "assets": _list_assets(books, assets_on, today),
        "leases": list_public_board_leases(books, today),
        "payouts": [_serialize_payout(payout) for payout in payouts[:_PAYOUTS_SHOWN]],
    }
