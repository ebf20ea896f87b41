"""The effect of a journal row on its two accounts: arithmetic only, no validation."""

from __future__ import annotations

import json
from typing import Any

from mulin.engines.ledger.account import Account
from mulin.engines.ledger.command import Command
from mulin.engines.ledger.row import Row
from mulin.engines.ledger.state import LedgerDraft


def compute_balances_after(src: Account, dst: Account, phase: str, minutes: int) -> tuple[Account, Account]:
    """Return the source and destination accounts as they stand after a transfer row of the given phase.

    Examples
    --------
    >>> a, b = Account(1, "person", "a", posted=90), Account(2, "pool", "b")
    >>> [(x.posted, x.held_out, x.held_in, x.seq) for x in compute_balances_after(a, b, "held", 60)]
    [(90, 60, 0, 1), (0, 0, 60, 1)]

    """
    moved_minutes = minutes if phase in {"posted", "settled"} else 0
    if phase == "held":
        held_change = minutes
    elif phase == "posted":
        held_change = 0
    else:  # settled, voided or expired: the reservation is released
        held_change = -minutes

    # Built by position, which is faster than `_replace`. The first seven fields (id to status) do not change;
    # then come seq, posted, held_out, held_in and owed.
    return (
        Account(*src[:7], src.seq + 1, src.posted - moved_minutes, src.held_out + held_change, src.held_in, src.owed),
        Account(*dst[:7], dst.seq + 1, dst.posted + moved_minutes, dst.held_out, dst.held_in + held_change, dst.owed),
    )


def adjust_owed_minutes(kind: str, src: Account, dst: Account, minutes: int) -> tuple[Account, Account]:
    """Update the minutes owed: a `debt` row raises the receiver's, a `repay` row lowers the payer's."""
    if kind == "debt":
        return src, dst._replace(owed=dst.owed + minutes)
    if kind == "repay":
        return src._replace(owed=src.owed - minutes), dst
    return src, dst


def parse_account_settings(row: Row) -> dict[str, Any]:
    """Parse the account settings stored in an account row."""
    values: dict[str, Any] = json.loads(row.basis) if row.basis else {}
    return values


def apply_journal_row_to_account(account: Account | None, row: Row) -> Account:
    """Return the account as changed by an `open`, `limits`, `freeze`, `thaw` or `close` row."""
    if account is None:  # the row opens it
        settings = parse_account_settings(row)
        account = Account(
            id=row.src,
            kind=settings["kind"],
            owner=settings["owner"],
            floor=settings["floor"],
            ceiling=settings["ceiling"],
            pool=settings["pool"],
        )
    elif row.kind == "limits":
        settings = parse_account_settings(row)
        account = account._replace(floor=settings["floor"], ceiling=settings["ceiling"])

    status_by_kind = {"freeze": "frozen", "thaw": "open", "close": "closed"}
    status = status_by_kind.get(row.kind, account.status)
    return account._replace(status=status, seq=account.seq + 1)


class CommandRowWriter:
    """The writer of one command's journal rows, which numbers and keys them and updates both accounts.

    A `Row` ends with the hash of its other values, so it cannot be built before they are hashed. `draft.append`
    therefore takes those values as a plain tuple, in the order of `Row`'s fields, and returns the finished row.
    """

    def __init__(self, draft: LedgerDraft, command: Command, policy: str | None, basis: str) -> None:
        self.draft = draft
        self.command = command
        self.policy = policy
        self.basis = basis  # the command's evidence or account settings, as JSON
        self.first = draft.number + 1  # the number of the command's first row
        self.extra_row_count = 0
        self.rows: list[Row] = []

    def _next_row_key(self, *, main: bool) -> str:
        # The main row bears the command's key; side effects, such as a surplus moved to the pool, get a suffix.
        if main:
            return self.command.key
        self.extra_row_count += 1
        return f"{self.command.key}#{self.extra_row_count}"

    def write_transfer_row(
        self,
        kind: str,
        src: int,
        dst: int,
        minutes: int,
        *,
        main: bool,
        phase: str = "posted",
        turn: int | None = None,
        reverses: int | None = None,
        settles: int | None = None,
        until: int | None = None,
    ) -> Row:
        """Write one transfer row and update both accounts.

        `main` marks the row that the command asked for, as against a side effect. `turn` is given only for a row that
        credits a visit. A visit can be credited again after its row was cancelled, and `turn` counts these attempts
        from 1. `reverses` is the number of the row that this one undoes, and `settles` that of the held row whose
        reservation it ends. `until` is the Unix time at which a held row's reservation lapses.
        """
        draft = self.draft
        command = self.command
        src_after, dst_after = compute_balances_after(draft.accounts[src], draft.accounts[dst], phase, minutes)
        if phase in {"posted", "settled"}:
            src_after, dst_after = adjust_owed_minutes(kind, src_after, dst_after, minutes)

        draft.set_with_undo(draft.accounts, src, src_after)
        draft.set_with_undo(draft.accounts, dst, dst_after)

        # Only the row that credits the command's visit records it. Other rows leave these six columns empty.
        credits_visit = turn is not None
        visit = command.visit if credits_visit else None
        row = draft.append(
            (
                draft.number + 1,  # number
                self._next_row_key(main=main),  # key
                kind,
                phase,
                src,
                dst,
                minutes,
                src_after.seq,  # src_seq
                dst_after.seq,  # dst_seq
                src_after.posted,  # src_after
                dst_after.posted,  # dst_after
                visit.id if visit else None,  # visit
                turn if visit else None,  # turn
                visit.helper if visit else None,  # helper
                visit.beneficiary if visit else None,  # served
                visit.checkin if visit else None,  # began
                visit.checkout if visit else None,  # ended
                reverses,
                settles,
                self.first,
                self.policy,
                command.made_by,
                command.approved_by,
                command.at,
                until,
                self.basis if main else "",  # basis
            )
        )
        self.rows.append(row)
        return row

    def write_account_row(self, kind: str) -> Row:
        """Write the journal row of an account command and update the account."""
        draft = self.draft
        command = self.command
        account = draft.accounts.get(command.src)
        seq = 1 if account is None else account.seq + 1
        balance = 0 if account is None else account.posted
        row = draft.append(
            (
                draft.number + 1,  # number
                command.key,
                kind,
                "account",  # phase
                command.src,
                None,  # dst
                0,  # minutes
                seq,  # src_seq
                None,  # dst_seq
                balance,  # src_after
                None,  # dst_after
                None,  # visit
                None,  # turn
                None,  # helper
                None,  # served
                None,  # began
                None,  # ended
                None,  # reverses
                None,  # settles
                self.first,
                None,  # policy
                command.made_by,
                command.approved_by,
                command.at,
                None,  # until
                self.basis,
            )
        )

        draft.set_with_undo(draft.accounts, command.src, apply_journal_row_to_account(account, row))
        if row.kind == "open":
            opened_account = draft.accounts[command.src]
            if opened_account.kind in {"issue", "debt"}:  # `roles` finds these two accounts by their kind
                draft.set_with_undo(draft.roles, opened_account.kind, opened_account.id)

        self.rows.append(row)
        return row
