"""Rows that name several people, and fields that several columns could hold.

An import proposes a column for each field. A proposal that is not sure has one of these origins:

- "default": the command line assumes it, and the page lists it among the columns to confirm.
- "none": the command line stops at it.
"""

import pytest

from mulin.core.imports.roll.columns import PEOPLE
from mulin.core.people.models import Person
from tests.core.imports.import_runner import import_rows, prepare_draft
from tests.core.spreadsheet.files import find_ambiguous_fields
from tests.core.street_setup import build

GRANDFATHER_ID = "999999195103050117"
CHILD_ID = "999999201603050314"
WIFE_ID = "999999195303050226"
pytestmark = pytest.mark.django_db  # a column that no field has may be a community's own


def read_columns(kind, text, answers=None, **columns):
    """Prepare an import of the CSV text, and return two dictionaries by field: its heading, and its answer's origin.

    The second has only the fields whose column is not sure. `answers` chooses columns by their headings, as in
    {"column:name": "姓名"}. `columns` instead maps fields to column indexes beforehand, as in `name=0`.
    """
    draft = prepare_draft(kind, text, answers, columns=columns)
    origins = {code: draft.uses[column].origin for code, column in draft.mapped.items()}
    answer_origins = {code: str(origin) for code, origin in origins.items() if not origin.is_sure}
    headings_by_field = {code: draft.sheet.head[column] for code, column in draft.mapped.items()}
    return headings_by_field, answer_origins


@pytest.mark.parametrize(
    ("text", "read", "asked"),
    [
        # Each case has a CSV text, the heading that each field reads, and the origin of each asked field's answer.
        #
        # A row with a householder (户主) and a member (成员) is about the member. The columns between the two names are
        # taken for the householder's, and are not read. The member has an identity number of their own, so that needs
        # no question. The only telephone stays unread until it is chosen.
        (
            f"户主姓名,身份证号,联系电话,成员姓名,成员身份证号\n甄大海,{GRANDFATHER_ID},13900001235,甄小河,{CHILD_ID}",
            {"name": "成员姓名", "id_card": "成员身份证号"},
            {"id_card": "default"},
        ),
        # The same goes for a date of birth between the two names.
        (
            "户主,出生日期,性别,成员姓名\n甄大海,1951-03-05,男,甄小河",
            {"name": "成员姓名"},
            {},
        ),
        # Of two identity numbers, the one after the member's name is read, even if both have the same heading.
        (
            f"户主姓名,户主身份证号,家庭成员姓名,身份证号\n甄大海,{GRANDFATHER_ID},禹春兰,{WIFE_ID}",
            {"name": "家庭成员姓名", "id_card": "身份证号"},
            {},
        ),
        (
            f"户主姓名,身份证号,成员姓名,身份证号\n甄大海,{GRANDFATHER_ID},禹春兰,{WIFE_ID}",
            {"name": "成员姓名", "id_card": "身份证号（D 列）"},
            {},
        ),
        # A column after the householder's name is probably still the person's own, so that is the default.
        (
            "姓名,户主姓名,出生年份\n甄小河,甄大海,2016",
            {"name": "姓名", "birth_year": "出生年份"},
            {"birth_year": "default"},
        ),
        # But if two people of one householder have the same birth year, it may well be the householder's.
        (
            "姓名,户主姓名,出生年份\n甄小河,甄大海,1951\n禹春兰,甄大海,1951",
            {"name": "姓名", "birth_year": "出生年份"},
            {"birth_year": "none"},
        ),
        # A column after a spouse's name (配偶) may be either's.
        (
            "姓名,配偶姓名,出生年份\n甄大海,禹春兰,1953",
            {"name": "姓名"},
            {},
        ),
        # A list with children and parents is about the child, and the parent's telephone is not the child's.
        ("儿童姓名,家长姓名,家长电话\n甄小河,甄大海,13900001235", {"name": "儿童姓名"}, {"name": "default"}),
        # There is no doubt after a contact such as a grid worker (网格员), or after a column that holds no names.
        ("姓名,网格员,出生年份\n甄大海,小王,1951", {"name": "姓名", "birth_year": "出生年份"}, {}),
        ("姓名,配偶,出生年份\n甄大海,,1951", {"name": "姓名", "birth_year": "出生年份"}, {}),
        ("姓名,户主,出生年份\n甄大海,是,1951", {"name": "姓名", "birth_year": "出生年份"}, {}),
        ("姓名,党员,出生年份\n甄大海,是,1951", {"name": "姓名", "birth_year": "出生年份"}, {}),
        # Nor does whoever filled in the form (填表人) count as a second person, or a relative named only in a remark.
        (
            "业主姓名（必填）,业主电话,填表人姓名\n甄大海,13900001235,小王",
            {"owner_name": "业主姓名（必填）", "owner_phone": "业主电话"},
            {},
        ),
        (
            "姓名,电话（必填，没有的填子女的）\n甄大海,139",
            {"name": "姓名", "phone": "电话（必填，没有的填子女的）"},
            {},
        ),
        # Two columns for one field are asked about only if their values disagree. The first guess is then the default.
        ("姓名,电话,手机\n甄大海,88001234,13900001235", {"name": "姓名", "phone": "电话"}, {"phone": "default"}),
        ("姓名,出生年份,出生日期\n甄大海,1951,1951-03-05", {"name": "姓名", "birth_year": "出生年份"}, {}),
        # The door is where one lives (常住地址), not the registered address (户籍地址).
        ("户号,姓名,户籍地址,常住地址\n1,甄大海,3组51号,5幢701", {"name": "姓名", "door": "常住地址"}, {}),
        # Beside a current address (现住址), a plain 住址 may be out of date, so the question has no default.
        ("姓名,住址,现住址\n甄大海,3组51号,5幢701", {"name": "姓名", "door": "住址"}, {"door": "none"}),
        # A bare number under 户号 may be a serial number. It is a door if it looks like one, or comes with a building.
        ("户号,姓名\n1,甄大海", {"name": "姓名"}, {}),
        ("户号,姓名\n3-201,甄大海", {"name": "姓名", "door": "户号"}, {"door": "default"}),
        ("组别,户号,姓名\n3,51,甄大海", {"name": "姓名", "building": "组别", "door": "户号"}, {"door": "default"}),
        # If there is only a registered address, it is not taken for the door.
        ("姓名,户籍地址\n甄大海,3组51号", {"name": "姓名"}, {}),
    ],
)
def test_resident_columns_are_mapped_or_asked_about(text, read, asked):
    assert read_columns("people", text) == (read, asked)


@pytest.mark.parametrize("heads", ["户主姓名,儿童姓名", "住户姓名,租客姓名", "户主,成员1,成员2"])
def test_nobody_is_guessed_where_a_row_may_be_about_either(heads):
    assert find_ambiguous_fields(PEOPLE, tuple(heads.split(","))) == {"name": tuple(heads.split(","))}


def test_the_other_columns_follow_the_chosen_person():
    text = f"户主姓名,身份证号,联系电话,成员姓名,成员身份证号\n甄大海,{GRANDFATHER_ID},13900001235,甄小河,{CHILD_ID}"
    householder_columns = {"name": "户主姓名", "id_card": "身份证号", "phone": "联系电话"}

    assert read_columns("people", text, {"column:name": "户主姓名"}) == (householder_columns, {})
    assert read_columns("people", text, name=0) == (householder_columns, {})


def test_the_chosen_persons_plain_telephone_column_is_the_default_before_a_spare_one():
    text = "户主姓名,电话（备用）,电话,成员姓名\n甄大海,88001234,13900001235,甄小河"

    headings_by_field, answer_origins = read_columns("people", text, {"column:name": "户主姓名"})

    assert headings_by_field == {"name": "户主姓名", "phone": "电话"}
    assert answer_origins == {"phone": "default"}


def test_a_column_that_may_be_the_householders_is_read_once_it_is_chosen():
    text = f"户主,身份证号,姓名\n甄大海,{WIFE_ID},禹春兰\n甄大海,{CHILD_ID},甄小河"

    assert prepare_draft("people", text).uses[1][:2] == ("unread", "default")
    assert read_columns("people", text, {"use:身份证号": "id_card"}) == ({"name": "姓名", "id_card": "身份证号"}, {})


def test_a_chosen_column_is_not_asked_about():
    text = "姓名,配偶姓名,出生年份\n甄大海,禹春兰,1951"
    expected_columns = {"name": "姓名", "birth_year": "出生年份"}

    assert read_columns("people", text, birth_year=2) == (expected_columns, {})

    headings_by_field, _answer_origins = read_columns("people", text, {"column:birth_year": "出生年份"})
    assert headings_by_field == expected_columns


@pytest.mark.parametrize(
    ("heads", "read", "asked"),
    [
        # The time at which a ticket was passed on (交办时间) is used only if no column gives the call's time or day.
        ("交办时间,办理期限", {"time": "交办时间", "due": "办理期限"}, {"time": "default"}),
        ("交办时间,来电时间", {"time": "来电时间"}, {}),
        ("交办时间,来电日期", {"day": "来电日期"}, {}),
        # Both headings can mean the call's time, and their cells differ, so the user is asked.
        ("受理时间,来电时间", {"time": "来电时间"}, {"time": "default"}),
        # The ticket's number (工单编号) wins over the row's number (序号).
        ("序号,工单编号", {"id": "工单编号"}, {}),
        # A telephone after the person complained about (被投诉人) is not the caller's.
        ("被投诉人,联系电话", {}, {}),
    ],
)
def test_hotline_columns_are_mapped_or_asked_about(heads, read, asked):
    assert read_columns("voices", f"内容,{heads}\n停水了,甲,乙") == ({"words": "内容", **read}, asked)


@pytest.mark.django_db
def test_household_members_get_their_own_birth_year():
    head = "户主姓名,身份证号,联系电话,住址,成员姓名,与户主关系,成员身份证号\n"
    rows = "".join(
        f"甄大海,{GRANDFATHER_ID},13900001235,3幢201,{member_cells}\n"
        for member_cells in (f"禹春兰,妻,{WIFE_ID}", f"甄小河,孙女,{CHILD_ID}")
    )

    counts = import_rows("people", head + rows, community=build().gh)
    assert counts == (2, 0, 0)  # new, changed, unchanged

    stored_people = Person.objects.order_by("pk").values_list("name", "birth_year", "phone")
    assert list(stored_people) == [("禹春兰", 1953, ""), ("甄小河", 2016, "")]
