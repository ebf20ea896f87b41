"""Whoever works in several communities reads which one a door is in, and can type that label back."""

from __future__ import annotations

import csv

import pytest
from django.utils import timezone, translation

from mulin.core.gate import SYSTEM
from mulin.core.people.actions import add_person
from mulin.core.people.matching.lines import resolve_lines
from mulin.core.people.matching.scope import Scope
from mulin.core.people.models import Person
from mulin.core.places.actions import add_place
from mulin.core.places.gazetteer import load_gazetteer
from mulin.core.places.labels import format_label_within
from mulin.core.places.models import Kind, Place
from tests.core.places.awkward_tree import plant_awkward_places
from tests.new_street import NewStreet
from tests.new_street import street as street  # noqa: PLC0414 - a fixture

DOOR_LIST = "/desk/doors/"


@pytest.fixture
def namesake(street: NewStreet) -> Person:
    """A second 贺敏, at the 3幢102 of 银杏社区."""
    system = {"by": SYSTEM, "now": timezone.now()}
    community = add_place(parent=street.street, kind="community", code="YX", name="银杏社区", **system)
    building = add_place(parent=community, kind="building", code="3", name="3幢", **system)
    door = add_place(parent=building, kind="door", code="102", name="3幢102", **system)
    return add_person(name="贺敏", place=door, birth_year=1960, **system)


def list_doors(street: NewStreet, url: str, role: str) -> list[str]:
    texts = street.open(url, role).main.xpath(".//tbody//text() | .//small/span/text()")
    return sorted(text.strip() for text in texts if text.strip().endswith("3幢102"))


@pytest.mark.usefixtures("namesake")
@pytest.mark.parametrize("url", [DOOR_LIST, "/search/?q=贺敏"])
def test_the_office_reads_the_community_and_its_own_staff_do_not(street: NewStreet, url: str) -> None:
    assert list_doors(street, url, "office") == ["桂花社区 3幢102", "银杏社区 3幢102"]
    assert list_doors(street, url, "worker") == ["3幢102"]


def test_the_only_community_is_not_named(street: NewStreet) -> None:
    assert list_doors(street, DOOR_LIST, "office") == ["3幢102"]


@pytest.mark.usefixtures("namesake")
def test_a_row_names_its_community_once(street: NewStreet) -> None:
    assert list_doors(street, "/desk/people/?q=贺敏", "office") == ["3幢102", "3幢102"]


@pytest.mark.usefixtures("namesake")
def test_a_file_and_a_lists_search_use_the_same_label(street: NewStreet) -> None:
    file = street.open(f"{DOOR_LIST}?q=银杏社区 3幢102&save=csv", "office").content

    assert [row[0] for row in csv.reader(file.decode("utf-8-sig").splitlines())] == ["门牌", "银杏社区 3幢102"]


def test_a_label_beside_a_name_means_that_communitys_resident(street: NewStreet, namesake: Person) -> None:
    lines = ["贺敏 银杏社区 3幢102", "贺敏 桂花社区 3幢102", "贺敏 3幢102"]
    neighbour = street.people["贺敏"]

    for within, people in {"": [namesake, neighbour, None], "BG/GH/": [None, neighbour, neighbour]}.items():
        resolved_lines = resolve_lines(lines, Scope(None, within), on=timezone.localdate())
        assert [answer.person for line in resolved_lines for answer in line.resolutions] == people


def test_every_label_is_read_back_among_all_communities(street: NewStreet) -> None:
    for code, name in (("DD", "东大街社区"), ("DB", "东大街北社区")):
        community = add_place(
            parent=street.street, kind="community", code=code, name=name, by=SYSTEM, now=timezone.now()
        )
        plant_awkward_places(community)
    gazetteer = load_gazetteer()

    places_by_label = []
    for place in Place.objects.filter(kind__in=[Kind.BUILDING, Kind.DOOR]):
        for language in ("zh-hans", "en"):
            with translation.override(language):
                places_by_label.append((format_label_within(place, ""), place))

    assert [label for label, place in places_by_label if gazetteer.find_place(label) != place] == []


def test_another_communitys_label_is_not_read_as_a_door_of_an_estate_of_the_same_name(street: NewStreet) -> None:
    system = {"by": SYSTEM, "now": timezone.now()}
    for code, name in (("YX", "银杏社区"), ("HT", "荷塘社区")):
        community = add_place(parent=street.street, kind="community", code=code, name=name, **system)
        estate = add_place(parent=community, kind="compound", code="TQ", name="天勤家园", **system)
        building = add_place(parent=estate, kind="building", code="1", name="1幢", **system)
        add_place(parent=building, kind="door", code="101", name="1幢101", **system)
    gazetteer = load_gazetteer("BG/YX/")

    assert gazetteer.match_label("荷塘社区 天勤家园1幢101") == []
    for text in ("银杏社区 天勤家园1幢101", "杭州市天勤家园1幢101"):
        assert [door.path for door in gazetteer.require_match(text).doors] == ["BG/YX/TQ/1/101/"]
