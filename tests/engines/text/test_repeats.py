"""A repeated complaint is recognised by its names and its subject, in short words and in long letters."""

from __future__ import annotations

import pytest

from mulin.engines.text import repeats
from mulin.engines.text.repeats import RepeatIndex

PLEAS = "尊敬的领导您好，我们小区的居民多次向有关部门反映，问题一直没有解决，严重影响正常生活，恳请尽快处理，谢谢。"


def list_repeated(index: RepeatIndex, text: str) -> list[str]:
    """Return the keys of the items that the text repeats. A score of 1 or more makes it a repeat."""
    return [likeness.key for likeness in index.search(text, least=1)]


@pytest.fixture
def index() -> RepeatIndex:
    index = RepeatIndex()
    index.add("gas", ["12幢楼道煤气味"])
    index.add("lamp", ["3幢楼道灯不亮"])
    index.add("yard", ["北门废品收购站噪音", PLEAS + "废品收购站天不亮就砸铁皮。"])
    return index


@pytest.mark.parametrize("text", ["10幢楼道灯", "12幢楼道里堆满了纸箱", PLEAS + "幼儿园的伙食不好。", "", "。。。"])
def test_a_place_or_a_plea_in_common_is_no_repeat(index: RepeatIndex, text: str) -> None:
    repeated_keys = list_repeated(index, text)
    assert "gas" not in repeated_keys
    assert "yard" not in repeated_keys


@pytest.mark.parametrize("text", ["三号楼楼道灯又不亮了", "3栋楼道的灯不亮", "楼道灯坏了"])
def test_a_short_repeat_is_found(index: RepeatIndex, text: str) -> None:
    assert list_repeated(index, text) == ["lamp"]


@pytest.mark.parametrize(
    "text",
    [
        "想问问那个废品站有没有人管，铁皮堆得老高，工人还在旁边抽烟，我们全家都很担心，这种生意怎么能做到居民楼边上来呢。",
        "自从来了收废品的，一大早就砸得叮当响，夏天窗户都不敢开，我父亲八十多岁了，实在受不了，麻烦尽快让他们搬到别处去。",
    ],
)
def test_a_few_sentences_in_other_words_are_found(index: RepeatIndex, text: str) -> None:
    assert set(list_repeated(index, text)) == {"yard"}


def test_the_same_trouble_in_another_estate_counts_half(index: RepeatIndex) -> None:
    index.add("fumes", ["桂花小区烧烤店油烟"])
    plea = "的烧烤店开到后半夜，划拳声不断，孩子明年高考，根本没法复习。"

    [unnamed] = index.search(f"我们小区{plea}")
    [elsewhere] = index.search(f"银杏小区{plea}")

    assert elsewhere.score == pytest.approx(unnamed.score / 2, rel=0.1)


def test_a_bus_line_counts_as_a_name(index: RepeatIndex) -> None:
    index.add("bus", ["32路撤站"])

    assert list_repeated(index, "32路怎么不停了") == ["bus"]
    assert list_repeated(index, "32块钱太贵了") == []


def test_a_long_letter_is_found_by_its_subject(index: RepeatIndex) -> None:
    letter = PLEAS + "我母亲八十多岁，心脏不好，孩子明年高考，对面废品收购站的货车五点进出，玻璃震得直响。" + PLEAS

    assert set(list_repeated(index, letter)) == {"yard"}


def test_a_flood_of_unsorted_reports_changes_no_score(index: RepeatIndex) -> None:
    """A word counts for less the more items have it, but only `distinct` ones: those known to be issues of their own.

    Reports that nobody has sorted into issues yet are added with `distinct=False`.
    """
    matches_before = index.search("楼道灯不亮", most=1)
    for number in range(50):
        index.add(str(number), ["楼道灯不亮"], distinct=False)

    matches_after = index.search("楼道灯不亮", most=1)
    assert [likeness for likeness in matches_after if likeness.key == "lamp"] == matches_before


def test_a_discarded_item_leaves_no_trace(index: RepeatIndex) -> None:
    matches_before = index.search("楼道灯不亮")
    index.add("other", ["楼道灯不亮"])
    index.discard("other")

    assert index.search("楼道灯不亮") == matches_before


def test_sorting_the_terms_changes_no_score(index: RepeatIndex, monkeypatch: pytest.MonkeyPatch) -> None:
    """A search first sorts the index's stored terms if more than `_MAX_UNSORTED_TERMS` are new, so 0 forces that."""
    matches_before = index.search("废品站的灯不亮")
    monkeypatch.setattr(repeats, "_MAX_UNSORTED_TERMS", 0)

    assert matches_before != []
    assert index.search("废品站的灯不亮") == matches_before
