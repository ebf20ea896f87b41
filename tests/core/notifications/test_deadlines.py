"""Deadlines to answer, fetch or return. 1 to 7 October 2026 are holidays, and the 10th is a working day.

An allowance runs for `days` after the day on which the person is told, and ends at the midnight that follows. With
`hourly` it ends instead at the time of day at which they were told, rounded up to a full hour.

`rung` means that a worker must tell them by telephone. The allowance is then at least `working_days` long too, and an
hourly one does not end before the office closes at 17:00.
"""

from __future__ import annotations

from datetime import date

import pytest

from mulin.core.notifications.deadlines import TimeAllowance, compute_response_deadline
from mulin.core.places.models import Facility
from tests.boundary_values import moment

pytestmark = pytest.mark.django_db
A_DAY = TimeAllowance(days=1, working_days=1, hourly=True)
A_WEEK = TimeAllowance(days=7, working_days=5)


@pytest.mark.parametrize(
    ("allowance", "told", "rung", "ends"),
    [
        # Told on a Friday: the next day is Saturday, but the next working day is Monday.
        (A_DAY, "2026-12-18 17:30", False, "2026-12-19 18:00"),
        (A_DAY, "2026-12-18 17:30", True, "2026-12-21 18:00"),
        # Told on a Wednesday: it ends on Thursday at the same hour, at closing time, or at 23:30 rounded up.
        (A_DAY, "2026-12-16 09:00", False, "2026-12-17 09:00"),
        (A_DAY, "2026-12-16 09:00", True, "2026-12-17 17:00"),
        (A_DAY, "2026-12-16 23:30", False, "2026-12-18 00:00"),
        # The next working day is the first after the holidays, and then the Saturday that is worked.
        (A_DAY, "2026-09-30 10:00", True, "2026-10-08 17:00"),
        (A_DAY, "2026-10-09 10:00", True, "2026-10-10 17:00"),
        # From Wednesday the 16th, 7 days and 5 working days both end with the 23rd.
        (A_WEEK, "2026-12-16 10:00", True, "2026-12-24 00:00"),
        # From Saturday the 19th, 7 days end with the 26th, which is later than the fifth working day, the 25th.
        (A_WEEK, "2026-12-19 10:00", True, "2026-12-27 00:00"),
        # 7 days end with the last holiday. The 5 working days are the 8th, 9th, 10th, 12th and 13th.
        (A_WEEK, "2026-09-30 10:00", False, "2026-10-08 00:00"),
        (A_WEEK, "2026-09-30 10:00", True, "2026-10-14 00:00"),
    ],
)
def test_working_days_count_where_a_worker_rings(allowance: TimeAllowance, told: str, *, rung: bool, ends: str) -> None:
    assert compute_response_deadline(allowance, moment(told), rung=rung) == moment(ends)


def test_deadline_never_exceeds_the_latest_possible_time() -> None:
    bus_departure = moment("2026-12-17 08:00")

    deadline = compute_response_deadline(A_DAY, moment("2026-12-16 18:00"), rung=True, latest=bus_departure)

    assert deadline == bus_departure


@pytest.mark.parametrize(
    ("hours", "closed", "ends"),
    [
        ("We,Sa 13:00-17:00", None, "2026-10-04"),  # Saturday the 3rd
        ("We,Sa 13:00-17:00; PH off", None, "2026-10-11"),  # shut on public holidays, so Saturday the 10th
        ("Mo-Su 08:00-20:00", None, "2026-10-02"),  # the 1st itself
        ("", None, "2026-10-09"),  # with unknown hours, it is taken to be open except on holidays, so the 8th
        ("We,Sa 13:00-17:00", date(2026, 9, 30), "2026-10-02"),  # it never opens again, so the 1st stays
    ],
)
def test_the_last_day_is_one_on_which_the_place_is_open(hours: str, closed: date | None, ends: str) -> None:
    """Seven days end with Thursday 1 October, or the place's next open day. `ends` is the midnight after that day."""
    place = Facility(hours=hours, ends_on=closed)

    deadline = compute_response_deadline(TimeAllowance(days=7), moment("2026-09-24 10:00"), place=place)

    assert deadline == moment(ends)
