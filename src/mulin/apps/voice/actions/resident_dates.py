"""Telling each speaker when the deadline of her matter has moved or passed, unless a step's own message says so.

What she was told is kept by report, which goes with her through a merge. A message that names a deadline has it as
`due` in its `dates`, beside the one that she believed until then (`was`).
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Sequence
from datetime import datetime, timedelta

from django.db.models import QuerySet
from django.urls import reverse
from django.utils import translation

from mulin.apps.voice.actions.notifying import ACTIVE_VOICES, APP, build_speaker_notification_drafts
from mulin.apps.voice.models import Matter, Voice
from mulin.apps.voice.rules.state import LIVE, MatterState
from mulin.core.clock import is_date_doubted
from mulin.core.i18n.date_formats import format_deadline
from mulin.core.notifications import actions as notifications
from mulin.core.notifications.actions import Addressee, MessageDetails
from mulin.core.notifications.delivery_records import expire_pending_notifications
from mulin.core.notifications.models import Notification
from mulin.core.notifications.template_fields import ShortMessage

NEW_DATE = "voice.new_date"
OVERDUE = "voice.overdue"
TIME_TO_TYPE_THE_REST = timedelta(days=1)  # a matter that is entered late may have been finished long ago


def reconcile_resident_dates(matter: Matter, state: MatterState, now: datetime) -> None:
    """Keep one message waiting for each speaker whose page shows another deadline than she knows, or a passed one."""
    due = state.due if state.phase in LIVE else None
    linked = Voice.objects.filter(links__matter_id=matter.pk, links__undone_at=None)
    linked = linked.exclude(source_key__startswith=Voice.ME_TOO_SOURCE)  # these messages may become calls
    rows = list(linked.values_list("pk", "shown_due_at", "overdue_notice_at"))
    former_dues = {pk: shown_due for pk, shown_due, _notice_at in rows if shown_due != due}
    late_ids = {pk for pk, _shown_due, notice_at in rows if notice_at and notice_at <= now and pk not in former_dues}

    if former_dues:
        notice_at = _plan_overdue_notice(state, due)
        Voice.objects.filter(pk__in=list(former_dues)).update(shown_due_at=due, overdue_notice_at=notice_at)

        is_overdue = notice_at is not None and notice_at <= now
        if is_overdue:
            late_ids |= former_dues.keys()
        known_dues = {pk: shown_due for pk, shown_due in former_dues.items() if shown_due}  # a first one is no change
        if known_dues and due and not is_overdue:
            _tell_new_date(matter, due, known_dues, now)
        elif known_dues:
            cancel_date_messages(Voice.objects.filter(pk__in=list(known_dues)), now)

    if late_ids and due and not is_date_doubted(now):  # the first tick after the doubt catches up
        _tell_overdue(matter, due, late_ids, now)


def _plan_overdue_notice(state: MatterState, due: datetime | None) -> datetime | None:
    if due is None:
        return None
    return max(due, state.entered_late_at + TIME_TO_TYPE_THE_REST) if state.entered_late_at else due


def cancel_date_messages(voices: QuerySet[Voice], now: datetime) -> None:
    """Cancel what waits for these reports' speakers about a deadline that no longer holds."""
    messages = Notification.objects.filter(number__in=voices.values("thread__number"), kind__in=(NEW_DATE, OVERDUE))
    expire_pending_notifications(messages, now)


def _build_message(matter: Matter, draft: Addressee, kind: str, *, news: str, short_news: str) -> Notification:
    number = matter.thread.number
    short = ShortMessage(short_news, title=matter.title)
    details = MessageDetails(kind=kind, short=short, link=reverse("voice:thread", args=[number]))
    return notifications.build_notification(APP, draft, number, f"您反映的“{matter.title}”，{news}。", details)


def _find_believed_due(former_due: datetime, messages: Sequence[Notification]) -> datetime:
    """Return the deadline that a speaker knows: the former one, unless the messages that told it never reached her."""
    believed = former_due
    for message in reversed(messages):
        if "due" not in message.dates:
            continue
        is_unheard = message.outcome == Notification.Outcome.LAPSED
        if not is_unheard or datetime.fromisoformat(message.dates["due"]) != believed:
            break
        believed = datetime.fromisoformat(message.dates["was"])
    return believed


@translation.override("zh-hans")
def _tell_new_date(matter: Matter, due: datetime, former_dues: dict[int, datetime], now: datetime) -> None:
    cancel_date_messages(Voice.objects.filter(pk__in=list(former_dues)), now)
    if matter.is_due_by_hotline:  # which binds staff, and is no promise to her
        return

    voices = list(ACTIVE_VOICES.filter(pk__in=list(former_dues)))
    former_by_number = {voice.thread.number: former_dues[voice.pk] for voice in voices}
    messages_by_number = defaultdict(list)
    for message in Notification.objects.filter(app=APP, number__in=list(former_by_number)).order_by("pk"):
        messages_by_number[message.number].append(message)

    day = format_deadline(due)
    step_messages = []
    new_messages = []
    for draft in build_speaker_notification_drafts(voices):
        messages = messages_by_number[draft.number]
        believed = _find_believed_due(former_by_number[draft.number], messages)
        dates = {"due": due.isoformat(), "was": believed.isoformat()}

        last = messages[-1] if messages else None
        if last and last.at == now and last.done_at is None and day in last.short.get("news", ""):
            last.dates = dates
            step_messages.append(last)
        elif believed != due:
            news = f"办理期限改为{day}"
            message = _build_message(matter, draft, NEW_DATE, news=news, short_news=news)
            message.dates = dates
            new_messages.append((draft, message))

    Notification.objects.bulk_update(step_messages, ["dates"], batch_size=200)
    notifications.save_deliverable_notifications(new_messages, now)


@translation.override("zh-hans")
def _tell_overdue(matter: Matter, due: datetime, voice_ids: Iterable[int], now: datetime) -> None:
    voices = Voice.objects.filter(pk__in=list(voice_ids))
    cancel_date_messages(voices, now)
    voices.update(overdue_notice_at=None)

    day = format_deadline(due)
    news = f"应在{day}前办好，现已逾期，仍由{matter.holder.name}负责"
    drafts = build_speaker_notification_drafts(ACTIVE_VOICES.filter(pk__in=voices))
    messages = [
        (draft, _build_message(matter, draft, OVERDUE, news=news, short_news=f"已超过{day}的期限")) for draft in drafts
    ]
    notifications.save_deliverable_notifications(messages, now)
