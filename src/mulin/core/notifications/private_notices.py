"""Notifications about private arrangements, such as a visit, which have no register number and can expire."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from uuid import UUID

from mulin.core.gate import SYSTEM, Viewer
from mulin.core.notifications import actions, delivery_records, direct_recipients, kinds
from mulin.core.notifications.actions import MessageDetails
from mulin.core.notifications.models import DATE_KIND_PREFIX, Channel, Notification
from mulin.core.people.models import Person

Outcome = Notification.Outcome
_REFERENCE_DIGITS = 12


@dataclass(frozen=True)
class PersonalNote(MessageDetails):
    """One private notification text for one person; `about` is the reference of the appointment it concerns."""

    person: Person
    about: str
    text: str


def format_arrangement_reference(prefix: str, uuid: UUID) -> str:
    """Return an appointment's short reference, shown where other messages have a register number."""
    return f"{prefix}-{uuid.hex[:_REFERENCE_DIGITS].upper()}"


def queue_personal_notes(
    notes: Sequence[PersonalNote], *, now: datetime, by: Viewer = SYSTEM, rung: bool = False, gone_too: bool = False
) -> None:
    """Queue private notifications for current residents; `rung` marks the calls as made already.

    The acting user sees the result on the page and is not notified. However, if the note's kind has an `on_told` hook,
    the app needs that hook to run on delivery. The actor's note is then saved and marked as read at once.

    With `gone_too`, a note is saved even for a person recorded as departed. Delivery skips such people, so it goes
    out only if that record is reverted.
    """
    messages = []
    actor_uuids = []
    for note in notes:
        is_actor = str(note.person.uuid) == by.participant
        if not gone_too and note.person.has_stopped_taking_part:
            continue
        if is_actor and not kinds.get_notification_kind(note.kind).on_told:
            continue

        addressee = direct_recipients.build_person_addressee(note.person)
        notification = actions.build_notification(direct_recipients.APP, addressee, note.about, note.text, note)
        messages.append((addressee, notification))
        if is_actor:
            actor_uuids.append(notification.uuid)

    actions.save_deliverable_notifications(messages, now)
    if actor_uuids:
        delivery_records.mark_pending_as_delivered(
            Notification.objects.filter(uuid__in=actor_uuids), outcome=Outcome.READ, by_ref=by.ref, now=now
        )

    if rung:
        mark_calls_as_made([note.about for note in notes], by_ref=by.ref, now=now)


def mark_calls_as_made(about: Sequence[str], *, by_ref: str, now: datetime) -> None:
    """Mark the pending calls about these references as delivered, after a worker agreed them by telephone."""
    calls = Notification.objects.filter(about__in=about, way=Channel.CALL)
    delivery_records.mark_pending_as_delivered(calls, outcome=Outcome.TOLD, by_ref=by_ref, now=now)


def mark_notifications_told_in_person(about: Sequence[str], *, by: Viewer, now: datetime) -> None:
    """Mark all pending messages about these references as delivered by the worker in person."""
    delivery_records.mark_pending_as_delivered(
        Notification.objects.filter(about__in=about), outcome=Outcome.TOLD, by_ref=by.ref, now=now
    )


def cancel_pending_private_notices(about: Sequence[str], *, now: datetime, kind: str = "") -> None:
    """Cancel pending notifications about these references, optionally of one `kind`.

    Messages about a new, moved or cancelled date, whose kind begins with `DATE_KIND_PREFIX`, are spared. They hold what
    the recipient has not yet heard about the dates, and `appointments` replaces them itself when a date changes.
    """
    notifications = Notification.objects.filter(about__in=about).exclude(kind__startswith=DATE_KIND_PREFIX)
    if kind:
        notifications = notifications.filter(kind=kind)
    delivery_records.expire_pending_notifications(notifications, now)


def delete_notifications_about(about: Sequence[str]) -> None:
    """Delete all notifications about these references, when a person named in them is erased."""
    Notification.objects.filter(about__in=about).delete()
