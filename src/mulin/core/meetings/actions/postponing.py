"""Cancelling a meeting and carrying its undecided items over to another."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from django.utils.translation import gettext as _

from mulin.core.events import MatterVerdictUndone
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.meetings.actions.scheduling import (
    LONGEST_TITLE,
    clean_long_text,
    create_meeting_with_thread,
    find_pending_meeting,
    request_meeting,
)
from mulin.core.meetings.actions.transition import MeetingTransaction, meeting_transaction
from mulin.core.meetings.models import Meeting
from mulin.core.refusals import require

CONTINUATION_PREFIX = "接着议："
_LONGEST_REASON = 2000


def cancel_meeting(*, number: str, reason: str, by: Viewer, now: datetime, key: str = "") -> Meeting:
    """Cancel a meeting; agenda items about matters then wait for another meeting."""
    with meeting_transaction(number, by=by, now=now, key=key) as locked:
        if not locked.is_replay:
            locked.apply_entry("cancelled", {"reason": clean_long_text(reason, _LONGEST_REASON)})
            request_follow_up_meetings(locked)
    return locked.meeting


def cancel_meeting_on_verdict_undone(event: MatterVerdictUndone) -> None:
    """Cancel the meeting that a mistaken reopening requested; refuse the undoing once it is being prepared."""
    meeting = find_pending_meeting(event.number)
    if meeting is None or meeting.thread.opened_at != event.decided_at:
        return

    with meeting_transaction(meeting.thread.number, by=SYSTEM, now=event.at, check_permission=False) as locked:
        is_untouched = locked.state.starts_at is None and len(locked.state.items) == 1
        require(is_untouched, _("这件事已进入下一步办理，不能重新选择。如有其他情况，请补充说明。"))
        locked.apply_entry("cancelled", {"reason": "反映人误操作，已撤回评价。"})


def _is_statutory_meeting(locked: MeetingTransaction) -> bool:
    """Return whether the law lets people demand this meeting, so that a council cannot replace it."""
    procedure = locked.state.procedure
    return bool(procedure and (procedure.demand_share or procedure.demand_representatives))


def _list_postponed_orders(locked: MeetingTransaction) -> list[int]:
    """List the agenda items that this meeting postponed, or that an earlier one postponed and this one left open.

    The latter count only if this meeting had a date. Cancelling a meeting that has no date yet is thus the way to
    stop them from being carried over again.
    """
    has_date = locked.state.starts_at is not None
    orders = []
    for order, item in locked.state.items.items():
        # `earlier` lists the meetings that left the item over; `disposition` is its result.
        is_still_carried_over = item.earlier and not item.disposition
        if item.postponed or (has_date and is_still_carried_over):
            orders.append(order)
    return orders


def request_follow_up_meetings(locked: MeetingTransaction) -> None:
    """Request further meetings, in the same transaction, for the items an ended meeting left undecided.

    An item may be about a thread (`about`), such as a matter. Such an item can qualify in several steps below, but it
    gets only one meeting: `carry_agenda_items_to_new_meeting` and `request_meeting` skip a thread that is already on
    the agenda of another pending meeting.
    """
    items = locked.state.items

    # 1. Postponed items continue at a meeting of the same kind.
    carry_agenda_items_to_new_meeting(locked, _list_postponed_orders(locked))

    # 2. So do the undecided items of a statutory meeting.
    undecided_orders = [order for order, item in items.items() if item.about and not item.disposition]
    if _is_statutory_meeting(locked):
        carry_agenda_items_to_new_meeting(locked, undecided_orders)

    # 3. Any undecided item that still has no meeting gets a council meeting of its own.
    for order in undecided_orders:
        request_meeting(
            number=items[order].about,
            title=items[order].title,
            place_path=locked.meeting.place_path,
            now=locked.writer.now,
            by=locked.writer.by,
            besides=locked.meeting,
        )


def carry_agenda_items_to_new_meeting(locked: MeetingTransaction, orders: Iterable[int]) -> None:
    """Put agenda items on one new meeting of the same kind and convenor, unless another meeting has them."""
    old_meeting = locked.meeting
    items = locked.state.items
    # Only a meeting of the same kind can take over from a statutory one.
    required_kind = old_meeting.kind if _is_statutory_meeting(locked) else ""
    carried_orders = []
    for order in orders:
        about = items[order].about
        is_on_another_agenda = about and find_pending_meeting(about, besides=old_meeting, kind=required_kind)
        if not is_on_another_agenda:
            carried_orders.append(order)

    if not carried_orders:
        return

    title = (CONTINUATION_PREFIX + old_meeting.title.removeprefix(CONTINUATION_PREFIX))[:LONGEST_TITLE]
    new_locked = create_meeting_with_thread(
        locked.writer,
        kind=old_meeting.kind,
        title=title,
        place=old_meeting.place,
        convenor=old_meeting.convenor,
        procedure=locked.state.procedure,
    )

    for new_order, order in enumerate(carried_orders, start=1):
        item = items[order]
        earlier_listings = [list(listing) for listing in item.earlier]
        payload = {
            "order": new_order,
            "title": item.title,
            "about": item.about,
            "purpose": item.purpose,
            "subject": item.subject,
            "earlier": [*earlier_listings, [old_meeting.thread.number, order]],
        }
        new_locked.apply_entry("item_added", payload)
