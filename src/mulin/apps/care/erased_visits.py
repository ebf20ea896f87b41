"""The numbers of helpers' visits, of helpers and of visited residents that stay when visits are deleted."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator
from datetime import date
from itertools import pairwise, product
from typing import NamedTuple
from uuid import UUID

from django.db.models import Q, QuerySet

from mulin.apps.care.models import Pair, Visit
from mulin.core.dates import to_local_date
from mulin.core.people.past.erased_counts import (
    Counted,
    Recount,
    select_erased_counts,
    sum_erased_counts,
    sum_erased_counts_by_place,
)
from mulin.core.places.queries import get_community_path

SOURCE = "care"
VISITS = "care.visits"
CONFIRMED_VISITS = "care.confirmed_visits"
HELPERS = "care.helpers"
RESIDENTS = "care.residents"
MADE_STATES = (Visit.State.ENDED, Visit.State.CONFIRMED)


class _MadeVisit(NamedTuple):
    helper: UUID
    resident: UUID
    community: str
    day: date
    worker: str  # who recorded it, unless that was one of the two
    is_confirmed: bool

    def list_scopes(self) -> Iterator[tuple[str, str]]:
        """Yield each place and worker whose figures count the visit; people are counted anew in each, not added up."""
        subdistrict_code, _slash, _below = self.community.partition("/")
        return product(dict.fromkeys([self.community, f"{subdistrict_code}/"]), dict.fromkeys(["", self.worker]))


def _load_made_visits(visits: QuerySet[Visit]) -> Iterator[_MadeVisit]:
    rows = visits.filter(state__in=MADE_STATES, place__isnull=False, began_at__isnull=False).values_list(
        "pair__helper__person__uuid", "pair__person__uuid", "place__path", "began_at", "recorder", "state"
    )
    for helper, resident, path, began_at, recorder, state in rows:
        assert began_at is not None  # noqa: S101 - by the filter
        worker = "" if recorder in {str(helper), str(resident)} else recorder
        day = to_local_date(began_at)
        yield _MadeVisit(helper, resident, get_community_path(path), day, worker, state == Visit.State.CONFIRMED)


def _count_visits(visits: Iterable[_MadeVisit]) -> Counter[Counted]:
    counts = Counter[Counted]()
    days_by_person = defaultdict[tuple[str, UUID, str, str], set[date]](set)
    for visit in visits:
        for path, worker in visit.list_scopes():
            counts[Counted(VISITS, path, visit.day, worker)] += 1
            counts[Counted(CONFIRMED_VISITS, path, visit.day, worker)] += visit.is_confirmed
            days_by_person[HELPERS, visit.helper, path, worker].add(visit.day)
            days_by_person[RESIDENTS, visit.resident, path, worker].add(visit.day)

    # Somebody counts in a period by the one visit whose predecessor lies before it.
    for (kind, _person, path, worker), days in days_by_person.items():
        for previous_on, day in pairwise([date.min, *sorted(days)]):
            counts[Counted(kind, path, day, worker, previous_on=None if previous_on == date.min else previous_on)] += 1
    return counts


def prepare_visit_count(person_ids: Collection[int]) -> Recount:
    """Return a function that counts the visits of some people and of their partners, who may count by others too."""
    pairs = Pair.objects.filter(Q(person__in=person_ids) | Q(helper__person__in=person_ids))
    sides = list(pairs.values_list("helper", "person"))
    of_helpers = Q(pair__helper__in={helper for helper, _resident in sides})
    to_residents = Q(pair__person__in={resident for _helper, resident in sides})
    return lambda: _count_visits(_load_made_visits(Visit.objects.filter(of_helpers | to_residents)))


def count_erased(kind: str, path: str, first: date, last: date, worker: str = "") -> int:
    """Count what deleted visits add to a figure of a community or the sub-district, or of one worker there."""
    rows = select_erased_counts(kind, first, last).filter(place_path=path, actor=worker)
    return sum_erased_counts(rows.filter(Q(previous_on=None) | Q(previous_on__lt=first)))


def count_erased_visits(path: str, first: date, last: date, worker: str = "") -> Counter[str]:
    """Count deleted visits by community. The sub-district's own rows repeat its communities', and are left out."""
    rows = select_erased_counts(VISITS, first, last).filter(place_path__startswith=path, actor=worker)
    counts = sum_erased_counts_by_place(rows)
    return Counter({place_path: count for place_path, count in counts.items() if place_path.count("/") > 1})
