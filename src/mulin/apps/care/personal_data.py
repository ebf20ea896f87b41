"""Export and erasure of care's personal data: needs, helper rows, pairs and visits."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime
from typing import Any

from django.db.models import Q, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.apps.care.actions import notices, portraits
from mulin.apps.care.actions.care_thread import KIND
from mulin.apps.care.actions.contacts import delete_contact_photo
from mulin.apps.care.models import Ask, Assessment, Ban, Contact, Emergency, FollowUp, Helper, Pair, Visit
from mulin.apps.care.rules.codes import NEEDS, TIPS, list_code_labels
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.notifications import private_notices
from mulin.core.people import personal_data
from mulin.core.people.models import Person
from mulin.core.people.personal_data import ErasureOutcome, ErasureResult, PersonalDataRow
from mulin.core.places.queries import get_community_path
from mulin.core.records.models import Thread
from mulin.core.records.sealed_texts import redact_sealed_texts


def _select_pairs_of_person(person: Person) -> QuerySet[Pair]:
    return Pair.objects.filter(Q(person=person) | Q(helper__person=person))


def _select_bans_of_person(person: Person) -> QuerySet[Ban]:
    return Ban.objects.filter(Q(person=person) | Q(helper__person=person))


def _select_contacts_of_person(person: Person) -> QuerySet[Contact]:
    """Return a person's contact rows, matched by phone number because a contact has no link to a person."""
    return Contact.objects.filter(phone=person.phone) if person.phone else Contact.objects.none()


def _describe_pair_for_person(pair: Pair, person: Person) -> tuple[str, str]:
    """Return the label and the text of a pair, as one of its sides sees it."""
    state = pair.get_state_display()
    if pair.helper.person_id != person.pk:
        return _("我的帮扶人"), f"{pair.helper.person.name} {state}"

    # A helper is shown the resident's name only while the pair is active.
    name_prefix = f"{pair.person.name} " if pair.state == Pair.State.ACTIVE else ""
    return _("我帮扶的人"), f"{name_prefix}{state}"


def _list_personal_data_rows(person: Person) -> Iterator[PersonalDataRow]:
    section = _("帮扶")
    for assessment in Assessment.objects.filter(person=person).order_by("pk"):
        labels = [*list_code_labels(assessment.needs, NEEDS), *list_code_labels(assessment.tips, TIPS)]
        words = _("、").join(map(str, labels))
        yield PersonalDataRow(assessment.assessed_on, _("帮扶需求"), f"{assessment.risk_label}：{words}", section)

    for helper in Helper.objects.filter(person=person):
        yield PersonalDataRow(helper.added_at, _("担任帮扶人"), helper.get_kind_display(), section)

    for pair in _select_pairs_of_person(person).select_related("person", "helper__person").order_by("pk"):
        label, text = _describe_pair_for_person(pair, person)
        yield PersonalDataRow(pair.made_at, label, text, section)

    for visit in Visit.objects.filter(pair__in=_select_pairs_of_person(person)).order_by("pk"):
        text = f"{visit.get_service_display()} · {visit.get_state_display()}"
        yield PersonalDataRow(visit.starts_at, _("走访"), text, section)

    for follow_up in FollowUp.objects.filter(Q(pair__person=person) | Q(contact__person=person)).order_by("pk"):
        yield PersonalDataRow(
            follow_up.raised_at, follow_up.get_kind_display(), follow_up.get_result_display(), section
        )

    for ban in _select_bans_of_person(person).select_related("reason").order_by("pk"):
        yield PersonalDataRow(ban.set_at, _("结对回避"), _("理由保密"), section)

    for contact_request in Ask.objects.filter(person=person).select_related("contact").order_by("pk"):
        yield PersonalDataRow(contact_request.asked_at, _("回电申请"), contact_request.contact.name, section)

    for emergency in Emergency.objects.filter(person=person).order_by("pk"):
        yield PersonalDataRow(emergency.opened_at, _("紧急查看"), emergency.get_reason_display(), section)

    for contact in _select_contacts_of_person(person).order_by("pk"):
        yield PersonalDataRow(
            contact.starts_on, _("有事找谁"), f"{contact.name} {contact.get_role_display()}", contact.place_path
        )


def _list_rows_affected_by_erasure(person: Person) -> Iterator[ErasureOutcome]:
    yield ErasureOutcome(Assessment.objects.filter(person=person))
    yield ErasureOutcome(Helper.objects.filter(person=person))
    yield ErasureOutcome(_select_pairs_of_person(person))
    yield ErasureOutcome(FollowUp.objects.filter(contact__person=person))
    yield ErasureOutcome(_select_bans_of_person(person))
    yield ErasureOutcome(Ask.objects.filter(person=person))
    yield ErasureOutcome(Emergency.objects.filter(person=person))
    yield ErasureOutcome(_select_contacts_of_person(person))


def _erase_care_data(person: Person, by: Viewer, now: datetime) -> ErasureResult:
    """Delete all of a person's care data; destroying the confidential reasons of bans leaves a register entry."""
    bans = list(_select_bans_of_person(person).select_related("reason", "person"))
    threads = {thread.place_path: thread for thread in Thread.objects.filter(kind=KIND)}
    reasons = [(threads[get_community_path(ban.person.place_path)], ban.reason) for ban in bans]
    redact_sealed_texts(reasons, by=by, now=now)

    for contact in _select_contacts_of_person(person).select_related("photo"):
        delete_contact_photo(contact=contact, by=SYSTEM, now=now)

    for helper in Helper.objects.filter(person=person).select_related("photo", "person"):
        portraits.delete_portrait(row=helper, by=SYSTEM, now=now)

    pairs = list(_select_pairs_of_person(person))
    visits = Visit.objects.filter(pair__in=pairs)
    # The notifications to the other side name this person.
    notice_references = [*map(notices.build_notice_reference, pairs), *map(notices.build_notice_reference, visits)]
    private_notices.delete_notifications_about(notice_references)
    for pair in pairs:
        if pair.state == Pair.State.ACTIVE:
            notices.notify_partner_erased(pair, person.pk, now)

    deleted_count = 0
    for rows in (
        _select_bans_of_person(person),
        _select_pairs_of_person(person),
        _select_contacts_of_person(person),
        FollowUp.objects.filter(contact__person=person),
        Ask.objects.filter(person=person),
        Emergency.objects.filter(person=person),
        Helper.objects.filter(person=person),
        Assessment.objects.filter(person=person),
    ):
        row_count, _by_model = rows.delete()
        deleted_count += row_count

    return ErasureResult(deleted_count)


def _select_people_with_care_records() -> QuerySet[Any, Any]:
    """Return the ids of residents and helpers with a pair or an assessment, current or archived."""
    resident_ids = Pair.objects.values("person")
    helper_ids = Pair.objects.values("helper__person")
    assessed_ids = Assessment.objects.values("person")
    return Person.objects.filter(Q(pk__in=resident_ids) | Q(pk__in=helper_ids) | Q(pk__in=assessed_ids)).values("pk")


def register_personal_data() -> None:
    personal_data.register(
        "care",
        gettext_lazy("帮扶"),
        lines=_list_personal_data_rows,
        fates=_list_rows_affected_by_erasure,  # previews an erasure
        erase=_erase_care_data,
        covers=[
            "care.Assessment",
            "care.Helper",
            "care.Pair",
            "care.Visit",
            "care.FollowUp",
            "care.Ban",
            "care.Ask",
            "care.Emergency",
            "care.Contact",
        ],
        rank=54,
        busy=_select_people_with_care_records,  # they are not erased merely because a retention period has passed
    )
