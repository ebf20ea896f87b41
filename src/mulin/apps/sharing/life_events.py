"""Effects of departures and merges on loans.

`actions/request_expiry.py` cancels a departed person's requests and, after a mistake, reopens them in their
old order. This module restores what had already been promised: a held copy or an approved date.
"""

from __future__ import annotations

from collections.abc import Iterator
from datetime import date, datetime

from django.db.models import QuerySet
from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.apps.sharing.actions import notices
from mulin.apps.sharing.actions.reservations import format_replacement_borrower_key, list_unavailable_reservation_dates
from mulin.apps.sharing.actions.waiting_list import assign_free_copies, lock_item
from mulin.apps.sharing.models import OPEN_STATES, WAITING_STATES, Copy, ItemKind, Loan
from mulin.apps.sharing.queries import loans
from mulin.apps.sharing.rules.lending_terms import QUEUE_PERIOD
from mulin.core.dates import to_local_date
from mulin.core.groups.queries import list_office_holders
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.notifications import delivery_records
from mulin.core.people.life_events import DepartureContext, DepartureUndoContext
from mulin.core.people.merging import MergeContext
from mulin.core.people.models import Person

State = Loan.State


def list_waiting_loans(_now: datetime) -> QuerySet[Loan]:
    return Loan.objects.filter(state__in=WAITING_STATES)


def save_reservations_for_undo(work: DepartureContext) -> None:
    """Note the departing person's reservations, and warn each group on whose behalf one was made.

    `request_expiry` reopens ASKED requests by itself, so a room or thing needs a note only if it was approved (READY).
    A book always needs one, because a copy may go to a reader further back in the queue and must then be taken back.
    """
    waiting_loans = list(
        list_waiting_loans(work.now).filter(person=work.person).select_related(*loans.JOINS).order_by("pk")
    )
    for loan in waiting_loans:
        # A note holds the loan's id, its state and, for a book, the ids of the loans that have a copy held right now.
        if loan.item.is_book:
            promised_ids = Loan.objects.filter(item=loan.item_id, state=State.READY).values_list("pk", flat=True)
            work.add_undo_note([loan.pk, loan.state, sorted(promised_ids)])
        elif loan.state == State.READY:
            work.add_undo_note([loan.pk, loan.state, []])

    _ask_groups_for_new_borrowers(work, waiting_loans)


def _ask_groups_for_new_borrowers(work: DepartureContext, waiting_loans: list[Loan]) -> None:
    one_loan_per_request = {loan.series: loan for loan in waiting_loans}
    for loan in one_loan_per_request.values():
        if group := loan.group:
            office_holders = list_office_holders(group, to_local_date(work.now)).select_related("person")
            work.notify_affected(
                [office.person for office in office_holders if office.person],
                f"代“{group.name}”借用{loan.item}的经办人已无法办理，预约已取消。如仍需使用，请另派一人重新预约。",
                undone=f"此前通知有误：“{group.name}”借用{loan.item}的预约仍然有效。",
                subject=str(loan.series),
            )
            work.open_vacancy(
                format_replacement_borrower_key(group.pk, loan.item_id),
                f"{group.name}借用{loan.item}的经办人",
                place_path=group.place_path,
                url=reverse("sharing:item", args=[loan.item.uuid]),
                url_verb="things.lend",
            )


def restore_reservations(work: DepartureUndoContext) -> None:
    for loan_id, state, promised_ids in work.notes:
        dropped_loan = Loan.objects.filter(pk=loan_id, state=State.DROPPED, why=Loan.Why.LEFT, person__left_on=None)
        item_id = dropped_loan.values_list("item", flat=True).first()
        if item_id is None:
            continue

        lock_item(item_id)
        loan = dropped_loan.select_related(*loans.JOINS).get()
        if loan.item.is_book:
            _restore_queue_position(work, loan, was_ready=state == State.READY, promised_ids=promised_ids)
        else:
            _restore_reserved_date(work, loan)


def _reopen_loan(loan: Loan, state: str) -> None:
    loan.state = state
    loan.why = ""
    loan.closed_at = None
    loan.save()


def _restore_reserved_date(work: DepartureUndoContext, loan: Loan) -> None:
    if loan.due_on < to_local_date(work.now):
        return
    if not list_unavailable_reservation_dates(loan.item, [loan], loans.list_open_loans(loan.item), work.now):
        _reopen_loan(loan, State.READY)
        return

    loan.state = State.MISSED
    loan.why = Loan.Why.TAKEN
    loan.save()
    notices.notify_borrower(loan, notices.MISSED, work.now)
    # Undoing a departure tells a group that was warned of the cancellation that its reservation stands after all. This
    # date is lost, so that notice, whose subject is the series, must not be sent.
    work.replaced.add(str(loan.series))

    message = _("%(day)s的%(thing)s已被他人预约，原预约无法恢复，将通知该居民。")
    reserved_day = to_local_date(loan.starts_at or work.now)
    work.add_warning(message % {"day": format_short_date(reserved_day), "thing": loan.item})


def _is_held_copy_free(loan: Loan) -> bool:
    """Return whether the copy once held for a loan is still in stock, and neither lent nor held for another."""
    if Loan.objects.filter(copy=loan.copy_id, state__in=OPEN_STATES).exists():
        return False
    copy_id = loan.copy_id or 0  # no copy has the key 0
    return Copy.objects.filter(pk=copy_id, state=Copy.State.KEPT).exists()


def _find_last_hold_behind(loan: Loan, promised_ids: list[int]) -> Loan | None:
    """Return the last loan behind this one in the queue that has been given a copy since `promised_ids` were noted."""
    holds = Loan.objects.filter(item=loan.item, station=loan.station_id, state=State.READY)
    holds_behind = holds.exclude(pk__in=promised_ids).filter(asked_at__gte=loan.asked_at)
    return holds_behind.select_related(*loans.JOINS).order_by("-asked_at", "-pk").first()


def _was_told_of_hold(loan: Loan, since: datetime) -> bool:
    deliveries = delivery_records.list_delivered_notifications([notices.format_loan_reference(loan)])
    return deliveries.filter(at__gte=since).exists()


def _reopen_loan_in_queue(loan: Loan, until: date) -> None:
    loan.copy = None
    loan.due_on = until
    loan.untold = False  # `untold` marks a hold of which the reader has not been told yet
    _reopen_loan(loan, State.ASKED)


def _restore_queueing_reader(work: DepartureUndoContext, loan: Loan, promised_ids: list[int]) -> None:
    """Put a reader who was only queueing back into the queue, at the old position.

    A later reader may have been given a copy meanwhile. That copy is freed for the queue again, unless the later reader
    has already been told of it.
    """
    today = to_local_date(work.now)
    if loan.due_on < today:  # the request would have expired anyway
        return

    loan_behind = _find_last_hold_behind(loan, promised_ids)
    if loan_behind and not _was_told_of_hold(loan_behind, work.since):
        _requeue_loan(loan_behind, today + QUEUE_PERIOD, work.now, tell=False)

    _reopen_loan_in_queue(loan, until=loan.due_on)
    assign_free_copies(loan.item, work.now)


def _free_copy_for_loan(work: DepartureUndoContext, loan: Loan, promised_ids: list[int]) -> int | None:
    """Return the id of a free copy for a loan whose hold was cancelled, or None if there is none.

    That is its former copy if it is still free. Otherwise, one is taken from a later reader, who queues again.
    """
    loan_behind = _find_last_hold_behind(loan, promised_ids)
    if _is_held_copy_free(loan):
        return loan.copy_id
    if loan_behind is None:
        return None

    was_told = _was_told_of_hold(loan_behind, work.since)
    copy_id = loan_behind.copy_id
    _requeue_loan(loan_behind, to_local_date(work.now) + QUEUE_PERIOD, work.now, tell=was_told)
    return copy_id


def _restore_held_copy(work: DepartureUndoContext, loan: Loan, promised_ids: list[int]) -> None:
    """Hold a copy again for a reader who had one waiting, or else put the reader back into the queue.

    A copy is freed even if the last day to collect it has passed, because the queue may then give it to this reader
    as a new hold.
    """
    today = to_local_date(work.now)
    free_copy_id = _free_copy_for_loan(work, loan, promised_ids)
    can_still_collect = loan.due_on >= today
    if free_copy_id and can_still_collect:
        loan.copy_id = free_copy_id
        _reopen_loan(loan, State.READY)
    else:
        _reopen_loan_in_queue(loan, until=today + QUEUE_PERIOD)

    # Free copies go to the front of the queue, where this reader may now be. So the state is read again afterwards.
    assign_free_copies(loan.item, work.now)
    has_lost_hold = Loan.objects.filter(pk=loan.pk, state=State.ASKED).exists()
    if has_lost_hold:
        notices.withdraw_loan_notices(loan, work.now)
        notices.notify_borrower(loan, notices.NO_LONGER_THERE, work.now)
        work.add_warning(_("原先预留的图书已借给他人。该居民将按原顺序继续排队，并会收到通知。"))


def _restore_queue_position(
    work: DepartureUndoContext, loan: Loan, *, was_ready: bool, promised_ids: list[int]
) -> None:
    """Restore a request for a book after its reader was wrongly recorded as having left."""
    if was_ready:
        _restore_held_copy(work, loan, promised_ids)
    else:
        _restore_queueing_reader(work, loan, promised_ids)


def _requeue_loan(loan: Loan, until: date, now: datetime, *, tell: bool) -> None:
    loan.state = State.ASKED
    loan.copy = None
    loan.due_on = until
    loan.untold = False
    loan.save()
    notices.withdraw_loan_notices(loan, now)
    if tell:
        notices.notify_borrower(loan, notices.NO_LONGER_THERE, now)


def drop_merged_duplicate_requests(work: MergeContext) -> None:
    """Drop a merged person's duplicate requests, keeping the one on loan, else approved, else the earliest."""
    states_by_priority = [State.OUT, State.READY, State.ASKED]
    seen_requests = set()
    open_loans = Loan.objects.filter(person__in=(work.kept, work.other), state__in=OPEN_STATES).order_by(
        "asked_at", "pk"
    )

    for loan in sorted(open_loans, key=lambda loan: states_by_priority.index(State(loan.state))):
        request_key = (loan.item_id, loan.starts_at, loan.ends_at)
        if request_key in seen_requests and loan.state in WAITING_STATES:
            lock_item(loan.item_id)
            work.update_rows(Loan.objects.filter(pk=loan.pk), state=State.DROPPED.value, closed_at=work.now)
            if not Loan.objects.filter(series=loan.series, state__in=OPEN_STATES).exists():
                notices.withdraw_loan_notices(loan, work.now)
        seen_requests.add(request_key)


def assign_copies_after_merge(work: MergeContext) -> None:
    """Give the next reader a book copy that was freed by merging two duplicate resident records."""
    dropped_loans = Loan.objects.filter(person=work.kept, item__kind=ItemKind.BOOK, closed_at=work.now)
    for item_id in sorted(set(dropped_loans.values_list("item", flat=True))):
        assign_free_copies(lock_item(item_id), work.now)


def requeue_after_unmerge(work: MergeContext) -> None:
    """Requeue a loan request after a merge of residents is undone, if its copy or date has been given away.

    The duplicate requests that the merge dropped have their former state back by now.
    """
    ready_loans = Loan.objects.filter(person__in=(work.kept, work.other), state=State.READY).select_related(
        *loans.JOINS
    )
    # An item's newest loan is checked first, so that of two of these loans that clash, the older one keeps its place.
    for loan in ready_loans.order_by("item", "-pk"):
        item = lock_item(loan.item_id)
        other_loans = [other for other in loans.list_open_loans(item) if other.pk != loan.pk]
        if item.is_book:
            if any(other.copy_id == loan.copy_id for other in other_loans):
                _requeue_loan(loan, to_local_date(work.now) + QUEUE_PERIOD, work.now, tell=True)
                assign_free_copies(item, work.now)
        # A room stays approved without a check. The check would read all stored bookings instead of `other_loans`,
        # and find that this loan clashes with itself.
        elif item.kind != ItemKind.ROOM and list_unavailable_reservation_dates(item, [loan], other_loans, work.now):
            Loan.objects.filter(pk=loan.pk).update(state=State.ASKED)
            notices.notify_borrower(loan, notices.NO_LONGER_THERE, work.now)


def describe_departing_person_requests(person: Person, now: datetime) -> Iterator[str]:
    if request_count := list_waiting_loans(now).filter(person=person).values("series").distinct().count():
        yield _("图书和物品预约：%(n)s 项") % {"n": request_count}
