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


def compute_due_date(station: Station, last_day: date, now: datetime, open_days: OpenDays | None = None) -> date:
    """Return the due date of a loan that may run until `last_day`: that day, or the station's next open day."""
    allowance = TimeAllowance(days=(last_day - to_local_date(now)).days)
    return to_deadline_day(compute_response_deadline(allowance, now, place=station.facility, open_days=open_days))


def fit_due_date_around_reservations(
    item: Item, station: Station, other_loans: list[Loan], last_day: date, now: datetime
) -> tuple[date, date] | None:
    """Return a loan's due date and the last day on which it blocks the item; None if it is reserved even today.

    The loan may run until `last_day`, but is shortened so that it does not get in the way of `other_loans`.
    """
    # A due date on a closed day moves on to the next open day, so reservations matter up to that later day.
    search_until = compute_due_date(station, last_day, now)
    last_free_day = _find_last_unreserved_day(item, other_loans, search_until, now)
    if last_free_day is None:
        return None

    due_on = _choose_return_day(station, last_day=last_day, last_free_day=last_free_day, now=now)
    # An item that comes back on the first reserved day goes straight to the next borrower, and does not block that day.
    blocks_until = min(due_on, last_free_day)
    return due_on, blocks_until


def _choose_return_day(station: Station, *, last_day: date, last_free_day: date, now: datetime) -> date:
    """Return the day on which the item must be back, which is the first reserved day at the latest.

    The examples are for a long loan from a station that is closed at weekends.
    """
    first_reserved_day = last_free_day + DAY
    loan_ends_on = min(last_free_day, last_day)

    # Normally it is due on the first open day from the loan's end. If it is reserved from Thursday, that is Wednesday.
    # If it is reserved from Monday, the loan ends on Sunday and is due on Monday, which is just in time.
    usual_due_on = compute_due_date(station, loan_ends_on, now)
    if usual_due_on <= first_reserved_day:
        return usual_due_on

    # If it is reserved from Sunday, Monday is too late, so it is due on the Friday before.
    last_open_day = OpenDays().find_last_open_day(station.facility, to_local_date(now), last_free_day)
    return last_open_day or last_free_day
