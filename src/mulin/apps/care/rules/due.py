"""Due dates of visits."""

from __future__ import annotations

from datetime import date, timedelta

from mulin.apps.care.rules.codes import NOT_MET

FIRST_DAYS = 7  # the first visit comes within a week, whatever the interval


def compute_first_visit_due(began: date, every: int) -> date:
    """Return the last day for a pair's first visit.

    >>> compute_first_visit_due(date(2026, 3, 2), 30)
    datetime.date(2026, 3, 9)
    """
    return began + timedelta(days=min(every, FIRST_DAYS))


def compute_next_visit_due(visited: date, every: int, outcome: str) -> date:
    """Return the last day for the next visit; it is the following day if the resident was not met.

    >>> compute_next_visit_due(date(2026, 3, 2), 14, "well"), compute_next_visit_due(date(2026, 3, 2), 14, "nobody")
    (datetime.date(2026, 3, 16), datetime.date(2026, 3, 3))
    """
    days = 1 if outcome == NOT_MET else every
    return visited + timedelta(days=days)
