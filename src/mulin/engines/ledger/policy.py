"""Time bank policies: a place's rules as dated data."""

from __future__ import annotations

import functools
import itertools
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from datetime import UTC, date, datetime, timedelta
from typing import NamedTuple
from zoneinfo import ZoneInfo

DAY = 86_400
_ZONE = ZoneInfo("Asia/Shanghai")


@functools.lru_cache(maxsize=4096)
def _local_date_of_hour(hour: int) -> date:
    return datetime.fromtimestamp(hour * 3600, UTC).astimezone(_ZONE).date()


def local_day(at: int) -> date:
    """Return the date in Asia/Shanghai of a Unix timestamp.

    Examples
    --------
    >>> local_day(1_767_196_799), local_day(1_767_196_800)
    (datetime.date(2025, 12, 31), datetime.date(2026, 1, 1))

    """
    return _local_date_of_hour(at // 3600)  # since 1970 the zone has stood on whole hours


@dataclass(frozen=True, slots=True)
class Policy:
    """The time bank's rules between two dates (both included), with the source they were taken from.

    Parameters
    ----------
    id : str
        Name and version, written into every row.
    valid_from, valid_until : date, date or None
        First and last day; None is open.
    source : str
        Where the rule stands.
    rates : mapping of str to (int, int)
        Minutes credited per minute served, as a fraction, per service.
    day_cap, store_cap : int or None
        Most minutes credited in one local day, most minutes an account may store.
    redeem_age : int or None
        Lowest age to redeem.
    relatives : frozenset of str
        Relations to whom hours may be given.
    expiry_days : int or None
        Days after which hours lapse; None is never.
    grace : int
        Minutes before and after the plan that still count.
    late_days : int
        Days after the service within which it must be recorded.
    circle_days : int
        Two people who serve each other within so many days go to review; 0 is off.
    burst_count, burst_seconds : int
        More than `burst_count` earnings of one helper recorded within `burst_seconds` go to review; 0 is off.
    review_days : int
        How long a reviewed earning is held.
    soft_floor : int or None
        Balance below which a warning is given.
    carry_cap, issue_cap : int
        Most minutes carried over from an older record, or issued to a fund, at once; 0 forbids it.
    carry_to_used : bool
        Whether an account that already has rows may take a carried balance; the caller then prevents a second one.

    """

    id: str
    valid_from: date
    valid_until: date | None = None
    source: str = ""
    rates: Mapping[str, tuple[int, int]] = field(default_factory=lambda: {"visit": (1, 1)})
    day_cap: int | None = None
    store_cap: int | None = None
    redeem_age: int | None = None
    relatives: frozenset[str] = frozenset()
    expiry_days: int | None = None
    grace: int = 0
    late_days: int = 31
    circle_days: int = 30
    burst_count: int = 6
    burst_seconds: int = 120
    review_days: int = 30
    soft_floor: int | None = None
    carry_cap: int = 0
    issue_cap: int = 0
    carry_to_used: bool = False


def in_force(policies: Iterable[Policy], at: int) -> Policy | None:
    """Return the policy in force on the local day of `at`, or None if there is none."""
    day = local_day(at)
    for policy in policies:
        if policy.valid_from <= day and (policy.valid_until is None or day <= policy.valid_until):
            return policy
    return None


class Flaw(NamedTuple):
    """A flaw in dated time bank rules: `gap`, `overlap`, `empty` (dates reversed), `twice` or `rate`."""

    code: str
    policy: str
    first: date
    last: date | None


def flaws(policies: Iterable[Policy]) -> list[Flaw]:
    """List the gaps, overlaps, reversed dates, repeated names and unusable rates in a set of dated policies.

    Examples
    --------
    >>> flaws([Policy("a", date(2025, 1, 1), date(2025, 12, 31)), Policy("b", date(2026, 2, 1))])[0].code
    'gap'

    """
    policy_flaws: list[Flaw] = []
    seen_ids: set[str] = set()
    ordered_policies = sorted(policies, key=lambda policy: (policy.valid_from, policy.id))
    for policy in ordered_policies:
        if policy.id in seen_ids:
            policy_flaws.append(Flaw("twice", policy.id, policy.valid_from, policy.valid_until))
        seen_ids.add(policy.id)
        if policy.valid_until is not None and policy.valid_until < policy.valid_from:
            policy_flaws.append(Flaw("empty", policy.id, policy.valid_from, policy.valid_until))
        if any(numerator < 0 or denominator <= 0 for numerator, denominator in policy.rates.values()):
            policy_flaws.append(Flaw("rate", policy.id, policy.valid_from, policy.valid_until))

    for earlier, later in itertools.pairwise(ordered_policies):
        if earlier.valid_until is None or earlier.valid_until >= later.valid_from:
            policy_flaws.append(Flaw("overlap", later.id, later.valid_from, earlier.valid_until))
        elif earlier.valid_until + timedelta(days=1) < later.valid_from:
            gap_start = earlier.valid_until + timedelta(days=1)
            gap_end = later.valid_from - timedelta(days=1)
            policy_flaws.append(Flaw("gap", later.id, gap_start, gap_end))

    return policy_flaws


def compute_lookback_seconds(policies: Iterable[Policy]) -> int:
    """Return how many seconds of a helper's history any rule of these policies may need.

    Her services are loaded by when they began, but a burst counts them by when they were recorded. One that was
    recorded `burst_seconds` ago may have ended `late_days` before that, so the two periods are added.
    """
    longest_days = max((max(policy.circle_days, policy.late_days) for policy in policies), default=0)
    longest_burst_seconds = max((policy.burst_seconds for policy in policies), default=0)
    margin_days = 2  # covers the length of a service, and the earlier services of a day that count towards `day_cap`
    return (longest_days + margin_days) * DAY + longest_burst_seconds
