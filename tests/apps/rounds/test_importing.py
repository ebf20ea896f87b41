"""A worker's own file or pasted text becomes a table, or updates one."""

from __future__ import annotations

import io
import re
from dataclasses import replace
from datetime import date

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse
from django.utils import timezone
from openpyxl import Workbook, load_workbook

from mulin.apps.rounds.models import Answer, Row, Table
from mulin.apps.rounds.rules.column_types import YES_NO
from mulin.apps.rounds.rules.columns import dump_columns
from mulin.core.access.viewers import build_login_viewer
from mulin.core.people.models import ContactRecord, Edit, Person
from tests.apps.rounds.running_tables import set_answer
from tests.browsing import Page
from tests.new_street import NewStreet, street
from tests.roll_pages import import_list

__all__ = ["street"]

MEALS = """老年助餐登记
序号,姓名,身份证号码,家庭住址,联系电话,就餐方式,每餐补贴,开始时间,银行卡号,负责社工,备注
1,段建军,990101193503080124,3-103,13800000001,堂食,3.00,2026/3/5,6222020000000000001,王芳,=少盐
2,贺敏,,3幢102室,13800000002,堂食,5.00,国庆后,,李娜,基督教徒
3,王建国,,,,自取,3.00,2026.4.1,,王芳,
4,邱凤仙,,住女儿家,,堂食,3.00,2026.4.2,,王芳,儿子 99010119350308012X
合计,,,,,,14.00
"""


def upload(street: NewStreet, content: str | Workbook, table: Table | None = None) -> Page:
    buffer = io.BytesIO()
    if isinstance(content, str):
        buffer.write(content.encode("gb18030"))
    else:
        content.save(buffer)
    query = f"?round={table.uuid}" if table else ""
    page = street.open(f"/desk/rounds/import/{query}", "worker")
    return page.send(file=SimpleUploadedFile("老年助餐.xlsx", buffer.getvalue()))


def paste(street: NewStreet, text: str) -> Page:
    return street.open("/desk/rounds/import/", "worker").send(pasted=text)


def create(preview: Page, **choices: object) -> Page:
    return preview.press("创建登记表", title="老年助餐", purpose="安排助餐", **choices)


def export(table: Page) -> Workbook:
    return load_workbook(io.BytesIO(table.open("?save=chosen").content))


def read_rows() -> list[str]:
    """Return each stored row as its target, marked ? if it is unmatched, and its cells."""
    rows = []
    for row in Row.objects.order_by("pk"):
        values = dict(row.cells.values_list("column", "value"))
        label = f"?{row.typed_name}{row.typed_door}" if row.is_unmatched else f"{row.person or ''}{row.home}"
        rows.append("|".join([label, *(values.get(column.key, "") for column in row.table.columns)]))
    return rows


@pytest.mark.both_databases
def test_her_file_becomes_a_table_once_and_changes_no_record(street: NewStreet) -> None:
    Person.objects.filter(name__in=["段建军", "贺敏"]).update(phone="13800000001")
    edit_count = Edit.objects.count()

    preview = upload(street, MEALS)
    for words in (
        "1 格与类型不符 “国庆后”",
        "第 4 行 不导入。登记表不得记录",
        "第 5 行“王建国”",
        "已跳过合计行",
    ):
        assert words in preview.text
    assert b"19350308" not in preview.content
    assert not Table.objects.exists()

    namesake = {"who-2": str(street.people["王建国"].uuid)}
    create(preview, **namesake)
    assert "未重复导入" in create(preview, **namesake).text

    assert [f"{column.label} {column.fact or column.kind}" for column in Table.objects.get().columns] == [
        "身份证号码 text",
        "联系电话 phone",
        "联系电话（原表） text",
        "就餐方式 text",
        "每餐补贴 money",
        "开始时间 date",
        "银行卡号 text",
        "负责社工 person",
        "备注 text",
    ]
    assert read_rows() == [
        "段建军3幢103|尾号 0124|||堂食|3.00|2026-03-05|尾号 0001|王芳|=少盐",
        "贺敏3幢102|||13800000002|堂食|5.00|国庆后||李娜|",
        "王建国3幢402||||自取|3.00|2026-04-01||王芳|",
        "?邱凤仙住女儿家||||堂食|3.00|2026-04-02||王芳|儿子 990101********012X",
    ]
    assert [Answer.objects.get(value=value).number for value in ("5.00", "国庆后")] == [50_000, None]
    assert (Edit.objects.count(), ContactRecord.objects.count()) == (edit_count, 0)

    # The same file brings nobody back who has left or moved since.
    Person.objects.filter(name="贺敏").update(left_on=date(2026, 12, 27))
    door = street.people["孙国平"].place
    Person.objects.filter(name="段建军").update(place=door, place_path=door.path)
    assert "将修改 0 格，新增 0 行" in upload(street, MEALS, Table.objects.get()).text


@pytest.mark.parametrize(
    ("text", "target", "rows"),
    [
        ("1. 贺敏 3-102\n2. 段建军、邱凤仙", "people", ["贺敏3幢102", "段建军3幢103", "?邱凤仙"]),
        ("贺敏\t已缴\n段建军\t未缴", "people", ["贺敏3幢102|已缴", "段建军3幢103|未缴"]),
        ("楼栋\t房号\t意见\n3\t101\t同意\n9\t101\t反对", "doors", ["3幢101|同意", "?9-101|反对"]),
        ("户主\t门牌\n贺敏\t\n\t3-103", "households", ["3幢102|贺敏", "3幢103|"]),
        ("姓名\t门牌\n贺敏、小贺\t3-102\n段建军\t3-103", "households", ["3幢102|贺敏、小贺", "3幢103|段建军"]),
        ("物品\t数量\n大米\t20\n大米\t-3", "free", ["桂花社区|大米|20", "桂花社区|大米|-3"]),
    ],
)
def test_pasted_text_loses_no_line_and_its_export_is_recognised(
    street: NewStreet, text: str, target: str, rows: list[str]
) -> None:
    page = create(paste(street, text))
    table = Table.objects.get()
    assert (table.target, read_rows()) == (target, rows)
    assert "将修改 0 格，新增 0 行" in upload(street, export(page), table).text


def test_a_person_who_occurs_twice_loses_no_row(street: NewStreet) -> None:
    preview = paste(street, "姓名\t次数\n贺敏\t1\n贺敏\t2")
    changed_preview = preview.send(do="store", title="探访", purpose="探访", target="people")
    assert "预览内容有变化" in changed_preview.text
    assert "1 行对象重复" in changed_preview.text

    changed_preview.press("创建登记表", **{"column-1": "金额"})
    assert read_rows() == ["贺敏3幢102|1.00", "?贺敏|2.00"]


def test_columns_and_values_are_explained_once(street: NewStreet) -> None:
    text = "姓名\t岁数\t已领\n贺敏\t1\t是\n段建军\t2\t领了"
    preview = paste(street, text)
    assert "请确认" not in preview.text

    preview = preview.press("更新预览", **{"column-1": "fact:age", "column-2": YES_NO})
    assert "文件中的内容不导入" in preview.text
    misfit_field = re.findall(r'name="(value-2-\w+)"', preview.content.decode())[0]
    create(preview, **{misfit_field: "是"})

    second_preview = paste(street, text)
    assert "请确认" not in second_preview.text
    create(second_preview)
    assert read_rows() == ["贺敏3幢102||是", "段建军3幢103||是"] * 2
    assert [table.columns[0].fact for table in Table.objects.all()] == ["age", "age"]
    assert "请确认 1 项" in paste(street, text.replace("领了", "代领")).text


def test_a_log_names_residents_and_is_corrected_or_continued(street: NewStreet) -> None:
    heading = "姓名,日期,时长\n"
    create(upload(street, heading + "贺敏,2026-10-01,1\n贺敏,2026-11-01,2"))
    table = Table.objects.get()
    upload(street, heading + "贺敏,2026/11/1,3\n贺敏,2026/10/1,1", table).press("确认更新")
    upload(street, heading + "贺敏,2026-11-01,4", table).press("确认更新")

    assert read_rows() == ["桂花社区|贺敏|2026-10-01|1", "桂花社区|贺敏|2026-11-01|3", "桂花社区|贺敏|2026-11-01|4"]
    assert Answer.objects.filter(person=street.people["贺敏"]).count() == 3

    table.rows.all().delete()
    assert "请至少指定一列" in upload(street, "物品,数量\n大米,2", table).send(do="store").text
    assert read_rows() == []


def test_she_leaves_out_a_line_and_its_namesake_inherits_no_answer(street: NewStreet) -> None:
    preview = upload(street, "姓名,学时\n王建国,40\n王建国,8\n贺敏,6")
    preview = preview.send(do="store", title="培训", purpose="培训", target="people", left_out="9")
    assert "第 9 行不在" in preview.text

    preview = preview.send(do="store", left_out="2", **{"who-0": str(street.people["王建国"].uuid)})
    assert "已按您的选择跳过：第 2 行“王建国”" in preview.text

    create(preview)
    assert read_rows() == ["?王建国|8", "贺敏3幢102|6"]


def test_she_chooses_among_sheets(street: NewStreet) -> None:
    workbook = Workbook()
    for title, name in (("十月", "贺敏"), ("十一月", "段建军")):
        sheet = workbook.create_sheet(title)
        sheet.append(["姓名", "日期"])
        sheet.append([name, date(2026, 11, 2)])

    preview = upload(street, workbook)
    assert "本次只导入“十月”" in preview.text
    create(preview.press("更新预览", sheet="十一月"))
    assert read_rows() == ["段建军3幢103|2026-11-02"]


def test_past_a_limit_nothing_is_saved(street: NewStreet) -> None:
    assert "最多 5000 行，请拆分" in paste(street, "物品\t数量\n" + "米\t1\n" * 5001).text

    headings = "\t".join(f"第{number}项" for number in range(41))
    preview = paste(street, f"{headings}\n{'长' * 201}" + "\t1" * 40)
    refused = preview.send(do="store", title="物资", purpose="盘点")
    assert "最多 40 列" in refused.text
    assert "“第0项”第 2 行超过 200 个字" in refused.text
    assert "预览已失效" in preview.send(source="AAAA").text
    assert not Table.objects.exists()


@pytest.mark.both_databases
def test_an_update_is_shown_first_and_sets_off_nothing(street: NewStreet) -> None:
    create(upload(street, "姓名,取暖,备注\n贺敏,是,怕冷\n段建军,是,\n高立群,是,\n孙国平,是,"))
    table = Table.objects.get()
    heating, note = table.columns
    Table.objects.update(stored_columns=dump_columns([replace(heating, urgent=("否",), reported=("否",)), note]))
    Row.objects.filter(person__name="孙国平").update(deleted_at=timezone.now())

    preview = upload(street, "姓名,取暖,备注,棉被\n贺敏,否,,2\n段建军,是,,\n陆文华,否,,\n孙国平,否,,", table)
    for words in ("将修改 1 格，新增 1 行、0 列", "“贺敏” 取暖 是 否", "本表有 1 行不在文件中", "第 5 行 已从本表删除"):
        assert words in preview.text

    upload(street, "姓名,取暖\n贺敏,否\n段建军,否", table).press("确认更新")  # by a colleague, meanwhile
    second_preview = preview.send(do="store")
    assert "预览内容有变化" in second_preview.text
    assert "取暖：本表为“否”，改为“是”" in second_preview.text

    last_preview = second_preview.press(
        "更新预览", clears="on", **{"take-3-1-c2": "on"}, **{"column-3": "新增列：数字"}
    )
    last_preview.press("确认更新")
    last_preview.press("确认更新")
    assert read_rows() == [
        "贺敏3幢102|否||2",
        "段建军3幢103|是||",
        "高立群3幢101|是||",
        "孙国平3幢303|是||",
        "陆文华3幢202|否||",
    ]
    assert set(Answer.objects.values_list("calls_for_help", "report_number")) == {(False, "")}
    assert not ContactRecord.objects.exists()


@pytest.mark.both_databases
def test_an_update_is_undone_once_and_later_entries_stay(street: NewStreet) -> None:
    create(upload(street, "姓名,份数\n贺敏,1\n段建军,2\n高立群,"))
    table = Table.objects.get()
    upload(street, "姓名,份数\n贺敏,3", table).press("确认更新")
    page = upload(street, "姓名,份数\n贺敏,7\n段建军,7\n高立群,7\n陆文华,7\n孙国平,7", table).press("确认更新")
    assert not Row.objects.filter(turn_outcome=Row.Outcome.REACHED).exists()
    assert Answer.objects.exclude(shown_in=None).count() == 5

    worker = build_login_viewer(street.logins["worker"], today=timezone.localdate())
    for row in Row.objects.filter(person__name__in=["段建军", "孙国平"]):
        set_answer(row=row, column=table.columns[0], value="9", by=worker, now=timezone.now())
    assert Answer.objects.filter(value="9").exclude(shown_in=None).count() == 2

    undo = page.follow("用 Excel 更新本表").follow("撤销上次更新")
    other_tab = undo.open(undo.url)
    undo.submit()
    assert "已被处理" in other_tab.send().text
    assert read_rows() == ["贺敏3幢102|3", "段建军3幢103|9", "高立群3幢101|", "孙国平3幢303|9"]


def test_an_edited_export_updates_matched_and_unmatched_rows(street: NewStreet) -> None:
    workbook = export(create(upload(street, MEALS)))
    for row in workbook.active.iter_rows():
        for cell in row:
            if cell.value == 3:
                cell.value = 4.5

    preview = upload(street, workbook, Table.objects.get())
    assert "将修改 3 格，新增 0 行" in preview.text
    preview.press("确认更新")
    assert [row.split("|")[5] for row in read_rows()] == ["4.50", "5.00", "4.50", "4.50"]


def test_a_row_is_matched_later_and_mistakes_are_taken_back(street: NewStreet) -> None:
    table = create(paste(street, "姓名\t份数\n贺敏\t1\n王建国\t2"))
    table.follow("未匹配 1").open(f"?do=match&id={Row.objects.latest('pk').uuid}").submit(target="王建国 3-401")
    assert read_rows() == ["贺敏3幢102|1", "王建国3幢401|2"]

    row_url = reverse("rounds:row", args=[Table.objects.get().uuid], query={"row": Row.objects.latest("pk").uuid})
    correction = table.open(f"{row_url}&do=match")
    assert "已有一行" in correction.send(target="贺敏").text
    correction.submit(target="王建国 3-402")
    assert read_rows() == ["贺敏3幢102|1", "王建国3幢402|2"]

    table.open("?do=remove").submit()
    assert not Answer.objects.exists()


def test_an_identity_number_decides_among_namesakes(street: NewStreet) -> None:
    import_list(street, "姓名,门牌,身份证号\n王建国,3-401,990101195003080119")
    preview = paste(street, "姓名\t身份证号\n王建国\t990101195003080119\n贺敏\t990101193503080124")
    assert "1 行仅姓名一致" in preview.text
    create(preview, trusts_names="on", **{"only-matches-1": "on"})
    assert read_rows() == ["王建国3幢401", "贺敏3幢102"]


def test_sentences_on_a_forbidden_topic_are_imported_whole_and_become_no_options(street: NewStreet) -> None:
    preview = paste(street, "姓名\t备注\n贺敏\t有糖尿病，少糖\n段建军\t有糖尿病，少糖\n陆文华\t有糖尿病，少糖")
    create(preview)

    assert [row.partition("|")[2] for row in read_rows()] == ["有糖尿病，少糖"] * 3
    assert [(column.kind, column.options) for column in Table.objects.get().columns] == [("text", ())]


def test_only_a_list_of_residents_loses_a_column_on_a_forbidden_topic(street: NewStreet) -> None:
    assert "登记表不得询问宗教信仰" in paste(street, "姓名\t宗教活动\n贺敏\t每周\n段建军\t每月").text

    create(paste(street, "宗教场所\t灭火器\n东街礼堂\t4\n西街小庙\t2"))
    assert [column.label for column in Table.objects.get().columns] == ["宗教场所", "灭火器"]


def test_a_sheet_for_each_building_becomes_one_table_in_the_year_she_chooses(street: NewStreet) -> None:
    workbook = Workbook()
    for name in ("3幢", "4幢"):
        sheet = workbook.create_sheet(name)
        sheet.append(["序号", "房号", "备注", "已缴", "缴费日期"])
        sheet.append([1, 101, None, "√", "6月2日"])

    preview = upload(street, workbook)
    assert "第 102、202 行 未写年份，按 2026 年读取" in preview.text
    create(preview, year="2025-1")

    assert read_rows() == ["3幢101||是|2025-06-02", "?4幢101||是|2025-06-02"]
