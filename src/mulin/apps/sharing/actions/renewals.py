"""Renewing a loan, and what speaks against that."""

from __future__ import annotations

from datetime import date, datetime
from typing import NamedTuple

from django.db import transaction
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.sharing.actions import reminders
from mulin.apps.sharing.actions.waiting_list import lock_loan, recheck_item_reservations
from mulin.apps.sharing.models import WAITING_STATES, ItemKind, Loan
from mulin.apps.sharing.queries import loans
from mulin.apps.sharing.queries.due_dates import compute_due_date, fit_due_date_around_reservations
from mulin.apps.sharing.queries.stations import get_lending_terms, map_lending_terms
from mulin.apps.sharing.rules.lending_terms import LendingTerms
from mulin.core.dates import end_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.rules.presence import describe_departure
from mulin.core.places.open_days import OpenDays
from mulin.core.records.act_days import compute_act_moment
from mulin.core.records.day_corrections import record_date_correction
from mulin.core.refusals import require

State = Loan.State


class _Renewal(NamedTuple):
    """How long a renewed loan would run, and the objections to that."""

    last_day: date  # the last day of the lending period
    due_on: date  # the day of return, which also allows for the station's opening days
    objections: list[str]


def _is_awaited_by_other_readers(loan: Loan, other_loans: list[Loan]) -> bool:
    """Return whether somebody queues for a lent book at the loan's station or at the copy's home station."""
    stations_with_queue = {other.station_id for other in other_loans if other.state == State.ASKED}
    if not stations_with_queue:
        return False

    home_station_id = loan.copy.home_id if loan.copy else None
    return loan.station_id in stations_with_queue or home_station_id in stations_with_queue


def _plan_renewal(
    loan: Loan, terms: LendingTerms, other_loans: list[Loan], renewed_at: datetime, open_days: OpenDays
) -> _Renewal | None:
    """Return what a renewal would come to; None for a room, a loan made that day, or one that would gain no day."""
    item = loan.item
    day = to_local_date(renewed_at)
    last_day = terms.compute_last_day(day)
    due_on = compute_due_date(loan.station, last_day, renewed_at, open_days)

    was_lent_that_day = loan.out_at and to_local_date(loan.out_at) == day
    if due_on <= loan.due_on or item.kind == ItemKind.ROOM or was_lent_that_day:
        return None

    objections = []
    if loan.person and loan.person.left_on:
        objections.append(describe_departure(loan.person))

    if loan.renewals >= terms.renewals:
        objections.append(_("最多续借 %(most)s 次（%(why)s）。") % {"most": terms.renewals, "why": terms.source_label})

    if item.is_book and _is_awaited_by_other_readers(loan, other_loans):
        objections.append(_("已有其他读者预约此书。"))

    if not item.is_book:
        fitted_dates = fit_due_date_around_reservations(item, loan.station, other_loans, last_day, renewed_at)
        fitted_due_on, fitted_last_day = fitted_dates or (loan.due_on, last_day)
        if fitted_due_on > loan.due_on:
            return _Renewal(fitted_last_day, fitted_due_on, objections)
        objections.append(_("后续时段已被他人预约。"))

    return _Renewal(last_day, due_on, objections)


def map_renewal_objections(current_loans: list[Loan], now: datetime) -> dict[int, list[str]]:
    """Return, by loan id, what `renew_loan` would object to now."""
    terms_by_loan = map_lending_terms(current_loans, to_local_date(now))
    open_loans = loans.list_open_loans(*(loan.item for loan in current_loans))
    open_days = OpenDays()

    objections = {}
    for loan in current_loans:
        other_loans = [other for other in open_loans if other.item_id == loan.item_id and other != loan]
        renewal = _plan_renewal(loan, terms_by_loan[loan.pk], other_loans, now, open_days)
        objections[loan.pk] = renewal.objections if renewal else []
    return objections


def try_loan_renewal(loan: Loan, by: Viewer, now: datetime, on: date | None, *, override: bool) -> list[str]:
    """Restart a locked loan's period from today or an earlier day, or return the objections to that.

    An empty list means only that nothing objects: a loan that would gain nothing stays as it is.
    """
    item = loan.item
    renewed_at = compute_act_moment(on, since=loan.out_at or now, now=now)
    day = to_local_date(renewed_at)
    other_loans = [other for other in loans.list_open_loans(item) if other != loan]

    renewal = _plan_renewal(loan, get_lending_terms(item, loan.station, day), other_loans, renewed_at, OpenDays())
    if renewal is None:
        return []
    if renewal.objections and not override:
        return renewal.objections

    reminders.withdraw_loan_reminder(loan, now)
    loan.due_on = renewal.due_on
    loan.renewals += 1
    loan.overruled = loan.overruled or bool(renewal.objections)
    loan.ends_at = None if item.is_book else end_of_day(renewal.last_day)
    loan.reminder = Loan.Reminder.NONE
    loan.save()
    record_date_correction(loan, gettext_noop("续借日期"), to_local_date(now), day, ref=by.ref, now=now)
    if any(other.state in WAITING_STATES for other in other_loans):
        recheck_item_reservations(item, now)

    return []


def require_loan_out(loan: Loan) -> None:
    """Refuse to renew what is not on loan."""
    require(loan.state == State.OUT, _("当前未借出，无需续借。"))


def renew_loan(*, loan: Loan, by: Viewer, now: datetime, on: date | None = None, override: bool = False) -> Loan:
    """Extend a loan, with the pieces that went out with it; only a keeper may `override` the objections."""
    with transaction.atomic():
        loan = lock_loan(loan, by, now, allow_borrower=not override)
        require_loan_out(loan)
        for piece in (*loans.list_pieces_out_with(loan), loan):
            objections = try_loan_renewal(piece, by, now, on, override=override)
            require(not objections, " ".join(objections))
    return loan
