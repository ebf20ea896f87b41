"""Contacting the rows of a table, once and again, and where else they show.

It is 28 December 2026. 高立群, 贺敏 and 段建军 live alone at 3幢101, 102 and 103, and are the rows of `table`.
"""

from __future__ import annotations

from datetime import date

import pytest
from django.utils import timezone

from mulin.apps.rounds.actions.attempts import DoorVisit, RowInput, VisitTime, record_door_visit
from mulin.apps.rounds.actions.hand_outs import HandOutTerms, hand_out_rows, withdraw_hand_out
from mulin.apps.rounds.actions.imports import update_table
from mulin.apps.rounds.models import HandOut, Table
from mulin.apps.rounds.queries.import_plan import CellChange, RowChange
from mulin.apps.rounds.queries.targets import Target
from mulin.apps.rounds.rules.columns import Column
from mulin.apps.rounds.tasks import list_row_task_hashes
from mulin.core.access.models import TakenTask
from mulin.core.people.actions.moves import record_departure
from mulin.core.people.history import list_person_history
from mulin.core.people.models import ContactRecord, Person
from mulin.core.records.tasks import list_open_tasks
from mulin.core.refusals import Refusal
from tests.apps.rounds.running_tables import KEEPER, PAID, act_now, create_table, set_answer, type_payment
from tests.apps.rounds.test_importing import create, paste
from tests.browsing import Page
from tests.contact_pages import list_urgent_tasks, mark_as_alone
from tests.new_street import NOW, NewStreet, list_verify_findings, street
from tests.roll_pages import get_person
from tests.round_pages import (
    answer_door,
    get_row,
    list_walk,
    open_row_door,
    press_table_action,
    read_table,
    start_round,
    type_cell,
)

__all__ = ["street"]

DUES = (
    "姓名\t住址\t备注\t缴费情况\t家庭情况\n高立群\t3-101\t\t未缴\t困难\n贺敏\t3-102\t女儿代缴\t已缴\t\n"
    "段建军\t3-103\t\t未缴\t\n程嘉敏\t3-201\t\t未缴\t"
)


@pytest.fixture
def table(street: NewStreet) -> Table:
    mark_as_alone("高立群", "贺敏", "段建军")
    return create_table()


def list_waiting_doors() -> list[tuple[str, int]]:
    """Return the door of each row that is a task, with its day of the month."""
    tasks = list_open_tasks(KEEPER, now=timezone.now(), only="rounds.visit")
    return sorted((task.place.split("/")[-2], task.due.day) for task in tasks)


def hand_out(table: Table, way: str, *names: str, handler: str = "") -> HandOut:
    terms = HandOutTerms(way, date(2026, 12, 30), handler)
    hand_out_rows(table=table, row_ids=[get_row(name).pk for name in names], terms=terms, **act_now())
    return HandOut.objects.latest("pk")


@pytest.mark.both_databases
def test_who_has_not_paid_is_rung_in_a_second_round(street: NewStreet, table: Table) -> None:
    answer_door(open_row_door(street, "高立群"), {"缴费情况": "未缴费"})
    type_payment(get_row("贺敏"), "未缴费")
    type_payment(get_row("段建军"), "已缴费")
    assert list_waiting_doors() == []

    hand_out(table, "call", "高立群", "贺敏")
    assert list_waiting_doors() == [("101", 30), ("102", 30)]
    assert list_walk(street) == []

    next_page = answer_door(open_row_door(street, "高立群"), {"联系情况": "联系上本人"})
    type_payment(get_row("贺敏"), "未缴费")

    assert next_page.url == f"/desk/rounds/{table.uuid}/?state=waiting"
    assert list_waiting_doors() == []
    assert ContactRecord.objects.values_list("person__name", "channel").get() == ("高立群", "call")


def test_a_call_from_the_table_counts_for_its_row_alone(street: NewStreet, table: Table) -> None:
    resident = get_person("高立群")
    Person.objects.filter(pk=resident.pk).update(phone="13900000001")
    Person.objects.filter(name="贺敏").update(place=resident.place, place_path=resident.place_path)
    view = f"/desk/rounds/{table.uuid}/?state=open"
    page = street.open(view, "worker")
    (url,) = page.main.xpath('.//button[starts-with(., "拨打")]/@formaction')

    assert "13900000001" in street.get_client("worker").post(url, {"back": view}).text
    call_page = page.open(url)
    assert "13900000001" not in call_page.text
    assert call_page.press("未联系上").url == view
    assert ContactRecord.objects.values_list("person__name", "channel").get() == ("高立群", "call")
    assert get_row("高立群").outcome == "unanswered"


@pytest.mark.both_databases
def test_a_tables_call_is_a_note_whose_corrections_the_row_follows(street: NewStreet) -> None:
    Person.objects.filter(name="高立群").update(phone="13900000001")
    start_round(street, "welfare", "高立群")
    page = street.open(f"/desk/rounds/{Table.objects.get().uuid}/?state=open", "worker")
    (url,) = page.main.xpath('.//button[starts-with(., "拨打")]/@formaction')
    form = Page(page.client, url, {"back": page.url})
    contacts = ContactRecord.objects.values_list("channel", "finding", "source")

    assert form.press("保存", result="missed", text="晚上再打").url == page.url
    assert get_row("高立群").turn_outcome == "unanswered"
    assert list_urgent_tasks(street) == [("高立群", "未联系上")]

    note = page.open(f"/desk/diary/{ContactRecord.objects.get().source_uuid}/")
    note.follow("修改走访结果").submit(result="called")
    column = next(column for column in Table.objects.get().columns if column.urgent)
    set_answer(row=get_row("高立群"), column=column, value=column.options[0], **act_now())
    assert get_row("高立群").turn_outcome == "reached"
    assert contacts.get() == ("call", "reached", "diary")

    set_answer(row=get_row("高立群"), column=column, value=column.urgent[0], **act_now())
    note.follow("撤销记录").submit()
    assert get_row("高立群").turn_outcome == ""
    assert list_urgent_tasks(street) == [("高立群", "急需帮助")]
    assert list_verify_findings() == []


def test_a_hand_out_is_taken_back_once(street: NewStreet, table: Table) -> None:
    type_payment(get_row("高立群"), "已缴费")
    hand_out(table, "call", "高立群", handler=f"login:{street.logins['colleague'].uuid}")
    visits = hand_out(table, "visit", "高立群", "贺敏")
    assert list_waiting_doors() == [("101", 30), ("102", 30), ("103", 31)]

    withdraw_hand_out(hand_out=visits, **act_now())

    assert get_row("高立群").way == "call"
    assert list_waiting_doors() == [("101", 30), ("102", 31), ("103", 31)]
    with pytest.raises(Refusal, match="已被处理"):
        withdraw_hand_out(hand_out=visits, **act_now())


def test_taking_a_round_back_restores_assignments_but_keeps_later_ones(street: NewStreet, table: Table) -> None:
    marks = list_row_task_hashes(table.rows.order_by("pk"), NOW)
    for mark in marks[:2]:
        TakenTask.objects.create(mark=mark, login=street.logins["colleague"], at=NOW)
    visits = hand_out(table, "visit", "高立群", "贺敏", handler=f"login:{street.logins['worker'].uuid}")
    TakenTask.objects.create(mark=marks[1], login=street.logins["worker"], at=NOW)

    withdraw_hand_out(hand_out=visits, **act_now())

    assert list_walk(street, "colleague") == ["101"]


def test_an_earlier_visit_that_is_typed_late_does_not_end_the_new_round(table: Table) -> None:
    hand_out(table, "visit", "高立群")
    met = RowInput(get_row("高立群").uuid, met=True)

    record_door_visit(visit=DoorVisit(time=VisitTime.from_day(date(2026, 12, 27), NOW), rows=[met]), **act_now())

    assert ("101", 30) in list_waiting_doors()


def test_unmatched_rows_are_walked_too(street: NewStreet) -> None:
    mark_as_alone("高立群")
    table = create_table(way="none")
    for name, door in (("柯小满", "6幢102"), ("方一诺", "6幢103")):
        table.rows.create(place=street.community, typed_name=name, typed_door=door)

    walk = press_table_action(street.open(f"/desk/rounds/{table.uuid}/", "worker"), "分派").submit().follow("我的 3 人")
    pack = walk.client.get(walk.main.xpath("//@data-pack")[0]).json()
    next_door = answer_door(walk.open(walk.main.xpath('.//ul[@class="walk"]//@href')[0]), {"缴费情况": "未缴费"})

    assert [door["label"] for door in pack["doors"]] == ["6幢102", "6幢103", "3幢101"]
    assert "柯小满" not in str(pack)
    assert "待上门 2 户 · 上一户 6幢103 方一诺 未匹配" in next_door.text


def test_a_list_is_plain_before_and_after_its_unpaid_are_handed_out(street: NewStreet) -> None:
    table = create(paste(street, DUES))
    keys = {column.label: column.key for column in Table.objects.get().columns}
    assert not [word for word in ("完成", "进展", "分派给", "上门", "请居民自填", "%") if word in table.text]
    assert [item.stands for item in list_person_history(get_person("高立群"), KEEPER, 5, "visits")] == [""]
    assert list_waiting_doors() == []

    record_departure(person=get_person("程嘉敏"), died=True, **act_now())
    form = press_table_action(table.open(f"?is.{keys['缴费情况']}=未缴"), "分派")
    assert "共 2 人。 另有 1 行已去世或迁出，不分派。" in form.text
    form.submit(asked=[keys["缴费情况"], keys["备注"]])
    assert "家庭情况" not in open_row_door(street, "高立群").main.xpath("string(.//form[@data-door])")

    type_cell(table, "高立群", keys["备注"], "周末再去")
    answer_door(open_row_door(street, "段建军"), {"缴费情况": "未缴"})
    assert list_waiting_doors() == [("101", 31)]

    ended = table.open(table.url).follow("结束分派").submit()
    assert "进展" not in ended.text
    assert list_waiting_doors() == []
    assert "完成 1 / 2 还剩 1 人" in ended.follow("恢复已结束的分派").submit().text


def test_a_file_completes_nothing(street: NewStreet, table: Table) -> None:
    row = get_row("高立群")
    change = RowChange(Target("BG/GH/", person_id=row.person_id), [CellChange(PAID, "已缴费")], row.pk)

    update_table(table=table, columns=[], rows=[change], **act_now())

    assert ("101", 31) in list_waiting_doors()


def test_newcomers_join_only_a_whole_table(street: NewStreet) -> None:
    mark_as_alone("高立群", "贺敏")
    table = create_table(way="none")
    page = street.open(f"/desk/rounds/{table.uuid}/", "worker")

    press_table_action(page, "分派", "高立群").submit()
    page.follow("新增一行").submit(target="段建军")
    assert list_walk(street) == ["101"]

    press_table_action(page, "分派").submit()
    page.follow("新增一行").submit(target="程嘉敏")
    assert list_walk(street) == ["101", "102", "103", "201"]
    assert len(Table.objects.get().running_hand_outs) == 1


def test_with_the_warning_only_meeting_her_counts_even_after_the_end(street: NewStreet) -> None:
    table = start_round(street, "welfare", "高立群", "贺敏")
    answer_door(open_row_door(street, "高立群"), {"身体还好": "还好", "联系情况": "他人代答或代领"})
    assert list_walk(street) == ["101", "102"]

    door = open_row_door(street, "贺敏")
    table.follow("结束分派").submit()
    door.press("未联系上")

    assert ContactRecord.objects.get(person__name="贺敏").finding == "missed"


def test_free_rows_keep_their_order_and_are_handed_out_without_a_way(street: NewStreet) -> None:
    table = start_round(street, "vehicles")
    for plate in ("浙A1", "浙A3"):
        table.follow("新增一行").submit(cell_plate=plate)
    table.open("?q=浙A3").follow("编辑").follow("在上方插入一行").submit(cell_plate="浙A2")
    table.follow("新增一行").submit(cell_plate="浙A4")
    assert [text.split()[0] for text in read_table(table).values()] == ["浙A1", "浙A2", "浙A3", "浙A4"]

    form = press_table_action(table.open(table.url), "分派")
    assert "怎么做" not in form.text
    assert form.main.xpath('.//input[@name="asked"][not(@checked)]/@value') == ["plate"]
    form.submit(asked=["space"])
    table.open("?q=浙A2").follow("编辑").submit(cell_space="7")

    assert "完成 1 / 4" in table.open(table.url).text
    assert len(street.open("/desk/", "worker").main.xpath('.//tbody//th//a[starts-with(@href, "/desk/rounds/")]')) == 1


def test_each_table_with_a_deadline_is_one_row_of_the_tasks(street: NewStreet, table: Table) -> None:
    own_table = create_table(title="燃气检查", handler=f"login:{street.logins['worker'].uuid}")
    create_table(title="车辆登记", due_on=None)

    page = street.open("/desk/", "worker")
    links = page.main.xpath('.//tbody//th//a[starts-with(@href, "/desk/rounds/")]')

    assert sorted((link.text, link.get("href")) for link in links) == [
        ("医保催缴", f"/desk/rounds/{table.uuid}/?state=waiting"),
        ("燃气检查", f"/desk/rounds/{own_table.uuid}/?state=mine"),
    ]
    assert page.main.xpath('.//nav[@class="tabs"]//i/text()') == ["2", "2"]


def test_rows_show_on_the_record_and_in_the_summary_but_are_no_visits(street: NewStreet, table: Table) -> None:
    type_payment(get_row("高立群"), "未缴费")
    hand_out(table, "call", "高立群")
    applicant = Column("who", "person", "申请人")
    log = create_table(title="用印登记", way="none", columns=[applicant])
    log.rows.all().delete()
    Table.objects.filter(pk=log.pk).update(target="free", selection=None)
    set_answer(row=log.rows.create(place=street.community), column=applicant, value="高立群", **act_now())

    items = list_person_history(get_person("高立群"), KEEPER, 5, "visits")
    summary = street.open("/desk/worklog/summary/?place=BG/GH/", "office").text

    assert [(item.what, item.text, item.stands) for item in items] == [
        ("用印登记", "申请人：高立群", ""),
        ("医保催缴", "缴费情况：未缴费", "未完成"),
    ]
    assert "登记“医保催缴”1人。" in summary
    assert "登记“用印登记”1条。" in summary
    assert "入户走访" not in summary
