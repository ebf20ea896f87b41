"""A row of a list of residents, checked and waiting to be saved."""

from __future__ import annotations

from dataclasses import dataclass

from mulin.core.groups.models import Group
from mulin.core.imports.place_index import ResolvedHome
from mulin.core.imports.roll.departures import Departure
from mulin.core.imports.roll.person_columns import ImportedPerson
from mulin.core.imports.roll.resident_details import DetailChanges
from mulin.core.people.matching.rows import RegisteredPerson

NO_CHANGES = DetailChanges()


@dataclass(frozen=True, slots=True)
class PendingResident:
    """A resident to be created or updated; values that the list omits stay unchanged."""

    listed: ImportedPerson  # the person as the row describes them
    home: ResolvedHome  # where they live after the import
    record: RegisteredPerson | None = None  # None for a new resident
    departure: Departure | None = None  # of a new resident who has left already
    detail_changes: DetailChanges = NO_CHANGES
    branch: Group | None = None  # the Party branch to join
    line: int = 0
