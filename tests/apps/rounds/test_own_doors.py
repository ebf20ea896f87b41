"""A worker's own doors are those whose task she handles: on 待办, on the walk, on paper and on her phone.

In `street`, which starts on 28 December 2026, the worker 王芳 has the grid of doors 101 and 102, and her colleague 李娜
that of 103. Door 201 is in no grid.
"""

from __future__ import annotations

import json
import re
from datetime import timedelta
from typing import Any
from urllib.parse import urlencode
from uuid import uuid4

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse
from time_machine import TimeMachineFixture

from mulin.apps.rounds.models import Row
from mulin.bench.pages.thread_clones import clone_row
from mulin.core.access.models import Login
from mulin.core.gate import SYSTEM
from mulin.core.people.actions import add_person
from mulin.core.places.actions import add_place
from mulin.core.places.models import Grid, Place
from tests.apps.rounds.test_doors import ALL_WELL
from tests.browsing import Page
from tests.contact_pages import read_last_visit
from tests.grids import add_grid
from tests.new_street import NOW, NewStreet, street
from tests.round_pages import answer_door, get_row, list_walk, open_row_door, read_heading, start_round

__all__ = ["street"]

DOORS = {"高立群": "101", "贺敏": "102", "段建军": "103", "程嘉敏": "201"}


@pytest.fixture(autouse=True)
def _cold_wave(street: NewStreet) -> None:
    for name, role, codes in (("第1网格", "worker", ("101", "102")), ("第2网格", "colleague", ("103",))):
        add_grid(street.community, name, *Place.objects.filter(code__in=codes), worker=get_ref(street, role))
    start_round(street, "welfare", *DOORS, role="secretary")


def get_ref(street: NewStreet, role: str) -> str:
    return f"login:{street.logins[role].uuid}"


def download_pack(street: NewStreet, role: str) -> Any:
    walk = street.open("/desk/rounds/doors/", role)
    return json.loads(walk.client.get(walk.main.xpath("//@data-pack")[0]).content)


def list_own_doors(street: NewStreet, role: str) -> list[str]:
    """Return the numbers of a worker's doors, which must be the same on 待办, the walk, its sheet and the phone."""
    tasks = street.open("/desk/tasks/?view=mine&kind=rounds.visit", role).text
    on_todo = [number for name, number in DOORS.items() if name in tasks]

    assert list_walk(street, role) == on_todo
    assert re.findall(r"3幢(\d+)", street.open("/desk/rounds/doors/?print=1", role).text) == on_todo
    assert [door["label"].removeprefix("3幢") for door in download_pack(street, role)["doors"]] == on_todo
    return on_todo


def send_worker_on_leave(street: NewStreet) -> None:
    logins = {"login": street.logins["worker"].uuid, "stand_in": street.logins["colleague"].uuid}
    street.open("/in/away/?do=absence").submit(starts_on="2026-12-28", ends_on="2026-12-29", **logins)


def test_a_stand_in_has_the_doors_of_both_until_the_leave_ends(
    street: NewStreet, time_machine: TimeMachineFixture
) -> None:
    send_worker_on_leave(street)
    assert list_own_doors(street, "colleague") == ["101", "102", "103"]
    assert list_walk(street, "worker", "?grid=mine") == []

    answer_door(open_row_door(street, "高立群", "colleague"), ALL_WELL)
    assert list_walk(street, "colleague", "?state=done") == ["101"]

    time_machine.move_to(NOW + timedelta(days=2))
    street.sign_everybody_out()
    assert list_own_doors(street, "colleague") == ["103"]
    assert list_own_doors(street, "worker") == ["102"]


def test_the_list_of_tables_names_the_stand_in(street: NewStreet) -> None:
    start_round(street, "call", "段建军", title="电话问候", handler=get_ref(street, "worker"))
    row = "string(.//tbody/tr[contains(., '电话问候')])"
    assert "王芳" in street.open("/desk/rounds/", "secretary").main.xpath(row)

    send_worker_on_leave(street)

    row_text = street.open("/desk/rounds/", "secretary").main.xpath(row)
    assert "李娜" in row_text
    assert "王芳" not in row_text
    assert "电话问候" in street.open("/desk/rounds/?state=mine", "colleague").text
    assert "电话问候" not in street.open("/desk/rounds/?state=mine", "secretary").text


def test_a_stand_in_without_a_grid_has_only_the_absent_workers_doors(street: NewStreet) -> None:
    Grid.objects.filter(name="第2网格").update(worker="")

    send_worker_on_leave(street)

    assert list_own_doors(street, "colleague") == ["101", "102"]


@pytest.mark.parametrize(("name", "kept", "own"), [("高立群", "102", "101"), ("贺敏", "101", "102")])
def test_an_assigned_door_changes_walks(street: NewStreet, name: str, kept: str, own: str) -> None:
    tasks = street.open("/desk/tasks/?kind=rounds.visit")
    (token,) = tasks.main.xpath(".//tbody/tr[contains(., $name)]//input/@value", name=name)

    tasks.open(f"?{urlencode({'do': 'assign', 'id': token})}").submit(assignee=get_ref(street, "colleague"))

    assert list_own_doors(street, "colleague") == [own, "103"]
    assert list_own_doors(street, "worker") == [kept]


def test_the_visits_of_a_colleague_who_has_left_go_to_the_grids_worker(street: NewStreet) -> None:
    answer_door(open_row_door(street, "段建军", kind="welfare"), ALL_WELL)
    start_round(street, "visit", "段建军", handler=get_ref(street, "worker"))
    open_row_door(street, "段建军", kind="visit").send(do="missed")
    assert list_walk(street, "colleague", "?grid=mine") == []

    Login.objects.filter(pk=street.logins["worker"].pk).update(is_active=False)

    assert list_walk(street, "colleague", "?grid=mine&state=missed") == ["103"]


def test_a_stand_ins_answers_from_her_phone_are_taken_after_the_leave(
    street: NewStreet, time_machine: TimeMachineFixture
) -> None:
    send_worker_on_leave(street)
    pack = download_pack(street, "colleague")
    row = pack["doors"][0]["sections"][0]["stop"]
    fields = {"stop": row, f"{row}-well": "还好", f"{row}-heating": "正常", f"{row}-answered-by": "met"}
    time_machine.move_to(NOW + timedelta(days=2))
    street.sign_everybody_out()

    envelope = {"owner": pack["owner"], "uuid": uuid4(), "heard_at": 0, "sent_at": 2 * 24 * 3600 * 1000}
    envelope["fields"] = SimpleUploadedFile("fields", urlencode(fields).encode())
    response = street.open("/desk/", "colleague").client.post(reverse("rounds:send"), envelope)

    assert response.json() == {"remarks": ""}
    assert read_last_visit(street, "高立群") == "2 天前"


def test_a_phone_whose_clock_was_reset_dates_no_visit_before_its_table(street: NewStreet) -> None:
    send_worker_on_leave(street)
    pack = download_pack(street, "colleague")
    row = pack["doors"][0]["sections"][0]["stop"]
    fields = {"stop": row, f"{row}-well": "还好", f"{row}-heating": "正常", f"{row}-answered-by": "met"}

    # The phone believed it to be 1970 at the door, and has learnt the time since.
    envelope = {"owner": pack["owner"], "uuid": uuid4(), "heard_at": 0, "sent_at": int(NOW.timestamp()) * 1000}
    envelope["fields"] = SimpleUploadedFile("fields", urlencode(fields).encode())
    response = street.open("/desk/", "colleague").client.post(reverse("rounds:send"), envelope)

    assert response.json() == {"remarks": "手机时间有误，已按上传时间登记。"}
    assert read_last_visit(street, "高立群") == "今天"


def read_crumbs(door: Page) -> str:
    return str(door.main.xpath('normalize-space(.//form[@data-door]//nav[@class="crumbs"])'))


def add_unmatched_rows(street: NewStreet, count: int) -> None:
    """Lengthen the walk by lines that match nobody; each is a door of its own."""
    row = get_row("高立群")
    Row.objects.bulk_create(
        clone_row(row, timedelta(), person=None, place=street.community, typed_name=f"住户{number}")
        for number in range(count)
    )


def add_row_in_new_building(street: NewStreet, code: str, name: str) -> None:
    """Put a new resident on the walk, in a building of her own."""
    building = add_place(parent=street.community, kind="building", code=code, name=f"{code}幢", by=SYSTEM, now=NOW)
    door = add_place(parent=building, kind="door", code="8", name="8号", by=SYSTEM, now=NOW)
    person = add_person(name=name, place=door, birth_year=1940, by=SYSTEM, now=NOW)
    clone_row(get_row("高立群"), timedelta(), person=person).save()


def test_a_door_counts_its_whole_walk_up_to_200_open_rows_and_then_its_building(street: NewStreet) -> None:
    add_unmatched_rows(street, 196)
    assert read_crumbs(open_row_door(street, "高立群").open("?grid=all")) == "上门走访 / 待上门 200 户"

    add_unmatched_rows(street, 1)
    door = open_row_door(street, "高立群")
    assert read_crumbs(door.open("?grid=all")) == "上门走访 / 3幢 / 待上门 4 户"
    assert read_crumbs(door) == "上门走访 / 3幢 / 待上门 2 户"
    assert read_crumbs(door.press("未联系上")) == "上门走访 / 3幢 / 待上门 1 户 · 上一户"


def test_a_row_without_a_door_counts_nothing_of_a_long_walk(street: NewStreet) -> None:
    add_unmatched_rows(street, 197)
    row = Row.objects.get(typed_name="住户0")

    assert read_crumbs(street.open(f"/desk/rounds/doors/{row.uuid}/", "worker")) == "上门走访 / 桂花社区"


def test_the_last_door_of_a_building_leads_to_the_next_building(street: NewStreet) -> None:
    for code, name in (("2", "罗小川"), ("10", "方一诺"), ("30", "韩冬")):
        add_row_in_new_building(street, code, name)

    next_door = open_row_door(street, "段建军").open("?grid=all").press("未联系上")
    assert read_heading(next_door) == "3幢201"
    assert "方一诺" in next_door.press("未联系上").text
