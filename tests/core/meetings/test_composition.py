"""How many representatives, committee members and women a meeting's roll needs, and how refusals word the figures."""

from dataclasses import replace
from datetime import timedelta

import pytest

from mulin.core.meetings.rules import RollLineState, list_meeting_action_violations
from mulin.core.meetings.rules.composition import list_meeting_announcement_faults, list_representative_roll_violations
from mulin.core.meetings.rules.shipped_procedures import SHIPPED
from tests.core.meetings.procedures import START, build_meeting_state


def build_roll(**capacities):
    """Build a roll with the given number of lines for each capacity."""
    roll = {}
    for capacity, count in capacities.items():
        for index in range(count):
            roll[f"{capacity}{index}"] = RollLineState(capacity)
    return roll


@pytest.mark.parametrize(
    ("lines", "women", "words"),
    [
        # Guests have no vote and do not count. Of 15 members, 12 must be representatives and 5 women.
        ({"representative": 12, "committee": 3, "guest": 9}, 5, None),
        ({"representative": 11, "committee": 4}, 5, "15 名组成人员中至少需 12 名，现有 11 名"),
        ({"representative": 12, "committee": 3}, 4, "妇女代表不足：15 名组成人员中至少需 5 名，目前填写的是 4 名"),
        # `women` counts the women among the representatives, so it cannot exceed their number.
        ({"representative": 12, "committee": 3}, 12, None),
        ({"representative": 12, "committee": 3}, 13, "多于名单中的代表总数"),
        # The roll must list both the committee's members and the representatives.
        ({"representative": 12}, 5, "委会成员也是"),
        ({"committee": 3}, 0, "将全体代表加入名单"),
    ],
)
def test_four_fifths_are_representatives_and_a_third_women(lines, women, words):
    """`words` is a part of the one expected violation, or None if the roll is valid."""
    state = build_meeting_state(roll=build_roll(**lines), women=women)

    violations = list(list_representative_roll_violations(SHIPPED["village_delegates"], state))

    if words is None:
        assert violations == []
    else:
        (violation,) = violations
        assert words in violation


def test_a_hearing_says_how_many_affected_are_missing():
    """At least a third of the representatives must be affected by the decision, and of 16 that rounds up to 6."""
    lines = {str(index): RollLineState("representative", affected=index < 5) for index in range(16)}
    (finding,) = list_meeting_action_violations(
        SHIPPED["major_hearing"], build_meeting_state(roll=lines), "notice", START - timedelta(days=15)
    )

    assert finding.words == "利害关系人不足：16 名代表中至少需 6 名，现有 5 名。"


@pytest.mark.parametrize(
    ("code", "accepted", "refused"),
    [
        # `area` is the floor area of all owners, and `part` the path of the group, compound or building that meets.
        pytest.param("owners", {"area": 1, "part": "BG/GH/3/"}, {"area": 0}, id="owners-need-their-area"),
        pytest.param("village_group", {"part": "BG/GH/3/"}, {"part": ""}, id="a-group-must-be-named"),
        pytest.param("mediation", {"consented": True}, {"consented": False}, id="mediation-needs-consent"),
        # `urgent` is the reason for calling a meeting at short notice.
        pytest.param("council", {}, {"urgent": "围墙要倒"}, id="a-council-allows-no-short-notice"),
    ],
)
def test_announcement_has_the_facts_that_its_procedure_requires_and_none_that_it_forbids(code, accepted, refused):
    valid_meeting = build_meeting_state(**accepted)
    invalid_meeting = replace(valid_meeting, **refused)

    faults_of_valid = list(list_meeting_announcement_faults(SHIPPED[code], valid_meeting))
    faults_of_invalid = list(list_meeting_announcement_faults(SHIPPED[code], invalid_meeting))

    assert faults_of_valid == []
    assert len(faults_of_invalid) == 1
