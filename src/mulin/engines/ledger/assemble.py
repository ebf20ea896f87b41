"""Building a ledger `State` from query results; shared by the SQLite and PostgreSQL stores."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any

from mulin.engines.ledger.account import Account
from mulin.engines.ledger.policy import Policy
from mulin.engines.ledger.row import FIELDS, Row
from mulin.engines.ledger.state import CreditedService, State, VisitUsage

ROW_COLUMNS = ", ".join(FIELDS)
ACCOUNT_COLUMNS = ", ".join(Account._fields)


def build_cancelled_row_sql(prefix: str) -> str:
    """Return the SQL condition that row `t` was reversed, voided, expired, or settled and then reversed."""
    return (  # table names only, no outside text
        f"(EXISTS (SELECT 1 FROM {prefix}_row r WHERE r.reverses = t.number) "  # noqa: S608
        f"OR EXISTS (SELECT 1 FROM {prefix}_row s WHERE s.settles = t.number AND (s.phase <> 'settled' "
        f"OR EXISTS (SELECT 1 FROM {prefix}_row r WHERE r.reverses = s.number))))"
    )


def build_state_from_rows(
    policies: tuple[Policy, ...],
    *,
    head: Sequence[Any],
    accounts: Iterable[Sequence[Any]],
    rows: Iterable[Sequence[Any]],
    answers: Iterable[Sequence[Any]],
    uses: Iterable[Sequence[Any]],
    services: Iterable[Sequence[Any]],
) -> State:
    """Build a ledger state from the results of a store's queries.

    Parameters
    ----------
    policies : tuple of Policy
        The dated rules.
    head : sequence
        Number and hash of the last row.
    accounts, rows : iterables of sequences
        In the order of `ACCOUNT_COLUMNS` and `ROW_COLUMNS`; rows by number.
    answers : iterable of (int or None, int or None, int)
        The later rows that reverse one of `rows` or end its hold, each as its columns `reverses`, `settles` and
        `number`.
    uses : iterable of (str, int, bool)
        The rows that credited the wanted visits, each as the visit's id, its `turn`, and whether the row is still in
        effect. A visit can be credited again once its row has been cancelled, and `turn` counts these attempts from 1.
        They must come in ascending order, because only the last turn of each visit is kept.
    services : iterable
        The recent credited visits of the wanted helpers: the helper, then the fields of `CreditedService`; by number.

    """
    rows_by_number = {values[0]: Row(*values) for values in rows}  # a row's first column is its number
    reversed_by: dict[int, int] = {}
    settled_by: dict[int, int] = {}
    for reverses, settles, number in answers:
        if reverses is not None:
            reversed_by[reverses] = number
        if settles is not None:
            settled_by[settles] = number

    services_by_helper: dict[str, tuple[CreditedService, ...]] = {}
    for helper, *values in services:
        services_by_helper[helper] = (*services_by_helper.get(helper, ()), CreditedService(*values))

    latest_usage_by_visit = {visit: VisitUsage(turn, in_effect=bool(in_effect)) for visit, turn, in_effect in uses}
    accounts_by_id = {values[0]: Account._make(values) for values in accounts}  # an account's first column is its id
    head_number, head_hash = head
    return State(
        policies=policies,
        accounts=accounts_by_id,
        rows=rows_by_number,
        keys={row.key: number for number, row in rows_by_number.items()},
        reversed_by=reversed_by,
        settled_by=settled_by,
        visits=latest_usage_by_visit,
        services=services_by_helper,
        number=head_number,
        head=head_hash,
    )
