"""How long a matter's clock may be paused, how its deadline moves, and when it is escalated as late.

A moment is a day of March and a time, such as `03T12:00`. An opened matter is due at `10T00:00`.

The action that writes a "paused" or "resumed" entry computes the matter's new deadline and passes it as `due`, and the
rules here check it. If the entry also has `days`, the new dates of the promises, then the end of the nearest of those
becomes the deadline instead.
"""

from __future__ import annotations

from datetime import date

import pytest

from mulin.core.refusals import Refusal
from tests.apps.voice.matter_states import apply_entry, build_march_moment, build_opened_state, build_promised_state


def pause_clock(state, until, at="03T12:00", **payload):
    """Pause the clock until the end of day `until` of March."""
    return apply_entry(state, "paused", at, until=f"2026-03-{until:02}", **payload)


def test_a_pause_lasts_at_least_until_the_end_of_today():
    state = pause_clock(build_opened_state(), until=3, at="03T23:59:59")
    assert state.paused_days == 1

    with pytest.raises(Refusal, match="不能早于今天"):
        pause_clock(build_opened_state(), until=3, at="04T00:00")


def test_all_pauses_together_keep_to_the_limit_of_the_class():
    """A pause uses the days from its start to `until`, both included. Resuming later than that uses no more."""
    # The first pause, on 3 and 4 March, uses two of the seven days. The other five would last from the 6th to the 10th.
    state = pause_clock(build_opened_state(pause_days=7), until=4)
    state = apply_entry(state, "resumed", "05T00:00")
    with pytest.raises(Refusal, match="最多挂起 7 天，剩余 5 天，最晚可挂起至 2026-03-10"):
        pause_clock(state, until=11, at="06T12:00")

    one_day_left = apply_entry(pause_clock(state, until=9, at="06T12:00"), "resumed", "12T00:00")
    no_days_left = apply_entry(pause_clock(state, until=10, at="06T12:00"), "resumed", "12T00:00")
    assert one_day_left.paused_days == 6  # 2, and 4 from the 6th to the 9th
    assert no_days_left.paused_days == 7  # 2, and 5 from the 6th to the 10th

    # A third pause begins on the 12th, so a single day would also end it on the 12th.
    for used_state, message in ((one_day_left, "剩余 1 天，最晚可挂起至 2026-03-12"), (no_days_left, "已达上限")):
        with pytest.raises(Refusal, match=message):
            pause_clock(used_state, until=20, at="12T12:00")


def test_a_pause_never_brings_the_deadline_forward():
    for due in ("10T00:00", "13T00:00"):
        state = pause_clock(build_opened_state(), until=5, due=build_march_moment(due))
        assert state.due == build_march_moment(due)
        assert state.unpaused_due == build_march_moment("10T00:00")
        assert state.paused_at == build_march_moment("03T12:00")

    with pytest.raises(Refusal, match="不能使办理时限提前"):
        pause_clock(build_opened_state(), until=5, due=build_march_moment("09T23:59:59"))


def test_a_pause_broken_off_counts_the_days_it_took_and_leaves_a_deadline_between_the_old_and_the_extended_one():
    state = pause_clock(build_opened_state(), until=9, due=build_march_moment("17T00:00"))
    for accepted_due, refused_due in (("10T00:00", "09T23:59:59"), ("17T00:00", "17T00:00:01")):
        resumed_state = apply_entry(state, "resumed", "05T09:00", due=build_march_moment(accepted_due))
        assert (resumed_state.due, resumed_state.paused_days) == (build_march_moment(accepted_due), 2)
        assert (resumed_state.paused_until, resumed_state.paused_at, resumed_state.unpaused_due) == (None, None, None)
        with pytest.raises(Refusal, match="计算有误"):
            apply_entry(state, "resumed", "05T09:00", due=build_march_moment(refused_due))


def test_a_pause_that_ran_out_keeps_the_extended_deadline_and_all_its_days():
    """Only a resumption before the pause is over can shorten the deadline, so this one's `due` is ignored."""
    paused_state = pause_clock(build_opened_state(), until=9, due=build_march_moment("17T00:00"))

    resumed_state = apply_entry(paused_state, "resumed", "10T00:00", due=build_march_moment("12T00:00"))

    assert (resumed_state.due, resumed_state.paused_days) == (build_march_moment("17T00:00"), 7)


def test_entries_without_a_deadline_move_the_clock_by_the_time_itself():
    state = pause_clock(build_opened_state(), until=5)
    assert state.due == build_march_moment("12T12:00")  # paused for two and a half days

    resumed_state = apply_entry(state, "resumed", "04T18:00")
    assert resumed_state.due == build_march_moment("11T06:00")  # paused for 30 hours


def test_a_pause_moves_each_promise_and_remembers_its_day():
    promised_state = build_promised_state(6, 20)  # promises for 6 and 20 March
    near_id, far_id = "6", "20"
    unchanged_deadline = build_march_moment("07T00:00")  # the end of 6 March

    # A pause of three days moves both promises by three days, and the nearer one sets the deadline.
    moved_days = {near_id: "2026-03-09", far_id: "2026-03-23"}
    state = pause_clock(promised_state, until=5, due=unchanged_deadline, days=moved_days)

    assert state.due == build_march_moment("10T00:00")  # the end of 9 March
    assert [promise.unpaused_due for promise in state.commitments] == [date(2026, 3, 6), date(2026, 3, 20)]

    # Resuming after one day brings the near promise back to 7 March. The far one is not named, and keeps its moved day.
    resumed_state = apply_entry(state, "resumed", "04T12:00", due=None, days={near_id: "2026-03-07"})
    assert resumed_state.due == build_march_moment("08T00:00")  # the end of 7 March
    assert [(promise.due.day, promise.unpaused_due) for promise in resumed_state.commitments] == [(7, None), (23, None)]


def test_lateness_is_escalated_after_the_deadline_one_step_at_a_time():
    escalated_state = apply_entry(build_opened_state(), "late_told", "10T00:00", step=1)
    assert escalated_state.escalation_steps == 1

    escalated_twice_state = apply_entry(escalated_state, "late_told", "13T00:00", step=2)
    assert escalated_twice_state.escalation_steps == 2

    for state, at, step in (
        (build_opened_state(), "09T23:59:59", 1),
        (escalated_state, "13T00:00", 1),
        (escalated_state, "13T00:00", 3),
    ):
        with pytest.raises(Refusal, match="逾期"):
            apply_entry(state, "late_told", at, step=step)

    paused_state = pause_clock(escalated_state, until=20, at="11T12:00")
    assert paused_state.escalation_steps == 0


def test_the_clock_of_a_matter_that_waits_for_a_meeting_is_not_paused():
    explained_state = apply_entry(build_promised_state(6), "explained", window_ends=build_march_moment("11T00:00"))
    meeting_level = 3  # a matter that is reopened at this highest level has to be taken up by a meeting
    waiting_state = apply_entry(
        explained_state, "reopened", level=meeting_level, holder="街道", due=build_march_moment("30T00:00")
    )
    with pytest.raises(Refusal, match="未在计时"):
        pause_clock(waiting_state, until=20)
