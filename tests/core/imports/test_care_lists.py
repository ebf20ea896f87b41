"""Importing helpers and care assessments: each row must name a resident, and errors are reported by line."""

from __future__ import annotations

import pytest

from mulin.apps.care.models import Assessment, Helper
from mulin.apps.care.table import export_helper_rows
from mulin.core.gate import Viewer
from mulin.core.groups.models import Group
from mulin.core.imports.lists import import_list
from mulin.core.imports.plan import ImportPlan
from mulin.core.imports.registry import IMPORT_TYPES
from mulin.core.people.matching.lines import resolve_lines
from mulin.core.people.matching.scope import Scope
from mulin.core.people.models import Consent
from mulin.core.spreadsheet import read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping
from mulin.portal.members.files import convert_member_file_to_lines
from tests.apps.care.town import add_neighbour
from tests.core.imports.import_runner import import_rows
from tests.world import NOON, World, build_world

pytestmark = pytest.mark.django_db
ROLL_HEAD = "姓名,社区,身份,几户,会帮什么,什么时候有空,性别,培训管到哪天\n"
ROLL = ROLL_HEAD + "李志强,GH,党员,2,买菜买药、有人说说话,双休日,男,2026-12-31\n"
FORMS = (
    "姓名,社区,需要帮什么,有多要紧,多久去一次,上门要注意,本人签了字\n"
    '王桂芳,桂花新村,有人说说话,"一个人，出了事没人知道",每周一次,家里有狗,是\n'
)


@pytest.fixture
def world() -> World:
    return build_world()


def import_text(kind: str, text: str, by: Viewer) -> ImportPlan:
    sheet = read_spreadsheet(text.encode())
    import_type = IMPORT_TYPES[kind]
    return import_list(import_type, sheet, guess_column_mapping(import_type.fields, sheet.head), by=by, now=NOON)


def test_a_teams_roll_makes_helpers_once(world: World) -> None:
    plan = import_text("helpers", ROLL, world.worker)

    assert (plan.new, plan.problems) == (1, [])

    helper = Helper.objects.get(person=world.li)
    assert (helper.kind, helper.capacity, helper.skills, helper.slots, helper.sex) == (
        "party",
        2,
        "company,errands",
        "weekend",
        "m",
    )

    second_plan = import_text("helpers", ROLL, world.worker)
    assert (second_plan.new, second_plan.changed, second_plan.same) == (0, 0, 1)

    changed_plan = import_text("helpers", ROLL.replace(",2,", ",3,"), world.worker)
    assert changed_plan.changed == 1

    helper.refresh_from_db()
    assert helper.capacity == 3


@pytest.mark.parametrize("capacity", ["两户", "2.0", "２", "二"])
def test_helper_columns_accept_informal_spellings(world: World, capacity: str) -> None:
    informal_row = f"李志强,GH,志愿者,{capacity},买菜买药、有人说说话。,双休日,男,2026.12.31\n"

    plan = import_text("helpers", ROLL_HEAD + informal_row, world.worker)

    assert plan.problems == []

    helper = Helper.objects.get(person=world.li)
    assert (helper.kind, helper.capacity, helper.skills) == ("volunteer", 2, "company,errands")
    assert helper.trained_until.isoformat() == "2026-12-31"


def test_signed_forms_become_assessments_with_her_consent(world: World) -> None:
    plan = import_text("homes", FORMS, world.worker)

    assert (plan.new, plan.problems) == (1, [])

    assessment = Assessment.objects.get(person=world.wang)
    # The form's risk is level 3, and "every" counts days.
    assert (assessment.needs, assessment.risk, assessment.every, assessment.tips) == ("company", 3, 7, "dog")
    assert Consent.objects.get(person=world.wang, purpose="care").recorded_by == world.worker.ref

    second_plan = import_text("homes", FORMS, world.worker)
    assert second_plan.same == 1


def test_a_remark_beside_a_name_does_not_hide_the_resident(world: World) -> None:
    import_text("helpers", ROLL.replace("李志强", "李志强（楼长）"), world.worker)
    import_text("homes", FORMS.replace("王桂芳", "王桂芳🌹"), world.worker)

    assert Helper.objects.get().person == world.li
    assert Assessment.objects.get().person == world.wang


def test_road_columns_tell_namesakes_apart_in_care_and_member_files(world: World) -> None:
    roll = "姓名,社区,街路巷,门牌号,出生年份\n甄一心,GH,人民路,18号,1950\n甄一心,GH,青果巷,18号,1940\n"
    helpers = "姓名,社区,街路巷,门牌号,培训管到哪天\n甄一心,GH,人民路,18,2026-12-31\n"
    forms = FORMS.replace("姓名", "姓名,街路巷,门牌号").replace("王桂芳", "甄一心,青果巷,18号")
    assert import_rows("people", roll, {"buildings:GH": "create"}) == (2, 0, 0)

    assert import_text("helpers", helpers, world.worker).problems == []
    assert import_text("homes", forms, world.worker).problems == []
    member_lines = convert_member_file_to_lines(roll.encode(), Group()).splitlines()
    members = resolve_lines(member_lines, Scope(world.worker), on=NOON.date())

    assert Helper.objects.get().person.birth_year == 1950
    assert Assessment.objects.get().person.birth_year == 1940
    assert member_lines == ["甄一心 人民路18号", "甄一心 青果巷18号"]
    assert [line.resolutions[0].person.birth_year for line in members] == [1950, 1940]


def test_errors_are_reported_by_line_and_nothing_is_stored(world: World) -> None:
    add_neighbour(world, "李志强", building="4")
    invalid_rows = (
        "李志强,GH,党员,2,,,,2026-12-31\n"  # line 2: two of that name, so the door is needed
        "没有人,GH,党员,2,,,,2026-12-31\n"  # 3: no such resident
        "王桂芳,GH,党员,7,唱歌,,,去年\n"  # 4: too many homes, an unknown skill, no date
        "王桂芳,GH,党员,1,,,,2020-01-01\n"  # 5: the training has lapsed
    )
    plan = import_text("helpers", ROLL_HEAD + invalid_rows, world.worker)

    assert [(problem.line, problem.column) for problem in plan.problems] == [
        (2, "门牌"),
        (3, "姓名"),
        (4, "结对户数上限"),
        (4, "服务内容"),
        (4, "培训有效期"),
        (5, "培训有效期"),
    ]

    # A form that she did not sign.
    plan = import_text("homes", FORMS.replace(",是", ",不"), world.worker)
    assert [problem.column for problem in plan.problems] == ["本人同意"]

    # A valid form, imported by a worker of another community.
    plan = import_text("homes", FORMS, world.stranger)
    assert [problem.column for problem in plan.problems] == ["社区或村"]
    assert not Helper.objects.exists()
    assert not Assessment.objects.exists()


def test_a_choice_with_a_comma_is_found_among_others(world: World) -> None:
    # Three choices, of which the second is 念信、办手续.
    plan = import_text("homes", FORMS.replace("有人说说话", "买菜买药、念信、办手续，打扫"), world.worker)

    assert plan.problems == []
    assert len(Assessment.objects.get(person=world.wang).needs.split(",")) == 3


@pytest.mark.parametrize(
    "skills",
    [
        "陪伴聊天、陪同就医、读信、协助办手续、指导使用手机、打扫卫生",
        "有人说说话、陪着看病、念信、办手续、教用手机、打扫",
    ],
)
def test_skills_are_imported_in_either_wording_and_exported_in_the_former(world: World, skills: str) -> None:
    plan = import_text("helpers", ROLL.replace("买菜买药、有人说说话", skills), world.worker)

    assert plan.problems == []
    assert Helper.objects.get().skills == "company,clinic,papers,phone,cleaning"

    headings, cells = export_helper_rows(Helper.objects.all())
    assert str(cells[headings.index("会帮什么")]) == "有人说说话；陪着看病；念信、办手续；教用手机；打扫"
