"""Who has been told that an activity's dates were moved or cancelled, and who has not."""

from __future__ import annotations

from dataclasses import dataclass
from operator import attrgetter

from django.db.models import QuerySet
from django.utils.translation import gettext as _

from mulin.apps.culture.models import Activity, Occasion
from mulin.core.access.actor_names import get_actor_names_with_residents
from mulin.core.notifications import appointments
from mulin.core.notifications.models import DELIVERED_OUTCOMES, Channel, Notification, build_recipient_filter
from mulin.core.people.models import Person

Outcome = Notification.Outcome


@dataclass(frozen=True)
class ToldPerson:
    """A person's name with the messages that have not reached her or, if all have, with those; oldest first.

    `teller` names who passed the last one on in person.
    """

    name: str
    messages: list[Notification]
    teller: str = ""

    @property
    def last_message(self) -> Notification:
        """Return the newest of the messages."""
        return self.messages[-1]

    @property
    def is_told(self) -> bool:
        """Return whether everything was passed on, sent or read."""
        return self.last_message.outcome in DELIVERED_OUTCOMES

    @property
    def is_muted(self) -> bool:
        """Return whether the person has chosen to get no messages, so that no worker will tell her."""
        return self.last_message.way == Channel.NONE

    @property
    def how_told(self) -> str:
        """Return how somebody who has been told heard of it."""
        message = self.last_message
        if message.outcome == Outcome.TOLD and self.teller:
            return _("%(name)s已告知") % {"name": self.teller}
        return _("消息已发出") if message.outcome == Outcome.SENT else message.get_outcome_display()


def _has_nothing_to_tell(message: Notification) -> bool:
    """Return whether a change was undone before the person heard of it, or she left before it mattered."""
    if not message.text:
        return True
    if message.outcome != Outcome.LAPSED or message.way == Channel.NONE:
        return False
    return bool(message.done_at and message.needed_by and message.done_at < message.needed_by)


def list_date_messages_with_parts(activity: Activity) -> QuerySet[Notification]:
    """Return the messages about the dates of an activity and, if it is a festival, of its parts."""
    part_numbers = activity.parts.values_list("thread__number", flat=True) if activity.traits.has_parts else ()
    return appointments.list_date_change_messages([activity.number, *part_numbers])


def _list_latest_messages(activity: Activity, occasions: QuerySet[Occasion]) -> list[Notification]:
    """Return the latest message to each person about each of these dates that has changed, oldest first."""
    changed_occasions = occasions.exclude(why="")  # only a change has a reason
    changed_dates = {
        (number, str(order)) for number, order in changed_occasions.values_list("activity__thread__number", "order")
    }
    if not changed_dates:
        return []

    messages = list_date_messages_with_parts(activity).filter(build_recipient_filter()).select_related("person")
    latest_messages: dict[tuple[int | None, str, str], Notification] = {}
    for message in messages.order_by("pk"):
        for key in appointments.list_date_keys(message):
            if (message.about, key) in changed_dates:
                latest_messages[message.person_id, message.about, key] = message
    return sorted(set(latest_messages.values()), key=attrgetter("pk"))


def list_told_people(activity: Activity, occasions: QuerySet[Occasion]) -> list[ToldPerson]:
    """Return everybody whom a change of these dates concerns, once each; the caller runs the activity."""
    latest_messages = _list_latest_messages(activity, occasions)
    messages_by_person: dict[Person, list[Notification]] = {}
    for message in latest_messages:
        if message.person and not _has_nothing_to_tell(message):
            messages_by_person.setdefault(message.person, []).append(message)

    tellers = get_actor_names_with_residents(message.done_by for message in latest_messages)
    people = []
    for person in sorted(messages_by_person, key=attrgetter("pk")):
        messages = messages_by_person[person]
        untold_messages = [message for message in messages if message.outcome not in DELIVERED_OUTCOMES]
        people.append(ToldPerson(person.name, untold_messages or messages, tellers.get(messages[-1].done_by, "")))
    return people
