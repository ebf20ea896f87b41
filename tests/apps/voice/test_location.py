"""A matter's location is kept apart from the speaker's home, which no stranger learns."""

from __future__ import annotations

import re
from importlib import import_module
from types import SimpleNamespace

import pytest
from django.apps import apps
from django.db import connection
from django.test import Client

from mulin.apps.voice.models import Matter, Round, Voice
from mulin.core.records import checks
from mulin.core.records.models import Thread
from tests.apps.voice.test_matter_workflow import open_sample_matter, record_sample_voice
from tests.street_map import add_map_facility
from tests.world import World

pytestmark = pytest.mark.django_db
WORDS = "楼道灯不亮，二楼"
DOOR = re.compile(r"[幢/\-\s]\s*201\b")


def fetch_public_list() -> str:
    return Client().get("/matters/").text


def test_matter_keeps_only_the_building_of_its_first_speakers_door(world: World) -> None:
    number = record_sample_voice(world, WORDS).voice.thread.number
    open_sample_matter(world, number)
    matter = Matter.objects.get(thread__number=number)

    assert matter.place == world.door.parent
    assert matter.place_path == "BG/GH/3/"
    assert matter.thread.place_path == "BG/GH/3/"
    assert set(Round.objects.values_list("place_path", flat=True)) == {"BG/GH/3/"}

    page = fetch_public_list()
    assert number in page
    assert "桂花新村社区" in page
    assert not DOOR.search(page)


def test_migration_moves_old_matters_from_the_door_to_the_building(world: World) -> None:
    number = record_sample_voice(world, WORDS).voice.thread.number
    open_sample_matter(world, number)
    voice_thread = record_sample_voice(world, "水管漏水").voice.thread
    # Put the matter at the door, as it was stored before the migration.
    matter_query = Matter.objects.filter(thread__number=number)
    matter_query.update(place=world.door, place_path=world.door.path)
    Round.objects.update(place_path=world.door.path)
    Thread.objects.filter(number=number).update(place_path=world.door.path)

    # The list never prints a matter's `place`, so it does not give the door away even before the migration.
    assert not DOOR.search(fetch_public_list())

    migration = import_module("mulin.apps.voice.migrations.0017_matters_without_doors")
    for _again in range(2):
        migration.to_the_building(apps, SimpleNamespace(connection=connection))
        matter = matter_query.get()
        assert matter.place == world.door.parent
        assert matter.place_path == "BG/GH/3/"
        assert matter.thread.place_path == "BG/GH/3/"
    assert set(Round.objects.values_list("place_path", flat=True)) == {"BG/GH/3/"}

    voice_thread.refresh_from_db()
    assert voice_thread.place_path == world.door.path, "a voice that is no matter is not public, so it keeps its door"
    assert list(checks.run_integrity_checks()) == []


def test_a_thing_on_the_map_is_spoken_about_from_its_own_page(world: World) -> None:
    bench = add_map_facility("rest", "香樟树下的长凳", east=40)
    client = Client()
    report_url = f"/say/?at={bench.uuid}"

    assert f'href="{report_url}"' in client.get(f"/nearby/at/{bench.uuid}/").content.decode()

    page = client.get(report_url).content.decode()
    assert 'value="香樟树下的长凳"' in page
    assert f'value="{world.gh.pk}" selected' in page

    # A report gets the bench's coordinates only if `where` still contains the bench's prefilled name.
    fields = {"community": world.gh.pk, "words": "断了一根", "kind": "complaint"}
    client.post(report_url, fields | {"where": "香樟树下的长凳，靠河那头", "key": "1"})
    client.post(report_url, fields | {"where": "菜场门口", "key": "2"})
    locations = Voice.objects.order_by("pk").values_list("where", "lat_e7", "lon_e7")
    assert list(locations) == [("香樟树下的长凳，靠河那头", bench.lat_e7, bench.lon_e7), ("菜场门口", None, None)]
    assert client.get("/say/?at=nothing").status_code == 200
