"""Parsing numbers in digits (1,200.5), Chinese (一万零五百), financial numerals (壹万贰仟) or a mix (1万2)."""

from __future__ import annotations

import re
from fractions import Fraction

from django.utils.translation import gettext as _

from mulin.core.parsing.text import LONGEST, build_invalid_input_refusal, normalize_for_parsing

_SPOKEN_DIGITS = "零〇○一二三四五六七八九两"
_RECEIPT_SIGNS = "壹贰貳叁參肆伍陆陸柒捌玖拾佰仟萬億兩"
NUMERAL_SIGNS = f"0-9{_SPOKEN_DIGITS}十廿卅百千万亿{_RECEIPT_SIGNS}"  # for a character class

_AS_SPOKEN = str.maketrans(dict(zip(_RECEIPT_SIGNS, "一二二三三四五六六七八九十百千万亿两", strict=True)))
_TENS = str.maketrans({"廿": "二十", "卅": "三十"})
_AS_DIGITS = str.maketrans(_SPOKEN_DIGITS, "0001234567892")
_UNITS = {"亿": 10**8, "万": 10**4, "千": 1000, "百": 100, "十": 10}
_FIGURE = re.compile(r"(?:[1-9][0-9]{0,2}(?:,[0-9]{3})+|[0-9]+)(?:\.[0-9]+)?|\.[0-9]+")  # 1200, 1,200.5 or .5
_DIGIT = re.compile("[1-9一二三四五六七八九]")
# Such as 二〇二六. Without a zero, two digits such as 七八 are an estimate.
_DIGIT_BY_DIGIT = re.compile("[一二三四五六七八九]+[零〇○][零〇○一二三四五六七八九]*")
_DECIMALS = re.compile("[0-9]+|[零〇○一二三四五六七八九]+")
_NOT_A_COUNT = re.compile(r"^[1-9]\d{0,2}\.000$|\d[万亿]")  # 3.000 may be 3,000; 10万 is a sum in the wrong field
# A whole run of Chinese numerals with no digit before or after it, such as 十一 of 十一月.
_NUMERAL_IN_TEXT = re.compile(
    rf"(?<![\d{_SPOKEN_DIGITS}十百千])[{_SPOKEN_DIGITS}十百千][0{_SPOKEN_DIGITS}十百千万]*+(?!\d)"
)
_COUNT_LIMIT = 10**15


def parse_number(written: str, *, clipped: bool = True) -> Fraction | None:
    """Parse a whole normalised text as a number in digits or Chinese numerals, or return None.

    With `clipped`, the last unit may be left out as in speech: 一万二 is 12,000. Receipts never leave it out.

    >>> [str(parse_number(text)) for text in ("1,200", "一万二", "1万2000", "十万零五", "一点五万", "三四千", "1万25")]
    ['1200', '12000', '12000', '100005', '15000', 'None', 'None']
    """
    spoken_form = written.translate(_AS_SPOKEN)
    if len(written) > LONGEST:
        return None
    if _DIGIT_BY_DIGIT.fullmatch(spoken_form):
        return Fraction(spoken_form.translate(_AS_DIGITS))

    is_receipt_form = spoken_form != written
    return _parse_chinese_numeral_by_magnitude(spoken_form.translate(_TENS), clipped=clipped and not is_receipt_form)


def _parse_chinese_numeral_by_magnitude(numeral: str, *, clipped: bool) -> Fraction | None:
    """Parse a numeral by splitting at its largest unit, into a multiplier before and a remainder after."""
    if _FIGURE.fullmatch(numeral) or (len(numeral) == 1 and numeral in _SPOKEN_DIGITS):
        return Fraction(numeral.translate(_AS_DIGITS).replace(",", ""))
    if "点" in numeral and "万" not in numeral and "亿" not in numeral:
        return _parse_decimal(numeral)

    unit_char = next((char for char in _UNITS if char in numeral), "")
    if not unit_char or numeral.count(unit_char) > 1:
        return None

    return _parse_numeral_around_unit(numeral, unit_char, clipped=clipped)


def _parse_numeral_around_unit(numeral: str, unit_char: str, *, clipped: bool) -> Fraction | None:
    """Parse multiplier, unit and remainder: 三, 百 and 二十 of 三百二十."""
    multiplier_text, _unit_char, remainder_text = numeral.partition(unit_char)
    unit = _UNITS[unit_char]
    multiplier = _parse_multiplier(multiplier_text, unit_char, is_last_unit=not remainder_text)
    if multiplier is None or multiplier == 0:
        return None
    if not remainder_text:
        return multiplier * unit
    if multiplier.denominator != 1:  # nothing may follow 1.5万
        return None

    remainder = _parse_numeral_after_magnitude(remainder_text, unit, clipped=clipped)
    if remainder is None or remainder == 0 or remainder >= unit:
        return None
    return multiplier * unit + remainder


def _parse_multiplier(multiplier_text: str, unit_char: str, *, is_last_unit: bool) -> Fraction | None:
    """Parse the text before a unit, such as the 三 of 三百; return None if it may not multiply that unit."""
    if unit_char == "十" and not multiplier_text:  # 十二 is 一十二
        return Fraction(1)
    if not _is_valid_numeral_multiplier(multiplier_text, unit_char, is_last_unit=is_last_unit):
        return None
    # Only the very last unit of a number can be left out, so a multiplier is never clipped: 一百二万 is refused.
    return _parse_chinese_numeral_by_magnitude(multiplier_text, clipped=False)


def _is_valid_numeral_multiplier(multiplier_text: str, unit_char: str, *, is_last_unit: bool) -> bool:
    """Return whether text may multiply a unit: any number for 万 and 亿, and as a rule one digit for the others."""
    if unit_char in {"万", "亿"} or _DIGIT.fullmatch(multiplier_text):
        return True
    if multiplier_text == "两":  # 两百 and 两千, but never 两十
        return unit_char != "十"
    return is_last_unit and unit_char == "千" and _FIGURE.fullmatch(multiplier_text) is not None  # 1.5千


def _parse_numeral_after_magnitude(numeral: str, unit: int, *, clipped: bool) -> Fraction | None:
    """Parse the remainder after a unit, such as the 二千 of 一万二千; return None if its place value is ambiguous.

    `clipped` allows the very last digit of the number to stand without its unit.
    """
    # A single digit counts the next lower unit: 一万二 is 12,000, and 十二 is 12.
    if _DIGIT.fullmatch(numeral):
        value = Fraction(numeral.translate(_AS_DIGITS)) * (unit // 10)
        is_unambiguous = clipped or unit == 10  # after 十 a digit has no unit to leave out
        return value if is_unambiguous else None
    if unit == 10 or numeral.endswith("两"):  # only one digit may follow 十, and 两 is never a last digit
        return None

    # A plain figure must fill all places below the unit: 1万2500 and 1万0500 are clear, 1万25 is not.
    if _FIGURE.fullmatch(numeral):
        whole_digits, _point, _decimals = numeral.partition(".")
        places_below_unit = len(str(unit)) - 1
        fills_all_places = len(whole_digits) == places_below_unit
        return _parse_chinese_numeral_by_magnitude(numeral, clipped=False) if fills_all_places else None

    # A zero says that places are skipped: 一万零五 and 1万0五 are 10,005. The rest must then be spelled out in full, so
    # 一万零五百二 is refused.
    if numeral[0] in "零〇○0":
        return _parse_chinese_numeral_by_magnitude(numeral[1:], clipped=False)

    # The remainder has units of its own, and may itself end in a clipped digit: 一万二千三 is 12,300.
    if unit == 10**8 and "万" not in numeral:  # 1亿2千 may mean 2千万
        return None
    return _parse_chinese_numeral_by_magnitude(numeral, clipped=clipped)


def _parse_decimal(numeral: str) -> Fraction | None:
    whole_text, _point, decimals = numeral.partition("点")
    whole_part = _parse_chinese_numeral_by_magnitude(whole_text, clipped=False)
    if whole_part is None or "." in whole_text or not _DECIMALS.fullmatch(decimals):
        return None
    return whole_part + Fraction(f"0.{decimals.translate(_AS_DIGITS)}")


def convert_chinese_numerals(text: str) -> str:
    """Replace the Chinese numerals in a text by digits, leaving approximations such as 二三十 unchanged.

    >>> convert_chinese_numerals("二〇二六年十一月三日")
    '2026年11月3日'
    >>> convert_chinese_numerals("三幢二零一")
    '3幢201'
    >>> convert_chinese_numerals("一千零二十")
    '1020'
    >>> convert_chinese_numerals("一百二")
    '120'
    """
    return _NUMERAL_IN_TEXT.sub(lambda match: _numeral_to_digits(match[0]), text.translate(_TENS))


def _numeral_to_digits(numeral: str) -> str:
    if not any(sign in _UNITS for sign in numeral):
        return numeral.translate(_AS_DIGITS)
    value = parse_number(numeral)
    return numeral if value is None else str(value)


def parse_int(text: str) -> int:
    """Parse a whole number such as 12, １２, 1,200 or 十二, refusing ambiguous ones such as 七八 and 3.000."""
    signed_text = normalize_for_parsing(text).removesuffix("个")  # any other unit may be the wrong one for its field
    unsigned_text = signed_text[1:] if signed_text.startswith(("+", "-")) else signed_text
    value = parse_number(unsigned_text)
    if value is None or value.denominator != 1 or value >= _COUNT_LIMIT or _NOT_A_COUNT.search(unsigned_text):
        raise build_invalid_input_refusal(_("“%(text)s”不是整数，请只填写数字，例如 12。"), text)
    return -int(value) if signed_text.startswith("-") else int(value)
