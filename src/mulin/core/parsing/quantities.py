"""Parsing sums of money, areas, percentages and counts, each into hundredths of its base unit."""

from __future__ import annotations

import re
from dataclasses import dataclass
from fractions import Fraction
from functools import lru_cache

from django.utils.translation import gettext as _

from mulin.core.parsing.numerals import NUMERAL_SIGNS, parse_number
from mulin.core.parsing.text import LONGEST, build_invalid_input_refusal, normalize_for_parsing, normalize_input
from mulin.core.refusals import Refusal

LARGEST = 10**11  # hundredths: a thousand million yuan, or square metres
MONEY_UNITS = {"元": 1, "千元": 1000, "万元": 10**4, "亿元": 10**8}  # yuan in each
AREA_UNITS = {  # square metres in each
    "平方米": Fraction(1),
    "亩": Fraction(2000, 3),
    "公顷": Fraction(10**4),
    "万平方米": Fraction(10**4),
    "万亩": Fraction(2000, 3) * 10**4,
    "平方公里": Fraction(10**6),
}
_AREA_WORDS = {
    **dict.fromkeys(("平方米", "平米", "平方", "平", "m2", "m^2", "sqm", "个平方米", "个平方", "个平米"), "平方米"),
    **dict.fromkeys(("亩", "市亩", "亩地", "mu"), "亩"),
    **dict.fromkeys(("公顷", "ha", "hm2"), "公顷"),
    **dict.fromkeys(("平方公里", "平方千米", "km2"), "平方公里"),
}
_AREA_WORD = "|".join(map(re.escape, sorted(_AREA_WORDS, key=len, reverse=True)))
_AREA_IN_TEXT = re.compile(rf"(?<![a-z])(?:{_AREA_WORD})")
# A 万 or 千 that follows no digit belongs to the unit, as in 面积（万亩）. In 1.2万亩 it belongs to the figure.
_MAGNITUDE_OF_AREA_UNIT = re.compile(r"(?<!\d)(?<!\d )(?P<magnitude>[万千])(?:平|亩|公顷|m)")

_NUMBER = rf"[点{NUMERAL_SIGNS}.,]+"
_DIGIT = "[1-9一二两三四五六七八九壹贰叁肆伍陆柒捌玖]"
# Two numbers, or one with a slip in it.
_SPACE_WITHIN_NUMBER = re.compile(rf"[{NUMERAL_SIGNS}.,] [.,0-9零一二两三四五六七八九]")
_LATIN_MAGNITUDE = re.compile(r"(?<=\d)[wk](?![a-z])")  # 3w is 3万, 5k is 5千
_CURRENCY = re.compile(r"(?:(?:人民币|rmb|cny):?)?¥?")
_SUM = re.compile(rf"(?P<number>{_NUMBER})(?P<yuan>[元圆块]钱?(?:人民币)?|人民币|yuan|rmb)?[整正]?")  # 1.2万元整
# Such as 35元5角2分 or 5毛. The last digit's unit may be left out: `bare_jiao` is the 5 of 35块5, and `bare_fen` the 2
# of 5毛2.
_WITH_CHANGE = re.compile(
    rf"(?:(?P<number>{_NUMBER})[元圆块])?(?:零?(?P<jiao>{_DIGIT})[角毛]|(?<=[元圆块])(?P<bare_jiao>{_DIGIT})$)?"
    rf"(?:零?(?P<fen>{_DIGIT})分|(?<=[角毛])(?P<bare_fen>{_DIGIT})$)?(?:钱|[整正])?"
)
_THREE_DECIMALS = re.compile(r"\.\d{3}$")  # 3.000 may be 3,000
_AREA = re.compile(rf"(?P<number>{_NUMBER})(?P<word>{_AREA_WORD})?")
_HALF_MU = r"(?P<half>(?<=亩)半|^半亩)"  # the 半 of 一亩半, or 半亩 alone
_BARE_TENTHS_OF_MU = rf"(?<=亩)(?P<bare_tenths>{_DIGIT})"  # the 2 of 3亩2
_TENTHS_OF_MU = rf"(?P<tenths>{_DIGIT})分(?:(?P<hundredths>{_DIGIT})(?:厘)?)?"  # the 2分5厘 of 3亩2分5厘 (3.25亩)
_MU_AND_PARTS = re.compile(rf"(?:(?P<number>{_NUMBER})亩)?(?:{_HALF_MU}|{_BARE_TENTHS_OF_MU}|{_TENTHS_OF_MU})(?:地)?")
_PERCENT = re.compile(rf"(?P<before>[百千]分之)?(?P<number>{_NUMBER})(?P<sign>[%‰]|个百分点)?")  # 5%, 百分之五


@dataclass(frozen=True, slots=True)
class Quantity:
    """A parsed value in hundredths of a yuan, a square metre, a percent or a counted thing.

    `own_unit` is the unit that the text itself names, and empty for a bare figure, which took the unit of its column.
    `rounded` says that the text is finer than a hundredth, as the result of a formula often is.
    """

    hundredths: int
    own_unit: str = ""
    rounded: bool = False


def _normalize_quantity_text(text: str) -> str:
    """Normalise a quantity for parsing; a space between two digits stays, so that no pattern matches it."""
    normalized_text = re.sub(r"(?<=\d)。(?=\d)", ".", normalize_for_parsing(text))
    if _SPACE_WITHIN_NUMBER.search(normalized_text):
        return normalized_text
    return _LATIN_MAGNITUDE.sub(lambda match: "万" if match[0] == "w" else "千", normalized_text.replace(" ", ""))


def _build_unreadable_amount_error(text: str) -> Refusal:
    return build_invalid_input_refusal(_("无法识别数额“%(text)s”，请按 8000 或 1.2万 的格式填写。"), text)


def _parse_number_part(number_text: str | None, text: str, *, clipped: bool = True) -> Fraction:
    """Parse one numeric part of `text`, giving zero for an absent part.

    Speech leaves out a number's last unit, so that 一百二 means 120. `clipped` accepts that form. It is off for the
    whole part of an amount that goes on in smaller units, so 一百二元五角 is refused.
    """
    value = parse_number(number_text, clipped=clipped) if number_text else Fraction(0)
    if value is None:
        raise _build_unreadable_amount_error(text)
    return value


def _round_quantity_to_hundredths(value: Fraction, own_unit: str, text: str) -> Quantity:
    hundredths = int(value * 100 + Fraction(1, 2))
    is_rounded_to_zero = value != 0 and hundredths == 0
    if hundredths > LARGEST or is_rounded_to_zero:
        raise _build_unreadable_amount_error(text)
    return Quantity(hundredths, own_unit, rounded=hundredths != value * 100)


def _find_largest_chinese_magnitude(number: str) -> str:
    for sign, variant in (("亿", "億"), ("万", "萬"), ("千", "仟")):
        if sign in number or variant in number:
            return sign
    return ""


def parse_money(text: str, unit: str = "元") -> Quantity:
    """Parse a sum, possibly zero, into fen; a bare number is in `unit` (of `MONEY_UNITS`), or refused if none.

    A number is bare if it has neither a word for yuan nor a magnitude (千, 万 or 亿). Only a bare number is multiplied
    by `unit`. In a column of 万元, for example, 35 is 350,000 yuan, 800元 is 800 yuan and 1.2万 is 12,000 yuan.

    Examples
    --------
    >>> parse_money("35", "万元"), parse_money("800元", "万元").own_unit, parse_money("壹万贰仟元整").hundredths
    (Quantity(hundredths=35000000, own_unit='', rounded=False), '元', 1200000)
    """
    normalized_text = _normalize_quantity_text(text)
    normalized_text = _CURRENCY.sub("", normalized_text, count=1)
    match = _SUM.fullmatch(normalized_text)
    if match is None:
        return _round_quantity_to_hundredths(_parse_yuan_jiao_fen(normalized_text, text), "元", text)

    value = _parse_number_part(match["number"], text)
    magnitude = _find_largest_chinese_magnitude(match["number"])
    is_bare_number = not magnitude and not match["yuan"]
    if _is_money_unit_ambiguous(magnitude, has_word_for_yuan=bool(match["yuan"]), column_unit=unit):
        raise build_invalid_input_refusal(
            _("无法确定“%(text)s”是元还是万元，请注明单位，例如 8000元 或 1.2万元。"), text
        )

    # A sum in yuan has at most two decimals, so 3.000 may be a slip for 3,000.
    written_unit = unit if is_bare_number else f"{magnitude}元"
    if written_unit == "元" and _THREE_DECIMALS.search(match["number"]):
        raise _build_unreadable_amount_error(text)

    if is_bare_number:
        return _round_quantity_to_hundredths(value * MONEY_UNITS[unit], own_unit="", text=text)
    # `value` is in yuan already, as 1.2万 was parsed to 12,000. `own_unit` only records how the sum was written.
    return _round_quantity_to_hundredths(value, own_unit=written_unit, text=text)


def _is_money_unit_ambiguous(magnitude: str, *, has_word_for_yuan: bool, column_unit: str) -> bool:
    """Return whether a sum and the unit of its column ("" for none) leave open how much is meant."""
    if has_word_for_yuan:
        return False
    if magnitude == "千":  # in a column of 万元, 三千 may mean 3,000 yuan or 3,000 万元
        return MONEY_UNITS.get(column_unit, 1) > MONEY_UNITS["千元"]
    return not magnitude and not column_unit


def _parse_yuan_jiao_fen(normalized_text: str, text: str) -> Fraction:
    """Parse a whole number of yuan with change in 角 (tenths) or 分 (hundredths); `_SUM` reads sums without change."""
    match = _WITH_CHANGE.fullmatch(normalized_text)
    if match is None:
        raise _build_unreadable_amount_error(text)

    yuan = _parse_number_part(match["number"], text, clipped=False)
    jiao = _parse_number_part(match["jiao"] or match["bare_jiao"], text)
    fen = _parse_number_part(match["fen"] or match["bare_fen"], text)
    change = jiao / 10 + fen / 100
    if not change or yuan.denominator != 1:
        raise _build_unreadable_amount_error(text)

    return yuan + change


def parse_area(text: str, unit: str = "") -> Quantity:
    """Parse an area into hundredths of a square metre; a bare number needs a `unit` of `AREA_UNITS`.

    A 亩 is 666⅔ square metres, so one and a half (一亩半) are 1,000 and three are 2,000.

    Examples
    --------
    >>> [parse_area(text, "亩").hundredths for text in ("1,200 ㎡", "一亩半", "3")]
    [120000, 100000, 200000]
    """
    # Every listed area is approximate, so "about" (约) is dropped.
    normalized_text = re.sub("^(?:大约|约)", "", _normalize_quantity_text(text))
    match = _AREA.fullmatch(normalized_text)
    if match is None:
        return _round_quantity_to_hundredths(_parse_area_in_mu(normalized_text, text) * AREA_UNITS["亩"], "亩", text)

    own_unit = _AREA_WORDS.get(match["word"], "")
    # In a column of 万亩, 3万 may mean 3 万亩 or 30,000 万亩. It gets the same message as a number without any unit.
    repeats_magnitude = unit.startswith("万") and _find_largest_chinese_magnitude(match["number"])
    if not own_unit and (not unit or repeats_magnitude):
        raise build_invalid_input_refusal(
            _("无法确定“%(text)s”是亩还是平方米，请注明单位，例如 3.5亩 或 120平方米。"), text
        )

    square_metres = _parse_number_part(match["number"], text) * AREA_UNITS[own_unit or unit]
    return _round_quantity_to_hundredths(square_metres, own_unit, text)


def _parse_area_in_mu(normalized_text: str, text: str) -> Fraction:
    match = _MU_AND_PARTS.fullmatch(normalized_text)
    if match is None:
        raise _build_unreadable_amount_error(text)

    mu = _parse_number_part(match["number"], text, clipped=False)
    if mu.denominator != 1:
        raise _build_unreadable_amount_error(text)

    tenths = Fraction(5) if match["half"] else _parse_number_part(match["tenths"] or match["bare_tenths"], text)
    return mu + tenths / 10 + _parse_number_part(match["hundredths"], text) / 100


@lru_cache(maxsize=64)  # asked for every row of a sheet
def find_area_unit(text: str) -> str:
    """Return the key of `AREA_UNITS` that a cell or column heading names, or "" for none or several.

    >>> [find_area_unit(text) for text in ("面积（㎡）", "1.2万亩", "面积（万亩）", "面积（亩/平方米）")]
    ['平方米', '亩', '万亩', '']
    """
    normalized_text = normalize_input(text[:LONGEST]).lower()
    named_units = {_AREA_WORDS[word] for word in _AREA_IN_TEXT.findall(normalized_text)}
    if len(named_units) != 1:
        return ""

    unit = named_units.pop()
    magnitude_match = _MAGNITUDE_OF_AREA_UNIT.search(normalized_text)
    if magnitude_match:
        unit = magnitude_match["magnitude"] + unit
    return unit if unit in AREA_UNITS else ""


def parse_percent(text: str, unit: str = "") -> Quantity:
    """Parse hundredths of a percent; a bare number needs `unit="%"`, and 0.05 is refused as it may mean 5%.

    >>> [parse_percent(text, "%").hundredths for text in ("5%", "百分之二点五", "5‰", "3")]
    [500, 250, 50, 300]
    """
    match = _PERCENT.fullmatch(_normalize_quantity_text(text))
    value = None
    signs = []
    if match:
        value = parse_number(match["number"])
        signs = [sign for sign in (match["before"], match["sign"]) if sign]

    may_be_fraction = value is not None and 0 < value < 1
    lacks_sign = not signs and (not unit or may_be_fraction)
    if value is None or len(signs) > 1 or lacks_sign:
        raise build_invalid_input_refusal(_("无法识别“%(text)s”，请加上百分号，例如 5%%。"), text)

    is_per_mille = "千分之" in signs or "‰" in signs
    percent = value / 10 if is_per_mille else value
    return _round_quantity_to_hundredths(percent, "%" if signs else "", text)


def parse_counted_quantity(text: str, *units: str) -> Quantity:
    """Parse hundredths of one of the `units`, such as shares or hours; the text may omit the unit.

    >>> parse_counted_quantity("7.5股", "股", "份"), parse_counted_quantity("两百", "小时").hundredths
    (Quantity(hundredths=750, own_unit='股', rounded=False), 20000)
    """
    normalized_text = _normalize_quantity_text(text)
    endings = {unit: normalize_input(unit).lower().replace(" ", "") for unit in units}
    own_unit = next((unit for unit, ending in endings.items() if ending and normalized_text.endswith(ending)), "")
    number = normalized_text.removesuffix(endings.get(own_unit, ""))
    if not number:
        raise _build_unreadable_amount_error(text)
    return _round_quantity_to_hundredths(_parse_number_part(number, text), own_unit, text)
