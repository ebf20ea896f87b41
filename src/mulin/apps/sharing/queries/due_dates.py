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
    """Return the due date of a loan that may run until `last_day`: that day, or the station's next open day."""
    allowance = TimeAllowance(days=(last_day - to_local_date(now)).days)
    return to_deadline_day(compute_response_deadline(allowance, now, place=station.facility))


def fit_due_date_around_reservations(
    item: Item, station: Station, other_loans: list[Loan], last_day: date, now: datetime
) -> tuple[date, date] | None:
    """Return a loan's due date and the last day on which it blocks the item; None if it is reserved even today.

    The loan may run until `last_day`, but is shortened so that it does not get in the way of `other_loans`. The item
    may come back on the first reserved day, when the next borrower collects it; it does not block that day.

    For example, for a long loan from a station that is closed at weekends:

        reserved from    due on       blocks until
        Thursday         Wednesday    Wednesday
        Monday           Monday       Sunday
        Sunday           Friday       Friday
    """
    # A due date on a closed day moves on to the next open day, so reservations matter up to that later day.
    unshortened_due_on = compute_due_date(station, last_day, now)
    last_free_day = _find_last_unreserved_day(item, other_loans, unshortened_due_on, now)
    if last_free_day is None:
        return None

    due_on = compute_due_date(station, min(last_free_day, last_day), now)
    due_on = _pull_back_if_past_reservation(due_on, last_free_day, station, now)
    last_blocked_day = min(due_on, last_free_day)
    return due_on, last_blocked_day


def _pull_back_if_past_reservation(due_on: date, last_free_day: date, station: Station, now: datetime) -> date:
    """Return `due_on`, or an earlier open day if closed days have pushed it beyond the first reserved day."""
    first_reserved_day = last_free_day + DAY
    if due_on <= first_reserved_day:
        return due_on

    last_open_day = OpenDays().find_last_open_day(station.facility, to_local_date(now), last_free_day)
    return last_open_day or last_free_day
