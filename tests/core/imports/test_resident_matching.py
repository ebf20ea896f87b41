"""Matching the rows of repeated residents' lists to stored records, whichever columns a list leaves out."""

from __future__ import annotations

from datetime import date
from typing import NamedTuple

import pytest

from mulin.core.gate import SYSTEM, Viewer
from mulin.core.imports.lists import import_list
from mulin.core.imports.plan import ImportPlan
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.people.actions import add_person, merge_people, record_departure
from mulin.core.people.models import Person
from mulin.core.places.models import Kind, Place
from mulin.core.spreadsheet import Sheet, read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping, list_unmapped_headings
from tests.core.street_setup import NOW, Street, build, make_place

pytestmark = pytest.mark.django_db
HEAD = "编号,姓名,门牌,电话,出生年份\n"
FIRST_ROW_LINE = 2  # line 1 holds the headings
ROLL = f"{HEAD}1,王秀兰,3-201,13800001234,1944\n2,李建国,3-202,13900005678,1951\n3,赵小明,3-301,13700002222,1980\n"


class Outcomes(NamedTuple):
    new: int = 0
    changed: int = 0
    same: int = 0


class StoredPerson(NamedTuple):
    name: str
    path: str
    phone: str
    birth_year: int | None


@pytest.fixture
def town() -> Street:
    return build()


def import_people(text: str, community: Place | None = None, by: Viewer = SYSTEM) -> ImportPlan:
    sheet = read_spreadsheet(text.encode())
    kind = IMPORT_TYPES["people"]
    return import_list(kind, sheet, guess_column_mapping(kind.fields, sheet.head), by=by, now=NOW, community=community)


def count_outcomes(plan: ImportPlan) -> Outcomes:
    assert plan.problems == []
    return Outcomes(plan.new, plan.changed, plan.same)


def read_people() -> dict[int, StoredPerson]:
    return {
        person.pk: StoredPerson(person.name, person.place_path, person.phone, person.birth_year)
        for person in Person.objects.all()
    }


def list_birth_years() -> list[int | None]:
    return [person.birth_year for person in read_people().values()]


def test_row_numbers_of_another_community_match_nobody(town: Street) -> None:
    make_place(town.yx, Kind.BUILDING, "2", "2组")
    import_people(ROLL, town.gh)
    people_before = read_people()

    plan = import_people(f"{HEAD}1,周大伯,2-101,,1939\n2,王秀兰,2-102,,1947\n3,李建国,2-3,,1951\n", town.yx)

    assert count_outcomes(plan) == Outcomes(new=3)
    assert {pk: read_people()[pk] for pk in people_before} == people_before


def test_renumbered_roll_changes_no_existing_record(town: Street) -> None:
    import_people(ROLL, town.gh)
    people_before = read_people()
    renumbered_roll = HEAD + (
        "1,甄三元,3-302,,1961\n"
        "2,王秀兰,3-201,13800001234,1944\n"
        "3,李建国,3-202,13900005678,1951\n"
        "4,赵小明,3-301,13700002222,1980\n"
    )

    plan = import_people(renumbered_roll, town.gh)

    assert count_outcomes(plan) == Outcomes(new=1, same=3)
    assert {pk: read_people()[pk] for pk in people_before} == people_before


@pytest.mark.parametrize("head", ["编号,姓名,电话", "姓名,电话", "姓名,门牌,电话", "姓名,出生年份,电话"])
def test_a_list_of_new_telephones_changes_nothing_else(town: Street, head: str) -> None:
    import_people(ROLL, town.gh)
    people_before = read_people()
    cells = {"编号": "2", "姓名": "李建国", "门牌": "", "出生年份": "", "电话": "13900009999"}

    row = ",".join(cells[heading] for heading in head.split(","))
    plan = import_people(f"{head}\n{row}\n", town.gh)
    assert count_outcomes(plan) == Outcomes(changed=1)

    pk = next(pk for pk, person in people_before.items() if person.name == "李建国")
    assert read_people() == {**people_before, pk: ("李建国", "BG/GH/3/202/", "13900009999", 1951)}


def test_what_an_earlier_version_brought_in_comes_in_unchanged(town: Street) -> None:
    import_people(ROLL, town.gh)
    # `source_key` is a person's number in a list, and `source_list` says which community's list that is. An earlier
    # version stored only the number.
    for number, person in enumerate(Person.objects.order_by("pk"), start=1):
        Person.objects.filter(pk=person.pk).update(source_key=str(number), source_list="")

    plan = import_people(ROLL, town.gh)
    assert count_outcomes(plan) == Outcomes(same=3)


def test_namesakes_of_one_year_with_different_phones_are_two_people(town: Street) -> None:
    text = "姓名,出生年份,电话\n王秀兰,1944,13800001234\n王秀兰,1944,13900005678\n"
    plan = import_people(text, town.gh)
    assert count_outcomes(plan) == Outcomes(new=2)

    plan = import_people(text, town.gh)
    assert count_outcomes(plan) == Outcomes(same=2)


def test_namesakes_at_one_door_need_confirmation(town: Street) -> None:
    plan = import_people("姓名,门牌\n王秀兰,3-201\n王秀兰,3-201\n", town.gh)

    assert [problem.line for problem in plan.problems] == [3]
    assert "填“不是”" in plan.problems[0].what

    import_people("姓名,门牌\n王秀兰,3-201\n", town.gh)
    plan = import_people("姓名,门牌,出生年份,同一位\n王秀兰,3-201,1970,不是\n", town.gh)
    assert count_outcomes(plan) == Outcomes(new=1)
    assert list_birth_years() == [None, 1970]

    # The 1944 row may or may not be the stored resident without a year of birth.
    plan = import_people("姓名,门牌,出生年份\n王秀兰,3-201,1944\n王秀兰,3-201,1970\n", town.gh)
    assert [problem.line for problem in plan.problems] == [2]

    plan = import_people("姓名,门牌,出生年份,同一位\n王秀兰,3-201,1944,是\n", town.gh)
    assert count_outcomes(plan) == Outcomes(changed=1)
    assert list_birth_years() == [1944, 1970]


def test_namesakes_at_one_door_with_different_phones_need_confirmation(town: Street) -> None:
    plan = import_people("姓名,门牌,电话\n王秀兰,3-201,13800001234\n王秀兰,3-201,13900005678\n", town.gh)
    assert [problem.line for problem in plan.problems] == [3]
    assert "“同一人”" in plan.problems[0].what

    import_people("姓名,门牌,电话\n王秀兰,3-201,13800001234\n", town.gh)
    plan = import_people("姓名,门牌,电话,同一位\n王秀兰,3-201,13900005678,不是\n", town.gh)
    assert count_outcomes(plan) == Outcomes(new=1)


def test_repeated_name_without_other_details_is_rejected(town: Street) -> None:
    text = "姓名,门牌\n王秀兰,\n王秀兰,\n李建国,\n"
    plan = import_people(text, town.gh)
    assert [problem.line for problem in plan.problems] == [2, 3]

    import_people(ROLL, town.gh)
    plan = import_people(text, town.gh)
    assert [problem.line for problem in plan.problems] == [2, 3]


def test_departed_resident_returns_only_after_confirmation(town: Street) -> None:
    import_people(ROLL, town.gh)
    record_departure(person=Person.objects.get(name="王秀兰"), on=date(2026, 11, 1), by=SYSTEM, now=NOW)
    plan = import_people(ROLL, town.gh)

    assert [(problem.line, problem.column) for problem in plan.problems] == [(2, "姓名")]
    assert "离开" in plan.problems[0].what

    plan = import_people("姓名,门牌,出生年份,同一位\n王秀兰,3-201,1944,是\n", town.gh)
    assert count_outcomes(plan) == Outcomes(changed=1)
    assert Person.objects.get(name="王秀兰").left_on is None


@pytest.mark.parametrize(
    ("head", "row"),
    [
        ("姓名,组,门牌号", "竺大伯,6,5"),
        ("姓名,村民小组,号", "竺大伯,六组,5号"),
        ("姓名,组,门牌号", "竺大伯,6,6-5"),
        ("居民姓名,家庭住址", "竺大伯,6组5号"),
        ("姓名,村,楼栋,室", "竺大伯,银杏村,6,5"),
    ],
)
def test_address_is_joined_from_several_columns(town: Street, head: str, row: str) -> None:
    plan = import_people(f"{head}\n{row}\n", town.yx)

    assert count_outcomes(plan) == Outcomes(new=1)
    assert Person.objects.get().place_path == "BG/YX/6/5/"


def test_building_entrance_and_door_in_three_columns(town: Street) -> None:
    plan = import_people("姓名,楼栋,单元,室\n王秀兰,4幢,2单元,101\n李建国,4,2,102\n", town.gh)

    assert count_outcomes(plan) == Outcomes(new=2)
    assert sorted(person.path for person in read_people().values()) == ["BG/GH/4/2-101/", "BG/GH/4/2-102/"]


def test_the_year_is_read_from_the_identity_card_which_is_not_kept(town: Street) -> None:
    identity_number = "330106194403051234"
    plan = import_people(f"姓名,身份证号\n王秀兰,{identity_number}\n李建国,330106********1234\n", town.gh)

    assert count_outcomes(plan) == Outcomes(new=2)
    assert list_birth_years() == [1944, None]
    assert identity_number not in str(list(Person.objects.values()))

    conflicting_plan = import_people(f"姓名,出生年份,身份证号\n王秀兰,1945,{identity_number}\n", town.gh)
    assert conflicting_plan.problems[0].column == "出生年份"


@pytest.mark.parametrize(
    ("row", "column", "words"),
    [
        ("王秀兰、李建国,3-201,,", "姓名", "每人填写一行"),
        ("王秀兰 李建国,3-201,,", "姓名", "每人填写一行"),
        ("王?,3-201,,", "姓名", "生僻字"),
        ("王秀兰,3-201,1944,", "电话", "出生年月"),
        ("王秀兰,3-201,,13800001234", "出生年份", "电话"),
        ("王秀兰,2026-03-12,,", "门牌", "3-12"),
    ],
)
def test_value_in_the_wrong_cell_is_reported(town: Street, row: str, column: str, words: str) -> None:
    plan = import_people(f"姓名,门牌,电话,出生年份\n{row}\n", town.gh)
    assert [problem.column for problem in plan.problems] == [column]
    assert words in plan.problems[0].what


@pytest.mark.parametrize("name", ["阿依古丽·买买提", "阿依古丽 买买提", "王 芳", "𠮷田", "周和平", "欧阳 娜娜"])
def test_spelling_variants_of_a_name_match_one_person(town: Street, name: str) -> None:
    plan = import_people(f"姓名,门牌\n{name},3-201\n", town.gh)
    assert count_outcomes(plan) == Outcomes(new=1)

    variant = name.replace("·", ".").replace(" ", "\N{IDEOGRAPHIC SPACE}")
    plan = import_people(f"姓名,门牌\n{variant},3-201\n", town.gh)
    assert count_outcomes(plan) == Outcomes(same=1)


def test_usual_heads_are_known() -> None:
    head = ("居民姓名", "所在社区", "家庭住址", "手机号码", "出生年月", "备注")
    sheet = read_spreadsheet(f"{','.join(head)}\n,,,,,\n".encode())
    mapping = guess_column_mapping(IMPORT_TYPES["people"].fields, head)

    assert list_unmapped_headings(sheet, mapping) == ["备注"]


def test_manually_registered_person_keeps_details_that_the_list_omits(town: Street) -> None:
    wang = add_person(name="王秀兰", place=town.door, phone="13800001234", birth_year=1944, by=SYSTEM, now=NOW)
    plan = import_people("姓名,门牌,电话,出生年份\n王秀兰,3幢,,\n", town.gh)

    assert count_outcomes(plan) == Outcomes(same=1)
    assert read_people() == {wang.pk: ("王秀兰", "BG/GH/3/201/", "13800001234", 1944)}


def test_preview_lists_the_changed_values(town: Street) -> None:
    import_people(ROLL, town.gh)
    plan = import_people("姓名,门牌,电话,出生年份\n李建国,4-101,13900005678,\n赵小明,3-301,13700009999,1980\n", town.gh)

    assert [(change.line, change.who, change.what, change.old, change.new) for change in plan.changes] == [
        (2, "李建国", "门牌", "3幢202", "4幢101"),
        (3, "赵小明", "电话", "137****2222", "13700009999"),
    ]


def test_person_on_the_rolls_of_two_communities_stays_one_after_merging(town: Street) -> None:
    make_place(town.yx, Kind.BUILDING, "2", "2组")
    import_people(ROLL, town.gh)
    second_roll = "姓名,门牌,电话,出生年份,同一位\n王秀兰,2-101,{phone},1944,{reply}\n"

    plan = import_people(second_roll.format(phone="13800001234", reply=""), town.yx)
    assert "电话或出生日期相同" in plan.problems[0].what

    plan = import_people(second_roll.format(phone="13800001234", reply="不是"), town.yx)
    assert count_outcomes(plan) == Outcomes(new=1)

    # After the merge, both rolls find the one record.
    kept_person, duplicate = Person.objects.filter(name="王秀兰").order_by("pk")
    merge_people(keep=kept_person, other=duplicate, by=SYSTEM, now=NOW)
    plan = import_people(second_roll.format(phone="13800001234", reply=""), town.yx)
    assert count_outcomes(plan) == Outcomes(same=1)

    plan = import_people(ROLL, town.gh)
    assert count_outcomes(plan) == Outcomes(same=3)

    # The second roll changes her phone, but not her home.
    plan = import_people(second_roll.format(phone="13800009999", reply=""), town.yx)
    assert count_outcomes(plan) == Outcomes(changed=1)
    assert read_people()[kept_person.pk] == ("王秀兰", "BG/GH/3/201/", "13800009999", 1944)


def test_a_second_home_is_no_way_to_a_record_of_another_community(town: Street) -> None:
    """Her merged record lies in GH. `town.stranger` is a worker of the village YX, where her duplicate was registered.

    His list may still name her, but cannot change her record.
    """
    make_place(town.yx, Kind.BUILDING, "2", "2组")
    kept_person, duplicate = (
        add_person(name="王秀兰", place=home, phone="13800001234", birth_year=1944, by=SYSTEM, now=NOW)
        for home in (town.door, town.at("2-101", town.yx))
    )
    merge_people(keep=kept_person, other=duplicate, by=SYSTEM, now=NOW)
    text = "姓名,门牌,电话,出生年份\n王秀兰,2-101,13800001234,1944\n"

    plan = import_people(text, town.yx, by=town.stranger)
    assert count_outcomes(plan) == Outcomes(same=1)

    plan = import_people(text.replace("13800001234", "13800009999"), town.yx, by=town.stranger)
    [problem] = plan.problems
    assert "其他社区" in problem.what
    assert read_people()[kept_person.pk] == ("王秀兰", "BG/GH/3/201/", "13800001234", 1944)


def test_a_list_that_is_written_in_parts_is_read_as_a_whole(town: Street) -> None:
    text = "姓名,出生年份,电话\n王秀兰,1944,13800001234\n王秀兰,1944,13900005678\n"
    sheet = read_spreadsheet(text.encode())
    kind = IMPORT_TYPES["people"]
    mapping = guess_column_mapping(kind.fields, sheet.head)
    for index in (0, 1):
        part = Sheet(sheet.head, sheet.lines[index : index + 1])
        plan = import_list(kind, part, mapping, by=SYSTEM, now=NOW, community=town.gh, whole=sheet)
        assert count_outcomes(plan) == Outcomes(new=1)


def test_two_entrances_do_not_share_a_door_registered_without_one(town: Street) -> None:
    import_people(ROLL, town.gh)
    roll = "姓名,门牌\n孙一,3-1-201\n孙二,3幢2单元201\n孙三,3-1-202\n"

    plan = import_people(roll, town.gh)
    assert count_outcomes(plan) == Outcomes(new=3)

    # ROLL registered the doors 201 and 202 without an entrance. The list has 202 in one entrance only, so that is the
    # stored door. It has 201 in two entrances, which cannot both be the stored door, so each becomes a new one.
    doors = Person.objects.filter(name__startswith="孙").values_list("name", "place__code")
    assert dict(doors) == {"孙一": "1-201", "孙二": "2-201", "孙三": "202"}

    plan = import_people(roll, town.gh)
    assert count_outcomes(plan) == Outcomes(same=3)


def test_a_word_in_place_of_a_name_is_not_registered(town: Street) -> None:
    invalid_names = ["租户", "无", "同上", "〃", "—", "13800001234", "张三和李四", "3幢", "王\x1b[31m芳"]
    invalid_names += [
        "其中党员1人",
        "填表人：张三",
        "2026年12月1日",
        "（公章）",
        "本表一式两份",
        "王*芳",
        "王芳13800001234",
    ]
    names = [*invalid_names, "张无忌", "李公章", "王和林", "李和平", "释空"]
    plan = import_people("姓名,门牌\n" + "".join(f"{name},3-201\n" for name in names), town.gh)

    assert [names[problem.line - FIRST_ROW_LINE] for problem in plan.problems] == invalid_names


def test_rows_marked_dead_or_moved_away_are_not_registered(town: Street) -> None:
    rows = ["孙一,已故,", "孙二,,2025年3月去世", "孙三（迁出）,,", "孙四,在住,独居", "孙五（大）,,"]
    plan = import_people("姓名,状态,备注\n" + "\n".join(rows), town.gh)

    assert [(problem.line, problem.what.split("。")[0]) for problem in plan.problems] == [
        (2, "本行的“状态”列填有“已故”"),
        (3, "本行的“备注”列填有“2025年3月去世”"),
        (4, "本行的“姓名”列填有“迁出”"),
    ]
    assert plan.new == 2


def test_the_name_is_blamed_for_a_status_only_if_it_holds_the_word(town: Street) -> None:
    plan = import_people("姓名,死亡日期\n孙一,2025-03-01\n孙二（迁出）,\n", town.gh)

    assert [(problem.column, problem.what.split("。")[0]) for problem in plan.problems] == [
        ("", "本行的“死亡日期”列填有“2025-03-01”"),
        ("姓名", "本行的“姓名”列填有“迁出”"),
    ]


def test_the_advice_on_a_status_word_asks_for_no_second_upload(town: Street) -> None:
    (problem,) = import_people("姓名,备注\n孙一,已迁出\n", town.gh).problems
    assert problem.what == "本行的“备注”列填有“已迁出”。请核对并修改，或在导入时选择其他处理方式。"


def test_death_is_read_in_a_longer_remark_and_in_a_column_of_its_own(town: Street) -> None:
    departed_rows = [
        "2025年3月去世，已销户,,",
        "已去世（2024）,,",
        "已搬至杭州,,",
        ",是,",
        ",,2025-03-01",
        "电话核实已死亡,,",
    ]
    rows = [*departed_rows, "独居,否,无"]
    lines = [f"孙{index},{row}\n" for index, row in enumerate(rows)]
    plan = import_people("姓名,备注,是否死亡,迁出日期\n" + "".join(lines), town.gh)

    refused_rows = [rows[problem.line - FIRST_ROW_LINE] for problem in plan.problems if "列填有" in problem.what]
    assert refused_rows == departed_rows


def test_ambiguous_cells_are_rejected_with_the_reason(town: Street) -> None:
    for text, words in (
        # 生产队 looks like a column of buildings but is not read, so the door has no building.
        ("姓名,生产队,门牌号\n孙一,4,3", "缺少楼栋"),
        # The column of floors (楼层) is not read, so the door's number must include its floor: 202 does, 01 does not.
        ("姓名,楼栋,楼层,房号\n孙一,3,2,01\n孙二,3,2,202", "缺少楼层"),
        ("姓名,门牌\n孙一,2025/3/12", "原值可能是 3-12"),
        ("姓名,出生年份\n孙一,1905-04-27", "转成了日期"),  # 1944 in a cell that shows dates
    ):
        [problem] = import_people(text, town.gh).problems
        assert words in problem.what, text


def list_remarks(text: str) -> list[str]:
    sheet = read_spreadsheet(text.encode())
    kind = IMPORT_TYPES["people"]
    return kind.remarks(sheet, guess_column_mapping(kind.fields, sheet.head))


def test_doors_that_may_have_lost_a_zero_are_pointed_out() -> None:
    # A spreadsheet turns door 3.10 into the number 3.1, so the first door with one or two decimals is pointed out.
    # A trailing zero that survived, as in 3.10, shows that the column was kept as text.
    assert "第 3 行的 3.1）" in list_remarks("门牌,姓名\n3.201,孙一\n3.1,孙二\n3.11,孙三\n")[0]
    assert list_remarks("门牌,姓名\n3.1,孙一\n3.10,孙二\n") == []
    assert list_remarks("门牌,姓名\n3.201,孙一\n") == []


def test_members_are_read_and_not_the_head_of_their_household(town: Street) -> None:
    plan = import_people("户主姓名,成员姓名,门牌\n孙一,孙二,3-201\n", town.gh)

    assert count_outcomes(plan) == Outcomes(new=1)
    assert list(Person.objects.filter(name__startswith="孙").values_list("name", flat=True)) == ["孙二"]


def test_a_number_below_a_heading_is_no_building(town: Street) -> None:
    plan = import_people("姓名,门牌,电话\n第四组,,\n孙一,3号,\n孙二,4-101,\n", town.gh)

    [problem] = plan.problems
    assert problem.line == 3
    assert "小标题" in problem.what


def test_another_entrance_in_a_later_list_does_not_join_strangers(town: Street) -> None:
    import_people(ROLL, town.gh)

    # 王秀兰 lives at 3-201, registered without an entrance. 3-2-201 may be her flat or another entrance's.
    plan = import_people("姓名,门牌\n孙二,3-2-201\n", town.gh)
    assert "登记时未填单元" in plan.problems[0].what

    # A list that puts her at 3-2-201 too shows that it is her flat.
    plan = import_people("姓名,门牌\n孙二,3-2-201\n王秀兰,3-2-201\n", town.gh)
    assert count_outcomes(plan) == Outcomes(new=1, same=1)


def test_answering_no_does_not_duplicate_a_person_without_birth_year(town: Street) -> None:
    import_people("姓名,门牌,电话\n王秀兰,3-201,13800001234\n", town.gh)
    head = "姓名,门牌,电话,出生年份,同一位\n"
    moved_row = "王秀兰,3-301,13800001234,1944,"
    [problem] = import_people(f"{head}{moved_row}不是\n", town.gh).problems

    assert "与已登记的" in problem.what

    plan = import_people(f"{head}{moved_row}是\n", town.gh)
    assert count_outcomes(plan) == Outcomes(changed=1)


def test_answering_no_registers_a_namesake_when_the_original_has_a_row_too(town: Street) -> None:
    import_people("姓名,门牌,电话\n王秀兰,3-201,13800001234\n", town.gh)
    text = "姓名,门牌,电话,同一位\n王秀兰,3-201,13800001234,\n王秀兰,3-301,13800001234,不是\n"
    plan = import_people(text, town.gh)

    assert count_outcomes(plan) == Outcomes(new=1, same=1)


def test_a_namesake_at_somebodys_former_door_is_asked_about_if_the_list_has_her_too(town: Street) -> None:
    import_people("姓名,门牌,出生年份\n张小红,3-201,1946\n张小红,3-301,2020\n", town.gh)
    import_people("姓名,门牌,出生年份,同一人\n张小红,3-202,1946,是\n", town.gh)

    outdated_plan = import_people("姓名,门牌\n张小红,3-201\n张小红,3-301\n", town.gh)
    assert count_outcomes(outdated_plan) == Outcomes(same=2)

    [problem] = import_people("姓名,门牌\n张小红,3-201\n张小红,3-202\n", town.gh).problems
    assert problem.line == FIRST_ROW_LINE
    assert "无法确定是哪位张小红" in problem.what

    import_people("姓名,门牌,出生年份,同一人\n张小红,3-201,2020,是\n张小红,3-202,1946,\n", town.gh)
    assert [(person.birth_year, person.path) for person in read_people().values()] == [
        (1946, "BG/GH/3/202/"),
        (2020, "BG/GH/3/201/"),
    ]


def test_a_row_with_somebodys_former_door_and_another_telephone_is_asked_about(town: Street) -> None:
    import_people("姓名,门牌,出生年份,电话\n张芳,3-201,1962,13900001111\n", town.gh)
    import_people("姓名,门牌,电话\n张芳,3-202,13900001111\n", town.gh)

    outdated_plan = import_people("姓名,门牌,电话\n张芳,3-201,13900001111\n", town.gh)
    assert count_outcomes(outdated_plan) == Outcomes(same=1)

    [problem] = import_people("姓名,门牌,电话\n张芳,3-201,13900002222\n", town.gh).problems
    assert "已有张芳（3幢202，1962 年生，139****1111）的档案，但门牌不同" in problem.what

    import_people("姓名,门牌,电话,同一人\n张芳,3-201,13900002222,否\n", town.gh)
    assert [(person.phone, person.path) for person in read_people().values()] == [
        ("13900001111", "BG/GH/3/202/"),
        ("13900002222", "BG/GH/3/201/"),
    ]
