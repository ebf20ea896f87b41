"""A resident's 变动记录, and the days on the forms that fill it."""

from __future__ import annotations

from datetime import date

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from mulin.core.access import actions as access
from mulin.core.access.models import Look
from mulin.core.gate import SYSTEM
from mulin.core.people.actions.marks import add_resident_mark
from mulin.core.people.models import Change, Person
from tests.browsing import Page
from tests.core.people.journal_guard import journal_guard as journal_guard  # noqa: PLC0414 - a fixture
from tests.new_street import street as street  # noqa: PLC0414 - a fixture
from tests.roll_pages import get_person, open_record, read_columns, read_households, save_cell

pytestmark = pytest.mark.usefixtures("journal_guard")


def read_rows(page: Page) -> list[list[str]]:
    """Return each line's day, fact, old value and new value."""
    rows = page.main.xpath('.//table[contains(@class, "changes")]/tbody/tr')
    return [[" ".join(cell.text_content().split()) for cell in row.xpath("./*[not(@aria-hidden)]")[:4]] for row in rows]


def move_by_form(street, name: str, door: str, on: str) -> Page:
    question = open_record(street, name, "edit/").send(door=door, on=on)
    return question if question.status == 200 else question.submit()


def test_a_move_typed_late_is_shown_redated_and_undone(street):
    move_by_form(street, "贺敏", "3-501", "2026-11-09")

    page = open_record(street, "贺敏").follow("变动记录")
    assert read_rows(page) == [
        ["2026年11月9日", "住址", "桂花社区 3幢102", "桂花社区 3幢501"],
        ["日期不详", "建立档案", "", "桂花社区 3幢102"],
    ]
    assert "王芳 · 编辑档案 · 补记" in page.text

    page = page.follow("2026年11月9日").submit(on="2026-10-09")
    assert read_rows(page)[0][0] == "2026年10月9日"
    assert "变动日期：原为 2026年11月9日，更正为 2026年10月9日" in page.text

    confirmation = page.follow("撤销")
    other_tab = confirmation.open(confirmation.url)
    page = confirmation.submit()
    assert get_person("贺敏").place.name == "3幢102"
    assert read_rows(page)[0][1] == "住址"
    assert "已撤销 王芳" in page.text
    assert "这次登记已撤销。" in other_tab.submit().text


def test_a_move_from_before_the_last_one_says_that_the_record_stays(street):
    move_by_form(street, "贺敏", "3-501", "2026-11-09")

    page = move_by_form(street, "贺敏", "3-502", "2026-10-09")

    assert "本次已补入变动记录，档案现状未改" in page.text
    assert get_person("贺敏").place.name == "3幢501"


def test_one_undo_restores_a_contacts_name_and_number_and_the_look_is_logged(street):
    table = street.open("/desk/people/", "worker")
    save_cell(table, "高立群", "mark.contact", "高小军 13900000001")
    save_cell(table, "高立群", "mark.contact", "王芳 13700000003", was="高小军")
    looks_before = Look.objects.filter(field="marks").count()

    page = open_record(street, "高立群", "changes/", role="secretary")

    assert ["2026年12月28日", "紧急联系电话", "139****0001", "137****0003"] in read_rows(page)
    assert "13900000001" not in page.content.decode()
    assert page.text.count("此后又改过") == 2
    assert Look.objects.filter(field="marks").count() == looks_before + 1

    page.follow("撤销").submit()
    assert read_columns("高立群") == {"contact": "高小军", "contact_phone": "13900000001"}


def test_an_administrator_sees_no_sensitive_change_and_undoes_nothing(street):
    system = {"by": SYSTEM, "now": timezone.now()}
    login = access.create_staff_login(username="steward", display_name="周敏", place=street.street, **system)
    access.grant_role(login, role="steward", place=street.street, **system)
    street.logins["steward"] = login
    open_record(street, "贺敏", "particulars/").submit(sex="female", ethnicity="回族", **{"column-remark": "白天在家"})

    page = open_record(street, "贺敏", "changes/", role="steward")

    assert [row[1] for row in read_rows(page)] == ["性别", "建立档案"]
    assert street.open(f"/desk/people/changes/{Change.objects.get(field='sex').uuid}/undo/", "steward").status == 404


def test_a_newcomer_arrives_on_a_day_and_a_newborn_on_the_day_of_birth(street):
    form = street.open("/desk/people/new/", "worker")
    assert "请选择“迁入”" in form.send(name="马兰", door="3-501", arrived_on="2026-11-09").text
    assert "完整的出生日期" in form.send(name="马兰", door="3-501", arrival="born", birth_year="2026").text

    form.submit(name="马兰", door="3-501", arrival="moved_in", arrived_on="2026-11-09", sex="female")
    form.open("").submit(name="马小宝", door="3-501", arrival="born", birth_year="2026-12-01")

    assert list(Person.objects.exclude(arrival="").order_by("pk").values_list("arrival", "arrived_on")) == [
        ("moved_in", date(2026, 11, 9)),
        ("born", date(2026, 12, 1)),
    ]
    page = open_record(street, "马兰", "changes/")
    assert read_rows(page) == [["2026年11月9日", "迁入", "", "桂花社区 3幢501"]]
    assert read_rows(page.follow("2026年11月9日").submit(arrival=""))[0][:2] == ["日期不详", "建立档案"]


def test_a_departure_and_a_return_have_their_days(street):
    open_record(street, "贺敏", "left/").submit(on="2026-03-01")
    open_record(street, "贺敏", "back/").submit(on="2026-06-01")

    assert read_rows(open_record(street, "贺敏", "changes/"))[:2] == [
        ["2026年6月1日", "居住状态", "已迁出", "在住"],
        ["2026年3月1日", "居住状态", "在住", "已迁出"],
    ]


def test_an_undo_says_which_figure_it_changes(street):
    alone = {"kind": "alone", "starts_on": date(2026, 12, 3), "by": SYSTEM, "now": timezone.now()}
    for name in ("贺敏", "高立群"):
        add_resident_mark(person=get_person(name), **alone)
    confirmation = open_record(street, "贺敏", "changes/").follow("撤销")
    assert "2026年12月28日，桂花社区的独居人数将由 2 变为 1。" in confirmation.text

    confirmation.submit()
    open_record(street, "贺敏", "left/").submit(on="2026-11-09")
    confirmation = open_record(street, "贺敏", "changes/").follow("撤销")
    assert "2026年11月30日，桂花社区的居民人数将由 0 变为 1。" in confirmation.text


def test_the_form_and_the_table_both_refuse_a_second_head(street):
    open_record(street, "贺敏", "particulars/").submit(relation="head")
    street.open("/desk/people/new/", "worker").submit(name="贺丽", door="3-102")

    assert "每户只能有一位户主" in open_record(street, "贺丽", "particulars/").send(relation="head").text
    assert (
        "每户只能有一位户主" in save_cell(street.open("/desk/people/", "worker"), "贺丽", "relation", "head")["error"]
    )
    assert read_households("102") == [("", {"贺敏": "head", "贺丽": ""})]


def test_more_changes_cost_no_more_queries(street):
    def count_queries_after_move(door: str) -> int:
        move_by_form(street, "贺敏", door, "")
        open_record(street, "贺敏", "particulars/").submit(**{"column-remark": f"曾住 {door}"})
        with CaptureQueriesContext(connection) as queries:
            open_record(street, "贺敏", "changes/")
        return len(queries)

    assert count_queries_after_move("3-501") >= count_queries_after_move("3-502")
