"""Erasure of a person: each app's data, then the person's row, then its traces in the database file.

Writes no register entry of its own: each app writes what its threads need, and the data request
records that the erasure was done.
"""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

from django.db import transaction
from django.dispatch import Signal

from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people import personal_data
from mulin.core.people.models import Person
from mulin.core.people.past.erased_counts import keep_past_figures
from mulin.core.people.past.erased_lives import record_removal_from_roll
from mulin.core.people.personal_data import ErasureResult, PersonalDataStore
from mulin.core.records import vacuum

# Sent with `now`, in the erasure's transaction, for files that hold many people and cannot be searched.
person_erased = Signal()


@dataclass(frozen=True)
class AppErasureResult:
    """The result of erasing a person from one registered store of personal data."""

    holding: PersonalDataStore
    done: ErasureResult


def erase_person(*, person: Person, by: Viewer, now: datetime) -> list[AppErasureResult]:
    """Erase a person in every app in one transaction, then clean the search index and the database file.

    An app may refuse: a staff member, for instance, must be released from their roles first.
    """
    with transaction.atomic():
        current = Person.records.select_for_update().get(pk=person.pk)
        main_record, *merged_records = personal_data.list_records_of_person(current)
        records_to_erase = [*reversed(merged_records), main_record]

        record_ids = [record.pk for record in records_to_erase]
        record_removal_from_roll(record_ids, to_local_date(now))

        results = []
        with keep_past_figures(record_ids):
            # By rank, dependent data goes first and the person's own row last.
            for store in sorted(personal_data.list_personal_data_stores(), key=lambda store: store.rank):
                total = personal_data.sum_erasure_results(store.erase(record, by, now) for record in records_to_erase)
                results.append(AppErasureResult(store, total))

        person_erased.send(sender=Person, now=now)
        vacuum.optimize_fts_tables()
        # Deleted rows leave traces in the database file, which can be cleaned only after the commit.
        transaction.on_commit(vacuum.checkpoint_database_wal, robust=True)
    return results
