"""The part of population change that deleted records had: each community's arrivals and departures by day."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator
from datetime import date
from functools import partial

from django.db.models import Max, Sum

from mulin.core.people.models import ErasedCount, Mark, Person
from mulin.core.people.past.erased_counts import Counted, Recount
from mulin.core.people.past.lives import Life, load_lives
from mulin.core.people.rules.population import DECREASES, INCREASES, Step, Tally, Term
from mulin.core.places.queries import get_community_path

SOURCE = "population"
_KINDS = {term: f"{SOURCE}.{term.value}" for term in (*INCREASES, *DECREASES, Term.MOVED_WITHIN)}
_TERMS = {kind: term for term, kind in _KINDS.items()}
_EXPIRED_TAG = f"{SOURCE}.expired_tag"
_SIGNS = dict.fromkeys(INCREASES, 1) | dict.fromkeys(DECREASES, -1)

ErasedChanges = list[tuple[Counted, int]]


def _iter_changes_of_life(life: Life) -> Iterator[Counted]:
    """Yield a resident's entries in the figures of each of her communities."""
    paths = [life.first_path, *(step.path for step in life.steps if step.path)]
    changes: list[tuple[str, Term, Step]] = []
    for community in sorted(set(map(get_community_path, paths))):
        tally = Tally(date.min, date.max, partial(_is_in_community, community))
        entries = tally.iter_entries(0, life.first_path, life.steps)
        changes += [(community, entry.term, entry.step) for entry in entries if entry.step]

    for community, term, step in changes:
        other_ends = (other for other, _term, other_step in changes if other_step is step and other != community)
        yield Counted(_KINDS[term], community, step.day, other_path=next(other_ends, ""))


def _is_in_community(community: str, path: str) -> bool:
    return get_community_path(path) == community


def prepare_population_count(person_ids: Collection[int]) -> Recount:
    """Return a function that counts some residents' arrivals, moves and departures."""

    def count_changes() -> Counter[Counted]:
        lives = load_lives(Person.objects.filter(pk__in=person_ids), are_few=True)
        return Counter(change for life in lives.values() for change in _iter_changes_of_life(life))

    return count_changes


def record_removal_from_roll(person_ids: Iterable[int], day: date) -> None:
    """Count those who are erased while they live here as removed on a day, so that only earlier figures keep them."""
    paths = Person.objects.filter(pk__in=person_ids, left_on=None).values_list("place_path", flat=True)
    ErasedCount.objects.bulk_create(
        ErasedCount(kind=_KINDS[Term.REMOVED], place_path=get_community_path(path), day=day, count=1) for path in paths
    )


def record_expired_tags(tags: Iterable[Mark], today: date) -> None:
    """Note in which communities, and until which day, tags counted that are deleted for their age; not which tags."""
    counts = Counter((get_community_path(tag.person.place_path), min(tag.ends_on or today, today)) for tag in tags)
    ErasedCount.objects.bulk_create(
        ErasedCount(kind=_EXPIRED_TAG, place_path=path, day=day, count=count) for (path, day), count in counts.items()
    )


def load_days_of_expired_tags() -> dict[str, date]:
    """Return by community the last day on which a tag counted that has been deleted for its age."""
    rows = ErasedCount.objects.filter(kind=_EXPIRED_TAG).values_list("place_path")
    return dict(rows.annotate(last_day=Max("day")))


def load_erased_changes() -> ErasedChanges:
    rows = ErasedCount.objects.filter(kind__in=_TERMS).values_list("kind", "place_path", "day", "other_path")
    return [
        (Counted(kind, path, day, other_path=other_path), total)
        for kind, path, day, other_path, total in rows.annotate(total=Sum("count"))
    ]


def count_erased_terms(
    changes: ErasedChanges, first: date, last: date, is_in_area: Callable[[str], bool]
) -> Counter[Term]:
    """Count what deleted records add to each figure of a period, for an area of whole communities."""
    counts = Counter[Term]()
    for change, count in changes:
        if change.day > last or not is_in_area(change.place_path):
            continue

        term = _TERMS[change.kind]
        if change.other_path and is_in_area(change.other_path):  # both ends of a move have a row
            if term != Term.MOVED_IN:
                continue
            term = Term.MOVED_WITHIN

        counts[Term.CLOSING] += _SIGNS.get(term, 0) * count
        if change.day < first:
            counts[Term.OPENING] += _SIGNS.get(term, 0) * count
        else:
            counts[term] += count
    return counts
