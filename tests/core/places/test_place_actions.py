import pytest
from django.http import Http404

from mulin.core.gate import ANONYMOUS, SYSTEM
from mulin.core.places import actions, queries
from mulin.core.places.actions import (
    add_place,
    compute_place_version,
    get_or_create_door,
    rename_place,
    set_place_location,
)
from mulin.core.places.models import Kind, Place
from mulin.core.refusals import Changed, Refusal
from tests.core.street_setup import NOW, build, make_place

pytestmark = pytest.mark.django_db


@pytest.fixture
def town():
    return build()


def test_the_tree_has_paths(town):
    assert (town.door.path, town.door.name, town.door.kind) == ("BG/GH/3/201/", "3幢201", Kind.DOOR)
    assert queries.list_path_prefixes(town.door.path)[:-1] == ["BG/", "BG/GH/", "BG/GH/3/"]
    assert queries.find_community_of_path(town.door.path) == town.gh
    assert [stored_place.code for stored_place in queries.list_communities()] == ["GH", "YX"]
    assert queries.find_subdistrict() == town.street


@pytest.mark.parametrize("code", ["", "g", "G", "GH1", "桂花", "ABCDEFGHI", "G H", "../"])
def test_community_code_must_suit_register_numbers(town, code):
    with pytest.raises(Refusal):
        make_place(town.street, Kind.COMMUNITY, code, "某社区")


@pytest.mark.parametrize(
    ("kind", "typed", "kept"),
    [
        (Kind.BUILDING, "45幢", "45"),
        (Kind.BUILDING, "４５号楼", "45"),
        (Kind.BUILDING, "第六组", "6"),
        (Kind.BUILDING, "10a", "10A"),
        (Kind.DOOR, "3单元201室", "3-201"),
        (Kind.DOOR, "0201", "201"),
        (Kind.COMPOUND, "a", "A"),
    ],
)
def test_place_code_is_normalized(kind, typed, kept):
    assert actions.clean_place_code(kind, typed) == kept


@pytest.mark.parametrize("typed", ["", "幢", "-", "3-", "桂花"])
def test_invalid_place_code_is_refused(typed):
    with pytest.raises(Refusal):
        actions.clean_place_code(Kind.BUILDING, typed)


def test_a_community_code_is_used_once(town):
    with pytest.raises(Refusal):
        make_place(town.street, Kind.VILLAGE, "GH", "另一个")


@pytest.mark.parametrize(
    ("above", "kind"),
    [("street", Kind.BUILDING), ("gh", Kind.COMMUNITY), ("gh", Kind.DOOR), ("gh", "castle"), ("three", Kind.COMPOUND)],
)
def test_kind_must_fit_the_parent_place(town, above, kind):
    with pytest.raises(Refusal):
        make_place(getattr(town, above), kind, "AA", "某处")


@pytest.mark.parametrize("name", ["", "  ", "·", "长" * 81])
def test_invalid_names_are_refused(town, name):
    with pytest.raises(Refusal):
        rename_place(place=town.gh, name=name, by=SYSTEM, now=NOW)


@pytest.mark.parametrize("name", ["𠮷野家苑", "👵院", "a\u0301b", "长" * 80])
def test_unusual_names_are_stored_and_found(town, name):
    rename_place(place=town.gh, name=name, by=town.secretary, now=NOW)
    assert Place.objects.get(pk=town.gh.pk).name == name
    assert queries.search_places(name, viewer=ANONYMOUS).get() == town.gh


def test_changing_places_needs_permission(town):
    with pytest.raises(Http404):
        add_place(parent=town.gh, kind=Kind.BUILDING, code="9", name="9幢", by=town.worker, now=NOW)
    with pytest.raises(Http404):
        rename_place(place=town.gh, name="x", by=ANONYMOUS, now=NOW)
    with pytest.raises(Http404):
        get_or_create_door(community=town.gh, text="3-202", by=town.stranger, now=NOW)

    door = get_or_create_door(community=town.gh, text="3-202", by=town.worker, now=NOW)
    assert door.code == "202"


@pytest.mark.parametrize("text", ["3-201", "3幢201", "3栋2单元201", "３－２０１", "桂花新村3幢201室"])
def test_one_door_however_it_is_written(town, text):
    assert queries.find_place_by_address("BG/GH/", text) == town.door
    assert get_or_create_door(community=town.gh, text=text, by=SYSTEM, now=NOW) == town.door


def test_village_door_is_created_and_found(town):
    assert queries.find_place_by_address("BG/YX/", "六组1号") is None

    door = get_or_create_door(community=town.yx, text="六组1号", by=SYSTEM, now=NOW)
    assert (door.path, door.name) == ("BG/YX/6/1/", "6组1号")
    assert queries.find_place_by_address("BG/YX/", "6-1") == door
    assert queries.find_place_by_address("BG/YX/", "六组").code == "6"


def test_units_tell_doors_apart(town):
    first_entrance_door = get_or_create_door(community=town.gh, text="4幢1单元101", by=SYSTEM, now=NOW)

    assert queries.find_place_by_address("BG/GH/", "4-101") == first_entrance_door

    second_entrance_door = get_or_create_door(community=town.gh, text="4幢2单元101", by=SYSTEM, now=NOW)
    assert first_entrance_door != second_entrance_door
    assert queries.find_place_by_address("BG/GH/", "4-101") is None

    with pytest.raises(Refusal, match="单元"):
        get_or_create_door(community=town.gh, text="4-101", by=SYSTEM, now=NOW)
    assert queries.find_place_by_address("BG/GH/", "4-2-101") == second_entrance_door


def test_compounds_tell_buildings_apart(town):
    for code, name in (("A", "桂花苑"), ("B", "丹桂苑")):
        compound = make_place(town.yx, Kind.COMPOUND, code, name)
        make_place(compound, Kind.BUILDING, "8", "8幢")

    assert queries.find_place_by_address("BG/YX/", "8幢") is None
    assert queries.find_place_by_address("BG/YX/", "丹桂苑8幢").path == "BG/YX/B/8/"

    with pytest.raises(Refusal, match="小区"):
        get_or_create_door(community=town.yx, text="8-1", by=SYSTEM, now=NOW)


@pytest.mark.parametrize("text", ["99-1", "随便", "", "x" * 500, "3-" + "1" * 30])
def test_door_needs_an_existing_building(town, text):
    with pytest.raises(Refusal):
        get_or_create_door(community=town.gh, text=text, by=SYSTEM, now=NOW)


def test_rename_based_on_a_stale_version_is_refused(town):
    old_version = compute_place_version(town.gh)
    rename_place(place=town.gh, name="桂花社区", by=SYSTEM, now=NOW, based_on=old_version)
    with pytest.raises(Changed):
        rename_place(place=town.gh, name="金桂社区", by=SYSTEM, now=NOW, based_on=old_version)
    assert Place.objects.get(pk=town.gh.pk).name == "桂花社区"
    assert compute_place_version(town.gh) == old_version  # the old object, not the row
    assert compute_place_version(Place.objects.get(pk=town.gh.pk)) != old_version


def test_renaming_keeps_the_fields_that_are_not_given(town):
    rename_place(place=town.gh, name="桂花社区", name_en="Osmanthus", phone="000-1", by=SYSTEM, now=NOW)
    community = rename_place(place=town.gh, name="桂花社区", by=SYSTEM, now=NOW)
    assert (community.name_en, community.phone) == ("Osmanthus", "000-1")


def test_location_is_stored_and_validated(town):
    square = '{"type":"Polygon","coordinates":[[[120.1,30.1],[120.2,30.1],[120.2,30.2],[120.1,30.1]]]}'
    community = set_place_location(place=town.gh, lat_e7=301500000, lon_e7=1201500000, shape=square, by=SYSTEM, now=NOW)

    assert community.shape.startswith('{"type": "MultiPolygon"')

    invalid_points = (
        (301500000, None),  # no longitude
        (910000000, 0),  # 91° north
        (0, 1800000001),  # just past 180° east
    )
    for lat, lon in invalid_points:
        with pytest.raises(Refusal):
            set_place_location(place=town.gh, lat_e7=lat, lon_e7=lon, by=SYSTEM, now=NOW)
    with pytest.raises(Refusal):
        set_place_location(place=town.gh, lat_e7=1, lon_e7=1, shape="<svg>", by=SYSTEM, now=NOW)


def test_doors_are_not_found_by_passers_by(town):
    assert not queries.search_places("3幢201", viewer=ANONYMOUS).exists()
    assert queries.search_places("3 幢２０１", viewer=town.worker).get() == town.door
    assert not queries.search_places("  ", viewer=town.worker).exists()


def test_the_deepest_place_with_the_longest_codes_can_be_created(town):
    """Creating a place is refused if its path is longer than `LONGEST_PATH`. A code has at most 20 characters."""
    assert len(town.door.path) < actions.LONGEST_PATH

    compound = make_place(town.gh, Kind.COMPOUND, "C" * 20, "很长")
    house = make_place(compound, Kind.BUILDING, "B" * 20, "更长")
    door = make_place(house, Kind.DOOR, "D" * 20, "最长")
    assert door.path.count("/") == 5  # street, community, compound, building and door
