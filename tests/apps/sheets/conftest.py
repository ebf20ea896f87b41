"""Fixtures of `sheets`: the twelve sample residents in two grids, and a worker's and the office's desks."""

from __future__ import annotations

import pytest

from mulin.core.people.models import Person
from mulin.core.places.models import Grid, GridPlace, Place
from tests.apps.sheets.form_filling import Desk
from tests.browsers import signed_in
from tests.sample_residents import Roll, build_roll
from tests.world import World, build_world


@pytest.fixture
def world(db: None) -> World:
    return build_world()


@pytest.fixture
def roll(world: World) -> Roll:
    Person.objects.all().delete()
    sample_roll = build_roll(world)
    for door in Place.objects.filter(kind="door", name__regex="^[0-9]+$").select_related("parent"):
        Place.objects.filter(pk=door.pk).update(name=door.parent.name + door.name)  # as the import names doors

    for number, buildings in ((1, ["1", "2"]), (2, ["3"])):
        grid = Grid.objects.create(
            community=world.gh, place_path=world.gh.path, name=f"第{number}网格", name_key=str(number)
        )
        for building in buildings:
            GridPlace.objects.create(grid=grid, place=sample_roll.buildings[building])

    return sample_roll


@pytest.fixture
def worker(world: World, roll: Roll) -> Desk:
    return Desk(signed_in("gh-worker", "worker", world.gh))


@pytest.fixture
def office(world: World, roll: Roll) -> Desk:
    return Desk(signed_in("office-1", "office", world.street))
