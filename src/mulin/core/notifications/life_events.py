"""Notifications when a resident dies or moves away: none go to that person, and those affected are informed."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from mulin.core.notifications import delivery_records, private_notices
from mulin.core.people import life_events
from mulin.core.people.life_events import OnMerge, build_dormant_link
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
# Every foreign key to a person declares what becomes of its rows when the person moves away or dies. With a dormant
# link the rows are kept but ignored, so they apply again if the departure was recorded by mistake and is undone.
# When two records of one person are merged, the rows move to the surviving one. `OnMerge.ONE` leaves no duplicates.
life_events.register_person_links(
    "notifications",
    build_dormant_link("notifications.Wish.person", "nothing is sent to her", OnMerge.ONE),
    build_dormant_link(
        "notifications.Notification.person", "what waits is neither sent nor listed, and waits again after a mistake"
    ),
    build_dormant_link("notifications.Follow.person", "followers who are gone are not told", OnMerge.ONE),
)
