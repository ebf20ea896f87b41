"""State transitions that correct an agenda item or a sign-in entered by mistake."""

from __future__ import annotations

from dataclasses import replace

from django.utils.translation import gettext_lazy as _

from mulin.core.meetings.rules.preconditions import get_agenda_item, get_signed_in_attendee, require_meeting_not_over
from mulin.core.meetings.rules.procedure import PURPOSES
from mulin.core.meetings.rules.state import AgendaItemState, MeetingEntry, MeetingPhase, MeetingState, Seat
from mulin.core.refusals import require


def _get_undecided_agenda_item(state: MeetingState, order: int) -> AgendaItemState:
    require_meeting_not_over(state)
    item = get_agenda_item(state, order)
    require(not item.disposition, _("该议题已有结果。"))
    return item


def _find_posted_version(state: MeetingState, item: AgendaItemState) -> tuple[str, str, str] | None:
    """Return an item's title, `about` and purpose as on the posted notice, or None if it is on no notice."""
    if item.as_posted:  # saved by an earlier correction
        return item.as_posted

    is_on_notice = bool(state.notices) and not item.unannounced
    return (item.title, item.about, item.purpose) if is_on_notice else None


def apply_agenda_item_corrected(state: MeetingState, entry: MeetingEntry) -> MeetingState:
    """Change an agenda item; while it differs from the posted notice it may be discussed but not voted on.

    A version of an item is what a notice says about it: its title, the register number of the record that it is
    `about`, and its purpose. The item's category (`subject`) is not part of a version.
    """
    payload = entry.payload
    item = _get_undecided_agenda_item(state, payload["order"])
    title = payload["title"]
    about = payload["about"]
    purpose = payload["purpose"]
    new_version = (title, about, purpose)
    old_version = (item.title, item.about, item.purpose)

    require(new_version != old_version, _("内容与原来相同，未作修改。"))
    require(not purpose or purpose in PURPOSES, _("请选择议题类型：通报、听取意见、表决或评议。"))
    other_numbers = (other_item.about for order, other_item in state.items.items() if order != payload["order"])
    require(not about or about not in other_numbers, _("该事项已列入议题。"))

    # The posted version is saved in `as_posted`, so that an item corrected back to it can be voted on again.
    posted_version = _find_posted_version(state, item)
    differs_from_notice = bool(state.notices) and new_version != posted_version

    corrected_item = replace(
        item,
        title=title,
        about=about,
        purpose=purpose,
        subject=payload["subject"],
        as_posted=posted_version,
        unannounced=differs_from_notice,
    )
    return replace(state, items={**state.items, payload["order"]: corrected_item})


def apply_agenda_item_removed(state: MeetingState, entry: MeetingEntry) -> MeetingState:
    """Remove an agenda item; the others keep their order numbers, by which entries and files refer to them."""
    order = entry.payload["order"]
    _get_undecided_agenda_item(state, order)  # refuses a decided item, or a meeting that is over
    require(len(state.items) > 1 or not state.notices, _("不能删除唯一的议题。请先新增议题，或取消会议。"))
    items = {other_order: item for other_order, item in state.items.items() if other_order != order}
    return replace(state, items=items, struck_items=state.struck_items + 1)


def _pass_on_household_vote(seats: dict[str, Seat], removed_uuid: str) -> None:
    """Let the next of a household carry its one vote; `with_seat` names the seat whose vote a seat shares."""
    household_uuids = [uuid for uuid, seat in seats.items() if seat.with_seat == removed_uuid]
    if not household_uuids:
        return

    voter_uuid, *companion_uuids = household_uuids
    seats[voter_uuid] = replace(seats[voter_uuid], with_seat="")
    for companion_uuid in companion_uuids:
        seats[companion_uuid] = replace(seats[companion_uuid], with_seat=voter_uuid)


def require_sign_in_removable(state: MeetingState, seat_uuid: str) -> None:
    """Refuse to remove a sign-in that the minutes, the chair or a proxy depends on, or one of an adjourned sitting."""
    seat = get_signed_in_attendee(state, seat_uuid)

    are_minutes_posted = state.phase in {MeetingPhase.MINUTES, MeetingPhase.CONFIRMED}
    require(not are_minutes_posted, _("纪要已公布，不能修改签到。请在纪要中说明。"))
    require(
        seat.sitting == state.sitting and state.phase is not MeetingPhase.INQUORATE,
        _("该次会议已因人数不足改期，无需更正签到。"),
    )
    require(seat_uuid != state.chair, _("此人是主持人，请先更换主持人。"))
    require(
        all(other_seat.proxy != seat_uuid for other_seat in state.seats.values()),
        _("此人还受托代他人参会，请先删除委托人的签到。"),
    )


def apply_sign_in_removed(state: MeetingState, entry: MeetingEntry) -> MeetingState:
    """Remove a mistaken sign-in from every headcount, including those of earlier votes.

    Headcounts are computed from `state.seats` when they are needed, so deleting the seat is enough.
    """
    seat_uuid = entry.payload["seat"]
    require_sign_in_removable(state, seat_uuid)

    seats = {other_uuid: other_seat for other_uuid, other_seat in state.seats.items() if other_uuid != seat_uuid}
    _pass_on_household_vote(seats, removed_uuid=seat_uuid)

    # Attendees are numbered in the order of signing in, skipping `struck_seats`. So the others keep their numbers.
    struck_seat = (state.sitting, state.seat_numbers[seat_uuid])
    return replace(state, seats=seats, struck_seats=state.struck_seats | {struck_seat})
