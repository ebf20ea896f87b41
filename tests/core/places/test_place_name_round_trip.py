"""Whatever a page calls a place, in either language, leads back to that place, in a field as in a search."""

import pytest
from django.utils import translation
from hypothesis import given
from hypothesis import strategies as st

from mulin.core.gate import SYSTEM
from mulin.core.places import address, queries
from mulin.core.places.actions import format_door_name, get_or_create_door
from mulin.core.places.models import Kind, Place
from tests.core.street_setup import NOW, build, make_place

TO_FULL_WIDTH = str.maketrans({chr(sign): chr(sign + 0xFEE0) for sign in range(0x21, 0x7F)} | {" ": "\u3000"})
NUMBER = st.integers(1, 99999).map(str)


@given(
    building=NUMBER,
    building_word=st.sampled_from(["幢", "栋", "号楼", "组", "队"]),
    unit=st.one_of(st.just(""), NUMBER),
    number=NUMBER,
)
def test_every_name_of_a_door_is_read_back(building, building_word, unit, number):
    if building_word in {"组", "队"}:  # a village group has no units
        unit = ""
    name = format_door_name(f"{building}{building_word}", unit, number)
    written = address.Address(building, number, unit)

    spellings = [name, address.translate_address_name(name), f"{name}。"]
    if unit:
        spellings.append(f" {name} 室".translate(TO_FULL_WIDTH))

    for text in spellings:
        assert address.parse_address(text) == written, text


@pytest.fixture
def town(db):
    """The community `town.gh` and the village `town.yx`, with many kinds of address. `town.at` creates a door."""
    town = build()
    for code, name, english, building_numbers in (
        ("A", "桂花南院", "South Yard", ("8", "9")),
        ("B", "桂花北院", "North Yard", ("8", "10A")),
    ):
        yard = make_place(town.gh, Kind.COMPOUND, code, name, name_en=english)
        for number in building_numbers:
            make_place(yard, Kind.BUILDING, number, f"{number}幢")

    make_place(town.gh, Kind.BUILDING, "77", "敬老楼")
    for text in ("4-2-101", "4-1-101", "桂花南院8-101", "桂花北院8-101", "桂花北院10A-301", "77-201"):
        town.at(text)

    town.at("六组1号", town.yx)
    Place.objects.filter(pk=town.gh.pk).update(name_en="Guihua Estate")
    return town


@pytest.mark.parametrize("language", ["zh-hans", "en"])
def test_every_title_leads_back_to_its_place(town, language):
    with translation.override(language):
        for stored_place in Place.objects.exclude(kind__in=[Kind.STREET, Kind.COMMUNITY, Kind.VILLAGE]):
            community_path = queries.get_community_path(stored_place.path)
            full_address = queries.format_full_address(stored_place)
            for text in (
                full_address,
                f"{full_address}。",
                full_address.translate(TO_FULL_WIDTH),
                full_address.replace(" ", ""),
            ):
                assert queries.find_place_by_address(community_path, text) == stored_place, text

            village_worker = town.stranger
            viewer = town.secretary if community_path == town.gh.path else village_worker
            found_places = queries.search_places(stored_place.title, viewer=viewer, within=community_path)
            assert stored_place in found_places, stored_place.title


@pytest.mark.parametrize("text", ["第四幢第一单元第101室", "4幢1单元101房间", "４＃１—１０１"])
def test_a_door_with_every_word_that_may_stand_in_it(town, text):
    assert queries.find_place_by_address(town.gh.path, text).path == "BG/GH/4/1-101/"


@pytest.mark.parametrize("text", ["七号楼", "7号楼", "7#", "７＃楼", "第七幢", "7 号 楼", "Building 7"])
def test_a_building_by_whatever_its_number_is_called(town, text):
    seven = make_place(town.gh, Kind.BUILDING, "7", "7幢")
    assert queries.find_place_by_address(town.gh.path, text) == seven
    assert list(queries.search_places(text, viewer=SYSTEM, within=town.gh.path)) == [seven]


def test_a_house_with_a_name_takes_new_doors(town):
    door = get_or_create_door(community=town.gh, text="敬老楼 202", by=SYSTEM, now=NOW)
    assert (door.path, door.name) == ("BG/GH/77/202/", "敬老楼202")


def test_estate_name_decides_between_buildings_of_one_number(town):
    assert queries.find_place_by_address(town.gh.path, "8-101") is None
    assert queries.find_place_by_address(town.gh.path, "桂花新村社区桂花北院8-101").path == "BG/GH/B/8/101/"
    assert queries.find_place_by_address(town.gh.path, "桂花西院8-101") is None


@pytest.mark.parametrize(
    ("columns", "expected"),
    [
        (("3", "5"), address.Address(building="3", door="5")),
        (("三组", "5号"), address.Address(building="3", door="5")),
        (("3幢", "2单元", "201室"), address.Address(building="3", door="201", unit="2")),
    ],
    ids=["bare_numbers", "village_group", "with_unit"],
)
def test_address_parts_from_separate_columns_are_parsed(columns, expected):
    assert address.parse_address("-".join(columns)) == expected
