"""Row-by-row copying of every table into another database, with verification.

Rows are read under one snapshot and written in one transaction, so a target is complete or empty. The
written rows are read back and hashed: unless each table's hash matches on both sides, nothing is moved.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from datetime import UTC, date, datetime, time
from functools import partial
from itertools import islice
from typing import Any
from uuid import UUID

from django.apps import apps
from django.core.management.color import no_style
from django.db import connections, models

from mulin.core.records import appendonly

BATCH = 1000
# Users sign in again, and the search index is rebuilt from the texts.
SKIPPED_TABLES = frozenset({"django_session", "records_findable"})

CopyProgress = Callable[[str, int, int], None]


@dataclass(frozen=True)
class CopiedTable:
    """A copied table's name, row count and hash of all rows."""

    name: str
    rows: int
    sha256: str


def list_models_to_copy() -> list[type[models.Model]]:
    """List the models to copy, referenced models first; a cycle is broken where it is met."""
    all_models = [
        model
        for model in apps.get_models(include_auto_created=True)
        if model._meta.managed and not model._meta.proxy and model._meta.db_table not in SKIPPED_TABLES
    ]
    ordered_models: list[type[models.Model]] = []
    visited_models: set[type[models.Model]] = set()

    def add_after_dependencies(model: type[models.Model]) -> None:
        if model in visited_models:
            return
        visited_models.add(model)
        for field in model._meta.concrete_fields:
            target = field.related_model
            if isinstance(target, type) and issubclass(target, models.Model) and target in all_models:
                add_after_dependencies(target)
        ordered_models.append(model)

    for model in all_models:
        add_after_dependencies(model)
    return ordered_models


def _normalize_for_hash(value: Any) -> Any:
    """Normalise a value so that it hashes the same whichever database it came from."""
    if isinstance(value, datetime):
        return value.astimezone(UTC).isoformat()
    if isinstance(value, date | time):
        return value.isoformat()
    if isinstance(value, bytes | memoryview | bytearray):
        return bytes(value).hex()
    if isinstance(value, UUID):
        return str(value)

    return value


def read_table_rows(model: type[models.Model], using: str) -> Iterator[tuple[Any, ...]]:
    """Yield a model's rows in primary key order."""
    names = [field.attname for field in model._meta.concrete_fields]
    rows = model._base_manager.using(using).order_by("pk").values_list(*names)
    yield from rows.iterator(chunk_size=BATCH)


def _serialize_row_for_hash(row: tuple[Any, ...]) -> bytes:
    line = json.dumps([_normalize_for_hash(value) for value in row], ensure_ascii=False, sort_keys=True, default=str)
    return line.encode("utf-8", "surrogatepass") + b"\n"


def hash_table_rows(rows: Iterable[tuple[Any, ...]]) -> tuple[int, str]:
    """Return the number of rows and one hash over all of them.

    Examples
    --------
    >>> hash_table_rows([(1, "𠮷"), (2, None)])[0]
    2
    >>> hash_table_rows([(1, b"a")]) == hash_table_rows([(1, memoryview(b"a"))])
    True
    """
    digest = hashlib.sha256()
    count = 0
    for row in rows:
        digest.update(_serialize_row_for_hash(row))
        count += 1

    return count, digest.hexdigest()


def insert_table_rows(
    model: type[models.Model], rows: Iterator[tuple[Any, ...]], using: str, report_progress: Callable[[int], None]
) -> CopiedTable:
    """Insert rows unchanged, primary keys included, and hash what is written."""
    connection = connections[using]
    meta = model._meta
    fields = meta.concrete_fields
    quote = connection.ops.quote_name
    columns = ", ".join(quote(str(field.column)) for field in fields)
    placeholders = ", ".join(["%s"] * len(fields))
    statement = f"INSERT INTO {quote(meta.db_table)} ({columns}) VALUES ({placeholders})"  # noqa: S608

    digest = hashlib.sha256()
    count = 0
    with connection.cursor() as cursor:
        while batch := list(islice(rows, BATCH)):
            prepared_rows = [
                [field.get_db_prep_save(value, connection) for field, value in zip(fields, row, strict=True)]
                for row in batch
            ]
            cursor.executemany(statement, prepared_rows)
            for row in batch:
                digest.update(_serialize_row_for_hash(row))

            count += len(batch)
            report_progress(len(batch))

        for reset_statement in connection.ops.sequence_reset_sql(no_style(), [model]):
            cursor.execute(reset_statement)

    return CopiedTable(meta.db_table, count, digest.hexdigest())


def empty_target_tables(using: str) -> None:
    """Delete the rows that migrations created in the target, since the source supplies them too."""
    connection = connections[using]
    appendonly.remove_append_only_triggers(using)
    with connection.cursor() as cursor:
        for model in reversed(list_models_to_copy()):
            cursor.execute(f"DELETE FROM {connection.ops.quote_name(model._meta.db_table)}")  # noqa: S608
    appendonly.install_append_only_triggers(using)


def copy_all_tables(source: str, target: str, progress: CopyProgress) -> list[CopiedTable]:
    """Copy every table within the caller's transactions; return each table's row count and hash."""
    all_models = list_models_to_copy()
    total_rows = sum(model._base_manager.using(source).count() for model in all_models)
    copied_rows = 0
    copied_tables = []

    def report_progress(table_name: str, batch_size: int) -> None:
        nonlocal copied_rows
        copied_rows += batch_size
        progress(table_name, copied_rows, total_rows)

    for model in all_models:
        table_name = model._meta.db_table
        progress(table_name, copied_rows, total_rows)
        rows = read_table_rows(model, source)
        copied_tables.append(insert_table_rows(model, rows, target, partial(report_progress, table_name)))
    return copied_tables


def compare_copied_tables(tables: Iterable[CopiedTable], target: str) -> Iterator[str]:
    """Yield a message for each table whose content in the target differs from what was read in the source."""
    tables_by_name = {table.name: table for table in tables}
    for model in list_models_to_copy():
        table = tables_by_name[model._meta.db_table]
        count, sha = hash_table_rows(read_table_rows(model, target))
        if count != table.rows:
            yield f"{table.name}：{table.rows} → {count} 行。 The row counts differ."
        elif sha != table.sha256:
            yield f"{table.name}：内容不一致。 The content differs."
