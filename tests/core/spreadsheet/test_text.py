import csv

import pytest
from hypothesis import given
from hypothesis import strategies as st

from mulin.core.exports.spreadsheets import build_csv, escape_formula
from mulin.core.spreadsheet import REPLACEMENT_CHARACTER, read_spreadsheet
from tests.core.spreadsheet.files import list_cell_texts

LIST = "姓名,门牌\r\n王桂芳,3-201\r\n\r\n李四,\r\n"


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "gbk", "gb18030", "utf-16", "utf-16-le", "utf-16-be"])
@pytest.mark.parametrize("end", ["\r\n", "\n", "\r"])
def test_csv_is_read_in_common_encodings_and_line_endings(encoding, end):
    sheet = read_spreadsheet(LIST.replace("\r\n", end).encode(encoding))
    assert sheet.head == ("姓名", "门牌")
    assert list_cell_texts(sheet) == [["王桂芳", "3-201"], ["李四", ""]]
    assert [line.number for line in sheet.lines] == [2, 4]


@pytest.mark.parametrize("encoding", ["utf-8", "gb18030"])
@pytest.mark.parametrize("line", ["王桂芳\0,3-201", "王桂芳,\x003-201", "王桂芳,\x003-201\0"])
@pytest.mark.parametrize("before", ["", "1"])
def test_a_nul_in_a_text_makes_no_utf_16_of_it(encoding, line, before):
    """UTF-16 without a byte order mark is recognised by NUL bytes beside separators, at even or at odd offsets.

    `before` shifts the whole text by one byte, so that the stray NUL is tried at both kinds of offset.
    """
    sheet = read_spreadsheet(f"{before}姓名,门牌\r\n{line}\r\n".encode(encoding))
    assert list_cell_texts(sheet) == [["王桂芳", "3-201"]]


def test_reading_leaves_the_global_csv_field_size_limit_unchanged():
    original_limit = csv.field_size_limit()
    sheet = read_spreadsheet(f"姓名,说明\n王桂芳,{'话' * 200_000}\n".encode())

    [[_name, long_text]] = list_cell_texts(sheet)
    assert len(long_text) == 200_000

    read_spreadsheet(LIST.encode())
    assert csv.field_size_limit() == original_limit


def test_rare_characters_survive_gb18030():
    sheet = read_spreadsheet("姓名\n𠮷田𣑊\n".encode("gb18030"))
    assert list_cell_texts(sheet) == [["𠮷田𣑊"]]


@pytest.mark.parametrize("encoding", ["utf-8", "gb18030", "utf-16"])
def test_a_file_cut_off_in_a_character_says_which(encoding):
    data = ("姓名,门牌\n" + "王桂芳,3-201\n" * 60 + "李四,三幢").encode(encoding)[:-1]
    last_line = read_spreadsheet(data).lines[-1]

    assert last_line.number == 62
    assert last_line.cells[0].text == "李四"
    assert last_line.cells[1].text == f"三{REPLACEMENT_CHARACTER}"


@pytest.mark.parametrize("separator", [",", ";", "\t", "，", "|"])
@pytest.mark.parametrize("above", ["", "桂花新村居民名单\n", "sep={}\n"])
def test_separators_are_found_below_a_title_too(separator, above):
    data = above.format(separator) + "姓名,门牌,电话\n王,3-201,1\n李,3-202,\n".replace(",", separator)
    sheet = read_spreadsheet(data.encode())

    assert list_cell_texts(sheet) == [["王", "3-201", "1"], ["李", "3-202", ""]]


def test_rows_are_numbered_as_a_spreadsheet_shows_them_however_many_lines_a_cell_has():
    sheet = read_spreadsheet('姓名,住址\n王,"三幢\n二〇一"\n李,4-1\n'.encode())
    assert [line.number for line in sheet.lines] == [2, 3]


@pytest.mark.parametrize(
    ("written", "text", "fault"),
    [
        ('="013800001234"', "013800001234", ""),
        ("'013800001234", "013800001234", ""),
        ("\u202d13800001234\u202c", "13800001234", ""),
        ("1.38E+10", "1.38E+10", "末尾几位已丢失"),
        ("1.944E+03", "1944", ""),
        ("3.02741E+01", "30.2741", ""),
        ("1.200E+02", "120", ""),
        ("Rene\u0301", "Ren\u00e9", ""),
        ("########", "########", "列宽不足"),
        ("#N/A", "#N/A", "公式"),
        ("'98 年的洪水", "'98 年的洪水", ""),
        ("=HYPERLINK(1)", "=HYPERLINK(1)", ""),
    ],
)
def test_spreadsheet_artefacts_in_a_cell_are_cleaned_or_reported(written, text, fault):
    [line] = read_spreadsheet(f"姓名,电话\n王,{written}\n".encode()).lines
    assert line.cells[1].text == text
    assert fault in line.cells[1].fault
    assert bool(fault) == bool(line.cells[1].fault)


@given(st.lists(st.lists(st.text(max_size=8), min_size=3, max_size=3), max_size=6))
def test_exported_csv_is_read_back_unchanged(rows):
    """Any text survives the round trip, except for spaces and apostrophes at its ends."""
    printable_rows = []
    for row in rows:
        printable_texts = ["".join(filter(str.isprintable, text)).strip() for text in row]
        printable_rows.append(["王", *printable_texts])

    sheet = read_spreadsheet(build_csv([["姓名", "甲", "乙", "丙"], *printable_rows]))

    width = len(sheet.head)
    read_rows = [[text.strip(" '") for text in row] for row in list_cell_texts(sheet)]
    written_rows = [[text.strip(" '") for text in row[:width]] for row in printable_rows]
    assert read_rows == written_rows


@pytest.mark.parametrize("text", ["=1+1", "+1", "-1", "@SUM(A1)", "\tx", "＝1"])
def test_exported_cell_never_starts_a_formula(text):
    assert escape_formula(text) == f"'{text}"
    assert b"'=" in build_csv([["=x"]])
    assert build_csv([["王"]]).decode("utf-8-sig") == "王\r\n"


def test_many_wide_spaces_do_not_make_a_text_binary():
    assert len(read_spreadsheet(("姓名,门牌\n" + "贺\u3000敏,3-201\n" * 50).encode()).lines) == 50
