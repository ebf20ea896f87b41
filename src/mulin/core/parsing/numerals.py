"""Parsing numbers in digits (1,200.5), Chinese (一万零五百), financial numerals (壹万贰仟) or a mix (1万2)."""

from __future__ import annotations

import re
from fractions import Fraction

from django.utils.translation import gettext as _

from mulin.core.parsing.text import LONGEST, build_invalid_input_refusal, normalize_for_parsing

_SPOKEN = "零〇○一二三四五六七八九两"
_RECEIPT = "壹贰貳叁參肆伍陆陸柒捌玖拾佰仟萬億兩"
NUMERAL_SIGNS = f"0-9{_SPOKEN}十廿卅百千万亿{_RECEIPT}"  # for a character class

_AS_SPOKEN = str.maketrans(dict(zip(_RECEIPT, "一二二三三四五六六七八九十百千万亿两", strict=True)))
_TENS = str.maketrans({"廿": "二十", "卅": "三十"})
_AS_DIGITS = str.maketrans(_SPOKEN, "0001234567892")
_UNITS = {"亿": 10**8, "万": 10**4, "千": 1000, "百": 100, "十": 10}
_FIGURE = re.compile(r"(?:[1-9][0-9]{0,2}(?:,[0-9]{3})+|[0-9]+)(?:\.[0-9]+)?|\.[0-9]+")
_DIGIT = re.compile("[1-9一二三四五六七八九]")
_DIGIT_BY_DIGIT = re.compile(
    "[一二三四五六七八九]+[零〇○][零〇○一二三四五六七八九]*"
)  # without a nought: 七八, a guess
_DECIMALS = re.compile("[0-9]+|[零〇○一二三四五六七八九]+")
_NOT_A_COUNT = re.compile(r"^[1-9]\d{0,2}\.000$|\d[万亿]")  # 3.000 may be 3,000; 10万 is a sum in the wrong field
_IN_TEXT = re.compile(rf"(?<![\d{_SPOKEN}十百千])[{_SPOKEN}十百千][0{_SPOKEN}十百千万]*+(?!\d)")


def parse_number(written: str, *, clipped: bool = True) -> Fraction | None:
    """Parse a whole normalised text as a number in digits or Chinese numerals, or return None.

    With `clipped`, the last unit may be left out as in speech: 一万二 is 12,000. Receipts never leave it out.

    >>> [str(parse_number(text)) for text in ("1,200", "一万二", "1万2000", "十万零五", "一点五万", "三四千", "1万25")]
    ['1200', '12000', '12000', '100005', '15000', 'None', 'None']
    """
    spoken = written.translate(_AS_SPOKEN)
    if len(written) > LONGEST:
        return None
    if _DIGIT_BY_DIGIT.fullmatch(spoken):
        return Fraction(spoken.translate(_AS_DIGITS))
    return _parse_chinese_numeral_by_magnitude(spoken.translate(_TENS), clipped=clipped and spoken == written)


def _parse_chinese_numeral_by_magnitude(written: str, *, clipped: bool) -> Fraction | None:
    """Parse a numeral by splitting at its largest unit, into a multiplier before and a remainder after."""
    if _FIGURE.fullmatch(written) or (len(written) == 1 and written in _SPOKEN):
        return Fraction(written.translate(_AS_DIGITS).replace(",", ""))
    if "点" in written and "万" not in written and "亿" not in written:
        return _parse_decimal(written)
    sign = next((sign for sign in _UNITS if sign in written), "")
    if not sign or written.count(sign) > 1:
        return None
    before, _sign, behind = written.partition(sign)
    unit = _UNITS[sign]
    count = _parse_chinese_numeral_by_magnitude(before or ("一" if sign == "十" else ""), clipped=False)
    if not count or (unit < 10**4 and not _is_valid_numeral_multiplier(before, sign, alone=not behind)):
        return None
    if not behind:
        return count * unit
    rest = _parse_numeral_after_magnitude(behind, unit, clipped=clipped)
    return count * unit + rest if rest and rest < unit and count.denominator == 1 else None


def _is_valid_numeral_multiplier(before: str, sign: str, *, alone: bool) -> bool:
    """Return whether text may multiply 十, 百 or 千: one digit, or any figure before a final 千 (1.5千)."""
    if sign == "十":
        return not before or _DIGIT.fullmatch(before) is not None
    return bool(before == "两" or _DIGIT.fullmatch(before) or (alone and sign == "千" and _FIGURE.fullmatch(before)))


def _parse_numeral_after_magnitude(behind: str, unit: int, *, clipped: bool) -> Fraction | None:
    """Parse the numeral after a unit; return None if its place value is ambiguous, as in 1万25 and 1亿2千."""
    if _DIGIT.fullmatch(behind):
        return Fraction(behind.translate(_AS_DIGITS)) * (unit // 10) if clipped or unit == 10 else None
    if unit == 10 or behind.endswith("两"):
        return None
    if behind[0] in "零〇○" or (behind[0] == "0" and not _FIGURE.fullmatch(behind)):
        return _parse_chinese_numeral_by_magnitude(behind[1:], clipped=False)
    if _FIGURE.fullmatch(behind):
        return (
            _parse_chinese_numeral_by_magnitude(behind, clipped=False)
            if len(behind.partition(".")[0]) == len(str(unit)) - 1
            else None
        )
    if unit == 10**8 and "万" not in behind:
        return None
    return _parse_chinese_numeral_by_magnitude(behind, clipped=clipped)


def _parse_decimal(written: str) -> Fraction | None:
    before, _point, decimals = written.partition("点")
    units = _parse_chinese_numeral_by_magnitude(before, clipped=False)
    if units is None or "." in before or not _DECIMALS.fullmatch(decimals):
        return None
    return units + Fraction(f"0.{decimals.translate(_AS_DIGITS)}")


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
    return _IN_TEXT.sub(lambda found: _numeral_to_digits(found[0]), text.translate(_TENS))


def _numeral_to_digits(numeral: str) -> str:
    if not any(sign in _UNITS for sign in numeral):
        return numeral.translate(_AS_DIGITS)
    value = parse_number(numeral)
    return numeral if value is None else str(value)


def parse_int(text: str) -> int:
    """Parse a whole number such as 12, １２, 1,200 or 十二, refusing ambiguous ones such as 七八 and 3.000."""
    written = normalize_for_parsing(text).removesuffix("个")  # any other unit may be the wrong one for its field
    unsigned = written[1:] if written[:1] in {"+", "-"} else written
    value = parse_number(unsigned)
    if value is None or value.denominator != 1 or value >= 10**15 or _NOT_A_COUNT.search(unsigned):
        raise build_invalid_input_refusal(_("“%(text)s”不是整数，请只填写数字，例如 12。"), text)
    return -int(value) if written[0] == "-" else int(value)
