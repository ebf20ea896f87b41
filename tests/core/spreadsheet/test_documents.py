"""Lists that come as tables in Word files and PDFs."""

from __future__ import annotations

import io

import docx
import pytest
import typst
from PIL import Image

from mulin.core.spreadsheet import BadTable, WhichSheet, pdf, read_spreadsheet
from tests.apps.sheets.form_filling import build_document


def read_texts(data: bytes, **options: str) -> list[list[str]]:
    sheet = read_spreadsheet(data, **options)
    rows = [[cell.text for cell in line.cells] for line in sheet.lines]
    return [list(sheet.head), *rows]


def build_pdf(source: str) -> bytes:
    return typst.compile(source.encode(), ignore_system_fonts=True)


def test_a_word_table_is_read_with_its_merges_and_without_its_title_and_notes():
    table = ["姓名 门牌 电话", "甄大海 5-701 013900001235", "禹春兰 _ =1+1", "郦水根 6-101 _"]
    document = docx.Document(io.BytesIO(build_document("居民名单", table, "填表人：小王")))
    word_table = document.tables[0]
    word_table.cell(1, 1).merge(word_table.cell(2, 1))  # the first two share a door
    word_table.cell(3, 0).paragraphs[0].runs[0].font.strike = True  # the last name is struck out
    buffer = io.BytesIO()
    document.save(buffer)

    assert read_texts(buffer.getvalue())[:3] == [
        ["姓名", "门牌", "电话"],
        ["甄大海", "5-701", "013900001235"],
        ["禹春兰", "5-701", "=1+1"],
    ]
    assert [bool(line.cells[0].fault) for line in read_spreadsheet(buffer.getvalue()).lines] == [False, False, True]


def test_tables_with_other_columns_are_offered_as_sheets():
    data = build_document(["姓名 门牌 电话", "甄大海 5-701 _"], "二、党员", ["姓名 门牌", "禹春兰 5-701"])

    with pytest.raises(WhichSheet):
        read_spreadsheet(data)
    assert read_texts(data, sheet="表2") == [["姓名", "门牌"], ["禹春兰", "5-701"]]


def test_a_pdf_table_is_read_over_its_pages_with_wrapped_cells_joined():
    # The zero-width space lets each phone number wrap in its narrow column.
    rows = "".join(f"[Person{number}], [5-{number}], [1390000#sym.zws;{number:04}]," for number in range(101, 131))
    source = f"""#set page(height: 9cm, numbering: "- 1 -")
    Residents
    #table(columns: (3cm, 2cm, 1.9cm), table.header[name][door][phone], {rows})"""

    _head, *texts = read_texts(build_pdf(source))
    assert texts == [[f"Person{number}", f"5-{number}", f"1390000{number:04}"] for number in range(101, 131)]


def test_a_scan_is_refused_with_the_cause():
    buffer = io.BytesIO()
    Image.new("RGB", (200, 300), "white").save(buffer, "PDF")

    with pytest.raises(BadTable, match="第 1 页是扫描件"):
        read_spreadsheet(buffer.getvalue())


@pytest.mark.parametrize(
    ("data", "cause"),
    [(b"%PDF-1.7 broken", "已损坏"), (build_document("只有一段话"), "没有带框线的表格")],
    ids=["broken", "prose"],
)
def test_a_document_without_a_table_is_refused_with_the_cause(data, cause):
    with pytest.raises(BadTable, match=cause):
        read_spreadsheet(data)


def test_a_pdf_past_the_limit_is_refused_before_it_is_read(monkeypatch):
    monkeypatch.setattr(pdf, "MOST_PAGES", 1)

    with pytest.raises(BadTable, match="不能超过 1 页"):
        read_spreadsheet(build_pdf("one #pagebreak() two"))
