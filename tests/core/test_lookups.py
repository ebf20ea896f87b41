"""The lookup of a place path finds what a prefix test finds, and on SQLite it goes by the index."""

import pytest
from django.db import connection

from mulin.core.db.lookups import Below
from mulin.core.places.models import Kind, Place
from tests.core.street_setup import build

pytestmark = [pytest.mark.django_db, pytest.mark.both_databases]


@pytest.mark.parametrize("path", ["", "BG/", "BG/GH/", "BG/GH", "BG/G_/", "BG/%/", "XX/YY/"])
def test_below_lookup_matches_paths_by_prefix(path: str) -> None:
    town = build()
    Place.objects.create(parent=town.gh, kind=Kind.BUILDING, code="0", path="BG/GH0/", name="旁边", name_key="旁边")

    assert Below.lookup_name == "below"

    expected_paths = {place.path for place in Place.objects.all() if place.path.startswith(path)}
    assert {place.path for place in Place.objects.filter(path__below=path)} == expected_paths


def test_below_lookup_uses_the_index() -> None:
    if connection.vendor == "sqlite":
        assert "USING INDEX" in Place.objects.filter(path__below="BG/GH/").explain()
    else:
        assert "LIKE" in str(Place.objects.filter(path__below="BG/GH/").query)
