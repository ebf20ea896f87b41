"""Lending and returning books and things."""

from __future__ import annotations

from copy import copy as clone
from dataclasses import dataclass, field
from datetime import date, datetime, timedelta
from typing import NamedTuple
from uuid import uuid4

from django.db import transaction
from django.db.models import Max, Q
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from mulin.apps.sharing.actions import notices, reminders
from mulin.apps.sharing.actions.renewals import try_loan_renewal
from mulin.apps.sharing.actions.stations import open_lending_register_transaction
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
from mulin.apps.sharing.queries.due_dates import compute_due_date, fit_due_date_around_reservations
from mulin.apps.sharing.queries.scanning import is_out
from mulin.apps.sharing.queries.stations import get_lending_terms, require_station_keeper
from mulin.apps.sharing.rules.lending_terms import LendingTerms, get_requested_loan_period
from mulin.core.access.second_person import require_second_person
from mulin.core.dates import end_of_day, start_of_day, to_act_moment, to_deadline_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.people.rules.own_record import is_own_record
from mulin.core.people.rules.presence import describe_departure, has_departed
from mulin.core.places.normalization import collapse_whitespace
from mulin.core.places.open_days import OpenDays
from mulin.core.records import attachments
from mulin.core.records.act_days import compute_act_moment
from mulin.core.records.day_corrections import record_date_correction
from mulin.core.refusals import Refusal, require

State = Loan.State
DAY = timedelta(days=1)
_KINDS_RESERVED_BY_DAY = (ItemKind.TOOL, ItemKind.VEHICLE)
# A copy lent this recently has not been brought back: two counters scanned it at the same time.
SIMULTANEOUS_SCAN_WINDOW = timedelta(seconds=5)


@dataclass
class LendResult:
    """The result of scanning a copy for a borrower.

    `loan` is the current loan, or a place in the queue if somebody else was faster. Without a loan,
    `objections` lists the reasons; a keeper may override them unless `cannot_override` is set.
    """

    loan: Loan | None = None
    was_returned_first: bool = False  # the copy was still recorded as on loan
    already_borrowed: bool = False  # this borrower had the copy, so the scan counted as a request to renew
    objections: list[str] = field(default_factory=list)
    cannot_override: bool = False


@dataclass(frozen=True)
class ReturnResult:
    """The result of returning a copy: the loan that ended, whether it had been lost, and who is next."""

    copy: Copy
    loan: Loan | None
    was_lost: bool
    reserved_for: Loan | None  # the request for which the copy is now held at this station
    home_station_request: Loan | None = None  # a request that waits for the copy at its home station


def _lock_scanned_copy(copy: Copy, station: Station) -> Copy:
    """Lock a copy's item and reload the copy; refuse a withdrawn copy, or a non-book away from its station."""
    item = lock_item(copy.item_id)
    locked_copy = Copy.objects.get(pk=copy.pk)
    locked_copy.item = item
    if not item.is_book and locked_copy.home_id != station.pk:
        raise Refusal(_("%(thing)s属于%(home)s，请到该借用点办理借还。") % {"thing": item, "home": locked_copy.home})
    if locked_copy.state == Copy.State.WITHDRAWN:
        raise Refusal(_("%(thing)s已剔除。如需外借，请先在馆藏清单中变更状态。") % {"thing": item})
    return locked_copy


def _put_copy_on_shelf(copy: Copy, station: Station, now: datetime) -> None:
    if copy.state == Copy.State.LOST:  # found again, so its loan no longer counts as a loss
        copy.loans.filter(state=State.LOST).update(state=State.BACK)
    # Books move between stations in boxes. A copy that turns up at another station, or while its box is on the way, has
    # been taken out of that box.
    has_left_its_box = copy.station_id != station.pk or copy.state == Copy.State.TRAVELLING
    if has_left_its_box:
        copy.box = None
    if copy.state != Copy.State.BROKEN:
        copy.state = Copy.State.KEPT  # in good order, whether on the shelf or on loan
    copy.station = station
    copy.seen_at = now
    copy.save(update_fields=["state", "station", "box", "seen_at"])


def _is_reserved_for_later(loan: Loan, now: datetime) -> bool:
    starts_at, _ends_at = get_requested_loan_period(loan)
    return starts_at > now


def _end_loan(loan: Loan, by: Viewer, now: datetime, on: date | None) -> None:
    """Close a returned loan; a room's key returned before the booked time leaves the room reserved."""
    if loan.item.kind == ItemKind.ROOM and _is_reserved_for_later(loan, now):
        _starts_at, ends_at = get_requested_loan_period(loan)
        loan.state = State.READY
        loan.copy = None
        loan.out_at = None
        loan.due_on = to_deadline_day(ends_at)
        loan.save()
    else:
        returned_at = compute_act_moment(on, since=loan.out_at or now, now=now)
        close_loan(loan, State.BACK, now)
        _date_loan_end_back(loan, gettext_noop("归还时间"), returned_at, by, now)

    reminders.withdraw_loan_reminder(loan, now)


def _find_current_loan(copy: Copy, open_loans: list[Loan]) -> Loan | None:
    """Return the loan on which a copy is out, if there is one."""
    return next((loan for loan in open_loans if loan.copy_id == copy.pk and loan.state == State.OUT), None)


def _was_just_lent(loan: Loan, now: datetime) -> bool:
    return loan.out_at is not None and now - loan.out_at < SIMULTANEOUS_SCAN_WINDOW


def return_copy(*, copy: Copy, station: Station, by: Viewer, now: datetime, on: date | None = None) -> ReturnResult:
    """Record that a copy is back at a station; repeating the scan, or scanning a copy not on loan, is harmless."""
    require_station_keeper(by, station, now)
    with transaction.atomic():
        copy = _lock_scanned_copy(copy, station)
        open_loans = list(copy.item.loans.filter(state__in=OPEN_STATES))
        was_lost = copy.state == Copy.State.LOST
        loan = _find_current_loan(copy, open_loans)
        if loan:
            _end_loan(loan, by, now, on)

        _put_copy_on_shelf(copy, station, now)
        if not any(open_loan.state in WAITING_STATES for open_loan in open_loans):
            return ReturnResult(copy, loan, was_lost, reserved_for=None)

        assign_free_copies(copy.item, now)
        recheck_item_reservations(copy.item, now)
        reserved_for = copy.loans.filter(state=State.READY).select_related("person").first()
        home_request = None if reserved_for else loans.find_request_at_home_station(copy)
        return ReturnResult(copy, loan, was_lost, reserved_for, home_request)


def _list_item_and_borrower_loans(item: Item, person: Person) -> list[Loan]:
    open_loans = Loan.objects.filter(Q(item=item) | Q(person=person), state__in=OPEN_STATES).select_related("item")
    return list(open_loans.order_by("asked_at", "pk"))


def _renew_scanned_loan(loan: Loan, by: Viewer, now: datetime, on: date | None, *, override: bool) -> LendResult:
    objections = try_loan_renewal(loan, by, now, on, override=override)
    renewed_loan = None if objections else loan
    return LendResult(renewed_loan, already_borrowed=True, objections=objections)


def _is_renewal_scan(current_loan: Loan, item: Item, person: Person, open_loans: list[Loan], now: datetime) -> bool:
    """Return whether scanning a copy that is out on `current_loan` asks to renew that loan.

    It does if `person` is the one who has the copy. The exception is a borrower whose next reservation of the item is
    due: they get a new loan for that reservation.
    """
    if current_loan.person_id != person.pk:
        return False

    reservation = _find_due_reservation(item, person, open_loans, now)
    if reservation is None:
        return True
    # A piece that is scanned twice must not use up the rest of its own reservation.
    return reservation.series == current_loan.series and _get_last_reserved_day(reservation) <= current_loan.due_on


def _is_recorded_in_stock_at(copy: Copy, station: Station) -> bool:
    return copy.station_id == station.pk and copy.state == Copy.State.KEPT


def _compute_lending_time(copy: Copy, on: date | None, now: datetime) -> datetime:
    """Return when a copy was lent, which cannot be before it last came back."""
    lent_at = to_act_moment(on, now)
    if lent_at == now:
        return now

    returned_at = copy.loans.filter(state=State.BACK).aggregate(last=Max("closed_at"))["last"] or lent_at
    require(to_local_date(returned_at) <= to_local_date(lent_at), _("该时段内此件已记为借给他人，请先更正那条记录。"))
    return compute_act_moment(on, since=returned_at, now=now)


def lend_copy(
    *,
    copy: Copy,
    person: Person,
    station: Station,
    by: Viewer,
    now: datetime,
    on: date | None = None,
    override: bool = False,
    condition_note: str = "",
) -> LendResult:
    """Lend a copy that a keeper has scanned at the counter for `person`.

    If the copy is still recorded as on loan, the scan is a renewal, a clash with a scan at another counter, or else
    a return followed by a new loan. With `on`, all of that happened on an earlier day.
    """
    require_station_keeper(by, station, now)
    with transaction.atomic():
        copy = _lock_scanned_copy(copy, station)
        open_loans = _list_item_and_borrower_loans(copy.item, person)
        current_loan = _find_current_loan(copy, open_loans)
        was_on_loan = current_loan is not None
        if current_loan:
            if _is_renewal_scan(current_loan, copy.item, person, open_loans, now):
                return _renew_scanned_loan(current_loan, by, now, on, override=override)
            is_happening_now = to_act_moment(on, now) == now
            if is_happening_now and current_loan.person_id != person.pk and _was_just_lent(current_loan, now):
                return _handle_simultaneous_scan(copy.item, person, station, open_loans, now)
            _end_loan(current_loan, by, now, on)

        # The copy is at the counter, so records that place it anywhere else are corrected before it is lent.
        if was_on_loan or not _is_recorded_in_stock_at(copy, station):
            _put_copy_on_shelf(copy, station, now)
            assign_free_copies(copy.item, now)
            # Reload the loans, because one may have ended and the copy may now be held for a waiting reader.
            open_loans = _list_item_and_borrower_loans(copy.item, person)

        lent_at = _compute_lending_time(copy, on, now)
        if not copy.item.is_book and is_own_record(person, by):
            reservation = _find_due_reservation(copy.item, person, open_loans, lent_at)  # somebody else agreed to it
            require_second_person(
                by,
                "things.lend",
                station.place_path,
                is_barred=lambda viewer: not reservation and is_own_record(person, viewer),
                why=_("不能为本人办理借出，请由其他管理员或社工办理。"),
            )

        lend_result = _check_out_copy(
            copy, person, station, open_loans, now, lent_at=lent_at, override=override, condition_note=condition_note
        )
        if lend_result.loan:
            record_date_correction(lend_result.loan, gettext_noop("借出时间"), now, lent_at, ref=by.ref, now=now)
        lend_result.was_returned_first = was_on_loan
        return lend_result


def _list_borrower_requests(item: Item, person: Person, open_loans: list[Loan]) -> list[Loan]:
    return [
        loan
        for loan in open_loans
        if loan.item_id == item.pk and loan.person_id == person.pk and loan.state in WAITING_STATES
    ]


def _find_due_reservation(item: Item, person: Person, open_loans: list[Loan], now: datetime) -> Loan | None:
    """Return the person's approved reservation that starts by tomorrow or before the station next opens."""
    reservations = [
        loan
        for loan in _list_borrower_requests(item, person, open_loans)
        if loan.state == State.READY and not item.is_book
    ]
    due_reservations = [reservation for reservation in reservations if _may_collect(item, reservation, now)]
    return min(due_reservations, key=get_requested_loan_period, default=None)


def _may_collect(item: Item, reservation: Loan, now: datetime) -> bool:
    tomorrow = to_local_date(now) + DAY
    next_open_day = OpenDays().find_next_open_day(item.station.facility, tomorrow) or tomorrow
    # For example, on a Friday this covers reservations that start by Saturday, or by Sunday if the station is shut
    # until Monday.
    latest_start = max(end_of_day(tomorrow), start_of_day(next_open_day))

    starts_at, ends_at = get_requested_loan_period(reservation)
    return starts_at < latest_start and now < ends_at


def _take_piece(reservation: Loan) -> Loan:
    """Return the unsaved loan for one piece of a reservation, which keeps the rest; its last piece is itself."""
    if reservation.quantity == 1:
        return reservation

    piece = clone(reservation)
    piece.pk = None
    piece.uuid = uuid4()
    piece.quantity = 1
    reservation.quantity -= 1
    reservation.save(update_fields=["quantity"])
    return piece


def _list_loans_beside_piece(item: Item, request: Loan | None, open_loans: list[Loan]) -> list[Loan]:
    """Return the item's open loans that one piece of a request must leave room for, such as its other pieces."""
    other_loans = [other for other in open_loans if other.item_id == item.pk and other != request]
    if request is None or request.quantity == 1:
        return other_loans

    rest = clone(request)
    rest.quantity -= 1
    return [*other_loans, rest]


def _handle_simultaneous_scan(
    item: Item, person: Person, station: Station, open_loans: list[Loan], now: datetime
) -> LendResult:
    """Handle a copy that somebody else just borrowed: join the waiting list for a book, refuse other items."""
    if not item.is_book:
        return LendResult(objections=[_("刚被他人借走。")], cannot_override=True)

    own_requests = _list_borrower_requests(item, person, open_loans)
    loan = own_requests[0] if own_requests else build_loan_request(item, person, station, now)
    loan.save()
    assign_free_copies(item, now)
    return LendResult(loan)


def _list_reasons_against_lending(
    copy: Copy, person: Person, terms: LendingTerms, open_loans: list[Loan], *, has_reservation: bool
) -> list[str]:
    """Return the reasons against lending a copy that a keeper may override."""
    own_loans = [loan for loan in open_loans if loan.person_id == person.pk and loan.state == State.OUT]
    borrowed_count = len({loan.occasion for loan in own_loans if loan.item.kind == copy.item.kind})
    held_for_another = any(loan.copy_id == copy.pk and loan.person_id != person.pk for loan in open_loans)
    held_for_borrower = any(loan.copy_id == copy.pk and loan.person_id == person.pk for loan in open_loans)
    home_request = None
    if copy.item.is_book and not held_for_borrower:
        home_request = loans.find_request_at_home_station(copy)

    reasons = []
    if home_request and home_request.person_id != person.pk:
        reasons.append(_("%(station)s有读者预约了此书，请送回。") % {"station": home_request.station})
    if not has_reservation:
        reasons.append(terms.describe_quantity_objection(borrowed_count))
    if has_departed(person):
        reasons.append(describe_departure(person))
    if held_for_another:
        reasons.append(_("此书已为排队在前的读者预留。"))
    if copy.state == Copy.State.BROKEN:
        reasons.append(_("该件损坏待修。"))
    return [reason for reason in reasons if reason]  # the objection to the quantity is empty if there is none


def _get_last_reserved_day(reservation: Loan) -> date:
    _starts_at, ends_at = get_requested_loan_period(reservation)
    return to_deadline_day(ends_at)


def _save_as_checked_out(
    loan: Loan, copy: Copy, station: Station, lent_at: datetime, *, due_on: date, condition_note: str, overruled: bool
) -> None:
    loan.state = State.OUT
    loan.copy = copy
    loan.station = station
    loan.from_path = copy.place_path
    loan.out_at = lent_at
    loan.due_on = due_on
    loan.look_out = collapse_whitespace(condition_note)
    loan.overruled = loan.overruled or overruled

    # These belonged to the wait for collection.
    loan.untold = False
    loan.fetch_on = None
    loan.reminder = Loan.Reminder.NONE
    loan.save()


class _LoanPeriod(NamedTuple):
    """How long a new loan runs."""

    last_day: date  # the last day of the lending period
    due_on: date  # the day of return, which also allows for the station's opening days
    is_taken_today: bool = False  # somebody else has reserved the item for today


def _plan_loan_period(
    item: Item,
    station: Station,
    terms: LendingTerms,
    now: datetime,
    *,
    reservation: Loan | None,
    other_loans: list[Loan],
) -> _LoanPeriod:
    """Return the period of a new loan: the one that was reserved, or else the usual one under the lending terms."""
    today = to_local_date(now)
    last_day = _get_last_reserved_day(reservation) if reservation else terms.compute_last_day(today)
    due_on = compute_due_date(station, last_day, now)
    if item.kind not in _KINDS_RESERVED_BY_DAY:
        return _LoanPeriod(last_day, due_on)

    # The loan is shortened to end before somebody else's next reservation.
    if fitted_dates := fit_due_date_around_reservations(item, station, other_loans, last_day, now):
        fitted_due_on, fitted_last_day = fitted_dates
        return _LoanPeriod(fitted_last_day, fitted_due_on)

    # Not even today is free, but a keeper may lend the item anyway. A borrower whose own reservation was approved then
    # keeps the approved period, and anybody else has it for today only.
    if reservation:
        return _LoanPeriod(last_day, due_on, is_taken_today=True)
    return _LoanPeriod(last_day=today, due_on=today, is_taken_today=True)


def _find_request_to_fulfil(
    item: Item, person: Person, open_loans: list[Loan], reservation: Loan | None
) -> Loan | None:
    """Return the borrower's place in a book's queue or, for anything else, their `reservation`; None without one."""
    if not item.is_book:
        return reservation
    own_requests = _list_borrower_requests(item, person, open_loans)
    return own_requests[0] if own_requests else None


def _check_out_copy(
    copy: Copy,
    person: Person,
    station: Station,
    open_loans: list[Loan],
    now: datetime,
    *,
    lent_at: datetime,
    override: bool,
    condition_note: str,
) -> LendResult:
    """Check the lending rules, then turn the borrower's request, or a new one, into a current loan.

    A request and the loan that it becomes are the same `Loan` row. For a book, the request is a place in its queue.
    For anything else, it is the `reservation` itself, which is one approved date.
    """
    item = copy.item
    lent_on = to_local_date(lent_at)
    terms = get_lending_terms(item, station, lent_on)
    reservation = _find_due_reservation(item, person, open_loans, lent_at)

    age_objection = terms.describe_age_objection(person.birth_year, lent_on, person.birth_date)
    if age_objection and item.kind == ItemKind.VEHICLE:  # a child might be hurt, so no keeper may override this
        return LendResult(objections=[age_objection], cannot_override=True)
    if item.kind == ItemKind.ROOM and reservation is None:
        return LendResult(objections=[_("场地须先预约，再领取钥匙。")], cannot_override=True)

    objections = [age_objection] if age_objection else []
    objections += _list_reasons_against_lending(
        copy, person, terms, open_loans, has_reservation=reservation is not None
    )

    fulfilled_request = _find_request_to_fulfil(item, person, open_loans, reservation)
    other_loans = _list_loans_beside_piece(item, fulfilled_request, open_loans)
    period = _plan_loan_period(item, station, terms, lent_at, reservation=reservation, other_loans=other_loans)
    if period.is_taken_today:
        objections.append(_("今天已被他人预约。"))
    if objections and not override:
        return LendResult(objections=objections)

    loan = _take_piece(fulfilled_request) if fulfilled_request else build_loan_request(item, person, station, now)
    loan.asked_at = min(loan.asked_at, lent_at)
    if item.kind in _KINDS_RESERVED_BY_DAY:
        loan.starts_at = lent_at
        loan.ends_at = end_of_day(period.last_day)
    _save_as_checked_out(
        loan, copy, station, lent_at, due_on=period.due_on, condition_note=condition_note, overruled=bool(objections)
    )
    # A notice that the book awaits collection is out of date now. A reservation's notices are kept: several dates can
    # be reserved at once, and the notices are about all of them.
    if fulfilled_request and item.is_book:
        notices.withdraw_loan_notices(loan, now)
    if any(other.state in WAITING_STATES for other in other_loans):
        assign_free_copies(item, now)
        recheck_item_reservations(item, now)

    return LendResult(loan)


def require_loan_ready(loan: Loan) -> None:
    """Refuse to hand over what is not waiting for its borrower."""
    require(loan.state == State.READY and (loan.person_id or loan.group_id), _("当前不能办理借出。"))


def _hand_over_pieces(
    reservation: Loan, copies: list[Copy], by: Viewer, now: datetime, *, on: date | None, condition_note: str
) -> None:
    """Lend copies from the shelf against an approved reservation, which needs no second check of its borrower."""
    item = reservation.item
    station = reservation.station
    lent_at = max(_compute_lending_time(copy, on, now) for copy in copies)
    terms = get_lending_terms(item, station, to_local_date(lent_at))
    other_loans = _list_loans_beside_piece(item, reservation, loans.list_open_loans(item))
    period = _plan_loan_period(item, station, terms, lent_at, reservation=reservation, other_loans=other_loans)

    for copy in copies:
        piece = _take_piece(reservation)
        piece.asked_at = min(piece.asked_at, lent_at)
        if item.kind in _KINDS_RESERVED_BY_DAY:
            piece.starts_at = lent_at
            piece.ends_at = end_of_day(period.last_day)
        _save_as_checked_out(
            piece,
            copy,
            station,
            lent_at,
            due_on=period.due_on,
            condition_note=condition_note,
            overruled=period.is_taken_today,
        )
        record_date_correction(piece, gettext_noop("借出时间"), now, lent_at, ref=by.ref, now=now)

    recheck_item_reservations(item, now)


def _choose_shelved_copies(loan: Loan, copy: Copy | None, count: int) -> list[Copy]:
    require(1 <= count <= loan.quantity, _("数量须在 1 至 %(n)s 之间。") % {"n": loan.quantity})
    shelved_copies = Copy.objects.filter(~is_out, item=loan.item, station=loan.station, state=Copy.State.KEPT)
    if copy:
        shelved_copies = shelved_copies.filter(pk=copy.pk)

    copies = list(shelved_copies.order_by("pk")[:count])
    require(len(copies) == count, _("目前在架的只有 %(n)s 件。") % {"n": len(copies)})
    return copies


def hand_over_reservation(
    *,
    loan: Loan,
    by: Viewer,
    now: datetime,
    copy: Copy | None = None,
    count: int = 1,
    on: date | None = None,
    condition_note: str = "",
) -> None:
    """Lend a reserved `copy`, or any `count` copies, to the borrower or to whoever fetches them, without a card."""
    with transaction.atomic():
        loan = lock_loan(loan, by, now)
        if loan.state == State.OUT:
            return

        require_loan_ready(loan)
        require(copy.item_id == loan.item_id if copy else not loan.item.is_book, _("当前不能办理借出。"))
        may_collect = loan.item.is_book or _may_collect(loan.item, loan, to_act_moment(on, now))
        require(may_collect, _("今天不在预约的借用时间内，最早可在借用前一天领取。"))
        if copy is None or loan.person is None:
            copies = _choose_shelved_copies(loan, copy, count)
            _hand_over_pieces(loan, copies, by, now, on=on, condition_note=condition_note)
            return

        lend_result = lend_copy(
            copy=copy,
            person=loan.person,
            station=loan.station,
            by=by,
            now=now,
            on=on,
            override=True,
            condition_note=condition_note,
        )
        require(lend_result.loan, " ".join(lend_result.objections))


def _choose_pieces(loan: Loan, count: int | None) -> list[Loan]:
    """Return `count` of the pieces that are out with a loan, or all; its own comes last, to keep its page open."""
    pieces = [*loans.list_pieces_out_with(loan), loan]
    if count is None:
        return pieces

    require(1 <= count <= len(pieces), _("数量须在 1 至 %(n)s 之间。") % {"n": len(pieces)})
    return pieces[:count]


def _date_loan_end_back(loan: Loan, label: str, ended_at: datetime, by: Viewer, now: datetime) -> None:
    """Give a loan that has just ended an earlier moment, visibly: it may decide whether the loan was overdue."""
    if ended_at < now:
        loan.closed_at = ended_at
        loan.save(update_fields=["closed_at"])
        record_date_correction(loan, label, now, ended_at, ref=by.ref, now=now)


def require_copy_handed_over(loan: Loan) -> None:
    """Refuse to record the condition of a copy that has not been lent."""
    require(loan.copy_id and loan.state in (State.OUT, State.BACK), _("该件尚未借出。"))


def record_return_condition(
    *,
    loan: Loan,
    by: Viewer,
    now: datetime,
    condition_note: str = "",
    photo: bytes = b"",
    broken: bool = False,
    count: int | None = None,
    on: date | None = None,
) -> None:
    """Take back a loan's pieces, or `count` of them, and record their condition; `broken` ones are no longer lent."""
    with open_lending_register_transaction(loan.station.place_path, by=by, now=now) as entries:
        loan = lock_loan(loan, by, now)
        require_copy_handed_over(loan)
        pieces = _choose_pieces(loan, count)
        condition_note = collapse_whitespace(condition_note)
        require(not broken or condition_note or photo, _("请填写损坏情况，或上传照片。"))

        # `look_back` is the condition on return, as `look_out` is at lending.
        changes: dict[str, object] = {"look_back": condition_note} if condition_note else {}
        if photo and loan.photo_id is None:
            attachment = attachments.create_attachment(entries.thread, photo, role="damage", now=now)
            changes["photo"] = attachment
            entries.add_entry("thing_photographed", name=loan.station.facility.name, file=attachment.sha256)
        if broken:  # a copy in good order is KEPT even while on loan; a lost or withdrawn one keeps its state
            copies = Copy.objects.filter(
                pk__in=[piece.copy_id for piece in pieces if piece.copy_id], state=Copy.State.KEPT
            )
            copies.update(state=Copy.State.BROKEN)
        for piece in pieces:
            if piece.state == State.OUT and piece.copy:
                return_copy(copy=piece.copy, station=loan.station, by=by, now=now, on=on)

        Loan.objects.filter(pk__in=[piece.pk for piece in pieces]).update(**changes)
        assign_free_copies(loan.item, now)
        recheck_item_reservations(loan.item, now)


def require_loan_losable(loan: Loan) -> None:
    """Refuse to record the loss of what is not on loan, as when a colleague has just taken it back."""
    require(loan.state == State.OUT, _("当前未借出，不能登记遗失。"))


def mark_loan_lost(*, loan: Loan, by: Viewer, now: datetime, on: date | None = None, count: int | None = None) -> None:
    """Record a loan's pieces, or `count` of them, as lost; that is counted but has no consequence for the borrower."""
    with transaction.atomic():
        loan = lock_loan(loan, by, now)
        if loan.state == State.LOST:
            return
        require_loan_losable(loan)

        lost_at = compute_act_moment(on, since=loan.out_at or now, now=now)
        pieces = _choose_pieces(loan, count)
        Copy.objects.filter(pk__in=[piece.copy_id for piece in pieces if piece.copy_id]).update(
            state=Copy.State.LOST, box=None
        )
        for piece in pieces:
            close_loan(piece, State.LOST, now)
            _date_loan_end_back(piece, gettext_noop("遗失日期"), lost_at, by, now)
            reminders.withdraw_loan_reminder(piece, now)

        recheck_item_reservations(loan.item, now)
