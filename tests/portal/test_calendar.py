"""The calendar (日历): meetings, last days of surveys and days off, on a page and in everybody's own calendar.

The `story` fixture has held two meetings in 桂花新村社区 (BG/GH/), in the room 二楼会议室. `story.talk` and
`story.council` are their numbers. The council is titled 桂花新村的车怎么停, and began at `story.start`.
"""

from __future__ import annotations

import re
from datetime import timedelta

import pytest
from django.test import Client
from django.utils import timezone

from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.meetings.actions import call_meeting, cancel_meeting, create_meeting
from mulin.core.records.models import CalendarDay
from tests.apps.deliberation.conftest import story as story  # noqa: PLC0414 - a fixture
from tests.apps.deliberation.parking_story import Story
from tests.browsers import signed_in

pytestmark = pytest.mark.django_db


def fetch_text(address: str, browser: Client | None = None) -> str:
    response = (browser or Client()).get(address)
    assert response.status_code == 200, address
    return response.content.decode()


def parse_events(text: str) -> dict[str, str]:
    """Each meeting of a feed by its number."""
    unfolded_text = text.replace("\r\n ", "")
    events = re.findall(r"BEGIN:VEVENT.*?END:VEVENT", unfolded_text, re.DOTALL)
    return {re.search(r"UID:(.+?)@", event)[1]: event for event in events}  # type: ignore[index]


def test_calendars_list_only_meetings_that_have_a_time_and_belong_to_the_place(story: Story) -> None:
    unscheduled_meeting = create_meeting(kind="talk", title="还没定", place=story.place, by=SYSTEM, now=timezone.now())
    browser = signed_in("gh-colleague", "secretary", story.place)

    assert fetch_text("/calendar.ics") == fetch_text("/calendar.ics", browser), "a cookie changed the answer"

    events = parse_events(fetch_text("/calendar.ics?place=BG/GH/"))
    assert events.keys() == {story.talk, story.council}, "what has no time stands in no calendar"
    assert unscheduled_meeting.thread.number not in events
    assert "LOCATION:桂花新村社区 二楼会议室" in events[story.council]
    assert parse_events(fetch_text(f"/meetings/{story.council}/event.ics")).keys() == {story.council}
    assert not parse_events(fetch_text("/calendar.ics?place=BG/YX/"))

    month = timezone.localtime(story.start).strftime("%Y-%m")
    assert "桂花新村的车怎么停" in fetch_text(f"/calendar/?month={month}&place=BG/GH/")
    assert "本月暂无安排" in fetch_text("/calendar/?month=2001-02")


@pytest.mark.parametrize("month", ["", "x", "0000-00", "99999-01", "2026-13"])
def test_invalid_month_shows_the_current_one(story: Story, month: str) -> None:
    assert timezone.localtime().strftime("%Y 年 ") in fetch_text(f"/calendar/?month={month}")


def test_cancelled_meeting_is_marked_cancelled_in_the_feed(story: Story) -> None:
    now = timezone.now()
    number = create_meeting(kind="talk", title="春游", place=story.place, by=SYSTEM, now=now).thread.number
    call_meeting(number=number, starts_at=now + timedelta(days=5), room="门口", by=SYSTEM, now=now)

    before = parse_events(fetch_text("/calendar.ics"))[number]
    cancel_meeting(number=number, reason="下雨", by=SYSTEM, now=now + timedelta(minutes=1))
    after = parse_events(fetch_text("/calendar.ics"))[number]

    assert "STATUS:CONFIRMED" in before
    assert "STATUS:CANCELLED" in after
    assert "下雨" in fetch_text(f"/meetings/{number}/")


def test_feed_for_a_place_below_a_community_is_404(story: Story) -> None:
    assert Client().get("/calendar.ics?place=BG/GH/3/").status_code == 404


def test_month_begins_with_today_and_folds_past_days_away(story: Story) -> None:
    today = to_local_date(timezone.now())
    for day, name in ((today.replace(day=1), "头一天"), (today, "今天放假")):
        facts = {"works": False, "source": "通知", "set_by": "system", "set_at": timezone.now()}
        CalendarDay.objects.create(year=day.year, day=day, name=name, **facts)

    _head, _tag, main = fetch_text("/calendar/").partition("<main")
    open_part, _tag, folded_part = main.partition("<details")
    is_first_day_past = today.day > 1

    assert "今天放假" in open_part
    assert ("头一天" in folded_part) is is_first_day_past
