"""Personal data held by `core.people`: the record, household, consents, delegations and data requests."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from datetime import datetime

from django.db.models import Exists, OuterRef, Q, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext

from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.people.changes.departures import has_died
from mulin.core.people.changes.households import delete_unused_households
from mulin.core.people.data_sections import DataSection
from mulin.core.people.declarations import life_events, merging
from mulin.core.people.facts import list_detail_facts
from mulin.core.people.life_events import OnDeparture
from mulin.core.people.merging import MergeRules
from mulin.core.people.models import (
    Consent,
    DataRequest,
    Delegation,
    Departure,
    Different,
    Household,
    Merge,
    Person,
    Proof,
    Purpose,
    Vacancy,
)
from mulin.core.people.models.residence import Dwelling
from mulin.core.people.personal_data import PersonalDataRow
from mulin.core.people.personal_models import DepartureHooks, EndingLink, Link, PersonalModel, Retention, UnlistedModel
from mulin.core.people.queries.personal_details import describe_detail
from mulin.core.people.retention import TWO_YEARS, erase_expired_people, list_inactive_guests, list_long_departed_people
from mulin.core.places.queries import format_full_address
from mulin.core.records import sealed_texts
from mulin.core.records.models import Sealed
from mulin.core.records.retention import compute_retention_cutoff
from mulin.core.records.writing import write_to_register

THREE_YEARS = 1096
_PROOF_OF_CONSENT_GROUND = gettext_lazy("用于证明授权和委托情况，保存三年（民法典第一百八十八条，诉讼时效）")
PEOPLE = DataSection("people", gettext_lazy("居民登记"), rank=100)
CONSENTS = DataSection("consents", gettext_lazy("授权同意"), rank=90)
DELEGATIONS = DataSection("delegations", gettext_lazy("委托"), rank=89)
REQUESTS = DataSection("requests", gettext_lazy("资料申请"), rank=10)


def _describe_door_use(person: Person) -> str:
    dwelling = Dwelling.objects.filter(door=person.place_id).first()
    return dwelling.get_use_display() if dwelling else ""


def _list_person_data(person: Person) -> Iterator[PersonalDataRow]:
    where = _("来宾登记") if person.guest else _("居民登记")
    departure_day = ""
    if person.left_on:
        departure_day = _("日期不详") if person.left_day_unknown else person.left_on.isoformat()

    address_label = _("登记的社区") if person.guest else _("住址")
    left_by_death = person.left_on and has_died(person) and not person.later_death_on
    departure_label = _("去世日期") if left_by_death else _("迁出日期")
    facts = [
        (_("姓名"), person.name),
        (address_label, format_full_address(person.place)),
        (_("电话"), person.phone),
        (_("出生年份"), str(person.birth_year or "")),
        *((str(fact.label), describe_detail(fact, person)) for fact in list_detail_facts()),
        (_("户号"), person.household.number if person.household else ""),
        (_("房屋使用"), _describe_door_use(person)),
        (_("原名单编号"), person.source_key),
        (_("迁入或出生日期"), person.arrived_on.isoformat() if person.arrived_on else ""),
        (departure_label, departure_day),
        (_("去世日期"), str(person.later_death_on or "")),
    ]

    for label, text in facts:
        if text:
            yield PersonalDataRow(person.added_at, label, text, where)

    if person.household is not None:
        # Those who live with her, or who left with her. Anybody else may be of an earlier or a later family.
        members = person.household.people.filter(left_on=person.left_on).exclude(pk=person.pk)
        member_names = members.order_by("pk").values_list("name", flat=True)
        members_text = _("、").join(member_names) or _("无其他成员")
        yield PersonalDataRow(person.added_at, _("家庭成员"), members_text, where)


@PEOPLE.declare
class PersonData(PersonalModel[Person]):
    model = Person
    links = (Link("merged_into", "it is about the records, not about her life"),)
    includes = ("people.Household",)
    retention = (
        Retention(
            "people.left",
            gettext_lazy("已迁出居民的档案"),
            TWO_YEARS,
            gettext_lazy("处理目的实现后不再保留（个人信息保护法第十九条）；本地设定为两年"),
            due=list_long_departed_people,
            remove=erase_expired_people,
        ),
        Retention(
            "people.guests",
            gettext_lazy("来宾姓名和电话"),
            TWO_YEARS,
            gettext_lazy("从最后一次参加活动算起，本地设定为两年。不再需要的信息不予保留（个人信息保护法第十九条）"),
            due=list_inactive_guests,
            remove=erase_expired_people,
        ),
    )

    def select(self, person: Person) -> QuerySet[Person]:
        return Person.records.filter(pk=person.pk)

    def describe(self, rows: QuerySet[Person], person: Person) -> Iterator[PersonalDataRow]:
        return _list_person_data(person)

    def erase(self, rows: QuerySet[Person], person: Person, by: Viewer, now: datetime) -> None:
        household = person.household
        rows.delete()
        if household is not None and not household.people.exists():
            # A table's row that lost its household would pass for the whole flat's, and so for the next tenant's.
            Household.objects.filter(pk=household.pk).update(number="")
            delete_unused_households([household.pk])


@PEOPLE.declare
class MergeData(UnlistedModel[Merge]):
    model = Merge
    links = (
        Link("other", "it is about the records, not about her life", follows_merge=False),
        Link("kept", "it is about the records, not about her life", follows_merge=False),
    )


@PEOPLE.declare
class DifferentData(UnlistedModel[Different]):
    model = Different
    links = (
        Link("one", "it is about the records, not about her life", follows_merge=False),
        Link("other", "it is about the records, not about her life", follows_merge=False),
    )


@PEOPLE.declare
class DepartureData(UnlistedModel[Departure]):
    model = Departure
    links = (Link("person", "it is the record of the departure"),)


@PEOPLE.declare
class VacancyData(UnlistedModel[Vacancy]):
    model = Vacancy
    links = (Link("person", "a worker closes it"),)


def _select_course_certificates(_now: datetime) -> QuerySet[Proof]:
    return Proof.objects.filter(thread__isnull=False)


@PEOPLE.declare
class ProofData(PersonalModel[Proof]):
    model = Proof
    links = (
        Link(
            "person",
            "a printed certificate can always be checked",
            running=_select_course_certificates,
            once=("thread", "times", "minutes"),
        ),
    )
    on_merge = MergeRules(settle=merging.keep_fuller_course_certificate)

    def describe(self, rows: QuerySet[Proof], person: Person) -> Iterator[PersonalDataRow]:
        for proof in rows:
            label = _("学习证明") if proof.thread_id else _("时长证明")
            duration = ngettext("%(n)d 分钟", "%(n)d 分钟", proof.minutes) % {"n": proof.minutes}
            yield PersonalDataRow(proof.issued_at, label, f"{proof.number} {duration}", proof.place_path)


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


@CONSENTS.declare
class ConsentData(PersonalModel[Consent]):
    model = Consent
    links = (
        Link("person", "only she, or an erasure, takes a yes back"),
        Link("given_by", "it counts for the day on which it was given"),
    )
    about = ("person",)
    retention = (
        Retention(
            "people.consents",
            gettext_lazy("已撤回的授权（拒绝电话联系的记录在重新同意前不删除）"),
            THREE_YEARS,
            _PROOF_OF_CONSENT_GROUND,
            due=_list_expired_consents,
        ),
    )
    on_merge = MergeRules(settle=merging.merge_consents, figures=merging.list_active_consent_counts)

    def describe(self, rows: QuerySet[Consent], person: Person) -> Iterator[PersonalDataRow]:
        where = _("授权与撤回")
        for consent in rows.select_related("given_by"):
            parts = [str(consent.get_purpose_display()), consent.subject, consent.wording]
            if consent.given_by:
                parts.append(_("%(name)s代为同意") % {"name": consent.given_by.name})
            if consent.revoked_at:
                parts.append(_("%(day)s撤回") % {"day": to_local_date(consent.revoked_at).isoformat()})

            title = _("授权同意") if consent.was_given else _("撤回授权")
            yield PersonalDataRow(consent.given_at, title, " · ".join(part for part in parts if part), where)

    def erase(self, rows: QuerySet[Consent], person: Person, by: Viewer, now: datetime) -> None:
        """Delete a person's consents, and withdraw those given for others, whose giver could no longer be shown."""
        Consent.objects.filter(given_by=person, withdrawn_at=None).exclude(person=person).update(withdrawn_at=now)
        rows.delete()


def _describe_delegation(delegation: Delegation, other: Person, purpose_labels: Mapping[str, object]) -> str:
    purposes = _("、").join(
        str(purpose_labels[code]) for code in delegation.purposes.split(",") if code in purpose_labels
    )
    until = delegation.ends_on.isoformat() if delegation.ends_on else _("长期")
    text = _("%(name)s：%(purposes)s（%(start)s — %(until)s）")
    return text % {"name": other.name, "purposes": purposes, "start": delegation.starts_on.isoformat(), "until": until}


@DELEGATIONS.declare
class DelegationData(PersonalModel[Delegation]):
    model = Delegation
    links = (
        EndingLink(
            "delegate",
            "the principal is told, and a worker asks for another",
            running=life_events.list_active_delegations,
        ),
        EndingLink(
            "principal",
            "whoever has moved away may still send her proxy to the counter",
            running=life_events.list_active_delegations,
            left=OnDeparture.STAYS,
        ),
    )
    retention = (
        Retention(
            "people.delegations", gettext_lazy("已终止的委托"), THREE_YEARS, _PROOF_OF_CONSENT_GROUND, since="ends_on"
        ),
    )
    on_merge = MergeRules(settle=merging.require_no_mutual_delegation)
    on_departure = DepartureHooks(
        "people", end=life_events.end_delegations, preview=life_events.preview_ending_delegations, dated=True
    )

    def describe(self, rows: QuerySet[Delegation], person: Person) -> Iterator[PersonalDataRow]:
        from mulin.core.people.actions.delegations import DELEGABLE_PURPOSES  # actions import this

        for delegation in rows.select_related("principal", "delegate"):
            is_principal = delegation.principal_id == person.pk
            label = _("委托他人代办") if is_principal else _("受他人委托")
            other = delegation.delegate if is_principal else delegation.principal
            text = _describe_delegation(delegation, other, dict(DELEGABLE_PURPOSES))
            yield PersonalDataRow(delegation.starts_on, label, text, _("委托"))


def erase_data_request_texts(row: DataRequest, *, by: Viewer, now: datetime) -> int:
    """Erase the personal texts of a data subject request and of its answer, and return how many."""
    texts: list[Sealed] = [text for text in (row.words, row.reason) if text is not None and text.shredded_at is None]
    if texts:
        with write_to_register(by=by, now=now) as writer:
            # The register is append-only: the texts are shredded, and a new entry says so.
            writer.add_entry(row.thread, "redacted", {"sealed": [str(text.uuid) for text in texts]}, on_behalf_of="")
            for text in texts:
                sealed_texts.erase_sealed_text(text, now=now)
    return len(texts)


def _list_expired_data_requests(now: datetime, days: int) -> QuerySet[DataRequest]:
    cutoff = compute_retention_cutoff(now, days)
    data_requests = DataRequest.objects.filter(answered_at__lt=cutoff).exclude(state=DataRequest.State.OPEN)
    return data_requests.select_related("thread", "words", "reason").order_by("pk")


@REQUESTS.declare
class DataRequestData(PersonalModel[DataRequest]):
    model = DataRequest
    links = (
        Link("person", "it must still be answered"),
        Link("delegate", "it says who came"),
    )
    about = ("person",)
    kept_because = gettext_lazy("申请时间和答复情况保存三年，申请内容和姓名会删除")
    erased_part = Q(words__text__gt="") | Q(reason__text__gt="")
    retention = (
        Retention(
            "people.requests",
            gettext_lazy("已答复的资料申请"),
            THREE_YEARS,
            gettext_lazy("用于证明已答复本人；本地设定为三年"),
            due=_list_expired_data_requests,
            floor=THREE_YEARS,
            floor_source=gettext_lazy("参照三年的诉讼时效（民法典第一百八十八条）"),
        ),
    )
    on_merge = MergeRules(settle=merging.require_no_open_erasure_request)

    def describe(self, rows: QuerySet[DataRequest], person: Person) -> Iterator[PersonalDataRow]:
        for data_request in rows.select_related("thread", "delegate"):
            parts = [str(data_request.get_kind_display()), str(data_request.get_state_display())]
            if data_request.delegate:
                parts.append(_("由%(name)s代办") % {"name": data_request.delegate.name})
            yield PersonalDataRow(data_request.asked_at, _("资料申请"), " · ".join(parts), data_request.thread.number)

    def describe_erased_part(self, rows: QuerySet[DataRequest]) -> Iterator[PersonalDataRow]:
        for data_request in rows.select_related("thread", "words", "reason"):
            for label, sealed in ((_("申请内容"), data_request.words), (_("驳回理由"), data_request.reason)):
                if sealed is not None and sealed.text:
                    yield PersonalDataRow(data_request.asked_at, label, sealed.text, data_request.thread.number)

    def remove(self, rows: QuerySet[DataRequest], by: Viewer, now: datetime) -> None:
        for data_request in rows.select_related("thread", "words", "reason"):
            erase_data_request_texts(data_request, by=by, now=now)
        rows.delete()

    def erase(self, rows: QuerySet[DataRequest], person: Person, by: Viewer, now: datetime) -> None:
        rows.update(untold=False)  # nothing is left of her earlier answers to tell
        for data_request in rows.select_related("thread", "words", "reason"):
            erase_data_request_texts(data_request, by=by, now=now)
