"""A residents' list creates the estates, buildings and doors that it names.

A place's path consists of codes: the street BG, the community GH, and then estate, building and door. A new estate's
code is made from the pinyin initials of its name, so 桂花园 is GHY, 人民路 is RML and 银河湾 is YHW.
"""

from __future__ import annotations

from dataclasses import replace

import pytest
from django.utils import timezone, translation

from mulin.core.gate import SYSTEM
from mulin.core.imports import history
from mulin.core.imports.lists import import_list, prepare_import_draft
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.imports.rejected_rows import strip_error_column
from mulin.core.imports.roll.columns import PEOPLE
from mulin.core.imports.undo import undoing
from mulin.core.people.models import Person
from mulin.core.places.actions import add_place
from mulin.core.places.models import Place
from mulin.core.places.queries import find_place_by_address
from mulin.core.spreadsheet import read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping
from tests.core.places.awkward_tree import plant_awkward_places

HOMES = {
    "桂花园3幢2单元201室": "BG/GH/GHY/3/2-201/",
    "杭州市西湖区百果街道桂花社区桂花园小区三栋1单元101": "BG/GH/GHY/3/1-101/",
    "3-2-202": "BG/GH/GHY/3/2-202/",  # 桂花园 is the only estate in the list that has a building 3
    "人民路12号": "BG/GH/RML/12/",
    "五号楼": "BG/GH/5/",
    "三组5号": "BG/GH/3/5/",
}
MIXED = "姓名,住址\n" + "".join(f"赵{name}兰,{home}\n" for name, home in zip("春夏秋冬梅竹", HOMES, strict=True))


@pytest.fixture(autouse=True)
def _community(db):
    by_and_now = {"by": SYSTEM, "now": timezone.now()}
    street = add_place(parent=None, kind="street", code="BG", name="百果街道", **by_and_now)
    add_place(parent=street, kind="community", code="GH", name="桂花社区", **by_and_now)


def prepare_draft(text, **given):
    sheet = read_spreadsheet(text.encode())
    community = Place.objects.get(code="GH")
    return prepare_import_draft(
        IMPORT_TYPES["people"],
        sheet,
        guess_column_mapping(PEOPLE, sheet.head),
        by=SYSTEM,
        community=community,
        given=given,
    )


def import_residents(text, **given):
    """Import the list, with `given` as the answers to its questions, and return the plan and the import's record."""
    draft = prepare_draft(text, **given)
    by_and_now = {"by": SYSTEM, "now": timezone.now()}
    source = history.create_import_record(kind="people", name="名单", data=text.encode(), **by_and_now)
    plan = import_list(
        IMPORT_TYPES["people"], draft.sheet, draft.mapped, community=draft.community, source=source, **by_and_now
    )
    history.mark_import_done(source)
    return plan, source


def list_homes():
    return list(Person.objects.order_by("pk").values_list("place_path", flat=True))


def test_one_address_column_makes_the_tree_once_and_is_undone():
    plan, source = import_residents(MIXED)

    assert plan.problems == []
    assert list_homes() == list(HOMES.values())
    assert find_place_by_address("BG/GH/", "人民路12号").name == "人民路12号"
    assert find_place_by_address("BG/GH/", "3组5号").name == "3组5号"

    second_plan, _source = import_residents(MIXED)
    assert second_plan.problems == []
    assert second_plan.same == 6
    # These are the street and the community (2), GHY with its building and three doors (5), RML with its door (2),
    # building 5 (1), and group 3 with its door (2).
    assert Place.objects.count() == 12

    undoing.undo_whole_import(source, by=SYSTEM, now=timezone.now())
    assert Place.objects.count() == 2  # the street and the community


def test_separate_columns_are_shown_as_a_tree():
    text = "姓名,小区,楼栋,单元,房号\n赵春兰,桂花园,3,2,201\n钱秋生,桂花园,3,2,201\n孙冬梅,桂花园,3,1,101\n"

    draft = prepare_draft(text)

    # Each building has its name, its units, its number of doors and its number of rows.
    assert draft.tree == [("桂花社区 · 桂花园", [("3幢", "1、2", 2, 3)])]


@pytest.mark.parametrize(("answer", "second_home"), [("same", "BG/GH/GHY/3/202/"), ("other", "BG/GH/GHYA/3/202/")])
def test_two_spellings_of_an_estate_are_asked_about(answer, second_home):
    text = "姓名,住址\n赵春兰,桂花园3幢201\n钱秋生,桂花院3幢202\n"
    (question,) = prepare_draft(text).open_questions
    import_residents(text, **{question.key: answer})

    assert list_homes() == ["BG/GH/GHY/3/201/", second_home]


def test_a_later_list_adds_a_building_only_when_told_to():
    import_residents("姓名,住址\n赵春兰,3-201\n")
    text = "姓名,住址\n钱秋生,33-201\n"

    plan, _source = import_residents(text)
    assert [problem.line for problem in plan.problems] == [2]

    import_residents(text, **{"buildings:GH": "create"})
    assert list_homes() == ["BG/GH/3/201/", "BG/GH/33/201/"]


@pytest.mark.parametrize(
    ("written", "names"),
    [
        ("人民路12号201室", ["人民路", "12号", "12号201"]),
        ("三号路12号", ["三号路", "三号路12号"]),
        ("人民路12-1号", ["人民路", "人民路12-1号"]),
        ("人民路100弄5号", ["人民路100弄", "人民路100弄5号"]),
        ("人民路100弄5号201室", ["人民路100弄", "5号", "5号201"]),
        ("人民路88号桂花园3幢201", ["桂花园", "3幢", "3幢201"]),
        ("人民路88号院3号楼2单元201", ["人民路88号院", "3号楼", "3号楼2单元201"]),
        ("桂花园二期A栋1502", ["桂花园二期", "A栋", "A栋1502"]),
        ("桂花园 3# 2-201", ["桂花园", "3号楼", "3号楼2单元201"]),
        ("王家庄第三村民小组12号", ["王家庄", "3组", "3组12号"]),
        ("敬老楼202室", ["敬老楼", "敬老楼202"]),
        ("都市花园3幢201", ["都市花园", "3幢", "3幢201"]),
        ("阳光城市花园东区3幢201", ["阳光城市花园东区", "3幢", "3幢201"]),
        ("西湖区人民路12号", ["人民路", "人民路12号"]),
        ("桂花园3幢2单元", ["桂花园", "3幢"]),
    ],
)
def test_an_address_makes_these_places_and_finds_them_again(written, names):
    text = f"姓名,住址\n赵春兰,{written}\n"

    plan, _source = import_residents(text)
    assert plan.problems == []
    _street, _community, *new_names = Place.objects.order_by("path").values_list("name", flat=True)
    assert new_names == names

    second_plan, _source = import_residents(text)
    assert second_plan.same == 1
    assert Place.objects.count() == 2 + len(names)


@pytest.mark.parametrize("written", ["201", "201室", "在外地", "3幢201、202", "12号", "1948"])
def test_what_is_no_address_makes_no_place(written):
    plan, _source = import_residents(f"姓名,住址\n赵春兰,{written}\n")

    assert [problem.line for problem in plan.problems] == [2]
    assert Place.objects.count() == 2


def test_an_estate_is_not_taken_for_its_second_phase():
    import_residents("姓名,住址\n赵春兰,桂花园二期3幢201\n")
    import_residents("姓名,住址\n钱秋生,桂花园3幢201\n", **{"buildings:GH": "create"})

    assert list_homes() == ["BG/GH/GHYE/3/201/", "BG/GH/GHY/3/201/"]
    assert find_place_by_address("BG/GH/", "桂花园3幢201").path == "BG/GH/GHY/3/201/"


def test_row_that_fits_two_estates_is_rejected_until_one_is_chosen():
    text = "姓名,住址\n赵春兰,桂花园3幢201\n钱秋生,银河湾3幢201\n孙冬梅,3-202\n"
    plan, _source = import_residents(text)
    assert [problem.line for problem in plan.problems] == [4]

    # The question's key has the possible estates, a 1 because they have a building of that number, and the community.
    import_residents(text, **{"estate:桂花园|银河湾:1:GH": "银河湾"})
    assert list_homes()[-1] == "BG/GH/YHW/3/202/"


def test_a_sheet_named_after_an_estate_is_asked_about():
    sheet = replace(read_spreadsheet("姓名,住址\n钱秋生,3-202\n".encode()), name="银河苑")
    community = Place.objects.get(code="GH")
    given = {"sheet:银河苑": "yes"}
    draft = prepare_import_draft(
        IMPORT_TYPES["people"], sheet, {"name": 0, "door": 1}, by=SYSTEM, community=community, given=given
    )

    assert draft.tree == [("桂花社区 · 银河苑", [("3幢", "", 1, 1)])]  # no units, one door, one row


def test_the_address_may_name_the_community():
    sheet = read_spreadsheet("姓名,住址\n赵春兰,百果街道桂花社区桂花园3幢201\n".encode())
    import_list(IMPORT_TYPES["people"], sheet, {"name": 0, "door": 1}, by=SYSTEM, now=timezone.now())
    assert list_homes() == ["BG/GH/GHY/3/201/"]


def test_the_parts_of_a_long_list_share_their_buildings():
    draft = prepare_draft("姓名,住址\n赵春兰,桂花园3幢201\n钱秋生,桂花园3幢202\n赵春兰,银河湾3幢201\n")
    for start in range(3):
        part = draft.sheet.slice_rows(start, start + 1)
        by_and_now = {"by": SYSTEM, "now": timezone.now()}
        plan = import_list(
            IMPORT_TYPES["people"], part, draft.mapped, community=draft.community, whole=draft.sheet, **by_and_now
        )
        assert plan.new

    assert list_homes() == ["BG/GH/GHY/3/201/", "BG/GH/GHY/3/202/", "BG/GH/YHW/3/201/"]


def test_a_ditto_is_the_address_of_the_row_above_but_not_across_a_gap():
    rows = "姓名,住址\n赵春兰,3幢201\n赵夏兰,同上\n赵秋兰,〃\n赵冬兰,3幢202\n,\n赵梅兰,同上\n"

    plan, _source = import_residents(rows)
    assert [problem.line for problem in plan.problems] == [7]

    rows_above_gap, _, _ = rows.partition("\n,\n")
    import_residents(rows_above_gap)
    assert list_homes() == ["BG/GH/3/201/", "BG/GH/3/201/", "BG/GH/3/201/", "BG/GH/3/202/"]


def test_a_ditto_in_returned_rows_is_not_filled_from_a_stranger():
    """An import hands its refused rows back in a file, with the reason in a column 哪里不对 ("what is wrong").

    Those rows need not have been neighbours in the original list. When the file is uploaded again, 同上 ("as above")
    is therefore refused.
    """
    rows = "姓名,住址,哪里不对\n赵春兰,3幢201,电话\n钱秋生,同上,电话\n"
    sheet = strip_error_column(read_spreadsheet(rows.encode()))
    community = Place.objects.get(code="GH")
    mapping = guess_column_mapping(PEOPLE, sheet.head)

    plan = import_list(IMPORT_TYPES["people"], sheet, mapping, by=SYSTEM, now=timezone.now(), community=community)

    assert [problem.line for problem in plan.problems] == [3]


def list_home_labels():
    return [person.place.exported_address for person in Person.objects.select_related("place").order_by("pk")]


def test_roads_and_house_numbers_in_columns_are_addresses():
    labels = {
        "人民路,18号,,,,": "人民路18号",
        "解放路,18,,,,": "解放路18号",
        "同上,18号之1,,,,": "解放路18-1号",
        "解放路,18A,,,,": "解放路18A号",
        "经三路,经三路18号,,,,": "经三路18号",
        "南门市场街,18,,,,": "南门市场街18号",
        "人民路,20,,,,201": "人民路20号201",
        "解放路,20,,,2,201室": "解放路20号2单元201",
        "人民路,30,,3,,201": "人民路30号3幢201",
        "解放路,30,,3,,201": "解放路30号3幢201",
        "人民路,88,桂花园,5,1,201": "桂花园5幢1单元201",
        ",,桂花园,5,1,202": "桂花园5幢1单元202",
    }
    rows = [f"赵{name},{cells}\n" for name, cells in zip("子丑寅卯辰巳午未申酉戌亥", labels, strict=True)]
    text = "姓名,街路巷,门牌号,小区,楼栋,单元,房号\n" + "".join(rows)
    assert list(prepare_draft(text).asked_questions) == ["buildings:GH"]

    plan, _source = import_residents(text)
    assert plan.problems == []
    assert list_home_labels() == list(labels.values())
    assert import_residents(text)[0].same == 12

    for language in ("zh-hans", "en"):
        with translation.override(language):
            rows = [f"{person.name},{person.place.title}\n" for person in Person.objects.all()]
        assert import_residents("姓名,门牌\n" + "".join(rows))[0].same == 12


def test_a_house_number_without_its_road_is_returned():
    plan, _source = import_residents("姓名,街路巷,门牌号\n赵春兰,人民路,18\n钱夏荷,,18\n")

    assert [(problem.line, problem.what) for problem in plan.problems] == [(3, "只有门牌号，请填写街路巷。")]


def test_a_road_beside_a_registered_building_moves_nobody():
    import_residents("姓名,门牌\n赵春兰,桂花园3幢201\n")

    plan, _source = import_residents("姓名,街路巷,楼栋,房号\n赵春兰,人民路,3,201\n")

    assert plan.same == 1


def test_a_list_of_printed_labels_finds_every_door_of_an_awkward_tree():
    plant_awkward_places(Place.objects.get(code="GH"))
    doors = list(Place.objects.filter(kind="door").order_by("path"))

    for language in ("zh-hans", "en"):
        with translation.override(language):
            rows = [f"居民{number},{door.title}\n" for number, door in enumerate(doors)]
        plan, _source = import_residents("姓名,门牌\n" + "".join(rows))

        assert plan.problems == []
        assert list_homes() == [door.path for door in doors]
