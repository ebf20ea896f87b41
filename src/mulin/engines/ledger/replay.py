"""Rebuilding a ledger from its journal rows alone."""

from __future__ import annotations

from collections.abc import Iterable

from mulin.engines.ledger.account import Account
from mulin.engines.ledger.balance_changes import (
    adjust_owed_minutes,
    apply_journal_row_to_account,
    compute_balances_after,
)
from mulin.engines.ledger.policy import Policy
from mulin.engines.ledger.row import Row
from mulin.engines.ledger.state import LedgerDraft, State


def replay_row(accounts: dict[int, Account], row: Row) -> None:
    """Apply one stored journal row to the accounts without checking any rule.

    Raises
    ------
    KeyError
        The row names an account that was never opened.

    """
    if row.dst is None:  # an account command
        account = None if row.kind == "open" else accounts[row.src]
        accounts[row.src] = apply_journal_row_to_account(account, row)
        return

    src, dst = compute_balances_after(accounts[row.src], accounts[row.dst], row.phase, row.minutes)
    if row.phase in {"posted", "settled"}:
        src, dst = adjust_owed_minutes(row.kind, src, dst, row.minutes)
    accounts[row.src] = src
    accounts[row.dst] = dst


def replay(rows: Iterable[Row], policies: tuple[Policy, ...] = ()) -> State:
    """Rebuild the ledger's state by applying journal rows in order.

    Parameters
    ----------
    rows : iterable of Row
        From the first row of the journal on; a prefix gives the state of that moment.
    policies : tuple of Policy
        Rules the state is to carry on with.

    Returns
    -------
    State
        The whole ledger: continue with `apply`, compare with what is stored.

    Raises
    ------
    KeyError
        A row names an account or a row that does not exist; `audit` says which without raising.

    Examples
    --------
    >>> replay([]).number
    0

    """
    draft = LedgerDraft(State(policies))
    for row in rows:
        replay_row(draft.accounts, row)
        draft.index_row(row)
        draft.clear_undo_log()
    return draft.freeze()
