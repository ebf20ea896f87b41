"""Forms for one person, in Word and in a sheet.

Forms are drawn as text, a line for each row: `|` parts the cells, `#` begins a ruled row, and `<` and `^` merge a cell
with the one to its left or above. An empty cell beside a label is a blank. In Word, the ruled rows make one table and
the other lines are paragraphs.

`read_document_lines` reads a Word file back in the same notation, but lists all paragraphs first and then the table.
It gives a cell that is merged sideways once, and repeats the text of one that is merged downwards in each of its rows.
"""

from __future__ import annotations

import io
import zipfile
from datetime import date
from typing import Any

import pytest
from docx.oxml import parse_xml
from docx.oxml.ns import nsdecls
from lxml import etree

from mulin.engines.workbook import Filled, ReadBackError, fill_document
from mulin.engines.workbook.slots import TextEdit
from mulin.engines.workbook.word import WordPassage
from tests.engines.workbook.forms import (
    draw_document,
    draw_workbook,
    read_document,
    read_document_lines,
    read_sheet_lines,
)

APPLICATION = (
    "高龄津贴申请审批表",
    "________街道________社区        编号：",
    "#姓  名||性  别||照片",
    "#出生日期|    年  月  日|民族||^",
    "#有关情况|□独居   □低保   □残疾|<|<|<",
    "#代办人|姓名||联系电话|",
    "#社区意见|（盖章）    年  月  日|<|<|<",
    "申请人签字：",
)


def fill_by_heads(data: bytes, values: dict[str, Any]) -> Filled:
    """Fill the blanks named by their heads, such as "代办人/姓名"; of blanks with the same heads, the first."""
    key_by_heads = {"/".join(blank.heads): blank.key for blank in reversed(read_document(data).blanks)}
    return fill_document(data, {key_by_heads[heads]: value for heads, value in values.items()})


def list_blanks(form_file: bytes) -> str:
    """List the blanks by their heads, with spaces between them; 代办人/姓名 is the 姓名 in the group 代办人.

    "!" marks a blank that is reserved, as for a signature. In a table of repeated lines, "'" marks the blanks of the
    first line and "''" those of the second.
    """
    return " ".join(
        "/".join(blank.heads) + "!" * blank.reserved + "'" * blank.line for blank in read_document(form_file).blanks
    )


@pytest.mark.parametrize("draw_form", [draw_document, draw_workbook])
def test_blanks_are_named_by_their_labels(draw_form: Any) -> None:
    form_file = draw_form(*APPLICATION)
    assert read_document(form_file).title == "高龄津贴申请审批表"
    assert list_blanks(form_file) == (
        "街道 社区 编号 姓名 性别 出生日期 民族 有关情况 代办人/姓名 代办人/联系电话 社区意见! 申请人签字!"
    )


VALUES = {"社区": "桂花", "姓名": "=沈桂英", "出生日期": date(1935, 3, 8), "有关情况": ["独居", "低保"], "民族": None}


def test_a_word_form_gets_its_values_and_nothing_else_changes() -> None:
    filled = fill_by_heads(draw_document(*APPLICATION), {**VALUES, "申请人签字": "沈桂英"})

    assert read_document_lines(filled.files[0]) == [
        "高龄津贴申请审批表",
        "________街道桂花社区        编号：",
        "申请人签字：",
        "姓  名|=沈桂英|性  别||照片",
        "出生日期|    1935年3月8日|民族||照片",
        "有关情况|☑独居   ☑低保   □残疾",
        "代办人|姓名||联系电话|",
        "社区意见|（盖章）    年  月  日",
    ]
    assert [(problem.reason, problem.wanted) for problem in filled.problems] == [("locked", "沈桂英")]


def test_sheet_form_gets_the_same_values() -> None:
    form_file = draw_workbook(*APPLICATION)

    filled = fill_by_heads(form_file, VALUES)

    assert read_document(form_file).extension == "xlsx"
    assert read_sheet_lines(filled.files[0], first=2)[:4] == [
        "________街道桂花社区        编号：",
        "姓  名|=沈桂英|性  别||照片",
        "出生日期|    1935年3月8日|民族",
        "有关情况|☑独居   ☑低保   □残疾",
    ]


@pytest.mark.parametrize("draw_form", [draw_document, draw_workbook])
@pytest.mark.parametrize(
    ("lines", "blanks"),
    [
        pytest.param(
            [
                "#申请人基本情况|姓名||性别|",  # the applicant's own group, two rows high, adds no prefix
                "#^|住址||电话|",
                "#监护人|姓名||电话|",  # the guardian's group, two rows high
                "#^|住址||<|<",
            ],
            "姓名 性别 住址 电话 监护人/姓名 监护人/电话 监护人/住址",
            id="groups_named_at_the_left",
        ),
        pytest.param(
            [
                "#姓名||性别|",
                "#住址||<|<",
                # 联系电话 belongs to the person named before it in the row. That person is recognised by the
                # word 联系人 (contact) within 紧急联系人, and only that word becomes the prefix.
                "#紧急联系人||联系电话|",
                "#二、配偶情况|<|<|<",  # a title across the table begins the spouse's section
                "#姓名||年龄|  岁",
            ],
            "姓名 性别 住址 紧急联系人 联系人/联系电话 配偶情况/姓名 配偶情况/年龄",
            id="contact_in_the_row_and_a_titled_section",
        ),
        pytest.param(
            [
                "#姓名||性别|",
                "#住址||<|<",
                "#家庭成员|姓名|关系|<",  # the group "family members", and the heads of its small table
                "#^|||<",  # the first member's blanks for 姓名 and 关系, which are marked '
                "#^|||<",  # the second member's, which are marked ''
            ],
            "姓名 性别 住址 家庭成员/姓名' 家庭成员/关系' 家庭成员/姓名'' 家庭成员/关系''",
            id="repeated_lines_for_family_members",
        ),
    ],
)
def test_blanks_for_other_people_are_kept_apart_from_the_applicants(
    draw_form: Any, lines: list[str], blanks: str
) -> None:
    assert list_blanks(draw_form(*lines)) == blanks


def test_trailing_checkboxes_and_one_cell_per_digit_are_filled() -> None:
    # Beside each label are 18 cells: joined into one for 性别, and one for each digit of 身份证号.
    form_file = draw_document("#性别|男□  女□" + "|<" * 17, "#身份证号" + "|" * 18)
    filled = fill_by_heads(form_file, {"性别": "女", "身份证号": "990101193503080124"})

    assert read_document_lines(filled.files[0]) == ["性别|男□  女☑", "身份证号|" + "|".join("990101193503080124")]

    wrongly_filled = fill_by_heads(form_file, {"性别": "不详", "身份证号": "9" * 19})
    assert [problem.reason for problem in wrongly_filled.problems] == ["not-a-choice", "too-long"]


def test_underlined_spaces_symbols_and_content_controls_are_filled() -> None:
    def add_paragraphs(document: Any) -> None:
        underlined_run = '<w:r><w:rPr><w:u w:val="single"/></w:rPr><w:t xml:space="preserve">     </w:t></w:r>'
        prompt = "<w:sdtPr><w:showingPlcHdr/></w:sdtPr><w:sdtContent><w:r><w:t>单击输入</w:t></w:r></w:sdtContent>"
        for content in (
            f"<w:r><w:t>姓名：</w:t></w:r>{underlined_run}",
            '<w:r><w:t>类别：</w:t><w:sym w:font="Wingdings 2" w:char="00A3"/><w:t>独居</w:t></w:r>',
            f"<w:r><w:t>住址：</w:t></w:r><w:sdt>{prompt}</w:sdt>",
            "<w:r><w:t>情况：</w:t></w:r>",
        ):
            document.element.body.insert(0, parse_xml(f"<w:p {nsdecls('w')}>{content}</w:p>"))

    values = {"姓名": "沈桂英", "类别": ["独居"], "住址": "1幢101", "情况": "一\n二"}
    filled = fill_by_heads(draw_document(then=add_paragraphs), values).files[0]

    # Each paragraph was inserted at the top, so they come in reverse.
    # The lines leave out the text of a content control, so the address is looked for in the XML below.
    assert read_document_lines(filled) == ["情况：一\n二", "住址：", "类别：独居", "姓名：沈桂英"]

    xml = unpack_document(filled)
    assert 'w:char="0052"' in xml  # the ticked box of Wingdings 2
    assert "1幢101" in xml
    assert "单击" not in xml
    assert "showingPlcHdr" not in xml


def unpack_document(form_file: bytes) -> str:
    with zipfile.ZipFile(io.BytesIO(form_file)) as file:
        return file.read("word/document.xml").decode()


def test_a_document_that_does_not_show_what_was_written_is_not_handed_out(monkeypatch) -> None:
    monkeypatch.setattr(WordPassage, "edit", lambda _passage, _edits: None)
    with pytest.raises(ReadBackError):
        fill_by_heads(draw_document(*APPLICATION), VALUES)


@pytest.mark.parametrize(
    ("texts", "position", "expected"),
    [
        (["abc", ""], 4, "abc\nX"),
        (["abc", "de"], 4, "abc\nXde"),
        (["abc", ""], 3, "abcX\n"),
        (["", "", ""], 0, "X\n\n"),
        (["", "", ""], 1, "\nX\n"),
    ],
)
def test_an_insertion_goes_into_the_paragraph_of_its_position(texts: list[str], position: int, expected: str) -> None:
    runs = [f"<w:r><w:t>{text}</w:t></w:r>" if text else "" for text in texts]
    paragraphs = [etree.fromstring(f"<w:p {nsdecls('w')}>{run}</w:p>") for run in runs]

    WordPassage(paragraphs).edit([TextEdit(position, position, "X")])

    assert WordPassage(paragraphs).text == expected
