"""The time bank's ledger in this installation's database: its tables, its guards, and the only way to post."""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime
from typing import Any

from django.db import connection, transaction

from mulin.apps.timebank.models import RuleSet
from mulin.core.records import appendonly
from mulin.engines import ledger
from mulin.engines.ledger import Command, Policy, PostgresStore, Result, Settings, SqliteStore
from mulin.engines.ledger.pg_functions import build_pg_function_sql
from mulin.engines.ledger.schema import build_create_triggers_sql, build_drop_triggers_sql

PREFIX = "timebank"
ISSUE, DEBT, POOL, FUND = 1, 2, 3, 4
SYSTEM = "system"
CORRECTED_DAYS = 3660
_SYSTEM_ACCOUNTS = (("issue", ISSUE), ("debt", DEBT), ("pool", POOL), ("fund", FUND))


def _build_guard_sql(vendor: str) -> list[str]:
    return build_create_triggers_sql(vendor, PREFIX) + (build_pg_function_sql(PREFIX) if vendor == "postgresql" else [])


def register_ledger_guards() -> None:
    """Register the ledger's append-only guards, which every migration restores and `mulin verify` checks."""
    appendonly.register_custom_triggers(
        appendonly.CustomTriggers(
            f"{PREFIX}_row", _build_guard_sql, lambda vendor: build_drop_triggers_sql(vendor, PREFIX)
        )
    )


def to_ledger_timestamp(at: datetime) -> int:
    """Convert a datetime to the whole Unix seconds that the ledger stores."""
    return int(at.timestamp())


def build_ledger_policy(row: RuleSet) -> Policy:
    """Convert a stored rule set into the ledger engine's policy."""
    figures: dict[str, Any] = json.loads(row.figures)
    rates = {service: (top, bottom) for service, (top, bottom) in figures.pop("rates").items()}
    relatives = frozenset(figures.pop("relatives"))
    return Policy(row.code, row.starts_on, row.ends_on, row.source, rates=rates, relatives=relatives, **figures)


def list_ledger_policies() -> tuple[Policy, ...]:
    """Return all time-bank rule sets as ledger policies, oldest first."""
    return tuple(map(build_ledger_policy, RuleSet.objects.order_by("starts_on")))


def open_ledger_store(rules: tuple[Policy, ...] = ()) -> SqliteStore | PostgresStore:
    """Return the ledger store on Django's own connection, so that postings join the surrounding transaction."""
    connection.ensure_connection()
    kind = SqliteStore if connection.vendor == "sqlite" else PostgresStore
    return kind(connection.connection, rules, PREFIX)


def _build_opening_commands(at: int) -> list[Command]:
    """Build the commands that open every ledger's system accounts: issue, debt, public pool and fund."""
    settings = {
        "issue": Settings("issue", "issue", None),
        "debt": Settings("debt", "debt", None),
        "pool": Settings("pool", "pool"),
        "fund": Settings("fund", "fund"),
    }
    return [
        Command(f"open-{kind}", "open", number, at=at, made_by=SYSTEM, settings=settings[kind])
        for kind, number in _SYSTEM_ACCOUNTS
    ]


def post_to_ledger(
    commands: Sequence[Command], *, now: datetime, linked: Sequence[tuple[int, int]] = (), again: bool = False
) -> list[Result]:
    """Post commands to the ledger, in the caller's transaction or a new one.

    `again` lifts the limit on late approval, so that a correction or an objection does not cost the helper
    the hours.
    """
    rules = tuple(replace(one, late_days=CORRECTED_DAYS) if again else one for one in list_ledger_policies())
    with transaction.atomic():
        book = open_ledger_store(rules)
        # An empty ledger gets its system accounts with the first posting.
        if not book.head()[0]:
            ledger.post(book, _build_opening_commands(to_ledger_timestamp(now)))
        return ledger.post(book, commands, linked)
