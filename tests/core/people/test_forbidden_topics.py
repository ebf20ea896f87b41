"""Which words name a forbidden topic, and which texts are nothing else. The examples are model-labelled."""

from __future__ import annotations

import pytest

from mulin.core.people.rules.forbidden_topics import find_bare_forbidden_topic, find_forbidden_topic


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
        ("是否上访", "信访情况"),
        ("都好。" * 60 + "老上访户", "信访情况"),
    ],
)
def test_a_plain_word_is_found(text: str, topic: str) -> None:
    assert find_forbidden_topic(text) == topic


@pytest.mark.parametrize(
    "text",
    [
        "两癌筛查",
        "大病保险",
        "白天主要联系人",
        "微信教学",
        "老伴病故",
        "陪同看病",
        "视力矫正",
        "晚上访问方便",
        "马上访问",
        "线上访民情",
        "教堂路",
        "",
    ],
)
def test_services_and_everyday_words_pass(text: str) -> None:
    assert find_forbidden_topic(text) == ""


@pytest.mark.parametrize(
    ("value", "topic"),
    [
        ("基督教", "宗教信仰"),
        ("（基督教徒）", "宗教信仰"),
        ("道教", "宗教信仰"),
        ("糖尿病。", "疾病诊断"),
        ("高血压、糖尿病", "疾病诊断"),
        ("乳腺癌", "疾病诊断"),
        ("严重精神障碍患者", "疾病诊断"),
        ("刑满释放人员", "违法犯罪记录"),
        ("老上访户", "信访情况"),
    ],
)
def test_a_value_that_only_names_a_topic_is_bare(value: str, topic: str) -> None:
    assert find_bare_forbidden_topic(value) == topic


@pytest.mark.parametrize(
    "text",
    ["心脏病犯了", "脑梗了", "有高血压", "确诊肺癌", "患有糖尿病", "糖尿病，缺药", "她信佛", "两癌筛查", "老人", ""],
)
def test_a_sentence_is_never_bare(text: str) -> None:
    assert find_bare_forbidden_topic(text) == ""
