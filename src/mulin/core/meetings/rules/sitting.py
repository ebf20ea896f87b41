"""State transitions during a sitting: arriving, leaving, recusal, the chair, opening and adjourning.

Each event has its own time, which may be earlier than the time of its entry: a recorder's device may
have been offline. An event can therefore belong to a sitting that has already ended.

A meeting that lacks a quorum is adjourned and called again as its next sitting. `state.broken` lists the sittings
adjourned in this way. `state.sessions` gives the start and end of those, and of the sitting that closed normally;
it is empty once the minutes are posted or the meeting is cancelled.

A `Seat` is one person's attendance, and `state.seats` holds them by UUID. An absent person who is represented has a
seat too: its `proxy` is the UUID of the representative's seat. `proxy` is "" for anybody who attends in person.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime

from django.utils.translation import gettext_lazy as _

from mulin.core.meetings.rules.preconditions import (
    get_agenda_item,
    get_event_time,
    get_signed_in_attendee,
    require_meeting_not_over,
)
from mulin.core.meetings.rules.presence import compute_headcount_at, describe_missing_quorum
from mulin.core.meetings.rules.procedure import NO_PROCEDURE
from mulin.core.meetings.rules.state import AdjournedSitting, MeetingEntry, MeetingPhase, MeetingState, Seat
from mulin.core.meetings.rules.validity import (
    SIGN_IN_LEAD_TIME,
    list_meeting_action_violations,
    require_no_blocking_violations,
)
from mulin.core.refusals import Refusal, require


def _is_in_finished_sitting(state: MeetingState, at: datetime) -> bool:
    """Return whether a moment lies within a sitting that has since ended."""
    return any(opened_at - SIGN_IN_LEAD_TIME <= at <= closed_at for opened_at, closed_at in state.sessions)


def _get_checked_event_time(state: MeetingState, entry: MeetingEntry, name: str = "at") -> datetime:
    """Return an event's time; events of a finished sitting may be entered until the minutes are posted."""
    at = get_event_time(entry, name)
    if not _is_in_finished_sitting(state, at):
        require_meeting_not_over(state)
    return at


def apply_attendee_signed_in(state: MeetingState, entry: MeetingEntry) -> MeetingState:
    """Add a person who signed in to the attendees in a meeting's state."""
    payload = entry.payload
    came_at = _get_checked_event_time(state, entry, "came_at")
    if state.starts_at is None:
        raise Refusal(str(_("尚未确定会议的时间和地点。")))

    sitting, adjourned_at = _find_meeting_sitting_at_time(state, came_at)
    # `state.phase` and `state.starts_at` describe the current sitting, so they say nothing of an adjourned one.
    if adjourned_at is None:
        require(state.phase is not MeetingPhase.INQUORATE, _("到会人数不足，会议需另定时间。"))
        sign_in_opens_at = state.starts_at - SIGN_IN_LEAD_TIME
        require(entry.at >= sign_in_opens_at, _("尚未到签到时间，会前 3 小时开始签到。"))
        require(came_at >= sign_in_opens_at, _("签到时间过早，请核对。"))

    require(payload["seat"] not in state.seats, _("此人已签到。"))
    seat = Seat(
        capacity=payload["capacity"],
        office=payload["office"],
        came_at=came_at,
        # A sign-in entered late for an adjourned sitting ends when that sitting did.
        left_at=adjourned_at,
        unit=payload.get("unit", ""),
        sitting=sitting,
        with_seat=payload.get("with_seat", ""),  # the household's first seat, whose one vote this person shares
        proxy=payload.get("proxy", ""),
        listed=payload.get("listed", ""),
    )

    _require_voter_not_yet_signed_in(state, seat)
    _require_valid_proxy(state, seat)
    return replace(state, seats={**state.seats, payload["seat"]: seat})


def _find_meeting_sitting_at_time(state: MeetingState, at: datetime) -> tuple[int, datetime | None]:
    """Return the number of the sitting at a moment, and the time it was adjourned, if it was."""
    for adjournment in state.broken:
        if at <= adjournment.at:
            return adjournment.sitting, adjournment.at
    return state.sitting, None


def _require_voter_not_yet_signed_in(state: MeetingState, seat: Seat) -> None:
    if not seat.listed:  # `listed` is the attendee's line on the roll
        return
    require(seat.listed in state.roll, _("名单中没有此人。"))
    sitting_seats = (other_seat for other_seat in state.seats.values() if other_seat.sitting == seat.sitting)
    require(all(other_seat.listed != seat.listed for other_seat in sitting_seats), _("名单中的此人已签到。"))


def _require_valid_proxy(state: MeetingState, seat: Seat) -> None:
    """Require that a proxy attends in person and represents no more people than the procedure allows."""
    if not seat.proxy:
        return

    max_proxies = state.procedure.proxies if state.procedure else 0
    require(max_proxies, _("按规程，本次会议不能委托他人参会。"))
    proxy_seat = get_signed_in_attendee(state, seat.proxy)
    is_proxy_there_in_person = not proxy_seat.proxy
    require(is_proxy_there_in_person, _("受托人须本人在场。"))
    represented_count = sum(other_seat.proxy == seat.proxy for other_seat in state.seats.values())
    require(represented_count < max_proxies, _("每人最多接受 %(most)s 人委托。") % {"most": max_proxies})


def apply_attendee_signed_out(state: MeetingState, entry: MeetingEntry) -> MeetingState:
    """Set an attendee's time of leaving; it may replace the later time at which the sitting was adjourned."""
    payload = entry.payload
    left_at = _get_checked_event_time(state, entry, "left_at")
    seat = get_signed_in_attendee(state, payload["seat"])

    adjournment_times = {adjournment.at for adjournment in state.broken}
    left_before_adjournment = seat.left_at is not None and seat.left_at in adjournment_times and left_at < seat.left_at
    require(seat.left_at is None or left_before_adjournment, _("此人已签退。"))

    present_since = seat.came_at
    if seat.away:  # earlier absences, each as the times of leaving and of returning
        _last_left_at, present_since = seat.away[-1]
    require(present_since <= left_at, _("签退时间不能早于签到时间。"))
    return replace(state, seats={**state.seats, payload["seat"]: replace(seat, left_at=left_at)})


def apply_attendee_returned(state: MeetingState, entry: MeetingEntry) -> MeetingState:
    """Mark an attendee who had left as present again."""
    payload = entry.payload
    at = _get_checked_event_time(state, entry)
    seat = get_signed_in_attendee(state, payload["seat"])
    require(seat.left_at is not None, _("此人未离场。"))
    assert seat.left_at is not None  # noqa: S101  asked just above

    sitting, adjourned_at = _find_meeting_sitting_at_time(state, at)
    require(seat.sitting == sitting and seat.left_at <= at, _("返回时间不能早于离场时间。"))
    updated_seat = replace(seat, away=(*seat.away, (seat.left_at, at)), left_at=adjourned_at)
    return replace(state, seats={**state.seats, payload["seat"]: updated_seat})


def apply_attendee_recused(state: MeetingState, entry: MeetingEntry) -> MeetingState:
    """Exclude an attendee from the votes on an agenda item because of a personal interest."""
    payload = entry.payload
    _get_checked_event_time(state, entry)  # only as a check
    item = get_agenda_item(state, payload["order"])
    require(not item.disposition, _("该议题已有结果。"))

    seat = get_signed_in_attendee(state, payload["seat"])
    require(payload["order"] not in seat.conflicts, _("此人已登记回避。"))
    updated_seat = replace(seat, conflicts=seat.conflicts | {payload["order"]})
    return replace(state, seats={**state.seats, payload["seat"]: updated_seat})


def apply_meeting_chair_chosen(state: MeetingState, entry: MeetingEntry) -> MeetingState:
    """Make an attendee who is present the chair of the meeting."""
    require_meeting_not_over(state)
    at = _get_checked_event_time(state, entry)
    require(get_signed_in_attendee(state, entry.payload["seat"]).is_present_at(at), _("主持人须在场。"))
    return replace(state, chair=entry.payload["seat"])


def apply_meeting_opened(state: MeetingState, entry: MeetingEntry) -> MeetingState:
    """Open a meeting, unless its procedure forbids it."""
    require_meeting_not_over(state)
    at = _get_checked_event_time(state, entry)
    require_no_blocking_violations(list_meeting_action_violations(state.procedure or NO_PROCEDURE, state, "open", at))
    return replace(state, phase=MeetingPhase.OPEN, opened_at=at)


def apply_sitting_adjourned(state: MeetingState, entry: MeetingEntry) -> MeetingState:
    """Void a sitting that lacks a quorum; the meeting is to be called again with the same agenda."""
    require_meeting_not_over(state)
    at = _get_checked_event_time(state, entry)
    payload = entry.payload
    procedure = state.procedure
    require(procedure is not None and procedure.quorum is not None, _("本次会议没有法定人数要求。"))
    assert procedure is not None  # noqa: S101  asked just above

    began_at = state.opened_at or state.starts_at
    require(began_at is not None and at >= began_at, _("会议尚未开始。"))
    assert began_at is not None  # noqa: S101  asked just above

    quorum_shortfall = describe_missing_quorum(procedure, state, at)
    require(quorum_shortfall, _("在场人数已达法定人数，无需改期。"))

    headcount = compute_headcount_at(procedure, state, at)
    is_headcount_right = (headcount.entitled, headcount.counted) == (payload["entitled"], payload["present"])
    require(is_headcount_right, _("在场人数有误，请核对。"))

    seats = dict(state.seats)
    for seat_uuid, seat in state.sitting_seats.items():
        if seat.left_at is None:
            seats[seat_uuid] = replace(seat, left_at=at)

    adjournment = AdjournedSitting(state.sitting, at, headcount.entitled, headcount.counted, began_at)
    return replace(state, phase=MeetingPhase.INQUORATE, seats=seats, broken=(*state.broken, adjournment))
