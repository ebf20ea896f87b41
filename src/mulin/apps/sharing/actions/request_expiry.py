"""Expiring loan requests when their time is over or the borrower leaves."""

from __future__ import annotations

from datetime import date, datetime

from django.db import transaction
from django.db.models import F, Q
from django.utils.functional import Promise
from django.utils.translation import override

from mulin.apps.sharing.actions import notices, reminders, response_deadlines
from mulin.apps.sharing.actions.waiting_list import assign_free_copies, close_loan, lock_item
from mulin.apps.sharing.models import WAITING_STATES, ItemKind, Loan
from mulin.apps.sharing.queries.loans import JOINS
from mulin.apps.sharing.rules.lending_terms import CONFIRMATION_NOTICE, QUEUE_PERIOD
from mulin.core.dates import to_local_date
from mulin.core.events import PersonLeft, PersonStayed
from mulin.core.places.open_days import OpenDays

State = Loan.State
Why = Loan.Why


def _build_expiry_filter(today: date) -> Q:
    unconfirmed = Q(confirm_by__lt=today) | Q(confirm_by__lte=today + CONFIRMATION_NOTICE, reminded=False)
    to_be_brought = Q(state=State.READY, to_door=True)  # that nobody came is not her fault
    ended = (
        (Q(due_on__lt=today) & ~to_be_brought)
        | Q(person__left_on__isnull=False)
        | Q(item__facility__ends_on__lt=F("due_on"))
    )
    return Q(state__in=WAITING_STATES) & (ended | (unconfirmed & Q(due_on__gt=F("confirm_by"))))


def expire_loan_requests(*, now: datetime) -> None:
    """End requests that were not answered, collected or confirmed, or whose room closed; send reminders."""
    today = to_local_date(now)
    open_days = OpenDays()
    response_deadlines.extend_unnotified_borrower_deadlines(now, open_days)
    reminders.move_loans_to_open_days(now, open_days)
    reminders.send_loan_reminders(now, open_days)
    _reopen_room_booking_requests(now)
    due = Loan.objects.filter(_build_expiry_filter(today))
    for key in sorted(set(due.values_list("item", flat=True))):
        with transaction.atomic():
            item = lock_item(key)
            told: dict[tuple[object, str | Promise], Loan] = {}
            for loan in due.filter(item=item).select_related(*JOINS).order_by("due_on"):
                if text := _advance_waiting_loan_request(loan, today, now):
                    # One message per request, however many of its dates end.
                    told.setdefault((loan.series, text), loan)
            for (_series, text), loan in told.items():
                if text == response_deadlines.CONFIRM:
                    response_deadlines.notify_of_deadline(loan, now)
                else:
                    notices.notify_borrower(loan, text, now)
            assign_free_copies(item, now)


def _reopen_room_booking_requests(now: datetime) -> None:
    """Reopen, in their old order, the requests that ended with a room's closure, once the room is open again."""
    with override("zh-hans"):
        ended = Loan.objects.filter(state=State.MISSED, why=Why.DECLINED, answer=str(notices.CLOSED))
    hers = Q(person__isnull=False, person__left_on=None)
    rows = ended.filter(hers, item__kind=ItemKind.ROOM, item__facility__ends_on=None, starts_at__gt=now)
    for key in sorted(set(rows.values_list("item", flat=True))):
        with transaction.atomic():
            lock_item(key)
            found = list(rows.filter(item=key).select_related(*JOINS).order_by("pk"))
            rows.filter(item=key).update(
                state=State.ASKED, why="", answer="", closed_at=None, confirm_by=None, reminded=False, untold=False
            )
            for loan in {loan.series: loan for loan in found}.values():
                notices.notify_borrower(loan, notices.REOPENED, now)


def _advance_waiting_loan_request(loan: Loan, today: date, now: datetime) -> str | Promise:
    """Close or advance a waiting loan request as is now due; return the message for the borrower, if any."""
    if loan.person and loan.person.left_on:
        close_loan(loan, State.DROPPED, now, Why.LEFT)
    elif loan.item.facility and (loan.item.facility.ends_on or date.max) < loan.due_on:
        with override("zh-hans"):
            loan.answer = str(notices.CLOSED)
        close_loan(loan, State.MISSED, now, Why.DECLINED)
        return notices.MISSED
    elif loan.confirm_by and loan.confirm_by < loan.due_on and not loan.reminded:
        # after a long time switched off she still gets her days to answer
        loan.confirm_by = response_deadlines.compute_response_deadline(loan, now)
        loan.reminded = True
        loan.untold = True
        loan.save()
        return response_deadlines.CONFIRM
    elif loan.confirm_by and loan.confirm_by < min(today, loan.due_on):
        close_loan(loan, State.DROPPED, now, Why.SILENT)
        return notices.MISSED
    elif loan.state == State.ASKED:
        close_loan(loan, State.MISSED, now, Why.LAPSED)
        return notices.MISSED
    elif loan.item.kind == ItemKind.ROOM:  # it was hers, with or without a key
        loan.out_at = loan.starts_at
        close_loan(loan, State.BACK, now)
    else:
        close_loan(loan, State.DROPPED, now, Why.LAPSED)
        if loan.item.is_book:
            notices.withdraw_loan_notices(loan, now)
            return notices.UNFETCHED
    return ""


def on_person_left(event: PersonLeft) -> None:
    """Cancel a departed person's reservations; anything borrowed stays on loan and appears as overdue."""
    expire_loan_requests(now=event.at)


def on_person_stayed(event: PersonStayed) -> None:
    """Reopen the loan requests cancelled when a resident was wrongly recorded as gone, in their old order."""
    today = to_local_date(event.at)
    dropped = Loan.objects.filter(person__uuid=event.person, why=Why.LEFT, closed_at__gte=event.left_at)
    for key in sorted(set(dropped.values_list("item", flat=True))):
        item = lock_item(key)
        if item.is_book:  # the days of a copy that was kept for her are not those of waiting for the next
            dropped.filter(item=item, copy__isnull=False).update(due_on=today + QUEUE_PERIOD)
        ahead = dropped.filter(item=item, due_on__gte=today)
        ahead.update(state=State.ASKED, why="", copy=None, closed_at=None, confirm_by=None, reminded=False)
        assign_free_copies(item, event.at)
