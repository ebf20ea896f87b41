"""Notifications on a resident's staff record: the preferred channel and the messages sent."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime

from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, pgettext_lazy

from mulin.core import gate
from mulin.core.gate import Viewer
from mulin.core.notifications import direct_recipients, queries
from mulin.core.notifications.models import Channel, Notification, Wish
from mulin.core.people import history, profile
from mulin.core.people.history import HistoryItem, Topic
from mulin.core.people.models import Person
from mulin.core.workbench import Cell, Link
from mulin.core.workbench.action_pages import Text

CHANNEL_LABELS: dict[str, Text] = {  # as pages say them; exports use the labels of `Channel`
    Channel.CALL: gettext_lazy("电话通知"),
    Channel.VISIT: gettext_lazy("上门告知"),
    Channel.SMS: gettext_lazy("短信"),
    Channel.EMAIL: gettext_lazy("电子邮件"),
    Channel.WECHAT: gettext_lazy("微信"),
    Channel.NONE: gettext_lazy("无需通知"),
}
OUTCOMES: dict[str, Text] = {
    "": gettext_lazy("待通知"),
    Notification.Outcome.TOLD: pgettext_lazy("notification", "已通知"),
    Notification.Outcome.SENT: gettext_lazy("已发送"),
    Notification.Outcome.READ: gettext_lazy("本人已读"),
    Notification.Outcome.LAPSED: gettext_lazy("过期未通知"),
}


def _list_notification_history_items(person: Person, viewer: Viewer, limit: int) -> Iterator[HistoryItem]:
    for notification in gate.filter_visible(queries.list_person_notifications(person), viewer, "list")[:limit]:
        text = notification.text
        if notification.app != direct_recipients.APP:  # only the other apps' messages are about a register number
            text = f"{text} {notification.about}"
        channel_label = str(CHANNEL_LABELS[notification.way])
        yield HistoryItem(at=notification.at, what=OUTCOMES[notification.outcome], text=text, stands=channel_label)


def _build_notification_profile_section(person: Person, viewer: Viewer, _now: datetime) -> profile.ProfileSection:
    if not viewer.can("people.edit", person.place_path):
        return profile.ProfileSection()

    wish = gate.filter_visible(Wish.objects.filter(person=person), viewer, "read").first()
    url = reverse("notifications:hers", args=[person.uuid])
    channel_label = CHANNEL_LABELS[wish.way] if wish else _("未设置")
    return profile.ProfileSection(
        glances=[(_("通知方式"), Cell(channel_label, href=url))],
        links=[Link(_("设置通知方式"), url, icon="megaphone", group=_("服务"))],
    )


def register_profile_sections() -> None:
    """Add notifications to the history and the profile of a resident's record."""
    history.register("notifications", _list_notification_history_items, Topic.NOTICES)
    profile.register("notifications", _build_notification_profile_section)
