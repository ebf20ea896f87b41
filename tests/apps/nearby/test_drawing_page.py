"""标注地图 through its forms: on a picture of 1000 by 800 metres, and on the streets of `tests.street_map`."""

from __future__ import annotations

from typing import Any

import pytest
from django.core.cache import cache
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db.models import F
from django.test import Client
from django.utils import timezone

from mulin.apps.nearby.map_svg import project_to_metres
from mulin.apps.nearby.queries.drawing import find_pixel, select_marks
from mulin.core.gate import SYSTEM
from mulin.core.places.actions import add_place
from mulin.core.places.models import Facility, Kind, MapPicture, Place, Survey, WayEdit
from mulin.core.places.walking_network import invalidate_walking_map, load_walking_map
from mulin.core.records import checks
from tests import street_map
from tests.browsers import signed_in
from tests.drawn_map import add_scaled_picture, build_picture_file
from tests.world import NOON, build_world

pytestmark = pytest.mark.django_db
DRAW = "/desk/nearby/draw/"


class Drawer:
    """Somebody on the page, who sends its form as the script does."""

    def __init__(self, client: Client, query: str) -> None:
        self.client = client
        self.open(f"{DRAW}?{query}")

    def open(self, url: str) -> None:
        self.response = self.client.get(url)

    def send(self, command: str, **fields: str) -> None:
        context = self.response.context
        self.response = self.client.post(
            context["url"], {"do": command, "subject": context["subject"], **fields}, follow=True
        )

    def click(self, *spots: str) -> None:
        for spot in spots:
            self.send("place", spot=spot)

    def follow(self, label: str) -> None:
        scene = self.response.context["scene"]
        links = [*scene.buttons, *(row for section in scene.sections for row in section.rows)]
        self.open(next(link.url for link in links if link.label == label))

    @property
    def rows(self) -> dict[str, str]:
        return {row.label: row.note for section in self.response.context["scene"].sections for row in section.rows}

    @property
    def marks(self) -> dict[str, Any]:
        return self.response.context["marks"]

    @property
    def refusal(self) -> str:
        return self.response.context["refusal"]


@pytest.fixture
def community() -> Place:
    cache.clear()
    return build_world().gh


@pytest.fixture
def worker(community: Place) -> Client:
    return signed_in("gh-worker", "worker", community)


def test_walls_and_gates_are_drawn_moved_deleted_and_brought_back(community: Place, worker: Client) -> None:
    picture = add_scaled_picture(community)
    for code, name in (("N", "北院"), ("S", "南院")):
        add_place(parent=community, kind=Kind.COMPOUND, code=code, name=name, by=SYSTEM, now=NOON)
    page = Drawer(worker, "")  # opens at the first step that is not done

    page.click("100,100", "300,100", "300,300", "100,300", "103,102", "200,110")
    assert page.rows["北院"] == "1 个门"
    page.click("600,600")
    assert "须点在已画的围墙" in page.refusal

    wall, gate = select_marks(picture)
    page.send("move", pin=f"{wall.uuid}:2", spot="350,350")
    assert page.marks["lines"][0]["spots"][2] == pytest.approx((350, 350), abs=0.1)
    page.send("undo")
    assert page.marks["lines"][0]["spots"][2] == pytest.approx((300, 300), abs=0.1)

    page.send("select", pin=str(gate.uuid))
    page.send("save_details", name="北门", hours="每天 6点到18点")
    assert [(mark.name, mark.hours) for mark in select_marks(picture)][1] == ("北门", "Mo-Su 06:00-18:00")

    page.follow("北院")
    page.send("remove")
    assert not select_marks(picture).exists()
    page.send("undo")
    assert [mark.name for mark in select_marks(picture)] == ["北院", "北门"]

    page.follow("门点完了")
    page.send("declare_absent")
    assert page.rows["南院"] == "没有围墙"
    page.follow("＋ 河、铁路")
    page.click("0,500", "1000,500")
    page.follow("画完了")
    page.click("400,505")
    assert page.rows["河流或有护栏的马路"] == "1 处可通过"


def test_facilities_are_placed_added_and_taken_back(community: Place, worker: Client) -> None:
    picture = add_scaled_picture(community)
    school = Facility.objects.create(need="school", name="百果小学", place_path="BG/GH/", starts_on="2020-01-01")
    page = Drawer(worker, "step=facilities")

    page.click("500,500", "700,200")  # the listed one first, then a new one
    page.send("save_details", name="实验小学")
    assert [find_pixel(row, picture) for row in Facility.objects.order_by("pk")] == [(500, 500), (700, 200)]

    page.send("undo")
    assert page.response.context["scene"].details.initial == {"name": "小学"}
    page.send("undo")
    assert [pin["title"] for pin in page.marks["pins"]] == ["百果小学"]

    colleague = Drawer(signed_in("gh-colleague", "worker", community), "step=facilities")
    colleague.send("move", pin=str(school.uuid), spot="520,500")
    page.send("undo")
    assert "已有变动" in page.refusal

    page.follow("药店")
    page.send("declare_absent")
    assert page.rows["药店"] == "附近没有"
    page.send("undo")
    assert page.rows["药店"] == "未标"
    assert not list(checks.run_integrity_checks())


def test_a_picture_stays_with_its_staff_and_only_the_secretary_publishes(community: Place, worker: Client) -> None:
    too_large = SimpleUploadedFile("底图.png", bytes(12 * 2**20 + 1))
    assert "12 MB" in worker.post(f"{DRAW}?do=add", {"file": too_large}).text
    worker.post(f"{DRAW}?do=add", {"file": build_picture_file()})

    page = Drawer(worker, "step=buildings")  # there is no scale yet
    page.click("0,0", "500,0")
    page.send("save_details", metres="10")
    assert "应在 200 至 6000 米之间" in page.refusal
    page.send("save_details", metres="1000")
    assert "整张图宽 2000 米" in page.response.text

    image_url = page.marks["ground"]["url"]
    neighbour = signed_in("yx-worker", "worker", Place.objects.get(path="BG/YX/"))
    assert worker.get(image_url)["Cache-Control"] == "private, no-store"
    assert [client.get(image_url).status_code for client in (worker, neighbour, Client())] == [200, 404, 302]
    assert signed_in("unit-gh-property", None, community).get(image_url).status_code == 404
    assert neighbour.get(f"{DRAW}?community=GH").status_code == 404

    Drawer(worker, "step=buildings").click("100,100")
    form_map = worker.get("/desk/nearby/facilities/new/").context["placing"].picture
    assert ["<image" in client.get(form_map).text for client in (worker, neighbour)] == [True, False]

    page = Drawer(worker, "step=check")
    assert "请社区书记公布" in page.response.text
    assert "离底图边缘不足 500 米的楼栋：1 幢" in page.response.text
    page.send("publish")
    assert page.response.status_code == 404
    assert not MapPicture.objects.get().is_published


def test_a_picture_is_aligned_to_a_neighbours_facilities(community: Place, worker: Client) -> None:
    picture = add_scaled_picture(community)
    neighbours_picture = add_scaled_picture(Place.objects.get(path="BG/YX/"))
    neighbour = signed_in("yx-worker", "worker", Place.objects.get(path="BG/YX/"))
    Drawer(neighbour, "step=facilities").click("100,50", "100,750")
    first, second = (str(facility.uuid) for facility in Facility.objects.order_by("pk"))

    page = Drawer(worker, "step=align")
    page.click("900,50", "900,750")
    page.send("save_details", first=first, second=second)
    picture.refresh_from_db()
    assert neighbours_picture.frame.convert_to_pixel(picture.frame.origin) == pytest.approx((-800, 0), abs=1)

    page.send("take_back")
    picture.refresh_from_db()
    assert not picture.is_aligned


def format_street_spot(east: int, north: int) -> str:
    point = street_map.build_point(east, north)
    x, y = project_to_metres(load_walking_map(timezone.now()), point["lon_e7"], point["lat_e7"])
    return f"{x:.2f},{-y:.2f}"


def list_corrections() -> list[tuple[str, str, bool]]:
    return [(edit.kind, edit.name, edit.steps) for edit in load_walking_map(timezone.now()).edits]


def test_imported_streets_take_every_kind_of_mark_and_show_what_is_unconnected(
    community: Place, worker: Client
) -> None:
    street_map.build_street_map(community)
    page = Drawer(worker, "step=walls")
    assert page.response.text.count("© 试一试") == 1
    assert "桂花路" in worker.get(f"{page.marks['ground']['url']}&at={format_street_spot(300, 0)}&half=400").text

    page.click(format_street_spot(550, 0))
    page.follow("台阶旁有坡道")
    page.click(format_street_spot(600, 20))
    page.follow("施工封闭")
    page.click(format_street_spot(2000, 500))
    assert "离道路太远" in page.refusal
    page.click(format_street_spot(2000, 0))
    page.follow("小路")
    page.click(format_street_spot(900, 40), format_street_spot(900, 0))
    page.send("finish")
    page.send("save_details", name="后弄", steps="on", source="去看过")
    assert list_corrections() == [
        ("gate", "", False),
        ("ramp", "", False),
        ("closed", "", False),
        ("path", "后弄", True),
    ]

    page.send("move", pin=f"{WayEdit.objects.get(kind='gate').uuid}:0", spot=format_street_spot(550, 900))
    assert "离道路太远" in page.refusal
    page.send("undo")
    assert list_corrections() == [("gate", "", False), ("ramp", "", False), ("closed", "", False), ("path", "", False)]
    page.send("undo")
    assert len(list_corrections()) == 3

    page.send("remove", pin=f"{WayEdit.objects.get(kind='ramp').uuid}:0")
    assert list_corrections() == [("gate", "", False), ("closed", "", False)]
    page.send("undo")
    assert len(list_corrections()) == 3

    home = Place.objects.get(path="BG/GH/3/")
    Drawer(worker, f"step=buildings&building={home.uuid}").click(format_street_spot(500, 900))
    assert home.title_with_area in Drawer(worker, "step=check").rows


def test_the_page_opens_on_a_street_when_every_building_lies_far_away(community: Place, worker: Client) -> None:
    street_map.build_street_map(community)
    Place.objects.exclude(lat_e7=None).update(lat_e7=F("lat_e7") + 3_000_000)  # 33 km to the north
    invalidate_walking_map()

    marks = Drawer(worker, "step=buildings").marks
    (left, top), (right, bottom) = marks["view"]["spots"]
    street_spots = [(east, -north) for east, north in load_walking_map(timezone.now()).net.xy.tolist()]

    assert any(left < x < right and top < y < bottom for x, y in street_spots)


def test_streets_without_a_credit_are_not_called_a_staff_picture(community: Place, worker: Client) -> None:
    street_map.build_street_map(community)
    Survey.objects.update(credit="")
    invalidate_walking_map()

    assert "底图仅工作人员可见" not in Drawer(worker, "step=buildings").response.text


def test_the_former_pages_lead_here(worker: Client) -> None:
    addresses = ("place/", "marks/", "marks/new/path/", "quality/?view=unplaced", "quality/?view=ask")
    assert [worker.get(f"/desk/nearby/{address}").url for address in addresses] == [
        f"{DRAW}?step=buildings",
        f"{DRAW}?step=walls",
        f"{DRAW}?step=walls&kind=path",
        f"{DRAW}?step=facilities",
        "/desk/nearby/facilities/?view=ask",
    ]


def test_a_forms_map_takes_door_numbers_and_no_point_from_enter(community: Place, worker: Client) -> None:
    street_map.build_street_map(community)
    # `zoom="same"` is the button that only shows the typed position on the map.
    found = worker.post("/desk/nearby/facilities/new/", {"community": "GH", "zoom": "same", "points": "3幢"})
    missing = worker.post("/desk/nearby/facilities/new/", {"community": "GH", "zoom": "same", "points": "98 12"})
    entered = worker.post("/desk/nearby/facilities/new/", {"community": "GH", "spot560.x": "0", "spot560.y": "0"})

    home = Place.objects.get(path="BG/GH/3/")
    assert found.context["placing"].points == [(home.lon_e7, home.lat_e7)]
    assert "未找到 98 幢" in missing.text
    assert entered.context["placing"].points == []
    assert worker.get("/desk/nearby/map.svg", {"at": "120,30", "half": "²"}).status_code == 404
