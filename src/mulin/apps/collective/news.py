"""Newspaper stories and figures about collective assets."""

from __future__ import annotations

import json
from collections.abc import Iterator
from datetime import date

from django.db.models import Sum
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.collective import board_text, queries
from mulin.apps.collective.models import OPENING, RETURNED, Statement
from mulin.core.dates import to_local_date
from mulin.core.publications import news
from mulin.core.records import figures
from mulin.core.records.models import Money


def _list_news_on_posted_accounts(span: news.NewsPeriod) -> Iterator[news.Story]:
    """Yield a story on the latest accounts that each group posted in a time span."""
    statements = Statement.objects.filter(
        kind=Statement.Kind.ACCOUNT,
        posted_on__gte=to_local_date(span.since),
        books__place_path__startswith=span.path,
        thread__changed_at__gt=span.since,
        thread__changed_at__lte=span.until,
    )
    ordered_statements = statements.select_related("thread").order_by("last", "pk")
    latest_by_books = {statement.books_id: statement for statement in ordered_statements}

    for statement in latest_by_books.values():
        board = json.loads(statement.content)
        number = statement.thread.number
        income = board_text.format_yuan(sum(fen for _kind, fen in board["came"]))
        spending = board_text.format_yuan(sum(fen for _kind, fen in board["went"]))
        period = board_text.format_date_range(statement.first, statement.last)
        closing = board_text.format_yuan(board["closing"])
        summary = f"{period}，收入 {income}，支出 {spending}，结余 {closing}。"
        recent_payouts = board_text.describe_recent_payouts(board)
        latest_payout = [text for _number, text in recent_payouts[:1]]  # one sentence, or none

        yield news.Story(
            key=f"account:{number}",
            section=news.NEARBY,
            title=f"{statement.thread.holder}公布账目",
            text=(summary, *latest_payout, f"收支明细已张贴在{statement.where}。"),
            weight=4,
            place_path=statement.thread.place_path,
            number=number,
            link=reverse("collective:statement", args=[number]),
        )


def _compute_income_in_yuan(path: str, first: date, last: date) -> int:
    incoming_lines = Money.objects.filter(
        thread__kind__in=queries.THREADS, thread__place_path__startswith=path, incoming=True
    )
    income_lines = incoming_lines.filter(day__range=(first, last)).exclude(kind__in=(OPENING, RETURNED))
    total_fen = income_lines.aggregate(fen=Sum("fen"))["fen"] or 0
    return int(total_fen) // 100


def register_news() -> None:
    """Register the story on posted accounts and the income figure with the newspaper."""
    news.register("collective", _list_news_on_posted_accounts)
    figures.register(
        figures.QuotableFigure("collective.income", _("集体收入和业主共有收入（元）"), _compute_income_in_yuan)
    )
