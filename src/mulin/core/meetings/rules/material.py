"""The reading material that a meeting still has to send."""

from __future__ import annotations

from mulin.core.meetings.rules.state import MeetingState


def list_items_awaiting_material(meeting: MeetingState) -> list[int]:
    """List the numbers of the agenda items whose unsent material would prevent their vote or the meeting's opening."""
    procedure = meeting.procedure
    if procedure is None or meeting.material_by is None:
        return []

    # An item added after the notice was posted cannot be voted on anyway.
    unsent = {order: item for order, item in meeting.items.items() if not item.material_at and not item.unannounced}
    if procedure.material_first:
        return sorted(unsent)
    if procedure.majority is None:  # the meeting takes no votes
        return []
    return sorted(order for order, item in unsent.items() if item.purpose not in ("inform", "hear"))
