"""The head of the ledger as it was sealed into a daily check code."""

from __future__ import annotations

import json
from dataclasses import dataclass
from datetime import date

from mulin.apps.timebank.checks import CHAIN
from mulin.apps.timebank.models import Posting
from mulin.core.records.queries import find_latest_day_with_checksum

HASH_PREFIX_LENGTH = 16  # characters of a hash that people compare
_MAX_ROW_NUMBER_DIGITS = 15


@dataclass(frozen=True)
class AnchoredHead:
    """The ledger's row count and last hash on one day, with that day's check code."""

    day: date
    rows: int
    head: str
    code: str


def find_last_sealed_ledger_hash() -> AnchoredHead | None:
    """Return the ledger's row count and last hash as sealed in the latest daily check code, or None."""
    day = find_latest_day_with_checksum()
    if not day:
        return None

    head = json.loads(day.heads).get(CHAIN)
    if not head or not head["seq"]:
        return None
    return AnchoredHead(day=day.date, rows=head["seq"], head=head["head"][:HASH_PREFIX_LENGTH], code=day.code)


def find_ledger_row_hash(typed: str) -> tuple[int, str] | None:
    """Return the number and current hash prefix of the ledger row whose number was typed, or None."""
    if not (typed.isascii() and typed.isdecimal() and len(typed) <= _MAX_ROW_NUMBER_DIGITS):
        return None

    number_and_hash = Posting.objects.filter(number=int(typed)).values_list("number", "hash").first()
    if number_and_hash is None:
        return None
    number, row_hash = number_and_hash
    return number, row_hash[:HASH_PREFIX_LENGTH]
