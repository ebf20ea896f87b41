"""Actions on a collective's members and their stakes (shareholdings)."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Sequence
from datetime import date, datetime
from typing import Any

from django.utils import translation
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.collective import households
from mulin.apps.collective.actions.transaction import BooksTransaction, books_transaction
from mulin.apps.collective.models import Books, Stake
from mulin.apps.collective.rules import law
from mulin.apps.collective.rules.rent import DAY
from mulin.core import parsing
from mulin.core.gate import Viewer
from mulin.core.notifications import actions as notifications
from mulin.core.notifications import direct_recipients
from mulin.core.parsing import amounts
from mulin.core.people.models import Person
from mulin.core.places.normalization import build_name_key
from mulin.core.places.queries import get_community_path
from mulin.core.refusals import Refusal, require

NO_STAKES = gettext_lazy("小区业主不设份额。")
NOT_OWN_STAKE = gettext_lazy("本人的份额和账号须由其他工作人员登记。")
NO_HOUSEHOLD = gettext_lazy("份额留在户内须先登记户号。")
CHANGED_ALREADY = gettext_lazy("该份额已终止或已变更，请刷新页面。")
NON_RESIDENT_SUFFIX = re.compile(r"[ (（]*不在册[)）]?$")  # behind a name: she is not the resident who is called so
CARRIED_OVER_FIELDS = (
    "books",
    "place_path",
    "person",
    "name",
    "account",
    "kind",
    "household",
    "payee",
    "birth_year",
    "shares",
)


def parse_bank_account(text: str) -> str:
    """Return the digits of a typed bank account or card number; refuse fewer than 8 or more than 32."""
    digits = re.sub(r"[ -]", "", parsing.normalize_input(text))
    require(not digits or re.fullmatch(r"[0-9]{8,32}", digits), _("银行账号应为 8 至 32 位数字。"))
    return digits


class StakeValidator:
    """A validator of new shareholdings (stakes) against some or all people's existing ones in every village.

    With `before`, only stakes that began before that day count.
    """

    def __init__(self, people: Sequence[int] | None = None, before: date = date.max) -> None:
        self._before = before
        self.of: dict[int | None, list[Stake]] = defaultdict(list)
        self._named: dict[int, dict[str, list[Stake]]] = {}
        rows = Stake.objects.exclude(person=None) if people is None else Stake.objects.filter(person__in=people)
        for row in rows.filter(starts_on__lt=before).order_by("pk"):
            self.of[row.person_id].append(row)

    def list_namesakes(self, books: Books, name: str) -> list[Stake]:
        """Return the shareholdings (stakes) held under a name in this collective's books."""
        if books.pk not in self._named:
            self._named[books.pk] = defaultdict(list)
            for row in books.stakes.filter(starts_on__lt=self._before).order_by("pk"):
                self._named[books.pk][build_name_key(row.name)].append(row)
        return self._named[books.pk][build_name_key(name)]

    def list_same_member_stakes(self, books: Books, row: Stake) -> list[Stake]:
        """Return the shareholdings (stakes) in this collective's books that belong to the same member as `row`.

        Unless both are linked to residents, namesakes are told apart only by different households.
        """
        found = [one for one in self.of[row.person_id] if one.books_id == books.pk] if row.person_id else []
        return found or [
            one
            for one in self.list_namesakes(books, row.name)
            if not (one.person_id and row.person_id)
            and (one.household == row.household or not (one.household and row.household))
        ]

    def validate_new_stake(self, books: Books, row: Stake) -> None:
        """Refuse a second shareholding in this collective or another village; hamlet plus own village is allowed."""
        require(books.has_members, NO_STAKES)
        row.books = books
        row.place_path = books.place_path
        require(row.kind != Stake.Kind.KEPT or row.household, NO_HOUSEHOLD)
        if row.kind == Stake.Kind.COLLECTIVE:
            require(
                not (row.person_id or row.household or row.account),
                _("集体股不属于个人或农户，不能登记姓名、户号和账号。"),
            )
        same = [
            one
            for one in self.list_same_member_stakes(books, row)
            if one.ends_on is None or one.ends_on >= row.starts_on
        ]
        require(not same, _("%(name)s在该日期已是成员，不能重复登记。") % {"name": row.name})
        self.list_namesakes(books, row.name).append(row)
        if row.person_id is None:
            return
        for other in self.of[row.person_id]:
            if other.ends_on is not None and other.ends_on < row.starts_on:
                continue
            if get_community_path(other.place_path) != get_community_path(books.place_path):
                said = _("%(name)s已是%(other)s的成员，不能同时加入%(own)s。请先终止原成员身份，再从次日起登记。")
                raise Refusal(said % {"name": row.name, "other": other.books.group.title, "own": books.group.title})
        self.of[row.person_id].append(row)


def _require_actor_not_member(row: Stake, by: Viewer) -> None:
    """Refuse an actor who holds the stake or has the holder's name; staff logins are seldom linked to a resident."""
    hers = by.person and row.person and str(row.person.uuid) == by.person
    require(
        not hers and not ((row.pk or not row.person) and build_name_key(row.name) == build_name_key(by.name)),
        NOT_OWN_STAKE,
    )


def validate_stake_start(row: Stake, was: date, by: Viewer) -> None:
    """Check a stake's corrected start date against the member's earlier stakes, as for a new stake."""
    _require_actor_not_member(row, by)
    StakeValidator([row.person_id] if row.person_id else [], before=was).validate_new_stake(row.books, row)


def _choose_household_payees(books: Books, rows: Sequence[Stake]) -> None:
    """Choose a payee for each new household: the marked member, else one with an account, else the first."""
    payees = households.get_household_payees(books)
    for row in sorted(rows, key=lambda row: (not row.payee, not row.account)):
        payee = payees.setdefault(row.household, row) if row.household and not row.kind else payees.get(row.household)
        row.payee = payee is row
        if payee and not row.payee:
            said = _("%(household)s 户的领款人为%(name)s，每户只能登记一个账号。如需更换，请使用“变更银行账号”。")
            require(row.account in {"", payee.account}, said % {"household": row.household, "name": payee.name})
            row.account = ""


def admit_members(*, books: Books, rows: Sequence[Stake], by: Viewer, now: datetime, key: str = "") -> None:
    """Add people to a collective's list of members."""
    with books_transaction(books, by=by, now=now, key=key) as held:
        if held.is_replay or not rows:
            return
        people = Person.objects.filter(pk__in=[row.person_id for row in rows]).order_by("pk")
        # locked, because another village may be adding her
        rolls = StakeValidator(list(people.select_for_update(no_key=True).values_list("pk", flat=True)))
        for row in rows:
            _require_actor_not_member(row, by)
            rolls.validate_new_stake(books, row)
        _choose_household_payees(books, rows)
        Stake.objects.bulk_create(rows, batch_size=500)
        held.record_row_hashes(books.thread, "members_admitted", rows)


def _notify_member(held: BooksTransaction, row: Stake, text: str) -> None:
    if row.person and row.person.left_on is None:
        said = f"{held.books.group.name}：{text}如有异议，请到服务台反映。"
        drafts = [direct_recipients.build_person_addressee(row.person)]
        about = held.books.thread.number
        notifications.queue_notifications(
            app=direct_recipients.APP, about=about, text=said, drafts=drafts, now=held.writer.now
        )


def _create_successor_stake(stake: Stake, last: date, why: str, **changes: Any) -> Stake:
    """End a member's shareholding (stake) on the day `last` and create its successor with the given changes."""
    same = {name: getattr(stake, name) for name in CARRIED_OVER_FIELDS}
    new = Stake.objects.create(starts_on=max(last + DAY, stake.starts_on), why=why, **same | changes)
    stake.ends_on = new.starts_on - DAY
    stake.ended = law.CHANGED
    stake.ended_why = why
    stake.save()
    return new


def _list_stake_history(stake: Stake) -> list[Stake]:
    """Return all rows of one member's stake, through every change."""
    rows = Stake.objects.filter(books=stake.books_id, person=stake.person_id).order_by("pk")
    return list(rows if stake.person_id else rows.filter(name=stake.name, household=stake.household))


def _notify_other_household_members(held: BooksTransaction, stake: Stake, text: str) -> None:
    rows = held.books.stakes.filter(household=stake.household, ends_on=None).exclude(household="")
    for row in rows.exclude(pk=stake.pk).select_related("person").order_by("pk"):
        _notify_member(held, row, text)


def leave_deceased_stake_to_household(
    *, stake: Stake, on: date, why: str, by: Viewer, now: datetime, key: str = ""
) -> None:
    """Record a member's death where the charter leaves the stake to the household (死不减), without a vote."""
    with books_transaction(stake.books, stake, by=by, now=now, key=key) as held:
        if held.is_replay:
            return
        _require_actor_not_member(stake, by)
        require(stake.ends_on is None and not stake.kind, CHANGED_ALREADY)
        require(stake.household, NO_HOUSEHOLD)
        require(stake.starts_on <= on <= held.today, _("终止日期不能早于份额起始日期，也不能晚于今天。"))
        new = _create_successor_stake(stake, on, why, kind=Stake.Kind.KEPT, payee=False, account="")
        held.record_row_hashes(held.books.thread, "stake_kept", [stake, new])


def set_member_household(*, stake: Stake, household: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Move a member into or out of a household and notify the member, whose money now has another payee."""
    with books_transaction(stake.books, stake, by=by, now=now, key=key) as held:
        if held.is_replay or household == stake.household:
            return
        _require_actor_not_member(stake, by)
        require(stake.kind != Stake.Kind.COLLECTIVE, _("集体股不属于个人或农户，不能登记姓名、户号和账号。"))
        require(household or stake.kind != Stake.Kind.KEPT, NO_HOUSEHOLD)
        payee = households.get_household_payees(held.books).get(household)
        rows = _list_stake_history(stake)
        if payee:
            _require_actor_not_member(payee, by)
        for row in rows:
            row.household = household
            row.payee = bool(household) and payee is None and not stake.kind
            row.save()
        held.record_row_hashes(held.books.thread, "household_changed", rows)
        _notify_member(held, stake, f"您的分红改由{payee.name}一并领取。" if payee else "您的分红改由本人领取。")


def change_member_shares(*, stake: Stake, shares: int, why: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Change a member's shares from tomorrow; never backdated, so that decided payouts are unaffected."""
    with books_transaction(stake.books, stake, by=by, now=now, key=key) as held:
        if held.is_replay:
            return
        _require_actor_not_member(stake, by)
        require(stake.ends_on is None, CHANGED_ALREADY)
        held.record_row_hashes(
            held.books.thread, "stake_changed", [stake, _create_successor_stake(stake, held.today, why, shares=shares)]
        )
        _notify_member(
            held,
            stake,
            f"您的份额已由 {amounts.format_hundredths(stake.shares)} 股变更为 {amounts.format_hundredths(shares)} 股。",
        )


def end_membership(*, stake: Stake, on: date, reason: str, why: str, by: Viewer, now: datetime, key: str = "") -> None:
    """End a membership on a given day, for a reason that the law or the charter allows."""
    with books_transaction(stake.books, stake, by=by, now=now, key=key) as held:
        if held.is_replay:
            return
        _require_actor_not_member(stake, by)
        law.require_lawful_end_reason(reason, why)
        require(stake.ends_on is None, CHANGED_ALREADY)
        require(stake.starts_on <= on <= held.today, _("终止日期不能早于份额起始日期，也不能晚于今天。"))
        stake.ends_on = on
        stake.ended = reason
        stake.ended_why = why
        stake.save()
        held.record_row_hashes(held.books.thread, "member_ended", [stake])
        if reason != "died":
            with translation.override("zh-hans"):
                _notify_member(held, stake, f"您的成员身份已终止，原因：{law.LAWFUL_END_REASONS[reason]}。")


def set_bank_account(*, stake: Stake, account: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Set a member's bank account; a member who gives an account becomes the household's payee.

    The whole household is notified, because changing the account is how its money could be stolen.
    """
    with books_transaction(stake.books, stake, by=by, now=now, key=key) as held:
        if held.is_replay:
            return
        require(not stake.kind, _("集体股和已故成员的份额不单独登记账号。"))
        takes_over = bool(account and stake.household and stake.ends_on is None and not stake.payee)
        if account == stake.account and not takes_over:
            return
        _require_actor_not_member(stake, by)
        Stake.objects.filter(pk__in=[row.pk for row in _list_stake_history(stake)]).update(account=account)
        changed = [stake]
        if takes_over:
            changed += held.books.stakes.filter(household=stake.household, payee=True).order_by("pk")
            for row in changed:
                row.payee = row is stake
                row.save(update_fields=["payee"])
        held.record_row_hashes(held.books.thread, "account_changed", changed)
        _notify_member(held, stake, f"您的分红账号已变更为尾号 {account[-4:]}。" if account else "您的分红账号已删除。")
        if stake.payee and account:
            _notify_other_household_members(held, stake, f"您家的分红改由{stake.name}领取，账号尾号 {account[-4:]}。")


def delete_mistaken_stakes(*, books: Books, rows: Sequence[Stake], by: Viewer, now: datetime) -> list[Stake]:
    """Delete stakes entered by mistake; return those kept because they were posted, changed or paid."""
    with books_transaction(books, by=by, now=now) as held:
        posted = " ".join(
            books.statements.filter(kind="members").exclude(posted_on=None).values_list("content", flat=True)
        )
        paid = set(books.stakes.exclude(portions=None).values_list("pk", flat=True))
        earlier = set(books.stakes.exclude(ended="").values_list("name", flat=True))
        stay = [row for row in rows if row.pk in paid or row.name in earlier or row.uuid.hex in posted]
        if free := [row for row in rows if row not in stay]:
            held.record_row_hashes(books.thread, "list_undone", [], free)
            Stake.objects.filter(pk__in=[row.pk for row in free]).delete()
    return stay


def remove_mistaken_member(*, stake: Stake, by: Viewer, now: datetime) -> None:
    """Remove one member entered by mistake and notify the member, since this needs no lawful reason."""
    with books_transaction(stake.books, by=by, now=now) as held:
        stays = delete_mistaken_stakes(books=held.books, rows=[stake], by=by, now=now)
        require(not stays, _("该成员已公示、已参与分配或变更过份额，不能按误登记删除。"))
        _notify_member(held, stake, "因登记有误，您已从成员名单中移除。")
