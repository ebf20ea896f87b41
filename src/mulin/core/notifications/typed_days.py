"""Correction of the day on which a worker told a resident a message."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from django.utils.translation import gettext_lazy as _

from mulin.core.dates import start_of_day, to_local_date
from mulin.core.gate import Viewer
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.notifications.models import Notification
from mulin.core.notifications.policies import build_worker_scope_filter
from mulin.core.records.day_corrections import CorrectableDate, CorrectableDateSource, register
from mulin.core.records.writing import RegisterWriter
from mulin.core.refusals import require


def _may_correct(notification: Notification, by: Viewer) -> bool:
    return Notification.objects.filter(build_worker_scope_filter(by), pk=notification.pk).exists()


def _list_told_day(notification: Notification) -> list[CorrectableDate]:
    if notification.outcome != Notification.Outcome.TOLD or notification.done_at is None:
        return []
    return [CorrectableDate("told_on", _("通知日期"), to_local_date(notification.done_at))]


def _save_told_day(notification: Any, _was: Mapping[str, Any], _writer: RegisterWriter) -> None:
    """Save the corrected day, which the correction has set as `told_on`."""
    queued_on = to_local_date(notification.at)
    message = _("通知日期不能早于消息产生的日期（%(day)s）。") % {"day": format_short_date(queued_on)}
    require(notification.told_on >= queued_on, message)

    notification.done_recorded_at = notification.done_recorded_at or notification.done_at
    notification.done_at = max(start_of_day(notification.told_on), notification.at)
    notification.save(update_fields=["done_at", "done_recorded_at"])


register(Notification, CorrectableDateSource(may_correct=_may_correct, list_days=_list_told_day, follow=_save_told_day))
