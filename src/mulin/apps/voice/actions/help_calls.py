"""The message to the duty worker when a resident needs help and no report says so; the task is another app's."""

from __future__ import annotations

import hashlib
from dataclasses import replace
from datetime import datetime

from django.utils.translation import gettext_lazy

from mulin.apps.voice.actions.attention import MAX_AGE_FOR_ALARM
from mulin.apps.voice.queries.emergency_phones import DUTY, Recipient, list_alarm_recipients
from mulin.core import events, jobs
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM
from mulin.core.jobs.work import JobRun
from mulin.core.notifications import backends, sending
from mulin.core.notifications.message import Message, build_text_message
from mulin.core.notifications.template_fields import ShortMessage
from mulin.core.places.models import Place
from mulin.core.places.queries import find_community_of_path, get_duty_phone
from mulin.core.records import idempotency

JOB = "voice.help_call"


def on_help_called(event: events.HelpCalled) -> None:
    """Queue one message for a call for help, unless it is an old one that is only being typed in."""
    community = find_community_of_path(event.place_path)
    if community is None or event.at - event.heard_at > MAX_AGE_FOR_ALARM:
        return
    if not list_alarm_recipients(DUTY, community.path, to_local_date(event.at)):
        return

    is_first_call = idempotency.claim_form_token(f"help-{event.source}", now=event.at) is None
    if is_first_call:
        jobs.enqueue_job(JOB, by=SYSTEM, now=event.at, facts={"community": community.pk, "source": event.source})


def _build_help_message(community: Place, source: str, recipient: Recipient, now: datetime) -> Message:
    title = "有居民需要帮助"
    news = "请立即打开待办处置"

    # A retried job gives the same message the same key.
    key = hashlib.sha256(f"{source} {recipient.address}".encode()).hexdigest()[:32]
    text = f"{community.name}{title}：{news}。"
    message = build_text_message(recipient.address, text, key, now, ShortMessage(news, title=title))
    variables = {"community": community.name, "phone": get_duty_phone(community)}
    return replace(message, variables={**message.variables, **variables})


def send_help_call(work: JobRun) -> None:
    """Tell the duty worker; fail, to be retried, if no gateway took the message and that may help."""
    community = Place.objects.get(pk=work.facts["community"])
    now = work.now()

    results = []
    for recipient in list_alarm_recipients(DUTY, community.path, to_local_date(now)):
        gateway = backends.find_channel_backend(recipient.way)
        message = _build_help_message(community, work.facts["source"], recipient, now)
        with work.keep_lease_alive():
            results.append(
                sending.send_message(recipient.way, backends.fit_message_to_backend(gateway, message), now=now)
            )

    is_sent = any(result.is_accepted for result in results)
    if not is_sent and any(result.is_worth_retrying for result in results):
        raise OSError("no gateway took the call for help")


def register_help_call_job() -> None:
    jobs.register(JOB, send_help_call, title=gettext_lazy("发送居民求助提醒"))
