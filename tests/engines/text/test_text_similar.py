"""The index finds the nearest messages as a plain cosine over all of them would, and forgets what is removed."""

import pytest

from mulin.engines.text import Index
from tests.engines.text.sample_messages import generate_messages


def build_index(count: int = 80) -> Index:
    index = Index()
    for number, example in enumerate(generate_messages(count)):
        index.add(f"v{number}", example.detail, title=example.title)
    return index


def test_finds_the_same_issue_first() -> None:
    index = build_index()
    index.add("声", "鼓楼后面的变压器一到晚上嗡嗡响", title="变压器太响")
    index.add("声2", "鼓楼后头变压器嗡嗡响,老人睡不着", title="变压器响声大")
    first, second, *_ = index.similar("鼓楼那个变压器晚上又嗡嗡响了", most=5)

    assert {first.key, second.key} == {"声", "声2"}
    assert 1 >= first.score >= second.score > 0.2


def test_the_message_itself_is_nearest() -> None:
    index = build_index()
    examples = generate_messages(80)
    for number, example in enumerate(examples):
        matches = index.similar(example.detail, most=3, title=example.title)

        keys_of_equal_messages = {f"v{i}" for i, other in enumerate(examples) if other == example}
        assert matches[0].score > 0.8
        assert matches[0].key in keys_of_equal_messages, number


def test_nothing_alike_gives_nothing() -> None:
    index = build_index()
    assert index.similar("xyzzy qwerty") == []
    assert index.similar("") == []
    assert index.similar("😀😀😀") == []
    assert Index().similar("路灯坏了") == []


def test_matches_come_best_first_and_none_is_below_the_least_score() -> None:
    matches = build_index().similar("桂花里烧烤摊油烟呛人", most=50, least=0.15)
    scores = [match.score for match in matches]

    assert scores == sorted(scores, reverse=True)
    assert scores
    assert min(scores) >= 0.15


def test_a_removed_message_is_found_no_more_and_may_come_again() -> None:
    index = build_index()
    index.add("秘", "只有我知道的地窖漏水")

    assert index.similar("地窖漏水")[0].key == "秘"

    index.remove("秘")
    assert "秘" not in index
    assert len(index) == 80
    assert all(match.key != "秘" for match in index.similar("地窖漏水", most=50, least=0.0))

    with pytest.raises(KeyError):
        index.remove("秘")

    index.add("秘", "只有我知道的地窖漏水")
    assert index.similar("地窖漏水")[0].key == "秘"


def test_a_key_is_taken_once() -> None:
    index = build_index(3)
    with pytest.raises(KeyError):
        index.add("v1", "另一句话")
    assert len(index) == 3


@pytest.mark.parametrize("text", ["", "😀" * 500, "\ud800坏", "路" * 50_000, "\0\0", "？"])
def test_hostile_text_is_taken_in(text: str) -> None:
    index = build_index(10)
    index.add("怪", text, title=text)

    assert "怪" in index
    assert all(0 <= match.score <= 1 for match in index.similar(text, most=20, title=text, least=0.0))


def test_equal_messages_come_in_their_order() -> None:
    index = Index()
    for key in "甲乙丙丁":
        index.add(key, "水表坏了没人换")
    index.add("戊", "公交改道了")

    assert [match.key for match in index.similar("水表坏了没人换")] == ["甲", "乙", "丙", "丁"]
