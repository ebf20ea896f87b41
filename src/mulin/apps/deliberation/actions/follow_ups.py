"""Arranging a follow-up meeting in one step: its matters, time, room, people and notice."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date, datetime

from django.utils.translation import gettext as _

from mulin.apps.deliberation.actions.series import create_follow_up_meeting
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.meetings import actions as meetings
from mulin.core.meetings.actions.invitations import enlist_branch_members
from mulin.core.meetings.models import ERASED_NAME, Capacity, Meeting
from mulin.core.meetings.queries.procedures import get_procedure_in_force
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import require

# Keyed by who is eligible under the procedure. For any other kind, the law decides who takes part.
INHERITED_CAPACITIES = {"party": Capacity.PARTY, "members": Capacity.MEMBER, "affected": Capacity.AFFECTED}
NOT_INHERITED = (Capacity.UNIT, Capacity.OFFICE, Capacity.WORKER, Capacity.GUEST)


@dataclass(frozen=True)
class FollowUpPlan:
    """A follow-up meeting as the form gives it; without `starts_at` it is scheduled later."""

    procedure: str
    title: str
    starts_at: datetime | None = None
    room: str = ""
    same_people: bool = False
    posted_on: date | None = None


def _inherit_people(earlier_meeting: Meeting, meeting: Meeting, by: Viewer, now: datetime) -> None:
    """Give a meeting its branch's members or, without those, the people who came to the earlier one."""
    number = meeting.thread.number
    procedure_code, _at, _version = meeting.procedure.partition("@")  # stored as "<code>@<first day of its version>"
    procedure = get_procedure_in_force(procedure_code, to_local_date(now))
    capacity = INHERITED_CAPACITIES.get(procedure.eligible)
    if capacity is None:
        return
    enlisted_members = enlist_branch_members(number=number, by=by, now=now)
    if enlisted_members:
        return

    seats = earlier_meeting.attendance.exclude(capacity__in=NOT_INHERITED).exclude(name=ERASED_NAME)
    seats = seats.filter(person__left_on=None).select_related("person").order_by("pk")
    people = dict.fromkeys((seat.person, seat.name) for seat in seats)  # each once, in order
    if people:
        lines = [meetings.NewRollLine(capacity, person, name) for person, name in people]
        meetings.add_to_meeting_roll(number=number, lines=lines, by=by, now=now)


def arrange_follow_up_meeting(*, number: str, plan: FollowUpPlan, by: Viewer, now: datetime, key: str = "") -> Meeting:
    """Create the next meeting on a meeting's matters, and call it as far as the plan goes; all or nothing."""
    with write_to_register(by=by, now=now):
        meeting = create_follow_up_meeting(
            number=number, title=plan.title, procedure=plan.procedure, by=by, now=now, key=key
        )
        if meeting.starts_at or meeting.roll.exists():  # the same form was sent before
            return meeting

        is_posted_without_time = plan.posted_on and not plan.starts_at
        require(not is_posted_without_time, _("尚未确定会议的时间和地点。"))
        if plan.starts_at:
            meetings.call_meeting(
                number=meeting.thread.number, starts_at=plan.starts_at, room=plan.room, by=by, now=now
            )
        if plan.same_people:
            _inherit_people(Meeting.objects.get(thread__number=number), meeting, by, now)
        if plan.posted_on:
            posted_at = start_of_day(plan.posted_on)
            meetings.record_notice_posted(
                number=meeting.thread.number, posted_at=posted_at, where="公开栏", by=by, now=now
            )

    return meeting
