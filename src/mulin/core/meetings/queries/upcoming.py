"""Upcoming meetings and posted resolutions about a matter, in which residents can still take part.

The receipt page shows them, because a reporter who left no name or telephone cannot be notified.
"""

from __future__ import annotations

from collections.abc import Callable, Collection
from datetime import date

from django.db.models import DateField, Q, QuerySet, Subquery, Value
from django.db.models.functions import Coalesce

from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.meetings.models import AgendaItem, Meeting
from mulin.core.registry import Registry

PostingSubquery = Callable[[Collection[str]], Subquery]
_postings: Registry[str, PostingSubquery] = Registry()


def register(name: str, posting: PostingSubquery) -> None:
    """Register an app's subquery for the last day of a meeting's public posting about given register numbers."""
    _postings.add(name, posting)


def list_coming_agenda_items(today: date) -> QuerySet[AgendaItem]:
    """Return the items of the public meetings that are announced and still to be held."""
    meetings = Meeting.objects.filter(state=Meeting.State.NOTICED, starts_at__date__gte=today)
    return AgendaItem.objects.filter(meeting__in=gate.filter_visible(meetings, gate.ANONYMOUS, "list"))


def map_next_meeting_days(numbers: Collection[str], *, today: date) -> dict[str, date]:
    """Return the day of the next public meeting for each of these threads that is on an agenda, in one query."""
    items = list_coming_agenda_items(today).filter(about__in=numbers).order_by("-meeting__starts_at")
    rows = items.values_list("about", "meeting__starts_at")
    return {number: to_local_date(starts_at) for number, starts_at in rows if starts_at}


def list_announced_meetings(numbers: Collection[str], *, today: date) -> list[Meeting]:
    """List the scheduled meetings, and those with a posted resolution, about the given threads, in one query.

    `posted_until` is None on meetings that are still to be held.
    """
    posting_ends = [posting(numbers) for posting in _postings.values()]
    # The closing NULL gives `Coalesce` the two arguments that it needs.
    meetings = Meeting.objects.annotate(posted_until=Coalesce(*posting_ends, Value(None), output_field=DateField()))

    agenda_meeting_ids = AgendaItem.objects.filter(about__in=numbers).values("meeting")
    is_upcoming = Q(state=Meeting.State.NOTICED, pk__in=agenda_meeting_ids, starts_at__date__gte=today)
    announced_meetings = meetings.filter(is_upcoming | Q(posted_until__isnull=False))

    public_meetings = gate.filter_visible(announced_meetings, gate.ANONYMOUS, "list")
    return list(
        public_meetings.select_related("thread", "facility")
        .only("title", "state", "starts_at", "room", "facility__ends_on", "thread__number")
        .order_by("starts_at", "pk")
    )
