"""Reversals: new rows that undo all rows of a transfer, only once, even if the payer's balance is too low."""

from __future__ import annotations

from mulin.engines.ledger.balance_changes import CommandRowWriter
from mulin.engines.ledger.command import Command
from mulin.engines.ledger.kinds import TRANSFERS
from mulin.engines.ledger.policy import in_force
from mulin.engines.ledger.result import Posted, Refused, Result
from mulin.engines.ledger.row import Row
from mulin.engines.ledger.state import LedgerDraft, iter_command_rows
from mulin.engines.ledger.transfers import (
    matches_referenced_row,
    move_excess_balance_to_pool,
    serialize_command_evidence,
)


def _is_main_row(row: Row) -> bool:
    """Return whether a row is the command's own; those that the engine adds, such as surplus, have keys like key#1."""
    return "#" not in row.key


def _validate_reversal(draft: LedgerDraft, command: Command, row: Row) -> Refused | None:
    kind = TRANSFERS.get(row.kind)
    is_reversible_kind = kind is not None and kind.reversible
    has_moved_minutes = row.phase in {"posted", "settled"}
    if not (_is_main_row(row) and is_reversible_kind and has_moved_minutes):
        return Refused("not_reversible")
    if row.number in draft.reversed_by:
        return Refused("reversed", f"row={draft.reversed_by[row.number]}")
    if not matches_referenced_row(command, src=row.dst, dst=row.src, minutes=row.minutes):  # the way back
        return Refused("differs")
    if command.approved_by in {"", command.made_by}:  # a second person must approve
        return Refused("not_approved")

    # A reversal undoes all rows of the transfer's command, which begin at the row number `row.first`. A draft holds
    # only the part of the ledger that was loaded, and a transfer whose accounts are not in it counts as unknown.
    for command_row in iter_command_rows(draft.rows, row.first):
        if command_row.src not in draft.accounts or command_row.dst not in draft.accounts:
            return Refused("no_transfer")

    return None


def _reverse_journal_row(writer: CommandRowWriter, row: Row) -> Refused | None:
    """Move a journal row's minutes back; the debt account lends any minutes the payer no longer has.

    For example, A gave B 60 minutes (the main row), and 20 of them went on to B's pool as surplus (an added row). The
    added row is reversed first, and B keeps those 20 even above B's ceiling, because the 60 are paid back next. If the
    60 then lift A above A's ceiling, the excess goes to A's pool.
    """
    draft = writer.draft
    payer = row.dst or 0  # a transfer always has a `dst`, so `or 0` only narrows the type
    receiver = row.src
    minutes = row.minutes
    is_main_row = _is_main_row(row)

    room = draft.accounts[payer].room  # the minutes that may still leave the account; None without a limit
    if room is not None and room < minutes:
        if "debt" not in draft.roles:
            return Refused("no_account", "kind=debt")
        lent_minutes = minutes - max(0, room)
        writer.write_transfer_row("debt", draft.roles["debt"], payer, lent_minutes, main=False)

    writer.write_transfer_row("reversal", payer, receiver, minutes, main=is_main_row, reverses=row.number)
    if not is_main_row:
        return None
    # Only the account's own ceiling applies here, and not the policy's cap on savings (`store_cap`).
    return move_excess_balance_to_pool(writer, receiver, minutes, store_cap=None)


def apply_reversal(draft: LedgerDraft, command: Command) -> Result:
    """Reverse a transfer and every row written with it, last row first."""
    number = draft.keys.get(command.reverses or "")
    if number is None:
        return Refused("no_transfer")

    row = draft.rows[number]
    refusal = _validate_reversal(draft, command, row)
    if refusal:
        return refusal

    policy = in_force(draft.policies, command.at)
    policy_id = None if policy is None else policy.id
    writer = CommandRowWriter(draft, command, policy_id, serialize_command_evidence(command))
    for command_row in reversed([*iter_command_rows(draft.rows, row.first)]):
        refusal = _reverse_journal_row(writer, command_row)
        if refusal:
            return refusal

    return Posted(tuple(writer.rows))
