from dataclasses import replace

import pytest

from mulin.core.meetings.rules import ChannelCount, MotionTally, Share, compute_motion_verdict
from mulin.core.meetings.rules.shipped_procedures import SHIPPED
from mulin.core.refusals import Refusal
from tests.core.meetings.procedures import COUNCIL


def count_hands(yes, no=0, abstain=0, **extra_figures):
    return ChannelCount("hand", yes, no, abstain, **extra_figures)


def count_papers(yes, no=0, abstain=0, **extra_figures):
    return ChannelCount("paper", yes, no, abstain, **extra_figures)


def build_tally(*counts, present=14, entitled=21):
    return MotionTally(entitled, present, counts)


@pytest.mark.parametrize(
    ("base", "yes", "no", "abstain", "ok", "needed"),
    [
        ("present", 7, 7, 0, False, 8),
        ("present", 8, 6, 0, True, 8),
        ("present", 7, 0, 0, False, 8),
        ("entitled", 10, 4, 0, False, 11),
        ("entitled", 11, 3, 0, True, 11),
        ("cast", 7, 7, 0, False, 8),
        ("cast", 5, 4, 0, True, 5),
        ("cast", 5, 4, 1, False, 6),
        ("cast", 0, 0, 0, False, 1),
    ],
)
def test_majority_needs_half_plus_one_of_its_base(*, base, yes, no, abstain, ok, needed):
    tally = build_tally(count_hands(yes, no, abstain), present=14, entitled=21)

    verdict = compute_motion_verdict(replace(COUNCIL, base=base), tally)

    assert (verdict.ok, verdict.needed) == (ok, needed)
    says_failed = "未通过" in verdict.words
    assert says_failed is not ok
    assert str(needed) in verdict.words


def test_a_two_thirds_majority_adds_up_hands_and_papers():
    procedure = replace(COUNCIL, majority=Share(2, 3))
    hands = count_hands(yes=6, no=3)
    ten_of_fifteen = build_tally(hands, count_papers(yes=4, no=1, abstain=1, issued=6), present=15)
    nine_of_fifteen = build_tally(hands, count_papers(yes=3, no=1, abstain=1, invalid=1, issued=6), present=15)

    assert compute_motion_verdict(procedure, ten_of_fifteen).ok
    assert not compute_motion_verdict(procedure, nine_of_fifteen).ok


@pytest.mark.parametrize(
    ("tally", "words"),
    [
        (build_tally(count_hands(yes=15)), "共 15 票，多于在场有表决权的 14 人"),
        (build_tally(count_hands(yes=10), count_papers(yes=5)), "共 15 票"),
        (build_tally(count_papers(yes=9, no=1, abstain=1, invalid=1, issued=11)), "收回 12 张，多于发出的 11 张"),
        (build_tally(count_papers(yes=9, no=1, abstain=1, issued=15)), "发出 15 张"),
        (build_tally(count_hands(yes=-1)), "小于 0"),
        (build_tally(count_hands(yes=1), count_hands(yes=2)), "重复填写"),
        (build_tally(ChannelCount("secret", yes=1, no=0, abstain=0)), "不允许这种表决方式"),
        (build_tally(), "请填写票数"),
    ],
)
def test_impossible_counts_are_refused_with_the_figures(tally, words):
    with pytest.raises(Refusal, match=words):
        compute_motion_verdict(COUNCIL, tally)


def test_a_talk_does_not_vote():
    talk = replace(COUNCIL, majority=None)
    with pytest.raises(Refusal, match="不进行表决"):
        compute_motion_verdict(talk, build_tally(count_hands(yes=14)))


@pytest.mark.parametrize(
    ("base", "counted_of", "needed", "ok"),
    [("present", 14, 8, False), ("entitled", 21, 11, False), ("cast", 9, 5, True), ("returned", 11, 6, False)],
)
def test_invalid_votes_are_returned_but_not_cast(base, counted_of, needed, ok):
    tally = build_tally(count_hands(yes=3, no=1, abstain=1), count_papers(yes=2, no=1, abstain=1, invalid=2))

    verdict = compute_motion_verdict(replace(COUNCIL, base=base), tally)

    assert (verdict.of, verdict.needed, verdict.ok) == (counted_of, needed, ok)
    assert f"赞成 5 票，反对 2 票，弃权 2 票；通过需 {needed} 票赞成" in verdict.words


def test_as_many_sheets_as_people_may_go_out_and_come_back():
    no_hands = count_hands(yes=0)
    one_sheet_each = build_tally(no_hands, count_papers(yes=8, no=3, abstain=2, invalid=1, issued=14))
    assert compute_motion_verdict(COUNCIL, one_sheet_each).ok

    one_sheet_too_many = build_tally(no_hands, count_papers(yes=8, issued=15))
    with pytest.raises(Refusal, match="发出 15 张，多于在场有表决权的 14 人"):
        compute_motion_verdict(COUNCIL, one_sheet_too_many)


@pytest.mark.parametrize("name", ["yes", "no", "abstain", "invalid", "issued"])
def test_no_figure_of_a_count_is_negative(name):
    count = replace(count_hands(yes=0), **{name: -1})
    with pytest.raises(Refusal, match="小于 0"):
        compute_motion_verdict(COUNCIL, build_tally(count))


def compute_owners_verdict(*counts, code="owners"):
    """Twelve owners hold 900 square metres, and all are there. Areas are in hundredths of a square metre."""
    tally = MotionTally(entitled=12, present=12, counts=counts, area=900_00)
    return compute_motion_verdict(SHIPPED[code], tally)


@pytest.mark.parametrize(
    ("code", "votes", "area", "area_yes", "ok"),
    [
        pytest.param("owners", {"yes": 5, "no": 3}, 600_00, 300_01, True, id="every-threshold-just-met"),
        pytest.param("owners", {"yes": 5, "no": 3}, 600_00, 300_00, False, id="only-half-the-area-in-favour"),
        pytest.param("owners", {"yes": 4, "no": 4}, 600_00, 500_00, False, id="only-half-the-heads-in-favour"),
        pytest.param("owners", {"yes": 5, "no": 2}, 600_00, 500_00, False, id="too-few-heads-take-part"),
        pytest.param("owners", {"yes": 5, "no": 3}, 599_99, 500_00, False, id="too-little-area-takes-part"),
        pytest.param("owners", {"yes": 5, "no": 2, "abstain": 1}, 600_00, 300_01, True, id="abstaining-is-taking-part"),
        pytest.param("owners", {"yes": 12}, 900_00, 900_00, True, id="all-in-favour"),
        pytest.param("owners", {"yes": 0, "no": 12}, 900_00, 0, False, id="all-against"),
        pytest.param("owners", {"yes": 1}, 1, 1, False, id="a-single-voter"),
        pytest.param("owners_major", {"yes": 6, "no": 2}, 600_00, 450_00, True, id="major-three-quarters-exactly"),
        pytest.param("owners_major", {"yes": 6, "no": 2}, 600_00, 449_99, False, id="major-too-little-area-in-favour"),
        pytest.param("owners_major", {"yes": 5, "no": 3}, 600_00, 500_00, False, id="major-too-few-heads-in-favour"),
    ],
)
def test_owners_need_two_thirds_taking_part_and_the_majority_by_head_and_by_area(code, votes, area, area_yes, ok):
    """Two thirds must take part, which is 8 of the 12 owners and 600 of the 900 square metres (`area`).

    Of those, more than half must be in favour, both by head and by area (`area_yes`). For "owners_major" it is at least
    three quarters.
    """
    hands = count_hands(**votes, area=area, area_yes=area_yes)

    verdict = compute_owners_verdict(hands, code=code)

    assert verdict.ok is ok


def test_the_areas_of_all_channels_are_added_and_said():
    by_hand = count_hands(yes=3, no=1, area=250_50, area_yes=200_25)

    # With the hands, the papers bring the area that takes part to 600 square metres, or to just under.
    passed_verdict = compute_owners_verdict(by_hand, count_papers(yes=2, no=2, area=349_50, area_yes=100_00))
    failed_verdict = compute_owners_verdict(by_hand, count_papers(yes=2, no=2, area=349_48, area_yes=100_00))

    assert passed_verdict.words.endswith("；参与表决面积 600 平方米，赞成 300.25 平方米，通过需 300.01 平方米，通过。")
    assert failed_verdict.words.endswith("通过需 300 平方米；参与比例不足，至少需 8 人、600 平方米，未通过。")


@pytest.mark.parametrize(
    ("yes", "no", "area", "area_yes", "words"),
    [
        pytest.param(5, 3, 0, 0, "请填写参与表决的面积", id="no-area-takes-part"),
        pytest.param(5, 3, 900_01, 500_00, "不能超过全体业主的 900 平方米", id="more-area-than-all-owners-hold"),
        pytest.param(5, 3, 600_00, 600_01, "与票数不符", id="more-area-in-favour-than-takes-part"),
        pytest.param(5, 3, 600_00, 600_00, "与票数不符", id="all-the-area-in-favour-but-three-vote-no"),
        pytest.param(5, 3, 600_00, 0, "与票数不符", id="no-area-in-favour-but-five-vote-yes"),
        pytest.param(5, 3, 600_00, -1, "与票数不符", id="negative-area-in-favour"),
        pytest.param(8, 0, 600_00, 599_99, "与票数不符", id="all-vote-yes-but-not-all-the-area"),
        pytest.param(0, 8, 600_00, 1, "与票数不符", id="nobody-votes-yes-but-some-area-does"),
    ],
)
def test_areas_that_do_not_fit_the_votes_are_refused(yes, no, area, area_yes, words):
    with pytest.raises(Refusal, match=words):
        compute_owners_verdict(count_hands(yes, no, area=area, area_yes=area_yes))
