"""Reading the database as it is, with no rule or query of Mulin's."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator
from functools import cache
from typing import Any

from django.apps import apps
from django.db import connection, models


def _fetch_rows(sql: str, *values: object) -> list[tuple[object, ...]]:
    with connection.cursor() as cursor:
        cursor.execute(sql, values)
        return cursor.fetchall()


def count_rows(tables: Iterable[str]) -> dict[str, Any]:
    return {table: _fetch_rows(f'SELECT count(*) FROM "{table}"')[0][0] for table in tables}  # noqa: S608 - our own names


@cache
def _map_models_by_table() -> dict[str, type[models.Model]]:
    return {model._meta.db_table: model for model in apps.get_models(include_auto_created=True)}


def list_tables() -> list[str]:
    return list(_map_models_by_table())


def list_columns_with(text: str) -> Iterator[str]:
    """Yield each "table.column" in which a text stands."""
    for table, model in _map_models_by_table().items():
        rows = _fetch_rows(f'SELECT * FROM "{table}" LIMIT 1')  # noqa: S608 - our own names
        if not rows:
            continue
        for field in model._meta.local_concrete_fields:
            is_text = isinstance(field, models.CharField | models.TextField)
            if is_text and model._base_manager.filter(**{f"{field.name}__contains": text}).exists():
                yield f"{table}.{field.column}"


def list_owners_of_sealed(text: str) -> Iterator[str]:
    """Yield, for each sealed text that holds a text, the "table.column" that points to it."""
    for sealed in filter_rows("records.Sealed", text__contains=text):
        owners = (
            f"{table}.{field.column}"
            for table, model in _map_models_by_table().items()
            for field in model._meta.local_concrete_fields
            if field.related_model is type(sealed)
            and table != "records_sealkey"
            and model._base_manager.filter(**{field.name: sealed}).exists()
        )
        yield next(owners, "records_sealed.text")


@cache
def _build_links_query() -> str:
    person_model = apps.get_model("people.Person")
    return " UNION ALL ".join(
        f"""SELECT '{table}.{field.column}' FROM "{table}" WHERE "{field.column}" = %s"""  # noqa: S608 - our own names
        for table, model in _map_models_by_table().items()
        for field in model._meta.local_concrete_fields
        if field.related_model is person_model
    )


def count_links_to_person(person_id: int) -> Counter[str]:
    """Return how many rows point to a person, by "table.column"."""
    query = _build_links_query()
    return Counter(str(column) for (column,) in _fetch_rows(query, *[person_id] * query.count("%s")))


def filter_rows(model: str, **columns: object) -> models.QuerySet[Any]:
    return apps.get_model(model)._base_manager.filter(**columns).order_by("pk")
