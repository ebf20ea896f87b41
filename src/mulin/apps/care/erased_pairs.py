"""The numbers of paired helpers and residents on earlier days, which stay when an erasure deletes the pairs."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from datetime import date
from itertools import product

from django.db.models import Q, QuerySet

from mulin.apps.care.models import Pair
from mulin.core.dates import to_local_date
from mulin.core.people.models import Change
from mulin.core.people.past.erased_counts import Counted, Recount, select_erased_counts, sum_erased_counts
from mulin.core.people.past.roll import list_dated_changes
from mulin.core.places.queries import get_community_path

HELPERS = "care.paired_helpers"
RESIDENTS = "care.paired_residents"

_Span = tuple[date, date]  # its first day, and the day after its last


def select_lasting_pairs() -> QuerySet[Pair]:
    """Return the pairs that a summary counts: begun, and neither standing in for another nor for one visit."""
    return Pair.objects.filter(began_at__isnull=False, covers=None).exclude(end=Pair.End.ONCE)


def _iter_homes(moves: Sequence[tuple[date, str]], present_path: str) -> Iterator[tuple[str, _Span]]:
    """Yield a resident's homes with their days; a move is its day and the home that she left."""
    since = date.min
    for until, path in (*moves, (date.max, present_path)):
        yield path, (since, until)
        since = until


def _map_paired_spans(pairs: QuerySet[Pair], today: date) -> dict[tuple[str, int, str], list[_Span]]:
    """Return, by figure, person and place, the days before today on which a pair made the person count there."""
    moves = defaultdict(list)
    changes = list_dated_changes(Change.PLACE).filter(person__in=pairs.values("person")).order_by("on", "pk")
    for person_id, day, path in changes.values_list("person", "on", "old_place__path"):
        moves[person_id].append((day or date.min, path))

    spans = defaultdict(list)
    rows = pairs.values_list("helper", "person", "person__place_path", "began_at", "ended_at")
    for helper_id, person_id, present_path, began_at, ended_at in rows:
        began_on = to_local_date(began_at) if began_at else today
        ended_on = to_local_date(ended_at) if ended_at else today
        for path, (moved_in, moved_out) in _iter_homes(moves[person_id], present_path):
            subdistrict_code, _slash, _below = path.partition("/")
            places = {get_community_path(path), f"{subdistrict_code}/"}
            for (kind, key), place in product(((HELPERS, helper_id), (RESIDENTS, person_id)), places):
                spans[kind, key, place].append((max(began_on, moved_in), min(ended_on, moved_out)))
    return spans


def _count_changes(pairs: QuerySet[Pair], today: date) -> Counter[Counted]:
    """Count 1 on the day on which somebody began to be paired in a place, and -1 on the day on which that ended."""
    counts = Counter[Counted]()
    for (kind, _key, place), spans in _map_paired_spans(pairs, today).items():
        was_paired = False
        for day in sorted({day for span in spans for day in span}):
            is_paired = any(first <= day < after for first, after in spans)
            counts[Counted(kind, place, day)] += is_paired - was_paired
            was_paired = is_paired
    return counts


def prepare_pair_count(erased: QuerySet[Pair], today: date) -> Recount:
    """Return a function that counts both sides of some pairs, who may count by other pairs too."""
    sides = list(erased.values_list("helper", "person"))
    of_helpers = Q(helper__in={helper for helper, _resident in sides})
    of_residents = Q(person__in={resident for _helper, resident in sides})
    return lambda: _count_changes(select_lasting_pairs().filter(of_helpers | of_residents), today)


def count_erased(kind: str, path: str, day: date) -> int:
    """Count what deleted pairs add to a figure of a community or the sub-district at the end of a day."""
    return sum_erased_counts(select_erased_counts(kind, date.min, day).filter(place_path=path))
