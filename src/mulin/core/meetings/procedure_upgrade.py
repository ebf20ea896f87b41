"""Upgrading stored procedures to the shipped edition. Meetings keep the rules they were called with.

A procedure's figures are its rule values, such as the quorum, and `FACTS` lists their names. A procedure is stored as a
series of dated versions. A version has `set_by` if a user saved it; the figures that users changed are the local ones.
"""

from __future__ import annotations

from collections.abc import Iterator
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
    all_versions = ProcedureVersion.objects.using(using)
    today = to_local_date(timezone.now())
    with transaction.atomic(using=using):
        stored_versions = list(all_versions.order_by("starts_on"))
        for order, shipped in enumerate(DEFAULT_PROCEDURES):
            versions = [version for version in stored_versions if version.code == shipped.code]
            if not versions:
                all_versions.create(order=order, **build_procedure_columns(shipped))
            elif parse_procedure_row(versions[-1]).edition < shipped.edition:
                _upgrade_procedure_versions(versions, shipped, today, using)
                all_versions.filter(code=shipped.code).update(order=order)


def _list_changed_figures(rules: Procedure, previous_rules: Procedure) -> set[str]:
    return {name for name in FACTS if name != "starts_on" and getattr(rules, name) != getattr(previous_rules, name)}


def _keep_local_figures(shipped: Procedure, stored: Procedure, local_names: set[str], starts_on: date) -> Procedure:
    """Return the shipped procedure with those of the stored local figures that are not laxer than the law."""
    kept_figures = {
        name: getattr(stored, name)
        for name in local_names
        if not is_laxer_than_law(shipped, name, getattr(stored, name))
    }
    kept_sources = {name: stored.source(name) for name in kept_figures}
    return replace(shipped, starts_on=starts_on, sources={**shipped.sources, **kept_sources}, **kept_figures)


def _trace_local_figures(versions: list[ProcedureVersion]) -> Iterator[tuple[ProcedureVersion, Procedure, set[str]]]:
    """Yield each version with its rules, and the names of the figures that users changed in it or before it."""
    previous_rules = parse_procedure_row(versions[0])
    local_names: set[str] = set()
    for version in versions:
        rules = parse_procedure_row(version)
        if version.set_by:
            local_names = local_names | _list_changed_figures(rules, previous_rules)
        yield version, rules, local_names
        previous_rules = rules


def _upgrade_procedure_versions(versions: list[ProcedureVersion], shipped: Procedure, today: date, using: str) -> None:
    """Upgrade a procedure's current and future versions, keeping local figures that the law allows."""
    all_versions = ProcedureVersion.objects.using(using)
    for version, stored_rules, local_names in _trace_local_figures(versions):
        if version.ends_on is not None and version.ends_on < today:
            continue

        upgraded_rules = _keep_local_figures(shipped, stored_rules, local_names, max(today, version.starts_on))
        columns = build_procedure_columns(upgraded_rules)

        # A version already in force is split at today, so that past days keep their old figures.
        if version.starts_on < today:
            all_versions.filter(pk=version.pk).update(ends_on=today - timedelta(days=1))
            all_versions.create(ends_on=version.ends_on, **columns)
        else:
            all_versions.filter(pk=version.pk).update(**columns)
