"""The one declaration of a model whose rows are about a person.

The person's copy of their data, erasure and its preview, merging, departure and retention follow from it. A package
declares its models in its `personal_data.py`, which is imported at start; docs/life-events.md has an example.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import KW_ONLY, dataclass, replace
from datetime import date, datetime
from operator import attrgetter
from typing import Any

from django.db.models import Model, Q, QuerySet

from mulin.core.gate import SYSTEM, Viewer
from mulin.core.people.life_events import DepartureContext, DepartureUndoContext, OnDeparture
from mulin.core.people.merging import MergeRules
from mulin.core.people.models import Person
from mulin.core.people.personal_data import ErasureOutcome, PersonalDataRow, Text
from mulin.core.records.retention import LONGEST, ExpiredRows
from mulin.core.records.sealed_texts import redact_sealed_texts

ALL_ROWS = Q()


@dataclass(frozen=True)
class Link:
    """A field that points to a person. Its rows stay as they are when the person moves away or dies.

    `why` is a note for developers. `running` returns the rows that are in force at a time; `mulin verify` reports
    two of them that belong to a merged person and agree in the columns `once`. What is `open_to_guests` does not end
    for somebody who goes on taking part after a move.
    """

    field: str
    why: str
    _: KW_ONLY
    running: Callable[[datetime], QuerySet[Any]] | None = None
    once: tuple[str, ...] = ()
    follows_merge: bool = True
    open_to_guests: bool = False
    left: OnDeparture = OnDeparture.STAYS
    died: OnDeparture = OnDeparture.STAYS


@dataclass(frozen=True, kw_only=True)
class DormantLink(Link):
    """A link whose rows are kept after a move or a death, and left out by their queries."""

    left: OnDeparture = OnDeparture.RESTS
    died: OnDeparture = OnDeparture.RESTS


@dataclass(frozen=True, kw_only=True)
class EndingLink(Link):
    """A link whose `running` rows end with a move or a death, and are restored if that was a mistake."""

    left: OnDeparture = OnDeparture.ENDS
    died: OnDeparture = OnDeparture.ENDS


@dataclass(frozen=True)
class DepartureHooks:
    """What a departure does to the rows of one or more models; `LifeEventHandlers` explains the fields.

    `name` is stored with each departure and must never change.
    """

    name: str
    _: KW_ONLY
    end: Callable[[DepartureContext], None] | None = None
    undo: Callable[[DepartureUndoContext], None] | None = None
    preview: Callable[[Person, datetime], Iterable[str]] | None = None
    dated: bool = False
    returns: bool = False


@dataclass(frozen=True)
class Retention:
    """How long a model's rows are kept; `RetentionCategory` explains the fields.

    The period runs from the column `since`, unless `due` selects the expired rows. They are removed as in an erasure,
    unless `remove` is given. `name` is stored with local rules and must never change.
    """

    name: str
    title: Text
    days: int
    source: Text
    _: KW_ONLY
    since: str = ""
    due: Callable[[datetime, int], ExpiredRows] | None = None
    remove: Callable[[Sequence[Any], datetime], int] | None = None
    floor: int = 0
    floor_source: Text = ""
    most: int = LONGEST
    archive: bool = False
    exempt: Text = ""


class PersonalModel[Row: Model]:
    """A model about a person. By default an erasure deletes their rows, and a merge moves them to the kept record."""

    model: type[Row]
    includes: tuple[str, ...] = ()  # other models (`app.Model`) whose rows are listed and erased with these

    # Whose rows they are
    links: tuple[Link, ...] = ()  # one for each field that points to a person
    about: tuple[str, ...] = ()  # the lookups that lead to the person, if they are not the fields of `links`
    uuid_fields: tuple[str, ...] = ()  # text columns that hold a person's uuid, which a merge replaces

    # Erasure. With `blanked` or `sealed_texts` a row is not deleted.
    blanked: Mapping[str, Any] = {}  # the values that make a row anonymous
    sealed_texts: tuple[str, ...] = ()  # the fields whose sealed texts are shredded
    thread = "thread"  # the lookup of the thread on which the shredding is entered
    kept_because: Text = ""  # why rows outlast an erasure and lose only their link; the person reads this
    kept_when = ALL_ROWS
    erased_part: Q | None = None  # if all rows are kept: those that still lose `blanked` or `sealed_texts`

    retention: tuple[Retention, ...] = ()
    holds_record_when: Q | None = None  # while a person has such a row, their own record does not expire

    on_merge = MergeRules()
    on_departure: DepartureHooks | None = None

    def select(self, person: Person) -> QuerySet[Row]:
        """Return the rows about a person."""
        is_about_person = Q(pk__in=[])
        for lookup in self.list_person_lookups():
            is_about_person |= Q(**{lookup: person})
        return self.model._base_manager.filter(is_about_person)

    def select_kept(self, rows: QuerySet[Row], person: Person, today: date) -> QuerySet[Row]:
        """Return those of a person's rows to which `kept_because` applies."""
        return rows.filter(self.kept_when)

    def select_notices(self, rows: QuerySet[Row]) -> QuerySet[Any] | None:
        """Return the notifications about some rows, which name the person to others and are erased with them."""
        return None

    def describe(self, rows: QuerySet[Row], person: Person) -> Iterable[PersonalDataRow]:
        """Return the lines of a person's copy for some of their rows; the caller adds why a row is kept."""
        raise NotImplementedError

    def describe_erased_part(self, rows: QuerySet[Row]) -> Iterable[PersonalDataRow]:
        """Return the lines for what the rows of `erased_part` lose."""
        raise NotImplementedError

    def remove(self, rows: QuerySet[Row], by: Viewer, now: datetime) -> None:
        """Delete rows or make them anonymous, in an erasure or when they expire."""
        if self.sealed_texts:
            self._shred_texts(rows, by, now)

        if self.blanked:
            rows.update(**self.blanked)
        elif not self.sealed_texts:
            rows.delete()

    def erase(self, rows: QuerySet[Row], person: Person, by: Viewer, now: datetime) -> None:
        """Erase a person from the rows that are not kept. This is called even if there are none."""
        self.remove(rows, by, now)

    def remove_expired(self, rows: Sequence[Model], now: datetime) -> int:
        """Remove those of a batch of expired rows that are of this model, and return how many."""
        row_ids = [row.pk for row in rows if isinstance(row, self.model)]
        self.remove(self.select_by_ids(row_ids), SYSTEM, now)
        return len(row_ids)

    def select_by_ids(self, row_ids: Sequence[int]) -> QuerySet[Row]:
        return self.model._base_manager.filter(pk__in=row_ids).order_by("pk")

    def list_person_lookups(self) -> tuple[str, ...]:
        return self.about or tuple(link.field for link in self.links)

    def split_rows(self, person: Person, today: date) -> tuple[QuerySet[Row], QuerySet[Row]]:
        """Return a person's rows that an erasure changes, and those that it keeps; `erased_part` is among both."""
        rows = self.select(person).order_by("pk")
        if not self.kept_because:
            return rows, rows.none()

        kept_rows = self.select_kept(rows, person, today)
        if self.erased_part is not None:
            return rows.filter(self.erased_part), kept_rows
        return rows.exclude(pk__in=kept_rows.values("pk")), kept_rows

    def list_outcomes(self, person: Person, today: date) -> Iterator[ErasureOutcome]:
        """Yield what an erasure does; its preview and its report both count these rows."""
        erased_rows, kept_rows = self.split_rows(person, today)
        yield ErasureOutcome(erased_rows)
        if (notices := self.select_notices(erased_rows)) is not None:
            yield ErasureOutcome(notices, is_whole=True)
        if self.kept_because:
            yield ErasureOutcome(kept_rows, str(self.kept_because))

    def list_lines(self, person: Person, today: date) -> Iterator[PersonalDataRow]:
        """Yield the model's part of a person's copy."""
        erased_rows, kept_rows = self.split_rows(person, today)
        if self.kept_because:
            for line in self.describe(kept_rows, person):
                yield replace(line, stays=str(self.kept_because))

        if self.erased_part is None:
            yield from self.describe(erased_rows, person)
        else:
            yield from self.describe_erased_part(erased_rows)

    def _shred_texts(self, rows: QuerySet[Row], by: Viewer, now: datetime) -> None:
        get_thread = attrgetter(self.thread.replace("__", "."))
        threads_and_texts = []
        for row in rows.select_related(self.thread, *self.sealed_texts):
            texts = [getattr(row, field) for field in self.sealed_texts]
            threads_and_texts += [(get_thread(row), text) for text in texts if text]

        if threads_and_texts:
            redact_sealed_texts(threads_and_texts, by=by, now=now)


class UnlistedModel[Row: Model](PersonalModel[Row]):
    """A model that has no lines of its own in a person's copy, because other lines say what it holds."""

    def describe(self, rows: QuerySet[Row], person: Person) -> Iterable[PersonalDataRow]:
        return ()
