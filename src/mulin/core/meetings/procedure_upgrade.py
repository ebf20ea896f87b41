"""Upgrading stored procedures to the shipped edition. Meetings keep the rules they were called with."""

from __future__ import annotations

from dataclasses import replace
from datetime import date, timedelta
from typing import Any

from django.db import transaction
from django.utils import timezone

from mulin.core.dates import to_local_date
from mulin.core.meetings.models import ProcedureVersion
from mulin.core.meetings.queries.procedures import build_procedure_columns, parse_procedure_row
from mulin.core.meetings.rules.legal_limits import is_laxer_than_law
from mulin.core.meetings.rules.procedure import FACTS, Procedure
from mulin.core.meetings.rules.shipped_procedures import DEFAULT_PROCEDURES


def install_shipped_procedures(*, using: str, **_more: Any) -> None:
    """Add missing built-in meeting procedures after a migration, and upgrade older editions from today on."""
    rows = ProcedureVersion.objects.using(using)
    today = to_local_date(timezone.now())
    with transaction.atomic(using=using):
        stored = list(rows.order_by("starts_on"))
        for order, shipped in enumerate(DEFAULT_PROCEDURES):
            versions = [row for row in stored if row.code == shipped.code]
            if not versions:
                rows.create(order=order, **build_procedure_columns(shipped))
            elif parse_procedure_row(versions[-1]).edition < shipped.edition:
                _upgrade_procedure_versions(versions, shipped, today, using)
                rows.filter(code=shipped.code).update(order=order)


def _upgrade_procedure_versions(versions: list[ProcedureVersion], shipped: Procedure, today: date, using: str) -> None:
    """Upgrade a procedure's current and future versions, keeping local figures that the law allows."""
    rows = ProcedureVersion.objects.using(using)
    before = parse_procedure_row(versions[0])
    local: set[str] = set()
    for row in versions:
        held = parse_procedure_row(row)
        if row.set_by:
            local |= {name for name in FACTS if name != "starts_on" and getattr(held, name) != getattr(before, name)}
        before = held
        if row.ends_on is not None and row.ends_on < today:
            continue
        kept = {
            name: getattr(held, name) for name in local if not is_laxer_than_law(shipped, name, getattr(held, name))
        }
        sources = {**shipped.sources, **{name: held.source(name) for name in kept}}
        made = build_procedure_columns(replace(shipped, starts_on=max(today, row.starts_on), sources=sources, **kept))
        # A version already in force is split at today, so that past days keep their old figures.
        if row.starts_on < today:
            rows.filter(pk=row.pk).update(ends_on=today - timedelta(days=1))
            rows.create(ends_on=row.ends_on, **made)
        else:
            rows.filter(pk=row.pk).update(**made)
