"""An import loses nothing of a workbook unsaid: its colours, notes, rounding, formulas, totals and long numbers."""

from __future__ import annotations

import io
import json
import re
import zipfile
from collections.abc import Sequence
from dataclasses import replace

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse
from django.utils import timezone
from lxml import html
from openpyxl import Workbook
from openpyxl.comments import Comment
from openpyxl.styles import Color, Font, PatternFill

from mulin.apps.rounds.actions.columns import ColumnChange, update_column
from mulin.apps.rounds.models import Table
from mulin.apps.rounds.rules.formulas import format_formula
from mulin.apps.rounds.secret_cells import load_whole_values
from mulin.core.access.viewers import build_login_viewer
from tests.apps.rounds.test_importing import create, read_rows, upload
from tests.browsing import Page
from tests.new_street import NewStreet, street

__all__ = ["street"]


def build_workbook(*rows: Sequence[object]) -> Workbook:
    workbook = Workbook()
    for row in rows:
        workbook.active.append(row)
    return workbook


def read_cells() -> list[str]:
    return [row.partition("|")[2] for row in read_rows()]


def test_colours_and_notes_become_columns(street: NewStreet) -> None:
    workbook = build_workbook(["姓名", "一月", "二月"], ["贺敏", 5, 5], ["段建军", 5], ["高立群", 5, 5])
    sheet = workbook.active
    for cell in sheet[2]:
        cell.fill = PatternFill("solid", fgColor="FFFF00")
    sheet["C3"].fill = PatternFill("solid", fgColor=Color(theme=5))
    sheet["A4"].font = Font(color="FF0000")
    sheet["C3"].comment = Comment("王芳:\n年后补交", "王芳")

    preview = upload(street, workbook)
    assert "原表有 2 行标了颜色" in preview.text
    create(preview)

    assert [column.label for column in Table.objects.get().columns] == ["一月", "二月", "底色", "字体颜色", "批注"]
    assert read_cells() == ["5|5|黄色||", "5||红色（二月）||二月：年后补交", "5|5||红色|"]


def test_figures_are_rounded_as_they_are_shown_or_as_their_column_holds_them(street: NewStreet) -> None:
    workbook = build_workbook(
        ["姓名", "分摊", "补贴（元）", "面积"], ["贺敏", 1000 / 3, 2 / 3, 89.55], ["段建军", 2.675, 5, 70]
    )
    for row in (2, 3):
        workbook.active.cell(row, 2).number_format = "#,##0.00_ "
        workbook.active.cell(row, 4).number_format = "0.00"

    preview = upload(street, workbook)
    assert "已按原表显示的位数四舍五入" in preview.text
    assert "第 2 行 已四舍五入到 2 位小数" in preview.text
    create(preview)

    assert [column.kind for column in Table.objects.get().columns] == ["money", "money", "number"]
    assert read_cells() == ["333.33|0.67|89.55", "2.68|5.00|70"]


def test_repeated_words_stay_text_and_are_suggested(street: NewStreet) -> None:
    page = create(upload(street, "姓名,片区\n贺敏,北门\n段建军,南门\n高立群,南门\n陆文华,南门"))

    assert [(column.kind, column.options) for column in Table.objects.get().columns] == [("text", ())]
    [columns] = html.fromstring(page.content.decode()).xpath("//*[@data-cells]/@data-columns")
    assert [column["suggestions"] for column in json.loads(columns) if "suggestions" in column] == [["南门", "北门"]]
    row_form = page.open(reverse("rounds:row", args=[Table.objects.get().uuid]))
    assert row_form.main.xpath(".//datalist[@id=//input/@list]/option/@value") == ["南门", "北门"]


def test_a_saved_view_finds_its_rows_after_their_option_was_renamed(street: NewStreet) -> None:
    page = create(upload(street, "姓名,缴费\n贺敏,未交\n段建军,已缴"), **{"column-1": "选项"})
    table = Table.objects.get()
    worker = build_login_viewer(street.logins["worker"], today=timezone.localdate())
    change = ColumnChange(replace(table.columns[0], options=("未缴", "已缴")), moves={"未交": "未缴"})
    update_column(table=table, change=change, by=worker, now=timezone.now())

    view = page.open("?is.c2=未交")

    assert ("贺敏" in view.text, "段建军" in view.text) == (True, False)


def upload_computed(street: NewStreet, *rows: Sequence[object]) -> Page:
    """Upload rows in which a pair is a formula and the result that a spreadsheet stores beside it."""
    results = iter([cell[1] for row in rows for cell in row if isinstance(cell, tuple)])
    plain_file = io.BytesIO()
    build_workbook(*([cell[0] if isinstance(cell, tuple) else cell for cell in row] for row in rows)).save(plain_file)

    file = io.BytesIO()
    with zipfile.ZipFile(plain_file) as source, zipfile.ZipFile(file, "w") as target:
        for name in source.namelist():
            xml = re.sub(
                r"</f><v ?(/>|></v>)", lambda _match: f"</f><v>{next(results)}</v>", source.read(name).decode()
            )
            # Of a formula that was filled down, only the first cell has the text.
            xml = xml.replace("<f>B2*C2</f>", '<f t="shared" ref="D2:D9" si="0">B2*C2</f>')
            target.writestr(name, re.sub(r"<f>B(\d)\*C\1</f>", '<f t="shared" si="0"/>', xml))
    return street.open("/desk/rounds/import/", "worker").send(file=SimpleUploadedFile("补贴.xlsx", file.getvalue()))


def describe_columns() -> list[str]:
    columns = Table.objects.get().columns
    return [column.label + format_formula(column, columns) + " 合计" * column.has_total for column in columns]


ALLOWANCES = (
    ["姓名", "天数", "标准", "应发金额", "餐补"],
    ["贺敏", 26, ("=VLOOKUP(A2,标准!A:B,2,0)", 30), ("=B2*C2", 780), ("=B2*5", 130)],
    ["段建军", 28, ("=VLOOKUP(A3,标准!A:B,2,0)", 35), ("=B3*C3", 980), 150],
    ["高立群", 10, ("=VLOOKUP(A4,标准!A:B,2,0)", 30), ("=B4*C4", 300), ("=B4*5", 50)],
    ["合计", ("=SUM(B2:B4)", 64), None, 2060, None],
)


def test_a_formula_is_carried_over_only_if_it_gives_every_value(street: NewStreet) -> None:
    preview = upload_computed(street, *ALLOWANCES)
    for words in (
        "公式带不过来，只保留现在的数。它要查另一张工作表。",
        "=天数*标准，公式照搬，3 行都与原表一致。",
        "第 3 行与公式 =天数*5 的结果不同",
        "如第 3 行的 150 改为 140",
        "天数 64、应发金额 2,060.00，都对得上",
    ):
        assert words in preview.text
    create(preview)

    assert describe_columns() == ["天数 合计", "标准", "应发金额=天数*标准 合计", "餐补"]
    assert read_cells() == ["26|30||130", "28|35||150", "10|30||50"]

    update = upload(street, "姓名,天数,应发金额\n贺敏,20,1", Table.objects.get())
    assert "将修改 1 格" in update.text
    assert "本表按公式计算此列" in update.text


def test_she_may_impose_a_formula_on_a_row_that_was_typed_over(street: NewStreet) -> None:
    create(upload_computed(street, *ALLOWANCES), **{"imposes-formula-4": "on"})

    assert describe_columns()[-1] == "餐补=天数*5"


@pytest.mark.parametrize(
    ("first_row", "balance"),
    [([500, None, ("=B2-C2", 500)], "结存（元）=上一行+收入（元）-支出（元）"), ([None, None, 500], "结存（元）")],
)
def test_a_balance_may_begin_in_another_form_and_is_never_summed(
    street: NewStreet, first_row: list[object], balance: str
) -> None:
    heading = ["摘要", "收入（元）", "支出（元）", "结存（元）", "单价（元）"]
    create(upload_computed(street, heading, ["结转", *first_row], ["买米", None, 120, ("=D2+B3-C3", 380), 60]))

    described = [text.replace("[", "").replace("]", "") for text in describe_columns()]
    assert described == ["摘要", "收入（元） 合计", "支出（元） 合计", balance, "单价（元）"]


def test_bank_numbers_are_kept_whole_and_shown_by_their_endings(street: NewStreet) -> None:
    text = "户名,卡号,门禁卡号\n甲,6222020000000004417,00123\n乙,6222020000000005528,00124"
    preview = upload(street, text)
    create(preview)
    table = Table.objects.get()
    update = upload(street, text.replace("0005528", "0006639"), table)
    update.press("确认更新")

    assert b"62220200" not in preview.content + update.content
    assert read_cells() == ["甲|尾号 4417|00123", "乙|尾号 6639|00124"]
    assert sorted(load_whole_values(table).values()) == ["6222020000000004417", "6222020000000006639"]


def test_the_building_in_a_title_completes_its_doors(street: NewStreet) -> None:
    create(upload(street, "2026年3幢水费\n房号,吨数\n101,5\n102,7"))

    assert read_rows() == ["3幢101|5", "3幢102|7"]


def test_the_workbook_that_she_hands_in_imports_again(street: NewStreet) -> None:
    page = create(
        upload_computed(
            street,
            ["姓名", "天数", "标准", "应发金额", "银行卡号"],
            ["贺敏", 26, 30, ("=B2*C2", 780), "6222020000000004417"],
            ["段建军", 28, 35, ("=B3*C3", 980), "6222020000000005528"],
        )
    )
    file = page.open("?save=sheet").content
    table = Table.objects.get()

    update = street.open(f"/desk/rounds/import/?round={table.uuid}", "worker").send(
        file=SimpleUploadedFile("补贴.xlsx", file)
    )
    assert "将修改 0 格，新增 0 行" in update.text
    assert "另有修改" not in update.text

    table.delete()
    create(street.open("/desk/rounds/import/", "worker").send(file=SimpleUploadedFile("补贴.xlsx", file)))
    assert describe_columns() == ["天数", "标准", "应发金额=天数*标准 合计", "银行卡号"]
    assert read_rows() == ["贺敏3幢102|26|30||尾号 4417", "段建军3幢103|28|35||尾号 5528"]
