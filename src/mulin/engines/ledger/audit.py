"""An audit of the journal against the stored balances, using only the journal's rows.

A command is one request to the ledger. It writes its main row, and the engine may add rows to it, such as one that
moves a surplus to the shared pool. The rows of a command are consecutive, and each has the number of the first of them
in `first`.

A transfer's row has the phase "posted" if its minutes move at once, or "held" if they are only reserved. A hold is
ended by a later row that names it in `settles`: a "settled" row moves the minutes, a "voided" or "expired" row
releases them. An account command, such as opening or freezing, writes a row with a `src` and no `dst`.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import NamedTuple

from mulin.canon import GENESIS, NotCanonical, compute_chain_hash
from mulin.engines.ledger.account import Account
from mulin.engines.ledger.kinds import TRANSFERS
from mulin.engines.ledger.replay import replay_row
from mulin.engines.ledger.row import Row, serialize_row_for_hash


class Finding(NamedTuple):
    """One inconsistency found by the ledger audit.

    Parameters
    ----------
    code : str
        `gap`, `hash`, `key`, `account`, `sequence`, `balance`, `floor`, `ceiling`, `visit`, `overlap`, `reference`,
        `approval`, `sum`, `held`, `owed` or `stored`.
    number : int
        Row, or account for `stored`.
    detail : str
        The figures.

    """

    code: str
    number: int
    detail: str = ""


def _lacks_second_person(row: Row) -> bool:
    """Return whether nobody approved a row, or only its author or its helper did."""
    return row.approved_by in {"", row.made_by, row.helper}


class _Audit:
    """The running state of an audit that replays the journal row by row."""

    def __init__(self) -> None:
        self.found: list[Finding] = []
        self.accounts: dict[int, Account] = {}
        self.rows: dict[int, Row] = {}
        self.keys: set[str] = set()
        self.reversed_by: dict[int, int] = {}  # from a row's number to that of the row that reversed it
        self.settled_by: dict[int, int] = {}  # likewise, to the row that settled, voided or expired it
        self.visits: dict[str, Row] = {}  # the latest row of each visit
        self.services: dict[str, list[Row]] = {}  # the visit rows of each helper
        self.head = GENESIS  # the hash of the row checked last
        self.number = 0  # the number of that row
        self.first = 0  # the number of the first row of its command

    def add_finding(self, code: str, number: int, detail: str = "") -> None:
        self.found.append(Finding(code, number, detail))

    def is_row_in_effect(self, row: Row) -> bool:
        """Return whether a visit's journal row still counts, judging only by reversals and settlements."""
        if row.number in self.reversed_by:
            return False

        hold_ending_number = self.settled_by.get(row.number)
        if hold_ending_number is None:  # it was posted at once, or is still held
            return True

        was_paid_out = self.rows[hold_ending_number].phase == "settled"  # and not voided or expired
        return was_paid_out and hold_ending_number not in self.reversed_by

    def check_row(self, row: Row) -> None:
        """Audit one journal row and replay it, recording each inconsistency."""
        self._check_hash_chain(row)
        self._check_references(row)
        self._check_approval_and_evidence(row)

        # A balance may exceed its ceiling in the middle of a command, so ceilings are checked when a command is over.
        # That is known only at the first row of the next one, and must be done before that row changes any balance.
        begins_new_command = row.first != self.first
        if begins_new_command:
            self._check_maximum_balances(last_row_number=row.number - 1)

        self.first = row.first
        try:
            replay_row(self.accounts, row)
        except KeyError, ValueError, TypeError:
            self.add_finding("account", row.number, f"src={row.src} dst={row.dst}")
        else:
            self._check_account_balances(row)

        if row.visit is not None:
            self._check_visit_reuse_and_overlap(row)

        self.rows[row.number] = row

    def _check_hash_chain(self, row: Row) -> None:
        if row.number != self.number + 1:
            self.add_finding("gap", row.number, f"after={self.number}")

        try:
            expected = compute_chain_hash(self.head, serialize_row_for_hash(row))
        except NotCanonical:
            expected = ""

        if row.hash != expected:
            self.add_finding("hash", row.number)
        if row.key in self.keys:
            self.add_finding("key", row.number, row.key)

        self.keys.add(row.key)
        self.number = row.number
        self.head = row.hash

    def _check_references(self, row: Row) -> None:
        """Check and record what a row reverses or settles: an earlier row of the same minutes, and only once."""
        for name, target, references in (
            ("reverses", row.reverses, self.reversed_by),
            ("settles", row.settles, self.settled_by),
        ):
            if target is None:
                continue
            target_row = self.rows.get(target)
            if target_row is None or target in references or target_row.minutes != row.minutes:
                self.add_finding("reference", row.number, f"{name}={target}")
            references[target] = row.number

        if row.kind == "reversal" and row.reverses is None:
            self.add_finding("reference", row.number, "reverses=None")

    def _check_approval_and_evidence(self, row: Row) -> None:
        """Check a row that moves minutes, if its kind of transfer needs a second person's approval."""
        kind = TRANSFERS.get(row.kind)
        if kind is None or not kind.approval or row.phase not in {"posted", "settled"}:
            return

        # The approval of a "settled" row is recorded on the held row that it settles.
        approved_row = self.rows.get(row.settles) if row.settles is not None else row
        lacks_approval = approved_row is None or _lacks_second_person(approved_row)
        # Rows that the engine added to the command "abc" have keys such as "abc#1", and need no approval.
        is_added_by_engine = "#" in row.key
        if lacks_approval and not is_added_by_engine:
            self.add_finding("approval", row.number)

        # `kind.evidence` means that the transfer must carry a visit. A "settled" row's visit is on its held row.
        if kind.evidence and row.phase == "posted" and row.visit is None:
            self.add_finding("visit", row.number, "none")

    def _check_account_balances(self, row: Row) -> None:
        stated_balances = [(row.src, row.src_seq, row.src_after), (row.dst, row.dst_seq, row.dst_after)]
        for account_id, seq, balance_after in stated_balances:
            if account_id is None:
                continue

            account = self.accounts[account_id]
            if account.seq != seq:
                self.add_finding("sequence", row.number, f"account={account_id} stated={seq} counted={account.seq}")
            if account.posted != balance_after:
                self.add_finding(
                    "balance", row.number, f"account={account_id} stated={balance_after} counted={account.posted}"
                )
            # `room` is how far the balance, less the minutes held to leave, is above the floor; None without a floor.
            if account.room is not None and account.room < 0:
                self.add_finding("floor", row.number, f"account={account_id} room={account.room}")

    def _check_maximum_balances(self, last_row_number: int) -> None:
        """Report either account of a command's last row if its balance is above its ceiling.

        For example, a command credits A with 60 and then moves A's surplus of 20 to the pool. Its last row is that
        move, so A and the pool are checked. An account that appears only in earlier rows of the command is not.
        """
        last_row = self.rows.get(last_row_number)
        if last_row is None:
            return

        for account_id in (last_row.src, last_row.dst):
            account = self.accounts.get(account_id or 0)  # `dst` may be None, and no account has the id 0
            if account is None or account.ceiling is None:
                continue
            if account.posted > account.ceiling:
                self.add_finding("ceiling", last_row_number, f"account={account_id}")

    def _check_visit_reuse_and_overlap(self, row: Row) -> None:
        earlier_row = self.visits.get(row.visit or "")
        if earlier_row is not None and self.is_row_in_effect(earlier_row):
            self.add_finding("visit", row.number, f"row={earlier_row.number}")

        self.visits[row.visit or ""] = row

        began = row.began or 0
        ended = row.ended or 0
        helper_rows = self.services.setdefault(row.helper or "", [])
        for other_row in helper_rows:
            overlaps = (other_row.began or 0) < ended and began < (other_row.ended or 0)
            if overlaps and self.is_row_in_effect(other_row):
                self.add_finding("overlap", row.number, f"row={other_row.number}")

        helper_rows.append(row)

    def check_final_balances(self, balances: Iterable[Account]) -> None:
        """Check the sums over all accounts, and compare the replayed accounts with the stored ones."""
        self._check_maximum_balances(last_row_number=self.number)

        end_number = self.number + 1  # a finding about the whole ledger gets the number after the last row
        accounts = self.accounts.values()
        total = sum(account.posted for account in accounts)
        if total:
            self.add_finding("sum", end_number, f"sum={total}")
        if sum(account.held_in - account.held_out for account in accounts):
            self.add_finding("held", end_number)

        # When a reversal takes back minutes that are already spent, the "debt" account lends them: its balance goes
        # negative, and the borrower's `owed` rises by as much. So the two totals must agree.
        owed = sum(account.owed for account in accounts)
        lent = -sum(account.posted for account in accounts if account.kind == "debt")
        if owed != lent:
            self.add_finding("owed", end_number, f"owed={owed} lent={lent}")

        stored_accounts = {account.id: account for account in balances}
        for account_id in sorted(stored_accounts.keys() | self.accounts.keys()):
            stored = stored_accounts.get(account_id)
            counted = self.accounts.get(account_id)
            if stored != counted:
                self.add_finding("stored", account_id, f"stored={stored} counted={counted}")


def audit(rows: Iterable[Row], balances: Sequence[Account], head: tuple[int, str] | None = None) -> list[Finding]:
    """Return every inconsistency in a journal and in the balances stored beside it.

    Parameters
    ----------
    rows : iterable of Row
        The whole journal in order.
    balances : sequence of Account
        Accounts as stored.
    head : (int, str) or None
        Number and hash that must stand at the end: the stored head, or one read from paper.

    Returns
    -------
    list of Finding
        Empty when chain, sequence numbers, balances, bounds, references, visits, overlaps and sums all hold.

    Examples
    --------
    >>> audit([], [])
    []

    """
    auditor = _Audit()
    for row in rows:
        auditor.check_row(row)
    if head is not None and head != (auditor.number, auditor.head):
        auditor.add_finding("hash", auditor.number, f"head={head}")
    auditor.check_final_balances(balances)
    return auditor.found
