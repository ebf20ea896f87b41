"""Rules for earning hours: the evidence that a visit needs, and which earnings are held for review."""

from __future__ import annotations

from mulin.engines.ledger.account import Account
from mulin.engines.ledger.command import Command, Visit
from mulin.engines.ledger.policy import DAY, Policy, local_day
from mulin.engines.ledger.result import Refused
from mulin.engines.ledger.state import CreditedService, LedgerDraft


def creditable(visit: Visit, policy: Policy) -> int | None:
    """Return the most minutes a visit may earn: time served, capped at the plan plus a margin, times the rate.

    Returns
    -------
    int or None
        Whole minutes, rounded down; None when the service has no rate.

    Examples
    --------
    A visit was planned for one hour, and the helper came ten minutes early and left five minutes late. It earns the
    planned 60 minutes, or 70 if five minutes of grace count at each end.

    >>> from datetime import date
    >>> plan = {"planned_at": 0, "planned_from": 3600, "planned_until": 7200}
    >>> people = {"helper": "h", "beneficiary": "b", "recorder": "r", "confirmer": "c"}
    >>> hour = Visit(id="v", service="visit", checkin=3000, checkout=7500, **plan, **people)
    >>> creditable(hour, Policy("p", date(1970, 1, 1))), creditable(hour, Policy("p", date(1970, 1, 1), grace=5))
    (60, 70)

    """
    rate = policy.rates.get(visit.service)
    if rate is None:
        return None

    numerator, denominator = rate
    began = max(visit.checkin, visit.planned_from - policy.grace * 60)
    ended = min(visit.checkout, visit.planned_until + policy.grace * 60)
    served_minutes = max(0, ended - began) // 60
    return served_minutes * numerator // denominator


def _validate_visit_participants(command: Command, visit: Visit, src: Account, dst: Account) -> Refused | None:
    if visit.helper != dst.owner:
        return Refused("not_the_helper")
    if command.kind == "exchange" and visit.beneficiary != src.owner:
        return Refused("not_the_payer")
    if visit.helper == visit.beneficiary:
        return Refused("serves_self")
    if visit.confirmer in {visit.helper, visit.recorder}:
        return Refused("not_confirmed")
    if command.kind == "earn" and command.approved_by in {visit.helper, visit.beneficiary, visit.recorder}:
        return Refused("not_approved")

    return None


def _validate_visit_times(command: Command, visit: Visit, policy: Policy) -> Refused | None:
    if visit.checkout < visit.checkin or visit.planned_until < visit.planned_from:
        return Refused("ends_before_start")
    if visit.planned_at > min(visit.planned_from, visit.checkin):
        return Refused("plan_after_start")
    if visit.checkout > command.at:
        return Refused("not_over")
    if command.at - visit.checkout > policy.late_days * DAY:
        return Refused("too_late", f"days={policy.late_days}")

    return None


def _validate_visit_minutes(command: Command, visit: Visit, policy: Policy) -> Refused | None:
    max_minutes = creditable(visit, policy)
    if max_minutes is None:
        return Refused("no_service")
    if command.minutes > max_minutes:
        return Refused("too_many_minutes", f"most={max_minutes}")
    return None


def _validate_visit_overlap_and_daily_cap(
    command: Command, visit: Visit, policy: Policy, services: tuple[CreditedService, ...]
) -> Refused | None:
    for service in services:
        if service.began < visit.checkout and visit.checkin < service.ended:
            return Refused("overlap", f"row={service.number}")

    day = local_day(visit.checkin)
    credited_that_day = sum(service.minutes for service in services if local_day(service.began) == day)
    # Without a cap in the policy, a day still has only 1,440 minutes.
    cap = 1440 if policy.day_cap is None else policy.day_cap
    if credited_that_day + command.minutes > cap:
        return Refused("day_cap", f"cap={cap} credited={credited_that_day}")

    return None


def validate_earning_visit(
    draft: LedgerDraft, command: Command, policy: Policy, src: Account, dst: Account
) -> Refused | None:
    """Return the reason why a visit earns no hours, or None if the visit is valid."""
    visit = command.visit
    if visit is None:
        return Refused("no_evidence")

    usage = draft.visits.get(visit.id)
    if usage is not None and usage.in_effect:
        return Refused("visit_used")

    return (
        _validate_visit_participants(command, visit, src, dst)
        or _validate_visit_times(command, visit, policy)
        or _validate_visit_minutes(command, visit, policy)
        or _validate_visit_overlap_and_daily_cap(command, visit, policy, draft.services.get(visit.helper, ()))
    )


def find_reason_to_review_earning(draft: LedgerDraft, command: Command, policy: Policy) -> str | None:
    """Return why earned time is held for review: mutual help (`circle`), a surge (`burst`), or None."""
    visit = command.visit
    if visit is None:
        return None

    # A circle: the recipient has recently helped this helper in turn.
    if policy.circle_days:
        since = visit.checkin - policy.circle_days * DAY
        if any(
            service.recipient == visit.helper and service.began >= since
            for service in draft.services.get(visit.beneficiary, ())
        ):
            return "circle"

    # A burst: many earnings of one helper were recorded within a short time.
    if policy.burst_count:
        since = command.at - policy.burst_seconds
        recent_count = sum(since <= service.at <= command.at for service in draft.services.get(visit.helper, ()))
        if recent_count >= policy.burst_count:
            return "burst"

    return None
