"""Inserting very many rows without a model instance for each.

For the cells of a full imported table, `bulk_create` would keep SQLite's other writers waiting for some 20 seconds.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any

from django.db import connection, models


def insert_rows(prototype: models.Model, field_names: Sequence[str], rows: Iterable[Sequence[Any]]) -> None:
    """Insert copies of an unsaved instance, each with a row's texts, integers or None in the named fields."""
    common_fields = {field.name: field for field in prototype._meta.fields if not field.primary_key}
    row_fields = [common_fields.pop(name) for name in field_names]
    common_values = [
        field.get_db_prep_save(getattr(prototype, field.attname), connection) for field in common_fields.values()
    ]

    columns = [f'"{field.column}"' for field in (*row_fields, *common_fields.values())]
    placeholders = ", ".join(["%s"] * len(columns))
    statement = f'INSERT INTO "{prototype._meta.db_table}" ({", ".join(columns)}) VALUES ({placeholders})'  # noqa: S608
    with connection.cursor() as cursor:
        cursor.executemany(statement, [(*row, *common_values) for row in rows])
