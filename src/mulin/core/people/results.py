"""The sentence on the roll with which a summary opens."""

from __future__ import annotations

from collections.abc import Iterator

from django.urls import reverse

from mulin.core.i18n.date_formats import format_full_chinese_date
from mulin.core.people.community_figures import count_residents, select_residents
from mulin.core.people.past.roll import PastRoll
from mulin.core.people.rules.ages import build_min_age_filter
from mulin.core.places.models import Place
from mulin.core.publications import results
from mulin.core.publications.results import (
    Heading,
    Result,
    ResultScope,
    build_total,
)
from mulin.core.publications.work_summary import join_counted_clauses

ELDER_AGE = 60


def _describe_roll(scope: ResultScope) -> list[str]:
    """Say who lived in the place on the period's last day, or that the roll is too young to know."""
    resident_counts, first_days = count_residents(scope)
    first_day = min(first_days.values(), default=None)
    if first_day and first_day > scope.last_day:
        return [f"居民档案自{format_full_chinese_date(first_day)}起登记，此前的人数无法得知。"]

    residents = select_residents(scope)
    household_count = PastRoll(scope.last_day).count_households(residents)
    elder_count = residents.filter(build_min_age_filter(ELDER_AGE, scope.last_day)).count()

    name = Place.objects.filter(path=scope.path).values_list("name", flat=True).first() or ""
    opening = f"截至{scope.format_day(scope.last_day)}，{name}有" if scope.is_closed else f"{name}现有"
    household_words = f"{household_count}户、" if household_count else ""
    return join_counted_clauses(
        (resident_counts.total(), f"居民{household_words}{{}}人"),
        (elder_count, f"其中{ELDER_AGE}岁及以上老人{{}}人"),
        opening=opening,
    )


def _list_results(scope: ResultScope) -> Iterator[Result]:
    if scope.public or scope.own_work:
        return

    yield build_total("roll", Heading.OPENING, _describe_roll(scope), "居民档案", reverse("people:list"))


def register_results() -> None:
    results.register("people", _list_results)
