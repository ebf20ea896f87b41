"""What the staff pages of meetings share: finding the meeting, and checking that the viewer keeps it."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from django import forms
from django.db.models import Q, QuerySet

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.meetings.models import Meeting
from mulin.core.pages import Request
from mulin.core.places.models import Place
from mulin.core.places.queries import communities
from mulin.core.submit import submit

ROWS = 25


def kept(request: Request, number: str) -> Meeting:
    """The meeting of that number, for who keeps it; 404 for others."""
    rows = Meeting.objects.select_related("thread", "place", "convenor")
    row = gate.get(rows, request.viewer, "read", thread__number=number)
    gate.need(request.viewer, "keep", row)
    return row


def near(row: Meeting) -> QuerySet[Group]:
    """Groups of the place and of the street."""
    root = row.place_path.partition("/")[0] + "/"
    here = Q(place_path__startswith=row.place_path) | Q(place_path=root)
    return Group.objects.filter(here, ended_on=None).order_by("place_path", "pk")


def done(form: forms.Form, act: Callable[[dict[str, Any]], object]) -> bool:
    """Whether what was typed is right and the act went through; a refusal stands on the form."""
    if not form.is_valid():
        return False
    with submit(form):
        act(form.cleaned_data)
        return True
    return False


def own_community(viewer: Viewer) -> Place | None:
    """The one community where she calls meetings; None for the office, and for who has several or none."""
    paths = {grant.path for grant in viewer.grants if grant.verb == "meeting.call"}
    return communities().filter(path=paths.pop()).first() if len(paths) == 1 else None
