"""The marker by which a database that holds the demo is recognised, without importing the demo."""

from __future__ import annotations

from django.db import connection

from mulin.core.records.models import Once

BUILT_KEY = "demo:built"


def has_tables() -> bool:
    """Return whether the database was ever migrated."""
    return "places_place" in connection.introspection.table_names()


def find_demo_marker() -> str:
    """Return what the demo's builder noted in the database, or "" if it holds no demo."""
    if not has_tables():
        return ""
    return Once.objects.filter(key=BUILT_KEY).values_list("result", flat=True).first() or ""
