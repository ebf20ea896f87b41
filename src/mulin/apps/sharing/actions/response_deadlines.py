"""Deadlines for collecting a held book and for confirming a weekly room booking.

Each period starts when the borrower has been told of it; until then the loan is `untold`. A weekly booking keeps its
deadline in `confirm_by`; a held book has none there, and keeps it in `due_on`.

A weekly booking is one request with a `Loan` for each date, and those share a `series`. A held book is a single loan
with a series of its own.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime, timedelta

from django.db import transaction
from django.db.models import QuerySet
from django.urls import reverse
from django.utils.translation import override

from mulin.apps.sharing.actions.notices import format_loan_reference
from mulin.apps.sharing.models import Item, ItemKind, Loan
from mulin.apps.sharing.rules.lending_terms import COLLECTION_ALLOWANCE, CONFIRMATION_ALLOWANCE
from mulin.core.dates import to_deadline_day, to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.i18n.date_formats import format_chinese_date
from mulin.core.notifications import deadlines, kinds, private_notices
from mulin.core.notifications.kinds import MessageWording
from mulin.core.notifications.models import Notification
from mulin.core.notifications.template_fields import ShortMessage, TemplateKind
from mulin.core.places.models import Facility
from mulin.core.places.open_days import OpenDays, describe_closure, is_permanently_closed

State = Loan.State
FETCH = "sharing.fetch"
CONFIRM = "sharing.confirm"


def _get_notification_kind(loan: Loan) -> str:
    return FETCH if loan.confirm_by is None else CONFIRM


def compute_response_deadline(
    loan: Loan, now: datetime, *, rung: bool = True, open_days: OpenDays | None = None
) -> date:
    """Return the last day to collect or confirm a reservation if the borrower is told now.

    `rung` says that a worker delivers the message, by telephone or at the door, which can give a later day.
    """
    allowance = COLLECTION_ALLOWANCE if loan.confirm_by is None else CONFIRMATION_ALLOWANCE
    deadline = deadlines.compute_response_deadline(
        allowance, now, rung=rung, place=loan.station.facility, open_days=open_days
    )
    last_day = to_deadline_day(deadline)
    return max(last_day, loan.confirm_by) if loan.confirm_by else last_day


def _describe_closure_before(facility: Facility, last_day: date) -> str:
    """Return the sentence for a closure that takes some of the time to collect, or an empty string."""
    first_day = last_day - timedelta(days=COLLECTION_ALLOWANCE.days)
    if not facility.is_temporarily_closed(first_day, last_day):
        return ""
    with override("zh-hans"):
        return describe_closure(facility, first_day)


def build_deadline_wording(loan: Loan, last_day: date) -> MessageWording:
    """Build the message that says by when to collect or confirm; it never names a book's title."""
    station_name = loan.station.facility.name
    deadline = format_chinese_date(last_day)
    if loan.confirm_by is None:
        text = f"您预约的书已在{station_name}留好，请在{deadline}前领取。"
        closure = _describe_closure_before(loan.station.facility, last_day)
        short_message = ShortMessage(
            f"书已留好，请{deadline}前领取",
            form=TemplateKind.ANSWER,
            title="您预约的书",
            event="请领取",
            when=last_day,
            place=station_name,
            note=closure,
        )
        return MessageWording(text + closure, short_message)

    text = f"您每周预约的“{loan.item.title}”如需继续使用，请在{deadline}前告知{station_name}，否则将让给他人。"
    short_message = ShortMessage(
        f"续用请在{deadline}前确认",
        form=TemplateKind.ANSWER,
        title=loan.item.title,
        event="请确认",
        when=last_day,
        place=station_name,
    )
    return MessageWording(text, short_message)


def notify_of_deadline(loan: Loan, now: datetime, *, by: Viewer = SYSTEM) -> None:
    """Queue the message whose delivery starts the borrower's time to collect or confirm."""
    if loan.person and not is_permanently_closed(loan.station.facility, to_local_date(now)):
        wording = build_deadline_wording(loan, loan.confirm_by or loan.due_on)
        link = reverse("sharing:mine")
        note = private_notices.PersonalNote(
            loan.person,
            format_loan_reference(loan),
            wording.text,
            kind=_get_notification_kind(loan),
            short=wording.short,
            link=link,
        )
        private_notices.queue_personal_notes([note], now=now, by=by)


def _list_unnotified_loans() -> QuerySet[Loan]:
    return Loan.objects.filter(state=State.READY, untold=True)


def _index_unnotified_loans() -> dict[str, Loan]:
    """Return one loan for each request whose borrower has not yet been told, keyed by its reference."""
    return {
        format_loan_reference(loan): loan
        for loan in _list_unnotified_loans().select_related("item", "person", "station__facility").order_by("pk")
    }


def _store_deadline(loan: Loan, last_day: date, *, untold: bool) -> None:
    """Set the deadline on this loan object, and store it for all the untold loans of its series."""
    column = "due_on" if loan.confirm_by is None else "confirm_by"
    setattr(loan, column, last_day)
    _list_unnotified_loans().filter(series=loan.series).update(untold=untold, **{column: last_day})


def _reword_deadline_messages(messages: Sequence[Notification], now: datetime) -> dict[int, MessageWording | None]:
    """Return by message id the wording with today's deadline, or None if no open station waits for that borrower."""
    loans_by_reference = _index_unnotified_loans()
    open_days = OpenDays()
    wordings: dict[int, MessageWording | None] = dict.fromkeys(message.pk for message in messages)
    for message in messages:
        loan = loans_by_reference.get(message.about)
        if loan and not is_permanently_closed(loan.station.facility, to_local_date(now)):
            by_worker = deadlines.is_delivered_by_worker(message)
            last_day = compute_response_deadline(loan, now, rung=by_worker, open_days=open_days)
            wordings[message.pk] = build_deadline_wording(loan, last_day)

    return wordings


def _start_borrower_response_period(message: Notification, now: datetime) -> None:
    if loan := _index_unnotified_loans().get(message.about):
        last_day = compute_response_deadline(loan, now, rung=deadlines.is_delivered_by_worker(message))
        _store_deadline(loan, last_day, untold=False)


def _stop_borrower_response_period(message: Notification, _now: datetime) -> None:
    ready_loans = Loan.objects.filter(state=State.READY, person=message.person_id)
    loan_ids = [loan.pk for loan in ready_loans if format_loan_reference(loan) == message.about]
    ready_loans.filter(pk__in=loan_ids).update(untold=True)


def _mark_books_at_closed_stations_untold(today: date) -> None:
    """Stop the clock for books held at a station that has closed for good, where they cannot be collected.

    The deadline of an `untold` loan keeps being extended, so they are marked as such even if the reader was told. A
    book that a neighbour delivers (`to_door`) never lapses anyway.
    """
    held_books = Loan.objects.filter(state=State.READY, item__kind=ItemKind.BOOK, untold=False, to_door=False)
    stranded_books = held_books.filter(station__facility__ends_on__lt=today)
    if stranded_books.exists():
        stranded_books.update(untold=True)


def _can_notify_borrower(loan: Loan, today: date) -> bool:
    if not loan.person or loan.person.left_on:
        return False
    return not is_permanently_closed(loan.station.facility, today)


def extend_unnotified_borrower_deadlines(now: datetime, open_days: OpenDays) -> None:
    """Extend the deadlines of borrowers who have not yet been told, and make sure a message is queued.

    A book at a station that has been closed is held in the same way.
    """
    today = to_local_date(now)
    _mark_books_at_closed_stations_untold(today)

    loans_by_reference = _index_unnotified_loans()
    kinds_in_use = set(map(_get_notification_kind, loans_by_reference.values()))
    undelivered = {kind: deadlines.list_undelivered_recipients(kind) for kind in kinds_in_use}

    for reference, loan in loans_by_reference.items():
        last_day = compute_response_deadline(loan, now, open_days=open_days)
        is_queued = (reference, loan.person_id) in undelivered[_get_notification_kind(loan)]
        needs_message = _can_notify_borrower(loan, today) and not is_queued
        stored_last_day = loan.confirm_by or loan.due_on
        if last_day == stored_last_day and not needs_message:
            continue

        with transaction.atomic():
            Item.objects.select_for_update(no_key=True).get(pk=loan.item_id)
            # Check again under the item's lock: the loan may have changed since it was read.
            if _list_unnotified_loans().filter(pk=loan.pk).exists():
                _store_deadline(loan, last_day, untold=True)
                if needs_message:
                    notify_of_deadline(loan, now)


def register_deadline_notifications() -> None:
    """Register the messages on reservation deadlines, whose delivery updates their text and starts the clock."""
    for name in (FETCH, CONFIRM):
        kinds.register(
            kinds.NotificationKind(
                name,
                reword=_reword_deadline_messages,
                on_told=_start_borrower_response_period,
                on_taken_back=_stop_borrower_response_period,
            )
        )
