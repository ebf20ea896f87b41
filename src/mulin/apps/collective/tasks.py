"""Tasks of a collective's bookkeeper.

Transactions, statements and books each have a log thread, whose `holder_ref` is the uuid of the owning group. Two
rows with the same `thread__holder_ref` therefore belong to the same collective.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date, datetime, timedelta
from typing import Any

from django.db.models import BigIntegerField, Exists, OuterRef, QuerySet, Subquery, TextField, Value
from django.db.models.functions import Cast, Coalesce, Concat
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.collective import queries
from mulin.apps.collective.models import OPENING, Asset, Books, Contract, LocalRule, Payout, Statement
from mulin.apps.collective.policies import KEEPER_PERMISSION
from mulin.apps.collective.rules import law
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.records import tasks
from mulin.core.records.models import Money

WEEK = timedelta(days=7)


def _list_managed_contracts(viewer: Viewer) -> QuerySet[Contract]:
    return Contract.objects.filter(viewer.build_scope_filter(KEEPER_PERMISSION))


def _list_books_due_for_posting(viewer: Viewer, now: datetime) -> QuerySet[Books]:
    return Books.objects.filter(viewer.build_scope_filter(KEEPER_PERMISSION), next_on__lt=to_local_date(now))


def _list_books_with_missing_assets(viewer: Viewer, _now: datetime) -> QuerySet[Books]:
    missing_assets = Asset.objects.filter(books=OuterRef("pk"), missing_on__isnull=False).order_by("missing_on")
    books = Books.objects.filter(viewer.build_scope_filter(KEEPER_PERMISSION), Exists(missing_assets))
    return books.alias(since=Subquery(missing_assets.values("missing_on")[:1]))


def _build_local_threshold_subquery(name: str) -> Coalesce:
    """Return an SQL expression for a local finance threshold as it stood on a transaction's date."""
    started_rules = LocalRule.objects.filter(starts_on__lte=OuterRef("day")).order_by("-starts_on", "-pk")
    default_threshold = getattr(LocalRule(), name)
    return Coalesce(Subquery(started_rules.values(name)[:1]), default_threshold, output_field=BigIntegerField())


def _build_days_and_number_key() -> Concat:
    """Return an SQL expression for the key of a large transaction's task, such as "10:<number of the books>".

    The 10 is the number of days allowed for posting the transaction, `LocalRule.large_days`. It can differ from row to
    row, and the key is used to carry it to `_set_task_posting_deadline`, which receives the task but not its row.
    """
    days_allowed = Cast(_build_local_threshold_subquery("large_days"), TextField())
    books = Books.objects.filter(thread__holder_ref=OuterRef("thread__holder_ref"))
    books_number = Subquery(books.values("thread__number")[:1])
    return Concat(days_allowed, Value(":"), books_number, output_field=TextField())


def _build_posted_statements_subquery() -> QuerySet[Statement]:
    """Return a subquery for the publicly posted statements that include the outer query's transaction."""
    return Statement.objects.filter(
        first__lte=OuterRef("day"),
        last__gte=OuterRef("day"),
        upto__gte=OuterRef("pk"),  # `upto` is the key of the last transaction that a statement includes
        thread__holder_ref=OuterRef("thread__holder_ref"),
    ).filter(posted_on__isnull=False)


def _list_unpublished_large_transactions(viewer: Viewer, _now: datetime) -> QuerySet[Money]:
    """Return the large transactions that no publicly posted statement includes."""
    lines = Money.objects.filter(
        viewer.build_scope_filter(KEEPER_PERMISSION, "thread__place_path"), thread__kind__in=queries.THREADS
    )
    # A mistaken line is cancelled by a reversing line (`countered_by`). Neither a cancelled line nor the opening
    # balance gets a task.
    lines = lines.filter(fen__gte=_build_local_threshold_subquery("large_fen"), countered_by=None).exclude(kind=OPENING)

    unpublished_lines = lines.exclude(Exists(_build_posted_statements_subquery()))
    return unpublished_lines.alias(days_and_number=_build_days_and_number_key())


def _set_task_posting_deadline(task: tasks.Task, _today: date) -> tasks.Task:
    """Split the key "days:number" of a large transaction's task, and add the days to its due date.

    As the task type's `refine` hook, this is called with each task found, whose `due` is still the transaction's date.
    """
    days, _colon, number = task.key.partition(":")
    return replace(task, key=number, due=task.due + timedelta(days=int(days)))


def _build_task_type(name: str, title: Any, page: str, query: str = "", **options: Any) -> tasks.TaskType:
    """Return a bookkeeper's task type, which links to the URL named `page` with `query` appended."""
    options.setdefault("key", "thread__number")
    return tasks.TaskType(
        name=f"collective.{name}",
        title=title,
        verb=KEEPER_PERMISSION,
        icon="piggy-bank",
        url=lambda number: reverse(f"collective:{page}", args=[number]) + query,
        **options,
    )


def register_tasks() -> None:
    tasks.register(
        _build_task_type(
            "rent",
            _("催收租金"),
            page="contract",
            query="?do=rent",
            rows=lambda viewer, now: _list_managed_contracts(viewer).filter(next_due__lte=to_local_date(now)),
            day="next_due",
            since="thread__opened_at",
            text="what",
            whom="tenant",
            covers=("collective.Contract.next_due",),
        ),
        _build_task_type(
            "ending",
            _("处理到期合同"),
            page="contract",
            rows=lambda viewer, now: queries.filter_expiring_leases(
                _list_managed_contracts(viewer), to_local_date(now)
            ),
            day="ends_on",
            since="thread__opened_at",
            whom="tenant",
            text="what",
        ),
        _build_task_type(
            "signing",
            _("签订合同"),
            page="contract",
            query="?do=sign",
            rows=lambda viewer, _now: _list_managed_contracts(viewer).filter(state="draft", in_force_on__isnull=False),
            day="starts_on",
            since="thread__changed_at",
            whom="tenant",
            text="what",
        ),
        _build_task_type(
            "paying",
            _("发放收益"),
            page="payout",
            query="?do=pay",
            rows=lambda viewer, _now: Payout.objects.filter(
                viewer.build_scope_filter(KEEPER_PERMISSION, "books__place_path"), state="decided"
            ),
            day="pay_on",
            since="thread__changed_at",
            text="title",
            place="books__place_path",
        ),
        _build_task_type(
            "account",
            _("公布上期账目"),
            page="desk",
            query="?do=account",
            rows=_list_books_due_for_posting,
            day="next_on",
            due=lambda last: last + timedelta(days=law.POSTING_DAYS),
            keeps_due=True,
            text="group__name",
            covers=("collective.Books.next_on",),
        ),
        _build_task_type(
            "large",
            _("公布大额收支"),
            page="desk",
            query="?do=account",
            rows=_list_unpublished_large_transactions,
            day="day",
            text="what",
            key="days_and_number",
            refine=_set_task_posting_deadline,
            place="thread__place_path",
        ),
        _build_task_type(
            "missing",
            _("核实资产去向"),
            page="desk",
            query="?do=state&missing=1",
            rows=_list_books_with_missing_assets,
            day="since",
            due=lambda since: since + WEEK,
            text="group__name",
            suggestion=True,
        ),
    )
