"""Changes of 20 December that are recorded on the 28th, with work done on both sides of their day."""

from __future__ import annotations

import re
from datetime import date
from typing import Any

import pytest
from django.utils import timezone

from mulin.apps.culture.models import Activity
from mulin.apps.rounds.models import Table
from mulin.apps.sharing.actions.cataloguing import ItemDetails, add_catalogue_item
from mulin.apps.sharing.actions.lending import lend_copy
from mulin.apps.sharing.actions.stations import open_lending_station
from mulin.apps.sharing.models import Loan
from mulin.apps.timebank.models import Help
from mulin.apps.voice.actions.intake import answer_voice_directly, record_voice
from mulin.apps.voice.actions.reopening import disagree_with_answer
from mulin.apps.voice.models import Voice
from mulin.core.access.viewers import build_login_viewer
from mulin.core.groups.models import Group
from mulin.core.meetings.actions.scheduling import call_meeting, create_meeting
from mulin.core.meetings.models import Meeting
from mulin.core.people.actions import add_person, move_person
from mulin.core.people.queries.act_places import locate_act
from mulin.core.places.models import PlaceChange
from mulin.core.places.queries import clear_community_cache
from mulin.core.records.day_corrections import correct_record_dates
from mulin.portal.places.actions import merge_communities, move_place, undo_place_change
from tests.apps.culture.activity_setup import Class, at_day_hour, get_or_create_room
from tests.new_street import NewStreet, list_verify_findings
from tests.new_street import street as street  # noqa: PLC0414 - a fixture
from tests.portal.places.test_late_entries import as_system, get_place
from tests.portal.test_places_of_acts import ALL_WELL
from tests.roll_pages import add_neighbouring_community, get_person
from tests.round_pages import answer_door, open_row_door

pytestmark = pytest.mark.both_databases
DAY = date(2026, 12, 20)
GH = "BG/GH/"
YX = "BG/YX/"


@pytest.fixture
def town(street: NewStreet) -> NewStreet:
    add_neighbouring_community(street)
    return street


def act_as(town: NewStreet, role: str, day: int = 28) -> dict[str, Any]:
    return {"by": build_login_viewer(town.logins[role], today=timezone.localdate()), "now": at_day_hour(day - 28, 10)}


def merge() -> PlaceChange:
    return merge_communities(place=get_place(GH), into=get_place(YX), on=DAY, **as_system())


def move() -> PlaceChange:
    return move_place(place=get_place("BG/GH/3/"), to=get_place(YX), on=DAY, **as_system())


@pytest.mark.parametrize("is_merger", [False, True])
def test_hours_and_loans_count_by_the_homes_of_their_day(town: NewStreet, *, is_merger: bool) -> None:
    her = get_person("贺敏")
    room = get_or_create_room("书屋", 9)
    station = open_lending_station(facility=room, group=town.branch, **act_as(town, "worker"))
    for day in (19, 20):
        worker = act_as(town, "worker", day)
        copy = add_catalogue_item(facts=ItemDetails(f"家常菜{day}"), station=station, **worker)
        lend_copy(copy=copy, person=her, station=station, override=True, **worker)
        times = {"asked_at": worker["now"], "began": worker["now"]}
        Help.objects.create(state="credited", helper=her, place_path="BG/GH/3/101/", home_path=GH, **times)
    helps = Help.objects.order_by("pk").values_list("place_path", "home_path")
    loans = Loan.objects.order_by("pk").values_list("from_path", "to_path")

    change = merge() if is_merger else move()
    assert list(helps.all()) == [("BG/GH/3/101/", GH), ("BG/YX/3/101/", YX)]
    assert list(loans.all()) == [(GH, GH), (YX if is_merger else GH, YX)]

    correct_record_dates(row=Loan.objects.latest("pk"), days={"out_at": at_day_hour(-10)}, **act_as(town, "worker"))
    assert list(loans.all()) == [(GH, GH)] * 2

    undo_place_change(change=change, **as_system())
    assert list(helps.all()) == [("BG/GH/3/101/", GH)] * 2


def test_who_has_moved_house_since_went_along_on_the_day(town: NewStreet) -> None:
    def list_homes(name: str) -> list[str]:
        return [locate_act(get_person(name), date(2026, 12, day)).path[3:] for day in (19, 20, 24)]

    add_person(name="马兰", place=town.community, **as_system())
    for name, path in (("贺敏", "BG/GH/3/101/"), ("段建军", GH), ("马兰", "BG/GH/3/101/")):
        move_person(person=get_person(name), to=get_place(path), on=date(2026, 12, 24), **as_system())

    change = move()
    assert list_homes("贺敏") == ["GH/3/102/", "YX/3/102/", "YX/3/101/"]
    assert list_homes("段建军") == ["GH/3/103/", "YX/3/103/", "GH/"]
    assert list_homes("马兰") == ["GH/", "GH/", "YX/3/101/"]

    undo_place_change(change=change, **as_system())
    assert list_homes("贺敏") == ["GH/3/102/", "GH/3/102/", "GH/3/101/"]
    assert not get_person("段建军").changes.standing().filter(on=DAY).exists()


def test_announced_events_follow_a_merger_unless_they_had_begun_or_are_an_assembly(town: NewStreet) -> None:
    secretary = act_as(town, "secretary", 1)
    committee = Group.objects.get(key="GH:committee")
    for kind, day in (("talk", 19), ("talk", 20), ("assembly", 20)):
        meeting = create_meeting(title="停车", kind=kind, place=town.community, convenor=committee, **secretary)
        call_meeting(number=meeting.thread.number, starts_at=at_day_hour(day - 28, 14), room="礼堂", **secretary)
    for first_day in (19, 20):
        Class(town.community, day=first_day - 31, dates=2)

    merge()

    assert list(Meeting.objects.order_by("pk").values_list("place_path", flat=True)) == [GH, YX, GH]
    assert list(Activity.objects.order_by("pk").values_list("place_path", flat=True)) == [GH, YX]
    assert list_verify_findings() == []


def test_a_request_lies_where_it_was_answered(town: NewStreet) -> None:
    report = {"words": "灯不亮", "channel": "visit", "place": get_place("BG/GH/3/101/"), **act_as(town, "worker", 18)}
    first, second, third = (record_voice(**report).voice.thread.number for _index in range(3))
    for number, day in ((first, 19), (second, 20)):
        answer_voice_directly(number=number, text="已修好", **act_as(town, "worker", day))
    paths = Voice.objects.order_by("pk").values_list("place_path", flat=True)

    move()
    town.open(f"/desk/voice/{third}/?do=answer", "neighbour").submit(text="已修好", on="2026-12-19")
    assert list(paths.all()) == ["BG/GH/3/101/", "BG/YX/3/101/", "BG/GH/3/101/"]
    assert "由原社区保管" in town.open(f"/desk/voice/{third}/", "neighbour").text

    disagree_with_answer(number=third, **act_as(town, "worker"))
    assert paths.last() == "BG/YX/3/101/"


def test_running_tables_keep_their_rows_and_earlier_answers_stay_in_a_merger(town: NewStreet) -> None:
    def count_rows() -> list[int]:
        return [table.rows.count() for table in Table.objects.order_by("pk")]

    add_person(name="何莲", place=get_place("BG/YX/1/"), **as_system())
    for role, title in (("neighbour", "寒潮"), ("neighbour", "独有"), ("worker", "寒潮")):
        town.open("/desk/rounds/new/welfare/", role).submit(title=title, targets="people")
    Table.objects.update(made_at=at_day_hour(-20))
    for name, day in (("贺敏", 19), ("高立群", 20)):
        answer_door(open_row_door(town, name), ALL_WELL, day=f"2026-12-{day}")
    open_door = open_row_door(town, "段建军")

    merger = merge()
    clear_community_cache()
    answer_door(open_door, ALL_WELL, day="2026-12-19")

    assert count_rows() == [1, 12, 11]
    for path, count in ((GH, "2"), (YX, "1"), ("BG/", "3")):
        summary = town.open(f"/desk/worklog/summary/?from=2026-12-01&to=2026-12-28&place={path}", "office")
        assert set(re.findall(r"“寒潮”(\d+)人", summary.text)) == {count}
        assert f"入户走访{count}户次" in summary.text

    undo_place_change(change=merger, **as_system())
    assert count_rows() == [1, 1, 11]
