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
    """Move a journal row's minutes back, from the account that received them to the one that gave them."""
    recipient = row.dst or 0  # a transfer always has a `dst`, so `or 0` only narrows the type
    giver = row.src
    refusal = _lend_missing_minutes(writer, recipient, row.minutes)
    if refusal:
        return refusal

    is_main_row = _is_main_row(row)
    writer.write_transfer_row("reversal", recipient, giver, row.minutes, main=is_main_row, reverses=row.number)

    # Minutes that come back from an added row, such as surplus sent to a pool, may leave the account above its ceiling.
    # They stay there, because the main row is reversed afterwards and needs them.
    if not is_main_row:
        return None

    # A balance has two upper limits, the account's `ceiling` and the policy's `store_cap`. A reversal heeds only the
    # first: what now exceeds it goes to the giver's pool.
    return move_excess_balance_to_pool(writer, giver, row.minutes, store_cap=None)


def _lend_missing_minutes(writer: CommandRowWriter, account_id: int, minutes: int) -> Refused | None:
    """Have the debt account lend an account whatever it lacks to pay back `minutes`."""
    draft = writer.draft
    room = draft.accounts[account_id].room  # the minutes that may still leave the account; None without a limit
    if room is None or room >= minutes:
        return None
    if "debt" not in draft.roles:
        return Refused("no_account", "kind=debt")

    lent_minutes = minutes - max(0, room)
    writer.write_transfer_row("debt", draft.roles["debt"], account_id, lent_minutes, main=False)
    return None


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
