"""Notifications about anything that has a time or a place.

An app reports what changed; the text is built from what each person was last told and what is now true.
One message is pending per person and subject. A further change replaces it and keeps everything that the
person has not heard yet.

An "account" is all that concerns one person and one subject. A "belief" is one date of it: the times that the person
may take for true (`believed_slots`), and the one that is true (`current_slot`).
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from typing import Any

from django.db.models import Q, QuerySet

from mulin.core.gate import SYSTEM, Viewer
from mulin.core.notifications import actions, direct_recipients, kinds
from mulin.core.notifications.actions import REMOTE_CHANNELS, Addressee, MessageDetails
from mulin.core.notifications.date_wording import DateBelief, DateWordingStyle, Slot, compose_date_message
from mulin.core.notifications.kinds import MessageWording
from mulin.core.notifications.models import DATE_KIND_PREFIX, DELIVERED_OUTCOMES, Channel, Notification
from mulin.core.people.models import Person
from mulin.core.registry import Registry

LAPSED = Notification.Outcome.LAPSED
_styles: Registry[str, DateWordingStyle] = Registry()


@dataclass(frozen=True)
class AppointmentSubject:
    """The meeting, activity or visit that dates belong to; `nothing_left` means all of them are cancelled."""

    about: str
    style: DateWordingStyle
    title: str = ""
    link: str = ""
    nothing_left: bool = False


@dataclass(frozen=True)
class DateChange:
    """One date of a meeting, activity or visit, before and after a change; None means it does not take place.

    `in_doubt`: people were warned not to rely on `before`, so they are notified even if it holds again.
    """

    key: str
    before: Slot | None
    after: Slot | None
    why: str = ""
    in_doubt: bool = False


@dataclass(frozen=True)
class DateChangeNotice:
    """A change of date and one person whom it concerns."""

    draft: Addressee  # whom to notify
    subject: AppointmentSubject
    change: DateChange
    app: str = direct_recipients.APP

    @property
    def account(self) -> tuple[str, object]:
        """Return the key shared by all date notices to one person about one meeting, activity or visit."""
        recipient = self.draft.person.pk if self.draft.person else self.draft.number
        return self.subject.about, recipient


def build_notices_for_people(
    people: Iterable[Person | None], subject: AppointmentSubject, change: DateChange
) -> list[DateChangeNotice]:
    """Return a notice of the same change of date for each of the given residents."""
    return [
        DateChangeNotice(direct_recipients.build_person_addressee(person), subject, change)
        for person in people
        if person
    ]


def register(*styles: DateWordingStyle) -> None:
    """Register an app's wording styles for date notifications, in `AppConfig.ready`."""
    for style in styles:
        _styles.add(DATE_KIND_PREFIX + style.name, style)
        kinds.register(
            kinds.NotificationKind(
                DATE_KIND_PREFIX + style.name,
                reword=_refresh_date_change_texts,
                on_told_late=_correct_superseded_message,
            )
        )


def _serialize_time_slot(slot: Slot | None) -> list[str] | None:
    if not slot:
        return None
    ends = slot.ends.isoformat() if slot.ends else ""
    return [slot.starts.isoformat(), ends, slot.place]


def _deserialize_time_slot(stored: list[str] | None) -> Slot | None:
    if stored is None:
        return None
    starts, ends, place = stored
    return Slot(datetime.fromisoformat(starts), datetime.fromisoformat(ends) if ends else None, place)


def _serialize_date_known_to_recipient(key: str, belief: DateBelief) -> list[Any]:
    """Return a belief as the JSON list that `_load_dates_known_to_recipient` reads from `Notification.dates`."""
    return [
        key,
        [_serialize_time_slot(slot) for slot in belief.believed_slots],
        _serialize_time_slot(belief.current_slot),
        belief.why,
        belief.was_heard_before,
    ]


def _load_dates_known_to_recipient(message: Notification) -> dict[str, DateBelief]:
    beliefs = {}
    for key, stored_believed_slots, stored_current_slot, why, was_heard_before in message.dates["dates"]:
        beliefs[key] = DateBelief(
            believed_slots=tuple(_deserialize_time_slot(stored_slot) for stored_slot in stored_believed_slots),
            current_slot=_deserialize_time_slot(stored_current_slot),
            why=why,
            was_heard_before=was_heard_before,
        )
    return beliefs


def _load_notified_appointment(message: Notification) -> AppointmentSubject:
    return AppointmentSubject(
        about=message.about,
        style=_styles[message.kind],
        title=message.dates["title"],
        link=message.link,
        nothing_left=message.dates["nothing_left"],
    )


def _compose_appointment_date_message(
    subject: AppointmentSubject, dates: dict[str, DateBelief], now: datetime
) -> MessageWording | None:
    return compose_date_message(subject.style, subject.title, dates, now, nothing_left=subject.nothing_left)


def _refresh_date_change_texts(rows: Sequence[Notification], now: datetime) -> dict[int, MessageWording | None]:
    wordings: dict[int, MessageWording | None] = {}
    for message in rows:
        subject = _load_notified_appointment(message)
        wordings[message.pk] = _compose_appointment_date_message(subject, _load_dates_known_to_recipient(message), now)
    return wordings


def list_date_change_messages(references: Collection[str]) -> QuerySet[Notification]:
    """Return all messages about the dates of the given meetings, activities or visits."""
    return Notification.objects.filter(about__in=references, kind__in=list(_styles))


def _add_slots_known_to_recipient(belief: DateBelief, slots: Iterable[Slot | None]) -> DateBelief:
    return replace(belief, believed_slots=tuple(dict.fromkeys((*belief.believed_slots, *slots))))


class _RecipientDates:
    """The dates one person has been told for one meeting, activity or visit, and the messages still pending."""

    def __init__(self, draft: Addressee, app: str, subject: AppointmentSubject) -> None:
        self.draft = draft
        self.app = app
        self.subject = subject
        self.delivered_slots: dict[str, Slot | None] = {}  # by a date's key: what the last delivered message said of it
        self.dates: dict[str, DateBelief] = {}  # by a date's key: what the next message must cover
        self.pending_messages: list[Notification] = []  # the next message replaces them
        self.needs_new_message = False

    def absorb_message(self, message: Notification) -> None:
        """Add the dates in one stored message to what the recipient knows; call it for the oldest message first."""
        if message.outcome in DELIVERED_OUTCOMES:
            self._absorb_delivered_message(message)
        elif message.done_at is None:
            self._absorb_pending_message(message)

    def _absorb_delivered_message(self, message: Notification) -> None:
        """Note the times that a delivered message gave. They matter only if one of those dates changes again."""
        for key, belief in _load_dates_known_to_recipient(message).items():
            self.delivered_slots[key] = belief.current_slot

    def _absorb_pending_message(self, message: Notification) -> None:
        """Take over the dates of a pending message, because the message that replaces it must still tell them.

        For example, a pending message says "moved from Monday to Tuesday", so Monday is believed. If it may have
        arrived after all, the recipient may believe Tuesday as well.
        """
        self.pending_messages.append(message)
        # `announced_at` is set once the message has been handed to a gateway, which may or may not have sent it.
        may_have_arrived = message.announced_at is not None
        for key, belief in _load_dates_known_to_recipient(message).items():
            # After two person records are merged, an older pending message can cover the same date. Only its believed
            # slots are kept; the current slot is that of the newer message.
            older_slots = self.dates[key].believed_slots if key in self.dates else ()
            possibly_heard_slots = [belief.current_slot] if may_have_arrived else []
            self.dates[key] = _add_slots_known_to_recipient(belief, [*older_slots, *possibly_heard_slots])

    def _may_know_unannounced_slot(self, previous: DateBelief, now: datetime) -> bool:
        """Return whether the recipient may expect a time that no message has told them yet.

        A wording style is `agreed` if people may know its dates without any message. For example, a visit is arranged
        for Monday and cancelled while its announcement is still pending. Its only believed slot is then None
        (no visit), but the recipient may know of Monday all the same and must be told of the cancellation.
        """
        expects_upcoming_slot = any(slot and slot.over_at > now for slot in previous.believed_slots)
        return self.subject.style.agreed and not expects_upcoming_slot

    def _list_further_believed_slots(
        self, previous: DateBelief, change: DateChange, now: datetime
    ) -> list[Slot | None]:
        """Return what else the recipient may believe about a date, besides `previous.believed_slots`."""
        slots = []
        if self._may_know_unannounced_slot(previous, now):
            slots.append(previous.current_slot)  # the time that held until this change
        if change.key in self.delivered_slots:  # they may still rely on the last message that reached them
            slots.append(self.delivered_slots[change.key])
        if change.in_doubt:  # after a warning, they may think that it does not take place
            slots.append(None)
        return slots

    def apply_date_change(self, change: DateChange, now: datetime) -> None:
        """Apply a date change, remembering every earlier time that the recipient may still think is valid.

        The message is later worded by comparing these `believed_slots` with the new `current_slot`. A believed slot
        of None means that the recipient may think that nothing takes place.
        """
        # The state before this change is that of a pending message. Without one, the recipient believes `before`.
        previous = self.dates.get(change.key) or DateBelief(believed_slots=(change.before,), current_slot=change.before)
        belief = _add_slots_known_to_recipient(previous, self._list_further_believed_slots(previous, change, now))

        # If the recipient has heard of the date, the message says that it stands after all, instead of announcing it.
        was_heard_before = previous.was_heard_before or change.in_doubt or change.key in self.delivered_slots
        self.dates[change.key] = replace(
            belief, current_slot=change.after, why=change.why, was_heard_before=was_heard_before
        )
        self.needs_new_message = True

    def build_message(self, now: datetime) -> Notification:
        """Build the recipient's new notification.

        If there is nothing to say, it is created as lapsed. It then only stores the dates for
        `_correct_superseded_message`, in case a message that it replaces is still passed on.
        """
        wording = _compose_appointment_date_message(self.subject, self.dates, now)
        subject = self.subject
        slots = [slot for belief in self.dates.values() for slot in belief.slots]  # believed and current, without None
        upcoming_slots = [slot for slot in slots if slot.over_at > now]
        details = MessageDetails(
            kind=DATE_KIND_PREFIX + subject.style.name,
            short=wording.short if wording else None,
            link=subject.link,
            until=max((slot.over_at for slot in upcoming_slots), default=now),
        )

        text = wording.text if wording else ""
        message = actions.build_notification(self.app, self.draft, subject.about, text, details)
        message.dates = {
            "title": subject.title,
            "nothing_left": subject.nothing_left,
            # `Notification.needed_by` reads this as the time by which the recipient must have been told.
            "first": min((slot.starts for slot in upcoming_slots), default=now).isoformat(),
            "dates": [_serialize_date_known_to_recipient(key, belief) for key, belief in self.dates.items()],
        }
        if wording is None:
            message.done_at = now
            message.outcome = LAPSED

        return message


def _get_message_addressee(message: Notification) -> Addressee:
    """Return a stored message's recipient, who has a register `number` and may have no resident record."""
    # `phone` says that a telephone number is known without such a record. A message that was to go by call or through
    # a gateway shows that one is.
    has_phone_without_record = message.person is None and message.way in REMOTE_CHANNELS
    return Addressee(message.number, message.person, message.place_path, phone=has_phone_without_record)


def _load_recipient_dates(
    notices: Sequence[DateChangeNotice], references: Collection[str]
) -> dict[tuple[str, object], _RecipientDates]:
    """Return an account for each notice, and for everybody else with a message about the subjects; lock those."""
    accounts: dict[tuple[str, object], _RecipientDates] = {}
    for notice in notices:
        accounts.setdefault(notice.account, _RecipientDates(notice.draft, notice.app, notice.subject))

    messages = list_date_change_messages(references).exclude(outcome=LAPSED).select_related("person").order_by("pk")
    for message in messages.select_for_update(of=("self",)):
        key = (message.about, message.person_id or message.number)
        new_account = _RecipientDates(_get_message_addressee(message), message.app, _load_notified_appointment(message))
        accounts.setdefault(key, new_account).absorb_message(message)

    return accounts


def _save_muted_messages_as_lapsed(messages: Iterable[Notification], now: datetime) -> None:
    muted_messages = [message for message in messages if message.way == Channel.NONE]
    for message in muted_messages:
        message.at = now
        message.done_at = now
        message.outcome = LAPSED
    Notification.objects.bulk_create(muted_messages)


def _replace_pending_messages(
    accounts: Iterable[_RecipientDates], now: datetime, *, keeps_muted: bool = False
) -> list[Notification]:
    changed_accounts = [account for account in accounts if account.needs_new_message]
    replaced_ids = [message.pk for account in changed_accounts for message in account.pending_messages]
    if replaced_ids:
        Notification.objects.filter(pk__in=replaced_ids).update(done_at=now, outcome=LAPSED)

    new_messages = []
    for account in changed_accounts:
        message = account.build_message(now)
        if message.text or account.pending_messages:  # one without text still keeps the dates of those it replaces
            new_messages.append((account.draft, message))

    saved_messages = actions.save_deliverable_notifications(new_messages, now)
    if keeps_muted:
        _save_muted_messages_as_lapsed((message for _draft, message in new_messages), now)
    return saved_messages


def _apply_changes_to_accounts(
    accounts: dict[tuple[str, object], _RecipientDates],
    notices: Sequence[DateChangeNotice],
    unaddressed_changes: Sequence[tuple[AppointmentSubject, DateChange]],
    now: datetime,
) -> None:
    """Apply each notice to its addressee, and each change without one to all who have that date pending."""
    applied_changes = set()  # a change is applied to an account only once
    for notice in notices:
        if (notice.account, notice.change) not in applied_changes:
            applied_changes.add((notice.account, notice.change))
            accounts[notice.account].apply_date_change(notice.change, now)

    for subject, change in unaddressed_changes:
        for account_key, account in accounts.items():
            about, _recipient = account_key
            is_concerned = about == subject.about and change.key in account.dates
            if is_concerned and (account_key, change) not in applied_changes:
                # An account without a notice took its subject from a stored message, whose title may be out of date.
                account.subject = subject
                account.apply_date_change(change, now)


def announce_date_changes(
    notices: Sequence[DateChangeNotice],
    *,
    now: datetime,
    by: Viewer = SYSTEM,
    bystanders: Sequence[tuple[AppointmentSubject, DateChange]] = (),
    keeps_muted: bool = False,
) -> list[Notification]:
    """Notify people, except the actor, of changed dates in the caller's transaction; return the messages.

    `bystanders` lists changes that have no addressee. A person who is no longer concerned, and so has no notice, may
    still have a pending message about such a date, and gets it corrected.

    With `keeps_muted`, the message for somebody who wants none is saved as lapsed, so that an organiser sees who has
    not been told.

    A message is queued even for a person recorded as moved away or dead. Delivery skips it unless that is reverted.
    """
    references = {notice.subject.about for notice in notices} | {subject.about for subject, _change in bystanders}
    if not references:
        return []

    accounts = _load_recipient_dates(notices, references)
    _apply_changes_to_accounts(accounts, notices, bystanders, now)

    # Whoever made the change knows it already. It was applied to their account all the same, so that any pending
    # message with the old time is replaced. The date is now taken out, so that the replacement does not mention it.
    for notice in notices:
        is_to_actor = notice.draft.person and str(notice.draft.person.uuid) == by.participant
        if is_to_actor:
            accounts[notice.account].dates.pop(notice.change.key, None)

    return _replace_pending_messages(accounts.values(), now, keeps_muted=keeps_muted)


def _correct_superseded_message(message: Notification, now: datetime) -> None:
    """Queue a correction for a person who was told a message that a newer one had already replaced.

    This is called when a message is recorded as delivered although it lapsed while a worker or a gateway was passing
    it on. No correction is queued if the newest message has been delivered too.
    """
    is_same_recipient = Q(person=message.person) if message.person else Q(number=message.number)
    recipient_messages = list_date_change_messages([message.about]).filter(is_same_recipient)
    later_messages = list(recipient_messages.filter(pk__gt=message.pk).select_related("person").order_by("pk"))
    if not later_messages or later_messages[-1].outcome in DELIVERED_OUTCOMES:
        return

    last_message = later_messages[-1]
    account = _RecipientDates(
        _get_message_addressee(last_message), last_message.app, _load_notified_appointment(last_message)
    )
    # `absorb_message` would skip the lapsed messages, but their dates count here too.
    for later_message in later_messages:
        account.dates |= _load_dates_known_to_recipient(later_message)

    # The recipient now believes just what the late message said.
    for key, told_belief in _load_dates_known_to_recipient(message).items():
        if key in account.dates:
            account.dates[key] = replace(
                account.dates[key], believed_slots=(told_belief.current_slot,), was_heard_before=True
            )

    account.pending_messages = [later_message for later_message in later_messages if later_message.done_at is None]
    account.needs_new_message = True
    _replace_pending_messages([account], now)


def list_date_keys(message: Notification) -> list[str]:
    """Return the keys of the dates that a date-change notification covers."""
    return [key for key, *_belief in message.dates["dates"]]


def list_pending_date_messages(about: Collection[str]) -> QuerySet[Notification]:
    """Return the undelivered date-change notifications about the given meetings, activities or visits."""
    return list_date_change_messages(about).filter(done_at=None)


def cancel_pending_date_messages(
    about: Collection[str], *, now: datetime, people: Collection[Person] | None = None
) -> None:
    """Cancel pending date-change notifications about events that have begun, or only those for `people`."""
    messages = list_pending_date_messages(about)
    if people is not None:
        messages = messages.filter(person__in=people)
    messages.update(done_at=now, outcome=LAPSED)
