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


def list_codes(findings):
    return [finding.code for finding in findings]


@pytest.mark.parametrize(("days", "short"), [(4, 0), (3, 0), (2, 1), (1, 2), (0, 3)])
def test_notice_must_be_posted_the_required_days_ahead(days, short):
    findings = list_meeting_action_violations(COUNCIL, NOTICED, "notice", START - timedelta(days=days))
    assert list_codes(findings) == (["notice"] if short else [])
    assert all(f"通知期还差 {short} 天" in finding.words for finding in findings)


def test_notice_days_are_counted_in_local_time():
    posted_at = START.replace(hour=23) - timedelta(days=4)  # 7:00 of the next day in local time
    assert list_meeting_action_violations(COUNCIL, NOTICED, "notice", posted_at) == []
    assert list_codes(list_meeting_action_violations(COUNCIL, NOTICED, "notice", posted_at + timedelta(days=1))) == [
        "notice"
    ]


def test_opening_requires_a_timely_notice():
    assert list_meeting_action_violations(COUNCIL, NOTICED, "open", START) == []
    assert list_codes(list_meeting_action_violations(COUNCIL, replace(NOTICED, notices=()), "open", START)) == [
        "posted"
    ]

    late_state = replace(NOTICED, notices=(PostedNotice(START - timedelta(days=1), "东门"),))
    violations = list_meeting_action_violations(COUNCIL, late_state, "open", START)
    assert "通知期还差 2 天：须提前 3 天通知，最早可于 11月26日 召开。" in violations[0].words

    assert list_codes(list_meeting_action_violations(COUNCIL, replace(NOTICED, entitled=0), "open", START)) == [
        "entitled"
    ]
    assert list_codes(list_meeting_action_violations(COUNCIL, NOTICED, "open", START - timedelta(hours=4))) == ["early"]
    assert list_codes(list_meeting_action_violations(COUNCIL, build_meeting_state(), "open", START)) == ["phase"]
    assert list_codes(list_meeting_action_violations(COUNCIL, replace(NOTICED, items={}), "open", START)) == ["agenda"]


def test_hearing_requires_enough_representatives_and_a_third_affected():
    def build_roll(count, affected):
        return {f"r{index}": RollLineState("representative", affected=index < affected) for index in range(count)}

    posted_at = START - timedelta(days=15)
    assert list_meeting_action_violations(HEARING, replace(NOTICED, roll=build_roll(15, 5)), "notice", posted_at) == []

    violations = list_meeting_action_violations(HEARING, replace(NOTICED, roll=build_roll(15, 4)), "notice", posted_at)
    assert list_codes(violations) == ["affected"]

    violations = list_meeting_action_violations(HEARING, replace(NOTICED, roll=build_roll(12, 5)), "notice", posted_at)
    assert violations[0].words == "代表还差 3 人：至少需 15 人，名单现有 12 人。"


def test_vote_requires_an_announced_item_material_and_a_quorum():
    state = mark_seats_left(build_meeting_state(16), "s0", "s1", "s2", at=minutes_after_start(42))

    assert list_meeting_action_violations(COUNCIL, state, "vote", minutes_after_start(41), 1) == []
    assert list_codes(list_meeting_action_violations(COUNCIL, state, "vote", minutes_after_start(43), 1)) == ["quorum"]
    assert list_codes(list_meeting_action_violations(COUNCIL, state, "vote", minutes_after_start(41), 2)) == ["item"]

    closed_state = replace(state, phase=MeetingPhase.HELD)
    assert list_codes(list_meeting_action_violations(COUNCIL, closed_state, "vote", minutes_after_start(41), 1)) == [
        "phase"
    ]

    talk = replace(COUNCIL, majority=None)
    assert list_codes(list_meeting_action_violations(talk, state, "vote", minutes_after_start(41), 1)) == ["no_votes"]

    for item, code in (
        (AgendaItemState("路灯", purpose="hear"), "purpose"),
        (AgendaItemState("路灯", unannounced=True), "unannounced"),
        (AgendaItemState("路灯", disposition="定了"), "settled"),
    ):
        violations = list_meeting_action_violations(
            COUNCIL, replace(state, items={1: item}), "vote", minutes_after_start(41), 1
        )
        assert list_codes(violations) == [code]

    material_missing = replace(state, material_by=date(2026, 11, 19))
    assert list_codes(
        list_meeting_action_violations(COUNCIL, material_missing, "vote", minutes_after_start(41), 1)
    ) == ["material"]

    material_sent = replace(material_missing, items={1: AgendaItemState("路灯", material_at=START - timedelta(days=5))})
    assert list_meeting_action_violations(COUNCIL, material_sent, "vote", minutes_after_start(41), 1) == []


def test_closing_minutes_and_resolutions_each_require_their_phase():
    state = build_meeting_state()

    assert list_codes(list_meeting_action_violations(COUNCIL, state, "close", minutes_after_start(60))) == ["unsettled"]

    settled_state = replace(state, items={1: AgendaItemState("路灯", disposition="换")})
    assert list_meeting_action_violations(COUNCIL, settled_state, "close", minutes_after_start(60)) == []
    assert list_codes(
        list_meeting_action_violations(COUNCIL, settled_state, "post_minutes", minutes_after_start(60))
    ) == ["phase"]

    held_state = replace(settled_state, phase=MeetingPhase.HELD, minutes_by=date(2026, 12, 1))
    assert list_meeting_action_violations(COUNCIL, held_state, "post_minutes", minutes_after_start(60)) == []

    late_violations = list_meeting_action_violations(COUNCIL, held_state, "post_minutes", START + timedelta(days=9))
    assert [(violation.code, violation.blocks) for violation in late_violations] == [("late", False)]
    assert "纪要已逾期 2 天" in late_violations[0].words

    require_no_blocking_violations(late_violations)  # late minutes are better than none
    assert list_codes(list_meeting_action_violations(COUNCIL, held_state, "confirm", minutes_after_start(90))) == [
        "minutes"
    ]

    confirmed_state = replace(held_state, phase=MeetingPhase.CONFIRMED)
    assert list_codes(
        list_meeting_action_violations(COUNCIL, confirmed_state, "post_minutes", minutes_after_start(90))
    ) == ["confirmed"]
    assert list_codes(list_meeting_action_violations(COUNCIL, confirmed_state, "confirm", minutes_after_start(90))) == [
        "confirmed"
    ]
    assert list_meeting_action_violations(COUNCIL, confirmed_state, "post_resolution", minutes_after_start(90)) == []
    assert list_codes(list_meeting_action_violations(COUNCIL, state, "post_resolution", minutes_after_start(90))) == [
        "phase"
    ]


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
    assert Procedure("x", date(2000, 1, 1), "", "", "", sources={"quorum": "某规定"}).source("quorum") == "某规定"
    assert HEARING.source("notice_days") == "local"


@app_event_types._claimed.override()
def test_a_verb_belongs_to_one_app_and_never_to_two():
    register_event_types(["sung"], "choir")
    register_event_types(["sung"], "choir")
    for verbs, app in ((["sung"], "band"), (["called"], "choir")):
        with pytest.raises(ValueError, match="is taken by"):
            register_event_types(verbs, app)


def test_an_empty_list_of_a_hearing_is_not_also_short_of_affected_people():
    violations = list_meeting_action_violations(HEARING, NOTICED, "notice", START - timedelta(days=15))
    assert list_codes(violations) == ["representatives"]


def test_a_meeting_that_is_over_is_not_closed_again_and_a_talk_posts_no_resolution():
    held_state = build_meeting_state(phase=MeetingPhase.HELD)
    assert list_codes(list_meeting_action_violations(COUNCIL, held_state, "close", minutes_after_start(60))) == [
        "phase"
    ]

    talk = replace(COUNCIL, majority=None)
    assert list_codes(list_meeting_action_violations(talk, held_state, "post_resolution", minutes_after_start(60))) == [
        "no_votes"
    ]


@pytest.mark.parametrize(
    ("powers", "act", "allowed"),
    [
        ("all", "resolve", True),
        ("delegated", "resolve", False),
        ("advises", "vote", True),
        ("advises", "resolve", False),
    ],
)
def test_only_the_assembly_decides_a_village_charter_but_the_party_may_vote_on_it(powers, act, allowed):
    item = AgendaItemState("章程", subject="charter", party_on=date(2026, 11, 1), mandate_until=date(2027, 1, 1))
    findings = list_meeting_action_violations(
        replace(COUNCIL, powers=powers, held_in="village"), build_meeting_state(items={1: item}), act, START, 1
    )

    assert list_codes(findings) == ([] if allowed else ["powers"])
