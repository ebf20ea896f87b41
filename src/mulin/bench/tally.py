"""Benchmark of ballot counting: totals checked against official ones, and the cost of a large count."""

from __future__ import annotations

from collections.abc import Iterator

import numpy as np

from mulin.bench import Figure, Options, time_callables_in_alternation
from mulin.bench.pabulib import Poll, load_budget_polls
from mulin.engines import tally

TITLE = "Tally: sums beside the official ones; 5,000 sheets of 12 names compared, counted and explained"
SHEETS = 5000
BALLOT = tally.Ballot(
    (
        tally.Post("chair", 1, tuple("AB")),
        tally.Post("deputy", 1, tuple("BC")),
        tally.Post("member", 5, tuple("CDEFGHIJ")),
    )
)
RULES = tally.Rules(twice=tally.Twice.HIGHER, carry_down=True, women=1)


def run(options: Options) -> Iterator[Figure]:
    """Compare counted totals with official ones, and time a count of 5,000 ballots."""
    if official_polls := [poll for poll in load_budget_polls(options) if poll.votes]:
        differing_names = [poll.name for poll in official_polls if _count_poll_votes(poll) != poll.votes]
        ballot_count = sum(len(poll.ballots) for poll in official_polls)
        note = "; ".join([f"{ballot_count:,} ballots", *differing_names])
        yield Figure(
            "polls.equal",
            len(official_polls) - len(differing_names),
            target=len(official_polls),
            at_most=False,
            note=note,
        )

    first_readings, second_readings, rulings = _generate_two_typists_ballot_readings()
    rounds = 3 if options.quick else 9
    timings = time_callables_in_alternation(
        rounds, ours=lambda: _count_ballots_and_allocate_seats(first_readings, second_readings, rulings)
    )
    note = f"{len(set(first_readings.values())):,} different sheets, {len(rulings)} decided by the scrutineer"
    yield Figure("count5000.cpu_s", timings["ours"].cpu_s, "s", rounds, target=0.1, note=note)


def _count_poll_votes(poll: Poll) -> dict[str, int]:
    """Count a budget poll as one post with a seat for every project, so that a ballot may tick them all."""
    ballot = tally.Ballot((tally.Post("project", len(poll.costs), tuple(poll.costs)),))
    readings = []
    for ticks in poll.ballots:
        marks = [tally.FOR if project_id in ticks else tally.BLANK for project_id in poll.costs]
        readings.append(tally.Reading("".join(marks)))

    sums = tally.count(ballot, tally.Rules(), readings)
    return {line.name: line.yes for line in sums.lines}


def _generate_two_typists_ballot_readings() -> tuple[dict[int, tally.Reading], ...]:
    """Generate two typists' readings of random ballots, with every fiftieth wrong, and the rulings on those."""
    rng = np.random.default_rng(0)
    # One mark for each of the 12 names on `BALLOT`: for, against, blank or unreadable.
    mark_rows = rng.choice(list("ox-?"), size=(SHEETS, 12), p=[0.42, 0.2, 0.37, 0.01])
    marks = ["".join(row) for row in mark_rows]

    first_readings = {}
    second_readings = {}
    for number, sheet_marks in enumerate(marks, 1):
        write_ins = (("member", "Z"),) if number % 40 == 0 else ()
        first_readings[number] = tally.Reading(sheet_marks, write_ins)
        second_readings[number] = tally.Reading(sheet_marks, write_ins)

    rulings = {number: first_readings[number] for number in range(50, SHEETS + 1, 50)}
    for number in rulings:
        reversed_marks = first_readings[number].marks[::-1]
        second_readings[number] = tally.Reading(reversed_marks)
    return first_readings, second_readings, rulings


def _count_ballots_and_allocate_seats(
    first_readings: dict[int, tally.Reading],
    second_readings: dict[int, tally.Reading],
    rulings: dict[int, tally.Reading],
) -> tally.Result:
    agreed_readings = tally.reconcile(BALLOT, first_readings, second_readings, rulings).agreed
    sums = tally.count(BALLOT, RULES, agreed_readings.values())
    turnout = tally.Turnout(due=SHEETS, present=SHEETS, issued=SHEETS, returned=SHEETS)
    # Each letter is a candidate's name.
    return tally.decide(BALLOT, RULES, sums, turnout, women="DH", relatives=[("E", "F")])
