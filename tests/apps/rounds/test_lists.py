"""A list of residents becomes a table of visits, a call list or candidates for pairing, and is worked to its end.

`roll[key]` is one of these residents. All but "xu" live in the worker's community, `world.gh`; he lives in `roll.hb`.

    key     name    born  building     tags on 30 June 2026
    shen91  沈桂英  1935  BG/GH/XC/1/  alone, dibao
    lu      陆阿根  1946  BG/GH/XC/1/  veteran
    gu      顾秀珍  1946  BG/GH/XC/1/
    zhou    周德明  1940  BG/GH/BY/2/  dibao
    wu      吴月娥  1943  BG/GH/BY/2/  dibao, disabled
    son     周建华  1970  BG/GH/BY/2/  dibao
    shen68  沈桂英  1958  BG/GH/XC/3/  alone
    jiang   蒋宝林  1932  BG/GH/XC/3/
    xu      许文彬  1960               alone

gu lives at door 102, and her telephone number is 13800000003. The roll's other three residents, of whom one has left,
are not selected by any test here.
"""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.rounds.actions import tables
from mulin.apps.rounds.models import Row, Table
from mulin.core.access.models import Login
from mulin.core.access.viewers import build_login_viewer
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.people import actions as people
from mulin.core.people.changes.erasure import erase_person
from mulin.core.people.models import Person
from mulin.core.places.models import Grid
from mulin.portal.todo.rows import list_task_items
from tests.core.street_setup import sign_in_with_role
from tests.grids import build_grids
from tests.queries import no_query_per_row
from tests.sample_residents import Roll, build_roll
from tests.staff_pages import read_rows
from tests.world import World, build_world

pytestmark = pytest.mark.django_db


@pytest.fixture
def world() -> World:
    new_world = build_world()
    Person.objects.all().delete()
    return new_world


@pytest.fixture
def roll(world: World) -> Roll:
    return build_roll(world)


@pytest.fixture
def worker(world: World, roll: Roll) -> Client:
    return sign_in_with_role("worker", world.gh)


def create_table(browser: Client, kind: str, query: str, **changes: str) -> str:
    url = f"/desk/rounds/new/{kind}/?{query}"
    initial_values = browser.get(url).context["form"].initial
    response = browser.post(url, initial_values | changes)

    assert response.status_code == 302

    return response["Location"]


def post_outcome(browser: Client, url: str, person: Person, outcome: str) -> None:
    table_uuid = url.split("/")[-2]
    row = Row.objects.get(person=person, table__uuid=table_uuid)
    response = browser.post(f"{url}?stop={row.uuid}&outcome={outcome}")

    assert response["Location"] == url


def list_tasks() -> list[tuple[str, bool]]:
    """Each open task of a table as the worker sees it: whom it is about, and whether it is the worker's own."""
    viewer = build_login_viewer(Login.objects.get(username="worker-gh"), today=to_local_date(timezone.now()))
    items = [item for item in list_task_items(viewer, timezone.now()) if item.task.kind.name.startswith("rounds.")]
    return sorted((Person.objects.get(uuid=item.task.person).name, item.is_mine) for item in items)


def list_names(browser: Client, url: str) -> list[str]:
    return [row[0] for row in read_rows(browser.get(url).text)]


def test_a_round_of_visits_goes_to_the_grids_and_ends_with_its_last_row(
    world: World, roll: Roll, worker: Client
) -> None:
    _first_grid, second_grid = build_grids(world.gh, roll)  # the second is building 3, where 蒋宝林 lives
    worker_login = Login.objects.get(username="worker-gh")
    Grid.objects.filter(pk=second_grid.pk).update(worker=f"login:{worker_login.uuid}")
    url = create_table(worker, "visit", "age=85..&on=2026-06-30")
    with no_query_per_row():
        assert list_names(worker, url) == ["周德明", "沈桂英", "蒋宝林"]
    assert list_tasks() == [("周德明", False), ("沈桂英", False), ("蒋宝林", True)]

    # A row that was reached stays reached, so the later "missed" changes nothing for zhou. Only "missed" stays a task.
    for key, outcome in (("zhou", "reached"), ("shen91", "missed"), ("jiang", "skipped"), ("zhou", "missed")):
        post_outcome(worker, url, roll[key], outcome)
    assert list_tasks() == [("沈桂英", False)]
    assert list_names(worker, "/desk/people/?last_visit=within-30") == ["周德明"]
    assert "今天" in read_rows(worker.get("/desk/people/?last_visit=within-30").text)[0]

    post_outcome(worker, url, roll["shen91"], "reached")
    assert "完成 <b>3</b> / 3" in worker.get(url).text
    assert list_names(worker, "/desk/rounds/?state=running") == []

    # An empty outcome takes the result back.
    post_outcome(worker, url, roll["zhou"], "")
    assert list_tasks() == [("周德明", False)]
    assert list_names(worker, "/desk/people/?last_visit=within-30") == ["沈桂英"]

    removal = worker.post(url, {"do": "remove"})
    assert "已有登记结果" in removal.text


def test_those_not_reached_by_telephone_are_visited(roll: Roll, worker: Client) -> None:
    url = create_table(worker, "call", f"do=call&id={roll['lu'].uuid}&id={roll['gu'].uuid}&id={roll['xu'].uuid}")

    # The worker cannot select xu, who lives in another community.
    assert list_tasks() == [("陆阿根", True), ("顾秀珍", True)]

    post_outcome(worker, url, roll["lu"], "reached")
    assert list_names(worker, "/desk/people/?last_visit=within-30") == []  # a call is no visit

    # The printed sheet gives the door, name and telephone number of each person who is still to be called.
    sheet = read_rows(worker.get(f"{url}?print=1").text)
    assert [row[0] for row in sheet] == ["102 顾秀珍 13800000003"]

    # The action "visit" hands out visits to those who were not reached.
    form_values = worker.get(f"{url}?do=visit").context["form"].initial | {"do": "visit"}
    visit_url = worker.post(url, form_values)["Location"]
    assert list_names(worker, visit_url + "?state=open") == ["顾秀珍"]
    assert Row.objects.get(person=roll["gu"]).way == "visit"
    assert list_tasks() == [("顾秀珍", True)]


def test_results_are_typed_from_paper_with_their_day(roll: Roll, worker: Client) -> None:
    url = create_table(worker, "visit", "mark=dibao")
    today = to_local_date(timezone.now())
    selection_query = "&".join(f"id={row.uuid}" for row in Row.objects.all())
    for days_ago, status in ((-1, 422), (400, 422), (3, 302)):
        form_values = {"do": "note", "outcome": "reached", "day": today - timedelta(days=days_ago)}
        response = worker.post(f"{url}?{selection_query}", form_values)
        assert response.status_code == status

    lines = read_rows(worker.get("/desk/people/?mark=dibao&cols=visit").text)
    assert len(lines) == 4
    assert all("3 天前" in line for line in lines)


def test_a_candidate_is_done_when_assessed_from_the_list(roll: Roll, worker: Client) -> None:
    url = create_table(worker, "pairing", "mark=alone&on=2026-06-30")  # selects shen91 and shen68, both called 沈桂英
    assess_url = f"{url}?assess={Row.objects.get(person=roll['shen91']).uuid}"
    expires_on = to_local_date(timezone.now()) + timedelta(days=90)
    need = {"needs": "company", "risk": 3, "every": 7, "expires_on": expires_on}

    without_consent = worker.post(assess_url, need, follow=True)
    assert without_consent.status_code == 422

    with_consent = worker.post(assess_url, need | {"agreed": "on"}, follow=True)
    assert with_consent.redirect_chain[-1] == (url, 302)
    row_states = [row[3] for row in read_rows(worker.get(url).text)]
    assert row_states == ["已评估", "待评估"]

    # The only outcome that a pairing table accepts is "skipped", for no care needed. So shen68 stays a task.
    post_outcome(worker, url, roll["shen68"], "reached")
    assert list_tasks() == [("沈桂英", True)]

    post_outcome(worker, url, roll["shen68"], "skipped")
    assert "完成 <b>2</b> / 2" in worker.get(url).text
    assert list_tasks() == []


def test_who_leaves_moves_is_merged_or_erased_no_longer_waits(world: World, roll: Roll, worker: Client) -> None:
    now = timezone.now()
    duplicate = people.add_person(name="周德明", place=roll["zhou"].place, by=SYSTEM, now=now)
    # The table covers zhou, his duplicate, wu and son in one building, and shen91, lu and gu in the other.
    url = create_table(worker, "visit", "building=BG/GH/BY/2/&building=BG/GH/XC/1/")
    post_outcome(worker, url, duplicate, "reached")
    people.merge_people(keep=roll["zhou"], other=duplicate, by=SYSTEM, now=now)
    people.record_departure(person=roll["wu"], by=SYSTEM, now=now)
    Person.objects.filter(pk=roll["son"].pk).update(place=roll.hb, place_path=roll.hb.path, household=None)
    erase_person(person=roll["gu"], by=SYSTEM, now=now)

    # The kept 周德明 takes over the duplicate's result, so he is listed but is no task.
    assert [name for name, _is_mine in list_tasks()] == ["沈桂英", "陆阿根"]
    assert list_names(worker, url) == ["周德明", "沈桂英", "陆阿根"]

    worker.post(url, {"do": "close"})
    assert list_tasks() == []

    worker.post(url, {"do": "reopen"})
    assert len(list_tasks()) == 2


def test_the_office_makes_one_table_for_each_community(world: World, roll: Roll, worker: Client) -> None:
    office = sign_in_with_role("office", world.street)
    next_url = create_table(office, "visit", "mark=alone&on=2026-06-30")
    assert next_url.startswith("/desk/circulars/")

    other_community_table = Table.objects.get(place_path=roll.hb.path)
    assert len(list_names(office, "/desk/rounds/")) == 2
    assert len(list_names(worker, "/desk/rounds/")) == 1
    assert worker.get(f"/desk/rounds/{other_community_table.uuid}/").status_code == 404


@pytest.mark.parametrize("query", ["mark=gone", "id=x", "state=left", "age=150.."])
def test_no_table_is_made_of_nobody(worker: Client, query: str) -> None:
    assert worker.get(f"/desk/rounds/new/visit/?{query}")["Location"].startswith("/desk/people/")


def test_a_table_is_made_once_and_not_too_long(roll: Roll, worker: Client, monkeypatch: pytest.MonkeyPatch) -> None:
    first_url = create_table(worker, "call", "mark=dibao", key="k" * 22)
    repeated_url = create_table(worker, "call", "mark=dibao", key="k" * 22)
    assert first_url == repeated_url

    monkeypatch.setattr(tables, "MOST_ROWS", 3)
    url = "/desk/rounds/new/call/?mark=dibao"
    initial_values = worker.get(url).context["form"].initial
    response = worker.post(url, initial_values)
    assert "最多 3 行" in response.text
    assert Table.objects.count() == 1
