"""Parsing and masking of resident identity card numbers (GB 11643); no refusal quotes the number."""

from __future__ import annotations

import re
import unicodedata
from datetime import date

from django.utils.translation import gettext as _

from mulin.core.refusals import Refusal

LENGTH = 18
OLD_LENGTH = 15
# A number is 6 digits of area, 8 of birth date, 3 of sequence (odd for men) and a check character.
_WEIGHTS = (7, 9, 10, 5, 8, 4, 2, 1, 6, 3, 7, 9, 10, 5, 8, 4, 2)
_CHECK_CHARACTERS = "10X98765432"
# White space, hyphens and invisible signs, and the = or quotes with which a spreadsheet marks a cell as text.
_NOISE = re.compile(r"[\s\-\u200b-\u200f\u202a-\u202e\ufeff]|^[=`'‘’\"“]+|['’\"”]+$")
_MASKED = re.compile(r"[\dX]*[*#●•?]+[\dX*#●•?]*|\d*X{2,}\d*X?")  # 990101********0124 or 990101XXXXXXXX0124
_SCIENTIFIC_NOTATION = re.compile(r"\d(?:\.\d+)?E\+?1[47]")  # 9.90101E+17: a number of 15 or 18 digits
# An area, a birth date and the last four characters, as in "990101 19350308 012X".
_NUMBER_IN_TEXT = re.compile(
    r"(?<!\d)(?P<area>\d{6})[ -]?(?:1[89]|20|１[８９]|２０)\d{6}[ -]?(?P<ending>\d{3}[\dXxＸ×])(?!\d)"
)
_FIRST_YEAR = 1880


def normalise_identity_number(text: str) -> str:
    """Strip spaces and spreadsheet text markers from an identity number, with ASCII digits and a capital X."""
    number = _NOISE.sub("", unicodedata.normalize("NFKC", text).strip()).upper()
    return number.replace("×", "X").replace("Х", "X")  # the multiplication sign and the Cyrillic letter


def compute_identity_check_digit(digits: str) -> str:
    """Return the check character of an identity number that begins with these 17 digits.

    Examples
    --------
    >>> compute_identity_check_digit("99010119350308012")
    '4'
    """
    weighted_sum = sum(int(digit) * weight for digit, weight in zip(digits, _WEIGHTS, strict=True))
    return _CHECK_CHARACTERS[weighted_sum % 11]


def is_masked_identity_number(text: str) -> bool:
    """Return whether asterisks or similar signs replace some digits of an identity number."""
    return bool(_MASKED.fullmatch(normalise_identity_number(text)))


def parse_identity_number(text: str) -> str:
    """Validate an identity number and return its 18 characters, extending an old 15-digit one."""
    number = normalise_identity_number(text)
    if is_masked_identity_number(number):
        raise Refusal(_("身份证号部分被遮盖，无法登记。请填写完整号码或留空。"))
    if _SCIENTIFIC_NOTATION.fullmatch(number):
        raise Refusal(_("身份证号被表格软件当作数字，末尾几位已丢失。请将该列设为“文本”格式后重新填写。"))
    if not re.fullmatch(r"[0-9]+X?", number):
        raise Refusal(_("身份证号只能包含数字，末位可以是 X。此处不登记护照等其他证件号码。"))

    if len(number) == OLD_LENGTH and number.isdigit():
        # An old number has neither the century nor a check character.
        number = f"{number[:6]}19{number[6:]}"
        number += compute_identity_check_digit(number)
    if len(number) != LENGTH:
        raise Refusal(_("身份证号应为 18 位，当前为 %(n)s 位。") % {"n": len(number)})

    if number[-1] != compute_identity_check_digit(number[:-1]):
        if number.endswith("000"):  # a spreadsheet keeps only 15 digits of a number
            raise Refusal(_("身份证号被表格软件当作数字，末尾几位已丢失。请将该列设为“文本”格式后重新填写。"))
        raise Refusal(_("身份证号校验不通过，请对照证件核对。"))

    extract_birth_date(number)  # refuses an impossible date
    return number


def extract_birth_date(number: str) -> date:
    """Return the date of birth in an 18-character identity number."""
    try:
        birth_date = date(year=int(number[6:10]), month=int(number[10:12]), day=int(number[12:14]))
    except ValueError:
        birth_date = date.min
    if birth_date.year < _FIRST_YEAR:
        raise Refusal(_("身份证号中的出生日期无效，请对照证件核对。"))
    return birth_date


def is_male_identity_number(number: str) -> bool:
    """Return whether an 18-character identity number belongs to a man."""
    last_sequence_digit = int(number[16])
    return last_sequence_digit % 2 == 1


def mask_identity_numbers_in_text(text: str) -> str:
    """Hide the date of birth in anything in a text that looks like an identity number.

    Examples
    --------
    >>> mask_identity_numbers_in_text("号码 99010119350308012X，电话 13800000001")
    '号码 990101********012X，电话 13800000001'
    """
    return _NUMBER_IN_TEXT.sub(r"\g<area>********\g<ending>", text)
