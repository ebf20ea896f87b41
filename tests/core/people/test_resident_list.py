"""The residents' list as it answers questions, and marks on the pages of a building and a household.

A mark is a sensitive tag on a resident: alone (独居), dibao (低保, on welfare), disabled (残疾) or veteran. Reading
somebody's marks writes a `Look` to the access log. `build_roll` adds these residents to the community BG/GH/, where
the worker works, and one to BG/HB/. Nobody has been visited. Ages are as of 30 June 2026.

    key     name    sex     age  door   marks            other facts
    shen91  沈桂英  female  91   1-101  alone, dibao
    lu      陆阿根  male    80   1-102  veteran          the only party member
    gu      顾秀珍  female  79   1-102
    zhou    周德明  male    85   2-201  dibao            head of the household; building 2 is BG/GH/BY/2/
    wu      吴月娥  female  83   2-201  dibao, disabled
    son     周建华  male    56   2-201  dibao
    shen68  沈桂英  female  68   3-301  alone
    jiang   蒋宝林  male    93   3-302  alone            the mark ended on 31 March 2026
    yang    杨小兰  female  35   3-401                   registered as a newcomer (hukou)
    long    龙志强  male    37   3-401  veteran          registered as a newcomer (hukou)
    sun     孙阿娣  female  88   3-402  alone            left on 1 February 2026

A grid is one worker's area. `build_grids` puts buildings 1 and 2 in the first grid, and building 3 in the second.

In a query, `on` is the day for which the list is made, and "60.." means 60 or more. A resident needs only one of the
values of a repeated parameter, so a second condition that must hold as well is written `also=<parameter>:<value>`.
"""

from __future__ import annotations

from datetime import date, timedelta
from urllib.parse import urlsplit

import lxml.html
import pytest
from django.test import Client
from django.utils import timezone

from mulin.core.access.models import Look, SavedView
from mulin.core.dates import to_local_date
from mulin.core.people.facts import Selection
from mulin.core.people.models import Person
from tests.core.street_setup import sign_in_with_role
from tests.grids import build_grids
from tests.markup import compact_markup
from tests.queries import no_query_per_row
from tests.sample_residents import Roll, build_roll
from tests.staff_pages import read_rows
from tests.world import World, build_world

pytestmark = pytest.mark.django_db


@pytest.fixture
def world() -> World:
    town = build_world()
    Person.objects.all().delete()
    return town


@pytest.fixture
def roll(world: World) -> Roll:
    return build_roll(world)


@pytest.fixture
def worker(world: World, roll: Roll) -> Client:
    return sign_in_with_role("worker", world.gh)


def list_names(browser: Client, query: str) -> list[str]:
    response = browser.get(f"/desk/people/?{query}")
    assert response.status_code == 200
    name_cells = [row[0] for row in read_rows(response.text)]
    return sorted(cell.split()[0] for cell in name_cells)


def test_who_turns_80_next_month_is_one_view(roll: Roll, worker: Client) -> None:
    next_month = to_local_date(timezone.now()).replace(day=1) + timedelta(days=32)
    birth_date = date(next_month.year - 80, next_month.month, 15)
    Person.objects.update(birth_date=date(1990, 1, 1), birth_year=1990)
    Person.objects.filter(pk=roll["gu"].pk).update(birth_date=birth_date, birth_year=birth_date.year)
    Person.objects.filter(pk=roll["lu"].pk).update(birth_date=None, birth_year=birth_date.year)

    main_page = lxml.html.fromstring(compact_markup(worker.get("/desk/people/").text))
    (tab,) = main_page.xpath("//main//a[text()='下月满 80 岁']/@href")
    page = worker.get(tab).text

    assert [row[0] for row in read_rows(page)] == ["顾秀珍"]
    assert "另有 1 人因资料不全" in page

    (link,) = lxml.html.fromstring(page).xpath("//a[text()='查看名单']/@href")
    assert list_names(worker, link.removeprefix("?")) == ["陆阿根"]


def test_who_lives_alone_in_a_grid_is_listed_logged_and_saved(world: World, roll: Roll, worker: Client) -> None:
    _first_grid, second_grid = build_grids(world.gh, roll)
    query = f"mark=alone&grid={second_grid.uuid}&on=2026-06-30"
    with no_query_per_row():
        (row,) = read_rows(worker.get(f"/desk/people/?{query}").text)
    name, door, _third_cell, age, grid, marks, *_other_cells = row
    assert (name, door, age, grid, marks) == ("沈桂英", "桂花新村301", "68 岁", "第2网格", "独居")

    # The grid menu shows how many match in each grid, ticked or not. The first grid's count rests on shen91's mark,
    # so she is logged although only shen68 is listed.
    logged_subjects = set(Look.objects.filter(field="marks").values_list("subject", flat=True))
    assert logged_subjects == {roll["shen68"].uuid, roll["shen91"].uuid}

    escaped_query = query.replace("&", "%26")
    worker.post(f"/desk/views/?list=/desk/people/%3F{escaped_query}", {"name": "二网格独居"})
    saved_selection = Selection.from_query(SavedView.objects.get().query)
    assert list(saved_selection.run(world.worker, timezone.now()).people) == [roll["shen68"]]


def test_a_further_grid_condition_narrows_the_ticked_grids(world: World, roll: Roll, worker: Client) -> None:
    first_grid, second_grid = build_grids(world.gh, roll)
    both_grids = f"grid={first_grid.uuid}&grid={second_grid.uuid}"

    names = list_names(worker, f"mark=alone&on=2026-06-30&{both_grids}&also=grid:{second_grid.uuid}")

    assert names == ["沈桂英"]


@pytest.mark.parametrize(
    ("query", "names"),
    [
        ("age_from=80&age_to=83&on=2026年6月30日", ["吴月娥", "陆阿根"]),
        ("age_from=&age_to=&on=&sex=male&hukou=newcomer", ["龙志强"]),
        ("mark=dibao&also=mark:disabled", ["吴月娥"]),
        ("mark.dibao=yes&age=60..&also=age:85..&on=2026-06-30", ["周德明", "沈桂英"]),
        ("party=yes&community=BG/GH/", ["陆阿根"]),
        ("state=left&mark=alone", ["孙阿娣"]),
        ("q=孙&on=2026-01-01", ["孙阿娣"]),
        ("last_visit=within-30", []),
        ("last_visit=never&building=BG/GH/BY/2/&relation=head", ["周德明"]),
    ],
)
def test_a_filter_lists_the_matching_residents(worker: Client, query: str, names: list[str]) -> None:
    assert list_names(worker, query) == names
    assert 'role="alert"' not in worker.get(f"/desk/people/?{query}").text


@pytest.mark.parametrize(
    ("query", "error"),
    [
        ("age_from=90&age_to=80", "最小年龄不能大于最大年龄"),
        ("on=某天", "无法识别日期"),
        ("on=9999-12-31", "的年份"),
        ("mark.gone=yes", "已失效"),
        ("mark=gone", "选项无效"),
        ("name=王", "选项无效"),
        ("grid=%00", "选项无效"),
        ("community=BG/HB/", "选项无效"),
    ],
)
def test_invalid_filter_gives_an_error_and_neither_rows_nor_a_file(worker: Client, query: str, error: str) -> None:
    response = worker.get(f"/desk/people/?{query}&save=csv")
    assert error in response.text
    assert not read_rows(response.text)


def test_the_administrator_learns_no_mark(world: World, roll: Roll) -> None:
    steward = sign_in_with_role("steward", world.street)
    door = roll["wu"].place

    for query in ("mark=alone", "mark.alone=yes", "mark.alone=no", "also=mark:alone", "mark=alone&uncounted=1"):
        assert list_names(steward, query) == []

    for url in ("people/?sex=female", f"buildings/{door.parent.uuid}/?by=marks", f"households/{door.uuid}/"):
        page = steward.get(f"/desk/{url}").text
        assert "吴月娥" in page or "周德明" in page
        assert not any(mark in page for mark in ("独居", "低保", "残疾"))
    assert not Look.objects.filter(field="marks").exists()


def test_the_list_of_everybody_shows_no_marks(worker: Client) -> None:
    rows = read_rows(worker.get("/desk/people/").text)

    assert not any("低保" in cell for row in rows for cell in row)
    assert not Look.objects.exists()


def test_the_building_shows_marks_and_counts_that_link_to_their_people(roll: Roll, worker: Client) -> None:
    with no_query_per_row():
        page = lxml.html.fromstring(worker.get(f"/desk/buildings/{roll.buildings['2'].uuid}/?by=marks").text)

    (door,) = page.xpath("//a[contains(@class, 'door')]")

    # With `by=marks` a door takes the colour of its first mark, and the colour of 低保 is called "lake".
    assert door.get("class") == "door is-tone-lake"
    assert door.findtext("em").split() == ["低保", "残疾", "高龄"]  # 高龄 is shown from the age of 80
    assert Look.objects.filter(field="marks").count() == 3  # one for each resident of 2-201

    names_by_label = {}
    for link in page.xpath("//*[@class='tally']//a"):
        names_by_label[link.text_content()] = list_names(worker, urlsplit(link.get("href")).query)
    assert names_by_label == {
        "低保 3 人": ["吴月娥", "周建华", "周德明"],
        "残疾 1 人": ["吴月娥"],
        "高龄 2 人": ["吴月娥", "周德明"],
    }
