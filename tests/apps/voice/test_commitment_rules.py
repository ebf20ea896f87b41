"""Which day is a matter's deadline while promises are made, moved and kept, and while voices join it."""

from __future__ import annotations

from datetime import date

import pytest

from mulin.core.refusals import Refusal
from tests.apps.voice.matter_states import march, opened, promised, step

NEAREST = {"clock": "nearest"}


def deliver(state, name):
    return step(state, "delivered", id=name, window_ends=march("11T00:00"), **NEAREST)


def test_the_nearest_open_promise_is_the_clock():
    state = promised(20, 6, 12)
    assert (state.due, deliver(state, "6").due) == (march("07T00:00"), march("13T00:00"))
    assert step(state, "released", id="6", due=march("30T00:00")).due == march("13T00:00")
    assert step(promised(6), "released", id="6", due=march("30T00:00")).due == march("30T00:00")


def test_earlier_entries_went_by_the_farthest_promise_until_one_was_missed():
    state = promised(20, 6, clock="")
    assert (state.due, step(state, "missed", **NEAREST).due) == (march("21T00:00"), march("07T00:00"))


def test_a_day_is_brought_forward_by_at_least_one():
    state = step(promised(6), "brought_forward", id="6", due="2026-03-05", **NEAREST)
    assert (state.due, state.promises[0].first) == (march("06T00:00"), date(2026, 3, 6))

    with pytest.raises(Refusal, match="须早于原承诺日期"):
        step(promised(6), "brought_forward", id="6", due="2026-03-06")


@pytest.mark.parametrize(("which", "same", "days"), [({"id": "6"}, 6, [7, 20]), ({}, 20, [21, 21])])
def test_a_later_day_counts_only_once_it_is_agreed(which, same, days):
    with pytest.raises(Refusal, match="须晚于原承诺日期"):
        step(promised(6, 20), "date_proposed", due=f"2026-03-{same:02}", **which)

    proposed_state = step(promised(6, 20), "date_proposed", due=f"2026-03-{days[0]:02}", **which)

    assert (proposed_state.due, proposed_state.asked_day) == (march("07T00:00"), date(2026, 3, days[0]))

    agreed_state, refused_state = (
        step(proposed_state, verb, **which, **NEAREST) for verb in ("date_agreed", "date_refused")
    )
    assert ([promise.due.day for promise in agreed_state.promises], agreed_state.due) == (
        days,
        march(f"{days[0] + 1:02}T00:00"),
    )
    assert (agreed_state.asked_day, refused_state.asked_day, refused_state.due) == (None, None, march("07T00:00"))


def test_a_day_that_was_asked_for_lapses_when_a_pause_reaches_it():
    (promise,) = step(promised(6), "date_proposed", id="6", due="2026-03-09").promises
    assert [promise.with_due_date(date(2026, 3, day)).wanted for day in (8, 9)] == [date(2026, 3, 9), None]
    assert promise.with_due_date(date(2026, 3, 8)).with_due_date(date(2026, 3, 6)).first is None


def test_a_milestone_beyond_the_units_own_reach_waits_for_a_yes():
    assert step(opened(), "milestone", text="立项", due="2026-03-25").due == march("26T00:00")
    proposed_state = step(opened(), "milestone", text="立项", due="2026-03-25", until="2026-03-15")
    assert (proposed_state.due, step(proposed_state, "date_agreed").due) == (march("16T00:00"), march("26T00:00"))


def test_a_later_end_starts_the_telling_anew_and_an_earlier_one_does_not():
    told = step(promised(6), "late_told", "08T00:00", step=1)
    later = step(step(told, "date_proposed", id="6", due="2026-03-07"), "date_agreed", id="6", **NEAREST)
    assert (later.told, step(told, "brought_forward", id="6", due="2026-03-05", **NEAREST).told) == (0, 1)


def test_the_result_is_judged_until_the_window_ends():
    state = deliver(promised(6), "6")
    payload = {"voice": "a", "heard": True, "solved": True, "satisfied": 4}

    assert (state.due, list(step(state, "judged", "10T23:59:59", **payload).judged)) == (None, ["a"])

    with pytest.raises(Refusal, match="本轮评价已结束"):
        step(state, "judged", "11T00:00", **payload)


@pytest.mark.parametrize(("satisfied", "pleased"), [(3, 0), (4, 1)])
def test_four_of_five_count_as_pleased(satisfied, pleased):
    state = step(deliver(promised(6), "6"), "judged", voice="a", heard=True, solved=True, satisfied=satisfied)
    (settled_round,) = step(state, "settled", outcome="solved").rounds
    assert (settled_round.asked, settled_round.judged, settled_round.yes, settled_round.pleased) == (1, 1, 1, pleased)


def test_the_first_answer_is_measured_against_the_end_that_held_before_it():
    (running_round,) = step(promised(20), "progress", "05T12:00").rounds
    assert (running_round.answered_at, running_round.answer_due) == (march("03T12:00"), march("10T00:00"))


def link(state, recorded_at, **payload):
    return step(state, "linked", voice="b", recorded_at=march(recorded_at), **payload)


def test_the_oldest_voice_starts_the_clock_and_never_makes_it_later():
    with_older_voice = link(opened(), "01T12:00")
    with_newer_voice = link(opened(), "03T09:00")

    assert (with_older_voice.clock_start, with_older_voice.due) == (march("01T12:00"), march("09T00:00"))
    assert (with_newer_voice.clock_start, with_newer_voice.due) == (march("02T12:00"), march("10T00:00"))
    assert link(promised(6), "01T12:00").due == march("07T00:00")
    for due in ("08T00:00", "10T00:00"):
        assert link(opened(), "01T12:00", due=march(due)).due == march(due)

    with pytest.raises(Refusal, match="不能推迟办理时限"):
        link(opened(), "01T12:00", due=march("10T00:00:01"))


def test_taking_a_voice_out_never_starts_the_clock_earlier():
    def unlink(start):
        return step(link(opened(), "01T12:00"), "unlinked", voice="b", clock_start=march(start), due=march("10T00:00"))

    for start in ("01T12:00", "02T12:00"):
        assert (unlink(start).clock_start, unlink(start).due) == (march(start), march("10T00:00"))
    with pytest.raises(Refusal, match="不能使办理时限提前"):
        unlink("01T11:59:59")


def test_a_reopened_matter_has_a_new_clock_and_all_its_days_of_pause_again():
    state = step(step(promised(6), "paused", until="2026-03-05"), "resumed", "06T00:00")
    reopened_state = step(deliver(state, "6"), "reopened", "08T09:00", level=1, holder="居委会", due=march("16T00:00"))

    assert (state.paused_days, reopened_state.paused_days, reopened_state.round) == (3, 0, 2)
    assert (reopened_state.clock_start, reopened_state.due, reopened_state.window_ends) == (
        march("08T09:00"),
        march("16T00:00"),
        None,
    )


def test_no_later_day_is_asked_for_once_it_is_explained_that_it_cannot_be_done():
    explained_state = step(promised(6), "explained", window_ends=march("11T00:00"))
    with pytest.raises(Refusal, match="无法修改日期"):
        step(explained_state, "date_proposed", id="6", due="2026-03-20")


def test_who_promised_stays_an_owner_after_her_promise_is_released():
    state = step(promised(6), "released", id="6", due=march("30T00:00"))
    assert (state.promises, state.released, state.owners) == ((), {"6"}, {"物业"})
