"""Telling a household's contact that a resident has asked to hear from her.

A contact who works in Mulin has the request as her task, so a text only says that there is one. Any other, such as a
stair leader, needs the name and the door: by text, or else by a worker's call.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime

from django.db.models import Q

from mulin.apps.care.models import Ask
from mulin.apps.care.queries.contacts import annotate_handlers
from mulin.core.dates import to_local_date
from mulin.core.notifications import actions as notifications
from mulin.core.notifications import backends, contacts, private_notices
from mulin.core.notifications.kinds import MessageWording, NotificationKind
from mulin.core.notifications.models import Channel, Notification
from mulin.core.notifications.template_fields import ShortMessage
from mulin.core.parsing.phones import is_mobile_number

APP = "care.ask"
_PREFIX = "HD"
_UUID_HEAD_LENGTH = 8  # the digits before a uuid's first dash, which both databases store alike


def format_request_reference(ask: Ask) -> str:
    return private_notices.format_arrangement_reference(_PREFIX, ask.uuid)


def _map_requests(references: Iterable[str]) -> dict[str, Ask]:
    has_reference = Q(pk__in=[])
    for reference in references:
        has_reference |= Q(uuid__startswith=reference.removeprefix(f"{_PREFIX}-")[:_UUID_HEAD_LENGTH].lower())
    asks = Ask.objects.filter(has_reference).select_related("contact__place", "person")
    return {format_request_reference(ask): ask for ask in asks}


def find_asked_contacts(references: Iterable[str]) -> dict[str, contacts.Contact]:
    """Return the contact whom each of these requests is for."""
    return {
        reference: contacts.Contact(
            name=ask.contact.name,
            door=ask.contact.place.title,
            phone=ask.contact.phone,
            subject=ask.contact.uuid,
            wants_sms=True,
        )
        for reference, ask in _map_requests(references).items()
    }


def _awaits_contact(ask: Ask) -> bool:
    """Return whether a request is open and its contact still serves; a grid worker's row is stored as ended."""
    is_serving = ask.contact.ends_on is None or ask.contact.set_by.startswith("grid:")
    return ask.answered_at is None and ask.person.left_on is None and is_serving


def _drop_outdated_messages(messages: Sequence[Notification], _now: datetime) -> dict[int, MessageWording | None]:
    asks = _map_requests(message.about for message in messages)
    awaited_references = {reference for reference, ask in asks.items() if _awaits_contact(ask)}
    return {message.pk: None for message in messages if message.about not in awaited_references}


ASKED = NotificationKind(APP, reword=_drop_outdated_messages)


def reconcile_contact_notice(ask_id: int, *, actor: str, now: datetime) -> None:
    """Keep one message waiting for the contact of an open request, unless she is the `actor`, and none otherwise."""
    asks = annotate_handlers(Ask.objects.select_related("contact", "person__place"), to_local_date(now))
    ask = asks.get(pk=ask_id)
    reference = format_request_reference(ask)
    notifications.cancel_notifications_about(number=reference, about=reference, now=now)

    is_staff = ask.handler is not None
    gets_text = is_mobile_number(ask.contact.phone) and backends.find_channel_backend(Channel.SMS) is not None
    knows_already = is_staff and (not gets_text or actor == f"login:{ask.handler}")
    if knows_already or not _awaits_contact(ask):
        return

    if is_staff:
        title = "有居民请您回电"
        news = "请在一天内打开待办办理"
    else:
        title = f"{ask.person.place.name}的{ask.person.name}请您联系"
        news = "请在一天内联系，之后告知社区"

    notifications.queue_notifications(
        app=APP,
        about=reference,
        text=f"{ask.contact.name}，{title}，{news}。",
        drafts=[notifications.Addressee(reference, None, ask.person.place_path, phone=True, sms=gets_text)],
        now=now,
        details=notifications.MessageDetails(kind=ASKED.name, short=ShortMessage(news, title=title)),
    )
