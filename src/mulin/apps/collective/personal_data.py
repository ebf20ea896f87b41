"""Members' stakes and portions as personal data: export, history, erasure, merging and retention."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime

from django.db.models import QuerySet
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from mulin.apps.collective import board_text
from mulin.apps.collective.models import Portion, Stake
from mulin.apps.collective.rules import law
from mulin.core import gate
from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.people import history, merging, personal_data
from mulin.core.people.models import Person
from mulin.core.people.personal_data import ErasureOutcome, ErasureResult, PersonalDataRow
from mulin.core.places.queries import get_community_path
from mulin.core.records import retention
from mulin.core.refusals import require

RETENTION_REASON = _("成员名册和分配记录是集体的会计档案，也是您享有权益的凭证")
STAKE = _("集体份额")
PORTION = _("集体收益分配")
ACCOUNT = _("分红账号")
ACCOUNT_DAYS = 2 * 365


def _list_person_stakes(person: Person) -> QuerySet[Stake]:
    return Stake.objects.filter(person=person).select_related("books__thread").order_by("-starts_on", "-pk")


def _list_person_payout_portions(person: Person) -> QuerySet[Portion]:
    return Portion.objects.filter(stake__person=person).select_related("payout__thread", "stake").order_by("-pk")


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


def _list_personal_data_rows(person: Person) -> Iterator[PersonalDataRow]:
    for stake in _list_person_stakes(person):
        yield PersonalDataRow(
            stake.starts_on, str(STAKE), _describe_stake(stake), stake.books.thread.number, str(RETENTION_REASON)
        )
        if stake.account:
            yield PersonalDataRow(stake.starts_on, str(ACCOUNT), stake.account, stake.books.thread.number)

    for portion in _list_person_payout_portions(person):
        payout = portion.payout
        yield PersonalDataRow(
            payout.decided_on,
            str(PORTION),
            board_text.describe_member_payout_calculation(portion, payout),
            payout.thread.number,
            str(RETENTION_REASON),
        )


def _list_rows_affected_by_erasure(person: Person) -> Iterator[ErasureOutcome]:
    # The stakes stay, and their bank accounts go.
    yield ErasureOutcome(Stake.objects.filter(person=person), stays=str(RETENTION_REASON))
    yield ErasureOutcome(Stake.objects.filter(person=person).exclude(account=""))


def _erase_member_data(person: Person, _by: Viewer, _now: datetime) -> ErasureResult:
    """Clear a person's bank accounts and unlink the stakes; the name stays on the member list."""
    cleared_count = Stake.objects.filter(person=person).exclude(account="").update(account="")
    kept_count = Stake.objects.filter(person=person).update(person=None)
    if not kept_count:
        return ErasureResult(cleared_count, ())
    kept_with_reason = (kept_count, str(RETENTION_REASON))
    return ErasureResult(cleared_count, (kept_with_reason,))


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


def _require_mergeable_stakes(merge: merging.MergeContext) -> None:
    """Refuse a merge that would give one person two stakes in a collective, or stakes in two villages."""
    for kept_stake in Stake.objects.filter(person=merge.kept, ends_on=None):
        for other_stake in Stake.objects.filter(person=merge.other, ends_on=None):
            different_books = kept_stake.books_id != other_stake.books_id
            same_village = get_community_path(kept_stake.place_path) == get_community_path(other_stake.place_path)
            require(different_books and same_village, _("两份档案均登记了集体份额，请先删除多余的一份再合并。"))


def _list_expired_bank_accounts(now: datetime, days: int) -> QuerySet[Stake]:
    cutoff_day = to_local_date(retention.compute_retention_cutoff(now, days))
    return Stake.objects.filter(ends_on__lt=cutoff_day).exclude(account="").order_by("pk")


def _clear_bank_accounts(rows: Sequence[Stake], _now: datetime) -> int:
    return Stake.objects.filter(pk__in=[stake.pk for stake in rows]).update(account="")


def register_personal_data() -> None:
    """Register the app's personal data, merge rule, history items and retention rule."""
    personal_data.register(
        "collective",
        _("集体经济份额和分红"),
        lines=_list_personal_data_rows,
        fates=_list_rows_affected_by_erasure,
        erase=_erase_member_data,
        covers=["collective.Stake", "collective.Portion"],
        rank=44,
        busy=lambda: Stake.objects.exclude(person=None).values("person"),
    )

    merging.register(
        "collective", merging.MergeRules(moves=("collective.Stake.person",), settle=_require_mergeable_stakes)
    )
    history.register("collective", _list_person_history_items)

    retention.register(
        retention.RetentionCategory(
            name="collective.accounts",
            title=_("份额终止后的银行账号"),
            days=ACCOUNT_DAYS,
            source=_("本地规定：最后一次分红发放后不再需要"),
            due=_list_expired_bank_accounts,
            remove=_clear_bank_accounts,
        )
    )
