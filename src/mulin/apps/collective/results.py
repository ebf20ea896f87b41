"""Posted accounts as results, and the quotable figure of collective income."""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import replace
from datetime import date

from django.db.models import Sum
from django.utils.translation import gettext_lazy as _

from mulin.apps.collective import board_text, queries
from mulin.apps.collective.models import OPENING, RETURNED, Payout, Statement
from mulin.core.publications import news, results
from mulin.core.publications.results import (
    Heading,
    Result,
    ResultScope,
)
from mulin.core.records import figures
from mulin.core.records.models import Money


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
        # What the accounts said of a payout that was still to be decided or paid has been overtaken since.
        paid_payouts = [payout for payout in board["payouts"] if payout["state"] == Payout.State.PAID]
        sentences += [text for _number, text in board_text.describe_recent_payouts({"payouts": paid_payouts[:1]})]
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
    incoming_lines = Money.objects.filter(
        thread__kind__in=queries.THREADS, thread__place_path__startswith=path, incoming=True
    )
    income_lines = incoming_lines.filter(day__range=(first, last)).exclude(kind__in=(OPENING, RETURNED))
    total_fen = income_lines.aggregate(fen=Sum("fen"))["fen"] or 0
    return int(total_fen) // 100


def register_results() -> None:
    results.register("collective", _list_results)
    figures.register(
        figures.QuotableFigure("collective.income", _("集体收入和业主共有收入（元）"), _compute_income_in_yuan)
    )
