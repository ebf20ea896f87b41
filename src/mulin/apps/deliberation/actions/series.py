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
    about = [number for number in meeting.agenda.order_by("order").values_list("about", flat=True) if number]
    remarks = Remark.objects.filter(meeting=meeting).order_by("at", "pk").values_list("number", flat=True)
    report_numbers = [*remarks, *list_report_numbers([meeting.thread_id])]
    resolved = (
        ResolvedMatter.objects.filter(resolution__meeting=meeting).order_by("pk").values_list("number", flat=True)
    )
    threads = {row.number: row for row in Thread.objects.filter(number__in={*about, *report_numbers, *resolved})}
    found = dict.fromkeys(about)
    for number in report_numbers:
        thread = threads[number]
        if thread.kind == "matter":
            found.setdefault(number)
        elif thread.continues_in:
            found.setdefault(thread.continues_in)
    found.update({number: None for number in resolved if number not in found})
    titles = dict(Thread.objects.filter(number__in=found).values_list("number", "title"))
    return {number: titles.get(number, "") or number for number in found}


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
        before = Meeting.objects.select_related("place", "convenor").filter(thread__number=number).first()
        if before is None:
            raise Refusal(_("该会议不存在。"))
        following = create_meeting(
            kind=kind,
            procedure=procedure,
            title=title,
            place=before.place,
            convenor=before.convenor,
            by=by,
            now=now,
            key=key,
        )
        # A repeated key returns the meeting created before, which has its agenda already.
        if following.agenda.exists():
            return following
        step = SeriesStep.objects.filter(meeting=before).select_related("series").first()
        if step is None:
            series = Series.objects.create(
                title=before.title if before.thread.public else title, place_path=before.place_path, begun_at=now
            )
            step = add_meeting_to_series(number=number, series=series, by=by, now=now)
        add_meeting_to_series(number=following.thread.number, series=step.series, by=by, now=now)
        taken = 0
        for about, name in list_meeting_matters(before).items():
            if find_pending_meeting(about, besides=before) is None:
                add_agenda_item(number=following.thread.number, title=name[:120], about=about, by=by, now=now)
                taken += 1
        if not taken:
            raise Refusal(_("没有需要继续审议的事项，相关事项均已列入其他会议。"))
    return following
