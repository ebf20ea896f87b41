"""Lending, renewing and returning books and things."""

from __future__ import annotations

from dataclasses import dataclass, field
from datetime import date, datetime, timedelta

from django.db import transaction
from django.db.models import Q
from django.utils.translation import gettext as _

from mulin.apps.sharing.actions import notices, reminders
from mulin.apps.sharing.actions.stations import station_transaction
from mulin.apps.sharing.actions.waiting_list import (
    assign_free_copies,
    build_loan_request,
    close_loan,
    lock_item,
    lock_loan,
    recheck_item_reservations,
)
from mulin.apps.sharing.models import OPEN_STATES, WAITING_STATES, Copy, Item, ItemKind, Loan, Station
from mulin.apps.sharing.queries import loans
from mulin.apps.sharing.queries.stations import get_lending_terms, require_station_keeper
from mulin.apps.sharing.rules.lending_terms import LendingTerms, count_spare_copies, get_requested_span
from mulin.core.gate import Viewer
from mulin.core.notifications.deadlines import TimeAllowance, compute_response_deadline, get_last_day_of_deadline
from mulin.core.people.models import Person
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.places.open_days import OpenDays
from mulin.core.records import attachments
from mulin.core.records.days import end_of_day, start_of_day, to_local_date
from mulin.core.refusals import Refusal, require

State = Loan.State
DAY = timedelta(days=1)
SIMULTANEOUS_SCAN_WINDOW = timedelta(seconds=5)  # what went out so lately was not brought back: two reached for it


@dataclass
class LendResult:
    """The result of scanning a copy for a borrower.

    `loan` is out, or is waiting if somebody else was faster. `back` means that the copy was returned first,
    `again` that the borrower already had it. Without a loan, `against` lists the reasons; a keeper may
    override them unless `firm` is set.
    """

    loan: Loan | None = None
    back: bool = False
    again: bool = False
    against: list[str] = field(default_factory=list)
    firm: bool = False


@dataclass(frozen=True)
class ReturnResult:
    """The result of returning a copy: the loan that ended, whether it had been lost, and who is next.

    `wanted_by` is a request waiting for the copy at its home station.
    """

    copy: Copy
    loan: Loan | None
    found: bool
    kept_for: Loan | None
    wanted_by: Loan | None = None


def _lock_scanned_copy(copy: Copy, station: Station) -> Copy:
    """Lock a copy's item and reload the copy; refuse a withdrawn copy, or a non-book away from its station."""
    item, row = lock_item(copy.item_id), Copy.objects.get(pk=copy.pk)
    row.item = item
    if not item.is_book and row.home_id != station.pk:
        raise Refusal(_("%(thing)s是%(home)s的，要在那里借还。") % {"thing": item, "home": row.home})
    if row.state == Copy.State.WITHDRAWN:
        raise Refusal(_("%(thing)s已经剔除了。还要借的话，请先在目录里改回来。") % {"thing": item})
    return row


def _put_copy_on_shelf(copy: Copy, station: Station, now: datetime) -> None:
    if copy.state == Copy.State.LOST:  # it is no loss after all
        copy.loans.filter(state=State.LOST).update(state=State.BACK)
    if copy.station_id != station.pk or copy.state == Copy.State.TRAVELLING:
        copy.box = None
    copy.state = Copy.State.BROKEN if copy.state == Copy.State.BROKEN else Copy.State.KEPT
    copy.station, copy.seen_at = station, now
    copy.save(update_fields=["state", "station", "box", "seen_at"])


def _end_loan(loan: Loan, now: datetime) -> None:
    """Close a returned loan; a room's key returned before the booked time leaves the room reserved."""
    if loan.item.kind == ItemKind.ROOM and get_requested_span(loan)[0] > now:
        loan.state, loan.copy, loan.out_at = State.READY, None, None
        loan.due_on = get_last_day_of_deadline(get_requested_span(loan)[1])
        loan.save()
    else:
        close_loan(loan, State.BACK, now)
    reminders.withdraw_loan_reminder(loan, now)


def return_copy(*, copy: Copy, station: Station, by: Viewer, now: datetime) -> ReturnResult:
    """Record that a copy is back at a station; repeating the scan, or scanning a copy not on loan, is harmless."""
    require_station_keeper(by, station, now)
    with transaction.atomic():
        copy = _lock_scanned_copy(copy, station)
        live, found = list(copy.item.loans.filter(state__in=OPEN_STATES)), copy.state == Copy.State.LOST
        loan = next((one for one in live if one.copy_id == copy.pk and one.state == State.OUT), None)
        if loan:
            _end_loan(loan, now)
        _put_copy_on_shelf(copy, station, now)
        if not any(one.state in WAITING_STATES for one in live):
            return ReturnResult(copy, loan, found, None)
        assign_free_copies(copy.item, now)
        recheck_item_reservations(copy.item, now)
        kept_for = copy.loans.filter(state=State.READY).select_related("person").first()
        return ReturnResult(copy, loan, found, kept_for, None if kept_for else loans.find_request_at_home_station(copy))


def _list_item_and_borrower_loans(item: Item, person: Person) -> list[Loan]:
    rows = Loan.objects.filter(Q(item=item) | Q(person=person), state__in=OPEN_STATES).select_related("item")
    return list(rows.order_by("asked_at", "pk"))


def lend_copy(
    *, copy: Copy, person: Person, station: Station, by: Viewer, now: datetime, anyway: bool = False, look: str = ""
) -> LendResult:
    """Lend a scanned copy, first returning it if somebody else has it; the borrower's own loan is renewed."""
    require_station_keeper(by, station, now)
    with transaction.atomic():
        copy = _lock_scanned_copy(copy, station)
        live = _list_item_and_borrower_loans(copy.item, person)
        out = next((one for one in live if one.copy_id == copy.pk and one.state == State.OUT), None)
        if out and out.person_id == person.pk and not _find_due_reservation(copy.item, person, live, now):
            against = _try_renewal(out, now, anyway=anyway)
            return LendResult(None if against else out, again=True, against=against)
        if out and out.person_id != person.pk and out.out_at and now - out.out_at < SIMULTANEOUS_SCAN_WINDOW:
            return _handle_simultaneous_scan(copy.item, person, station, live, now)
        if out:
            _end_loan(out, now)
        if out or copy.station_id != station.pk or copy.state != Copy.State.KEPT:
            _put_copy_on_shelf(copy, station, now)
            assign_free_copies(copy.item, now)
            live = _list_item_and_borrower_loans(copy.item, person)
        lent = _check_out_copy(copy, person, station, live, now, anyway=anyway, look=look)
        lent.back = out is not None
        return lent


def _list_borrower_requests(item: Item, person: Person, live: list[Loan]) -> list[Loan]:
    return [
        one for one in live if one.item_id == item.pk and one.person_id == person.pk and one.state in WAITING_STATES
    ]


def _find_due_reservation(item: Item, person: Person, live: list[Loan], now: datetime) -> Loan | None:
    """Return the person's approved reservation that starts by tomorrow or before the station next opens."""
    agreed = [
        one for one in _list_borrower_requests(item, person, live) if one.state == State.READY and not item.is_book
    ]
    if not agreed:
        return None
    tomorrow = to_local_date(now) + DAY
    soon = max(
        end_of_day(tomorrow), start_of_day(OpenDays().find_next_open_day(item.station.facility, tomorrow) or tomorrow)
    )
    return min(
        (one for one in agreed if get_requested_span(one)[0] < soon and now < get_requested_span(one)[1]),
        key=get_requested_span,
        default=None,
    )


def _handle_simultaneous_scan(
    item: Item, person: Person, station: Station, live: list[Loan], now: datetime
) -> LendResult:
    """Handle a copy that somebody else borrowed a moment ago: queue for a book, refuse anything else."""
    if not item.is_book:
        return LendResult(against=[_("刚刚借给别人了。")], firm=True)
    loan = next(iter(_list_borrower_requests(item, person, live)), None) or build_loan_request(
        item, person, station, now
    )
    loan.save()
    assign_free_copies(item, now)
    return LendResult(loan)


def _find_last_free_day(item: Item, others: list[Loan], last: date, now: datetime) -> date | None:
    """Return the last day up to `last` that a thing can stay out without breaking others' reservations."""
    stock, day = max(loans.count_lendable_copies(item), 1), to_local_date(now)
    while day <= last and count_spare_copies(stock, others, max(now, start_of_day(day)), end_of_day(day), now) > 0:
        day += DAY
    return day - DAY if day > to_local_date(now) else None


def compute_due_date(station: Station, last: date, now: datetime) -> date:
    """Return the due date of a loan that may run until `last`, allowing for the station's opening days."""
    allowance = TimeAllowance(days=(last - to_local_date(now)).days)
    return get_last_day_of_deadline(compute_response_deadline(allowance, now, place=station.facility))


def _fit_due_date(
    item: Item, station: Station, others: list[Loan], last: date, now: datetime
) -> tuple[date, date] | None:
    """Return a due date on an open day that spares later reservations, and the last day the item is blocked."""
    free = _find_last_free_day(item, others, compute_due_date(station, last, now), now)
    if free is None:
        return None
    due = compute_due_date(station, min(free, last), now)
    if due > free + DAY:  # it may come back on the day on which the next one fetches it
        due = OpenDays().find_last_open_day(station.facility, to_local_date(now), free) or free
    return due, min(due, free)


def _list_lending_objections(
    copy: Copy, person: Person, rule: LendingTerms, live: list[Loan], *, promised: bool
) -> list[str]:
    has = sum(one.person_id == person.pk and one.state == State.OUT and one.item.kind == copy.item.kind for one in live)
    held = any(one.copy_id == copy.pk and one.person_id != person.pk for one in live)
    is_next = any(one.copy_id == copy.pk and one.person_id == person.pk for one in live)
    wanted = loans.find_request_at_home_station(copy) if copy.item.is_book and not is_next else None
    elsewhere = _("%(station)s有读者在等这本书，请送回去。") % {"station": wanted.station} if wanted else ""
    reasons = (
        elsewhere if wanted and wanted.person_id != person.pk else "",
        "" if promised else rule.describe_quantity_objection(has),
        _("登记上%(name)s已经不在这里住了。") % {"name": person.name} if person.left_on else "",
        _("这一本是给排在前面的读者留的。") if held else "",
        _("登记着坏了，还没有修好。") if copy.state == Copy.State.BROKEN else "",
    )
    return list(filter(None, reasons))


def _check_out_copy(
    copy: Copy, person: Person, station: Station, live: list[Loan], now: datetime, *, anyway: bool, look: str
) -> LendResult:
    item, today = copy.item, to_local_date(now)
    rule, promised = get_lending_terms(item, station, today), _find_due_reservation(item, person, live, now)
    young = rule.describe_age_objection(person.birth_year, today, person.birth_date)
    if young and item.kind == ItemKind.VEHICLE:  # a child might be hurt: a keeper's word is not enough
        return LendResult(against=[young], firm=True)
    if item.kind == ItemKind.ROOM and promised is None:
        return LendResult(against=[_("场地要先约好日子，再来拿钥匙。")], firm=True)
    against = [
        *filter(None, [young]),
        *_list_lending_objections(copy, person, rule, live, promised=promised is not None),
    ]
    waited = next(iter(_list_borrower_requests(item, person, live)), None) if item.is_book else promised
    loan = waited or build_loan_request(item, person, station, now)
    others = [one for one in live if one.item_id == item.pk and one is not loan]
    last = get_last_day_of_deadline(get_requested_span(promised)[1]) if promised else rule.compute_last_day(today)
    due = compute_due_date(station, last, now)
    if item.kind in (ItemKind.TOOL, ItemKind.VEHICLE):
        if not (fitted := _fit_due_date(item, station, others, last, now)):
            against.append(_("今天已经答应借给别人了。"))
        due, last = fitted or ((due, last) if promised else (today, today))
        loan.starts_at, loan.ends_at = now, end_of_day(last)
    if against and not anyway:
        return LendResult(against=against)
    loan.state, loan.copy, loan.station, loan.from_path = State.OUT, copy, station, copy.place_path
    loan.out_at, loan.due_on, loan.look_out, loan.overruled = (
        now,
        due,
        collapse_whitespace(look),
        loan.overruled or bool(against),
    )
    loan.untold, loan.fetch_on, loan.reminder = False, None, Loan.Reminder.NONE
    loan.save()
    if waited and item.is_book:
        notices.withdraw_loan_notices(loan, now)
    if any(one.state in WAITING_STATES for one in others):
        assign_free_copies(item, now)
        recheck_item_reservations(item, now)
    return LendResult(loan)


def _try_renewal(loan: Loan, now: datetime, *, anyway: bool) -> list[str]:
    """Restart a loan's period from today, or return the objections; a second renewal that day does nothing."""
    item, today = loan.item, to_local_date(now)
    rule = get_lending_terms(item, loan.station, today)
    last = rule.compute_last_day(today)
    due = compute_due_date(loan.station, last, now)
    if due <= loan.due_on or item.kind == ItemKind.ROOM or (loan.out_at and to_local_date(loan.out_at) == today):
        return []
    others, against = [one for one in loans.list_open_loans(item) if one.pk != loan.pk], []
    if loan.renewals >= rule.renewals:
        against.append(_("最多续借 %(most)s 次（%(why)s）。") % {"most": rule.renewals, "why": rule.why})
    asked_at = {one.station_id for one in others if one.state == State.ASKED}
    if item.is_book and asked_at and asked_at & {loan.station_id, loan.copy and loan.copy.home_id}:
        against.append(_("有读者在等这本书。"))
    if not item.is_book:
        fitted = _fit_due_date(item, loan.station, others, last, now)
        if fitted and fitted[0] > loan.due_on:
            due, last = fitted
        else:
            against.append(_("后面已经答应借给别人了。"))
    if against and not anyway:
        return against
    reminders.withdraw_loan_reminder(loan, now)
    loan.due_on, loan.renewals, loan.overruled = due, loan.renewals + 1, loan.overruled or bool(against)
    loan.ends_at, loan.reminder = None if item.is_book else end_of_day(last), Loan.Reminder.NONE
    loan.save()
    if any(one.state in WAITING_STATES for one in others):
        recheck_item_reservations(item, now)
    return []


def renew_loan(*, loan: Loan, by: Viewer, now: datetime, anyway: bool = False) -> Loan:
    """Extend a loan; with `anyway` a keeper overrides the objections."""
    with transaction.atomic():
        loan = lock_loan(loan, by, now, hers_too=not anyway)
        require(loan.state == State.OUT, _("现在没有借着，不用续借。"))
        against = _try_renewal(loan, now, anyway=anyway)
        require(not against, " ".join(against))
    return loan


def hand_over_reservation(*, loan: Loan, copy: Copy, by: Viewer, now: datetime, look: str = "") -> None:
    """Lend a reserved copy to the borrower or to whoever delivers it, without the borrower's card."""
    with transaction.atomic():
        loan = lock_loan(loan, by, now)
        if loan.state == State.OUT:
            return
        require(loan.state == State.READY and loan.person and copy.item_id == loan.item_id, _("这一件现在不能交出去。"))
        assert loan.person  # noqa: S101 - said above
        due = loan.item.is_book or _find_due_reservation(loan.item, loan.person, [loan], now)
        require(due, _("不是约好的日子，最早可以提前一天来拿。"))
        lent = lend_copy(copy=copy, person=loan.person, station=loan.station, by=by, now=now, anyway=True, look=look)
        require(lent.loan, " ".join(lent.against))


def record_return_condition(
    *, loan: Loan, by: Viewer, now: datetime, look: str = "", photo: bytes = b"", broken: bool = False
) -> None:
    """Return a copy if it is still out and record its condition; a `broken` copy is no longer lent."""
    with station_transaction(loan.station.place_path, by=by, now=now) as acts:
        loan = lock_loan(loan, by, now)
        require(loan.copy and loan.state in (State.OUT, State.BACK), _("这一件还没有交出去。"))
        assert loan.copy  # noqa: S101 - said above
        require(not broken or collapse_whitespace(look) or photo, _("请写一句哪里坏了，或者拍一张照片。"))
        changes: dict[str, object] = {"look_back": collapse_whitespace(look)} if collapse_whitespace(look) else {}
        if photo and loan.photo_id is None:
            changes["photo"] = file = attachments.create_attachment(acts.thread, photo, role="damage", now=now)
            acts.add_entry("thing_photographed", name=loan.station.facility.name, file=file.sha256)
        if broken:
            Copy.objects.filter(pk=loan.copy.pk, state=Copy.State.KEPT).update(state=Copy.State.BROKEN)
        if loan.state == State.OUT:
            return_copy(copy=loan.copy, station=loan.station, by=by, now=now)
        Loan.objects.filter(pk=loan.pk).update(**changes)
        assign_free_copies(loan.item, now)
        recheck_item_reservations(loan.item, now)


def mark_loan_lost(*, loan: Loan, by: Viewer, now: datetime) -> None:
    """Record a borrowed copy as lost; the loss is counted but has no consequence for the borrower."""
    with transaction.atomic():
        loan = lock_loan(loan, by, now)
        if loan.state == State.OUT:
            Copy.objects.filter(pk=loan.copy_id or 0).update(state=Copy.State.LOST, box=None)
            close_loan(loan, State.LOST, now)
            reminders.withdraw_loan_reminder(loan, now)
            recheck_item_reservations(loan.item, now)
