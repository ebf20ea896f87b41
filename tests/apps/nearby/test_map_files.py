"""A map is uploaded, clipped, previewed, put to use and taken back in the browser.

An upload is a `MapFile`, and adopting it creates a `Survey`: the map in use. The field `seen` guards against a stale
page. For "adopt" it is how often the file had been read when its preview was shown, so 1 after an upload. For
"take_back" it is the primary key of the `Survey` that was shown.
"""

from __future__ import annotations

import bz2
import gzip
import lzma
from datetime import timedelta
from pathlib import Path

import osmium
import pytest
from django.core.cache import cache
from django.core.files.uploadedfile import SimpleUploadedFile
from django.http import HttpResponse
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from mulin.apps.nearby.models import MapFile
from mulin.core import storage
from mulin.core.imports import staging
from mulin.core.jobs.running import run_next_job
from mulin.core.places import walking_network
from mulin.core.places.models import Place, Survey
from mulin.core.records import checks
from tests import street_map
from tests.browsers import signed_in
from tests.world import World, build_world

pytestmark = pytest.mark.django_db


def write_towns(*towns: tuple[str, float]) -> bytes:
    """An export with one road in each town, at latitude 30 and the given longitude."""
    nodes = ways = ""
    for town_id, (name, lon) in enumerate(towns, 1):
        nodes += (
            f'<node id="{town_id}1" lat="30" lon="{lon}"><tag k="place" v="town"/><tag k="name" v="{name}镇"/></node>'
        )
        nodes += f'<node id="{town_id}2" lat="30.001" lon="{lon + 0.005}"/>'
        ways += f'<way id="{town_id}"><nd ref="{town_id}1"/><nd ref="{town_id}2"/><tag k="highway" v="path"/>'
        ways += f'<tag k="name" v="{name}路"/></way>'
    return f'<?xml version="1.0" encoding="UTF-8"?>\n<osm version="0.6">{nodes}{ways}</osm>'.encode()


SMALL = write_towns(("东湖", 120.0))
PROVINCE = write_towns(("东湖", 120.0), ("西山", 121.0))


@pytest.fixture
def world() -> World:
    cache.clear()
    new_world = build_world()
    Place.objects.update(lat_e7=None, lon_e7=None)
    walking_network.invalidate_walking_map()
    return new_world


@pytest.fixture
def office(world: World) -> Client:
    return signed_in("office-1", "office", world.street)


def run_all_jobs() -> None:
    while run_next_job(timezone.now):
        pass


def upload_map(client: Client, data: bytes, key: str = "a", **extra_fields: str) -> HttpResponse:
    form_values = {
        "do": "upload",
        "file": SimpleUploadedFile("map", data),
        "radius_km": "3",
        "key": key,
        **extra_fields,
    }
    response = client.post(reverse("nearby:maps"), form_values)
    run_all_jobs()
    return response


def get_latest_map_url() -> str:
    return reverse("nearby:map_file", args=[MapFile.objects.latest("pk").uuid])


def list_roads() -> list[str]:
    network = walking_network.deserialize_walking_network(bytes(MapFile.objects.latest("pk").data))
    return [network.names[name_index] for name_index in network.name]


def test_a_map_counts_only_after_its_preview_and_can_be_taken_back(office: Client) -> None:
    response = upload_map(office, SMALL)

    assert "/jobs/" in response["Location"]
    assert "东湖路" in office.get(get_latest_map_url()).text
    assert walking_network.load_walking_map(timezone.now()) is None

    response = office.post(get_latest_map_url(), {"do": "adopt", "seen": "0"})
    assert response.status_code == 422, "not the preview that was shown"

    for _press in range(2):
        response = office.post(get_latest_map_url(), {"do": "adopt", "seen": "1"})
        assert response.status_code == 302
    assert walking_network.load_walking_map(timezone.now()).credit == "© OpenStreetMap contributors"

    revert_form = {"do": "take_back", "seen": Survey.objects.get().pk}
    response = office.post(reverse("nearby:maps"), revert_form)
    repeated_response = office.post(reverse("nearby:maps"), revert_form)
    assert response.status_code == 302
    assert repeated_response.status_code == 422
    assert walking_network.load_walking_map(timezone.now()) is None
    assert not list(checks.run_integrity_checks())


def test_a_map_from_the_command_line_can_be_taken_back_and_adopted_again(office: Client) -> None:
    street_map.add_walking_network()  # a `Survey` named 走过一遍 with 3 ways, and no upload
    office.post(reverse("nearby:maps"), {"do": "take_back", "seen": Survey.objects.get().pk})

    assert '<svg class="sketch"' in office.get(get_latest_map_url()).text

    # Taking it back has made a `MapFile` of it, which was never read from a file.
    office.post(get_latest_map_url(), {"do": "adopt", "seen": "0"})
    assert list(Survey.objects.values_list("source", "ways")) == [("走过一遍", 3)]


@pytest.mark.parametrize(
    "pack",
    [gzip.compress, bz2.compress, lzma.compress, lambda data: b"\xef\xbb\xbf" + data],
    ids=["gzip", "bzip2", "xz", "byte_order_mark"],
)
def test_packed_files_are_read(office: Client, pack: object) -> None:
    upload_map(office, pack(SMALL))
    assert list_roads() == ["东湖路"]


@pytest.mark.parametrize("ending", ["osm.pbf", "opl"])
def test_other_formats_are_read_and_a_cut_one_is_named(office: Client, tmp_path: Path, ending: str) -> None:
    (tmp_path / "a.osm").write_bytes(SMALL)
    with osmium.SimpleWriter(str(tmp_path / f"b.{ending}")) as writer:
        for osm_object in osmium.FileProcessor(str(tmp_path / "a.osm")):
            writer.add(osm_object)

    content = (tmp_path / f"b.{ending}").read_bytes()
    upload_map(office, content)

    assert list_roads() == ["东湖路"]

    truncated = content[:-7] if "pbf" in ending else SMALL[:-9]
    response = upload_map(office, truncated, key="b")
    assert "未下载完成" in office.get(response["Location"]).text


@pytest.mark.parametrize(
    ("content", "cause"),
    [
        (b"", "文件为空"),
        (b"<!DOCTYPE html><html>", "该文件是网页"),
        (b"You requested too many nodes (limit is 50000).", "范围过大"),
        (b"PK\x03\x04", "压缩包"),
        (b"\x89PNG", "图片"),
        (b'{"type": "FeatureCollection"}', "GeoJSON"),
        (gzip.compress(SMALL, mtime=0)[:40], "未下载完成"),
        ("名称,电话".encode(), "不是 OpenStreetMap"),
    ],
    ids=["empty", "web_page", "too_large_an_area", "zip", "png", "geojson", "cut_gzip", "csv"],
)
def test_a_wrong_file_is_named_at_once(office: Client, content: bytes, cause: str) -> None:
    response = upload_map(office, content)
    assert response.status_code == 422
    assert MapFile.objects.count() == 0
    assert cause in response.context["form"].errors["file"][0]


def test_the_limit_is_200_megabytes(office: Client) -> None:
    url = f"{reverse('nearby:maps')}?do=upload"

    oversized_response = office.post(url, {"radius_km": "3"}, CONTENT_LENGTH=str(2**30), follow=False)
    assert oversized_response["Location"] == url
    messages = list(office.get(url).context["messages"])
    assert "不能超过 200 MB" in str(messages)

    fifty_megabytes = b" " * 50 * 2**20
    large_response = upload_map(office, SMALL + fifty_megabytes)
    assert large_response.status_code == 302, "more than other forms take"
    assert MapFile.objects.count() == 1

    delete_response = office.post(get_latest_map_url(), {"do": "delete"})
    assert delete_response.status_code == 302


def test_a_province_asks_where_the_street_is(office: Client) -> None:
    upload_map(office, PROVINCE)

    assert "文件中的地名有：东湖镇、西山镇" in office.get(get_latest_map_url()).text

    office.post(get_latest_map_url(), {"do": "clip", "where": "西山", "radius_km": "3"})
    run_all_jobs()
    assert list_roads() == ["西山路"]

    clip_form = {"do": "clip", "where": "30.0，120.0", "radius_km": "3"}
    response = office.post(get_latest_map_url(), clip_form)
    assert response.status_code == 422, "the system of coordinates is not named"

    office.post(get_latest_map_url(), clip_form | {"coordinates": "gcj02"})
    run_all_jobs()
    assert list_roads() == ["东湖路"]
    assert MapFile.objects.get().where.startswith("119.995")  # 120.0, converted from GCJ-02


def test_the_street_is_found_by_its_name_or_its_buildings(world: World, office: Client) -> None:
    Place.objects.filter(pk=world.street.pk).update(name="西山街道")
    upload_map(office, PROVINCE)

    assert list_roads() == ["西山路"]

    # The building is 100 m east of latitude 30, longitude 120, so in 东湖. Buildings count for more than the name.
    street_map.add_building(world.gh, "3", east=100)
    upload_map(office, PROVINCE, key="b")
    assert list_roads() == ["东湖路"]

    upload_map(office, write_towns(("西山", 121.0)), key="c")
    assert "请检查下载的区域" in office.get(get_latest_map_url()).text


def test_the_file_goes_after_a_day_and_the_preview_stays(office: Client) -> None:
    upload_map(office, SMALL)
    name = MapFile.objects.get().stored_as
    now = storage.list_files(name)[0].modified
    staging.delete_expired_uploads(now=now + timedelta(hours=23))

    assert storage.read_file(name) == SMALL

    staging.delete_expired_uploads(now=now + timedelta(hours=25))
    response = office.post(get_latest_map_url(), {"do": "clip", "radius_km": "5"})
    assert "请重新上传" in response.text
    assert "东湖路" in office.get(get_latest_map_url()).text
