"""Actions to open a group's books, record money other than rent, and set the local thresholds."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime

from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.collective.actions.transaction import BooksTransaction, books_transaction
from mulin.apps.collective.models import CONTRACT_AND_PAYOUT_KINDS, OPENING, Books, LocalRule
from mulin.apps.collective.policies import KEEPER_PERMISSION
from mulin.apps.collective.rules import rent
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.actions import create_group
from mulin.core.groups.models import Group, GroupKind
from mulin.core.places.models import Kind as PlaceKind
from mulin.core.places.models import Place
from mulin.core.places.normalization import build_name_key
from mulin.core.places.permission import require_permission_at
from mulin.core.records import idempotency, money
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import require

GROUPS = (GroupKind.COLLECTIVE, GroupKind.OWNERS)
PLACES = (PlaceKind.VILLAGE, PlaceKind.COMMUNITY, PlaceKind.HAMLET, PlaceKind.COMPOUND)


def open_account_books(*, place: Place, kind: str, name: str, by: Viewer, now: datetime, months: int = 3) -> Books:
    """Open the named group's account books, founding the group if needed; return existing books unchanged.

    Accounts are posted every `months` months; `Books.next_on` is the last day of the first period not yet posted.
    """
    require_permission_at(by, KEEPER_PERMISSION, place.path)
    require(kind in GROUPS and place.kind in PLACES, _("组织类别无效。"))
    with write_to_register(by=by, now=now) as writer:
        # There may be no group or books to lock yet, so concurrent openings queue on the place.
        Place.objects.select_for_update(no_key=True).get(pk=place.pk)
        group = Group.objects.filter(place=place, kind=kind, name_key=build_name_key(name), ended_on=None).first()
        if group is None:
            group_number = Group.objects.filter(place=place, kind=kind).count() + 1
            group_key = f"{place.path}{kind}{group_number}"[-60:]  # the end is what tells keys apart
            group = create_group(key=group_key, kind=kind, name=name, place=place, by=by, now=now)
        if existing_books := Books.objects.filter(group=group).first():
            return existing_books

        today = to_local_date(now)
        _period_start, period_end = rent.get_accounting_period(today, months)
        books = Books(group=group, place_path=place.path, months=months, opened_on=today, next_on=period_end)
        locked = BooksTransaction(writer, books)
        books.thread = locked.open_thread("books", group.name, "open")
        locked.save_with_entry(books, "books_opened")

    return books


def set_account_posting_interval(*, books: Books, months: int, by: Viewer, now: datetime, key: str = "") -> None:
    """Set whether accounts are posted monthly or quarterly.

    `books.next_on` is the last day of the first period not yet posted. If that day has passed, the period is still
    owed, so the new period is the one that contains that day; otherwise it is the one that contains today. For example,
    a change to monthly on 10 May keeps an unposted 31 March, but turns 30 June into 31 May.
    """
    with books_transaction(books, by=by, now=now, key=key) as locked:
        if not locked.is_replay and months != books.months:
            books.months = months
            day_in_unposted_period = min(books.next_on, locked.today)
            _period_start, period_end = rent.get_accounting_period(day_in_unposted_period, months)
            books.next_on = period_end
            locked.save_with_entry(books, "books_changed")


def record_income_and_spending(
    *, books: Books, sums: Sequence[money.MoneyLineInput], by: Viewer, now: datetime, key: str = ""
) -> None:
    """Record income and spending in the account books; refuse rent and payouts, which are recorded elsewhere."""
    with books_transaction(books, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        require(all(line.kind not in CONTRACT_AND_PAYOUT_KINDS for line in sums), _("租金请在对应的合同中登记。"))
        if any(line.kind == OPENING for line in sums):
            opening_lines = money.list_unreversed_money_lines(money.list_money_lines(books.thread).filter(kind=OPENING))
            require(not opening_lines, _("建账结余已登记。如有错误，请先冲销。"))
        money.record_money_lines(books.thread, sums, by=by, now=now)


def reverse_money_line(*, books: Books, line: str, why: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Reverse a mistaken line of income or spending with a counter-entry."""
    with books_transaction(books, by=by, now=now):
        money.reverse_money_line(books.thread, line, why=why, by=by, now=now, key=key)


def create_local_finance_thresholds(
    *, starts_on: date, source: str, by: Viewer, now: datetime, key: str = "", **figures: int
) -> None:
    """Store dated local finance thresholds with their legal source; being immutable, they need no log entry."""
    if by.ref != SYSTEM.ref and not by.can_somewhere("rules.set"):
        raise Http404
    require(starts_on >= to_local_date(now), _("新规定的生效日期不能早于今天。"))
    with write_to_register(by=by, now=now):
        is_first_submission = idempotency.claim_form_token(key, now=now) is None
        if is_first_submission:
            LocalRule.objects.create(starts_on=starts_on, source=source, set_by=by.ref, **figures)
