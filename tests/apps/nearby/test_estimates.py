"""What residents and staff read where the map is a drawing, and that its invented coordinates never leave Mulin.

A pixel is two metres. An old person walks 0.8 m/s, and lengths count 1.35 times: 100 m take 169 s.
"""

from __future__ import annotations

import csv
import html
import io
import json
import re
import zipfile
from pathlib import Path

import pytest
from django.core.cache import cache
from django.test import Client
from django.urls import reverse
from django.utils import timezone

import mulin
from mulin.apps.care.queries.walking_times import list_unmapped_buildings
from mulin.apps.nearby import checks
from mulin.apps.nearby.actions import alignment, drawing, pictures, siting
from mulin.apps.nearby.models import Study
from mulin.apps.nearby.rules.room_plans import MAY, ROOMS, RoomPlanQuestion
from mulin.apps.nearby.rules.siting import SitingQuestion
from mulin.apps.nearby.table import build_facility_export_rows
from mulin.apps.press.actions.street_signs import plan_street_sign
from mulin.apps.press.models import Sign
from mulin.apps.press.queries.street_signs import SignPosition, compute_current_sign_arrows
from mulin.apps.press.queries.surroundings import build_sign_surroundings
from mulin.apps.voice.models import Voice
from mulin.core.gate import SYSTEM
from mulin.core.people.models import Household, Person
from mulin.core.places.models import Facility, MapPicture, Place
from mulin.core.places.table import build_place_table
from mulin.core.places.walking_network import invalidate_walking_map, load_walking_map
from mulin.core.records.checks import Finding
from mulin.core.records.indicator_definitions import list_indicators_in_force
from mulin.core.refusals import Refusal
from mulin.engines import identity
from mulin.portal.full_export.archive import write_archive
from mulin.portal.indicator_text import choose_indicator_wording
from tests import street_map
from tests.browsers import signed_in
from tests.browsing import Page
from tests.drawn_map import add_scaled_picture
from tests.world import NOON, World, build_world

pytestmark = pytest.mark.django_db

UNCOUNTED = "另有 2 幢楼未标注或在图上走不通（如围墙没有门），其中的 7 人未计入。"


def add_residents(home: Place, count: int) -> None:
    household, _created = Household.objects.get_or_create(door=home)
    for _resident in range(count):
        Person.objects.create(
            name="某人", name_key="某人", household=household, place=home,
            place_path=home.path, birth_year=1950, added_at=NOON,
        )  # fmt: skip


@pytest.fixture
def world(db: None) -> World:
    """Building 3 (2 people) is 200 m from a market, 360 m from a pharmacy and 600 m from a clinic.

    Building 21 (12 people) is 800 m east of it, near the edge. Building 22 (3 people) is walled in without a gate, and
    building 23 (4 people) is not marked. The community has said that no canteen is near.
    """
    cache.clear()
    new_world = build_world()
    picture = add_scaled_picture(new_world.gh, metres_wide=2000)
    now = timezone.now()
    for number, pixel, people in (("3", (500, 400), 0), ("21", (900, 400), 12), ("22", (500, 500), 3), ("23", None, 4)):
        building = street_map.add_building(new_world.gh, number, east=0)
        add_residents(building, people)
        drawing.place_building(picture=picture, building=building, pixel=pixel, by=SYSTEM, now=now)

    for need, pixel in (("market", (600, 400)), ("pharmacy", (500, 220)), ("clinic", (200, 400))):
        drawing.add_facility_on_picture(picture=picture, need=need, pixel=pixel, by=SYSTEM, now=now)

    ring = [(480, 480), (520, 480), (520, 520), (480, 520)]
    drawing.add_wall(picture=picture, pixels=ring, closed=True, name="南院", by=SYSTEM, now=now)
    drawing.set_need_absent(community=new_world.gh, need="canteen", absent=True, by=SYSTEM, now=now)
    return new_world


def publish(world: World) -> None:
    pictures.publish_drawing(community=world.gh, by=SYSTEM, now=timezone.now())


def read_text(client: Client, url: str) -> str:
    """Return the words of a page's main part, separated by single spaces."""
    response = client.get(url)

    assert response.status_code == 200

    _head, _tag, main = response.content.decode().partition("<main")
    return " ".join(re.sub(r"<[^>]*>", " ", main).split())


def build_url(name: str, number: str = "3", *more: str) -> str:
    return reverse(f"nearby:{name}", args=[Place.objects.get(path=f"BG/GH/{number}/").uuid, *more])


def compute_study(world: World, *pixels: tuple[int, int]) -> Study:
    frame = MapPicture.objects.get().frame
    sites = tuple("{},{}".format(*frame.convert_to_point(pixel)) for pixel in pixels)
    now = timezone.now()
    study = siting.request_siting_study(
        asked=SitingQuestion("canteen", only=sites), place=world.gh, by=world.worker, now=now
    )
    return siting.compute_siting_study(number=study.thread.number, now=now)


def plan_sign(world: World) -> Sign:
    spot = SignPosition(*MapPicture.objects.get().frame.convert_to_point((500, 400)), heading=0)
    return plan_street_sign(
        place=world.gh, kind="map", name="北门", spot=spot, needs=["market"], by=world.worker, now=timezone.now()
    )


def build_board(sign: Sign) -> identity.Surroundings:
    walking_map = load_walking_map(timezone.now())
    assert walking_map
    return build_sign_surroundings(walking_map, SignPosition(sign.lon_e7, sign.lat_e7, sign.heading), sign.printed)


def test_residents_read_ranges_and_only_after_publishing(world: World) -> None:
    resident = Client()
    for url in (build_url("building"), build_url("sheet"), reverse("nearby:where") + "?community=GH"):
        assert "社区尚未公布步行时间。" in read_text(resident, url)
    assert "只有工作人员能看到" in read_text(signed_in("gh-worker", "worker", world.gh), build_url("building"))
    assert list_unmapped_buildings(["BG/GH/3/"], timezone.now()) == {"BG/GH/3/"}

    publish(world)
    page = read_text(resident, build_url("building") + "?pace=wheelchair")

    assert re.search(
        r"估计十分钟内能到 1 \S+ 5～8 分钟 十分钟上下 2 \S+ 9～13 分钟 超过十分钟 3 \S+ 14～22 分钟 "
        r"– \S+ 附近暂无 尚未登记",
        page,
    )
    assert "南院" in page
    assert "边缘" not in page
    assert "边缘" in read_text(resident, build_url("building", "21"))
    assert "周边尚未标注完整" in read_text(resident, build_url("building", "22"))
    assert "估计 5～8 分钟" in read_text(resident, build_url("sheet"))
    assert resident.get(build_url("sheet_pdf")).content.startswith(b"%PDF")
    assert resident.get(build_url("way", "3", "market"))["Location"] == build_url("building")
    assert list_unmapped_buildings(["BG/GH/3/"], timezone.now()) == set()


def test_only_beyond_ten_minutes_is_a_gap_and_the_uncounted_are_named(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    overview = read_text(worker, reverse("nearby:overview"))

    assert UNCOUNTED in overview
    assert "1 幢楼距底图边缘不足 500 米" in overview
    assert "共统计 14 人" in overview
    assert "轮椅" not in overview

    def read_gaps(need: str) -> str:
        return read_text(worker, reverse("nearby:gaps", args=[need]))

    assert "估计 12 人步行超过十分钟" in read_gaps("pharmacy")  # not building 3, at 9 to 13 minutes
    assert "估计 14～22 分钟" in read_gaps("market")
    assert "估计 14 人步行超过十分钟" in read_gaps("canteen")
    assert "估计 0 人步行超过十分钟；14 人所在社区尚未登记" in read_gaps("bus")

    report = read_text(signed_in("office-1", "office", world.street), reverse("nearby:standing"))
    assert "老年人 0.1～0.2" in report  # 2 of 14 people reach one need, or two
    assert UNCOUNTED in report
    assert "轮椅" not in report
    assert "上升" not in report  # marking a facility does not make it new

    indicators = {indicator.key: indicator for indicator in list_indicators_in_force(timezone.localdate())}
    assert all("估计" in choose_indicator_wording(indicators[key]).sentence for key in ("nearby", "walk"))


def test_a_study_names_three_sites_and_claims_no_proof(world: World) -> None:
    study = compute_study(world, (100, 100), (700, 400), (880, 400), (505, 505), (400, 400))
    answer = json.loads(study.answer)
    frame = MapPicture.objects.get().frame
    named_sites = [frame.convert_to_pixel(site["at"]) for site in (*answer["sites"], *answer["others"])]

    assert [round(x) for x, _y in named_sites] == [880, 700, 400]
    assert not [finding for finding in checks._verify_siting_studies() if isinstance(finding, Finding)]

    worker = signed_in("gh-worker", "worker", world.gh)
    number = study.thread.number
    for name in ("study", "dossier"):
        page = read_text(worker, reverse(f"nearby:{name}", args=[number]) + "?check=1")
        assert "估计 0～14 人步行十分钟可达" in page  # the second site is 400 m from both buildings
        assert UNCOUNTED in page
        assert "证明" not in page
    assert "所选位置" in read_text(worker, reverse("nearby:study_try", args=[number, 1]))

    with pytest.raises(Refusal, match="尚未向居民公布"):
        siting.publish_siting_study(number=number, by=world.clerk, now=timezone.now())
    with pytest.raises(Refusal, match="不能按轮椅"):
        siting.require_study_computable(SitingQuestion("canteen", pace="wheelchair"), timezone.now())

    street_map.add_walking_network()
    invalidate_walking_map()
    assert "原有位置不再显示" in read_text(worker, reverse("nearby:study", args=[number]))


def test_a_room_plan_claims_no_proof(world: World) -> None:
    add_residents(Place.objects.get(path="BG/GH/3/"), 120)
    centre = MapPicture.objects.get().frame.convert_to_point((520, 400))
    question = RoomPlanQuestion(area_m2=2000, at=centre, wishes=tuple((code, MAY) for code in ROOMS))
    study = siting.request_community_centre_room_plan(
        asked=question, place=world.gh, by=world.worker, now=timezone.now()
    )
    siting.compute_siting_study(number=study.thread.number, now=timezone.now())

    for name in ("study", "dossier"):
        page = read_text(
            signed_in("gh-worker", "worker", world.gh), reverse(f"nearby:{name}", args=[study.thread.number])
        )
        assert "估计步行 15 分钟可达的约 122 人" in page
        assert UNCOUNTED in page
        assert "证明" not in page


def test_a_buildings_form_neither_shows_nor_drops_its_mark(world: World) -> None:
    building = Place.objects.get(path="BG/GH/3/")
    form_page = Page(signed_in("office-1", "office", world.street), f"/desk/places/{building.uuid}/?do=edit")
    assert str(building.lon_e7)[:4] + "." not in form_page.content.decode()

    form_page.press("保存", name_en="Three")
    saved_building = Place.objects.get(pk=building.pk)
    assert (saved_building.name_en, saved_building.lon_e7) == ("Three", building.lon_e7)


def test_a_sign_says_estimated_and_shows_only_walls(world: World) -> None:
    with pytest.raises(Refusal, match="尚未向居民公布"):
        plan_sign(world)

    drawing.add_gate(picture=MapPicture.objects.get(), pixel=(500, 480), by=SYSTEM, now=timezone.now())
    publish(world)
    sign = plan_sign(world)
    [arrow] = sign.printed
    surroundings = build_board(sign)

    assert (str(arrow.time), arrow.turn, arrow.step_free) == ("估计 5～8 分钟", 90, "")
    assert [line.kind for line in surroundings.lines] == ["wall", "path"]
    assert sorted(round(north) for _east, north in surroundings.lines[1].points) == [-180, -140]
    assert not surroundings.reached
    assert [(goal.minutes, goal.most_minutes) for goal in surroundings.goals] == [(5, 8)]


def test_north_is_shown_only_when_it_is_known_and_a_sign_turns_with_its_picture(world: World) -> None:
    publish(world)
    sign = plan_sign(world)
    assert "↑北" not in read_text(Client(), build_url("building"))
    assert not build_board(sign).is_north_known

    # The picture's right is north, so its top is west.
    alignment.align_picture(
        picture=MapPicture.objects.get(),
        pixels=((0, 400), (1000, 400)),
        points=((1200000000, 300000000), (1200000000, 300180400)),
        by=SYSTEM,
        now=timezone.now(),
    )
    sign.refresh_from_db()
    walking_map = load_walking_map(timezone.now())
    assert walking_map

    assert "↑北" in read_text(Client(), build_url("building"))
    assert "如需重新对齐" in read_text(signed_in("gh-worker", "worker", world.gh), "/desk/nearby/draw/?step=align")
    assert sign.heading == 270
    assert [arrow.turn for arrow in compute_current_sign_arrows(walking_map, sign)] == [90]
    assert build_board(sign).is_north_known


def test_a_study_says_when_its_walls_have_changed(world: World) -> None:
    url = reverse("nearby:study", args=[compute_study(world, (700, 400)).thread.number])
    worker = signed_in("gh-worker", "worker", world.gh)
    publish(world)
    assert "可能已过时" not in read_text(worker, url)

    drawing.add_gate(picture=MapPicture.objects.get(), pixel=(500, 480), by=SYSTEM, now=timezone.now())
    assert "可能已过时" in read_text(worker, url)


def test_a_form_keeps_a_click_without_showing_its_numbers(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    market = Facility.objects.get(need="market")
    click = {"place": "GH", "spot560.x": "280", "spot560.y": "280"}
    clicked = worker.post(reverse("nearby:new_study"), click)
    edit_page = Page(worker, reverse("nearby:keep", args=[market.uuid])).follow("编辑设施")

    for content in (clicked.text, edit_page.content.decode()):
        assert '<input type="hidden" name="points" value="-1' in content
        assert "已在图上选定的位置：1 处" in content

    edit_page.press("保存", name="东门菜场")
    assert Facility.objects.get(name="东门菜场").point == market.point

    points = clicked.context["placing"].points_text
    undone = worker.post(reverse("nearby:new_study"), {"place": "GH", "points": points, "undo": "1"})
    assert '<input type="text" name="points"' in undone.text


def test_the_spreadsheets_name_the_uncounted_and_keep_their_former_addresses(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)

    def read_table(address: str) -> list[list[str]]:
        response = worker.get(f"/desk/nearby/{address}save=csv")
        return list(csv.reader(response.getvalue().decode("utf-8-sig").splitlines()))

    _headings, gap, remark = read_table("gaps/pharmacy/?")
    assert (gap[3], remark[1:]) == ("12", ["", "", "", "", "", "", "未计入：7 人所在的 2 幢楼未定位或走不通"])
    assert read_table("gaps/bus/?")[-1][-1].endswith("；14 人所在社区尚未登记此类设施")

    headings, wall = read_table("marks/?")
    assert (headings, wall[0]) == (["标注", "社区", "信息来源", "开始日期", "结束日期"], "围墙 南院")

    Place.objects.filter(path="BG/GH/23/").update(lon_e7=None, lat_e7=None)
    tables = [read_table(f"quality/?view={tab}&") for tab in ("", "nowhere", "unplaced", "ask")]
    assert [table[0] for table in tables] == [
        ["位置", "存在问题"],
        ["楼栋", "社区"],
        ["设施", "信息来源"],
        ["设施", "缺少的信息", "最近核实"],
    ]
    assert tables[0][1][0] == "22幢"
    assert "23幢" in [row[0] for row in tables[1]]
    assert [row[1] for row in tables[3][1:]] == ["开放时间、无障碍"] * 3
    assert "走不通，请补门或桥" in read_text(worker, reverse("nearby:draw") + "?step=check")


def test_invented_coordinates_never_leave(world: World) -> None:
    publish(world)
    plan_sign(world)
    number = compute_study(world, (700, 400), (880, 400)).thread.number
    siting.publish_siting_study(number=number, by=world.clerk, now=timezone.now())
    market = Facility.objects.get(need="market")
    assert market.point
    Place.objects.filter(pk=world.gh.pk).update(lon_e7=market.lon_e7, lat_e7=market.lat_e7)

    report = {"community": world.gh.pk, "words": "门口积水", "kind": "complaint", "where": market.name, "key": "1"}
    Client().post(f"/say/?at={market.uuid}", report)
    voice = Voice.objects.get()
    assert voice.lon_e7 is None  # it would become a link to a map app
    assert voice.thread.number in Client().get("/open311/v2/requests.json").content.decode()

    public_urls = [
        "/open311/v2/requests.json",
        "/api/v1/places",
        "/api/v1/register",
        build_url("building"),
        build_url("sheet"),
        reverse("nearby:facility", args=[market.uuid]),
        reverse("nearby:dossier", args=[number]),
    ]
    responses = {url: Client().get(url) for url in public_urls}
    assert {response.status_code for response in responses.values()} == {200}

    outputs = {url: response.content.decode() for url, response in responses.items()}
    outputs["places"] = str(list(build_place_table(Place.objects.all())))
    outputs["facilities"] = str(list(build_facility_export_rows(Facility.objects.all())))

    target = io.BytesIO()
    write_archive(target, world.gh, viewer=SYSTEM, now=timezone.now(), progress=lambda *_counts: None)
    with zipfile.ZipFile(target) as archive:
        for name in archive.namelist():
            if name.endswith(".xlsx"):
                with zipfile.ZipFile(io.BytesIO(archive.read(name))) as workbook:
                    outputs[name] = "".join(workbook.read(part).decode() for part in workbook.namelist())
            else:
                outputs[name] = archive.read(name).decode(errors="replace")

    whole_degrees = str(market.lon_e7)[:4]  # such as -174
    invented = re.compile(rf"(?<!\w){whole_degrees}(?:\.\d|\d{{7}})")
    assert invented.search(Study.objects.get().answer)
    assert any("南院" in html.unescape(text) for name, text in outputs.items() if name not in public_urls)
    assert [name for name, text in outputs.items() if invented.search(text)] == []


# Every file that reads coordinates, outside the packages that keep the map. Whatever hands them on takes them from
# `core.places.real_points`.
COORDINATE_READERS = {
    "a point that a resident or her app sent, or a facility's real one": [
        "apps/voice/actions/location.py",
        "apps/voice/actions/open311_intake.py",
        "apps/voice/models/voices.py",
        "apps/voice/queries/location.py",
        "apps/voice/queries/service_requests.py",
        "apps/voice/queries/speaker_input.py",
        "apps/voice/queries/unit_facts.py",
    ],
    "turned into minutes, an order or a drawing": [
        "apps/culture/distances.py",
        "apps/press/actions/street_signs.py",
        "apps/press/models/street_signs.py",
        "apps/press/paper/street_signs.py",
        "apps/press/queries/street_signs.py",
        "apps/press/queries/surroundings.py",
        "apps/reports/overview_map.py",
        "apps/reports/queries/overview.py",
        "apps/reports/rules/pin_map.py",
        "core/indicators/queries.py",
    ],
    "read in or copied within Mulin": [
        "core/imports/coordinates.py",
        "core/imports/street/places.py",
        "core/imports/street/undo.py",
        "core/imports/undo/undoing.py",
        "operations/import_commands/streets.py",
        "portal/places/succession.py",
    ],
    "drops the invented ones": ["portal/full_export/cells.py"],
}


def test_every_reader_of_coordinates_is_known() -> None:
    root = Path(mulin.__file__).parent
    files = {path.relative_to(root).as_posix(): path for suffix in ("py", "html") for path in root.rglob(f"*.{suffix}")}
    readers = {
        name
        for name, path in files.items()
        if not name.startswith(("apps/nearby/", "core/places/", "demo/", "bench/"))
        and "/migrations/" not in name
        and re.search(r"l(?:on|at)_e7", path.read_text(encoding="utf-8"))
    }

    assert readers == {name for names in COORDINATE_READERS.values() for name in names}
