"""Tables in Word files, forms for whole households, and workbooks of several sheets.

`JUNE` is a note that makes a form count to 30 June 2026. The community then has 10 residents. Two live alone (独居),
both named 沈桂英. Four in two households get the allowance 低保: one of those two, and 周德明 (85) with his wife 吴月娥
(83) and their son 周建华 (56). 吴月娥 is the only disabled resident, and 陆阿根 the first of the veterans.

`build_workbook` has four sheets: the lists 独居 and 残疾 (disabled), the table 汇总, which counts 低保 and 独居, and
the list 空巢 (empty nest), which the records cannot answer.

Each download of residents' data logs a `Handover`, whose `count` is the number of residents in it.
"""

from __future__ import annotations

import io
import zipfile

import docx
import openpyxl
import pytest

from mulin.apps.voice.actions import tickets
from mulin.core.people.models import Handover
from tests.apps.sheets.form_filling import build_document, build_workbook, read_document_rows
from tests.apps.sheets.test_count_tables import JUNE
from tests.world import NOON

HOUSEHOLD = build_document("入户登记表", ["户主姓名 _ 性别 _", "姓名 与户主关系 性别 年龄", "_ _ _ _", "_ _ _ _"], JUNE)


def read_archive(data: bytes) -> dict[str, list[str]]:
    with zipfile.ZipFile(io.BytesIO(data)) as archive:
        return {name: read_document_rows(archive.read(name)) for name in archive.namelist()}


def test_a_list_in_a_word_table_grows_and_the_offices_telephone_stays_empty(worker):
    document = build_document("低保人员名单", ["序号 姓名 出生日期", "_ _ _", "_ _ _"], "联系电话：    ")
    worker.upload(document, "表.docx")
    filled_file = worker.download()

    assert read_document_rows(filled_file)[1:] == [
        "1 沈桂英 1935-03-08",
        "2 周德明 1940-10-12",
        "3 吴月娥 1943-01-20",
        "4 周建华 1970-05-05",
    ]
    assert docx.Document(io.BytesIO(filled_file)).paragraphs[-1].text == "联系电话：    "


def test_each_table_of_a_word_file_is_filled(worker):
    counts = ["项目 人数", "低保 _", "其中：女 _"]
    worker.upload(build_document("基本情况统计表", counts, "残疾人名单", ["序号 姓名", "_ _"], JUNE), "表.docx")
    filled_file = worker.download()

    assert read_document_rows(filled_file)[1:] == ["低保 4", "其中：女 2"]
    assert read_document_rows(filled_file, table=1)[1:] == ["1 吴月娥"]


def test_labels_with_a_blank_beside_each_are_counted(worker):
    """Labels are read row by row, so 其中：女 ("of whom women") is a part of 低保人数, the label just before it."""
    rows = ["总人口 _ 低保人数 _", "其中：女 _ 低保 ___户", "老年人（失能） _ 独居人数 _"]
    document = build_document("社区情况表", rows, JUNE)
    expected = ["总人口 10 低保人数 4", "其中：女 2 低保 2户", "老年人（失能） _ 独居人数 2"]

    page = worker.upload(document, "情况表.docx")

    assert "无法识别统计内容，已留空：老年人(失能)" in page
    assert read_document_rows(worker.download()) == expected

    # The download has made Mulin remember the form. Its preview then says whom the remembered 其中：女 counts.
    second_page = worker.upload(document, "情况表.docx")
    assert "的低保、女性人数" in second_page


def test_a_households_form_is_about_its_head_whoever_came_to_the_desk(worker):
    worker.upload(HOUSEHOLD, "表.docx")
    worker.do("person", name="吴月娥")

    assert read_document_rows(worker.download()) == [
        "户主姓名 周德明 性别 男",
        "姓名 与户主关系 性别 年龄",
        "吴月娥 配偶 女 83",
        "周建华 子 男 56",
    ]
    assert Handover.objects.get().count == 3  # the head and two members


def test_many_households_are_filled_at_once(worker):
    worker.upload(HOUSEHOLD, "入户.docx")
    page = worker.do("who", mark="dibao")
    assert "共 2 份" in page

    files = read_archive(worker.download())
    assert list(files) == ["入户-1-沈桂英.docx", "入户-2-周德明.docx"]
    _household_head, _headings, *members = files["入户-2-周德明.docx"]
    assert members == ["吴月娥 配偶 女 83", "周建华 子 男 56"]


def test_members_without_a_line_go_onto_a_further_copy(worker):
    table = ["户主姓名 _ 性别 _", "姓名 与户主关系 性别 年龄", "_ _ _ _", "_ _ _ _"]
    # The note says that the members include the head, so there are three members for the table's two lines.
    worker.upload(build_document("入户登记表", table, f"{JUNE}成员包括户主。"), "入户.docx")
    worker.do("person", name="周德明")
    worker.do("who", lists_self="on")

    copies = read_archive(worker.download()).values()
    members_by_copy = [members for _household_head, _headings, *members in copies]
    assert members_by_copy == [["周德明 户主 男 85", "吴月娥 配偶 女 83"], ["周建华 子 男 56"]]


def test_relation_to_the_head_is_not_written_as_relation_to_the_applicant(worker):
    table = ["申请人 _ 性别 _", "姓名 与申请人关系 性别 年龄", "_ _ _ _", "_ _ _ _"]
    worker.upload(build_document("困难家庭申请表", table, JUNE), "表.docx")
    worker.do("person", name="吴月娥")

    _applicant, _headings, *members = read_document_rows(worker.download())
    assert members == ["周德明 _ 男 85", "周建华 _ 男 56"]


def read_first_rows(data: bytes) -> list[list[object]]:
    """Return the first row below the title and the headings of each sheet."""
    sheets = openpyxl.load_workbook(io.BytesIO(data)).worksheets
    return [[cell.value for cell in sheet[3]] for sheet in sheets]


def test_a_workbooks_sheets_are_filled_in_one_go_and_remembered(worker):
    page = worker.upload(build_workbook())
    assert "空巢：未填写。无法从标题判断" in page

    # The records cannot say who belongs on the fourth sheet, so the worker picks a group that they know: the veterans.
    # `worker.do` posts to `worker.url`, and the fourth sheet's page is that address followed by "4/".
    first_url = worker.url
    worker.url += "4/"
    worker.do("who", mark="veteran")
    worker.url = first_url

    rows = [
        [1, "沈桂英", "桂花新村社区"],  # 独居: serial number, name, community
        [1, "吴月娥", "女"],  # 残疾: serial number, name, sex
        ["桂花新村社区", 4, 2],  # 汇总: community, 低保, 独居
        [1, "陆阿根", "男"],  # 空巢: serial number, name, sex
    ]
    assert read_first_rows(worker.download()) == rows
    assert Handover.objects.count() == 3  # one is logged for each list of people, and none for the counts

    worker.follow(worker.press("再次填写", "/desk/sheets/"))
    response = worker.press("确认并下载")
    assert read_first_rows(response.content) == rows


def test_a_sheet_can_be_left_out(worker):
    worker.upload(build_workbook())
    worker.do("sheets", sheets=["汇总"])  # the sheets to fill besides the first

    sheet_names = ("独居", "残疾", "汇总", "空巢")
    second_cells = [row[1] for row in read_first_rows(worker.download())]
    assert dict(zip(sheet_names, second_cells, strict=True)) == {
        "独居": "沈桂英",
        "残疾": None,
        "汇总": 4,
        "空巢": None,
    }
    # The number in the address counts only the sheets that are filled, which are two.
    assert worker.client.get(f"{worker.url}3/").status_code == 404


def record_ticket(world) -> None:
    ticket = tickets.HotlineTicket("DH20260001")
    tickets.record_hotline_ticket(ticket=ticket, words="井盖响", community=world.gh, by=world.worker, now=NOON)


def test_hotline_replies_in_a_word_table_are_found_by_their_numbers(worker, world):
    record_ticket(world)
    worker.upload(build_document("工单回复表", ["工单编号 诉求内容 是否办结", "DH20260001 _ _"]), "表.docx")

    assert read_document_rows(worker.download())[1:] == ["DH20260001 井盖响 否"]


@pytest.mark.parametrize("printed", ["DH20260001", "_"])
def test_the_reply_to_one_ticket_is_filled_by_its_printed_or_typed_number(worker, world, printed):
    record_ticket(world)
    document = build_document("工单回复单", [f"工单编号 {printed} 所属社区 _", "诉求内容 _ 是否办结 _"])

    page = worker.upload(document, "表.docx")
    if printed == "_":
        assert "请先填写该表对应的编号" in page
        worker.do("record", key="dh20260001")

    assert read_document_rows(worker.download()) == [
        "工单编号 DH20260001 所属社区 桂花新村社区",
        "诉求内容 井盖响 是否办结 否",
    ]
