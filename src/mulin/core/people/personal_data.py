"""The registry of personal data: what each app holds about a person, how it is erased, and what must stay.

An app registers in `AppConfig.ready`. The registry yields the person's copy (Personal Information
Protection Law, article 45), the preview shown before an erasure, and the erasure itself (article 47).
A test walks every model of the project: one that nothing covers must state why it identifies nobody.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Mapping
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
class Row:
    """One item of personal data: its date, its label, its text and where in the system it is held.

    `stays` is the reason why an erasure must keep it; empty if it is erased.
    """

    when: date | datetime | None
    what: str
    text: str
    where: str
    stays: str = ""


@dataclass(frozen=True)
class Done:
    """The result of erasing one data store: how many items were deleted, and how many kept for which reason."""

    gone: int
    kept: tuple[tuple[int, str], ...] = ()


@dataclass(frozen=True)
class Fate:
    """The expected outcome of an erasure for some rows: deleted, or kept for the reason `stays`.

    `rows` is a queryset, or a boolean that says whether there are any.
    """

    rows: QuerySet[Any, Any] | bool
    stays: str = ""


@dataclass(frozen=True)
class Holding:
    """One category of personal data that an app holds, with the functions that list and erase it.

    `rank` orders the erasure: dependent data goes first, the person's own record last.
    """

    name: str
    title: Text
    lines: Callable[[Person], Iterable[Row]]
    fates: Callable[[Person], Iterable[Fate]]
    erase: Callable[[Person, Viewer, datetime], Done]
    covers: tuple[str, ...]
    rank: int = 0
    busy: Callable[[], QuerySet[Any, Any]] | None = None


_holdings: Registry[str, Holding] = Registry()


def register(
    name: str,
    title: Text,
    *,
    lines: Callable[[Person], Iterable[Row]],
    fates: Callable[[Person], Iterable[Fate]],
    erase: Callable[[Person, Viewer, datetime], Done],
    covers: Iterable[str],
    rank: int = 0,
    busy: Callable[[], QuerySet[Any, Any]] | None = None,
) -> None:
    """Register a category of personal data that an app holds.

    `lines` returns everything for the person's copy; `fates` tells cheaply what its rows tell about being
    erased or kept. `covers` lists the models (`app.Model`) whose rows about a person it lists and erases.
    `busy` returns the primary keys of people with something still open or archived there, who are not
    erased merely because a retention period has passed.
    """
    _holdings.add(name, Holding(name, title, lines, fates, erase, tuple(covers), rank, busy))


def every() -> list[Holding]:
    """Return all personal data stores in reading order: the person's record first, dependent data after."""
    return sorted(_holdings.values(), key=lambda holding: (-holding.rank, holding.name))


def not_busy(rows: QuerySet[Person]) -> QuerySet[Person]:
    """Narrow a queryset to the people who have nothing open or archived in any app."""
    for holding in every():
        if holding.busy is not None:
            rows = rows.exclude(pk__in=holding.busy())
    return rows


def find(name: str) -> Holding | None:
    """Return the personal data store with this name, or None."""
    return _holdings.get(name)


@dataclass(frozen=True)
class Part:
    """One section of the copy of a person's data: a store and its rows."""

    holding: Holding
    rows: tuple[Row, ...]


def kept(reasons: Iterable[str]) -> list[tuple[int, str]]:
    """Count the non-empty reasons for keeping data, in order of first appearance."""
    return [(count, reason) for reason, count in Counter(reasons).items() if reason]


def records_of(person: Person) -> list[Person]:
    """Return a person's record followed by those merged into it; a copy or an erasure covers them all."""
    merged = Person.records.filter(merged_into=person).select_related("place", "household")
    return [person, *merged.order_by("pk")]


def together(done: Iterable[Done]) -> Done:
    """Add up the erasure results of several records of one person."""
    gone, reasons = 0, Counter[str]()
    for one in done:
        gone += one.gone
        for count, reason in one.kept:
            reasons[reason] += count
    return Done(gone, tuple((count, reason) for reason, count in reasons.items()))


def build_part(holding: Holding, records: Iterable[Person]) -> Part:
    """Collect the rows that one holding has for the records of one person."""
    return Part(holding, tuple(row for one in records for row in holding.lines(one)))


def everything(person: Person) -> list[Part]:
    """Return all data held about a person, in sections; empty sections are left out."""
    hers = records_of(person)
    parts = [build_part(holding, hers) for holding in every()]
    return [part for part in parts if part.rows]


@dataclass(frozen=True)
class Prospect:
    """The preview of an erasure for one data store: whether anything is deleted, and why anything stays."""

    holding: Holding
    goes: bool
    stays: tuple[str, ...]


def prospects(person: Person) -> list[Prospect]:
    """Return what an erasure would do in each store that holds data on a person, checked in one query."""
    hers = records_of(person)
    fates = [(holding, fate) for holding in every() for one in hers for fate in holding.fates(one)]
    asked = {f"fate_{n}": Exists(fate.rows) for n, (_, fate) in enumerate(fates) if isinstance(fate.rows, QuerySet)}
    answers: Mapping[str, Any] = Person.with_guests.filter(pk=person.pk).values(**asked).get()
    found: dict[str, list[Fate]] = {}
    for n, (holding, fate) in enumerate(fates):
        if answers[f"fate_{n}"] if isinstance(fate.rows, QuerySet) else fate.rows:
            found.setdefault(holding.name, []).append(fate)
    return [
        Prospect(
            _holdings[name],
            goes=any(not fate.stays for fate in some),
            stays=tuple(dict.fromkeys(fate.stays for fate in some if fate.stays)),
        )
        for name, some in found.items()
    ]
