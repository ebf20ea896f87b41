"""Two lists that both count their rows from 1: the second never overwrites the first.

The community has the buildings 3幢 and 4幢, whose codes are 3 and 4. The door 3-201 is number 201 in building 3.
"""

from typing import NamedTuple

import pytest

from mulin.core.gate import SYSTEM
from mulin.core.groups.models import Group
from mulin.core.imports.lists import import_list
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.people.models import Person
from mulin.core.places.models import Place
from mulin.core.spreadsheet import read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping
from tests.core.street_setup import NOW, build

pytestmark = pytest.mark.django_db


class Outcome(NamedTuple):
    new: int
    changed: int
    same: int
    problems: tuple[str, ...] = ()


@pytest.fixture
def import_lines():
    community = build().gh

    def run(code, head, *rows):
        sheet = read_spreadsheet("\n".join((head, *rows)).encode())
        kind = IMPORT_TYPES[code]
        plan = import_list(
            kind, sheet, guess_column_mapping(kind.fields, sheet.head), by=SYSTEM, now=NOW, community=community
        )
        return Outcome(plan.new, plan.changed, plan.same, tuple(problem.what for problem in plan.problems))

    return run


@pytest.mark.parametrize("prefix", ["", "00", "A00"])  # the rows are numbered 1, 2 or 001, 002 or A001, A002
def test_residents_of_a_second_form_are_other_people(import_lines, prefix):
    head = "编号,姓名,门牌"
    import_lines("people", head, f"{prefix}1,王秀兰,3-201", f"{prefix}2,李建国,3-202")
    second_rows = (f"{prefix}1,赵小明,4-101", f"{prefix}2,孙玉梅,4-102")

    second_form = import_lines("people", head, *second_rows)
    assert second_form == Outcome(new=2, changed=0, same=0)

    repeated = import_lines("people", head, *second_rows)
    assert repeated == Outcome(new=0, changed=0, same=2)

    # Row 2 has another name, so this is not the first list again. The number 1 then does not prove that 王秀兰 has
    # moved, and her other door is asked about.
    third_form = import_lines("people", head, f"{prefix}1,王秀兰,4-301", f"{prefix}2,周大伯,4-302")
    assert "门牌不同" in third_form.problems[0]
    assert Person.objects.get(name="王秀兰").place_path == "BG/GH/3/201/"


def test_a_row_number_moves_a_resident_only_within_its_own_list(import_lines):
    head = "编号,姓名,门牌"
    import_lines("people", head, "1,王秀兰,3-201", "2,李建国,3-202")

    row_alone = import_lines("people", head, "1,王秀兰,4-301")
    assert "门牌不同" in row_alone.problems[0]

    whole_list = import_lines("people", head, "1,王秀兰,4-301", "2,李建国,3-202")
    assert whole_list == Outcome(new=0, changed=1, same=1)


def test_units_of_a_second_form_are_other_units(import_lines):
    head = "代号,名称,类别,电话"
    first_rows = ("1,青松超市,企业,88001111", "2,白云药房,企业,88002222")
    import_lines("units", head, *first_rows, "3,红叶饭店,企业,88003333")
    second_rows = ("1,金桥修车行,企业,", "2,蓝天干洗店,企业,")

    second_form = import_lines("units", head, *second_rows)
    assert second_form == Outcome(new=2, changed=0, same=0)

    repeated = import_lines("units", head, *second_rows)
    assert repeated == Outcome(new=0, changed=0, same=2)

    # The first form again, with three different changes to its third row.
    replaced = import_lines("units", head, *first_rows, "3,绿地花店,企业,88004444")
    assert "代号 3 已被红叶饭店使用" in replaced.problems[0]

    moved_down = import_lines("units", head, *first_rows, "3,绿地花店,企业,", "4,红叶饭店,企业,")
    assert moved_down == Outcome(new=1, changed=0, same=3)

    renamed_with_same_phone = import_lines("units", head, *first_rows, "3,红叶酒楼,企业,88003333")
    assert renamed_with_same_phone == Outcome(new=0, changed=1, same=2)

    names = Group.objects.filter(key__in=["1", "2", "3"]).order_by("key").values_list("name", flat=True)
    assert list(names) == ["青松超市", "白云药房", "红叶酒楼"]


def test_a_place_is_not_renamed_by_the_row_number_of_another_form(import_lines):
    """An estate's new name must contain the old one or be part of it; a building's must not have another number."""
    head = "类别,代号,名称"
    import_lines("places", head, "小区,1,桂花苑")

    other_estate = import_lines("places", head, "小区,1,翠竹苑")
    assert "代号 1 已被桂花苑使用" in other_estate.problems[0]

    other_building = import_lines("places", head, "楼栋,3,13幢")
    assert "代号 3 已被3幢使用" in other_building.problems[0]

    renamed = import_lines("places", head, "小区,1,桂花苑小区", "楼栋,3,3号楼", "楼栋,4,敬老楼")
    assert renamed == Outcome(new=0, changed=3, same=0)
    assert Place.objects.get(path="BG/GH/1/").name == "桂花苑小区"


@pytest.mark.parametrize(
    ("surnames", "door_count", "years"),
    [
        ("赵钱孙李周", 1, range(1936, 1944)),
        ("王" * 8, 1, range(1936, 1944)),
        ("赵钱孙李周吴", 3, range(1936, 1944)),
        ("赵钱", 1, [1936, 1936]),
    ],
    ids=["one_door", "one_surname", "three_doors", "two_of_one_year"],
)
def test_one_telephone_for_a_care_home_does_not_make_its_newcomers_ambiguous(import_lines, surnames, door_count, years):
    head = "姓名,门牌,出生年份,电话"
    given_names = ("春兰", "大海", "水根", "秋月", "冬青", "玉梅", "永康", "金宝")
    rows = []
    for index, surname in enumerate(surnames):
        door = f"3-20{index % door_count + 1}"
        rows.append(f"{surname}{given_names[index]},{door},{years[index]},0571-88001234")
    import_lines("people", head, *rows)

    newcomer = import_lines("people", head, "缪志强,3-201,1936,0571-88001234")
    assert newcomer == Outcome(new=1, changed=0, same=0)

    repeated = import_lines("people", head, *rows)
    assert repeated == Outcome(new=0, changed=0, same=len(rows))

    misspelt = import_lines("people", head, f"{surnames[0]}春蓝,3-201,1936,0571-88001234")
    assert f"{surnames[0]}春兰" in misspelt.problems[0]
