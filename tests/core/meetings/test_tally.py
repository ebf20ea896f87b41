from dataclasses import replace

import pytest

from mulin.core.meetings.rules import ChannelCount, MotionTally, Share, compute_motion_verdict
from mulin.core.meetings.rules.shipped_procedures import SHIPPED
from mulin.core.refusals import Refusal
from tests.core.meetings.procedures import COUNCIL


def count_hands(yes, no=0, abstain=0, **extra_figures):
    return ChannelCount("hand", yes, no, abstain, **extra_figures)


def build_tally(present, *counts, entitled=21):
    return MotionTally(entitled, present, counts)


@pytest.mark.parametrize(
    ("base", "votes", "ok", "needed"),
    [
        ("present", (7, 7, 0), False, 8), ("present", (8, 6, 0), True, 8), ("present", (7, 0, 0), False, 8),
        ("entitled", (10, 4, 0), False, 11), ("entitled", (11, 3, 0), True, 11),
        ("cast", (7, 7, 0), False, 8), ("cast", (5, 4, 0), True, 5), ("cast", (5, 4, 1), False, 6),
        ("cast", (0, 0, 0), False, 1),
    ],
)  # fmt: skip
def test_majority_needs_half_plus_one_of_its_base(base, votes, ok, needed):
    verdict = compute_motion_verdict(replace(COUNCIL, base=base), build_tally(14, count_hands(*votes)))
    assert (verdict.ok, verdict.needed) == (ok, needed)
    assert ("未通过" in verdict.words) is not ok
    assert str(needed) in verdict.words


def test_two_thirds_over_two_channels():
    procedure = replace(COUNCIL, majority=Share(2, 3))
    assert compute_motion_verdict(
        procedure, build_tally(15, count_hands(6, 3), ChannelCount("paper", 4, 1, 1, issued=6))
    ).ok
    assert not compute_motion_verdict(
        procedure, build_tally(15, count_hands(6, 3), ChannelCount("paper", 3, 1, 1, 1, issued=6))
    ).ok


@pytest.mark.parametrize(
    ("tally", "words"),
    [
        (build_tally(14, count_hands(15)), "共 15 票，多于在场有表决权的 14 人"),
        (build_tally(14, count_hands(10), ChannelCount("paper", 5, 0, 0)), "共 15 票"),
        (build_tally(14, ChannelCount("paper", 9, 1, 1, 1, issued=11)), "收回 12 张，多于发出的 11 张"),
        (build_tally(14, ChannelCount("paper", 9, 1, 1, issued=15)), "发出 15 张"),
        (build_tally(14, count_hands(-1)), "小于 0"),
        (build_tally(14, count_hands(1), count_hands(2)), "重复填写"),
        (build_tally(14, ChannelCount("secret", 1, 0, 0)), "不允许这种表决方式"),
        (build_tally(14), "请填写票数"),
    ],
)
def test_impossible_counts_are_refused_with_the_figures(tally, words):
    with pytest.raises(Refusal, match=words):
        compute_motion_verdict(COUNCIL, tally)


def test_a_talk_does_not_vote():
    with pytest.raises(Refusal, match="不进行表决"):
        compute_motion_verdict(replace(COUNCIL, majority=None), build_tally(14, count_hands(14)))


@pytest.mark.parametrize(
    ("base", "counted_of", "needed"), [("present", 14, 8), ("entitled", 21, 11), ("cast", 9, 5), ("returned", 11, 6)]
)
def test_invalid_votes_are_returned_but_not_cast(base, counted_of, needed):
    verdict = compute_motion_verdict(
        replace(COUNCIL, base=base), build_tally(14, count_hands(3, 1, 1), ChannelCount("paper", 2, 1, 1, invalid=2))
    )
    assert (verdict.of, verdict.needed, verdict.ok) == (counted_of, needed, base == "cast")
    assert f"赞成 5 票，反对 2 票，弃权 2 票；通过需 {needed} 票赞成" in verdict.words


def test_as_many_sheets_as_people_may_go_out_and_come_back():
    assert compute_motion_verdict(
        COUNCIL, build_tally(14, count_hands(0), ChannelCount("paper", 8, 3, 2, 1, issued=14))
    ).ok
    with pytest.raises(Refusal, match="发出 15 张，多于在场有表决权的 14 人"):
        compute_motion_verdict(COUNCIL, build_tally(14, count_hands(0), ChannelCount("paper", 8, 0, 0, issued=15)))


@pytest.mark.parametrize("name", ["yes", "no", "abstain", "invalid", "issued"])
def test_no_figure_of_a_count_is_negative(name):
    with pytest.raises(Refusal, match="小于 0"):
        compute_motion_verdict(COUNCIL, build_tally(14, replace(count_hands(0), **{name: -1})))


def compute_owners_verdict(*counts, code="owners"):
    """Twelve owners hold 900 square metres, and all are there."""
    return compute_motion_verdict(SHIPPED[code], MotionTally(12, 12, counts, 900_00))


@pytest.mark.parametrize(
    ("code", "votes", "area", "area_yes", "ok"),
    [
        ("owners", (5, 3), 600_00, 300_01, True),
        ("owners", (5, 3), 600_00, 300_00, False),
        ("owners", (4, 4), 600_00, 500_00, False),
        ("owners", (5, 2), 600_00, 500_00, False),
        ("owners", (5, 3), 599_99, 500_00, False),
        ("owners", (5, 2, 1), 600_00, 300_01, True),
        ("owners", (12,), 900_00, 900_00, True),
        ("owners", (0, 12), 900_00, 0, False),
        ("owners", (1,), 1, 1, False),
        ("owners_major", (6, 2), 600_00, 450_00, True),
        ("owners_major", (6, 2), 600_00, 449_99, False),
        ("owners_major", (5, 3), 600_00, 500_00, False),
    ],
)
def test_owners_need_two_thirds_taking_part_and_the_majority_by_head_and_by_area(code, votes, area, area_yes, ok):
    assert compute_owners_verdict(count_hands(*votes, area=area, area_yes=area_yes), code=code).ok is ok


def test_the_areas_of_all_channels_are_added_and_said():
    by_hand = count_hands(3, 1, area=250_50, area_yes=200_25)
    passed_verdict, failed_verdict = (
        compute_owners_verdict(by_hand, ChannelCount("paper", 2, 2, 0, area=area, area_yes=100_00))
        for area in (349_50, 349_48)
    )

    assert passed_verdict.words.endswith("；参与表决面积 600 平方米，赞成 300.25 平方米，通过需 300.01 平方米，通过。")
    assert failed_verdict.words.endswith("通过需 300 平方米；参与比例不足，至少需 8 人、600 平方米，未通过。")


@pytest.mark.parametrize(
    ("votes", "area", "area_yes", "words"),
    [
        ((5, 3), 0, 0, "请填写参与表决的面积"),
        ((5, 3), 900_01, 500_00, "不能超过全体业主的 900 平方米"),
        ((5, 3), 600_00, 600_01, "与票数不符"),
        ((5, 3), 600_00, 600_00, "与票数不符"),
        ((5, 3), 600_00, 0, "与票数不符"),
        ((5, 3), 600_00, -1, "与票数不符"),
        ((8, 0), 600_00, 599_99, "与票数不符"),
        ((0, 8), 600_00, 1, "与票数不符"),
    ],
)
def test_areas_that_do_not_fit_the_votes_are_refused(votes, area, area_yes, words):
    with pytest.raises(Refusal, match=words):
        compute_owners_verdict(count_hands(*votes, area=area, area_yes=area_yes))
