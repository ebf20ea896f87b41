"""Matching the rows of repeated residents' lists to stored records, whichever columns a list leaves out."""

from __future__ import annotations

from datetime import date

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
from tests.core.street_setup import NOW, Street, build, place

pytestmark = pytest.mark.django_db
HEAD = "编号,姓名,门牌,电话,出生年份\n"
ROLL = f"{HEAD}1,王秀兰,3-201,13800001234,1944\n2,李建国,3-202,13900005678,1951\n3,赵小明,3-301,13700002222,1980\n"


@pytest.fixture
def town() -> Street:
    return build()


def run(text: str, community: Place | None = None, by: Viewer = SYSTEM) -> ImportPlan:
    sheet = read_spreadsheet(text.encode())
    kind = IMPORT_TYPES["people"]
    return import_list(kind, sheet, guess_column_mapping(kind.fields, sheet.head), by=by, now=NOW, community=community)


def counts(plan: ImportPlan) -> tuple[int, int, int]:
    assert plan.problems == []
    return plan.new, plan.changed, plan.same


def people() -> dict[int, tuple[str, str, str, int | None]]:
    return {
        person.pk: (person.name, person.place_path, person.phone, person.birth_year) for person in Person.objects.all()
    }


def test_the_roll_of_another_community_counts_anew(town: Street) -> None:
    place(town.yx, Kind.BUILDING, "2", "2组")
    run(ROLL, town.gh)
    people_before = people()

    assert counts(run(f"{HEAD}1,周大伯,2-101,,1939\n2,王秀兰,2-102,,1947\n3,李建国,2-3,,1951\n", town.yx)) == (3, 0, 0)
    assert {pk: people()[pk] for pk in people_before} == people_before


def test_a_renumbered_roll_turns_nobody_into_her_neighbour(town: Street) -> None:
    run(ROLL, town.gh)
    people_before = people()
    again = HEAD + "1,甄三元,3-302,,1961\n" + "".join(f"{int(line[0]) + 1}{line[1:]}\n" for line in ROLL.split()[1:])

    assert counts(run(again, town.gh)) == (1, 0, 3)
    assert {pk: people()[pk] for pk in people_before} == people_before


@pytest.mark.parametrize("head", ["编号,姓名,电话", "姓名,电话", "姓名,门牌,电话", "姓名,出生年份,电话"])
def test_a_list_of_new_telephones_changes_nothing_else(town: Street, head: str) -> None:
    run(ROLL, town.gh)
    people_before = people()
    cells = {"编号": "2", "姓名": "李建国", "门牌": "", "出生年份": "", "电话": "13900009999"}

    assert counts(run(f"{head}\n{','.join(cells[name] for name in head.split(','))}\n", town.gh)) == (0, 1, 0)

    pk = next(pk for pk, row in people_before.items() if row[0] == "李建国")
    assert people() == {**people_before, pk: ("李建国", "BG/GH/3/202/", "13900009999", 1951)}


def test_what_an_earlier_version_brought_in_comes_in_unchanged(town: Street) -> None:
    run(ROLL, town.gh)
    for number, person in enumerate(Person.objects.order_by("pk"), start=1):
        Person.objects.filter(pk=person.pk).update(source_key=str(number), source_list="")

    assert counts(run(ROLL, town.gh)) == (0, 0, 3)


def test_two_of_one_name_and_year_without_doors_are_two(town: Street) -> None:
    text = "姓名,出生年份,电话\n王秀兰,1944,13800001234\n王秀兰,1944,13900005678\n"
    assert counts(run(text, town.gh)) == (2, 0, 0)
    assert counts(run(text, town.gh)) == (0, 0, 2)


def test_two_of_one_name_behind_one_door(town: Street) -> None:
    plan = run("姓名,门牌\n王秀兰,3-201\n王秀兰,3-201\n", town.gh)

    assert [problem.line for problem in plan.problems] == [3]
    assert "填“不是”" in plan.problems[0].what

    run("姓名,门牌\n王秀兰,3-201\n", town.gh)
    assert counts(run("姓名,门牌,出生年份,同一位\n王秀兰,3-201,1970,不是\n", town.gh)) == (1, 0, 0)
    assert [row[3] for row in people().values()] == [None, 1970]

    # The 1944 row may or may not be the stored resident without a year of birth.
    plan = run("姓名,门牌,出生年份\n王秀兰,3-201,1944\n王秀兰,3-201,1970\n", town.gh)
    assert [problem.line for problem in plan.problems] == [2]
    assert counts(run("姓名,门牌,出生年份,同一位\n王秀兰,3-201,1944,是\n", town.gh)) == (0, 1, 0)
    assert [row[3] for row in people().values()] == [1944, 1970]


def test_two_of_one_name_behind_one_door_with_two_telephones(town: Street) -> None:
    plan = run("姓名,门牌,电话\n王秀兰,3-201,13800001234\n王秀兰,3-201,13900005678\n", town.gh)
    assert [problem.line for problem in plan.problems] == [3]
    assert "同一位" in plan.problems[0].what

    run("姓名,门牌,电话\n王秀兰,3-201,13800001234\n", town.gh)
    assert counts(run("姓名,门牌,电话,同一位\n王秀兰,3-201,13900005678,不是\n", town.gh)) == (1, 0, 0)


def test_a_name_that_stands_there_twice_and_alone_is_nobody(town: Street) -> None:
    text = "姓名,门牌\n王秀兰,\n王秀兰,\n李建国,\n"
    assert [problem.line for problem in run(text, town.gh).problems] == [2, 3]

    run(ROLL, town.gh)
    assert [problem.line for problem in run(text, town.gh).problems] == [2, 3]


def test_who_left_comes_back_when_the_list_is_confirmed(town: Street) -> None:
    run(ROLL, town.gh)
    record_departure(person=Person.objects.get(name="王秀兰"), on=date(2026, 11, 1), by=SYSTEM, now=NOW)
    plan = run(ROLL, town.gh)

    assert [(problem.line, problem.column) for problem in plan.problems] == [(2, "姓名")]
    assert "离开" in plan.problems[0].what
    assert counts(run("姓名,门牌,出生年份,同一位\n王秀兰,3-201,1944,是\n", town.gh)) == (0, 1, 0)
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
def test_a_door_in_several_columns(town: Street, head: str, row: str) -> None:
    assert counts(run(f"{head}\n{row}\n", town.yx)) == (1, 0, 0)
    assert Person.objects.get().place_path == "BG/YX/6/5/"


def test_building_entrance_and_door_in_three_columns(town: Street) -> None:
    assert counts(run("姓名,楼栋,单元,室\n王秀兰,4幢,2单元,101\n李建国,4,2,102\n", town.gh)) == (2, 0, 0)
    assert sorted(row[1] for row in people().values()) == ["BG/GH/4/2-101/", "BG/GH/4/2-102/"]


def test_the_year_is_read_from_the_identity_card_which_is_not_kept(town: Street) -> None:
    identity_number = "330106194403051234"
    assert counts(run(f"姓名,身份证号\n王秀兰,{identity_number}\n李建国,330106********1234\n", town.gh)) == (2, 0, 0)
    assert [row[3] for row in people().values()] == [1944, None]
    assert identity_number not in str(list(Person.objects.values()))
    assert run(f"姓名,出生年份,身份证号\n王秀兰,1945,{identity_number}\n", town.gh).problems[0].column == "出生年份"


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
def test_what_stands_in_the_wrong_cell_is_named(town: Street, row: str, column: str, words: str) -> None:
    plan = run(f"姓名,门牌,电话,出生年份\n{row}\n", town.gh)
    assert [problem.column for problem in plan.problems] == [column]
    assert words in plan.problems[0].what


@pytest.mark.parametrize("name", ["阿依古丽·买买提", "阿依古丽 买买提", "王 芳", "𠮷田", "周和平", "欧阳 娜娜"])
def test_one_name_is_one_person(town: Street, name: str) -> None:
    assert counts(run(f"姓名,门牌\n{name},3-201\n", town.gh)) == (1, 0, 0)
    assert counts(run(f"姓名,门牌\n{name.replace('·', '.').replace(' ', '　')},3-201\n", town.gh)) == (0, 0, 1)


def test_usual_heads_are_known() -> None:
    head = ("居民姓名", "所在社区", "家庭住址", "手机号码", "出生年月", "备注")
    sheet = read_spreadsheet(f"{','.join(head)}\n,,,,,\n".encode())
    assert list_unmapped_headings(sheet, guess_column_mapping(IMPORT_TYPES["people"].fields, head)) == ["备注"]


def test_who_was_written_down_by_hand_keeps_what_the_list_does_not_say(town: Street) -> None:
    wang = add_person(name="王秀兰", place=town.door, phone="13800001234", birth_year=1944, by=SYSTEM, now=NOW)
    assert counts(run("姓名,门牌,电话,出生年份\n王秀兰,3幢,,\n", town.gh)) == (0, 0, 1)
    assert people() == {wang.pk: ("王秀兰", "BG/GH/3/201/", "13800001234", 1944)}


def test_the_preview_says_what_of_hers_changes(town: Street) -> None:
    run(ROLL, town.gh)
    plan = run("姓名,门牌,电话,出生年份\n李建国,4-101,13900005678,\n赵小明,3-301,13700009999,1980\n", town.gh)

    assert [(change.line, change.who, change.what, change.old, change.new) for change in plan.changes] == [
        (2, "李建国", "门牌", "3幢202", "4幢101"),
        (3, "赵小明", "电话", "137****2222", "13700009999"),
    ]


def test_who_is_on_the_rolls_of_two_communities_is_one_person(town: Street) -> None:
    place(town.yx, Kind.BUILDING, "2", "2组")
    run(ROLL, town.gh)
    second_roll = "姓名,门牌,电话,出生年份,同一位\n王秀兰,2-101,13800001234,1944,"

    assert "电话或出生日期相同" in run(f"{second_roll}\n", town.yx).problems[0].what
    assert counts(run(f"{second_roll}不是\n", town.yx)) == (1, 0, 0)

    kept_person, duplicate = Person.objects.filter(name="王秀兰").order_by("pk")
    merge_people(keep=kept_person, other=duplicate, by=SYSTEM, now=NOW)
    assert counts(run(f"{second_roll}\n", town.yx)) == (0, 0, 1)
    assert counts(run(ROLL, town.gh)) == (0, 0, 3)
    assert counts(run(f"{second_roll}\n".replace("1234,", "9999,"), town.yx)) == (0, 1, 0)
    assert people()[kept_person.pk] == ("王秀兰", "BG/GH/3/201/", "13800009999", 1944)


def test_a_second_home_is_no_way_to_a_record_of_another_community(town: Street) -> None:
    place(town.yx, Kind.BUILDING, "2", "2组")
    kept_person, duplicate = (
        add_person(name=name, place=home, phone="13800001234", birth_year=1944, by=SYSTEM, now=NOW)
        for name, home in (("王秀兰", town.door), ("王秀兰", town.at("2-101", town.yx)))
    )
    merge_people(keep=kept_person, other=duplicate, by=SYSTEM, now=NOW)
    text = "姓名,门牌,电话,出生年份\n王秀兰,2-101,13800001234,1944\n"

    assert counts(run(text, town.yx, by=town.stranger)) == (0, 0, 1)

    plan = run(text.replace("1234", "9999"), town.yx, by=town.stranger)
    assert ["其他社区" in problem.what for problem in plan.problems] == [True]
    assert people()[kept_person.pk] == ("王秀兰", "BG/GH/3/201/", "13800001234", 1944)


def test_a_list_that_is_written_in_parts_is_read_as_a_whole(town: Street) -> None:
    text = "姓名,出生年份,电话\n王秀兰,1944,13800001234\n王秀兰,1944,13900005678\n"
    sheet = read_spreadsheet(text.encode())
    kind = IMPORT_TYPES["people"]
    mapping = guess_column_mapping(kind.fields, sheet.head)
    for index in (0, 1):
        part = Sheet(sheet.head, sheet.lines[index : index + 1])
        assert counts(import_list(kind, part, mapping, by=SYSTEM, now=NOW, community=town.gh, whole=sheet)) == (1, 0, 0)


def test_two_entrances_do_not_share_a_door_registered_without_one(town: Street) -> None:
    run(ROLL, town.gh)
    roll = "姓名,门牌\n孙一,3-1-201\n孙二,3幢2单元201\n孙三,3-1-202\n"

    assert counts(run(roll, town.gh)) == (3, 0, 0)

    doors = Person.objects.filter(name__startswith="孙").values_list("name", "place__code")
    assert dict(doors) == {"孙一": "1-201", "孙二": "2-201", "孙三": "202"}
    assert counts(run(roll, town.gh)) == (0, 0, 3)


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
    plan = run("姓名,门牌\n" + "".join(f"{name},3-201\n" for name in names), town.gh)

    assert [names[problem.line - 2] for problem in plan.problems] == invalid_names


def test_who_the_list_calls_dead_or_gone_is_not_registered(town: Street) -> None:
    rows = ["孙一,已故,", "孙二,,2025年3月去世", "孙三（迁出）,,", "孙四,在住,独居", "孙五（大）,,"]
    plan = run("姓名,状态,备注\n" + "\n".join(rows), town.gh)

    assert [(problem.line, problem.what.split("。")[0]) for problem in plan.problems] == [
        (2, "本行填有“已故”"),
        (3, "本行填有“2025年3月去世”"),
        (4, "本行填有“迁出”"),
    ]
    assert plan.new == 2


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
    plan = run(
        "姓名,备注,是否死亡,迁出日期\n" + "".join(f"孙{index},{row}\n" for index, row in enumerate(rows)), town.gh
    )

    assert [rows[problem.line - 2] for problem in plan.problems if "本行填有" in problem.what] == departed_rows


def test_what_cannot_be_meant_as_it_stands_is_sent_back(town: Street) -> None:
    for text, words in (
        ("姓名,生产队,门牌号\n孙一,4,3", "缺少楼栋"),
        ("姓名,楼栋,楼层,房号\n孙一,3,2,01\n孙二,3,2,202", "缺少楼层"),
        ("姓名,门牌\n孙一,2025/3/12", "原值可能是 3-12"),
        ("姓名,出生年份\n孙一,1905-04-27", "转成了日期"),  # 1944 in a cell that shows dates
    ):
        assert [words in problem.what for problem in run(text, town.gh).problems] == [True], text


def told(text: str) -> list[str]:
    sheet = read_spreadsheet(text.encode())
    kind = IMPORT_TYPES["people"]
    return kind.remarks(sheet, guess_column_mapping(kind.fields, sheet.head))


def test_doors_that_may_have_lost_a_nought_are_pointed_out() -> None:
    assert "第 3 行的 3.1）" in told("门牌,姓名\n3.201,孙一\n3.1,孙二\n3.11,孙三\n")[0]
    assert told("门牌,姓名\n3.1,孙一\n3.10,孙二\n") == told("门牌,姓名\n3.201,孙一\n") == []


def test_members_are_read_and_not_the_head_of_their_household(town: Street) -> None:
    assert counts(run("户主姓名,成员姓名,门牌\n孙一,孙二,3-201\n", town.gh)) == (1, 0, 0)
    assert list(Person.objects.filter(name__startswith="孙").values_list("name", flat=True)) == ["孙二"]


def test_a_number_below_a_heading_is_no_building(town: Street) -> None:
    plan = run("姓名,门牌,电话\n第四组,,\n孙一,3号,\n孙二,4-101,\n", town.gh)
    assert [(problem.line, "小标题" in problem.what) for problem in plan.problems] == [(3, True)]


def test_another_entrance_in_a_later_list_does_not_join_strangers(town: Street) -> None:
    run(ROLL, town.gh)
    assert "没有单元" in run("姓名,门牌\n孙二,3-2-201\n", town.gh).problems[0].what
    assert counts(run("姓名,门牌\n孙二,3-2-201\n王秀兰,3-2-201\n", town.gh)) == (1, 0, 1)


def test_no_does_not_double_somebody_who_has_no_year_of_birth(town: Street) -> None:
    run("姓名,门牌,电话\n王秀兰,3-201,13800001234\n", town.gh)
    head = "姓名,门牌,电话,出生年份,同一位\n"
    moved_row = "王秀兰,3-301,13800001234,1944,"
    [problem] = run(f"{head}{moved_row}不是\n", town.gh).problems

    assert "与已登记的" in problem.what
    assert counts(run(f"{head}{moved_row}是\n", town.gh)) == (0, 1, 0)


def test_no_registers_a_namesake_of_somebody_who_has_her_own_row(town: Street) -> None:
    run("姓名,门牌,电话\n王秀兰,3-201,13800001234\n", town.gh)
    text = "姓名,门牌,电话,同一位\n王秀兰,3-201,13800001234,\n王秀兰,3-301,13800001234,不是\n"
    assert counts(run(text, town.gh)) == (1, 0, 1)
