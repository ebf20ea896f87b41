"""Sums, areas, percentages and terms: each spelling has one value or is refused.

The spellings and their values are model-labelled: a language model wrote them.
"""

from __future__ import annotations

from contextlib import suppress
from datetime import date
from decimal import Decimal

import pytest
from hypothesis import given
from hypothesis import strategies as st

from mulin.core import parsing
from mulin.core.refusals import Refusal

# By value in yuan, its spellings between bars.
SUMS = {
    "4500": "4500|4,500|4，500|４５００|4500元|4500.00元|￥4,500.00|¥ 4500|"
    "4500 元整|4500块|4500块钱|4500圆|人民币4500元|"
    "RMB 4500|人民币：4500|4500元人民币|4500 yuan|4500.|四千五|四千五百|"
    "四千五百元整|4千5|4千500|4.5千|4.5k|肆仟伍佰元整|"
    "肆仟伍佰圆正|0.45万|0.45万元|零点四五万",
    "23000": "2.3万|2.3万元|2.3W|2万3|2w3|2万3千|2万3000|两万三|两万三千|"
    "二万三千元|贰万叁仟元|二点三万|2点3万|2.300万|23千",
    "20300": "两万零三百|2万0300|2万零300|两万三百|贰万零叁佰元整|2.03万",
    "20003": "两万零三|2万零3|2万0003",
    "23400": "两万三千四|2万3千4|2万3千4百",
    "150000": "十五万|15万|一十五万|壹拾伍万元",
    "1050000": "一百零五万|105万",
    "1500000": "一百五十万|150万|1,500,000",
    "230000000": "2.3亿|两亿三|两亿三千万|2亿3000万|23000万|23,000万元",
    "110": "一百一|一百一十|一百十",
    "101": "一百零一|一〇一",
    "26": "二十六|廿六|贰拾陆元",
    "18.6": "18.6|18。6|18块6|十八块六|18元6角|十八块六毛|十八块六毛钱|壹拾捌元陆角整|十八点六",
    "18.65": "18.65|18块6毛5|18元6角5分|十八元六角五分",
    "18.05": "18.05|18元5分|十八元零五分",
    "0.2": "0.2|.2|两毛|2角",
    "0": "0|0.00|0元|零|零元",
}  # fmt: skip
# Texts that are refused, between bars; the doubled bar is the empty text.
NO_SUMS = (
    # Separators in the wrong places.
    "4 500|4,50|45,00|4,5000|0,500|4.5.0|4、500|4/500|2万 3|"
    # Yuan with exactly three decimals, because 4.500 may mean 4,500.
    "4.500|4.500元|4,500.123|0.001|"
    # Ranges and estimates.
    "4-5千|4~5万|4000-5000|四五千|两三万|七八|十五六|二三十|4500多|4500余元|约4500|4500左右|4500以上|几千|上万|"
    # The number, or a part of it, is missing.
    "万|千元|零点|点五|三点|元||¥|"
    # Signs and calculations.
    "-4500|(4500)|+4500|1e5|4500+300|4500*2|"
    # The place value is unclear. After 万 or 千, figures must be one digit (2万3) or fill every place (2万0300).
    # Only one digit may follow 块, and the 三千 of 两亿三千 may mean 三千万.
    "2万30|2万300|4千50|18块60|两亿三千|"
    # Speech may leave out the very last unit (四千五). Financial numerals may not, nor may an earlier part of a sum.
    "肆仟伍元|一百二万|一百二元五角|"
    # Decimals that are followed by smaller units.
    "2.3万5|18.6块5|"
    # Units and digits that are repeated, out of order or otherwise make no number.
    "2万3万|三千两千|十十|二十百|一万万|一万两|18块6分5|4500元4500元|4500元整5|4500分|"
    # Other things than a sum in yuan.
    "4500元/月|4500美元|$4500|50%|2.3kw|"
    # More than the largest sum that is accepted, 10亿.
    "20亿"
)
# By value in square metres, its spellings between bars.
AREAS = {
    "86": "86平方米|86㎡|86 M²|86m2|86平|86平米|86平方|86个平方|八十六平|约86平方米|86.00 sqm",
    "25000": "2.5万平方米|两万五千平方米|2.5公顷|2.5hm²|25,000㎡|0.025平方公里",
    "3000": "4.5亩|四亩半|4亩5分|四亩五|四亩五分地|四点五亩|4.5市亩|4.500亩",
    "3020": "4亩5分3厘|四亩五分三",
    "400": "六分地|6分|0.6亩",
    "333.33": "半亩|半亩地",
}
NO_AREAS = (
    "86|八九十平|四五亩|4-5亩|4、5亩|4,5亩|4 5亩|4.5亩半|4亩15分|4亩50|4亩3平方米|"
    "8×12米|86米|86方|86立方米|86多平|半|亩|亩半|4亩半5"
)


def list_spellings(table: dict[str, str]) -> list[tuple[str, int]]:
    """Turn {value: "spelling|spelling"} into pairs of a spelling and its value in hundredths."""
    return [(text, int(Decimal(value) * 100)) for value, texts in table.items() for text in texts.split("|")]


@pytest.mark.parametrize(("text", "fen"), list_spellings(SUMS))
def test_a_sum_is_read(text: str, fen: int) -> None:
    assert parsing.parse_money(text).hundredths == fen


@pytest.mark.parametrize("text", NO_SUMS.split("|"))
def test_ambiguous_or_invalid_sum_is_refused(text: str) -> None:
    with pytest.raises(Refusal, match="无法识别数额"):
        parsing.parse_money(text)


@pytest.mark.parametrize(
    ("text", "column", "yuan", "own_unit"),
    [
        ("35", "万元", 350_000, ""),
        ("三十五", "万元", 350_000, ""),
        ("¥35", "万元", 350_000, ""),
        ("1.200", "万元", 12_000, ""),
        ("35", "千元", 35_000, ""),
        ("35万", "万元", 350_000, "万元"),
        ("35万", "元", 350_000, "万元"),
        ("800元", "万元", 800, "元"),
        ("三千元", "万元", 3000, "千元"),
        ("800元", "", 800, "元"),
    ],
)
def test_the_unit_of_the_column_is_for_bare_figures_only(text: str, column: str, yuan: int, own_unit: str) -> None:
    assert parsing.parse_money(text, column) == parsing.Quantity(yuan * 100, own_unit)


@pytest.mark.parametrize(
    ("text", "column"),
    [
        ("35", ""),  # neither the text nor its column names a unit
        ("三千", "万元"),  # 千 may be a unit of its own (3,000 yuan) or a part of the figure (3,000 万元)
    ],
)
def test_a_sum_whose_unit_is_in_doubt_is_refused(text: str, column: str) -> None:
    with pytest.raises(Refusal, match="是元还是万元"):
        parsing.parse_money(text, column)


def test_a_result_of_a_formula_is_rounded_and_says_so() -> None:
    assert parsing.parse_money("1234.5650") == parsing.Quantity(123_457, rounded=True)  # in fen


@pytest.mark.parametrize(("text", "hundredths"), list_spellings(AREAS))
def test_an_area_is_read(text: str, hundredths: int) -> None:
    assert parsing.parse_area(text).hundredths == hundredths


@pytest.mark.parametrize("text", NO_AREAS.split("|"))
def test_ambiguous_or_invalid_area_is_refused(text: str) -> None:
    with pytest.raises(Refusal, match=r"无法识别数额|是亩还是平方米"):
        parsing.parse_area(text)


def test_a_bare_area_is_in_the_unit_of_its_column() -> None:
    # A Quantity counts hundredths of a square metre, and 3 亩 are 2,000 square metres.
    assert parsing.parse_area("3", "亩") == parsing.Quantity(200_000)
    assert parsing.parse_area("3", "万平方米") == parsing.Quantity(3_000_000)
    assert parsing.parse_area("3㎡", "亩") == parsing.Quantity(300, own_unit="平方米")

    # The 万 of the text may repeat that of the column or multiply it, so the area is in doubt.
    with pytest.raises(Refusal):
        parsing.parse_area("3万", "万平方米")


def test_area_unit_is_found_in_a_column_heading() -> None:
    units_by_heading = {
        "面积（㎡）": "平方米",
        "占地（万亩）": "万亩",
        "面积（平方千米）": "平方公里",
        "亩/平方米": "",  # two units
        "千亩": "",  # unlike 万亩, this is not among the supported units
        "面积": "",
    }

    assert {heading: parsing.find_area_unit(heading) for heading in units_by_heading} == units_by_heading


def test_a_percentage_is_read() -> None:
    hundredths_by_text = {
        "5%": 500,
        "５％": 500,
        "2.5 %": 250,
        "百分之五": 500,
        "百分之二点五": 250,
        "千分之五": 50,
        "0%": 0,
    }

    assert {text: parsing.parse_percent(text).hundredths for text in hundredths_by_text} == hundredths_by_text
    assert parsing.parse_percent("5", "%") == parsing.Quantity(500)


@pytest.mark.parametrize(
    ("text", "column"),
    [
        ("5", ""),  # neither the text nor its column says per cent
        ("0.05", "%"),  # a bare number below 1 may be a fraction, here for 5%
        ("3-5%", "%"),  # a range
        ("百分之三四", ""),  # "three or four per cent"
        ("百分之5%", ""),  # per cent twice
        ("5 5%", ""),
    ],
)
def test_ambiguous_or_invalid_percentage_is_refused(text: str, column: str) -> None:
    with pytest.raises(Refusal, match="百分号"):
        parsing.parse_percent(text, column)


@pytest.mark.parametrize(
    "text",
    [
        "2024.1.1-2028.12.31",
        "2024年1月1日至2028年12月31日",
        "自2024年1月1日起至2028年12月31日止",
        "2024-01-01-2028-12-31",
        "2024-1-1 ～ 2028-12-31",
        "2024/1/1——2028/12/31",
        "20240101-20281231",
        "2024.1.1\n2028.12.31",
        "二〇二四年一月一日到二〇二八年十二月三十一日",
    ],
)
def test_date_range_is_parsed_from_one_text(text: str) -> None:
    assert parsing.parse_date_range(text) == (date(2024, 1, 1), date(2028, 12, 31))


@pytest.mark.parametrize(
    "text", ["2024.1.1", "2024-2028", "2024.1-2028.12", "2024.1.1-12.31", "2024.1.1-长期", "2028.1.1-2024.1.1", "5年"]
)
def test_a_term_without_both_days_in_order_is_refused(text: str) -> None:
    with pytest.raises(Refusal, match=r"无法识别期限|结束日期早于开始日期"):
        parsing.parse_date_range(text)


def spell_in_chinese(number: int) -> str:
    """Spell a number below 10**8 in standard Chinese numerals."""
    numerals = "零一二三四五六七八九"
    places = ("", "十", "百", "千")
    if number >= 10_000:
        high, low = divmod(number, 10_000)
        zero = "零" if 0 < low < 1000 else ""
        low_spelling = spell_in_chinese(low) if low else ""
        return f"{spell_in_chinese(high)}万{zero}{low_spelling}"

    digits = str(number)
    spelling = ""
    for digit, place in zip(digits, reversed(places[: len(digits)]), strict=True):
        spelling += numerals[int(digit)]
        if digit != "0":
            spelling += place
    # Zeros in a row are spoken once, and those at the end not at all.
    return spelling.replace("零零", "零").rstrip("零")


@given(st.integers(1, 10**8 - 1))
def test_any_number_in_words_is_that_number(number: int) -> None:
    assert parsing.parse_money(f"{spell_in_chinese(number)}元").hundredths == number * 100


@given(st.text("0125.,零一二两五十百千万亿点元块角分亩半平% -", max_size=9))
def test_any_text_is_read_or_refused(text: str) -> None:
    for parse in (
        parsing.parse_money,
        parsing.parse_area,
        parsing.parse_percent,
        parsing.parse_counted_quantity,
        parsing.parse_date_range,
    ):
        with suppress(Refusal):
            parse(text)
