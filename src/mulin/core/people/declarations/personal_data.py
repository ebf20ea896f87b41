"""Personal data held by `core.people`: the record, household, consents, delegations and data requests."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from datetime import datetime

from django.db.models import Q
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.gate import Viewer
from mulin.core.people import personal_data
from mulin.core.people.changes.departures import has_died
from mulin.core.people.facts import list_detail_facts
from mulin.core.people.models import Consent, DataRequest, Delegation, Person
from mulin.core.people.models.residence import Dwelling
from mulin.core.people.personal_data import ErasureOutcome, ErasureResult, PersonalDataRow
from mulin.core.people.queries.personal_details import describe_detail
from mulin.core.places.queries import format_full_address
from mulin.core.records import sealed_texts
from mulin.core.records.models import Sealed
from mulin.core.records.writing import write_to_register

LAST = 100  # the rank of the person's own record
ENDED = ("people.Departure", "people.Vacancy")


def _describe_door_use(person: Person) -> str:
    dwelling = Dwelling.objects.filter(door=person.place_id).first()
    return dwelling.get_use_display() if dwelling else ""


def _list_person_data(person: Person) -> Iterator[PersonalDataRow]:
    where = _("来宾登记") if person.guest else _("居民登记")
    departure_day = ""
    if person.left_on:
        departure_day = _("日期不详") if person.left_day_unknown else person.left_on.isoformat()

    address_label = _("登记的社区") if person.guest else _("住址")
    left_by_death = person.left_on and has_died(person)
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
        (departure_label, departure_day),
    ]

    for label, text in facts:
        if text:
            yield PersonalDataRow(person.added_at, label, text, where)

    if person.household is not None:
        member_names = person.household.people.exclude(pk=person.pk).order_by("pk").values_list("name", flat=True)
        members_text = _("、").join(member_names) or _("无其他成员")
        yield PersonalDataRow(person.added_at, _("家庭成员"), members_text, where)


def _preview_person_erasure(person: Person) -> Iterator[ErasureOutcome]:
    # `rows` may be a boolean that says whether there is anything to erase. The person's own record always exists.
    yield ErasureOutcome(rows=True)


def _erase_person_record(person: Person, by: Viewer, now: datetime) -> ErasureResult:
    count = sum(1 for _row in _list_person_data(person))
    household = person.household
    Person.records.filter(pk=person.pk).delete()
    if household is not None and not household.people.exists():
        household.delete()
    return ErasureResult(count)


def _list_consent_data(person: Person) -> Iterator[PersonalDataRow]:
    where = _("授权与撤回")
    for consent in person.consents.select_related("given_by").order_by("pk"):
        parts = [str(consent.get_purpose_display()), consent.subject, consent.wording]
        if consent.given_by:
            parts.append(_("%(name)s代为同意") % {"name": consent.given_by.name})
        if consent.withdrawn_at:
            parts.append(_("%(day)s撤回") % {"day": consent.withdrawn_at.date().isoformat()})

        title = _("授权同意") if consent.was_given else _("撤回授权")
        yield PersonalDataRow(consent.given_at, title, " · ".join(part for part in parts if part), where)


def _preview_consent_erasure(person: Person) -> Iterator[ErasureOutcome]:
    yield ErasureOutcome(person.consents.all())


def _erase_consents(person: Person, by: Viewer, now: datetime) -> ErasureResult:
    """Delete a person's consents, and withdraw those given for others, whose giver could no longer be shown."""
    Consent.objects.filter(given_by=person, withdrawn_at=None).exclude(person=person).update(withdrawn_at=now)
    deleted_count, _counts_by_model = person.consents.all().delete()
    return ErasureResult(deleted_count)


def _list_delegation_data(person: Person) -> Iterator[PersonalDataRow]:
    from mulin.core.people.actions.delegations import DELEGABLE_PURPOSES  # actions import this

    purpose_labels = dict(DELEGABLE_PURPOSES)
    for delegation in person.delegations_given.select_related("delegate").order_by("pk"):
        yield PersonalDataRow(
            delegation.starts_on,
            _("委托他人代办"),
            _describe_delegation(delegation, delegation.delegate, purpose_labels),
            _("委托"),
        )
    for delegation in person.delegations_held.select_related("principal").order_by("pk"):
        yield PersonalDataRow(
            delegation.starts_on,
            _("受他人委托"),
            _describe_delegation(delegation, delegation.principal, purpose_labels),
            _("委托"),
        )


def _preview_delegation_erasure(person: Person) -> Iterator[ErasureOutcome]:
    yield ErasureOutcome(Delegation.objects.filter(Q(principal=person) | Q(delegate=person)))


def _describe_delegation(delegation: Delegation, other: Person, purpose_labels: Mapping[str, object]) -> str:
    purposes = _("、").join(
        str(purpose_labels[code]) for code in delegation.purposes.split(",") if code in purpose_labels
    )
    until = delegation.ends_on.isoformat() if delegation.ends_on else _("长期")
    text = _("%(name)s：%(purposes)s（%(start)s — %(until)s）")
    return text % {"name": other.name, "purposes": purposes, "start": delegation.starts_on.isoformat(), "until": until}


def _erase_delegations(person: Person, by: Viewer, now: datetime) -> ErasureResult:
    given_count, _counts_by_model = person.delegations_given.all().delete()
    held_count, _counts_by_model = person.delegations_held.all().delete()
    return ErasureResult(given_count + held_count)


def _describe_request_retention() -> str:
    return _("申请时间和答复情况保存三年，申请内容和姓名会删除")


def _list_data_request_rows(person: Person) -> Iterator[PersonalDataRow]:
    retention_reason = _describe_request_retention()
    data_requests = person.data_requests.select_related("thread", "words", "reason", "delegate").order_by("pk")
    for data_request in data_requests:
        parts = [str(data_request.get_kind_display()), str(data_request.get_state_display())]
        if data_request.delegate:
            parts.append(_("由%(name)s代办") % {"name": data_request.delegate.name})
        yield PersonalDataRow(
            data_request.asked_at, _("资料申请"), " · ".join(parts), data_request.thread.number, retention_reason
        )

        for label, sealed in ((_("申请内容"), data_request.words), (_("驳回理由"), data_request.reason)):
            if sealed is not None and sealed.text:
                yield PersonalDataRow(data_request.asked_at, label, sealed.text, data_request.thread.number)


def _preview_data_request_erasure(person: Person) -> Iterator[ErasureOutcome]:
    yield ErasureOutcome(person.data_requests.all(), _describe_request_retention())
    with_texts = person.data_requests.filter(Q(words__text__gt="") | Q(reason__text__gt=""))
    yield ErasureOutcome(with_texts)  # the requests stay, but their texts go


def _erase_data_requests(person: Person, by: Viewer, now: datetime) -> ErasureResult:
    erased_count = 0
    data_requests = list(person.data_requests.select_related("thread", "words", "reason").order_by("pk"))
    for data_request in data_requests:
        erased_count += erase_data_request_texts(data_request, by=by, now=now)

    DataRequest.objects.filter(delegate=person).update(delegate=None)
    reasons = [line.stays for line in _list_data_request_rows(person)]
    return ErasureResult(erased_count, tuple(personal_data.count_retention_reasons(reasons)))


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


def register_personal_data() -> None:
    """Register the stores. `lines` lists the data and `fates` previews its erasure; a higher `rank` is erased later."""
    personal_data.register(
        "people",
        gettext_lazy("居民登记"),
        lines=_list_person_data,
        fates=_preview_person_erasure,
        erase=_erase_person_record,
        covers=["people.Person", "people.Household", "people.Merge", "people.Different", *ENDED],
        rank=LAST,
    )
    personal_data.register(
        "consents",
        gettext_lazy("授权同意"),
        lines=_list_consent_data,
        fates=_preview_consent_erasure,
        erase=_erase_consents,
        covers=["people.Consent"],
        rank=90,
    )
    personal_data.register(
        "delegations",
        gettext_lazy("委托"),
        lines=_list_delegation_data,
        fates=_preview_delegation_erasure,
        erase=_erase_delegations,
        covers=["people.Delegation"],
        rank=89,
    )
    personal_data.register(
        "requests",
        gettext_lazy("资料申请"),
        lines=_list_data_request_rows,
        fates=_preview_data_request_erasure,
        erase=_erase_data_requests,
        covers=["people.DataRequest"],
        rank=10,
    )
