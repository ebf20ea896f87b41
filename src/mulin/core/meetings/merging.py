"""Handling meeting rolls and attendance when two records of one person are merged."""

from __future__ import annotations

from collections.abc import Iterator

from django.utils.translation import gettext as _

from mulin.core.meetings.models import Attendance, Listed, Meeting
from mulin.core.meetings.queries import HELD_STATES
from mulin.core.people.merging import MergeContext, RecordFigure
from mulin.core.people.models import Person
from mulin.core.refusals import Refusal


def refuse_merge_of_two_attendees(work: MergeContext) -> None:
    """Refuse to merge two person records if one person would attend a running or upcoming meeting twice."""
    _refuse_if_both_on_one_roll(work)
    _refuse_if_both_signed_in(work)


def _refuse_if_both_on_one_roll(work: MergeContext) -> None:
    upcoming_lines = Listed.objects.exclude(meeting__state__in=[*HELD_STATES, Meeting.State.CANCELLED])
    meetings_of_kept = upcoming_lines.filter(person=work.kept).values("meeting")
    double_lines = upcoming_lines.filter(person=work.other, meeting__in=meetings_of_kept)
    title = double_lines.values_list("meeting__title", flat=True).first()
    if title:
        raise Refusal(_("两份档案都在“%(title)s”的应到名单中。请先移出其中一份，再合并。") % {"title": title})


def _refuse_if_both_signed_in(work: MergeContext) -> None:
    current_seats = Attendance.objects.filter(left_at=None, meeting__state=Meeting.State.OPEN)
    meetings_of_kept = current_seats.filter(person=work.kept).values("meeting")
    double_seats = current_seats.filter(person=work.other, meeting__in=meetings_of_kept)
    seat = double_seats.select_related("meeting").first()
    if seat is not None:
        message = _("两份档案都已在正在召开的“%(title)s”签到。请先为其中一份签退，再合并。")
        raise Refusal(message % {"title": seat.meeting.title})


def count_meetings_attended(person: Person) -> Iterator[RecordFigure]:
    yield RecordFigure(_("参加的会议"), Attendance.objects.filter(person=person).count())
