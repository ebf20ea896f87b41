"""Workbooks of Excel 97-2003, written record by record."""

import struct

import pytest

from mulin.core.spreadsheet import BadTable, read_spreadsheet

# Types of record in the BIFF8 format
START = 0x0809
END = 0x000A
FONT = 0x0031
STYLE = 0x00E0
SHEET_LISTING = 0x0085
TEXT_CELL = 0x0204
BLANK_CELL = 0x0201
NUMBER_CELL = 0x0203
# What a start record begins
WORKBOOK = 0x0005
WORKSHEET = 0x0010
# A cell names its style by its position in the file; the first is the parent of the others.
TEXT_STYLE = 1
NUMBER_STYLE = 2
IS_UTF_16 = 1
# The flags of a style
PARENT_STYLE_FLAGS = 0xFFF5  # locked, a parent of other styles, and without a parent of its own
CELL_STYLE_FLAGS = 0x0001  # locked, for cells, and with style 0 as its parent
GENERAL_FORMAT = 0


def pack_record(code, data=b""):
    return struct.pack("<HH", code, len(data)) + data


def pack_start_record(kind):
    """Pack the format's version (0x0600), the kind, and details of the writing program that do not matter here."""
    return pack_record(START, struct.pack("<HHHHII", 0x0600, kind, 0, 1997, 0, 6))


def pack_style(format_number, flags):
    """Pack a style in the first font; the fields after the flags (alignment, borders, fill) do not matter here."""
    return pack_record(STYLE, struct.pack("<HHHBBBBIiH", 0, format_number, flags, 0x20, 0, 0, 0xFC, 0, 0, 0x20C0))


def pack_text_cell(row, column, text):
    header = struct.pack("<HHHHB", row, column, TEXT_STYLE, len(text), IS_UTF_16)
    return pack_record(TEXT_CELL, header + text.encode("utf-16-le"))


def pack_number_cell(row, column, value):
    return pack_record(NUMBER_CELL, struct.pack("<HHHd", row, column, NUMBER_STYLE, value))


def pack_plain_font():
    """Pack a font named "A"; the fields after the weight (underline, family, character set) do not matter here."""
    height = 200  # in twentieths of a point
    automatic_colour = 0x7FFF
    normal_weight = 400
    fields = struct.pack("<HHHHHBBBB", height, 0, automatic_colour, normal_weight, 0, 0, 0, 0, 0)
    return pack_record(FONT, fields + b"\x01\x00A")


def pack_sheet_listing(worksheet_offset):
    """Pack the listing of one sheet named "S" that starts at this byte of the file, and the workbook's end record."""
    return pack_record(SHEET_LISTING, struct.pack("<IBB", worksheet_offset, 0, 0) + b"\x01\x00S") + pack_record(END)


def build_xls(value, format_number, further_cells=b""):
    """A list of one resident with a number in a format that the file names by its number alone."""
    parent_style = pack_style(format_number=GENERAL_FORMAT, flags=PARENT_STYLE_FLAGS)
    text_style = pack_style(format_number=GENERAL_FORMAT, flags=CELL_STYLE_FLAGS)
    number_style = pack_style(format_number=format_number, flags=CELL_STYLE_FLAGS)
    book = pack_start_record(WORKBOOK) + pack_plain_font() + parent_style + text_style + number_style
    # The worksheet follows the listing, which has the same length whatever offset it holds.
    listing_length = len(pack_sheet_listing(worksheet_offset=0))
    listing = pack_sheet_listing(worksheet_offset=len(book) + listing_length)

    cells = [
        pack_text_cell(row=0, column=0, text="姓名"),
        pack_text_cell(row=0, column=1, text="登记日期"),
        pack_text_cell(row=1, column=0, text="王秀兰"),
        pack_number_cell(row=1, column=1, value=value),
    ]
    worksheet = pack_start_record(WORKSHEET) + b"".join(cells) + further_cells + pack_record(END)
    return book + listing + worksheet


@pytest.mark.parametrize(
    ("value", "format_number", "text"),
    [
        # Format 14 is Excel's standard date, and 27 to 36 and 50 to 58 are the dates and times of its Chinese edition.
        # Excel stores a date as a count of days, and a time as a share of a day.
        *((45356, number, "2024-03-05") for number in (14, 27, 28, 29, 30, 31, 36, 50, 51, 52, 53, 54, 57, 58)),
        *((0.375, number, "09:00") for number in (32, 33, 34, 35, 55, 56)),
        # These formats are neither dates nor times.
        (45356, 0, "45356"),
        (45356, 5, "45356"),
        (45356, 23, "45356"),
    ],
)
def test_built_in_formats_are_read(value, format_number, text):
    sheet = read_spreadsheet(build_xls(value, format_number))
    assert [cell.text for cell in sheet.lines[0].cells] == ["王秀兰", text]


def test_a_sheet_formatted_to_its_last_row_and_column_is_refused():
    blanks = (pack_record(BLANK_CELL, struct.pack("<HHH", row, 255, TEXT_STYLE)) for row in range(2, 40_000))

    with pytest.raises(BadTable, match="个单元格"):
        read_spreadsheet(build_xls(1, GENERAL_FORMAT, b"".join(blanks)))


def test_whoever_wants_formulas_is_told_that_the_old_format_gives_none():
    file = build_xls(1.5, 0)

    assert "只能读到算出的数" in " ".join(read_spreadsheet(file, with_extras=True).told)
    assert "只能读到算出的数" not in " ".join(read_spreadsheet(file).told)
