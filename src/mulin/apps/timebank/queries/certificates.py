"""Comparing certificates of hours with today's ledger."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from mulin.apps.timebank import ledger_store
from mulin.apps.timebank.models import Posting, Proof
from mulin.apps.timebank.queries.totals import select_credited_postings
from mulin.core.dates import end_of_day, start_of_day
from mulin.core.people.models import Person


class Recount(NamedTuple):
    """What the ledger now holds for the period of a certificate."""

    minutes: int
    is_superseded: bool  # some of the certified hours were reversed, and the total is no longer the certified one


def _recount_from_postings(proof: Proof, postings: Sequence[Posting]) -> Recount:
    starts = ledger_store.to_ledger_timestamp(start_of_day(proof.first_on))
    ends = ledger_store.to_ledger_timestamp(end_of_day(proof.last_on))
    postings_in_period = [posting for posting in postings if starts <= (posting.began or 0) < ends]
    minutes = sum(posting.minutes for posting in postings_in_period)

    # Hours credited after the issue must not hide that some of the certified ones were reversed.
    issued_at = ledger_store.to_ledger_timestamp(proof.issued_at)
    minutes_at_issue = sum(posting.minutes for posting in postings_in_period if posting.at <= issued_at)
    return Recount(minutes, is_superseded=minutes_at_issue < proof.minutes and minutes != proof.minutes)


def recount_hours_certificates(person: Person, proofs: Sequence[Proof]) -> dict[Proof, Recount]:
    """Recount a person's certificates of hours, with one reading of the ledger for all of them."""
    if not proofs:
        return {}

    first_day = min(proof.first_on for proof in proofs)
    last_day = max(proof.last_on for proof in proofs)
    postings = list(select_credited_postings(first_day, last_day, str(person.uuid)))
    return {proof: _recount_from_postings(proof, postings) for proof in proofs}


def recount_hours_certificate(proof: Proof) -> Recount:
    """Recount one certificate of hours."""
    return recount_hours_certificates(proof.person, [proof])[proof]
