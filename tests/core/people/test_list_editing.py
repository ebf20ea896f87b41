"""The residents' list as a table: chosen columns, edited cells, one value for many, and its export.

The `street` fixture has 11 residents, one at each door of building 3 (3幢) from 101 to 402. 贺敏 lives at 102, and
the residents of 401 and 402 are both called 王建国. `save_cell` posts one cell as the list's script does, where `was`
is the value that the editor saw. `read_columns` returns a resident's values in the columns "mark.<code>", by code.
"""

from __future__ import annotations

import io
from unittest.mock import ANY

import openpyxl
import pytest
from django.utils import timezone

from mulin.core.access.models import Look
from mulin.core.gate import SYSTEM
from mulin.core.jobs.running import run_next_job
from mulin.core.people.changes.erasure import erase_person
from mulin.core.people.desk import resident_list
from mulin.core.people.models import Dwelling, Mark, MarkKind, Person
from mulin.core.workbench import list_export
from tests.new_street import street as street  # noqa: PLC0414 - a fixture
from tests.roll_pages import (
    add_neighbouring_community,
    get_person,
    import_list,
    open_record,
    read_columns,
    read_csv,
    save_cell,
)


def read_headings(page):
    return [" ".join(heading.text_content().split()) for heading in page.main.xpath(".//thead//th")]


def open_list(street, query="", role="worker"):
    return street.open(f"/desk/people/{query}", role)


def test_a_cell_is_saved_and_emptied(street):
    page = open_list(street)

    result = save_cell(page, "贺敏", "mark.remark", " 晚上7点后在家 ")
    assert result == {"value": "晚上7点后在家", "text": "晚上7点后在家", "token": ANY}
    assert read_columns("贺敏") == {"remark": "晚上7点后在家"}

    save_cell(page, "贺敏", "mark.remark", "", was="晚上7点后在家")
    assert not Mark.objects.exists()


def test_a_cell_that_a_colleague_changed_shows_both_values(street):
    save_cell(open_list(street, role="colleague"), "贺敏", "use", "let")

    result = save_cell(open_list(street), "贺敏", "use", "owned")

    assert result["error"].startswith("同事刚将此项改为“出租”，您填写的是“自住”")
    assert result["value"] == "let"
    assert Dwelling.objects.get().use == "let"


def test_a_cell_refuses_what_the_roll_does_not_record(street):
    result = save_cell(open_list(street), "贺敏", "mark.remark", "高血压")

    assert result == {"error": "居民档案不得登记疾病诊断。"}
    assert not Mark.objects.exists()

    save_cell(open_list(street), "贺敏", "mark.remark", "有高血压，晚上访问方便")
    assert Mark.objects.get().value == "有高血压，晚上访问方便"


def test_a_cell_of_another_community_or_of_the_dead_cannot_be_changed(street):
    add_neighbouring_community(street)
    open_record(street, "贺敏", "left/").submit(died="on")

    results = [
        save_cell(open_list(street, role="neighbour"), "高立群", "sex", "male"),
        save_cell(open_list(street), "贺敏", "sex", "male"),
    ]

    assert results == [{"error": "该行已不可修改，可能已不在本列表中。请刷新页面，核对各行后再粘贴或填写。"}] * 2
    assert not Person.objects.exclude(sex="").exists()


def test_a_number_typed_with_the_emergency_contact_stays_off_the_screen(street):
    save_cell(open_list(street), "贺敏", "mark.contact", "韩冬（儿子）13800001234")

    assert read_columns("贺敏") == {"contact": "韩冬（儿子）", "contact_phone": "13800001234"}
    assert "138****1234" in open_list(street, "?cols=mark.contact_phone").text
    record = open_record(street, "贺敏")
    assert "13800001234" not in record.text

    call_page = record.press("拨打 紧急联系电话")
    assert "13800001234" in call_page.text


def test_without_the_script_a_cell_links_to_a_form(street):
    page = open_list(street)
    (url,) = page.main.xpath('.//tr[th[contains(., "贺敏")]]/td[@data-column="mark.remark"]/a/@href')

    page.open(url).submit(value="楼道长")

    assert read_columns("贺敏") == {"remark": "楼道长"}


def test_one_value_goes_to_the_rows_of_all_pages_and_is_undone_where_nobody_changed_it_since(street, monkeypatch):
    monkeypatch.setattr(resident_list, "ROWS", 4)
    page = open_list(street).follow("全选 11 项")

    filled_page = page.open("?all_pages=1&do=fill&fill_column=hukou").submit(value="local")
    assert Person.objects.filter(hukou_kind="local").count() == 11

    save_cell(filled_page, "贺敏", "hukou", "newcomer", was="local")
    undone_page = filled_page.press("撤销刚才的修改")

    assert "已撤销 10 项修改。" in undone_page.text
    assert list(Person.objects.exclude(hukou_kind="").values_list("name", "hukou_kind")) == [("贺敏", "newcomer")]


def test_all_pages_means_those_of_the_filter(street):
    open_list(street, "?q=王建国&all_pages=1&do=fill&fill_column=sex").submit(value="male")

    assert list(Person.objects.filter(sex="male").values_list("name", flat=True)) == ["王建国", "王建国"]


def test_chosen_columns_are_saved_with_the_view_and_exported(street):
    save_cell(open_list(street), "贺敏", "mark.remark", "楼道长")
    # The menu of columns always sends "cols=-", which names no column, so that ticking none is a choice too.
    page_with_columns = open_list(street, "?cols=-&cols=door&cols=mark.remark")

    page_with_columns.follow("\N{NO-BREAK SPACE}存为视图").submit(name="备注表")
    view = open_list(street).follow("备注表")

    # The name is always shown. So is the call button, which stands under 电话 and is not exported.
    assert read_headings(view) == ["姓名", "门牌", "备注", "电话"]
    headings, *rows = read_csv(view.follow("CSV"))
    assert headings == ["姓名", "门牌", "备注"]
    assert ["贺敏", "3幢102", "楼道长"] in rows

    default_headings, *_rows = read_csv(view.open("?save=csv"))
    assert default_headings == ["姓名", "社区", "门牌", "电话", "出生年份", "编号"]


@pytest.mark.both_databases
def test_doors_sort_by_their_numbers(street):
    import_list(street, "姓名,门牌\n甄一心,3-1001\n禹二喜,3-99\n")

    _headings, *rows = read_csv(open_list(street, "?sort=place_path").follow("CSV"))
    doors = [door for _name, door, *_rest in rows]

    assert doors[:2] == ["3幢99", "3幢101"]
    assert doors[-2:] == ["3幢402", "3幢1001"]


def test_a_long_list_is_exported_by_a_job_and_withheld_once_somebody_in_it_is_erased(street, monkeypatch):
    monkeypatch.setattr(list_export, "LONG_LIST", 10)
    job = open_list(street, "?cols=door").follow("Excel / WPS").submit()
    run_next_job(timezone.now)

    download = job.open(job.url).follow("下载表格")

    headings, *rows = openpyxl.load_workbook(io.BytesIO(download.content)).active.values
    assert headings == ("姓名", "门牌")
    assert len(rows) == 11
    assert Look.objects.filter(purpose="导出居民名单").count() == 11

    erase_person(person=get_person("贺敏"), by=SYSTEM, now=timezone.now())
    assert "文件已过期" in download.open(download.url).text


def test_an_offered_column_is_off_until_the_community_adds_it(street):
    """Mulin offers some columns ready-made, such as 文化程度 (education), each with its purpose."""
    assert "文化程度" not in open_list(street).text

    page = open_list(street).follow("新增标签").follow("文化程度").submit()

    assert "文化程度" in read_headings(page)
    # The public privacy notice now states the column's purpose, "helping with population and employment statistics".
    assert "协助街道做人口和就业统计" in street.open("/privacy/", "").text
    # The secretary gets a task to review a column (审核自设标签) only if a worker made it up.
    assert "审核自设标签" not in street.open("/desk/?all=1").text


def test_a_column_that_a_worker_names_is_usable_at_once_and_shown_to_the_secretary(street):
    page = open_list(street).follow("新增标签").submit(name="车牌号", purpose="safety")

    code = MarkKind.objects.get().code
    save_cell(page, "贺敏", f"mark.{code}", "浙A12345")

    assert read_columns("贺敏") == {code: "浙A12345"}
    assert "审核自设标签：车牌号" in street.open("/desk/?all=1").text.replace(" ", "")


def test_a_column_about_a_refused_subject_is_refused(street):
    refusal = open_list(street).follow("新增标签").send(name="宗教信仰", purpose="service")

    assert "居民档案不得登记宗教信仰" in refusal.text
    assert not MarkKind.objects.exists()
