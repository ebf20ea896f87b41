"""Participatory budgeting: which options a budget funds, and what each unfunded option lacked.

Ballots tick any number of options. Whole numbers only. See `docs/engines/budget.md`.
"""

from mulin.engines.budget.equal_shares_rule import equal_shares
from mulin.engines.budget.greedy import most_ticks
from mulin.engines.budget.outcome import Line, Outcome, State

__all__ = ["Line", "Outcome", "State", "equal_shares", "most_ticks"]
