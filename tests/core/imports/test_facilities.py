"""Importing facilities: no duplicates, later corrections, and errors reported by line."""

from __future__ import annotations

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse

from mulin.core.gate import SYSTEM
from mulin.core.imports.coordinates import detect_coordinate_system
from mulin.core.imports.journal import ImportJournal
from mulin.core.imports.lists import import_list
from mulin.core.imports.plan import ImportPlan
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.places.models import Facility
from mulin.core.spreadsheet import read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping
from tests.browsers import signed_in
from tests.world import NOON, World, build_world

pytestmark = pytest.mark.django_db
LIST = (
    "名称,哪一样,社区,纬度,经度,开放时间,电话,轮椅进得去\n"
    "惠民菜场,买菜,GH,30.001,120.002,每天 6点到18点,000-12345678,是\n"
    "便民药店,药店,桂花新村,30.0012,120.0021,,,\n"
)


@pytest.fixture
def world() -> World:
    return build_world()


def import_facilities(text: str) -> ImportPlan:
    sheet = read_spreadsheet(text.encode())
    kind = IMPORT_TYPES["facilities"]
    return import_list(kind, sheet, guess_column_mapping(kind.fields, sheet.head), by=SYSTEM, now=NOON)


def test_the_same_list_again_makes_no_doubles_and_a_better_one_corrects(world: World) -> None:
    plan = import_facilities(LIST)

    assert plan.new == 2
    assert plan.problems == []

    market = Facility.objects.get(name="惠民菜场")
    assert (market.need, market.lat_e7, market.step_free, market.place_path) == ("market", 300010000, "yes", "BG/GH/")

    repeated_plan = import_facilities(LIST)
    assert (repeated_plan.new, repeated_plan.changed, repeated_plan.same) == (0, 0, 2)

    corrected_plan = import_facilities(LIST.replace("30.001,", "30.0015,"))
    assert (corrected_plan.changed, corrected_plan.same) == (1, 1)

    market.refresh_from_db()
    assert market.lat_e7 == 300015000


def test_kinds_are_known_by_what_people_call_them(world: World) -> None:
    text = '设施名称,类别,社区,经纬度\n大众药房,药房,GH,"120.002,30.001"\n东门公厕,公厕,GH,"30.002, 120.003"\n'

    plan = import_facilities(text)

    assert plan.problems == []

    stored_facilities = Facility.objects.order_by("pk").values_list("need", "lat_e7", "lon_e7")
    assert list(stored_facilities) == [("pharmacy", 300010000, 1200020000), ("toilet", 300020000, 1200030000)]


def test_latitude_and_longitude_the_wrong_way_round_are_named(world: World) -> None:
    plan = import_facilities(LIST.replace("30.001,120.002", "120.002,30.001"))
    assert [(problem.line, problem.column) for problem in plan.problems] == [(2, "纬度")]
    assert "填反了" in plan.problems[0].what


@pytest.mark.parametrize(
    ("head", "system"),
    [
        (("纬度（高德）", "经度（高德）"), "gcj02"),
        (("百度坐标",), "bd09"),
        (("百度评分", "纬度"), ""),
        (("高德坐标", "百度坐标"), ""),
    ],
    ids=["amap", "baidu", "map_named_in_another_column", "two_maps"],
)
def test_a_head_may_say_which_map_the_points_come_from(head: tuple[str, ...], system: str) -> None:
    assert detect_coordinate_system(head) == system


def test_zero_coordinates_mean_no_point(world: World) -> None:
    pharmacy = import_one_facility("名称,哪一样,社区,纬度,经度\n药房,药店,GH,0,0\n")
    assert pharmacy.point is None


def import_one_facility(text: str) -> Facility:
    sheet = read_spreadsheet(text.encode())
    kind = IMPORT_TYPES["facilities"]
    importer = kind.make(by=SYSTEM, now=NOON)

    plan = importer.check(sheet, guess_column_mapping(kind.fields, sheet.head))
    assert plan.problems == []

    importer.write(ImportJournal())
    return Facility.objects.get()


def test_a_list_needs_no_coordinates_and_keeps_those_that_are_known(world: World) -> None:
    pharmacy = import_one_facility("名称,类别,社区\n药房,药店,GH\n")
    assert pharmacy.point is None

    pharmacy = import_one_facility("名称,类别,社区,纬度,经度\n药房,药店,GH,30.001,120.002\n")
    assert pharmacy.point == (1200020000, 300010000)  # longitude and latitude, times 10^7

    pharmacy = import_one_facility("名称,类别,社区,开放时间\n药房,药店,GH,每天 8:00-20:00\n")
    assert (pharmacy.point, pharmacy.hours) == ((1200020000, 300010000), "Mo-Su 08:00-20:00")


def test_gcj02_coordinates_are_converted(world: World) -> None:
    sheet = read_spreadsheet("名称,哪一样,社区,纬度,经度\n药房,药店,GH,30.2717712,120.1597946\n".encode())
    kind = IMPORT_TYPES["facilities"]
    importer = kind.make(by=SYSTEM, now=NOON, coordinates="gcj02")

    plan = importer.check(sheet, guess_column_mapping(kind.fields, sheet.head))
    assert plan.problems == []

    importer.write(ImportJournal())
    pharmacy = Facility.objects.get()
    assert (pharmacy.lat_e7, pharmacy.lon_e7) == pytest.approx((302741000, 1201551000), abs=50)


def test_the_page_asks_which_map_the_points_come_from(world: World) -> None:
    client = signed_in("office-1", "office", world.street)
    amap_csv = "名称,哪一样,社区,纬度,经度\n药房,药店,GH,30.2717712,120.1597946\n"
    file = SimpleUploadedFile("设施.csv", amap_csv.encode("utf-8-sig"))
    staged_url = client.post(reverse("imports:facilities"), {"file": file})["Location"]
    unanswered_page = client.get(staged_url).content.decode()

    assert all(name in unanswered_page for name in ("高德或腾讯地图", "百度地图", "请先在上方选择坐标来源"))

    client.post(staged_url, {"coordinates": "gcj02"})
    answered_page = client.get(staged_url).content.decode()
    assert "已选择" in answered_page
    assert "请先在上方选择坐标来源" not in answered_page

    columns = {"name": "0", "need": "1", "community": "2", "lat": "3", "lon": "4"}
    response = client.post(staged_url, columns)
    assert response.status_code == 302

    pharmacy = Facility.objects.get()
    assert (pharmacy.lat_e7, pharmacy.lon_e7) == pytest.approx((302741000, 1201551000), abs=50)


def test_every_error_is_reported_and_nothing_is_stored(world: World) -> None:
    invalid_rows = (
        "饭馆,喝酒,GH,30,120,,,\n"  # line 4: an unknown need
        "食堂,老年食堂,没有村,300,120,八点,,也许\n"  # 5: four mistakes
        "惠民菜场,买菜,GH,30,120,,,\n"  # 6: the name of line 2 again
    )

    plan = import_facilities(LIST + invalid_rows)

    assert [(problem.line, problem.column) for problem in plan.problems] == [
        (4, "设施类别"), (5, "社区或村"), (5, "纬度"), (5, "开放时间"), (5, "无障碍"), (6, "名称"),
    ]  # fmt: skip
    assert not Facility.objects.exists()


def test_facilities_page_links_to_the_import_and_its_template(world: World) -> None:
    client = signed_in("office-1", "office", world.street)

    facilities_page = client.get(reverse("nearby:facilities"))
    import_page = client.get(reverse("imports:facilities"))
    template = client.get(reverse("imports:facilities_form"))

    assert reverse("imports:facilities") in facilities_page.content.decode()
    assert import_page.status_code == 200
    assert "设施类别" in template.content.decode()
