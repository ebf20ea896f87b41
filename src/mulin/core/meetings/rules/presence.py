"""Presence and quorum: who is at a meeting at a given moment, who counts, and since when too few do."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime

from django.utils.translation import gettext as _

from mulin.core.i18n.date_formats import format_clock_time
from mulin.core.meetings.rules.procedure import ELIGIBLE, NO_PROCEDURE, Procedure
from mulin.core.meetings.rules.share import Share
from mulin.core.meetings.rules.state import MeetingState, RollLineState, Seat


@dataclass(frozen=True)
class Headcount:
    """The numbers of voters entitled, present and recused (`conflicted`) at one moment of a meeting."""

    entitled: int
    present: int
    conflicted: int = 0
    quorum: Share | None = None

    @property
    def counted(self) -> int:
        """Return the number of voters present, less those recused."""
        return self.present - self.conflicted

    @property
    def needed(self) -> int:
        """Return the number of voters needed for a quorum; 0 if the procedure has none."""
        return self.quorum.least(self.entitled) if self.quorum else 0

    @property
    def ok(self) -> bool:
        """Return whether the quorum is met."""
        return self.quorum is None or self.quorum.reached(self.counted, self.entitled)

    def words(self) -> str:
        """Describe the headcount in words."""
        if self.quorum is None:
            return _("在场 %(present)s 人") % {"present": self.present}
        placeholders = {"entitled": self.entitled, "present": self.present, "aside": self.conflicted}
        if self.conflicted:
            return _("应到 %(entitled)s 人，在场 %(present)s 人，其中回避 %(aside)s 人") % placeholders
        return _("应到 %(entitled)s 人，在场 %(present)s 人") % placeholders


def list_attendees_present(seats: Mapping[str, Seat], moment: datetime) -> tuple[str, ...]:
    """List a meeting's attendees present at a moment; one represented by a proxy is present while the proxy is."""
    return tuple(uuid for uuid, seat in seats.items() if _is_attendee_present(seats, seat, moment))


def _is_attendee_present(seats: Mapping[str, Seat], seat: Seat, moment: datetime) -> bool:
    if not seat.is_present_at(moment):
        return False
    if not seat.proxy:
        return True
    return seat.proxy in seats and seats[seat.proxy].is_present_at(moment)


def list_roll_lines_with_vote(procedure: Procedure, meeting: MeetingState) -> list[RollLineState]:
    """List the lines of a meeting's roll whose capacity has a vote under the procedure; guests have none."""
    voting_capacities = ELIGIBLE[procedure.eligible]
    return [line for line in meeting.roll.values() if not voting_capacities or line.capacity in voting_capacities]


def count_entitled_voters(meeting: MeetingState) -> int:
    """Count a meeting's entitled voters: those on its roll, or else the number given when it was scheduled."""
    if not meeting.roll:
        return meeting.entitled
    return len(list_roll_lines_with_vote(meeting.procedure or NO_PROCEDURE, meeting))


def has_voting_right(procedure: Procedure, meeting: MeetingState, seat: Seat) -> bool:
    """Return whether an attendee has a vote: the capacity is eligible, and on the roll if there is one.

    A capacity is the role in which a person attends, such as "resident" or "representative". The roll lists the
    people entitled to attend, each with a capacity. An attendee who holds an `office` and is on the roll is judged
    by the capacity on the roll, whatever the capacity of the sign-in.
    """
    voting_capacities = ELIGIBLE[procedure.eligible]
    if not voting_capacities:  # the procedure lets everybody vote
        return True

    # A meeting keeps the procedure that it was called with, and its votes are counted again from its entries.
    # A procedure with `edition` 0 is older than the rule for office holders, which must not change those counts.
    has_office_holder_rule = bool(procedure.edition)
    is_on_roll = seat.listed in meeting.roll  # `listed` is the key of the seat's line on the roll
    if has_office_holder_rule and seat.office and is_on_roll:
        return meeting.roll[seat.listed].capacity in voting_capacities
    return seat.capacity in voting_capacities and (is_on_roll or not meeting.roll)


def list_attendees_who_may_vote(
    procedure: Procedure, meeting: MeetingState, moment: datetime, item: int | None = None
) -> tuple[str, ...]:
    """List the attendees who may vote on an item at a moment: one per person or household, none recused."""
    present_voters, recused_voters = _collect_present_and_recused_voters(procedure, meeting, moment, item)
    return tuple(voter_uuid for voter_uuid in present_voters if voter_uuid not in recused_voters)


def _collect_present_and_recused_voters(
    procedure: Procedure, meeting: MeetingState, moment: datetime, item: int | None
) -> tuple[dict[str, None], set[str]]:
    seats = meeting.seats
    present_voters: dict[str, None] = {}  # a set that keeps its order
    recused_voters: set[str] = set()
    for uuid in list_attendees_present(seats, moment):
        seat = seats[uuid]
        if not has_voting_right(procedure, meeting, seat):
            continue
        # Members of one household share the vote of the first to arrive.
        voter_uuid = seat.with_seat or uuid
        present_voters[voter_uuid] = None
        if item is None:
            continue

        has_recused_proxy = seat.proxy and item in seats[seat.proxy].conflicts
        if item in seat.conflicts or has_recused_proxy:
            recused_voters.add(voter_uuid)

    return present_voters, recused_voters


def compute_headcount_at(
    procedure: Procedure, meeting: MeetingState, moment: datetime, item: int | None = None
) -> Headcount:
    """Return a meeting's headcount at a moment; with `item`, less the voters recused from that item."""
    present_voters, recused_voters = _collect_present_and_recused_voters(procedure, meeting, moment, item)
    return Headcount(
        entitled=count_entitled_voters(meeting),
        present=len(present_voters),
        conflicted=len(recused_voters),
        quorum=procedure.quorum,
    )


def _list_presence_change_times(meeting: MeetingState) -> set[datetime]:
    change_times = set()
    for seat in meeting.sitting_seats.values():
        change_times.add(seat.came_at)
        change_times.update(at for absence in seat.away for at in absence)
        if seat.left_at is not None:
            change_times.add(seat.left_at)
    return change_times


def find_quorum_lost_time(
    procedure: Procedure, meeting: MeetingState, until: datetime, item: int | None = None
) -> datetime | None:
    """Return since when a meeting has continuously lacked a quorum up to `until`; None if it has one."""
    if compute_headcount_at(procedure, meeting, until, item).ok:
        return None

    start = meeting.opened_at or meeting.starts_at or until
    lost_at: datetime | None = None
    change_times = [at for at in _list_presence_change_times(meeting) if start < at <= until]
    for at in sorted({start, *change_times}):
        if compute_headcount_at(procedure, meeting, at, item).ok:
            lost_at = None
        elif lost_at is None:
            lost_at = at

    return min(lost_at, until) if lost_at else until


def describe_missing_quorum(
    procedure: Procedure, meeting: MeetingState, until: datetime, item: int | None = None
) -> str:
    """Return the refusal text for a missing quorum, with its time and numbers; "" if the quorum is met."""
    lost_at = find_quorum_lost_time(procedure, meeting, until, item)
    if lost_at is None:
        return ""

    headcount = compute_headcount_at(procedure, meeting, until, item)
    if not headcount.entitled:
        return _("尚未填写应到人数，无法计算法定人数。")

    placeholders = {"time": format_clock_time(lost_at), "count": headcount.words(), "needed": headcount.needed}
    return _("%(time)s 起不足法定人数：%(count)s，至少需 %(needed)s 人。") % placeholders
