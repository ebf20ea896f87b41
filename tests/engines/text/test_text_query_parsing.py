"""Reading what people type into a search box."""

from __future__ import annotations

import doctest

import pytest

from mulin.engines.text import initials, query_parsing
from mulin.engines.text.query_parsing import broaden_search_question, parse_search_question
from mulin.engines.text.tokens import build_query_from_spellings


def is_found(typed: str, text: str) -> bool:
    return build_query_from_spellings(parse_search_question(typed)).matches(text)


def test_doctests_pass() -> None:
    assert doctest.testmod(query_parsing).failed == 0
    assert doctest.testmod(initials).failed == 0


@pytest.mark.parametrize(
    ("typed", "words"),
    [
        ("电梯，加装", "电梯 加装"), ("“路灯”、井盖！", "路灯 井盖"), ("《家常炖菜》", "家常炖菜"),
        ("电梯/加装", "电梯 加装"),
        ("居住证怎么办", "居住证"), ("怎么办理居住证？", "居住证"), ("办居住证要带什么材料", "居住证"),
        ("请问老年卡在哪里办", "老年卡"), ("哪里有药店", "药店"), ("可以养狗吗", "可以养狗"),
        ("How do I get a residence permit?", "residence permit"),
        ("GH-2026-000123-7", "gh-2026-000123-7"), ("8:30 3.5米", "8:30 3.5米"), ("办公室", "办公室"),
        ("怎么办？", "怎么办"), ("？", "?"), (" ", ""),
    ],
)  # fmt: skip
def test_punctuation_and_question_words_are_dropped(typed: str, words: str) -> None:
    words_as_typed = [spellings[0] for spellings in parse_search_question(typed)]
    assert words_as_typed == words.split()


@pytest.mark.parametrize("typed", ["7号楼", "七号楼", "7幢", "七栋", "７ 号楼", "7#楼", "第七幢"])
@pytest.mark.parametrize("text", ["七号楼的电梯", "7号楼的电梯", "电梯在7幢", "7 栋电梯"])
def test_building_is_found_in_any_spelling(typed: str, text: str) -> None:
    assert is_found(f"{typed}电梯", text)


@pytest.mark.parametrize(
    ("typed", "text", "found"),
    [
        ("10幢", "十号楼", True), ("12栋", "十二幢", True), ("二十幢", "20号楼", True), ("二十一幢", "21栋", True),
        ("两单元", "2单元", True), ("6组", "六组", True), ("3楼", "三楼", True),
        ("7号楼", "八号楼", False), ("17幢", "七幢", False), ("107幢", "七幢10", False), ("3楼", "三号楼", False),
    ],
)  # fmt: skip
def test_numbers_match_across_digits_and_characters(typed: str, text: str, *, found: bool) -> None:
    assert is_found(typed, text) is found


def test_loosening_leaves_a_numbered_building_whole() -> None:
    assert broaden_search_question("十二号楼电梯加装") == "十二号楼 电梯 加装"


@pytest.mark.parametrize(
    ("name", "letters"),
    [("乐一心", "lyx yyx"), ("尉迟一心", "ycyx"), ("甄朝霞", "zzx zcx"), ("李长生", "lcs lzs"), ("曾志强", "zzq czq")],
)
def test_a_name_is_found_by_each_of_its_readings(name: str, letters: str) -> None:
    assert all(initials.matches_pinyin_initials(name, typed) for typed in letters.split())
    assert not initials.matches_pinyin_initials(name, "bbb")
