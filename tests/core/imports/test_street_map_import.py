"""Importing a street map into an empty installation and into one that is in use."""

from __future__ import annotations

import argparse
from pathlib import Path

import pytest
from django.core.cache import cache
from django.utils import timezone

from mulin.apps.nearby.queries import walking_times
from mulin.core.places import walking_network
from mulin.core.places.models import Facility, Kind, Place, Survey
from mulin.core.records import checks
from mulin.core.records.models import Entry
from mulin.operations.import_commands.streets import run_import_streets_command
from tests.world import build_world

pytestmark = pytest.mark.django_db
MAP = """<?xml version="1.0" encoding="UTF-8"?><osm version="0.6">
<node id="1" version="1" lat="30.0000" lon="120.0000"/><node id="2" version="1" lat="30.0000" lon="120.0050"/>
<node id="3" version="1" lat="30.0001" lon="120.0045"><tag k="amenity" v="pharmacy"/><tag k="name" v="长街药房"/>
<tag k="opening_hours" v="Mo-Su 08:00-20:00"/><tag k="wheelchair" v="yes"/></node>
<node id="4" version="1" lat="30.0001" lon="120.0002"/><node id="5" version="1" lat="30.0001" lon="120.0003"/>
<node id="6" version="1" lat="30.0002" lon="120.0003"/><node id="7" version="1" lat="30.0001" lon="120.0041">
<tag k="shop" v="boat"/></node>
<way id="1" version="1"><nd ref="1"/><nd ref="2"/><tag k="highway" v="residential"/><tag k="name" v="长街"/></way>
<way id="2" version="1"><nd ref="4"/><nd ref="5"/><nd ref="6"/><nd ref="4"/><tag k="building" v="yes"/>
<tag k="addr:street" v="长街"/><tag k="addr:housenumber" v="7号"/></way>
<way id="3" version="1"><nd ref="4"/><nd ref="5"/><nd ref="6"/><nd ref="4"/><tag k="building" v="garage"/></way>
</osm>"""


@pytest.fixture
def file(tmp_path: Path) -> Path:
    cache.clear()
    (tmp_path / "valley.osm").write_text(MAP, encoding="utf-8")
    return tmp_path / "valley.osm"


def run_import_streets(file: Path, **overrides: object) -> int:
    """Run the command and return its exit status."""
    arguments = {"file": file, "name": "山谷街道", "code": "SG", "dry_run": False} | overrides
    return run_import_streets_command(argparse.Namespace(**arguments))


def test_fresh_installation_gets_buildings_facilities_and_walking_times(file: Path) -> None:
    status = run_import_streets(file)

    assert status == 0
    home = Place.objects.get(kind=Kind.BUILDING)
    assert (home.name, home.path) == ("长街 7号", "SG/SGA/1/")

    shop = Facility.objects.get()
    assert (shop.need, shop.name, shop.step_free) == ("pharmacy", "长街药房", "yes")
    assert shop.hours != ""

    walking_map = walking_network.load_walking_map(timezone.now())
    assert walking_map
    assert walking_map.credit == "© OpenStreetMap contributors"

    adult_times = walking_times.compute_walking_times(walking_map, "adult")
    nearest_facilities = walking_times.list_nearest_facilities(adult_times, building=0)
    nearest_by_need = {nearest.need.code: nearest for nearest in nearest_facilities}
    assert nearest_by_need["pharmacy"].facility == shop
    assert 4 <= nearest_by_need["pharmacy"].minutes <= 6, "four hundred metres"
    assert not list(checks.run_integrity_checks())


def test_second_import_duplicates_no_building_or_facility(file: Path) -> None:
    first_status = run_import_streets(file)
    second_status = run_import_streets(file)

    assert first_status == 0
    assert second_status == 0
    assert Survey.objects.count() == 2, "the newest holds, the one before stays"
    assert Facility.objects.count() == 1
    assert Place.objects.filter(kind=Kind.BUILDING).count() == 1

    entry_paths = Entry.objects.filter(verb="ways_read_in").values_list("thread__place_path", flat=True)
    assert list(entry_paths) == ["SG/", "SG/"]


def test_existing_installation_gets_no_new_places(file: Path) -> None:
    build_world()
    places_before = Place.objects.count()

    status = run_import_streets(file)

    assert status == 0
    assert Place.objects.count() == places_before
    assert Facility.objects.get().place_path in {"BG/GH/", "BG/YX/"}


def test_a_dry_run_and_a_broken_file_store_nothing(file: Path, capsys: pytest.CaptureFixture[str]) -> None:
    dry_run_status = run_import_streets(file, dry_run=True)
    assert dry_run_status == 0

    file.write_text(MAP[: len(MAP) // 2], encoding="utf-8")
    cut_off_status = run_import_streets(file)
    assert cut_off_status == 2
    assert "无法读取" in capsys.readouterr().out

    file.write_text(MAP.replace("highway", "railway"), encoding="utf-8")
    no_paths_status = run_import_streets(file)
    assert no_paths_status == 2
    assert "没有可步行的道路" in capsys.readouterr().out

    missing_file_status = run_import_streets(file.with_name("nowhere.osm.pbf"))
    assert missing_file_status == 2

    assert not Survey.objects.exists()
    assert not Place.objects.exists()
