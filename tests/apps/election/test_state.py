"""What follows from an election's entries: its phase, its open seats and its next deadline."""

from __future__ import annotations

import pytest

from mulin.apps.election.rules import fold
from mulin.apps.election.rules.defaults import SHIPPED
from mulin.core.records.writing import EntryData
from mulin.core.refusals import Refusal
from tests.apps.election.states import (
    DAY,
    counting,
    elected,
    hang,
    in_office,
    iso,
    moment,
    one_seat_open,
    opened,
    printed,
    ready,
    step,
    withdraw,
)


def objected(*days):
    state = hang(opened(), "list", "2026-11-30")
    for day in days:
        state = step(state, "list_objected", on=day)
    return state


@pytest.mark.parametrize(
    ("make", "phase", "open_seats"),
    [
        (ready, "preparing", 3),
        (lambda: printed(ready()), "voting", 3),
        (lambda: counting(ready(), 11), "counting", 3),
        (lambda: counting(ready(), 10), "preparing", 3),
        (one_seat_open, "open", 1),
        (lambda: printed(one_seat_open()), "voting", 1),
        (elected, "elected", 0),
        (lambda: withdraw(elected(), "C"), "open", 1),
        (lambda: in_office(elected()), "done", 0),
        (lambda: step(ready(), "election_cancelled", reason="台风"), "cancelled", 3),
    ],
)
def test_the_phase_and_the_open_seats(make, phase, open_seats):
    state = make()
    assert (state.phase, state.open_seats) == (phase, open_seats)


@pytest.mark.parametrize(
    ("make", "due_on"),
    [
        pytest.param(opened, "2026-11-30", id="the list hangs twenty days before"),
        pytest.param(lambda: opened(list_days=25), "2026-11-25", id="or as the place says"),
        pytest.param(lambda: opened("party"), "2026-12-20", id="a branch posts no list"),
        pytest.param(objected, "2026-12-20", id="then comes election day"),
        pytest.param(lambda: objected("2026-12-04", "2026-12-01"), "2026-12-04", id="the oldest objection"),
        pytest.param(
            lambda: step(objected("2026-12-04", "2026-12-01"), "list_ruled", order=2, upheld=False),
            "2026-12-07",
            id="the objection that is left",
        ),
        pytest.param(lambda: in_office(elected(), "2026-12-23"), "2026-12-30", id="hand-over counts from the vote"),
        pytest.param(lambda: in_office(elected(handover_days=0)), None, id="no hand-over is asked for"),
        pytest.param(lambda: step(in_office(elected()), "work_handed_over", on=DAY), None, id="handed over"),
        pytest.param(lambda: step(opened(), "election_cancelled", reason="台风"), None, id="cancelled"),
    ],
)
def test_the_next_deadline(make, due_on):
    assert make().due_on == (due_on and iso(due_on))


def test_objections_run_from_the_first_day_that_the_list_hung():
    assert opened().objections_until is None

    state = hang(hang(hang(opened(), "day", "2026-11-01"), "list", "2026-11-30"), "list", "2026-12-10")
    assert state.objections_until == iso("2026-12-05")
    assert hang(state, "list", "2026-11-28").objections_until == iso("2026-12-03")
    assert hang(opened("party"), "list").objections_until is None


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
    for state in (in_office(elected()), step(ready(), "election_cancelled", reason="台风")):
        with pytest.raises(Refusal, match="已结束"):
            hang(state, "day")
