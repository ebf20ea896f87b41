"""Which traces go, or are kept for a reason, with the data that the apps hold about a person."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from django.db.models import CASCADE, QuerySet

from mulin.core.people import personal_data
from mulin.core.people.models import Person
from mulin.core.people.traces import catalogue
from mulin.core.people.traces.rows import TracedRow
from mulin.core.people.traces.scanning import RowKey, Trace, group_pks_by_model
from mulin.core.records.models import Sealed


class OwnRows:
    """Those of the loaded rows that are one person's, by a foreign key or because an app declares them so."""

    def __init__(self, records: Sequence[Person], rows: Mapping[RowKey, TracedRow]) -> None:
        self._rows = rows
        self._person_pks = {record.pk for record in records}
        self._declared: set[RowKey] = set()
        self._deleted_whole: set[RowKey] = set()
        self._keeping_reasons: dict[RowKey, str] = {}

        pks_by_model = group_pks_by_model(rows)
        stores = personal_data.list_personal_data_stores()
        for outcome in (outcome for store in stores for record in records for outcome in store.fates(record)):
            if not isinstance(outcome.rows, QuerySet) or outcome.rows.model not in pks_by_model:
                continue

            model = outcome.rows.model
            loaded_rows = model._base_manager.filter(pk__in=pks_by_model[model])
            for pk in loaded_rows.filter(pk__in=outcome.rows.values("pk")).values_list("pk", flat=True):
                self._declared.add((model, pk))
                if outcome.is_whole:
                    self._deleted_whole.add((model, pk))
                if outcome.stays:
                    self._keeping_reasons[model, pk] = str(outcome.stays)

    def get_keeping_reason(self, trace: Trace) -> str:
        """Return why the row's app keeps it, or ""."""
        return self._keeping_reasons.get(trace.row_key, "")

    def is_declared(self, trace: Trace) -> bool:
        """Return whether an app lists the trace's row, or one that it belongs to, as the person's."""
        return any(row.key in self._declared for row in self._rows[trace.row_key].iter_lineage())

    def is_erased(self, trace: Trace) -> bool:
        """Return whether a trace goes with the person, by its app's doing or by an edit afterwards."""
        row = self._rows[trace.row_key]
        if row.key in self._deleted_whole or self._is_deleted(row):
            return True
        if trace.model is Sealed:
            return any(self._loses_words(holder) for holder in row.parents)
        if trace.label in catalogue.NAME_COPIES:
            return self._is_own(row) and not self.get_keeping_reason(trace)
        return catalogue.is_editable(trace.label) and self._is_own(row)

    def _is_own(self, row: TracedRow) -> bool:
        if row.person is not None:
            return row.person.pk in self._person_pks
        if row.key in self._declared:
            return True
        # A row with a policy of its own is more than a part of its parent, as a sign-up is of the activity she led.
        return row.passes_gate is None and any(parent.key in self._declared for parent in row.parents)

    def _loses_words(self, holder: TracedRow) -> bool:
        if holder.model_label in catalogue.OWN_WORDS:
            return self._is_own(holder)
        return holder.key in self._declared and holder.key not in self._keeping_reasons

    def _is_deleted(self, row: TracedRow) -> bool:
        if isinstance(row.instance, Person):
            return row.instance.pk in self._person_pks
        if row.key in self._keeping_reasons:
            return False

        columns: list[Any] = row.instance._meta.concrete_fields
        for column in columns:
            if column.is_relation and column.remote_field.on_delete is CASCADE:
                parent = self._rows.get((column.related_model, getattr(row.instance, column.attname)))
                if parent is not None and self._is_deleted(parent):
                    return True
        return False
