"""Placing buildings and facilities by pointing at the map, or with the keyboard.

Coordinates are stored in degrees times 10^7. Here a metre is about 104 of these units to the east and 90 to the north.
"""

from __future__ import annotations

import pytest
from django.core.cache import cache
from django.test import Client
from django.urls import reverse

from mulin.core.places import walking_network
from mulin.core.places.models import Facility, Kind, Place
from mulin.core.records import checks
from tests import street_map
from tests.browsers import signed_in
from tests.world import build_world

pytestmark = pytest.mark.django_db
# The state of the map in the form: its centre, the metres from the centre to an edge, and the pin (none yet).
VIEW = {"at": "120.0000000,30.0000000", "half": "500", "points": ""}


@pytest.fixture
def worker() -> Client:
    world = build_world()
    cache.clear()
    street_map.add_walking_network()
    Place.objects.filter(kind=Kind.BUILDING).update(lat_e7=None, lon_e7=None)
    Facility.objects.create(need="library", name="书屋", place_path="BG/GH/", source="看过", starts_on="2020-01-01")
    walking_network.invalidate_walking_map()
    return signed_in("gh-worker", "worker", world.gh)


def get_placing_url(row: Place | Facility) -> str:
    return f"{reverse('nearby:place')}?row={row.uuid}"


def test_a_clickable_map_credits_its_source_once(worker: Client) -> None:
    for url in (reverse("nearby:place"), reverse("nearby:mark", args=["gate"])):
        assert worker.get(url).text.count("© 试一试") == 1, url


def test_buildings_and_facilities_are_placed_one_after_another_by_pointing(worker: Client) -> None:
    home = Place.objects.get(path="BG/GH/3/")
    library = Facility.objects.get()

    assert worker.get(reverse("nearby:place")).context["row"] == home

    response = worker.post(get_placing_url(home), VIEW)
    assert response.status_code == 422, "nothing was pointed at"

    # The map is an image input of 560 by 560 pixels. A click in the middle of its right edge only sets the pin there.
    response = worker.post(get_placing_url(home), VIEW | {"spot560.x": "560", "spot560.y": "280"})
    pin = response.context["placing"].points_text
    # Sending the form with the pin and without a click saves it.
    response = worker.post(get_placing_url(home), VIEW | {"points": pin}, follow=True)

    home.refresh_from_db()
    assert (round(home.lon_e7, -3), home.lat_e7) == (1200052000, 300000000), "500 metres east"  # 500 * 104 = 52,000
    assert response.context["row"] == library
    assert response.context["placing"].centre_text == pin
    assert response.context["waiting"] == 1

    worker.post(get_placing_url(library), VIEW | {"points": pin})
    assert Facility.objects.get().point == (home.lon_e7, home.lat_e7)
    assert "类步行十分钟可达" in Client().get(reverse("nearby:building", args=[home.uuid])).text

    worker.post(get_placing_url(library), VIEW | {"points": pin, "clear": "1"})
    assert Facility.objects.get().point is None
    assert not list(checks.run_integrity_checks())


def test_the_keyboard_moves_the_pin(worker: Client) -> None:
    response = worker.post(get_placing_url(Facility.objects.get()), VIEW | {"move": "north"})

    [(lon, lat)] = response.context["placing"].points
    # A step is a fifth of the way to the edge: 500 / 5 = 100 m, and 100 * 90 = 9,000.
    assert (lon, round(lat, -3)) == (1200000000, 300009000), "100 metres north"
    assert Facility.objects.get().point is None, "nothing is stored before saving"


def test_another_community_cannot_place_it(worker: Client) -> None:
    stranger = signed_in("yx-worker", "worker", Place.objects.get(path="BG/YX/"))

    response = stranger.post(get_placing_url(Facility.objects.get()), VIEW | {"points": "120.0,30.0"})

    assert response.status_code == 404
