"""Due dates of loans, allowing for a station's opening days and for later reservations."""

from __future__ import annotations

from datetime import date, datetime, timedelta

from mulin.apps.sharing.models import Item, Loan, Station
from mulin.apps.sharing.queries import loans
from mulin.apps.sharing.rules.lending_terms import count_spare_copies
from mulin.core.dates import end_of_day, start_of_day, to_deadline_day, to_local_date
from mulin.core.notifications.deadlines import TimeAllowance, compute_response_deadline
from mulin.core.places.open_days import OpenDays

DAY = timedelta(days=1)


def _find_last_unreserved_day(item: Item, other_loans: list[Loan], last_day: date, now: datetime) -> date | None:
    """Return the last day up to `last_day` that a thing can stay out without breaking others' reservations."""
    stock = max(loans.count_lendable_copies(item), 1)
    today = to_local_date(now)

    last_free_day = None
    day = today
    while day <= last_day:
        starts_at = max(now, start_of_day(day))
        if count_spare_copies(stock, other_loans, starts_at, end_of_day(day), now) <= 0:
            break
        last_free_day = day
        day += DAY
    return last_free_day


def compute_due_date(station: Station, last_day: date, now: datetime) -> date:
    """Return the due date of a loan that may run until `last_day`, allowing for the station's opening days."""
    allowance = TimeAllowance(days=(last_day - to_local_date(now)).days)
    return to_deadline_day(compute_response_deadline(allowance, now, place=station.facility))


def fit_due_date_around_reservations(
    item: Item, station: Station, other_loans: list[Loan], last_day: date, now: datetime
) -> tuple[date, date] | None:
    """Return a due date on an open day that spares later reservations, and the last day the item is blocked."""
    latest_due_on = compute_due_date(station, last_day, now)
    last_free_day = _find_last_unreserved_day(item, other_loans, latest_due_on, now)
    if last_free_day is None:
        return None

    due_on = compute_due_date(station, min(last_free_day, last_day), now)
    if due_on > last_free_day + DAY:  # it may be returned on the day on which the next borrower collects it
        last_open_day = OpenDays().find_last_open_day(station.facility, to_local_date(now), last_free_day)
        due_on = last_open_day or last_free_day

    last_blocked_day = min(due_on, last_free_day)
    return due_on, last_blocked_day
