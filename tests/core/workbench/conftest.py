"""Four residents and a worker's browser on the pages of `desk.py`."""

from __future__ import annotations

from datetime import UTC, datetime
from typing import Any

import pytest
from django.test import Client

from mulin.core.people.models import Person
from tests.browsers import signed_in
from tests.world import World, build_world


@pytest.fixture
def world(db: None, settings: Any) -> World:
    settings.ROOT_URLCONF = "tests.core.workbench.desk"
    return build_world()


@pytest.fixture
def people(world: World) -> dict[str, Person]:
    """Four residents registered at 00:30 local time, which is the day before in UTC."""
    Person.objects.all().delete()
    people_by_name = {}
    for name, birth_year, utc_day in [("赵一", 1960, 1), ("=钱二", None, 2), ("赵三", 1950, 3), ("孙四", 1970, 4)]:
        people_by_name[name] = Person.objects.create(
            name=name,
            birth_year=birth_year,
            added_at=datetime(2026, 3, utc_day, 16, 30, tzinfo=UTC),
            place=world.door,
            place_path=world.door.path,
        )
    return people_by_name


@pytest.fixture
def worker(world: World, people: dict[str, Person]) -> Client:
    return signed_in("gh-worker", "worker", world.gh)
