"""Notifications when a resident dies or moves away: none go to that person, and those affected are informed."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from mulin.core.notifications import delivery_records, private_notices
from mulin.core.people import life_events
from mulin.core.people.models import Person


class Messenger:
    """The `life_events.Messenger` that notifies each person on their chosen channel."""

    def tell(self, people: Sequence[Person], about: str, text: str, now: datetime) -> None:
        """Queue the same text for each of the given people."""
        notes = [private_notices.PersonalNote(person, about, text) for person in people]
        private_notices.queue_personal_notes(notes, now=now)

    def withdraw(self, about: str, now: datetime) -> list[Person]:
        """Cancel the pending messages about a reference; return the people who already received one."""
        private_notices.cancel_pending_private_notices([about], now=now)
        informed_ids = delivery_records.list_delivered_notifications([about]).values("person")
        return list(Person.with_guests.filter(pk__in=informed_ids).order_by("pk"))


life_events.register_messenger("notifications", Messenger())
