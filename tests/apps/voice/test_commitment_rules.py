"""Which day is a matter's deadline while promises are made, moved and kept, and while voices join it.

A matter's state is computed by applying its log entries, and a voice is a resident's report that belongs to it. Moments
are in March 2026: "02T12:00" is noon on the 2nd. A deadline is the midnight after its day, so that of 6 March is
"07T00:00". `apply_entry` dates an entry "03T12:00" unless it is given another moment.

`build_opened_state()` is a matter with the voice "a". Its clock started at "02T12:00", and it is due seven days later,
at "10T00:00". `build_promised_state(20, 6)` adds promises for 20 and 6 March, with the ids "20" and "6".
"""

from __future__ import annotations

from datetime import date

import pytest

from mulin.core.dates import end_of_day
from mulin.core.refusals import Refusal
from tests.apps.voice.matter_states import apply_entry, build_march_moment, build_opened_state, build_promised_state

# The nearest open promise sets a matter's deadline, but in earlier releases the farthest one did. Stored entries must
# keep their meaning, so an entry that follows the present rule says so with this marker. `build_promised_state` puts it
# on its promises, unless it is called with `clock=""`.
NEAREST_DEADLINE_MARKER = {"clock": "nearest"}


def deliver_promise(state, promise_id):
    return apply_entry(
        state, "delivered", id=promise_id, window_ends=build_march_moment("11T00:00"), **NEAREST_DEADLINE_MARKER
    )


def test_nearest_open_promise_sets_the_deadline():
    state = build_promised_state(20, 6, 12)
    assert state.due == build_march_moment("07T00:00")
    assert deliver_promise(state, "6").due == build_march_moment("13T00:00")

    released_state = apply_entry(state, "released", id="6", due=build_march_moment("30T00:00"))
    assert released_state.due == build_march_moment("13T00:00")


def test_releasing_the_only_promise_sets_the_given_deadline():
    state = apply_entry(build_promised_state(6), "released", id="6", due=build_march_moment("30T00:00"))
    assert state.due == build_march_moment("30T00:00")


def test_in_entries_of_earlier_releases_the_farthest_promise_counts_until_one_is_missed():
    state = build_promised_state(20, 6, clock="")
    # A scheduled job writes this entry when such a matter has missed a promise.
    missed_state = apply_entry(state, "missed", **NEAREST_DEADLINE_MARKER)

    assert state.due == build_march_moment("21T00:00")
    assert missed_state.due == build_march_moment("07T00:00")


def test_a_day_is_brought_forward_by_at_least_one():
    state = apply_entry(build_promised_state(6), "brought_forward", id="6", due="2026-03-05", **NEAREST_DEADLINE_MARKER)
    assert state.due == build_march_moment("06T00:00")
    assert state.commitments[0].original_due == date(2026, 3, 6)

    with pytest.raises(Refusal, match="须早于原承诺日期"):
        apply_entry(build_promised_state(6), "brought_forward", id="6", due="2026-03-06")


def test_a_promise_is_postponed_by_at_least_one_day():
    with pytest.raises(Refusal, match="须晚于原承诺日期"):
        apply_entry(build_promised_state(6, 20), "date_proposed", id="6", due="2026-03-06")


def test_a_later_day_counts_only_once_it_is_agreed():
    proposed_state = apply_entry(build_promised_state(6, 20), "date_proposed", id="6", due="2026-03-07")
    assert proposed_state.due == end_of_day(date(2026, 3, 6))
    assert proposed_state.latest_requested_day == date(2026, 3, 7)

    agreed_state = apply_entry(proposed_state, "date_agreed", id="6", **NEAREST_DEADLINE_MARKER)
    assert [promise.due for promise in agreed_state.commitments] == [date(2026, 3, 7), date(2026, 3, 20)]
    assert agreed_state.due == end_of_day(date(2026, 3, 7))
    assert agreed_state.latest_requested_day is None

    refused_state = apply_entry(proposed_state, "date_refused", id="6", **NEAREST_DEADLINE_MARKER)
    assert refused_state.due == end_of_day(date(2026, 3, 6))
    assert refused_state.latest_requested_day is None


def test_a_request_that_names_no_promise_must_ask_for_a_day_after_the_last_one():
    with pytest.raises(Refusal, match="须晚于原承诺日期"):
        apply_entry(build_promised_state(6, 20), "date_proposed", due="2026-03-20")


def test_a_request_that_names_no_promise_moves_all_of_them_once_it_is_agreed():
    """Earlier releases wrote such requests."""
    proposed_state = apply_entry(build_promised_state(6, 20), "date_proposed", due="2026-03-21")
    assert proposed_state.due == end_of_day(date(2026, 3, 6))
    assert proposed_state.latest_requested_day == date(2026, 3, 21)

    agreed_state = apply_entry(proposed_state, "date_agreed", **NEAREST_DEADLINE_MARKER)
    assert [promise.due for promise in agreed_state.commitments] == [date(2026, 3, 21), date(2026, 3, 21)]
    assert agreed_state.due == end_of_day(date(2026, 3, 21))
    assert agreed_state.latest_requested_day is None

    refused_state = apply_entry(proposed_state, "date_refused", **NEAREST_DEADLINE_MARKER)
    assert refused_state.due == end_of_day(date(2026, 3, 6))
    assert refused_state.latest_requested_day is None


def test_a_day_that_was_asked_for_lapses_when_a_pause_reaches_it():
    """A pause moves each open promise by calling its `with_due_date`."""
    (promise,) = apply_entry(build_promised_state(6), "date_proposed", id="6", due="2026-03-09").commitments

    # The request for the 9th still stands if the promise moves to the 8th, but is needless if it moves to the 9th.
    assert promise.with_due_date(date(2026, 3, 8)).requested_due == date(2026, 3, 9)
    assert promise.with_due_date(date(2026, 3, 9)).requested_due is None


def test_a_promise_that_is_moved_back_to_its_first_day_no_longer_counts_as_moved():
    (promise,) = apply_entry(build_promised_state(6), "date_proposed", id="6", due="2026-03-09").commitments

    moved_back = promise.with_due_date(date(2026, 3, 8)).with_due_date(date(2026, 3, 6))

    assert moved_back.original_due is None


def test_milestone_beyond_the_units_own_limit_waits_for_approval():
    """A milestone that is further off than the unit may set by itself carries `until`, the latest day that it may set.

    That day is the deadline until the milestone's own day, `due`, is agreed.
    """
    unlimited_state = apply_entry(build_opened_state(), "milestone", text="立项", due="2026-03-25")
    assert unlimited_state.due == build_march_moment("26T00:00")

    proposed_state = apply_entry(build_opened_state(), "milestone", text="立项", due="2026-03-25", until="2026-03-15")
    assert proposed_state.due == build_march_moment("16T00:00")

    agreed_state = apply_entry(proposed_state, "date_agreed")
    assert agreed_state.due == build_march_moment("26T00:00")


def test_postponing_resets_the_escalation_but_bringing_forward_does_not():
    escalated_state = apply_entry(build_promised_state(6), "late_told", "08T00:00", step=1)

    proposed_state = apply_entry(escalated_state, "date_proposed", id="6", due="2026-03-07")
    postponed_state = apply_entry(proposed_state, "date_agreed", id="6", **NEAREST_DEADLINE_MARKER)
    advanced_state = apply_entry(
        escalated_state, "brought_forward", id="6", due="2026-03-05", **NEAREST_DEADLINE_MARKER
    )

    assert postponed_state.escalation_steps == 0
    assert advanced_state.escalation_steps == 1


def test_the_result_is_judged_until_the_window_ends():
    state = deliver_promise(build_promised_state(6), "6")
    payload = {"voice": "a", "heard": True, "solved": True, "satisfied": 4}
    judged_state = apply_entry(state, "judged", at="10T23:59:59", **payload)

    assert state.due is None
    assert list(judged_state.evaluations_by_voice) == ["a"]

    with pytest.raises(Refusal, match="本轮评价已结束"):
        apply_entry(state, "judged", at="11T00:00", **payload)


@pytest.mark.parametrize(("satisfied", "pleased"), [(3, 0), (4, 1)])
def test_four_of_five_count_as_pleased(satisfied, pleased):
    delivered_state = deliver_promise(build_promised_state(6), "6")
    state = apply_entry(delivered_state, "judged", voice="a", heard=True, solved=True, satisfied=satisfied)
    (settled_round,) = apply_entry(state, "settled", outcome="solved").rounds
    assert (settled_round.asked, settled_round.judged, settled_round.yes, settled_round.pleased) == (1, 1, 1, pleased)


def test_the_first_answer_is_measured_against_the_end_that_held_before_it():
    # The promise is the unit's first answer. The progress report is a later answer, which must not replace it.
    (running_round,) = apply_entry(build_promised_state(20), "progress", at="05T12:00").rounds

    assert running_round.answered_at == build_march_moment("03T12:00")  # when the promise was made
    # The promise moved the matter's deadline to 20 March, but the answer itself was due by the opening deadline.
    assert running_round.answer_due == build_march_moment("10T00:00")


def link_voice(state, recorded_at, **payload):
    """Add the voice "b", which was heard at `recorded_at`, to the matter."""
    return apply_entry(state, "linked", voice="b", recorded_at=build_march_moment(recorded_at), **payload)


def test_the_oldest_voice_starts_the_clock_and_never_makes_it_later():
    with_older_voice = link_voice(build_opened_state(), "01T12:00")
    with_newer_voice = link_voice(build_opened_state(), "03T09:00")

    # A voice that is one day older brings both the start and the deadline forward by one day.
    assert with_older_voice.clock_start == build_march_moment("01T12:00")
    assert with_older_voice.due == build_march_moment("09T00:00")
    assert with_newer_voice.clock_start == build_march_moment("02T12:00")
    assert with_newer_voice.due == build_march_moment("10T00:00")

    # A promised day is not moved.
    promised_state = link_voice(build_promised_state(6), "01T12:00")
    assert promised_state.due == build_march_moment("07T00:00")

    # An entry may state the new deadline as `due`. It is taken as it is, provided that it is not after the old one.
    for due in (build_march_moment("08T00:00"), build_march_moment("10T00:00")):
        linked_state = link_voice(build_opened_state(), "01T12:00", due=due)
        assert linked_state.due == due

    with pytest.raises(Refusal, match="不能推迟办理时限"):
        link_voice(build_opened_state(), "01T12:00", due=build_march_moment("10T00:00:01"))


def test_taking_a_voice_out_never_starts_the_clock_earlier():
    def unlink(start):
        return apply_entry(
            link_voice(build_opened_state(), "01T12:00"),
            "unlinked",
            voice="b",
            clock_start=build_march_moment(start),
            due=build_march_moment("10T00:00"),
        )

    for start in ("01T12:00", "02T12:00"):
        state = unlink(start)
        assert state.clock_start == build_march_moment(start)
        assert state.due == build_march_moment("10T00:00")

    with pytest.raises(Refusal, match="不能使办理时限提前"):
        unlink("01T11:59:59")


def test_a_reopened_matter_has_a_new_clock_and_all_its_days_of_pause_again():
    paused_state = apply_entry(build_promised_state(6), "paused", "03T12:00", until="2026-03-05")
    state = apply_entry(paused_state, "resumed", "06T00:00")
    reopened_state = apply_entry(
        deliver_promise(state, "6"),
        "reopened",
        "08T09:00",
        level=1,
        holder="居委会",
        due=build_march_moment("16T00:00"),
    )

    assert state.paused_days == 3  # the 3rd, 4th and 5th
    assert reopened_state.paused_days == 0
    assert reopened_state.round == 2
    assert reopened_state.clock_start == build_march_moment("08T09:00")
    assert reopened_state.due == build_march_moment("16T00:00")
    assert reopened_state.window_ends is None


def test_due_day_cannot_be_changed_after_the_matter_was_explained_as_unsolvable():
    explained_state = apply_entry(build_promised_state(6), "explained", window_ends=build_march_moment("11T00:00"))
    with pytest.raises(Refusal, match="无法修改日期"):
        apply_entry(explained_state, "date_proposed", id="6", due="2026-03-20")


def test_unit_stays_an_owner_after_its_promise_is_released():
    state = apply_entry(build_promised_state(6), "released", id="6", due=build_march_moment("30T00:00"))
    assert (state.commitments, state.released_commitment_ids, state.involved_units) == ((), {"6"}, {"物业"})
