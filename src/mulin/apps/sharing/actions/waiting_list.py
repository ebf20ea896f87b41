"""Queueing for a book, home delivery, and cancelling a loan request.

A loan goes from ASKED (in the queue) to READY (a copy is held) to OUT. WAITING_STATES are ASKED and READY, in which
the reader does not have the book yet. HOLDING_STATES are READY and OUT, in which the loan ties up a copy.

A reader's time to collect a held book starts only when the notice has reached them. Until then the loan is `untold`
and its `due_on` is provisional: `response_deadlines` keeps moving that day on, and clears the flag on delivery.

Whoever changes an item's loans holds the lock on the item's row, so simultaneous changes take turns.
"""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from django.db import transaction
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.apps.sharing.actions import notices, response_deadlines
from mulin.apps.sharing.models import HOLDING_STATES, WAITING_STATES, Copy, Item, ItemKind, Loan, Station
from mulin.apps.sharing.queries import loans
from mulin.apps.sharing.queries.catalogue import GONE_STATES
from mulin.apps.sharing.queries.stations import LEND_PERMISSION, get_lending_terms, is_station_keeper
from mulin.apps.sharing.rules.lending_terms import QUEUE_PERIOD
from mulin.core.access.second_person import require_second_person
from mulin.core.dates import to_local_date
from mulin.core.events import BringingCalledOff, BringingWanted, publish_event
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.groups.models import Group
from mulin.core.notifications import arrangement_checks
from mulin.core.people.models import Person
from mulin.core.people.rules.presence import require_not_departed
from mulin.core.places.open_days import is_permanently_closed
from mulin.core.places.queries import get_community_path
from mulin.core.refusals import require

State = Loan.State
WATCH = "sharing.setback"  # the name under which this app's check of loans is registered with `arrangement_checks`


def lock_item(item: int) -> Item:
    """Lock and return the catalogue item with this primary key, until the transaction ends."""
    return Item.objects.select_for_update(no_key=True).get(pk=item)


def lock_loan(loan: Loan, by: Viewer, now: datetime, *, allow_borrower: bool = False) -> Loan:
    """Lock a loan's item and reload the loan; 404 unless the actor is a keeper or, if allowed, the borrower."""
    lock_item(loan.item_id)
    locked_loan = Loan.objects.select_related(*loans.JOINS).get(pk=loan.pk)
    is_allowed_borrower = allow_borrower and _is_actor_borrower(locked_loan, by)
    if not (is_allowed_borrower or is_station_keeper(by, locked_loan.station, now)):
        raise Http404
    return locked_loan


def is_actor_this_person(person: Person | None, by: Viewer) -> bool:
    """Return whether the user who is acting is the given resident."""
    return person is not None and str(person.uuid) == by.person


def _is_actor_borrower(loan: Loan, by: Viewer) -> bool:
    """Return whether the actor is a loan's borrower or, for a loan in a group's name, a worker of the group's place."""
    if loan.person is None and loan.group is not None:
        return by.can(LEND_PERMISSION, loan.group.place_path)
    return is_actor_this_person(loan.person, by)


def build_loan_request(item: Item, borrower: Person | Group, station: Station, now: datetime) -> Loan:
    """Build an unsaved loan in the requested state."""
    return Loan(
        item=item,
        person=borrower if isinstance(borrower, Person) else None,
        group=borrower if isinstance(borrower, Group) else None,
        station=station,
        from_path=station.place_path,
        to_path=get_community_path(borrower.place_path),
        state=State.ASKED,
        asked_at=now,
        due_on=to_local_date(now) + QUEUE_PERIOD,
    )


def require_may_request_loan(borrower: Person | Group, station: Station, by: Viewer, now: datetime) -> None:
    """Refuse a loan request by a former resident, at a closed station, or by an actor without permission.

    The actor must be the borrower, a worker of the borrower's place, or a keeper of the station.
    """
    person = borrower if isinstance(borrower, Person) else None
    is_allowed = (
        is_actor_this_person(person, by)
        or by.can(LEND_PERMISSION, borrower.place_path)
        or is_station_keeper(by, station, now)
    )
    require(is_allowed, _("代其他社区的居民借用时，只能选择您管理的借用点。"))
    if person:
        require_not_departed(person)
    require(
        not is_permanently_closed(station.facility, to_local_date(now)),
        _("%(station)s已停用，请到其他借用点借用。") % {"station": station},
    )


def recheck_item_reservations(item: Item, now: datetime) -> None:
    """Check at once whether the reservations of a locked item can still be honoured.

    `check_arrangements` records a "setback" for each one that cannot, and notifies the people concerned. The
    arguments limit it to this app's check and to what depends on this item.
    """
    if item.loans.filter(state__in=WAITING_STATES).exists():
        arrangement_checks.check_arrangements(now=now, only=WATCH, on=item)


def _require_terms_allow_request(
    item: Item, person: Person, station: Station, borrower_loans: list[Loan], *, by: Viewer, now: datetime
) -> None:
    """Refuse a borrower of the wrong age, or one with too many requests unless a keeper enters it."""
    terms = get_lending_terms(item, station, to_local_date(now))
    objection = terms.describe_age_objection(person.birth_year, to_local_date(now), person.birth_date)
    if not objection and not is_station_keeper(by, station, now):
        waiting_count = sum(loan.state in WAITING_STATES for loan in borrower_loans)
        objection = terms.describe_quantity_objection(waiting_count)
    require(not objection, objection)


def request_book(
    *, item: Item, person: Person, station: Station, by: Viewer, now: datetime, to_door: bool = False
) -> Loan:
    """Request a book at a station: hold a free copy, or else queue; asking again keeps the queue position."""
    require_may_request_loan(person, station, by, now)
    with transaction.atomic():
        item = lock_item(item.pk)
        station_copies = Copy.objects.filter(item=item, station=station).exclude(state__in=GONE_STATES)
        require(item.is_book and station_copies.exists(), _("该借用点没有此书。"))

        borrower_loans = list(
            Loan.objects.filter(person=person, item__kind=ItemKind.BOOK, state__in=(State.ASKED, *HOLDING_STATES))
        )
        loan = next((other for other in borrower_loans if other.item_id == item.pk), None)
        if loan is None:
            _require_terms_allow_request(item, person, station, borrower_loans, by=by, now=now)
            loan = build_loan_request(item, person, station, now)

        require(loan.state != State.OUT, _("该读者已借阅此书。"))
        if to_door and not loan.to_door:
            loan.to_door = True
            if loan.state == State.READY:
                # The held book is now delivered, so the notice to collect it is withdrawn and no longer awaited.
                loan.untold = False
                notices.withdraw_loan_notices(loan, now)
                _request_home_delivery(loan, now)

        loan.save()
        assign_free_copies(item, now, by=by)
        return Loan.objects.select_related(*loans.JOINS).get(pk=loan.pk)


def _return_loan_to_queue(loan: Loan, now: datetime) -> None:
    loan.state = State.ASKED
    loan.copy = None
    loan.due_on = to_local_date(now) + QUEUE_PERIOD
    loan.untold = False
    loan.save()
    notices.withdraw_loan_notices(loan, now)
    _cancel_home_delivery(loan, now)


def _hold_copy_for_reader(loan: Loan, copy_id: int, now: datetime, by: Viewer) -> None:
    loan.due_on = response_deadlines.compute_response_deadline(loan, now)
    loan.state = State.READY
    loan.copy_id = copy_id
    must_collect = not loan.to_door  # a book that is delivered to the door needs no notice to collect it
    loan.untold = must_collect
    loan.save()
    if loan.to_door:
        notices.notify_borrower(loan, notices.WILL_BE_DELIVERED, now, by=by)
        _request_home_delivery(loan, now)
    else:
        response_deadlines.notify_of_deadline(loan, now, by=by)


def assign_free_copies(item: Item, now: datetime, *, by: Viewer = SYSTEM) -> None:
    """Assign the free copies of a locked book to the readers who have waited longest.

    A reader whose held copy has gone goes back into the queue at the old position, and is told.
    """
    open_loans = loans.list_open_loans(item) if item.is_book else []
    waiting_loans = [loan for loan in open_loans if loan.state in WAITING_STATES]
    if not waiting_loans:
        return

    lendable_copies = Copy.objects.filter(item=item, state=Copy.State.KEPT).order_by("pk")
    lent_copy_ids = [loan.copy_id for loan in open_loans if loan.state == State.OUT and loan.copy_id]
    station_by_free_copy = dict(lendable_copies.exclude(pk__in=lent_copy_ids).values_list("pk", "station"))

    # First, each reader keeps the held copy if it is still there, or else goes back into the queue.
    loans_that_held_a_copy = [loan for loan in waiting_loans if loan.copy_id]
    for loan in loans_that_held_a_copy:
        if loan.copy_id and station_by_free_copy.get(loan.copy_id) == loan.station_id:
            del station_by_free_copy[loan.copy_id]
        else:
            _return_loan_to_queue(loan, now)

    # Then the copies that are left go to the queue, in its order.
    for loan in waiting_loans:
        if loan.state != State.ASKED:
            continue

        free_ids = (free_id for free_id, station_id in station_by_free_copy.items() if station_id == loan.station_id)
        copy_id = next(free_ids, None)
        if copy_id:
            del station_by_free_copy[copy_id]
            _hold_copy_for_reader(loan, copy_id, now, by)
        elif loan in loans_that_held_a_copy:
            notices.notify_borrower(loan, notices.NO_LONGER_THERE, now, by=by)


def assign_copies_to_waiting_readers(items: Iterable[int], now: datetime) -> None:
    """Assign free copies to waiting readers, for each of these items that has a queue."""
    items_with_queue = set(
        Loan.objects.filter(state__in=WAITING_STATES, item__kind=ItemKind.BOOK).values_list("item", flat=True)
    )
    # Items are locked in key order, to avoid deadlocks.
    for item_id in sorted(items_with_queue.intersection(items)):
        assign_free_copies(lock_item(item_id), now)


def _request_home_delivery(loan: Loan, now: datetime, *, is_return: bool = False) -> None:
    if loan.person:
        publish_event(BringingWanted(str(loan.person.uuid), loan.station.facility.name, back=is_return, at=now))


def _cancel_home_delivery(loan: Loan, now: datetime) -> None:
    """Cancel a borrower's home delivery unless another loan from the same station still needs it."""
    if not loan.to_door or loan.person is None:
        return

    deliveries = Loan.objects.filter(
        person=loan.person, station=loan.station_id, to_door=True, state__in=HOLDING_STATES
    )
    if not deliveries.exists():
        publish_event(BringingCalledOff(str(loan.person.uuid), loan.station.facility.name, now))


def require_pickup_possible(loan: Loan) -> None:
    """Refuse a pickup unless a book is on loan to somebody who still lives here."""
    require(loan.state == State.OUT and loan.item.is_book, _("此书当前未借出。"))
    require(loan.person and not loan.person.left_on, _("借用人已不在本地居住。"))


def request_book_pickup_from_home(*, loan: Loan, by: Viewer, now: datetime) -> None:
    """Ask for a neighbour to collect a borrowed book from the borrower's home."""
    with transaction.atomic():
        loan = lock_loan(loan, by, now, allow_borrower=True)
        require_pickup_possible(loan)
        loan.to_door = True
        loan.save(update_fields=["to_door"])
        _request_home_delivery(loan, now, is_return=True)


def close_loan(loan: Loan, state: str, now: datetime, reason: str = "") -> None:
    """End a loan whose item is locked, which starts the period after which the borrower is anonymised.

    An `answer` or `out_at` that the caller has set on the loan is saved too.
    """
    loan.state = state
    loan.why = reason
    loan.closed_at = now
    loan.save(update_fields=["state", "why", "closed_at", "answer", "out_at"])
    _cancel_home_delivery(loan, now)


def require_no_competing_request(ended_loans: list[Loan], by: Viewer, now: datetime) -> None:
    """Refuse if the keeper who ends somebody's reservation has a request of their own for the same dates."""
    if not ended_loans:
        return

    open_loans = loans.list_open_loans(ended_loans[0].item)

    def is_competing(keeper: Viewer) -> bool:
        own_requests = [loan for loan in open_loans if is_actor_this_person(loan.person, keeper)]
        return any(loans.list_competing_requests(loan, own_requests, now) for loan in ended_loans)

    require_second_person(
        by,
        "things.lend",
        ended_loans[0].station.place_path,
        is_barred=is_competing,
        why=_("您本人也申请了同一天，该申请须由其他人审核。"),
    )


def require_request_waiting(*dates: Loan) -> None:
    """Refuse to cancel or decline a request unless one of these dates still waits for an answer or a handover."""
    is_waiting = any(request.state in WAITING_STATES for request in dates)
    require(is_waiting, _("该申请已不在等待中，未能取消。请刷新页面查看。"))


def cancel_loan_request(*, loan: Loan, by: Viewer, now: datetime, whole_series: bool = False) -> None:
    """Cancel one date of a loan request, or with `whole_series` every date that is still to come.

    The borrower is notified if a keeper cancels on their behalf.
    """
    with transaction.atomic():
        loan = lock_loan(loan, by, now, allow_borrower=True)
        waiting_dates = Loan.objects.filter(series=loan.series, state__in=WAITING_STATES)
        dates_to_cancel = list(waiting_dates if whole_series else waiting_dates.filter(pk=loan.pk))
        # A request that is dropped already is as the user wants it, as after a second press.
        if loan.state != State.DROPPED:
            require_request_waiting(*dates_to_cancel)
        if not is_actor_this_person(loan.person, by):
            require_no_competing_request(dates_to_cancel, by, now)

        for request in dates_to_cancel:
            close_loan(request, State.DROPPED, now)

        if dates_to_cancel:
            if not waiting_dates.all().exists():  # `all` asks the database again, past the cached rows
                notices.withdraw_loan_notices(loan, now)
            notices.notify_borrower(loan, notices.DROPPED, now, by=by)

        assign_free_copies(loan.item, now)
