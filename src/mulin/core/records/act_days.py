"""Placing an act that is typed afterwards on its day. An entry's `at` is the time of typing; its fact "on" the day."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import date, datetime
from typing import Any

from django.utils.translation import gettext as _

from mulin.core.dates import UNKNOWN_DAY, format_iso_date, to_act_moment, to_local_date
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.refusals import require


def require_day_since(day: date | None, since: datetime, now: datetime) -> None:
    """Refuse a named day that lies after today, or before that of the earlier step at `since`."""
    today = to_local_date(now)
    first_day = min(to_local_date(since), today)
    message = _("日期须在 %(first)s 至今天之间。") % {"first": format_short_date(first_day)}
    if first_day <= UNKNOWN_DAY:
        message = _("日期不能晚于今天。") if day and day > today else _("日期过早，请核对年份。")
    require(day is None or first_day <= day <= today, message)


def compute_act_moment(day: date | None, *, since: datetime, now: datetime) -> datetime:
    """Return the moment of an act that followed another at `since`, refusing a day before that one's."""
    require_day_since(day, since, now)
    return min(max(to_act_moment(day, now), since), now)


def build_day_fact(day: date | None, now: datetime) -> dict[str, str]:
    """Return the part of an entry's payload that names the day of its act; by default today."""
    return {"on": format_iso_date(day or to_local_date(now))}


def read_day_fact(payload: Mapping[str, Any]) -> date | None:
    """Return the day of an entry's act; None if an earlier version wrote the entry without one."""
    return date.fromisoformat(payload["on"]) if "on" in payload else None
