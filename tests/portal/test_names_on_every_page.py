"""One table of a hundred lines gets the same answers wherever names are typed.

No two lines mean the same person. So a page that takes all lines at once has answered each of them rightly if it asks
as often as the table does, and stores exactly the table's people when every question is skipped.
"""

from __future__ import annotations

import csv
import io
from collections import Counter
from collections.abc import Iterable
from typing import Any

import pytest
from django import forms
from django.utils import timezone

from mulin.apps.care.imports import pairs
from mulin.apps.culture.models import Presence
from mulin.apps.governance.models import Signature
from mulin.apps.sheets import encryption
from mulin.apps.sheets.models import Fill
from mulin.apps.sheets.queries.fills import open_stored_form_file
from mulin.apps.sheets.queries.matching import match_rows_to_residents
from mulin.core.gate import Viewer
from mulin.core.meetings.models import Attendance, Listed
from mulin.core.people.forms.person_field import PersonField, resolve_person_field
from mulin.core.people.matching.remarks import show_remarks_with
from mulin.core.people.models import Person
from mulin.core.refusals import Refusal
from mulin.core.spreadsheet import read_spreadsheet
from mulin.core.spreadsheet.fields import guess_column_mapping
from tests.apps.culture.activity_setup import Class
from tests.apps.sheets.form_filling import Desk, build_sheet
from tests.browsing import Page
from tests.core.people.hundred_lines import ROWS, UNUSUAL_NAMES, plant_roll
from tests.new_street import NewStreet
from tests.new_street import street as street  # noqa: PLC0414 - a fixture

TEXT = "\n".join(row.line for row in ROWS)
ASKED_LINES = [row.line for row in ROWS if row.answers == ["?"]]
STORED_ANSWERS = Counter(answer for row in ROWS for answer in row.answers if answer != "?")
# A field or a cell holds one person, and has no use for a stranger's name.
SINGLE_ANSWERS = {
    row.line: "+" if row.answers[0].startswith("+") else row.answers[0] for row in ROWS if len(row.answers) == 1
}


@pytest.fixture
def names(street: NewStreet) -> dict[Person, str]:
    """The residents whom the table's answers mean; a namesake is missing, and so fails a test."""
    return {person: name for name, person in plant_roll(street.community).items()}


@pytest.fixture
def viewer(street: NewStreet) -> Viewer:
    return street.open_branch().response.wsgi_request.viewer


def count_stored_answers(rows: Iterable[Any], names: dict[Person, str]) -> Counter[str]:
    answers: Counter[str] = Counter()
    for row in rows:
        if row.person and not row.person.guest:
            answers[names[row.person]] += 1
        else:
            answers[f"+{(row.person or row).name}"] += 1
    return answers


def assert_remarks_are_shown(sentences: Iterable[str]) -> None:
    text = "".join(sentence for sentence in sentences if "已视为备注" in sentence)
    assert [name for name in UNUSUAL_NAMES if name not in text] == []


def list_messages(page: Page) -> list[str]:
    return page.main.xpath("//*[@data-outcome]/p/text()")


def skip_questions(page: Page) -> Page:
    assert_remarks_are_shown(list_messages(page))
    questions = page.main.xpath('.//input[@type="radio"][@value="skip"]/@name')
    assert len(questions) == len(ASKED_LINES), page.text
    return page.submit(**dict.fromkeys(questions, "skip"))


def call_talk(street: NewStreet) -> Page:
    form = street.open("/desk/meetings/new/").submit(way="talk", title="车棚的事")
    return form.submit(starts_at="2026-12-28T10:10", room="车棚门口")


def test_member_list(street: NewStreet, names: dict[Person, str]) -> None:
    skip_questions(street.open_branch().follow("添加成员").submit(text=f"第二党支部\n{TEXT}"))

    assert count_stored_answers(street.branch.memberships.all(), names) == STORED_ANSWERS


@pytest.mark.usefixtures("names")
def test_member_list_of_an_earlier_day_asks_about_those_who_have_died_since(street: NewStreet) -> None:
    preview = street.open_branch().follow("添加成员").submit(text="王桂芳\r\n雷振声\r\n方寿康\r\n", since="2026-06-01")

    assert len(preview.main.xpath('.//input[@type="radio"][@value="skip"]')) == 2
    assert "请选择“雷振声”" in preview.text
    assert "请选择“方寿康”" in preview.text


def test_work_log_which_also_takes_a_unit(street: NewStreet, names: dict[Person, str]) -> None:
    skip_questions(street.write_up(names=f"{TEXT}\n绿城物业"))

    assert count_stored_answers(Attendance.objects.all(), names) == STORED_ANSWERS + Counter(["+绿城物业"])


@pytest.mark.usefixtures("names")
def test_a_remark_is_shown_also_when_nothing_is_asked(street: NewStreet) -> None:
    saved = street.write_up(names="洛桑旦增 贺敏\n扎西平措：\n高立群 带孙女\n林语堂\n段建军")

    assert "“洛桑旦增、扎西平措、带孙女、林语堂”已视为备注或昵称。如为姓名，请单独填写。" in list_messages(saved)
    assert "备注或昵称" not in street.write_up(names="1. 贺敏 3-102\n高立群🌹", title="第二次恳谈会").text


def test_meeting_roll(street: NewStreet, names: dict[Person, str]) -> None:
    skip_questions(call_talk(street).open("roll/?do=add").send(names=TEXT))

    assert count_stored_answers(Listed.objects.all(), names) == STORED_ANSWERS


def test_sign_in_sheet(street: NewStreet, names: dict[Person, str]) -> None:
    room = call_talk(street).open("room/").send("/sheet/", sheet=TEXT)

    assert room.main.xpath('string(.//textarea[@name="sheet"])').strip().splitlines() == ASKED_LINES
    assert_remarks_are_shown(list_messages(room))
    assert count_stored_answers(Attendance.objects.all(), names) == STORED_ANSWERS


def test_roll_call(street: NewStreet, names: dict[Person, str]) -> None:
    course = Class(street.community, day=-4)

    skip_questions(street.open(f"/desk/activities/{course.number}/1/?do=roll").send(others=TEXT))

    assert count_stored_answers(Presence.objects.all(), names) == STORED_ANSWERS


def test_sheet_of_signatures_which_takes_no_stranger(street: NewStreet, names: dict[Person, str]) -> None:
    rows = [row for row in ROWS if not any(answer.startswith("+") for answer in row.answers)]
    demand = street.open("/governance/GH/demand/").submit(who="王桂芳", topic="加装电梯", body="assembly")

    skip_questions(demand.open("?do=sheet").send(names="\n".join(row.line for row in rows)))

    signers = Counter(answer for row in rows for answer in row.answers if answer != "?")
    assert count_stored_answers(Signature.objects.all(), names) == signers


def test_chat_sign_up_list(street: NewStreet, names: dict[Person, str]) -> None:
    names_by_uuid = {str(person.uuid): name for person, name in names.items()}
    # The lines that have a number of their own keep it.
    own_numbers = {*range(12, 18), 61}
    lines = [row.line if number in own_numbers else f"{number}. {row.line}" for number, row in enumerate(ROWS, 1)]

    form = street.open(f"/desk/activities/{Class(street.community).number}/sign-ups/paste/")
    preview = form.submit(text="\n".join(["#接龙", *lines]))

    answers = {}
    for row, option in zip(ROWS, preview.main.xpath(".//li//select/option[@selected]"), strict=True):
        value = option.get("value")
        people = option.text.partition("：")[2]
        if value == "all":
            answers[row.line] = [name if name in names.values() else f"+{name}" for name in people.split("、")]
        else:
            answers[row.line] = [{"": "?", "guest": f"+{people}", **names_by_uuid}[value]]
    assert answers == {row.line: row.answers for row in ROWS}
    assert_remarks_are_shown(preview.main.xpath(".//li//small/text()"))


class OnePersonForm(forms.Form):
    who = PersonField()


def test_person_field(viewer: Viewer, names: dict[Person, str]) -> None:
    answers = {}
    messages: list[str] = []
    for line in SINGLE_ANSWERS:
        form = OnePersonForm({"who": line})
        assert form.is_valid()
        try:
            with show_remarks_with(messages.append):
                answers[line] = names[resolve_person_field(form, "who", viewer)]
        except Refusal:
            answers[line] = "+" if form["who_is"].is_hidden else "?"

    assert answers == SINGLE_ANSWERS
    assert_remarks_are_shown(messages)


@pytest.mark.usefixtures("names")
def test_import_of_pairs(viewer: Viewer) -> None:
    table = io.StringIO()
    csv.writer(table).writerows([("帮扶人", "帮扶对象"), *(("贺敏", line) for line in SINGLE_ANSWERS)])
    sheet = read_spreadsheet(table.getvalue().encode())

    importer = pairs.PairsImport(by=viewer, now=timezone.now())
    plan = importer.check(sheet, guess_column_mapping(pairs.FIELDS, sheet.head))

    # Nobody has agreed to be helped, so the import names each resident whom it has found.
    answers = {}
    for line, problem in zip(SINGLE_ANSWERS, plan.problems, strict=True):
        name, lacks_consent, _advice = problem.what.partition("尚未登记帮扶需求")
        if lacks_consent:
            answers[line] = name
        else:
            answers[line] = "+" if problem.what.startswith("未找到") else "?"
    assert answers == SINGLE_ANSWERS
    assert_remarks_are_shown(plan.notes)


def test_form_filler(street: NewStreet, viewer: Viewer, names: dict[Person, str]) -> None:
    rows = [[number, line, None] for number, line in enumerate(SINGLE_ANSWERS, 1)]
    desk = Desk(street.open_branch().client)
    desk.upload(build_sheet("核对表", "序号 姓名 性别", *rows, free=0))

    browser_key = desk.client.cookies[encryption.COOKIE].value
    matches = match_rows_to_residents(open_stored_form_file(Fill.objects.get(), viewer, timezone.now(), browser_key))

    answers = {}
    for match in matches:
        line = rows[match.row.number - 3][1]  # below the title and the headings
        if match.reason:
            answers[line] = "+" if match.reason == "absent" else "?"
        else:
            answers[line] = names[match.person]
    assert answers == SINGLE_ANSWERS
