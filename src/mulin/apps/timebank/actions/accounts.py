"""Time-bank accounts: opened on first use, frozen during an inquiry, closed after a move or a death."""

from __future__ import annotations

import uuid
from collections.abc import Iterable, Sequence
from datetime import datetime

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.timebank import ledger_store
from mulin.apps.timebank.actions import notices
from mulin.apps.timebank.models import Account, Holder, LostCard
from mulin.apps.timebank.rules.account_numbers import REPLACEMENT_CARD_BASE, compute_account_number
from mulin.apps.timebank.rules.participants import get_actor_ledger_id, is_viewer_among_participants
from mulin.apps.timebank.rules.refusal_text import describe_ledger_refusal
from mulin.core import gate
from mulin.core.access.second_person import require_second_person
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.people.models import Person
from mulin.core.people.rules.ages import compute_age
from mulin.core.records.locking import bulk_save_locked_rows
from mulin.core.records.restores import count_skipped_numbers
from mulin.core.refusals import Refusal, require
from mulin.engines.ledger import Command, Posted, Refused, Result, Settings, in_force

MANAGE_HOURS_PERMISSION = "hours.keep"


def require_still_resident(person: Person, other: Person | None = None) -> None:
    """Refuse to use the card of somebody who moved away or died; such a card is only settled and closed.

    The refusal does not name `other`, whom the reader may not know.
    """
    if person.has_stopped_taking_part:
        raise Refusal(
            _(
                "%(name)s已不在此居住，储蓄卡不能继续使用，请到社区窗口注销。剩余时长可转给亲属，"
                "没有亲属则转入公益时间池。"
            )
            % {"name": person.name}
        )

    require(other is None or not other.has_stopped_taking_part, _("对方已不在此居住，无法转赠时长。"))


def require_uninvolved_worker(by: Viewer, path: str, *people: Person | None) -> None:
    """Refuse a worker who would decide about their own time-bank card or their own session of help."""
    require_second_person(
        by,
        MANAGE_HOURS_PERMISSION,
        path,
        is_barred=lambda viewer: is_viewer_among_participants(viewer, people),
        why=_("此事与您本人有关，请交由同事办理。"),
        hands_over=False,
    )


def require_redemption_age(person: Person, at: datetime) -> None:
    """Refuse to spend a person's hours below the minimum age that the rules set."""
    policy = in_force(ledger_store.list_ledger_policies(), ledger_store.to_ledger_timestamp(at))
    if policy is None or not policy.redeem_age:
        return
    age = compute_age(person, to_local_date(at))
    if age is None:
        raise Refusal(_("兑换服务有年龄要求，但档案中没有出生年份，请先到社区窗口补登。"))
    require(age >= policy.redeem_age, describe_ledger_refusal("age", f"from={policy.redeem_age}"))


def post_ledger_commands(
    commands: Sequence[Command], *, now: datetime, allow_late: bool = False, waived_holds: Sequence[str] = ()
) -> list[Result]:
    """Post ledger commands, all or none; raise the ledger's refusal as a readable message."""
    whole_batch = (0, len(commands))  # a linked range of commands is posted or refused together
    results = ledger_store.post_to_ledger(
        commands, now=now, linked=[whole_batch], allow_late=allow_late, waived_holds=waived_holds
    )
    for result in results:
        # "linked" only means that another command of the batch failed; report that one.
        if isinstance(result, Refused) and result.code != "linked":
            raise Refusal(describe_ledger_refusal(result.code, result.detail))
    return results


def get_or_open_account(person: Person, *, by: Viewer, now: datetime) -> Holder:
    """Return a person's time-bank account, opening one if needed, in the caller's transaction."""
    return get_or_open_accounts([person], by=by, now=now)[person.pk]


def get_or_open_accounts(people: Iterable[Person], *, by: Viewer, now: datetime) -> dict[int, Holder]:
    """Return people's time-bank accounts by person id, opening missing ones, in the caller's transaction."""
    people_by_id = {person.pk: person for person in people}
    people_to_lock = Person.with_guests.select_for_update(no_key=True).filter(pk__in=people_by_id)
    # Lock the people first, so that two simultaneous requests cannot each open an account.
    list(people_to_lock.order_by("pk").values_list("pk"))

    existing_holders = {holder.person_id: holder for holder in Holder.objects.filter(person__in=people_by_id)}
    # The account number derives from the row's primary key, so the row starts with a placeholder.
    new_holders = Holder.objects.bulk_create(
        Holder(account=-person_id, person=person, place_path=person.place_path, opened_at=now)
        for person_id, person in people_by_id.items()
        if person_id not in existing_holders
    )
    if not new_holders:
        return existing_holders

    skipped = count_skipped_numbers()
    for holder in new_holders:
        holder.account = compute_account_number(skipped + holder.pk)

    bulk_save_locked_rows(new_holders, ["account"])
    openings = [
        Command(
            key=f"open-{holder.account}",
            kind="open",
            src=holder.account,
            at=ledger_store.to_ledger_timestamp(now),
            made_by=get_actor_ledger_id(by) or SYSTEM.ref,
            settings=Settings(
                kind="person", owner=str(holder.person.uuid), floor=0, ceiling=None, pool=ledger_store.POOL
            ),
        )
        for holder in new_holders
    ]
    post_ledger_commands(openings, now=now)
    return existing_holders | {holder.person_id: holder for holder in new_holders}


def get_or_open_account_atomically(person: Person, *, by: Viewer, now: datetime) -> Holder:
    """Return or open a person's time-bank account in a transaction of its own."""
    with transaction.atomic():
        return get_or_open_account(person, by=by, now=now)


def require_account_thawable(holder: Holder, by: Viewer) -> None:
    """Refuse to thaw the card of somebody who has left, or the worker's own."""
    require_still_resident(holder.person)
    require_uninvolved_worker(by, holder.place_path, holder.person)


def freeze_or_thaw_account(*, row: Holder, kind: str, by: Viewer, now: datetime) -> None:
    """Freeze a time-bank account during an inquiry, or thaw it; `close_time_bank_card` closes it."""
    gate.require_permission(by, MANAGE_HOURS_PERMISSION, row)
    if kind == "thaw":
        require_account_thawable(row, by)

    with transaction.atomic():
        row = Holder.objects.select_for_update().get(pk=row.pk)
        command = Command(
            key=str(uuid.uuid4()),
            kind=kind,
            src=row.account,
            at=ledger_store.to_ledger_timestamp(now),
            made_by=get_actor_ledger_id(by),
        )
        post_ledger_commands([command], now=now)


def require_card_replaceable(holder: Holder, account: Account) -> None:
    """Refuse a new card for a closed account, or for somebody who has left."""
    require_still_resident(holder.person)
    require(account.status != "closed", _("该卡已注销。"))


def replace_lost_card(*, row: Holder, lost: int, by: Viewer, now: datetime) -> Holder:
    """Give a time-bank account holder a new card number in place of the lost one.

    The `account` and its savings stay. The first card bears the account's number, and `card` holds the number of a
    replacement. `row.number` is whichever is valid now. Once the card is replaced it no longer equals `lost`, so a
    repeated submission changes nothing.
    """
    gate.require_permission(by, MANAGE_HOURS_PERMISSION, row)
    with transaction.atomic():
        row = Holder.objects.select_for_update().get(pk=row.pk)
        require_card_replaceable(row, Account.objects.get(pk=row.account))
        if row.number == lost:
            report = LostCard.objects.create(holder=row, number=lost, reported_at=now, reported_by=by.ref)
            row.card = compute_account_number(REPLACEMENT_CARD_BASE + count_skipped_numbers() + report.pk)
            row.save(update_fields=["card"])
            notices.notify_card_replaced(row, now)

    return row


def get_account_balance(account: int) -> int:
    """Return a time-bank account's posted balance in minutes."""
    return Account.objects.filter(pk=account).values_list("posted", flat=True).first() or 0


def get_ledger_hold_reason(results: Sequence[Result]) -> str:
    """Return why the last ledger command is held for review, or an empty string."""
    last_result = results[-1]
    if not isinstance(last_result, Posted):
        return ""
    return last_result.review or ""
