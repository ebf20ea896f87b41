"""The indicator of distinct residents who took part in anything; apps supply them, and only totals are returned."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable

from django.db.models import Q
from django.utils.translation import gettext_lazy as _

from mulin.core.people.ages import compute_latest_birth_date
from mulin.core.people.models import Person
from mulin.core.records import indicator_definitions
from mulin.core.records.indicator_definitions import IndicatorDefinition, IndicatorLink, MonthRange, Observation
from mulin.core.registry import Registry

ParticipantSource = Callable[[MonthRange], Iterable[int | None]]
_SOURCES: Registry[str, ParticipantSource] = Registry()


def register(name: str, source: ParticipantSource) -> None:
    """Register an app's function that returns the primary keys of the people who took part in a period."""
    _SOURCES.add(name, source)


def _map_residents_to_compounds(span: MonthRange, older_than: int) -> dict[int, str]:
    rows = Person.objects.filter(Q(left_on=None) | Q(left_on__gt=span.last), added_at__lt=span.end)
    if older_than:
        by_year = Q(birth_date=None, birth_year__lt=span.last.year - older_than)
        rows = rows.filter(by_year | Q(birth_date__lte=compute_latest_birth_date(older_than, span.last)))
    return {pk: "/".join(path.split("/", 3)[:3]).rstrip("/") + "/" for pk, path in rows.values_list("pk", "place_path")}


def count_residents_by_compound(
    span: MonthRange, among: Iterable[int | None] = (), *, older_than: int = 0
) -> Counter[Observation]:
    """Count the residents at the end of a period by compound, and by whether they are in `among`."""
    homes = span.memoize(f"residents {older_than}", lambda: _map_residents_to_compounds(span, older_than))
    good = Counter(homes[pk] for pk in set(among) if pk and pk in homes)
    parts = ((1, good), (0, Counter(homes.values()) - good))
    return Counter({Observation(path, verdict): n for verdict, some in parts for path, n in some.items()})


def register_participation_indicator() -> None:
    indicator_definitions.register(
        IndicatorDefinition(
            key="took-part",
            heading="participation",
            title=_("一年里参加过的人"),
            sentence=_("每 100 位居民，有 %(n)s 位一年里反映过事、开过会、来过活动、帮过人或者借过东西。"),
            of=indicator_definitions.PEOPLE,
            nobody=_("还没有登记居民。"),
            how=_(
                "月底住在这里的每一位算一次，孩子也算。没有留名字的、没有登记的不算；选举时谁投了票，系统不知道。"
                "借的东西还了不久就不再记着是谁，所以只数得到最近借过的。"
            ),
            count=lambda span: count_residents_by_compound(
                span, (pk for source in _SOURCES.values() for pk in source(span))
            ),
            months=12,
            recounted=False,
            doors=(IndicatorLink(_("看最近有什么事"), "calendar", query="place={path}"),),
        )
    )
