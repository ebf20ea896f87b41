"""Members' stakes and portions as personal data, and in a resident's history."""

from __future__ import annotations

from collections.abc import Iterator

from django.db.models import Q, QuerySet
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.collective import board_text
from mulin.apps.collective.models import Portion, Stake
from mulin.apps.collective.rules import law
from mulin.core import gate
from mulin.core.dates import start_of_day
from mulin.core.gate import Viewer
from mulin.core.people import history
from mulin.core.people.data_sections import DataSection
from mulin.core.people.merging import MergeContext, MergeRules
from mulin.core.people.models import Person
from mulin.core.people.personal_data import PersonalDataRow
from mulin.core.people.personal_models import ALL_ROWS, Link, PersonalModel, Retention
from mulin.core.places.queries import get_community_path
from mulin.core.refusals import require

RETENTION_REASON = gettext_lazy("成员名册和分配记录是集体的会计档案，也是您享有权益的凭证")
STAKE = gettext_lazy("集体份额")
PORTION = gettext_lazy("集体收益分配")
ACCOUNT = gettext_lazy("分红账号")
ACCOUNT_DAYS = 2 * 365
COLLECTIVE = DataSection("collective", gettext_lazy("集体经济份额和分红"), rank=44)


def _describe_stake(stake: Stake) -> str:
    parts = [stake.books.thread.title, board_text.format_shares(stake.shares), stake.why, stake.household]
    if stake.predates_books:
        parts.append(str(_("建账时已是成员")))

    if stake.ends_on:
        parts += [
            board_text.format_date_range(stake.starts_on, stake.ends_on),
            str(law.LAWFUL_END_REASONS.get(stake.ended, "")),
            stake.ended_why,
        ]

    return " · ".join(filter(None, parts))


def _require_mergeable_stakes(merge: MergeContext) -> None:
    """Refuse a merge that would give one person two stakes in a collective, or stakes in two villages."""
    for kept_stake in Stake.objects.filter(person=merge.kept, ends_on=None):
        for other_stake in Stake.objects.filter(person=merge.other, ends_on=None):
            different_books = kept_stake.books_id != other_stake.books_id
            same_village = get_community_path(kept_stake.place_path) == get_community_path(other_stake.place_path)
            require(different_books and same_village, _("两份档案均登记了集体份额，请先删除多余的一份再合并。"))


@COLLECTIVE.declare
class StakeData(PersonalModel[Stake]):
    model = Stake
    links = (Link("person", "it is property: it is listed for review and passed on by a decision"),)
    kept_because = RETENTION_REASON
    erased_part = ~Q(account="")
    blanked = {"account": ""}
    holds_record_when = ALL_ROWS
    retention = (
        Retention(
            "collective.accounts",
            gettext_lazy("份额终止后的银行账号"),
            ACCOUNT_DAYS,
            gettext_lazy("本地规定：最后一次分红发放后不再需要"),
            since="ends_on",
        ),
    )
    on_merge = MergeRules(settle=_require_mergeable_stakes)

    def describe(self, rows: QuerySet[Stake], person: Person) -> Iterator[PersonalDataRow]:
        for stake in rows.select_related("books__thread"):
            yield PersonalDataRow(stake.starts_on, str(STAKE), _describe_stake(stake), stake.books.thread.number)

    def describe_erased_part(self, rows: QuerySet[Stake]) -> Iterator[PersonalDataRow]:
        for stake in rows.select_related("books__thread"):
            yield PersonalDataRow(stake.starts_on, str(ACCOUNT), stake.account, stake.books.thread.number)


@COLLECTIVE.declare
class PortionData(PersonalModel[Portion]):
    model = Portion
    about = ("stake__person",)
    kept_because = RETENTION_REASON

    def describe(self, rows: QuerySet[Portion], person: Person) -> Iterator[PersonalDataRow]:
        for portion in rows.select_related("payout__thread", "stake"):
            payout = portion.payout
            text = board_text.describe_member_payout_calculation(portion, payout)
            yield PersonalDataRow(payout.decided_on, str(PORTION), text, payout.thread.number)


def _list_person_stakes(person: Person) -> QuerySet[Stake]:
    return Stake.objects.filter(person=person).select_related("books__thread").order_by("-starts_on", "-pk")


def _list_person_payout_portions(person: Person) -> QuerySet[Portion]:
    return Portion.objects.filter(stake__person=person).select_related("payout__thread", "stake").order_by("-pk")


def _list_person_history_items(person: Person, viewer: Viewer, limit: int) -> list[history.HistoryItem]:
    history_items = []
    stakes = list(gate.filter_visible(_list_person_stakes(person), viewer, "counter")[:limit])
    for stake in stakes:
        url = reverse("collective:board", args=[stake.books.thread.number])
        history_items.append(history.HistoryItem(start_of_day(stake.starts_on), STAKE, _describe_stake(stake), url=url))

    if stakes:
        for portion in gate.filter_visible(_list_person_payout_portions(person), viewer, "counter")[:limit]:
            payout = portion.payout
            text = f"{payout.title} · {board_text.describe_member_payout_calculation(portion, payout)}"
            url = reverse("collective:payout", args=[payout.thread.number])
            history_items.append(
                history.HistoryItem(payout.thread.changed_at, PORTION, text, payout.get_state_display(), url)
            )

    return sorted(history_items, key=lambda history_item: history_item.at, reverse=True)


def register_history() -> None:
    history.register("collective", _list_person_history_items)
