"""Personal data in notifications: a resident's preferences, follows and messages."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.db.models import QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from mulin.core.notifications import direct_recipients
from mulin.core.notifications.models import Follow, Notification, Wish
from mulin.core.people.data_sections import DataSection
from mulin.core.people.models import Person
from mulin.core.people.personal_data import PersonalDataRow
from mulin.core.people.personal_models import DormantLink, PersonalModel, Retention
from mulin.core.records.retention import compute_retention_cutoff

HALF_A_YEAR = 183
A_YEAR = 365
NOTIFICATIONS = DataSection("notifications", gettext_lazy("通知设置和通知记录"), rank=0)


@NOTIFICATIONS.declare
class WishData(PersonalModel[Wish]):
    model = Wish
    links = (DormantLink("person", "nothing is sent to her"),)

    def describe(self, rows: QuerySet[Wish], person: Person) -> Iterator[PersonalDataRow]:
        for wish in rows:
            parts = [str(wish.get_way_display()), wish.address, str(wish.get_pace_display())]
            yield PersonalDataRow(wish.set_at, _("通知设置"), " · ".join(part for part in parts if part), _("通知居民"))


def _list_expired_thread_subscriptions(now: datetime, days: int) -> QuerySet[Follow]:
    cutoff = compute_retention_cutoff(now, days)
    return Follow.objects.filter(at__lt=cutoff, thread__changed_at__lt=cutoff, thread__due=None).order_by("pk")


@NOTIFICATIONS.declare
class FollowData(PersonalModel[Follow]):
    model = Follow
    links = (DormantLink("person", "followers who are gone are not told"),)
    retention = (
        Retention(
            "notifications.follows",
            gettext_lazy("关注记录"),
            A_YEAR,
            gettext_lazy("事项不再更新后无需保留；本地设定为一年"),
            due=_list_expired_thread_subscriptions,
        ),
    )

    def describe(self, rows: QuerySet[Follow], person: Person) -> Iterator[PersonalDataRow]:
        for follow in rows.select_related("thread"):
            label = _("已报名参加") if follow.comes else _("已关注")
            yield PersonalDataRow(follow.at, label, follow.thread.title, follow.thread.number)


@NOTIFICATIONS.declare
class NotificationData(PersonalModel[Notification]):
    model = Notification
    links = (DormantLink("person", "what waits is neither sent nor listed, and waits again after a mistake"),)
    retention = (
        Retention(
            "notifications",
            gettext_lazy("通知记录"),
            HALF_A_YEAR,
            gettext_lazy("通知后无需保留；本地设定为半年，便于核查有无漏通知"),
            since="done_at",
        ),
    )

    def describe(self, rows: QuerySet[Notification], person: Person) -> Iterator[PersonalDataRow]:
        for notification in rows.exclude(text=""):
            state = str(notification.get_outcome_display()) or _("待通知")
            # A direct message's `number` is only derived from a uuid, so the number of its topic is shown instead.
            is_direct = notification.app == direct_recipients.APP
            number = notification.about if is_direct else notification.number
            label = f"{notification.get_way_display()} · {state}"
            yield PersonalDataRow(notification.at, label, notification.text, where=number)
