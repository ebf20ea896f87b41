"""Votes of a meeting that was not called in Mulin: a council of nine needs six voters, and more than half of them."""

from __future__ import annotations

import pytest

from mulin.core.meetings.rules.shipped_procedures import COUNCIL
from mulin.core.refusals import Refusal
from mulin.core.worklog.proceedings import WrittenVote, describe_verdict


@pytest.mark.parametrize(
    ("vote", "ending"),
    [
        (WrittenVote(yes=4, no=2), "通过需 4 票赞成，通过。"),
        (WrittenVote(yes=3, no=1, abstain=2), "通过需 4 票赞成，未通过。"),
        (WrittenVote(yes=5, recused="贺敏、高立群"), "在场 7 人，其中回避 2 人，不足法定的 6 人，表决无效。"),
    ],
)
def test_a_vote_is_judged_by_quorum_and_majority(vote: WrittenVote, ending: str) -> None:
    assert describe_verdict(vote, COUNCIL, entitled=9, attendance=7).endswith(ending)


@pytest.mark.parametrize(
    ("entitled", "attendance", "reason"),
    [(9, 6, "多于到会的 6 人"), (6, 9, "多于应到的 6 人"), (0, 9, "尚未填写应到人数")],
)
def test_impossible_figures_are_refused(entitled: int, attendance: int, reason: str) -> None:
    with pytest.raises(Refusal, match=reason):
        describe_verdict(WrittenVote(yes=6, recused="贺敏"), COUNCIL, entitled=entitled, attendance=attendance)
