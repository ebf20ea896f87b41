"""Ballots on spending options: setting the options and their costs, entering ballots and correcting one."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from contextlib import AbstractContextManager
from datetime import datetime
from typing import Any
from uuid import UUID

from django.utils.translation import gettext as _

from mulin.apps.deliberation.actions.room_transaction import RoomTransaction, room_transaction
from mulin.apps.deliberation.rules import option_ballots
from mulin.apps.deliberation.rules.state import OptionPoll
from mulin.core.access.second_person import require_second_person
from mulin.core.gate import Viewer
from mulin.core.meetings.queries.name_matching import list_meeting_sign_ins_of_logins


def set_spending_options(
    *,
    number: str,
    item: int,
    money: int,
    options: Sequence[tuple[str, int]],
    by: Viewer,
    now: datetime,
    most: int = 0,
    anew: bool = False,
    act: UUID | None = None,
    at: datetime | None = None,
) -> OptionPoll:
    """Set an agenda item's budget and spending options, in fen.

    `most` is how many options a ballot may tick, or 0 for any number. `anew` discards the earlier ballots.
    """
    facts = {"money": money, "options": [list(option) for option in options], "most": most, "anew": anew}
    transaction = room_transaction(number, by=by, now=now, act=act, at=at)
    return _apply_ballot_event(transaction, item, "options_listed", lambda _room: facts)


def _apply_ballot_event(
    transaction: AbstractContextManager[RoomTransaction],
    item: int,
    verb: str,
    build_facts: Callable[[RoomTransaction], Mapping[str, Any]],
) -> OptionPoll:
    """Enter the transaction and write one entry on an item's poll, unless the same submission did so already.

    Refuse if the recorder is recused from the agenda item. `build_facts` is called once the meeting is locked.
    """
    with transaction as room:
        if not room.is_replay:
            locked_meeting = room.meeting_transaction
            seats_by_uuid = locked_meeting.state.seats
            recused_seats = {seat_uuid for seat_uuid, seat in seats_by_uuid.items() if item in seat.conflicts}
            if recused_seats:
                require_second_person(
                    locked_meeting.writer.by,
                    "meeting.call",
                    locked_meeting.meeting.place_path,
                    is_barred=lambda viewer: (
                        recused_seats & list_meeting_sign_ins_of_logins(locked_meeting.meeting, [viewer.ref])
                    ),
                    why=_("您须回避该议题，请由其他工作人员登录后登记。"),
                )
            room.apply_entry(verb, {"item": item, **build_facts(room)})
        return option_ballots.get_spending_option_poll(room.state, item)


def _parse_ballot_line(room: RoomTransaction, item: int, line: str) -> list[int] | str:
    """Return the numbers of the ticked options, or the word for a special ballot such as a spoilt one."""
    option_count = len(option_ballots.get_spending_option_poll(room.state, item).options)
    ballot = option_ballots.parse_option_ballot(line, option_count)
    return ballot if isinstance(ballot, str) else list(ballot)


def record_option_ballots(
    *, number: str, item: int, text: str, by: Viewer, now: datetime, act: UUID | None = None, at: datetime | None = None
) -> OptionPoll:
    """Record ballots on spending options, one per line, all or none."""
    transaction = room_transaction(number, by=by, now=now, act=act, at=at)
    lines = [line for line in text.splitlines() if line.strip()]
    return _apply_ballot_event(
        transaction,
        item,
        "slips_typed",
        lambda room: {"slips": [_parse_ballot_line(room, item, line) for line in lines]},
    )


def correct_option_ballot(
    *,
    number: str,
    item: int,
    slip: int,
    text: str,
    by: Viewer,
    now: datetime,
    act: UUID | None = None,
    at: datetime | None = None,
) -> OptionPoll:
    """Correct the ballot with the number `slip`; the ticks first entered stay in the register."""
    transaction = room_transaction(number, by=by, now=now, act=act, at=at)
    return _apply_ballot_event(
        transaction, item, "slip_corrected", lambda room: {"slip": slip, "ticks": _parse_ballot_line(room, item, text)}
    )
