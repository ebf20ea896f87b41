"""Meetings related through shared matters or through a series."""

from __future__ import annotations

from collections.abc import Collection

from django.db.models import OuterRef, Q, Subquery

from mulin.apps.deliberation.models import Remark, Resolution, SeriesStep
from mulin.core.gate import Viewer
from mulin.core.meetings.models import AgendaItem, Meeting
from mulin.core.meetings.queries import list_related_meetings
from mulin.core.records.models import Thread
from mulin.core.worklog.models import Note


def build_matter_origin_meetings_filter(numbers: Collection[str]) -> Q:
    """Return a filter for the meetings at which an attendee's remark gave rise to one of these matters."""
    # A thread that was merged into another has that one's number in `continues_in`.
    voice_numbers = Thread.objects.filter(Q(number__in=numbers) | Q(continues_in__in=numbers)).values("number")
    remark_meetings = Remark.objects.filter(number__in=voice_numbers).values("meeting")
    writeup_threads = Note.objects.filter(report_number__in=voice_numbers, writeup__deleted_at=None).values(
        "writeup__thread"
    )
    return Q(pk__in=remark_meetings) | Q(thread__in=writeup_threads)


def build_posting_period_end_subquery(numbers: Collection[str]) -> Subquery:
    """Return a subquery for the earliest day on which a meeting's resolutions on these matters end posting."""
    resolutions = Resolution.objects.filter(
        meeting=OuterRef("pk"), state=Resolution.State.POSTED, matters__number__in=numbers
    )
    return Subquery(resolutions.order_by("posted_until").values("posted_until")[:1])


def list_linked_meetings(meeting: Meeting, numbers: Collection[str], viewer: Viewer) -> list[Meeting]:
    """Return all meetings in a meeting's series or on its matters; empty if the meeting stands alone."""
    series_meetings = SeriesStep.objects.filter(series__steps__meeting=meeting).values("meeting")
    continuing_numbers = Thread.objects.filter(number__in=numbers).exclude(continues_in="").values("continues_in")
    later_meetings = AgendaItem.objects.filter(about__in=continuing_numbers).values("meeting")
    is_linked = Q(pk=meeting.pk) | Q(pk__in=series_meetings) | Q(pk__in=later_meetings)

    linked_meetings = list_related_meetings(numbers, viewer, also=is_linked)
    return linked_meetings if len(linked_meetings) > 1 else []
