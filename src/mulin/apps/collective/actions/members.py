"""Recording members and their stakes."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Sequence
from datetime import date, datetime

from django.utils import translation
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.collective.actions.transaction import Held, keeping
from mulin.apps.collective.models import Books, Stake
from mulin.apps.collective.rules import law
from mulin.apps.collective.rules.rent import DAY
from mulin.core import costs, typed
from mulin.core.gate import Viewer
from mulin.core.notifications import actions as notifications
from mulin.core.notifications import direct
from mulin.core.people.models import Person
from mulin.core.places.normal import name_key
from mulin.core.places.queries import community_path
from mulin.core.refusals import Refusal, need

NO_STAKES, NOT_HER_OWN = gettext_lazy("小区的业主没有份额。"), gettext_lazy("自己的份额和账号要由别人来登记。")


def account_number(text: str) -> str:
    """The digits of an account or a bank card."""
    digits = re.sub(r"[ -]", "", typed.plain(text))
    need(not digits or re.fullmatch(r"[0-9]{8,32}", digits), _("银行账号只有数字，8 到 32 位。"))
    return digits


class Rolls:
    """The stakes of some people, or of everybody, in every village: what a new one is checked against."""

    def __init__(self, people: Sequence[int] | None = None) -> None:
        self.of: dict[int | None, list[Stake]] = defaultdict(list)
        rows = Stake.objects.exclude(person=None) if people is None else Stake.objects.filter(person__in=people)
        for row in rows.order_by("pk"):
            self.of[row.person_id].append(row)

    def admit(self, books: Books, row: Stake) -> None:
        """Refuse a second stake in these books or in another village. A hamlet's and its village's go together."""
        need(books.has_members, NO_STAKES)
        row.books, row.place_path = books, books.place_path
        for other in self.of[row.person_id]:
            if other.ends_on is not None and other.ends_on < row.starts_on:
                continue
            need(other.books_id != books.pk, _("%(name)s那时已经在成员名单上了。") % {"name": row.name})
            if community_path(other.place_path) != community_path(books.place_path):
                said = _("%(name)s已经是%(other)s的成员，不能同时在%(own)s。请先在那边终止，再从第二天起登记。")
                raise Refusal(said % {"name": row.name, "other": other.books.group.title, "own": books.group.title})
        self.of[row.person_id].append(row)


def _need_other_hands(row: Stake, by: Viewer) -> None:
    """Staff logins are seldom tied to a resident, so a namesake does not change a stake either."""
    hers = by.person and row.person and str(row.person.uuid) == by.person
    need(not hers and not (row.pk and name_key(row.name) == name_key(by.name)), NOT_HER_OWN)


def admit(*, books: Books, rows: Sequence[Stake], by: Viewer, now: datetime, key: str = "") -> None:
    """Put people on the list of members."""
    with keeping(books, by=by, now=now, key=key) as held:
        if held.again is not None or not rows:
            return
        people = Person.objects.filter(pk__in=[row.person_id for row in rows]).order_by("pk")
        # locked, because another village may be adding her
        rolls = Rolls(list(people.select_for_update(no_key=True).values_list("pk", flat=True)))
        for row in rows:
            _need_other_hands(row, by)
            rolls.admit(books, row)
        Stake.objects.bulk_create(rows, batch_size=500)
        held.enter(books.thread, "members_admitted", rows)


def _tell(held: Held, row: Stake, text: str) -> None:
    if row.person and row.person.left_on is None:
        said = f"{held.books.group.name}：{text}有异议请到服务台说。"
        drafts, about = [direct.to_person(row.person)], held.books.thread.number
        notifications.tell(app=direct.APP, about=about, text=said, drafts=drafts, now=held.writer.now)


def change(*, stake: Stake, shares: int, why: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Give her another stake from tomorrow: never backwards, so that what was decided until today is not touched."""
    with keeping(stake.books, stake, by=by, now=now, key=key) as held:
        if held.again is not None:
            return
        _need_other_hands(stake, by)
        need(stake.ends_on is None, _("这份份额已经终止或者改过了。"))
        same = {name: getattr(stake, name) for name in ("books", "place_path", "person", "name", "account")}
        new = Stake.objects.create(shares=shares, starts_on=max(held.today + DAY, stake.starts_on), why=why, **same)
        stake.ends_on, stake.ended, stake.ended_why = new.starts_on - DAY, law.CHANGED, why
        stake.save()
        held.enter(held.books.thread, "stake_changed", [stake, new])
        _tell(held, stake, f"您的份额从 {costs.figure(stake.shares)} 股改为 {costs.figure(shares)} 股。")


def end(*, stake: Stake, on: date, reason: str, why: str, by: Viewer, now: datetime, key: str = "") -> None:
    """End a membership with that day, for a reason that the law or the charter names."""
    with keeping(stake.books, stake, by=by, now=now, key=key) as held:
        if held.again is not None:
            return
        law.need_lawful_end(reason, why)
        need(stake.ends_on is None, _("这份份额已经终止或者改过了。"))
        need(stake.starts_on <= on <= held.today, _("终止的日子要在份额开始以后，不能在将来。"))
        stake.ends_on, stake.ended, stake.ended_why = on, reason, why
        stake.save()
        held.enter(held.books.thread, "member_ended", [stake])
        if reason != "died":
            with translation.override("zh-hans"):
                _tell(held, stake, f"您的成员身份终止了，原因是{law.ENDS[reason]}。")


def set_account(*, stake: Stake, account: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Say where her money goes. She is told, because a changed account is how it would be taken from her."""
    with keeping(stake.books, stake, by=by, now=now, key=key) as held:
        if held.again is None and account != stake.account:
            _need_other_hands(stake, by)
            hers = held.books.stakes.filter(person=stake.person) if stake.person else Stake.objects.filter(pk=stake.pk)
            hers.update(account=account)
            held.enter(held.books.thread, "account_changed", [stake])
            _tell(held, stake, f"您领分红的账号改为尾号 {account[-4:]}。" if account else "您领分红的账号删掉了。")


def remove(*, books: Books, rows: Sequence[Stake], by: Viewer, now: datetime) -> list[Stake]:
    """Take back what was entered by mistake; gives those that stay, having been posted, changed or paid."""
    with keeping(books, by=by, now=now) as held:
        posted = " ".join(
            books.statements.filter(kind="members").exclude(posted_on=None).values_list("content", flat=True)
        )
        paid = set(books.stakes.exclude(portions=None).values_list("pk", flat=True))
        earlier = set(books.stakes.exclude(ended="").values_list("name", flat=True))
        stay = [row for row in rows if row.pk in paid or row.name in earlier or row.uuid.hex in posted]
        if free := [row for row in rows if row not in stay]:
            held.enter(books.thread, "list_undone", [], free)
            Stake.objects.filter(pk__in=[row.pk for row in free]).delete()
    return stay


def strike(*, stake: Stake, by: Viewer, now: datetime) -> None:
    """Take one member off who was entered by mistake. She is told, because that needs no lawful reason."""
    with keeping(stake.books, by=by, now=now) as held:
        stays = remove(books=held.books, rows=[stake], by=by, now=now)
        need(not stays, _("这一位已经公示过、分过钱或者改过份额，不能当作登记错了去掉。"))
        _tell(held, stake, "您的名字当作登记错了，从成员名单上去掉了。")
