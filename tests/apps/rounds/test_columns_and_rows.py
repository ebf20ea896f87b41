"""Editing a table's columns and rows, what an option sets off, and the residents whom rows name."""

from __future__ import annotations

from dataclasses import replace
from datetime import date
from typing import Any

import pytest
from django.db import connection
from django.utils import timezone

from mulin.apps.rounds.actions.answers import AnswerInput, mark_emergency
from mulin.apps.rounds.actions.attempts import DoorVisit, RowInput, VisitTime, record_door_visit
from mulin.apps.rounds.actions.columns import ColumnChange, add_column, delete_column, restore_column, update_column
from mulin.apps.rounds.actions.replies import confirm_reply, receive_reply
from mulin.apps.rounds.actions.row_editing import add_row, update_row
from mulin.apps.rounds.actions.tables import set_opened_columns
from mulin.apps.rounds.models import Answer, Photo, Reply, Row, Table
from mulin.apps.rounds.queries.targets import Target
from mulin.apps.rounds.rules.columns import Column, dump_columns
from mulin.apps.voice.models import Voice
from mulin.core.access.viewers import build_login_viewer
from mulin.core.gate import SYSTEM
from mulin.core.people.actions import record_departure
from mulin.core.people.actions.merging import merge_people
from mulin.core.people.changes.erasure import erase_person
from mulin.core.people.models import ContactRecord, Person
from mulin.core.people.personal_data import collect_personal_data
from mulin.core.refusals import Refusal
from tests.new_street import NOW, NewStreet, build_photo, street
from tests.roll_pages import get_person
from tests.round_pages import answer_door, get_row, open_row_door

__all__ = ["street"]
GAS = Column(
    "gas", "one", "燃气情况", ("正常", "软管老化", "未装报警器", "要人来"), urgent=("要人来",), reported=("软管老化",)
)
REMARK = Column("remark", "text", "事由")
WHO = Column("who", "person", "申请人")
COUNT = Column("count", "number", "份数")
PICTURE = Column("picture", "photo", "文件照片")


def create_table(*columns: Column, target: str = "people") -> Table:
    """Create a table; one of people has a row for 高立群, who is to be visited."""
    terms = {
        "kind": "table",
        "title": "冬季登记",
        "place_path": "BG/GH/",
        "made_at": timezone.now(),
    }
    table = Table.objects.create(target=target, stored_columns=dump_columns(columns), **terms)
    if target == "people":
        keys = " ".join(column.key for column in columns)
        visits = table.hand_outs.create(way="visit", asked_keys=keys, made_at=table.made_at)
        table.rows.create(person=get_person("高立群"), hand_out=visits)
    return table


def open_all_columns(table: Table) -> Table:
    """Open a table to residents, and return it as it is then."""
    set_opened_columns(table=table, digests=[column.wording_digest for column in table.columns], by=SYSTEM)
    return Table.objects.get(pk=table.pk)


@pytest.fixture
def worker(street: NewStreet) -> dict[str, Any]:
    """The keywords of an action by the worker."""
    return {"by": build_login_viewer(street.logins["worker"], today=NOW.date()), "now": timezone.now()}


def build_answers(**values: str) -> dict[str, AnswerInput]:
    return {key: AnswerInput(value) for key, value in values.items()}


def record_visit(worker: dict[str, Any], answers: dict[str, AnswerInput]) -> str:
    now = timezone.now()
    visit = DoorVisit(time=VisitTime(now, now), rows=[RowInput(get_row("高立群").uuid, answers=answers)])
    return "".join(record_door_visit(visit=visit, by=worker["by"], now=now))


def read_cells() -> dict[str, str]:
    """Return the cells of the newest row."""
    return dict(Row.objects.latest("pk").cells.values_list("column", "value"))


def read_copy(name: str) -> str:
    return str(collect_personal_data(get_person(name)))


def count_alarms() -> int:
    return ContactRecord.objects.filter(finding=ContactRecord.Finding.NEEDS_HELP).count()


def test_a_free_row_is_added_edited_by_two_deleted_and_restored(street: NewStreet) -> None:
    table = create_table(REMARK, WHO, COUNT, PICTURE, target="free")
    form = street.open(f"/desk/rounds/{table.uuid}/row/", "worker")

    asked = form.send(cell_remark="困难补助申请表", cell_who="王建国", cell_count="几份")
    refused = asked.send(**asked.choose("王建国 · 3幢402"))
    assert "无法识别“几份”" in refused.text
    assert not Row.objects.exists()

    for _press in range(2):
        refused.press("保存并继续新增", cell_count="-2", cell_picture=build_photo())
    row = Row.objects.get()
    assert row.cells.get(column="who").person == street.people["王建国"]

    url = f"{form.url}?row={row.uuid}"
    own_form = form.open(url)
    street.open(url, "colleague").submit(cell_count="3")
    own_form.submit(cell_remark="居住证明")
    assert read_cells() == {"remark": "居住证明", "who": "王建国", "count": "3", "picture": "有照片"}
    assert form.open(f"{url}&photo=picture").response["Content-Type"] == "image/jpeg"

    assert "居住证明" not in own_form.follow("删除此行").submit().text
    assert "居住证明" in form.open(form.url).follow("居住证明 · 王建国").submit().text

    table.delete()
    assert not Photo.objects.exists()


def test_a_resident_is_added_once_and_a_stranger_as_a_line(street: NewStreet) -> None:
    table = create_table(COUNT)
    form = street.open(f"/desk/rounds/{table.uuid}/row/", "worker")

    assert "表中已有该对象" in form.send(target="高立群", cell_count="1").text
    form = form.press("保存并继续新增", target="贺敏", cell_count="2")
    asked = form.send(target="欧阳远 3-909", cell_count="3")
    asked.press("保存并继续新增", **asked.choose("欧阳远"))

    rows = table.rows.order_by("pk").values_list("person__name", "typed_name", "typed_door", "cells__value")
    assert list(rows) == [("高立群", "", "", None), ("贺敏", "", "", "2"), (None, "欧阳远", "3-909", "3")]


def test_a_dead_resident_is_named_only_by_choice_and_a_colleague_stays_a_text(
    street: NewStreet, worker: dict[str, Any]
) -> None:
    table = create_table(WHO, replace(WHO, key="signer", label="批准人"), target="free")
    dead = get_person("贺敏")
    record_departure(person=dead, on=date(2026, 12, 20), died=True, **worker)

    asked = street.open(f"/desk/rounds/{table.uuid}/row/", "worker").send(cell_who="贺敏", cell_signer="桂明月")
    assert "已去世" in asked.text
    saved = asked.press("保存并继续新增", **asked.choose("贺敏 · "))

    assert "未关联" not in saved.text
    assert dict(Answer.objects.values_list("value", "person")) == {"贺敏": dead.pk, "桂明月": None}


def test_a_used_option_asks_where_its_rows_go(street: NewStreet, worker: dict[str, Any]) -> None:
    table = create_table(REMARK, GAS)
    record_visit(worker, build_answers(gas="未装报警器"))
    editor = street.open(f"/desk/rounds/{table.uuid}/column/?key=gas", "worker")

    asked = editor.submit(step="up 1", option_0="待复查").submit(step="drop 2").send()
    assert "已填“未装报警器”的 1 行改为" in asked.text
    asked.submit(move_2="待复查", position="最前")

    column = Table.objects.get().columns[0]
    assert (column.options, column.reported) == (("软管老化", "待复查", "要人来"), ("软管老化",))
    assert read_cells() == {"gas": "待复查"}
    assert "同事刚修改过此列" in editor.send().text

    record_visit(worker, build_answers(gas="正常"))  # from a phone that still has the earlier options
    assert read_cells() == {"gas": "待复查"}

    editor.follow("删除此列").submit(with_cells="on")
    assert (Table.objects.get().deleted_columns, Answer.objects.count()) == ({}, 0)
    assert (Table.objects.get().columns, read_cells()) == ([REMARK], {})


@pytest.mark.both_databases
def test_a_deleted_column_is_restored_with_its_cells_or_wiped(street: NewStreet, worker: dict[str, Any]) -> None:
    table = create_table(GAS, REMARK)
    update_row(row=get_row("高立群"), answers=build_answers(gas="软管老化"), **worker)

    page = street.open(f"/desk/rounds/{table.uuid}/column/?key=gas&do=delete", "worker").submit()
    assert "软管老化" not in page.text + open_row_door(street, "高立群").text
    assert (read_cells(), get_row("高立群").outcome) == ({}, "")
    assert "燃气情况：软管老化" in read_copy("高立群")

    form = page.follow("恢复已删除的列")
    form.submit(**form.choose("燃气情况（已填 1 行）"))
    assert Table.objects.get().columns == [GAS, REMARK]
    assert (read_cells(), get_row("高立群").outcome, Voice.objects.count()) == ({"gas": "软管老化"}, "reached", 1)

    delete_column(table=table, key="gas", **worker)
    Table.objects.update(closed_at=NOW)
    form = page.follow("彻底删除列")
    form.submit(**form.choose("燃气情况（已填 1 行）"))
    assert (Table.objects.get().deleted_columns, Answer.objects.count()) == ({}, 0)


def test_a_call_for_help_arrives_after_its_column_was_deleted(street: NewStreet, worker: dict[str, Any]) -> None:
    table = create_table(GAS, REMARK)
    door = open_row_door(street, "高立群")
    delete_column(table=table, key="gas", **worker)

    assert "“燃气情况”列已删除" in answer_door(door, {"燃气情况": "要人来"}).text
    assert (count_alarms(), read_cells()) == (1, {})

    (key,) = Table.objects.get().deleted_columns
    restore_column(table=table, key=key, **worker)
    assert read_cells() == {"gas": "要人来"}


@pytest.mark.postgresql
def test_a_column_that_is_wiped_while_a_visit_waits_for_its_row_gets_no_answer(worker: dict[str, Any]) -> None:
    tables = [create_table(REMARK, COUNT)]

    def wipe_before_lock(execute: Any, sql: str, *arguments: Any) -> Any:
        if tables and sql.endswith("FOR UPDATE"):
            delete_column(table=tables.pop(), key="remark", with_cells=True, **worker)
        return execute(sql, *arguments)

    with connection.execute_wrapper(wipe_before_lock):
        record_visit(worker, build_answers(remark="居住证明", count="2"))

    assert read_cells() == {"count": "2"}


def test_a_later_column_does_not_inherit_deleted_cells(worker: dict[str, Any]) -> None:
    table = create_table(REMARK)
    record_visit(worker, build_answers(remark="先填的"))
    delete_column(table=table, key="remark", **worker)
    add_column(table=table, change=ColumnChange(REMARK), **worker)
    record_visit(worker, build_answers(remark="后填的"))
    (key,) = Table.objects.get().deleted_columns

    with pytest.raises(Refusal, match="请先将其改名"):
        restore_column(table=table, key=key, **worker)
    update_column(table=table, change=ColumnChange(replace(REMARK, label="备注")), **worker)
    restore_column(table=table, key=key, **worker)

    assert [read_cells()[column.key] for column in Table.objects.get().columns] == ["先填的", "后填的"]
    with pytest.raises(Refusal, match="已被处理"):
        restore_column(table=table, key=key, **worker)


def test_only_the_office_restores_a_column_that_it_gave_out(street: NewStreet, worker: dict[str, Any]) -> None:
    office = build_login_viewer(street.logins["office"], today=NOW.date())
    table = create_table(REMARK)
    Table.objects.filter(pk=create_table(REMARK, target="free").pk).update(place_path="BG/QT/")
    Table.objects.update(series=table.uuid)
    table.refresh_from_db()
    delete_column(table=table, key="remark", by=office, now=NOW)
    (key,) = Table.objects.get(pk=table.pk).deleted_columns

    with pytest.raises(Refusal, match="只能由街道"):
        restore_column(table=table, key=key, **worker)
    restore_column(table=table, key=key, by=office, now=NOW)

    assert [stored_table.columns for stored_table in Table.objects.all()] == [[REMARK], [REMARK]]


def test_deleted_columns_of_a_free_row_are_copied_and_erased(worker: dict[str, Any]) -> None:
    table = create_table(REMARK, WHO, COUNT, target="free")
    row = table.rows.create(place=get_person("高立群").place)
    update_row(row=row, answers=build_answers(remark="居住证明", who="贺敏", count="2"), **worker)
    for key in ("remark", "who"):
        delete_column(table=table, key=key, **worker)
    assert "事由：居住证明" in read_copy("贺敏")

    erase_person(person=get_person("贺敏"), by=SYSTEM, now=timezone.now())

    assert set(Answer.objects.values_list("value", "person")) == {("某人", None), ("2", None)}


def test_new_columns_are_asked_at_the_door_unless_they_are_computed(street: NewStreet) -> None:
    table = create_table(WHO, PICTURE)
    editor = street.open(f"/desk/rounds/{table.uuid}/column/", "worker")
    editor.press("保存并继续新增", kind="fact", fact="age")
    editor.press("保存并继续新增", label="同意加装", kind="yesno")
    adjustment = editor.open(f"/desk/rounds/{table.uuid}/").follow("修改分派")
    adjustment.submit(asked=adjustment.main.xpath('.//input[@name="asked"]/@value'))

    door = open_row_door(street, "高立群")
    assert "年龄" not in door.text
    answer_door(door, {"申请人": "贺敏", "同意加装": "是"}, **{door.find_field("文件照片"): build_photo()})

    assert sorted(read_cells().values()) == ["是", "有照片", "贺敏"]
    assert (get_row("高立群").outcome, Photo.objects.count()) == ("reached", 1)


def test_what_was_typed_survives_a_change_of_type(worker: dict[str, Any]) -> None:
    table = create_table(REMARK)
    record_visit(worker, build_answers(remark="贺敏"))

    update_column(table=table, change=ColumnChange(replace(REMARK, kind="money")), **worker)
    assert Answer.objects.values_list("value", "number").get() == ("贺敏", None)
    update_column(table=table, change=ColumnChange(replace(REMARK, kind="person")), **worker)

    assert Answer.objects.get().person == get_person("贺敏")


def test_only_the_office_changes_a_column_that_it_gave_out(street: NewStreet, worker: dict[str, Any]) -> None:
    tables = [create_table(COUNT, target="free") for _community in range(2)]
    Table.objects.update(series=tables[0].uuid)
    Table.objects.filter(pk=tables[1].pk).update(place_path="BG/XX/")
    tables[0].refresh_from_db()
    change = ColumnChange(replace(COUNT, label="数量"))

    with pytest.raises(Refusal, match="只能由街道修改"):
        update_column(table=tables[0], change=change, **worker)
    office = build_login_viewer(street.logins["office"], today=NOW.date())
    update_column(table=tables[0], change=change, by=office, now=NOW)

    assert [table.columns[0].label for table in Table.objects.all()] == ["数量", "数量"]


def test_an_option_fires_once_in_a_row_and_a_later_tick_only_if_asked(worker: dict[str, Any]) -> None:
    table = create_table(GAS, REMARK)
    for option in ("软管老化", "软管老化", "未装报警器"):
        record_visit(worker, build_answers(gas=option))
    ticked = replace(GAS, reported=("软管老化", "未装报警器"), urgent=("未装报警器", "要人来"))
    update_column(table=table, change=ColumnChange(ticked), **worker)
    update_row(row=get_row("高立群"), answers=build_answers(remark="下周再去"), **worker)
    assert (Voice.objects.count(), count_alarms()) == (1, 0)

    update_column(table=table, change=ColumnChange(ticked, reports_filled_rows=True), **worker)
    record_visit(worker, build_answers(gas="要人来"))
    assert "不再重复" in record_visit(worker, build_answers(gas="要人来"))
    assert (Voice.objects.count(), count_alarms()) == (2, 1)

    record_visit(worker, {"gas": AnswerInput("要人来", "米吃完了")})
    assert count_alarms() == 2


def test_a_sentence_on_a_forbidden_topic_is_stored_whole(worker: dict[str, Any]) -> None:
    table = create_table(REMARK, GAS)
    remarks = record_visit(worker, {"gas": AnswerInput("正常", "他有糖尿病，看不清阀门")})
    assert Answer.objects.get().note == "他有糖尿病，看不清阀门"
    assert "“燃气情况”涉及疾病诊断" in remarks

    update_row(row=get_row("高立群"), answers=build_answers(remark="周日去做礼拜，下午在家"), **worker)
    assert read_cells()["remark"] == "周日去做礼拜，下午在家"

    answers = build_answers(remark="我有高血压")
    receive_reply(table=open_all_columns(table), name="高立群", door="3-101", answers=answers, now=timezone.now())
    confirm_reply(reply=Reply.objects.get(), **worker)
    assert read_cells()["remark"] == "我有高血压"

    record_visit(worker, build_answers(remark="精神分裂症老人屋里煤气味很重"))
    assert (read_cells()["remark"], Voice.objects.get().danger) == ("精神分裂症老人屋里煤气味很重", "gas")


@pytest.mark.parametrize("way", ["door", "row", "reply"])
def test_a_bare_word_is_refused_but_holds_up_no_call_for_help(worker: dict[str, Any], way: str) -> None:
    table = create_table(REMARK, GAS)

    def send(answers: dict[str, AnswerInput]) -> None:
        if way == "door":
            record_visit(worker, mark_emergency(table.columns, answers))
        elif way == "row":
            update_row(row=get_row("高立群"), answers=answers, **worker)
        else:
            receive_reply(table=open_all_columns(table), name="高立群", door="3-101", answers=answers, now=NOW)
            confirm_reply(reply=Reply.objects.get(), **worker)

    with pytest.raises(Refusal, match="不得记录疾病诊断"):
        send(build_answers(remark="糖尿病", gas="正常"))

    send(build_answers(remark="糖尿病", gas="要人来"))
    assert count_alarms() == 1
    assert set(Answer.objects.values_list("value", flat=True)) == {"（已略去）", "要人来"}


def test_rows_that_name_a_resident_follow_her_merge_copy_and_erasure(worker: dict[str, Any]) -> None:
    kept, other = Person.objects.filter(name="王建国").order_by("pk")
    listed = create_table(REMARK)
    for door, remark in (("3-401", "领了大米"), ("9-999", "领了面粉")):
        target = Target("BG/GH/", typed_name="王建国", typed_door=door)
        add_row(table=listed, target=target, answers=build_answers(remark=remark), **worker)
    log = create_table(REMARK, WHO, COUNT, target="free")
    add_row(table=log, target=None, answers=build_answers(remark="居住证明", who="王建国 3-402", count="2"), **worker)

    copy = str(collect_personal_data(kept))
    assert [words in copy for words in ("领了大米", "领了面粉", "居住证明")] == [True, False, False]

    merge_people(keep=kept, other=other, by=SYSTEM, now=timezone.now())
    assert "居住证明" in str(collect_personal_data(kept))

    erase_person(person=kept, by=SYSTEM, now=timezone.now())
    assert read_cells() == {"who": "某人", "count": "2"}
    assert not Row.objects.filter(typed_door="3-401").exists()
