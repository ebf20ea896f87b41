"""Queueing the one message that waits for a unit; it is worded, and its address read, only when it is sent."""

from __future__ import annotations

from datetime import datetime, timedelta

from mulin.apps.voice.dispatch_links import replace_dispatch_link
from mulin.apps.voice.models import Dispatch
from mulin.apps.voice.queries.dispatches import UnitReach, map_dispatch_addresses
from mulin.apps.voice.rules.unit_news import News, parse_news, serialize_news
from mulin.core import jobs
from mulin.core.gate import SYSTEM
from mulin.core.notifications.models import Channel
from mulin.core.notifications.rules import skip_quiet_hours

SEND_JOB = "voice.dispatch"
RECEIPT_JOB = "voice.dispatch_receipt"
TIME_TO_CONFIRM = timedelta(minutes=30)  # then a message without proof becomes a call
PAUSE_BETWEEN_WORDS = timedelta(minutes=10)  # what a row of neighbours adds goes as one message


def enqueue_dispatch_job(kind: str, dispatch: Dispatch, *, at: datetime, now: datetime, repeat: int = 0) -> None:
    facts = {"dispatch": dispatch.pk, "attempt": dispatch.attempt, "repeat": repeat}
    jobs.enqueue_job(kind, by=SYSTEM, now=now, facts=facts, at=at)


def _choose_sending_time(dispatch: Dispatch, news: set[News], now: datetime) -> datetime:
    """Return now, or at night the next morning if the matter can wait."""
    facts = dispatch.present_facts
    if facts is None or facts.dangers:
        return now

    earliest = now
    follows_words = dispatch.sent_at is not None and News.WORDS in parse_news(dispatch.news)
    if dispatch.sent_at and follows_words and news == {News.WORDS}:
        earliest = max(now, dispatch.sent_at + PAUSE_BETWEEN_WORDS)

    morning = skip_quiet_hours(earliest)
    due = facts.due_at
    is_due_by_morning = due is not None and due <= morning and (now < due or News.JOB in news)
    return earliest if is_due_by_morning else morning


def queue_dispatch_message(dispatch: Dispatch, news: set[News], reach: UnitReach, now: datetime) -> None:
    """Put a message in the place of the one that waits; without any way to send it, it is a call at once.

    The caller saves the dispatch.
    """
    addresses = map_dispatch_addresses(dispatch, reach)
    send_at = _choose_sending_time(dispatch, news, now)

    dispatch.attempt += 1
    dispatch.news = serialize_news(news)
    dispatch.sent_ways = ""
    dispatch.mobile = addresses.get(Channel.SMS, "")
    dispatch.call_from = send_at + TIME_TO_CONFIRM if addresses else now
    if addresses:
        enqueue_dispatch_job(SEND_JOB, dispatch, at=send_at, now=now)


def _disown_wrong_number(dispatch: Dispatch) -> None:
    """Replace the link that went to a wrong number, and forget the proofs that may have come from there."""
    replace_dispatch_link(dispatch)
    dispatch.opened_at = None
    if dispatch.proof in {Dispatch.Proof.RECEIPT, Dispatch.Proof.OPENED}:
        dispatch.proof = ""
        dispatch.delivered_at = None


def queue_dispatch_again(dispatch: Dispatch, reach: UnitReach, now: datetime, *, disowns_old_number: bool) -> None:
    """Send a unit the matter again, with the news that it lacks, and save the dispatch.

    With `disowns_old_number`, a link that has gone to another number than the present one ends.
    """
    mobile = map_dispatch_addresses(dispatch, reach).get(Channel.SMS, "")
    if disowns_old_number and dispatch.mobile not in {"", mobile}:
        _disown_wrong_number(dispatch)

    dispatch.failed_way = ""
    dispatch.failure = ""
    queue_dispatch_message(dispatch, dispatch.pending_news | {News.JOB}, reach, now)
    dispatch.save()
