"""An independent model of the ledger, which keeps its own running totals from the journal's rows alone.

It shares no code with the engine. It knows what a row must do, not why it was allowed.

A `Row` moves `minutes` from the account `src` to the account `dst`. Its `kind` says why, such as "earn" or "repay", and
its `phase` says what happens to the minutes:

- "posted": they move at once.
- "held": they are only reserved. A later row names this one in `settles` and ends the hold.
- "settled": the hold ends and they move.
- "voided" or "expired": the hold ends and they stay where they are.
- "account": there are none. The row opens or changes the account `src` and has no `dst`. For the kinds "open" and
  "limits", `basis` has the account's settings as JSON.

`src_seq` and `dst_seq` number the rows of each account from 1. `src_after` and `dst_after` are the new balances.
"""

from __future__ import annotations

import hashlib
import json
from collections import defaultdict


class Auditor:
    """Keeps totals from accepted rows alone and asserts that each row fits them."""

    def __init__(self) -> None:
        # By account id.
        self.balance = defaultdict(int)
        self.out = defaultdict(int)  # minutes that are held to leave the account
        self.owed = defaultdict(int)  # minutes that the account has borrowed and not repaid
        self.count = defaultdict(int)  # rows that name the account
        self.floor = {}  # the lowest balance allowed, or None for no limit

        self.answered = set()  # the numbers of the rows that were reversed, or whose hold was ended
        self.keys = {}  # each row's number, by its key
        self.head = "0" * 64  # the hash of the last row
        self.last = 0  # the number of the last row

    def take(self, row) -> None:
        """Check the next row and add it to the totals."""
        *hashed_fields, _hash = row
        text = json.dumps(hashed_fields, ensure_ascii=False, separators=(",", ":"))
        self.head = hashlib.sha256(f"{self.head}\n{text}".encode()).hexdigest()

        assert row.hash == self.head, "chain"
        assert row.number == self.last + 1, "gap"
        assert row.key not in self.keys, "key twice"

        self.keys[row.key] = row.number
        self.last = row.number
        self.count[row.src] += 1
        assert row.src_seq == self.count[row.src], "sequence of the source"

        if row.phase == "account":
            if row.kind in {"open", "limits"}:
                self.floor[row.src] = json.loads(row.basis)["floor"]
            return
        assert row.minutes > 0, "minutes"

        self.count[row.dst] += 1
        assert row.dst_seq == self.count[row.dst], "sequence of the destination"

        for target in {row.reverses, row.settles} - {None}:
            assert target not in self.answered, "answered twice"
            self.answered.add(target)

        self._add_to_totals(row)
        assert (row.src_after, row.dst_after) == (self.balance[row.src], self.balance[row.dst]), "balance after"

        for account in (row.src, row.dst):
            floor = self.floor[account]
            if floor is not None:
                assert self.balance[account] - self.out[account] >= floor, "floor"

    def _add_to_totals(self, row) -> None:
        if row.phase in {"posted", "settled"}:
            self.balance[row.src] -= row.minutes
            self.balance[row.dst] += row.minutes
        if row.phase == "held":
            self.out[row.src] += row.minutes
        elif row.phase != "posted":  # "settled", "voided" or "expired", each of which ends a hold
            self.out[row.src] -= row.minutes

        # A "debt" row lends minutes to the debtor, who is its `dst`. In a "repay" row the debtor pays, and is `src`.
        if row.kind == "debt":
            self.owed[row.dst] += row.minutes
        if row.kind == "repay":
            self.owed[row.src] -= row.minutes

    def compare(self, accounts) -> None:
        """Assert that the stored accounts match the auditor's own totals."""
        assert sum(account.posted for account in accounts) == 0, "sum"

        for account in accounts:
            totals = (self.balance[account.id], self.out[account.id], self.owed[account.id], self.count[account.id])
            assert totals == (account.posted, account.held_out, account.owed, account.seq), account
