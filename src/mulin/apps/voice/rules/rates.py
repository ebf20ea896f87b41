"""Definitions of the three rates: answered in time (响应率), solved (解决率), satisfied (满意率). Pure.

A rate is never a bare percentage: it carries its sample size, the number without a response, and its
confidence interval. Below a minimum sample nothing is shown.

- answered: of the rounds that were answered or whose deadline has passed, those answered in time; the
  silent ones have no answer at all.
- solved: of the rounds that speakers evaluated, those they called solved; a round that was only explained,
  or whose problem recurred, is not solved; the silent ones were not evaluated.
- satisfied: of the rounds in which speakers said how satisfied they are, those where more than half of these
  were satisfied; in the silent ones nobody said it.
"""

from __future__ import annotations

from datetime import date
from enum import StrEnum

from mulin.core.dates import shift_month
from mulin.core.records.rates import MIN_SAMPLE_SIZE, Rate, Z

__all__ = ["MIN_SAMPLE_SIZE", "Rate", "RateKind", "Z", "list_months_backwards_from"]


class RateKind(StrEnum):
    """The kind of a rate: answered, solved or satisfied."""

    ANSWERED = "answered"
    SOLVED = "solved"
    SATISFIED = "satisfied"


def list_months_backwards_from(last: int, count: int) -> list[int]:
    """Return `count` month numbers such as 202611, from `last` backwards.

    >>> list_months_backwards_from(202602, 4)
    [202602, 202601, 202512, 202511]
    """
    year, month = divmod(last, 100)
    first_days = (shift_month(date(year, month, 1), -back) for back in range(count))
    return [day.year * 100 + day.month for day in first_days]
