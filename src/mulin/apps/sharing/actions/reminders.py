"""Moving due dates to days on which the station is open, and reminding borrowers before and after them."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from datetime import date, datetime, timedelta
from uuid import uuid5

from django.db import transaction
from django.db.models import F, Q, QuerySet
from django.urls import reverse
from django.utils.translation import override

from mulin.apps.sharing.actions import notices, response_deadlines
from mulin.apps.sharing.models import OPEN_STATES, Item, ItemKind, Loan, Station
from mulin.apps.sharing.rules.lending_terms import get_requested_loan_period
from mulin.core.dates import end_of_day, start_of_day, to_local_date
from mulin.core.i18n.date_formats import format_chinese_date
from mulin.core.notifications import delivery_records, kinds, private_notices
from mulin.core.notifications.kinds import MessageWording
from mulin.core.notifications.models import Notification
from mulin.core.notifications.template_fields import ShortMessage, TemplateKind
from mulin.core.places.models import Facility
from mulin.core.places.open_days import OpenDays, describe_closure, is_permanently_closed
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
    groups = defaultdict(list)
    for loan in loans:
        groups[_format_reminder_reference(loan), loan.person_id].append(loan)
    return groups


def _describe_closure_in_chinese(station: Station, today: date) -> str:
    with override("zh-hans"):
        return describe_closure(station.facility, today)


def _build_reminder_wording(loans: Sequence[Loan], today: date) -> MessageWording:
    """Return the reminder for loans that share a borrower, a station and a due day."""
    due_on = loans[0].due_on
    station_name = loans[0].station.facility.name
    book_count = sum(loan.item.is_book for loan in loans)
    thing_names = []
    for thing, count in Counter(loan.item for loan in loans if not loan.item.is_book).items():
        key_suffix = "的钥匙" if thing.kind == ItemKind.ROOM else ""
        count_suffix = f"{count}件" if count > 1 and not key_suffix else ""
        thing_names.append(f"“{thing.title}”{key_suffix}{count_suffix}")

    book_names = [f"{book_count}本书"] if book_count else []
    borrowed_text = "、".join([*book_names, *dict.fromkeys(thing_names)])

    due_day = format_chinese_date(due_on)
    if due_on < today:
        text = f"您在{station_name}借的{borrowed_text}已于{due_day}到期，请尽快归还。如有困难，请来电告知。"
        short_message = ShortMessage(
            f"{due_day}已到期，请尽快归还",
            form=TemplateKind.DUE,
            title=borrowed_text,
            event="已经到期",
            when=due_on,
            place=station_name,
        )
        return MessageWording(text, short_message)

    moved_remark = "因原定日期不开放，改为" if any(loan.reminder == Reminder.MOVED for loan in loans) else ""
    text = f"您在{station_name}借的{borrowed_text}，{moved_remark}{due_day}到期，请在当天关门前归还。"
    text += _describe_closure_in_chinese(loans[0].station, today)
    short_message = ShortMessage(
        f"请在{due_day}前归还",
        form=TemplateKind.DUE,
        title=borrowed_text,
        event="请归还",
        when=due_on,
        place=station_name,
    )
    return MessageWording(text, short_message)


def _list_reminded_loans(people: Iterable[int | None]) -> QuerySet[Loan]:
    loans = Loan.objects.filter(state=State.OUT, person__in=set(people), reminder__gt=Reminder.NONE)
    return loans.select_related(*JOINS).order_by("pk")


def _update_loan_reminder_texts(messages: Sequence[Notification], now: datetime) -> dict[int, MessageWording | None]:
    """Return each queued reminder's wording as of now, by its key; None if it no longer covers any loan."""
    today = to_local_date(now)
    reminded_loans = _list_reminded_loans(message.person_id for message in messages)
    groups = _group_loans_by_reminder(
        loan for loan in reminded_loans if not is_permanently_closed(loan.station.facility, today)
    )

    wordings = {}
    for message in messages:
        loans = groups.get((message.about, message.person_id))
        wordings[message.pk] = _build_reminder_wording(loans, today) if loans else None
    return wordings


def _list_unsent_reminders(loan: Loan) -> QuerySet[Notification]:
    return Notification.objects.filter(
        kind=DUE, about=_format_reminder_reference(loan), person=loan.person_id, done_at=None
    )


def _queue_reminders(loans: Sequence[Loan], now: datetime) -> None:
    """Queue one reminder for each borrower, station and due day, replacing any that is still unsent.

    `loans` have just become due for a reminder. The text also names the loans of the same borrower, station and day
    that were reminded earlier, so it is worded from all the reminded loans in the database.
    """
    stored_groups = _group_loans_by_reminder(_list_reminded_loans(loan.person_id for loan in loans))
    notes = []
    for (reference, person_id), new_loans in _group_loans_by_reminder(loans).items():
        loan = new_loans[0]  # all of a group share the borrower, station and due day
        loans_to_name = stored_groups.get((reference, person_id))
        if not loan.person or not loans_to_name:  # no borrower, or the rows have changed since `loans` were read
            continue

        delivery_records.expire_pending_notifications(_list_unsent_reminders(loan), now)

        wording = _build_reminder_wording(loans_to_name, to_local_date(now))
        link = reverse("sharing:mine")
        is_overdue = loan.due_on < to_local_date(now)
        until = None if is_overdue else end_of_day(loan.due_on)
        notes.append(
            private_notices.PersonalNote(
                loan.person, reference, wording.text, kind=DUE, short=wording.short, link=link, until=until
            )
        )

    private_notices.queue_personal_notes(notes, now=now)


def withdraw_loan_reminder(loan: Loan, now: datetime) -> None:
    """Withdraw a loan's unsent reminder, unless the reminder also covers another loan."""
    if loan.reminder and loan.person_id:
        other_loans = (
            _list_reminded_loans([loan.person_id])
            .filter(station=loan.station_id, due_on=loan.due_on)
            .exclude(pk=loan.pk)
        )
        if not other_loans.exists():
            delivery_records.expire_pending_notifications(_list_unsent_reminders(loan), now)


def delete_loan_reminders(loans: Sequence[Loan]) -> None:
    """Delete the reminders of loans that are being anonymised.

    A reminder refers to a station and a due day, and a loan's due day may have changed since, so its own reminders
    cannot be picked out. Instead, every reminder to the borrower that had left the sending queue (`done_at`) by the
    loan's `closed_at` is deleted. A loan that was never handed out (no `out_at`) has had none.
    """
    for loan in loans:
        if loan.person_id and loan.out_at and loan.closed_at:
            Notification.objects.filter(kind=DUE, person=loan.person_id, done_at__lte=loan.closed_at).delete()


def _get_due_reminder_stage(loan: Loan, today: date, open_days: OpenDays) -> int:
    if loan.due_on < today:
        if loan.station.facility.is_temporarily_closed(today):  # nobody is sent to a locked door
            return Reminder.NONE

        is_long_overdue = loan.due_on + SECOND_REMINDER_AFTER < today
        return Reminder.AGAIN if is_long_overdue else Reminder.AFTER

    # A working day earlier, so that a worker can telephone the borrower.
    remind_from = open_days.calendar.subtract_working_days(loan.due_on, 1)
    if loan.item.is_book:
        remind_from = min(remind_from, loan.due_on - BOOK_NOTICE)

    was_lent_before_today = loan.out_at and loan.out_at < start_of_day(today)
    if remind_from <= today and was_lent_before_today:
        return Reminder.BEFORE
    return Reminder.NONE


def send_loan_reminders(now: datetime, open_days: OpenDays) -> None:
    """Remind borrowers shortly before the due day, on the day after it, and once more two weeks later.

    `loan.reminder` is the last stage reached, in the order NONE < MOVED < BEFORE < AFTER < AGAIN. MOVED means that the
    due day was moved, after which all three reminders are still to come.
    """
    today = to_local_date(now)
    may_need_reminder = (
        Q(reminder__lt=Reminder.BEFORE, due_on__lte=today + LONGEST_BREAK)
        | Q(reminder__lt=Reminder.AFTER, due_on__lt=today)
        | Q(reminder__lt=Reminder.AGAIN, due_on__lt=today - SECOND_REMINDER_AFTER)
    )
    loans = Loan.objects.filter(may_need_reminder, state=State.OUT, person__isnull=False, person__left_on=None)
    loans = loans.exclude(station__facility__ends_on__lt=today).select_related(*JOINS).order_by("pk")

    stages = [(loan, _get_due_reminder_stage(loan, today, open_days)) for loan in loans]
    new_stages = [(loan, stage) for loan, stage in stages if stage > loan.reminder]
    if not new_stages:
        return

    with transaction.atomic():
        updated_loans = []
        for loan, stage in new_stages:
            if _select_loan_if_unchanged(loan).update(reminder=stage):
                updated_loans.append(loan)
        _queue_reminders(updated_loans, now)


def _select_loan_if_unchanged(loan: Loan) -> QuerySet[Loan]:
    """Return a queryset of the loan that is empty if the loan has changed since it was read."""
    return Loan.objects.filter(pk=loan.pk, state=loan.state, due_on=loan.due_on, reminder=loan.reminder)


def _should_move_day(facility: Facility, day: date, today: date, open_days: OpenDays) -> bool:
    """Return whether the loans that are due or collected on `day` need their days worked out again.

    They do if the station is shut on that day, unless it has been open since or nothing can be moved.
    """
    if open_days.is_open_on(facility, day):
        return False
    if facility.is_temporarily_closed(day):  # also one that was entered afterwards
        return True

    next_open_day = open_days.find_next_open_day(facility, day)
    if next_open_day is None:
        # Nothing can be postponed. A collection can still move to an earlier open day, unless its day is past.
        return day >= today

    has_been_open_since = next_open_day < today
    return not has_been_open_since


def _list_loans_with_station_visits(today: date) -> QuerySet[Loan]:
    """Return the open loans for which the borrower has to come to the station on or by a certain day.

    - A loan that is out is returned by `due_on`.
    - A held book is collected by `due_on`, and has no `fetch_on`.
    - A reserved tool or vehicle is collected on `fetch_on` and returned by `due_on`.
    """
    # A held book has no deadline while the reader has yet to be told (`untold`), or if it is delivered (`to_door`).
    held_books = Q(state=State.READY, item__kind=ItemKind.BOOK, untold=False, to_door=False)
    # A day that has just passed counts too: the hours may have been put right only afterwards.
    is_in_closure = Q(due_on__range=(F("station__facility__closed_from"), F("station__facility__closed_to")))
    current_loans = Loan.objects.filter(Q(due_on__gte=today - LONGEST_BREAK) | is_in_closure, state__in=OPEN_STATES)
    return current_loans.filter(Q(state=State.OUT) | held_books | DAILY_RESERVATIONS)


def _collect_visit_days(loans: QuerySet[Loan]) -> set[tuple[int, date]]:
    """Return each station's id with each day that is the `due_on` or `fetch_on` of one of its `loans`."""
    visit_days: set[tuple[int, date]] = set()
    for station_id, due_on, fetch_on in loans.values_list("station", "due_on", "fetch_on").distinct():
        visit_days.add((station_id, due_on))
        if fetch_on:
            visit_days.add((station_id, fetch_on))
    return visit_days


def _build_closed_days_filter(visit_days: set[tuple[int, date]], today: date, open_days: OpenDays) -> Q:
    """Check the opening hours, which SQL cannot do, and return a filter for the loans on the days that must move."""
    facilities = {station.pk: station.facility for station in Station.objects.select_related("facility")}
    on_closed_day = Q(pk__in=[])
    for station_id, day in visit_days:
        if _should_move_day(facilities[station_id], day, today, open_days):
            on_closed_day |= Q(Q(due_on=day) | Q(fetch_on=day), station=station_id)
    return on_closed_day


def _list_loans_on_closed_days(today: date, open_days: OpenDays) -> list[Loan]:
    """Return the loans whose `due_on` or `fetch_on` falls on a day when their station is shut.

    Reservations of tools and vehicles that have no `fetch_on` yet are returned too, to be given one.
    """
    loans = _list_loans_with_station_visits(today)
    visit_days = _collect_visit_days(loans)
    if not visit_days:
        return []

    lacks_collection_day = DAILY_RESERVATIONS & Q(fetch_on=None)
    on_closed_day = _build_closed_days_filter(visit_days, today, open_days)
    loans = loans.filter(lacks_collection_day | on_closed_day).exclude(station__facility__ends_on__lt=today)
    return list(loans.select_related(*JOINS).order_by("item", "due_on", "pk"))


def _choose_pickup_day(loan: Loan, today: date, open_days: OpenDays) -> date | None:
    """Return the day on which a reserved thing is collected; one that is lent out, or a book, keeps what it has."""
    if loan.state == State.OUT or loan.item.is_book:
        return loan.fetch_on

    facility = loan.station.facility
    starts_at, _ends_at = get_requested_loan_period(loan)
    first_day = to_local_date(starts_at)
    if loan.fetch_on is not None and open_days.is_open_on(facility, loan.fetch_on):
        return loan.fetch_on

    if last_open_day := open_days.find_last_open_day(facility, today, first_day):
        return last_open_day
    return loan.fetch_on or first_day  # no open day is left before the thing is needed


def _compute_pickup_and_due_days(loan: Loan, today: date, open_days: OpenDays) -> tuple[date | None, date]:
    fetch_on = _choose_pickup_day(loan, today, open_days)
    due_on = open_days.find_next_open_day(loan.station.facility, loan.due_on) or loan.due_on
    return fetch_on, due_on


def preview_loan_date_changes(now: datetime) -> Iterator[calendar.MovedDay]:
    """Yield the due and collection days that `move_loans_to_open_days` would change."""
    today = to_local_date(now)
    open_days = OpenDays()
    for loan in _list_loans_on_closed_days(today, open_days):
        old_days = (loan.fetch_on, loan.due_on)
        new_days = _compute_pickup_and_due_days(loan, today, open_days)
        for old_day, new_day in zip(old_days, new_days, strict=True):
            if old_day and new_day and old_day != new_day:
                yield calendar.MovedDay(loan.station.facility.name, old_day, new_day)


def move_loans_to_open_days(now: datetime, open_days: OpenDays) -> None:
    """Move due days later and collection days earlier after hours or holidays changed; tell the borrowers."""
    today = to_local_date(now)
    moves = []
    for loan in _list_loans_on_closed_days(today, open_days):
        fetch_on, due_on = _compute_pickup_and_due_days(loan, today, open_days)
        if (fetch_on, due_on) != (loan.fetch_on, loan.due_on):
            moves.append((loan, fetch_on, due_on))
    if not moves:
        return

    with transaction.atomic():
        locked_items = Item.objects.select_for_update(no_key=True).filter(
            pk__in={loan.item_id for loan, *_days in moves}
        )
        # Lock all the items first, in key order, to avoid deadlocks.
        list(locked_items.order_by("pk").values_list("pk"))

        moved_loans = []
        for loan, fetch_on, due_on in moves:
            if not _select_loan_if_unchanged(loan).exists():
                continue
            must_tell_borrower = _would_days_surprise_borrower(loan, fetch_on, due_on)
            _store_rescheduled_loan_dates(loan, fetch_on, due_on, now)
            if must_tell_borrower:
                moved_loans.append(loan)
        _queue_reminders([loan for loan in moved_loans if loan.state == State.OUT], now)
        _notify_of_moved_pickups(moved_loans, now, open_days)


def tell_new_due_days(loans: Sequence[Loan], now: datetime) -> None:
    """Tell the borrowers of these loans when they are now due; their usual reminders still follow."""
    notes = []
    for (reference, _person_id), own_loans in _group_loans_by_reminder(loans).items():
        if person := own_loans[0].person:
            wording = _build_reminder_wording(own_loans, to_local_date(now))
            link = reverse("sharing:mine")
            notes.append(
                private_notices.PersonalNote(person, reference, wording.text, kind=DUE, short=wording.short, link=link)
            )
    private_notices.queue_personal_notes(notes, now=now)


def _notify_of_moved_pickups(moved_loans: Sequence[Loan], now: datetime, open_days: OpenDays) -> None:
    """Send one message for each held book or approved request whose days were moved.

    Each date of a request is its own `Loan`, and they share a `series` uuid. A book's loan has a series to itself.
    """
    loans_by_series = defaultdict(list)
    for loan in moved_loans:
        # If no open day was found for the collection, the borrower gets no message here. The check of appointments
        # in `sharing.arrangements` reports that the thing cannot be collected.
        can_fetch = loan.fetch_on is None or open_days.is_open_on(loan.station.facility, loan.fetch_on)
        if loan.state == State.READY and can_fetch:
            loans_by_series[loan.series].append(loan)

    notes = []
    for series_loans in loans_by_series.values():
        notes += _build_rescheduled_pickup_messages(series_loans)
    private_notices.queue_personal_notes(notes, now=now)


def _would_days_surprise_borrower(loan: Loan, fetch_on: date | None, due_on: date) -> bool:
    """Return whether the new collection or due day differs from the one that the borrower expects."""
    if loan.fetch_on is None and fetch_on:
        # No collection day was set before, so the borrower expects to collect on the first day that they asked for.
        starts_at, _ends_at = get_requested_loan_period(loan)
        return fetch_on != to_local_date(starts_at) or due_on != loan.due_on
    return fetch_on != loan.fetch_on or due_on != loan.due_on


def _store_rescheduled_loan_dates(loan: Loan, fetch_on: date | None, due_on: date, now: datetime) -> None:
    """Set the new collection and due days on `loan`, and save it."""
    # Withdraw the unsent reminder of a loan that is out, or the notice of a held book: both name the old day.
    if loan.state == State.OUT:
        withdraw_loan_reminder(loan, now)
        loan.reminder = Reminder.MOVED
        # A tool or vehicle cannot be reserved by others until `ends_at`, so that must reach the new due day. A room's
        # `ends_at` is the end of the booked hours, and only its key comes back later.
        if loan.ends_at and loan.item.kind != ItemKind.ROOM:
            loan.ends_at = max(loan.ends_at, start_of_day(due_on))
    elif loan.item.is_book:
        notices.withdraw_loan_notices(loan, now)

    loan.fetch_on = fetch_on
    loan.due_on = due_on
    loan.save(update_fields=["fetch_on", "due_on", "ends_at", "reminder"])


def _build_rescheduled_pickup_messages(loans: Sequence[Loan]) -> list[private_notices.PersonalNote]:
    first_loan = loans[0]
    station_name = first_loan.station.facility.name
    if first_loan.person is None:
        return []

    if first_loan.item.is_book:
        wording = response_deadlines.build_deadline_wording(first_loan, first_loan.due_on)
    else:
        fetch_on = first_loan.fetch_on or first_loan.due_on
        later_dates_remark = "后续预约也有调整，请查看“我的借用”。" if len(loans) > 1 else ""
        days_text = f"{format_chinese_date(fetch_on)}领取，{format_chinese_date(first_loan.due_on)}归还"
        wording = MessageWording(
            f"您在{station_name}预约的“{first_loan.item.title}”，请于{days_text}。{later_dates_remark}",
            ShortMessage(days_text, title=first_loan.item.title, note=later_dates_remark),
        )

    until = end_of_day(loans[-1].due_on)
    text = f"开放时间有调整。{wording.text}"
    return [
        private_notices.PersonalNote(
            first_loan.person,
            notices.format_loan_reference(first_loan),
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
