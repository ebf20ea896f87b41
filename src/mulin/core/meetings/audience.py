"""Finding the people concerned by a meeting's agenda and notifying each of them once.

The meeting knows its roll, invitees and followers. Apps register who spoke about a topic or has a task
for it.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator
from dataclasses import dataclass
from datetime import datetime
from uuid import UUID

from django.utils.text import Truncator

from mulin.core.meetings import rules
from mulin.core.meetings.models import ERASED_NAME, Listed, Meeting
from mulin.core.notifications import actions as notifications
from mulin.core.notifications import bare_names, direct_recipients, following
from mulin.core.notifications.actions import NO_DETAILS, Addressee, MessageDetails
from mulin.core.notifications.models import BY_NAME
from mulin.core.registry import Registry


@dataclass(frozen=True)
class AgendaTopics:
    """A set of agenda items, each as (meeting number, order), and the register numbers they are about."""

    place_path: str
    items: tuple[tuple[str, int], ...]
    numbers: tuple[str, ...]
    meeting: Meeting | None = None


@dataclass(frozen=True)
class Recipient:
    """A person or unit to notify of a meeting.

    `follows_matter` means that they already get the updates of the matter on the agenda. A caller whose news those
    updates carry too, such as a decision, leaves such recipients out so that they do not hear it twice.

    `draft` is the addressee of the notification that is still to be queued. Its `number` identifies the addressee and
    need not be a register number: for somebody who is only a name on a list, it is a code that begins with `BY_NAME`.
    """

    draft: Addressee
    app: str = direct_recipients.APP
    follows_matter: bool = False

    @property
    def key(self) -> int | str:
        """Return a key that is the same for one recipient, whatever the reason for notifying them."""
        return self.draft.person.pk if self.draft.person else self.draft.number


RecipientSource = Callable[[AgendaTopics], Iterable[Recipient]]
_sources: Registry[str, RecipientSource] = Registry()


def register(name: str, source: RecipientSource) -> None:
    """Register an app's function that lists the people concerned by agenda topics."""
    _sources.add(name, source)


def find_roll_line_names(lines: Collection[UUID]) -> Iterable[tuple[UUID, str]]:
    """Return the uuid and name of the given lines of meeting rolls."""
    return Listed.objects.filter(uuid__in=lines).values_list("uuid", "name")


def _list_roll_and_invitee_addressees(meeting: Meeting, state: rules.MeetingState) -> Iterator[Addressee]:
    if state.roll:
        for line in meeting.roll.select_related("person").order_by("pk"):
            if line.person:
                yield direct_recipients.build_person_addressee(line.person)
            elif line.name != ERASED_NAME:
                yield bare_names.build_name_only_addressee(line.uuid, meeting.place_path)

    if not state.invited:
        return

    invites_office = any(invitee.office for invitee in state.invited.values())
    office_joins = ["office__group", "office__person"] if invites_office else []
    for invitation in meeting.invitations.select_related("unit", *office_joins).order_by("pk"):
        office = invitation.office
        if office and office.person:
            yield direct_recipients.build_person_addressee(office.person)
            continue

        unit = office.group if office else invitation.unit
        if unit:
            yield direct_recipients.build_unit_addressee(unit, meeting.place_path)


def list_meeting_recipients(
    meeting: Meeting, state: rules.MeetingState, orders: Iterable[int], numbers: Iterable[str] = ()
) -> list[Recipient]:
    """List everybody concerned by the given agenda items or further register numbers, each once.

    People known only by name are left out: a worker has to search for them, which is worth it only
    to tell them the meeting's date.
    """
    recipients = _list_agenda_recipients(meeting, state, orders, numbers)
    return [recipient for recipient in recipients if not _is_known_only_by_name(recipient.draft)]


def _is_known_only_by_name(addressee: Addressee) -> bool:
    return addressee.number.startswith(BY_NAME)


def list_meeting_date_recipients(meeting: Meeting, state: rules.MeetingState) -> list[Recipient]:
    """List everybody who must know when and where a meeting takes place, each once."""
    return _list_agenda_recipients(meeting, state, orders=state.items, numbers=())


def _build_agenda_topics(
    meeting: Meeting, state: rules.MeetingState, orders: Iterable[int], numbers: Iterable[str]
) -> AgendaTopics:
    """Return the given items, also as they stood on earlier agendas, and all the threads concerned."""
    items = {order: state.items[order] for order in orders}
    listings: list[tuple[str, int]] = []
    for order, item in items.items():
        listings += [*item.earlier, (meeting.thread.number, order)]

    item_numbers = [item.about for item in items.values()]
    thread_numbers = {number for number in (*numbers, *item_numbers) if number}
    return AgendaTopics(meeting.place_path, tuple(listings), tuple(sorted(thread_numbers)), meeting)


def _list_agenda_recipients(
    meeting: Meeting, state: rules.MeetingState, orders: Iterable[int], numbers: Iterable[str]
) -> list[Recipient]:
    topics = _build_agenda_topics(meeting, state, orders, numbers)
    app_recipients = [recipient for source in _sources.values() for recipient in source(topics)]

    followers = []
    followed_numbers = [meeting.thread.number, *topics.numbers]
    # `gone_too` includes subscribers who are recorded as having moved away or died. Delivery skips them, so their
    # notification goes out only if that record is reverted.
    for follow in following.list_thread_subscriptions(followed_numbers, gone_too=True):
        addressee = direct_recipients.build_person_addressee(follow.person)
        followers.append(Recipient(addressee, follows_matter=follow.thread.kind == "matter"))

    participants = [Recipient(addressee) for addressee in _list_roll_and_invitee_addressees(meeting, state)]
    return deduplicate_recipients([*app_recipients, *participants, *followers])


def deduplicate_recipients(recipients: Iterable[Recipient]) -> list[Recipient]:
    """Return each recipient once, preferring the record that marks a follower of the matter."""
    recipients_by_key: dict[int | str, Recipient] = {}
    followers_first = sorted(recipients, key=lambda recipient: not recipient.follows_matter)
    for recipient in followers_first:
        recipients_by_key.setdefault(recipient.key, recipient)
    return list(recipients_by_key.values())


def notify_recipients(
    recipients: Iterable[Recipient], *, about: str, text: str, now: datetime, details: MessageDetails = NO_DETAILS
) -> None:
    """Queue a notification for each recipient, on the recipient's chosen channel."""
    unique_recipients = deduplicate_recipients(recipients)
    for app in sorted({recipient.app for recipient in unique_recipients}):
        drafts = [recipient.draft for recipient in unique_recipients if recipient.app == app]
        notifications.queue_notifications(app=app, about=about, text=text, drafts=drafts, now=now, details=details)


def format_for_quoting(text: str) -> str:
    """Return a text on one line and without its final full stop, to be quoted in a sentence."""
    return " ".join(text.split()).rstrip("。")


def shorten_title(text: str, max_length: int = 60) -> str:
    """Truncate a title to a length that identifies it on the telephone; use it for titles only."""
    return str(Truncator(format_for_quoting(text)).chars(max_length))
