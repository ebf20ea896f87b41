"""Payouts as results, from the day of their first payment. Until then their resolution tells of them."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import replace

from mulin.apps.collective.models import Payout
from mulin.core.parsing import amounts
from mulin.core.publications import news, results
from mulin.core.publications.result_states import ResultState, Work, describe_work
from mulin.core.publications.results import Heading, Result, ResultKind, ResultScope
from mulin.core.publications.summary_titles import quote_title
from mulin.core.records import money
from mulin.core.records.models import Money


def _format_yuan(fen: int) -> str:
    return f"{amounts.format_hundredths(fen)}元"


def _build_payout_result(payout: Payout, lines: Sequence[Money], scope: ResultScope) -> Result | None:
    """Return a payout that was paid in the period, or is still owed to some households, from its account's lines."""
    paid_fen = sum(-line.fen if line.incoming else line.fen for line in lines)
    owed_fen = 0 if payout.revoked else payout.payable - paid_fen
    last_day = max(line.day for line in lines)
    if not (paid_fen and payout.decided_on) or not (owed_fen or scope.has_day(last_day)):
        return None

    title = quote_title(payout.title)
    group = payout.books.group.name
    decision = f"{scope.format_day(payout.decided_on)}，{group}表决通过{title}分配方案"
    sentences = [f"{decision}，该决议后已撤销。" if payout.revoked else f"{decision}。"]
    if owed_fen:
        paid = f"截至{scope.format_day(scope.last_day)}已发放{_format_yuan(paid_fen)}"
        sentences.append(f"{paid}，尚有{_format_yuan(owed_fen)}未发放。")
    else:
        payment = Work(state=ResultState.DONE, what=f"向成员发放共{_format_yuan(paid_fen)}", day=last_day)
        sentences.append(describe_work(payment, scope.last_day))

    return replace(
        results.build_record_result(payout.thread, Heading.SERVICES, sentences, "集体资产", "collective:payout"),
        kind=ResultKind.PROBLEM if owed_fen else ResultKind.RESULT,
        state=ResultState.UNDER_WAY if owed_fen else ResultState.DONE,
        day=last_day,
        weight=payout.members,
        is_decision=True,
        covers=[payout.resolution, payout.meeting],
        public=payout.thread.public and scope.has_day(last_day),
        headline=f"{title}已部分发放" if owed_fen else f"{title}已发放",
        deck=group,
        section=news.NEARBY,
        news_weight=7,
    )


def list_payout_results(scope: ResultScope) -> Iterator[Result]:
    if scope.own_work:
        return

    payouts = Payout.objects.filter(books__place_path__below=scope.path).select_related("thread", "books__group")
    lines = Money.objects.filter(thread__in=payouts.values("thread")).order_by("pk")
    lines_by_thread = defaultdict(list)
    for line in money.list_unreversed_money_lines(lines):
        if line.day <= scope.last_day:
            lines_by_thread[line.thread_id].append(line)

    for payout in payouts.filter(thread__in=lines_by_thread).order_by("pk"):
        if result := _build_payout_result(payout, lines_by_thread[payout.thread_id], scope):
            yield result
