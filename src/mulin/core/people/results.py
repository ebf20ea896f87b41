"""The sentence on the roll with which a summary opens."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import Count
from django.urls import reverse

from mulin.core.dates import to_local_date
from mulin.core.people.queries.residents import list_current_residents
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


def _list_results(scope: ResultScope) -> Iterator[Result]:
    if scope.public or scope.own_work:
        return

    totals = (
        list_current_residents()
        .filter(place_path__below=scope.path)
        .aggregate(
            people=Count("pk"),
            households=Count("household", distinct=True),
            elders=Count("pk", filter=build_min_age_filter(ELDER_AGE, to_local_date(scope.now))),
        )
    )
    name = Place.objects.filter(path=scope.path).values_list("name", flat=True).first()
    households = f"{totals['households']}户、" if totals["households"] else ""
    sentences = join_counted_clauses(
        (totals["people"], f"现有居民{households}{{}}人"),
        (totals["elders"], f"其中{ELDER_AGE}岁及以上老人{{}}人"),
        opening=name or "",
    )
    yield build_total("roll", Heading.OPENING, sentences, "居民档案", reverse("people:list"))


def register_results() -> None:
    results.register("people", _list_results)
