"""Activities in the work log: listing their dates, telling who came, and recording them afterwards."""

from __future__ import annotations

import re
from datetime import datetime
from typing import Any

from django.db.models import QuerySet
from django.urls import reverse
from django.utils import timezone

from mulin.apps.culture.actions import planning, recording
from mulin.apps.culture.models import Occasion, Presence
from mulin.apps.culture.policies import RUN_PERMISSION
from mulin.apps.culture.queries.attendance import list_attendance_rows
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_chinese_date
from mulin.core.people.models import Person
from mulin.core.records.models import Thread
from mulin.core.worklog import sources
from mulin.core.worklog.models import Category
from mulin.core.worklog.sources import Attendee, Event, EventDetails, EventFacts, EventQuery, EventSource

SOURCE = "activities"
SERVICE_KINDS = ("campaign", "shift")
LECTURE_WORDS = re.compile("讲座|课堂|培训|宣讲")


def build_event(occasion: Occasion) -> Event:
    """Return one date of an activity as an event, without the staff's write-up."""
    activity = occasion.activity
    is_planned = activity.thread.public  # an activity that was only recorded afterwards has no public page
    return Event(
        source=SOURCE,
        thread=activity.thread,
        order=occasion.order,
        title=activity.title,
        starts_at=occasion.starts_at,
        room=occasion.where,
        place=activity.place,
        group=activity.group,
        headcount=occasion.came,
        default_category=Category.SERVICE if activity.kind in SERVICE_KINDS else Category.ACTIVITY,
        minutes=occasion.minutes,
        own_url=reverse("culture:occasion", args=[activity.number, occasion.order]) if is_planned else "",
        is_held=occasion.rolled_at is not None,
        fixed=frozenset({"title", "group"} if is_planned else ()),
    )


def _list_events(query: EventQuery) -> list[Event]:
    matches_query = query.build_filter(
        number="activity__thread__number", path="activity__place_path", group="activity__group"
    )
    in_scope = query.viewer.build_scope_filter(RUN_PERMISSION, "activity__place_path")
    occasions = Occasion.objects.filter(matches_query, in_scope, cancelled=False)
    if not query.unfinished:
        occasions = occasions.exclude(rolled_at=None)

    occasions = occasions.select_related("activity__thread", "activity__place", "activity__group", "room")
    return [build_event(occasion) for occasion in occasions]


def _load_details(event: Event) -> EventDetails:
    occasion = Occasion.objects.select_related("activity").get(activity__thread=event.thread, order=event.order)
    activity = occasion.activity
    presences = occasion.presences.exclude(person=None, name="").select_related("person").order_by("pk")

    notice = []
    expected = []
    if event.own_url:
        notice = [f"{format_chinese_date(to_local_date(event.thread.opened_at))}发布通知。{activity.text}"]
        expected = [Attendee(row.name, row.person) for row in list_attendance_rows(activity, occasion)]

    can_be_summed_up = event.own_url and not planning.has_dates_ahead(activity, timezone.now())
    return EventDetails(
        attendees=[Attendee(presence.who, presence.person) for presence in presences],
        expected=expected,
        notice=notice,
        speeches=[activity.outcome] if activity.outcome else [],
        outcome=activity.outcome if can_be_summed_up else None,
    )


def _choose_kind(facts: EventFacts) -> str:
    if facts.category == Category.SERVICE:
        return "campaign"
    return "lecture" if LECTURE_WORDS.search(facts.title) else "outing"


def build_past_activity(facts: EventFacts) -> recording.PastActivity:
    """Return the facts of the write-up form as the actions take them."""
    return recording.PastActivity(
        kind=_choose_kind(facts),
        title=facts.title,
        starts_at=facts.starts_at,
        place=facts.place,
        spot=facts.room,
        group=facts.group,
        minutes=facts.minutes,
        attendees=[attendee.person or attendee.name for attendee in facts.attendees],
        headcount=facts.headcount,
        outcome=facts.outcome,
    )


def _save_event(event: Event | None, facts: EventFacts, by: Viewer, now: datetime) -> tuple[Thread, int]:
    past = build_past_activity(facts)
    number = event.thread.number if event else ""
    order = event.order if event else 1
    activity = recording.record_past_activity(past=past, number=number, order=order, by=by, now=now)
    return activity.thread, order


def _withdraw_event(event: Event, by: Viewer, now: datetime) -> None:
    recording.withdraw_recorded_activity(number=event.thread.number, by=by, now=now)


def _list_attended_threads(person: Person) -> QuerySet[Any, Any]:
    return Presence.objects.filter(person=person).values("occasion__activity__thread")


def register_work_log() -> None:
    sources.register(
        EventSource(
            name=SOURCE,
            categories=(Category.ACTIVITY, Category.SERVICE),
            list_events=_list_events,
            load_details=_load_details,
            save=_save_event,
            withdraw=_withdraw_event,
            list_attended=_list_attended_threads,
        )
    )
