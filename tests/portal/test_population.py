"""The page of population change and the residents' list of a past day; `tests.sample_month` has the story."""

from __future__ import annotations

from datetime import UTC, date, datetime

import lxml.html
import pytest
from django.test import Client

from mulin.core.access.models import Look
from mulin.core.gate import SYSTEM, Grant, Viewer
from mulin.core.people import facts
from mulin.core.people.actions import add_person, record_departure
from mulin.core.people.actions.journal import correct_change_day, undo_change
from mulin.core.people.actions.marks import add_resident_mark
from mulin.core.people.changes.erasure import erase_person
from mulin.core.people.declarations.journal import ChangeData
from mulin.core.people.declarations.sensitive import MarkData
from mulin.core.people.facts import Condition
from mulin.core.people.models import Change, Edit, ErasedCount, Person
from mulin.core.people.population import Population
from mulin.core.refusals import Refusal
from tests.core.street_setup import sign_in_with_role
from tests.grids import build_grids
from tests.queries import no_query_per_row
from tests.sample_month import TYPED, type_june
from tests.sample_residents import Roll, build_roll
from tests.staff_pages import read_rows
from tests.world import World, build_world

pytestmark = pytest.mark.django_db
PAGE = "/desk/people/population/"
JUNE = f"{PAGE}?from=2026-06-01&to=2026-06-30"
DIBAO = "&group=mark.dibao%3Dyes"


@pytest.fixture
def world() -> World:
    return build_world()


@pytest.fixture
def roll(world: World) -> Roll:
    Person.objects.all().delete()
    residents = build_roll(world)
    type_june(world, residents)
    return residents


@pytest.fixture
def worker(world: World, roll: Roll) -> Client:
    return sign_in_with_role("worker", world.gh)


def read_sums(page: str) -> list[str]:
    sums = lxml.html.fromstring(page).xpath("//ol[@class='balance']")
    return [" ".join("".join(figure.text_content().split()) for figure in figures) for figures in sums]


def read_names(page: str) -> list[str]:
    return [row[0] for row in read_rows(page)]


def test_each_figure_of_a_late_typed_month_leads_to_its_people(worker: Client) -> None:
    with no_query_per_row():
        page = worker.get(JUNE + DIBAO).text

    assert read_sums(page) == [
        "上月末10 +出生1 +迁入2 −死亡1 −迁出2 =本月末10",
        "上月末4 +新纳入1 +出生0 +迁入0 −退出0 −死亡1 −迁出1 =本月末3",
    ]
    assert "范围内搬家 1 人" in page
    assert "本月末 5 户" in page

    for link in lxml.html.fromstring(page).xpath("//ol[@class='balance']//a"):
        assert len(read_names(worker.get(link.get("href")).text)) == int(link.findtext("b"))

    with no_query_per_row():
        rows = read_rows(worker.get(f"{JUNE}&term=moved_out").text)
    assert [(name, typist) for name, _home, _day, typist, _typed in rows] == [
        ("龙志强", "桂花新村居委会 · gh-worker"),
        ("周建华", "桂花新村居委会 · gh-worker"),
    ]
    assert all(row[-1].endswith("补记") for row in rows)


def test_a_move_between_communities_is_out_and_in_and_nothing_for_the_street(world: World, roll: Roll) -> None:
    office = sign_in_with_role("office", world.street)

    assert read_sums(office.get(JUNE).text) == ["上月末11 +出生1 +迁入2 −死亡1 −迁出1 =本月末12"]
    assert read_sums(office.get(f"{JUNE}&area=community%3DBG/HB/").text) == [
        "上月末1 +出生0 +迁入1 −死亡0 −迁出0 =本月末2"
    ]


def test_a_grid_counts_those_who_cross_its_border(world: World, roll: Roll, worker: Client) -> None:
    _first, second = build_grids(world.gh, roll)

    page = worker.get(f"{JUNE}&area=grid%3D{second.uuid}").text

    assert read_sums(page) == ["上月末4 +出生1 +迁入0 −死亡0 −迁出2 =本月末3"]
    names = read_names(worker.get(f"/desk/people/?grid={second.uuid}&on=2026-06-14").text)
    assert sorted(name.split()[0] for name in names) == ["杨小兰", "杨小满", "沈桂英", "蒋宝林", "龙志强"]


def test_who_turns_80_joins_that_group_on_the_birthday(worker: Client) -> None:
    page = worker.get(f"{JUNE}&group=age%3D80..").text

    assert read_sums(page)[1] == "上月末4 +新纳入1 +出生0 +迁入0 −退出0 −死亡1 −迁出0 =本月末4"
    assert read_names(page) == ["陆阿根"]


def test_undated_entries_are_a_term_of_their_own_and_change_no_earlier_month(
    world: World, roll: Roll, worker: Client
) -> None:
    add_person(name="钱阿大", place=roll["lu"].place, by=world.worker, now=TYPED)
    add_resident_mark(person=roll["jiang"], kind="dibao", by=world.worker, now=TYPED)
    Person.objects.filter(pk=roll["yang"].pk).update(left_on=date(2026, 7, 6), left_day_unknown=True)

    assert [figures[-5:] for figures in read_sums(worker.get(JUNE + DIBAO).text)] == ["本月末10", "=本月末3"]
    assert read_sums(worker.get(f"{PAGE}?days=2026-07-01..2026-07-31{DIBAO}").text) == [
        "上月末10 +出生0 +迁入0 +补录1 −死亡0 −迁出1 −核减1 =本月末9",
        "上月末3 +新纳入0 +出生0 +迁入0 +补录1 −退出0 −死亡0 −迁出1 =本月末3",
    ]
    assert "其中 1 人是此后补录的" in worker.get("/desk/people/?on=2026-06-30").text


def test_erasure_and_retention_leave_past_figures_as_they_were(world: World, roll: Roll, worker: Client) -> None:
    office = sign_in_with_role("office", world.street)
    areas = ("", "&area=community%3DBG/GH/", "&area=community%3DBG/HB/")

    def read_figures() -> list[str]:
        exports = [office.get(f"{JUNE}{area}&figures=1&save=csv").text for area in areas]
        return [export.splitlines()[1] for export in exports]

    figures = read_figures()
    for person in Person.objects.filter(name__in=["周德明", "周建华", "龙志强", "何丽"]):
        erase_person(person=person, by=SYSTEM, now=TYPED)

    assert read_figures() == figures
    assert "另有 2 条记录已删除" in worker.get(f"{JUNE}&term=moved_out").text
    dibao = worker.get(JUNE + DIBAO).text
    assert read_sums(dibao)[1] == "上月末2 +新纳入1 +出生0 +迁入0 −退出0 −死亡0 −迁出0 =本月末3"
    assert "按网格、标签等统计的人数可能偏少" in dibao
    assert read_sums(worker.get(f"{PAGE}?days=2026-07-01..2026-07-31").text) == [
        "上月末10 +出生0 +迁入0 −死亡0 −迁出1 −核减1 =本月末8"
    ]
    assert {path.count("/") for path in ErasedCount.objects.values_list("place_path", flat=True)} == {2}

    ChangeData.retention[0].remove(list(Change.objects.all()), TYPED)
    assert read_figures() == figures


def test_the_figures_of_a_tag_say_that_expired_tags_are_missing(roll: Roll, worker: Client) -> None:
    MarkData().remove_expired(list(roll["lu"].marks.all()), TYPED)

    assert "可能偏少" in worker.get(JUNE + DIBAO).text
    assert "可能偏少" not in worker.get(f"{JUNE}&group=age%3D80..").text
    assert "部分标签已过保存期限" in worker.get("/desk/people/?on=2026-06-30").text


def test_a_death_after_a_move_away_leaves_the_move_in_its_month(world: World, roll: Roll, worker: Client) -> None:
    long = Person.objects.get(name="龙志强")
    record = f"/desk/people/{long.uuid}/"
    both_months = f"{PAGE}?from=2026-06-01&to=2026-07-31"
    sums = read_sums(worker.get(JUNE).text), read_sums(worker.get(both_months).text)

    for day in (date(2026, 7, 3), date(2026, 7, 2)):
        record_departure(person=long, on=day, died=True, by=world.worker, now=TYPED)
    assert (read_sums(worker.get(JUNE).text), read_sums(worker.get(both_months).text)) == sums
    assert "7月2日去世" in worker.get(record).text

    move, _death, correction = long.changes.exclude(field="registration").order_by("pk")
    correct_change_day(change=move, on=date(2026, 6, 29), by=world.worker, now=TYPED)
    undo_change(change=correction, by=world.worker, now=TYPED)
    assert (Person.objects.get(pk=long.pk).known_left_on, long.changes.standing().get(field="departure").on) == (
        date(2026, 7, 3),
        date(2026, 6, 29),
    )

    undo_change(change=long.changes.standing().get(field="later_death"), by=world.worker, now=TYPED)
    assert Person.objects.get(pk=long.pk).departure_label == "已迁出"

    # A death on the day of the move says that there was no move.
    record_departure(person=long, on=date(2026, 6, 29), died=True, by=world.worker, now=TYPED)
    assert "−死亡2 −迁出1" in read_sums(worker.get(JUNE).text)[0]


def test_the_page_says_what_it_cannot_know(worker: Client) -> None:
    assert "无法得知" not in worker.get(JUNE).text
    assert "居民档案自 2026-03-02 起登记" in worker.get(f"{PAGE}?from=2026-02-01&to=2026-02-28").text
    assert "已过保存期限" in worker.get(f"{PAGE}?from=2020-02-01&to=2020-02-28").text

    Edit.objects.create(source=Edit.Source.UPGRADE, at=datetime(2026, 6, 9, tzinfo=UTC))
    for address in (JUNE, "/desk/people/?on=2026-06-01"):
        assert "系统自 2026-06-09 起记录出生、迁入和搬家" in worker.get(address).text


@pytest.mark.parametrize(
    "query",
    [
        "from=某天",
        "from=2026-07-01&to=2026-06-01",
        "area=community%3DBG/HB/",
        "group=party%3Dyes",
        "days=2099-01-01..2099-01-31",
    ],
)
def test_what_cannot_be_counted_leads_back_with_a_warning(worker: Client, query: str) -> None:
    response = worker.get(f"{PAGE}?{query}")
    assert (response.status_code, response["Location"]) == (302, PAGE)


def test_tags_need_their_permission_and_their_lists_are_logged(roll: Roll, worker: Client) -> None:
    steward = Viewer(ref="login:steward", grants=(Grant("people.read", "BG/"),))
    with pytest.raises(Refusal, match="无权"):
        Population(steward, TYPED).compute_balance(date(2026, 6, 1), date(2026, 6, 30), [Condition("mark", ("dibao",))])

    worker.get(f"{JUNE}{DIBAO}&term=died")
    assert list(Look.objects.filter(field="marks").values_list("subject", flat=True)) == [roll["zhou"].uuid]


def test_the_figures_and_a_list_are_exported(worker: Client) -> None:
    _heads, everybody, dibao = worker.get(f"{JUNE}{DIBAO}&figures=1&save=csv").text.splitlines()
    assert everybody == "2026-06-01,2026-06-30,桂花新村社区,全部居民,10,0,1,2,0,0,1,2,0,10,1,"
    assert dibao == "2026-06-01,2026-06-30,桂花新村社区,低保,4,1,0,0,0,0,1,1,0,3,0,"

    _heads, *rows = worker.get(f"{JUNE}&term=moved_in&save=csv").text.splitlines()
    assert [row.split(",")[0] for row in rows] == ["高明", "何丽"]


def test_who_has_moved_to_another_community_shows_only_her_time_here(world: World, roll: Roll, worker: Client) -> None:
    wu = Person.objects.get(pk=roll["wu"].pk)
    add_resident_mark(person=wu, kind="alone", by=world.clerk, now=TYPED)

    for address in (f"{JUNE}{DIBAO}&term=closing", "/desk/people/?on=2026-06-30&mark=dibao&q=月娥"):
        page = worker.get(address).text
        assert "吴月娥" in page
        assert str(wu.uuid) not in "".join(lxml.html.fromstring(page).xpath("//a/@href"))
        assert "河埠头" not in page
    assert "吴月娥" not in worker.get("/desk/people/?on=2026-06-30&mark=alone").text

    export = worker.get("/desk/people/?on=2026-06-30&q=月娥&save=csv").text
    assert export.splitlines()[1].startswith("吴月娥,桂花新村社区,桂花北院201,,")

    keys = ["community", "phone", "id_number", "mark.dibao"]
    values = facts.load_fact_values([wu], keys, viewer=world.worker, now=TYPED, day=date(2026, 6, 30))
    assert values[wu.pk] == {"community": "桂花新村社区", "phone": None, "id_number": None, "mark.dibao": True}


def test_the_new_community_does_not_see_her_former_door(roll: Roll) -> None:
    new_worker = Viewer(ref="login:hb", grants=(Grant("people.read", "BG/HB/"),))
    wu = Person.objects.get(pk=roll["wu"].pk)

    values = facts.load_fact_values([wu], ["address"], viewer=new_worker, now=TYPED, day=date(2026, 6, 30))

    assert values[wu.pk] == {"address": None}
    assert wu not in facts.Selection(day=date(2026, 6, 30)).run(new_worker, TYPED).people


def test_a_household_has_the_members_of_its_day(world: World, roll: Roll) -> None:
    wu = Person.objects.get(pk=roll["wu"].pk)
    keys = ["head_name", "household_size", "relation"]

    values = facts.load_fact_values([wu], keys, viewer=world.worker, now=TYPED, day=date(2026, 6, 11))

    assert values[wu.pk] == {"head_name": "周德明", "household_size": 3, "relation": "spouse"}


def test_the_list_finds_arrivals_but_no_move_next_door(world: World, roll: Roll) -> None:
    office = sign_in_with_role("office", world.street)

    with no_query_per_row():
        names = read_names(office.get("/desk/people/?arrived=month&on=2026-06-30").text)

    assert sorted(names) == ["何丽", "周建华", "高明"]
