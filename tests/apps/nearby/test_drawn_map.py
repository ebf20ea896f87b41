"""A map that is drawn on pictures: what the actions store, and the walking times that follow from it.

A pixel is a metre unless a test says otherwise, and an older person walks 0.8 m a second.
"""

from __future__ import annotations

import io
import json
from datetime import timedelta
from functools import partial

import pytest
from django.core.files.base import ContentFile
from django.utils import timezone
from PIL import Image

from mulin.apps.nearby import checks, map_svg, sketch_svg
from mulin.apps.nearby.actions import alignment, drawing, path_network, pictures, siting
from mulin.apps.nearby.queries import drawing as queries
from mulin.apps.nearby.queries import walking_times
from mulin.apps.nearby.rules.map_layout import Frame
from mulin.apps.nearby.rules.siting import SitingQuestion
from mulin.apps.press.models import Sign
from mulin.core import gate, storage
from mulin.core.gate import SYSTEM
from mulin.core.places.actions import set_place_location
from mulin.core.places.models import Facility, Kind, MapPicture, Place, WayEdit
from mulin.core.places.walking_network import load_walking_map
from mulin.core.records.checks import Finding, run_integrity_checks
from mulin.core.records.models import Attachment, Entry
from mulin.core.refusals import Changed, Refusal
from mulin.engines import reach
from mulin.portal.full_export.selection import CommunityRows
from mulin.portal.places.actions import merge_communities, undo_place_change
from tests.drawn_map import add_scaled_picture, build_picture_file
from tests.world import World, build_world

pytestmark = pytest.mark.django_db
ESTATE = [(100, 100), (300, 100), (300, 300), (100, 300)]
# 1000 m apart from west to east, at 30° north, where a degree is 96,486 m wide.
KNOWN_POINTS = ((1200000000, 300000000), (1200103642, 300000000))
TOP_CORNERS = ((0, 0), (1000, 0))


@pytest.fixture
def world() -> World:
    return build_world()


def do(action, **arguments):
    return action(**{"by": SYSTEM, "now": timezone.now(), **arguments})


def measure_seconds(building: Place, need: str = "pharmacy", day=None) -> int:
    walking_map = load_walking_map(timezone.now(), day=day)
    times = walking_times.compute_walking_times(walking_map, "old")
    nearest = walking_times.list_nearest_facilities(times, walking_map.number[building.path])
    return next(facility.seconds for facility in nearest if facility.need.code == need)


def about(seconds: float) -> object:
    return pytest.approx(seconds, abs=2)


def add_building(community: Place) -> Place:
    return Place.objects.create(
        kind=Kind.BUILDING, code="99", path=f"{community.path}99/", name="99幢", parent=community
    )


def list_findings() -> list[Finding]:
    return [finding for finding in checks._verify_facilities() if isinstance(finding, Finding)]


def test_walking_times_follow_every_click(world: World) -> None:
    community = world.gh
    building = add_building(community)
    assert load_walking_map(timezone.now()) is None
    assert (queries.is_estimated(building), queries.is_published(building)) == (False, True)

    picture = add_scaled_picture(community)
    do(drawing.place_building, picture=picture, building=building, pixel=(200, 200))
    pharmacy = do(drawing.add_facility_on_picture, picture=picture, need="pharmacy", pixel=(200, 20))
    assert measure_seconds(building) == about(304)  # 180 m x 1.35 / 0.8
    assert (queries.is_estimated(building), queries.is_published(building)) == (True, False)

    wall = do(drawing.add_wall, picture=picture, pixels=ESTATE[:1])
    first_version = drawing.compute_mark_version(wall)
    wall = do(drawing.reshape_wall, wall=wall, pixels=ESTATE, closed=True, based_on=first_version)
    with pytest.raises(Changed):
        do(drawing.reshape_wall, wall=wall, pixels=ESTATE[:2], closed=False, based_on=first_version)
    assert (measure_seconds(building), queries.list_rings_without_gate(picture)) == (-1, [wall])

    with pytest.raises(Refusal, match="围墙或河上"):
        do(drawing.add_gate, picture=picture, pixel=(200, 200))
    entrance = do(drawing.add_gate, picture=picture, pixel=(200, 93))
    assert queries.list_mark_pixels(entrance, picture) == [pytest.approx((200, 100), abs=0.02)]
    assert (measure_seconds(building), queries.list_rings_without_gate(picture)) == (about(304), [])

    do(drawing.move_gate, gate=entrance, pixel=(300, 200))
    do(drawing.place_facility, picture=picture, facility=pharmacy, pixel=(400, 100))
    assert measure_seconds(building) == about(407)  # (100 + 141.4) m x 1.35 / 0.8

    picture = do(pictures.set_picture_scale, picture=picture, pixels=TOP_CORNERS, metres=2000)
    assert measure_seconds(building) == about(815)
    assert queries.list_mark_pixels(WayEdit.objects.get(pk=wall.pk), picture) == [
        pytest.approx(corner, abs=0.02) for corner in ESTATE
    ]

    # A map shows the wall, but neither the lattice nor an area.
    walking_map = load_walking_map(timezone.now())
    sketch = "".join(map_svg.draw_base_layers(walking_map, Frame(0, 0, 2000)))
    assert sketch_svg.draw_walls(walking_map, Frame(0, 0, 2000)) in sketch
    assert 100 < len(sketch) < 3000  # the lattice has 32,000 ways
    times = walking_times.compute_walking_times(walking_map, "old")
    assert walking_times.compute_ten_minute_walking_area(times, 0) is None

    # A gate that is bricked up after 公布 was still there the day before.
    today = timezone.localdate()
    next_week = timezone.now() + timedelta(days=7)
    do(pictures.publish_drawing, community=community)
    do(drawing.take_back_mark, mark=entrance, now=next_week)
    assert [measure_seconds(building, day=today + timedelta(days=days)) for days in (6, 7)] == [about(815), -1]
    assert [queries.is_published(place) for place in (building, world.street, world.yx)] == [True, True, False]
    do(pictures.withdraw_drawing, community=community)
    assert not queries.is_published(building)

    positions = [json.loads(entry.payload)["lon_e7"] for entry in Entry.objects.filter(verb__startswith="place_")]
    assert (positions, list_findings()) == ([None], [])


def test_a_picture_stays_with_the_staff_and_its_marks_outlive_it(world: World) -> None:
    community = world.gh
    sideways = io.BytesIO()
    exif = Image.Exif()
    exif[0x0112] = 6  # to be turned by a quarter
    Image.new("RGB", (400, 1000)).save(sideways, "JPEG", exif=exif)
    picture = do(pictures.add_picture, community=community, file=ContentFile(sideways.getvalue(), "网格图.jpg"))
    assert (picture.width, picture.height) == (1000, 400)
    assert not gate.filter_visible(Attachment.objects.all(), world.clerk, "read").exists()
    assert not CommunityRows(community, world.clerk).select(Attachment).exists()

    huge = io.BytesIO()
    Image.new("1", (8000, 7000)).save(huge, "PNG")
    cut_off_after_header = huge.getvalue()[:100]  # decoding it would call it damaged
    for content, reason in (
        (cut_off_after_header, "五千万像素"),
        (b"%PDF-1.4 %%EOF", "截图"),
        (bytes(13 << 20), "12 MB"),
    ):
        with pytest.raises(Refusal, match=reason):
            do(pictures.add_picture, community=community, file=ContentFile(content, "图"))

    building = add_building(community)
    with pytest.raises(Refusal, match="比例"):
        do(drawing.place_building, picture=picture, building=building, pixel=(200, 200))
    for metres in (100, 9000, -1000, float("nan")):
        with pytest.raises(Refusal, match="长边"):
            do(pictures.set_picture_scale, picture=picture, pixels=TOP_CORNERS, metres=metres)
    do(pictures.set_picture_scale, picture=picture, pixels=TOP_CORNERS, metres=1000)
    do(drawing.place_building, picture=picture, building=building, pixel=(200, 200))
    pharmacy = do(drawing.add_facility_on_picture, picture=picture, need="pharmacy", pixel=(600, 200))
    building.refresh_from_db()

    picture = do(pictures.replace_picture, picture=picture, file=build_picture_file(500, 400))
    assert queries.find_pixel(building, picture) == pytest.approx((100, 100), abs=0.02)
    points = (queries.get_point(building), pharmacy.point)
    picture = do(pictures.fit_picture_to_marks, picture=picture, pixels=((50, 50), (150, 50)), points=points)
    assert queries.find_pixel(pharmacy, picture) == pytest.approx((150, 50), abs=0.02)
    assert storage.get_file_size(Attachment.objects.get().path)

    do(pictures.delete_picture_file, picture=picture)
    assert (Attachment.objects.count(), measure_seconds(building)) == (0, about(675))  # 400 m x 1.35 / 0.8


def test_an_absent_need_and_the_edge_are_known(world: World) -> None:
    community = world.gh
    building = add_building(community)
    picture = add_scaled_picture(community, metres_wide=2000)
    near_edge = []
    for pixel in ((249, 400), (251, 400)):
        do(drawing.place_building, picture=picture, building=building, pixel=pixel)
        near_edge.append(queries.is_near_edge(Place.objects.get(pk=building.pk)))
    assert near_edge == [True, False]

    for need in ("pharmacy", "market"):
        do(drawing.set_need_absent, community=community, need=need, absent=True)
    assert queries.find_needs_declared_absent(building) == {"pharmacy", "market"}
    assert queries.find_needs_declared_absent(world.yx) == set()
    do(drawing.add_facility_on_picture, picture=picture, need="pharmacy", pixel=(600, 200))
    do(drawing.set_need_absent, community=community, need="market", absent=False)
    assert queries.find_needs_declared_absent(community) == set()


@pytest.mark.both_databases
def test_neighbours_walk_to_each_other_once_aligned_and_then_move_together(world: World) -> None:
    west, east = add_scaled_picture(world.gh), add_scaled_picture(world.yx, metres_wide=1100)
    west_building, east_building = add_building(world.gh), add_building(world.yx)
    do(drawing.place_building, picture=west, building=west_building, pixel=(700, 400))
    do(drawing.place_building, picture=east, building=east_building, pixel=(500, 400))
    pharmacy = do(drawing.add_facility_on_picture, picture=east, need="pharmacy", pixel=(300, 400))
    request_study = partial(do, siting.request_siting_study, asked=SitingQuestion("pharmacy"))
    assert measure_seconds(west_building) == -1
    assert not load_walking_map(timezone.now()).doors.island.any()
    with pytest.raises(Refusal, match="尚未对齐"):
        request_study(place=world.street)

    # The left edge of the eastern picture shows what the western has at 800.
    align_east = partial(do, alignment.align_picture, picture=east)
    top, middle, bottom = (west.frame.convert_to_point((800, y)) for y in (0, 590, 800))
    with pytest.raises(Refusal, match="590 米，至少需要 600"):
        align_east(pixels=((0, 0), (0, 590)), points=(top, middle))
    with pytest.raises(Refusal, match="却相距 220"):
        align_east(pixels=((0, 0), (0, 200)), points=(top, bottom))
    east = align_east(pixels=((0, 0), (0, 800)), points=(top, bottom))
    assert measure_seconds(west_building) == about(675)  # 400 m x 1.35 / 0.8

    # The office asks about a spot that it clicked, where the two pictures overlap.
    lon, lat = west.frame.convert_to_point((900, 400))
    question = SitingQuestion("canteen", only=(f"{lon},{lat}",))
    study = request_study(place=world.street, asked=question)
    assert json.loads(Entry.objects.get(verb="siting_asked").payload)["only"] == [""]
    sign = Sign.objects.create(
        place=world.yx, place_path=world.yx.path, lon_e7=lon, lat_e7=lat, heading=0, computed_at=timezone.now()
    )

    with pytest.raises(Refusal, match="不能作为依据"):
        do(alignment.align_picture, picture=west, pixels=TOP_CORNERS, points=east.frame.corners[1:3])
    do(alignment.align_picture, picture=west, pixels=TOP_CORNERS, points=KNOWN_POINTS)
    pharmacy.refresh_from_db()
    assert pharmacy.point == pytest.approx((1200114006, 299963916), abs=30)  # 1100 m east and 400 m south
    assert (measure_seconds(west_building), list_findings()) == (about(675), [])
    study.refresh_from_db()
    sign.refresh_from_db()
    assert json.loads(study.asked)["only"] == [f"{sign.lon_e7},{sign.lat_e7}"]
    assert (sign.lon_e7, sign.lat_e7) == pytest.approx((1200093278, 299963916), abs=30)  # 900 m east

    east = do(alignment.undo_alignment, picture=east)
    pharmacy.refresh_from_db()
    assert queries.find_pixel(pharmacy, east) == pytest.approx((300, 400), abs=0.1)
    assert (east.metres_per_pixel, queries.has_invented_position(*pharmacy.point)) == (1.1, True)
    assert (measure_seconds(west_building), list_findings()) == (-1, [])


def test_typed_coordinates_are_kept_and_only_one_source_is_used(world: World) -> None:
    community = world.gh
    building = add_building(community)
    typed_point = (1200020728, 299981958)  # 200 m east and south of the first known point
    do(set_place_location, place=building, lon_e7=typed_point[0], lat_e7=typed_point[1])
    picture = add_scaled_picture(community)
    assert building in queries.list_off_picture(community).buildings
    assert building.path not in load_walking_map(timezone.now()).number

    def read_point() -> object:
        return queries.get_point(Place.objects.get(pk=building.pk))

    for pixel in ((10, 10), (20, 20), None):
        do(drawing.place_building, picture=picture, building=building, pixel=pixel)
    assert read_point() == typed_point

    corners = [{"id": number, "lon7": lon, "lat7": lat} for number, (lon, lat) in enumerate(KNOWN_POINTS)]
    street_map = reach.from_tables(corners, [{"points": [0, 1]}])
    save_street_map = partial(
        do, path_network.save_walking_network, raw=street_map, source="", credit="", place=community
    )
    with pytest.raises(Refusal, match=f"{community.name}正在使用底图"):
        save_street_map()

    do(drawing.place_building, picture=picture, building=building, pixel=(10, 10))
    do(drawing.add_facility_on_picture, picture=picture, need="pharmacy", pixel=(600, 200))
    do(drawing.add_wall, picture=picture, pixels=ESTATE, closed=True)
    do(pictures.discard_picture, picture=picture)
    assert (read_point(), Facility.objects.get().point, WayEdit.objects.count()) == (typed_point, None, 0)

    # Turned by a quarter, the picture has north on its left; what was typed stays, and comes to lie on it.
    picture = add_scaled_picture(community)
    do(drawing.add_wall, picture=picture, pixels=ESTATE, closed=True)
    picture = do(
        alignment.align_picture,
        picture=picture,
        pixels=((0, 800), (0, 0)),
        points=(KNOWN_POINTS[0], (1200082914, 300000000)),
    )
    assert read_point() == typed_point
    assert queries.find_pixel(Place.objects.get(pk=building.pk), picture) == pytest.approx((200, 600), abs=0.1)

    save_street_map()
    walking_map = load_walking_map(timezone.now())
    assert (walking_map.is_drawn, walking_map.edits, queries.is_estimated(community)) == (False, (), False)
    with pytest.raises(Refusal, match="正在使用 OpenStreetMap"):
        add_scaled_picture(community)
    assert MapPicture.objects.count() == 1


def test_a_merged_community_keeps_its_drawing(world: World) -> None:
    community = world.gh
    picture = add_scaled_picture(community)
    do(drawing.place_building, picture=picture, building=add_building(community), pixel=(200, 280))
    do(drawing.add_facility_on_picture, picture=picture, need="pharmacy", pixel=(200, 320))
    do(drawing.add_wall, picture=picture, pixels=ESTATE, closed=True)
    do(drawing.add_gate, picture=picture, pixel=(200, 100))
    do(drawing.set_need_absent, community=community, need="market", absent=True)
    # North to the gate, along the wall to its corner, down its side, then diagonally and west to the pharmacy:
    # (180 + 101.5 + 203 + 18.5 x 1.414 + 80) m x 1.35 / 0.8.
    detour = pytest.approx(997, abs=4)
    assert measure_seconds(Place.objects.get(code="99")) == detour

    admin = SYSTEM.with_grant("places.edit", world.street.path)
    change = do(merge_communities, place=community, into=world.yx, on=timezone.localdate(), by=admin)
    [picture] = queries.list_pictures(world.yx)
    assert queries.find_needs_declared_absent(world.yx) == set()
    assert measure_seconds(Place.objects.standing().get(name="99幢")) == detour

    do(pictures.set_picture_scale, picture=picture, pixels=TOP_CORNERS, metres=500)
    do(undo_place_change, change=change, by=admin)
    [picture] = queries.list_pictures(community)
    building = Place.objects.standing().get(name="99幢")
    assert queries.find_pixel(building, picture) == pytest.approx((200, 280), abs=0.05)
    assert list(run_integrity_checks()) == []
