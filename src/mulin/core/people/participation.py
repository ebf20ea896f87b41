"""The indicator of distinct residents who took part in anything; apps supply them, and only totals are returned."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable

from django.db.models import Q
from django.utils.translation import gettext_lazy as _

from mulin.core.people.models import Person
from mulin.core.people.past.roll import PastRoll
from mulin.core.people.rules.ages import compute_latest_birth_date
from mulin.core.records import indicator_definitions
from mulin.core.records.indicator_definitions import IndicatorDefinition, IndicatorLink, MonthRange, Observation
from mulin.core.registry import Registry

ParticipantSource = Callable[[MonthRange], Iterable[int | None]]
_SOURCES: Registry[str, ParticipantSource] = Registry()


def register(name: str, source: ParticipantSource) -> None:
    """Register an app's function that returns the primary keys of the people who took part in a period."""
    _SOURCES.add(name, source)


def get_home_at_end(span: MonthRange, person_id: int, present_path: str) -> str:
    """Return the path of a resident's home at the end of a period."""
    return span.memoize("former homes", PastRoll(span.last).load_former_paths).get(person_id, present_path)


def _map_residents_to_compounds(span: MonthRange, older_than: int) -> dict[int, str]:
    residents = Person.objects.filter(PastRoll(span.last).build_known_resident_filter())
    if older_than:
        by_year = Q(birth_date=None, birth_year__lt=span.last.year - older_than)
        residents = residents.filter(by_year | Q(birth_date__lte=compute_latest_birth_date(older_than, span.last)))

    compound_paths = {}
    for person_id, present_path in residents.values_list("pk", "place_path"):
        path = get_home_at_end(span, person_id, present_path)
        segments = path.split("/", 3)[:3]  # sub-district, community, compound
        compound_paths[person_id] = "/".join(segments).rstrip("/") + "/"
    return compound_paths


def count_residents_by_compound(
    span: MonthRange, among: Iterable[int | None] = (), *, older_than: int = 0
) -> Counter[Observation]:
    """Count the residents at the end of a period by compound; `good` is 1 for those in `among`, else 0."""
    compound_paths = span.memoize(f"residents {older_than}", lambda: _map_residents_to_compounds(span, older_than))
    among_counts = Counter(compound_paths[pk] for pk in set(among) if pk and pk in compound_paths)
    remaining_counts = Counter(compound_paths.values()) - among_counts

    observations = Counter[Observation]()
    for path, count in among_counts.items():
        observations[Observation(path, good=1)] = count
    for path, count in remaining_counts.items():
        observations[Observation(path, good=0)] = count
    return observations


def _count_participants(span: MonthRange) -> Counter[Observation]:
    participant_ids = (pk for source in _SOURCES.values() for pk in source(span))
    return count_residents_by_compound(span, among=participant_ids)


def register_participation_indicator() -> None:
    indicator_definitions.register(
        IndicatorDefinition(
            key="took-part",
            heading="participation",
            title=_("年度参与率"),
            sentence=_("每 100 位居民中，有 %(n)s 位在一年内反映过问题、参加过会议或活动、帮助过他人或借用过物品。"),
            of=indicator_definitions.PEOPLE,
            nobody=_("暂无居民档案。"),
            unrecorded=_("暂无实名参与的记录。"),
            how=_(
                "按月底的在住居民（含儿童）统计，每人只计一次。不含匿名参与者和未建档人员，"
                "也不统计选举投票。借用物品只统计近期记录。"
            ),
            count=_count_participants,
            months=12,
            recounted=False,
            doors=(IndicatorLink(_("查看近期活动"), "calendar", query="place={path}"),),
        )
    )
