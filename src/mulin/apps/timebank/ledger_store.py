"""The time bank's ledger in this installation's database: its tables, its guards, and the only way to post."""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime
from typing import Any

from django.db import connection, transaction

from mulin.apps.timebank.models import RuleSet, Service
from mulin.apps.timebank.rules.durations import MOST_HOURS
from mulin.core.records import appendonly
from mulin.engines import ledger
from mulin.engines.ledger import Command, Policy, PostgresStore, Result, Settings, SqliteStore
from mulin.engines.ledger.pg_functions import build_pg_function_sql
from mulin.engines.ledger.schema import build_create_triggers_sql, build_drop_triggers_sql

PREFIX = "timebank"
# The numbers of the system accounts. Newly earned hours come out of ISSUE, so all balances add up to zero.
ISSUE = 1
DEBT = 2
POOL = 3
FUND = 4
SYSTEM = "system"
EXTENDED_LATE_DAYS = 3660  # ten years: in effect no limit on late approval
_SYSTEM_ACCOUNTS = (("issue", ISSUE), ("debt", DEBT), ("pool", POOL), ("fund", FUND))


def _build_append_only_trigger_sql(vendor: str) -> list[str]:
    statements = build_create_triggers_sql(vendor, PREFIX)
    if vendor == "postgresql":
        return statements + build_pg_function_sql(PREFIX)
    return statements


def register_ledger_append_only_triggers() -> None:
    """Register the ledger's append-only guards, which every migration restores and `mulin verify` checks."""
    appendonly.register_custom_triggers(
        appendonly.CustomTriggers(
            table=f"{PREFIX}_row",
            put=_build_append_only_trigger_sql,
            take=lambda vendor: build_drop_triggers_sql(vendor, PREFIX),
        )
    )


def to_ledger_timestamp(at: datetime) -> int:
    """Convert a datetime to the whole Unix seconds that the ledger stores."""
    return int(at.timestamp())


def build_ledger_policy(rule_set: RuleSet) -> Policy:
    """Convert a stored rule set into the ledger engine's policy."""
    figures: dict[str, Any] = json.loads(rule_set.figures)
    rates = {service: (numerator, denominator) for service, (numerator, denominator) in figures.pop("rates").items()}
    if Service.ACTIVITY in rates:
        rates.setdefault(Service.OTHER.value, rates[Service.ACTIVITY])
    relatives = frozenset(figures.pop("relatives"))
    return Policy(
        id=rule_set.code,
        valid_from=rule_set.starts_on,
        valid_until=rule_set.ends_on,
        source=rule_set.source,
        rates=rates,
        relatives=relatives,
        **figures,
    )


def list_ledger_policies() -> tuple[Policy, ...]:
    """Return all time-bank rule sets as ledger policies, oldest first."""
    return tuple(map(build_ledger_policy, RuleSet.objects.order_by("starts_on")))


def open_ledger_store(policies: tuple[Policy, ...] = ()) -> SqliteStore | PostgresStore:
    """Return the ledger store on Django's own connection, so that postings join the surrounding transaction."""
    connection.ensure_connection()
    store_class = SqliteStore if connection.vendor == "sqlite" else PostgresStore
    return store_class(connection.connection, policies, PREFIX)


def _build_open_system_accounts_commands(at: int) -> list[Command]:
    """Build the commands that open every ledger's system accounts: issue, debt, public pool and fund."""
    settings = {
        "issue": Settings(kind="issue", owner="issue", floor=None),
        "debt": Settings(kind="debt", owner="debt", floor=None),
        "pool": Settings(kind="pool", owner="pool"),
        "fund": Settings(kind="fund", owner="fund"),
    }
    return [
        Command(key=f"open-{kind}", kind="open", src=number, at=at, made_by=SYSTEM, settings=settings[kind])
        for kind, number in _SYSTEM_ACCOUNTS
    ]


def post_to_ledger(
    commands: Sequence[Command],
    *,
    now: datetime,
    linked: Sequence[tuple[int, int]] = (),
    allow_late: bool = False,
    waived_holds: Sequence[str] = (),
) -> list[Result]:
    """Post commands to the ledger, in the caller's transaction or a new one.

    `allow_late` lifts the limit on late approval, so that a correction or an objection does not cost the helper
    the hours. `linked` lists ranges of commands that succeed or fail together. Earnings are not held for review
    for a reason in `waived_holds`.
    """
    policies = list_ledger_policies()
    if allow_late:
        policies = tuple(replace(policy, late_days=EXTENDED_LATE_DAYS) for policy in policies)
    if "circle" in waived_holds:
        policies = tuple(replace(policy, circle_days=0) for policy in policies)
    if "burst" in waived_holds:
        policies = tuple(replace(policy, burst_count=0) for policy in policies)

    # An old balance comes in as it is, whatever today's limits. Its approval checks that a person gets only one.
    if all(command.kind == "carry" for command in commands):
        policies = tuple(
            replace(policy, carry_cap=MOST_HOURS * 60, carry_to_used=True, store_cap=None) for policy in policies
        )

    with transaction.atomic():
        store = open_ledger_store(policies)
        # An empty ledger gets its system accounts with the first posting.
        last_row_number, _hash = store.head()
        if not last_row_number:
            ledger.post(store, _build_open_system_accounts_commands(to_ledger_timestamp(now)))
        return ledger.post(store, commands, linked)
