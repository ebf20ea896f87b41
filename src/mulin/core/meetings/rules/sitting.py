"""State transitions during a sitting: arriving, leaving, recusal, the chair, opening and adjourning.

Each event has its own time, which may be earlier than the time of its entry: a recorder's device may
have been offline.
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
from mulin.core.refusals import require


def _is_in_finished_sitting(state: MeetingState, at: datetime) -> bool:
    """Return whether a moment lies within a sitting that has since ended."""
    return any(first - SIGN_IN_LEAD_TIME <= at <= last for first, last in state.sessions)


def _get_checked_event_time(state: MeetingState, said: MeetingEntry, name: str = "at") -> datetime:
    """Return an event's time; events of a finished sitting may be entered until the minutes are posted."""
    at = get_event_time(said, name)
    if not _is_in_finished_sitting(state, at):
        require_meeting_not_over(state)
    return at


def apply_attendee_signed_in(state: MeetingState, said: MeetingEntry) -> MeetingState:
    """Add a person who signed in to the attendees in a meeting's state."""
    fact = said.payload
    came_at = _get_checked_event_time(state, said, "came_at")
    require(state.starts_at is not None, _("尚未确定会议的时间和地点。"))
    sitting, ends = _find_meeting_sitting_at_time(state, came_at)
    if ends is None:
        require(state.phase is not MeetingPhase.INQUORATE, _("到会人数不足，会议需另定时间。"))
        require(
            state.starts_at and said.at >= state.starts_at - SIGN_IN_LEAD_TIME,
            _("尚未到签到时间，会前 3 小时开始签到。"),
        )
        require(state.starts_at and came_at >= state.starts_at - SIGN_IN_LEAD_TIME, _("签到时间过早，请核对。"))
    require(fact["seat"] not in state.seats, _("此人已签到。"))
    seat = Seat(
        fact["capacity"],
        fact["office"],
        came_at,
        # A sign-in entered late for an adjourned sitting ends when that sitting did.
        left_at=ends,
        unit=fact.get("unit", ""),
        sitting=sitting,
        with_seat=fact.get("with_seat", ""),
        proxy=fact.get("proxy", ""),
        listed=fact.get("listed", ""),
    )
    _require_voter_not_yet_signed_in(state, seat)
    _require_valid_proxy(state, seat)
    return replace(state, seats={**state.seats, fact["seat"]: seat})


def _find_meeting_sitting_at_time(state: MeetingState, at: datetime) -> tuple[int, datetime | None]:
    """Return the number of the sitting at a moment, and the time it was adjourned, if it was."""
    for one in state.broken:
        if at <= one.at:
            return one.sitting, one.at
    return state.sitting, None


def _require_voter_not_yet_signed_in(state: MeetingState, seat: Seat) -> None:
    if not seat.listed:
        return
    require(seat.listed in state.roll, _("名单中没有此人。"))
    there = (other for other in state.seats.values() if other.sitting == seat.sitting)
    require(all(other.listed != seat.listed for other in there), _("名单中的此人已签到。"))


def _require_valid_proxy(state: MeetingState, seat: Seat) -> None:
    """Require that a proxy attends in person and represents no more people than the procedure allows."""
    if not seat.proxy:
        return
    most = state.procedure.proxies if state.procedure else 0
    require(most, _("按规程，本次会议不能委托他人参会。"))
    require(not get_signed_in_attendee(state, seat.proxy).proxy, _("受托人须本人在场。"))
    standing = sum(other.proxy == seat.proxy for other in state.seats.values())
    require(standing < most, _("每人最多接受 %(most)s 人委托。") % {"most": most})


def apply_attendee_signed_out(state: MeetingState, said: MeetingEntry) -> MeetingState:
    """Set an attendee's time of leaving; it may replace the later time at which the sitting was adjourned."""
    fact = said.payload
    left_at = _get_checked_event_time(state, said, "left_at")
    seat = get_signed_in_attendee(state, fact["seat"])
    ended = {one.at for one in state.broken}
    require(seat.left_at is None or (seat.left_at in ended and left_at < seat.left_at), _("此人已签退。"))
    since = seat.away[-1][1] if seat.away else seat.came_at
    require(since <= left_at, _("签退时间不能早于签到时间。"))
    return replace(state, seats={**state.seats, fact["seat"]: replace(seat, left_at=left_at)})


def apply_attendee_returned(state: MeetingState, said: MeetingEntry) -> MeetingState:
    """Mark an attendee who had left as present again."""
    fact = said.payload
    at = _get_checked_event_time(state, said)
    seat = get_signed_in_attendee(state, fact["seat"])
    require(seat.left_at is not None, _("此人未离场。"))
    assert seat.left_at is not None  # noqa: S101  asked just above
    sitting, ends = _find_meeting_sitting_at_time(state, at)
    require(seat.sitting == sitting and seat.left_at <= at, _("返回时间不能早于离场时间。"))
    after = replace(seat, away=(*seat.away, (seat.left_at, at)), left_at=ends)
    return replace(state, seats={**state.seats, fact["seat"]: after})


def apply_attendee_recused(state: MeetingState, said: MeetingEntry) -> MeetingState:
    """Exclude an attendee from the votes on an agenda item because of a personal interest."""
    fact = said.payload
    _get_checked_event_time(state, said)
    item = get_agenda_item(state, fact["order"])
    require(not item.disposition, _("该议题已有结果。"))
    seat = get_signed_in_attendee(state, fact["seat"])
    require(fact["order"] not in seat.conflicts, _("此人已登记回避。"))
    after = replace(seat, conflicts=seat.conflicts | {fact["order"]})
    return replace(state, seats={**state.seats, fact["seat"]: after})


def apply_meeting_chair_chosen(state: MeetingState, said: MeetingEntry) -> MeetingState:
    """Make an attendee who is present the chair of the meeting."""
    require_meeting_not_over(state)
    at = _get_checked_event_time(state, said)
    require(get_signed_in_attendee(state, said.payload["seat"]).is_present_at(at), _("主持人须在场。"))
    return replace(state, chair=said.payload["seat"])


def apply_meeting_opened(state: MeetingState, said: MeetingEntry) -> MeetingState:
    """Open a meeting, unless its procedure forbids it."""
    require_meeting_not_over(state)
    at = _get_checked_event_time(state, said)
    require_no_blocking_violations(list_meeting_action_violations(state.procedure or NO_PROCEDURE, state, "open", at))
    return replace(state, phase=MeetingPhase.OPEN, opened_at=at)


def apply_sitting_adjourned(state: MeetingState, said: MeetingEntry) -> MeetingState:
    """Void a sitting that lacks a quorum; the meeting is to be called again with the same agenda."""
    require_meeting_not_over(state)
    at = _get_checked_event_time(state, said)
    fact = said.payload
    procedure = state.procedure
    require(procedure is not None and procedure.quorum is not None, _("本次会议没有法定人数要求。"))
    assert procedure is not None  # noqa: S101  asked just above
    begun = state.opened_at or state.starts_at
    require(begun is not None and at >= begun, _("会议尚未开始。"))
    assert begun is not None  # noqa: S101  asked just above
    require(describe_missing_quorum(procedure, state, at), _("在场人数已达法定人数，无需改期。"))
    head = compute_headcount_at(procedure, state, at)
    require((head.entitled, head.counted) == (fact["entitled"], fact["present"]), _("在场人数有误，请核对。"))
    seats = {
        name: replace(seat, left_at=at) if seat.sitting == state.sitting and seat.left_at is None else seat
        for name, seat in state.seats.items()
    }
    broken = AdjournedSitting(state.sitting, at, head.entitled, head.counted, begun)
    return replace(state, phase=MeetingPhase.INQUORATE, seats=seats, broken=(*state.broken, broken))
