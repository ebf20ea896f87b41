"""Notification rules for mediation: parties are told of public meetings; disputes never go by SMS."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from datetime import datetime
from uuid import NAMESPACE_OID, UUID, uuid4, uuid5

from django.db.models import Q, QuerySet

from mulin.apps.mediation.models import Case, Party
from mulin.core.meetings import audience
from mulin.core.meetings.models import ERASED_NAME, Meeting
from mulin.core.notifications import bare_names, confidential, direct_recipients, private_notices
from mulin.core.notifications.actions import Addressee
from mulin.core.notifications.models import DELIVERED_OUTCOMES, Notification


def _compute_party_uuid(number: str, order: int) -> UUID:
    return uuid5(NAMESPACE_OID, f"mediation/{number}/{order}")


def build_party_addressees(parties: QuerySet[Party]) -> list[Addressee]:
    """Return a mediation's parties as notification addressees.

    A party known only by name gets no guest record, because every worker could list that.
    """
    addressees = []
    reachable_parties = parties.exclude(person=None, name=ERASED_NAME)
    for party in reachable_parties.select_related("person", "case__thread", "case__place"):
        if party.person:
            addressees.append(direct_recipients.build_person_addressee(party.person))
        else:
            party_uuid = _compute_party_uuid(party.case.thread.number, party.order)
            addressees.append(bare_names.build_name_only_addressee(party_uuid, party.case.place.path))

    return addressees


def delete_notices_to_wrong_party(party: Party, now: datetime) -> None:
    """Delete a case's messages to somebody wrongly named. Who has had one gets an apology that names no case."""
    case = party.case
    numbers = [case.thread.number, case.meeting.thread.number] if case.meeting else [case.thread.number]
    addressees = build_party_addressees(Party.objects.filter(pk=party.pk))
    is_to_party = (
        Q(person=party.person) if party.person else Q(number__in=[addressee.number for addressee in addressees])
    )
    notifications = Notification.objects.filter(is_to_party, about__in=numbers)

    if party.person and notifications.filter(outcome__in=DELIVERED_OUTCOMES).exists():
        reference = private_notices.format_arrangement_reference("GZ", uuid4())
        text = "抱歉，社区此前征求您意见的通知发错了人，此事与您无关。"
        private_notices.queue_personal_notes([private_notices.PersonalNote(party.person, reference, text)], now=now)
    notifications.delete()


def _find_unregistered_party_names(party_uuids: Collection[UUID]) -> Iterator[tuple[UUID, str]]:
    for number, order, name in Party.objects.filter(person=None).values_list("case__thread__number", "order", "name"):
        party_uuid = _compute_party_uuid(number, order)
        if party_uuid in party_uuids:
            yield party_uuid, name


def _list_party_recipients(topics: audience.AgendaTopics) -> Iterator[audience.Recipient]:
    if topics.meeting and topics.meeting.procedure.startswith("mediation"):
        yield from map(audience.Recipient, build_party_addressees(Party.objects.filter(case__meeting=topics.meeting)))


def _filter_confidential_thread_numbers(numbers: Collection[str]) -> set[str]:
    cases = Case.objects.filter(thread__number__in=numbers)
    meetings = Meeting.objects.filter(thread__number__in=numbers, procedure__startswith="mediation")
    return {*cases.values_list("thread__number", flat=True), *meetings.values_list("thread__number", flat=True)}


def register_notification_rules() -> None:
    """Add the parties to a mediation meeting's audience, and mark cases and such meetings confidential."""
    audience.register("mediation", _list_party_recipients)
    bare_names.register("mediation", _find_unregistered_party_names)
    confidential.register("mediation", _filter_confidential_thread_numbers)
