"""The two kinds of 填表, through the pages. What a joined form holds is tested with `apps/sheets`."""

from __future__ import annotations

import io
from datetime import date

import docx
import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.utils import timezone

from mulin.apps.rounds.models import Table
from mulin.apps.sheets.models import Fill
from mulin.core.access.viewers import build_login_viewer
from mulin.core.circulars.models import Circular
from mulin.core.gate import SYSTEM
from mulin.core.people.actions import add_person
from mulin.core.people.models import Handover, Person
from mulin.core.places.models import Place
from mulin.core.practices.actions import switch_feature
from tests.apps.sheets.form_filling import build_document, build_sheet, type_into
from tests.browsing import Page
from tests.core.circulars.circular_pages import (
    NEW,
    move_to,
    read_lines,
    read_own_tasks,
    read_table,
    read_workbook,
)
from tests.portal.full_export.archives import export_all
from tests.round_pages import type_cell

NEEDS = build_sheet("80岁以上老人名单", "序号 姓名 是否需要改造 备注")
CHARGERS = build_sheet("充电设施排查表", "序号 位置 插座数", protected=True)


@pytest.fixture
def elders(town) -> None:
    """高立群 and 贺敏 of 桂花社区 are over 80, and so is 白露 of 银杏社区."""
    Person.objects.filter(name__in=["高立群", "贺敏"]).update(birth_year=1940)
    add_person(name="白露", place=Place.objects.get(code="YX"), birth_year=1941, by=SYSTEM, now=timezone.now())


def upload_blank(town, data: bytes, name: str = "空白表.xlsx", **typed: str) -> Page:
    return town.open(NEW, "office").send(want="fill", blank=SimpleUploadedFile(name, data), **typed)


@pytest.mark.both_databases
def test_a_blank_form_is_measured_checked_sent_completed_in_mulin_and_joined(town, elders):
    form = upload_blank(town, NEEDS, text="不用交照片", due_on="2026-12-31")
    assert "还没有下发" in form.text
    assert "每个社区填 0 至 2 行。 要补 1 列： 是否需要改造 其余 1 列档案里已有" in form.text
    assert not Circular.objects.exists()

    # What was typed is still there after the columns have been checked.
    circular = form.press("核对各列").press("确认并返回").press("下发")
    assert "不用交照片" in circular.text
    assert read_own_tasks(town, "secretary") == ["街道 80岁以上老人名单 1 列已按档案填好 2 行 要补 1 列 12月31日 填表"]

    answer = town.open(circular.url, "secretary")
    assert read_table(answer) == ["高立群 没填", "贺敏 没填"]
    table = answer.press("打开填写")
    type_cell(table, "高立群", Table.objects.get().columns[0].key, "是")

    answer = table.open(table.url).follow("去报送")
    assert read_table(answer) == ["高立群 是", "贺敏 没填"]
    sharing = answer.press("分派没填的 1 行")
    assert "共 1 人" in sharing.text
    sharing.submit(handler="王芳")
    assert "贺敏" in town.open("/desk/", "worker").text
    assert Table.objects.count() == 1

    assert "有 1 格没填，也可以先报" in answer.text
    answer.press("报送", words="贺敏住在女儿家")
    assert read_lines(circular)[0] == "桂花社区 已报送 12月28日 2 行 1 格没填 是否需要改造 1 贺敏住在女儿家"

    # The full export has the columns that it had for collections.
    archive = export_all(town)
    [file_name] = [name for name in archive.zip.namelist() if name.endswith("报表上交记录.xlsx")]
    [exported] = archive.read_table(file_name)
    assert exported["报表（collection）"] == Circular.objects.get().pk
    assert exported["填表记录（fill）"] == Fill.objects.get(answer__isnull=False).pk

    town.open(circular.url, "office").follow("代录").submit(outcome="nil", told_by="周敏")
    joined = read_workbook(circular.open(circular.url).follow("下载汇总").submit(recipient="区民政局"))
    assert joined[2:4] == ["1 高立群 是", "2 贺敏"]
    assert joined[-1] == "以下社区尚未报送，未计入汇总表：荷塘村。"

    circular.open(circular.url).follow("结束下发").submit()
    assert "贺敏" not in town.open("/desk/", "worker").text

    again = circular.open(circular.url).follow("照此再发一次")
    assert "空白表.xlsx" in again.text
    assert "已下发" in again.press("下发", due_on="2027-01-08").text


def test_a_form_that_the_records_fill_is_downloaded_and_nothing_is_sent(town, elders):
    form = upload_blank(town, build_sheet("80岁以上老人名单", "序号 社区 姓名 备注"))
    assert "不用下发" in form.text
    assert "请填写接收单位" in form.send(do="download").text

    rows = read_workbook(form.press("直接填好并下载", recipient="区老龄办"))

    assert rows[2:5] == ["1 桂花社区 高立群", "2 桂花社区 贺敏", "3 银杏社区 白露"]
    assert list(Handover.objects.values_list("recipient", "count")) == [("区老龄办", 3)]
    assert not Circular.objects.exists()


def test_a_note_is_confirmed_before_anything_leaves_and_again_next_time(town, elders):
    blank = build_sheet("80岁以上老人名单", "序号 社区 姓名", note="注：只填户籍在本街道的老人")
    form = upload_blank(town, blank, due_on="2026-12-31", recipient="区老龄办", confirm="on")
    assert "请核对是否符合表中所写的“注：只填户籍在本街道的老人" in form.text

    assert form.send(do="download").status == form.send().status == 422
    assert not Handover.objects.exists()
    assert not Circular.objects.exists()

    circular = form.press("仍要下发", confirm="on")
    assert "已核对以上内容" not in town.open(circular.url, "secretary").text
    assert circular.follow("照此再发一次").send(due_on="2027-12-20").status == 422


def test_a_doubt_about_the_rows_of_a_community_is_confirmed_before_they_are_submitted(town, elders):
    blank = build_sheet("80岁以上老人名单", "序号 姓名 住址", lists={"C": "3幢101,3幢103"})
    circular = upload_blank(town, blank).press("下发", due_on="2026-12-31", confirm="on")
    doubt = "请核对后勾选：住址：内容不在下拉选项中"

    assert doubt in town.open(circular.url, "secretary").send(outcome="done").text
    refused = circular.follow("代录").send(outcome="done", told_by="王芳")
    assert doubt in refused.text

    refused.submit(confirm="on")
    town.open(circular.url, "neighbour").press("报送")
    assert "已报送 2" in circular.open(circular.url).text


def test_a_form_without_rows_is_uploaded_or_answered_with_nil_also_once_forms_are_off(town):
    assert "请上传空白表" in upload_blank(town, build_sheet("名单", "姓名 性别", "高立群 _")).text
    assert not Fill.objects.exists()
    circular = upload_blank(town, CHARGERS).press("下发", due_on="2026-12-31")

    office = build_login_viewer(town.logins["office"], today=date(2026, 12, 28))
    switch_feature(code="sheets", place=town.street, on=False, by=office, now=timezone.now())
    assert not town.open(NEW, "office").main.xpath('.//input[@name="blank"]')
    assert len(read_own_tasks(town, "secretary")) == 1

    town.open(circular.url, "neighbour").press("无此情况")
    stale_page = town.open(circular.url, "worker")
    completed = SimpleUploadedFile("填好的.xlsx", type_into(CHARGERS, B3="南车棚", C3=12, B4="北门"))
    check = town.open(circular.url, "secretary").follow("上传填好的表").submit(file=completed)
    answer = check.open(check.url + "?do=submit").submit(confirm="on")
    assert read_table(answer) == ["南车棚 12", "北门 没填"]
    assert "表中已有内容" in stale_page.send(outcome="nil").text

    # A return keeps the file, and so does changing the words.
    circular.open(circular.url).follow("退回").submit(reason="北门漏了插座数")
    answer = town.open(circular.url, "worker")
    assert read_table(answer) == ["南车棚 12", "北门 没填"]
    assert "已报送的合起来 0 行" in circular.open(circular.url).text
    answer = answer.press("报送").press("重新报送", words="北门还没通电")
    joined = read_workbook(circular.open(circular.url).follow("下载汇总").submit(recipient="区应急局"))
    assert joined[2:4] == ["1 南车棚 12", "2 北门"]
    assert joined[-1] == "以下社区尚未报送，未计入汇总表：荷塘村。"

    circular.open(circular.url).follow("退回").submit(reason="这两处不归桂花")
    town.open(circular.url, "worker").press("无此情况")
    assert not Fill.objects.exclude(submitted_rows=b"").exists()


def test_a_joined_word_file_names_the_missing_communities_too(town, elders):
    blank = build_document("80岁以上老人名单", ["序号 姓名 是否需要改造", "_ _ _", "_ _ _"])
    circular = upload_blank(town, blank, "名单.docx").press("下发", due_on="2026-12-31")
    town.open(circular.url, "worker").press("报送")

    joined = circular.open(circular.url).follow("下载汇总").submit(recipient="区民政局")

    last_paragraph = docx.Document(io.BytesIO(joined.content)).paragraphs[-1]
    assert last_paragraph.text == "以下社区尚未报送，未计入汇总表：银杏社区、荷塘村。"


def test_a_table_of_the_office_is_copied_filled_shared_out_and_joined(town, elders, time_machine):
    start = town.open("/desk/rounds/new/insurance/", "office")
    rule = {"source": "rule", "condition_1": "age:80", "way": "none", "due_on": ""}
    assert "请选择一个社区" in start.send(**rule).text
    original = start.submit(areas="BG/GH/", **rule)

    form = original.follow("下发给各社区")
    assert "每个社区填 0 至 2 行。 要补 3 列" in form.text
    circular = form.press("下发", title="医保摸底", due_on="2026-12-31")
    assert sorted(Table.objects.values_list("place_path", "title", "hand_outs")) == [
        ("BG/GH/", "医保摸底", None),
        ("BG/HT/", "医保摸底", None),
        ("BG/YX/", "医保摸底", None),
    ]

    table = town.open(circular.url, "secretary").follow("打开填写")
    assert "删除本表" not in table.text
    type_cell(table, "高立群", "paid", "未缴费")
    answer = table.open(table.url).follow("去报送")
    assert read_table(answer) == ["高立群 3幢101 未缴费 没填", "贺敏 3幢102 没填 没填"]
    answer.follow("分派没填的 1 行").submit(handler="王芳")
    assert list(Table.objects.get(place_path="BG/GH/").hand_outs.values_list("rows__person__name", "due_on")) == [
        ("贺敏", date(2026, 12, 31))
    ]

    answer.press("报送")
    assert read_lines(circular)[0] == "桂花社区 已报送 12月28日 2 行 3 格没填"
    joined = read_workbook(circular.open(circular.url).press("下载汇总"))
    assert [row.split()[1] for row in joined if row[0].isdigit()] == ["高立群", "贺敏"]
    assert "注：以下社区尚未报送，未计入汇总表：银杏社区、荷塘村。" in joined

    # The shared rows leave 待办 with the circular, and come back with it.
    ended = circular.open(circular.url).follow("结束下发").submit()
    assert "贺敏" not in town.open("/desk/", "worker").text
    ended.follow("重新开启").submit()
    assert "贺敏" in town.open("/desk/", "worker").text

    # A cell that is filled later reaches the office, with its day.
    move_to(town, time_machine, "2026-12-29T10:00")
    type_cell(town.open(table.url, "worker"), "贺敏", "paid", "已缴费")
    circular = town.open(circular.url, "office")
    assert read_lines(circular)[0] == "桂花社区 已报送 12月29日 2 行 2 格没填"
    assert "桂花社区的报送有变动" in circular.text


def test_a_template_is_sent_to_a_further_community_and_withdrawn(town):
    form = town.open(NEW, "office").send(want="fill", table="table:seal", audience="community")
    assert "有多少行，由各社区按实际情况填" in form.text
    circular = form.press("下发", due_on="2026-12-31")
    assert "无此情况" in town.open(circular.url, "worker").text

    circular = circular.follow("修改内容或延期").submit(communities=["BG/GH/", "BG/HT/"])
    sent_tables = Table.objects.filter(series=Circular.objects.get().uuid, closed_at=None)
    assert sorted(sent_tables.values_list("place_path", flat=True)) == ["BG/GH/", "BG/HT/"]

    circular.follow("撤销下发").submit()
    assert not Table.objects.filter(closed_at=None).exists()
