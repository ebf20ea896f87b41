"""A street with outlines, a key, and a server of our own to speak to."""

from __future__ import annotations

from collections.abc import Callable, Iterator

import pytest
from django.core.cache import cache
from django.utils import timezone
from pytest_django.live_server_helper import LiveServer

from mulin.core.access.actions import create_api_key
from mulin.core.access.models import ApiKey
from mulin.core.gate import SYSTEM
from mulin.core.places.models import Place
from tests.apps.voice.open311.spec import Client
from tests.world import World, build_world

INSIDE = {"lat": "31.105", "long": "121.105"}
OUTSIDE = {"lat": "48.8566", "long": "2.3522"}


def build_square(lon: float, lat: float, size: float) -> str:
    ring = [[lon, lat], [lon + size, lat], [lon + size, lat + size], [lon, lat + size], [lon, lat]]
    return f'{{"type": "Polygon", "coordinates": [{ring}]}}'


def build_outlined_world() -> World:
    world = build_world()
    for place, shape, lat_e7, lon_e7 in (
        (world.street, build_square(lon=121.1, lat=31.1, size=0.04), 311100000, 1211100000),
        (world.gh, build_square(lon=121.1, lat=31.1, size=0.01), 311050000, 1211050000),
        (world.yx, build_square(lon=121.12, lat=31.1, size=0.01), 311050000, 1211250000),
    ):
        Place.objects.filter(pk=place.pk).update(shape=shape, lat_e7=lat_e7, lon_e7=lon_e7)
    return world


def create_api_token(scope: str = ApiKey.Scope.POST, name: str = "市民热线小程序") -> str:
    street = Place.objects.get(path="BG/")
    return create_api_key(street, name=name, scope=scope, by=SYSTEM, now=timezone.now()).token


@pytest.fixture
def town(transactional_db: None) -> Iterator[World]:
    cache.clear()
    yield build_outlined_world()
    cache.clear()


@pytest.fixture(params=["json", "xml"])
def client_of(request: pytest.FixtureRequest, live_server: LiveServer, town: World) -> Callable[..., Client]:
    """A factory of Open311 clients; a test that uses it runs once with JSON and once with XML.

    `way` is the endpoint's path below /open311/, "v2" or "test/v2", and `form` is the format of the answers.
    """

    def make(api_key: str = "", way: str = "v2", form: str = request.param) -> Client:
        return Client(f"{live_server.url}/open311/{way}", form, api_key)

    return make
