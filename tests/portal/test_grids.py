"""Grids: making them, their counts, the lists they filter, whose tasks they decide, and 有事找谁.

A grid is one worker's area. A place is in the grid that names it, or else in that of the nearest place above it. In
the `town` fixture, 第1网格 names both compounds and 第2网格 names building 3. The residents, by their keys in `roll`:

    grid     compound  building  households
    第1网格  桂花新村  1         shen91 (lives alone, on welfare); lu and gu
    第1网格  桂花北院  2         zhou, wu and son at door 201 (all three on welfare)
    第2网格  桂花新村  3         shen68; jiang; yang and long

xu lives in another community, which has no grids. The test street also has a building of its own outside both
compounds, which is in no grid and where nobody lives.

第1网格 has no worker, and that of 第2网格 is 白小雨 (login "worker-gh"). Any other login is shown under the name of its
role, so "secretary-gh" appears as "secretary".
"""

from __future__ import annotations

from dataclasses import dataclass
from datetime import timedelta

import lxml.html
import pytest
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from mulin.apps.care.actions.contacts import appoint_contact, create_contact_request
from mulin.apps.care.queries import contacts
from mulin.apps.voice.actions import intake, matters
from mulin.apps.voice.actions.intake import Speaker
from mulin.apps.voice.models import Voice
from mulin.core.access.models import Login, Look, RoleGrant
from mulin.core.access.viewers import build_login_viewer
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.people.models import Person
from mulin.core.places.grids import GridMap, describe_grid_area
from mulin.core.places.models import Grid, GridPlace, Place
from mulin.core.places.removal import delete_unused_places
from mulin.portal.todo.rows import list_task_items
from tests.core.street_setup import sign_in_with_role
from tests.grids import build_grids
from tests.queries import no_query_per_row
from tests.sample_residents import Roll, build_roll
from tests.staff_pages import read_rows
from tests.world import World, build_world

pytestmark = pytest.mark.django_db
KINDS = ("voice.waiting", "grids.worker")


@dataclass
class Town:
    world: World
    roll: Roll
    first: Grid
    second: Grid
    secretary: Client
    bai: Client  # the worker of the second grid


def get_viewer(username: str) -> Viewer:
    return build_login_viewer(Login.objects.get(username=username), today=to_local_date(timezone.now()))


@pytest.fixture
def town() -> Town:
    world = build_world()
    Person.objects.all().delete()
    roll = build_roll(world)
    first_grid, second_grid = build_grids(world.gh, roll)
    secretary = sign_in_with_role("secretary", world.gh)
    bai = sign_in_with_role("worker", world.gh)
    new_town = Town(world, roll, first_grid, second_grid, secretary, bai)
    Login.objects.filter(username="worker-gh").update(display_name="白小雨")
    Grid.objects.filter(pk=new_town.second.pk).update(worker=get_viewer("worker-gh").ref, phone="000-0000-0022")
    return new_town


def record_report(town: Town, key: str, words: str) -> None:
    person = town.roll[key]
    by = get_viewer("secretary-gh")
    intake.record_voice(
        speaker=Speaker(person=person), place=person.place, channel="counter", words=words, by=by, now=timezone.now()
    )


def read_counts(page: str) -> list[str]:
    links = lxml.html.fromstring(page).xpath("//*[@class='tally']//a")
    return [" ".join(link.text_content().split()) for link in links]


def test_a_new_grid_takes_buildings_and_doors_from_others(town: Town) -> None:
    page = town.secretary.get("/desk/grids/new/")

    assert page.context["form"].initial["name"] == "第3网格"
    assert "桂花新村 3幢，现属第2网格" in page.text

    fields = {"name": "第三网格", "places": [town.roll.buildings["3"].uuid], "doors": "2-201", "key": "k" * 22}
    for _twice in range(2):
        response = town.secretary.post("/desk/grids/new/", fields)
        assert response.status_code == 302

    grid_names = {key: GridMap().get_grid_name(town.roll[key].place_path) for key in ("lu", "zhou", "jiang", "xu")}
    assert grid_names == {"lu": "第1网格", "zhou": "第三网格", "jiang": "第三网格", "xu": ""}
    assert Grid.objects.count() == 3


@pytest.mark.parametrize(
    ("fields", "message"),
    [
        ({"name": "第一网格"}, "已有“第1网格”"),
        ({"name": "新网格", "doors": "9-909"}, "未找到以下门牌：9-909"),
        ({"name": "新网格", "worker": "login:nobody"}, "请从列表中选择一项"),
    ],
)
def test_invalid_grid_is_refused(town: Town, fields: dict[str, str], message: str) -> None:
    response = town.secretary.post("/desk/grids/new/", fields)

    assert response.status_code == 422
    assert Grid.objects.count() == 2
    assert message in response.text


def test_an_edit_does_not_overwrite_a_newer_one_and_a_worker_cannot_edit(town: Town) -> None:
    url = f"/desk/grids/{town.second.uuid}/"
    edit_form = town.secretary.get(f"{url}?do=edit").context["form"]
    fields = {**edit_form.initial, "do": "edit"}

    workers_edit = town.bai.post(url, fields)
    first_edit = town.secretary.post(url, {**fields, "name": "南片网格"})
    outdated_edit = town.secretary.post(url, {**fields, "name": "北片网格"})

    assert workers_edit.status_code == 404
    assert first_edit.status_code == 302
    assert "该网格已被他人修改" in outdated_edit.text
    assert GridMap().get_grid_name(town.roll["jiang"].place_path) == "南片网格"

    town.secretary.post(url, {"do": "remove"})
    assert GridMap().get_grid_name(town.roll["jiang"].place_path) == "第1网格"  # which names the compound


def test_every_count_links_to_as_many_people_and_says_who_is_missing(town: Town) -> None:
    # A count notes the people whom missing data keeps it from judging (另 1 人不详). Two residents are made such cases.
    # son loses his age, which gives the columns of age a note; the last loop checks those.
    Person.objects.filter(pk=town.roll["son"].pk).update(birth_date=None, birth_year=None)
    # long is left with only the community as his address. He is counted in no grid, and both grids note him.
    Person.objects.filter(pk=town.roll["long"].pk).update(place=town.world.gh, place_path="BG/GH/", household=None)
    with no_query_per_row():
        page = town.secretary.get("/desk/grids/").text

    first, second, rest = read_rows(page)

    # The columns: grid, worker, households, residents, aged 60+, aged 80+, living alone, on welfare, running matters.
    assert first[:4] == ["第1网格", "未指定", "3", "6 另 1 人不详"]  # households of 1, 2 and 3 people
    assert first[6:] == ["1", "4", "0"]  # shen91 lives alone; she and the three of building 2 are on welfare
    assert second[:4] == ["第2网格", "白小雨", "3", "3 另 1 人不详"]  # shen68, jiang and yang
    assert rest[:4] == ["未划入网格", "", "0", "1"]  # long

    # Each number after that of the households is a link to a list. The list must have that many rows, and the same
    # number of people whom it cannot judge (`uncounted`) as the cell's note in <small>.
    count_cells = lxml.html.fromstring(page).xpath("//tbody//td[@class='num'][position() > 1]")
    for cell in count_cells:
        link = cell.find("a")
        list_context = town.secretary.get(link.get("href")).context
        assert str(list_context["page"].paginator.count) == link.text
        uncounted_note = f"另 {list_context['uncounted']} 人不详" if list_context.get("uncounted") else None
        assert uncounted_note == cell.findtext("small")


@pytest.mark.both_databases
def test_a_door_is_counted_in_its_own_grid_and_a_year_of_birth_may_settle_an_age(town: Town) -> None:
    GridPlace.objects.create(grid=town.first, place=town.roll["jiang"].place)
    building = town.roll.buildings["3"]
    people = Person.objects.all()
    people.filter(pk=town.roll["long"].pk).update(place=building, place_path=building.path, household=None)
    people.filter(pk=town.roll["yang"].pk).update(household=None)  # her door still counts as a household
    this_year = to_local_date(timezone.now()).year
    people.filter(pk=town.roll["shen68"].pk).update(birth_date=None, birth_year=this_year - 70)
    people.filter(pk=town.roll["yang"].pk).update(birth_date=None, birth_year=None)

    first, second, _rest = read_rows(town.secretary.get("/desk/grids/").text)

    assert first[2:4] == ["4", "7 另 1 人不详"]  # with jiang; long may live at his door
    assert second[2:6] == ["2", "3", "1 另 1 人不详", "0 另 1 人不详"]  # shen68 is over 60, and yang's age is unknown


def test_the_counts_of_marks_are_logged_as_a_look_at_those_who_have_them(town: Town) -> None:
    town.secretary.get("/desk/grids/")

    looks = Look.objects.filter(field="marks", purpose="查名单或做统计", viewer=get_viewer("secretary-gh").ref)
    expected = {town.roll[key].uuid for key in ("shen91", "shen68", "zhou", "wu", "son")}
    assert set(looks.values_list("subject", flat=True)) == expected


def test_the_administrator_counts_no_marks(town: Town) -> None:
    page = sign_in_with_role("steward", town.world.street).get("/desk/grids/").text
    assert "独居" not in page
    first_row = read_rows(page)[0]
    assert len(first_row) == 6  # of nine columns; living alone, on welfare and running matters are left out


def test_lists_have_the_filter_the_column_and_the_counts(town: Town) -> None:
    record_report(town, "jiang", "楼道的灯不亮")
    record_report(town, "lu", "下水道堵了")
    record_report(town, "zhou", "树枝挡了窗")

    # For each list, filtered by the second grid: the counts in its grid menu, and the number of its rows. The last two
    # lists hold the reports, of which lu's and zhou's are in the first grid and jiang's in the second.
    expected_by_url = {
        "/desk/people/?": (["第1网格 6", "第2网格 4", "未划入网格 0"], 4),
        "/desk/buildings/?": (["第1网格 2", "第2网格 1", "未划入网格 1"], 1),
        "/desk/tasks/?kind=voice.waiting&": (["第1网格 2", "第2网格 1", "未划入网格 0"], 1),
        # One row of this list may stand for reports from several grids, so its menu has no counts.
        f"{reverse('voice:pile')}?": ([], 1),
    }
    for url, (counts, row_count) in expected_by_url.items():
        page = town.secretary.get(f"{url}grid={town.second.uuid}").text
        rows = read_rows(page)
        assert read_counts(page) == counts, url
        assert len(rows) == row_count, url
        assert all("第2网格" in row for row in rows), url

    # The start page counts the open tasks of each grid. Unlike a list's menu, it has no entry for 未划入网格.
    assert read_counts(town.secretary.get("/desk/?view=all").text) == ["第1网格 2", "第2网格 1"]

    # There are no matters and no care records yet, so these lists are empty.
    for name in ("voice:desk", "care:desk", "care:visits", "care:helpers"):
        assert read_counts(town.secretary.get(reverse(name)).text) == ["第1网格 0", "第2网格 0", "未划入网格 0"]


def test_a_matter_is_counted_in_the_grid_of_its_building(town: Town) -> None:
    record_report(town, "jiang", "楼道的灯不亮")
    number = Voice.objects.get().thread.number
    by = get_viewer("secretary-gh")
    matter_fields = {"title": "楼道灯不亮", "description": "二楼到三楼", "category": "shared", "klass": "ordinary"}
    matters.open_matter(number=number, by=by, now=timezone.now(), **matter_fields)

    assert read_counts(town.secretary.get(reverse("reports:community")).text) == ["第1网格 0", "第2网格 1"]

    grid_rows = read_rows(town.secretary.get("/desk/grids/").text)
    running_matters = [row[-1] for row in grid_rows]
    assert running_matters == ["0", "1", "0"]

    for grid, matter_count in ((town.first, 0), (town.second, 1)):
        page = town.secretary.get(reverse("voice:desk"), {"grid": grid.uuid}).text
        assert len(read_rows(page)) == matter_count


def list_assignments(username: str = "worker-gh") -> list[tuple[str, str, bool]]:
    """Return each task as that login sees it: its text, who it is assigned to, and whether that is the login."""
    items = list_task_items(get_viewer(username), timezone.now(), suggested=KINDS)
    return sorted((item.task.text, item.hand.name, item.is_mine) for item in items if item.task.kind.name in KINDS)


def test_a_report_goes_to_its_grids_worker_until_a_colleague_takes_it(town: Town) -> None:
    record_report(town, "jiang", "灯不亮")
    record_report(town, "lu", "管道堵了")

    # lu's grid has no worker, so his report stays with the secretary, who recorded it.
    assert list_assignments() == [("灯不亮", "白小雨", True), ("管道堵了", "secretary", False)]
    assert "灯不亮" in town.bai.get("/desk/?view=mine").text

    # Posting a kind of task as `pile` claims all tasks of that kind that fell to somebody by default, as jiang's did.
    town.secretary.post("/desk/tasks/", {"pile": "voice.waiting"})
    assert list_assignments()[0] == ("灯不亮", "secretary", False)


@pytest.mark.parametrize("departure", ["closed", "role over", "moved"])
def test_tasks_of_a_departed_grid_worker_go_to_the_secretary(town: Town, departure: str) -> None:
    record_report(town, "jiang", "灯不亮")
    worker_grants = RoleGrant.objects.filter(login__username="worker-gh")
    assert list_assignments("secretary-gh") == [("灯不亮", "白小雨", False)]

    if departure == "closed":
        Login.objects.filter(username="worker-gh").update(is_active=False)
    elif departure == "moved":
        worker_grants.update(place=town.world.yx)
    else:
        yesterday = to_local_date(timezone.now()) - timedelta(days=1)
        worker_grants.update(ends_on=yesterday)

    assignees = [(text, name) for text, name, _is_mine in list_assignments("secretary-gh")]
    assert assignees == [("灯不亮", "secretary"), ("第2网格", "secretary")]
    assert "白小雨" not in Client().get("/near-you/?community=GH").text
    assert "已离岗" in town.secretary.get("/desk/grids/").text


def test_stand_in_gets_the_grid_workers_tasks(town: Town) -> None:
    record_report(town, "jiang", "灯不亮")
    sign_in_with_role("worker", town.world.yx)
    today = to_local_date(timezone.now())
    worker_grant = RoleGrant.objects.get(login__username="worker-gh")
    stand_in = Login.objects.get(username="worker-yx")
    RoleGrant.objects.create(
        login=stand_in, role="worker", place=town.world.gh, starts_on=today, stands_for=worker_grant
    )

    assert list_assignments("worker-yx") == [("灯不亮", "worker", True)]


def test_residents_see_their_grid_worker_and_can_request_a_call(town: Town) -> None:
    """A contact is somebody whom a resident can ask to call back.

    老陈 is appointed as the contact in the role "grid" for the whole community. In a grid that has a worker, the worker
    takes his place. So jiang, in 第2网格, gets 白小雨, and lu, in 第1网格, gets 老陈.
    """
    now = timezone.now()
    jiang = town.roll["jiang"]
    appoint_contact(place=town.world.gh, role="grid", name="老陈", phone="000-0000-0009", by=SYSTEM, now=now)
    page = Client().get("/near-you/?community=GH").text

    assert all(words in page for words in ("白小雨", "第2网格", "桂花新村 3幢", "000-0000-0022"))
    assert [contact.name for contact in contacts.list_nearest_contacts(town.roll["lu"].place_path)] == ["老陈"]

    # A contact has a deadline only while a request of the resident is open.
    ((contact, call_deadline),) = contacts.list_contacts_with_deadlines(jiang)
    assert (contact.name, call_deadline) == ("白小雨", None)

    # Asking twice makes one request, which must be answered within a day.
    for _twice in range(2):
        requested_contact = contacts.get_contact_or_404(contact.uuid, jiang, SYSTEM)
        create_contact_request(contact=requested_contact, person=jiang, by=SYSTEM, now=now)

    ((contact, call_deadline),) = contacts.list_contacts_with_deadlines(jiang)
    assert (contact.name, call_deadline) == ("白小雨", now + timedelta(days=1))

    request_rows = read_rows(town.bai.get("/desk/care/asks/").text)
    assert [contact_name for _resident, _phone, contact_name, *_other_cells in request_rows] == ["白小雨"]
    # The request has not made the grid worker one of the community's appointed contacts.
    assert [contact.name for contact in contacts.select_community_contacts("BG/GH/")] == ["老陈"]


def test_a_worker_with_two_grids_has_each_grids_requests_kept_apart(town: Town) -> None:
    now = timezone.now()
    lu = town.roll["lu"]
    jiang = town.roll["jiang"]
    Grid.objects.filter(pk=town.first.pk).update(worker=get_viewer("worker-gh").ref, phone="000-0000-0022")
    requested_contacts = []
    for grid, person in ((town.first, lu), (town.second, jiang)):
        contact = contacts.get_contact_or_404(grid.uuid, person, SYSTEM)
        assert (contact.name, contact.phone) == ("白小雨", "000-0000-0022")

        request = create_contact_request(contact=contact, person=person, by=SYSTEM, now=now)
        requested_contacts.append(request.contact)
        deadlines = [until for _contact, until in contacts.list_contacts_with_deadlines(person)]
        assert deadlines == [now + timedelta(days=1)]

    assert [contact.set_by for contact in requested_contacts] == [f"grid:{town.first.uuid}", f"grid:{town.second.uuid}"]


def test_a_grids_places_are_worded_without_doors(town: Town) -> None:
    compound = town.roll.buildings["1"].parent
    buildings = [
        Place.objects.create(
            kind="building", code=str(number), name=f"{number}幢", path=f"{compound.path}{number}/", parent=compound
        )
        for number in (8, 9, 10, 12, 13)
    ]

    description = describe_grid_area([town.roll["wu"].place, *buildings])

    assert description == "桂花新村 8幢至10幢、12幢、13幢；桂花北院 2幢（部分）"


def test_a_building_entered_by_mistake_leaves_its_grid(town: Town) -> None:
    building = Place.objects.create(kind="building", code="9", path="BG/GH/9/", parent=town.world.gh)
    town.first.links.create(place=building)

    places_that_stay = delete_unused_places(places=[building], by=SYSTEM, now=timezone.now())

    assert places_that_stay == {}
