"""Workbooks of Excel 97-2003, written record by record."""

import struct

import pytest

from mulin.core.spreadsheet import read_spreadsheet

# Types of record in the BIFF8 format
START = 0x0809
END = 0x000A
FONT = 0x0031
STYLE = 0x00E0
SHEET_LISTING = 0x0085
TEXT_CELL = 0x0204
NUMBER_CELL = 0x0203
# What a start record begins
WORKBOOK = 0x0005
WORKSHEET = 0x0010


def pack_record(code, data=b""):
    return struct.pack("<HH", code, len(data)) + data


def pack_start_record(kind):
    return pack_record(START, struct.pack("<HHHHII", 0x0600, kind, 0, 1997, 0, 6))


def build_xls(value, format_number):
    """A list of one resident with a number in a format that the file names by its number alone."""
    font = pack_record(FONT, struct.pack("<HHHHHBBBB", 200, 0, 0x7FFF, 400, 0, 0, 0, 0, 0) + b"\x01\x00A")
    # Style 0 is the parent of the others, style 1 is for texts and style 2 for the number.
    styles = b"".join(
        pack_record(STYLE, struct.pack("<HHHBBBBIiH", 0, number, flags, 0x20, 0, 0, 0xFC, 0, 0, 0x20C0))
        for number, flags in ((0, 0xFFF5), (0, 1), (format_number, 1))
    )
    book = pack_start_record(WORKBOOK) + font + styles
    worksheet_offset = len(book) + 17  # behind the listing and the end record
    listing = pack_record(SHEET_LISTING, struct.pack("<IBB", worksheet_offset, 0, 0) + b"\x01\x00S") + pack_record(END)

    # A cell begins with its row, its column and its style.
    text_cells = b"".join(
        pack_record(TEXT_CELL, struct.pack("<HHHHB", row, column, 1, len(text), 1) + text.encode("utf-16-le"))
        for row, column, text in ((0, 0, "姓名"), (0, 1, "登记日期"), (1, 0, "王秀兰"))
    )
    number_cell = pack_record(NUMBER_CELL, struct.pack("<HHHd", 1, 1, 2, value))
    worksheet = pack_start_record(WORKSHEET) + text_cells + number_cell + pack_record(END)
    return book + listing + worksheet


@pytest.mark.parametrize(
    ("value", "format_number", "text"),
    [
        *((45356, number, "2024-03-05") for number in (14, 27, 28, 29, 30, 31, 36, 50, 51, 52, 53, 54, 57, 58)),
        *((0.375, number, "09:00") for number in (32, 33, 34, 35, 55, 56)),
        (45356, 0, "45356"),
        (45356, 5, "45356"),
        (45356, 23, "45356"),
    ],
)
def test_built_in_formats_are_read(value, format_number, text):
    sheet = read_spreadsheet(build_xls(value, format_number))
    assert [cell.text for cell in sheet.lines[0].cells] == ["王秀兰", text]
