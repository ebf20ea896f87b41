"""Which words are refused, which go to a second person, and which pass. The examples are model-labelled."""

from __future__ import annotations

import pytest

from mulin.core.people.rules.forbidden_topics import find_topic_sign


@pytest.mark.parametrize(
    ("text", "topic"),
    [
        ("信耶稣", "宗教信仰"),
        ("周日去做礼拜", "宗教信仰"),
        ("精 神 分 裂 症", "疾病诊断"),
        ("两癌筛查查出乳腺癌", "疾病诊断"),
        ("常陪他看病，坐过牢", "违法犯罪记录"),
        ("涉稳", "信访情况"),
        ("重点管控对象", "信访情况"),
        ("都好。" * 60 + "老上访户", "信访情况"),
    ],
)
def test_a_plain_word_is_refused(text: str, topic: str) -> None:
    assert find_topic_sign(text) == (topic, True)


@pytest.mark.parametrize(
    ("text", "topic"),
    [
        ("陪同看病", "疾病诊断"),
        ("视力矫正", "违法犯罪记录"),
        ("改在晚上访问", "信访情况"),
        ("常去教堂", "宗教信仰"),
        ("在监狱", "违法犯罪记录"),
    ],
)
def test_a_word_with_an_innocent_use_is_doubtful(text: str, topic: str) -> None:
    assert find_topic_sign(text) == (topic, False)


@pytest.mark.parametrize("text", ["两癌筛查", "大病保险", "白天主要联系人", "微信教学", "礼拜三在家", "老伴病故", ""])
def test_services_and_everyday_words_pass(text: str) -> None:
    assert find_topic_sign(text) is None
