"""A resident's pages name her estate where two have her building, and take back the door that they fill in."""

from __future__ import annotations

import pytest
from django.utils import timezone, translation

from mulin.apps.voice.models import Voice
from mulin.core.people.models import Person
from mulin.core.people.queries import search_people
from mulin.core.places.models import Kind, Place
from tests.browsers import signed_in
from tests.browsing import Page
from tests.core.places.awkward_tree import plant_awkward_places
from tests.world import build_world

pytestmark = pytest.mark.django_db


def create_resident(name: str, door: Place) -> Person:
    return Person.objects.create(name=name, name_key=name, place=door, place_path=door.path, added_at=timezone.now())


def test_the_door_that_her_page_fills_in_is_accepted() -> None:
    world = build_world()
    plant_awkward_places(world.gh)
    resident = create_resident("禹二喜", Place.objects.get(path="BG/GH/XT/1/101/"))
    worker = signed_in("gh-worker", "worker", world.gh)

    form = Page(worker, f"/desk/people/{resident.uuid}/").follow("代本人登记诉求")
    assert form.main.xpath('.//input[@name="door"]/@value') == ["新天勤家园1幢101"]
    form.press("保存", words="楼道灯不亮")

    assert Voice.objects.get().speaker == resident


def test_each_label_finds_only_its_own_residents() -> None:
    world = build_world()
    plant_awkward_places(world.gh)

    doors = Place.objects.filter(path__below=world.gh.path, kind=Kind.DOOR, people=None)
    for resident in [create_resident("禹二喜", door) for door in doors]:
        for language in ("zh-hans", "en"):
            with translation.override(language):
                label = resident.place.title
            assert list(search_people(label, viewer=world.worker)) == [resident], label
