"""A redirect from the former URL of a resident's history to the timeline on the record page."""

from __future__ import annotations

from uuid import UUID

from django.http import HttpResponse
from django.shortcuts import redirect
from django.urls import reverse

from mulin.core.people.desk.resident_record import get_person_or_404
from mulin.core.web.pages import Request, declare_page_access


@declare_page_access(verb="people.read")
def redirect_to_person_timeline(request: Request, uuid: UUID) -> HttpResponse:
    """Redirect to the timeline on a resident's record, keeping the query string."""
    person = get_person_or_404(request.viewer, uuid)
    return redirect(reverse("people:person", args=[person.uuid], query=request.GET))
