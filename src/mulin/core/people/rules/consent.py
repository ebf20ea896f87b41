"""Pure rules that decide from dated records whether a person has consented.

A consent counts for its subject (or in general) from when it was given until it is withdrawn. A
withdrawal for one subject also takes that subject out of an earlier general consent. A delegate's consent counts
only if the delegation covered that purpose on that day. Under 14, only a guardian's consent counts.
"""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date, datetime

from mulin.core.dates import to_local_date
from mulin.core.people.rules.ages import compute_latest_birth_date

CONSENT_AGE = 14  # years; under it the guardian agrees (Personal Information Protection Law, article 31)


@dataclass(frozen=True)
class GivenConsent:
    """A dated consent; `given_by` names the delegate who gave it on the person's behalf."""

    purpose: str
    given_at: datetime
    subject: str = ""
    withdrawn_at: datetime | None = None
    given_by: str = ""
    was_given: bool = True  # False for a withdrawal that had no consent of its own to end


@dataclass(frozen=True)
class DelegationTerms:
    """A delegate's authority to act for a person: its purposes and its dates (both inclusive)."""

    delegate: str
    purposes: frozenset[str]
    starts_on: date
    ends_on: date | None = None

    def covers(self, delegate: str, purpose: str, day: date) -> bool:
        """Return whether this delegation lets the delegate act for a purpose on a day."""
        is_in_force = self.starts_on <= day and (self.ends_on is None or day <= self.ends_on)
        return is_in_force and delegate == self.delegate and purpose in self.purposes


@dataclass(frozen=True)
class ConsentFacts:
    """A person's birth data, consents and delegations, as the consent rules need them."""

    birth_year: int | None = None
    agreed: tuple[GivenConsent, ...] = ()
    delegations: tuple[DelegationTerms, ...] = ()
    birth_date: date | None = None


def may_be_under_14(birth_year: int | None, day: date, birth_date: date | None = None) -> bool:
    """Return whether a person may be under 14; without a birth date, all of the 14th birthday's year counts.

    >>> may_be_under_14(2012, date(2026, 12, 31))
    True
    >>> may_be_under_14(2011, date(2026, 1, 1))
    False
    >>> may_be_under_14(None, date(2026, 1, 1))
    False
    """
    if birth_date:
        return birth_date > compute_latest_birth_date(CONSENT_AGE, day)
    return birth_year is not None and day.year - birth_year <= CONSENT_AGE


def may_act_as_delegate(person: ConsentFacts, delegate: str, purpose: str, day: date) -> bool:
    """Return whether a delegate may act for the person for a purpose on a day."""
    return any(delegation.covers(delegate, purpose, day) for delegation in person.delegations)


def _is_consent_to(consent: GivenConsent, purpose: str, subject: str) -> bool:
    """Return whether a consent is for this purpose, either in general (no subject) or for this subject."""
    return consent.purpose == purpose and consent.subject in {"", subject}


def _is_withdrawn(consent: GivenConsent, now: datetime) -> bool:
    return consent.withdrawn_at is not None and consent.withdrawn_at <= now


def _is_subject_taken_out(person: ConsentFacts, consent: GivenConsent, subject: str, now: datetime) -> bool:
    """Return whether the person withdrew one subject alone after giving a consent."""
    withdrawals = [other for other in person.agreed if not other.was_given and other.purpose == consent.purpose]
    return any(other.subject == subject and consent.given_at < other.given_at <= now for other in withdrawals)


def has_valid_consent(person: ConsentFacts, purpose: str, subject: str, now: datetime) -> bool:
    """Return whether the person's consent to a purpose, and to the given item if any, is valid now."""
    may_be_child = may_be_under_14(person.birth_year, to_local_date(now), person.birth_date)
    for consent in person.agreed:
        if not _is_consent_to(consent, purpose, subject) or consent.given_at > now:
            continue
        if _is_withdrawn(consent, now) or _is_subject_taken_out(person, consent, subject, now):
            continue

        if consent.given_by:
            # The delegation must have been valid on the day of the consent; it may have ended since.
            if may_act_as_delegate(person, consent.given_by, purpose, to_local_date(consent.given_at)):
                return True
        elif not may_be_child:
            return True
    return False


def is_consent_withdrawn(person: ConsentFacts, purpose: str, subject: str, now: datetime) -> bool:
    """Return whether the person withdrew consent to a purpose and has no valid consent to it left.

    This is for processing that rests on another legal ground (calling back a person who made a report),
    where an objection is still respected.
    """
    withdrawn = any(
        _is_consent_to(consent, purpose, subject) and _is_withdrawn(consent, now) for consent in person.agreed
    )
    return withdrawn and not has_valid_consent(person, purpose, subject, now)
