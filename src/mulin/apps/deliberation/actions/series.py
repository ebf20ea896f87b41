"""Meeting series (三会): carrying one meeting's matters over to the agenda of a follow-up meeting."""

from __future__ import annotations

from datetime import datetime

from django.utils.translation import gettext as _

from mulin.apps.deliberation.actions.room_transaction import room_transaction
from mulin.apps.deliberation.models import Remark, ResolvedMatter, Series, SeriesStep
from mulin.core.gate import Viewer
from mulin.core.meetings.actions.scheduling import add_agenda_item, create_meeting, find_pending_meeting
from mulin.core.meetings.models import Meeting
from mulin.core.records.models import Thread
from mulin.core.records.writing import write_to_register
from mulin.core.refusals import Refusal
from mulin.core.worklog.queries import list_report_numbers


def list_meeting_matters(meeting: Meeting) -> dict[str, str]:
    """Return the titles, by number, of the matters in a meeting's agenda, remarks and resolutions."""
    agenda_numbers = [number for number in meeting.agenda.order_by("order").values_list("about", flat=True) if number]
    remark_numbers = Remark.objects.filter(meeting=meeting).order_by("at", "pk").values_list("number", flat=True)
    report_numbers = [*remark_numbers, *list_report_numbers([meeting.thread_id])]
    resolved_numbers = (
        ResolvedMatter.objects.filter(resolution__meeting=meeting).order_by("pk").values_list("number", flat=True)
    )
    threads = {
        thread.number: thread
        for thread in Thread.objects.filter(number__in={*agenda_numbers, *report_numbers, *resolved_numbers})
    }

    matter_numbers = dict.fromkeys(agenda_numbers)  # used as an ordered set
    for number in report_numbers:
        thread = threads[number]
        if thread.kind == "matter":
            matter_numbers.setdefault(number)
        elif thread.continues_in:  # a report that is dealt with under another number
            matter_numbers.setdefault(thread.continues_in)

    for number in resolved_numbers:
        matter_numbers.setdefault(number)

    titles = dict(Thread.objects.filter(number__in=matter_numbers).values_list("number", "title"))
    return {number: titles.get(number, "") or number for number in matter_numbers}


def add_meeting_to_series(*, number: str, series: Series, by: Viewer, now: datetime) -> SeriesStep:
    with room_transaction(number, by=by, now=now) as room:
        order = series.steps.count() + 1
        room.apply_entry("series_joined", {"series": str(series.uuid), "order": order})
        return SeriesStep.objects.create(series=series, meeting=room.meeting_transaction.meeting, order=order)


def create_follow_up_meeting(
    *, number: str, title: str, by: Viewer, now: datetime, kind: str = "", procedure: str = "", key: str = ""
) -> Meeting:
    """Create the next meeting of a series, on the same matters; repeating `key` creates no second one.

    `procedure` is the code of the rules it follows, which also say its kind.

    A matter that already waits for a meeting is left to it.
    """
    with write_to_register(by=by, now=now):
        earlier_meeting = Meeting.objects.select_related("place", "convenor").filter(thread__number=number).first()
        if earlier_meeting is None:
            raise Refusal(_("该会议不存在。"))

        follow_up = create_meeting(
            kind=kind,
            procedure=procedure,
            title=title,
            place=earlier_meeting.place,
            convenor=earlier_meeting.convenor,
            by=by,
            now=now,
            key=key,
        )
        # A repeated key returns the meeting created before, which has its agenda already.
        if follow_up.agenda.exists():
            return follow_up

        step = SeriesStep.objects.filter(meeting=earlier_meeting).select_related("series").first()
        if step is None:
            series_title = earlier_meeting.title if earlier_meeting.thread.public else title
            series = Series.objects.create(title=series_title, place_path=earlier_meeting.place_path, begun_at=now)
            step = add_meeting_to_series(number=number, series=series, by=by, now=now)

        add_meeting_to_series(number=follow_up.thread.number, series=step.series, by=by, now=now)

        added_count = 0
        for about, matter_title in list_meeting_matters(earlier_meeting).items():
            if find_pending_meeting(about, besides=earlier_meeting) is None:
                add_agenda_item(number=follow_up.thread.number, title=matter_title[:120], about=about, by=by, now=now)
                added_count += 1

        if not added_count:
            raise Refusal(_("没有需要继续审议的事项，相关事项均已列入其他会议。"))

    return follow_up
