"""A grid worker's own sheet: households, flats, contacts and remarks, and an older copy of it imported again."""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.utils import timezone

from mulin.core.people.models import Change, Dwelling, Household, MarkKind, Person
from mulin.core.places.models import Place
from mulin.core.records import retention
from tests.new_street import finish_import, undo_import
from tests.new_street import street as street  # noqa: PLC0414 - a fixture
from tests.roll_pages import (
    add_neighbouring_community,
    get_person,
    import_list,
    open_door,
    open_record,
    preview_list,
    read_columns,
    read_households,
    save_cell,
)

# Flat 501 has two households: H1 is its owner 禹大成 with his wife, and H2 is their tenant 冉来顺. Flat 502 is let by
# 钱有房, and flat 503 is empty and belongs to 孙远. The last five columns are schooling (学历), number plate (车牌号),
# an emergency contact, that contact's telephone, and a remark. 冉来顺 has his contact's name and number in one cell.
SHEET = """\
序号,网格,楼栋,房号,房屋性质,房东,房东电话,户号,姓名,与户主关系,性别,出生日期,联系电话,备用电话,户籍类别,户口性质,学历,车牌号,紧急联系人,紧急联系电话,备注
1,1,3,501,自住,,,H1,禹大成,户主,男,1950-03-08,13800000001,88001234,本地户籍,城镇,初中,,禹梅（女儿）,13800000003,耳背
2,1,3,501,自住,,,H1,柯秀云,配偶,女,1951-04-09,,,本地户籍,城镇,小学,,,,
3,1,3,501,租住,禹大成,,H2,冉来顺,户主,男,1985-05-10,13800000002,,流动人口,农村,高中,浙A12345,冉英 13800000004,,晚归
4,1,3,502,出租,钱有房,13800000009,H3,罗小军,户主,男,1992-06-11,,,流动人口,农村,本科,,,,
5,1,3,503,空置,孙远,13800000008,,,,,,,,,,,,,,
"""
OLD_ROW = "姓名,门牌,出生年份,电话,与户主关系,备注\n甄一心,3-901,1950,13800000001,户主,白天在家\n"


def read_dwellings():
    dwellings = Dwelling.objects.order_by("door__path")
    rows = []
    for dwelling in dwellings:
        owner = (dwelling.owner.name, dwelling.owner.phone) if dwelling.owner else None
        rows.append((dwelling.door.name, dwelling.use, owner))
    return rows


def test_a_grid_sheet_comes_in_with_nothing_dropped_unasked(street):
    preview = preview_list(street, SHEET)
    assert "请确认 2 项" in preview.text

    preview = preview.submit(do="check", column_16="新建自定义列", column_17="新建自定义列")
    assert not MarkKind.objects.exists()
    finish_import(preview)

    schooling, plate = MarkKind.objects.order_by("pk").values_list("code", flat=True)
    assert read_households("501") == [("H1", {"禹大成": "head", "柯秀云": "spouse"}), ("H2", {"冉来顺": "head"})]
    assert read_columns("禹大成") == {
        schooling: "初中",
        "contact": "禹梅（女儿）",
        "contact_phone": "13800000003",
        "second_phone": "88001234",
        "remark": "耳背",
    }
    assert read_columns("冉来顺") == {
        schooling: "高中",
        plate: "浙A12345",
        "contact": "冉英",
        "contact_phone": "13800000004",
        "remark": "晚归",
    }
    newcomer = get_person("冉来顺")
    assert (newcomer.hukou_kind, newcomer.hukou_area) == ("newcomer", "rural")
    assert read_dwellings() == [
        ("3幢501", "let", ("禹大成", "13800000001")),  # one tenant's row is enough, even if the owner lives there too
        ("3幢502", "let", ("钱有房", "13800000009")),
        ("3幢503", "empty", ("孙远", "13800000008")),
    ]


def test_the_same_sheet_again_changes_nothing_and_the_first_is_undone_whole(street):
    result_page = import_list(street, SHEET)
    repeated_preview = preview_list(street, SHEET)
    assert repeated_preview.response.context["plan"].same == 5

    undo_import(result_page)

    assert Person.records.count() == Household.objects.count() == 11  # those that the street began with
    assert not Dwelling.objects.exists()
    assert not Place.objects.filter(name__startswith="3幢5").exists()


def test_the_undo_restores_the_telephone_numbers_of_owners(street):
    heading = "姓名,门牌,房东,房东电话\n"
    import_list(street, f"{heading}罗小军,3-502,钱有房,13800000009\n禹大成,3-501,,\n")
    result_page = import_list(street, f"{heading}罗小军,3-502,钱有房,13700000003\n冉来顺,3-501,禹大成,13700000004\n")
    phones = Person.records.filter(name__in=["钱有房", "禹大成"]).values_list("name", "phone")
    assert dict(phones) == {"钱有房": "13700000003", "禹大成": "13700000004"}

    undo_import(result_page)

    assert dict(phones.all()) == {"钱有房": "13800000009", "禹大成": ""}


def test_a_later_list_splits_a_stored_household_and_the_undo_joins_it_again(street):
    import_list(street, "姓名,门牌,出生年份\n禹大成,3-501,1950\n冉来顺,3-501,1985\n")

    result_page = import_list(street, "户号,姓名,门牌,出生年份\nH1,禹大成,3-501,1950\nH2,冉来顺,3-501,1985\n")
    assert read_households("501") == [("H1", {"禹大成": ""}), ("H2", {"冉来顺": ""})]

    undo_import(result_page)
    assert read_households("501") == [("", {"禹大成": "", "冉来顺": ""})]


@pytest.mark.parametrize(
    "table",
    [
        "姓名,门牌,与户主关系\n禹大成,3-501,户主\n柯秀云,3-501,配偶\n冉来顺,3-501,户主\n冉小满,3-501,子\n",
        "户主姓名,姓名,门牌,与户主关系\n禹大成,禹大成,3-501,户主\n禹大成,柯秀云,3-501,配偶\n冉来顺,冉来顺,3-501,户主\n冉来顺,冉小满,3-501,子\n",
    ],
)
def test_two_heads_at_a_door_are_two_households(street, table):
    import_list(street, table)

    assert read_households("501") == [
        ("", {"禹大成": "head", "柯秀云": "spouse"}),
        ("", {"冉来顺": "head", "冉小满": "son"}),
    ]


def test_a_remark_that_mentions_a_diagnosis_is_stored(street):
    import_list(street, "姓名,门牌,备注\n甄一心,3-901,有高血压，药在床头\n")

    assert list(read_columns("甄一心").values()) == ["有高血压，药在床头"]


def test_a_bare_diagnosis_is_named_and_not_stored(street):
    preview = preview_list(street, "姓名,门牌,备注\n甄一心,3-901,高血压\n")

    assert "无法导入：高血压" in preview.text
    preview = preview.submit(**preview.choose("继续导入，忽略这些内容"), do="check")
    finish_import(preview)
    assert read_columns("甄一心") == {}


def test_a_new_row_that_says_he_died_is_stored_as_a_death(street):
    preview = preview_list(street, "姓名,门牌,状态\n甄一心,3-901,已去世\n禹二喜,3-902,\n")

    preview = preview.submit(**preview.choose("导入，并登记为已迁出或去世"), do="check")
    finish_import(preview)

    assert get_person("甄一心").died


def correct_everything(street):
    """Import OLD_ROW, then correct its name, door, telephone and remark on the desk's pages."""
    import_list(street, OLD_ROW)
    open_record(street, "甄一心", "edit/").submit(name="甄一新", door="3-902", phone="13800000002")
    people_page = street.open("/desk/people/", "worker")
    save_cell(people_page, "甄一新", "mark.remark", "周末在家", was="白天在家")


def test_an_older_list_keeps_the_corrected_name_door_telephone_and_remark(street):
    correct_everything(street)

    preview = preview_list(street, OLD_ROW + "禹二喜,3-903,1990,,,\n")
    assert "4 处内容已在档案中修改过，未按名单更新" in preview.text
    finish_import(preview)

    person = get_person("甄一新")
    assert (person.place.name, person.phone) == ("3幢902", "13800000002")
    assert read_columns("甄一新") == {"remark": "周末在家"}
    assert not Person.objects.filter(name="甄一心").exists()


def test_the_worker_can_say_that_the_list_is_newer(street):
    correct_everything(street)
    preview = preview_list(street, OLD_ROW)

    preview = preview.submit(**preview.choose("名单较新"), do="check")
    finish_import(preview)

    person = get_person("甄一心")
    assert (person.place.name, person.phone) == ("3幢901", "13800000001")
    assert read_columns("甄一心") == {"remark": "白天在家"}


def test_an_older_list_does_not_undo_a_newer_one(street):
    import_list(street, OLD_ROW)
    import_list(street, OLD_ROW.replace("13800000001", "13800000002"))

    import_list(street, OLD_ROW)

    assert get_person("甄一心").phone == "13800000002"
    # The old number is recognised by a keyed hash. The number itself is kept only for a month's undo.
    category = retention.find_retention_category("people.replaced_phones")
    assert retention.delete_expired_batch(category, now=timezone.now() + timedelta(days=32)) == 1
    import_list(street, OLD_ROW)
    assert get_person("甄一心").phone == "13800000002"
    assert "13800000001" not in str(list(Change.objects.values()))


def test_an_older_list_keeps_the_use_that_a_worker_entered(street):
    table = "姓名,门牌,房屋性质\n甄一心,3-901,自住\n"
    import_list(street, table)
    open_door(street, "901").follow("编辑房屋信息").submit(use="let")

    preview = preview_list(street, table)
    assert "3幢901的房屋使用" in preview.text

    import_list(street, table)

    assert Dwelling.objects.get().use == "let"


def test_an_older_list_skips_somebody_who_was_handed_to_another_community(street):
    community = add_neighbouring_community(street)
    table = "姓名,门牌\n甄一心,3-901\n"
    import_list(street, table)
    open_record(street, "甄一心", "left/").submit(to=community.pk)

    preview = preview_list(street, table + "禹二喜,3-902\n")

    assert "1 人的档案已转至其他社区，本次跳过：甄一心" in preview.text
    assert "银杏" not in preview.text  # the other community, 银杏社区, is not named
    finish_import(preview)
    assert get_person("甄一心").place == community


def test_a_list_asks_about_a_namesake_with_the_same_birthday_in_another_community(street):
    add_neighbouring_community(street)
    import_list(street, "姓名,门牌,出生日期\n甄一心,1-101,1950-03-08\n", role="neighbour")

    preview = preview_list(street, "姓名,门牌,出生日期\n甄一心,3-901,1950-03-08\n")

    assert "其他社区已登记甄一心，电话或出生日期相同" in preview.text
    assert "1幢101" not in preview.text


def test_two_telephones_before_the_name_are_asked_about(street):
    preview = preview_list(street, "电话,紧急联系人,电话,门牌,姓名\n13800000003,甄梅,13800000001,3-901,甄一心\n")

    assert "请确认 1 项 C 电话" in preview.text
    assert all(example in preview.text for example in ("138****0003", "138****0001"))


def test_a_grid_column_after_the_owner_is_read_without_a_question(street):
    """A column after another person's, here the landlord's (房东), may be about that person.

    The import can then ask “X”是否为“姓名”的信息 ("is X about the resident?"). It must not ask about the grid, 网格.
    """
    preview = preview_list(street, "姓名,门牌,房东,网格\n甄一心,3-901,钱有房,2\n")

    assert "第2网格" in preview.text
    assert "“网格”是否为" not in preview.text


def test_the_preview_shows_deaths_as_a_state_and_blames_no_name_for_a_wrong_date(street):
    import_list(street, "姓名,门牌\n甄一心,3-901\n")
    rows = "甄一心,3-901,2025-03-01\n禹二喜,3-902,2099-03-01\n冉来顺,3-903,2024-05-06\n"
    preview = preview_list(street, f"姓名,门牌,死亡日期\n{rows}")

    preview = preview.submit(**preview.choose("导入，并登记为已迁出或去世"), do="check")

    assert preview.main.xpath('.//td[@data-label="所在列"]/text()') == ["—"]
    assert "禹二喜 → ?" not in preview.text
    assert "状态 在住 已去世（2025-03-01）" in preview.text
    assert "冉来顺 → 冉来顺 · 已去世（2024-05-06）" in preview.text
