"""Meetings attended, as lines of a resident's history at the counter."""

from __future__ import annotations

from collections.abc import Iterator

from django.urls import reverse
from django.utils.translation import gettext_lazy

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.meetings.models import Attendance
from mulin.core.people import history
from mulin.core.people.history import HistoryItem
from mulin.core.people.models import Person


def _list_attended_meetings(person: Person, viewer: Viewer, most: int) -> Iterator[HistoryItem]:
    seats = gate.filter_visible(Attendance.objects.filter(person=person), viewer, "list")
    for seat in seats.select_related("meeting__thread").order_by("-came_at", "-pk")[:most]:
        page_name = "deliberation:meeting" if seat.meeting.thread.public else "meetings:keep"
        yield HistoryItem(
            at=seat.came_at,
            what=gettext_lazy("参加的会议"),
            text=seat.meeting.title,
            stands=str(seat.get_capacity_display()),
            url=reverse(page_name, args=[seat.meeting.thread.number]),
            wrong=reverse("deliberation:wrong_seat", args=[seat.meeting.thread.number, seat.uuid]),
        )


def register_history() -> None:
    history.register("meetings", _list_attended_meetings, history.Topic.ACTIVITIES)
