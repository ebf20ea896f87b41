import pytest

from mulin.core.refusals import Refusal
from tests.apps.deliberation.room_states import Rules, make_seat_id

# `Rules()` is an open meeting held in memory, with the seats 1 to 6. `rules.apply_act` applies one act `at` minutes
# after the opening and returns the act's id, by which later acts refer to it. `rules.room` is the resulting state.


def expect_refusal(message: str):
    return pytest.raises(Refusal, match=message)


def give_opinion(rules: Rules, seat_number: int = 1) -> str:
    """Give an opinion on item 1 and return its id. The register holds only a reference to the words, and their MAC."""
    return rules.apply_act(
        "opinion_given",
        at=1,
        item=1,
        seat=make_seat_id(seat_number),
        side="against",
        text={"sealed": f"s{seat_number}", "mac": "m"},
    )


def test_each_opinion_is_answered_once_with_a_reason() -> None:
    rules = Rules()
    first_opinion = give_opinion(rules)
    second_opinion = give_opinion(rules, seat_number=2)

    assert len(rules.room.list_unanswered_opinions(item=1)) == 2

    for answer, reason, message in (("adopted", "", "请填写理由"), ("maybe", "好", "请选择处理结果")):
        with expect_refusal(message):
            rules.apply_act("opinion_answered", at=2, opinion=first_opinion, answer=answer, reason=reason)

    rules.apply_act("opinion_answered", at=2, opinion=first_opinion, answer="refused", reason="消防通道不能停车")
    with expect_refusal("已答复"):
        rules.apply_act("opinion_answered", at=3, opinion=first_opinion, answer="adopted", reason="行")

    (unanswered_opinion,) = rules.room.list_unanswered_opinions(item=1)
    assert unanswered_opinion.text == rules.room.opinions[second_opinion].text

    with expect_refusal("该意见不存在"):
        rules.apply_act("opinion_answered", at=3, opinion="none", answer="adopted", reason="行")


def appraise_duty(rules: Rules, seat_number: int, duty: str = "d", satisfied: int = 4) -> str:
    facts = {"duty": duty, "number": "GH-2026-000001-0", "heard": True, "solved": True, "satisfied": satisfied}
    return rules.apply_act("appraised", at=1, item=1, seat=make_seat_id(seat_number), **facts)


def test_those_concerned_judge_once_and_never_their_own_work() -> None:
    rules = Rules()
    appraise_duty(rules, seat_number=1)
    with expect_refusal("已评议过"):
        appraise_duty(rules, seat_number=1)

    appraise_duty(rules, seat_number=1, duty="other")
    for capacity in ("unit", "office", "worker"):
        rules.update_seat(2, capacity=capacity)
        with expect_refusal("不能参加评议"):
            appraise_duty(rules, seat_number=2)

    with expect_refusal("1 至 5"):
        appraise_duty(rules, seat_number=3, satisfied=6)
