"""我的事: what apps list for a resident on her home page and under 我的."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from datetime import date, datetime
from enum import IntEnum

from django.utils.translation import pgettext

from mulin.core.dates import to_local_date
from mulin.core.i18n.date_formats import format_clock_time, format_short_date
from mulin.core.practices.state import get_feature_switches
from mulin.core.registry import Registry
from mulin.core.web.pages import Request


class Stage(IntEnum):
    """Whose turn it is, in the order in which items are listed."""

    WAITING = 0  # for her: to rate, confirm, answer or bring back
    COMING = 1  # somebody else's turn, or an appointment
    PAST = 2


@dataclass(frozen=True)
class OwnItem:
    """One row of a resident's list. A family may share the phone, so it holds public titles and never her words.

    While it is open, `title` says what comes next and `detail` what it is about, and `day` is when that is due, if
    ever. Once it is past, `title` says what it was about and `detail` how it ended, and `day` is when.
    """

    stage: Stage
    title: str
    detail: str
    url: str
    icon: str = ""
    day: date | None = None
    stays_on_home: bool = False  # she may need it at once on any day, so the home page shows it whatever else is open

    @property
    def is_waiting(self) -> bool:
        """Whether it waits for her."""
        return self.stage == Stage.WAITING


OwnItemSource = Callable[[Request, datetime], Iterable[OwnItem]]
_sources: Registry[str, OwnItemSource] = Registry()


def register_own_items(name: str, source: OwnItemSource) -> None:
    """Register a function that lists an app's items of the signed-in resident and of this phone's receipts."""
    _sources.add(name, source)


def _get_sort_key(item: OwnItem) -> tuple[int, int]:
    if item.stage == Stage.PAST:
        return item.stage, -(item.day or date.min).toordinal()
    return item.stage, (item.day or date.max).toordinal()


def list_own_items(request: Request, now: datetime) -> list[OwnItem]:
    """List what waits for the visitor, then what is coming, each soonest first; then the past, latest first."""
    switches = get_feature_switches()
    items = [item for source in _sources.values() for item in source(request, now)]
    return sorted((item for item in items if switches.is_url_enabled(item.url, request.viewer)), key=_get_sort_key)


def format_near_day(day: date, now: datetime) -> str:
    """Format a day as 今天, 明天 or its date, for use in a sentence."""
    days_ahead = (day - to_local_date(now)).days
    near_days = {0: pgettext("in a sentence", "今天"), 1: pgettext("in a sentence", "明天")}
    return near_days.get(days_ahead) or format_short_date(day)


def format_appointment(at: datetime, now: datetime) -> str:
    """Format an appointment like 明天 09:00."""
    return f"{format_near_day(to_local_date(at), now)} {format_clock_time(at)}"


def build_past_item(title: str, ending: str, url: str, day: date) -> OwnItem:
    """Build the row of something that has ended, with its day and how it ended."""
    return OwnItem(Stage.PAST, title, f"{format_short_date(day)} · {ending}", url, day=day)
