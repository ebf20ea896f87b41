from dataclasses import replace
from datetime import timedelta
from fractions import Fraction

import pytest
from hypothesis import given
from hypothesis import strategies as st

from mulin.apps.deliberation.rules import vote_counts
from mulin.core.meetings.rules import ChannelCount, MeetingPhase, Share
from mulin.core.refusals import Refusal
from tests.apps.deliberation.room_states import COUNCIL, OPENED, Rules, count_hands, make_seat_id

# `Rules()` is an open meeting held in memory: two agenda items, and the seats 1 to 6 for its six members. Two thirds of
# the members make a quorum, and a motion needs more than half of those present. `at=` is the minute after the opening
# at 19:00. A seat's `conflicts` are the items from which its member is recused.


def expect_refusal(message: str):
    return pytest.raises(Refusal, match=message)


def test_motion_passes_only_with_more_than_half() -> None:
    rules = Rules()
    motion = rules.prepare_motion()

    counted_motion = rules.count_motion(motion, count_hands(yes=4, no=1, abstain=1))
    assert counted_motion.state == "passed"

    other_motion = rules.prepare_motion(at=11)
    tied_motion = rules.count_motion(other_motion, count_hands(yes=3, no=3), at=12)
    assert tied_motion.state == "failed"  # half is not more than half


def test_motion_needs_a_voting_mover_and_a_different_seconder() -> None:
    rules = Rules()
    with expect_refusal("请选择动议人"):
        rules.move(0, "装道闸", at=1)  # seat 0 is nobody

    with expect_refusal("请填写动议"):
        rules.move(1, "", at=1)

    rules.update_seat(5, capacity="guest")
    rules.update_seat(6, conflicts=frozenset({1}))
    for seat_number in (5, 6):
        with expect_refusal("列席"):
            rules.move(seat_number, "装道闸", at=1)

    motion = rules.move(1, "装道闸", at=1)
    with expect_refusal("为自己的动议附议"):
        rules.apply_act("motion_seconded", at=2, motion=motion, seat=make_seat_id(1))

    with expect_refusal("附议"):
        rules.apply_act("debate_closed", at=2, motion=motion)

    rules.apply_act("motion_seconded", at=2, motion=motion, seat=make_seat_id(2))
    with expect_refusal("无需附议"):
        rules.apply_act("motion_seconded", at=3, motion=motion, seat=make_seat_id(3))


def test_one_motion_at_a_time_on_each_item() -> None:
    rules = Rules()
    first_motion = rules.move(1, "装道闸", at=1)
    with expect_refusal("一次只能审议一个"):
        rules.move(2, "画车位", at=2)

    rules.move(2, "换灯", at=2, item=2)
    rules.apply_act("motion_withdrawn", at=3, motion=first_motion)
    rules.move(2, "画车位", at=4)
    with expect_refusal("不能撤回"):
        rules.apply_act("motion_withdrawn", at=5, motion=first_motion)


def test_an_amendment_is_voted_first_and_changes_the_text() -> None:
    rules = Rules()
    main_motion = rules.move(1, "装道闸", at=1)
    rules.apply_act("motion_seconded", at=1, motion=main_motion, seat=make_seat_id(2))
    amendment = rules.move(3, "装道闸，三轮车免费", at=2, amends=main_motion)
    with expect_refusal("还有修正"):  # the amendment must be voted on before the main motion
        rules.apply_act("debate_closed", at=3, motion=main_motion)

    with expect_refusal("前一个"):  # only one amendment may be pending at a time
        rules.move(4, "装道闸，都免费", at=3, amends=main_motion)

    with expect_refusal("正在审议的"):  # an amendment cannot itself be amended
        rules.move(4, "再改", at=3, amends=amendment)

    rules.apply_act("motion_seconded", at=3, motion=amendment, seat=make_seat_id(4))
    rules.apply_act("debate_closed", at=4, motion=amendment)
    rules.count_motion(amendment, count_hands(yes=5), at=5)

    assert rules.room.motions[main_motion].text == "装道闸，三轮车免费"

    # "motion_amended" is the mover's own rewording. It needs no vote, but is possible only until the debate is closed.
    rules.apply_act("motion_amended", at=6, motion=main_motion, text="装道闸，三轮车和来客免费")
    rules.apply_act("debate_closed", at=7, motion=main_motion)
    with expect_refusal("正在审议"):
        rules.apply_act("motion_amended", at=8, motion=main_motion, text="别的")

    counted_motion = rules.count_motion(main_motion, count_hands(yes=6), at=9)
    assert counted_motion.text == "装道闸，三轮车和来客免费"


def test_withdrawing_takes_the_amendment_along() -> None:
    rules = Rules()
    main_motion = rules.move(1, "装道闸", at=1)
    amendment = rules.move(3, "装道闸，三轮车免费", at=2, amends=main_motion)
    rules.apply_act("motion_withdrawn", at=3, motion=main_motion)

    assert rules.room.motions[amendment].state == "withdrawn"
    assert rules.room.undecided == []


def test_everybody_who_waits_is_heard_before_the_vote() -> None:
    rules = Rules()
    motion = rules.move(1, "装道闸", at=1)
    rules.apply_act("motion_seconded", at=1, motion=motion, seat=make_seat_id(2))
    floor_request = rules.ask_to_speak(3, "against", at=2)
    with expect_refusal("还有 1 人"):
        rules.apply_act("debate_closed", at=3, motion=motion)

    rules.apply_act("speech_waived", at=4, speech=floor_request)
    rules.apply_act("debate_closed", at=5, motion=motion)

    other_motion = rules.move(1, "换灯", at=6, item=2)
    with expect_refusal("先结束讨论"):
        rules.count_motion(other_motion, count_hands(yes=5))


def test_quorum_is_checked_at_the_time_of_the_vote() -> None:
    rules = Rules(members=6, entitled=6)
    motion = rules.prepare_motion()
    for seat_number in (4, 5, 6):
        rules.record_leaving(seat_number, at=42)
    with expect_refusal("19:42 起不足法定人数：应到 6 人，在场 3 人"):
        rules.count_motion(motion, count_hands(yes=3), at=45)

    # Counted before they went, written down after.
    counted_motion = rules.count_motion(motion, count_hands(yes=5, no=1), at=41)
    assert counted_motion.state == "passed"


def test_recused_member_is_excluded_on_that_item_only() -> None:
    rules = Rules(members=5, entitled=6)
    rules.update_seat(5, conflicts=frozenset({2}))
    first_motion = rules.prepare_motion()
    with expect_refusal("多于在场"):
        rules.count_motion(first_motion, count_hands(yes=6))

    vote = rules.count_motion(first_motion, count_hands(yes=3, no=2)).vote

    assert vote is not None
    assert vote.entitled == 6
    assert vote.present == 5
    assert vote.conflicted == 0  # seat 5 is recused from item 2 only
    assert (vote.needed, vote.of) == (3, 5)  # 3 of 5 votes are needed to pass

    other_motion = rules.move(1, "换灯", at=11, item=2)
    rules.apply_act("motion_seconded", at=11, motion=other_motion, seat=make_seat_id(2))
    rules.apply_act("debate_closed", at=11, motion=other_motion)
    with expect_refusal("多于在场"):
        rules.count_motion(other_motion, count_hands(yes=5), at=12)

    vote = rules.count_motion(other_motion, count_hands(yes=4), at=12).vote
    assert vote is not None
    assert vote.present == 5
    assert vote.conflicted == 1
    assert vote.counted == 4  # those present, less the one who is recused


def test_ballots_and_hands_together_cannot_exceed_those_present() -> None:
    rules = Rules()
    motion = rules.prepare_motion()
    with expect_refusal("领票和举手的共 7 人"):
        rules.count_motion(motion, count_hands(yes=3), ChannelCount("secret", yes=2, no=0, abstain=0, issued=4))
    with expect_refusal("收回 3 张，多于发出的 2 张"):
        rules.count_motion(motion, count_hands(yes=3), ChannelCount("secret", yes=3, no=0, abstain=0, issued=2))

    secret_count = ChannelCount("secret", yes=2, no=1, abstain=0, invalid=1, issued=4)
    counted_motion = rules.count_motion(motion, count_hands(yes=2), secret_count)
    assert counted_motion.state == "passed"


def test_departure_recorded_late_invalidates_the_vote_until_it_is_retaken() -> None:
    rules = Rules(members=5, entitled=6)  # five of the six are present, and the quorum is four
    motion = rules.prepare_motion()
    rules.count_motion(motion, count_hands(yes=5), at=10)

    assert not vote_counts.find_reason_vote_is_invalid(rules.meeting, rules.room.motions[motion])

    # Two turn out to have left a minute before the vote. The remaining three were no quorum.
    rules.record_leaving(5, at=9)
    rules.record_leaving(4, at=9)
    assert "19:09 起不足法定人数" in vote_counts.find_reason_vote_is_invalid(rules.meeting, rules.room.motions[motion])

    # One of the two had stayed after all. Four are a quorum, but cannot have cast five votes.
    rules.update_seat(4, left_at=None)
    assert "多于在场" in vote_counts.find_reason_vote_is_invalid(rules.meeting, rules.room.motions[motion])

    with expect_refusal("多于在场"):
        rules.count_motion(motion, count_hands(yes=5), at=20)

    # The invalid vote is taken again among the four. That count is valid, so no further one is accepted.
    retaken_motion = rules.count_motion(motion, count_hands(yes=2, no=2), at=20)
    assert retaken_motion.state == "failed"
    assert not vote_counts.find_reason_vote_is_invalid(rules.meeting, rules.room.motions[motion])

    with expect_refusal("已登记票数"):
        rules.count_motion(motion, count_hands(yes=4), at=21)


@pytest.mark.parametrize("wrong", [{"passed": False}, {"present": 5}, {"needed": 1}, {"procedure": "talk@2000-01-01"}])
def test_an_entry_that_says_other_figures_than_the_rules_is_refused(wrong: dict[str, object]) -> None:
    rules = Rules()
    motion = rules.prepare_motion()
    with expect_refusal("与计算结果不一致"):
        rules.count_motion(motion, count_hands(yes=6), **wrong)


def test_an_item_that_may_not_be_voted_takes_no_motion() -> None:
    rules = Rules()
    items = dict(rules.meeting.items)
    for changes, words in (
        ({"unannounced": True}, "未列入通知"),
        ({"purpose": "hear"}, "不是表决议题"),
        ({"disposition": "装"}, "已有结果"),
    ):
        rules.meeting = replace(rules.meeting, items=items | {1: replace(items[1], **changes)})
        with expect_refusal(words):
            rules.move(1, "装道闸", at=1)

    rules.meeting = replace(rules.meeting, items=items, procedure=replace(COUNCIL, majority=None))
    with expect_refusal("不进行表决"):
        rules.move(1, "装道闸", at=1)

    rules.meeting = replace(rules.meeting, procedure=None)
    with expect_refusal("未选择议事规程"):
        rules.move(1, "装道闸", at=1)


def test_after_closing_only_remarks_from_before_the_end_are_accepted() -> None:
    """The meeting ends at minute 60. `late=10` enters an act ten minutes after it happened, so after the end."""
    rules = Rules()
    ends = OPENED + timedelta(minutes=60)
    rules.meeting = replace(rules.meeting, phase=MeetingPhase.HELD, closed_at=ends)
    rules.apply_act("remark_noted", at=59, late=10, item=1, seat=make_seat_id(1), voice="GH-2026-000001-0", text="")
    with expect_refusal("未在进行中"):
        rules.apply_act("remark_noted", at=61, late=10, item=1, seat=make_seat_id(1), voice="GH-2026-000002-0", text="")

    with expect_refusal("未在进行中"):
        rules.move(1, "装道闸", at=59)

    rules.meeting = replace(rules.meeting, phase=MeetingPhase.MINUTES)
    with expect_refusal("未在进行中"):
        rules.apply_act("remark_noted", at=59, late=10, item=1, seat=make_seat_id(1), voice="GH-2026-000003-0", text="")


def reaches_share(count: int, total: int, share: Share) -> bool:
    """Return whether `count` is that share of `total`: at least 2/3 for `Share(2, 3)`, more with `strictly`."""
    needed = Fraction(share.of, share.out_of) * total
    return count > needed if share.strictly else count >= needed


SHARES = st.sampled_from([Share(1, 2, strictly=True), Share(2, 3), Share(1, 3), Share(4, 5)])


@given(
    present=st.integers(1, 30),
    absent=st.integers(0, 10),
    aside=st.integers(0, 5),
    quorum=SHARES,
    majority=SHARES,
    base=st.sampled_from(["present", "entitled", "cast"]),
    votes=st.lists(st.integers(0, 12), min_size=6, max_size=6),
    unreturned=st.integers(0, 3),
)
def test_nobody_counts_twice_and_the_verdict_is_what_the_figures_say(
    *,
    present: int,
    absent: int,
    aside: int,
    quorum: Share,
    majority: Share,
    base: str,
    votes: list[int],
    unreturned: int,
) -> None:
    entitled = present + absent
    recused_count = min(aside, present)
    procedure = replace(COUNCIL, quorum=quorum, majority=majority, base=base)
    rules = Rules(members=present, entitled=entitled, procedure=procedure)
    for seat_number in range(1, recused_count + 1):
        rules.update_seat(seat_number, conflicts=frozenset({1}))

    hand_votes = votes[:3]  # yes, no, abstain
    secret_votes = votes[3:]
    hands = ChannelCount("hand", *hand_votes)
    secret = ChannelCount("secret", *secret_votes, issued=sum(secret_votes) + unreturned)

    voter_count = present - recused_count
    participant_count = sum(votes) + unreturned
    has_quorum = reaches_share(voter_count, entitled, quorum)
    try:
        vote = vote_counts.compute_motion_vote_result(rules.meeting, 1, OPENED + timedelta(minutes=1), (hands, secret))
    except Refusal:
        assert participant_count > voter_count or not has_quorum
        return

    assert has_quorum
    assert participant_count <= voter_count

    yes_votes = hands.yes + secret.yes
    base_count = {"present": voter_count, "entitled": entitled, "cast": sum(votes)}[base]
    has_majority = reaches_share(yes_votes, base_count, majority)
    assert vote.passed == (base_count > 0 and has_majority)
