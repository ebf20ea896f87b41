"""A building is named with its estate where its community has two of that number."""

from __future__ import annotations

import pytest
from django.test import Client
from django.utils import translation

from mulin.apps.voice.actions.location import parse_problem_location
from mulin.core.places.models import Kind, Place
from tests.apps.voice.test_matter_workflow import record_sample_voice
from tests.browsers import signed_in
from tests.world import World, _create_place, build_world

pytestmark = pytest.mark.django_db


@pytest.fixture
def world() -> World:
    world = build_world()
    for code, name in (("QH", "青禾苑"), ("DX", "稻香园")):
        estate = _create_place(Kind.COMPOUND, code, name, world.gh)
        building = _create_place(Kind.BUILDING, "1", "1幢", estate)
        _create_place(Kind.DOOR, "101", "1幢101", building)
    _create_place(Kind.BUILDING, "2", "2幢", estate)  # only in 稻香园, the last of the loop
    _create_place(Kind.BUILDING, "2", "2幢", world.yx)
    return world


def test_only_namesakes_within_a_community_carry_their_estate(world: World, django_assert_num_queries) -> None:
    places = list(Place.objects.filter(path__startswith="BG/GH/DX/"))
    with django_assert_num_queries(0):
        names = {place.path: place.title for place in [*places, world.door]}
    assert names == {
        "BG/GH/DX/": "稻香园",
        "BG/GH/DX/1/": "稻香园1幢",
        "BG/GH/DX/1/101/": "稻香园1幢101",
        "BG/GH/DX/2/": "2幢",
        "BG/GH/3/201/": "3 幢 201",
    }


@pytest.mark.usefixtures("world")
def test_english_puts_the_estate_first() -> None:
    with translation.override("en"):
        assert Place.objects.get(path="BG/GH/DX/1/").title == "稻香园 Building 1"


def test_staff_and_public_pages_say_which_estate_is_meant(world: World) -> None:
    door = Place.objects.get(path="BG/GH/DX/1/101/")
    location = parse_problem_location("稻香园1幢楼下", home=door)
    voice = record_sample_voice(world, place=door, where=location).voice
    worker = signed_in("gh-worker", "worker", world.gh)
    for url in ("/desk/", "/desk/tasks/", "/desk/voices/"):
        assert "稻香园1幢" in worker.get(url).text, url

    url = f"/desk/voice/{voice.thread.number}/?do=open"
    where = worker.get(url).context["form"]["where"].value()
    worker.post(url, {"title": "井盖破损", "category": "shared", "klass": "ordinary", "where": where, "key": "k"})
    assert "桂花新村社区 · 稻香园1幢" in Client().get(f"/t/{voice.thread.number}/").text
