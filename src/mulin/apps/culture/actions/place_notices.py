"""Notifications that a person has a place in an activity.

The date named is the next one at the time the message is delivered.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from django.urls import reverse

from mulin.apps.culture.actions.locking import ActivityTransaction
from mulin.apps.culture.actions.waiting_list_offers import format_sign_up_reference
from mulin.apps.culture.models import Activity, Occasion, SignUp
from mulin.core.i18n.date_formats import format_brief_time, format_chinese_datetime
from mulin.core.notifications import kinds, private_notices
from mulin.core.notifications.kinds import MessageWording
from mulin.core.notifications.models import Notification
from mulin.core.notifications.template_fields import ShortMessage, TemplateKind

KIND = "culture.placed"


def _build_admission_message(activity: Activity, sign_up: SignUp, next_occasion: Occasion | None) -> MessageWording:
    was_drawn = activity.stage == Activity.Stage.DRAWN
    news = f"报名号{sign_up.code}已中签。" if was_drawn else "名额充足，无需抽签，您已报名成功。"
    if next_occasion is None:
        return MessageWording(
            f"“{activity.title}”：{news}目前暂无场次安排。", ShortMessage("报名成功，暂无场次", title=activity.title)
        )

    room_name = next_occasion.room.name if next_occasion.room else ""
    place = f"{room_name}{next_occasion.spot}"
    request = "如不能参加请告知社区。" if was_drawn else ""
    text = f"“{activity.title}”：{news}请{format_chinese_datetime(next_occasion.starts_at)}到{place}。{request}"
    brief = f"报名成功，请{format_brief_time(next_occasion.starts_at)}到{place}"
    short = ShortMessage(
        brief, form=TemplateKind.DATE, title=activity.title, event="报名成功", when=next_occasion.starts_at, place=place
    )
    return MessageWording(text, short)


def notify_admitted_people(locked: ActivityTransaction, sign_ups: Sequence[SignUp]) -> None:
    """Notify people that they have a seat in an activity and when to come; send nothing after the last date."""
    next_occasion = locked.list_upcoming_occasions().select_related("room").order_by("starts_at").first()
    link = reverse("culture:activity", args=[locked.activity.number])
    notes = []
    for sign_up in sign_ups:
        if sign_up.person and next_occasion:
            wording = _build_admission_message(locked.activity, sign_up, next_occasion)
            notes.append(
                private_notices.PersonalNote(
                    sign_up.person,
                    format_sign_up_reference(sign_up),
                    wording.text,
                    kind=KIND,
                    short=wording.short,
                    link=link,
                )
            )

    private_notices.queue_personal_notes(notes, now=locked.writer.now)


def _refresh_admission_messages(messages: Sequence[Notification], now: datetime) -> dict[int, MessageWording | None]:
    """Return each queued message's current wording by its primary key; called just before delivery.

    None drops the message: the person no longer has the place, or all dates of the activity are over. If dates
    remain but all are cancelled, they may be put back, so the message is still sent and names no date.
    """
    admitted_sign_ups = SignUp.objects.filter(
        person__in={message.person_id for message in messages}, state=SignUp.State.IN
    )
    sign_ups_by_reference = {
        format_sign_up_reference(sign_up): sign_up for sign_up in admitted_sign_ups.select_related("activity")
    }

    upcoming_occasions = Occasion.objects.filter(
        activity__in={sign_up.activity_id for sign_up in sign_ups_by_reference.values()}, ends_at__gt=now
    )
    latest_first = list(upcoming_occasions.select_related("room").order_by("-starts_at"))
    unfinished_activity_ids = {occasion.activity_id for occasion in latest_first}
    # An earlier date overwrites a later one, which leaves each activity's next date that takes place.
    next_occasions = {occasion.activity_id: occasion for occasion in latest_first if not occasion.cancelled}

    wordings: dict[int, MessageWording | None] = dict.fromkeys(message.pk for message in messages)
    for message in messages:
        sign_up = sign_ups_by_reference.get(message.about)
        if sign_up is None or sign_up.activity_id not in unfinished_activity_ids:
            continue

        next_occasion = next_occasions.get(sign_up.activity_id)
        wordings[message.pk] = _build_admission_message(sign_up.activity, sign_up, next_occasion)

    return wordings


def register_admission_notifications() -> None:
    """Register the notification of admission to an activity, whose text is refreshed on delivery."""
    kinds.register(kinds.NotificationKind(KIND, reword=_refresh_admission_messages))
