"""Erasing a person: each app erases its data, then her row goes, then its traces in the database file.

Writes no register entry of its own: the parts write what their threads need, and the request says that it was done.
"""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

from django.db import transaction

from mulin.core.gate import Viewer
from mulin.core.people import personal_data
from mulin.core.people.models import Person
from mulin.core.people.personal_data import Done, Holding
from mulin.core.records import vacuum


@dataclass(frozen=True)
class Forgotten:
    """What one part did."""

    holding: Holding
    done: Done


def forget(*, person: Person, by: Viewer, now: datetime) -> list[Forgotten]:
    """Let every part forget her, in one transaction, and clean the search index and the file after it.

    A part may refuse: she works here, for instance, and has to be released first.
    """
    with transaction.atomic():
        row = Person.records.select_for_update().get(pk=person.pk)
        hers = personal_data.records_of(row)
        done = [
            Forgotten(part, personal_data.together(part.erase(one, by, now) for one in reversed(hers)))
            for part in sorted(personal_data.every(), key=lambda p: p.rank)
        ]
        vacuum.clean_indexes()
        transaction.on_commit(vacuum.clean_file, robust=True)
    return done
