"""What is published follows the records: the calendar feed and the posters."""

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
from tests.apps.culture.activity_setup import Class, at, room
from tests.engines.typeset.pdf_text import text_of
from tests.world import World, build


@pytest.fixture
def world(db: None) -> World:
    return build()


def events() -> list:
    return Calendar.from_ical(Client().get("/calendar.ics").content).walk("VEVENT")


def test_every_change_raises_the_revision_also_within_one_second(world: World) -> None:
    hall = room("礼堂", 80)
    course = Class(world.gh, room=hall)

    def rename_room() -> None:
        hall.name = "大礼堂"
        with map_transaction(hall.place_path, by=SYSTEM, now=at(1, 9)) as acts:
            hall.save()
            acts.add_entry("place_changed", **build_facility_payload(hall))

    seen = [events()[0]]
    for change in (
        lambda: dates.reschedule_activity_occasion(
            order=1, to=OccasionPlan(at(5, 14), at(5, 16), hall), why="老师有事", **course.how(1)
        ),
        lambda: dates.reschedule_activity_occasion(
            order=1, to=OccasionPlan(at(5, 14), at(5, 15), hall), why="早点下课", **course.how(1)
        ),
        lambda: planning.update_activity(words=ActivityDescription("电脑课"), leader=None, **course.how(1)),
        rename_room,
        lambda: dates.cancel_activity_occasion(order=1, why="停电", **course.how(1)),
    ):
        change()
        seen += events()
    revisions = [int(one["sequence"]) for one in seen]
    assert revisions == sorted(set(revisions))
    assert [seen[-1][name] for name in ("summary", "location", "status")] == ["电脑课", "大礼堂", "CANCELLED"]


def test_a_postponed_election_gets_a_new_revision(world: World) -> None:
    how = {"room": "服务站", "by": SYSTEM, "now": at(0, 9)}
    made = scheduling.open_election(
        group=world.committee, code="residents", starts_at=at(60, 9), deputies=1, members=3, **how
    )
    (before,) = events()
    scheduling.reschedule_election(number=made.thread.number, starts_at=at(67, 9), **how)
    (after,) = events()
    assert after["dtstart"].dt - before["dtstart"].dt == timedelta(days=7)
    assert after["sequence"] > before["sequence"]


def test_the_feed_holds_every_date_of_a_practice_and_the_parts_that_need_one(world: World) -> None:
    Class(world.gh, kind="practice", dates=9, words=ActivityDescription("合唱"))
    festival = Class(world.gh, kind="festival", words=ActivityDescription("睦邻节"))
    Class(world.gh, kind="stall", parent=festival.row, words=ActivityDescription("磨刀"))
    Class(world.gh, kind="outing", parent=festival.row, seats=80, words=ActivityDescription("百家宴"))
    found = events()
    assert sorted(str(one["summary"]) for one in found) == sorted(["合唱"] * 9 + ["睦邻节", "百家宴"])
    assert len({one["uid"] for one in found}) == 11


def test_a_part_that_goes_on_without_its_festival_is_in_the_feed(world: World) -> None:
    festival = Class(world.gh, kind="festival", words=ActivityDescription("睦邻节"))
    Class(world.gh, kind="stall", parent=festival.row, words=ActivityDescription("磨刀"))
    dates.cancel_activity_occasion(order=1, why="下雨", **festival.how(1))
    assert {str(one["summary"]): one["status"] for one in events()} == {"睦邻节": "CANCELLED", "磨刀": "CONFIRMED"}


def test_poster_and_page_of_a_festival_say_which_part_needs_signing_up(world: World, time_machine) -> None:
    festival = Class(world.gh, kind="festival", words=ActivityDescription("睦邻节"))

    def published() -> list[str]:
        page = f"/activities/{festival.number}/"
        texts = (text_of(Client().get(f"{page}notice.pdf").content), Client().get(page).text)
        return ["".join(text.split()) for text in texts]

    assert all("无需报名" in text for text in published())
    banquet = Class(world.gh, kind="outing", parent=festival.row, seats=80, words=ActivityDescription("百家宴"))
    assert all("“百家宴”需提前报名：共80个名额" in text and "无需报名" not in text for text in published())
    time_machine.move_to(at(2, 9))
    banquet.close()
    assert all("报名已截止" in text for text in published())
    dates.cancel_activity_occasion(order=1, why="下雨", **banquet.how(2))
    assert all("无需报名" in text for text in published())
