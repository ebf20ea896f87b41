"""Facilities and their hours need no map, and what is not on the map gets no figure."""

from __future__ import annotations

import re
from datetime import date

import pytest
from django.core.cache import cache
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from mulin.apps.nearby.models import HomeService
from mulin.core.gate import SYSTEM
from mulin.core.places import bookings, walking_network
from mulin.core.places.actions import set_place_location
from mulin.core.places.models import Facility, Place
from mulin.core.records import checks
from tests import street_map
from tests.browsers import signed_in
from tests.engines.typeset.pdf_text import extract_pdf_text
from tests.world import NOON, World, build_world, later

pytestmark = pytest.mark.django_db
READING_ROOM = {"need": "library", "name": "桂花书屋", "community": "GH", "source": "看过", "key": "a"}


@pytest.fixture
def world() -> World:
    cache.clear()
    walking_network.invalidate_walking_map()
    return build_world()


@pytest.fixture
def worker(world: World) -> Client:
    return signed_in("gh-worker", "worker", world.gh)


def post_facility(client: Client, **overrides: str) -> Facility:
    response = client.post(reverse("nearby:new"), READING_ROOM | overrides)
    assert response.status_code == 302
    return Facility.objects.latest("pk")


def get_building_url(name: str, *url_args: str) -> str:
    return reverse(f"nearby:{name}", args=[Place.objects.get(path="BG/GH/3/").uuid, *url_args])


def crawl_links(client: Client, *starts: str) -> dict[str, int]:
    """Follow every link within the app; return the status of each address."""
    statuses = dict[str, int]()
    pending_urls = list(starts)
    while pending_urls:
        url = pending_urls.pop()
        if url in statuses:
            continue

        response = client.get(url, follow=True)
        statuses[url] = response.status_code
        if response["Content-Type"].startswith("text/html"):
            pending_urls += re.findall(r'href="((?:/desk)?/nearby/[^"&#]*)"', response.text)

    return statuses


@pytest.mark.parametrize("mapped", [False, True])
def test_every_link_opens_while_nothing_is_placed(world: World, mapped: bool) -> None:  # noqa: FBT001
    office = signed_in("office-1", "office", world.street)
    if mapped:
        street_map.add_walking_network()
        walking_network.invalidate_walking_map()

    facility = post_facility(office, hours="每天 9:00-17:00")
    starts = [reverse("nearby:overview"), reverse("nearby:standing"), reverse("nearby:gaps", args=["market"])]
    starts += [
        reverse("nearby:gap", args=["market", world.gh.uuid]),
        get_building_url("building"),
        get_building_url("way", "market"),
    ]
    statuses = crawl_links(office, *starts, reverse("nearby:where") + "?community=GH")

    assert reverse("nearby:keep", args=[facility.uuid]) + "?do=edit" in statuses
    assert get_building_url("sheet_pdf") in statuses
    assert {url: status for url, status in statuses.items() if status != 200} == {}

    # No page makes a claim about walking, for which there is no data.
    for url in starts:
        assert not re.search("均可步行到达|持平|0 人步行", office.get(url, follow=True).text), url


def test_poster_is_printed_with_a_long_description_of_a_home_service(world: World, worker: Client) -> None:
    HomeService.objects.create(
        place_path=world.gh.path, name="桂花食堂", does="送餐上门" * 15, source="电话核实", starts_on=date(2020, 1, 1)
    )

    response = worker.get(get_building_url("sheet_pdf"))

    assert response.status_code == 200
    assert response["Content-Type"] == "application/pdf"
    assert "送餐上门" * 9 + "送餐上…" in extract_pdf_text(response.content)


def test_english_poster_cuts_no_word_and_keeps_to_one_page(world: World) -> None:
    street_map.build_street_map(world.gh)
    for description in (
        "Dressings, blood pressure and injections at home",
        "Haircuts for older people who cannot leave home",
        "Plumbing, power, windows, cleaning",
        "Collects prescriptions and brings them to the door",
        "Brings lunch and supper to the door on weekdays, including vegetarian meals",
    ):
        HomeService.objects.create(
            place_path=world.gh.path,
            name="桂花服务社",
            does="上门服务",
            does_en=description,
            phone="000-0000-0801",
            source="电话核实",
            starts_on=date(2020, 1, 1),
        )
    visitor = Client()
    visitor.cookies["language"] = "en"

    response = visitor.get(get_building_url("sheet_pdf"))

    text = extract_pdf_text(response.content).replace(" ", "")  # the spaces at line ends are not drawn
    assert "cannotleavehome" in text
    assert "onweekdays,including…" in text
    assert "page1of1" in text


def test_hours_and_papers_are_kept_without_a_map(worker: Client) -> None:
    facility = post_facility(worker)
    record_url = reverse("nearby:keep", args=[facility.uuid])
    form_values = {field.name: field.value() or "" for field in worker.get(record_url, {"do": "edit"}).context["form"]}

    response = worker.post(record_url, form_values | {"hours": "每天 9:00-17:00"})

    assert response.status_code == 302
    facility.refresh_from_db()
    assert (facility.point, facility.hours) == (None, "Mo-Su 09:00-17:00")

    for url in (reverse("nearby:where") + "?community=GH", get_building_url("building"), get_building_url("sheet")):
        page = Client().get(url).text
        assert "桂花书屋" in page
        assert "地图尚未导入" in page
        assert "分钟" not in page
    assert not list(checks.run_integrity_checks())


def test_an_edit_without_a_map_keeps_the_point(worker: Client) -> None:
    facility = post_facility(worker, points="120.01,30.02")
    record_url = reverse("nearby:keep", args=[facility.uuid])
    form_values = {field.name: field.value() or "" for field in worker.get(record_url, {"do": "edit"}).context["form"]}

    response = worker.post(record_url, form_values | {"name": "书屋"})

    assert response.status_code == 302
    assert Facility.objects.get(name="书屋").point == (1200100000, 300200000)


def test_an_unplaced_facility_is_not_said_to_be_missing(world: World, worker: Client) -> None:
    """The sheet lists ten needs. The map has a facility for four of them, and three of those are within ten minutes."""
    street_map.build_street_map(world.gh)

    assert Client().get(get_building_url("sheet")).text.count("附近暂无") == 6  # "none nearby" for the other 10 - 4

    # A school without a point changes its need from "none nearby" to "no data", and the three to "at least three".
    post_facility(worker, need="school", name="桂花小学")
    sheet = Client().get(get_building_url("sheet")).text
    assert sheet.count("附近暂无") == 5
    assert "桂花小学" in sheet
    assert sheet.count("暂无数据") == 1
    assert "至少有 3 类" in Client().get(get_building_url("building")).text
    assert Client().get(get_building_url("way", "school"))["Location"] == get_building_url("building")
    assert "有 1 处设施尚未定位" in worker.get(reverse("nearby:gaps", args=["school"])).text


def test_a_building_has_minutes_only_while_it_is_placed_near_a_road(world: World) -> None:
    street_map.build_street_map(world.gh)
    home = Place.objects.get(path="BG/GH/3/")
    now = timezone.now()

    assert "类步行十分钟可达" in Client().get(get_building_url("building")).text

    set_place_location(place=home, lat_e7=None, lon_e7=None, by=SYSTEM, now=now)
    assert "本楼栋尚未在地图上标注" in Client().get(get_building_url("building")).text

    # The map has no road 3,000 m to the north.
    set_place_location(place=home, **street_map.build_point(east=500, north=3000), by=SYSTEM, now=now)
    page = Client().get(get_building_url("building")).text
    assert "尚未录入地图" in page
    assert "范围内暂无设施" not in page


def test_other_rooms_are_offered_though_nobody_placed_them(world: World) -> None:
    far_room, wanted_room, near_room = (
        Facility.objects.create(need="activity", name="活动室", place_path=path, source="看过", starts_on="2020-01-01")
        for path in ("BG/YX/", "BG/GH/", "BG/GH/")
    )
    assert bookings.list_free_rooms(NOON, later(hours=1), near=wanted_room) == [near_room, far_room]
