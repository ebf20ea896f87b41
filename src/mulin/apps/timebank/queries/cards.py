"""Queries for time-bank cards, by their number or their holder."""

from __future__ import annotations

from django.db.models import Exists, OuterRef, Q, QuerySet
from django.utils.translation import gettext as _

from mulin.apps.timebank.models import Account, Holder, LostCard, Posting
from mulin.apps.timebank.rules.account_numbers import is_account_number
from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.people.former_residents import build_taking_part_filter
from mulin.core.people.models import Person
from mulin.core.refusals import Refusal, require


def match_card_number(number: int) -> Q:
    """Return a filter for the holder whose valid card has this number.

    A holder's first card bears the account's number, and `card` is None. Once a lost card has been replaced, `card`
    holds the new number, and the account's number no longer matches.
    """
    return Q(card=number) | Q(card=None, account=number)


def require_card_not_lost(text: str, viewer: Viewer) -> None:
    """Refuse a card number that was reported lost, telling the worker to take the card back."""
    if is_account_number(text):
        visible_holders = gate.filter_visible(Holder.objects.all(), viewer, "desk")
        lost_cards = LostCard.objects.filter(number=int(text), holder__in=visible_holders)
        require(not lost_cards.exists(), _("该卡已挂失，不能使用，请收回。可按姓名查询持卡人的新卡。"))


def find_person_id_by_card(text: str) -> int | None:
    """Return the id of the person whose card has this number, or None; every people search uses it."""
    if not is_account_number(text):
        return None
    return Holder.objects.filter(match_card_number(int(text))).values_list("person", flat=True).first()


def get_own_card(person: Person) -> Holder:
    """Return a person's time-bank card; refuse if there is none yet."""
    holder = Holder.objects.filter(person=person).select_related("person").first()
    if holder is None:
        raise Refusal(_("您还没有储蓄卡。首次服务审核通过后会自动开卡。"))
    return holder


def select_cards_to_close(viewer: Viewer) -> QuerySet[Holder]:
    """Return the unclosed cards of people who moved away or died, earliest departure first."""
    unclosed_accounts = Account.objects.exclude(status="closed").values("pk")
    holders = gate.filter_visible(
        Holder.objects.filter(account__in=unclosed_accounts).exclude(build_taking_part_filter(column="person")),
        viewer,
        "desk",
    )
    return holders.select_related("person").order_by("person__left_on", "pk")


def get_relative_by_card(text: str) -> Person:
    """Return the owner of a card number typed by a resident, who may not look people up by name."""
    holder: Holder | None = None
    if is_account_number(text):
        holder = Holder.objects.filter(match_card_number(int(text))).select_related("person").first()
    if holder is None:
        raise Refusal(_("未找到该卡号，请核对。如亲属还没有卡，请到社区窗口办理。"))
    return holder.person


def select_unreversed_postings(kind: str) -> QuerySet[Posting]:
    return Posting.objects.filter(~Exists(Posting.objects.filter(reverses=OuterRef("number"))), kind=kind)


def find_carried_minutes(person: Person) -> int | None:
    """Return the old balance that was credited to a person, also under a record since merged into theirs."""
    accounts = Holder.objects.filter(Q(person=person) | Q(person__merged_into=person)).values("account")
    return select_unreversed_postings("carry").filter(dst__in=accounts).values_list("minutes", flat=True).first()
