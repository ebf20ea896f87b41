"""Who counts towards a vote, and the limits on option ballots.

The meeting opens at `OPENED`, which is 19:00 local time, and `at` counts the minutes from then. Its procedure is
`COUNCIL`, which applies from 2000-01-01. Under it a vote needs two thirds of those entitled to be present, and a motion
needs more than half of the votes.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

import pytest

from mulin.apps.deliberation.rules import option_ballots, vote_counts
from mulin.apps.deliberation.rules.state import Motion, Vote
from mulin.core.meetings.rules import ChannelCount
from mulin.core.refusals import Refusal
from tests.apps.deliberation.room_states import COUNCIL, OPENED, Rules, count_hands


def build_room_with_one_recusal(**options):
    """Eight of nine are there, and one of them stands aside on item 1."""
    rules = Rules(members=8, entitled=9, **options)
    rules.update_seat(8, conflicts=frozenset({1}))
    return rules


@pytest.mark.parametrize(
    ("base", "item", "yes", "conflicted", "passed", "needed", "base_count"),
    [
        # The base is those present. One of the 8 stands aside on item 1, so 4 of 7 are needed.
        ("present", 1, 4, 1, True, 4, 7),
        ("present", 1, 3, 1, False, 4, 7),
        # Nobody stands aside on item 2, so 5 of 8 are needed.
        ("present", 2, 4, 0, False, 5, 8),
        # The base is all who are entitled, including the absent and those who stand aside, so 5 of 9 are needed.
        ("entitled", 1, 5, 1, True, 5, 9),
        ("entitled", 1, 4, 1, False, 5, 9),
    ],
)
def test_the_majority_is_of_those_who_do_not_stand_aside_or_of_all_entitled(
    *, base, item, yes, conflicted, passed, needed, base_count
):
    """`yes` hands are raised on `item` under the rule `base`. The other four parameters are the expected results."""
    meeting = build_room_with_one_recusal(procedure=replace(COUNCIL, base=base)).meeting
    vote = vote_counts.compute_motion_vote_result(meeting, item, OPENED, (count_hands(yes),))

    assert vote == Vote(
        at=OPENED,
        counts=(count_hands(yes),),
        entitled=9,
        present=8,
        conflicted=conflicted,
        procedure="council@2000-01-01",  # the code of `COUNCIL` and the day from which it applies
        passed=passed,
        needed=needed,
        of=base_count,
    )

    base_text = f"在场有表决权的 {base_count} 人" if base == "present" else f"按应到 {base_count} 人计"
    assert f"{base_text}：赞成 {yes} 票，" in vote_counts.describe_vote_verdict(meeting, vote)


def test_two_thirds_are_counted_without_those_who_stand_aside():
    rules = build_room_with_one_recusal()
    rules.record_leaving(seat_number=1, at=5)
    rules.record_leaving(seat_number=2, at=10)

    # Two thirds of 9 are 6. At 19:09, the 8 who came less 1 who left and 1 who stands aside are just enough.
    vote = vote_counts.compute_motion_vote_result(rules.meeting, 1, OPENED + timedelta(minutes=9), (count_hands(6),))
    assert vote.counted == 6

    # At 19:10 a second member leaves, so only 5 count.
    with pytest.raises(Refusal, match="19:10 起不足法定人数：应到 9 人，在场 6 人，其中回避 1 人，至少需 6 人"):
        vote_counts.compute_motion_vote_result(rules.meeting, 1, OPENED + timedelta(minutes=10), (count_hands(5),))


def test_sheets_given_out_and_hands_together_are_no_more_than_those_with_a_vote():
    meeting = build_room_with_one_recusal().meeting
    paper = ChannelCount("paper", yes=1, no=1, abstain=0, issued=4)
    vote = vote_counts.compute_motion_vote_result(meeting, 1, OPENED, (count_hands(3), paper))

    assert vote.passed is True
    assert vote_counts.count_non_voters(vote) == 2  # 7 with a vote, less 3 hands and 2 sheets that came back

    with pytest.raises(Refusal, match="共 8 人，但只有 7 人有表决权"):
        vote_counts.compute_motion_vote_result(meeting, 1, OPENED, (count_hands(4), paper))


def test_motion_result_mentions_non_voters_and_every_replaced_count():
    meeting = build_room_with_one_recusal().meeting
    counts = (count_hands(yes=1, no=2, abstain=3), count_hands(yes=2, no=5), count_hands(yes=4, no=2))
    voided, corrected, final = (
        vote_counts.compute_motion_vote_result(meeting, 1, OPENED, (count,)) for count in counts
    )
    # Each earlier count is kept with the reason for its correction. One that was voided because the number of those
    # present was wrong has "" in place of a reason.
    earlier_counts = ((voided, ""), (corrected, "抄错了。"))
    motion = Motion(item=1, text="装道闸", mover="", moved_at=OPENED, vote=final, earlier=earlier_counts)

    assert vote_counts.describe_motion_result(meeting, motion) == (
        "在场有表决权的 7 人：赞成 4 票，反对 2 票，弃权 0 票；通过需 4 票赞成，通过。 另有 1 人在场未表决。 "
        "前次计票（赞成 1 票，反对 2 票，弃权 3 票）因在场人数不符而作废。 "
        "原登记为赞成 2 票、反对 5 票、弃权 0 票，已更正：抄错了。"
    )


def test_a_vote_is_questioned_when_a_late_note_turns_its_result():
    rules = Rules(members=8, entitled=9)

    def build_counted_motion(yes):
        vote = vote_counts.compute_motion_vote_result(rules.meeting, 1, OPENED, (count_hands(yes),))
        return Motion(item=1, text="", mover="", moved_at=OPENED, vote=vote)

    narrow_motion = build_counted_motion(yes=4)  # fails among eight, but would pass among seven
    clear_motion = build_counted_motion(yes=5)
    rules.record_leaving(seat_number=8, at=0)

    assert vote_counts.find_reason_vote_is_invalid(rules.meeting, narrow_motion)
    assert not vote_counts.find_reason_vote_is_invalid(rules.meeting, clear_motion)


def test_a_count_keeps_its_areas_in_its_entry():
    paper = ChannelCount("paper", yes=5, no=4, abstain=3, invalid=2, issued=15, area=600_00, area_yes=300_01)
    counts = (paper, count_hands(1))
    serialized_counts = [vote_counts.serialize_vote_count(count) for count in counts]

    assert vote_counts.parse_vote_counts(serialized_counts) == counts


def build_room_with_options(max_ticks=2):
    """List three options for item 1, five minutes after the opening."""
    rules = build_room_with_one_recusal()
    rules.apply_act(
        "options_listed",
        at=5,
        item=1,
        money=100_00,
        options=[["灯", 60_00], ["椅", 40_00], ["树", 50_00]],
        most=max_ticks,
        anew=False,
    )
    return rules


def type_slips(rules, *slips, at=5):
    """Type slips for item 1, `at` minutes after the opening, and return its poll.

    A slip is the list of option numbers ticked, or "void".
    """
    rules.apply_act("slips_typed", at, item=1, slips=list(slips))
    return rules.room.option_polls[1]


def test_a_slip_keeps_the_options_ticked():
    poll = type_slips(build_room_with_options(), [1, 3])
    assert poll.slips == ((1, 3),)


@pytest.mark.parametrize("max_ticks", [0, 3], ids=["no_limit", "as_many_as_options"])
def test_a_slip_may_tick_every_option_if_the_limit_allows(max_ticks):
    poll = type_slips(build_room_with_options(max_ticks), [1, 2, 3])
    assert poll.returned == 1


@pytest.mark.parametrize(
    ("ticks", "message"),
    [([0], "不存在的选项序号"), ([4], "不存在的选项序号"), ([1, 1], "重复的序号"), ([1, 2, 3], "超过 2 项")],
    ids=["before_first", "after_last", "repeated", "too_many"],
)
def test_a_slip_with_invalid_ticks_is_refused(ticks, message):
    with pytest.raises(Refusal, match=message):
        type_slips(build_room_with_options(), ticks)


@pytest.mark.parametrize("max_ticks", [-1, 4])
def test_a_tick_limit_outside_the_number_of_options_is_refused(max_ticks):
    with pytest.raises(Refusal, match="不能超过选项总数"):
        build_room_with_options(max_ticks)


def test_no_more_slips_come_back_than_could_vote_when_the_list_was_made():
    rules = build_room_with_options()
    rules.record_leaving(seat_number=1, at=6)
    valid_slips = [[1]] * 6
    poll = type_slips(rules, *valid_slips, "void", at=7)

    assert poll.returned == 7

    with pytest.raises(Refusal, match="8 张，多于有表决权的 7 人"):
        type_slips(rules, [2], at=7)


def test_a_slip_from_before_the_options_were_listed_is_refused():
    # The options are listed at minute 5. An earlier slip must have been meant for a list that has since been replaced.
    with pytest.raises(Refusal, match="已重新设置"):
        type_slips(build_room_with_options(), [1], at=4.9)


def test_a_corrected_slip_keeps_its_number_and_a_struck_one_is_not_counted():
    rules = build_room_with_options()
    type_slips(rules, [1], [2], [3])
    for number in (0, 4):
        with pytest.raises(Refusal, match=f"第 {number} 张不存在"):
            rules.apply_act("slip_corrected", at=6, item=1, slip=number, ticks=[1])

    rules.apply_act("slip_corrected", at=6, item=1, slip=1, ticks=[2, 3])
    rules.apply_act("slip_corrected", at=6, item=1, slip=3, ticks="struck")

    poll = option_ballots.get_spending_option_poll(rules.room, 1)

    first_slip, second_slip, third_slip = poll.slips
    assert first_slip == (2, 3)
    assert second_slip == (2,)
    assert third_slip == "struck"
    assert poll.returned == 2
