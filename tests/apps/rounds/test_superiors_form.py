"""A superior's form is completed at the doors, and its own file comes out.

A row of a sheet is written as one string, with blanks between its cells and "_" for an empty cell. An answer is keyed
by the first words of its column. `list_walk` returns the doors that a worker has still to go to.
"""

from __future__ import annotations

from datetime import timedelta

import pytest
from django.utils import timezone
from time_machine import TimeMachineFixture

from mulin.apps.rounds.models import Table
from mulin.apps.sheets.models import Fill
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.people import actions as people
from mulin.core.people.changes.erasure import erase_person
from mulin.core.places.actions import add_place
from mulin.core.places.models import Place
from tests.apps.sheets.form_filling import Desk, build_sheet, read_rows
from tests.browsing import Page
from tests.grids import add_grid
from tests.new_street import NOW, NewStreet, street
from tests.roll_pages import get_person, import_list, read_columns
from tests.round_pages import answer_door, get_row, list_walk, open_row_door, start_round, type_cell

__all__ = ["street"]

ROLL = """姓名,住址,性别,出生日期,电话,户籍类别
周德明,1-101,男,1940-03-08,13700137001,本地户籍
沈桂英,2-101,女,1938-05-01,13700137002,本地户籍
蒋宝林,4-101,男,1941-07-09,,本地户籍
顾秀珍,5-101,女,1942-11-30,13700137004,本地户籍
"""
HEADINGS = "序号 姓名 性别 出生日期 年龄 所在社区 家庭住址 联系电话 紧急联系人 是否安装燃气报警器 取暖方式 助餐需求"
ROLE_BY_BUILDING = {"1": "worker", "2": "colleague", "4": "secretary", "5": "office"}
ANSWERS = {"紧急联系人": "周小明", "是否安装": "是", "取暖方式": "空调", "助餐需求": "午餐"}


def import_roll(street: NewStreet) -> None:
    for code in ROLE_BY_BUILDING:
        add_place(parent=street.community, kind="building", code=code, name=f"{code}幢", by=SYSTEM, now=timezone.now())
    import_list(street, ROLL)


def upload_form(street: NewStreet, headings: str = HEADINGS) -> Page:
    desk = Desk(street.open("/desk/", "worker").client)
    heating_choices = {"K": "空调,电暖器,无"}  # a drop-down list in column K, which is 取暖方式 in `HEADINGS`
    desk.upload(build_sheet("80周岁以上老年人花名册", headings, lists=heating_choices))
    return street.open(desk.url, "worker")


def download_form(street: NewStreet, table_url: str, role: str) -> list[str]:
    form = street.open(table_url, role).follow("导出上级表格")
    desk = Desk(form.client)
    desk.url = form.url
    return [row.replace(" 00:00:00", "") for row in read_rows(desk.download())]


@pytest.fixture
def form(street: NewStreet) -> Page:
    """The office's form, in a community whose four grids each have one resident for it."""
    import_roll(street)
    for code, role in ROLE_BY_BUILDING.items():
        building = Place.objects.get(kind="building", code=code)
        add_grid(street.community, f"第{code}网格", building, worker=f"login:{street.logins[role].uuid}")
    return upload_form(street)


@pytest.mark.main_path("rounds", "sheets")
def test_four_grid_workers_complete_the_offices_own_file(
    street: NewStreet, form: Page, time_machine: TimeMachineFixture
) -> None:
    start_page = form.follow("上门补齐")
    # The roll lacks the last four columns for everybody, and the phone number of 蒋宝林.
    assert "共 4 人、12 列：7 列无需询问，5 列有缺项" in start_page.text

    url = start_page.submit().url
    # A second table at the same door adds two columns. They are answered at the same knock, and stay out of the file.
    start_round(street, "welfare", "周德明", handler="")  # without a named handler, it goes to the grid's worker

    time_machine.move_to(NOW + timedelta(days=3))
    street.sign_everybody_out()
    for role in ROLE_BY_BUILDING.values():
        assert list_walk(street, role) == ["101"], role

    # The second table asks 取暖、用水正常吗. The mark after 取暖 tells that column from the form's own 取暖方式.
    welfare_answers = {"身体还好": "还好", "取暖、": "正常", "联系情况": "联系上本人"}
    answer_door(open_row_door(street, "周德明"), ANSWERS | welfare_answers)
    answer_door(
        open_row_door(street, "沈桂英", "colleague"),
        {"紧急联系人": "没有", "是否安装": "否", "取暖方式": "无", "助餐需求": "不愿回答"},
    )
    answer_door(open_row_door(street, "蒋宝林", "secretary"), ANSWERS | {"紧急联系人": "蒋丽", "电话": "13700137003"})
    # The office types its resident's answers into the table. The five columns are c1 to c5, and c1 is the phone.
    for column, value in (("c2", "顾伟"), ("c3", "是"), ("c4", "电暖器"), ("c5", "=1+1")):
        type_cell(street.open(url, "office"), "顾秀珍", column, value)

    assert list_walk(street, query="?grid=all") == []
    assert read_columns("蒋宝林") == {"contact": "蒋丽"}
    assert download_form(street, url, "colleague") == [
        "1 周德明 男 1940-03-08 86 桂花社区 1幢101 13700137001 周小明 是 空调 午餐",
        "2 沈桂英 女 1938-05-01 88 桂花社区 2幢101 13700137002 无 否 无 _",
        "3 蒋宝林 男 1941-07-09 85 桂花社区 4幢101 13700137003 蒋丽 是 空调 午餐",
        "4 顾秀珍 女 1942-11-30 84 桂花社区 5幢101 13700137004 顾伟 是 电暖器 =1+1",
    ]


def test_the_main_button_leads_to_the_doors_until_all_are_done_and_then_to_the_file(street: NewStreet) -> None:
    import_roll(street)
    table = upload_form(street, "序号 姓名 住址 助餐需求").follow("上门补齐").submit()
    (main_button,) = table.main.find_class("button--primary")
    assert main_button.get("href") == f"/desk/rounds/doors/?round={Table.objects.get().uuid}"

    for name in ("周德明", "沈桂英", "蒋宝林", "顾秀珍"):
        answer_door(open_row_door(street, name), {"助餐需求": "午餐"})

    table = table.open(table.url)
    assert table.follow_main_button().url == table.follow("导出上级表格").url
    assert table.text.count("导出上级表格") == 1


def test_who_dies_meanwhile_leaves_the_walk_and_the_file(
    street: NewStreet, form: Page, time_machine: TimeMachineFixture
) -> None:
    url = form.follow("上门补齐").submit().url
    time_machine.move_to(NOW + timedelta(days=2))
    street.sign_everybody_out()

    people.record_departure(person=get_person("沈桂英"), by=SYSTEM, now=timezone.now())

    assert list_walk(street, "colleague", "?grid=mine") == []

    rows = download_form(street, url, "worker")
    assert [name for _serial, name, *_cells in map(str.split, rows)] == ["周德明", "蒋宝林", "顾秀珍"]


def test_the_same_form_next_month_has_the_answers_and_asks_only_the_rest(
    street: NewStreet, form: Page, time_machine: TimeMachineFixture
) -> None:
    table = form.follow("上门补齐").submit()
    answer_door(open_row_door(street, "周德明"), ANSWERS)
    table.follow("结束本表").submit()
    time_machine.move_to(NOW + timedelta(days=31))
    street.sign_everybody_out()

    url = upload_form(street).follow("上门补齐").submit().url

    assert len(list_walk(street, query="?grid=all")) == 3
    assert download_form(street, url, "worker")[0].endswith("周小明 是 空调 午餐")


def test_a_refused_subject_on_the_form_is_not_asked(street: NewStreet) -> None:
    import_roll(street)

    start_page = upload_form(street, "序号 姓名 住址 宗教信仰 银行卡号 助餐需求 备注").follow("上门补齐")
    start_page.submit()

    assert "不得询问" in start_page.text

    door = open_row_door(street, "周德明")
    columns = door.main.xpath('.//fieldset[contains(@class, "question")]/legend/label/text()')
    assert columns == ["助餐需求"]


def test_a_kept_file_is_encrypted_and_goes_when_somebody_in_it_is_erased(street: NewStreet) -> None:
    import_roll(street)
    desk = Desk(street.open("/desk/", "worker").client)
    unanswered_row = "1 周德明 1-101 _"
    complete_row = "2 沈桂英 2-101 午餐"
    # `free` is the number of empty rows below the filled ones.
    desk.upload(build_sheet("助餐摸底表", "序号 姓名 住址 助餐需求", unanswered_row, complete_row, free=0))
    street.open(desk.url, "worker").follow("上门补齐").submit()

    assert len(list_walk(street)) == 1  # only 周德明 has to be asked
    assert not bytes(Fill.objects.get().file).startswith(b"PK"), "a plain XLSX file begins with these letters"

    erase_person(person=get_person("沈桂英"), by=SYSTEM, now=timezone.now())
    assert not Fill.objects.get().file


def test_the_file_is_kept_for_31_days_after_an_extended_deadline(
    street: NewStreet, form: Page, time_machine: TimeMachineFixture
) -> None:
    today = to_local_date(NOW)
    table = form.follow("上门补齐").submit(due_on=str(today + timedelta(days=5)))
    table.follow("修改分派").submit(due_on=str(today + timedelta(days=60)))

    time_machine.move_to(NOW + timedelta(days=59))
    street.sign_everybody_out()

    assert Fill.objects.get().kept_until == today + timedelta(days=91)
    assert len(download_form(street, table.url, "colleague")) == 4


def test_an_earlier_deadline_does_not_take_the_file_from_another_table(street: NewStreet, form: Page) -> None:
    today = to_local_date(NOW)
    second_start_page = form.follow("上门补齐")
    form.follow("上门补齐").submit(due_on=str(today + timedelta(days=60)))

    second_table = second_start_page.submit(due_on=str(today + timedelta(days=5)))
    assert Fill.objects.get().kept_until == today + timedelta(days=91)

    second_table.follow("本表设置").submit(due_on=str(today + timedelta(days=6)))  # as the earlier form did
    assert Fill.objects.get().kept_until == today + timedelta(days=91)


def test_a_withheld_number_is_neither_reported_missing_nor_asked_for(street: NewStreet) -> None:
    import_roll(street)
    people.withdraw_consent(person=get_person("周德明"), purpose="contact", by=SYSTEM, now=timezone.now())

    form = upload_form(street, "序号 姓名 联系电话 助餐需求")
    assert "联系电话：1 行在档案中未登记" in form.text
    assert "联系电话：1 行因本人已撤回电话授权而留空。" in form.text

    form.follow("上门补齐").submit()
    # The first column, c1, asks for the telephone number.
    assert get_row("周德明").prefilled == "c1"
    assert get_row("蒋宝林").prefilled == ""


def test_the_door_shows_a_withdrawal_instead_of_the_call_button(street: NewStreet) -> None:
    import_roll(street)
    people.withdraw_consent(person=get_person("周德明"), purpose="contact", by=SYSTEM, now=timezone.now())
    start_round(street, "welfare", "周德明")

    door = open_row_door(street, "周德明")

    assert "已撤回电话授权" in door.text
    assert door.main.xpath('.//button[@name="call"]') == []
