"""Facilities and the positions of buildings are taken over from an uploaded map in the browser."""

from __future__ import annotations

import lxml.html
import pytest
from django.core.cache import cache
from django.test import Client
from django.utils import timezone

from mulin.core.gate import SYSTEM
from mulin.core.imports.models import Import
from mulin.core.imports.undo import undoing
from mulin.core.places import walking_network
from mulin.core.places.actions import add_place
from mulin.core.places.models import Facility, Place
from mulin.core.practices.state import get_feature_switches
from mulin.project import cli
from tests import street_map
from tests.apps.nearby.test_map_files import get_latest_map_url, upload_map
from tests.browsers import signed_in
from tests.world import World, build_world

pytestmark = pytest.mark.django_db
FACILITIES = "/desk/nearby/from-map/facilities/"
BUILDINGS = "/desk/nearby/from-map/buildings/"


def write_node(number: int, lon: float, lat: float = 30.0005, **tags: str) -> str:
    tag_elements = "".join(f'<tag k="{key}" v="{value}"/>' for key, value in tags.items())
    return f'<node id="{number}" lat="{lat}" lon="{lon}">{tag_elements}</node>'


def write_way(number: int, nodes: list[int], **tags: str) -> str:
    tag_elements = "".join(f'<tag k="{key}" v="{value}"/>' for key, value in tags.items())
    node_elements = "".join(f'<nd ref="{node}"/>' for node in nodes)
    return f'<way id="{number}">{node_elements}{tag_elements}</way>'


MAP = "".join(
    (
        '<?xml version="1.0" encoding="UTF-8"?>\n<osm version="0.6">',
        # The points of the road (way 1) and of the estate's outline (way 2).
        write_node(1, 120.0, 30.0) + write_node(2, 120.005, 30.0),
        write_node(3, 120.002, 30.0) + write_node(4, 120.002, 30.001) + write_node(5, 120.0, 30.001),
        write_node(10, 120.001, amenity="pharmacy", name="桂花药店", opening_hours="Mo-Su 08:00-20:00", phone="问店主"),
        write_node(11, 120.003, highway="bus_stop", name="桂花路口"),
        write_node(12, 120.0031, highway="bus_stop", name="桂花路口"),
        write_node(13, 120.004, amenity="toilets", wheelchair="yes"),
        write_node(14, 120.5, amenity="pharmacy", name="远处的药店"),  # far from the road
        write_node(20, 120.0004, building="apartments", name="1幢"),
        write_node(21, 120.0008, building="apartments", name="2"),
        write_node(22, 120.004, building="apartments", name="桂花园三号楼"),
        write_node(23, 120.0012, building="apartments", name="4幢"),
        write_node(24, 120.0016, building="apartments", name="4幢"),
        write_node(25, 120.0045, building="apartments", name="5幢"),
        write_way(1, [1, 3, 2], highway="residential"),
        write_way(2, [1, 3, 4, 5, 1], landuse="residential", name="桂花园小区"),
        "</osm>",
    )
).encode()


@pytest.fixture
def world() -> World:
    cache.clear()
    town = build_world()
    Place.objects.update(lat_e7=None, lon_e7=None)
    walking_network.invalidate_walking_map()
    office = signed_in("office-1", "office", town.street)
    upload_map(office, MAP)

    assert office.get(FACILITIES).status_code == 302, "the map is not in use yet"

    # "seen" is the version of the preview that was confirmed, which is 1 after the file's first reading.
    office.post(get_latest_map_url(), {"do": "adopt", "seen": "1"})
    return town


def list_ticks(client: Client, url: str) -> list[str]:
    return lxml.html.fromstring(client.get(url).text).xpath("//input[@name='ticked']/@value")


def test_ticked_facilities_are_registered_once_and_can_be_undone(world: World) -> None:
    worker = signed_in("gh-worker", "worker", world.gh)
    # The pharmacy was typed in before, without a position: the map gives it one but keeps its hours and its source.
    manual_facility = street_map.add_map_facility(
        "pharmacy", "桂花药店", east=0, hours="Mo-Fr 09:00-17:00", source="看过"
    )
    Facility.objects.update(lat_e7=None, lon_e7=None)
    osm_keys = list_ticks(worker, FACILITIES)

    assert sorted(osm_keys) == ["node/10", "node/11", "node/12", "node/13"]

    other_community_response = worker.post(FACILITIES, {"community": "YX", "ticked": osm_keys, "key": "b"})
    assert other_community_response.status_code == 422

    for _press in range(2):
        response = worker.post(FACILITIES, {"community": "GH", "ticked": osm_keys, "key": "b"})
        assert response.status_code == 302

    assert sorted(Facility.objects.values_list("lon_e7", "name", "hours", "step_free", "source")) == [
        (1200010000, "桂花药店", "Mo-Fr 09:00-17:00", "", "看过"),  # node 10
        (1200030000, "桂花路口", "", "", "OpenStreetMap"),  # node 11
        (1200031000, "桂花路口（2）", "", "", "OpenStreetMap"),  # node 12, the second of that name
        (1200040000, "公共厕所", "", "yes", "OpenStreetMap"),  # node 13, which has no name and is tagged wheelchair=yes
    ]

    undoing.undo_whole_import(Import.objects.get(), by=SYSTEM, now=timezone.now())
    assert list(Facility.objects.filter(ends_on=None).values_list("pk", "lon_e7")) == [(manual_facility.pk, None)]
    assert list_ticks(worker, FACILITIES) == osm_keys


def test_a_building_is_placed_only_where_estate_and_number_leave_no_doubt(world: World) -> None:
    by_and_now = {"by": SYSTEM, "now": timezone.now()}
    estate = add_place(parent=world.gh, kind="compound", code="GHY", name="桂花园", **by_and_now)
    for number in "12345":
        add_place(parent=estate, kind="building", code=number, name=f"{number}幢", **by_and_now)

    worker = signed_in("gh-worker", "worker", world.gh)
    osm_keys = list_ticks(worker, BUILDINGS)
    signed_in("yx-worker", "worker", world.yx).post(BUILDINGS, {"ticked": osm_keys, "key": "b"})

    assert not Place.objects.exclude(lon_e7=None).exists()

    worker.post(BUILDINGS, {"ticked": osm_keys, "key": "b"})
    # The map has two buildings numbered 4. Numbers 3 and 5 lie outside the estate, but 3 bears its name.
    assert sorted(Place.objects.exclude(lon_e7=None).values_list("path", "lon_e7")) == [
        ("BG/GH/GHY/1/", 1200004000),
        ("BG/GH/GHY/2/", 1200008000),
        ("BG/GH/GHY/3/", 1200040000),
    ]


def test_a_street_made_by_the_map_command_starts_small(tmp_path) -> None:
    (tmp_path / "map.osm").write_bytes(MAP)
    exit_code = cli.main(["import", "streets", str(tmp_path / "map.osm")])

    assert exit_code == 0
    switches = get_feature_switches()
    assert switches.is_on("notices", "JD/")  # the command's default code for a new street
    assert switches.is_on("nearby", "JD/")
    assert not switches.is_on("care", "JD/")
