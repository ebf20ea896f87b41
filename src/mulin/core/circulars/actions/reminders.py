"""The office's reminder (提醒): a mark on the community's row, and one message if its secretary can be reached."""

from __future__ import annotations

import hashlib
from dataclasses import replace
from datetime import date, datetime

from django.db import transaction
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core import jobs
from mulin.core.circulars import rules
from mulin.core.circulars.actions.sending import lock_circular
from mulin.core.circulars.models import Answer, Circular
from mulin.core.circulars.queries import list_counted_answers, list_reminded_answers
from mulin.core.dates import to_local_date
from mulin.core.gate import SYSTEM, Viewer
from mulin.core.i18n.date_formats import format_chinese_date
from mulin.core.jobs.work import JobRun
from mulin.core.notifications import backends, reach, sending
from mulin.core.notifications.message import Message, build_text_message
from mulin.core.notifications.rules import skip_quiet_hours
from mulin.core.notifications.template_fields import ShortMessage
from mulin.core.places.queries import find_subdistrict, get_duty_phone
from mulin.core.records.calendar import get_cached_calendar
from mulin.core.refusals import require

JOB = "circulars.remind"
_KEY_LENGTH = 32


def _list_addresses(answer: Answer, today: date) -> list[tuple[str, str]]:
    """Return where a community's secretary is reached; unlike an alarm, a reminder never goes on to the office."""
    addresses = reach.list_post_addresses(reach.SECRETARY, answer.community.path, today)
    office_addresses = reach.list_post_addresses(reach.SECRETARY, answer.circular.place_path, today)
    return [address for address in addresses if address not in office_addresses]


def _queue_message(answer: Answer, now: datetime) -> None:
    at = skip_quiet_hours(now)
    # A reminder in the evening and another the next morning are one message.
    key = f"{JOB}:{answer.uuid.hex}:{to_local_date(at)}"
    jobs.enqueue_job(JOB, by=SYSTEM, now=now, key=key, facts={"answer": answer.pk}, at=at)


def remind_communities(*, circular: Circular, by: Viewer, now: datetime) -> tuple[int, int]:
    """Remind the communities that a reminder reaches; return their number, and how many of them get a message."""
    today = to_local_date(now)
    with transaction.atomic():
        stored = lock_circular(circular, by)
        rules.require_running(stored, today)
        require(stored.reminded_on != today, _("今天已提醒过，每天最多提醒一次。"))
        answers = list_reminded_answers(stored, list_counted_answers(stored), today)
        require(answers, _("现在没有要提醒的社区。已读的社区，截止前两个工作日起才能提醒。"))

        Circular.objects.filter(pk=stored.pk).update(reminded_on=today)
        Answer.objects.filter(pk__in=[answer.pk for answer in answers]).update(reminded_on=today)
        reachable_answers = [answer for answer in answers if _list_addresses(answer, today)]
        for answer in reachable_answers:
            _queue_message(answer, now)
    return len(answers), len(reachable_answers)


def _build_message(answer: Answer, address: str, now: datetime) -> Message:
    title = answer.circular.title
    today = to_local_date(now)
    news = "请在待办中查看"
    if answer.due_on:
        news = f"{format_chinese_date(answer.due_on, today)}截止，请在待办中办理"

    # A retried job gives the same message the same key.
    key = hashlib.sha256(f"{answer.uuid} {today} {address}".encode()).hexdigest()[:_KEY_LENGTH]
    message = build_text_message(address, f"街道提醒：“{title}”{news}。", key, now, ShortMessage(news, title=title))
    subdistrict = find_subdistrict()
    variables = {"community": subdistrict.name if subdistrict else "", "phone": get_duty_phone(subdistrict)}
    return replace(message, variables={**message.variables, **variables})


def send_reminder(work: JobRun) -> None:
    """Send a community's message unless it is no longer needed; fail, to be retried, if that may help."""
    now = work.now()
    today = to_local_date(now)
    answer = Answer.objects.filter(pk=work.facts["answer"]).select_related("circular", "place").first()
    if answer is None or not answer.circular.is_running(today):
        return
    if not rules.can_be_reminded(answer, today, get_cached_calendar()):
        return
    if skip_quiet_hours(now) != now:  # the job has waited into the night
        with work.step():
            _queue_message(answer, now)
        return

    results = []
    for way, address in _list_addresses(answer, today):
        gateway = backends.find_channel_backend(way)
        message = backends.fit_message_to_backend(gateway, _build_message(answer, address, now))
        with work.keep_lease_alive():
            results.append(sending.send_message(way, message, now=now))
        if results[-1].is_accepted:
            return

    if any(result.is_worth_retrying for result in results):
        raise OSError("no gateway took the office's reminder")


def register_reminder_job() -> None:
    jobs.register(JOB, send_reminder, title=gettext_lazy("发送街道的提醒"))
