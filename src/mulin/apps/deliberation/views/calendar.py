"""The iCalendar download of one meeting; the communities' calendar is in the portal."""

from __future__ import annotations

from django.http import Http404, HttpResponse

from mulin.apps.deliberation.queries import calendar as queries
from mulin.apps.deliberation.views.meetings import get_meeting_or_404
from mulin.core.exports.calendar_feed import serve_calendar_feed
from mulin.core.web.pages import Request, declare_page_access


@declare_page_access(everybody=True, program=True)
def download_meeting_ics(request: Request, number: str) -> HttpResponse:
    """Return one meeting as an iCalendar file."""
    meeting = get_meeting_or_404(request, number)
    if meeting.starts_at is None:
        raise Http404

    event = queries.build_meeting_calendar_event(meeting)
    return serve_calendar_feed(request, [event], title=meeting.title, file=f"{number}.ics")
