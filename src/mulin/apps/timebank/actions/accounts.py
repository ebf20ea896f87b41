"""Time-bank accounts: opened on first use, frozen during an inquiry, closed after a move or a death."""

from __future__ import annotations

import uuid
from collections.abc import Iterable, Sequence
from datetime import datetime

from django.db import transaction
from django.utils.translation import gettext as _

from mulin.apps.timebank import book
from mulin.apps.timebank.actions import notices
from mulin.apps.timebank.models import Account, Holder, LostCard
from mulin.apps.timebank.rules.numbers import REPLACED, number_of
from mulin.apps.timebank.rules.people import known_as, took_part
from mulin.apps.timebank.rules.sentences import refusal
from mulin.core import gate
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.people.ages import compute_age
from mulin.core.people.models import Person
from mulin.core.records.days import to_local_date
from mulin.core.records.locking import bulk_save_locked_rows
from mulin.core.refusals import Refusal, require
from mulin.engines.ledger import Command, Posted, Refused, Result, Settings, in_force

VERB = "hours.keep"


def need_here(person: Person, other: Person | None = None) -> None:
    """Refuse to use the card of somebody who moved away or died; such a card is only settled and closed.

    The refusal does not name `other`, whom the reader may not know.
    """
    if person.left_on is not None:
        raise Refusal(
            _("%(name)s已经不在这里住了，卡不能再用。剩下的时间由社区窗口注销时转给亲属；没有亲属的，进公益时间池。")
            % {"name": person.name}
        )
    require(other is None or other.left_on is None, _("对方已经不在这里住了，时间转不过去。"))


def need_another(by: Viewer, *people: Person | None) -> None:
    """Refuse a worker who would decide about their own card or their own help."""
    require(not took_part(by, {str(one.uuid) for one in people if one}), _("这件事和您自己有关，要请同事来办。"))


def need_age(person: Person, at: datetime) -> None:
    """Refuse to spend a person's hours below the minimum age that the rules set."""
    rules = in_force(book.policies(), book.seconds(at))
    if rules is None or not rules.redeem_age:
        return
    age = compute_age(person, to_local_date(at))
    if age is None:
        raise Refusal(_("兑换要看年龄，登记里还没有出生年份，请先到社区窗口补上。"))
    require(age >= rules.redeem_age, refusal("age", f"from={rules.redeem_age}"))


def carry_out(commands: Sequence[Command], *, now: datetime, again: bool = False) -> list[Result]:
    """Post ledger commands, all or none; raise the ledger's refusal as a readable message."""
    results = book.post(commands, now=now, linked=[(0, len(commands))], again=again)
    for result in results:
        # "linked" only means that another command of the batch failed; report that one.
        if isinstance(result, Refused) and result.code != "linked":
            raise Refusal(refusal(result.code, result.detail))
    return results


def holder_of(person: Person, *, by: Viewer, now: datetime) -> Holder:
    """Return a person's time-bank account, opening one if needed, in the caller's transaction."""
    return holders_of([person], by=by, now=now)[person.pk]


def holders_of(people: Iterable[Person], *, by: Viewer, now: datetime) -> dict[int, Holder]:
    """Return people's time-bank accounts by person id, opening missing ones, in the caller's transaction."""
    known = {person.pk: person for person in people}
    locking = Person.objects.select_for_update(no_key=True).filter(pk__in=known)
    list(locking.order_by("pk").values_list("pk"))  # two at once open one
    found = {row.person_id: row for row in Holder.objects.filter(person__in=known)}
    # The account number derives from the row's primary key, so the row starts with a placeholder.
    fresh = Holder.objects.bulk_create(
        Holder(account=-key, person=person, place_path=person.place_path, opened_at=now)
        for key, person in known.items()
        if key not in found
    )
    if not fresh:
        return found
    for row in fresh:
        row.account = number_of(row.pk)
    bulk_save_locked_rows(fresh, ["account"])
    openings = [
        Command(
            f"open-{row.account}",
            "open",
            row.account,
            at=book.seconds(now),
            made_by=known_as(by) or SYSTEM.ref,
            settings=Settings("person", str(row.person.uuid), 0, None, book.POOL),
        )
        for row in fresh
    ]
    carry_out(openings, now=now)
    return found | {row.person_id: row for row in fresh}


def holder_for(person: Person, *, by: Viewer, now: datetime) -> Holder:
    """Return or open a person's time-bank account in a transaction of its own."""
    with transaction.atomic():
        return holder_of(person, by=by, now=now)


def switch(*, row: Holder, kind: str, by: Viewer, now: datetime) -> None:
    """Freeze a time-bank account during an inquiry, or thaw it; `closing.close` closes it."""
    gate.require_permission(by, VERB, row)
    if kind == "thaw":
        need_here(row.person)
        need_another(by, row.person)
    with transaction.atomic():
        row = Holder.objects.select_for_update().get(pk=row.pk)
        step = Command(str(uuid.uuid4()), kind, row.account, at=book.seconds(now), made_by=known_as(by))
        carry_out([step], now=now)


def replace_card(*, row: Holder, lost: int, by: Viewer, now: datetime) -> Holder:
    """Give a holder a new card number in place of the `lost` one.

    The account and its savings stay; a repeated submission changes nothing.
    """
    gate.require_permission(by, VERB, row)
    with transaction.atomic():
        row = Holder.objects.select_for_update().get(pk=row.pk)
        need_here(row.person)
        require(Account.objects.get(pk=row.account).status != "closed", _("这张卡已经注销。"))
        if row.number == lost:
            report = LostCard.objects.create(holder=row, number=lost, reported_at=now, reported_by=by.ref)
            row.card = number_of(REPLACED + report.pk)
            row.save(update_fields=["card"])
            notices.replaced(row, now)
    return row


def balance(account: int) -> int:
    """Return a time-bank account's posted balance in minutes."""
    return Account.objects.filter(pk=account).values_list("posted", flat=True).first() or 0


def reviewed(results: Sequence[Result]) -> str:
    """Return why the last ledger command is held for review, or an empty string."""
    last = results[-1]
    return last.review or "" if isinstance(last, Posted) else ""
