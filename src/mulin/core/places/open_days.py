"""The days on which a facility is open, by its hours, its closures and the public holidays."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable
from datetime import date, datetime, timedelta
from functools import cached_property, lru_cache

from django.utils.translation import gettext as _

from mulin.core.dates import ZONE
from mulin.core.i18n.date_formats import format_short_date
from mulin.core.places.models import Facility, FormerHours
from mulin.core.places.opening_hours import OpeningHours, minute_of_week
from mulin.core.places.opening_hours_parser import parse_opening_hours
from mulin.core.records import calendar
from mulin.core.records.workdays import WorkingCalendar

MAX_SEARCH_DAYS = 60  # days; no run of holidays is that long

_parse_hours = lru_cache(maxsize=256)(parse_opening_hours)


class OpenDays:
    """A lookup of the days on which facilities are open, which loads the holidays at most once."""

    @cached_property
    def calendar(self) -> WorkingCalendar:
        """Return the working calendar, loaded from the database on first use."""
        return calendar.load_working_calendar()

    def is_open_on(self, facility: Facility, day: date) -> bool:
        """Return whether a facility opens on a day; with unknown hours, on every day except public holidays."""
        if is_permanently_closed(facility, day) or facility.is_temporarily_closed(day):
            return False
        hours = _parse_hours(facility.hours)
        if hours is None:
            return not self.calendar.is_holiday(day)
        if not hours.days[day.weekday()]:
            return False
        opens_on_holidays = hours.holidays
        return opens_on_holidays or not self.calendar.is_holiday(day)

    def find_next_open_day(self, facility: Facility, day: date) -> date | None:
        """Return a facility's first open day from the given day on, or None if it stays shut for 60 more days."""
        closed_days = max(0, (facility.closed_to - day).days) if facility.closed_to else 0
        days = (day + timedelta(days=offset) for offset in range(closed_days + MAX_SEARCH_DAYS))
        return next((candidate for candidate in days if self.is_open_on(facility, candidate)), None)

    def find_last_open_day(self, facility: Facility, first: date, last: date) -> date | None:
        """Return a facility's last open day from `first` to `last`, or None."""
        days = (last - timedelta(days=offset) for offset in range((last - first).days + 1))
        return next((candidate for candidate in days if self.is_open_on(facility, candidate)), None)


def is_permanently_closed(facility: Facility, day: date) -> bool:
    """Return whether the facility has closed for good before the day."""
    return facility.ends_on is not None and facility.ends_on < day


def describe_closure(facility: Facility, today: date) -> str:
    """Return the sentence for a temporary closure that is running or still to come, or an empty string."""
    if facility.closed_from is None or facility.closed_to is None or facility.closed_to < today:
        return ""
    days = {"first": format_short_date(facility.closed_from), "last": format_short_date(facility.closed_to)}
    return _("%(first)s至%(last)s暂停开放。") % days


def _is_within_opening_hours(hours: OpeningHours | None, starts: datetime, ends: datetime) -> bool:
    if hours is None:
        return True
    first_minute = minute_of_week(starts.astimezone(ZONE))
    last_minute = first_minute + (ends - starts) // timedelta(minutes=1)
    return any(opens <= first_minute and last_minute <= closes for opens, closes in hours.week)


class HoursHistory:
    """The former opening hours of some facilities."""

    def __init__(self, facilities: Iterable[int]) -> None:
        self._former: dict[int, list[FormerHours]] = defaultdict(list)
        for former_hours in FormerHours.objects.filter(facility__in=set(facilities)).order_by("replaced_at", "pk"):
            self._former[former_hours.facility_id].append(former_hours)

    def is_now_outside_hours(
        self, facility: Facility, starts: datetime, ends: datetime, *, arranged_at: datetime
    ) -> bool:
        """Return whether an appointment was within the opening hours when it was made, and no longer is.

        An event arranged outside the hours from the start has its own key to the room.
        """
        later_changes = (change for change in self._former[facility.pk] if change.replaced_at >= arranged_at)
        first_change = next(later_changes, None)
        if first_change is None:
            return False

        was_within_hours = _is_within_opening_hours(_parse_hours(first_change.hours), starts, ends)
        return was_within_hours and not _is_within_opening_hours(_parse_hours(facility.hours), starts, ends)
