"""From a door to what is needed: minutes, the way in words, what is in the way, and what is open now.

Every walk starts at building 3, on the road 桂花路. The map has these facilities:

    canteen     70 m away, with a step before its door
    market     120 m away, open daily from 6:00 to 18:00
    pharmacy   175 m away: 100 m along the road, 40 m up stairs, 20 m along 台上弄; open weekdays from 8:00 to 20:00
    clinic   1,020 m away

The distances include the few metres between each door and its way. `WalkingMap.number` gives a building's index in the
map by its path.
"""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.test import Client
from django.urls import reverse
from django.utils import translation

from mulin.apps.nearby.queries import walking_times
from mulin.apps.nearby.rules.directions import describe_route_steps
from mulin.core.places.models import Place
from mulin.core.places.walking_network import WalkingMap, load_walking_map
from tests import street_map
from tests.queries import no_query_per_row
from tests.world import NOON, build_world

pytestmark = pytest.mark.django_db


@pytest.fixture
def home() -> Place:
    return street_map.build_street_map(build_world().gh)


def get_walking_map() -> WalkingMap:
    walking_map = load_walking_map(NOON)
    assert walking_map
    return walking_map


def get_minutes_by_need(pace: str, **options: object) -> dict[str, int]:
    """Return the walking minutes to each need that can be reached, by its code."""
    times = walking_times.compute_walking_times(get_walking_map(), pace, **options)  # type: ignore[arg-type]
    nearest_facilities = walking_times.list_nearest_facilities(times, get_walking_map().number["BG/GH/3/"])
    return {nearest.need.code: nearest.minutes for nearest in nearest_facilities if nearest.facility}


def test_minutes_depend_on_the_pace(home: Place) -> None:
    assert home.path in get_walking_map().number
    # The paces are 0.8, 1.3 and 0.9 m/s, and stairs take longer. Minutes are rounded up: 1,020 m / 0.8 = 21.25 minutes.
    assert get_minutes_by_need("old") == {"market": 3, "pharmacy": 5, "clinic": 22, "canteen": 2}
    assert get_minutes_by_need("adult") == {"market": 2, "pharmacy": 3, "clinic": 14, "canteen": 1}
    # A wheelchair cannot take the stairs to the pharmacy or the canteen's step.
    assert get_minutes_by_need("wheelchair") == {"market": 3, "clinic": 19}


def test_only_what_is_open_counts_when_asked(home: Place) -> None:
    assert home
    # `NOON` is 12:00 on a Monday. The canteen and the clinic never count, because their hours are unknown.
    assert set(get_minutes_by_need("old", open_at=NOON)) == {"market", "pharmacy"}
    assert set(get_minutes_by_need("old", open_at=NOON + timedelta(hours=7))) == {"pharmacy"}
    assert not get_minutes_by_need("old", open_at=NOON + timedelta(hours=12))


def test_route_is_described_step_by_step_with_its_obstacle(home: Place) -> None:
    number = get_walking_map().number[home.path]
    old_persons_times = walking_times.compute_walking_times(get_walking_map(), "old")
    way = walking_times.find_route_to_nearest_facility(old_persons_times, number, "pharmacy")

    assert way
    assert describe_route_steps(way.route.legs) == ["沿桂花路走 100 米", "左转，走台阶 40 米", "右转，沿台上弄走 20 米"]
    with translation.override("en"):
        assert describe_route_steps(way.route.legs)[0] == "Follow 桂花路 for 100 m"

    wheelchair_times = walking_times.compute_walking_times(get_walking_map(), "wheelchair")
    wheelchair_way = walking_times.find_route_to_nearest_facility(wheelchair_times, number, "pharmacy")
    assert wheelchair_way
    # Where no facility can be reached, the route only says what is in the way.
    assert wheelchair_way.facility is None
    assert "有台阶，没有坡道" in wheelchair_way.route.sentence


def test_building_page_sends_no_query_per_row(client: Client, home: Place) -> None:
    address = reverse("nearby:building", args=[home.uuid])
    client.get(address)
    with no_query_per_row():
        page = client.get(address).content.decode()
    assert "桂花菜场" in page
    assert "<svg" in page


def test_a_house_is_found_by_its_number(client: Client, home: Place) -> None:
    response = client.get(reverse("nearby:where"), {"community": "GH", "door": "3幢201"})
    assert response["Location"] == reverse("nearby:building", args=[home.uuid])

    response = client.get(reverse("nearby:where"), {"community": "GH", "door": "77"})
    assert "未找到 77 幢" in response.content.decode()
