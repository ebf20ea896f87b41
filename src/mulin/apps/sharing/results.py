"""New books and loans as results, and the quotable figure of how much was lent."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from datetime import date

from django.db.models import QuerySet
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.sharing.models import Copy, ItemKind, Station
from mulin.apps.sharing.queries import yearly_totals
from mulin.core.publications import news, results
from mulin.core.publications.results import (
    Heading,
    Result,
    ResultScope,
    build_total,
)
from mulin.core.publications.work_summary import join_counted_clauses
from mulin.core.records import figures

TITLES_NAMED = 6


def _count_loans(place: str, since: date, until: date) -> int:
    return yearly_totals.list_loans_in_period(since, until).filter(from_path__startswith=place).count()


def _count_publishable_loans(place: str, since: date, until: date) -> int | None:
    return yearly_totals.suppress_small_count(_count_loans(place, since, until))


def _select_new_books(scope: ResultScope) -> QuerySet[Copy]:
    """Return the books shelved in the period, latest first; imported ones may be old."""
    stations = Station.objects.filter(scope.match_past_place(Station))
    books = Copy.objects.filter(scope.match_period("added_at"), item__kind=ItemKind.BOOK, station__in=stations)
    if scope.public:  # readers are invited to borrow them
        books = books.filter(state=Copy.State.KEPT)
    return books.filter(imported=False).order_by("-pk")


def _list_results(scope: ResultScope) -> Iterator[Result]:
    if scope.own_work:
        return

    link = reverse("sharing:catalogue")
    loan_count = _count_loans(scope.path, scope.first_day, scope.last_day)
    sentences = join_counted_clauses((loan_count, "借出图书和物品{}次"))
    material = None if yearly_totals.suppress_small_count(loan_count) else ""
    yield replace(build_total("loans", Heading.CULTURE, sentences, "借书借物", link), material=material)

    if rows := list(_select_new_books(scope).values_list("item__title", "station__facility__name")):
        titles = list(dict.fromkeys(f"《{title}》" for title, _station in rows))
        stations = "、".join(sorted({station for _title, station in rows}))
        examples = f"，有{''.join(titles[:TITLES_NAMED])}" if scope.public else ""
        total = build_total(
            "new-books", Heading.CULTURE, [f"{stations}新上架{len(rows)}本书{examples}。"], "借书借物", link
        )
        yield replace(total, public=True, headline=f"{len(rows)}本新书上架", section=news.NEARBY, news_weight=3)


def register_results() -> None:
    results.register("sharing", _list_results)
    figures.register(figures.QuotableFigure("loans", _("图书和物品借出次数"), _count_publishable_loans))
