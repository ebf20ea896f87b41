"""Counting an election: paper ballots entered twice, summed, and decided with a reason for every candidate.

Whole numbers only, and no tie is settled here. See `docs/engines/tally.md`.
"""

from mulin.engines.tally.ballot import AGAINST, BLANK, FOR, UNCLEAR, Ballot, Post, Reading
from mulin.engines.tally.comparing import Difference, Reconciled, differences, reconcile
from mulin.engines.tally.counting import Line, Sums, count, effective, total
from mulin.engines.tally.rules import Base, Rules, Twice, Voids, WriteIns, fewest_standing
from mulin.engines.tally.run_off import second_vote
from mulin.engines.tally.seat_allocation import Outcome, Reason, Result, decide
from mulin.engines.tally.share import Share
from mulin.engines.tally.turnout import Fault, Turnout, faults

__all__ = [
    "AGAINST",
    "BLANK",
    "FOR",
    "UNCLEAR",
    "Ballot",
    "Base",
    "Difference",
    "Fault",
    "Line",
    "Outcome",
    "Post",
    "Reading",
    "Reason",
    "Reconciled",
    "Result",
    "Rules",
    "Share",
    "Sums",
    "Turnout",
    "Twice",
    "Voids",
    "WriteIns",
    "count",
    "decide",
    "differences",
    "effective",
    "faults",
    "fewest_standing",
    "reconcile",
    "second_vote",
    "total",
]
