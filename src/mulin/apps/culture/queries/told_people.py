"""Who has been told that an activity's dates were moved or cancelled, and who has not."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass

from django.utils.translation import gettext as _

from mulin.apps.culture.models import Activity, Occasion
from mulin.core.access.actor_names import get_actor_names_with_residents
from mulin.core.notifications import appointments
from mulin.core.notifications.models import DELIVERED_OUTCOMES, Channel, Notification, build_recipient_filter

Outcome = Notification.Outcome


@dataclass(frozen=True)
class ToldPerson:
    """A person's name with the latest message about a change; `teller` names who passed it on in person."""

    name: str
    message: Notification
    teller: str = ""

    @property
    def is_told(self) -> bool:
        """Return whether the message was passed on, sent or read."""
        return self.message.outcome in DELIVERED_OUTCOMES

    @property
    def status(self) -> str:
        """Return how the person was told, or that she was not."""
        if self.message.outcome == Outcome.TOLD and self.teller:
            return _("%(name)s已告知") % {"name": self.teller}
        if self.message.outcome == Outcome.SENT:
            return _("消息已发出")
        if self.is_told:
            return self.message.get_outcome_display()
        return _("未通知（本人选择不接收通知）") if self.message.way == Channel.NONE else _("还没通知到")


def _has_nothing_to_tell(message: Notification) -> bool:
    """Return whether a change was undone before the person heard of it, or she left before it mattered."""
    if not message.text:
        return True
    if message.outcome != Outcome.LAPSED or message.way == Channel.NONE:
        return False
    return bool(message.done_at and message.needed_by and message.done_at < message.needed_by)


def list_told_people(activity: Activity, occasions: Collection[Occasion]) -> list[ToldPerson]:
    """Return everybody whom a change of these dates concerns, the untold first; the caller runs the activity."""
    changed_keys = {str(occasion.order) for occasion in occasions if occasion.why}  # only a change has a reason
    if not changed_keys:
        return []

    messages = appointments.list_date_change_messages([activity.number]).filter(build_recipient_filter())
    latest_messages: dict[tuple[int | None, str], Notification] = {}
    for message in messages.select_related("person").order_by("pk"):
        for key in changed_keys.intersection(appointments.list_date_keys(message)):
            latest_messages[message.person_id, key] = message

    # One line for a person: a message that has not reached her if there is one, and otherwise the newest.
    messages_by_person: dict[int | None, Notification] = {}
    for message in sorted(latest_messages.values(), key=lambda one: (one.outcome not in DELIVERED_OUTCOMES, one.pk)):
        if not _has_nothing_to_tell(message):
            messages_by_person[message.person_id] = message

    tellers = get_actor_names_with_residents(message.done_by for message in messages_by_person.values())
    people = [
        ToldPerson(message.person.name, message, tellers.get(message.done_by, ""))
        for message in messages_by_person.values()
        if message.person
    ]
    return sorted(people, key=lambda person: (person.is_told, person.message.person_id))
