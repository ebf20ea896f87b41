"""Actions on a collective's members and their stakes (shareholdings).

A `Stake` row covers a date range. A change of shares or of `kind` ends the row and creates a successor, with no foreign
key between the two. The `kind` says who holds the stake: a member (`MEMBER`), the household of a member who has died
(`KEPT`), or the collective itself (`COLLECTIVE`). A household's money is paid to one of its members, the payee.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Sequence
from datetime import date, datetime
from typing import Any

from django.utils import translation
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop

from mulin.apps.collective import households
from mulin.apps.collective.actions.transaction import BooksTransaction, books_transaction
from mulin.apps.collective.models import Books, Stake
from mulin.apps.collective.rules import law
from mulin.apps.collective.rules.rent import DAY
from mulin.core import parsing
from mulin.core.gate import Viewer
from mulin.core.notifications import actions as notifications
from mulin.core.notifications import direct_recipients, kinds
from mulin.core.parsing import amounts
from mulin.core.people.models import Person
from mulin.core.people.rules.presence import require_present
from mulin.core.places.normalization import build_name_key
from mulin.core.places.queries import get_community_path
from mulin.core.records.day_corrections import record_date_correction
from mulin.core.refusals import Refusal, require

# These messages let a member notice a wrongful change, and whoever made it may be able to mute the member too.
STAKE_NOTICE = kinds.NotificationKind("collective.stake", never_muted=True)
NO_STAKES = gettext_lazy("小区业主不设份额。")
NOT_OWN_STAKE = gettext_lazy("本人的份额和账号须由其他工作人员登记。")
NO_HOUSEHOLD = gettext_lazy("份额留在户内须先登记户号。")
CHANGED_ALREADY = gettext_lazy("该份额已终止或已变更，请刷新页面。")
NON_RESIDENT_SUFFIX = re.compile(r"[ (（]*不在册[)）]?$")  # after a name: not the resident of that name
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


def _may_be_same_member(stake: Stake, namesake_stake: Stake) -> bool:
    """Return whether two stakes under one name may belong to the same member.

    The caller has already found that no stake in these books is linked to the same resident as `stake`. So if both
    are linked to residents, those are different people.
    """
    if stake.person_id and namesake_stake.person_id:
        return False
    if stake.household and namesake_stake.household:
        return stake.household == namesake_stake.household
    return True


class StakeValidator:
    """A validator of new shareholdings (stakes) against some or all people's existing ones in every village.

    With `before`, only stakes that began before that day count.
    """

    def __init__(self, people: Sequence[int] | None = None, before: date = date.max) -> None:
        self._before = before
        self.stakes_by_person: dict[int | None, list[Stake]] = defaultdict(list)
        self._named: dict[int, dict[str, list[Stake]]] = {}  # by the books' id, then by name key
        stakes = Stake.objects.exclude(person=None) if people is None else Stake.objects.filter(person__in=people)
        for stake in stakes.filter(starts_on__lt=before).order_by("pk"):
            self.stakes_by_person[stake.person_id].append(stake)

    def list_namesakes(self, books: Books, name: str) -> list[Stake]:
        """Return the shareholdings (stakes) held under a name in this collective's books."""
        if books.pk not in self._named:
            self._named[books.pk] = defaultdict(list)
            for stake in books.stakes.filter(starts_on__lt=self._before).order_by("pk"):
                self._named[books.pk][build_name_key(stake.name)].append(stake)
        return self._named[books.pk][build_name_key(name)]

    def list_same_member_stakes(self, books: Books, stake: Stake) -> list[Stake]:
        """Return the shareholdings (stakes) in this collective's books that belong to the same member as `stake`.

        Unless both are linked to residents, namesakes are told apart only by different households.
        """
        if stake.person_id:
            linked_stakes = [
                other_stake
                for other_stake in self.stakes_by_person[stake.person_id]
                if other_stake.books_id == books.pk
            ]
            if linked_stakes:
                return linked_stakes

        namesake_stakes = self.list_namesakes(books, stake.name)
        return [other_stake for other_stake in namesake_stakes if _may_be_same_member(stake, other_stake)]

    def validate_new_stake(self, books: Books, stake: Stake) -> None:
        """Refuse an invalid stake; otherwise set its `books` and `place_path` and remember it for later checks.

        A person may hold only one stake at a time in these books, and none in another village. A stake in a hamlet's
        collective may be held together with one in the collective of the hamlet's own village.
        """
        require(books.has_members, NO_STAKES)
        stake.books = books
        stake.place_path = books.place_path
        require(stake.kind != Stake.Kind.KEPT or stake.household, NO_HOUSEHOLD)
        if stake.kind == Stake.Kind.COLLECTIVE:
            require(
                not (stake.person_id or stake.household or stake.account),
                _("集体股不属于个人或农户，不能登记姓名、户号和账号。"),
            )

        overlapping_stakes = [
            other_stake
            for other_stake in self.list_same_member_stakes(books, stake)
            if other_stake.ends_on is None or other_stake.ends_on >= stake.starts_on
        ]
        require(not overlapping_stakes, _("%(name)s在该日期已是成员，不能重复登记。") % {"name": stake.name})
        # `list_namesakes` returns the cached list itself, so the next stakes are checked against this one too.
        self.list_namesakes(books, stake.name).append(stake)
        if stake.person_id is not None:
            self._require_no_stake_in_other_village(books, stake)
            self.stakes_by_person[stake.person_id].append(stake)

    def _require_no_stake_in_other_village(self, books: Books, stake: Stake) -> None:
        for other_stake in self.stakes_by_person[stake.person_id]:
            if other_stake.ends_on is not None and other_stake.ends_on < stake.starts_on:
                continue
            if get_community_path(other_stake.place_path) != get_community_path(books.place_path):
                message = _("%(name)s已是%(other)s的成员，不能同时加入%(own)s。请先终止原成员身份，再从次日起登记。")
                raise Refusal(
                    message % {"name": stake.name, "other": other_stake.books.group.title, "own": books.group.title}
                )


def require_actor_not_member(stake: Stake, by: Viewer) -> None:
    """Refuse a staff member who is acting on their own stake.

    The actor is recognised by the resident linked to their login (`by.person`). Few logins have that link, so names
    are compared as well. The exception is the admission of a registered resident: there only the link counts, so
    staff can admit a resident who has the same name as they do.
    """
    if by.person and stake.person:
        require(str(stake.person.uuid) != by.person, NOT_OWN_STAKE)

    is_new_and_linked = not stake.pk and stake.person is not None
    if not is_new_and_linked:
        require(build_name_key(stake.name) != build_name_key(by.name), NOT_OWN_STAKE)


def validate_stake_start(stake: Stake, old_start: date, by: Viewer) -> None:
    """Check a stake's corrected start date against the member's earlier stakes, as for a new stake."""
    require_actor_not_member(stake, by)
    person_ids = [stake.person_id] if stake.person_id else []
    StakeValidator(person_ids, before=old_start).validate_new_stake(stake.books, stake)


def _choose_household_payees(books: Books, stakes: Sequence[Stake]) -> None:
    """Set the `payee` flag of new stakes, so that a household has only one payee and one bank account.

    A household that has a payee keeps that one. Otherwise its payee is the new member who was entered with the flag
    set, else one with an account, else the first.
    """
    payee_by_household = households.get_household_payees(books)
    best_candidates_first = sorted(stakes, key=lambda stake: (bool(stake.payee), bool(stake.account)), reverse=True)
    for stake in best_candidates_first:
        can_be_payee = bool(stake.household) and stake.kind == Stake.Kind.MEMBER
        if can_be_payee:
            payee_by_household.setdefault(stake.household, stake)

    for stake in best_candidates_first:
        payee_stake = payee_by_household.get(stake.household)
        stake.payee = stake is payee_stake
        if payee_stake and not stake.payee:
            _clear_non_payee_account(stake, payee_stake)


def _clear_non_payee_account(stake: Stake, payee_stake: Stake) -> None:
    """Clear an account that repeats that of the household's payee; refuse a different account."""
    message = _("%(household)s 户的领款人为%(name)s，每户只能登记一个账号。如需更换，请使用“变更银行账号”。")
    require(
        stake.account in {"", payee_stake.account}, message % {"household": stake.household, "name": payee_stake.name}
    )
    stake.account = ""


def admit_members(*, books: Books, rows: Sequence[Stake], by: Viewer, now: datetime, key: str = "") -> None:
    """Add people to a collective's list of members."""
    with books_transaction(books, by=by, now=now, key=key) as locked:
        if locked.is_replay or not rows:
            return

        people = Person.objects.filter(pk__in=[stake.person_id for stake in rows if stake.person_id]).order_by("pk")
        # Lock the people, because another village may be admitting them at the same time.
        validator = StakeValidator(list(people.select_for_update(no_key=True).values_list("pk", flat=True)))
        for stake in rows:
            require_actor_not_member(stake, by)
            validator.validate_new_stake(books, stake)
            if stake.kind == Stake.Kind.MEMBER:
                require_present(stake.person, on=stake.starts_on, by=by)

        _choose_household_payees(books, rows)
        Stake.objects.bulk_create(rows, batch_size=500)
        locked.record_row_hashes(books.thread, "members_admitted", rows)


def _notify_member(locked: BooksTransaction, stake: Stake, text: str) -> None:
    if stake.person and stake.person.left_on is None:
        message = f"{locked.books.group.name}：{text}如有异议，请到服务台反映。"
        drafts = [direct_recipients.build_person_addressee(stake.person)]
        about = locked.books.thread.number
        details = notifications.MessageDetails(kind=STAKE_NOTICE.name)
        notifications.queue_notifications(
            app=direct_recipients.APP, about=about, text=message, drafts=drafts, details=details, now=locked.writer.now
        )


def _create_successor_stake(stake: Stake, last_day: date, reason: str, **changes: Any) -> Stake:
    """End a member's shareholding (stake) on the day `last_day` and create its successor with the given changes.

    The successor never starts before the stake did. So a stake that starts after `last_day` is replaced entirely: it
    ends on the day before its own start, and covers no day.
    """
    carried_values = {name: getattr(stake, name) for name in CARRIED_OVER_FIELDS}
    successor = Stake.objects.create(
        starts_on=max(last_day + DAY, stake.starts_on), why=reason, **carried_values | changes
    )
    stake.ends_on = successor.starts_on - DAY
    stake.ended = law.CHANGED
    stake.ended_why = reason
    stake.save()
    return successor


def _list_stake_history(stake: Stake) -> list[Stake]:
    """Return all rows of one member's stake, through every change."""
    stakes = Stake.objects.filter(books=stake.books_id, person=stake.person_id).order_by("pk")
    if not stake.person_id:
        stakes = stakes.filter(name=stake.name, household=stake.household)
    return list(stakes)


def _notify_other_household_members(locked: BooksTransaction, stake: Stake, text: str) -> None:
    household_stakes = locked.books.stakes.filter(household=stake.household, ends_on=None).exclude(household="")
    for member_stake in household_stakes.exclude(pk=stake.pk).select_related("person").order_by("pk"):
        _notify_member(locked, member_stake, text)


def require_stake_changeable(stake: Stake, by: Viewer) -> None:
    """Refuse a stake that has ended, or is the actor's own."""
    require_actor_not_member(stake, by)
    require(stake.ends_on is None, CHANGED_ALREADY)


def require_living_member(stake: Stake, by: Viewer) -> None:
    """Refuse to record a death for a stake that no living member holds, or that is the actor's own."""
    require_stake_changeable(stake, by)
    require(stake.kind == Stake.Kind.MEMBER, CHANGED_ALREADY)


def leave_deceased_stake_to_household(
    *, stake: Stake, on: date, why: str, by: Viewer, now: datetime, key: str = ""
) -> None:
    """Record a member's death where the charter leaves the stake to the household (死不减), without a vote."""
    with books_transaction(stake.books, stake, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        require_living_member(stake, by)
        require(stake.household, NO_HOUSEHOLD)
        require(stake.starts_on <= on <= locked.today, _("终止日期不能早于份额起始日期，也不能晚于今天。"))
        successor = _create_successor_stake(stake, on, why, kind=Stake.Kind.KEPT, payee=False, account="")
        locked.record_row_hashes(locked.books.thread, "stake_kept", [stake, successor])


def require_household_changeable(stake: Stake, by: Viewer) -> None:
    """Refuse a household number for the collective's stake, or for the actor's own."""
    require_actor_not_member(stake, by)
    require(stake.kind != Stake.Kind.COLLECTIVE, _("集体股不属于个人或农户，不能登记姓名、户号和账号。"))


def set_member_household(*, stake: Stake, household: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Move a member into or out of a household and notify the member, whose money now has another payee."""
    with books_transaction(stake.books, stake, by=by, now=now, key=key) as locked:
        if locked.is_replay or household == stake.household:
            return

        require_household_changeable(stake, by)
        if stake.kind == Stake.Kind.KEPT:
            require(household, NO_HOUSEHOLD)

        payee = households.get_household_payees(locked.books).get(household)
        stake_history = _list_stake_history(stake)
        if payee:
            # The payee will receive this member's money, so staff may not move a member to where they are the payee.
            require_actor_not_member(payee, by)

        becomes_payee = bool(household) and payee is None and stake.kind == Stake.Kind.MEMBER
        # `_list_stake_history` matches a non-resident's rows by name and household, so all rows must move together.
        for version in stake_history:
            version.household = household
            version.payee = becomes_payee
            version.save()

        locked.record_row_hashes(locked.books.thread, "household_changed", stake_history)
        text = f"您的分红改由{payee.name}一并领取。" if payee else "您的分红改由本人领取。"
        _notify_member(locked, stake, text)


def change_member_shares(*, stake: Stake, shares: int, why: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Change a member's shares from tomorrow; never backdated, so that decided payouts are unaffected."""
    with books_transaction(stake.books, stake, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        require_stake_changeable(stake, by)
        successor = _create_successor_stake(stake, locked.today, why, shares=shares)
        locked.record_row_hashes(locked.books.thread, "stake_changed", [stake, successor])
        _notify_member(
            locked,
            stake,
            f"您的份额已由 {amounts.format_hundredths(stake.shares)} 股变更为 {amounts.format_hundredths(shares)} 股。",
        )


def end_membership(*, stake: Stake, on: date, reason: str, why: str, by: Viewer, now: datetime, key: str = "") -> None:
    """End a membership on a given day, for a reason that the law or the charter allows."""
    with books_transaction(stake.books, stake, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        require_stake_changeable(stake, by)
        law.require_lawful_end_reason(reason, why)
        require(stake.starts_on <= on <= locked.today, _("终止日期不能早于份额起始日期，也不能晚于今天。"))

        stake.ends_on = on
        stake.ended = reason
        stake.ended_why = why
        stake.save()
        locked.record_row_hashes(locked.books.thread, "member_ended", [stake])
        # A member's day stays out of the register, so this is what shows that it was typed late.
        record_date_correction(stake, gettext_noop("终止日期"), locked.today, on, ref=by.ref, now=now)
        if reason != "died":
            with translation.override("zh-hans"):
                _notify_member(locked, stake, f"您的成员身份已终止，原因：{law.LAWFUL_END_REASONS[reason]}。")


def _make_household_payee(books: Books, stake: Stake) -> list[Stake]:
    """Move the household's `payee` flag to `stake`; return the stakes that lost it."""
    former_payees = list(books.stakes.filter(household=stake.household, payee=True).order_by("pk"))
    stake.payee = True
    stake.save(update_fields=["payee"])
    for former_payee in former_payees:
        former_payee.payee = False
        former_payee.save(update_fields=["payee"])
    return former_payees


def require_account_changeable(stake: Stake, by: Viewer) -> None:
    """Refuse a bank account for a stake that no living member holds, or that is the actor's own."""
    require(stake.kind == Stake.Kind.MEMBER, _("集体股和已故成员的份额不单独登记账号。"))
    require_actor_not_member(stake, by)


def set_bank_account(*, stake: Stake, account: str, by: Viewer, now: datetime, key: str = "") -> None:
    """Set a member's bank account, or remove it if `account` is empty, and notify the member.

    A member who gives an account becomes the household's payee. The rest of the household is then notified too,
    because changing the payee's account is how its money could be stolen.
    """
    with books_transaction(stake.books, stake, by=by, now=now, key=key) as locked:
        if locked.is_replay:
            return

        require_account_changeable(stake, by)
        is_in_household = bool(stake.household) and stake.ends_on is None
        becomes_payee = bool(account) and is_in_household and not stake.payee
        if account == stake.account and not becomes_payee:
            return

        Stake.objects.filter(pk__in=[version.pk for version in _list_stake_history(stake)]).update(account=account)
        former_payees = _make_household_payee(locked.books, stake) if becomes_payee else []
        # `stake.account` still has the old value. That does no harm, because a row's hash leaves out the account.
        locked.record_row_hashes(locked.books.thread, "account_changed", [stake, *former_payees])

        last_digits = account[-4:]
        text = f"您的分红账号已变更为尾号 {last_digits}。" if account else "您的分红账号已删除。"
        _notify_member(locked, stake, text)
        is_household_paid_to_account = bool(account) and (becomes_payee or stake.payee)
        if is_household_paid_to_account:
            _notify_other_household_members(locked, stake, f"您家的分红改由{stake.name}领取，账号尾号 {last_digits}。")


def _list_used_stakes(books: Books, stakes: Sequence[Stake]) -> list[Stake]:
    """Return those of some stakes that were posted, changed or paid."""
    # The texts of all posted member lists, in which a stake is found by its uuid.
    posted_lists = " ".join(
        books.statements.filter(kind="members").exclude(posted_on=None).values_list("content", flat=True)
    )
    paid_ids = set(books.stakes.exclude(portions=None).values_list("pk", flat=True))
    # A change ends one row and creates a successor with a new pk and the same name. Matching by name keeps both.
    changed_names = set(books.stakes.exclude(ended="").values_list("name", flat=True))

    return [
        stake
        for stake in stakes
        if stake.pk in paid_ids or stake.name in changed_names or stake.uuid.hex in posted_lists
    ]


def require_member_removable(stake: Stake, by: Viewer) -> None:
    """Refuse to delete the actor's own stake, or one that has been used."""
    require_actor_not_member(stake, by)
    is_used = _list_used_stakes(stake.books, [stake])
    require(not is_used, _("该成员已列入公示名单、参与过分配或变更过份额，不能作为误登记删除。"))


def delete_mistaken_stakes(*, books: Books, rows: Sequence[Stake], by: Viewer, now: datetime) -> list[Stake]:
    """Delete stakes entered by mistake; return those kept because they were posted, changed or paid."""
    with books_transaction(books, by=by, now=now) as locked:
        kept_stakes = _list_used_stakes(books, rows)
        if unused_stakes := [stake for stake in rows if stake not in kept_stakes]:
            locked.record_row_hashes(books.thread, "list_undone", rows=[], deleted_rows=unused_stakes)
            Stake.objects.filter(pk__in=[stake.pk for stake in unused_stakes]).delete()

    return kept_stakes


def remove_mistaken_member(*, stake: Stake, by: Viewer, now: datetime) -> None:
    """Remove one member entered by mistake and notify the member, since this needs no lawful reason."""
    with books_transaction(stake.books, by=by, now=now) as locked:
        require_member_removable(stake, by)
        delete_mistaken_stakes(books=locked.books, rows=[stake], by=by, now=now)
        _notify_member(locked, stake, "因登记有误，您已从成员名单中移除。")
