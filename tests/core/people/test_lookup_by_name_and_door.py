"""A name with a door copied from any page means that resident, in a field as in the search box."""

import pytest
from django.utils import translation

from mulin.core.gate import SYSTEM
from mulin.core.people.actions import add_person
from mulin.core.people.matching.resolver import Scope
from mulin.core.people.matching.typed_person import resolve_typed_person
from mulin.core.people.queries import search_people
from mulin.core.places.models import Kind
from tests.core.street_setup import NOW, build, make_place, make_viewer

pytestmark = pytest.mark.django_db


@pytest.fixture
def town():
    town = build()
    yard = make_place(town.gh, Kind.COMPOUND, "A", "桂花北院")
    make_place(yard, Kind.BUILDING, "8", "8幢")
    town.people = {
        door: add_person(name=name, place=town.at(door, community), birth_year=year, by=SYSTEM, now=NOW)
        for name, door, year, community in (
            ("王桂芳", "3-201", 1944, town.gh),
            ("王桂芳", "4-2-201", 1950, town.gh),
            ("王桂芳", "8-201", 1960, town.gh),
            ("王桂芳", "6组1号", 1970, town.yx),
            ("阿依古丽 买买提", "3-202", 1980, town.gh),
        )
    }
    town.reader = make_viewer("worker", town.street)
    return town


WRITTEN = [
    ("王桂芳 3幢201", "3-201"),
    ("王桂芳 3-201。", "3-201"),
    ("王桂芳　３－２０１", "3-201"),
    ("王桂芳3幢201", "3-201"),
    ("王桂芳（3幢201）", "3-201"),
    ("王桂芳，三幢二零一", "3-201"),
    ("3幢201 王桂芳", "3-201"),
    ("王桂芳 桂花新村社区 3幢201", "3-201"),
    ("王桂芳 Building 3-201", "3-201"),
    ("王桂芳 3201", "3-201"),
    ("王桂芳 三号楼", "3-201"),
    ("王桂芳 1944", "3-201"),
    ("王桂芳 4幢2单元201", "4-2-201"),
    ("王桂芳 Building 4-2-201", "4-2-201"),
    ("王桂芳 桂花北院 8幢201", "8-201"),
    ("王桂芳 6组1号", "6组1号"),
    ("王桂芳 Group 6-1", "6组1号"),
    ("王桂芳 银杏村", "6组1号"),
    ("阿依古丽·买买提", "3-202"),
    ("阿依古丽 买买提", "3-202"),
    ("阿依古丽 买买提 3幢202", "3-202"),
]


def find_person(text, viewer):
    return resolve_typed_person(text, Scope(viewer), on=NOW.date()).person


def test_name_and_door_as_pages_print_them(town):
    for text, door in WRITTEN:
        assert find_person(text, town.reader) == town.people[door], text
        assert town.people[door] in search_people(text, viewer=town.reader), text


@pytest.mark.parametrize("language", ["zh-hans", "en"])
def test_what_tells_people_apart_in_the_refusal_can_be_typed(town, language):
    with translation.override(language):
        for person in town.people.values():
            assert find_person(f"{person.name} {person.place.title}", town.reader) == person
            assert list(search_people(f"{person.name} {person.place.title}", viewer=town.reader)) == [person]


def test_text_that_names_no_single_person_is_refused(town):
    for text in ("王桂芳", "王桂芳 201", "王桂芳 9-201", "王桂芬 3-201", "", "3-201", "，"):
        assert find_person(text, town.reader) is None, text


def test_a_door_alone_lists_who_lives_there(town):
    for text in ("3幢201", "三号楼201", "３－２０１", "桂花新村社区 3幢201", "Building 3-201", "3 201"):
        assert list(search_people(text, viewer=town.reader)) == [town.people["3-201"]], text
