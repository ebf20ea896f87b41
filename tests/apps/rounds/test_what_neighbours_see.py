"""What was noted about one resident does not reach her neighbours: by options, by a template, or at the door."""

from __future__ import annotations

import json
import re
from dataclasses import replace
from importlib import import_module

import pytest
from django.apps import apps
from django.db import connection

from mulin.apps.rounds.actions.columns import ColumnChange, update_column
from mulin.apps.rounds.actions.replies import read_reply
from mulin.apps.rounds.models import Attempt, Reply, Round, SavedTemplate
from mulin.apps.rounds.rules.questions import RoundQuestion, load_questions
from tests.apps.care.town import sign_in_by_card
from tests.apps.rounds.running_tables import act_now
from tests.apps.rounds.test_importing import create, paste
from tests.browsing import Page
from tests.new_street import NOW, NewStreet, street
from tests.roll_pages import get_person
from tests.round_pages import answer_door, get_stop, open_stop_door, open_to_residents, start_round

__all__ = ["street"]

migration = import_module("mulin.apps.rounds.migrations.0017_open_columns")

REMARK = "与前夫争房 勿上门"
RICE = f"""姓名\t住址\t是否领取\t备注
高立群\t3-101\t否\t无
贺敏\t3-102\t是\t{REMARK}
段建军\t3-103\t是\t无
程嘉敏\t3-201\t是\t无
"""


@pytest.fixture
def rice(street: NewStreet) -> Page:
    table = create(paste(street, RICE))
    assert REMARK in Round.objects.get().questions[1].options
    return table


def open_own_form() -> Page:
    """Open the address at which 高立群 would fill in her row, signed in with her card."""
    return Page(sign_in_by_card(get_person("高立群")), f"/rounds/{get_stop('高立群').uuid}/")


def tick_all_columns(page: Page) -> dict[str, list[str]]:
    return {"columns": page.main.xpath('.//input[@name="columns"]/@value')}


def test_a_resident_reads_her_own_row_of_an_imported_table_and_cannot_fill_it_in(rice: Page) -> None:
    page = open_own_form()
    sent = Page(page.client, f"/rounds/{get_stop('高立群').uuid}/", {"reply-c3": "是", "key": "a" * 22})

    assert page.url == "/rounds/"
    assert "是否领取：否；备注：无" in page.text
    assert "在线填写，无需上门" not in page.text
    assert REMARK not in page.text + sent.text
    assert not Reply.objects.exists()


def test_the_worker_sees_imported_options_and_opens_them_only_by_her_own_tick(rice: Page) -> None:
    assert REMARK in rice.follow("请居民自填").text

    link_page = open_to_residents(rice).press("生成链接")
    (link,) = re.findall(r"/rounds/link/\S+", link_page.text)
    for form in (open_own_form(), link_page.open(link)):
        assert "是否领取" in form.text
        assert REMARK not in form.text
    assert "已向居民开放 1 列，另有 1 列未开放" in rice.open(rice.url).text

    link_page.press("向居民开放勾选的列", **tick_all_columns(link_page))
    assert REMARK in link_page.open(link).text

    link_page.press("停止居民自填")
    assert link_page.open(link).status == 404
    assert open_own_form().url == "/rounds/"


def test_no_link_is_made_before_the_table_is_opened(rice: Page) -> None:
    refused = Page(rice.client, rice.follow("请居民自填").url, {"do": ""})

    assert "请先核对居民将看到的内容" in refused.text
    assert Round.objects.get().link_code == ""


def test_a_column_that_changes_waits_to_be_seen_again(street: NewStreet) -> None:
    table = start_round(street, "welfare", "高立群")
    earlier_view = open_to_residents(table)
    well, _heating = Round.objects.get().questions

    changed_column = replace(well, options=(*well.options, REMARK))
    update_column(round_=Round.objects.get(), change=ColumnChange(changed_column), **act_now())
    refused = earlier_view.press("向居民开放勾选的列")

    assert "同事刚修改过本表的列" in refused.text
    form = open_own_form()
    assert "取暖" in form.text
    assert REMARK not in form.text


def test_a_resident_is_told_of_an_answer_to_a_column_that_was_closed_meanwhile(rice: Page) -> None:
    link_page = open_to_residents(rice)
    link_page = link_page.press("向居民开放勾选的列", **tick_all_columns(link_page))
    form = open_own_form()
    first_column, _remarks = tick_all_columns(link_page)["columns"]
    link_page.press("向居民开放勾选的列", columns=[first_column])

    sent = form.send(**{"reply-c3": "是", "reply-c4": "无"})

    assert "改动过的问题没有保存您的回答" in sent.text
    assert list(read_reply(Reply.objects.get())) == ["c3"]
    assert "没有保存" not in open_own_form().send(**{"reply-c3": "否"}).text


def test_a_copy_of_an_open_table_is_closed(street: NewStreet) -> None:
    table = start_round(street, "welfare", "高立群")
    open_to_residents(table)

    table.follow("复制为新表").submit(title="第二次叫应")

    assert [round_.takes_replies for round_ in Round.objects.order_by("pk")] == [True, False]


def read_template_columns() -> list[tuple[str, tuple[str, ...]]]:
    questions = load_questions(SavedTemplate.objects.get().stored_questions)
    return [(question.kind, question.options) for question in questions]


def test_a_template_loses_imported_options_when_it_is_shared(rice: Page) -> None:
    rice.follow("存为模板").submit()
    assert read_template_columns()[1] == ("one", ("无", REMARK))

    template_url = f"/desk/rounds/new/table/?template={SavedTemplate.objects.get().uuid}"
    rice.open(f"{template_url}&do=edit").submit(is_shared="on")

    assert read_template_columns() == [("yesno", ("是", "否")), ("text", ())]


def test_options_stay_imported_through_an_edit_and_a_copy(rice: Page) -> None:
    rice.open("column/?key=c4").submit(label="说明")
    copy = rice.follow("复制为新表").submit(title="春节米油")

    copy.follow("存为模板").submit(is_shared="on")

    assert read_template_columns()[1] == ("text", ())


def test_cells_that_become_options_are_not_shared_either(street: NewStreet) -> None:
    table = create(paste(street, f"姓名\t住址\t备注\n高立群\t3-101\t欠费两年\n贺敏\t3-102\t{REMARK}"))
    table.open("column/?key=c3").submit(kind="one")
    assert REMARK in Round.objects.get().questions[0].options

    table.follow("存为模板").submit(is_shared="on")

    assert read_template_columns() == [("text", ())]


def test_a_door_shows_nothing_of_a_table_that_is_not_asked(street: NewStreet, rice: Page) -> None:
    start_round(street, "welfare", "贺敏")

    door = open_stop_door(street, "贺敏")

    assert "身体还好" in door.text
    assert not re.search(f"{REMARK}|老年助餐", door.text)
    assert REMARK in open_stop_door(street, "贺敏", kind="table").text


def test_a_knock_for_two_tables_is_shown_for_one_and_taken_back_for_both(street: NewStreet) -> None:
    start_round(street, "welfare", "高立群")
    start_round(street, "check", "高立群")
    answer_door(open_stop_door(street, "高立群"), {"身体还好": "还好", "取暖": "正常", "紧急联系人": "高小明"})

    door = open_stop_door(street, "高立群", kind="welfare")
    assert "高小明" not in door.text
    assert "同时填写了其他登记表，撤回时一并撤回" in door.text

    (attempt_uuid,) = door.main.xpath('.//button[@name="withdraw"]/@value')
    Page(door.client, door.url, {"withdraw": attempt_uuid})
    assert not Attempt.objects.exists()


EARLIER_COLUMNS = json.dumps(
    [
        {"key": "coming", "kind": "one", "label": "来不来", "options": ["来", "不来"]},
        {"key": "c4", "kind": "one", "label": "备注", "options": ["无", REMARK], "urgent": [REMARK]},
        {"key": "c0123456789", "kind": "many", "label": "内部", "options": ["难缠"], "hidden": True},
    ]
)


@pytest.mark.django_db
@pytest.mark.both_databases
def test_an_upgrade_keeps_open_the_tables_with_a_link_or_a_residents_answer() -> None:
    linked, replied, confirmed, visited, _untouched = (
        Round.objects.create(kind="table", made_at=NOW, stored_questions=EARLIER_COLUMNS) for _number in range(5)
    )
    Round.objects.filter(pk=linked.pk).update(link_code="abc")
    replied.replies.create(name="高立群", sealed=b"", received_at=NOW)
    for table, channel in ((confirmed, "message"), (visited, "visit")):
        table.stops.create().attempts.create(visit=table.uuid, at=NOW, outcome="reached", channel=channel)

    migration.open_tables_in_use(apps, connection.schema_editor())

    tables = Round.objects.order_by("pk")
    assert [table.takes_replies for table in tables] == [True, True, True, False, False]
    assert [question.label for question in tables[0].opened_questions] == ["来不来", "备注"]


@pytest.mark.django_db
@pytest.mark.both_databases
def test_an_upgrade_marks_imported_options_and_takes_them_out_of_shared_templates() -> None:
    deleted_columns = json.dumps([[json.dumps([{"key": "deleted-1", "kind": "one", "label": "旧"}]), "c9", 0]])
    Round.objects.create(made_at=NOW, stored_questions=EARLIER_COLUMNS, stored_deleted_columns=deleted_columns)
    for is_shared in (False, True):
        SavedTemplate.objects.create(is_shared=is_shared, stored_questions=EARLIER_COLUMNS)

    migration.mark_imported_options(apps, connection.schema_editor())

    table = Round.objects.get()
    own, shared = (load_questions(template.stored_questions) for template in SavedTemplate.objects.order_by("pk"))
    assert [question.has_imported_options for question in table.questions] == [False, True, True]
    assert table.deleted_columns["deleted-1"].question.has_imported_options
    assert own == table.questions
    assert shared[:2] == [RoundQuestion("coming", "one", "来不来", ("来", "不来")), RoundQuestion("c4", "text", "备注")]
