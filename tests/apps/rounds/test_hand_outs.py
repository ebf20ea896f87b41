"""Contacting the rows of a table, once and again, and where else they show.

It is 28 December 2026. 高立群, 贺敏 and 段建军 live alone at 3幢101, 102 and 103, and are the rows of `table`.
"""

from __future__ import annotations

from datetime import date

import pytest
from django.test import RequestFactory
from django.utils import timezone

from mulin.apps.rounds.actions.attempts import DoorVisit, StopInput, VisitTime, record_door_visit
from mulin.apps.rounds.actions.hand_outs import HandOutTerms, hand_out_rows, withdraw_hand_out
from mulin.apps.rounds.desk.hand_outs import redirect_to_walk
from mulin.apps.rounds.models import Round
from mulin.apps.rounds.rules.chosen_rows import ChosenRows, parse_chosen_rows
from mulin.apps.rounds.rules.questions import RoundQuestion
from mulin.apps.rounds.tasks import list_stop_task_hashes
from mulin.core.access.models import TakenTask
from mulin.core.people.history import list_person_history
from mulin.core.people.models import ContactRecord, Person
from mulin.core.records.tasks import list_open_tasks
from mulin.core.refusals import Refusal
from tests.apps.rounds.running_tables import KEEPER, act_now, create_table, set_answer, type_payment
from tests.browsing import Page
from tests.contact_pages import list_urgent_tasks, mark_as_alone
from tests.new_street import NOW, NewStreet, list_verify_findings, street
from tests.roll_pages import get_person
from tests.round_pages import answer_door, get_stop, list_walk, open_stop_door, start_round

__all__ = ["street"]


@pytest.fixture
def table(street: NewStreet) -> Round:
    mark_as_alone("高立群", "贺敏", "段建军")
    return create_table()


def list_waiting_doors() -> list[tuple[str, int]]:
    """Return the door of each row that is a task, with its day of the month."""
    tasks = list_open_tasks(KEEPER, now=timezone.now(), only="rounds.visit")
    return sorted((task.place.split("/")[-2], task.due.day) for task in tasks)


def hand_out(table: Round, way: str, *names: str, handler: str = "") -> None:
    terms = HandOutTerms(way, date(2026, 12, 30), handler)
    hand_out_rows(round_=table, stop_ids=[get_stop(name).pk for name in names], terms=terms, **act_now())


@pytest.mark.both_databases
def test_who_has_not_paid_is_rung_in_a_second_round(street: NewStreet, table: Round) -> None:
    answer_door(open_stop_door(street, "高立群"), {"缴费情况": "未缴费"})
    type_payment(get_stop("贺敏"), "未缴费")
    type_payment(get_stop("段建军"), "已缴费")
    assert [stop.outcome for stop in table.stops.order_by("pk")] == ["partial", "partial", "reached"]
    assert list_waiting_doors() == [("102", 31)]

    hand_out(table, "call", "高立群", "贺敏")
    assert list_waiting_doors() == [("101", 30), ("102", 30)]
    assert list_walk(street) == []

    next_page = answer_door(open_stop_door(street, "高立群"), {"联系情况": "联系上本人"})
    type_payment(get_stop("贺敏"), "已缴费")

    assert next_page.url == f"/desk/rounds/{table.uuid}/?state=waiting"
    assert list_waiting_doors() == []
    assert ContactRecord.objects.values_list("person__name", "channel").get() == ("高立群", "call")
    assert [task.text for task in list_open_tasks(KEEPER, now=timezone.now(), only="rounds.table")] == ["医保催缴"]


def test_a_call_from_the_table_counts_for_its_row_alone(street: NewStreet, table: Round) -> None:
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
    assert get_stop("高立群").outcome == "unanswered"


@pytest.mark.both_databases
def test_a_tables_call_is_a_note_whose_corrections_the_row_follows(street: NewStreet) -> None:
    Person.objects.filter(name="高立群").update(phone="13900000001")
    start_round(street, "welfare", "高立群")
    page = street.open(f"/desk/rounds/{Round.objects.get().uuid}/?state=open", "worker")
    (url,) = page.main.xpath('.//button[starts-with(., "拨打")]/@formaction')
    form = Page(page.client, url, {"back": page.url})
    contacts = ContactRecord.objects.values_list("channel", "finding", "source")

    assert form.press("保存", result="missed", text="晚上再打").url == page.url
    assert get_stop("高立群").turn_outcome == "unanswered"
    assert list_urgent_tasks(street) == [("高立群", "未联系上")]

    note = page.open(f"/desk/diary/{ContactRecord.objects.get().source_uuid}/")
    note.follow("修改走访结果").submit(result="called")
    question = next(question for question in Round.objects.get().questions if question.urgent)
    set_answer(stop=get_stop("高立群"), question=question, value=question.options[0], **act_now())
    assert get_stop("高立群").turn_outcome == "reached"
    assert contacts.get() == ("call", "reached", "diary")

    set_answer(stop=get_stop("高立群"), question=question, value=question.urgent[0], **act_now())
    note.follow("撤销记录").submit()
    assert get_stop("高立群").turn_outcome == ""
    assert list_urgent_tasks(street) == [("高立群", "急需帮助")]
    assert list_verify_findings() == []


def test_a_round_keeps_the_handlers_and_is_taken_back_once(street: NewStreet, table: Round) -> None:
    type_payment(get_stop("高立群"), "已缴费")
    hand_out(table, "call", "高立群", handler=f"login:{street.logins['colleague'].uuid}")
    hand_out(table, "visit", "高立群", "贺敏")
    assert list_walk(street, "colleague") == ["101"]

    withdraw_hand_out(round_=table, number=3, **act_now())

    assert get_stop("高立群").way == "call"
    assert list_waiting_doors() == [("101", 30), ("102", 31), ("103", 31)]
    with pytest.raises(Refusal, match="已被处理"):
        withdraw_hand_out(round_=table, number=3, **act_now())


def test_taking_a_round_back_restores_assignments_but_keeps_later_ones(street: NewStreet, table: Round) -> None:
    marks = list_stop_task_hashes(table.stops.order_by("pk"), NOW)
    for mark in marks[:2]:
        TakenTask.objects.create(mark=mark, login=street.logins["colleague"], at=NOW)
    hand_out(table, "visit", "高立群", "贺敏", handler=f"login:{street.logins['worker'].uuid}")
    TakenTask.objects.create(mark=marks[1], login=street.logins["worker"], at=NOW)

    withdraw_hand_out(round_=table, number=2, **act_now())

    assert list_walk(street, "colleague") == ["101"]


def test_an_earlier_visit_that_is_typed_late_does_not_end_the_new_round(table: Round) -> None:
    hand_out(table, "visit", "高立群")
    met = StopInput(get_stop("高立群").uuid, met=True)

    record_door_visit(visit=DoorVisit(time=VisitTime.from_day(date(2026, 12, 27), NOW), stops=[met]), **act_now())

    assert ("101", 30) in list_waiting_doors()


def test_chosen_rows_are_walked_with_the_unmatched_ones(street: NewStreet, table: Round) -> None:
    Round.objects.update(way="none")
    type_payment(get_stop("高立群"), "已缴费")
    lines = [
        table.stops.create(place=street.community, typed_name=name, typed_door=door)
        for name, door in (("柯小满", "6幢102"), ("方一诺", "6幢103"))
    ]

    url = redirect_to_walk(RequestFactory().get("/"), table, [get_stop("高立群"), *lines])["Location"]
    walk = street.open(url, "worker")
    pack = walk.client.get(walk.main.xpath("//@data-pack")[0]).json()
    next_door = answer_door(walk.open(walk.main.xpath('.//ul[@class="walk"]//@href')[0]), {"缴费情况": "未缴费"})

    assert [door["label"] for door in pack["doors"]] == ["6幢102", "6幢103", "3幢101"]
    assert "柯小满" not in str(pack)
    assert "待上门 2 户 · 上一户 6幢103 方一诺 未匹配" in next_door.text
    assert list_waiting_doors() == []


def test_a_damaged_address_chooses_no_row() -> None:
    token = ChosenRows(7, [12, 3, 4]).to_token()
    assert parse_chosen_rows(token) == (7, [3, 4, 12])

    for damaged in (token[:-4], "行", "x", ChosenRows(2**70, [1]).to_token()):
        assert parse_chosen_rows(damaged) == (0, [])


def test_each_table_with_a_deadline_is_one_row_of_the_tasks(street: NewStreet, table: Round) -> None:
    own_table = create_table(title="燃气检查", handler=f"login:{street.logins['worker'].uuid}")
    create_table(title="车辆登记", due_on=None)

    page = street.open("/desk/", "worker")
    links = page.main.xpath('.//tbody//th//a[starts-with(@href, "/desk/rounds/")]')

    assert sorted((link.text, link.get("href")) for link in links) == [
        ("医保催缴", f"/desk/rounds/{table.uuid}/?state=waiting"),
        ("燃气检查", f"/desk/rounds/{own_table.uuid}/?state=mine"),
    ]
    assert page.main.xpath('.//nav[@class="tabs"]//i/text()') == ["2", "2"]


def test_rows_show_on_the_record_and_in_the_summary_but_are_no_visits(street: NewStreet, table: Round) -> None:
    type_payment(get_stop("高立群"), "未缴费")
    applicant = RoundQuestion("who", "person", "申请人")
    log = create_table(title="用印登记", questions=[applicant])
    log.stops.all().delete()
    Round.objects.filter(pk=log.pk).update(target="free", selection=None)
    set_answer(stop=log.stops.create(place=street.community), question=applicant, value="高立群", **act_now())

    items = list_person_history(get_person("高立群"), KEEPER, 5, "visits")
    summary = street.open("/desk/worklog/summary/?place=BG/GH/", "office").text

    assert [(item.what, item.text, item.stands) for item in items] == [
        ("用印登记", "申请人：高立群", ""),
        ("医保催缴", "缴费情况：未缴费", "未完成"),
    ]
    assert "登记“医保催缴”1人。" in summary
    assert "登记“用印登记”1条。" in summary
    assert "入户走访" not in summary
