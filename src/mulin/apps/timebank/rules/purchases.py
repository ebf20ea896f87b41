"""What a ledger row says about goods that were paid with hours; the row is the only record of it."""

from __future__ import annotations

import json
from datetime import date
from typing import NamedTuple
from uuid import UUID

_PREFIX = "goods "


class Purchase(NamedTuple):
    """Which goods were handed over, how many, and on which day."""

    goods: UUID
    quantity: int
    day: date

    @property
    def reason(self) -> str:
        """The text that the ledger stores and hashes."""
        return f"{_PREFIX}{self.goods} {self.quantity} {self.day.isoformat()}"


def parse_purchase(basis: str) -> Purchase | None:
    """Return the purchase in a ledger row's `basis`, or None if the row is about something else."""
    reason = json.loads(basis or "{}").get("reason", "")
    if not reason.startswith(_PREFIX):
        return None

    goods, quantity, day = reason.removeprefix(_PREFIX).split()
    return Purchase(UUID(goods), int(quantity), date.fromisoformat(day))
