"""Helpers shared by the staff pages of meetings, such as finding a meeting that the viewer manages."""

from __future__ import annotations

from collections.abc import Callable

from django.db.models import Q, QuerySet

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.meetings.models import Meeting
from mulin.core.meetings.queries import load_meeting_state
from mulin.core.meetings.rules.preconditions import require_meeting_not_over
from mulin.core.places.models import Place
from mulin.core.places.queries import get_current_community_path, list_communities
from mulin.core.web.pages import Request

PAGE_SIZE = 25


def get_managed_meeting_or_404(request: Request, number: str) -> Meeting:
    """Return the meeting with a register number if the viewer manages it; raise 404 otherwise."""
    meetings = Meeting.objects.select_related("thread", "place", "convenor")
    # The purpose "desk" (the staff pages) finds the viewer's own unpublished meetings, but also every public one.
    meeting = gate.get_visible_or_404(meetings, request.viewer, purpose="desk", thread__number=number)
    # Only those who may call meetings in its place may "keep" (manage) a meeting. This check also raises Http404.
    gate.require_permission(request.viewer, "keep", meeting)
    return meeting


def list_groups_in_meeting_area(meeting: Meeting) -> QuerySet[Group]:
    """List the active organisations of a meeting's community and of the sub-district."""
    street_code, _slash, _rest = meeting.place_path.partition("/")
    root_path = f"{street_code}/"
    is_in_area = Q(place_path__startswith=meeting.place_path) | Q(place_path=root_path)
    is_in_area |= Q(place_path__startswith=get_current_community_path(meeting.place_path))  # groups follow a merger
    return Group.objects.filter(is_in_area, ended_on=None).order_by("place_path", "pk")


def find_viewer_community(viewer: Viewer) -> Place | None:
    """Return the one community where the viewer convenes meetings; None if sub-district-wide, several or none."""
    paths = {grant.path for grant in viewer.grants if grant.verb == "meeting.call" and not grant.is_former}
    if len(paths) != 1:
        return None
    return list_communities().filter(path=paths.pop()).first()


def build_preparation_guard(meeting: Meeting) -> Callable[[], None]:
    """Return the check with which every step of a meeting's preparation begins."""
    return lambda: require_meeting_not_over(load_meeting_state(meeting))
