"""The ledger state that the rules read: the whole ledger, or the part that some commands touch.

The ledger records a time bank's minutes. In a "visit", a helper serves a neighbour and earns minutes for it. The
journal's rows never change, so a later row refers to an earlier one. These columns of a `Row` are used here:

- `reverses`: the number of the row that this row undoes.
- `settles`: the number of the row whose reservation of minutes this row ends, in whichever way. This row's `phase`
  says how: "settled" (the minutes are paid), "voided" or "expired".
- `visit`: the id of the visit that earns, or None. With it come the `helper`, the person `served`, the times `began`
  and `ended`, and `turn`, which is 1 for the visit's first posting and 2 if it is posted again after being undone.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from mulin.canon import GENESIS, compute_chain_hash, encode_json_unchecked
from mulin.engines.ledger.account import Account
from mulin.engines.ledger.policy import Policy
from mulin.engines.ledger.row import Row


class CreditedService(NamedTuple):
    """A helper's service that has earned minutes and has not been reversed or voided."""

    number: int
    recipient: str
    began: int
    ended: int
    minutes: int
    at: int


class VisitUsage(NamedTuple):
    """The number of times a visit has been posted, and whether its latest row is still in effect."""

    turn: int
    in_effect: bool


@dataclass(frozen=True, slots=True)
class State:
    """An immutable ledger state: accounts, the rows that commands may refer to, and the indexes the rules need.

    Parameters
    ----------
    policies : tuple of Policy
        The dated rules.
    accounts : mapping of int to Account
        By account number.
    rows, keys : mappings
        Rows by number, whole groups of them; numbers by key.
    reversed_by, settled_by : mapping of int to int
        Number of the row that reversed or settled a row.
    visits : mapping of str to VisitUsage
        Visits that have been entered.
    services : mapping of str to tuple of CreditedService
        Services whose credit is still in effect, by helper reference.
    number, head : int, str
        Number and hash of the last row.

    """

    policies: tuple[Policy, ...] = ()
    accounts: Mapping[int, Account] = field(default_factory=dict)
    rows: Mapping[int, Row] = field(default_factory=dict)
    keys: Mapping[str, int] = field(default_factory=dict)
    reversed_by: Mapping[int, int] = field(default_factory=dict)
    settled_by: Mapping[int, int] = field(default_factory=dict)
    visits: Mapping[str, VisitUsage] = field(default_factory=dict)
    services: Mapping[str, tuple[CreditedService, ...]] = field(default_factory=dict)
    number: int = 0
    head: str = GENESIS

    def role(self, kind: str) -> Account | None:
        """Return the only account of a singleton kind (`issue` or `debt`), or None."""
        return next((account for account in self.accounts.values() if account.kind == kind), None)


def head(state: State) -> bytes:
    """Return the 32-byte hash of the journal's last row, which is printed as the public anchor.

    Examples
    --------
    >>> head(State()).hex()[:8]
    '00000000'

    """
    return bytes.fromhex(state.head)


def iter_command_rows(rows: Mapping[int, Row], first: int) -> Iterator[Row]:
    """Iterate over the consecutive journal rows written for one command, starting at row `first`."""
    number = first
    while number in rows and rows[number].first == first:
        yield rows[number]
        number += 1


_ABSENT: Any = object()


class LedgerDraft:
    """A mutable copy of a ledger state, with an undo log so that a refused command leaves no trace."""

    def __init__(self, state: State) -> None:
        self.policies = state.policies
        self.accounts = dict(state.accounts)
        self.rows = dict(state.rows)
        self.texts: dict[int, str] = {}  # the JSON that was hashed for each new row, by row number
        self.keys = dict(state.keys)
        self.reversed_by = dict(state.reversed_by)
        self.settled_by = dict(state.settled_by)
        self.visits = dict(state.visits)
        self.services = dict(state.services)
        self.number = state.number
        self.head = state.head
        # The number of the only account of each singleton kind.
        self.roles: dict[str, int] = {
            account.kind: account.id for account in self.accounts.values() if account.kind in {"issue", "debt"}
        }
        self._undo: list[tuple[dict[Any, Any], Any, Any]] = []  # table, key, old value

    def create_savepoint(self) -> tuple[int, int, str]:
        """Return a savepoint to roll back to: the undo log's length, and the last row's number and hash."""
        return len(self._undo), self.number, self.head

    def roll_back_to(self, savepoint: tuple[int, int, str]) -> None:
        """Undo every change made to the draft since a savepoint."""
        undo_length, saved_number, saved_head = savepoint
        self.head = saved_head
        for row_number in range(saved_number + 1, self.number + 1):
            row = self.rows.pop(row_number)
            del self.keys[row.key]

        self.number = saved_number
        while len(self._undo) > undo_length:
            table, key, old_value = self._undo.pop()
            if old_value is _ABSENT:
                del table[key]
            else:
                table[key] = old_value

    def clear_undo_log(self) -> None:
        """Drop the undo log, making the changes so far permanent."""
        self._undo.clear()

    def set_with_undo(self, table: dict[Any, Any], key: Any, value: Any) -> None:
        """Set one entry of a dictionary and record its old value in the undo log."""
        self._undo.append((table, key, table.get(key, _ABSENT)))
        table[key] = value

    def freeze(self) -> State:
        """Return the draft's current content as a `State`."""
        return State(
            self.policies,
            self.accounts,
            self.rows,
            self.keys,
            self.reversed_by,
            self.settled_by,
            self.visits,
            self.services,
            self.number,
            self.head,
        )

    def list_rows_between(self, after: int, until: int) -> list[Row]:
        """Return the journal rows numbered from `after` + 1 to `until`, in order."""
        return [self.rows[number] for number in range(after + 1, until + 1)]

    def append(self, values: tuple[Any, ...]) -> Row:
        """Hash a new row onto the journal's chain and add it to the draft's indexes."""
        text = encode_json_unchecked(values)  # `is_command_well_formed` has checked them
        row = Row._make((*values, compute_chain_hash(self.head, text)))
        self.index_row(row)
        self.texts[row.number] = text
        return row

    def index_row(self, row: Row) -> None:
        """Add a finished row to the draft and its indexes, without checking rules or computing a hash."""
        self.number = row.number
        self.head = row.hash
        self.rows[row.number] = row
        self.keys[row.key] = row.number
        if row.reverses is not None:
            self.set_with_undo(self.reversed_by, row.reverses, row.number)
            self._allow_visit_to_earn_again(self.rows[row.reverses])

        if row.settles is not None:
            self.set_with_undo(self.settled_by, row.settles, row.number)
            if row.phase != "settled":  # the reservation was voided or has expired
                self._allow_visit_to_earn_again(self.rows[row.settles])

        if row.visit is not None:
            # The `or` fallbacks are for the columns' optional types; a row with a visit is written with all of them.
            self.set_with_undo(self.visits, row.visit, VisitUsage(row.turn or 1, in_effect=True))
            service = CreditedService(
                number=row.number,
                recipient=row.served or "",
                began=row.began or 0,
                ended=row.ended or 0,
                minutes=row.minutes,
                at=row.at,
            )
            earlier_services = self.services.get(row.helper or "", ())
            self.set_with_undo(self.services, row.helper, (*earlier_services, service))

    def _allow_visit_to_earn_again(self, row: Row) -> None:
        """Release the visit of a reversed, voided or expired row, so that the visit can earn again."""
        # An earning that is held first has two rows: the held one, which records the visit, and a later one that
        # `settles` it. If it is that later row which is reversed, the visit has to be read from the held one.
        origin = row if row.settles is None else self.rows[row.settles]
        if origin.visit is None:
            return

        usage = self.visits.get(origin.visit)
        if usage is not None and usage.turn == origin.turn:  # the visit has not been posted again since
            self.set_with_undo(self.visits, origin.visit, VisitUsage(usage.turn, in_effect=False))

        helper = origin.helper or ""
        if helper in self.services:
            remaining_services = tuple(service for service in self.services[helper] if service.number != origin.number)
            self.set_with_undo(self.services, helper, remaining_services)
