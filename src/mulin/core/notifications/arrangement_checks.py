"""The registry of promised appointments and services, and the check that each can be kept. See docs/deadlines.md.

People are sent a warning when an obstacle appears, and an all-clear when the warning no longer applies. These fields
of a `Notification` matter here:

- `at` is when it was queued, and `announced_at` when it was handed to a gateway, which may or may not have sent it.
- `done_at` is None while it is pending. After that, `outcome` says whether it was delivered or has lapsed.
- `number` identifies the recipient, for example by their report's register number, even if there is no `person`.
"""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import dataclass, field, replace
from datetime import date, datetime, timedelta
from operator import attrgetter
from uuid import UUID

from django.db import transaction
from django.db.models import Model, Q, QuerySet, TextField, Value
from django.db.models.functions import Concat
from django.http import Http404
from django.urls import reverse
from django.utils.functional import Promise

from mulin.core import gate
from mulin.core.dates import to_local_date
from mulin.core.gate import Viewer
from mulin.core.notifications import actions, delivery_records, direct_recipients, kinds, private_notices
from mulin.core.notifications.actions import Addressee, MessageDetails
from mulin.core.notifications.kinds import MessageWording
from mulin.core.notifications.models import DATE_KIND_PREFIX, DELIVERED_OUTCOMES, Notification, Setback
from mulin.core.notifications.template_fields import ShortMessage, TemplateKind
from mulin.core.people.models import Person
from mulin.core.records import tasks
from mulin.core.registry import Registry

Cause = Setback.Cause
DependencyKey = tuple[type[Model], int | None]  # a model and a primary key
SETBACK_KIND = kinds.NotificationKind("setback", at_once=True)
TIME_TO_HANDLE = timedelta(days=2)
_UUID_BYTES = 16
_MAX_TITLE_LENGTH = 200  # that of `Setback.title`


@dataclass(frozen=True)
class Obstacle:
    """The reason why a promised appointment cannot be kept.

    An obstacle without a `warning` is a task for staff that residents need not worry about. For their messages it is
    the same as no obstacle, so anybody who was warned earlier gets the all-clear.
    """

    cause: Cause
    warning: MessageWording | None = None


@dataclass(frozen=True, kw_only=True)
class Arrangement:
    """An upcoming appointment or service that people were promised.

    `title` and `detail` are shown to whoever changes what it `rests_on`, so they name no resident. `url` is
    the staff page on which it is fixed. `people` is called only when there is or was an obstacle. Those who
    got a warning get the `all_clear` when it holds again, or the one in `all_clear_after` for its cause.
    `link` is the path of the page to which the residents' messages link, such as the activity's. It must be that of
    the messages about its date: whoever gets one of those after the warning is warned again.
    `others` are warned like `people`: addressees without a person's record, each with the app that knows them.
    """

    key: str
    title: str
    day: date
    place_path: str
    url: str
    rests_on: Collection[DependencyKey]
    detail: str | Promise = ""
    obstacle: Obstacle | None = None
    people: Callable[[], Iterable[Person]] = tuple
    others: Callable[[], Iterable[tuple[str, Addressee]]] = tuple
    all_clear: MessageWording | None = None
    all_clear_after: Mapping[str, MessageWording] = field(default_factory=dict)
    link: str = ""


@dataclass(frozen=True)
class ArrangementWatch:
    """An app's provider of appointments to check; a blocked one is a task for staff with permission `verb`.

    `list_arrangements(now)` only reads, in a fixed number of queries.
    """

    name: str
    title: str | Promise
    verb: str
    list_arrangements: Callable[[datetime], Iterable[Arrangement]]


_watches: Registry[str, ArrangementWatch] = Registry()


def register(watch: ArrangementWatch) -> None:
    """Register an app's promised appointments and services, to be checked for obstacles, in `AppConfig.ready`."""
    _watches.add(watch.name, watch)
    kinds.register(SETBACK_KIND)
    tasks.register(
        tasks.TaskType(
            name=watch.name,
            title=watch.title,
            verb=watch.verb,
            rows=lambda viewer, _now: Setback.objects.filter(
                viewer.build_scope_filter(watch.verb), watch=watch.name, handled_at=None
            ),
            day="due_on",
            # A task has one text, so the cause's code is put in front of the title, and `refine` takes it apart again.
            text=Concat("cause", Value(" "), "title", output_field=TextField()),
            refine=_add_obstacle_cause_to_task,
            key="uuid",
            url=lambda key: reverse("notifications:setback", args=[UUID(key)]),
            covers=("notifications.Setback.due_on",),
            icon="triangle-alert",
        )
    )


def _add_obstacle_cause_to_task(task: tasks.Task, _today: date) -> tasks.Task:
    cause, _space, title = task.text.partition(" ")
    return replace(task, text=f"{title} · {Cause(cause).label}")


class SetbackPolicy:
    """Access to blocked appointments (setbacks): open to staff with the app's chosen permission at the place."""

    def visible(self, rows: QuerySet[Setback], viewer: Viewer, purpose: str) -> QuerySet[Setback]:
        is_permitted = Q(pk__in=[])  # matches nothing until a watch is added
        for watch in _watches.values():
            is_permitted |= Q(viewer.build_scope_filter(watch.verb), watch=watch.name)
        return rows.filter(is_permitted)

    def may(self, viewer: Viewer, verb: str, row: Setback) -> bool:
        return row.watch in _watches and viewer.can(_watches[row.watch].verb, row.place_path)


def register_setback_policy() -> None:
    gate.register(Setback, SetbackPolicy())


def get_dependency_key(row: Model) -> DependencyKey:
    """Return a row's model and primary key, the form in which an appointment lists the rows it depends on."""
    return type(row), row.pk


def format_setback_reference(key: str) -> str:
    """Return the reference under which people are notified that an appointment cannot be kept."""
    digest = hashlib.sha256(key.encode()).digest()
    return private_notices.format_arrangement_reference("BG", UUID(bytes=digest[:_UUID_BYTES]))


def build_opening_hours_obstacle(title: str, room: str) -> Obstacle:
    """Return the obstacle that a room is closed at the booked time; its warning has no date, so is sent once."""
    text = f"“{title}”：{room}的开放时间有调整，原定时间可能不开放。前往前请先致电社区。"
    return Obstacle(Cause.ROOM_HOURS, MessageWording(text, ShortMessage("场地可能不开放，请先致电社区", title=title)))


def build_opening_hours_all_clear(title: str, room: str) -> dict[str, MessageWording]:
    """Return the message that lifts an opening-hours warning; it avoids "as usual", as the date may have moved."""
    text = f"“{title}”：{room}届时开放，请按最新通知的时间前往。"
    return {Cause.ROOM_HOURS: MessageWording(text, ShortMessage("场地开放，请按最新通知前往", title=title))}


def list_all_arrangements(now: datetime) -> list[tuple[ArrangementWatch, Arrangement]]:
    """Return the upcoming appointments and services promised by every app, soonest first."""

    def get_sort_key(pair: tuple[ArrangementWatch, Arrangement]) -> tuple[date, str, str]:
        _watch, arrangement = pair
        return arrangement.day, arrangement.title, arrangement.key

    pairs = [(watch, arrangement) for watch in _watches.values() for arrangement in watch.list_arrangements(now)]
    return sorted(pairs, key=get_sort_key)


def list_dependent_arrangements(rows: Iterable[Model], now: datetime) -> list[tuple[ArrangementWatch, Arrangement]]:
    """Return the promised appointments and services that depend on any of the given database rows."""
    dependency_keys = {get_dependency_key(row) for row in rows}
    return [
        (watch, arrangement)
        for watch, arrangement in list_all_arrangements(now)
        if not dependency_keys.isdisjoint(arrangement.rests_on)
    ]


def check_arrangements(*, now: datetime, only: str = "", on: Model | None = None) -> list[Setback]:
    """Check that each promised appointment can be kept; update setbacks, notify people, return new setbacks.

    An action narrows it to `only` one watch and to what depends `on` the row it changed. It writes only what
    differs, so it is safe to repeat.
    """
    watches = [_watches[only]] if only else _watches.values()
    new_setbacks = []
    for watch in watches:
        unmatched_setbacks = {setback.key: setback for setback in Setback.objects.filter(watch=watch.name)}
        for arrangement in watch.list_arrangements(now):
            setback = unmatched_setbacks.pop(arrangement.key, None)
            if not (setback or arrangement.obstacle):
                continue
            if on is not None and get_dependency_key(on) not in arrangement.rests_on:
                continue

            new_setback = _refresh_setback(watch, arrangement, setback, now)
            if new_setback:
                new_setbacks.append(new_setback)

        # The remaining arrangements are over, cancelled or moved; their own app has told people so.
        if unmatched_setbacks and on is None:
            references = [format_setback_reference(key) for key in unmatched_setbacks]
            with transaction.atomic():
                private_notices.cancel_pending_private_notices(references, now=now)
                Setback.objects.filter(pk__in=[setback.pk for setback in unmatched_setbacks.values()]).delete()

    return new_setbacks


def _refresh_setback(
    watch: ArrangementWatch, arrangement: Arrangement, setback: Setback | None, now: datetime
) -> Setback | None:
    """Bring an appointment's setback up to date, and return it if its obstacle is new."""
    obstacle = arrangement.obstacle
    is_new = obstacle is not None and (setback is None or setback.cause != obstacle.cause)

    # Compare before opening a transaction, so that an unchanged setback takes no lock.
    if is_new or (setback and _is_setback_outdated(setback, arrangement)):
        with transaction.atomic():
            setback = _sync_setback_row(watch, arrangement, now)

    return setback if is_new else None


def _build_setback_columns(arrangement: Arrangement) -> dict[str, str]:
    return {
        "title": arrangement.title[:_MAX_TITLE_LENGTH],
        "url": arrangement.url,
        "place_path": arrangement.place_path,
    }


def _is_setback_outdated(setback: Setback, arrangement: Arrangement) -> bool:
    has_changed = any(getattr(setback, name) != value for name, value in _build_setback_columns(arrangement).items())
    if arrangement.obstacle is None or has_changed:
        return True

    outdated_ids, missing_messages = _diff_setback_messages(setback, arrangement)
    return bool(outdated_ids or missing_messages)


def _sync_setback_row(watch: ArrangementWatch, arrangement: Arrangement, now: datetime) -> Setback | None:
    """Create, update or delete a blocked appointment's row; its lock serialises requests and the scheduler."""
    locked_setbacks = Setback.objects.select_for_update()
    today = to_local_date(now)
    if arrangement.obstacle is None:
        setback = locked_setbacks.filter(watch=watch.name, key=arrangement.key).first()
        if setback:
            _sync_setback_messages(setback, arrangement, now)
            setback.delete()
        return None

    handle_by = min(arrangement.day, today + TIME_TO_HANDLE)
    obstacle_columns = {
        "cause": arrangement.obstacle.cause,
        "due_on": max(today, handle_by),
        "handled_at": None,
    }
    setback, _created = locked_setbacks.get_or_create(
        watch=watch.name,
        key=arrangement.key,
        defaults={**obstacle_columns, **_build_setback_columns(arrangement), "since": now},
    )

    changes: dict[str, object] = {**_build_setback_columns(arrangement)}
    if setback.cause != arrangement.obstacle.cause:
        changes.update(obstacle_columns)
    for name, value in changes.items():
        setattr(setback, name, value)

    setback.save()
    _sync_setback_messages(setback, arrangement, now)
    return setback


def _get_recipient_key(message: Notification) -> int | str:
    return message.person_id or message.number


def _list_people_invited_after_warning(warnings: list[Notification], link: str) -> set[int | str]:
    """Return the people who were sent an event's date after a warning about it, and may think it is lifted.

    Warnings and date messages are stored under different references (`about`). What they share is `link`, the path of
    the page to which they point, so that is how the date messages are found.
    """
    warned_at = {_get_recipient_key(message): message.done_at for message in warnings if message.done_at}
    person_ids = {warning.person_id for warning in warnings}
    numbers = {warning.number for warning in warnings}
    is_to_warned_people = Q(person__in=person_ids) | Q(number__in=numbers)

    # A message gives the date if `appointments` wrote it, which its kind shows, or if its short version (the JSON
    # field `short`) uses the template that announces a date.
    gives_date = Q(kind__startswith=DATE_KIND_PREFIX) | Q(short__form=TemplateKind.DATE.value)
    delivered = Notification.objects.filter(is_to_warned_people, link=link, outcome__in=DELIVERED_OUTCOMES)
    date_messages = delivered.filter(gives_date)

    invited_keys: set[int | str] = set()
    for person_id, number, delivered_at in date_messages.values_list("person", "number", "done_at"):
        key = person_id or number
        if delivered_at and key in warned_at and delivered_at > warned_at[key]:
            invited_keys.add(key)
    return invited_keys


def _list_setback_addressees(arrangement: Arrangement, *, is_warning: bool) -> list[tuple[str, Addressee]]:
    """Return everybody to notify about an appointment, each with their app; those who have left get no warning."""
    people = [person for person in arrangement.people() if not (is_warning and person.has_stopped_taking_part)]
    people.sort(key=attrgetter("pk"))
    addressees = [(direct_recipients.APP, direct_recipients.build_person_addressee(person)) for person in people]
    addressees.extend(arrangement.others())
    return addressees


def _map_texts_known_before_warning(messages: list[Notification], link: str) -> dict[int | str, str]:
    """Return, by recipient, the last text that was delivered to them, to decide who must still be warned.

    Somebody who was sent the event's date after their warning may think that it is lifted. They are left out, so that
    they are warned again.
    """
    delivered = [message for message in messages if message.outcome in DELIVERED_OUTCOMES]
    known_texts = {_get_recipient_key(message): message.text for message in delivered}
    if known_texts and link:
        for key in _list_people_invited_after_warning(delivered, link):
            del known_texts[key]
    return known_texts


def _map_texts_known_before_all_clear(messages: list[Notification], all_clear_text: str) -> dict[int | str, str]:
    """Return, by recipient, the last text that may have reached them, to decide who is owed the all-clear.

    Nobody must be left believing a warning. A warning therefore counts as soon as it was handed to a gateway, whereas
    the all-clear counts only once it was delivered.
    """
    known_texts = {}
    for message in messages:
        is_warning = message.text != all_clear_text  # `messages` holds nothing but warnings and all-clears
        was_attempted = message.announced_at is not None
        if message.outcome in DELIVERED_OUTCOMES or (is_warning and was_attempted):
            known_texts[_get_recipient_key(message)] = message.text
    return known_texts


def _build_owed_messages(
    arrangement: Arrangement, wording: MessageWording | None, messages: list[Notification], *, is_warning: bool
) -> dict[int | str, tuple[Addressee, Notification]]:
    """Return an unsaved message, by recipient, for everybody who still has to hear `wording`.

    `wording` is the warning or the all-clear, or None if the arrangement has no all-clear. `messages` are the earlier
    notifications about the arrangement, oldest first, and show who has heard it already.
    """
    if wording is None:
        return {}

    if is_warning:
        known_texts = _map_texts_known_before_warning(messages, arrangement.link)
    else:
        known_texts = _map_texts_known_before_all_clear(messages, wording.text)
    about = format_setback_reference(arrangement.key)
    addressees = _list_setback_addressees(arrangement, is_warning=is_warning)
    details = MessageDetails(kind=SETBACK_KIND.name, short=wording.short, link=arrangement.link)

    owed_messages = {}
    for app, draft in addressees:
        new_message = actions.build_notification(app, draft, about, wording.text, details)
        key = _get_recipient_key(new_message)
        is_concerned = is_warning or key in known_texts  # an all-clear goes only to those who may have been warned
        if is_concerned and known_texts.get(key) != wording.text:
            owed_messages[key] = draft, new_message
    return owed_messages


def _match_pending_messages(
    pending_messages: list[Notification], owed_messages: dict[int | str, tuple[Addressee, Notification]], text: str
) -> tuple[list[int], list[tuple[Addressee, Notification]]]:
    """Return the ids of the pending messages to withdraw, and the owed messages that still have to be queued.

    A pending message is kept if its recipient is owed `text` and it says just that. Then no new one is needed.
    """
    missing_messages = dict(owed_messages)
    outdated_ids = []
    for message in pending_messages:
        key = _get_recipient_key(message)
        if key in missing_messages and message.text == text:
            del missing_messages[key]
        else:
            outdated_ids.append(message.pk)
    return outdated_ids, list(missing_messages.values())


def _diff_setback_messages(
    setback: Setback, arrangement: Arrangement
) -> tuple[list[int], list[tuple[Addressee, Notification]]]:
    """Return the ids of an arrangement's pending messages that are no longer true, and the missing messages, unsaved.

    While there is a warning, everybody concerned is owed it. Otherwise those who were warned are owed the all-clear.
    If the arrangement has no all-clear, nothing is owed and every pending message is withdrawn.
    """
    messages = list(Notification.objects.filter(about=format_setback_reference(arrangement.key)).order_by("pk"))
    pending_messages = [message for message in messages if message.done_at is None]

    warning = arrangement.obstacle.warning if arrangement.obstacle else None
    if warning:
        # An arrangement can be blocked more than once, and each time people are warned anew. Finished messages from
        # before this setback began are therefore ignored.
        recent_messages = [message for message in messages if message.done_at is None or message.at >= setback.since]
        owed_warnings = _build_owed_messages(arrangement, warning, recent_messages, is_warning=True)
        return _match_pending_messages(pending_messages, owed_warnings, warning.text)

    if not messages:  # nobody was ever warned
        return [], []

    all_clear = arrangement.all_clear_after.get(setback.cause, arrangement.all_clear)
    owed_all_clears = _build_owed_messages(arrangement, all_clear, messages, is_warning=False)
    return _match_pending_messages(pending_messages, owed_all_clears, all_clear.text if all_clear else "")


def _sync_setback_messages(setback: Setback, arrangement: Arrangement, now: datetime) -> None:
    outdated_ids, missing_messages = _diff_setback_messages(setback, arrangement)
    delivery_records.expire_pending_notifications(Notification.objects.filter(pk__in=outdated_ids), now)
    if missing_messages:
        actions.save_deliverable_notifications(missing_messages, now)


def mark_setback_handled(*, setback: Setback, by: Viewer, now: datetime) -> None:
    """Take a blocked appointment off the task list although its cause remains; a new cause brings it back."""
    if not gate.has_permission(by, "handle", setback):
        raise Http404
    Setback.objects.filter(pk=setback.pk, handled_at=None).update(handled_at=now)
