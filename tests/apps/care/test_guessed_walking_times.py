"""A walk that nobody measured ranks the helpers, and is never shown as a time.

The household lives in building 3 and the helper in building 5. Unless both are on the map, the walk between two
buildings of one estate is guessed to be 5 minutes.
"""

from __future__ import annotations

import json
from datetime import date
from importlib import import_module
from types import SimpleNamespace

import pytest
from django.apps import apps
from django.db import connection
from django.urls import reverse

from mulin.apps.care.actions import pairing
from mulin.apps.care.models import Pair, Run
from mulin.core.places import walking_network
from mulin.core.records import indicator_definitions
from mulin.core.records.indicator_definitions import MonthRange
from mulin.core.records.models import Entry
from tests import street_map
from tests.apps.care.town import add_neighbour, enlist_as_helper, pair_everybody, record_need
from tests.browsers import signed_in
from tests.world import NOON, World, build_world

pytestmark = pytest.mark.django_db


@pytest.fixture
def world() -> World:
    new_world = build_world()
    walking_network.invalidate_walking_map()
    record_need(new_world.wang, new_world.worker)
    enlist_as_helper(add_neighbour(new_world, "周阿姨", building="5"), new_world.worker)
    return new_world


def put_on_the_map(world: World) -> None:
    """Map both buildings along one lane, building 3 at 500 m and building 5 at 1,000 m.

    At an adult's 1.3 m/s the 500 m between them take over six minutes, which is shown as 7.
    """
    street_map.build_street_map(world.gh)
    street_map.add_building(world.gh, "5", east=1000)
    walking_network.invalidate_walking_map()


def read_run_page(world: World, run: Run) -> str:
    return signed_in("gh-worker", "worker", world.gh).get(reverse("care:run", args=[run.uuid])).text


def count_walks() -> list[tuple[int | None, bool]]:
    """Return for each walk that the indicator counts its minutes, and whether they are unknown."""
    figure = indicator_definitions.find_indicator_definition("walk", version=2)
    assert figure
    return [
        (observation.good, observation.silent)
        for observation in figure.count(MonthRange(date(2026, 3, 1), date(2026, 3, 31)))
    ]


@pytest.mark.parametrize("mapped", [False, True])
def test_guessed_walk_is_not_shown_as_a_time_or_called_optimal(world: World, mapped: bool) -> None:  # noqa: FBT001
    if mapped:
        street_map.build_street_map(world.gh)  # building 5 stays without a point
    run = pairing.create_pairing_run(path="BG/GH/", by=world.worker, now=NOON)
    page = read_run_page(world, run)

    assert "步行 5 分钟" not in page
    assert "最优方案" not in page
    assert "步行时间未知" in page
    assert "标注楼栋" in page
    assert json.loads(Entry.objects.get(verb="pairs_proposed").payload)["proven"] is False


def test_measured_walk_is_shown_as_a_time_and_called_optimal(world: World) -> None:
    put_on_the_map(world)
    run = pairing.create_pairing_run(path="BG/GH/", by=world.worker, now=NOON)
    page = read_run_page(world, run)

    assert "步行 7 分钟" in page
    assert "最优方案" in page
    assert "步行时间未知" not in page


def test_median_walk_is_counted_only_once_there_is_a_map(world: World) -> None:
    pair_everybody(world)
    assert count_walks() == [(None, True)]

    put_on_the_map(world)
    assert count_walks() == [(7, False)]


def test_guesses_stored_by_earlier_versions_are_marked(world: World) -> None:
    pair_everybody(world)
    run = Run.objects.get()
    Run.objects.update(found=run.found.replace(', "guessed": true', ""))
    Pair.objects.update(walk_guessed=False)

    assert not pairing.load_pairing_proposal(Run.objects.get()).guessed

    migration = import_module("mulin.apps.care.migrations.0012_guessed_walks")
    migration.mark_guesses(apps, SimpleNamespace(connection=connection))
    assert Run.objects.get().found == run.found
    assert Pair.objects.get().walk_guessed is True

    street_map.build_street_map(world.gh)
    Pair.objects.update(walk_guessed=False)
    migration.mark_guesses(apps, SimpleNamespace(connection=connection))
    assert Pair.objects.get().walk_guessed, "building 5 has no point"
