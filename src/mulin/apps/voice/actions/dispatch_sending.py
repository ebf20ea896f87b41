"""The jobs that send a unit's waiting message in each way that it has, and ask the provider whether the SMS arrived."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timedelta

from django.db.models import QuerySet
from django.utils.translation import gettext_lazy

from mulin.apps.voice.actions.consequences import dispatch_transaction
from mulin.apps.voice.actions.dispatch_proofs import record_delivery
from mulin.apps.voice.actions.dispatch_queueing import RECEIPT_JOB, SEND_JOB, enqueue_dispatch_job
from mulin.apps.voice.models import Dispatch
from mulin.apps.voice.queries.dispatch_messages import build_dispatch_message, compute_message_key
from mulin.apps.voice.queries.dispatches import UnitReach, get_unit_reach, map_dispatch_addresses
from mulin.apps.voice.rules.unit_news import News, drop_outdated_news, parse_news, serialize_news
from mulin.core import jobs
from mulin.core.groups.models import Group
from mulin.core.jobs.work import JobRun
from mulin.core.notifications import sending
from mulin.core.notifications.failures import Failure
from mulin.core.notifications.message import Message
from mulin.core.notifications.models import Channel

_RETRY_DELAYS = (timedelta(minutes=2), timedelta(minutes=10))  # the failure is a worker's task meanwhile
_RECEIPT_DELAYS = tuple(timedelta(minutes=minutes) for minutes in (1, 4, 20, 95))  # each after the one before


def _select_attempt(work: JobRun) -> QuerySet[Dispatch]:
    """Select the job's dispatch, unless a later message has taken the place of this one."""
    return Dispatch.objects.filter(pk=work.facts["dispatch"], attempt=work.facts["attempt"])


def send_to_unit(unit: Group, reach: UnitReach, way: str, message: Message, now: datetime) -> sending.SendResult:
    """Hand a unit's message to the gateway of one way, outside any transaction."""
    if not message.whole:  # its receipt would prove nothing
        return sending.SendResult(Failure.CONTENT)

    robot = sending.UnitRobot(unit.uuid, reach.robot_url, reach.robot_secret) if way == sending.ROBOT else None
    return sending.send_message(way, message, now=now, robot=robot)


def _list_news_to_send(dispatch: Dispatch) -> set[News]:
    facts = dispatch.present_facts
    if facts is None or facts.is_held_back:
        return set()
    return drop_outdated_news(parse_news(dispatch.news), facts)


def _record_possibly_heard(dispatch: Dispatch, news: set[News]) -> None:
    """Note the facts from which a message was worded; whatever has changed meanwhile is news again."""
    this_dispatch = Dispatch.objects.filter(pk=dispatch.pk)
    this_dispatch.update(told_facts=dispatch.facts)
    if dispatch.news_since:
        this_dispatch.update(unproved_news=serialize_news(news - {News.JOB}))


def _record_accepted_message(attempt: QuerySet[Dispatch], dispatch: Dispatch, way: str, now: datetime) -> None:
    dispatch.sent_ways = f"{dispatch.sent_ways} {way}".strip()
    attempt.update(sent_ways=dispatch.sent_ways, sent_at=now)
    attempt.filter(failed_way=way).update(failed_way="", failure="")

    if way == sending.ROBOT:  # its answer means that the text stands in the group
        record_delivery(attempt.filter(facts=dispatch.facts), Dispatch.Proof.ROBOT, now)
    elif way == Channel.SMS and sending.has_sms_receipts():
        enqueue_dispatch_job(RECEIPT_JOB, dispatch, at=now + _RECEIPT_DELAYS[0], now=now)


def send_dispatch(work: JobRun) -> None:
    """Word a unit's message and send it in each way that has not yet worked; one that was rung still gets it."""
    attempt = _select_attempt(work)
    dispatch = attempt.select_related("unit", "matter__thread", "matter__place").first()
    news = _list_news_to_send(dispatch) if dispatch else set()
    if dispatch is None or not news:
        return

    now = work.now()
    repeat = work.facts["repeat"]
    reach = get_unit_reach(dispatch.unit)
    addresses = map_dispatch_addresses(dispatch, reach)
    ways = [way for way in addresses if way not in dispatch.sent_ways.split()]
    may_repeat = repeat > 0 or bool(work.cursor.get("begun"))  # the provider is then asked whether it has the message
    with work.step(begun=True):
        if Channel.SMS in ways:
            attempt.update(mobile=addresses[Channel.SMS])

    is_worth_retrying = False
    for way in ways:
        with work.keep_lease_alive():
            message = build_dispatch_message(dispatch, news, way, addresses[way], now)
            result = send_to_unit(dispatch.unit, reach, way, replace(message, retry=may_repeat), now)

        with work.step(), dispatch_transaction(dispatch, now=now):
            if result.is_accepted and not dispatch.sent_ways:
                _record_possibly_heard(dispatch, news)
            if result.is_accepted:
                _record_accepted_message(attempt, dispatch, way, now)
            else:
                attempt.update(failed_way=way, failure=result.failure)
                is_worth_retrying |= result.is_worth_retrying

    if is_worth_retrying and repeat < len(_RETRY_DELAYS):
        with work.step():
            enqueue_dispatch_job(SEND_JOB, dispatch, repeat=repeat + 1, at=now + _RETRY_DELAYS[repeat], now=now)


def _record_undelivered_sms(attempt: QuerySet[Dispatch], failure: Failure) -> None:
    attempt.update(failed_way=Channel.SMS, failure=failure)
    only_message = attempt.filter(news=News.JOB, sent_ways=Channel.SMS, delivered_at=None)
    only_message.update(told_facts=None)


def fetch_dispatch_receipt(work: JobRun) -> None:
    """Ask whether a dispatch's SMS arrived, and ask again later while that is not known."""
    attempt = _select_attempt(work)
    dispatch = attempt.first()
    if dispatch is None or dispatch.sent_at is None:
        return

    now = work.now()
    key = compute_message_key(dispatch, Channel.SMS)
    with work.keep_lease_alive():
        receipt = sending.fetch_sms_receipt(dispatch.mobile, key, sent_at=dispatch.sent_at, now=now)

    repeat = work.facts["repeat"] + 1
    with work.step(), dispatch_transaction(dispatch, now=now):
        if receipt.is_delivered:
            record_delivery(attempt, Dispatch.Proof.RECEIPT, now)
        elif receipt.failure:
            _record_undelivered_sms(attempt, receipt.failure)
        elif repeat < len(_RECEIPT_DELAYS):
            enqueue_dispatch_job(RECEIPT_JOB, dispatch, repeat=repeat, at=now + _RECEIPT_DELAYS[repeat], now=now)


def register_dispatch_jobs() -> None:
    jobs.register(SEND_JOB, send_dispatch, title=gettext_lazy("向承办单位发送派单"))
    jobs.register(RECEIPT_JOB, fetch_dispatch_receipt, title=gettext_lazy("查询派单短信是否送达"))
