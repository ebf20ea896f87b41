"""Handling meeting rolls and attendance when two records of one person are merged."""

from __future__ import annotations

from collections.abc import Iterator

from django.utils.translation import gettext as _

from mulin.core.meetings.models import Attendance, Listed, Meeting
from mulin.core.meetings.queries import HELD_STATES
from mulin.core.people import merging
from mulin.core.people.merging import MergeContext, MergeRules, RecordFigure
from mulin.core.people.models import Person
from mulin.core.refusals import Refusal


def _refuse_merge_of_two_attendees(work: MergeContext) -> None:
    """Refuse to merge two person records if one person would attend a running or upcoming meeting twice."""
    coming = Listed.objects.exclude(meeting__state__in=[*HELD_STATES, Meeting.State.CANCELLED])
    both = coming.filter(person=work.other, meeting__in=coming.filter(person=work.kept).values("meeting"))
    if title := both.values_list("meeting__title", flat=True).first():
        raise Refusal(_("“%(title)s”的应到名单上两份登记都有。请先从名单上去掉一份，再并。") % {"title": title})
    here = Attendance.objects.filter(left_at=None, meeting__state=Meeting.State.OPEN)
    twice = here.filter(person=work.other, meeting__in=here.filter(person=work.kept).values("meeting"))
    seat = twice.select_related("meeting").first()
    if seat is not None:
        said = _("正在开的会“%(title)s”上，两份登记都签了到。请先给其中一份签退，再并。")
        raise Refusal(said % {"title": seat.meeting.title})


def _count_meetings_attended(person: Person) -> Iterator[RecordFigure]:
    yield RecordFigure(_("参加的会"), Attendance.objects.filter(person=person).count())


def register_merging() -> None:
    moves = ("meetings.Attendance.person", "meetings.Listed.person")
    merging.register(
        "meetings", MergeRules(moves=moves, settle=_refuse_merge_of_two_attendees, figures=_count_meetings_attended)
    )
