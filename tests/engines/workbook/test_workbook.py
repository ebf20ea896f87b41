"""Filling workbooks. They are made with openpyxl, given by hand what it cannot write, and read back with it."""

from __future__ import annotations

import io
import zipfile
from collections.abc import Callable
from datetime import date, datetime
from decimal import Decimal
from typing import Any

import openpyxl
import pytest
from openpyxl.comments import Comment
from openpyxl.drawing.image import Image
from openpyxl.formatting.rule import FormulaRule
from openpyxl.styles import Border, Font, Protection, Side
from openpyxl.utils.datetime import MAC_EPOCH
from openpyxl.workbook.defined_name import DefinedName
from openpyxl.worksheet.datavalidation import DataValidation
from openpyxl.worksheet.pagebreak import Break
from openpyxl.worksheet.table import Table
from PIL import Image as Picture

from mulin.engines.workbook import BadWorkbookError, CellRefusedError, Workbook
from mulin.engines.workbook.references import RowInsertion, copy_formula

SHEET = "xl/worksheets/sheet1.xml"
RULED = Border(*[Side("thin")] * 4)
# A drop-down on E3:E4 in the notation of newer Excel versions. It replaces the sheet's closing tag.
NEWER_DROP_DOWN = (
    '<extLst><ext uri="{CCE6A557-97BC-4b89-ADB6-D9C93CAAB3DF}" '
    'xmlns:x14="http://schemas.microsoft.com/office/spreadsheetml/2009/9/main"><x14:dataValidations count="1" '
    'xmlns:xm="http://schemas.microsoft.com/office/excel/2006/main"><x14:dataValidation type="list"><x14:formula1>'
    "<xm:f>字典!$A$1:$A$2</xm:f></x14:formula1><xm:sqref>E3:E4</xm:sqref></x14:dataValidation></x14:dataValidations>"
    "</ext></extLst></worksheet>"
)


def build_workbook(prepare: Callable[[Any], object] = lambda _sheet: None, **cells: object) -> bytes:
    book = openpyxl.Workbook()
    book.active.title = "名册"
    for name, value in cells.items():
        book.active[name] = value
    prepare(book.active)

    output = io.BytesIO()
    book.save(output)
    return output.getvalue()


def read_parts(data: bytes) -> dict[str, bytes]:
    with zipfile.ZipFile(io.BytesIO(data)) as file:
        return {name: file.read(name) for name in file.namelist()}


def zip_parts(parts: dict[str, bytes]) -> bytes:
    output = io.BytesIO()
    with zipfile.ZipFile(output, "w") as file:
        for name, content in parts.items():
            file.writestr(name, content)
    return output.getvalue()


def add_part(data: bytes, part: str, content: str) -> bytes:
    return zip_parts(read_parts(data) | {part: content.encode()})


def patch_part(data: bytes, part: str, old: str, new: str) -> bytes:
    """Replace `old` by `new` in one part of the file."""
    parts = read_parts(data)
    assert old.encode() in parts[part]
    parts[part] = parts[part].replace(old.encode(), new.encode())
    return zip_parts(parts)


def open_first_sheet(data: bytes, *, results: bool = False) -> Any:
    return openpyxl.load_workbook(io.BytesIO(data), data_only=results).worksheets[0]


def lay_out_form(sheet: Any) -> None:
    """Lay out two ruled rows (3 and 4), a total (5), a signature line (6), and a hidden sheet of codes.

    Column D pays 200 from the age of 90 in column C, and 100 below it.
    """
    for row in (3, 4):
        for column in "ABCDEFG":
            sheet[f"{column}{row}"].border = RULED
        sheet[f"D{row}"] = f'=IF(C{row}="","",IF(C{row}>=90,200,100))'
        sheet.merge_cells(f"F{row}:G{row}")

    sheet.row_dimensions[4].height = 30
    sheet["A4"] = 2
    sheet["A5"] = "合计"
    sheet["D5"] = "=SUM(D3:D4)"
    sheet["A6"] = "填表人："
    sheet["A6"].comment = Comment("请签名", "民政")
    sheet.merge_cells("A6:G6")

    sheet.add_data_validation(DataValidation("list", formula1='"男,女"', sqref="B3:B4"))
    sheet.add_data_validation(DataValidation("list", formula1="户籍", sqref="F4"))
    sheet.conditional_formatting.add("C3:C4", FormulaRule(["C3>$D$5"], font=Font(bold=True)))

    sheet.print_area = "A1:G6"
    sheet.print_title_rows = "2:2"
    sheet.auto_filter.ref = "A2:G4"
    sheet.row_breaks.append(Break(5))

    seal = io.BytesIO()
    Picture.new("RGB", (4, 4)).save(seal, "PNG")
    sheet.add_image(Image(seal), "G6")

    codes = sheet.parent.create_sheet("字典")
    codes.sheet_state = "hidden"
    codes["A1"] = "汉族"
    codes["A2"] = "畲族"
    codes["B1"] = "本地"
    codes["B2"] = 2
    codes["C1"] = "=名册!D5+D5"
    sheet.parent.defined_names["户籍"] = DefinedName("户籍", attr_text="字典!$B:$B")


@pytest.fixture(scope="module")
def form() -> bytes:
    return patch_part(build_workbook(lay_out_form), SHEET, "</worksheet>", NEWER_DROP_DOWN)


@pytest.fixture(scope="module")
def filled(form: bytes) -> bytes:
    """The form with two rows added after row 4, and an age in each of C3 to C6. Rows 5 and 6 have become 7 and 8."""
    book = Workbook(form)
    book.insert_rows(book.sheets[0], after=4, count=2)
    for row, age in enumerate((91, 80, 85, 93), start=3):
        book.sheets[0].write(row, column=3, value=age)
    return book.save().data


@pytest.mark.filterwarnings("ignore:Data Validation extension")
def test_new_rows_are_empty_copies_and_the_total_covers_them(filled: bytes) -> None:
    sheet = open_first_sheet(filled)

    assert [cell.value for cell in sheet["A"][3:]] == [2, None, None, "合计", "填表人："]  # from A4 down
    assert sheet["D6"].value == '=IF(C6="","",IF(C6>=90,200,100))'
    assert sheet["D7"].value == "=SUM(D3:D6)"
    assert sheet["B6"].border.left.style == "thin"
    assert sheet.row_dimensions[6].height == 30
    assert sheet.parent["字典"]["C1"].value == "=名册!D7+D5"

    results = open_first_sheet(filled, results=True)
    assert [results[f"D{row}"].value for row in (3, 4, 5, 6)] == [200, 100, 100, 200]
    assert results["D7"].value == 600


@pytest.mark.filterwarnings("ignore:Data Validation extension")
def test_merges_rules_and_drawings_move_with_inserted_rows(filled: bytes) -> None:
    sheet = open_first_sheet(filled)

    assert sorted(map(str, sheet.merged_cells)) == ["A8:G8", "F3:G3", "F4:G4", "F5:G5", "F6:G6"]
    assert [str(rule.sqref) for rule in sheet.data_validations.dataValidation] == ["B3:B6", "F4:F6"]
    assert [(str(formatting.sqref), formatting.rules[0].formula) for formatting in sheet.conditional_formatting] == [
        ("C3:C6", ["C3>$D$7"])
    ]
    assert sheet.print_area == "'名册'!$A$1:$G$8"
    assert sheet.print_title_rows == "$2:$2"
    assert sheet.auto_filter.ref == "A2:G6"
    assert [page_break.id for page_break in sheet.row_breaks.brk] == [7]
    assert sheet["A8"].comment.text == "请签名"

    parts = read_parts(filled)
    assert b"<xm:sqref>E3:E6</xm:sqref>" in parts[SHEET]
    # Drawings count rows from 0: the seal and the comment are in row 8.
    assert b"<row>7</row>" in parts["xl/drawings/drawing1.xml"]
    assert b":Row>7</" in parts["xl/drawings/commentsDrawing1.vml"]


def test_parts_that_are_not_about_cells_stay_byte_for_byte(form: bytes, filled: bytes) -> None:
    parts_before = read_parts(form)
    parts_after = read_parts(filled)

    assert list(parts_after) == list(parts_before)
    for name in ("xl/media/image1.png", "xl/theme/theme1.xml", "docProps/app.xml"):
        assert parts_after[name] == parts_before[name]


def test_the_layout_and_drop_downs_are_read(form: bytes) -> None:
    book = Workbook(form)
    sheet = book.sheets[0]

    assert [(worksheet.name, worksheet.hidden) for worksheet in book.sheets] == [("名册", False), ("字典", True)]
    assert str(sheet.extent) == "A1:G6"
    assert str(sheet.find_merge(row=6, column=3)) == "A6:G6"
    assert sheet.find_merge(row=5, column=3) is None
    assert [sheet.read_cell(row, column=1).ruled for row in (2, 3, 4, 5)] == [False, True, True, False]

    assert book.list_choices(sheet, row=4, column=1) == []
    assert book.list_choices(sheet, row=4, column=2) == ["男", "女"]  # written into the rule
    assert book.list_choices(sheet, row=4, column=5) == ["汉族", "畲族"]  # from NEWER_DROP_DOWN
    assert book.list_choices(sheet, row=4, column=6) == ["本地", "2"]  # from the named range 户籍


def test_a_table_grows() -> None:
    table = Table(displayName="T", ref="A1:B2")
    book = Workbook(build_workbook(lambda sheet: sheet.add_table(table), A1="甲", B1="乙", A2=1))
    book.insert_rows(book.sheets[0], after=2, count=3)
    saved = book.save().data

    assert open_first_sheet(saved).tables["T"].ref == "A1:B5"


@pytest.mark.parametrize("text", ["990101193503080124", "1940.10", "=王", " 王 ", "<&>", "𠮷", "_x0041_", "甲\n乙"])
def test_a_text_stays_that_text(text: str) -> None:
    book = Workbook(build_workbook())
    book.sheets[0].write(row=2, column=2, value=text)
    saved = book.save().data

    cell = Workbook(saved).sheets[0].read_cell(row=2, column=2)
    assert (cell.value, cell.formula) == (text, "")
    assert open_first_sheet(saved)["B2"].data_type == "s"


@pytest.mark.parametrize("epoch", [None, MAC_EPOCH], ids=["default_epoch", "mac_epoch"])
def test_days_are_real_dates_unless_the_cell_is_text(epoch: datetime | None) -> None:
    def prepare(sheet: Any) -> None:
        if epoch is not None:
            sheet.parent.epoch = epoch
        sheet["B1"].number_format = 'yyyy"年"m"月"d"日" hh:mm'
        sheet["C1"].number_format = "@"  # text

    book = Workbook(build_workbook(prepare))
    day = date(2026, 6, 30)
    moment = datetime.fromisoformat("2026-06-30 17:30")
    sheet = book.sheets[0]
    sheet.write(row=1, column=3, value=day)  # into the text cell
    sheet.write(row=1, column=1, value=day)
    sheet.write(row=1, column=2, value=moment)
    sheet.write(row=1, column=4, value=Decimal("12.50"))
    saved = book.save().data

    midnight = moment.replace(hour=0, minute=0)
    first_row = open_first_sheet(saved)[1]
    assert [cell.value for cell in first_row] == [midnight, moment, "2026-06-30", 12.5]

    reopened_sheet = Workbook(saved).sheets[0]
    assert reopened_sheet.read_cell(row=1, column=1).value == day
    assert reopened_sheet.read_cell(row=1, column=2).value == moment


def test_a_new_cell_takes_the_format_of_its_column_and_an_example_that_of_a_row() -> None:
    def prepare(sheet: Any) -> None:
        sheet.column_dimensions["B"].number_format = "@"  # text
        sheet["A1"].font = Font(color="FFFF0000")  # the example in row 1 is red; row 5 is plain

    book = Workbook(build_workbook(prepare, A1="例：张三", A5="尾"))
    sheet = book.sheets[0]

    assert sheet.read_cell(row=1, column=1).red

    sheet.copy_format(source=5, target=1)
    sheet.write(row=3, column=2, value="0571")
    assert not sheet.read_cell(row=1, column=1).red

    saved = book.save().data
    assert open_first_sheet(saved)["B3"].number_format == "@"


@pytest.mark.parametrize(
    ("row", "column", "value", "reason"),
    [
        pytest.param(3, 4, 1, "formula", id="D3_holds_a_formula"),
        pytest.param(3, 7, 1, "merged", id="G3_is_merged_into_F3"),
        pytest.param(3, 1, "长" * 32_768, "too-long", id="text_over_32767_characters"),
    ],
)
def test_a_cell_that_cannot_take_the_value_refuses(form: bytes, row: int, column: int, value: Any, reason: str) -> None:
    with pytest.raises(CellRefusedError) as refusal:
        Workbook(form).sheets[0].write(row, column, value)
    assert refusal.value.reason == reason


def test_a_protected_sheet_takes_values_only_in_unlocked_cells() -> None:
    def protect(sheet: Any) -> None:
        sheet.protection.sheet = True
        sheet["B1"].protection = Protection(locked=False)

    book = Workbook(build_workbook(protect, A1=1))
    book.sheets[0].write(row=1, column=2, value="陆阿根")

    with pytest.raises(CellRefusedError, match="A1: locked"):
        book.sheets[0].write(row=1, column=1, value=2)
    with pytest.raises(CellRefusedError, match="locked"):
        book.insert_rows(book.sheets[0], after=1, count=1)

    sheet = open_first_sheet(book.save().data)
    assert sheet.protection.sheet is True
    assert sheet["B1"].value == "陆阿根"


def test_shared_formulas_are_expanded_and_the_calculation_chain_goes() -> None:
    # B2 shares the formula of B1; "X" only holds its place until the file is patched.
    form_file = build_workbook(A1=1, A2=2, B1="=A1*2", B2="=X")
    form_file = patch_part(form_file, SHEET, "<f>A1*2</f>", '<f t="shared" ref="B1:B2" si="0">A1*2</f>')
    form_file = patch_part(form_file, SHEET, "<f>X</f>", '<f t="shared" si="0"/>')

    # Add a calculation chain, and the workbook's reference to it.
    chain = '<Relationship Id="c" Target="calcChain.xml" Type="http://example.org/calcChain"/></Relationships>'
    form_file = add_part(form_file, "xl/calcChain.xml", "<calcChain/>")
    form_file = patch_part(form_file, "xl/_rels/workbook.xml.rels", "</Relationships>", chain)

    book = Workbook(form_file)
    book.insert_rows(book.sheets[0], after=1, count=1)
    saved = book.save().data

    assert [cell.value for cell in open_first_sheet(saved)["B"]] == ["=A1*2", "=A2*2", "=A3*2"]
    for name, part in read_parts(saved).items():
        assert "calcChain" not in name
        assert b"calcChain" not in part


@pytest.mark.parametrize(
    ("formula", "result"),
    [
        # A1 and A2 are 3, A3 is the text "990101193503080124", A9 is empty, and the formula stands in B5.
        ("A1+A2*2-(A1-1)/2", 8),  # 3 + 6 - 1
        ("-A1+A9", -3),
        ('IF(MOD(MID(A3,17,1),2)=1,"男","女")', "女"),  # the 17th digit is 2
        ('A1&"人"&A9', "3人"),
        ("SUM(A:A,1)", 7),  # 3 + 3 + 1; text is skipped
        ("COUNTA(A1:A9)-COUNT(A1:A9)", 1),  # three values, two of them numbers
        ("ROUND(A1/A2*2.345,2)", 2.35),
        ("ROW()-1", 4),
        ('IF(A9="",LEN(A3),0)', 18),
        ('A1="3"', False),  # a number never equals a text
        ("MOD(-1,A1)", 2),
        ("+A1*50%", 1.5),
        ("MIN(A1:A9,5)+MAX(A1,4)+N(A3)", 7),  # 3 + 4 + 0; text and empty cells are skipped
        ("1/A1*A2=1", True),  # the division's last digit does not decide
        # These get no result, and are left for the spreadsheet program to compute.
        ("A1/A9", None),  # divides by zero
        ("A3>1", None),  # orders a text against a number
        ("A1^2", None),  # an operator that is not supported
        ("VLOOKUP(A1,A1:A2,1,0)", None),  # a function that is not supported
        ("B5+1", None),  # refers to itself
        ("SUM(#REF!:#REF!)", None),  # a broken reference
        ("[1]别处!A1", None),  # a cell of another workbook
    ],
)
def test_plain_formulas_get_results_and_others_none(formula: str, result: object) -> None:
    # C5 only repeats the formula's cell, so it has a result exactly when B5 has one.
    form_file = build_workbook(A1=3, A2=3, A3="990101193503080124", B5=f"={formula}", C5="=B5")
    saved = Workbook(form_file).save()

    assert open_first_sheet(saved.data, results=True)["C5"].value == result
    expected_uncomputed = ["名册!B5", "名册!C5"] if result is None else []
    assert saved.uncomputed == expected_uncomputed


@pytest.mark.parametrize(
    ("formula", "row", "moved"),
    [
        # Below the list, a range that ends in row 7 grows to row 9, as a total must.
        ("SUM(I7:I7)+I7", 8, "SUM(I7:I9)+I7"),
        # In row 7 itself, such a range is about that one row. It stays, unless its end is fixed as $7.
        ("SUM(C7:H7)", 7, "SUM(C7:H7)"),  # the sum across the row stays
        ("SUM($I$4:I7)", 7, "SUM($I$4:I7)"),  # a running total stays: only its start is fixed
        ("RANK(I7,$I$4:$I$7)/I$8", 7, "RANK(I7,$I$4:$I$9)/I$10"),  # the whole list grows, and row 8 moves down to 10
        # Whole columns stay whole.
        ("SUM(I:I)+SUM(4:8)+SUM(A1:A1048576)", 1, "SUM(I:I)+SUM(4:10)+SUM(A1:A1048576)"),
        # Only the first term is a cell of this sheet. The others are a cell of another sheet, a text, a table's column,
        # a defined name and a broken reference.
        ("""'张''s 表'!A9+其他!A9+"A9"+T[A9]+Q1_A9+#REF!""", 1, """'张''s 表'!A11+其他!A9+"A9"+T[A9]+Q1_A9+#REF!"""),
    ],
)
def test_references_move_as_the_form_meant_them(formula: str, row: int, moved: str) -> None:
    """Two copies of row 7 are inserted below it; the formula stands in `row`."""
    insertion = RowInsertion("张's 表", after=7, count=2)
    assert insertion.move_formula(formula, sheet="张's 表", row=row) == moved


def test_a_formula_is_copied_across_columns() -> None:
    assert copy_formula("Z1+$A1+A$1+SUM(B:B)", rows=1, columns=1) == "AA2+$A2+B$1+SUM(C:C)"


OLD_OFFICE_SIGNATURE = b"\xd0\xcf\x11\xe0"


@pytest.mark.parametrize(
    ("build_file", "reason"),
    [
        (lambda: OLD_OFFICE_SIGNATURE + bytes(600), "xls"),
        (lambda: OLD_OFFICE_SIGNATURE + "EncryptedPackage".encode("utf-16-le"), "encrypted"),
        (lambda: add_part(build_workbook(), "xl/vbaProject.bin", "macro"), "macro"),
        (lambda: add_part(build_workbook(), "xl/media/large.bin", " " * 100_000_001), "too-large"),
        ("姓名,电话".encode, "not-xlsx"),
        (lambda: build_workbook()[:-200], "not-xlsx"),  # cut short
        (lambda: patch_part(build_workbook(), SHEET, "</worksheet>", ""), "not-xlsx"),
        (lambda: patch_part(build_workbook(A1=7), SHEET, "<v>7</v>", "<v>七</v>"), "not-xlsx"),
        (
            lambda: patch_part(build_workbook(), SHEET, "<worksheet", '<!DOCTYPE a [<!ENTITY b "c">]><worksheet'),
            "not-xlsx",
        ),
    ],
    ids=["old_format", "encrypted", "macro", "too_large", "csv", "cut_short", "unclosed_xml", "bad_number", "entity"],
)
def test_a_file_that_cannot_be_filled_is_refused_with_its_reason(build_file: Callable[[], bytes], reason: str) -> None:
    with pytest.raises(BadWorkbookError) as refusal:
        Workbook(build_file())
    assert refusal.value.reason == reason
