"""Notifications about anything that has a time or a place.

An app reports what changed; the text is built from what each person was last told and what is now true.
One message is pending per person and subject. A further change replaces it and keeps everything that the
person has not heard yet.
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
from mulin.core.notifications.models import DATE_KIND_PREFIX, DELIVERED_OUTCOMES, Notification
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

    draft: Addressee
    subject: AppointmentSubject
    change: DateChange
    app: str = direct_recipients.APP

    @property
    def account(self) -> tuple[str, object]:
        """Return the key shared by all date notices to one person about one meeting, activity or visit."""
        return self.subject.about, self.draft.person.pk if self.draft.person else self.draft.number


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
    return [slot.starts.isoformat(), slot.ends.isoformat() if slot.ends else "", slot.place] if slot else None


def _deserialize_time_slot(stored: list[str] | None) -> Slot | None:
    if stored is None:
        return None
    starts, ends, place = stored
    return Slot(datetime.fromisoformat(starts), datetime.fromisoformat(ends) if ends else None, place)


def _serialize_date_known_to_recipient(key: str, date: DateBelief) -> list[Any]:
    return [
        key,
        [_serialize_time_slot(slot) for slot in date.known],
        _serialize_time_slot(date.holds),
        date.why,
        date.back,
    ]


def _load_dates_known_to_recipient(row: Notification) -> dict[str, DateBelief]:
    return {
        key: DateBelief(tuple(map(_deserialize_time_slot, known)), _deserialize_time_slot(holds), why, back)
        for key, known, holds, why, back in row.dates["dates"]
    }


def _load_notified_appointment(row: Notification) -> AppointmentSubject:
    return AppointmentSubject(row.about, _styles[row.kind], row.dates["title"], row.link, row.dates["nothing_left"])


def _compose_appointment_date_message(
    subject: AppointmentSubject, dates: dict[str, DateBelief], now: datetime
) -> MessageWording | None:
    return compose_date_message(subject.style, subject.title, dates, now, nothing_left=subject.nothing_left)


def _refresh_date_change_texts(rows: Sequence[Notification], now: datetime) -> dict[int, MessageWording | None]:
    return {
        row.pk: _compose_appointment_date_message(
            _load_notified_appointment(row), _load_dates_known_to_recipient(row), now
        )
        for row in rows
    }


def _list_date_change_messages(references: Collection[str]) -> QuerySet[Notification]:
    return Notification.objects.filter(about__in=references, kind__in=list(_styles))


def _add_slots_known_to_recipient(date: DateBelief, slots: Iterable[Slot | None]) -> DateBelief:
    return replace(date, known=tuple(dict.fromkeys((*date.known, *slots))))


class _RecipientDates:
    """The dates one person has been told for one meeting, activity or visit, and the messages still pending."""

    def __init__(self, draft: Addressee, app: str, subject: AppointmentSubject) -> None:
        self.draft = draft
        self.app = app
        self.subject = subject
        self.heard: dict[str, Slot | None] = {}
        self.dates: dict[str, DateBelief] = {}
        self.waiting: list[Notification] = []
        self.changed = False

    def absorb_message(self, row: Notification) -> None:
        """Add the dates in one stored message to what the recipient knows; call it for the oldest message first."""
        if row.outcome in DELIVERED_OUTCOMES:
            self.heard |= {key: date.holds for key, date in _load_dates_known_to_recipient(row).items()}
        elif row.done_at is None:
            self.waiting.append(row)
            # A gateway that gave no answer may have sent it, and a link may have been opened.
            may_have_arrived = row.announced_at is not None
            for key, stored in _load_dates_known_to_recipient(row).items():
                date = _add_slots_known_to_recipient(
                    stored, self.dates[key].known if key in self.dates else ()
                )  # two merged records
                self.dates[key] = _add_slots_known_to_recipient(date, [date.holds]) if may_have_arrived else date

    def apply_date_change(self, change: DateChange, now: datetime) -> None:
        """Apply a date change, remembering every earlier time that the recipient may still think is valid."""
        date = self.dates.get(change.key) or DateBelief((change.before,), change.before)
        if self.subject.style.agreed and not any(slot and slot.over_at > now for slot in date.known):
            date = _add_slots_known_to_recipient(date, [date.holds])
        if change.key in self.heard:
            date = _add_slots_known_to_recipient(date, [self.heard[change.key]])
        if change.in_doubt:
            date = _add_slots_known_to_recipient(date, [None])
        back = date.back or change.in_doubt or change.key in self.heard
        self.dates[change.key] = replace(date, holds=change.after, why=change.why, back=back)
        self.changed = True

    def build_message(self, now: datetime) -> Notification:
        """Build the recipient's new notification; with nothing to say it is created expired, to store the dates."""
        wording = _compose_appointment_date_message(self.subject, self.dates, now)
        subject = self.subject
        ahead = [slot for date in self.dates.values() for slot in date.slots if slot.over_at > now]
        details = MessageDetails(
            kind=DATE_KIND_PREFIX + subject.style.name,
            short=wording.short if wording else None,
            link=subject.link,
            until=max((slot.over_at for slot in ahead), default=now),
        )
        row = actions.build_notification(self.app, self.draft, subject.about, wording.text if wording else "", details)
        row.dates = {
            "title": subject.title,
            "nothing_left": subject.nothing_left,
            "first": min((slot.starts for slot in ahead), default=now).isoformat(),
            "dates": [_serialize_date_known_to_recipient(key, date) for key, date in self.dates.items()],
        }
        if wording is None:
            row.done_at = now
            row.outcome = LAPSED
        return row


def _get_message_addressee(row: Notification) -> Addressee:
    return Addressee(row.number, row.person, row.place_path, phone=row.person is None and row.way in REMOTE_CHANNELS)


def _load_recipient_dates(
    notices: Sequence[DateChangeNotice], references: Collection[str]
) -> dict[tuple[str, object], _RecipientDates]:
    accounts: dict[tuple[str, object], _RecipientDates] = {}
    for one in notices:
        accounts.setdefault(one.account, _RecipientDates(one.draft, one.app, one.subject))
    rows = _list_date_change_messages(references).exclude(outcome=LAPSED).select_related("person").order_by("pk")
    for row in rows.select_for_update(of=("self",)):
        key = (row.about, row.person_id or row.number)
        accounts.setdefault(
            key, _RecipientDates(_get_message_addressee(row), row.app, _load_notified_appointment(row))
        ).absorb_message(row)
    return accounts


def _replace_pending_messages(accounts: Iterable[_RecipientDates], now: datetime) -> list[Notification]:
    changed = [one for one in accounts if one.changed]
    if replaced := [row.pk for one in changed for row in one.waiting]:
        Notification.objects.filter(pk__in=replaced).update(done_at=now, outcome=LAPSED)
    messages = [(one, one.build_message(now)) for one in changed]
    return actions.save_deliverable_notifications(
        [(one.draft, row) for one, row in messages if row.text or one.waiting], now
    )


def announce_date_changes(
    notices: Sequence[DateChangeNotice],
    *,
    now: datetime,
    by: Viewer = SYSTEM,
    bystanders: Sequence[tuple[AppointmentSubject, DateChange]] = (),
) -> list[Notification]:
    """Notify people, except the actor, of changed dates in the caller's transaction; return the messages.

    `bystanders` lists changes that hold for everybody: a person who is no longer concerned but has a pending
    message about such a date gets it corrected. A message for a person recorded as departed is held in case
    that record is reverted.
    """
    references = {one.subject.about for one in notices} | {subject.about for subject, _change in bystanders}
    if not references:
        return []
    accounts = _load_recipient_dates(notices, references)
    done = set()
    for one in notices:
        if (one.account, one.change) not in done:
            done.add((one.account, one.change))
            accounts[one.account].apply_date_change(one.change, now)
    for subject, change in bystanders:
        for key, account in accounts.items():
            if key[0] == subject.about and change.key in account.dates and (key, change) not in done:
                account.subject = subject
                account.apply_date_change(change, now)
    for one in notices:
        # Whoever made the change knows it already.
        if one.draft.person and str(one.draft.person.uuid) == by.person:
            accounts[one.account].dates.pop(one.change.key, None)
    return _replace_pending_messages(accounts.values(), now)


def _correct_superseded_message(row: Notification, now: datetime) -> None:
    """Queue a correction for a person who was told a message that a newer one had already replaced."""
    hers = _list_date_change_messages([row.about]).filter(Q(person=row.person) if row.person else Q(number=row.number))
    later = list(hers.filter(pk__gt=row.pk).select_related("person").order_by("pk"))
    if not later or later[-1].outcome in DELIVERED_OUTCOMES:
        return
    account = _RecipientDates(_get_message_addressee(later[-1]), later[-1].app, _load_notified_appointment(later[-1]))
    for one in later:
        account.dates |= _load_dates_known_to_recipient(one)
    for key, told in _load_dates_known_to_recipient(row).items():
        if key in account.dates:
            account.dates[key] = replace(account.dates[key], known=(told.holds,), back=True)
    account.waiting = [one for one in later if one.done_at is None]
    account.changed = True
    _replace_pending_messages([account], now)


def list_pending_date_messages(about: Collection[str]) -> QuerySet[Notification]:
    """Return the undelivered date-change notifications about the given meetings, activities or visits."""
    return _list_date_change_messages(about).filter(done_at=None)


def cancel_pending_date_messages(
    about: Collection[str], *, now: datetime, people: Collection[Person] | None = None
) -> None:
    """Cancel pending date-change notifications about events that have begun, or only those for `people`."""
    rows = list_pending_date_messages(about)
    (rows if people is None else rows.filter(person__in=people)).update(done_at=now, outcome=LAPSED)
