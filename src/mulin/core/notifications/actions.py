"""Actions that create and update notifications. None of them writes a register entry.

A `way` is a channel, a `pace` is how often messages are sent, and a `draft` is the addressee of a message.
A `number` identifies a recipient, such as by the register number of their report; it is never a telephone number.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from functools import cache
from typing import Any, NamedTuple

from django.db import transaction
from django.db.models import F, Q, QuerySet, Value
from django.db.models.functions import Greatest
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.core.dates import end_of_day, start_of_day, to_local_date
from mulin.core.events import ConsentWithdrawn
from mulin.core.gate import Viewer
from mulin.core.notifications import backends, delivery_records, kinds, rules
from mulin.core.notifications.models import (
    BY_NAME,
    DELIVERED_OUTCOMES,
    Channel,
    Notification,
    Pace,
    Wish,
    build_recipient_filter,
)
from mulin.core.notifications.policies import build_not_withheld_filter, build_worker_scope_filter
from mulin.core.notifications.template_fields import ShortMessage
from mulin.core.parsing.phones import is_mobile_number
from mulin.core.people.models import Person, Purpose
from mulin.core.refusals import Refusal

SHORT_ID_LENGTH = 8  # digits of its uuid that name a message among those of one person
MANUAL_CHANNELS = (Channel.CALL, Channel.VISIT)  # done by people
REMOTE_CHANNELS = (Channel.CALL, *backends.GATEWAY_SETTINGS)


@dataclass(frozen=True)
class Addressee:
    """The recipient of one notification; `phone` says whether a number is known without a resident record.

    `sms` says that the recipient asked for text messages, and that one can go to the telephone of their `Contact`.
    """

    number: str
    person: Person | None
    place_path: str
    phone: bool = False
    sms: bool = False


@dataclass(frozen=True, kw_only=True)
class MessageDetails:
    """The optional parts of a notification: its kind, short form, link and expiry time."""

    kind: str = ""
    short: ShortMessage | None = None
    link: str = ""
    until: datetime | None = None


NO_DETAILS = MessageDetails()


class _ContactPreference(NamedTuple):
    """A person's telephone, channel and frequency; `refused` if contact consent was withdrawn since."""

    phone: str
    way: str
    pace: str
    refused: bool


@cache
def _get_preferences_queryset() -> QuerySet[Person, tuple[Any, ...]]:
    """Return people with their notification preferences, a row per consent; cached, as most actions need it."""
    preference_columns = ("told_by__way", "told_by__pace", "told_by__set_at")  # `told_by` is the person's `Wish`
    return Person.with_guests.values_list(
        "pk", "phone", *preference_columns, "consents__purpose", "consents__withdrawn_at"
    )


def _load_contact_preferences(drafts: Iterable[Addressee]) -> dict[int, _ContactPreference]:
    """Load the contact preferences of the registered addressees in one query, keyed by person id."""
    person_ids = {draft.person.pk for draft in drafts if draft.person}
    if not person_ids:
        return {}

    preferences: dict[int, _ContactPreference] = {}
    preference_rows = _get_preferences_queryset().filter(pk__in=person_ids)
    # A person has one row for each consent, and the rows differ only in `purpose` and `withdrawn_at`. The first row is
    # kept, unless a later one shows a refusal.
    for person_id, phone, way, pace, set_at, purpose, withdrawn_at in preference_rows:
        is_withdrawn = purpose == Purpose.CONTACT and withdrawn_at is not None
        # A preference set after the withdrawal counts as a new wish to be contacted.
        is_renewed = is_withdrawn and set_at is not None and set_at > withdrawn_at
        has_refused = is_withdrawn and not is_renewed
        if has_refused or person_id not in preferences:
            preferences[person_id] = _ContactPreference(phone, way or Channel.CALL, pace or Pace.ONCE, has_refused)

    return preferences


def _choose_channel_and_frequency(
    draft: Addressee, preferences: dict[int, _ContactPreference], now: datetime, *, must_reach: bool = False
) -> tuple[str, str]:
    """Choose an addressee's channel and frequency; a message that `must_reach` them is never muted.

    A registered person starts with the channel that they prefer. Each check below may replace it with one that works.
    """
    has_phone_outside_record = draft.phone
    if draft.person is None:
        if draft.sms:
            return Channel.SMS, Pace.ONCE
        if has_phone_outside_record:
            return Channel.CALL, Pace.ONCE
        # Somebody who is only a name on a list gets a number that begins with `BY_NAME`. They have no receipt with
        # which to look the message up, so a worker visits.
        needs_visit = must_reach or draft.number.startswith(BY_NAME)
        channel = Channel.VISIT if needs_visit else Channel.NONE
        return channel, Pace.ONCE

    phone_on_record, way, pace, has_refused = preferences[draft.person.pk]
    if draft.sms:
        way = Channel.SMS

    # A worker calls instead if the gateway is not configured, or if a message that must reach them has no channel.
    lacks_gateway = way in backends.GATEWAY_SETTINGS and backends.find_channel_backend(way) is None
    if lacks_gateway or (must_reach and way == Channel.NONE):
        way = Channel.CALL

    # `has_refused` says only that some contact consent was withdrawn. Whether that applies to this message's subject,
    # with no valid consent left, takes more queries, and so is checked only for such people.
    may_have_refused = has_refused and way in REMOTE_CHANNELS
    if may_have_refused and draft.person.has_refused_calls(now=now, subject=draft.number):
        way = Channel.VISIT

    # Without a phone number on the record, a worker calls the one known from elsewhere, or else visits.
    if way in {Channel.CALL, Channel.SMS} and not phone_on_record and not draft.sms:
        way = Channel.CALL if has_phone_outside_record else Channel.VISIT

    if way == Channel.SMS and not draft.sms and not is_mobile_number(phone_on_record):
        way = Channel.CALL

    if must_reach:
        pace = Pace.ONCE
    return way, pace


def on_consent_withdrawn(event: ConsentWithdrawn) -> None:
    """Turn a person's pending calls and electronic messages into home visits when contact consent ends."""
    if event.purpose == Purpose.CONTACT:
        pending_notifications = Notification.objects.filter(
            person__uuid=event.person, done_at=None, way__in=REMOTE_CHANNELS
        )
        if event.subject:
            pending_notifications = pending_notifications.filter(number=event.subject)
        delivery_records.expire_gateway_only_notifications(pending_notifications, event.at)
        pending_notifications.update(way=Channel.VISIT, ready_at=event.at)


def queue_notifications(
    *, app: str, about: str, text: str, drafts: Sequence[Addressee], now: datetime, details: MessageDetails = NO_DETAILS
) -> int:
    """Queue one text for each addressee, in the caller's transaction; return how many were queued."""
    messages = [(draft, build_notification(app, draft, about, text, details)) for draft in drafts]
    return len(save_deliverable_notifications(messages, now))


def build_notification(
    app: str, draft: Addressee, about: str, text: str, details: MessageDetails = NO_DETAILS
) -> Notification:
    """Return an unsaved notification for `save_deliverable_notifications`."""
    return Notification(
        app=app,
        number=draft.number,
        about=about,
        person=draft.person,
        place_path=draft.place_path,
        text=text,
        kind=details.kind,
        short=details.short.serialize_fields() if details.short else {},
        link=details.link,
        stale_at=details.until,
    )


def set_notification_channels_and_times(messages: Sequence[tuple[Addressee, Notification]], now: datetime) -> None:
    """Set each notification's channel and send time, without saving; none waits for a digest past its expiry."""
    preferences = _load_contact_preferences(draft for draft, _notification in messages)
    for draft, notification in messages:
        kind = kinds.get_notification_kind(notification.kind)
        is_awaited = kind.on_told is not None  # its app has a hook that waits for the delivery
        must_reach = is_awaited or kind.never_muted
        notification.way, pace = _choose_channel_and_frequency(draft, preferences, now, must_reach=must_reach)
        if kind.at_once:
            pace = Pace.ONCE
        if kind.is_gateway_only and notification.way in MANUAL_CHANNELS:
            notification.way = Channel.NONE

        if notification.way in MANUAL_CHANNELS:
            notification.ready_at = now
        else:
            notification.ready_at = rules.compute_send_time(now, pace, notification.needed_by)


def save_deliverable_notifications(
    messages: Sequence[tuple[Addressee, Notification]], now: datetime
) -> list[Notification]:
    """Set notifications' channels and times, save those whose recipients can and may be reached, return them."""
    set_notification_channels_and_times(messages, now)
    notifications = [notification for _draft, notification in messages if notification.way != Channel.NONE]
    for notification in notifications:
        notification.at = now
    return Notification.objects.bulk_create(notifications)


def _reroute_notifications(messages: Sequence[tuple[Addressee, Notification]], now: datetime) -> None:
    """Save pending notifications with their addressee's person, channel and time; without a channel they lapse."""
    set_notification_channels_and_times(messages, now)
    for draft, notification in messages:
        notification.person = draft.person
        if notification.way == Channel.NONE:
            notification.done_at = now
            notification.outcome = Notification.Outcome.LAPSED

    notifications = [notification for _draft, notification in messages]
    Notification.objects.bulk_update(notifications, ["person", "way", "ready_at", "done_at", "outcome"])


def readdress_pending_notifications(draft: Addressee, *, now: datetime) -> None:
    """Redirect the pending notifications of a register number to the right person and that person's channel."""
    with transaction.atomic():
        pending_notifications = Notification.objects.select_for_update().filter(number=draft.number, done_at=None)
        _reroute_notifications([(draft, notification) for notification in pending_notifications], now)


def _clean_channel_address(person: Person, way: str, address: str) -> str:
    """Return the address to store for a channel; refuse if the person cannot be reached by that channel."""
    clean_address = address.strip()[:120]  # as much as the column holds
    needs_openid = way == Channel.WECHAT and backends.find_wechat_oauth_backend() is not None
    if needs_openid and not backends.OPENID.fullmatch(clean_address):
        # Keep the openid that the person linked earlier, if there is one.
        clean_address = Wish.objects.filter(person=person, way=way).values_list("address", flat=True).first() or ""
        if not backends.OPENID.fullmatch(clean_address):
            raise Refusal(_("使用微信通知须先扫描本页二维码绑定，仅填写微信号无法接收。"))

    if way in {Channel.EMAIL, Channel.WECHAT} and not clean_address:
        raise Refusal(_("请填写邮箱或微信号。"))
    if way in {Channel.CALL, Channel.SMS} and not person.phone:
        raise Refusal(_("档案中没有电话号码，请先补充，或选择上门通知。"))
    if way == Channel.SMS and not is_mobile_number(person.phone):
        raise Refusal(_("档案中的电话是座机，收不到短信。请改为手机号码，或选择电话通知。"))
    return clean_address


def _list_notifications_to_reroute(person: Person, *, is_same_gateway: bool) -> list[Notification]:
    """Return a person's pending notifications, except those that would go back to the gateway where they failed.

    A gateway is a service that sends messages electronically. `is_same_gateway` says that the new preference is such a
    channel, with the same address as before.
    """
    pending = Notification.objects.filter(person=person, done_at=None)
    if not is_same_gateway:
        return list(pending)

    # A message gets `announced_at` when it goes to a gateway. If it fails there, it is turned into a call or a visit.
    failed_at_gateway = Q(announced_at__isnull=False, way__in=MANUAL_CHANNELS)
    return list(pending.exclude(failed_at_gateway))


def _reroute_pending_notifications(person: Person, now: datetime, *, is_same_gateway: bool) -> None:
    """Give a person's pending notifications the channel and time of the new preference; without one they lapse."""
    pending_notifications = _list_notifications_to_reroute(person, is_same_gateway=is_same_gateway)

    messages = [
        (Addressee(notification.number, person, notification.place_path), notification)
        for notification in pending_notifications
    ]
    _reroute_notifications(messages, now)


def set_notification_preference(
    *, person: Person, way: str, address: str, pace: str, by: Viewer, now: datetime
) -> Wish:
    """Set a person's notification channel and frequency, and reroute the pending notifications."""
    if str(person.uuid) != by.person and not by.can("people.edit", person.place_path):
        raise Http404
    if way not in dict(backends.list_available_channels()):
        raise Refusal(_("该通知方式暂未开通，请选择其他方式。"))
    if pace not in Pace.values:
        raise Refusal(_("请选择通知频率。"))
    clean_address = _clean_channel_address(person, way, address)

    with transaction.atomic():
        is_unchanged = Wish.objects.filter(person=person, way=way, address=clean_address).exists()
        is_same_gateway = is_unchanged and way in backends.GATEWAY_SETTINGS
        preference, _created = Wish.objects.update_or_create(
            person=person,
            defaults={"way": way, "address": clean_address, "pace": pace, "set_at": now, "set_by": by.ref},
        )
        _reroute_pending_notifications(person, now, is_same_gateway=is_same_gateway)

    return preference


def switch_to_wechat_notifications(*, person: Person, openid: str, by: Viewer, now: datetime) -> Wish:
    """Notify a person by WeChat from now on, at the same frequency as before."""
    pace = Wish.objects.filter(person=person).values_list("pace", flat=True).first() or Pace.ONCE
    return set_notification_preference(person=person, way=Channel.WECHAT, address=openid, pace=pace, by=by, now=now)


def encode_shown_message_ids(notifications: Iterable[Notification]) -> str:
    """Return the joined short ids of the notifications on a page, so that only those are marked delivered."""
    return "-".join(notification.uuid.hex[:SHORT_ID_LENGTH] for notification in notifications)


def _mark_shown_messages_delivered(
    notifications: QuerySet[Notification], encoded_ids: str, outcome: str, by: Viewer, now: datetime
) -> int:
    """Mark the notifications that a page showed as delivered, even if expired since, but no later ones."""
    short_ids = set(encoded_ids.split("-"))
    undelivered_notifications = notifications.exclude(outcome__in=DELIVERED_OUTCOMES).order_by("pk")
    shown_notifications = [
        notification
        for notification in undelivered_notifications
        if notification.uuid.hex[:SHORT_ID_LENGTH] in short_ids
    ]
    kinds.refresh_notification_wording(shown_notifications, now)
    delivery_records.mark_notifications_delivered(shown_notifications, outcome=outcome, by_ref=by.ref, now=now)
    return len(shown_notifications)


def _record_earlier_delivery(notifications: QuerySet[Notification], day: date, by: Viewer, now: datetime) -> int:
    """Mark the messages that were pending on an earlier day as told on that day, and return how many."""
    pending_ids = list(notifications.filter(done_at=None, at__lt=end_of_day(day)).values_list("pk", flat=True))
    if not pending_ids:
        raise Refusal(_("所选居民的消息都是这一天之后才产生的，请核对日期。"))

    told = Notification.objects.filter(pk__in=pending_ids)
    with transaction.atomic():
        told.update(tries=F("tries") + 1)
        # The apps' hooks start a time to answer. They get the present, or a late entry would cost somebody her seat.
        delivery_records.mark_pending_as_delivered(told, outcome=Notification.Outcome.TOLD, by_ref=by.ref, now=now)
        told_at = Greatest("at", Value(start_of_day(day)))
        told.filter(outcome=Notification.Outcome.TOLD).update(done_at=told_at, done_recorded_at=now)
    return len(pending_ids)


def record_contact_attempt(
    *, numbers: Sequence[str], reached: bool, by: Viewer, now: datetime, said: str = "", on: date | None = None
) -> int:
    """Record a call or visit: mark the recipients' pending messages as delivered, or count a failed try.

    `numbers` identify the recipients, and `reached` says whether the worker spoke to them. `said` holds the ids of
    the messages on the worker's page, from `encode_shown_message_ids`. With it, only those messages are marked, and
    one that came meanwhile stays pending. `on` is the day of the contact, if not today; it cannot cover a message of a
    later day. Return the number of messages that changed.
    """
    shown_ids = said
    manual_notifications = Notification.objects.filter(build_worker_scope_filter(by), way__in=MANUAL_CHANNELS)

    # Find the people behind `numbers`. A message that the worker saw counts even if it has expired since.
    candidates = manual_notifications if shown_ids else manual_notifications.filter(done_at=None)
    person_ids = set(candidates.filter(number__in=numbers).values_list("person", flat=True)) - {None}
    # The same call or visit also covers these people's messages under other numbers.
    covered = manual_notifications.filter(Q(number__in=numbers) | Q(person__in=person_ids))

    if reached and on and on < to_local_date(now):
        return _record_earlier_delivery(covered, on, by, now)

    with transaction.atomic():
        if reached and shown_ids:
            changed_count = _mark_shown_messages_delivered(covered, shown_ids, Notification.Outcome.TOLD, by, now)
        else:
            # The attempt is counted on every pending message. If it succeeded, all of them are then delivered.
            changed_count = covered.filter(done_at=None).update(tries=F("tries") + 1)
            if reached:
                delivery_records.mark_pending_as_delivered(
                    covered, outcome=Notification.Outcome.TOLD, by_ref=by.ref, now=now
                )
            else:  # the time for finding another way starts with the try that asks for one
                covered.filter(done_at=None, tries=rules.MAX_FAILED_CONTACTS).update(ready_at=now)

    if not changed_count:
        raise Http404

    return changed_count


def mark_notifications_read(*, person: Person, said: str, by: Viewer, now: datetime) -> int:
    """Mark messages as read by their recipient online, so that nobody has to pass them on."""
    if str(person.uuid) != by.person:
        raise Http404
    notifications = Notification.objects.filter(build_not_withheld_filter(by), person=person)
    return _mark_shown_messages_delivered(notifications, said, Notification.Outcome.READ, by, now)


def cancel_notifications_about(*, number: str, about: str, now: datetime) -> None:
    """Cancel the pending notifications about one subject for the recipient with this register number."""
    notifications = Notification.objects.filter(number=number, about=about)
    delivery_records.expire_pending_notifications(notifications, now)

    # A text that turns out not to have arrived would come back as a call.
    notifications.filter(receipt_due_at__isnull=False).update(receipt_due_at=None)


def expire_stale_notifications(*, now: datetime) -> int:
    """Expire the pending notifications that are too old or no longer true, and return how many.

    One without an expiry time is too old after a month, unless its app awaits its delivery.
    """
    pending_notifications = Notification.objects.filter(done_at=None)
    is_too_old = Q(stale_at=None, at__lt=now - rules.MAX_PENDING_AGE) & ~Q(kind__in=kinds.list_awaited_kinds())
    stale_notifications = pending_notifications.filter(is_too_old | Q(stale_at__lte=now))
    stale_count = 0
    if stale_notifications.exists():
        stale_count = delivery_records.expire_pending_notifications(stale_notifications, now)

    # Some kinds word their text anew from the present facts. `refresh_notification_wording` returns the messages
    # that still have something to say, and the others are expired.
    rewordable_notifications = list(
        pending_notifications.filter(build_recipient_filter(), kind__in=kinds.list_reworded_kinds())
    )
    current_notifications = kinds.refresh_notification_wording(rewordable_notifications, now)
    outdated_count = delivery_records.expire_outdated_notifications(
        rewordable_notifications, current_notifications, now
    )
    return stale_count + outdated_count
