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
    kind: str, title: str, place: Place, starts: list[datetime], helpers: int = 0, **more: Any
) -> Activity:
    when = [OccasionPlan(one, one + TWO_HOURS, spot="活动室", helpers=helpers) for one in starts]
    return planning.announce_activity(
        kind=kind, words=ActivityDescription(title), place=place, when=when, by=SYSTEM, now=timezone.now(), **more
    )


def _get_9am_days_from_today(days: int) -> datetime:
    return start_of_day(to_local_date(timezone.now()) + timedelta(days=days)) + timedelta(hours=9)


def create_year_of_sample_activities() -> Activity:
    """Create a year of weekly practices and courses plus a festival, once, and return the festival."""
    if there := Activity.objects.filter(title=FESTIVAL).first():
        return there
    homes = list(list_communities())
    made = 0
    while Occasion.objects.count() < OCCASIONS:
        made += 1
        weeks = [_get_9am_days_from_today(1 + made % 7 + 7 * week) for week in range(48)]
        home = homes[made % len(homes)]
        _announce_activity("practice", f"第 {made} 个社团", home, weeks)
        if made % 4 == 0:
            _announce_activity("course", f"第 {made // 4} 门课", home, weeks[made % 40 :][:8])
    whole = _announce_activity("festival", FESTIVAL, homes[0], [_get_9am_days_from_today(9)])
    for item in range(30):
        _announce_activity("stall", f"第 {item + 1} 个摊位", homes[0], [_get_9am_days_from_today(9)], 2, parent=whole)
    return whole


def format_next_month() -> str:
    """Return next month as YYYY-MM, which lies wholly within the generated year of sessions."""
    return f"{shift_month(to_local_date(timezone.now()), 1):%Y-%m}"


def show_baseline_activity_page(row: Activity, _request: HttpRequest) -> HttpResponse:
    """Return an activity's programme as plain text, as a baseline for the real page."""
    rows = Occasion.objects.filter(build_occasions_filter(row)).select_related("activity")
    return HttpResponse("".join(f"{one.activity.title}{one.starts_at}" for one in rows), content_type="text/plain")


def show_baseline_calendar_page(_request: HttpRequest) -> HttpResponse:
    """Return a month's sessions as plain text, as a baseline for the calendar page."""
    rows = Occasion.objects.filter(
        starts_at__range=(_get_9am_days_from_today(30), _get_9am_days_from_today(60))
    ).values_list("activity__title", "starts_at")
    return HttpResponse("".join(f"{title}{at}" for title, at in rows), content_type="text/plain")


def bench_saving_attendance_list(rounds: int) -> Iterator[Figure]:
    """Time saving a new attendance roll of forty people, two of them helpers who earn time bank hours."""
    acting: dict[str, Any] = {"by": SYSTEM, "now": timezone.now()}
    street = add_place(parent=None, kind="street", code="BG", name="百果街道", **acting)
    home = add_place(parent=street, kind="community", code="GH", name="桂花新村社区", **acting)
    *people, teacher = (add_person(name=f"学员{n}", place=home, **acting) for n in range(ROLL + 1))
    days = [_get_9am_days_from_today(100 + day) for day in range(rounds)]
    spent = []
    waited = []
    with transaction.atomic():
        row = _announce_activity("course", "四十个人的课", home, days, 2, leader=teacher)
        how: dict[str, Any] = {"number": row.number, **acting}
        sign_ups.sign_up_parties(parties=[[one] for one in people[2:]], **how)
        for order in range(1, rounds + 1):
            sign_ups.sign_up_helpers(order=order, people=people[:2], **how)
    for order, day in enumerate(days, 1):
        cpu = time.process_time()
        wall = time.perf_counter()
        attendance.record_attendance(order=order, came=people, signed=True, **how | {"now": day + TWO_HOURS})
        spent.append(time.process_time() - cpu)
        waited.append(time.perf_counter() - wall)
    note = f"wall {statistics.median(waited) * 1e3:.0f} ms"
    yield Figure("roll40.cpu_ms", round(statistics.median(spent) * 1e3, 1), "ms", rounds, target=50, note=note)
