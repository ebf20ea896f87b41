"""The jobs that send a dispatch in each way that its unit has, and that ask the provider whether the SMS arrived."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timedelta

from django.db.models import QuerySet
from django.utils.translation import gettext_lazy

from mulin.apps.voice.actions.consequences import dispatch_transaction
from mulin.apps.voice.actions.dispatch_proofs import record_delivery
from mulin.apps.voice.models import Dispatch
from mulin.apps.voice.queries.dispatch_messages import build_dispatch_message, compute_message_key
from mulin.apps.voice.queries.dispatches import UnitReach, get_unit_reach, is_matter_urgent
from mulin.apps.voice.rules.state import LIVE
from mulin.core import jobs
from mulin.core.gate import SYSTEM
from mulin.core.jobs.work import JobRun
from mulin.core.notifications import sending
from mulin.core.notifications.failures import Failure
from mulin.core.notifications.models import Channel
from mulin.core.notifications.rules import skip_quiet_hours

SEND_JOB = "voice.dispatch"
RECEIPT_JOB = "voice.dispatch_receipt"
TIME_TO_CONFIRM = timedelta(minutes=30)  # then a message without proof becomes a call
_RETRY_DELAYS = (timedelta(minutes=2), timedelta(minutes=10))  # the failure is a worker's task meanwhile
_RECEIPT_DELAYS = tuple(timedelta(minutes=minutes) for minutes in (1, 4, 20, 95))  # each after the one before


def _enqueue(kind: str, dispatch: Dispatch, *, repeat: int, at: datetime, now: datetime) -> None:
    facts = {"dispatch": dispatch.pk, "attempt": dispatch.attempt, "repeat": repeat}
    jobs.enqueue_job(kind, by=SYSTEM, now=now, facts=facts, at=at)


def _choose_sending_time(dispatch: Dispatch, now: datetime) -> datetime:
    """Return now, or at night the next morning if the matter can wait."""
    morning = skip_quiet_hours(now)
    due = dispatch.matter.due_at
    if morning == now or (due is not None and due <= morning) or is_matter_urgent(dispatch.matter):
        return now
    return morning


def queue_dispatch(dispatch: Dispatch, now: datetime, *, mobile: str = "") -> None:
    """Save a dispatch and queue its messages; without any way to send one, it is a call at once."""
    reach = get_unit_reach(dispatch.unit)
    dispatch.mobile = mobile or reach.mobile
    if not (dispatch.mobile or reach.is_automatic):
        dispatch.call_from = now
        dispatch.save()
        return

    send_at = _choose_sending_time(dispatch, now)
    dispatch.call_from = send_at + TIME_TO_CONFIRM
    dispatch.save()
    _enqueue(SEND_JOB, dispatch, repeat=0, at=send_at, now=now)


def _select_attempt(work: JobRun) -> QuerySet[Dispatch]:
    """Select the job's dispatch, unless it was sent anew, the unit has lost the matter, or the work is over."""
    attempt = Dispatch.objects.filter(pk=work.facts["dispatch"], attempt=work.facts["attempt"])
    return attempt.filter(ended_at=None, matter__phase__in=[*LIVE])


def _send_in_one_way(
    dispatch: Dispatch, way: str, reach: UnitReach, now: datetime, *, may_repeat: bool
) -> Failure | None:
    address = {Channel.SMS.value: dispatch.mobile, Channel.EMAIL.value: reach.email}.get(way, "")
    message = build_dispatch_message(dispatch, way, address, now)
    if not message.whole:  # its receipt would prove nothing
        return Failure.CONTENT

    robot = sending.UnitRobot(dispatch.unit.uuid, reach.robot_url, reach.robot_secret) if way == sending.ROBOT else None
    return sending.send_message(way, replace(message, retry=may_repeat), now=now, robot=robot).failure


def _record_accepted_message(attempt: QuerySet[Dispatch], dispatch: Dispatch, way: str, now: datetime) -> None:
    dispatch.sent_ways = f"{dispatch.sent_ways} {way}".strip()
    attempt.update(sent_ways=dispatch.sent_ways, sent_at=now)
    attempt.filter(failed_way=way).update(failed_way="", failure="")

    if way == sending.ROBOT:  # its answer means that the text stands in the group
        record_delivery(attempt, Dispatch.Proof.ROBOT, now)
    elif way == Channel.SMS and sending.has_sms_receipts():
        _enqueue(RECEIPT_JOB, dispatch, repeat=0, at=now + _RECEIPT_DELAYS[0], now=now)


def send_dispatch(work: JobRun) -> None:
    """Send a dispatch in each way that has not yet worked; a unit that was only rung still needs the link."""
    attempt = _select_attempt(work)
    dispatch = attempt.select_related("unit", "matter__thread", "matter__place").first()
    if dispatch is None:
        return

    now = work.now()
    repeat = work.facts["repeat"]
    reach = get_unit_reach(dispatch.unit)
    addresses = {Channel.SMS.value: dispatch.mobile, Channel.EMAIL.value: reach.email, sending.ROBOT: reach.robot_url}
    ways = [way for way, address in addresses.items() if address and way not in dispatch.sent_ways.split()]
    may_repeat = repeat > 0 or bool(work.cursor.get("begun"))  # the provider is then asked whether it has the message
    with work.step(begun=True):
        pass

    is_worth_retrying = False
    for way in ways:
        with work.keep_lease_alive():
            failure = _send_in_one_way(dispatch, way, reach, now, may_repeat=may_repeat)

        with work.step(), dispatch_transaction(dispatch, now=now):
            if failure is None:
                _record_accepted_message(attempt, dispatch, way, now)
            else:
                attempt.update(failed_way=way, failure=failure)
                is_worth_retrying |= not failure.is_permanent

    if is_worth_retrying and repeat < len(_RETRY_DELAYS):
        with work.step():
            _enqueue(SEND_JOB, dispatch, repeat=repeat + 1, at=now + _RETRY_DELAYS[repeat], now=now)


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
            attempt.update(failed_way=Channel.SMS, failure=receipt.failure)
        elif repeat < len(_RECEIPT_DELAYS):
            _enqueue(RECEIPT_JOB, dispatch, repeat=repeat, at=now + _RECEIPT_DELAYS[repeat], now=now)


def register_dispatch_jobs() -> None:
    jobs.register(SEND_JOB, send_dispatch, title=gettext_lazy("向承办单位发送派单"))
    jobs.register(RECEIPT_JOB, fetch_dispatch_receipt, title=gettext_lazy("查询派单短信是否送达"))
