"""A table's paper and workbook have one layout, and are fit to hand in."""

from __future__ import annotations

import io
import subprocess
from collections.abc import Sequence
from pathlib import Path

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from openpyxl import load_workbook
from openpyxl.worksheet.worksheet import Worksheet

from mulin.apps.rounds.models import Table
from mulin.apps.rounds.queries.import_plan import CellChange, RowChange
from mulin.apps.rounds.queries.targets import Target
from mulin.apps.rounds.rules.column_types import MONEY
from mulin.apps.rounds.rules.columns import Column
from mulin.core.access.models import Look
from mulin.core.i18n.capital_amounts import format_capital_amount
from mulin.core.people.models import Person
from mulin.core.questions import NUMBER, ONE, TEXT
from tests.apps.rounds.test_importing import create, paste, upload
from tests.apps.rounds.test_table_page import create_table, read_texts
from tests.browsing import Page
from tests.new_street import NewStreet, street
from tests.roll_pages import read_csv
from tests.round_pages import press_table_action

__all__ = ["street"]

BOOK_COLUMNS = [
    Column("project", ONE, "项目", options=("办公", "党建")),
    Column("note", TEXT, "=摘要"),
    Column("income", MONEY, "收入", has_total=True),
    Column("spent", MONEY, "支出", has_total=True),
    Column("left", MONEY, "余额", has_total=True, formula="{^}+{income}-{spent}"),
]
BOOK = [("办公", "上年结转", "3260.40", ""), ("党建", "=1+1", "6000.00", ""), ("办公", "打印纸", "", "1186.00")]
PAY_COLUMNS = [
    Column("days", NUMBER, "天数", has_total=True),
    Column("rate", MONEY, "标准"),
    Column("pay", MONEY, "实发", has_total=True, formula="{days}*{rate}"),
]
PAY = {"高立群": ("26", "30.00"), "贺敏": ("28", "35.00"), "段建军": ("半个月", "30.00")}
SIGNED = "parts=sheet_title&parts=row_name&parts=days&parts=rate&parts=pay&parts=sheet_signature"


def list_changes(columns: Sequence[Column], values: Sequence[str]) -> list[CellChange]:
    return [CellChange(column, value) for column, value in zip(columns, values, strict=False) if value]


@pytest.fixture
def book(street: NewStreet) -> Page:
    rows = [RowChange(Target(street.community.path), list_changes(BOOK_COLUMNS, values)) for values in BOOK]
    return street.open(create_table(street, "=经费收支", "free", BOOK_COLUMNS, rows), "worker")


@pytest.fixture
def pay(street: NewStreet) -> Page:
    """The allowances of three residents, of whom 贺敏 has since moved away."""
    rows = []
    for name, values in PAY.items():
        person = street.people[name]
        rows.append(RowChange(Target(person.place_path, person_id=person.pk), list_changes(PAY_COLUMNS, values)))
    url = create_table(street, "督导员补贴", "people", PAY_COLUMNS, rows)
    street.open(f"/desk/people/{street.people['贺敏'].uuid}/left/", "worker").submit()
    return street.open(url, "worker")


def open_sheet(download: Page, index: int = 0, *, data_only: bool = True) -> Worksheet:
    return load_workbook(io.BytesIO(download.content), data_only=data_only).worksheets[index]


def read_lines(sheet: Worksheet) -> list[str]:
    return [" ".join(str(value).removesuffix(".0") for value in row if value not in {None, ""}) for row in sheet.values]


def test_a_book_is_printed_with_its_totals_groups_and_signatures(book: Page) -> None:
    paper = press_table_action(book, "打印")

    assert read_texts(paper, ".//h1") == ["=经费收支"]
    assert "单位：桂花社区 金额单位：元" in paper.text
    assert read_texts(paper, ".//tr") == [
        "序号 项目 =摘要 收入 支出 余额",
        "1 办公 上年结转 3,260.40 3,260.40",
        "2 党建 =1+1 6,000.00 9,260.40",
        "3 办公 打印纸 1,186.00 8,074.40",
        "合计（3 行） 9,260.40 1,186.00 8,074.40",
        "项目 行数 收入 支出 余额",
        "办公 2 3,260.40 1,186.00 2,074.40",
        "党建 1 6,000.00 0.00 6,000.00",
        "合计 3 9,260.40 1,186.00 8,074.40",
    ]
    assert "余额 = 上一行+收入-支出" in paper.text
    assert "制表：王芳 审核： 负责人：" in paper.text


def test_a_part_of_a_table_says_so_and_has_its_own_totals(book: Page) -> None:
    filtered = book.open("?do=print&is.project=办公")
    ticked = press_table_action(book, "打印", "打印纸")

    assert "筛选：项目：办公；全表 3 行中的 2 行" in filtered.text
    assert read_texts(filtered, ".//tr")[-2:] == [
        "办公 2 3,260.40 1,186.00 2,074.40",
        "合计 2 3,260.40 1,186.00 2,074.40",
    ]
    assert read_texts(ticked, ".//tr")[-2:] == ["办公 1 0.00 1,186.00 -1,186.00", "合计 1 0.00 1,186.00 -1,186.00"]
    assert "办公" not in filtered.open("?do=print&is.project=办公&parts=spent").text


def test_one_tick_brings_the_signature_and_the_capitals(pay: Page) -> None:
    assert "壹仟" not in pay.open("?do=print").text

    paper = pay.open(f"?do=print&{SIGNED}")

    assert read_texts(paper, ".//tr") == [
        "序号 姓名 天数 标准 实发 签名",
        "1 高立群 26 30.00 780.00",
        "2 贺敏（已迁出） 28 35.00 980.00",
        "3 段建军 半个月 30.00 算不出",
        "合计（3 人） 54 1,760.00 壹仟柒佰陆拾元整",
    ]
    assert "合计含已迁出、去世的 1 行" in paper.text
    assert read_lines(open_sheet(pay.open(f"?do=print&{SIGNED}&save=sheet")))[:7] == [
        "督导员补贴",
        "单位：桂花社区 金额单位：元",
        "序号 姓名 天数 标准 实发 迁出或去世 签名",
        "1 高立群 26 30 780",
        "2 贺敏 28 35 980 已迁出",
        "3 段建军 半个月 30 算不出",
        "合计（3 人） 54 1760 壹仟柒佰陆拾元整",
    ]


def test_the_workbook_has_live_formulas_and_no_text_becomes_one(book: Page) -> None:
    download = press_table_action(book, "导出")

    sheet = open_sheet(download, data_only=False)
    formula_cells = [cell.coordinate for row in sheet for cell in row if cell.data_type == "f"]
    assert formula_cells == ["F4", "F5", "F6", "D7", "E7", "F7"]
    assert sheet.print_title_rows == "$3:$3"
    assert sheet["C5"].border.left.style == "thin"
    assert read_lines(open_sheet(download))[:8] == [
        "=经费收支",
        "单位：桂花社区 金额单位：元",
        "序号 项目 =摘要 收入 支出 余额",
        "1 办公 上年结转 3260.4 3260.4",
        "2 党建 =1+1 6000 9260.4",
        "3 办公 打印纸 1186 8074.4",
        "合计（3 行） 9260.4 1186 8074.4",
        "注：余额 = 上一行+收入-支出",
    ]
    assert read_lines(open_sheet(download, 1))[2:4] == ["办公 2 3260.4 1186 2074.4", "党建 1 6000 0 6000"]


@pytest.mark.parametrize(
    ("query", "balances"),
    [
        ("is.project=办公", [3260.4, 8074.4, 2074.4]),
        ("sort=-by_income", [9260.4, 3260.4, 8074.4, 8074.4]),
        ("parts=left", [3260.4, 9260.4, 8074.4]),
    ],
)
def test_a_balance_is_a_value_where_the_file_cannot_compute_it(book: Page, query: str, balances: list[float]) -> None:
    sheet = open_sheet(book.open(f"?save=sheet&{query}"), data_only=False)

    assert [row[-1] for row in sheet.values if isinstance(row[-1], float)] == balances


@pytest.mark.full
def test_libreoffice_computes_on_in_the_workbook(book: Page, tmp_path: Path) -> None:
    workbook = load_workbook(io.BytesIO(book.open("?save=sheet").content))
    workbook.worksheets[0]["E5"] = 60.4
    workbook.save(tmp_path / "book.xlsx")

    profile = f"-env:UserInstallation={(tmp_path / 'profile').as_uri()}"
    command = ["soffice", profile, "--headless", "--convert-to", "xlsx", "--outdir", "out", "book.xlsx"]
    subprocess.run(command, cwd=tmp_path, check=True, capture_output=True)

    sheet = load_workbook(tmp_path / "out/book.xlsx", data_only=True).worksheets[0]
    assert read_lines(sheet)[4:7] == [
        "2 党建 =1+1 6000 60.4 9200",
        "3 办公 打印纸 1186 8014",
        "合计（3 行） 9260.4 1246.4 8014",
    ]


def test_its_own_workbook_updates_the_table_and_makes_a_new_one(street: NewStreet, pay: Page) -> None:
    workbook = load_workbook(io.BytesIO(pay.open(f"?save=sheet&{SIGNED}").content))
    workbook.worksheets[0]["C4"] = 20

    preview = upload(street, workbook, Table.objects.get())
    assert "将修改 1 格，新增 0 行、0 列" in preview.text
    preview.press("确认更新")
    assert "1 高立群 3幢101 20 30.00 600.00" in pay.open("?do=print").text

    create(upload(street, load_workbook(io.BytesIO(pay.open("?save=sheet").content), data_only=True)))
    assert Table.objects.latest("pk").rows.count() == 3


def test_a_book_with_groups_comes_back_unchanged_and_brings_its_formula(street: NewStreet, book: Page) -> None:
    content = book.open("?save=sheet").content

    update = book.follow("用 Excel 更新本表").send(file=SimpleUploadedFile("经费.xlsx", content))
    copy = create(book.open("/desk/rounds/import/").send(file=SimpleUploadedFile("经费.xlsx", content)))

    assert "将修改 0 格，新增 0 行、0 列" in update.text
    paper = copy.open("?do=print").text
    assert "3 办公 打印纸 1,186.00 8,074.40 合计（3 行） 9,260.40 1,186.00 8,074.40 余额 = 上一行+收入-支出" in paper


def test_a_finished_list_has_no_status_and_its_files_have_whole_telephones(street: NewStreet) -> None:
    Person.objects.filter(name="贺敏").update(phone="13900000011")
    table = create(paste(street, "姓名\t住址\t电话\t领取情况\n贺敏\t3幢102\t13900000011\t已领\n高立群\t3幢101\t\t已领"))
    assert "13900000011" not in table.text + table.open("?do=print").text
    looks = Look.objects.filter(subject=street.people["贺敏"].uuid, purpose="导出走访或电话名单")
    assert not looks.exists()

    lines = read_lines(open_sheet(press_table_action(table, "导出")))

    assert lines[2:4] == ["序号 姓名 门牌 电话 领取情况", "1 贺敏 3幢102 13900000011 已领"]
    assert looks.exists()
    headings, first_row, _second_row = read_csv(table.follow("导出 CSV"))
    assert headings[:5] == ["姓名", "门牌", "电话", "领取情况", "结果"]
    assert first_row[2] == "13900000011"


def test_the_workbook_is_chinese_for_an_english_reader(book: Page) -> None:
    response = book.client.get(f"{book.url}?save=sheet", headers={"accept-language": "en"})

    assert load_workbook(io.BytesIO(response.content)).worksheets[0]["A3"].value == "序号"


@pytest.mark.parametrize(
    ("fen", "capitals"),
    [
        (0, "零元整"),
        (5, "伍分"),
        (1000, "壹拾元整"),
        (140_950, "壹仟肆佰零玖元伍角"),
        (600_714, "陆仟零柒元壹角肆分"),
        (1_640_902, "壹万陆仟肆佰零玖元零贰分"),
        (10_700_053, "壹拾万柒仟元伍角叁分"),
        (10_001_000_100, "壹亿零壹万零壹元整"),
        (-818_500, "负捌仟壹佰捌拾伍元整"),
    ],
)
def test_an_amount_in_capitals(fen: int, capitals: str) -> None:
    assert format_capital_amount(fen) == capitals
