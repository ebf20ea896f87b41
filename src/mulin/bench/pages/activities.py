"""Benchmark data for activities: a year of 3,000 sessions, a thirty-item festival, and the cost of saving a roll."""

from __future__ import annotations

import statistics
import time
from collections.abc import Iterator
from datetime import datetime, timedelta
from typing import Any

from django.db import transaction
from django.http import HttpRequest, HttpResponse
from django.utils import timezone

from mulin.apps.culture.actions import attendance, planning, sign_ups
from mulin.apps.culture.actions.planning import ActivityDescription, OccasionPlan
from mulin.apps.culture.models import Activity, Occasion
from mulin.apps.culture.queries.activities import build_occasions_filter
from mulin.bench import Figure
from mulin.core.dates import shift_month, start_of_day, to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.people.actions import add_person
from mulin.core.places.actions import add_place
from mulin.core.places.models import Place
from mulin.core.places.queries import list_communities

FESTIVAL = "三十个摊位"
OCCASIONS = 3000
ROLL = 40
TWO_HOURS = timedelta(hours=2)


def _announce_activity(
    kind: str, title: str, place: Place, starts: list[datetime], helpers: int = 0, **extra: Any
) -> Activity:
    occasions = [OccasionPlan(start, start + TWO_HOURS, spot="活动室", helpers=helpers) for start in starts]
    return planning.announce_activity(
        kind=kind, words=ActivityDescription(title), place=place, when=occasions, by=SYSTEM, now=timezone.now(), **extra
    )


def _get_9am_days_from_today(days: int) -> datetime:
    return start_of_day(to_local_date(timezone.now()) + timedelta(days=days)) + timedelta(hours=9)


def create_year_of_sample_activities() -> Activity:
    """Create a year of weekly practices and courses plus a festival, once, and return the festival."""
    if existing_festival := Activity.objects.filter(title=FESTIVAL).first():
        return existing_festival

    communities = list(list_communities())
    club_count = 0
    while Occasion.objects.count() < OCCASIONS:
        club_count += 1
        first_in_days = 1 + club_count % 7
        weekly_starts = [_get_9am_days_from_today(first_in_days + 7 * week) for week in range(48)]
        community = communities[club_count % len(communities)]
        _announce_activity("practice", f"第 {club_count} 个社团", community, weekly_starts)
        if club_count % 4 == 0:
            first_week = club_count % 40
            course_starts = weekly_starts[first_week : first_week + 8]
            _announce_activity("course", f"第 {club_count // 4} 门课", community, course_starts)

    festival = _announce_activity("festival", FESTIVAL, communities[0], [_get_9am_days_from_today(9)])
    for stall_index in range(30):
        stall_title = f"第 {stall_index + 1} 个摊位"
        _announce_activity(
            "stall", stall_title, communities[0], [_get_9am_days_from_today(9)], helpers=2, parent=festival
        )

    return festival


def format_next_month() -> str:
    """Return next month as YYYY-MM, which lies wholly within the generated year of sessions."""
    return f"{shift_month(to_local_date(timezone.now()), 1):%Y-%m}"


def show_baseline_activity_page(row: Activity, _request: HttpRequest) -> HttpResponse:
    """Return an activity's programme as plain text, as a baseline for the real page."""
    occasions = Occasion.objects.filter(build_occasions_filter(row)).select_related("activity")
    return HttpResponse(
        "".join(f"{occasion.activity.title}{occasion.starts_at}" for occasion in occasions), content_type="text/plain"
    )


def show_baseline_calendar_page(_request: HttpRequest) -> HttpResponse:
    """Return a month's sessions as plain text, as a baseline for the calendar page."""
    month = (_get_9am_days_from_today(30), _get_9am_days_from_today(60))
    occasions = Occasion.objects.filter(starts_at__range=month).values_list("activity__title", "starts_at")
    return HttpResponse("".join(f"{title}{starts_at}" for title, starts_at in occasions), content_type="text/plain")


def bench_saving_attendance_list(rounds: int) -> Iterator[Figure]:
    """Time saving a new attendance roll of forty people, two of them helpers who earn time bank hours."""
    action_kwargs: dict[str, Any] = {"by": SYSTEM, "now": timezone.now()}
    street = add_place(parent=None, kind="street", code="BG", name="百果街道", **action_kwargs)
    community = add_place(parent=street, kind="community", code="GH", name="桂花新村社区", **action_kwargs)
    *people, teacher = (add_person(name=f"学员{index}", place=community, **action_kwargs) for index in range(ROLL + 1))
    helpers, students = people[:2], people[2:]
    days = [_get_9am_days_from_today(100 + day) for day in range(rounds)]

    cpu_times = []
    wall_times = []
    with transaction.atomic():
        course = _announce_activity("course", "四十个人的课", community, days, helpers=2, leader=teacher)
        course_kwargs: dict[str, Any] = {"number": course.number, **action_kwargs}
        sign_ups.sign_up_parties(parties=[[student] for student in students], **course_kwargs)
        for order in range(1, rounds + 1):
            sign_ups.sign_up_helpers(order=order, people=helpers, **course_kwargs)

    for order, day in enumerate(days, 1):
        roll_kwargs: dict[str, Any] = course_kwargs | {"now": day + TWO_HOURS}
        cpu_start = time.process_time()
        wall_start = time.perf_counter()
        attendance.record_attendance(order=order, came=people, signed=True, **roll_kwargs)
        cpu_times.append(time.process_time() - cpu_start)
        wall_times.append(time.perf_counter() - wall_start)

    note = f"wall {statistics.median(wall_times) * 1e3:.0f} ms"
    yield Figure("roll40.cpu_ms", round(statistics.median(cpu_times) * 1e3, 1), "ms", rounds, target=50, note=note)
