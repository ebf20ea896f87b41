"""Queries for the workers' call and visit list, with one row per recipient however many messages wait."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime
from typing import Any

from django.db.models import CharField, Count, F, Max, Min, Q, QuerySet
from django.db.models.functions import Cast, Coalesce

from mulin.core.gate import Viewer
from mulin.core.notifications import direct_recipients, kinds, rules
from mulin.core.notifications.actions import MANUAL_CHANNELS, encode_shown_message_ids
from mulin.core.notifications.contacts import Contact, resolve_contacts
from mulin.core.notifications.models import DATE_KIND_PREFIX, Channel, Notification, build_recipient_filter
from mulin.core.notifications.policies import build_worker_scope_filter
from mulin.core.people.models import Person
from mulin.core.places.models import Kind

# Somebody without a telephone who is registered only at community level, or not at all.
HAS_NO_ADDRESS = Q(way=Channel.VISIT) & (
    Q(person=None) | Q(person__place__kind__in=[Kind.STREET, Kind.COMMUNITY, Kind.VILLAGE])
)


@dataclass(frozen=True)
class RecipientRow:
    """One recipient on the list of people to call or visit; `number` is their first register number."""

    number: str
    way: str
    since: datetime
    tries: int
    contact: Contact
    texts: list[Notification]
    has_no_phone_or_door: bool = False

    @property
    def words(self) -> str:
        """Return all pending messages for this recipient as one text."""
        return " ".join(message.text for message in self.texts)

    @property
    def said(self) -> str:
        """Return the short ids of the row's messages, for `actions.record_contact_attempt`."""
        return encode_shown_message_ids(self.texts)

    @property
    def reach(self) -> str:
        """Return "no" if the recipient must be reached some other way, else "yes"."""
        needs_other_way = self.tries >= rules.MAX_FAILED_CONTACTS or self.has_no_phone_or_door
        return "no" if needs_other_way else "yes"

    @property
    def shown_number(self) -> str:
        """Return a register number to display: the recipient's own, or that of the thread the message is about.

        A message of `direct_recipients.APP` goes to somebody who has no register number. Its `number` is only an
        internal key made from a uuid, and would mean nothing to the worker.
        """
        for message in self.texts:
            if message.app != direct_recipients.APP:
                return message.number
        return self.texts[0].about


def list_recipients_to_call_or_visit(viewer: Viewer, way: str = "") -> QuerySet[Notification, Any]:
    """List the recipients awaiting a call or visit in the viewer's places, each by their first register number.

    Those tried least come first, then those waiting longest. A registered person is one row, however many
    reports they made. A row has the recipient's key (`who`), the channel (`way`), the `first` register number, the
    oldest message's time (`since`), the most attempts (`tried`) and the messages without an address (`lost`).
    """
    ways = [way] if way else list(MANUAL_CHANNELS)
    notifications = Notification.objects.filter(build_recipient_filter(), done_at=None, way__in=ways).filter(
        build_worker_scope_filter(viewer)
    )

    recipient_key = Coalesce(Cast("person", CharField()), F("number"), output_field=CharField())
    recipients = notifications.annotate(who=recipient_key).values("who", "way")
    recipients = recipients.annotate(
        first=Min("number"), since=Min("at"), tried=Max("tries"), lost=Count("pk", filter=HAS_NO_ADDRESS)
    )
    return recipients.order_by("tried", "since", "first")


def build_recipient_rows(
    rows: list[dict[str, Any]], viewer: Viewer | None = None, now: datetime | None = None
) -> list[RecipientRow]:
    """Build the display rows for one page of `list_recipients_to_call_or_visit`.

    This takes two more queries, plus the apps' contact lookups.
    With `now`, the messages are worded as of that moment and stale ones are left out.
    """
    pending_messages = _list_pending_messages_for_rows(rows, viewer)
    current_messages = kinds.refresh_notification_wording(pending_messages, now) if now else pending_messages
    messages_by_recipient: dict[tuple[str, str], list[Notification]] = {}
    for message in current_messages:
        who = str(message.person_id or message.number)
        messages_by_recipient.setdefault((who, message.way), []).append(message)

    contacts = resolve_contacts_by_number(pending_messages, [row["first"] for row in rows])
    return [
        RecipientRow(
            number=row["first"],
            way=row["way"],
            since=row["since"],
            tries=row["tried"],
            contact=contacts[row["first"]],
            texts=messages_by_recipient[row["who"], row["way"]],
            has_no_phone_or_door=row["lost"] > 0,
        )
        for row in rows
        if row["first"] in contacts and (row["who"], row["way"]) in messages_by_recipient
    ]


def _list_pending_messages_for_rows(rows: list[dict[str, Any]], viewer: Viewer | None) -> list[Notification]:
    """Return the pending messages to the recipients in rows of `list_recipients_to_call_or_visit`."""
    numbers = [row["first"] for row in rows]

    # A row's `who` is the id of its registered person. A recipient who is not registered has no id, and `who` then
    # repeats the row's register number, `first`.
    registered_rows = [row for row in rows if row["who"] != row["first"]]
    person_ids = [row["who"] for row in registered_rows]
    is_to_recipients = Q(number__in=numbers) | Q(person__in=person_ids)
    if viewer is not None:  # a sub-district's unit can have pending messages in several communities
        is_to_recipients &= build_worker_scope_filter(viewer)
    return list(Notification.objects.filter(is_to_recipients, done_at=None, way__in=MANUAL_CHANNELS).order_by("pk"))


def resolve_contacts_by_number(messages: list[Notification], numbers: list[str]) -> dict[str, Contact]:
    """Ask the app that sent each number's messages how to reach the recipient; each app is asked once."""
    apps_by_number = {message.number: message.app for message in messages if message.number in numbers}
    contacts: dict[str, Contact] = {}
    for app in sorted(set(apps_by_number.values())):
        app_numbers = [number for number, sender in apps_by_number.items() if sender == app]
        contacts |= resolve_contacts(app, app_numbers)
    return contacts


def has_pending_messages(viewer: Viewer, number: str) -> bool:
    """Return whether a call or visit is still pending for the person listed under a number."""
    person_ids = Notification.objects.filter(number=number).values("person")
    pending_messages = Notification.objects.filter(
        build_worker_scope_filter(viewer), done_at=None, way__in=MANUAL_CHANNELS
    )
    return pending_messages.filter(Q(number=number) | Q(person__in=person_ids)).exists()


def list_unread_notifications(notifications: QuerySet[Notification], now: datetime) -> list[Notification]:
    """Return the undelivered ones among the given notifications, worded as of now, oldest first."""
    return kinds.refresh_notification_wording(notifications.filter(done_at=None).order_by("pk"), now)


def list_person_notifications(person: Person) -> QuerySet[Notification]:
    """List a person's past and pending notifications, latest first."""
    is_superseded = Q(kind__startswith=DATE_KIND_PREFIX, outcome=Notification.Outcome.LAPSED)
    return Notification.objects.filter(person=person).exclude(is_superseded).order_by("-at", "-pk")
