"""Account statements for a card holder: lines, the balance at a moment, and minutes that have expired."""

from __future__ import annotations

from collections import deque
from collections.abc import Iterable
from typing import NamedTuple

from mulin.engines.ledger.policy import DAY, Policy
from mulin.engines.ledger.row import Row

# Whether a row of this phase reserves its minutes (1) or ends a reservation (-1).
_HELD_SIGN_BY_PHASE = {"held": 1, "settled": -1, "voided": -1, "expired": -1}


class StatementLine(NamedTuple):
    """One line of an account statement; minutes are signed and `balance` is the balance afterwards."""

    number: int
    at: int
    kind: str
    phase: str
    other: int | None
    minutes: int
    balance: int


class Statement(NamedTuple):
    """An account's statement up to a given moment.

    Parameters
    ----------
    account : int
        Number of the account.
    as_of : int
        Seconds since 1970-01-01 UTC; rows at that moment are included.
    lines : tuple of StatementLine
        In the order of the journal.
    balance, held_out, held_in : int
        Minutes posted and reserved at that moment.

    """

    account: int
    as_of: int
    lines: tuple[StatementLine, ...]
    balance: int
    held_out: int
    held_in: int


def statement(rows: Iterable[Row], account: int, as_of: int) -> Statement:
    """Build an account's statement from journal rows (the whole journal, or only the account's rows).

    Examples
    --------
    >>> statement([], 7, 0).balance
    0

    """
    lines: list[StatementLine] = []
    balance = held_out = held_in = 0
    for row in rows:
        if account not in {row.src, row.dst} or row.at > as_of:
            continue

        held_change = _HELD_SIGN_BY_PHASE.get(row.phase, 0) * row.minutes
        if row.src == account:
            signed_minutes = -row.minutes
            balance_after: int | None = row.src_after
            other_account = row.dst
            held_out += held_change
        else:
            signed_minutes = row.minutes
            balance_after = row.dst_after
            other_account = row.src
            held_in += held_change

        if row.phase in {"posted", "settled"}:
            balance += signed_minutes
        lines.append(
            StatementLine(row.number, row.at, row.kind, row.phase, other_account, signed_minutes, balance_after or 0)
        )

    return Statement(account, as_of, tuple(lines), balance, held_out, held_in)


def lapsing(rows: Iterable[Row], account: int, at: int, policy: Policy) -> int:
    """Return how many of an account's minutes have expired at `at`, assuming the oldest are spent first.

    Parameters
    ----------
    rows : iterable of Row
        The account's rows in order.
    account : int
        Number of the account.
    at : int
        Seconds since 1970-01-01 UTC.
    policy : Policy
        `expiry_days` None means that nothing ever lapses.

    Returns
    -------
    int
        Minutes to post as `lapse`.

    """
    if policy.expiry_days is None:
        return 0

    credits_left: deque[tuple[int, int]] = deque()  # when minutes arrived and how many are unspent, oldest first
    for row in rows:
        if row.phase not in {"posted", "settled"} or row.at > at:
            continue

        if row.dst == account:
            credits_left.append((row.at, row.minutes))
        elif row.src == account:
            to_spend = row.minutes
            while to_spend and credits_left:
                received_at, minutes = credits_left.popleft()
                spent = min(to_spend, minutes)
                to_spend -= spent
                if spent != minutes:
                    credits_left.appendleft((received_at, minutes - spent))

    return sum(minutes for received_at, minutes in credits_left if at - received_at > policy.expiry_days * DAY)
