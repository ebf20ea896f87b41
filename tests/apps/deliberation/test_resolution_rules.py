"""The dates of a resolution that was passed on the evening of 24 November and is posted until 9 December."""

from __future__ import annotations

from datetime import UTC, date, datetime

import pytest

from mulin.apps.deliberation.rules import resolution
from mulin.core.records.writing import EntryData
from mulin.core.refusals import Refusal


def parse_local_time(text):
    return datetime.fromisoformat(f"2026-{text}+08:00").astimezone(UTC)


def apply_entry(state, verb, at="11-25T10:00", **facts):
    return resolution.apply_resolution_entry(state, EntryData(verb, "login:x", "", parse_local_time(at), facts))


def build_passed_state(due="2026-12-01", budget=0, passed_at="11-24T19:30"):
    facts = {
        "text": "装灯",
        "meeting": "M",
        "motion": "m",
        "passed_at": str(parse_local_time(passed_at)),
        "matters": [],
    }
    state = apply_entry(None, "resolution_passed", **facts)
    return apply_entry(state, "duty_set", duty="d", owner="物业", number="", what="装灯", due=due, budget=budget)


def build_posted_state(at="11-24T20:00", **duty):
    return apply_entry(
        build_passed_state(**duty),
        "resolution_posted",
        where="北门",
        posted_at=str(parse_local_time(at)),
        until="2026-12-09",
    )


def test_a_duty_is_due_no_earlier_than_the_day_of_the_vote_and_costs_nothing_or_more():
    duty = build_passed_state("2026-11-24", passed_at="11-24T00:30").duties["d"]
    assert (duty.due, duty.budget) == (date(2026, 11, 24), 0)

    funded_duty = build_passed_state(budget=500_00).duties["d"]
    assert funded_duty.budget == 500_00

    for mistake, message in (({"due": "2026-11-23"}, "不能早于决议通过"), ({"budget": -1}, "不能为负数")):
        with pytest.raises(Refusal, match=message):
            build_passed_state(passed_at="11-24T00:30", **mistake)


@pytest.mark.parametrize(
    ("accepted", "refused"), [("11-24T19:30", "11-24T19:29:59"), ("11-25T10:00", "11-25T10:00:01")]
)
def test_posting_time_lies_between_the_vote_and_now(accepted, refused):
    assert build_posted_state(accepted).posted_at == parse_local_time(accepted)
    with pytest.raises(Refusal, match="张贴时间"):
        build_posted_state(refused)


def test_it_comes_into_force_on_the_day_the_posting_is_over():
    state_in_force = apply_entry(build_posted_state(), "resolution_in_force", "12-09T00:00")
    assert state_in_force.in_force_at == parse_local_time("12-09T00:00")

    for state, at, message in (
        (build_posted_state(), "12-08T23:59:59", "至 12月9日 届满"),
        (build_passed_state(), "12-31T10:00", "先张贴公示"),
    ):
        with pytest.raises(Refusal, match=message):
            apply_entry(state, "resolution_in_force", at)


def test_it_comes_into_force_only_once():
    state = apply_entry(build_posted_state(), "resolution_in_force", "12-09T10:00")

    with pytest.raises(Refusal, match="先张贴公示"):
        apply_entry(state, "resolution_in_force", "12-10T10:00")


def test_every_objection_is_answered_before_it_comes_into_force():
    state = build_posted_state()
    for order in (1, 2):
        state = apply_entry(
            state, "objection_raised", order=order, text={"sealed": ""}, channel="web", due="2026-12-02"
        )

    assert state.objections[1].due_on == date(2026, 12, 2)

    for order, unanswered_count in ((2, 2), (1, 1)):
        with pytest.raises(Refusal, match=f"还有 {unanswered_count} 条异议"):
            apply_entry(state, "resolution_in_force", "12-09T10:00")
        state = apply_entry(state, "objection_answered", order=order, reason="查过了", upheld=False)

    state = apply_entry(state, "resolution_in_force", "12-09T10:00")
    assert state.state == "in_force"


@pytest.mark.parametrize(
    ("in_force_at", "first_day_in_force", "day_before"),
    [(None, "2026-12-09", "2026-12-08"), ("12-15T00:30", "2026-12-15", "2026-12-14")],
    ids=["still_posted", "put_in_force_late"],
)
def test_only_a_due_date_before_entry_into_force_is_postponed_and_only_to_a_day_in_force(
    in_force_at, first_day_in_force, day_before
):
    def put_off(old_due, due):
        state = build_posted_state(due=old_due)
        if in_force_at:
            state = apply_entry(state, "resolution_in_force", in_force_at)
        state = apply_entry(state, "duty_put_off", duty="d", due=due)
        return state.duties["d"].due

    # Nobody could meet a due date that precedes the resolution's first day in force, so such a date may be moved.
    assert put_off(old_due=day_before, due=first_day_in_force) == date.fromisoformat(first_day_in_force)

    # The old date could have been met.
    with pytest.raises(Refusal, match="不能修改分工和时限"):
        put_off(old_due=first_day_in_force, due="2026-12-31")

    # The new date is still too early.
    with pytest.raises(Refusal, match="不能修改分工和时限"):
        put_off(old_due="2026-12-01", due=day_before)
