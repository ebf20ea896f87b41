"""One meeting for everybody's own calendar; the calendar of the communities is the portal's."""

from __future__ import annotations

from django.http import Http404, HttpResponse
from django.urls import reverse

from mulin.apps.deliberation.queries import calendar as queries
from mulin.apps.deliberation.views.meetings import meeting_of
from mulin.core.exports import NOBODY, as_download
from mulin.core.pages import Request, page


@page(everybody=True, program=True)
def event(request: Request, number: str) -> HttpResponse:
    """One meeting, to put into one's own calendar."""
    row = meeting_of(request, number)
    if row.starts_at is None:
        raise Http404

    def link(number: str) -> str:
        return request.build_absolute_uri(reverse("deliberation:meeting", args=[number]))

    made = queries.calendar([row], title=row.title, host=request.get_host().partition(":")[0], link=link)
    response = HttpResponse(made.to_ical(), content_type="text/calendar; charset=utf-8")
    return as_download(response, f"{number}.ics", discloses=NOBODY, inline=True)
