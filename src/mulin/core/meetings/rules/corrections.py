"""State transitions that correct an agenda item or a sign-in entered by mistake."""

from __future__ import annotations

from dataclasses import replace

from django.utils.translation import gettext_lazy as _

from mulin.core.meetings.rules.preconditions import get_agenda_item, get_signed_in_attendee, require_meeting_not_over
from mulin.core.meetings.rules.procedure import PURPOSES
from mulin.core.meetings.rules.state import AgendaItemState, MeetingEntry, MeetingPhase, MeetingState
from mulin.core.refusals import require


def _get_undecided_agenda_item(state: MeetingState, order: int) -> AgendaItemState:
    require_meeting_not_over(state)
    item = get_agenda_item(state, order)
    require(not item.disposition, _("该议题已有结果。"))
    return item


def apply_agenda_item_corrected(state: MeetingState, said: MeetingEntry) -> MeetingState:
    """Change an agenda item; while it differs from the posted notice it may be discussed but not voted on."""
    fact = said.payload
    item = _get_undecided_agenda_item(state, fact["order"])
    title, about, purpose = new = fact["title"], fact["about"], fact["purpose"]
    old = item.title, item.about, item.purpose
    require(new != old, _("内容与原来相同，未作修改。"))
    require(not purpose or purpose in PURPOSES, _("请选择议题类型：通报、听取意见、表决或评议。"))
    others = (one.about for order, one in state.items.items() if order != fact["order"])
    require(not about or about not in others, _("该事项已列入议题。"))
    posted = item.as_posted or (old if state.notices and not item.unannounced else None)
    after = replace(item, title=title, about=about, purpose=purpose, subject=fact["subject"], as_posted=posted)
    after = replace(after, unannounced=bool(state.notices) and new != posted)
    return replace(state, items={**state.items, fact["order"]: after})


def apply_agenda_item_removed(state: MeetingState, said: MeetingEntry) -> MeetingState:
    """Remove an agenda item; the others keep their order numbers, by which entries and files refer to them."""
    order = said.payload["order"]
    _get_undecided_agenda_item(state, order)
    require(len(state.items) > 1 or not state.notices, _("不能删除唯一的议题。请先新增议题，或取消会议。"))
    items = {other: item for other, item in state.items.items() if other != order}
    return replace(state, items=items, struck_items=state.struck_items + 1)


def apply_sign_in_removed(state: MeetingState, said: MeetingEntry) -> MeetingState:
    """Remove a mistaken sign-in from every headcount, including those of earlier votes."""
    name = said.payload["seat"]
    seat = get_signed_in_attendee(state, name)
    fixed = state.phase in {MeetingPhase.MINUTES, MeetingPhase.CONFIRMED}
    require(not fixed, _("纪要已公布，不能修改签到。请在纪要中说明。"))
    require(
        seat.sitting == state.sitting and state.phase is not MeetingPhase.INQUORATE,
        _("该次会议已因人数不足改期，无需更正签到。"),
    )
    require(name != state.chair, _("此人是主持人，请先更换主持人。"))
    require(
        all(other.proxy != name for other in state.seats.values()), _("此人还受托代他人参会，请先删除委托人的签到。")
    )
    seats = {uuid: one for uuid, one in state.seats.items() if uuid != name}
    same_door = [uuid for uuid, one in seats.items() if one.with_seat == name]
    for uuid in same_door:  # the next of the household now carries its one vote
        seats[uuid] = replace(seats[uuid], with_seat="" if uuid == same_door[0] else same_door[0])
    return replace(state, seats=seats, struck_seats=state.struck_seats | {(state.sitting, state.seat_numbers[name])})
