"""Notifications that a person has a place in an activity.

The date named is the next one at the time the message is delivered.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from django.urls import reverse

from mulin.apps.culture.actions.locking import ActivityTransaction, format_spoken_time
from mulin.apps.culture.actions.waiting_list_offers import format_sign_up_reference
from mulin.apps.culture.models import Activity, Occasion, SignUp
from mulin.core.notifications import kinds, private_notices
from mulin.core.notifications.kinds import MessageWording
from mulin.core.notifications.models import Notification
from mulin.core.notifications.template_fields import ShortMessage, TemplateKind, format_brief_time

KIND = "culture.placed"


def _build_admission_message(activity: Activity, row: SignUp, first: Occasion | None) -> MessageWording:
    drawn = activity.stage == Activity.Stage.DRAWN
    news = f"报名号{row.code}已中签。" if drawn else "名额充足，无需抽签，您已报名成功。"
    if first is None:
        return MessageWording(
            f"“{activity.title}”：{news}目前暂无场次安排。", ShortMessage("有名额，暂无场次", title=activity.title)
        )
    place = f"{first.room.name if first.room else ''}{first.spot}"
    request = "如不能参加请告知社区。" if drawn else ""
    text = f"“{activity.title}”：{news}请{format_spoken_time(first.starts_at)}到{place}。{request}"
    brief = f"有名额，{format_brief_time(first.starts_at)}到{place}"
    return MessageWording(
        text, ShortMessage(brief, TemplateKind.DATE, activity.title, "报名成功", first.starts_at, place=place)
    )


def notify_admitted_people(held: ActivityTransaction, rows: Sequence[SignUp]) -> None:
    """Notify people that they have a seat in an activity and when to come; send nothing after the last date."""
    first = held.list_upcoming_occasions().select_related("room").order_by("starts_at").first()
    link = reverse("culture:activity", args=[held.activity.number])
    notes = []
    for row in rows:
        if row.person and first:
            wording = _build_admission_message(held.activity, row, first)
            notes.append(
                private_notices.PersonalNote(
                    row.person, format_sign_up_reference(row), wording.text, kind=KIND, short=wording.short, link=link
                )
            )
    private_notices.queue_personal_notes(notes, now=held.writer.now)


def _refresh_admission_messages(messages: Sequence[Notification], now: datetime) -> dict[int, MessageWording | None]:
    placed = SignUp.objects.filter(person__in={one.person_id for one in messages}, state=SignUp.State.IN)
    rows = {format_sign_up_reference(row): row for row in placed.select_related("activity")}
    ahead = Occasion.objects.filter(activity__in={row.activity_id for row in rows.values()}, ends_at__gt=now)
    # The last one written wins: the nearest date that takes place, or else a cancelled one, which may be put back.
    dates = {one.activity_id: one for one in ahead.select_related("room").order_by("-cancelled", "-starts_at")}
    worded: dict[int, MessageWording | None] = dict.fromkeys(one.pk for one in messages)
    for message in messages:
        if (row := rows.get(message.about)) and (first := dates.get(row.activity_id)):
            worded[message.pk] = _build_admission_message(row.activity, row, None if first.cancelled else first)
    return worded


def register_admission_notifications() -> None:
    """Register the notification of admission to an activity, whose text is refreshed on delivery."""
    kinds.register(kinds.NotificationKind(KIND, reword=_refresh_admission_messages))
