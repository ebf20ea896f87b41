"""The messages about an urgent report: to the duty worker at once, to the secretary if nobody takes it.

They go straight to the gateways, also at night. They name the kind of danger and the number, never the words.
"""

from __future__ import annotations

import hashlib
import logging
from dataclasses import replace
from datetime import datetime

from django.db import transaction
from django.utils.translation import gettext_lazy, override

from mulin.apps.voice.attention_tasks import is_danger_task_claimed
from mulin.apps.voice.models import Voice
from mulin.apps.voice.queries.emergency_phones import DUTY, SECRETARY, Recipient, list_alarm_recipients
from mulin.apps.voice.queries.urgency import TIME_TO_TAKE
from mulin.core import jobs
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.jobs.work import JobRun
from mulin.core.notifications import backends
from mulin.core.notifications.message import Message, UndeliverableError, build_text_message
from mulin.core.notifications.template_fields import ShortMessage
from mulin.core.places.queries import find_community_of_path, get_duty_phone

JOB = "voice.danger_alarm"
log = logging.getLogger(__name__)


def queue_danger_alarm(voice: Voice, whom: str, now: datetime) -> None:
    """Queue the message about an urgent report to its place's duty worker or secretary."""
    jobs.enqueue_job(JOB, by=SYSTEM, now=now, facts={"voice": voice.pk, "to_secretary": whom == SECRETARY})


def _build_alarm_message(voice: Voice, whom: str, recipient: Recipient, now: datetime) -> Message:
    number = voice.thread.number
    community = find_community_of_path(voice.place_path)
    community_name = community.name if community else ""
    minutes = TIME_TO_TAKE.seconds // 60
    with override("zh-hans"):
        title = f"紧急诉求（{voice.danger_label}）"
    news = "请立即打开待办处置" if whom == DUTY else f"{minutes}分钟无人接手，请立即安排"

    # A retried job gives the same message the same key.
    alarm_identity = f"{voice.uuid} {voice.danger_since} {whom} {recipient.address}"
    key = hashlib.sha256(alarm_identity.encode()).hexdigest()[:32]
    text = f"{community_name}{title}：{news}。（{number}）"
    message = build_text_message(recipient.address, text, key, now, ShortMessage(news, title=title))
    variables = {"community": community_name, "phone": get_duty_phone(community), "number": number}
    return replace(message, variables={**message.variables, **variables})


def send_danger_alarm(work: JobRun) -> None:
    """Send one alarm unless its report was dealt with meanwhile; fail, to be retried, if no gateway took it."""
    open_dangers = Voice.objects.filter(pk=work.facts["voice"], danger_since__isnull=False)
    voice = open_dangers.exclude(state__in=Voice.GONE).select_related("thread").first()
    if voice is None:
        return

    whom = SECRETARY if work.facts["to_secretary"] else DUTY
    now = work.now()
    is_sent = False
    retryable_error: OSError | None = None
    for recipient in list_alarm_recipients(whom, voice.place_path, to_local_date(now)):
        gateway = backends.find_channel_backend(recipient.way)
        message = backends.fit_message_to_backend(gateway, _build_alarm_message(voice, whom, recipient, now))
        try:
            with work.keep_lease_alive():
                backends.send_through_backend(gateway, message)
            is_sent = True
        except OSError as error:
            log.warning("an alarm was not sent", exc_info=True, extra={"event": "gateway.failed"})
            if not isinstance(error, UndeliverableError):
                retryable_error = error

    if is_sent:
        with work.step():
            open_dangers.update(alarm_sent_at=now)
    elif retryable_error:
        raise retryable_error


def escalate_untaken_dangers(*, now: datetime) -> int:
    """Tell the secretary of each urgent report that nobody took in time; return how many. Safe to repeat."""
    overdue = Voice.objects.filter(escalates_at__lte=now).exclude(state__in=Voice.GONE)
    count = 0
    for voice in overdue.select_related("thread").order_by("pk"):
        # A claimed one is looked at again each minute, because the claim can be given back.
        if is_danger_task_claimed(voice):
            continue
        with transaction.atomic():
            escalated_count = overdue.filter(pk=voice.pk).update(escalates_at=None, escalated_at=now)
            if escalated_count:
                queue_danger_alarm(voice, SECRETARY, now)
                count += 1
    return count


def register_alarm_job() -> None:
    jobs.register(JOB, send_danger_alarm, title=gettext_lazy("发送紧急诉求提醒"))
