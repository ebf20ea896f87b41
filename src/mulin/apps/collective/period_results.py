"""A period's income, and the rent that was owed on its last day, as results. They name no tenant."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import replace
from datetime import date

from django.db.models import Sum
from django.urls import reverse

from mulin.apps.collective import board_text, queries
from mulin.apps.collective.arrears import list_rent_arrears
from mulin.apps.collective.models import OPENING, RETURNED, Books
from mulin.core.publications import results
from mulin.core.publications.results import Heading, Result, ResultKind, ResultScope, build_total
from mulin.core.records.models import Money

_SOURCE = "集体资产"
_ARREARS_WEIGHT = 100  # before the kinds of matter that recur


def sum_income(path: str, first: date, last: date) -> int:
    """Return in fen what the books of a place took in between two days."""
    lines = Money.objects.filter(thread__kind__in=queries.THREADS, thread__place_path__startswith=path, incoming=True)
    income_lines = lines.filter(day__range=(first, last)).exclude(kind__in=(OPENING, RETURNED))
    return int(income_lines.aggregate(fen=Sum("fen", default=0))["fen"])


def _format_yuan(fen: int) -> str:
    return board_text.format_yuan(fen).replace(" ", "")


def _list_arrears(scope: ResultScope) -> Iterator[Result]:
    debts_by_books = defaultdict[int, list[int]](list)
    for arrears in list_rent_arrears(scope.path, scope.last_day):
        debts_by_books[arrears.contract.books_id].append(arrears.fen)

    owners = dict(Books.objects.filter(pk__in=list(debts_by_books)).values_list("pk", "thread__holder"))
    clauses = [
        f"{owners[books_id]}有{len(debts)}份合同欠租，共{_format_yuan(sum(debts))}"
        for books_id, debts in debts_by_books.items()
    ]
    if clauses:
        sentence = f"截至{scope.format_day(scope.last_day)}，{'；'.join(clauses)}。"
        total = build_total("arrears", Heading.SERVICES, [sentence], _SOURCE, reverse("collective:overview"))
        yield replace(total, kind=ResultKind.PROBLEM, weight=_ARREARS_WEIGHT)


def _list_results(scope: ResultScope) -> Iterator[Result]:
    if scope.public or scope.own_work:
        return

    if income_fen := sum_income(scope.path, scope.first_day, scope.last_day):
        sentence = f"集体资产账目记入收入{_format_yuan(income_fen)}。"
        yield build_total("income", Heading.SERVICES, [sentence], _SOURCE, reverse("collective:overview"))
    yield from _list_arrears(scope)


def register_period_results() -> None:
    results.register("collective.period", _list_results)
