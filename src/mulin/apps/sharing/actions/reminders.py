"""Moving due dates to days on which the station is open, and reminding borrowers before and after them."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from datetime import date, datetime, timedelta
from uuid import uuid5

from django.db import transaction
from django.db.models import Q, QuerySet
from django.urls import reverse

from mulin.apps.sharing.actions import notices, response_deadlines
from mulin.apps.sharing.models import OPEN_STATES, Item, ItemKind, Loan, Station
from mulin.apps.sharing.rules.lending_terms import get_requested_loan_period
from mulin.core.dates import end_of_day, start_of_day, to_local_date
from mulin.core.notifications import delivery_records, kinds, private_notices
from mulin.core.notifications.kinds import MessageWording
from mulin.core.notifications.models import Notification
from mulin.core.notifications.template_fields import ShortMessage, TemplateKind
from mulin.core.places.open_days import OpenDays, is_permanently_closed
from mulin.core.publications.news import format_chinese_date
from mulin.core.records import calendar

State = Loan.State
Reminder = Loan.Reminder
DUE = "sharing.due"
BOOK_NOTICE = timedelta(days=3)
SECOND_REMINDER_AFTER = timedelta(days=14)
LONGEST_BREAK = timedelta(days=14)  # of holidays with the weekends around them
JOINS = ("item", "person", "station__facility")
DAILY_RESERVATIONS = Q(item__kind__in=(ItemKind.TOOL, ItemKind.VEHICLE), state__in=(State.ASKED, State.READY))


def _format_reminder_reference(loan: Loan) -> str:
    """Return a reference shared by all loans due at one station on one day, so that they make one message."""
    return private_notices.format_arrangement_reference("HS", uuid5(loan.station.uuid, loan.due_on.isoformat()))


def _group_loans_by_reminder(loans: Iterable[Loan]) -> dict[tuple[str, int | None], list[Loan]]:
    found = defaultdict(list)
    for loan in loans:
        found[_format_reminder_reference(loan), loan.person_id].append(loan)
    return found


def _build_reminder_wording(loans: Sequence[Loan], today: date) -> MessageWording:
    due = loans[0].due_on
    station = loans[0].station.facility.name
    books = sum(loan.item.is_book for loan in loans)
    things = [
        f"“{loan.item.title}”{'的钥匙' if loan.item.kind == ItemKind.ROOM else ''}"
        for loan in loans
        if not loan.item.is_book
    ]
    what = "、".join([*([f"{books}本书"] if books else []), *dict.fromkeys(things)])
    if due < today:
        text = f"您在{station}借的{what}已于{format_chinese_date(due)}到期，请尽快归还。如有困难，请来电告知。"
        return MessageWording(
            text,
            ShortMessage(
                f"{format_chinese_date(due)}已到期，请尽快归还", TemplateKind.DUE, what, "已经到期", due, place=station
            ),
        )
    moved = "因原定日期不开放，改为" if any(loan.reminder == Reminder.MOVED for loan in loans) else ""
    text = f"您在{station}借的{what}，{moved}{format_chinese_date(due)}到期，请在当天关门前归还。"
    return MessageWording(
        text,
        ShortMessage(f"请在{format_chinese_date(due)}前归还", TemplateKind.DUE, what, "请归还", due, place=station),
    )


def _list_reminded_loans(people: Iterable[int | None]) -> QuerySet[Loan]:
    rows = Loan.objects.filter(state=State.OUT, person__in=set(people), reminder__gt=Reminder.NONE)
    return rows.select_related(*JOINS).order_by("pk")


def _update_loan_reminder_texts(messages: Sequence[Notification], now: datetime) -> dict[int, MessageWording | None]:
    today = to_local_date(now)
    out = _list_reminded_loans(message.person_id for message in messages)
    groups = _group_loans_by_reminder(loan for loan in out if not is_permanently_closed(loan.station.facility, today))
    found = {message.pk: groups.get((message.about, message.person_id)) for message in messages}
    return {key: _build_reminder_wording(loans, today) if loans else None for key, loans in found.items()}


def _list_unsent_reminders(loan: Loan) -> QuerySet[Notification]:
    return Notification.objects.filter(
        kind=DUE, about=_format_reminder_reference(loan), person=loan.person_id, done_at=None
    )


def _queue_reminders(loans: Sequence[Loan], now: datetime) -> None:
    """Queue one reminder for each borrower, station and due day, replacing any that is still unsent."""
    groups = _group_loans_by_reminder(_list_reminded_loans(loan.person_id for loan in loans))
    notes = []
    for key, (first, *_more) in _group_loans_by_reminder(loans).items():
        if first.person and key in groups:
            delivery_records.expire_pending_notifications(_list_unsent_reminders(first), now)
            wording = _build_reminder_wording(groups[key], to_local_date(now))
            link = reverse("sharing:mine")
            late = first.due_on < to_local_date(now)
            until = None if late else end_of_day(first.due_on)
            notes.append(
                private_notices.PersonalNote(
                    first.person, key[0], wording.text, kind=DUE, short=wording.short, link=link, until=until
                )
            )
    private_notices.queue_personal_notes(notes, now=now)


def withdraw_loan_reminder(loan: Loan, now: datetime) -> None:
    """Withdraw a loan's unsent reminder, unless the reminder also covers another loan."""
    if loan.reminder and loan.person_id:
        others = (
            _list_reminded_loans([loan.person_id])
            .filter(station=loan.station_id, due_on=loan.due_on)
            .exclude(pk=loan.pk)
        )
        if not others.exists():
            delivery_records.expire_pending_notifications(_list_unsent_reminders(loan), now)


def delete_loan_reminders(loans: Sequence[Loan]) -> None:
    """Delete the reminders of loans that are being anonymised."""
    for loan in loans:
        if loan.person_id and loan.out_at and loan.closed_at:
            Notification.objects.filter(kind=DUE, person=loan.person_id, done_at__lte=loan.closed_at).delete()


def _get_due_reminder_stage(loan: Loan, today: date, open_days: OpenDays) -> int:
    if loan.due_on < today:
        return Reminder.AGAIN if loan.due_on + SECOND_REMINDER_AFTER < today else Reminder.AFTER
    first = open_days.calendar.subtract_working_days(loan.due_on, 1)  # so that there is a working day on which to ring
    if loan.item.is_book:
        first = min(first, loan.due_on - BOOK_NOTICE)
    return Reminder.BEFORE if first <= today and loan.out_at and loan.out_at < start_of_day(today) else Reminder.NONE


def send_loan_reminders(now: datetime, open_days: OpenDays) -> None:
    """Remind borrowers shortly before the due day, on the day after it, and once more two weeks later."""
    today = to_local_date(now)
    behind = (
        Q(reminder__lt=Reminder.BEFORE, due_on__lte=today + LONGEST_BREAK)
        | Q(reminder__lt=Reminder.AFTER, due_on__lt=today)
        | Q(reminder__lt=Reminder.AGAIN, due_on__lt=today - SECOND_REMINDER_AFTER)
    )
    rows = Loan.objects.filter(behind, state=State.OUT, person__isnull=False, person__left_on=None)
    rows = rows.exclude(station__facility__ends_on__lt=today).select_related(*JOINS).order_by("pk")
    steps = [(loan, step) for loan in rows if (step := _get_due_reminder_stage(loan, today, open_days)) > loan.reminder]
    if steps:
        with transaction.atomic():
            _queue_reminders(
                [loan for loan, step in steps if _select_loan_if_unchanged(loan).update(reminder=step)], now
            )


def _select_loan_if_unchanged(loan: Loan) -> QuerySet[Loan]:
    """Return a queryset of the loan that is empty if the loan has changed since it was read."""
    return Loan.objects.filter(pk=loan.pk, state=loan.state, due_on=loan.due_on, reminder=loan.reminder)


def _list_loans_on_closed_days(today: date, open_days: OpenDays) -> list[Loan]:
    """Return the loans whose due or collection day falls on a day when their station is shut."""
    kept = Q(state=State.READY, item__kind=ItemKind.BOOK, untold=False, to_door=False)
    # A day that has just passed counts too: the hours may have been put right only afterwards.
    rows = Loan.objects.filter(
        Q(state=State.OUT) | kept | DAILY_RESERVATIONS, state__in=OPEN_STATES, due_on__gte=today - LONGEST_BREAK
    )
    days = list(rows.values_list("station", "due_on", "fetch_on").distinct())
    if not days:
        return []
    places = {one.pk: one.facility for one in Station.objects.select_related("facility")}
    shut = DAILY_RESERVATIONS & Q(fetch_on=None)
    for station, one in {(station, one) for station, *both in days for one in both if one}:
        if (
            not open_days.is_open_on(places[station], one)
            and (open_days.find_next_open_day(places[station], one) or one) >= today
        ):
            shut |= Q(Q(due_on=one) | Q(fetch_on=one), station=station)
    rows = rows.filter(shut).exclude(station__facility__ends_on__lt=today)
    return list(rows.select_related(*JOINS).order_by("item", "due_on", "pk"))


def _compute_pickup_and_due_days(loan: Loan, today: date, open_days: OpenDays) -> tuple[date | None, date]:
    facility = loan.station.facility
    fetch_on = loan.fetch_on
    if loan.state != State.OUT and not loan.item.is_book:
        first = to_local_date(get_requested_loan_period(loan)[0])
        if fetch_on is None or not open_days.is_open_on(facility, fetch_on):
            fetch_on = open_days.find_last_open_day(facility, today, first) or fetch_on or first
    return fetch_on, open_days.find_next_open_day(facility, loan.due_on) or loan.due_on


def preview_loan_date_changes(now: datetime) -> Iterator[calendar.MovedDay]:
    """Yield the due and collection days that `move_loans_to_open_days` would change."""
    today = to_local_date(now)
    open_days = OpenDays()
    for loan in _list_loans_on_closed_days(today, open_days):
        for was, becomes in zip(
            (loan.fetch_on, loan.due_on), _compute_pickup_and_due_days(loan, today, open_days), strict=True
        ):
            if was and becomes and was != becomes:
                yield calendar.MovedDay(loan.station.facility.name, was, becomes)


def move_loans_to_open_days(now: datetime, open_days: OpenDays) -> None:
    """Move due days later and collection days earlier after hours or holidays changed; tell the borrowers."""
    today = to_local_date(now)
    found = [
        (loan, *_compute_pickup_and_due_days(loan, today, open_days))
        for loan in _list_loans_on_closed_days(today, open_days)
    ]
    found = [(loan, fetch_on, due) for loan, fetch_on, due in found if (fetch_on, due) != (loan.fetch_on, loan.due_on)]
    if not found:
        return
    with transaction.atomic():
        locked = Item.objects.select_for_update(no_key=True).filter(pk__in={loan.item_id for loan, *_days in found})
        # Lock all the items first, in key order, to avoid deadlocks.
        list(locked.order_by("pk").values_list("pk"))
        moved = [loan for loan, fetch_on, due in found if _store_rescheduled_loan_dates(loan, fetch_on, due, now)]
        _queue_reminders([loan for loan in moved if loan.state == State.OUT], now)
        requests = defaultdict(list)
        for loan in moved:
            can_fetch = loan.fetch_on is None or open_days.is_open_on(loan.station.facility, loan.fetch_on)
            if loan.state == State.READY and can_fetch:  # otherwise it is a setback
                requests[loan.series].append(loan)
        private_notices.queue_personal_notes(
            [note for rows in requests.values() for note in _build_rescheduled_pickup_messages(rows)], now=now
        )


def _store_rescheduled_loan_dates(loan: Loan, fetch_on: date | None, due: date, now: datetime) -> bool:
    """Store a loan's new collection and due days; return whether the borrower needs to be told."""
    if not _select_loan_if_unchanged(loan).exists():
        return False
    before = (loan.fetch_on or (fetch_on and to_local_date(get_requested_loan_period(loan)[0])), loan.due_on)
    if loan.state == State.OUT:
        withdraw_loan_reminder(loan, now)
        loan.reminder = Reminder.MOVED
        if loan.ends_at and loan.item.kind != ItemKind.ROOM:
            loan.ends_at = max(loan.ends_at, start_of_day(due))
    elif loan.item.is_book:
        notices.withdraw_loan_notices(loan, now)
    loan.fetch_on = fetch_on
    loan.due_on = due
    loan.save(update_fields=["fetch_on", "due_on", "ends_at", "reminder"])
    return before != (fetch_on, due)


def _build_rescheduled_pickup_messages(rows: Sequence[Loan]) -> list[private_notices.PersonalNote]:
    first = rows[0]
    station = rows[0].station.facility.name
    if first.person is None:
        return []
    if first.item.is_book:
        wording = response_deadlines.build_deadline_wording(first, first.due_on)
    else:
        fetch_on = first.fetch_on or first.due_on
        more = "后续预约也有调整，请查看“我的借用”。" if len(rows) > 1 else ""
        days = f"{format_chinese_date(fetch_on)}领取，{format_chinese_date(first.due_on)}归还"
        wording = MessageWording(
            f"您在{station}预约的“{first.item.title}”，请于{days}。{more}",
            ShortMessage(days, title=first.item.title, note=more),
        )
    until = end_of_day(rows[-1].due_on)
    text = f"开放时间有调整。{wording.text}"
    return [
        private_notices.PersonalNote(
            first.person,
            notices.format_loan_reference(first),
            text,
            short=wording.short,
            link=reverse("sharing:mine"),
            until=until,
        )
    ]


def register_loan_reminders() -> None:
    """Register the hooks that refresh a loan reminder's text on sending and preview loans a holiday moves."""
    calendar.register_rescheduled_date_source("sharing", preview_loan_date_changes)
    kinds.register(kinds.NotificationKind(DUE, reword=_update_loan_reminder_texts))
