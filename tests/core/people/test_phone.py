"""Cleaning phone numbers: usual spellings are accepted; two numbers, years and typing errors are refused."""

from __future__ import annotations

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from mulin.core.people.rules.phone import clean_phone_number, extract_phone_digits, mask_phone
from mulin.core.refusals import Refusal


@pytest.mark.parametrize(
    ("text", "kept"),
    [
        ("0532 8888 8888", "0532 8888 8888"),
        ("（０５７１）８８００１２３４", "(0571)88001234"),
        ("+86 138 0000 1234", "+86 138 0000 1234"),
        ("0086-571-88001234", "0086-571-88001234"),
        ("138-0000-1234。", "138-0000-1234"),
        ("138—0000—1234", "138-0000-1234"),
        ("13800001234.0", "13800001234"),
        ("幺三八零零零零一二三四", "13800001234"),
        ("0571-88001234转801", "0571-88001234转801"),
        ("0571-88001234 分机 801", "0571-88001234转801"),
        ("0571-88001234-801", "0571-88001234-801"),
        ("400 800 1234", "400 800 1234"),
        ("12345", "12345"),
        ("", ""),
    ],
)
def test_usual_spellings_are_accepted_and_normalized(text: str, kept: str) -> None:
    assert clean_phone_number(text) == kept
    assert clean_phone_number(kept) == kept


@pytest.mark.parametrize(
    ("text", "why"),
    [
        ("13800001234 13900005678", "两个"),
        ("13800001234/13900005678", "两个"),
        ("0571-88001234、13900005678", "两个"),
        ("88001234\n88005678", "两个"),
        ("1944", "出生"),
        ("1944.3", "出生"),
        ("19440305", "出生"),
        ("1380000123", "10 位"),
        ("138000012345", "12 位"),
        ("1.38E+10", "只能填写数字"),
        ("没有", "只能填写数字"),
    ],
)
def test_text_that_is_not_one_number_is_refused_with_the_reason(text: str, why: str) -> None:
    with pytest.raises(Refusal, match=why):
        clean_phone_number(text)


@example("13800000086")
@example("13800861900")
@given(st.integers(13_000_000_000, 19_999_999_999).map(str))
def test_every_mobile_number_is_accepted_unchanged(number: str) -> None:
    assert clean_phone_number(number) == number
    assert extract_phone_digits(number) == number
    assert extract_phone_digits(f"+86 {number}") == number


def test_country_code_is_ignored_when_comparing_and_masking() -> None:
    digits = extract_phone_digits("13800001234")

    assert extract_phone_digits("+86 138-0000-1234") == digits
    assert extract_phone_digits("0086 13800001234") == digits
    assert mask_phone("+86 138-0000-1234") == "138****1234"


@pytest.mark.parametrize(
    ("text", "kept"),
    [
        ("8613800001234", "13800001234"),
        ("013800001234", "13800001234"),
        ("联系电话：010-65001234", "010-65001234"),
        ("Tel: 138 0000 1234", "138 0000 1234"),
        ("8800 1234", "8800 1234"),
        ("88001234-801", "88001234-801"),
        ("0571-12345", "0571-12345"),
        ("661234", "661234"),
        ("+852 9123 4567", "+852 9123 4567"),
        ("+1 202 555 0123", "+1 202 555 0123"),
        ("000-0000-0001", "000-0000-0001"),
    ],
)
def test_possible_numbers_are_accepted(text: str, kept: str) -> None:
    assert clean_phone_number(text) == kept


@pytest.mark.parametrize(
    ("text", "why"),
    [
        ("999999195103050113", "身份证号"),
        ("99999919510305011X", "身份证号"),
        ("999999510305011", "身份证号"),
        ("12000001234", "不是有效的电话号码"),
        ("0571-880012", "不是有效的电话号码"),
        ("0571-880012345", "不是有效的电话号码"),
        ("5-701", "不是有效的电话号码"),
        ("5-2-701", "不是有效的电话号码"),
        ("+852 9123", "不是有效的电话号码"),
        ("+999 1234567", "不是有效的电话号码"),
        ("400 800 123", "不是有效的电话号码"),
        ("6222020200112233", "不是有效的电话号码"),
    ],
)
def test_numbers_that_no_network_has_are_refused(text: str, why: str) -> None:
    with pytest.raises(Refusal, match=why):
        clean_phone_number(text)


def test_a_number_that_is_stored_already_is_not_checked_again() -> None:
    assert clean_phone_number("0571-1", stored={"0571-1"}) == "0571-1"
    with pytest.raises(Refusal):
        clean_phone_number("0571-2", stored={"0571-1"})
