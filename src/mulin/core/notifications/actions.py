"""Actions that create and update notifications. None of them writes a register entry."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import datetime
from functools import cache
from typing import Any, NamedTuple

from django.db import transaction
from django.db.models import F, Q, QuerySet
from django.http import Http404
from django.utils.translation import gettext as _

from mulin.core.events import ConsentWithdrawn
from mulin.core.gate import Viewer
from mulin.core.notifications import backends, delivery_records, kinds, rules
from mulin.core.notifications.models import (
    BY_NAME,
    DELIVERED_OUTCOMES,
    RECIPIENT_NOT_DEPARTED,
    Channel,
    Notification,
    Pace,
    Wish,
)
from mulin.core.notifications.policies import build_not_withheld_filter, build_worker_scope_filter
from mulin.core.notifications.template_fields import ShortMessage
from mulin.core.people import queries as people
from mulin.core.people.models import Person, Purpose
from mulin.core.refusals import Refusal

SHORT_ID_LENGTH = 8  # digits of its uuid that name a message among those of one person
MANUAL_CHANNELS = (Channel.CALL, Channel.VISIT)  # done by people
REMOTE_CHANNELS = (Channel.CALL, *backends.GATEWAY_SETTINGS)


@dataclass(frozen=True)
class Addressee:
    """The recipient of one notification; `phone` says whether a number is known without a resident record."""

    number: str
    person: Person | None
    place_path: str
    phone: bool = False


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
    wish = ("told_by__way", "told_by__pace", "told_by__set_at")
    return Person.with_guests.values_list("pk", "phone", *wish, "consents__purpose", "consents__withdrawn_at")


def _load_contact_preferences(drafts: Iterable[Addressee]) -> dict[int, _ContactPreference]:
    """Load the contact preferences of the registered addressees in one query, keyed by person id."""
    keys = {draft.person.pk for draft in drafts if draft.person}
    found: dict[int, _ContactPreference] = {}
    for key, phone, way, pace, set_at, purpose, withdrawn_at in (
        _get_preferences_queryset().filter(pk__in=keys) if keys else ()
    ):
        refused = bool(purpose == Purpose.CONTACT and withdrawn_at and not (set_at and set_at > withdrawn_at))
        if refused or key not in found:
            found[key] = _ContactPreference(phone, way or Channel.CALL, pace or Pace.ONCE, refused)
    return found


def _choose_channel_and_frequency(
    draft: Addressee, known: dict[int, _ContactPreference], now: datetime, *, awaited: bool = False
) -> tuple[str, str]:
    """Choose an addressee's channel and frequency; a message whose delivery an app awaits is never muted."""
    if draft.person is None:
        sought = awaited or draft.number.startswith(BY_NAME)  # a bare name has no receipt to look it up
        return (Channel.CALL if draft.phone else Channel.VISIT if sought else Channel.NONE), Pace.ONCE
    phone, way, pace, refused = known[draft.person.pk]
    # A worker calls instead if the gateway is not configured, or if an awaited message has no channel.
    if (way in backends.GATEWAY_SETTINGS and backends.find_channel_backend(way) is None) or (
        awaited and way == Channel.NONE
    ):
        way = Channel.CALL
    if (
        way in REMOTE_CHANNELS
        and refused
        and people.has_withdrawn_consent(draft.person, Purpose.CONTACT, now=now, subject=draft.number)
    ):
        way = Channel.VISIT
    if way in {Channel.CALL, Channel.SMS} and not phone:
        way = Channel.CALL if draft.phone else Channel.VISIT
    return way, Pace.ONCE if awaited else pace


def on_consent_withdrawn(event: ConsentWithdrawn) -> None:
    """Turn a person's pending calls and electronic messages into home visits when contact consent ends."""
    if event.purpose == Purpose.CONTACT:
        waiting = Notification.objects.filter(person__uuid=event.person, done_at=None, way__in=REMOTE_CHANNELS)
        if event.subject:
            waiting = waiting.filter(number=event.subject)
        waiting.update(way=Channel.VISIT, ready_at=event.at)


def queue_notifications(
    *, app: str, about: str, text: str, drafts: Sequence[Addressee], now: datetime, details: MessageDetails = NO_DETAILS
) -> int:
    """Queue one text for each addressee, in the caller's transaction; return how many were queued."""
    return len(
        save_deliverable_notifications(
            [(draft, build_notification(app, draft, about, text, details)) for draft in drafts], now
        )
    )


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
    known = _load_contact_preferences(draft for draft, _row in messages)
    for draft, row in messages:
        kind = kinds.get_notification_kind(row.kind)
        row.way, pace = _choose_channel_and_frequency(draft, known, now, awaited=kind.on_told is not None)
        pace = Pace.ONCE if kind.at_once else pace
        row.ready_at = now if row.way in MANUAL_CHANNELS else rules.compute_send_time(now, pace, row.needed_by)


def save_deliverable_notifications(
    messages: Sequence[tuple[Addressee, Notification]], now: datetime
) -> list[Notification]:
    """Set notifications' channels and times, save those whose recipients can and may be reached, return them."""
    set_notification_channels_and_times(messages, now)
    rows = [row for _draft, row in messages if row.way != Channel.NONE]
    for row in rows:
        row.at = now
    return Notification.objects.bulk_create(rows)


def readdress_pending_notifications(draft: Addressee, *, now: datetime) -> None:
    """Redirect the pending notifications of a register number to the right person and that person's channel."""
    waiting = Notification.objects.filter(number=draft.number, done_at=None)
    way, pace = _choose_channel_and_frequency(draft, _load_contact_preferences([draft]), now)
    if way == Channel.NONE:
        waiting.update(person=draft.person, done_at=now, outcome=Notification.Outcome.LAPSED)
    else:
        waiting.update(
            person=draft.person, way=way, ready_at=now if way in MANUAL_CHANNELS else rules.compute_send_time(now, pace)
        )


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
    kept = address.strip()[:120]
    if way == Channel.WECHAT and backends.find_wechat_oauth_backend() and not backends.OPENID.fullmatch(kept):
        kept = Wish.objects.filter(person=person, way=way).values_list("address", flat=True).first() or ""
        if not backends.OPENID.fullmatch(kept):
            raise Refusal(_("使用微信通知须先扫描本页二维码绑定，仅填写微信号无法接收。"))
    if way in {Channel.EMAIL, Channel.WECHAT} and not kept:
        raise Refusal(_("请填写邮箱或微信号。"))
    if way in {Channel.CALL, Channel.SMS} and not person.phone:
        raise Refusal(_("档案中没有电话号码，请先补充，或选择上门通知。"))
    with transaction.atomic():
        unchanged = (
            Wish.objects.filter(person=person, way=way, address=kept).exists() and way in backends.GATEWAY_SETTINGS
        )
        row, _made = Wish.objects.update_or_create(
            person=person,
            defaults={"way": way, "address": kept, "pace": pace, "set_at": now, "set_by": by.ref},
        )
        hers = Notification.objects.filter(person=person, done_at=None)
        # what this gateway could not carry stays with the workers
        waiting = list(hers.exclude(way__in=MANUAL_CHANNELS, announced_at__isnull=False) if unchanged else hers)
        set_notification_channels_and_times(
            [(Addressee(one.number, person, one.place_path), one) for one in waiting], now
        )
        for one in waiting:
            if one.way == Channel.NONE:
                one.done_at = now
                one.outcome = Notification.Outcome.LAPSED
        Notification.objects.bulk_update(waiting, ["way", "ready_at", "done_at", "outcome"])
    return row


def switch_to_wechat_notifications(*, person: Person, openid: str, by: Viewer, now: datetime) -> Wish:
    """Notify a person by WeChat from now on, at the same frequency as before."""
    pace = Wish.objects.filter(person=person).values_list("pace", flat=True).first() or Pace.ONCE
    return set_notification_preference(person=person, way=Channel.WECHAT, address=openid, pace=pace, by=by, now=now)


def encode_shown_message_ids(rows: Iterable[Notification]) -> str:
    """Return the joined short ids of the notifications on a page, so that only those are marked delivered."""
    return "-".join(row.uuid.hex[:SHORT_ID_LENGTH] for row in rows)


def _mark_shown_messages_delivered(
    rows: QuerySet[Notification], said: str, outcome: str, by: Viewer, now: datetime
) -> int:
    """Mark the notifications that a page showed as delivered, even if expired since, but no later ones."""
    names = set(said.split("-"))
    unheard = rows.exclude(outcome__in=DELIVERED_OUTCOMES).order_by("pk")
    shown = [row for row in unheard if row.uuid.hex[:SHORT_ID_LENGTH] in names]
    kinds.refresh_notification_wording(shown, now)
    delivery_records.mark_notifications_delivered(shown, outcome=outcome, by_ref=by.ref, now=now)
    return len(shown)


def record_contact_attempt(*, numbers: Sequence[str], reached: bool, by: Viewer, now: datetime, said: str = "") -> int:
    """Record a call or visit: mark the recipients' pending messages as delivered, or count a failed try.

    With `said`, only the messages that the worker saw are marked; one that came meanwhile stays pending.
    """
    listed = Notification.objects.filter(build_worker_scope_filter(by), way__in=MANUAL_CHANNELS)
    named = (listed if said else listed.filter(done_at=None)).filter(number__in=numbers)
    hers = listed.filter(Q(number__in=numbers) | Q(person__in=set(named.values_list("person", flat=True)) - {None}))
    with transaction.atomic():
        if reached and said:
            changed = _mark_shown_messages_delivered(hers, said, Notification.Outcome.TOLD, by, now)
        else:
            changed = hers.filter(done_at=None).update(tries=F("tries") + 1)
            if reached:
                delivery_records.mark_pending_as_delivered(
                    hers, outcome=Notification.Outcome.TOLD, by_ref=by.ref, now=now
                )
    if not changed:
        raise Http404
    return changed


def mark_notifications_read(*, person: Person, said: str, by: Viewer, now: datetime) -> int:
    """Mark messages as read by their recipient online, so that nobody has to pass them on."""
    if str(person.uuid) != by.person:
        raise Http404
    rows = Notification.objects.filter(build_not_withheld_filter(by), person=person)
    return _mark_shown_messages_delivered(rows, said, Notification.Outcome.READ, by, now)


def close_pending_notifications(*, number: str, by: Viewer, now: datetime) -> None:
    """Mark the pending notifications for a register number as delivered, as the recipient has already acted."""
    rows = Notification.objects.filter(number=number)
    delivery_records.mark_pending_as_delivered(rows, outcome=Notification.Outcome.TOLD, by_ref=by.ref, now=now)


def cancel_notifications_about(*, number: str, about: str, now: datetime) -> None:
    """Cancel the pending notifications about one subject for the recipient with this register number."""
    delivery_records.expire_pending_notifications(Notification.objects.filter(number=number, about=about), now)


def expire_stale_notifications(*, now: datetime) -> int:
    """Expire stale notifications; one without an expiry lapses after a month unless its app awaits it."""
    waiting = Notification.objects.filter(done_at=None)
    old = Q(stale_at=None, at__lt=now - rules.MAX_PENDING_AGE) & ~Q(kind__in=kinds.list_awaited_kinds())
    rows = waiting.filter(old | Q(stale_at__lte=now))
    dropped = delivery_records.expire_pending_notifications(rows, now) if rows.exists() else 0
    reworded = list(waiting.filter(RECIPIENT_NOT_DEPARTED, kind__in=kinds.list_reworded_kinds()))
    return dropped + delivery_records.expire_outdated_notifications(
        reworded, kinds.refresh_notification_wording(reworded, now), now
    )
