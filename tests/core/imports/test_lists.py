from typing import NamedTuple

import pytest

from mulin.core.gate import SYSTEM
from mulin.core.groups.models import Group
from mulin.core.imports.lists import import_list
from mulin.core.imports.place_index import PlaceIndex
from mulin.core.imports.plan import Wrong
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.people.actions import add_person
from mulin.core.people.models import Household, Person
from mulin.core.places import queries
from mulin.core.places.actions import get_or_create_door
from mulin.core.places.models import Kind, Place
from mulin.core.refusals import Refusal
from mulin.core.spreadsheet import Sheet, SheetCell, SheetRow, read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping
from tests.core.street_setup import NOW, build, make_place

pytestmark = pytest.mark.django_db


@pytest.fixture
def town():
    return build()


def import_text(kind, text, by=SYSTEM, community=None):
    sheet = read_spreadsheet(text.encode())
    return import_list(
        IMPORT_TYPES[kind],
        sheet,
        guess_column_mapping(IMPORT_TYPES[kind].fields, sheet.head),
        by=by,
        now=NOW,
        community=community,
    )


def list_problem_cells(plan):
    """Return the line and the field of each problem.

    A field is named by its label, not by the list's heading: 社区 is reported as 社区或村 for people and as 所属社区
    for units, and 上级 as 上级地点.
    """
    return [(problem.line, problem.column) for problem in plan.problems]


class Counts(NamedTuple):
    new: int = 0
    changed: int = 0
    same: int = 0


def count_outcomes(plan):
    return Counts(plan.new, plan.changed, plan.same)


PEOPLE = (
    "姓名,社区,门牌,电话,出生年份\n"
    "王桂芳,GH,3幢201,13800001234,1944\n"
    "𠮷田👵,桂花新村,4-2-101,,\n"
    "阿依古丽·买买提,银杏村,六组1号,,1970\n"
)


def test_people_come_in_with_their_doors_and_households(town):
    plan = import_text("people", PEOPLE)

    assert count_outcomes(plan) == Counts(new=3)
    assert plan.problems == []

    people = {person.name: person for person in Person.objects.select_related("place", "household__door")}
    assert {name: person.place_path for name, person in people.items()} == {
        "王桂芳": "BG/GH/3/201/", "𠮷田": "BG/GH/4/2-101/", "阿依古丽·买买提": "BG/YX/6/1/",
    }  # fmt: skip
    assert people["王桂芳"].phone == "13800001234"
    assert all(person.household.door == person.place for person in people.values())


def test_the_same_list_again_makes_no_doubles(town):
    import_text("people", PEOPLE)

    plan = import_text("people", PEOPLE)
    assert count_outcomes(plan) == Counts(same=3)
    assert Person.objects.count() == 3
    assert Household.objects.count() == 3

    plan = import_text("people", PEOPLE.replace("13800001234", "13900001234"))
    assert count_outcomes(plan) == Counts(changed=1, same=2)
    assert Person.objects.get(name="王桂芳").phone == "13900001234"


def test_an_empty_cell_changes_nothing(town):
    import_text("people", PEOPLE)
    import_text("people", "姓名,社区,门牌,电话,出生年份\n王桂芳,GH,3-201,,\n")
    person = Person.objects.get(name="王桂芳")

    assert (person.phone, person.birth_year) == ("13800001234", 1944)


def test_list_number_identifies_a_person_after_a_move(town):
    import_text("people", "编号,姓名,社区,门牌\nA001,王桂芳,GH,3-201\n")
    plan = import_text("people", "编号,姓名,社区,门牌\nA001,王桂芳,GH,4-101\n")

    assert count_outcomes(plan) == Counts(changed=1)

    person = Person.objects.select_related("household__door").get()
    assert (person.place_path, person.household.door.path) == ("BG/GH/4/101/", "BG/GH/4/101/")


def test_a_number_with_another_name_is_asked_about(town):
    import_text("people", "编号,姓名,社区,门牌\nA001,王桂芳,GH,3-201\n")
    plan = import_text("people", "编号,姓名,社区,门牌\nA001,王桂英,GH,4-101\n")

    assert list_problem_cells(plan) == [(2, "姓名")]
    assert "王桂芳（3幢201）" in plan.problems[0].what

    plan = import_text("people", "编号,姓名,社区,门牌,同一位\nA001,王桂英,GH,4-101,是\n")
    assert count_outcomes(plan) == Counts(changed=1)
    assert Person.objects.get().name == "王桂英"


def test_who_was_registered_by_hand_is_not_doubled(town):
    wang = add_person(name="王桂芳", place=town.door, by=SYSTEM, now=NOW)
    plan = import_text("people", PEOPLE)

    assert count_outcomes(plan) == Counts(new=2, changed=1)

    wang.refresh_from_db()
    assert wang.phone == "13800001234"


def test_two_of_one_name_are_told_apart_by_year(town):
    for year in (1944, 1980):
        add_person(name="王桂芳", place=town.door, birth_year=year, by=SYSTEM, now=NOW)

    plan = import_text("people", PEOPLE)
    assert count_outcomes(plan) == Counts(new=2, changed=1)

    plan_without_year = import_text("people", "姓名,社区,门牌\n王桂芳,GH,3-201\n")
    assert list_problem_cells(plan_without_year) == [(2, "姓名")]


def test_every_error_is_reported_and_nothing_is_stored(town):
    plan = import_text(
        "people",
        "姓名,社区,门牌,电话,出生年份\n"
        "好的,GH,3-201,,\n"  # line 2 is valid
        ",GH,3-201,,\n"  # 3: no name
        f"{'长' * 500},GH,3-201,,\n"  # 4
        "甲,没有的社区,3-201,,\n"  # 5
        "乙,GH,99-1,,\n"  # 6: no such building
        "丙,GH,随便,,\n"  # 7
        "丁,GH,3-201,=cmd|x,\n"  # 8
        "戊,GH,3-201,,1899\n"  # 9
        "己,GH,3-201,,2999\n"  # 10
        "庚,GH,3-201,,去年\n"  # 11
        "辛,,3-201,,\n"  # 12: no community
        "好 的,GH,３幢２０１,,\n",  # 13: line 2 again, spelled differently
    )

    assert list_problem_cells(plan) == [
        (3, "姓名"), (4, "姓名"), (5, "社区或村"), (6, "门牌"), (7, "门牌"), (8, "电话"), (9, "出生年份"),
        (10, "出生年份"), (11, "出生年份"), (12, "社区或村"), (13, "姓名"),
    ]  # fmt: skip
    assert all(problem.what for problem in plan.problems)
    assert not Person.objects.exists()
    assert Place.objects.filter(kind=Kind.DOOR).count() == 1  # the town's own


@pytest.mark.parametrize(
    ("kind", "row", "columns"),
    [
        (
            "people",
            "姓名,社区,门牌,电话,出生年份\n,没有的,3-201,=cmd|x,去年\n",
            ["姓名", "社区或村", "电话", "出生年份"],
        ),
        ("people", "姓名,社区,门牌,电话,出生年份\n甲,GH,99-1,abc,2999\n", ["门牌", "电话", "出生年份"]),
        # A latitude without a longitude is reported at the empty 经度, before its range is checked.
        ("places", "类别,代号,名称,上级,纬度,经度\n社区,g1,,没有的,91,\n", ["代号", "名称", "上级地点", "经度"]),
        # The code and the parent are checked against the kind, so with an unknown kind they are not checked.
        ("places", "类别,代号,名称,上级,纬度,经度\n城堡,g1,,没有的,91,120\n", ["类别", "名称", "纬度"]),
        (
            "units",
            "名称,类别,社区,代号,电话,承接事项\n,帮派,没有的,,abc,也许\n",
            ["名称", "类别", "所属社区", "电话", "承接事项"],
        ),
    ],
)
def test_all_errors_of_a_row_are_reported_at_once(town, kind, row, columns):
    plan = import_text(kind, row)
    assert {line for line, _column in list_problem_cells(plan)} == {2}
    assert sorted(column for _line, column in list_problem_cells(plan)) == sorted(columns)
    assert all(problem.what.endswith("。") for problem in plan.problems)
    assert plan.rows == 1
    assert count_outcomes(plan) == Counts(new=0, changed=0, same=0)


def test_a_building_written_only_beside_its_first_household_is_asked_for(town):
    plan = import_text("people", "姓名,社区,楼栋,房号\n王桂芳,GH,3幢,201\n李国强,GH,,202\n赵秀英,GH,,3-203\n")
    assert list_problem_cells(plan) == [(3, "楼栋或组")]
    assert "请在每行补全" in plan.problems[0].what


def test_rows_that_do_not_say_belong_to_the_chosen_community(town):
    plan = import_text("people", "姓名\n王桂芳\n", community=town.gh)

    assert count_outcomes(plan) == Counts(new=1)
    assert Person.objects.get().place == town.gh


def import_numeric_phone(number, **options):
    """Import one resident whose telephone cell is typed as a number."""
    cells = (SheetCell("王"), SheetCell(number, number=True))
    sheet = Sheet(("姓名", "电话"), (SheetRow(2, cells),))
    return import_list(IMPORT_TYPES["people"], sheet, {"name": 0, "phone": 1}, by=SYSTEM, now=NOW, **options)


def test_numeric_phone_that_lost_its_leading_zero_is_refused():
    plan = import_numeric_phone("57188001234")

    # The community (社区或村) is a problem too, because neither the row nor the call names one.
    assert list_problem_cells(plan) == [(2, "社区或村"), (2, "电话")]
    assert "文本" in plan.problems[1].what


@pytest.mark.parametrize("number", ["13800001234", "88001234"])
def test_other_telephones_may_be_numbers(town, number):
    import_numeric_phone(number, community=town.gh)
    assert Person.objects.get().phone == number


def test_formulas_are_kept_as_text(town):
    import_text("people", "姓名,社区\n=cmd|' /C calc'!A0,GH\n")
    assert Person.objects.get().name == "=cmd|' /C calc'!A0"


def test_staff_import_only_into_their_own_community(town):
    """The worker and the secretary both belong to the community GH."""
    plan = import_text("people", PEOPLE, by=town.worker)
    assert list_problem_cells(plan) == [(4, "社区或村")]  # the resident of the village 银杏村
    assert "登记权限" in plan.problems[0].what

    # A unit without a place, and a new community, would both belong to the whole sub-district.
    plan = import_text("units", "名称,类别\n物业,物业\n", by=town.secretary)
    assert list_problem_cells(plan) == [(2, "所属社区")]

    plan = import_text("places", "类别,代号,名称\n社区,AB,新社区\n", by=town.secretary)
    assert list_problem_cells(plan) == [(2, "上级地点")]


def test_somebody_of_another_place_is_not_taken_over(town):
    import_text("people", "姓名,社区,电话\n王桂芳,YX,13800001234\n")
    head = "姓名,社区,电话,同一位\n"
    plan = import_text("people", f"{head}王桂芳,GH,13800001234,\n", by=town.worker)

    assert list_problem_cells(plan) == [(2, "姓名")]
    assert "银杏" not in plan.problems[0].what

    plan_as_same_person = import_text("people", f"{head}王桂芳,GH,13800001234,是\n", by=town.worker)
    assert list_problem_cells(plan_as_same_person) == [(2, "社区或村")]
    assert Person.objects.get().place == town.yx

    plan_as_namesake = import_text("people", f"{head}王桂芳,GH,13800001234,不是\n", by=town.worker)
    assert count_outcomes(plan_as_namesake) == Counts(new=1)


PLACES = (
    "类别,代号,名称,上级,英文名,纬度,经度\n"
    "街道,BG,百果街道,,,,\n"
    "社区,HT,荷塘社区,,Lotus Pond,30.1,120.2\n"
    "小区,A,荷塘苑,HT,,,\n"
    "楼栋,8,8幢,HT/A,,,\n"
    "户,101,8幢101,BG/HT/A/8,,,\n"
    "村,ZW,竹坞村,百果街道,,,\n"
    "组,2,2组,竹坞,,,\n"
)


def test_place_tree_is_imported_once_and_can_be_corrected(town):
    plan = import_text("places", PLACES)
    assert count_outcomes(plan) == Counts(new=6, same=1)  # the street is there already
    assert queries.find_place_by_address("BG/HT/", "荷塘苑8-101").path == "BG/HT/A/8/101/"

    lotus_pond = Place.objects.get(code="HT")
    assert (lotus_pond.lat_e7, lotus_pond.lon_e7) == (301000000, 1202000000)
    assert (lotus_pond.name_en, lotus_pond.parent) == ("Lotus Pond", town.street)

    plan = import_text("places", PLACES)
    assert count_outcomes(plan) == Counts(same=7)

    plan = import_text("places", PLACES.replace("荷塘苑", "荷花苑").replace("30.1", "30.2"))
    assert count_outcomes(plan) == Counts(changed=2, same=5)

    lotus_pond.refresh_from_db()
    assert lotus_pond.lat_e7 == 302000000
    assert Place.objects.get(path="BG/HT/A/").name == "荷花苑"


def test_places_are_imported_into_an_empty_database():
    plan = import_text("places", PLACES)

    assert count_outcomes(plan) == Counts(new=7)
    assert queries.find_subdistrict().name == "百果街道"


def test_invalid_places_are_reported_by_line(town):
    plan = import_text(
        "places",
        "类别,代号,名称,上级,纬度,经度\n"
        "城堡,AA,某处,,,\n"  # line 2: an unknown kind
        "社区,g1,某社区,,,\n"  # 3: an invalid code
        "社区,AB,,,,\n"  # 4: no name
        "楼栋,9,9幢,没有的,,\n"  # 5: an unknown parent
        "户,1,1号,GH,,\n"  # 6: a door directly under a community
        "村,GH,同码村,,,\n"  # 7: GH is a community, not a village
        "楼栋,9,9幢,GH,91,120\n"  # 8: beyond the pole
        "楼栋,9,9幢,GH,30,\n"  # 9: no longitude
        "楼栋,9,9幢,GH,,\n"  # 10 is valid
        "楼栋,9,又9幢,GH,,\n"  # 11: the code of line 10 again
        "小区,3,三幢变小区,GH,,\n",  # 12: 3 is a building, not an estate
    )

    assert list_problem_cells(plan) == [
        (2, "类别"), (3, "代号"), (4, "名称"), (5, "上级地点"), (6, "上级地点"), (7, "类别"), (8, "纬度"),
        (9, "经度"), (11, "代号"), (12, "类别"),
    ]  # fmt: skip
    assert not Place.objects.filter(code="9").exists()


UNITS = (
    "名称,类别,社区,代号,电话,办公时间,承接事项\n"
    "桂花物业,物业,GH,GH:property,0571-88001234,8-17,是\n"
    "水务所,辖区单位,,,,,\n"
    "邻里社团,社团,GH,,,,否\n"
)


def test_units_are_imported_once_and_can_be_corrected(town):
    plan = import_text("units", UNITS)
    assert count_outcomes(plan) == Counts(new=2, changed=1)  # 桂花物业 is there already

    plan = import_text("units", UNITS)
    assert count_outcomes(plan) == Counts(same=3)
    assert Group.objects.get(key="GH:property").phone == "0571-88001234"

    water_works = Group.objects.get(name="水务所")
    assert (water_works.place, water_works.answers) == (town.street, True)
    assert Group.objects.get(name="邻里社团").answers is False

    plan = import_text("units", UNITS.replace("8-17", "9-17"))
    assert count_outcomes(plan) == Counts(changed=1, same=2)


def test_invalid_units_are_reported_by_line(town):
    plan = import_text(
        "units",
        "名称,类别,社区,代号,电话,承接事项\n"
        "甲,帮派,GH,,,\n"  # line 2: an unknown kind
        f"{'长' * 500},物业,GH,,,\n"  # 3
        "乙,物业,没有的,,,\n"  # 4
        "丙,物业,GH,,abc,\n"  # 5
        "丁,物业,GH,,,也许\n"  # 6: neither yes nor no
        "戊,科室,GH,GH:property,,\n"  # 7: the key of a unit of another kind
        "己,物业,GH,,,\n"  # 8 is valid
        "己,物业,GH,,,\n"  # 9: line 8 again
        "庚,物业,3,,,\n",  # 10: a building's code for the community
    )

    assert list_problem_cells(plan) == [
        (2, "类别"), (3, "名称"), (4, "所属社区"), (5, "电话"), (6, "承接事项"), (7, "代号"), (9, "名称"),
        (10, "所属社区"),
    ]  # fmt: skip
    assert Group.objects.count() == 4  # the town's own


def test_a_fault_in_the_middle_leaves_nothing(town, monkeypatch):
    def raise_refusal(**_):
        raise Refusal("断电")

    monkeypatch.setattr("mulin.core.imports.roll.resident_changes.bulk_register_people", raise_refusal)
    with pytest.raises(Refusal):
        import_text("people", PEOPLE)
    assert Place.objects.filter(kind=Kind.DOOR).count() == 1  # the town's own


@pytest.mark.parametrize(
    "text",
    [
        # Stored:
        "3-201",
        "3幢201",
        "3栋1单元201",  # the same door, which was stored without an entrance
        "4-1-101",
        "4-2-101",
        "甲苑8-1",
        "4幢",  # a building
        # A new door:
        "4-3-101",
        # Refused:
        "4-101",  # two entrances have this door
        "8-1",  # two estates have this building
        "9-1",  # no such building
        "甲苑3幢",  # no such building in this estate
        "随便",  # no address
    ],
)
def test_place_index_resolves_addresses_like_the_database(town, text):
    """The town has the buildings 3 and 4, and the door 3-201.

    For a stored address, the index returns it as `home.place`. For a new door, `home.door` holds the parsed address
    and `home.path` the path that it will get. A refusal is `Wrong`, which names the import's `field`.
    """
    for code, name in (("A", "甲苑"), ("B", "乙苑")):
        compound = make_place(town.gh, Kind.COMPOUND, code, name)
        make_place(compound, Kind.BUILDING, "8", "8幢")

    for address in ("4-1-101", "4-2-101", "甲苑8-1"):
        town.at(address)  # creates the door

    place_index = PlaceIndex()
    try:
        home = place_index.resolve_address(place_index.find_place_by_name("GH"), text, field="door")
    except Wrong:
        home = None

    stored_place = queries.find_place_by_address("BG/GH/", text)

    is_refused = home is None
    is_known_to_index = not is_refused and home.door is None
    indexed_place = home.place if is_known_to_index else None
    assert indexed_place == stored_place

    # For an address that is not stored, both refuse it or both would make the same door.
    if is_refused:
        with pytest.raises(Refusal):
            get_or_create_door(community=town.gh, text=text, by=SYSTEM, now=NOW)
    elif not is_known_to_index:
        new_door = get_or_create_door(community=town.gh, text=text, by=SYSTEM, now=NOW)
        assert new_door.path == home.path


def test_long_list_needs_few_queries(town, django_assert_max_num_queries):
    rows = [f"居民{index},GH,3-{index + 300},1380000{index:04}\n" for index in range(1000)]
    text = "姓名,社区,门牌,电话\n" + "".join(rows)

    # SQLite takes 999 values a statement: some forty residents or doors, or seventy lines of their history.
    with django_assert_max_num_queries(112):
        plan = import_text("people", text)

    assert count_outcomes(plan) == Counts(new=1000)
