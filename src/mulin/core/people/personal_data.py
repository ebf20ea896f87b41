"""The registry of personal data: what each app holds about a person, how it is erased, and what must stay.

An app registers in `AppConfig.ready`. The registry yields the person's copy (Personal Information
Protection Law, article 45), the preview shown before an erasure, and the erasure itself (article 47).
A test walks every model of the project: one that nothing covers must state why it identifies nobody.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any

from django.db.models import Exists, QuerySet
from django.utils.functional import Promise

from mulin.core.gate import Viewer
from mulin.core.people.models import Person
from mulin.core.registry import Registry

Text = str | Promise


@dataclass(frozen=True)
class PersonalDataRow:
    """One item of personal data: its date, its label, its text and where in the system it is held.

    `stays` is the reason why an erasure must keep it; empty if it is erased.
    """

    when: date | datetime | None
    what: str
    text: str
    where: str
    stays: str = ""


@dataclass(frozen=True)
class ErasureResult:
    """The result of erasing one data store: how many items were deleted, and how many kept for which reason."""

    gone: int
    kept: tuple[tuple[int, str], ...] = ()


@dataclass(frozen=True)
class ErasureOutcome:
    """The expected outcome of an erasure for some rows: deleted, or kept for the reason `stays`.

    `rows` is a queryset, or a boolean that says whether there are any. With `is_whole` the rows go with all their text,
    even if they are somebody else's.
    """

    rows: QuerySet[Any, Any] | bool
    stays: str = ""
    is_whole: bool = False


@dataclass(frozen=True)
class PersonalDataStore:
    """One category of personal data that an app holds, with the functions that list and erase it.

    `rank` orders the erasure: dependent data goes first, the person's own record last. `register` explains the
    other fields. A "holding" in this module is a store.
    """

    name: str
    title: Text
    lines: Callable[[Person], Iterable[PersonalDataRow]]
    fates: Callable[[Person], Iterable[ErasureOutcome]]
    erase: Callable[[Person, Viewer, datetime], ErasureResult]
    covers: tuple[str, ...]
    rank: int = 0
    busy: Callable[[], QuerySet[Any, Any]] | None = None


_holdings: Registry[str, PersonalDataStore] = Registry()


def register(
    name: str,
    title: Text,
    *,
    lines: Callable[[Person], Iterable[PersonalDataRow]],
    fates: Callable[[Person], Iterable[ErasureOutcome]],
    erase: Callable[[Person, Viewer, datetime], ErasureResult],
    covers: Iterable[str],
    rank: int = 0,
    busy: Callable[[], QuerySet[Any, Any]] | None = None,
) -> None:
    """Register a category of personal data that an app holds.

    `lines` returns everything for the person's copy. `fates` says, without loading them, which of the person's rows
    an erasure would delete and which it would keep. `covers` lists the models (`app.Model`) whose rows about a person
    it lists and erases.
    `busy` returns the primary keys of people with something still open or archived there, who are not
    erased merely because a retention period has passed.
    """
    store = PersonalDataStore(
        name=name, title=title, lines=lines, fates=fates, erase=erase, covers=tuple(covers), rank=rank, busy=busy
    )
    _holdings.add(name, store)


def list_personal_data_stores() -> list[PersonalDataStore]:
    """Return all personal data stores in reading order: the person's record first, dependent data after."""
    return sorted(_holdings.values(), key=lambda store: (-store.rank, store.name))


def exclude_people_with_open_items(rows: QuerySet[Person]) -> QuerySet[Person]:
    """Narrow a queryset to the people who have no unfinished business or archived record in any app."""
    for store in list_personal_data_stores():
        if store.busy is not None:
            rows = rows.exclude(pk__in=store.busy())
    return rows


def find_personal_data_store(name: str) -> PersonalDataStore | None:
    """Return the personal data store with this name, or None."""
    return _holdings.get(name)


@dataclass(frozen=True)
class DataCopySection:
    """One section of the copy of a person's data: a store and its rows."""

    holding: PersonalDataStore
    rows: tuple[PersonalDataRow, ...]


def count_retention_reasons(reasons: Iterable[str]) -> list[tuple[int, str]]:
    """Count the non-empty reasons for keeping data, in order of first appearance."""
    return [(count, reason) for reason, count in Counter(reasons).items() if reason]


def list_records_of_person(person: Person) -> list[Person]:
    """Return a person's record followed by those merged into it; a copy or an erasure covers them all."""
    merged = Person.records.filter(merged_into=person).select_related("place", "household")
    return [person, *merged.order_by("pk")]


def sum_erasure_results(done: Iterable[ErasureResult]) -> ErasureResult:
    """Add up the erasure results of several records of one person."""
    deleted_count = 0
    reasons = Counter[str]()
    for result in done:
        deleted_count += result.gone
        for count, reason in result.kept:
            reasons[reason] += count
    return ErasureResult(deleted_count, tuple((count, reason) for reason, count in reasons.items()))


def build_data_copy_section(holding: PersonalDataStore, records: Iterable[Person]) -> DataCopySection:
    """Collect the rows that one personal data store holds for the records of one person."""
    return DataCopySection(holding, tuple(row for record in records for row in holding.lines(record)))


def collect_personal_data(person: Person) -> list[DataCopySection]:
    """Return all data held about a person, in sections; empty sections are left out."""
    person_records = list_records_of_person(person)
    sections = [build_data_copy_section(store, person_records) for store in list_personal_data_stores()]
    return [section for section in sections if section.rows]


@dataclass(frozen=True)
class ErasurePreview:
    """The preview of an erasure for one data store: whether anything is deleted, and why anything stays."""

    holding: PersonalDataStore
    goes: bool
    stays: tuple[str, ...]


def _check_which_outcomes_apply(person: Person, outcomes: Sequence[ErasureOutcome]) -> list[bool]:
    """Return for each outcome whether it has any rows; all querysets are tested as columns of a single query."""
    subqueries = {
        f"fate_{position}": Exists(outcome.rows)
        for position, outcome in enumerate(outcomes)
        if isinstance(outcome.rows, QuerySet)
    }
    # The person's own row is only there to carry the columns.
    has_rows: Mapping[str, Any] = Person.with_guests.filter(pk=person.pk).values(**subqueries).get()
    return [
        has_rows[f"fate_{position}"] if isinstance(outcome.rows, QuerySet) else outcome.rows
        for position, outcome in enumerate(outcomes)
    ]


def preview_person_erasure(person: Person) -> list[ErasurePreview]:
    """Return what an erasure would do in each store that holds data on a person, checked in one query."""
    person_records = list_records_of_person(person)
    stores_and_outcomes: list[tuple[PersonalDataStore, ErasureOutcome]] = []
    for store in list_personal_data_stores():
        for record in person_records:
            stores_and_outcomes += [(store, outcome) for outcome in store.fates(record)]

    checks = _check_which_outcomes_apply(person, [outcome for _store, outcome in stores_and_outcomes])
    outcomes_by_store: dict[str, list[ErasureOutcome]] = {}
    for (store, outcome), applies in zip(stores_and_outcomes, checks, strict=True):
        if applies:
            outcomes_by_store.setdefault(store.name, []).append(outcome)

    return [
        ErasurePreview(
            _holdings[name],
            goes=any(not outcome.stays for outcome in store_outcomes),
            stays=tuple(dict.fromkeys(outcome.stays for outcome in store_outcomes if outcome.stays)),
        )
        for name, store_outcomes in outcomes_by_store.items()
    ]
