"""Queries on a collective's rent, stakes and money lines."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Iterator, Mapping
from datetime import date, timedelta
from itertools import chain, dropwhile

from django.db.models import Case, Exists, F, OuterRef, Q, QuerySet, Sum, When

from mulin.apps.collective.models import Amendment, Books, Contract, Stake, Statement
from mulin.apps.collective.rules import law, rent
from mulin.core.records.models import Money

THREADS = ("books", "contract", "payout")
NET_AMOUNT = Sum(Case(When(incoming=True, then=F("fen")), default=-F("fen")))  # rent less refunds


def list_money_lines(books: Books) -> QuerySet[Money]:
    """Return every money line of a group, across its books, contract and payout threads."""
    return Money.objects.filter(thread__holder_ref=str(books.group.uuid), thread__kind__in=THREADS)


def list_statement_corrections(row: Statement) -> QuerySet[Money]:
    """Return the money lines recorded after a statement was frozen but dated in or before its period."""
    return (
        list_money_lines(row.books).filter(pk__gt=row.upto, day__lte=row.last).select_related("receipt").order_by("pk")
    )


def list_statement_lines(row: Statement) -> QuerySet[Money]:
    """Return the money lines of a statement's period that existed when the statement was frozen."""
    lines = list_money_lines(row.books).filter(pk__lte=row.upto, day__range=(row.first, row.last))
    return lines.select_related("receipt").order_by("day", "pk")


def get_arrears_due_date(row: Contract) -> date:
    """Return the due date given to carried-over rent arrears: the day before rent tracking starts."""
    return (row.counts_from or row.starts_on) - rent.DAY


def list_contract_instalments(row: Contract, since: date | None = None) -> Iterator[rent.Instalment]:
    """Return a contract's tracked rent instalments from a day on, with old arrears and less remissions."""
    if not row.earns:
        return iter(())

    terms = row.terms
    arrears_day = get_arrears_due_date(row)
    if not (row.arrears or terms.adjustments):
        return rent.list_instalments(terms, since or row.counts_from)

    # A remission carries over into later instalments, so start from the beginning and skip ahead afterwards.
    listed = chain(
        [rent.Instalment(arrears_day, arrears_day, row.arrears)] if row.arrears else [],
        rent.list_instalments(terms, row.counts_from),
    )
    return dropwhile(lambda one: one.day < (since or date.min), rent.apply_rent_waivers(listed, terms))


def get_agreed_end_date(row: Contract) -> date:
    """Return a contract's end date before any early termination; older releases kept it only in the entry."""
    if row.agreed_until or not row.why:
        return row.agreed_until or row.ends_on
    first = row.thread.entries.filter(verb="contract_ended").order_by("seq").first()
    return date.fromisoformat(json.loads(first.payload)["was"]) if first else row.ends_on


def find_pending_amendment(row: Contract) -> Amendment | None:
    """Return the contract's amendment that awaits a meeting, or None."""
    return row.amendments.filter(state=Amendment.State.DRAFT).first()


def get_rent_paid(row: Contract) -> dict[date, int]:
    """Return the rent received for each due date of a contract, net of refunds."""
    sums = Money.objects.filter(thread=row.thread_id).values_list("about").annotate(net=NET_AMOUNT).order_by()
    return {date.fromisoformat(due_date): int(fen) for due_date, fen in sums}


def get_rent_paid_by_thread(books: Books) -> dict[int, dict[date, int]]:
    """Return the net rent received per due date for all of a group's contracts, keyed by thread id."""
    paid_by_thread: dict[int, dict[date, int]] = defaultdict(dict)
    rents = Money.objects.filter(thread__contract__books=books.pk)
    for thread_id, due_date, fen in rents.values_list("thread", "about").annotate(net=NET_AMOUNT).order_by():
        paid_by_thread[thread_id][date.fromisoformat(due_date)] = int(fen)
    return paid_by_thread


def find_next_due_date(row: Contract, came: Mapping[date, int]) -> date | None:
    """Return a contract's first due date that is not paid in full, or None."""
    return next((one.day for one in rent.list_unpaid_instalments(list_contract_instalments(row), came)), None)


def compute_rent_owed(row: Contract, came: Mapping[date, int], day: date) -> int:
    """Return the rent that was due by a day and is unpaid. Everything before `find_next_due_date` is paid."""
    if row.next_due is None or row.next_due > day:
        return 0
    return rent.compute_rent_balance(list_contract_instalments(row, row.next_due), came, day).owed


def filter_expiring_leases(rows: QuerySet[Contract], today: date) -> QuerySet[Contract]:
    """Return the leases that end within ninety days and have no successor contract."""
    following = Contract.objects.filter(assets__contracts=OuterRef("pk"), ends_on__gt=OuterRef("ends_on"))
    soon = rows.filter(
        state=Contract.State.SIGNED, ends_on__range=(today, today + timedelta(days=law.EXPIRY_WARNING_DAYS))
    )
    return soon.exclude(ground=Contract.Ground.HOUSEHOLDS).exclude(
        Exists(following.exclude(state=Contract.State.DROPPED))
    )


def filter_stakes_held_on_day(rows: QuerySet[Stake], day: date) -> QuerySet[Stake]:
    """Return the members' shareholdings (stakes) that are in force on a day."""
    return rows.filter(Q(ends_on=None) | Q(ends_on__gte=day), starts_on__lte=day)
