"""Watching the booked rooms of upcoming meetings for closures and changed opening hours."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta
from functools import partial

from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.core.dates import to_local_date
from mulin.core.meetings import audience, rules
from mulin.core.meetings.models import Meeting
from mulin.core.notifications import arrangement_checks
from mulin.core.notifications.actions import Addressee
from mulin.core.notifications.arrangement_checks import Arrangement, Cause, Obstacle
from mulin.core.notifications.kinds import MessageWording
from mulin.core.notifications.template_fields import ShortMessage
from mulin.core.people.models import Person
from mulin.core.places.models import Facility
from mulin.core.places.open_days import HoursHistory
from mulin.core.records.writing import load_thread_entries


def _list_room_change_recipients(meeting: Meeting) -> list[audience.Recipient]:
    state = rules.replay_meeting_entries(load_thread_entries(meeting.thread))
    return audience.list_meeting_date_recipients(meeting, state) if state else []


def _list_people_affected_by_room_change(meeting: Meeting) -> list[Person]:
    addressees = [recipient.draft for recipient in _list_room_change_recipients(meeting)]
    return [addressee.person for addressee in addressees if addressee.person]


def _list_non_resident_addressees(meeting: Meeting) -> list[tuple[str, Addressee]]:
    """Return the addressees who have no `Person`, such as invited units, each with the app that can reach them."""
    apps_and_addressees = [(recipient.app, recipient.draft) for recipient in _list_room_change_recipients(meeting)]
    return [(app, addressee) for app, addressee in apps_and_addressees if addressee.person is None]


def list_meeting_arrangements(now: datetime) -> Iterator[Arrangement]:
    """Yield each upcoming meeting that has a booked room, with any obstacle to using the room.

    `arrangement_checks` warns the `people` and `others` of a meeting that has an `obstacle`, and tells them again when
    the obstacle is gone. `rests_on` names the rows that the meeting depends on, as (model, pk), so that a worker who
    changes the room is shown the meeting.
    """
    booked_meetings = Meeting.objects.filter(state=Meeting.State.NOTICED, starts_at__gt=now, facility__isnull=False)
    meetings = list(booked_meetings.select_related("facility", "thread").order_by("starts_at", "pk"))
    history = HoursHistory(meeting.facility_id or 0 for meeting in meetings)  # `or 0` is only for the type checker

    for meeting in meetings:
        room = meeting.facility
        starts_at = meeting.starts_at
        assert room and starts_at  # noqa: S101, PT018 - by the filter

        ends_at = starts_at + timedelta(hours=meeting.hours)
        title = audience.shorten_title(meeting.title)
        obstacle = None
        if meeting.has_closed_room:
            text = f"“{title}”原定的{room.name}已停用，请暂勿前往，新地点确定后另行通知。"
            short_message = ShortMessage(f"{room.name}已停用，请暂勿前往", title=title)
            obstacle = Obstacle(Cause.ROOM_CLOSED, MessageWording(text, short_message))
        elif history.is_now_outside_hours(room, starts_at, ends_at, arranged_at=meeting.thread.opened_at):
            obstacle = arrangement_checks.build_opening_hours_obstacle(title, room.name)

        # The message for a lifted obstacle is looked up by its cause in `all_clear_after`, and defaults to `all_clear`.
        reopened_message = MessageWording(
            f"{room.name}已恢复使用，“{title}”在原地点照常召开。",
            ShortMessage(f"{room.name}已恢复，照常开会", title=title),
        )
        messages_by_cause = arrangement_checks.build_opening_hours_all_clear(title, room.name)

        yield Arrangement(
            key=f"{meeting.thread.number}/{room.uuid}",
            title=meeting.title,
            detail=_("会议"),
            day=to_local_date(starts_at),
            place_path=meeting.place_path,
            url=reverse("meetings:keep", args=[meeting.thread.number]),
            link=reverse("deliberation:meeting", args=[meeting.thread.number]),
            rests_on={(Facility, room.pk)},
            obstacle=obstacle,
            people=partial(_list_people_affected_by_room_change, meeting),
            others=partial(_list_non_resident_addressees, meeting),
            all_clear=reopened_message,
            all_clear_after=messages_by_cause,
        )


def register_room_availability_check() -> None:
    """Register the check that finds upcoming meetings whose room has become unavailable."""
    arrangement_checks.register(
        arrangement_checks.ArrangementWatch(
            "meetings.setback", _("调整受影响的会议"), "meeting.call", list_meeting_arrangements
        )
    )
