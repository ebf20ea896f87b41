"""Posted accounts as results, and the quotable figure of collective income."""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import replace
from datetime import date

from django.utils.translation import gettext_lazy as _

from mulin.apps.collective import board_text, period_results
from mulin.apps.collective.models import Statement
from mulin.apps.collective.payout_results import list_payout_results
from mulin.core.publications import news, results
from mulin.core.publications.results import (
    Heading,
    Result,
    ResultScope,
)
from mulin.core.records import figures


def _list_results(scope: ResultScope) -> Iterator[Result]:
    """Yield the latest accounts that each group posted in the period."""
    if scope.own_work:
        return

    statements = Statement.objects.filter(
        kind=Statement.Kind.ACCOUNT,
        posted_on__range=(scope.first_day, scope.last_day),
        books__place_path__startswith=scope.path,
        thread__changed_at__gte=scope.start,
    )
    ordered_statements = statements.select_related("thread").order_by("last", "pk")
    latest_by_books = {statement.books_id: statement for statement in ordered_statements}

    for statement in latest_by_books.values():
        board = json.loads(statement.content)
        thread = statement.thread
        sums = {
            "收入": sum(fen for _kind, fen in board["came"]),
            "支出": sum(fen for _kind, fen in board["went"]),
            "结余": board["closing"],
        }
        period = board_text.format_date_range(statement.first, statement.last)
        clauses = [name + board_text.format_yuan(fen).replace(" ", "") for name, fen in sums.items() if fen]
        sentences = ["，".join([f"{thread.holder}公布{period}的账目", *clauses]) + "。"]
        yield replace(
            results.build_record_result(thread, Heading.SERVICES, sentences, "集体资产", "collective:statement"),
            key=f"account:{thread.number}",
            day=statement.posted_on,
            headline=f"{thread.holder}公布账目",
            deck="，".join(clauses[-1:]),
            details=[f"收支明细已张贴在{statement.where}。"],
            section=news.NEARBY,
            news_weight=4,
        )


def _compute_income_in_yuan(path: str, first: date, last: date) -> int:
    return period_results.sum_income(path, first, last) // 100


def register_results() -> None:
    results.register("collective", _list_results)
    results.register("payouts", list_payout_results)
    period_results.register_period_results()
    figures.register(
        figures.QuotableFigure("collective.income", _("集体收入和业主共有收入（元）"), _compute_income_in_yuan)
    )
