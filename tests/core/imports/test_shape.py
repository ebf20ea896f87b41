"""The three entrances of a file take the same word on its head, its labels and its rows, and keep it."""

import io

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from openpyxl import Workbook, load_workbook

from mulin.apps.rounds.models import Table
from mulin.core.imports.desk import preview as preview_module
from mulin.core.imports.shape_form import ListShapeForm
from mulin.core.people.models import Person
from mulin.core.spreadsheet import BadTable, read_spreadsheet
from mulin.core.spreadsheet.shape import RowRole, TableShape
from tests.new_street import finish_import
from tests.new_street import street as street  # noqa: PLC0414 - a fixture
from tests.roll_pages import get_person, preview_list

LIST = "名册\n姓名,门牌\n写全名,楼号加房号\n甄一心,3-901\n合计,2\n"
SIDEWAYS = "新住户\n序号,1,2\n姓名,甄一心,禹二喜\n门牌,3-901,3-902\n电话,13900001235,\n"


def correct(text, **posted):
    """Return the form's errors, or the head and the rows as they are then read."""
    form = ListShapeForm(posted, outline=read_spreadsheet(text.encode()).outline)
    if not form.is_valid():
        return "".join(error for errors in form.errors.values() for error in errors)

    sheet = read_spreadsheet(text.encode(), shape=TableShape.from_json(form.shape.to_json()))
    return " ".join(["|".join(sheet.head), *("|".join(cell.text for cell in line.cells) for line in sheet.lines)])


@pytest.mark.parametrize(
    ("posted", "expected"),
    [
        ({}, "姓名|门牌 写全名|楼号加房号 甄一心|3-901"),
        ({"role_3": "note"}, "姓名|门牌 甄一心|3-901"),
        ({"role_3": "example", "role_5": "data"}, "姓名|门牌 甄一心|3-901 合计|2"),
        ({"left_out": "３，"}, "姓名|门牌 甄一心|3-901"),
        ({"role_2": "note", "role_3": "head"}, "写全名|楼号加房号 甄一心|3-901"),
        ({"heading_line": "3"}, "写全名|楼号加房号 甄一心|3-901"),
        ({"first": "2", "last": "2", "examples": "3"}, "姓名|门牌 甄一心|3-901"),
        ({"role_2": "data"}, "请选择哪一行是表头。"),
        ({"role_1": "data"}, "表头上方的行不能作为数据，请核对表头。"),
        ({"left_out": "贺敏"}, "请填写 Excel 左侧的行号，如 3、8-10。"),
        ({"left_out": "3、9"}, "第 9 行不在表格中，请核对行号。"),
        ({"left_out": "1-999999999"}, "请至少保留一行。"),
    ],
)
def test_her_word_on_a_row_overrides_the_reader(posted, expected):
    assert correct(LIST, **posted) == expected


def test_a_list_that_runs_sideways_is_turned():
    assert correct(SIDEWAYS, label_column="1") == "序号|姓名|门牌|电话 1|甄一心|3-901|13900001235 2|禹二喜|3-902|"
    assert read_spreadsheet(SIDEWAYS.encode(), shape=TableShape(label_column=1)).title == "新住户"
    with pytest.raises(BadTable, match="E 列没有内容"):
        read_spreadsheet(SIDEWAYS.encode(), shape=TableShape(label_column=5))


def test_a_long_list_shows_its_ends_and_odd_rows_without_whole_numbers():
    rows = [f"居民{number},139000012{number:02}" for number in range(2, 60)]
    rows[28] = "小计,28"
    form = ListShapeForm(outline=read_spreadsheet("\n".join(["姓名,电话", *rows]).encode()).outline)

    shown = form.list_rows()
    assert [row.name for row in shown if row.follows_gap] == ["第 30 行", "第 56 行"]
    assert (len(shown), shown[1].texts, shown[12].role) == (17, ["居民2", "139****1202"], RowRole.TOTAL)
    assert form.summarize() == "表头：第 1 行；不是数据：第 30 行"


def test_a_row_of_hints_is_nobody():
    assert (
        correct('姓名,性别,门牌\n"必填，真实姓名",男或女,楼号加房号\n甄一心,男,3-901')
        == "姓名|性别|门牌 甄一心|男|3-901"
    )


@pytest.mark.parametrize("max_inline_rows", [500, 0], ids=["at_once", "background"])
def test_an_import_keeps_a_row_by_its_words_and_not_by_its_number(street, monkeypatch, max_inline_rows):
    monkeypatch.setattr(preview_module, "MAX_INLINE_ROWS", max_inline_rows)
    page = preview_list(street, LIST).submit(do="store", role_3="note")
    assert "尚未导入" in page.text
    assert not Person.objects.filter(name="甄一心").exists()

    finish_import(page)
    assert get_person("甄一心").place.name == "3幢901"

    page = preview_list(street, "姓名,门牌\n\n禹二喜,3-902\n写全名,楼号加房号\n")
    assert "表头：第 1 行；不是数据：第 4 行" in page.text
    assert "不是数据：第" not in page.submit(do="check", detects="on").text


def test_a_sideways_list_is_turned_again_next_time_at_both_entrances(street):
    page = preview_list(street, SIDEWAYS.replace("序号,1,2\n", ""))
    assert "这一列像是竖排的表头" in page.text
    assert "确认导入" not in page.text

    finish_import(preview_list(street, SIDEWAYS).submit(do="check", label_column="1").submit(do="check"))
    assert get_person("甄一心").phone == "13900001235"

    file = SimpleUploadedFile("新住户.csv", SIDEWAYS.replace("禹二喜", "贺敏").replace("3-902", "3-102").encode())
    page = street.open("/desk/rounds/import/", "worker").submit(file=file)
    assert "表头：A 列" in page.text

    page.submit(do="preview", role_2="example").submit(do="store", title="新住户", purpose="走访")
    assert [row.person.name for row in Table.objects.get().rows.all()] == ["贺敏"]


def test_a_table_can_lack_a_head_and_leave_out_a_row_of_joined_sheets(street):
    page = street.open("/desk/rounds/import/", "worker").submit(file=SimpleUploadedFile("名册.csv", LIST.encode()))
    assert "表头：无" in page.submit(do="preview", headings="none").text

    workbook = Workbook()
    for name, resident in (("1幢", "甄一心"), ("2幢", "禹二喜")):
        sheet = workbook.create_sheet(name)
        for row in (("姓名", "备注"), (resident, "已领")):
            sheet.append(row)
    file = io.BytesIO()
    workbook.save(file)

    page = page.open("").submit(file=SimpleUploadedFile("名册.xlsx", file.getvalue()))
    page = page.submit(do="preview", role_202="note").submit(do="preview")
    assert "1 行全部导入" in page.text
    assert "表头：第 1 行；不是数据：第 202 行" in page.text


def build_form_file(rows):
    workbook = Workbook()
    for row in rows.split():
        workbook.worksheets[0].append([text or None for text in row.split("|")])
    file = io.BytesIO()
    workbook.save(file)
    return SimpleUploadedFile("表.xlsx", file.getvalue())


def upload_form(street, rows):
    return street.open("/desk/sheets/?do=upload", "worker").submit(file=build_form_file(rows))


def download_rows(page):
    page = page.open("?do=download").submit(recipient="街道", purpose="核对", confirm="on")
    return [list(row) for row in load_workbook(io.BytesIO(page.content)).worksheets[0].iter_rows(values_only=True)]


def test_a_form_keeps_its_hints_and_loses_its_example(street):
    form = "居民名册 姓名|住址 写全名|写到门牌 陈小样|某小区"
    page = upload_form(street, form).follow("表头和数据行").submit(role_3="note", role_4="example")

    rows = download_rows(page.open("?do=who").submit())
    assert rows[2] == ["写全名", "写到门牌"]
    assert {row[0] for row in rows[3:]} == set(Person.objects.values_list("name", flat=True))

    page = upload_form(street, form.replace("陈小样", "贺敏")).follow("表头和数据行")
    assert page.main.xpath(".//tr/@data-role") == ["note", "head", "note", "data"]


def test_she_says_which_column_labels_a_table_of_counts(street):
    form = "情况表 类别|项目|数量 甲类|总人数| 乙类|总户数|"
    page = upload_form(street, form).follow("表头和数据行").submit(label_column="B 列")

    rows = download_rows(page.open("?do=who").submit())
    assert rows[2] == ["甲类", "总人数", Person.objects.count()]
    assert upload_form(street, form).follow("表头和数据行").main.xpath(".//*[@name='label_column']")[0].value == "2"
