"""Cancelling a meeting and carrying its undecided items over to another."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from mulin.core.gate import Viewer
from mulin.core.meetings.actions.calling import LONGEST_TITLE, open_thread, paragraphs, waiting_for, want
from mulin.core.meetings.actions.transition import MeetingTransaction, meeting_transaction
from mulin.core.meetings.models import Meeting

CONTINUED = "接着议："


def cancel(*, number: str, reason: str, by: Viewer, now: datetime, key: str = "") -> Meeting:
    """Cancel a meeting; agenda items about matters then wait for another meeting."""
    with meeting_transaction(number, by=by, now=now, key=key) as held:
        if not held.is_replay:
            held.apply_entry("cancelled", {"reason": paragraphs(reason, 2000)})
            want_again(held)
    return held.meeting


def _statutory(held: MeetingTransaction) -> bool:
    """Return whether the law lets people demand this meeting, so that a council cannot replace it."""
    procedure = held.state.procedure
    return bool(procedure and (procedure.demand_share or procedure.demand_representatives))


def want_again(held: MeetingTransaction) -> None:
    """Request further meetings, in the same transaction, for the items an ended meeting left undecided.

    Items carried over from an earlier meeting also survive the cancellation of a dated meeting. To drop
    them, with a public reason, cancel a meeting that has no date yet.
    """
    items, called = held.state.items, held.state.starts_at is not None
    carry(
        held, [n for n, item in items.items() if item.postponed or (called and item.earlier and not item.disposition)]
    )
    if _statutory(held):
        carry(held, [n for n, item in items.items() if item.about and not item.disposition])
    for item in held.state.unsettled:
        if item.about:
            want(
                number=item.about,
                title=item.title,
                place_path=held.meeting.place_path,
                now=held.writer.now,
                by=held.writer.by,
                besides=held.meeting,
            )


def carry(held: MeetingTransaction, orders: Iterable[int]) -> None:
    """Put agenda items on one new meeting of the same kind and convenor, unless another meeting has them."""
    before, items = held.meeting, held.state.items
    kind = before.kind if _statutory(held) else ""
    left = [
        order
        for order in orders
        if not (items[order].about and waiting_for(items[order].about, besides=before, kind=kind))
    ]
    if not left:
        return
    title = (CONTINUED + before.title.removeprefix(CONTINUED))[:LONGEST_TITLE]
    following = open_thread(
        held.writer,
        kind=before.kind,
        title=title,
        place=before.place,
        convenor=before.convenor,
        procedure=held.state.procedure,
    )
    for place, order in enumerate(left, start=1):
        item = items[order]
        fact = {
            "order": place,
            "title": item.title,
            "about": item.about,
            "purpose": item.purpose,
            "subject": item.subject,
        }
        following.apply_entry(
            "item_added", {**fact, "earlier": [*map(list, item.earlier), [before.thread.number, order]]}
        )
