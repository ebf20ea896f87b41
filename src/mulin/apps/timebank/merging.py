"""Merging the hours, help and applications of two duplicate records of one person.

Two cards become one by an ordinary ledger posting; splitting the records posts the minutes back.
"""

from __future__ import annotations

import uuid
from collections.abc import Iterator

from django.db.models import Q, Sum
from django.utils.translation import gettext as _

from mulin.apps.timebank import ledger_store
from mulin.apps.timebank.actions.accounts import post_ledger_commands
from mulin.apps.timebank.models import Account, Application, Help, Holder, Posting
from mulin.apps.timebank.rules.participants import get_actor_ledger_id
from mulin.apps.timebank.rules.refusal_text import format_minutes
from mulin.core.people.merging import MergeContext, RecordFigure
from mulin.core.people.models import Person
from mulin.core.refusals import require
from mulin.engines.ledger import Command

JOIN = "join"


def merge_timebank_cards(work: MergeContext) -> None:
    """Refuse two records whose hours cannot be merged; otherwise move the other card's balance to the kept one."""
    both_people = (work.kept, work.other)
    mutual_help = Help.objects.filter(helper__in=both_people, served__in=both_people).exclude(state=Help.State.DROPPED)
    require(
        not mutual_help.exists(), _("两份档案之间有服务记录，无法合并。请核实是否确为同一人，以及服务记录是否有误。")
    )

    mutual_gifts = Application.objects.filter(person__in=both_people, to__in=both_people, state=Application.State.ASKED)
    require(not mutual_gifts.exists(), _("两份档案之间有待审核的时长转赠申请，请先审核再合并。"))

    cards = _find_accounts_of_merged_people(work)
    if cards is None:
        return

    kept_account, other_account = cards
    has_minutes_on_hold = other_account.held_in or other_account.held_out
    require(not has_minutes_on_hold, _("其中一张爱心储蓄卡有待复核的记录，请先复核再合并。"))
    require(not other_account.owed, _("其中一张爱心储蓄卡尚欠时长，请先归还或核销再合并。"))
    if other_account.posted:
        _transfer_minutes_between_merged_cards(work, other_account, kept_account, other_account.posted)


def _find_accounts_of_merged_people(work: MergeContext) -> tuple[Account, Account] | None:
    """Return the time-bank accounts of two merged person records, or None unless both have one."""
    account_numbers = dict(Holder.objects.filter(person__in=(work.kept, work.other)).values_list("person", "account"))
    if len(account_numbers) != 2:
        return None
    accounts = Account.objects.in_bulk(account_numbers.values())
    return accounts[account_numbers[work.kept.pk]], accounts[account_numbers[work.other.pk]]


def _transfer_minutes_between_merged_cards(work: MergeContext, source: Account, target: Account, minutes: int) -> None:
    timestamp = ledger_store.to_ledger_timestamp(work.now)
    actor_id = get_actor_ledger_id(work.by) or ledger_store.SYSTEM

    # A closed card must be reopened before minutes can move to or from it.
    thaw_commands = [
        Command(key=str(uuid.uuid4()), kind="thaw", src=card.id, at=timestamp, made_by=actor_id)
        for card in (source, target)
        if card.status == "closed"
    ]
    transfer = Command(
        key=str(uuid.uuid4()), kind=JOIN, src=source.id, dst=target.id, minutes=minutes, at=timestamp, made_by=actor_id
    )
    post_ledger_commands([*thaw_commands, transfer], now=work.now)


def _sum_minutes_moved_by_merges(source: Account, target: Account) -> int:
    postings = Posting.objects.filter(kind=JOIN, src=source.id, dst=target.id)
    return postings.aggregate(n=Sum("minutes"))["n"] or 0


def undo_timebank_card_merge(work: MergeContext) -> None:
    """Transfer back the minutes that a merge moved between two time-bank cards, as far as they are unspent."""
    cards = _find_accounts_of_merged_people(work)
    if cards is None:
        return

    kept_account, other_account = cards
    minutes_moved = _sum_minutes_moved_by_merges(other_account, kept_account)
    minutes_returned = _sum_minutes_moved_by_merges(kept_account, other_account)
    unspent_minutes = kept_account.posted - kept_account.held_out
    minutes = min(minutes_moved - minutes_returned, unspent_minutes)
    if minutes > 0:
        _transfer_minutes_between_merged_cards(work, kept_account, other_account, minutes)


def list_merge_preview_counts(person: Person) -> Iterator[RecordFigure]:
    holder = Holder.objects.filter(person=person).first()
    if holder is not None:
        balance = Account.objects.filter(pk=holder.account).values_list("posted", flat=True).first() or 0
        yield RecordFigure(_("储蓄卡余额"), format_minutes(balance))
    yield RecordFigure(_("提供和接受的服务"), Help.objects.filter(Q(helper=person) | Q(served=person)).count())
