"""Correctable dates of a collective: statement postings, contract signings, memberships and assets' states."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import timedelta
from functools import partial
from operator import attrgetter
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.apps.collective.actions.assets import require_state_changes_in_order
from mulin.apps.collective.actions.contracts import require_actor_not_tenant
from mulin.apps.collective.actions.members import validate_stake_start
from mulin.apps.collective.actions.transaction import BooksTransaction
from mulin.apps.collective.models import Books, Contract, LocalRule, Stake, Statement
from mulin.apps.collective.policies import KEEPER_PERMISSION
from mulin.apps.collective.rules.law import CHANGED
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_full_date
from mulin.core.records.day_corrections import (
    CorrectableDate,
    CorrectableDateSource,
    list_column_dates,
    list_entry_dates,
    register,
)
from mulin.core.records.writing import RegisterWriter, load_thread_entries
from mulin.core.refusals import require

APPLIED = "day_applied"  # the verb of the entry that holds the row's new hash


def _may_correct_dates(row: Contract | Stake | Statement, by: Viewer) -> bool:
    return by.can(KEEPER_PERMISSION, row.books.place_path)


def _on_posting_date_corrected(statement: Statement, _was: Mapping[str, Any], writer: RegisterWriter) -> None:
    assert statement.posted_on  # noqa: S101  it is the date being corrected
    require(
        to_local_date(statement.thread.opened_at) <= statement.posted_on,
        _("张贴日期不能早于公示生成日期，也不能晚于今天。"),
    )
    objection_days = LocalRule.get_in_force(statement.posted_on).objection_days
    statement.objections_on = statement.posted_on + timedelta(days=objection_days)
    BooksTransaction(writer, statement.books).save_with_entry(statement, APPLIED)


def _on_signing_date_corrected(contract: Contract, _was: Mapping[str, Any], writer: RegisterWriter) -> None:
    require_actor_not_tenant(contract, writer.by)
    approved_on = contract.in_force_on or contract.decided_on
    if contract.signed_on and approved_on:
        message = _("合同不得倒签：签订日期和起始日期均不能早于批准日期（%(day)s）。")
        require(contract.signed_on >= approved_on, message % {"day": format_full_date(approved_on)})
    BooksTransaction(writer, contract.books).save_with_entry(contract, APPLIED)


def _list_correctable_stake_dates(stake: Stake) -> list[CorrectableDate]:
    """Return a stake's correctable dates, without a carried-over start date or a date of death.

    Where a stake was changed or inherited, the rows that follow it depend on its last day.
    """
    earlier_stakes = stake.books.stakes.filter(person=stake.person_id, name=stake.name, pk__lt=stake.pk)
    continues_earlier_stake = earlier_stakes.filter(ended=CHANGED, ends_on=stake.starts_on - timedelta(days=1)).exists()

    dates = []
    if not continues_earlier_stake:
        # A corrected date cannot lie in the future unless it is marked `planned`. A membership may start on a future
        # day, but its end is recorded only once it has happened, so only the start is marked.
        dates.append(CorrectableDate("starts_on", _("起始日期"), stake.starts_on, planned=True))
    # `ended` is the reason why the stake ended, or "" while it lasts.
    if stake.ended not in {"", "died", CHANGED}:
        dates += list_column_dates(stake, ends_on=_("终止日期"))
    return dates


def _on_stake_dates_corrected(stake: Stake, old_dates: Mapping[str, Any], writer: RegisterWriter) -> None:
    is_in_order = stake.ends_on is None or stake.starts_on <= stake.ends_on
    require(is_in_order, _("终止日期不能早于份额起始日期，也不能晚于今天。"))
    if "starts_on" in old_dates:
        validate_stake_start(stake, old_dates["starts_on"], writer.by)

    if "ends_on" in old_dates:
        later_stakes = stake.books.stakes.filter(person=stake.person_id, name=stake.name, starts_on__gt=stake.starts_on)
        overlapping_stakes = later_stakes.exclude(pk=stake.pk).filter(starts_on__lte=stake.ends_on)
        require(not overlapping_stakes.exists(), _("该成员后来已重新登记份额，终止日期须早于新份额的起始日期。"))

    stake.save()
    BooksTransaction(writer, stake.books).record_row_hashes(stake.books.thread, APPLIED, [stake])


register(
    Books,
    CorrectableDateSource(
        may_correct=lambda books, by: by.can(KEEPER_PERMISSION, books.place_path),
        list_days=lambda books: list_entry_dates(
            load_thread_entries(books.thread), {"assets_answered": ("on", _("变更资产状态"))}
        ),
        follow=lambda books, _was, writer: require_state_changes_in_order(books, writer),
        thread=attrgetter("thread"),
    ),
)

# `follow` checks and saves a row whose dates were corrected; `parent` is the row that is locked first.
_source = partial(CorrectableDateSource, may_correct=_may_correct_dates, parent=attrgetter("books"))
register(
    Statement,
    _source(
        list_days=lambda row: list_column_dates(row, posted_on=_("张贴日期")),
        follow=_on_posting_date_corrected,
        note=_("异议期将重新计算，更正内容公开。"),
        thread=attrgetter("thread"),
    ),
)
register(
    Contract,
    _source(
        list_days=lambda row: list_column_dates(row, signed_on=_("签订日期")),
        follow=_on_signing_date_corrected,
        thread=attrgetter("thread"),
    ),
)
register(
    Stake,
    _source(
        list_days=_list_correctable_stake_dates, follow=_on_stake_dates_corrected, note=_("已通过的分配方案不受影响。")
    ),
)
