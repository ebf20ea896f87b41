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


def list_statement_corrections(statement: Statement) -> QuerySet[Money]:
    """Return the money lines recorded after a statement was frozen but dated in or before its period."""
    later_lines = list_money_lines(statement.books).filter(pk__gt=statement.upto)  # `upto` is its last line's key
    return later_lines.filter(day__lte=statement.last).select_related("receipt").order_by("pk")


def list_statement_lines(statement: Statement) -> QuerySet[Money]:
    """Return the money lines of a statement's period that existed when the statement was frozen."""
    lines = list_money_lines(statement.books).filter(
        pk__lte=statement.upto, day__range=(statement.first, statement.last)
    )
    return lines.select_related("receipt").order_by("day", "pk")


def get_arrears_due_date(contract: Contract) -> date:
    """Return the due date given to carried-over rent arrears: the day before rent tracking starts."""
    return (contract.counts_from or contract.starts_on) - rent.DAY


def list_contract_instalments(contract: Contract, since: date | None = None) -> Iterator[rent.Instalment]:
    """Return a contract's rent instalments whose periods begin on or after `since`, or all of them if it is None.

    Rent is tracked only from `contract.counts_from`. What the tenant still owed from before that day is
    `contract.arrears`, which becomes an extra first instalment. `terms.adjustments` are the changes of rent that
    amendments have made: each is either a new yearly rent or a waiver of an amount.
    """
    if not contract.earns_rent:
        return iter(())

    terms = contract.terms
    arrears_day = get_arrears_due_date(contract)
    if not (contract.arrears or terms.adjustments):
        return rent.list_instalments(terms, since or contract.counts_from)

    # What is left of a waiver carries over: waiving 1,500 of two instalments of 1,000 leaves 0 and 500. The waivers
    # are therefore applied from the first instalment on, and the instalments before `since` are skipped afterwards.
    arrears = [rent.Instalment(day=arrears_day, last_day=arrears_day, fen=contract.arrears)] if contract.arrears else []
    instalments = chain(arrears, rent.list_instalments(terms, contract.counts_from))
    first_day = since or date.min
    return dropwhile(lambda instalment: instalment.day < first_day, rent.apply_rent_waivers(instalments, terms))


def get_agreed_end_date(contract: Contract) -> date:
    """Return a contract's end date before any early termination.

    An early termination overwrites `ends_on`, and stores the original date in `agreed_until` and the reason in `why`.
    Older releases did not set `agreed_until`, so for their terminations the date is read from the log entry.
    """
    if contract.agreed_until:
        return contract.agreed_until

    was_voided_or_terminated = bool(contract.why)
    if not was_voided_or_terminated:
        return contract.ends_on

    ending_entry = contract.thread.entries.filter(verb="contract_ended").order_by("seq").first()
    if not ending_entry:  # it was voided, which leaves `ends_on` unchanged
        return contract.ends_on
    return date.fromisoformat(json.loads(ending_entry.payload)["was"])  # the end date before the termination


def find_pending_amendment(contract: Contract) -> Amendment | None:
    """Return the contract's amendment that awaits a meeting, or None."""
    return contract.amendments.filter(state=Amendment.State.DRAFT).first()


def get_rent_paid(contract: Contract) -> dict[date, int]:
    """Return the rent received for each due date of a contract, net of refunds."""
    # On a contract's thread, a money line's `about` is the due date that it pays.
    sums = Money.objects.filter(thread=contract.thread_id).values_list("about").annotate(net=NET_AMOUNT).order_by()
    return {date.fromisoformat(due_date): int(fen) for due_date, fen in sums}


def get_rent_paid_by_thread(books: Books) -> dict[int, dict[date, int]]:
    """Return the net rent received per due date for all of a group's contracts, keyed by thread id."""
    paid_by_thread: dict[int, dict[date, int]] = defaultdict(dict)
    rents = Money.objects.filter(thread__contract__books=books.pk)
    for thread_id, due_date, fen in rents.values_list("thread", "about").annotate(net=NET_AMOUNT).order_by():
        paid_by_thread[thread_id][date.fromisoformat(due_date)] = int(fen)
    return paid_by_thread


def find_next_due_date(contract: Contract, rent_paid: Mapping[date, int]) -> date | None:
    """Return a contract's first due date that is not paid in full, or None."""
    unpaid_instalments = rent.list_unpaid_instalments(list_contract_instalments(contract), rent_paid)
    return next((instalment.due_on for instalment in unpaid_instalments), None)


def compute_rent_owed(contract: Contract, rent_paid: Mapping[date, int], day: date) -> int:
    """Return the rent that was due by a day and is unpaid. Everything before `find_next_due_date` is paid."""
    if contract.next_due is None or contract.next_due > day:
        return 0

    # Unless the contract names a due day, `next_due` is also where the first unpaid period begins.
    since = None if contract.first_due_on else contract.next_due
    return rent.compute_rent_balance(list_contract_instalments(contract, since), rent_paid, day).owed


def filter_expiring_leases(contracts: QuerySet[Contract], today: date) -> QuerySet[Contract]:
    """Return the leases that end within ninety days and have no successor contract.

    Farmland contracted to member households (`Ground.HOUSEHOLDS`) is only listed for the record, with no rent and no
    resolution. It is not treated as a lease, so it is left out.
    """
    # A successor leases one of the same assets and ends later.
    later_contracts = Contract.objects.filter(assets__contracts=OuterRef("pk"), ends_on__gt=OuterRef("ends_on"))
    successors = later_contracts.exclude(state=Contract.State.DROPPED)

    last_day = today + timedelta(days=law.EXPIRY_WARNING_DAYS)
    ending_soon = contracts.filter(state=Contract.State.SIGNED, ends_on__range=(today, last_day))
    return ending_soon.exclude(ground=Contract.Ground.HOUSEHOLDS).exclude(Exists(successors))


def filter_stakes_held_on_day(stakes: QuerySet[Stake], day: date) -> QuerySet[Stake]:
    """Return the members' shareholdings (stakes) that are in force on a day."""
    return stakes.filter(Q(ends_on=None) | Q(ends_on__gte=day), starts_on__lte=day)
