"""Retention periods for consents, delegations, data requests, marks, handovers, guests and departed people."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from django.db.models import Exists, OuterRef, Q, QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.people import guests, personal_data
from mulin.core.people.changes.erasure import erase_person
from mulin.core.people.declarations.personal_data import erase_data_request_texts
from mulin.core.people.models import Consent, DataRequest, Delegation, Handover, Mark, Person, Purpose
from mulin.core.records import retention
from mulin.core.records.retention import RetentionCategory, compute_retention_cutoff
from mulin.core.refusals import Refusal

THREE_YEARS = 1096
_TWO_YEARS = 731
_PROOF_OF_CONSENT_GROUND = _("用于证明授权和委托情况，保存三年（民法典第一百八十八条，诉讼时效）")


def _list_expired_consents(now: datetime, days: int) -> QuerySet[Consent]:
    """Return the consents withdrawn before the cutoff, except refusals of calls that no later consent replaces.

    Calls need no consent, so deleting such a refusal would allow them again.
    """
    later_consents = Consent.objects.filter(
        Q(subject="") | Q(subject=OuterRef("subject")),
        person=OuterRef("person"),
        purpose=Purpose.CONTACT,
        given_at__gt=OuterRef("withdrawn_at"),
    )
    long_withdrawn = Consent.objects.filter(withdrawn_at__lt=compute_retention_cutoff(now, days))
    return long_withdrawn.filter(~Q(purpose=Purpose.CONTACT) | Exists(later_consents)).order_by("pk")


def _list_expired_delegations(now: datetime, days: int) -> QuerySet[Delegation]:
    return Delegation.objects.filter(ends_on__lt=to_local_date(compute_retention_cutoff(now, days))).order_by("pk")


def _list_expired_data_requests(now: datetime, days: int) -> QuerySet[DataRequest]:
    cutoff = compute_retention_cutoff(now, days)
    data_requests = DataRequest.objects.filter(answered_at__lt=cutoff).exclude(state=DataRequest.State.OPEN)
    return data_requests.select_related("thread", "words", "reason").order_by("pk")


def _delete_data_requests(data_requests: Sequence[DataRequest], now: datetime) -> int:
    for data_request in data_requests:
        erase_data_request_texts(data_request, by=SYSTEM, now=now)
    return retention.delete_rows(data_requests, now)


def _list_long_departed_people(now: datetime, days: int) -> QuerySet[Person]:
    """Return people who left before the cutoff and have no open request and nothing open in any app."""
    departed = Person.objects.filter(left_on__lt=to_local_date(compute_retention_cutoff(now, days)))
    departed = departed.exclude(data_requests__state=DataRequest.State.OPEN)
    return personal_data.exclude_people_with_open_items(departed).order_by("pk")


def _list_inactive_guests(now: datetime, days: int) -> QuerySet[Person]:
    cutoff = compute_retention_cutoff(now, days)
    old_guests = guests.list_guests().filter(added_at__lt=cutoff).exclude(data_requests__state=DataRequest.State.OPEN)
    inactive_guests = guests.exclude_active_guests(old_guests, cutoff)
    return personal_data.exclude_people_with_open_items(inactive_guests).order_by("pk")


def _erase_expired_people(people: Sequence[Person], now: datetime) -> int:
    erased_count = 0
    for person in people:
        try:
            erase_person(person=person, by=SYSTEM, now=now)
        except Refusal:  # something was opened for this person after the query; a later run tries again
            continue
        erased_count += 1
    return erased_count


def _list_expired_resident_marks(now: datetime, days: int) -> QuerySet[Mark]:
    day = to_local_date(compute_retention_cutoff(now, days))
    return Mark.objects.filter(Q(ends_on__lt=day) | Q(check_due_on__lt=day)).order_by("pk")


def _list_expired_data_handovers(now: datetime, days: int) -> QuerySet[Handover]:
    return Handover.objects.filter(made_at__lt=compute_retention_cutoff(now, days)).order_by("pk")


def _delete_data_handovers(handovers: Sequence[Handover], now: datetime) -> int:
    retention.delete_rows(handovers, now)  # its count would include the handovers' subjects
    return len(handovers)


def register_retention() -> None:
    retention.register(
        RetentionCategory(
            name="people.consents",
            title=_("已撤回的授权（拒绝电话联系的记录在重新同意前不删除）"),
            days=THREE_YEARS,
            source=_PROOF_OF_CONSENT_GROUND,
            due=_list_expired_consents,
            remove=retention.delete_rows,
        )
    )
    retention.register(
        RetentionCategory(
            name="people.delegations",
            title=_("已终止的委托"),
            days=THREE_YEARS,
            source=_PROOF_OF_CONSENT_GROUND,
            due=_list_expired_delegations,
            remove=retention.delete_rows,
        )
    )
    retention.register(
        RetentionCategory(
            name="people.requests",
            title=_("已答复的资料申请"),
            days=THREE_YEARS,
            source=_("用于证明已答复本人；本地设定为三年"),
            due=_list_expired_data_requests,
            remove=_delete_data_requests,
            floor=THREE_YEARS,
            floor_source=_("参照三年的诉讼时效（民法典第一百八十八条）"),
        )
    )
    retention.register(
        RetentionCategory(
            name="people.left",
            title=_("已迁出居民的档案"),
            days=_TWO_YEARS,
            source=_("处理目的实现后不再保留（个人信息保护法第十九条）；本地设定为两年"),
            due=_list_long_departed_people,
            remove=_erase_expired_people,
        )
    )
    retention.register(
        RetentionCategory(
            name="people.guests",
            title=_("来宾姓名和电话"),
            days=_TWO_YEARS,
            source=_("从最后一次参加活动算起，本地设定为两年。不再需要的信息不予保留（个人信息保护法第十九条）"),
            due=_list_inactive_guests,
            remove=_erase_expired_people,
        )
    )
    retention.register(
        RetentionCategory(
            name="people.marks",
            title=_("已结束或逾期未核实的标签"),
            days=_TWO_YEARS,
            source=_("不再准确的信息不应保留（个人信息保护法第八条、第十九条）；本地设定为两年"),
            due=_list_expired_resident_marks,
            remove=retention.delete_rows,
        )
    )

    law = _("网络数据安全管理条例第十二条，至少三年")
    retention.register(
        RetentionCategory(
            name="people.handovers",
            title=_("对外提供记录"),
            days=THREE_YEARS,
            source=law,
            due=_list_expired_data_handovers,
            remove=_delete_data_handovers,
            floor=THREE_YEARS,
            floor_source=law,
        )
    )
