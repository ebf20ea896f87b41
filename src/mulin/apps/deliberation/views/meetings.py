"""Public pages on meetings: the list, one meeting, and its minutes."""

from __future__ import annotations

from django.core.paginator import Paginator
from django.http import Http404, HttpResponse
from django.shortcuts import redirect, render
from django.template.loader import render_to_string
from django.utils import timezone
from django.utils.safestring import SafeString

from mulin.apps.deliberation.paper.minutes import describe_minutes_status
from mulin.apps.deliberation.queries.meeting import build_meeting_page, load_meeting_record
from mulin.apps.deliberation.rules.minutes import parse_minutes
from mulin.core import gate
from mulin.core.gate import ANONYMOUS
from mulin.core.meetings import queries
from mulin.core.meetings.models import Meeting
from mulin.core.notifications.follow_form import handle_follow_form
from mulin.core.places.queries import list_communities
from mulin.core.records.fragment_cache import get_cached_fragment
from mulin.core.web.pages import Request, declare_page_access
from mulin.core.web.submit import get_form_status_code

PAGE_SIZE = 20


def get_meeting_or_404(request: Request, number: str) -> Meeting:
    """Return the meeting with this number if the viewer may read it."""
    meetings = Meeting.objects.select_related("thread", "place", "convenor", "facility")
    return gate.get_visible_or_404(meetings, request.viewer, "read", thread__number=number)


@declare_page_access(everybody=True)
def list_public_meetings(request: Request) -> HttpResponse:
    """List all meetings, upcoming ones first."""
    state = request.GET.get("state", "")
    place_path = request.GET.get("place", "")
    places = list(list_communities(ended=True))
    known_state = state if state in Meeting.State.values else ""
    known_path = place_path if place_path in {place.path for place in places} else ""
    meetings = queries.list_visible_meetings(request.viewer, state=known_state, within=known_path)

    context = {
        "page": Paginator(meetings, PAGE_SIZE).get_page(request.GET.get("page")),
        "states": Meeting.State.choices,
        "places": places,
        "state": state,
        "within": place_path,
    }
    return render(request, "deliberation/meetings.html", context)


@declare_page_access(everybody=True, post=True)
def show_public_meeting(request: Request, number: str) -> HttpResponse:
    """Show a meeting's public summary and the ways to take part in it."""
    meeting = get_meeting_or_404(request, number)
    now = timezone.now()
    is_upcoming = meeting.state == Meeting.State.NOTICED and meeting.starts_at is not None and meeting.starts_at > now
    follow_offer = handle_follow_form(request, meeting.thread, going_on=is_upcoming)
    if follow_offer.done:
        return redirect("deliberation:meeting", number)

    # This part is cached for all visitors, so it is drawn as an anonymous visitor sees it.
    def render_meeting_summary() -> SafeString:
        context = {
            "meeting": meeting,
            "page": build_meeting_page(load_meeting_record(meeting), ANONYMOUS, now=now),
            "to_come": is_upcoming,
            "over": meeting.state in queries.HELD_STATES,
            "now": now,
        }
        return render_to_string("deliberation/meeting_whole.html", context)

    may_keep = gate.has_permission(request.viewer, "keep", meeting)
    context = {
        "meeting": meeting,
        "whole": get_cached_fragment(f"meeting.{number}", render_meeting_summary),
        "may_keep": may_keep,
        "offer": follow_offer,
        "room_closed": is_upcoming and meeting.has_closed_room,
    }
    return render(request, "deliberation/meeting.html", context, status=get_form_status_code(request))


@declare_page_access(everybody=True)
def show_meeting_minutes(request: Request, number: str) -> HttpResponse:
    """Show the posted minutes with objections, added notes and the means to verify them."""
    meeting = get_meeting_or_404(request, number)
    state = queries.load_meeting_state(meeting)
    minutes = meeting.minutes.order_by("-version").first()
    if minutes is None and not meeting.summary:
        raise Http404

    viewer = request.viewer
    text = minutes.text if minutes else meeting.summary
    objections = gate.filter_visible(meeting.objections.all(), viewer, "read").select_related("text").order_by("pk")
    context = {
        "meeting": meeting,
        "state": state,
        "minutes": minutes,
        "standing": describe_minutes_status(state),
        "text": parse_minutes(text),
        "objections": objections,
    }
    return render(request, "deliberation/minutes.html", context)
