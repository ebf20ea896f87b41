"""Ranking spending options by paper ballots, and the motion that the result suggests.

A ballot is typed as a line with the numbers of the options that were ticked; "0" is a blank one and "x" a void one.
The act "slips" enters new ballots, one a line. The act "slip" corrects the ballot whose number is given as `slip`.
`evening` is an open meeting with five voters. `submit_form` posts an act as a form and returns the page of a refusal;
`post_act` posts it as the page's script does and returns JSON, which has "said" on success and "error" on refusal.
"""

from __future__ import annotations

from uuid import uuid4

import pytest
from django.test import Client
from django.utils import timezone

from mulin.apps.deliberation.queries.meeting import load_meeting_record
from mulin.apps.deliberation.queries.minutes import draft_minutes
from mulin.apps.deliberation.rules.option_ballots import parse_option_ballot
from mulin.core.gate import ANONYMOUS
from mulin.core.meetings.models import Meeting
from mulin.core.publications import priorities
from mulin.core.records import checks
from mulin.core.refusals import Refusal
from tests.apps.deliberation.meeting_setup import NAMES, Evening, create_evening
from tests.browsing import Page

# 8,000 yuan to spend on a bench (1), a lamp (2) and a ramp (3), each with its cost. A ballot may tick two.
OPTIONS_FORM = {"item": 1, "money": "八千元", "text": "长凳 5000\n路灯 4000\n坡道 2000", "most": 2}


@pytest.fixture
def evening(db: None) -> Evening:
    opened_evening = create_evening(items=1)
    for name in NAMES[:5]:
        opened_evening.submit_form("come", who=name)
    opened_evening.submit_form("open")
    return opened_evening


@pytest.mark.parametrize(
    ("typed", "option_count", "expected_ballot"),
    [
        ("31", 9, (1, 3)), ("１，３。", 9, (1, 3)), ("①③", 20, (1, 3)), ("一三", 20, (1, 3)), ("13", 20, (13,)),
        ("十二 3", 20, (3, 12)), ("0", 3, ()), ("X", 3, "void"),
    ],
)  # fmt: skip
def test_typed_ballot_is_parsed(typed: str, option_count: int, expected_ballot: object) -> None:
    """With fewer than ten options each digit is a tick, so "31" is 1 and 3. With twenty, "13" is option 13."""
    assert parse_option_ballot(typed, option_count) == expected_ballot


@pytest.mark.parametrize("typed", ["1-3", "4", "10", "十二", "长凳", "。"])
def test_ambiguous_ballot_is_refused(typed: str) -> None:
    with pytest.raises(Refusal, match="无法识别"):
        parse_option_ballot(typed, option_count=3)


def test_option_ballots_lead_to_a_motion_and_a_published_result(evening: Evening) -> None:
    refusal_page = evening.submit_form("slips", item=1, text="1")
    assert "暂无选项" in refusal_page

    evening.submit_form("options", **OPTIONS_FORM)
    # One ballot is printed for each of the five attendees.
    assert evening.keeper.get(f"/meetings/{evening.number}/paper/options/").text.count("1. 长凳") == 5

    # The bench gets 3 ticks, the lamp 2 and the ramp 1. In that order: the bench leaves 3,000 yuan, which is too little
    # for the lamp, and the ramp then leaves 1,000.
    evening.submit_form("slips", item=1, text="12\n1 2\n1、3\nx")
    text = "安排 7,000 元用于：长凳（5,000 元）、坡道（2,000 元）。"
    assert f"{text}</textarea>" in evening.get_page()

    evening.submit_form("move", item=1, who="1", text=text)
    evening.submit_form("second", item=1, who="2")
    evening.submit_form("vote", item=1)
    evening.submit_form("count", item=1, hand_yes=5)
    assert priorities.list_budget_results(evening.number, ANONYMOUS) == []

    evening.submit_form("result", item=1, text=text)
    reply = evening.post_act("slips", item=1, text="2")
    assert "已登记结果" in reply["error"]

    evening.submit_form("end")
    meeting_page = Client().get(f"/meetings/{evening.number}/").text
    result_poster = Client().get(f"/meetings/{evening.number}/paper/result/").text
    minutes = draft_minutes(load_meeting_record(Meeting.objects.get()), now=timezone.now())
    # The lamp lacks 4,000 - 1,000 = 3,000 yuan. With 2 more ticks it would have come before the bench.
    for output in (meeting_page, result_poster, minutes):
        for part in ("还差 3,000 元", "再多 2 票", "收回勾选票 4 张", "作废 1 张", "结余 1,000 元"):
            assert part in output

    budget_result = priorities.list_budget_results(evening.number, ANONYMOUS)[0]
    assert [option.name for option in budget_result.rows] == ["长凳", "坡道", "路灯"]
    assert list(checks.run_integrity_checks()) == []


def read_listed_options() -> tuple[int, list[str], int]:
    """Return the sum in fen, the names of the options, and how many of them one ballot may tick."""
    poll = load_meeting_record(Meeting.objects.get()).room_state.option_polls[1]
    return poll.money, [name for name, _cost in poll.options], poll.max_ticks


def test_two_recorders_changes_to_the_options_are_merged(evening: Evening) -> None:
    evening.submit_form("options", **OPTIONS_FORM)
    more_money = Page(evening.keeper, evening.address)
    other_list = Page(evening.keeper, evening.address)
    Page(evening.keeper, evening.address).submit("options/", text="长凳 5000\n花坛 3000")

    for _sent_twice in range(2):
        more_money.submit("options/", money="九千元")
    assert read_listed_options() == (9000_00, ["长凳", "花坛"], 2)

    conflict = other_list.send("options/", text="长凳 5000\n凉亭 6000")
    assert all(words in conflict.text for words in ("同事刚将此项改为", "花坛", "凉亭"))

    conflict.submit("options/")
    assert read_listed_options() == (9000_00, ["长凳", "凉亭"], 2)


def test_mistakes_in_options_and_ballots_are_refused_or_corrected(evening: Evening) -> None:
    refusal_page = evening.submit_form("options", **OPTIONS_FORM | {"text": "长凳 5000\n路灯 800-900"})
    assert "路灯 800-900</textarea>" in refusal_page

    evening.submit_form("options", **OPTIONS_FORM)
    refusal_page = evening.submit_form("slips", item=1, text="1\n123")
    assert "超过 2 项" in refusal_page
    refusal_page = evening.submit_form("slips", item=1, text="11")
    assert "重复的序号" in refusal_page

    # An act that is sent twice with the same id counts once. These five ballots leave no room for a sixth.
    act_id = uuid4()
    for _again in range(2):
        reply = evening.post_act("slips", act=act_id, item=1, text="1\n1\n1\n2\n2")
        assert reply["said"] == "第 5 张：2"  # the reply repeats the last ballot: number 5 ticks option 2
    refusal_page = evening.submit_form("slips", item=1, text="3")
    assert "多于有表决权的 5 人" in refusal_page
    refusal_page = evening.submit_form("slip", item=1, slip=6, text="1")
    assert "第 6 张不存在" in refusal_page

    # Deleting (删) ballot 3, a tick for the bench, leaves the bench and the lamp tied at two ticks each.
    evening.submit_form("slip", item=1, slip=3, text="删")
    assert "“长凳”、“路灯”票数相同" in evening.get_page()
    # It also makes room for another ballot. The deleted one keeps its number, so the new one is number 6.
    reply = evening.post_act("slips", item=1, text="2")
    assert reply["said"] == "第 6 张：2"

    # Once there are ballots, the options change only by starting anew.
    reply = evening.post_act("options", **OPTIONS_FORM)
    assert "重新勾" in reply["error"]

    before_reset = timezone.now()
    evening.submit_form("options", **OPTIONS_FORM, anew="1")
    assert "收回" not in evening.get_page()
    # `at` is when the act happened. A ballot from before the reset refers to the old options, so it is refused.
    reply = evening.post_act("slips", item=1, text="1", at=before_reset.isoformat())
    assert "已重新设置" in reply["error"]
