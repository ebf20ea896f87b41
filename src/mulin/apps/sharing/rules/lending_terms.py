"""Pure lending rules: which terms apply to a loan, their objections, and how many copies are free."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from typing import NamedTuple

from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.apps.sharing.models import HOLDING_STATES, ItemKind, Loan, Rule
from mulin.core.dates import end_of_day, start_of_day, to_deadline_day, to_local_date
from mulin.core.notifications.deadlines import TimeAllowance

QUEUE_PERIOD = timedelta(days=90)
QUARTER = timedelta(days=91)
CONFIRMATION_NOTICE = timedelta(days=14)
COLLECTION_ALLOWANCE = TimeAllowance(days=10)
CONFIRMATION_ALLOWANCE = TimeAllowance(days=CONFIRMATION_NOTICE.days, working_days=10)


class _Limits(NamedTuple):
    most: int
    days: int
    renewals: int
    least_age: int


# In force until somebody sets a rule.
DEFAULT_TERMS = {
    ItemKind.BOOK: _Limits(most=5, days=30, renewals=2, least_age=0),
    ItemKind.TOOL: _Limits(most=3, days=7, renewals=1, least_age=14),
    ItemKind.VEHICLE: _Limits(most=1, days=2, renewals=0, least_age=18),
    ItemKind.ROOM: _Limits(most=3, days=3, renewals=0, least_age=18),
}


@dataclass(frozen=True)
class LendingTerms:
    """The limits of the lending rule in force; `source_label` says which rule that is and its source.

    The limits are named like the fields of `Rule`, because `sharing/terms.html` renders both.
    """

    most: int  # items of one kind at a time; 0 means for use on the premises only
    days: int
    renewals: int
    least_age: int
    source_label: str

    def describe_age_objection(self, birth_year: int | None, today: date, birth_date: date | None = None) -> str:
        """Return why a borrower is too young, or ""; an unknown birthday counts as already passed this year."""
        if birth_year is None:
            return ""

        age = today.year - birth_year
        if birth_date is not None and (today.month, today.day) < (birth_date.month, birth_date.day):
            age -= 1
        if age >= self.least_age:
            return ""

        placeholders = {"age": self.least_age, "why": self.source_label}
        return _("年满 %(age)s 岁方可借用（%(why)s），请由家长代借。") % placeholders

    def describe_quantity_objection(self, borrowed_count: int) -> str:
        """Return why a borrower with `borrowed_count` items cannot have another, or an empty string."""
        if not self.most:
            return _("仅限现场使用，不外借（%(why)s）。") % {"why": self.source_label}
        if borrowed_count < self.most:
            return ""

        placeholders = {"has": borrowed_count, "most": self.most, "why": self.source_label}
        return _("同类已借 %(has)s 件，每次限借 %(most)s 件（%(why)s）。") % placeholders

    def describe_length_objection(self, days: int) -> str:
        """Return why a loan of this many days is too long, or an empty string."""
        if days <= self.days:
            return ""
        return _("每次最多借 %(days)s 天（%(why)s）。") % {"days": self.days, "why": self.source_label}

    def compute_last_day(self, today: date) -> date:
        """Return the last day of a loan that starts today, counting today as its first."""
        return today + timedelta(days=self.days - 1)


def _get_rule_precedence(rule: Rule) -> tuple[bool, bool, date, int]:
    is_for_one_item = bool(rule.item_id)
    is_for_one_station = bool(rule.station_id)
    return is_for_one_item, is_for_one_station, rule.starts_on, rule.pk


def select_lending_terms(rules: Iterable[Rule], kind: str) -> LendingTerms:
    """Return the terms of the most specific rule in force, the latest among equals, or else the defaults."""
    rule = max(rules, key=_get_rule_precedence, default=None)
    if rule is None:
        return LendingTerms(*DEFAULT_TERMS[ItemKind(kind)], source_label=_("默认规则"))

    if rule.item_id:
        scope = _("单件物品规则")
    elif rule.station_id:
        scope = _("本借用点规则")
    else:
        scope = _("通用规则")

    source_label = _("%(whose)s：%(source)s") % {"whose": scope, "source": rule.source}
    return LendingTerms(rule.most, rule.days, rule.renewals, rule.least_age, source_label)


def format_piece_count(count: int) -> str:
    return ngettext("%(n)s 件", "%(n)s 件", count) % {"n": count}


def get_requested_loan_period(loan: Loan) -> tuple[datetime, datetime]:
    """Return the start and end of the period for which a loan was requested."""
    return loan.starts_at or loan.asked_at, loan.ends_at or end_of_day(loan.due_on)


def is_room_closed_for(loan: Loan) -> bool:
    """Return whether a room is requested for a day on which its station, which has the key, is temporarily closed."""
    if loan.item.kind != ItemKind.ROOM:
        return False
    starts_at, ends_at = get_requested_loan_period(loan)
    return loan.station.facility.is_temporarily_closed(to_local_date(starts_at), to_deadline_day(ends_at))


def get_item_unavailable_period(loan: Loan) -> tuple[datetime, datetime]:
    """Return the period in which a loan blocks its item, including adjacent days when the station is shut.

    If the station is shut when a reservation begins, the item is collected on an earlier open day, `fetch_on`. If it
    is shut at the end, `due_on` is the next open day. For example, a tool wanted for a weekend on which the station is
    shut is collected on Friday and returned on Monday. It is blocked from the end of Friday to the start of Monday, so
    somebody else can still have it on those two days. `fetch_on` is None if no collection day has been set, and
    again once the item is handed over.
    """
    starts_at, ends_at = get_requested_loan_period(loan)
    if loan.fetch_on is None:
        return starts_at, ends_at
    return min(starts_at, end_of_day(loan.fetch_on)), max(ends_at, start_of_day(loan.due_on))


def is_loan_overlapping_period(loan: Loan, starts: datetime, ends: datetime, now: datetime) -> bool:
    """Return whether a loan blocks its item during a period; an overdue loan blocks it at least today."""
    blocked_from, blocked_until = get_item_unavailable_period(loan)
    if loan.state == Loan.State.OUT and loan.due_on < to_local_date(now):
        blocked_until = end_of_day(to_local_date(now))
    return blocked_from < ends and starts < blocked_until


def count_spare_copies(stock: int, loans: Iterable[Loan], starts: datetime, ends: datetime, now: datetime) -> int:
    """Return how many copies of a thing are free at the busiest moment of a period."""
    blocking_loans = [
        loan for loan in loans if loan.state in HOLDING_STATES and is_loan_overlapping_period(loan, starts, ends, now)
    ]

    # The number of loans only rises when one begins, so the busiest moment is one of their beginnings.
    periods = map(get_item_unavailable_period, blocking_loans)
    moments = {max(starts, blocked_from) for blocked_from, _blocked_until in periods}
    instant = timedelta(microseconds=1)
    loan_counts = (
        sum(loan.quantity for loan in blocking_loans if is_loan_overlapping_period(loan, moment, moment + instant, now))
        for moment in moments
    )
    return stock - max(loan_counts, default=0)
