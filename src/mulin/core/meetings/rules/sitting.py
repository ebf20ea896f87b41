"""State transitions during a sitting: arriving, leaving, recusal, the chair, opening and adjourning.

Each event has its own time, which may be earlier than the time of its entry: a recorder's device may
have been offline.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime

from django.utils.translation import gettext_lazy as _

from mulin.core.meetings.rules.asking import item_of, live, seat_of, when
from mulin.core.meetings.rules.presence import lost_words, quorum_at
from mulin.core.meetings.rules.procedure import PLAIN
from mulin.core.meetings.rules.state import Broken, Meeting, Phase, Said, Seat
from mulin.core.meetings.rules.validity import DOORS_OPEN, insist, why
from mulin.core.refusals import need


def _late(state: Meeting, at: datetime) -> bool:
    """Return whether a moment lies within a sitting that has since ended."""
    return any(first - DOORS_OPEN <= at <= last for first, last in state.sessions)


def _written(state: Meeting, said: Said, name: str = "at") -> datetime:
    """Return an event's time; events of a finished sitting may be entered until the minutes are posted."""
    at = when(said, name)
    if not _late(state, at):
        live(state)
    return at


def signed_in(state: Meeting, said: Said) -> Meeting:
    """Add a seat for a person who signed in to a meeting."""
    fact = said.payload
    came_at = _written(state, said, "came_at")
    need(state.starts_at is not None, _("还没有定开会的时间和地点。"))
    sitting, ends = _sitting(state, came_at)
    if ends is None:
        need(state.phase is not Phase.INQUORATE, _("人没有到齐，会要另外定时间。"))
        need(state.starts_at and said.at >= state.starts_at - DOORS_OPEN, _("离开会还早，开会前三小时起可以签到。"))
        need(state.starts_at and came_at >= state.starts_at - DOORS_OPEN, _("签到的时间比开会早太多了。"))
    need(fact["seat"] not in state.seats, _("已经签到了。"))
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
    _once_on_the_list(state, seat)
    _may_stand_in(state, seat)
    return replace(state, seats={**state.seats, fact["seat"]: seat})


def _sitting(state: Meeting, at: datetime) -> tuple[int, datetime | None]:
    """Return the number of the sitting at a moment, and the time it was adjourned, if it was."""
    for one in state.broken:
        if at <= one.at:
            return one.sitting, one.at
    return state.sitting, None


def _once_on_the_list(state: Meeting, seat: Seat) -> None:
    if not seat.listed:
        return
    need(seat.listed in state.roll, _("名单上没有这一位。"))
    there = (other for other in state.seats.values() if other.sitting == seat.sitting)
    need(all(other.listed != seat.listed for other in there), _("名单上的这一位已经签到了。"))


def _may_stand_in(state: Meeting, seat: Seat) -> None:
    """Require that a proxy attends in person and represents no more people than the procedure allows."""
    if not seat.proxy:
        return
    most = state.procedure.proxies if state.procedure else 0
    need(most, _("按规程，这个会不能请人代。"))
    need(not seat_of(state, seat.proxy).proxy, _("代人来的人要自己在场。"))
    standing = sum(other.proxy == seat.proxy for other in state.seats.values())
    need(standing < most, _("一个人最多代 %(most)s 位。") % {"most": most})


def signed_out(state: Meeting, said: Said) -> Meeting:
    """Set a seat's time of leaving; it may replace the later time at which the sitting was adjourned."""
    fact = said.payload
    left_at = _written(state, said, "left_at")
    seat = seat_of(state, fact["seat"])
    ended = {one.at for one in state.broken}
    need(seat.left_at is None or (seat.left_at in ended and left_at < seat.left_at), _("已经签退了。"))
    since = seat.away[-1][1] if seat.away else seat.came_at
    need(since <= left_at, _("签退的时间不能早于签到。"))
    return replace(state, seats={**state.seats, fact["seat"]: replace(seat, left_at=left_at)})


def came_back(state: Meeting, said: Said) -> Meeting:
    """Mark an attendee who had left as present again."""
    fact, at = said.payload, _written(state, said)
    seat = seat_of(state, fact["seat"])
    need(seat.left_at is not None, _("这位没有离场。"))
    assert seat.left_at is not None  # noqa: S101  asked just above
    sitting, ends = _sitting(state, at)
    need(seat.sitting == sitting and seat.left_at <= at, _("回来的时间不能早于离场。"))
    after = replace(seat, away=(*seat.away, (seat.left_at, at)), left_at=ends)
    return replace(state, seats={**state.seats, fact["seat"]: after})


def stood_aside(state: Meeting, said: Said) -> Meeting:
    """Exclude an attendee from the votes on an agenda item because of a personal interest."""
    fact = said.payload
    _written(state, said)
    item = item_of(state, fact["order"])
    need(not item.disposition, _("这个议题已经有结果了。"))
    seat = seat_of(state, fact["seat"])
    need(fact["order"] not in seat.conflicts, _("已经记了回避。"))
    after = replace(seat, conflicts=seat.conflicts | {fact["order"]})
    return replace(state, seats={**state.seats, fact["seat"]: after})


def chair_taken(state: Meeting, said: Said) -> Meeting:
    """Make an attendee who is present the chair of the meeting."""
    live(state)
    at = _written(state, said)
    need(seat_of(state, said.payload["seat"]).is_present_at(at), _("主持的人要在场。"))
    return replace(state, chair=said.payload["seat"])


def opened(state: Meeting, said: Said) -> Meeting:
    """Open a meeting, unless its procedure forbids it."""
    live(state)
    at = _written(state, said)
    insist(why(state.procedure or PLAIN, state, "open", at))
    return replace(state, phase=Phase.OPEN, opened_at=at)


def broken_off(state: Meeting, said: Said) -> Meeting:
    """Void a sitting that lacks a quorum; the meeting is to be called again with the same agenda."""
    live(state)
    at, fact, procedure = _written(state, said), said.payload, state.procedure
    need(procedure is not None and procedure.quorum is not None, _("这个会没有法定人数的要求。"))
    assert procedure is not None  # noqa: S101  asked just above
    begun = state.opened_at or state.starts_at
    need(begun is not None and at >= begun, _("会还没有开。"))
    assert begun is not None  # noqa: S101  asked just above
    need(lost_words(procedure, state, at), _("在场的人够法定人数，不用改期。"))
    head = quorum_at(procedure, state, at)
    need((head.entitled, head.counted) == (fact["entitled"], fact["present"]), _("在场的人数不对。"))
    seats = {
        name: replace(seat, left_at=at) if seat.sitting == state.sitting and seat.left_at is None else seat
        for name, seat in state.seats.items()
    }
    broken = Broken(state.sitting, at, head.entitled, head.counted, begun)
    return replace(state, phase=Phase.INQUORATE, seats=seats, broken=(*state.broken, broken))
