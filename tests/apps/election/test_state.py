"""What follows from an election's entries: its phase, its open seats and its next deadline.

Election day (`DAY`) is 20 December 2026. Twenty voters fill three seats, and more than half of them must take part.
In `build_elected_state` the candidates A, W and C have won the seats; in `build_state_with_open_seat` only A and W.

By default, the voter list is due 20 days before the election. Objections to it may be made for 5 days after it is
posted, and each must be ruled on within 3 days. The handover is due 10 days after election day.
"""

from __future__ import annotations

import pytest

from mulin.apps.election.rules import fold
from mulin.apps.election.rules.defaults import SHIPPED
from mulin.core.records.writing import EntryData
from mulin.core.refusals import Refusal
from tests.apps.election.states import (
    DAY,
    apply_entry,
    begin_count,
    begin_offices,
    build_elected_state,
    build_opened_state,
    build_ready_state,
    build_state_with_open_seat,
    iso,
    moment,
    post_notice,
    print_ballots,
    withdraw_candidates,
)


def build_state_with_objections(*days):
    """Post the voter list, and record an objection on each of the days; they are numbered from 1 in that order."""
    state = post_notice(build_opened_state(), "list", "2026-11-30")
    for day in days:
        state = apply_entry(state, "list_objected", on=day)
    return state


@pytest.mark.parametrize(
    ("build_state", "phase", "open_seats"),
    [
        (build_ready_state, "preparing", 3),
        (lambda: print_ballots(build_ready_state()), "voting", 3),
        (lambda: begin_count(build_ready_state(), issued=11), "counting", 3),
        (lambda: begin_count(build_ready_state(), issued=10), "preparing", 3),  # 10 of 20 is no quorum
        (build_state_with_open_seat, "open", 1),
        (lambda: print_ballots(build_state_with_open_seat()), "voting", 1),
        (build_elected_state, "elected", 0),
        (lambda: withdraw_candidates(build_elected_state(), "C"), "open", 1),
        (lambda: begin_offices(build_elected_state()), "done", 0),
        (lambda: apply_entry(build_ready_state(), "election_cancelled", reason="台风"), "cancelled", 3),
    ],
)
def test_the_phase_and_the_open_seats_follow_from_the_entries(build_state, phase, open_seats):
    state = build_state()
    assert (state.phase, state.open_seats) == (phase, open_seats)


@pytest.mark.parametrize(
    ("build_state", "due_on"),
    [
        pytest.param(build_opened_state, "2026-11-30", id="the list hangs twenty days before"),
        pytest.param(lambda: build_opened_state(list_days=25), "2026-11-25", id="or as the place says"),
        pytest.param(lambda: build_opened_state("party"), "2026-12-20", id="a branch posts no list"),
        pytest.param(build_state_with_objections, "2026-12-20", id="then comes election day"),
        # The earlier objection is of 1 December, and its ruling is due 3 days later.
        pytest.param(
            lambda: build_state_with_objections("2026-12-04", "2026-12-01"), "2026-12-04", id="the oldest objection"
        ),
        # With that one (number 2) ruled on, the objection of 4 December is left, again plus 3 days.
        pytest.param(
            lambda: apply_entry(
                build_state_with_objections("2026-12-04", "2026-12-01"), "list_ruled", order=2, upheld=False
            ),
            "2026-12-07",
            id="the objection that is left",
        ),
        pytest.param(
            lambda: begin_offices(build_elected_state(), "2026-12-23"),
            "2026-12-30",
            id="hand-over counts from the vote",
        ),
        pytest.param(lambda: begin_offices(build_elected_state(handover_days=0)), None, id="no hand-over is asked for"),
        pytest.param(
            lambda: apply_entry(begin_offices(build_elected_state()), "work_handed_over", on=DAY),
            None,
            id="handed over",
        ),
        pytest.param(
            lambda: apply_entry(build_opened_state(), "election_cancelled", reason="台风"), None, id="cancelled"
        ),
    ],
)
def test_the_next_deadline_follows_from_the_entries(build_state, due_on):
    expected_day = iso(due_on) if due_on else None
    assert build_state().due_on == expected_day


def test_objections_run_from_the_first_day_that_the_list_hung():
    assert build_opened_state().objections_until is None

    state = post_notice(build_opened_state(), "day", "2026-11-01")
    state = post_notice(state, "list", "2026-11-30")
    state = post_notice(state, "list", "2026-12-10")
    assert state.objections_until == iso("2026-12-05")  # 30 November plus 5 days
    assert post_notice(state, "list", "2026-11-28").objections_until == iso("2026-12-03")  # 28 November plus 5 days
    assert post_notice(build_opened_state("party"), "list").objections_until is None  # a branch has no such period


def test_a_fold_takes_every_entry_after_the_first_and_passes_over_others():
    opening_facts = {
        "rules": SHIPPED["villagers"].facts(),
        "seats": {"member": 3},
        "starts_at": str(moment(DAY)),
        "room": "礼堂",
    }
    entries = [("election_opened", opening_facts), ("box_added", {"box": 1, "mobile": True}), ("redacted", {})]
    state = fold.compute_election_state([EntryData(verb, "system", "", moment(DAY), fact) for verb, fact in entries])

    assert (state.day, state.room, state.seats, state.boxes) == (iso(DAY), "礼堂", {"member": 3}, {1: True})


def test_nothing_but_the_handover_follows_the_end():
    for state in (
        begin_offices(build_elected_state()),
        apply_entry(build_ready_state(), "election_cancelled", reason="台风"),
    ):
        with pytest.raises(Refusal, match="已结束"):
            post_notice(state, "day")
