"""What headings, titles, labels and code lists are read as."""

from __future__ import annotations

from datetime import date
from functools import partial

import pytest

from mulin.apps.sheets.queries.initial_setup import propose_reference_date
from mulin.apps.sheets.rules import labels, titles, value_formats
from mulin.apps.sheets.rules.headings.proposals import propose_assignments
from mulin.apps.sheets.rules.setup import Slot, SlotAssignment
from mulin.apps.sheets.rules.value_formats import Word
from mulin.core.people import facts
from mulin.engines.workbook import Column


@pytest.fixture
def catalogue(world):
    return facts.list_facts(world.worker)


def build_slot(heading: str, number: int = 1, **more) -> Slot:
    heads = tuple(heading.split("/"))
    return Slot(f"{number}", heads, heading, Column(number, heads, **more))


def find_fact_key(heading: str, catalogue) -> str:
    fact = facts.find_fact_by_heading(heading, catalogue)
    return "" if fact is None else fact.key


@pytest.mark.parametrize(
    ("heads", "expected"),
    [
        # Outside the household, the records know only the emergency contact.
        ("姓名 紧急联系人 关系 联系电话 是否独居", "name mark.contact - mark.contact_phone mark.alone"),
        # Plain headings after the name of a proxy (代办人) are the proxy's.
        ("姓名 电话 代办人姓名 身份证号 电话", "name phone - - -"),
        # After the spouse (配偶), 本人 (self) returns to the resident.
        ("姓名 配偶姓名 配偶身份证号 本人电话", "name spouse:name spouse:id_number phone"),
        # The only home address is the resident's, even after the columns of a guardian (监护人).
        ("姓名 监护人/姓名 监护人/电话 家庭住址", "name - - address"),
        # The group "basic information" is about the resident, but that of the paired Party member is not.
        ("基本信息/姓名 基本信息/性别 结对党员/姓名 结对党员/电话", "name sex - -"),
        # A telephone after a neighbour's name is the neighbour's.
        ("姓名 邻居姓名 联系电话", "name - -"),
        # The first telephone is the grid worker's (网格员), and the second the resident's.
        ("网格员 联系电话 姓名 联系电话", "- - name phone"),
        # The first identity number is that of the household's head (户主), and the second the member's.
        ("户主姓名 身份证号 成员姓名 身份证号", "head_name head:id_number name id_number"),
        # The "disabled person" (残疾人) is the resident. The bank account stays empty.
        ("姓名 户主电话 残疾人身份证号 银行账号", "name head:phone id_number -"),
        # A telephone after the paired Party member is that member's.
        ("姓名 结对党员 联系电话", "name - -"),
        # An unknown heading that names somebody may be followed by that person's telephone.
        ("姓名 就近照料者 手机号码", "name - -"),
        ("姓名 就近照料者/姓名 就近照料者/手机号码", "name - -"),
        ("姓名 陪护者 与老人关系 手机号码", "name - - -"),
        # A repeated heading is filled only once.
        ("姓名 电话 电话", "name phone -"),
        # Under another heading, the number is proposed again.
        ("姓名 电话 手机", "name phone phone"),
        ("学生姓名 家长姓名 联系电话", "name parent:name parent:phone"),
        ("女方姓名 电话 男方 电话", "wife:name wife:phone husband:name husband:phone"),
    ],
)
def test_headings_about_other_people_get_none_of_the_residents_facts(catalogue, heads, expected):
    """A plain heading, such as 电话 (telephone), is about the person last named before it.

    In `heads`, "group/heading" is a heading below a group heading. `expected` names the resident's fact that fills
    each column; "head:" marks a fact of the household's head instead, and - is a column that stays empty.
    """
    slots = [build_slot(heading, number) for number, heading in enumerate(heads.split(), 1)]

    assignments = propose_assignments(slots, partial(find_fact_key, catalogue=catalogue))

    fact_keys = [assignment.source.removeprefix("fact:") or "-" for assignment in assignments.values()]
    assert " ".join(fact_keys) == expected


@pytest.mark.parametrize(
    ("heading", "choices", "expected"),
    [
        ("户口性质", (), "fact:hukou_area"),  # no choices
        ("户籍类型", ("1-农业", "2-非农业"), "fact:hukou_area"),  # rural, non-rural
        ("户口类型", ("本地户籍", "流动人口"), "fact:hukou"),  # local, migrant
        ("户籍类别", ("本地农业", "本地非农", "外来"), "fact:hukou"),  # both kinds are mixed
    ],
)
def test_a_drop_down_decides_which_question_about_hukou_is_asked(catalogue, heading, choices, expected):
    """Forms use the same headings for two facts about the household registration (hukou).

    `hukou` says whether a resident is registered locally, and `hukou_area` whether the registration is rural or urban.
    If the choices fit both or neither, the heading alone decides.
    """
    slot = build_slot(heading, choices=choices)

    assignments = propose_assignments([slot], partial(find_fact_key, catalogue=catalogue))

    assert assignments == {"1": SlotAssignment(expected)}


@pytest.mark.parametrize(
    ("title", "expected"),
    [
        ("百果街道80周岁以上老年人高龄津贴花名册", "age:80.."),
        ("某某镇2026年第三季度百岁老人慰问名单", "age:100.."),
        ("七十至七十九周岁老人名册", "age:70..79"),
        ("六十五周岁（含）以上女性名单", "age:65.. sex:female"),
        ("独居老年人摸排表", "mark.alone:yes age:60.."),
        ("最低生活保障家庭成员名册", "mark.dibao:yes"),
        ("退役军人基本情况登记表", "mark.veteran:yes"),
        ("65岁以上老年人体检名单", "age:65.."),
        ("居民花名册", ""),  # all residents
        ("空巢老人名单", None),  # 空巢 (empty nest) is unknown
        ("独居、残疾老人名单", None),  # 、 joins two groups, so it is unclear whether both must hold
        ("非低保人员名单", None),  # 非 (not)
        ("低保边缘家庭名册", None),  # 边缘 (borderline)
        ("新增高龄老人名单", None),  # 新增 (newly added)
        ("困难家庭慰问名单", None),  # 困难 (in hardship)
    ],
)
def test_a_title_selects_only_where_every_word_is_understood(catalogue, title, expected):
    """`expected` lists the conditions on residents. "" selects everybody, and None means that a word is unknown."""
    conditions = labels.parse_title_conditions(title, labels.build_condition_vocabulary(catalogue), ["百果街道"])
    conditions_text = None if conditions is None else " ".join(map(str, conditions))
    assert conditions_text == expected


@pytest.mark.parametrize(
    ("label", "expected"),
    [
        ("18岁以下", ("age:..17", None)),
        ("14岁及以下人数", ("age:..14", False)),
        ("低保户数", ("mark.dibao:yes", True)),
        ("其中：男", ("sex:male", None)),
        ("党员数", ("party:yes", None)),
        ("老人数", ("age:60..", None)),  # read as 老人 and 数, so without 人数
        ("男女比例", None),
        ("老年人占比", None),
        ("低保金额", None),
        ("户籍人口", None),
        ("农业户口人数", ("hukou_area:rural", False)),
    ],
)
def test_count_label_is_parsed_into_conditions(catalogue, label, expected):
    """`expected` is the conditions and `households`, or None for a label that is not understood.

    `households` is True if the label counts households (户数), False if people (人数), and None if it does not say.
    """
    parsed_label = labels.parse_count_table_label(label, labels.build_condition_vocabulary(catalogue))
    summary = None
    if parsed_label is not None:
        summary = (" ".join(map(str, parsed_label.conditions)), parsed_label.households)
    assert summary == expected


@pytest.mark.parametrize(
    ("value", "column", "expected"),
    [
        (Word("女"), {"choices": ("男性", "女性")}, ("女性", True)),
        (Word("女"), {"choices": ("男", "女")}, ("女", False)),
        (Word("汉族", ("汉",)), {"choices": ("汉族(01)", "其他(99)")}, ("汉族(01)", True)),
        (Word("第1网格"), {"choices": ("第一网格", "第二网格")}, ("第一网格", True)),
        (Word("二级"), {"choices": ("1级", "2级")}, ("2级", True)),
        # The records say only "son", so a narrower spelling such as 长子 (eldest son) is never written.
        (Word("子", ("长子", "次子")), {"choices": ("长子", "次子")}, (None, True)),
        (Word("子", ("儿子", "长子")), {"choices": ("长子", "长女")}, (None, True)),
        (Word("女"), {"example": "2-女"}, ("2-女", True)),
        (Word("男"), {"example": "2-女"}, (None, True)),
        (True, {"choices": ("1-是", "0-否")}, ("1-是", True)),
        (None, {"choices": ("是", "否")}, (None, False)),
    ],
)
def test_value_is_spelled_as_the_column_asks(value, column, expected):
    """`expected` is the value as it is written, and whether the worker is asked about it.

    A `Word` is a value as the records spell it, followed by other spellings that forms use for it.
    """
    spelling = value_formats.format_value_for_form_field(value, build_slot("某列", **column), SlotAssignment())
    assert (spelling.value, spelling.needs_confirmation) == expected


@pytest.mark.parametrize(
    ("named", "last_reference", "last_done", "expected"),
    [
        ("", "", "", "08-03"),  # nothing to go by: today
        ("06-30", "", "", "06-30"),  # the first fill takes the form's day
        ("06-30", "06-30", "08-01", "06-30"),  # last done two days ago, so no month has passed
        ("06-30", "06-30", "07-02", "07-31"),  # last done a month ago, and a month's end stays a month's end
        ("05-31", "06-30", "07-02", "07-31"),  # the form's day is older still
        ("07-15", "06-30", "07-02", "07-15"),  # the form names a newer day
        ("12-31", "12-31", "07-02", "12-31"),  # the form's day is yet to come
        ("", "06-25", "07-02", "07-25"),  # 25 June + one month
        ("", "06-18", "06-18", "08-03"),  # the last fill counted to the day on which it was done, so this one does too
    ],
)
def test_reference_date_proposed_on_3_august(named, last_reference, last_done, expected):
    """The reference date is the day to which a form counts. All days are month and day of 2026; "" is no day.

    `named` is the day printed on the form. The previous fill counted to `last_reference` and was made on `last_done`.
    The printed day is proposed if it is later than `last_reference`, or not yet past. Otherwise `last_reference` moves
    on by the months since `last_done`.
    """

    def read(text: str) -> date:
        return date.fromisoformat(f"2026-{text}")

    previous = (read(last_reference), read(last_done)) if last_reference else None
    named_day = read(named) if named else None

    assert propose_reference_date(named_day, previous, today=date(2026, 8, 3)) == read(expected)


def test_an_own_column_is_filled_under_its_own_name_though_that_names_an_employer():
    assignments = propose_assignments(
        [build_slot("工作单位")], lambda heading: {"工作单位": "mark.work"}.get(heading, "")
    )

    assert assignments == {"1": SlotAssignment("fact:mark.work")}


def test_an_age_finds_its_band_among_choices_without_a_unit():
    assert labels.find_age_band(83, ["60-69", "70-79", "80以上"]) == "80以上"


@pytest.mark.parametrize(
    ("title", "expected"),
    [
        ("名册（截至2026年12月31日）", "名册（截至2027年1月31日）"),
        ("名册-2026年12月.xlsx", "名册-2027年1月.xlsx"),
        ("2026年1至12月名册", "2026年1至12月名册"),
    ],
)
def test_a_title_moved_to_january_gets_the_new_year_unless_it_names_a_range(title, expected):
    assert titles.move_title_to_month(title, date(2027, 1, 1)) == expected
