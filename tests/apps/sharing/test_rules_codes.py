"""Barcodes, ISBNs, titles and years as they are scanned or typed."""

from __future__ import annotations

from mulin.apps.sharing.rules import codes
from tests.boundary_values import refusal_of


def test_barcode_has_three_to_forty_characters() -> None:
    assert [length for length in (2, 3, 40, 41) if codes.is_barcode("7" * length)] == [3, 40]

    expected = {"": "", " ": "", " ｔｓ-０\x00０1 ": "TS001", "a.b/c": "A.B/C"}
    assert {text: codes.parse_barcode(text) for text in expected} == expected

    for text in ("1-2", "7" * 41, "书123"):
        assert refusal_of(codes.parse_barcode, text) == "条码应为 3 至 40 位字母或数字。"


def test_a_label_is_station_serial_and_check_digit() -> None:
    # The check digit is EAN-13's: weigh the digits by 3 and 1 in turn from the right, and fill the sum up to a multiple
    # of ten. For example, 101 000001 has three ones of weight 3, and 9 lacks 1.
    assert codes.format_label_barcode(station=101, serial=1) == "1010000011"
    assert codes.format_label_barcode(station=101, serial=4) == "1010000042"
    assert codes.format_label_barcode(station=101, serial=8) == "1010000080"
    assert codes.format_label_barcode(station=115, serial=123456) == "1151234566"


def test_an_isbn_becomes_thirteen_digits() -> None:
    expected = {
        "978-7-02-000220-7": "9787020002207",
        "ISBN 7-02-000220-X/I·221": "9787020002207",
        "isbn-10: 0-306-40615-2": "9780306406157",
        "1-4028-9462-7": "9781402894626",
        "979-10-90636-07-1": "9791090636071",
        # A scanner appends the two or five digits of the small barcode beside the ISBN.
        "978702000220701": "9787020002207",
        "978702000220705970": "9787020002207",
    }

    assert {text: codes.parse_isbn(text) for text in expected} == expected


def test_only_one_check_digit_makes_an_isbn() -> None:
    assert [check_digit for check_digit in "0123456789X" if codes.parse_isbn(f"030640615{check_digit}")] == ["2"]
    assert [check_digit for check_digit in "0123456789X" if codes.parse_isbn(f"978030640615{check_digit}")] == ["7"]
    invalid_isbns = ("", "030640615", "0306406153", "9780306406158", "6901234567892")
    assert {codes.parse_isbn(text) for text in invalid_isbns} == {""}


def test_an_isbn_field_may_be_empty_or_hold_an_old_book_number() -> None:
    expected = {"0306406152": "9780306406157", " ": "", "10019·1985": "", "R7012•1": ""}
    assert {text: codes.require_valid_isbn(text) for text in expected} == expected


def test_a_wrong_isbn_is_refused_with_its_cause() -> None:
    mangled_message = "书号被表格软件转换成了“9.78702E+12”。请将该列设为“文本”格式后重新填写。"
    assert refusal_of(codes.require_valid_isbn, "9.78702e+12") == mangled_message

    # The message quotes at most 40 characters.
    checksum_message = f"书号“{'1' * 40}”的位数或校验位有误。请对照图书核对，也可留空。"
    assert refusal_of(codes.require_valid_isbn, "1" * 41) == checksum_message


def test_only_marks_around_a_whole_title_are_dropped() -> None:
    assert [codes.normalize_book_title(text) for text in (" 《家》 ", "《红楼梦》")] == ["家", "红楼梦"]
    for text in ("《》", "《茶经》译注", "读《茶经》", "《家》和《春》", ""):
        assert codes.normalize_book_title(text) == text


def test_years_run_from_1800_to_2099() -> None:
    expected = {
        "1800": 1800,
        "2099": 2099,
        "2019.3": 2019,
        "20190301": 2019,
        "二〇〇五年六月": 2005,
        "c1998": 1998,
        "": None,
    }

    assert {text: codes.parse_publication_year(text) for text in expected} == expected
    for text in ("1799", "2100", "19", "20191", "去年"):
        assert refusal_of(codes.parse_publication_year, text) == f"无法识别年份“{text}”，请填写四位年份，如 2019。"

    refusal = refusal_of(codes.parse_publication_year, "年" * 41)
    assert f"“{'年' * 40}”" in refusal, "the message quotes at most 40 characters"
