"""Questions, answers and files as people write them."""

from __future__ import annotations

import pytest

from mulin.apps.surveys.answer_file import read_answer_file
from mulin.apps.surveys.rules.written_answers import parse_written_age, parse_written_answer
from mulin.apps.surveys.rules.written_questions import parse_written_questions
from mulin.core.questions import Question
from mulin.core.refusals import Refusal
from mulin.core.spreadsheet.import_field import ImportField

NEEDS = Question("q1", "many", "", ("食堂", "看病、配药", "无", "WiFi"))
CHILDREN = Question("q1", "one", "", ("0", "1", "2"))
CONTENT = Question("q1", "one", "", ("满意", "不满意"))
TWELVE = Question("q1", "rank", "", tuple("子丑寅卯辰巳午未申酉戌亥"))
RATING = Question("q1", "scale", "")
FIELDS = [ImportField(f"q{n}", f"{n}. {label}？", (), may_lack=False) for n, label in enumerate("吃住行", 1)]


@pytest.mark.parametrize(
    ("question", "spellings", "numbers"),
    [
        (NEEDS, ["12", "ab", "Ｂ，Ａ", "①②", "食堂、看病、配药", "A.食堂┋B.看病、配药", "①食堂 2"], [1, 2]),
        (NEEDS, ["无", "3 无", "（C）"], [3]),
        (NEEDS, ["wifi"], [4]),
        (CHILDREN, ["B", "②", "② 1"], [2]),
        (CONTENT, ["不满意", "B不满意", "2"], [2]),
        (TWELVE, ["L", "⑫", "亥"], [12]),
        (TWELVE, ["BA", "②①", "丑>子"], [2, 1]),
        (RATING, ["5分", "很好", "5 很好"], [5]),
    ],
)
def test_an_answer_is_read_in_every_spelling(question: Question, spellings: list[str], numbers: list[int]) -> None:
    for written in spellings:
        assert parse_written_answer(question, written) == numbers, written


@pytest.mark.parametrize(
    ("question", "spellings"),
    [
        (NEEDS, ["A-C", "E", "B.食堂", "-3", "(-3)", "看病"]),
        (CHILDREN, ["1", "2"]),
        (CONTENT, ["很不满意", "AB", "√"]),
        (TWELVE, ["12"]),
        (RATING, ["A", "4.5"]),
    ],
)
def test_a_doubtful_answer_is_refused(question: Question, spellings: list[str]) -> None:
    for written in spellings:
        with pytest.raises(Refusal):
            parse_written_answer(question, written)


@pytest.mark.parametrize("written", ["3", "C", "60", "74岁", "60-74", "60 到 74 岁"])
def test_an_age_is_a_group_or_years(written: str) -> None:
    assert parse_written_age(18, 120, written) == "60-74"


def test_a_questionnaire_is_read_from_its_text() -> None:
    text = "1、多远？\n1.5公里\n更远\n\n2．要什么（多选，最多选2项） A.食堂 B、药店\n□公园\n3. 方便吗(评分)\n4.建议____"

    assert parse_written_questions(text) == [
        Question("q1", "one", "多远？", ("1.5公里", "更远")),
        Question("q2", "many", "要什么", ("食堂", "药店", "公园"), most=2),
        Question("q3", "scale", "方便吗"),
        Question("q4", "text", "建议"),
    ]
    with pytest.raises(Refusal, match="应为第 2 题"):
        parse_written_questions("1. 要什么\n1. 食堂\n2. 药店")


def test_columns_are_found_by_words_before_numbers_and_a_row_of_123_is_kept() -> None:
    lines, notices = read_answer_file("调查,,,\n序号,1.住,Q1,第3题\n1,2,3,4\n2,,,\n合计,1,1,1".encode(), FIELDS)

    assert lines == [{"q2": "2", "q1": "3", "q3": "4"}]
    assert notices == ["未读入的列：序号。", "文件第 5 行是列名或合计，已跳过。"]


@pytest.mark.parametrize(
    ("text", "why"), [("1,2,3\n2,1,1", "未找到列名"), ("吃,住\nA,B,C", "多于列名"), ("吃,Q1\nA,B", "占了多列")]
)
def test_a_doubtful_file_is_refused(text: str, why: str) -> None:
    with pytest.raises(Refusal, match=why):
        read_answer_file(text.encode(), FIELDS)
