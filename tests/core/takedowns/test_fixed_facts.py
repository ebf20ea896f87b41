"""Which words of a typed text are a date, a count or a verdict.

A take-down hides words of a public text, such as a resident's name. It must not hide a date, a count or a verdict on
its own. Together with other words it may, except in the text of a decision.
"""

from __future__ import annotations

import pytest

from mulin.core.takedowns.fixed_facts import find_hidden_fact


def is_refused(text: str, words: str, *, is_decision: bool = False) -> bool:
    """Return whether a take-down would be refused if it were to hide `words` in `text`."""
    start = text.index(words)
    return bool(find_hidden_fact(text, [(start, start + len(words))], is_decision=is_decision))


@pytest.mark.parametrize(
    ("text", "words"),
    [
        ("12月30日前修好", "30"),
        ("12月30日前修好", "月30日前修"),
        ("十二月三日前修好", "十二月三日"),
        ("定于2026-12-30完工", "12-30"),
        ("三个工作日内答复", "三个工作日"),
        ("赞成31票，反对2票", "赞成31票"),
        ("表决未通过", "未通"),
        ("居民说没有解决", "没有"),
    ],
)
def test_a_fact_alone_is_refused(text: str, words: str) -> None:
    assert is_refused(text, words)


@pytest.mark.parametrize(
    ("text", "words"),
    [
        ("3幢402室的闻秀菊", "402"),
        ("家住桂花路12号", "12号"),
        ("电话13800001234人不在家", "13800001234"),
        ("1950年3月2日出生", "1950年3月2日"),
        ("已联系周三妹", "周三妹"),
        ("已联系王万年", "王万年"),
        ("张三同意了", "张三"),
        ("李四位于三楼", "李四"),
    ],
)
@pytest.mark.parametrize("is_decision", [False, True])
def test_personal_data_with_figures_may_go(text: str, words: str, *, is_decision: bool) -> None:
    assert not is_refused(text, words, is_decision=is_decision)


def test_only_a_decision_keeps_a_fact_among_other_words() -> None:
    text = "闻秀菊欠费300元，限期补交"

    assert not is_refused(text, "闻秀菊欠费300元")
    assert is_refused(text, "闻秀菊欠费300元", is_decision=True)
