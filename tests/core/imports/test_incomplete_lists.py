"""An import asks about addresses with a part missing, unit prices and values that it would drop.

`prepare_draft` takes the kind of list, its text, and answers by question key. A draft's `asked_questions` are all of
its questions, and `open_questions` those that have no answer, not even a default one. The answer "back" rejects the
rows in question, whose line numbers are then the keys of `draft.sheet.faults`.
"""

import pytest

from mulin.core.imports.plan import ImportRow, Wrong
from mulin.core.imports.roll.person_columns import join_address_cells
from tests.core.imports.import_runner import prepare_draft

pytestmark = pytest.mark.django_db


def read_columns(draft):
    return {code: draft.sheet.head[column] for code, column in draft.mapped.items()}


def read_texts(draft, code):
    return [draft.get_row_text(line, code) for line in draft.sheet.lines]


@pytest.mark.parametrize(
    ("heading", "code"),
    [
        ("楼栋名称(必填)", "building"),
        ("所属楼栋", "building"),
        ("门洞号", "unit"),
        ("现住门（楼）详址", "door"),
        ("家庭详细住址具体到门牌号", "door"),
        ("行政村（社区）名称", "community"),
        ("三属人员身份证号*", "id_card"),
        ("本人联系方式", "phone"),
        ("出生年月yyyy-MM", "birth_year"),
    ],
)
def test_a_heading_is_read_by_its_core_word(heading, code):
    draft = prepare_draft("people", f"姓名,{heading}\n甄大海,1\n")
    assert read_columns(draft) == {"name": "姓名", code: heading}


@pytest.mark.parametrize("heading", ["工作单位地址", "工作人员联系电话", "退役证件号", "行政村代码", "配偶联系方式"])
def test_a_heading_about_something_else_is_not_read(heading):
    draft = prepare_draft("people", f"姓名,{heading}\n甄大海,无\n")
    assert read_columns(draft) == {"name": "姓名"}


def test_a_known_heading_wins_over_one_found_by_its_core_word():
    draft = prepare_draft("people", "姓名,通讯地址,楼栋,房号\n甄大海,人民路1号,5,701\n")

    assert read_columns(draft)["door"] == "房号"
    assert draft.open_questions == []


@pytest.mark.parametrize(
    ("text", "code", "heading"),
    [("姓名,在哪\n甄大海,5-701\n", "door", "在哪"), ("姓名,座别,单元,房号\n甄大海,5,2,701\n", "building", "座别")],
)
def test_an_unread_column_that_may_hold_the_address_is_to_be_confirmed_and_can_be_chosen(text, code, heading):
    draft = prepare_draft("people", text)
    assert [draft.sheet.head[column] for column, use in draft.uses.items() if not use.origin.is_sure] == [heading]

    answered_draft = prepare_draft("people", text, {f"column:{code}": heading})
    assert read_columns(answered_draft)[code] == heading


def test_a_list_without_doors_is_asked_about():
    """The question has a default answer, which the command assumes and the page asks the user to confirm."""
    draft = prepare_draft("people", "姓名,电话\n甄大海,13900001235\n")
    assert draft.asked_questions["door:none"].origin == "default"


@pytest.mark.parametrize("door", ["701", "2-701", ""])
def test_an_entrance_never_becomes_the_building(door):
    with pytest.raises(Wrong, match="缺少楼栋"):
        join_address_cells(ImportRow({"unit": "2", "door": door}))


@pytest.mark.parametrize(("door", "address"), [("5幢701", "5-2-701"), ("5栋2单元701", "5栋2单元701")])
def test_a_door_that_names_its_building_gets_its_entrance(door, address):
    assert join_address_cells(ImportRow({"unit": "2单元", "door": door})) == address


@pytest.mark.parametrize(("door", "address"), [("3-201", "3-2-201"), ("3幢201", "3-2-201"), ("3-2-201", "3-2-201")])
def test_a_door_that_repeats_its_building_keeps_its_entrance(door, address):
    assert join_address_cells(ImportRow({"building": "3", "unit": "2", "door": door})) == address


def test_one_answer_gives_rows_without_a_door_the_door_above():
    text = "姓名,楼栋,房号\n甄大海,5,701\n禹春兰,,\n甄小河,5,\n郦水根,6,\n"
    draft = prepare_draft("people", text, {"door:empty": "above"})

    assert read_texts(draft, "door") == ["701", "701", "701", ""]
    assert list(draft.sheet.faults) == [5]  # the last line, which names another building


@pytest.mark.parametrize(
    ("key", "question", "row"),
    [("door:entrance", "第 3 行的住址未填写单元", 3), ("door:room", "第 4 行的住址缺少房号", 4)],
)
def test_an_address_without_its_entrance_or_room_is_asked_about(key, question, row):
    # Line 3 lacks an entrance (单元) because other rows of building 5 have one. No row of building 6 does, so line 5 is
    # taken as complete. Line 4 lacks a room.
    text = "姓名,住址\n甄大海,5栋2单元701\n禹春兰,5栋702\n甄小河,5栋2单元\n郦水根,6栋101\n"

    draft = prepare_draft("people", text)
    assert draft.asked_questions[key].question.text.startswith(question)

    answered_draft = prepare_draft("people", text, {key: "back"})
    assert list(answered_draft.sheet.faults) == [row]


def test_rows_with_a_value_that_would_be_dropped_can_be_sent_back():
    text = "姓名,门牌,民族\n甄大海,5-701,汉\n禹春兰,5-701,看不清\n"

    draft = prepare_draft("people", text)
    assert list(draft.asked_questions) == ["word:民族:看不清"]

    answered_draft = prepare_draft("people", text, {"dropped:民族": "back"})
    assert list(answered_draft.sheet.faults) == [3]


def test_a_short_ticket_number_is_not_dropped_unasked():
    draft = prepare_draft("voices", "工单编号,内容\nRX0001,停水了\n")
    assert "RX0001" in draft.asked_questions["dropped:工单编号"].question.text


@pytest.mark.parametrize(("answer", "rent"), [("price", "10000"), ("total", "800")])  # 12.5 mu at 800 make 10,000
def test_a_rent_beside_a_quantity_is_asked_about(answer, rent):
    text = "资产名称,承租方,面积（亩）,年租金（元）,租期\n鱼塘,甄大海,12.5,800,2025-01-01至2029-12-31\n"

    draft = prepare_draft("contracts", text)
    assert [question.key for question in draft.open_questions] == ["price:年租金（元）"]

    answered_draft = prepare_draft("contracts", text, {"price:年租金（元）": answer})
    assert read_texts(answered_draft, "yearly") == [rent]


def test_a_rent_beside_its_own_unit_price_is_the_whole_rent():
    draft = prepare_draft(
        "contracts", "资产名称,承租方,亩数,单价,年租金（元）,租期\n鱼塘,甄大海,12.5,800,10000,2025-01-01至2029-12-31\n"
    )
    assert draft.open_questions == []


def test_volumes_stay_apart_and_a_lent_book_is_asked_about():
    draft = prepare_draft("books", "书名,卷次,状态\n红楼梦,上,在架\n红楼梦,下,借出\n")

    assert read_texts(draft, "title") == ["红楼梦（上）", "红楼梦（下）"]
    assert draft.asked_questions["lent"].question.text.startswith("第 3 行的图书已借出")
