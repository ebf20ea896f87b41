"""Taking entries out of a list, and writing over what it came with.

Forms are drawn as text, a line for each row: `|` parts the cells, `#` begins a ruled row, and `^` merges a cell with
the one above. Rows and columns count from 1.
"""

from __future__ import annotations

import io
import zipfile
from typing import Any

import openpyxl
import pytest
from openpyxl.comments import Comment
from openpyxl.styles import PatternFill
from PIL import Image

from mulin.engines.workbook import CellRefusedError, ListUpdate, fill_sheet
from tests.engines.workbook.forms import (
    draw_document,
    draw_workbook,
    open_sheet,
    read_document_lines,
    read_layout,
    read_sheet_lines,
)

# Row 1 is the title and row 2 the heads; rows 3 to 5 share one merged amount.
HOUSEHOLDS = ("名册", "#序号|姓名|金额", "#1|周德明|300", "#2|吴月娥|^", "#3|周建华|^", "#4|沈桂英|100")


def remove_rows(data: bytes, *row_numbers: int, **more: Any) -> bytes:
    """Remove the rows with these numbers; `rows=` adds new ones, each as {column number: value}."""
    filled = fill_sheet(data, read_layout(data), update=ListUpdate(removed=frozenset(row_numbers)), **more)
    assert filled.problems == []
    return filled.files[0]


def decorate_sheet(sheet: Any) -> None:
    sheet["H1"] = 2  # the rate that the formula of row 4 refers to
    sheet["E4"] = "表外的话"  # a remark beside the table, in row 4
    sheet["B3"].fill = PatternFill("solid", fgColor="FF0000")
    sheet["B4"].fill = PatternFill("solid", fgColor="FFFF00")
    sheet["B3"].comment = Comment("已故", "社工")
    sheet["B4"].comment = Comment("换了卡", "社工")
    sheet["B3"].hyperlink = "mailto:zhou@example.com"
    sheet.row_dimensions[4].height = 40


def test_entries_close_up_with_their_formats_formulas_and_comments():
    lines = (
        "名册",
        "#序号|姓名|月数|金额",  # columns A to D
        "#1|周德明|1|=50*3",  # row 3, which is removed
        "#2|吴月娥|3|=C4*H1",  # row 4, which moves up
        "#|||",  # row 5 is empty
        "#合计|||=SUM(D3:D5)",  # row 6
    )
    form_file = draw_workbook(*lines, then=decorate_sheet)

    filled = remove_rows(form_file, 3, rows=[{2: "陆阿根"}])

    sheet = open_sheet(filled, results=False)
    # 吴月娥's formula and remark have moved with her to row 3, and the new entry follows in row 4.
    assert [[cell.value for cell in row] for row in sheet["A3:E4"]] == [
        [1, "吴月娥", 3, "=C3*H1", "表外的话"],
        [2, "陆阿根", None, None, None],
    ]

    # Row 4 has moved up to row 3 with its fill, comment and height.
    assert sheet["B3"].fill.fgColor.rgb == "00FFFF00"
    assert sheet["B4"].fill.fill_type is None
    assert sheet["B3"].comment.text == "换了卡"
    assert sheet.row_dimensions[3].height == 40
    assert open_sheet(filled)["D6"].value == 6  # the total: 3 months times the 2 in H1

    # Nothing of the removed row is left anywhere in the file.
    with zipfile.ZipFile(io.BytesIO(filled)) as package:
        parts = b"".join(map(package.read, package.namelist())).decode()
    assert [word for word in ("周德明", "已故", "mailto") if word in parts] == []


def test_what_a_households_rows_share_stays_when_its_first_row_goes():
    filled = remove_rows(draw_workbook(*HOUSEHOLDS), 3)

    assert read_sheet_lines(filled, first=3)[:3] == ["1|吴月娥|300", "2|周建华", "3|沈桂英|100"]
    assert "C3:C4" in open_sheet(filled).merged_cells


def test_a_word_table_closes_up_with_its_merged_cells():
    form_file = draw_document(*HOUSEHOLDS)
    filled = remove_rows(form_file, 3, 4, rows=[{2: "陆阿根"}])

    _title, _heads, *rows = read_document_lines(filled)
    assert rows[:3] == ["1|周建华|300", "2|沈桂英|100", "3|陆阿根|"]


def test_no_entry_of_a_word_table_moves_away_from_its_photo():
    def add_photo_to_second_entry(document):
        photo = io.BytesIO()
        Image.new("RGB", (4, 4)).save(photo, "PNG")
        document.tables[0].cell(2, 2).paragraphs[0].add_run().add_picture(photo)

    lines = ("名册", "#序号|姓名|照片", "#1|周德明|", "#2|吴月娥|", "#3|沈桂英|")
    form_file = draw_document(*lines, then=add_photo_to_second_entry)

    for row_number in (3, 4):  # the entry above the photo, and the photo's own
        with pytest.raises(CellRefusedError) as refusal:
            remove_rows(form_file, row_number)
        assert (refusal.value.reason, refusal.value.cell) == ("picture", "C4")

    _title, _heads, *rows = read_document_lines(remove_rows(form_file, 5))
    assert rows[:2] == ["1|周德明|", "2|吴月娥|"]


def test_the_title_and_single_cells_are_written_over():
    _title, *table = HOUSEHOLDS
    form_file = draw_workbook("2026 年 9 月 名册", *table)
    layout = read_layout(form_file)
    last_amount = (6, 3)  # row, column
    update = ListUpdate(changed={last_amount: 200}, title=layout.title.replace("9", "10"))

    filled = fill_sheet(form_file, layout, update=update)

    lines = read_sheet_lines(filled.files[0])
    assert lines[0] == "2026 年 10 月 名册"
    assert lines[5] == "4|沈桂英|200"


def test_no_row_is_taken_out_of_a_protected_sheet():
    protected_form = draw_workbook(*HOUSEHOLDS, then=lambda sheet: sheet.protection.enable())
    with pytest.raises(CellRefusedError):
        remove_rows(protected_form, 3)


def test_a_new_row_follows_its_household_while_another_is_removed():
    data = draw_workbook(*HOUSEHOLDS)
    update = ListUpdate(removed=frozenset({3}), below={1: 5})

    filled = fill_sheet(data, read_layout(data), rows=[{2: "蒋宝林"}, {2: "周小宝"}], update=update)

    assert list(open_sheet(filled.files[0]).iter_rows(min_row=3, max_col=3, values_only=True)) == [
        (1, "吴月娥", 300),
        (2, "周建华", None),
        (3, "周小宝", None),
        (4, "沈桂英", 100),
        (5, "蒋宝林", None),
    ]


def test_replaced_rows_lose_the_pictures_in_their_cells():
    data = draw_workbook("名册", "#序号|姓名|照片", '#1|周德明|=_xlfn.DISPIMG("ID_1",1)')

    filled = fill_sheet(data, read_layout(data), rows=[{2: "蒋宝林"}], replace=True)

    assert [cell.value for cell in openpyxl.load_workbook(io.BytesIO(filled.files[0])).active[3]] == [1, "蒋宝林", None]
