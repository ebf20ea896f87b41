"""Keeping past figures the same when the records behind them are deleted, by an erasure or by age.

What some people's records add to each figure is counted before and after the deletion. The difference is stored as
`ErasedCount` rows, which name nobody, and which each figure adds to what it still finds.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator
from contextlib import contextmanager
from datetime import date
from typing import NamedTuple

from django.db import transaction
from django.db.models import QuerySet, Sum

from mulin.core.people.models import ErasedCount
from mulin.core.registry import Registry


class Counted(NamedTuple):
    """Something that a figure counts, with the columns of `ErasedCount`."""

    kind: str
    place_path: str
    day: date
    actor: str = ""
    other_path: str = ""
    previous_on: date | None = None


Recount = Callable[[], Counter[Counted]]
# It takes people's primary keys, and finds what it has to count while their records are still there.
CountSource = Callable[[Collection[int]], Recount]
_SOURCES: Registry[str, CountSource] = Registry()


def register_count_source(name: str, source: CountSource) -> None:
    """Register a function that prepares to count what some people's records add to past figures."""
    _SOURCES.add(name, source)


@contextmanager
def keep_past_figures(person_ids: Iterable[int], *, only: str = "") -> Iterator[None]:
    """Open a transaction, and store what the figures lose as it deletes records of some people.

    `only` names the one source whose records are deleted.
    """
    people = set(person_ids)
    sources = [source for name, source in _SOURCES.items() if only in {"", name}]
    with transaction.atomic(), keep_counts([source(people) for source in sources]):
        yield


@contextmanager
def keep_counts(recounts: Collection[Recount]) -> Iterator[None]:
    """Open a transaction, and store what some counts lose in it."""
    with transaction.atomic():
        lost = Counter[Counted]()
        for recount in recounts:
            lost.update(recount())

        yield

        for recount in recounts:
            lost.subtract(recount())
        ErasedCount.objects.bulk_create(
            ErasedCount(**counted._asdict(), count=count) for counted, count in lost.items() if count
        )


def select_erased_counts(kind: str, first: date, last: date) -> QuerySet[ErasedCount]:
    """Return the stored numbers of a kind for a period."""
    return ErasedCount.objects.filter(kind=kind, day__range=(first, last))


def sum_erased_counts(rows: QuerySet[ErasedCount]) -> int:
    return int(rows.aggregate(total=Sum("count", default=0))["total"])


def sum_erased_counts_by_place(rows: QuerySet[ErasedCount]) -> Counter[str]:
    return Counter(dict(rows.order_by().values_list("place_path").annotate(total=Sum("count"))))
