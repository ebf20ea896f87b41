"""What a meeting's procedure requires before each act, such as posting the notice, opening or voting.

The meeting is called for `START`, 19:00 local time (11:00 UTC) on 24 November 2026. Its procedure, `COUNCIL`, needs
three days' notice and a quorum of 14 of the 21 members. `build_meeting_state()` is that meeting, open since `START`,
with a timely notice, one agenda item numbered 1, and 14 people signed in, in the seats "s0" to "s13".
"""

from dataclasses import replace
from datetime import date, timedelta

import pytest

from mulin.core.meetings.rules import (
    AgendaItemState,
    MeetingPhase,
    PostedNotice,
    Procedure,
    RollLineState,
    Share,
    app_event_types,
    deserialize_procedure,
    list_meeting_action_violations,
    register_event_types,
    require_no_blocking_violations,
)
from mulin.core.meetings.rules.validity import ProcedureViolation
from mulin.core.refusals import Refusal
from tests.core.meetings.procedures import COUNCIL, START, build_meeting_state, mark_seats_left, minutes_after_start

NOTICED = build_meeting_state(phase=MeetingPhase.NOTICED, opened_at=None)
HEARING = replace(
    COUNCIL,
    code="hearing",
    eligible="representatives",
    representatives_least=15,
    affected_share=Share(1, 3),
    notice_days=15,
)


def list_violation_codes(procedure, state, act, at, item=None):
    return [violation.code for violation in list_meeting_action_violations(procedure, state, act, at, item)]


@pytest.mark.parametrize("days", [4, 3])
def test_notice_posted_the_required_days_ahead_is_accepted(days):
    assert list_violation_codes(COUNCIL, NOTICED, "notice", START - timedelta(days=days)) == []


@pytest.mark.parametrize(("days", "days_short"), [(2, 1), (1, 2), (0, 3)])
def test_notice_must_be_posted_the_required_days_ahead(days, days_short):
    (violation,) = list_meeting_action_violations(COUNCIL, NOTICED, "notice", START - timedelta(days=days))

    assert violation.code == "notice"
    assert f"目前还差 {days_short} 天" in violation.words


def test_notice_days_are_counted_in_local_time():
    # 23:00 UTC on the 20th is 7:00 on the 21st in local time, the last day for the notice.
    posted_at = START.replace(hour=23) - timedelta(days=4)
    assert list_violation_codes(COUNCIL, NOTICED, "notice", posted_at) == []
    # A day later it is still the 21st in UTC, but already the 22nd in local time.
    assert list_violation_codes(COUNCIL, NOTICED, "notice", posted_at + timedelta(days=1)) == ["notice"]


def test_opening_requires_a_timely_notice():
    assert list_violation_codes(COUNCIL, NOTICED, "open", START) == []
    assert list_violation_codes(COUNCIL, replace(NOTICED, notices=()), "open", START) == ["posted"]

    late_state = replace(NOTICED, notices=(PostedNotice(START - timedelta(days=1), "东门"),))
    violations = list_meeting_action_violations(COUNCIL, late_state, "open", START)
    # A notice posted on the 23rd allows a meeting 3 days later, on the 26th.
    assert "会议须提前 3 天通知，目前还差 2 天，最早可于 11月26日 召开。" in violations[0].words


@pytest.mark.parametrize(
    ("state", "at", "code"),
    [
        (replace(NOTICED, entitled=0), START, "entitled"),
        (NOTICED, START - timedelta(hours=4), "early"),
        (build_meeting_state(), START, "phase"),
        (replace(NOTICED, items={}), START, "agenda"),
    ],
    ids=["nobody_entitled", "hours_early", "already_open", "no_agenda"],
)
def test_a_meeting_that_is_not_ready_cannot_be_opened(state, at, code):
    assert list_violation_codes(COUNCIL, state, "open", at) == [code]


def test_hearing_requires_enough_representatives_and_a_third_affected():
    def build_state(representatives, affected):
        roll = {
            f"r{index}": RollLineState("representative", affected=index < affected) for index in range(representatives)
        }
        return replace(NOTICED, roll=roll)

    posted_at = START - timedelta(days=15)

    complete = build_state(representatives=15, affected=5)
    assert list_violation_codes(HEARING, complete, "notice", posted_at) == []

    too_few_affected = build_state(representatives=15, affected=4)
    assert list_violation_codes(HEARING, too_few_affected, "notice", posted_at) == ["affected"]

    too_few_representatives = build_state(representatives=12, affected=5)
    violations = list_meeting_action_violations(HEARING, too_few_representatives, "notice", posted_at)
    assert violations[0].words == "代表还差 3 人：至少需 15 人，名单现有 12 人。"


def test_vote_requires_an_announced_item_material_and_a_quorum():
    # The quorum is 14 of 21: it holds until three of the 16 leave in minute 42.
    state = mark_seats_left(build_meeting_state(present=16), "s0", "s1", "s2", at=minutes_after_start(42))
    while_quorate = minutes_after_start(41)

    assert list_violation_codes(COUNCIL, state, "vote", while_quorate, item=1) == []
    assert list_violation_codes(COUNCIL, state, "vote", minutes_after_start(43), item=1) == ["quorum"]
    assert list_violation_codes(COUNCIL, state, "vote", while_quorate, item=2) == ["item"]

    closed_state = replace(state, phase=MeetingPhase.HELD)
    assert list_violation_codes(COUNCIL, closed_state, "vote", while_quorate, item=1) == ["phase"]

    talk = replace(COUNCIL, majority=None)
    assert list_violation_codes(talk, state, "vote", while_quorate, item=1) == ["no_votes"]

    for item, code in (
        (AgendaItemState("路灯", purpose="hear"), "purpose"),
        (AgendaItemState("路灯", unannounced=True), "unannounced"),
        (AgendaItemState("路灯", disposition="定了"), "settled"),
    ):
        state_with_item = replace(state, items={1: item})
        assert list_violation_codes(COUNCIL, state_with_item, "vote", while_quorate, item=1) == [code]

    material_missing = replace(state, material_by=date(2026, 11, 19))
    assert list_violation_codes(COUNCIL, material_missing, "vote", while_quorate, item=1) == ["material"]

    material_sent = replace(material_missing, items={1: AgendaItemState("路灯", material_at=START - timedelta(days=5))})
    assert list_violation_codes(COUNCIL, material_sent, "vote", while_quorate, item=1) == []


def test_closing_minutes_and_resolutions_each_require_their_phase():
    closing_time = minutes_after_start(60)
    later = minutes_after_start(90)

    open_state = build_meeting_state()
    assert list_violation_codes(COUNCIL, open_state, "close", closing_time) == ["unsettled"]
    assert list_violation_codes(COUNCIL, open_state, "post_resolution", later) == ["phase"]

    settled_state = replace(open_state, items={1: AgendaItemState("路灯", disposition="换")})
    assert list_violation_codes(COUNCIL, settled_state, "close", closing_time) == []
    assert list_violation_codes(COUNCIL, settled_state, "post_minutes", closing_time) == ["phase"]

    held_state = replace(settled_state, phase=MeetingPhase.HELD, minutes_by=date(2026, 12, 1))
    assert list_violation_codes(COUNCIL, held_state, "post_minutes", closing_time) == []
    assert list_violation_codes(COUNCIL, held_state, "confirm", later) == ["minutes"]

    december_3 = START + timedelta(days=9)
    late_violations = list_meeting_action_violations(COUNCIL, held_state, "post_minutes", december_3)
    assert [(violation.code, violation.blocks) for violation in late_violations] == [("late", False)]
    assert "纪要已逾期 2 天" in late_violations[0].words
    require_no_blocking_violations(late_violations)  # late minutes are better than none

    confirmed_state = replace(held_state, phase=MeetingPhase.CONFIRMED)
    assert list_violation_codes(COUNCIL, confirmed_state, "post_minutes", later) == ["confirmed"]
    assert list_violation_codes(COUNCIL, confirmed_state, "confirm", later) == ["confirmed"]
    assert list_violation_codes(COUNCIL, confirmed_state, "post_resolution", later) == []


def test_refusal_names_every_blocking_violation():
    with pytest.raises(Refusal, match="甲。乙。"):
        require_no_blocking_violations(
            [
                ProcedureViolation("a", "甲。"),
                ProcedureViolation("c", "丙。", blocks=False),
                ProcedureViolation("b", "乙。"),
            ]
        )


def test_a_procedure_is_read_again_from_its_facts():
    assert deserialize_procedure(HEARING.facts()) == HEARING
    assert HEARING.version == "hearing@2000-01-01"


def test_a_rule_without_a_source_is_local():
    procedure = Procedure(
        code="x", starts_on=date(2000, 1, 1), title="", title_en="", kind="", sources={"quorum": "某规定"}
    )
    assert procedure.source("quorum") == "某规定"
    assert HEARING.source("notice_days") == "local"


@app_event_types._claimed.override()
def test_a_verb_belongs_to_one_app_and_never_to_two():
    register_event_types(["sung"], "choir")
    register_event_types(["sung"], "choir")  # the same app may register it again

    with pytest.raises(ValueError, match="is taken by"):
        register_event_types(["sung"], "band")
    with pytest.raises(ValueError, match="is taken by"):
        register_event_types(["called"], "choir")  # "called" is one of the meeting's own verbs


def test_an_empty_list_of_a_hearing_is_not_also_short_of_affected_people():
    assert list_violation_codes(HEARING, NOTICED, "notice", START - timedelta(days=15)) == ["representatives"]


def test_a_meeting_that_is_over_is_not_closed_again_and_a_talk_posts_no_resolution():
    held_state = build_meeting_state(phase=MeetingPhase.HELD)
    assert list_violation_codes(COUNCIL, held_state, "close", minutes_after_start(60)) == ["phase"]

    talk = replace(COUNCIL, majority=None)
    assert list_violation_codes(talk, held_state, "post_resolution", minutes_after_start(60)) == ["no_votes"]


@pytest.mark.parametrize(
    ("powers", "act", "expected_codes"),
    [
        # The assembly of all villagers.
        ("all", "resolve", []),
        # Their representatives, to whom a village's charter cannot be delegated.
        ("delegated", "resolve", ["powers"]),
        # A Party meeting, whose vote is only a proposal to the meeting that decides.
        ("advises", "vote", []),
        ("advises", "resolve", ["powers"]),
    ],
)
def test_only_the_assembly_decides_a_village_charter_but_the_party_may_vote_on_it(powers, act, expected_codes):
    # The other conditions are met: the Party organisation discussed the item on `party_on`, and the representatives'
    # mandate from the assembly runs until `mandate_until`.
    item = AgendaItemState("章程", subject="charter", party_on=date(2026, 11, 1), mandate_until=date(2027, 1, 1))
    procedure = replace(COUNCIL, powers=powers, held_in="village")
    state = build_meeting_state(items={1: item})

    assert list_violation_codes(procedure, state, act, START, item=1) == expected_codes
