"""Rows that are built once in a process, and copied into the transaction of each test that needs them.

A snapshot (`tests/snapshot.py`) replaces the whole database, which a test cannot do inside its transaction.
"""

from __future__ import annotations

import shutil
from collections.abc import Callable
from copy import deepcopy
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path
from typing import Any

import time_machine
from django.apps import apps
from django.conf import settings
from django.core.cache import cache
from django.db import models, transaction
from django.test import override_settings
from django.utils import timezone

from mulin.core.practices.state import broadcast_feature_switch_change
from mulin.core.records.terms import TermsField

Row = dict[str, Any]
Tables = dict[type[models.Model], dict[object, Row]]  # each model's rows, by primary key


@dataclass(frozen=True)
class SavedRows[Result]:
    """What a function wrote into the empty database and the media folder, and what it returned."""

    empty_tables: Tables
    tables: Tables
    files: Path
    result: Result
    finished_at: datetime

    def load(self, clock: time_machine.TimeMachineFixture) -> Result:
        """Leave the running test's empty installation and clock as the function would; return a copy of its result."""
        clock.move_to(self.finished_at, tick=True)
        with transaction.atomic():  # foreign keys are checked at the end, so the order of the tables does not matter
            for model, rows in self.tables.items():
                _write_rows(model, rows, self.empty_tables.get(model, {}))

        shutil.copytree(self.files, settings.MEDIA_ROOT, dirs_exist_ok=True)
        return deepcopy(self.result)


RowsSaver = Callable[[Callable[[], Any], datetime], SavedRows[Any]]  # the fixture `rows_saver`


def _build_instance(model: type[models.Model], row: Row) -> models.Model:
    """Search terms were read in the database's own form, which their field would convert a second time."""
    fields = model._meta.concrete_fields
    terms = {field.attname: models.Value(row[field.attname]) for field in fields if isinstance(field, TermsField)}
    return model(**row | terms)


def _write_rows(model: type[models.Model], rows: dict[object, Row], migrated_rows: dict[object, Row]) -> None:
    table = models.QuerySet(model)
    table.bulk_create(_build_instance(model, row) for key, row in rows.items() if key not in migrated_rows)
    for key, migrated_row in migrated_rows.items():
        if rows[key] != migrated_row:
            table.filter(pk=key).update(**rows[key])


def _read_tables() -> Tables:
    tables: Tables = {}
    for model in apps.get_models(include_auto_created=True):
        if model._meta.proxy:
            continue
        if rows := {row[model._meta.pk.attname]: row for row in models.QuerySet(model).values()}:
            tables[model] = rows
    return tables


def save_rows[Result](build: Callable[[], Result], *, moment: datetime, folder: Path) -> SavedRows[Result]:
    """Call `build` at a moment, keep what it writes, and leave the database empty again."""
    _default_hasher, *other_hashers = settings.PASSWORD_HASHERS
    quick_hashers = ["tests.fast_hasher.QuickArgon2", *other_hashers]

    with override_settings(MEDIA_ROOT=folder, PASSWORD_HASHERS=quick_hashers), transaction.atomic():
        _forget_database()
        empty_tables = _read_tables()
        with time_machine.travel(moment):
            result = build()
            finished_at = timezone.now().astimezone(moment.tzinfo)

        tables = _read_tables()
        _forget_database()
        transaction.set_rollback(True)

    changed_tables = {model: rows for model, rows in tables.items() if rows != empty_tables.get(model)}
    return SavedRows(empty_tables, changed_tables, folder, result, finished_at)


def _forget_database() -> None:
    cache.clear()
    broadcast_feature_switch_change()
