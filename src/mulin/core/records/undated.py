"""What residents and units read in place of a promised day while the date is doubted."""

from __future__ import annotations

from datetime import date, datetime, timedelta

from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from mulin.core.clock import is_today_doubted
from mulin.core.dates import to_deadline_day
from mulin.core.records.calendar import get_cached_calendar


def describe_undated_deadline(due: date | None) -> str:
    """Return a deadline in working days while the date is doubted, and "" when its day may be named."""
    if not due or not is_today_doubted():
        return ""

    today = timezone.localdate()
    last_day = to_deadline_day(due) if isinstance(due, datetime) else due
    if last_day < today:  # it may only seem to have passed
        return _("期限待社区核对日期后显示")

    count = get_cached_calendar().count_working_days(today + timedelta(days=1), last_day)
    if count == 0:
        return _("期限为当天")
    return ngettext("期限为%(n)s个工作日内", "期限为%(n)s个工作日内", count) % {"n": count}
