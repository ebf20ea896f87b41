"""A public list is narrowed to a street or a community, and never to a door."""

from __future__ import annotations

import pytest
from django.test import Client

from tests.browsers import signed_in
from tests.portal.api.sample_data import create_sample_matters
from tests.world import World

BELOW = ["BG/GH/3/201/", "BG/GH/3", "BG/GH/3/", "BG/GH//3/", "BG/GH/3/\x00"]


@pytest.mark.parametrize("path", ["/matters/", "/rates/", "/rates/rows/"])
def test_public_list_cannot_be_filtered_below_a_community(world: World, path: str) -> None:
    create_sample_matters(world)
    for place in BELOW:
        assert Client().get(path, {"span": 3, "place": place}).status_code == 404, place
    for allowed_place in ("", "BG/", "BG/GH/", "no-such"):
        assert Client().get(path, {"place": allowed_place}).status_code == 200


def test_export_cannot_be_filtered_below_a_community(world: World) -> None:
    create_sample_matters(world)
    worker = signed_in("gh-worker", "worker", world.gh)

    for form in ("csv", "json"):
        assert worker.get(f"/desk/matters.{form}?place=BG/GH/3/201/").status_code == 404
        assert worker.get(f"/desk/matters.{form}?place=BG/GH/").status_code == 200
