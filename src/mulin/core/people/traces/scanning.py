"""Searching every text and JSON column of every model for a person's names, telephone and identity numbers.

The rows are read and matched in Python. SQL's `LIKE` sees neither spaces in a number nor escapes in JSON, and the two
databases' regular expressions differ.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any

from django.apps import apps
from django.conf import settings
from django.db import models
from django.db.models import Model, Q, QuerySet

from mulin.core.people.changes.former_values import NAME
from mulin.core.people.encryption import decrypt_file, decrypt_identity_number
from mulin.core.people.models import Change, IdentityNumber, Mark, Person
from mulin.core.people.queries.mark_kinds import SECOND_PHONE
from mulin.core.people.rules.phone import looks_like_phone_number
from mulin.core.people.traces import catalogue
from mulin.core.people.traces.terms import SearchTerms, list_texts

RowKey = tuple[type[Model], Any]  # a model and a primary key

_ESCAPE = re.compile(r"\\[unrt]|%[0-9A-Fa-f]{2}")  # in which JSON or a query may spell a name, or a gap in a number


@dataclass(frozen=True)
class Trace:
    """One column of one row in which a name or number stands; `texts` are those of its texts that have one."""

    model: type[Model]
    pk: Any
    column: str
    texts: tuple[str, ...] = field(compare=False)

    @property
    def row_key(self) -> RowKey:
        """The row's model and primary key."""
        return self.model, self.pk

    @property
    def label(self) -> str:
        """The column's name as `app.Model.field`."""
        return f"{self.model._meta.label}.{self.column}"

    def names_its_row(self, terms: SearchTerms) -> bool:
        """Return whether the whole row is about somebody of this name, as a line of a list is."""
        return self.label in catalogue.ROW_NAMES and all(map(terms.is_name, self.texts))


@dataclass(frozen=True)
class Scan:
    """The traces in the whole database, and the last row that was read of each table."""

    traces: Sequence[Trace]
    last_pks: Mapping[type[Model], Any]


def load_search_terms(records: Sequence[Person]) -> SearchTerms:
    """Collect the present and former names of one person's records, and the numbers given as their own."""
    name_keys = {record.name_key for record in records}
    renamings = Change.objects.filter(person__in=records, field=NAME)
    name_keys.update(filter(None, renamings.values_list("old_key", flat=True)))
    names = name_keys | {record.name for record in records}

    phones = {record.phone for record in records}
    phones.update(Mark.objects.filter(person__in=records, kind=SECOND_PHONE).values_list("value", flat=True))
    for label, person_field, column in catalogue.OWN_NUMBERS:
        rows = apps.get_model(label)._base_manager.filter(**{f"{person_field}__in": records})
        phones.update(filter(looks_like_phone_number, rows.values_list(column, flat=True)))

    stored_numbers = IdentityNumber.objects.filter(person__in=records)
    identity_numbers = set(filter(None, map(decrypt_identity_number, stored_numbers)))
    return SearchTerms(names, phones, _list_longer_names(name_keys), identity_numbers)


def load_name_terms(person: Person) -> SearchTerms:
    """Return the terms for a record's present name alone, for an app that finds and erases it in its own texts."""
    return SearchTerms([person.name], (), _list_longer_names({person.name_key}))


def filter_rows_naming[AnyModel: Model](
    rows: QuerySet[AnyModel], columns: Sequence[str], person: Person
) -> QuerySet[AnyModel]:
    """Return the rows with a person's name in one of the columns, other than as part of somebody's longer name."""
    contains_name = Q()
    for column in columns:
        contains_name |= Q(**{f"{column}__contains": person.name})
    candidates = list(rows.filter(contains_name).values_list("pk", *columns))
    if not candidates:
        return rows.filter(pk__in=[])

    terms = load_name_terms(person)
    return rows.filter(pk__in={pk for pk, *texts in candidates if any(terms.find_names(text or "") for text in texts)})


def _list_longer_names(name_keys: set[str]) -> set[str]:
    """Return the names of residents and staff that contain one of these; a guest's may be any typed words."""
    logins = apps.get_model(settings.AUTH_USER_MODEL)._base_manager
    names: set[str] = set()
    for name_key in name_keys:
        if len(name_key) > 1:
            names.update(Person.objects.filter(name_key__contains=name_key).values_list("name_key", flat=True))
            names.update(logins.filter(display_name__contains=name_key).values_list("display_name", flat=True))
    return names - name_keys


def _list_text_columns(model: type[Model]) -> list[str]:
    return [
        column.name
        for column in model._meta.concrete_fields
        if isinstance(column, models.CharField | models.TextField | models.JSONField) and not column.choices
    ]


def _list_searched_models() -> list[type[Model]]:
    return [
        model
        for model in apps.get_models()
        if _list_text_columns(model) and not model._meta.proxy and model._meta.label not in catalogue.DERIVED
    ]


def load_encrypted_texts(rows: QuerySet[Any]) -> dict[tuple[Any, str], str]:
    """Return by primary key and column the whole texts of which these rows show only the ending."""
    if rows.model._meta.label not in catalogue.ENCRYPTED:
        return {}

    column, encrypted_column, condition = catalogue.ENCRYPTED[rows.model._meta.label]
    encrypted_rows = rows.filter(**condition).exclude(**{encrypted_column: b""})
    texts = {}
    for pk, encrypted in encrypted_rows.values_list("pk", encrypted_column).iterator(chunk_size=2000):
        with suppress(OSError):  # without its key, nobody can read it
            texts[pk, column] = json.loads(decrypt_file(bytes(encrypted)))[0]
    return texts


def _iter_traces(rows: QuerySet[Any], terms: SearchTerms) -> Iterator[Trace]:
    columns = _list_text_columns(rows.model)
    whole_texts = load_encrypted_texts(rows)
    for pk, *stored_values in rows.order_by("pk").values_list("pk", *columns).iterator(chunk_size=2000):
        values = stored_values
        if whole_texts:
            values = [whole_texts.get((pk, column), value) for column, value in zip(columns, values, strict=True)]
        row_text = "\n".join(map(str, values))
        if not terms.occur_in(row_text) and not _ESCAPE.search(row_text):
            continue

        for column, value in zip(columns, values, strict=True):
            if texts := tuple(filter(terms.occur_in, list_texts(value))):
                yield Trace(rows.model, pk, column, texts)


def scan_database(terms: SearchTerms, only: Sequence[type[Model]] = ()) -> Scan:
    """Search all tables or `only` some, without a permission check."""
    traces: list[Trace] = []
    last_pks = {}
    for model in only or _list_searched_models():
        last_pk = model._base_manager.order_by("pk").values_list("pk", flat=True).last()
        if last_pk is not None:
            last_pks[model] = last_pk
            traces += _iter_traces(model._base_manager.all(), terms)
    return Scan(traces, last_pks)


def group_pks_by_model(row_keys: Iterable[RowKey]) -> dict[type[Model], set[Any]]:
    pks_by_model: dict[type[Model], set[Any]] = {}
    for model, pk in row_keys:
        pks_by_model.setdefault(model, set()).add(pk)
    return pks_by_model


def rescan_database(scan: Scan, terms: SearchTerms) -> list[Trace]:
    """Search the rows that had a trace and those added since, which is quick enough while other writers wait."""
    pks_by_model = group_pks_by_model(trace.row_key for trace in scan.traces)
    traces: list[Trace] = []
    for model in _list_searched_models():
        rows = model._base_manager.all()
        if model in scan.last_pks:
            rows = rows.filter(Q(pk__in=pks_by_model.get(model, ())) | Q(pk__gt=scan.last_pks[model]))
        traces += _iter_traces(rows, terms)
    return traces
