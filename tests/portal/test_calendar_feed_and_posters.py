"""What is published follows the records: the calendar feed and the posters.

Creating a `Class` announces an activity of any `kind`, with one date unless `dates` asks for more. With `parent`, the
activity is a part of that festival. People sign up for an "outing", but not for a "stall".
"""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.test import Client
from icalendar import Calendar

from mulin.apps.culture.actions import dates, planning
from mulin.apps.culture.actions.planning import ActivityDescription, OccasionPlan
from mulin.apps.election.actions import scheduling
from mulin.apps.nearby.actions.facilities import build_facility_payload
from mulin.apps.nearby.actions.map_thread import map_transaction
from mulin.core.gate import SYSTEM
from tests.apps.culture.activity_setup import Class, at_day_hour, get_or_create_room
from tests.engines.typeset.pdf_text import extract_pdf_text
from tests.world import World, build_world


@pytest.fixture
def world(db: None) -> World:
    return build_world()


def fetch_events() -> list:
    return Calendar.from_ical(Client().get("/calendar.ics").content).walk("VEVENT")


def test_every_change_raises_the_revision_also_within_one_second(world: World) -> None:
    hall = get_or_create_room("礼堂", 80)
    course = Class(world.gh, room=hall)

    def reschedule(until_hour: int, why: str) -> None:
        plan = OccasionPlan(at_day_hour(5, 14), at_day_hour(5, until_hour), hall)
        dates.reschedule_activity_occasion(order=1, to=plan, why=why, **course.build_arguments(days=1))

    versions = [fetch_events()[0]]

    reschedule(until_hour=16, why="老师有事")
    versions += fetch_events()

    reschedule(until_hour=15, why="早点下课")
    versions += fetch_events()

    planning.update_activity(words=ActivityDescription("电脑课"), leader=None, **course.build_arguments(days=1))
    versions += fetch_events()

    hall.name = "大礼堂"
    with map_transaction(hall.place_path, by=SYSTEM, now=at_day_hour(1, 9)) as acts:
        hall.save()
        acts.add_entry("place_changed", **build_facility_payload(hall))
    versions += fetch_events()

    dates.cancel_activity_occasion(order=1, why="停电", **course.build_arguments(days=1))
    versions += fetch_events()

    revisions = [int(event["sequence"]) for event in versions]
    assert revisions == sorted(set(revisions)), "each is higher than the one before"

    last_version = versions[-1]
    assert last_version["summary"] == "电脑课"
    assert last_version["location"] == "大礼堂"
    assert last_version["status"] == "CANCELLED"


def test_a_postponed_election_gets_a_new_revision(world: World) -> None:
    common = {"room": "服务站", "by": SYSTEM, "now": at_day_hour(0, 9)}
    election = scheduling.open_election(
        group=world.committee, code="residents", starts_at=at_day_hour(60, 9), deputies=1, members=3, **common
    )

    (before,) = fetch_events()
    scheduling.reschedule_election(number=election.thread.number, starts_at=at_day_hour(67, 9), **common)
    (after,) = fetch_events()

    assert after["dtstart"].dt - before["dtstart"].dt == timedelta(days=7)
    assert after["sequence"] > before["sequence"]


def test_the_feed_holds_every_date_of_a_practice_and_the_festivals_parts_with_a_sign_up(world: World) -> None:
    """A part without a sign-up that lies within its festival's hours is covered by the festival's own event."""
    Class(world.gh, kind="practice", dates=9, words=ActivityDescription("合唱"))
    festival = Class(world.gh, kind="festival", words=ActivityDescription("睦邻节"))
    Class(world.gh, kind="stall", parent=festival.row, words=ActivityDescription("磨刀"))
    Class(world.gh, kind="outing", parent=festival.row, seats=80, words=ActivityDescription("百家宴"))
    events = fetch_events()

    assert sorted(str(event["summary"]) for event in events) == sorted(["合唱"] * 9 + ["睦邻节", "百家宴"])
    assert len({event["uid"] for event in events}) == 11


def test_a_part_that_goes_on_without_its_festival_is_in_the_feed(world: World) -> None:
    festival = Class(world.gh, kind="festival", words=ActivityDescription("睦邻节"))
    Class(world.gh, kind="stall", parent=festival.row, words=ActivityDescription("磨刀"))
    dates.cancel_activity_occasion(order=1, why="下雨", **festival.build_arguments(days=1))

    assert {str(event["summary"]): event["status"] for event in fetch_events()} == {
        "睦邻节": "CANCELLED",
        "磨刀": "CONFIRMED",
    }


def test_poster_and_page_of_a_festival_say_which_part_needs_signing_up(world: World, time_machine) -> None:
    festival = Class(world.gh, kind="festival", words=ActivityDescription("睦邻节"))

    def fetch_published_texts() -> list[str]:
        url = f"/activities/{festival.number}/"
        poster_text = extract_pdf_text(Client().get(f"{url}notice.pdf").content)
        page_text = Client().get(url).text
        return ["".join(text.split()) for text in (poster_text, page_text)]

    assert all("无需报名" in text for text in fetch_published_texts())

    banquet = Class(world.gh, kind="outing", parent=festival.row, seats=80, words=ActivityDescription("百家宴"))
    for text in fetch_published_texts():
        assert "“百家宴”需提前报名：共80个名额" in text
        assert "无需报名" not in text

    time_machine.move_to(at_day_hour(2, 9))
    banquet.close()
    assert all("报名已截止" in text for text in fetch_published_texts())

    dates.cancel_activity_occasion(order=1, why="下雨", **banquet.build_arguments(days=2))
    assert all("无需报名" in text for text in fetch_published_texts())
