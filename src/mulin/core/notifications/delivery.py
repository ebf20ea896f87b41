"""The job that sends notifications through gateways; what they cannot send in full goes to a worker."""

from __future__ import annotations

import logging
from datetime import datetime

from django.db.models import QuerySet
from django.utils.translation import gettext_lazy as _

from mulin.core import jobs
from mulin.core.gate import SYSTEM
from mulin.core.jobs.work import Work
from mulin.core.notifications import confidential, hearing, kinds, ports, rules
from mulin.core.notifications.actions import LISTED
from mulin.core.notifications.message import Message, RefusedError, UndeliverableError, compose, conceal
from mulin.core.notifications.models import HERE, Notification, Way, Wish
from mulin.core.notifications.ports import PORTS, TemplatePort, port

NAME = "notifications.deliver"
MOST = 200
TRIES = 5
log = logging.getLogger(__name__)


def ask_when_ready(now: datetime) -> None:
    """Enqueue the delivery job if a message is ready outside quiet hours; at most one job a minute."""
    if rules.awake(now) == now and _waiting().filter(ready_at__lte=now).exists():
        jobs.ask(NAME, by=SYSTEM, now=now, key=f"{NAME}:{now:%Y-%m-%dT%H:%M}")


def _waiting() -> QuerySet[Notification]:
    return Notification.objects.filter(HERE, done_at=None, way__in=list(PORTS))


def _address(row: Notification) -> str:
    person = row.person
    if person is None:
        return ""
    if row.way == Way.SMS:
        return person.phone
    return Wish.objects.filter(person=person).values_list("address", flat=True).first() or ""


def _messages(rows: list[Notification]) -> list[list[Notification]]:
    """Group notifications sent together: by person, and by subject too if templated or confidential."""
    templated = {way for way in PORTS if isinstance(port(way), TemplatePort)}
    secret = confidential.find_confidential({row.about for row in rows if row.way == Way.SMS})
    groups: dict[object, list[Notification]] = {}
    for row in rows:
        subject = (row.about or row.pk) if row.way in templated or row.about in secret else None
        groups.setdefault((row.person_id, row.way, subject), []).append(row)
    return list(groups.values())


def deliver(work: Work) -> None:
    """Send the ready notifications, one per job step; after a crash the gateway gets the same key again."""
    ready = _waiting().filter(ready_at__lte=work.now())
    groups = _messages(list(ready.select_related("person").order_by("person", "way", "pk")[:MOST]))
    for done, group in enumerate(groups, start=1):
        with work.step(done=done, size=len(groups)):
            now = work.now()
            claimed = _claim(group, now)
        if claimed:  # outside the transaction: a slow provider must not hold SQLite's one write lock
            _send(claimed, now)


def _claim(group: list[Notification], now: datetime) -> list[Notification]:
    """Count a try and schedule the next, so that no other job worker takes the rows and a crash loses none."""
    if rules.awake(now) != now:
        return []
    # read again: what the person withdrew meanwhile, or wants by another way, is not sent
    hers = _waiting().filter(person=group[0].person_id, way=group[0].way, about__in={row.about for row in group})
    fresh = list(hers.order_by("pk").select_for_update(of=("self",)).select_related("person"))
    wanted = {row.pk for row in group}
    # Earlier news of the same subject goes along, so that it cannot arrive after what has overtaken it.
    last = {row.about: row.pk for row in fresh if row.pk in wanted and row.ready_at <= now}
    due = [row for row in fresh if row.pk <= last.get(row.about, 0)]
    rows = kinds.reword(due, now)
    hearing.drop_stale(due, rows, now)
    for row in rows:
        row.tries += 1
        row.ready_at = rules.again(now, row.tries)
    Notification.objects.bulk_update(rows, ["tries", "ready_at"])
    Notification.objects.filter(pk__in=[row.pk for row in rows]).update(announced_at=now)
    return rows


def _plan(rows: list[Notification], gateway: ports.Port | None) -> list[tuple[list[Notification], Message]]:
    """Compose one message for all rows, or one for each if only that carries them in full."""
    to = _address(rows[0])
    message = compose(rows, to)
    # Confidential content never goes by SMS. The concealed message is not whole, so a worker follows up.
    if rows[0].way == Way.SMS and confidential.find_confidential({row.about for row in rows}):
        return [(rows, ports.fit(gateway, conceal(message)))]
    together = ports.fit(gateway, message)
    if not together.whole and len(rows) > 1:
        apart = [([row], ports.fit(gateway, compose([row], to))) for row in rows]
        if all(one.whole for _rows, one in apart):
            return apart
    return [(rows, together)]


def _select(rows: list[Notification]) -> QuerySet[Notification]:
    return Notification.objects.filter(pk__in=[row.pk for row in rows], person=rows[0].person, done_at=None)


def _give_to_worker(rows: list[Notification], now: datetime) -> None:
    if rows:
        person = rows[0].person
        way = Way.CALL if person and person.phone else Way.VISIT
        _select(rows).filter(way=rows[0].way).update(way=way, ready_at=now, tries=0)


def _send(group: list[Notification], now: datetime) -> None:
    gateway, unsent = port(group[0].way), list(group)
    try:
        for rows, message in _plan(group, gateway):
            ports.hand_over(gateway, message)
            unsent = unsent[len(rows) :]
            _settle(rows, message, now)
    except Exception as fault:  # whatever a gateway raises, the others are still sent and this person is still told
        log.warning("a message was not sent", exc_info=True, extra={"event": "gateway.failed", "kind": group[0].way})
        if isinstance(fault, RefusedError | ConnectionRefusedError):
            Notification.objects.bulk_update(unsent, ["announced_at"])  # as it was before this try
        final = isinstance(fault, UndeliverableError)
        if any(final or row.tries >= TRIES or rules.too_late(row.ready_at, row.needed_by) for row in unsent):
            _give_to_worker(unsent, now)


def _settle(rows: list[Notification], message: Message, now: datetime) -> None:
    """Mark rows as sent; those cut short, or with older news still on a worker's list, go to the worker."""
    listed = Notification.objects.filter(person=rows[0].person_id, done_at=None, way__in=LISTED, pk__lt=rows[-1].pk)
    behind = set(listed.values_list("about", flat=True))
    sent = [row for row in rows if message.whole and row.about not in behind]
    _give_to_worker([row for row in rows if row not in sent], now)
    if sent:
        _select(sent).update(ready_at=now)
        hearing.record_heard(sent, outcome=Notification.Outcome.SENT, by_ref=SYSTEM.ref, now=now)


def register() -> None:
    jobs.register(NAME, deliver, title=_("把进展发给居民"))
