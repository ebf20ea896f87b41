"""The newspaper's table of commitments. It counts all, and lists those that no story tells of."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import date, datetime
from typing import NamedTuple

from django.db.models import Q, QuerySet
from django.urls import reverse

from mulin.apps.voice.models import Commitment
from mulin.apps.voice.queries.past_places import select_commitment_place, select_due_commitment_place
from mulin.apps.voice.queries.undone_verdicts import exclude_undone_verdicts
from mulin.apps.voice.results import is_overdue, select_tellable_matters
from mulin.apps.voice.rules import news_text
from mulin.apps.voice.rules.matter import Phase
from mulin.core.dates import to_local_date
from mulin.core.i18n.date_formats import format_chinese_date
from mulin.core.publications import results
from mulin.core.publications.news import StoryTable
from mulin.core.publications.results import (
    Heading,
    Result,
    ResultScope,
    build_total,
)
from mulin.core.records.models import Entry

ROWS = 12


def _list_commitments_in_period(scope: ResultScope) -> QuerySet[Commitment]:
    """Return the commitments that were made or fell due in the period."""
    was_made_here = Q(scope.match_period("promised_at"), promised_in__below=scope.path)
    fell_due_here = Q(due_on__gt=scope.first_day, due_on__lte=scope.last_day, due_in__below=scope.path)
    places = {"promised_in": select_commitment_place("promised_at"), "due_in": select_due_commitment_place()}
    commitments = Commitment.objects.alias(**places).filter(was_made_here | fell_due_here, dropped_at=None)
    # A merge ends what a unit still owed in the absorbed matter. What it had delivered by then still counts.
    ended_by_merge = Q(matter__phase=Phase.MERGED, delivered_at=None)
    is_held_back = Q(matter__ends_at__isnull=False, delivered_at=None)
    commitments = commitments.exclude(ended_by_merge | is_held_back)
    return commitments.select_related("matter__thread", "owner").order_by("due_on", "pk")


def _format_commitment_dates(commitment: Commitment, today: date) -> str:
    """Format a commitment's original due date and, if it has changed, the current one."""
    due = format_chinese_date(commitment.due_on, today)
    return f"{format_chinese_date(commitment.first_on, today)}，后改为{due}" if commitment.first_on else due


def _find_commitment_delivery_day(commitment: Commitment, until: datetime) -> date | None:
    if commitment.delivered_at and commitment.delivered_at <= until:
        return to_local_date(commitment.delivered_at)
    return None


def _compute_commitment_statuses(
    commitments: Sequence[Commitment], scope: ResultScope
) -> Iterator[news_text.CommitmentStatus]:
    """Yield each commitment's status; one whose matter was reopened afterwards does not count as kept."""
    reopenings = Entry.objects.filter(
        thread__in=_list_commitments_in_period(scope).values("matter__thread"), verb="reopened", at__lte=scope.now
    )
    reopen_counts = Counter(exclude_undone_verdicts(reopenings).values_list("thread", flat=True))

    for commitment in commitments:
        status = news_text.compute_commitment_status(
            commitment.due_on, _find_commitment_delivery_day(commitment, scope.now), scope.last_day
        )
        current_round = 1 + reopen_counts[commitment.matter.thread_id]  # each reopening starts a new round
        was_reopened_since = commitment.round < current_round
        if was_reopened_since:
            yield news_text.UNSOLVED
        elif status.tone != "late" and is_overdue(commitment.matter, scope):
            yield status._replace(text=f"{status.text}，事项整体逾期")
        else:
            yield status


class _CommitmentRow(NamedTuple):
    commitment: Commitment
    status: news_text.CommitmentStatus


def _list_commitment_table(scope: ResultScope) -> Iterator[Result]:
    if not scope.public:
        return

    commitments = list(_list_commitments_in_period(scope))
    statuses = list(_compute_commitment_statuses(commitments, scope))
    matters = select_tellable_matters(scope).filter(pk__in=[commitment.matter_id for commitment in commitments])
    untold_numbers = set(matters.values_list("thread__number", flat=True)) - scope.told
    rows = [
        _CommitmentRow(commitment, status)
        for commitment, status in zip(commitments, statuses, strict=True)
        if commitment.matter.thread.number in untold_numbers
    ]
    if not rows:
        return

    # When the table is cut short, the commitments that were not kept stay in it.
    late_first = sorted(rows, key=lambda row: row.status.tone != "late")
    listed = sorted(late_first[:ROWS], key=lambda row: (row.commitment.due_on, row.commitment.pk))
    table = StoryTable(
        heads=(("事项", 9), ("承办单位", 7), ("承诺内容", 10), ("承诺期限", 7), ("办理情况", 9)),  # with widths
        rows=tuple(
            (
                commitment.matter.title,
                commitment.owner.name,
                commitment.what,
                _format_commitment_dates(commitment, scope.last_day),
                status.text,
            )
            for commitment, status in listed
        ),
        tones=tuple(status.tone for _commitment, status in listed),
    )
    sentences = news_text.summarise_commitments(statuses, len(listed), scope.last_day)
    total = build_total("promises", Heading.SERVICES, sentences, "事项", reverse("voice:matters"))
    yield replace(total, public=True, headline="承诺兑现情况", news_weight=7, table=table)


def register_news() -> None:
    results.register("commitments", _list_commitment_table, last=True)
