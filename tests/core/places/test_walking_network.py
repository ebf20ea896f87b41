"""The walking network is built once per version of the map and reports what is not connected.

`street_map.add_walking_network` stores a `Survey` of three ways: 桂花路, 台上弄, and unnamed stairs between them.
`street_map.build_street_map` adds that survey, building 3 beside 桂花路, and building 88, which is 3 km from any way.
A building is known by its path, such as "BG/GH/88/". `east` is in metres along 桂花路.
"""

from __future__ import annotations

import json
from datetime import date, timedelta

import numpy as np
import pytest
from pytest_django import DjangoAssertNumQueries

from mulin.core.places import walking_network
from mulin.core.places.models import Place, Survey, WayEdit
from mulin.engines import reach
from tests import street_map
from tests.world import NOON, build_world

pytestmark = pytest.mark.django_db


def test_a_survey_comes_back_as_it_was_stored() -> None:
    street_map.add_walking_network()
    network = walking_network.deserialize_walking_network(bytes(Survey.objects.get().data))
    reloaded_network = walking_network.deserialize_walking_network(walking_network.serialize_walking_network(network))

    assert network.names == reloaded_network.names == ("", "桂花路", "台上弄")
    for name in ("lon7", "lat7", "refs", "start", "flags"):
        assert np.array_equal(getattr(network, name), getattr(reloaded_network, name)), name


def test_cached_map_costs_one_query_until_it_is_invalidated(
    django_assert_num_queries: DjangoAssertNumQueries,
) -> None:
    street_map.build_street_map(build_world().gh)
    first_map = walking_network.load_walking_map(NOON)

    assert first_map

    with django_assert_num_queries(1):
        assert walking_network.load_walking_map(NOON) is first_map
    unconnected_buildings = [first_map.buildings[number] for number, _why in first_map.doors.report()]
    assert unconnected_buildings == ["BG/GH/88/"]

    street_map.add_building(Place.objects.get(path="BG/GH/"), "5", east=700)
    walking_network.invalidate_walking_map()
    second_map = walking_network.load_walking_map(NOON)
    assert second_map
    assert second_map is not first_map
    assert "BG/GH/5/" in second_map.number


def test_an_edit_holds_between_its_dates() -> None:
    street_map.build_street_map(build_world().gh)
    today = date(2026, 3, 2)
    spot = street_map.build_point(east=450)
    WayEdit.objects.create(
        kind="gate",
        place_path="BG/GH/",
        points=json.dumps([[spot["lon_e7"], spot["lat_e7"]]]),
        hours="Mo-Su 06:00-22:00",
        source="门卫说的",
        starts_on=today,
        ends_on=today + timedelta(days=6),
        set_by="system",
        set_at=NOON,
    )

    walking_network.invalidate_walking_map()
    for days, gate_count in ((-1, 0), (0, 1), (6, 1), (7, 0)):
        walking_map = walking_network.load_walking_map(NOON, day=today + timedelta(days=days))
        assert walking_map
        assert len(reach.gates(walking_map.net)) == gate_count, days
