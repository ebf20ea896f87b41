import pytest

from mulin.core.refusals import Refusal
from tests.apps.deliberation.room_states import Rules, seat


def refused(what: str):
    return pytest.raises(Refusal, match=what)


def give(rules: Rules, n: int = 1) -> str:
    return rules.say("opinion_given", 1, item=1, seat=seat(n), side="against", text={"sealed": f"s{n}", "mac": "m"})


def test_each_opinion_is_answered_once_with_a_reason() -> None:
    rules = Rules()
    first_opinion = give(rules)
    second_opinion = give(rules, 2)

    assert len(rules.room.list_unanswered_opinions(1)) == 2

    for answer, reason, message in (("adopted", "", "请填写理由"), ("maybe", "好", "请选择处理结果")):
        with refused(message):
            rules.say("opinion_answered", 2, opinion=first_opinion, answer=answer, reason=reason)

    rules.say("opinion_answered", 2, opinion=first_opinion, answer="refused", reason="消防通道不能停车")
    with refused("已答复"):
        rules.say("opinion_answered", 3, opinion=first_opinion, answer="adopted", reason="行")
    assert [opinion.text for opinion in rules.room.list_unanswered_opinions(1)] == [
        rules.room.opinions[second_opinion].text
    ]

    with refused("该意见不存在"):
        rules.say("opinion_answered", 3, opinion="none", answer="adopted", reason="行")


def judge(rules: Rules, n: int, duty: str = "d", satisfied: int = 4) -> str:
    facts = {"duty": duty, "number": "GH-2026-000001-0", "heard": True, "solved": True, "satisfied": satisfied}
    return rules.say("appraised", 1, item=1, seat=seat(n), **facts)


def test_those_concerned_judge_once_and_never_their_own_work() -> None:
    rules = Rules()
    judge(rules, 1)
    with refused("已评议过"):
        judge(rules, 1)

    judge(rules, 1, duty="other")
    for capacity in ("unit", "office", "worker"):
        rules.seats(2, capacity=capacity)
        with refused("不参加评议"):
            judge(rules, 2)

    with refused("1 至 5"):
        judge(rules, 3, satisfied=6)
