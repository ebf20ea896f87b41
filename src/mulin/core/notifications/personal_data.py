"""Personal data in notifications: a resident's preferences, follows and messages."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.gate import Viewer
from mulin.core.notifications import direct_recipients
from mulin.core.notifications.models import Follow, Notification, Wish
from mulin.core.people import personal_data
from mulin.core.people.models import Person
from mulin.core.people.personal_data import ErasureOutcome, ErasureResult, PersonalDataRow


def _list_personal_data_rows(person: Person) -> Iterator[PersonalDataRow]:
    location = _("通知居民")
    for wish in Wish.objects.filter(person=person):
        parts = [str(wish.get_way_display()), wish.address, str(wish.get_pace_display())]
        yield PersonalDataRow(wish.set_at, _("通知设置"), " · ".join(part for part in parts if part), location)

    for follow in Follow.objects.filter(person=person).select_related("thread").order_by("pk"):
        label = _("已报名参加") if follow.comes else _("已关注")
        yield PersonalDataRow(follow.at, label, follow.thread.title, follow.thread.number)

    for notification in Notification.objects.filter(person=person).exclude(text="").order_by("pk"):
        state = str(notification.get_outcome_display()) or _("待通知")
        # A direct message's `number` is only derived from a uuid, so the number of its topic is shown instead.
        is_direct = notification.app == direct_recipients.APP
        number = notification.about if is_direct else notification.number
        label = f"{notification.get_way_display()} · {state}"
        yield PersonalDataRow(notification.at, label, notification.text, where=number)


def _list_erasure_outcomes(person: Person) -> Iterator[ErasureOutcome]:
    yield ErasureOutcome(Wish.objects.filter(person=person))
    yield ErasureOutcome(Follow.objects.filter(person=person))
    yield ErasureOutcome(Notification.objects.filter(person=person))


def _erase_personal_data(person: Person, by: Viewer, now: datetime) -> ErasureResult:
    notification_count, _by_model = Notification.objects.filter(person=person).delete()
    wish_count, _by_model = Wish.objects.filter(person=person).delete()
    follow_count, _by_model = Follow.objects.filter(person=person).delete()
    return ErasureResult(notification_count + wish_count + follow_count)


def register_personal_data() -> None:
    personal_data.register(
        "notifications",
        gettext_lazy("通知设置和通知记录"),
        lines=_list_personal_data_rows,
        fates=_list_erasure_outcomes,
        erase=_erase_personal_data,
        covers=["notifications.Wish", "notifications.Notification", "notifications.Follow"],
    )
