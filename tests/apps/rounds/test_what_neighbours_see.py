"""What was noted about one resident does not reach her neighbours: by options, by a template, or at the door."""

from __future__ import annotations

import json
import re
from dataclasses import replace
from importlib import import_module

import pytest
from django.db import connection

from mulin.apps.rounds.actions.columns import ColumnChange, update_column
from mulin.apps.rounds.actions.replies import read_reply
from mulin.apps.rounds.models import Attempt, Reply, Table
from mulin.apps.rounds.rules.columns import Column, load_columns
from tests.apps.care.town import sign_in_by_card
from tests.apps.rounds.former_names import build_former_apps, create_template_table
from tests.apps.rounds.running_tables import act_now
from tests.apps.rounds.test_importing import create, paste
from tests.browsing import Page
from tests.new_street import NOW, NewStreet, street
from tests.roll_pages import get_person
from tests.round_pages import answer_door, get_row, open_row_door, open_to_residents, press_table_action, start_round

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
    """An imported table whose remarks have become options, and whose rows are to be rung."""
    table = create(paste(street, RICE))
    table.open("column/?key=c4").submit(kind="one")
    assert REMARK in Table.objects.get().columns[1].options
    return press_table_action(table, "分派").submit(way="call")


def open_own_form() -> Page:
    """Open the address at which 高立群 would fill in her row, signed in with her card."""
    return Page(sign_in_by_card(get_person("高立群")), f"/rounds/{get_row('高立群').uuid}/")


def tick_all_columns(page: Page) -> dict[str, list[str]]:
    return {"columns": page.main.xpath('.//input[@name="columns"]/@value')}


def test_a_resident_reads_her_own_row_of_an_imported_table_and_cannot_fill_it_in(rice: Page) -> None:
    page = open_own_form()
    sent = Page(page.client, f"/rounds/{get_row('高立群').uuid}/", {"reply-c3": "是", "key": "a" * 22})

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
    assert Table.objects.get().link_code == ""


def test_a_column_that_changes_waits_to_be_seen_again(street: NewStreet) -> None:
    table = start_round(street, "welfare", "高立群")
    earlier_view = open_to_residents(table)
    well, _heating = Table.objects.get().columns

    changed_column = replace(well, options=(*well.options, REMARK))
    update_column(table=Table.objects.get(), change=ColumnChange(changed_column), **act_now())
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
    page = start_round(street, "welfare", "高立群")
    open_to_residents(page)

    page.follow("复制为新表").submit(title="第二次叫应")

    assert [table.takes_replies for table in Table.objects.order_by("pk")] == [True, False]


def test_options_stay_imported_through_an_edit_and_a_copy(rice: Page) -> None:
    rice.open("column/?key=c4").submit(label="说明")
    rice.follow("复制为新表").submit(title="春节米油")

    assert Table.objects.get(title="春节米油").columns[1].has_imported_options


def test_cells_that_become_options_count_as_imported(street: NewStreet) -> None:
    table = create(paste(street, f"姓名\t住址\t备注\n高立群\t3-101\t欠费两年\n贺敏\t3-102\t{REMARK}"))
    table.open("column/?key=c3").submit(kind="one")

    column = Table.objects.get().columns[0]
    assert REMARK in column.options
    assert column.has_imported_options


def test_a_door_shows_nothing_of_a_table_that_is_not_asked(street: NewStreet, rice: Page) -> None:
    start_round(street, "welfare", "贺敏")

    door = open_row_door(street, "贺敏")

    assert "身体还好" in door.text
    assert not re.search(f"{REMARK}|老年助餐", door.text)
    assert REMARK in open_row_door(street, "贺敏", kind="table").text


def test_a_knock_for_two_tables_is_shown_for_one_and_taken_back_for_both(street: NewStreet) -> None:
    start_round(street, "welfare", "高立群")
    start_round(street, "check", "高立群")
    answer_door(open_row_door(street, "高立群"), {"身体还好": "还好", "取暖": "正常", "紧急联系人": "高小明"})

    door = open_row_door(street, "高立群", kind="welfare")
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
        Table.objects.create(kind="table", made_at=NOW, stored_columns=EARLIER_COLUMNS) for _number in range(5)
    )
    Table.objects.filter(pk=linked.pk).update(link_code="abc")
    replied.replies.create(name="高立群", sealed=b"", received_at=NOW)
    for table, channel in ((confirmed, "message"), (visited, "visit")):
        table.rows.create().attempts.create(visit=table.uuid, at=NOW, outcome="reached", channel=channel)

    migration.open_tables_in_use(build_former_apps(), connection.schema_editor())

    tables = Table.objects.order_by("pk")
    for table in Table.objects.all():  # as a later migration does
        table.hand_outs.create(way="visit", asked_keys="coming c4 c0123456789", made_at=NOW)
    assert [table.takes_replies for table in tables] == [True, True, True, False, False]
    assert [column.label for column in tables[0].columns_for_residents] == ["来不来", "备注"]


@pytest.mark.django_db
@pytest.mark.both_databases
def test_an_upgrade_marks_imported_options_and_takes_them_out_of_shared_templates() -> None:
    deleted_columns = json.dumps([[json.dumps([{"key": "deleted-1", "kind": "one", "label": "旧"}]), "c9", 0]])
    Table.objects.create(made_at=NOW, stored_columns=EARLIER_COLUMNS, stored_deleted_columns=deleted_columns)
    templates = create_template_table().objects
    for is_shared in (False, True):
        templates.create(is_shared=is_shared, stored_questions=EARLIER_COLUMNS)

    migration.mark_imported_options(build_former_apps(), connection.schema_editor())

    table = Table.objects.get()
    own, shared = (load_columns(template.stored_questions) for template in templates.order_by("pk"))
    assert [column.has_imported_options for column in table.columns] == [False, True, True]
    assert table.deleted_columns["deleted-1"].column.has_imported_options
    assert own == table.columns
    assert shared[:2] == [Column("coming", "one", "来不来", ("来", "不来")), Column("c4", "text", "备注")]
