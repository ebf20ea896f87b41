"""The meetings on whose roll a resident stands, under 我的事."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.urls import reverse
from django.utils.translation import gettext as _

from mulin.core import gate
from mulin.core.access.own_items import OwnItem, Stage, format_appointment
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.meetings.models import Listed, Meeting
from mulin.core.web.pages import Request


def list_own_meeting_items(request: Request, now: datetime) -> Iterator[OwnItem]:
    """List the called meetings, from today on, at which the signed-in resident is expected."""
    viewer = request.viewer
    if not viewer.person:
        return

    own_lines = Listed.objects.filter(person__uuid=viewer.person)
    called_meetings = Meeting.objects.filter(
        pk__in=own_lines.values("meeting"), state=Meeting.State.NOTICED, starts_at__gte=start_of_day(to_local_date(now))
    )
    for meeting in gate.filter_visible(called_meetings.select_related("thread"), viewer, "read"):
        starts_at = meeting.starts_at or now
        title = _("%(when)s 开会") % {"when": format_appointment(starts_at, now)}
        url = reverse("deliberation:meeting", args=[meeting.thread.number])
        yield OwnItem(Stage.COMING, title, meeting.title, url, "users-round", to_local_date(starts_at))
