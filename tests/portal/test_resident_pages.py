"""The pages of a resident, a household and a building, with what the apps add to them.

`town.three` is building 3, and `town.door` is its door 201, where nobody lives at first. A door's colour (its tone)
shows the last visit: "brand" within 30 days, "gold" within 90, "warm" longer ago, and "none" if there was none. A door
without residents is "empty".
"""

from __future__ import annotations

from datetime import timedelta
from importlib import import_module
from unittest.mock import Mock

import lxml.html
import pytest
from django.apps import apps
from django.db import connection
from django.test import Client
from django.utils import timezone

from mulin.apps.care.actions.visit_contacts import update_visit_contacts
from mulin.apps.care.models import Assessment, Helper, Pair, Visit
from mulin.apps.diary.models import DiaryEntry
from mulin.apps.voice.actions import intake
from mulin.apps.voice.actions.intake import Speaker
from mulin.core.access.models import Login, Look
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.people import actions
from mulin.core.people.models import ContactRecord, Person
from mulin.core.places.models import Place
from tests.core.street_setup import NOW, Street, build, sign_in_with_role
from tests.queries import no_query_per_row
from tests.staff_pages import read_filled_button, read_rows

pytestmark = pytest.mark.django_db


@pytest.fixture
def town() -> Street:
    return build()


@pytest.fixture
def worker(town: Street) -> Client:
    return sign_in_with_role("worker", town.gh)


def add_resident(name: str, place: Place, **fields: object) -> Person:
    return actions.add_person(name=name, place=place, by=SYSTEM, now=NOW, **fields)  # type: ignore[arg-type]


def record_visit(town: Street, person: Person, days_ago: int, *, outcome: str = "well", state: str = "ended") -> None:
    now = timezone.now()
    helper = Helper.objects.first()
    if helper is None:
        helper = Helper.objects.create(
            person=add_resident("贺敏", town.at("4-102"), phone="13900000001"),
            kind="party",
            capacity=3,
            added_at=NOW,
            trained_until=to_local_date(now) + timedelta(days=99),
        )

    agreement = {"helper_yes_at": NOW, "home_yes_at": NOW, "began_at": NOW, "next_due": to_local_date(now)}
    pair, _created = Pair.objects.get_or_create(person=person, helper=helper, state="active", made_at=NOW, **agreement)

    start = now - timedelta(days=days_ago)
    times = {"planned_at": start - timedelta(hours=1), "starts_at": start, "ends_at": start + timedelta(hours=1)}
    completion = {"began_at": start, "ended_at": start + timedelta(seconds=60), "how": "phone", "recorder": "x"}
    visit = Visit.objects.create(
        pair=pair, service="talk", state=state, outcome=outcome, planned_by="x", **times, **completion
    )
    update_visit_contacts([visit], now)


def write_diary_entry(place: Place, text: str, days_ago: int = 0, author: str = "worker-gh") -> DiaryEntry:
    moment = timezone.now() - timedelta(days=days_ago)
    ref = f"login:{Login.objects.get(username=author).uuid}"
    return DiaryEntry.objects.create(
        author=ref, text=text, place=place, heard_at=moment, written_at=moment, received_at=moment
    )


def record_voice(town: Street, person: Person, words: str) -> str:
    fields = {"speaker": Speaker(person=person), "place": person.place, "channel": "counter", "words": words}
    receipt = intake.record_voice(by=town.worker, now=timezone.now(), **fields)  # type: ignore[arg-type]
    return receipt.voice.thread.number


def read_doors(browser: Client, building: Place) -> list[tuple[str, str]]:
    """Return the text and the colour of each door on the building's page."""
    page = lxml.html.fromstring(browser.get(f"/desk/buildings/{building.uuid}/").text)
    doors = []
    for door in page.find_class("door"):
        text = " ".join(" ".join(door.itertext()).split())
        tone = door.get("class").removeprefix("door").removeprefix(" is-tone-")
        doors.append((text, tone))
    return doors


def test_doors_are_coloured_by_the_last_visit_and_say_so(town: Street, worker: Client) -> None:
    for door, name, days in (("101", "甲一", 30), ("102", "乙二", 31), ("301", "丙三", 90), ("302", "丁四", 91)):
        resident = add_resident(name, town.at(f"3-{door}"))
        record_visit(town, resident, days_ago=days)

    add_resident("甲妻", town.at("3-101"))
    add_resident("戊五", town.at("3-202"))

    assert read_doors(worker, town.three) == [
        ("301 丙三 90 天前 共 1 人", "gold"),
        ("302 丁四 91 天前 共 1 人", "warm"),
        ("201 无人登记", "empty"),
        ("202 戊五 无走访记录 共 1 人", "none"),
        ("101 甲一 30 天前 共 2 人", "brand"),
        ("102 乙二 31 天前 共 1 人", "gold"),
    ]

    page = worker.get(f"/desk/buildings/{town.three.uuid}/").text
    assert "已登记门牌 6 个 · 5 户 6 人" in page
    assert "90 天内走访过 3 户，共 5 户" in page
    # Showing a resident's visit is logged as a look at her care data, and four residents have one.
    assert Look.objects.filter(field="care").values("subject").distinct().count() == 4


@pytest.mark.parametrize("failure", [{"outcome": "nobody"}, {"state": "denied"}])
def test_a_visit_at_which_nobody_was_met_does_not_count(town: Street, worker: Client, failure: dict[str, str]) -> None:
    wang = add_resident("王桂芳", town.door)
    record_visit(town, wang, days_ago=100)
    record_visit(town, wang, days_ago=2, **failure)

    assert read_doors(worker, town.three) == [("201 王桂芳 100 天前 共 1 人", "warm")]


def test_a_diary_entry_shows_only_to_its_author(town: Street, worker: Client) -> None:
    wang = add_resident("王桂芳", town.door)
    colleague = sign_in_with_role("secretary", town.gh)
    write_diary_entry(town.door, "女儿春节不回来", days_ago=1)
    write_diary_entry(town.three, "楼道里碰到", days_ago=3).people.add(wang)
    author_page = worker.get(f"/desk/people/{wang.uuid}/").text
    colleague_page = colleague.get(f"/desk/people/{wang.uuid}/").text

    assert author_page.index("女儿春节不回来") < author_page.index("楼道里碰到")
    assert "仅自己可见" in author_page
    assert not [text for text in ("女儿春节", "楼道里碰到", "仅自己可见") if text in colleague_page]


def test_the_visit_of_an_earlier_versions_note_counts_only_for_its_author(town: Street, worker: Client) -> None:
    add_resident("王桂芳", town.door)
    add_resident("已搬走", town.door)
    Person.objects.filter(name="已搬走").update(left_on="2020-01-01")
    colleague = sign_in_with_role("secretary", town.gh)
    write_diary_entry(town.door, "女儿春节不回来", days_ago=1)

    migration = import_module("mulin.apps.diary.migrations.0005_private_contacts")
    migration.write_contacts(apps, Mock(connection=connection))

    assert list(ContactRecord.objects.values_list("person__name", "private")) == [("王桂芳", True)]
    assert read_doors(worker, town.three) == [("201 王桂芳 昨天 共 1 人", "brand")]
    assert read_doors(colleague, town.three) == [("201 王桂芳 无走访记录 共 1 人", "none")]


def test_care_is_only_for_those_who_do_care_work(town: Street, worker: Client) -> None:
    wang = add_resident("王桂芳", town.door)
    steward = sign_in_with_role("steward", town.street)
    today = to_local_date(timezone.now())
    record_visit(town, wang, days_ago=6)
    terms = {"assessed_on": today, "expires_on": today + timedelta(days=9)}
    Assessment.objects.create(person=wang, needs="company", tips="ears", risk=1, every=7, **terms)
    care_details = ("贺敏", "耳朵背", "6 天前")

    steward_page = steward.get(f"/desk/people/{wang.uuid}/").text
    assert [text for text in care_details if text in steward_page] == []
    assert read_doors(steward, town.three) == [("201 王桂芳 共 1 人", "")]
    assert not Look.objects.filter(field="care").exists()

    page = worker.get(f"/desk/people/{wang.uuid}/").text
    assert [text for text in care_details if text not in page] == []
    assert f"/desk/people/{Person.objects.get(name='贺敏').uuid}/call/" in page


def test_building_page_handles_departed_merged_and_doorless_residents(town: Street, worker: Client) -> None:
    actions.record_departure(person=add_resident("孟秋月", town.door), by=SYSTEM, now=NOW)
    add_resident("赵无门", town.three)
    surviving_person = add_resident("钱两处", town.at("4-101"))
    actions.merge_people(
        keep=surviving_person, other=add_resident("钱两处", town.at("3-101")), two_homes=True, by=SYSTEM, now=NOW
    )
    actions.merge_people(
        keep=add_resident("孙搬走", town.at("4-102")),
        other=add_resident("孙搬走", town.at("3-102")),
        by=SYSTEM,
        now=NOW,
    )

    assert [text for text, _tone in read_doors(worker, town.three)] == [
        "201 无人登记",
        "101 钱两处 无走访记录 共 1 人",
        "102 无人登记",
    ]

    page = worker.get(f"/desk/buildings/{town.three.uuid}/").text
    _doors, _heading, doorless_section = page.partition("门牌不详的居民")
    assert "赵无门" in doorless_section

    household_page = worker.get(f"/desk/households/{town.door.uuid}/").text
    members_section, _heading, history_section = household_page.partition("本户记录")
    assert "孟秋月" in history_section
    assert "孟秋月" not in members_section


def test_a_village_group_has_houses_and_no_floors(town: Street) -> None:
    for door in ("6组101号", "6组9号", "6组102号"):
        house = add_resident("村民", town.at(door, town.yx)).place
    villager = sign_in_with_role("worker", town.yx)

    assert house.parent
    assert [text.split()[0] for text, _tone in read_doors(villager, house.parent)] == ["9号", "101号", "102号"]
    assert "<table" not in villager.get(f"/desk/buildings/{house.parent.uuid}/").text


def test_open_requests_are_flagged_and_listed(town: Street, worker: Client) -> None:
    number = record_voice(town, add_resident("王桂芳", town.door), "楼道的灯不亮")
    assert read_doors(worker, town.three) == [("201 王桂芳 无走访记录 共 1 人 有在办诉求", "none")]

    address = f"/desk/households/{town.door.uuid}/"
    steward = sign_in_with_role("steward", town.street)
    assert number not in steward.get(address).text
    assert number in worker.get(address).text


def test_other_communities_see_nothing(town: Street, worker: Client) -> None:
    stranger = sign_in_with_role("worker", town.yx)
    assert stranger.get(f"/desk/buildings/{town.three.uuid}/").status_code == 404
    assert stranger.get(f"/desk/households/{town.door.uuid}/").status_code == 404
    assert worker.get(f"/desk/buildings/{town.door.uuid}/").status_code == 404


def test_the_timeline_has_tabs_and_the_record_no_open_form(town: Street, worker: Client) -> None:
    wang = add_resident("王桂芳", town.door, phone="13800001234")
    record_voice(town, wang, "楼道的灯不亮")
    write_diary_entry(town.door, "女儿春节不回来")
    pages = {
        topic: worker.get(f"/desk/people/{wang.uuid}/", {"topic": topic}).text for topic in ("", "requests", "visits")
    }
    texts = ("灯不亮", "女儿春节", "建立档案")
    shown_by_topic = {topic: [text for text in texts if text in page] for topic, page in pages.items()}

    assert shown_by_topic == {"": ["灯不亮", "女儿春节", "建立档案"], "requests": ["灯不亮"], "visits": ["女儿春节"]}

    main = lxml.html.fromstring(pages[""]).find(".//main")
    assert not main.xpath(".//input[@type!='hidden'] | .//textarea | .//select")
    assert [button.text_content().split()[0] for button in main.find_class("button--primary")] == ["拨打"]


def test_every_link_of_the_record_opens(town: Street, worker: Client) -> None:
    wang = add_resident("王桂芳", town.door)
    actions.record_consent(person=wang, purpose="photo", wording="可以", by=SYSTEM, now=NOW)
    terms = {"purposes": ["voice"], "starts_on": NOW.date(), "by": SYSTEM, "now": NOW}
    actions.create_delegation(principal=wang, delegate=add_resident("王小明", town.door), **terms)  # type: ignore[arg-type]
    actions.merge_people(keep=wang, other=add_resident("王桂芳", town.at("4-101")), two_homes=True, by=SYSTEM, now=NOW)

    for browser in (worker, sign_in_with_role("steward", town.street), sign_in_with_role("secretary", town.gh)):
        for url in (f"people/{wang.uuid}", f"households/{town.door.uuid}", f"buildings/{town.three.uuid}"):
            page = lxml.html.fromstring(browser.get(f"/desk/{url}/").text)
            for href in set(page.xpath("//main//a/@href")):
                if not href.endswith(".pdf"):
                    assert browser.get(href).status_code == 200, href


def test_the_list_filters_by_building_age_and_state(town: Street, worker: Client) -> None:
    year = to_local_date(timezone.now()).year
    add_resident("八十", town.door, birth_year=year - 80, phone="13800001234")
    add_resident("七九", town.at("4-101"), birth_year=year - 79)
    add_resident("不详", town.gh)
    actions.record_departure(person=add_resident("迁出", town.door, birth_year=year - 90), by=SYSTEM, now=NOW)

    def list_names(query: str) -> list[str]:
        rows = read_rows(worker.get(f"/desk/people/?{query}").text)
        return sorted(name_cell.split()[0] for name_cell, *_other_cells in rows)

    assert list_names("") == ["七九", "不详", "八十"]
    assert list_names("age=80") == ["八十"]
    assert list_names("building=BG/GH/3/") == ["八十"]
    assert list_names("q=八十。") == ["八十"]
    assert list_names("age=70&age=unknown") == ["七九", "不详"]
    assert list_names("lacks=phone") == ["七九", "不详"]
    assert list_names("state=left") == ["迁出"]
    assert list_names("state=left&q=迁出") == ["迁出"]
    assert list_names("building=BG/YX/6/") == []


def test_the_number_of_queries_does_not_grow_with_the_residents(town: Street, worker: Client) -> None:
    for number in range(12):
        resident = add_resident(f"住户{number}", town.at(f"3-{number + 1}01"), phone="13800001234")
        record_visit(town, resident, days_ago=number)
        relative = add_resident(f"家人{number}", town.door, phone="13800001234")
        record_voice(town, relative, "楼道的灯不亮")

    for url in (f"buildings/{town.three.uuid}", f"households/{town.door.uuid}", f"people/{relative.uuid}", "people"):
        with no_query_per_row():
            assert worker.get(f"/desk/{url}/").status_code == 200


def test_a_visit_noted_from_the_household_colours_its_door(town: Street) -> None:
    house = add_resident("村民", town.at("6组9号", town.yx)).place
    office = sign_in_with_role("office", town.street)
    button = read_filled_button(office.get(f"/desk/households/{house.uuid}/").text)
    assert button

    _label, href = button
    initial = office.get(href).context["form"].initial
    response = office.post(href, {**initial, "text": "一切都好", "result": "seen"})

    assert response.status_code == 302
    assert house.parent
    assert read_doors(office, house.parent) == [("9号 村民 今天 共 1 人", "brand")]
