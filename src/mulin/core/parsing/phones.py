"""Parsing of telephone numbers, which are checked with `phonenumbers` and stored as they were written."""

from __future__ import annotations

import re
from collections.abc import Container

from django.utils.translation import gettext as _

from mulin.core.parsing.numerals import convert_chinese_numerals
from mulin.core.parsing.text import LONGEST, build_invalid_input_refusal, normalize_for_parsing, normalize_input
from mulin.core.refusals import Refusal

_MOBILE = re.compile(r"1[3-9][0-9]{9}")
_ONLY_A_NUMBER = re.compile(r"\+?(?:[\s()-]*\d){7,}[\s()-]*")  # seven digits or more, and nothing but separators
_ALLOWED_FORM = re.compile(r"\+?[0-9(][0-9()\- ]{1,23}[0-9](?:转[0-9]{1,6})?")  # (0571) 8800-1234转801
_COUNTRY_CODE = re.compile(r"^\(?(?:\+|00)86[ )-]*")  # +86, 0086 or (+86)
_TWO_NUMBERS = re.compile(r"\d(?:[ ()-]*\d){6,}[ ()]*[-/,、;或和 ]\s*(?:[ ()-]*\d){7,}")  # 13800001234/88001234
_EXTENSION_WORD = re.compile(r"\s*(?:转?\s*分机|转|ext\.?|x)\s*", re.IGNORECASE)
_LABEL = re.compile(r"(?:联系)?(?:电话|手机|座机|tel|phone)(?:号码?)? ?[:.]? ?")
# The form of 18 characters, or the older one of 15 digits.
_IDENTITY_NUMBER = re.compile(r"[1-9]\d{5} ?(?:19|20)\d{6} ?\d{3}[\dx]|[1-9]\d{7}[01]\d[0-3]\d{4}")
_PREFIXED_MOBILE = re.compile(r"(?:86[ -]?|0)(1[3-9]\d(?:[ -]?\d){8})")  # the country code, or 0 for long distance
_SHORT_NUMBER = re.compile(r"\d{3,6}")  # a service, or a number within an office's own network
_LOCAL_LANDLINE = re.compile(r"[2-9]\d{6,7}")  # without its area code, which Mulin does not know
_CITY_SERVICE_NUMBER = re.compile(r"0\d{2,3}[ )-]+(\d{3,6})")  # 0571-12345
_INVENTED_PREFIX = "000"  # no network has such numbers, so the demo and exercises use them
_INVENTED_MOBILE = re.compile(rf"{_INVENTED_PREFIX}[0-9]{{8}}")
_DOT_BETWEEN_DIGITS = re.compile(r"(?<=\d)[.·](?=\d)")
# 1958, 1958-3, 1958-3-12 or 19580312.
_BIRTH_DATE = re.compile(r"(?:19\d|20[0-2])\d(?:[ -]\d{1,2}){0,2}|19\d\d(?:0[1-9]|1[0-2])[0-3]\d")


def _normalize_phone_text(text: str) -> str:
    """Strip a label and a dialling prefix from a typed number, and unify its digits, separators and extension."""
    text_with_numerals = normalize_for_parsing(text).replace("幺", "一")  # 幺 is 1 in a number that is read out
    phone = convert_chinese_numerals(text_with_numerals)
    phone = phone.removesuffix(".0")  # a spreadsheet took it for a number

    label = _LABEL.match(phone)
    if label and label.end() < len(phone):
        phone = phone[label.end() :]
    refuse_identity_number(phone)

    phone = _DOT_BETWEEN_DIGITS.sub("-", phone)
    phone = _EXTENSION_WORD.sub("转", phone)
    prefixed_mobile = _PREFIXED_MOBILE.fullmatch(phone)
    return prefixed_mobile[1] if prefixed_mobile else phone


def clean_phone_number(text: str, stored: Container[str] = ()) -> str:
    """Validate a telephone number and return the form to store; empty or already `stored` text passes as is.

    Examples
    --------
    >>> clean_phone_number("０５７１－88 00 12 34")
    '0571-88 00 12 34'
    >>> clean_phone_number("138.0000.1234。")
    '138-0000-1234'
    >>> clean_phone_number("0571-88001234 分机 801")
    '0571-88001234转801'

    """
    if _MOBILE.fullmatch(text) or text in stored:
        return text  # the usual case; the library may not know a new range of mobile numbers yet

    phone = _normalize_phone_text(text)
    if not phone:
        return ""

    before_extension, _word, _extension = phone.partition("转")
    main_number = _COUNTRY_CODE.sub("", before_extension)
    placeholders = {"text": phone[:40]}
    if _TWO_NUMBERS.search(main_number):
        raise Refusal(_("“%(text)s”似乎包含两个电话号码，请只填写一个。") % placeholders)
    if _BIRTH_DATE.fullmatch(main_number):
        raise Refusal(_("“%(text)s”似乎是出生年月，不是电话号码。") % placeholders)
    if not _ALLOWED_FORM.fullmatch(phone) or len(extract_phone_digits(phone)) < 3:
        raise Refusal(_("电话号码只能填写数字，例如 13800001234 或 0571-88001234。"))

    digits = extract_phone_digits(main_number)
    # Up to six digits are a service number, not a mobile one.
    starts_like_mobile = re.match(r"1[3-9]", digits) and len(digits) > 6
    if starts_like_mobile and len(digits) != 11:
        raise Refusal(_("手机号码应为 11 位，“%(text)s”有 %(n)s 位，请核对。") % {**placeholders, "n": len(digits)})

    if not _is_possible_phone_number(main_number):
        raise build_invalid_input_refusal(_("“%(text)s”不是有效的电话号码，请核对位数和区号。"), phone)

    return phone


def refuse_identity_number(text: str) -> None:
    """Refuse text that looks like an identity number, which must never be stored as a telephone number."""
    if _IDENTITY_NUMBER.fullmatch(text.lower()):
        raise Refusal(_("填写的似乎是身份证号，请填写电话号码。"))


def _is_possible_phone_number(number: str) -> bool:
    """Return whether a telephone number can exist; an extension may follow it after a dash."""
    digits = extract_phone_digits(number)
    is_domestic = _LOCAL_LANDLINE.fullmatch(digits) or _MOBILE.fullmatch(digits) or digits.startswith(_INVENTED_PREFIX)
    is_plain_domestic = is_domestic and "+" not in number
    if _SHORT_NUMBER.fullmatch(number) or is_plain_domestic:
        return True

    import phonenumbers  # slow to load, and most numbers are mobile ones

    try:
        city_service = _CITY_SERVICE_NUMBER.fullmatch(number.lstrip("("))
        if city_service:
            service_number = city_service[1]  # 12345 of 0571-12345
            return phonenumbers.is_valid_short_number(phonenumbers.parse(service_number, "CN"))
        if phonenumbers.is_valid_number(phonenumbers.parse(number, "CN")):
            return True
    except phonenumbers.NumberParseException:
        return False

    # Not valid as a whole, but it may be a landline and its extension: 0571-88001234-801.
    main_number, _dash, extension = number.rpartition("-")
    may_have_extension = len(extract_phone_digits(main_number)) > 6 and len(extension) < 5
    return may_have_extension and _is_complete_landline(main_number)


def _is_complete_landline(number: str) -> bool:
    """Return whether the part before a supposed extension is a complete landline number."""
    if _MOBILE.fullmatch(extract_phone_digits(number)):
        return False

    # An area code with its dash has at most five characters. If there is a later dash, the number is written in groups,
    # and the supposed extension may be just its last group: 0571-8800-1234-5 is refused as having a digit too many.
    # Without such a dash no further extension can be split off, so the call below does not come back here.
    is_written_in_groups = "-" in number[5:]
    return not is_written_in_groups and _is_possible_phone_number(number)


def looks_like_phone_number(text: str) -> bool:
    """Return whether a text is nothing but a telephone number, as when one is typed in a name field.

    >>> [looks_like_phone_number(text) for text in ("138 0000 1234", "（0571）88001234", "3-201", "３幢的老李")]
    [True, True, False, False]
    """
    return len(text) <= LONGEST and _ONLY_A_NUMBER.fullmatch(normalize_input(text)) is not None


def parse_phone_search(text: str) -> str:
    """Return the digits of a telephone number typed as a search, or "" if the text is no such number.

    >>> parse_phone_search("+86 138 0000 1234")
    '13800001234'
    >>> parse_phone_search("１３８－００００－１２３４")
    '13800001234'
    >>> parse_phone_search("86 138.0000.1234")
    '13800001234'
    >>> parse_phone_search("王桂芳"), parse_phone_search("3-201"), parse_phone_search("0571-88001234转801")
    ('', '', '057188001234')
    """
    capped_text = text[: LONGEST + 1]  # one more, so that an overlong text is still seen to be too long
    normalized_text = convert_chinese_numerals(normalize_input(capped_text).replace("幺", "一"))
    main_number, _word, _extension = _EXTENSION_WORD.sub("转", normalized_text).partition("转")
    main_number = _DOT_BETWEEN_DIGITS.sub("-", main_number)
    if not looks_like_phone_number(main_number):
        return ""

    digits = extract_phone_digits(main_number)
    is_mobile_with_country_code = re.fullmatch(r"861[3-9]\d{9}", digits)
    return digits.removeprefix("86") if is_mobile_with_country_code else digits


def find_mainland_mobile(text: str) -> str | None:
    """Return the eleven digits of a mobile number of mainland China, or None for anything else.

    >>> find_mainland_mobile("+86 138-0000-1234"), find_mainland_mobile("+86 10 8800 1234")
    ('13800001234', None)
    """
    national_number = _COUNTRY_CODE.sub("", text.strip())
    digits = re.sub(r"[ ()-]", "", national_number)
    if prefixed_mobile := _PREFIXED_MOBILE.fullmatch(digits):
        return prefixed_mobile[1]
    return digits if _MOBILE.fullmatch(digits) else None


def is_mobile_number(text: str) -> bool:
    """Return whether a number can get an SMS. The invented numbers of the demo and of exercises stand for mobiles.

    >>> [is_mobile_number(number) for number in ("138 0000 1234", "+852 5123 4567", "000-0001-0001")]
    [True, True, True]
    >>> [is_mobile_number(number) for number in ("0571-88001234", "+852 2123 4567", "138****1234", "95598", "")]
    [False, False, False, False, False]
    """
    if find_mainland_mobile(text) or _INVENTED_MOBILE.fullmatch(re.sub(r"[ -]", "", text)):
        return True
    return text.startswith(("+", "00")) and _is_foreign_mobile(text)


def _is_foreign_mobile(text: str) -> bool:
    import phonenumbers

    try:
        number = phonenumbers.parse(text, "CN")
    except phonenumbers.NumberParseException:
        return False

    # In North America, a number does not show whether it is a mobile.
    mobile_types = (phonenumbers.PhoneNumberType.MOBILE, phonenumbers.PhoneNumberType.FIXED_LINE_OR_MOBILE)
    return phonenumbers.number_type(number) in mobile_types


def extract_phone_digits(text: str) -> str:
    """Return only the digits of a telephone number, without China's country code, for comparing.

    >>> extract_phone_digits("+86 138-0000-1234")
    '13800001234'
    """
    if _MOBILE.fullmatch(text):
        return text
    return re.sub(r"\D+", "", _COUNTRY_CODE.sub("", text))
