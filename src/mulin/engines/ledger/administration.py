"""Account commands (open, limits, freeze, thaw, close), written as journal rows so that they can be replayed.

`command.src` is the number of the account. An account's `posted` is its balance, `held_out` and `held_in` are minutes
on hold that would leave or reach it, and `floor` and `ceiling` bound it, with None for no bound.

A "person" account may name a `pool`, a shared account that takes what the person may not keep. The UNBOUNDED_KINDS are
the ledger's two own accounts: "issue" pays out what is earned, and "debt" lends what a reversal cannot get back.
"""

from __future__ import annotations

from mulin.canon import to_canonical_json
from mulin.engines.ledger.account import ACCOUNT_KINDS, UNBOUNDED_KINDS, Account
from mulin.engines.ledger.balance_changes import CommandRowWriter
from mulin.engines.ledger.command import Command, Settings
from mulin.engines.ledger.result import Posted, Refused, Result
from mulin.engines.ledger.state import LedgerDraft


def serialize_account_settings(command: Command) -> str:
    """Return the canonical JSON of the account settings in a command; empty if it has none."""
    return to_canonical_json(command.settings._asdict()) if command.settings is not None else ""


def _validate_account_settings(draft: LedgerDraft, command: Command, settings: Settings) -> Refused | None:
    if settings.kind not in ACCOUNT_KINDS or command.src <= 0:
        return Refused("malformed")
    if settings.kind in UNBOUNDED_KINDS:
        has_limits_or_pool = (settings.floor, settings.ceiling, settings.pool) != (None, None, None)
        return Refused("malformed") if has_limits_or_pool else None

    if settings.pool is not None:
        pool = draft.accounts.get(settings.pool)
        names_a_pool = pool is not None and pool.kind == "pool"
        may_have_pool = settings.kind == "person"
        if not (names_a_pool and may_have_pool):  # both faults are reported with the same code
            return Refused("no_account", f"account={settings.pool}")

    may_be_overdrawn = settings.floor is None or settings.floor < 0
    lacks_second_person = command.approved_by in {"", command.made_by}
    if may_be_overdrawn and lacks_second_person:
        return Refused("not_approved")

    return None


def _validate_account_opening(draft: LedgerDraft, command: Command) -> Refused | None:
    settings = command.settings
    if settings is None:
        return Refused("malformed")
    if command.src in draft.accounts:
        return Refused("account_exists")
    if settings.kind in draft.roles:  # the one `issue` and the one `debt` account, by kind
        return Refused("one_only")
    if settings.floor is not None and settings.floor > 0:
        return Refused("floor")
    if settings.ceiling is not None and settings.ceiling < 0:
        return Refused("ceiling")

    return _validate_account_settings(draft, command, settings)


def _validate_account_limit_change(draft: LedgerDraft, command: Command, account: Account) -> Refused | None:
    settings = command.settings
    if settings is None:
        return Refused("malformed")
    if (settings.kind, settings.owner, settings.pool) != (account.kind, account.owner, account.pool):
        return Refused("differs")
    if command.approved_by in {"", command.made_by}:
        return Refused("not_approved")
    if settings.floor is not None and account.posted - account.held_out < settings.floor:
        return Refused("floor")

    if settings.ceiling is not None:
        exceeds_ceiling = account.posted + account.held_in > settings.ceiling
        # No more minutes can be on hold to leave than lie between the floor and the ceiling. The two checks above
        # already imply this, unless the stored `held_in` is negative.
        holds_exceed_range = settings.floor is not None and account.held_out > settings.ceiling - settings.floor
        if exceeds_ceiling or holds_exceed_range:
            return Refused("ceiling")

    return _validate_account_settings(draft, command, settings)


def _validate_account_status_change(command: Command, account: Account) -> Refused | None:
    if account.kind in UNBOUNDED_KINDS:
        return Refused("wrong_accounts")

    allowed_statuses = {"freeze": {"open"}, "thaw": {"frozen", "closed"}, "close": {"open", "frozen"}}[command.kind]
    if account.status not in allowed_statuses:
        return Refused("status", f"status={account.status}")

    has_minutes = account.posted or account.held_in or account.held_out or account.owed
    if command.kind == "close" and has_minutes:
        return Refused("not_empty", f"posted={account.posted} owed={account.owed}")
    return None


def apply_account_command(draft: LedgerDraft, command: Command) -> Result:
    """Validate and apply a command that opens, limits, freezes, thaws or closes an account."""
    account = draft.accounts.get(command.src)
    if command.kind == "open":
        refusal = _validate_account_opening(draft, command)
    elif account is None:
        refusal = Refused("no_account", f"account={command.src}")
    elif command.kind == "limits":
        refusal = _validate_account_limit_change(draft, command, account)
    else:
        refusal = _validate_account_status_change(command, account)

    if refusal:
        return refusal

    writer = CommandRowWriter(draft, command, policy=None, basis=serialize_account_settings(command))
    writer.write_account_row(command.kind)
    return Posted(tuple(writer.rows))
