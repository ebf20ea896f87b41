"""Which numbers the advice about a danger offers, and in which order."""

from __future__ import annotations

import pytest

from mulin.core.danger.advice import Call, choose_danger_advice
from mulin.core.danger.reading import detect_danger
from mulin.core.danger.words import Danger


@pytest.mark.parametrize("kind", Danger)
@pytest.mark.parametrize("words", ["", "人叫不醒"])
def test_every_advice_has_the_three_numbers_once_and_no_first_aid(kind: Danger, words: str) -> None:
    sentence = choose_danger_advice(kind, words).sentence

    assert [sentence.count(number) for number in ("120", "119", "110")] == [1, 1, 1]
    assert [aid for aid in ("搬动", "高处", "扒门", "下水", "阻拦", "自行处理") if aid in sentence] == []


@pytest.mark.parametrize(
    ("words", "numbers"),
    [
        ("我妈煤气中毒了，叫不醒", "120 119 110"),
        ("老人一氧化碳中毒昏过去了", "120 119 110"),
        ("屋里烧炭烤火，我爸喊不醒了", "120 119 110"),
        ("烧炭以后头晕想吐", "120 119 110"),
        ("楼道里煤气味很重", "119 120 110"),
        ("楼道里煤气味很重，没有人晕倒", "119 120 110"),
        ("三楼着火了，有人晕倒", "119 120 110"),
        ("有人触电了", "120 119 95598 110"),
        ("配电箱漏电了", "119 95598 120 110"),
        ("我爸走丢了", "110 120 119"),
    ],
)
def test_the_likeliest_number_stands_first(words: str, numbers: str) -> None:
    kind = detect_danger(words)

    assert kind is not None
    assert [call.number for call in choose_danger_advice(kind, words).calls] == numbers.split()


@pytest.mark.parametrize(("words", "numbers"), [("有煤气味", "96777 119 120 110"), ("煤气中毒了", "120 119 110 96777")])
def test_the_gas_company_leads_only_while_nobody_is_hurt(words: str, numbers: str) -> None:
    advice = choose_danger_advice(Danger.GAS, words, local_line=Call("燃气抢修", "96777"))

    assert [call.number for call in advice.calls] == numbers.split()


@pytest.mark.parametrize(
    ("kind", "warning"),
    [(Danger.GAS, "不要点火"), (Danger.FIRE, "不坐电梯"), (Danger.ELECTRIC, "先断电"), (Danger.SELF_HARM, "12356")],
)
def test_the_warnings_and_the_helpline_stay(kind: Danger, warning: str) -> None:
    assert warning in choose_danger_advice(kind, "人叫不醒").sentence
