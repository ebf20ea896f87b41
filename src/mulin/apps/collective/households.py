"""A collective's members by household: each household's payee, and the people a payout leaves out."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import date

from django.db.models import Exists, OuterRef, Q, QuerySet, Sum
from django.utils.translation import gettext as _

from mulin.apps.collective import board_text, queries
from mulin.apps.collective.models import Books, Payout, Portion, Stake
from mulin.apps.collective.rules import law
from mulin.core.groups.office_holders import ServingMember
from mulin.core.i18n.date_formats import format_full_date
from mulin.core.people.models import Person


@dataclass(frozen=True)
class HouseholdPayment:
    """One household's part of a payout. A member without a household is paid individually."""

    payee: Stake
    portions: list[Portion]

    @property
    def key(self) -> str:
        """Return the value that identifies this payment in a form."""
        return str(self.portions[0].stake.uuid)

    @property
    def fen(self) -> int:
        """Return the total of the household's portions, in fen."""
        return sum(portion.fen for portion in self.portions)

    @property
    def title(self) -> str:
        """Return the payee's name with the address or household number."""
        return f"{self.payee.name} {describe_member_home(self.payee)}".strip()


def describe_member_home(stake: Stake) -> str:
    """Return a member's address or household number, to tell namesakes apart."""
    if stake.person:
        return str(stake.person.place.title)
    return _("户号 %(household)s") % {"household": stake.household} if stake.household else ""


def get_household_payees(books: Books) -> dict[str, Stake]:
    """Return each household's payee; one who died or left is replaced by the next member with an account."""
    stakes = books.stakes.filter(ends_on=None, kind=Stake.Kind.MEMBER).exclude(household="")
    # The named payee ranks first, then members with an account, then the earliest listed.
    ranked_stakes = sorted(
        stakes.select_related("person__place"), key=lambda stake: (not stake.payee, not stake.account, stake.pk)
    )
    # Reversed, so that each household's best-ranked member is written last and wins.
    return {stake.household: stake for stake in reversed(ranked_stakes)}


def group_payout_portions_by_household(payout: Payout, portions: Iterable[Portion]) -> list[HouseholdPayment]:
    """Group a payout's portions into household payments, omitting the collective's own, which is not paid out."""
    # By household and by whether the portion is unpaid, so that a payment is either all made or all outstanding.
    groups: dict[tuple[str, bool], list[Portion]] = defaultdict(list)
    for portion in portions:
        if portion.stake.kind != Stake.Kind.COLLECTIVE and portion.fen:
            household_key = portion.stake.household or str(portion.stake.uuid)
            groups[household_key, portion.unpaid].append(portion)

    has_households = any(group[0].stake.household for group in groups.values())
    payees = get_household_payees(payout.books) if has_households else {}

    payments = []
    for group in groups.values():
        first_stake = group[0].stake
        payments.append(HouseholdPayment(payees.get(first_stake.household, first_stake), group))
    return payments


def list_household_payments(payout: Payout) -> list[HouseholdPayment]:
    """Return all household payments of a decided payout plan, in member list order."""
    return group_payout_portions_by_household(
        payout, payout.portions.select_related("stake__person__place").order_by("stake")
    )


def filter_outstanding_payments(payout: Payout, payments: Sequence[HouseholdPayment]) -> list[HouseholdPayment]:
    """Return the payments of a plan that are still to be made.

    Nothing is marked as unpaid before the first payment is recorded: `payout.unpaid` is 0 and every `portion.unpaid`
    is False. If that payment leaves households out, their portions are marked and `payout.unpaid` holds their total.
    Once every household has been paid, the state changes from DECIDED to PAID.
    """
    if payout.state != Payout.State.DECIDED:
        return []

    has_payment_begun = bool(payout.unpaid)
    if not has_payment_begun:
        return list(payments)
    return [payment for payment in payments if payment.portions[0].unpaid]


def list_members_excluded_from_payout(books: Books, day: date) -> list[tuple[Stake, str]]:
    """Return the current or recent members who would get no payout on a day, each with the reason."""
    stakes = list(books.stakes.exclude(kind=Stake.Kind.COLLECTIVE).select_related("person__place").order_by("pk"))
    started_stakes = [stake for stake in stakes if stake.starts_on <= day]
    current_stakes = [stake for stake in started_stakes if stake.ends_on is None or day <= stake.ends_on]
    current_members = {(stake.person_id, stake.name, stake.household) for stake in current_stakes}

    exclusions = [(stake, _("股数为零")) for stake in current_stakes if not stake.shares]
    for stake in stakes:
        is_current_member = (stake.person_id, stake.name, stake.household) in current_members
        continues_in_another_row = stake.ended == law.CHANGED
        if is_current_member or continues_in_another_row:
            continue
        if stake.starts_on > day:
            reason = _("%(day)s起取得成员身份") % {"day": format_full_date(stake.starts_on)}
            exclusions.append((stake, reason))
        elif stake.ends_on and stake.ends_on.year >= day.year - 1:  # the gain of last year is shared in this one
            reason = _("成员身份已于%(day)s终止") % {"day": format_full_date(stake.ends_on)}
            exclusions.append((stake, reason))

    return exclusions


def list_non_member_residents(books: Books) -> QuerySet[Person]:
    """Return the residents of a collective's place who were never on its member list."""
    own_stakes = Stake.objects.filter(books=books, person=OuterRef("pk"))
    return Person.objects.filter(~Exists(own_stakes), place_path__startswith=books.place_path, left_on=None)


def describe_payout_exclusions(books: Books, day: date) -> str:
    """Return a public sentence that counts, without names, the people left out of a payout."""
    counts = {
        "members": len(list_members_excluded_from_payout(books, day)),
        "residents": list_non_member_residents(books).count(),
    }
    if not any(counts.values()):
        return _("名册上的成员均参加分配，本村居民均已列入名册。")

    return (
        _("不参加分配的人员：名册内 %(members)s 人，未列入名册的本村居民 %(residents)s 人。名单可到服务台查阅。")
        % counts
    )


def describe_collective_shares(books: Books, day: date) -> str:
    """Return a sentence about the shares that the collective itself holds, or "" if it holds none."""
    stakes = queries.filter_stakes_held_on_day(books.stakes.filter(kind=Stake.Kind.COLLECTIVE), day)
    shares = stakes.aggregate(shares=Sum("shares"))["shares"]
    if not shares:
        return ""
    return _("集体股 %(shares)s参加分配，所得留存集体。") % {"shares": board_text.format_shares(int(shares))}


def _build_member_filter(member: ServingMember) -> Q:
    return Q(person=member.person) if member.person else Q(person=None, name=member.name)


def are_in_same_household(group: str, day: date, member: ServingMember, other: ServingMember) -> bool:
    """Return whether a collective's member list puts two members in one household on a day."""
    stakes = queries.filter_stakes_held_on_day(Stake.objects.filter(books__group__uuid=group), day).exclude(
        household=""
    )
    other_households = stakes.filter(_build_member_filter(other)).values("household")
    return stakes.filter(_build_member_filter(member), household__in=other_households).exists()
