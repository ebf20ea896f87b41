"""Rent schedules, balances and price comparisons for leases. All amounts are in fen."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date, timedelta
from itertools import count, takewhile
from statistics import median_high, median_low

from mulin.core.dates import add_months
from mulin.rounding import divide_half_up

DAY = timedelta(days=1)
ONCE = 0  # as `months`: the whole rent is due on the first day
LONGEST_YEARS = 20
LONG_YEARS = 10
HUNDRED_PERCENT = 10_000  # a rise is counted in hundredths of a percent
REMISSION = "remission"
NEW_RENT = "terms"


@dataclass(frozen=True)
class RentAdjustment:
    """A change to the rent from a due date on: a total amount remitted, or a new yearly rent."""

    kind: str
    first_due: date
    fen: int


@dataclass(frozen=True)
class RentTerms:
    """A lease's dates and first-year rent, paid every `months` months.

    The first period's rent is due on `first_due_on`, and the others follow at that interval. Without it, rent is due
    on each period's first day. Every `rise_years` the rent goes up by the percentage `rise` or the amount
    `rise_fen`. `adjustments` are in the order in which they were decided.
    """

    starts_on: date
    ends_on: date
    yearly: int
    months: int = 12
    rise: int = 0
    rise_years: int = 1
    rise_fen: int = 0
    adjustments: tuple[RentAdjustment, ...] = ()
    first_due_on: date | None = None


@dataclass(frozen=True)
class Instalment:
    """A rent instalment: the first and last day that it covers, and its amount.

    Payments and amendments name it by `day`, so that they stay with it when the due day is corrected.
    """

    day: date
    last_day: date
    fen: int
    agreed_due_on: date | None = None

    @property
    def due_on(self) -> date:
        """Return the day on which it must be paid: the one that the contract names, or else its first."""
        return self.agreed_due_on or self.day


@dataclass(frozen=True)
class RentBalance:
    """The rent due, paid and owed by a day. `paid_ahead` was paid for later dates or overpaid."""

    due: int
    paid: int
    owed: int
    paid_ahead: int


def get_accounting_period(day: date, months: int) -> tuple[date, date]:
    """Return the first and last day of the month or quarter that contains a day."""
    first_month = (day.month - 1) // months * months + 1
    first = date(day.year, first_month, 1)
    return first, add_months(first, months) - DAY


def compute_term_end(starts_on: date, years: int) -> date:
    """Return the last day of a term of the given number of years."""
    return add_months(starts_on, 12 * years) - DAY


def get_first_period_end(starts_on: date, ends_on: date, months: int) -> date:
    """Return the last day that a lease's first payment covers."""
    return ends_on if months == ONCE else add_months(starts_on, months) - DAY


def is_month_end(day: date) -> bool:
    return (day + DAY).day == 1


def _compute_agreed_due_date(terms: RentTerms, months_later: int) -> date | None:
    """Return the due day some months after the first; the end of a month stays the end of a month."""
    if terms.first_due_on is None:
        return None
    if is_month_end(terms.first_due_on):
        return add_months(terms.first_due_on + DAY, months_later) - DAY
    return add_months(terms.first_due_on, months_later)


def find_first_due_date_of_renewal(terms: RentTerms) -> date | None:
    """Return the first due day of a lease that follows this one and keeps its due day; None if that names none."""
    return _compute_agreed_due_date(terms, _count_months_since_lease_start(terms, terms.ends_on + DAY))


def _compute_rent_for_year(terms: RentTerms, lease_year: int, day: date) -> int:
    """Return the rent for a year of the lease, counted from 0, as agreed by `day`.

    A new rent replaces the old one with all its rises so far; later rises still come on the agreed dates.
    """
    fen = terms.yearly
    rises_included = 0  # in `fen`
    for adjustment in terms.adjustments:
        if adjustment.kind == NEW_RENT and adjustment.first_due <= day:
            fen = adjustment.fen
            adjustment_year = _count_months_since_lease_start(terms, adjustment.first_due) // 12
            rises_included = adjustment_year // terms.rise_years

    rises_since_start = lease_year // terms.rise_years
    rises = max(0, rises_since_start - rises_included)
    if terms.rise:
        for _rise in range(rises):
            fen = divide_half_up(fen * (HUNDRED_PERCENT + terms.rise), HUNDRED_PERCENT)

    return fen + rises * terms.rise_fen


def _count_months_since_lease_start(terms: RentTerms, day: date) -> int:
    months = (day.year - terms.starts_on.year) * 12 + day.month - terms.starts_on.month
    if add_months(terms.starts_on, months) > day:
        months -= 1
    return max(0, months)


def compute_yearly_rent(terms: RentTerms, day: date) -> int:
    """Return the yearly rent on a day, including the increases up to then. The day may lie outside the lease."""
    # The rent does not rise any more once the lease has ended.
    lease_year = _count_months_since_lease_start(terms, min(day, terms.ends_on)) // 12
    # Before the lease starts, give the first day's rent, which an adjustment may already have changed.
    agreed_by = max(day, terms.starts_on)
    return _compute_rent_for_year(terms, lease_year, agreed_by)


def _generate_instalments(terms: RentTerms, months: int, since: date) -> Iterator[Instalment]:
    """Yield an instalment for every `months` months of the lease, beginning with the one that covers `since`."""
    parts_per_year = 12 // months
    first_index = _count_months_since_lease_start(terms, since) // months
    for index in count(first_index):
        begins_on = add_months(terms.starts_on, index * months)
        next_begins_on = add_months(terms.starts_on, (index + 1) * months)
        # A lease from 1 May to 1 May means whole years: its last day begins no further instalment.
        is_only_last_day = index > 0 and begins_on == terms.ends_on
        if begins_on > terms.ends_on or is_only_last_day:
            return

        lease_year, part = divmod(index, parts_per_year)
        yearly_rent = _compute_rent_for_year(terms, lease_year, begins_on)
        # A difference of cumulative amounts, so that a year's instalments add up to its rent exactly.
        full_fen = yearly_rent * (part + 1) // parts_per_year - yearly_rent * part // parts_per_year

        # If the lease ends within this period, only the days up to then are paid for.
        until = min(next_begins_on - DAY, terms.ends_on)
        days_covered = (until - begins_on).days + 1
        days_in_period = (next_begins_on - begins_on).days
        fen = divide_half_up(full_fen * days_covered, days_in_period)
        yield Instalment(begins_on, until, fen, _compute_agreed_due_date(terms, index * months))


def list_instalments(terms: RentTerms, since: date | None = None) -> Iterator[Instalment]:
    """Return the rent instalments from `since` on; they sum to each year's rent, a short last one prorated.

    >>> terms = RentTerms(date(2026, 1, 1), date(2027, 2, 14), 100_001, months=6, rise=1000)
    >>> [due.fen for due in list_instalments(terms)]
    [50000, 50001, 13674]
    """
    first_day = since or terms.starts_on
    if terms.months == ONCE:
        yearly_instalments = _generate_instalments(terms, months=12, since=terms.starts_on)
        total_fen = sum(instalment.fen for instalment in yearly_instalments)
        instalments: Iterable[Instalment] = [Instalment(terms.starts_on, terms.ends_on, total_fen, terms.first_due_on)]
    else:
        instalments = _generate_instalments(terms, terms.months, first_day)
    return (instalment for instalment in instalments if instalment.day >= first_day and instalment.fen)


def apply_rent_waivers(instalments: Iterable[Instalment], terms: RentTerms) -> Iterator[Instalment]:
    """Yield rent instalments less waivers; each waiver starts at its first date and any rest carries over."""
    pending_waivers = [waiver for waiver in terms.adjustments if waiver.kind == REMISSION]
    waivable_fen = 0
    for instalment in instalments:
        waivable_fen += sum(waiver.fen for waiver in pending_waivers if waiver.first_due <= instalment.day)
        pending_waivers = [waiver for waiver in pending_waivers if waiver.first_due > instalment.day]
        waived_fen = min(waivable_fen, instalment.fen)
        waivable_fen -= waived_fen
        yield replace(instalment, fen=instalment.fen - waived_fen) if waived_fen else instalment


def allocate_to_instalments(instalments: Iterable[Instalment], fen: int) -> list[Instalment]:
    """Split an amount over instalments in the given order, each up to its own amount."""
    parts = []
    for instalment in instalments:
        if fen <= 0:
            break
        parts.append(replace(instalment, fen=min(fen, instalment.fen)))
        fen -= instalment.fen
    return parts


def list_overpayments(instalments: Iterable[Instalment], paid: Mapping[date, int]) -> list[Instalment]:
    """Return the amount paid beyond the rent due, for each overpaid due date."""
    due_by_day = {instalment.day: instalment.fen for instalment in instalments}
    overpayments = []
    for day, fen in sorted(paid.items()):
        excess = fen - due_by_day.get(day, 0)
        if excess > 0:
            overpayments.append(Instalment(day=day, last_day=day, fen=excess))
    return overpayments


def compute_rent_balance(instalments: Iterable[Instalment], paid: Mapping[date, int], day: date) -> RentBalance:
    """Return the rent due, paid and owed on a day, given the payments for each due date."""
    due = settled = owed = 0
    for instalment in takewhile(lambda instalment: instalment.due_on <= day, instalments):
        received = paid.get(instalment.day, 0)
        due += instalment.fen
        settled += min(received, instalment.fen)
        owed += max(0, instalment.fen - received)
    return RentBalance(due=due, paid=settled, owed=owed, paid_ahead=sum(paid.values()) - settled)


def list_unpaid_instalments(instalments: Iterable[Instalment], paid: Mapping[date, int]) -> Iterator[Instalment]:
    """Yield the unpaid remainder of each instalment that is not paid in full."""
    for instalment in instalments:
        unpaid_fen = instalment.fen - paid.get(instalment.day, 0)
        if unpaid_fen > 0:
            yield replace(instalment, fen=unpaid_fen)


def get_public_arrears_cutoff(today: date) -> date:
    """Return the date a month ago; unpaid rent that was due by then is shown publicly."""
    return add_months(today, -1)


def compute_unit_price(terms: RentTerms, area: int, day: date) -> int:
    """Return the rent in fen per square metre and year; `area` is in hundredths of a square metre."""
    return divide_half_up(compute_yearly_rent(terms, day) * 100, area)


def compute_median_price(prices: Sequence[int]) -> int:
    """Return the median of some prices, or 0 if there are none."""
    return divide_half_up(median_low(prices) + median_high(prices), 2) if prices else 0


def is_underpriced(price: int, usual_price: int) -> bool:
    """Return whether a price is at most two thirds of the usual price."""
    return bool(usual_price) and 3 * price <= 2 * usual_price


def is_long_lease(terms: RentTerms) -> bool:
    """Return whether a lease runs for ten years or more."""
    return terms.ends_on >= compute_term_end(terms.starts_on, LONG_YEARS)


def exceeds_legal_term(terms: RentTerms) -> bool:
    """Return whether a lease exceeds the twenty years that article 705 of the Civil Code allows."""
    return terms.ends_on > compute_term_end(terms.starts_on, LONGEST_YEARS)
