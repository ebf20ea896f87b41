"""Deadlines to answer, fetch or return. 1 to 7 October 2026 are holidays, and the 10th is a working day."""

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
        (A_DAY, "2026-12-18 17:30", False, "2026-12-19 18:00"),
        (A_DAY, "2026-12-18 17:30", True, "2026-12-21 18:00"),
        (A_DAY, "2026-12-16 09:00", False, "2026-12-17 09:00"),
        (A_DAY, "2026-12-16 09:00", True, "2026-12-17 17:00"),
        (A_DAY, "2026-12-16 23:30", False, "2026-12-18 00:00"),
        (A_DAY, "2026-09-30 10:00", True, "2026-10-08 17:00"),
        (A_DAY, "2026-10-09 10:00", True, "2026-10-10 17:00"),
        (A_WEEK, "2026-12-16 10:00", True, "2026-12-24 00:00"),
        (A_WEEK, "2026-12-19 10:00", True, "2026-12-27 00:00"),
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
        ("We,Sa 13:00-17:00", None, "2026-10-04"),
        ("We,Sa 13:00-17:00; PH off", None, "2026-10-11"),
        ("Mo-Su 08:00-20:00", None, "2026-10-02"),
        ("", None, "2026-10-09"),
        ("We,Sa 13:00-17:00", date(2026, 9, 30), "2026-10-02"),
    ],
)
def test_the_last_day_is_one_on_which_the_place_is_open(hours: str, closed: date | None, ends: str) -> None:
    place = Facility(hours=hours, ends_on=closed)

    deadline = compute_response_deadline(TimeAllowance(days=7), moment("2026-09-24 10:00"), place=place)

    assert deadline == moment(ends)
