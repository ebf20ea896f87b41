"""Opening hours: stored in OpenStreetMap's short form, shown in the visitor's language.

`Mo-Fr 08:00-17:00; Sa 08:00-12:00; PH off` is stored; `opening_hours_parser` parses what people write.
"""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime

from django.utils.translation import gettext as _

DAY = 24 * 60
WEEK = 7 * DAY
SHORT = ("Mo", "Tu", "We", "Th", "Fr", "Sa", "Su")
Slot = tuple[int, int]  # minutes of the day; beyond midnight the second is more than 1440


@dataclass(frozen=True)
class OpeningHours:
    """Weekly opening hours: each day's time slots from Monday on, and whether it opens on public holidays."""

    days: tuple[tuple[Slot, ...], ...]
    holidays: bool = True

    @property
    def text(self) -> str:
        """Return the opening hours in the short form that is stored."""
        parts = []
        for days, slots in _group_days_by_slots(self.days):
            times = ",".join(map(_format_time_slot, slots))
            parts.append(f"{_format_day_ranges(days)} {times}")
        if not self.holidays:
            parts.append("PH off")
        return "; ".join(parts)

    @property
    def week(self) -> tuple[Slot, ...]:
        """Return the open intervals in minutes since Monday 00:00, merged and in order."""
        intervals: list[Slot] = []
        for weekday, slots in enumerate(self.days):
            for start, end in slots:
                opens = weekday * DAY + start
                closes = weekday * DAY + end
                if closes > WEEK:  # Sunday night runs on into Monday
                    intervals += [(opens, WEEK), (0, closes - WEEK)]
                else:
                    intervals.append((opens, closes))

        merged_intervals: list[Slot] = []
        for start, end in sorted(intervals):
            if merged_intervals:
                last_start, last_end = merged_intervals[-1]
                if start <= last_end:
                    merged_intervals[-1] = (last_start, max(end, last_end))
                    continue
            merged_intervals.append((start, end))

        return tuple(merged_intervals)

    def is_open_at(self, local: datetime, *, holiday: bool = False) -> bool:
        """Return whether the opening hours include a local datetime."""
        minute = minute_of_week(local)
        if holiday and not self.holidays:
            return False
        return any(start <= minute < end for start, end in self.week)


def minute_of_week(local: datetime) -> int:
    """Return the minutes since Monday 00:00 of a local datetime.

    >>> minute_of_week(datetime(2026, 3, 3, 8, 30))
    1950
    """
    return local.weekday() * DAY + local.hour * 60 + local.minute


def _format_minute_of_day(minute: int) -> str:
    hour = 24 if minute == DAY else minute // 60 % 24  # the day ends at 24:00, and an hour later it is 01:00
    return f"{hour:02}:{minute % 60:02}"


def _format_time_slot(slot: Slot) -> str:
    start, end = slot
    return f"{_format_minute_of_day(start)}-{_format_minute_of_day(end)}"


def _group_days_by_slots(days: tuple[tuple[Slot, ...], ...]) -> list[tuple[list[int], tuple[Slot, ...]]]:
    """Group the weekdays that have the same time slots, in order, leaving out closed days."""
    weekdays_by_slots: dict[tuple[Slot, ...], list[int]] = {}
    for weekday, slots in enumerate(days):
        if slots:
            weekdays_by_slots.setdefault(slots, []).append(weekday)
    return [(weekdays, slots) for slots, weekdays in weekdays_by_slots.items()]


def _group_consecutive_days(days: list[int]) -> list[tuple[int, int]]:
    """Return the first and last day of each run of consecutive days."""
    runs: list[list[int]] = []
    for day in days:
        if runs and day - 1 == runs[-1][-1]:
            runs[-1].append(day)
        else:
            runs.append([day])
    return [(run[0], run[-1]) for run in runs]


def _format_day_ranges(days: list[int]) -> str:
    ranges = []
    for first, last in _group_consecutive_days(days):
        if first == last:
            ranges.append(SHORT[first])
        else:
            ranges.append(f"{SHORT[first]}-{SHORT[last]}")
    return ",".join(ranges)


def is_probable_am_pm_mistake(slot: Slot) -> bool:
    """Return whether an overnight slot probably meant the afternoon.

    For example, 09:00-05:00 is stored as ending at 5 am on the next day. Twelve hours earlier it is 17:00, which is on
    the opening day and not before the opening, so 09:00-17:00 was probably meant.
    """
    start, end = slot
    opens_before_1_pm = start < 13 * 60
    closes_from_1_am = end >= DAY + 60  # no afternoon time is written with the hour 0, so 00:30 is no mistake
    afternoon_end = end - DAY // 2
    return opens_before_1_pm and closes_from_1_am and start <= afternoon_end < DAY


def _describe_time_slot(slot: Slot) -> str:
    start, end = map(_format_minute_of_day, slot)
    # A slot such as 22:00–06:00 is plainly overnight. Only one that looks like a mistake needs "next day" spelt out.
    until = _("次日 %(time)s") % {"time": end} if is_probable_am_pm_mistake(slot) else end
    return f"{start}–{until}"


def describe_opening_hours(hours: OpeningHours | None) -> str:
    """Describe opening hours in the visitor's language."""
    if hours is None:
        return _("未登记开放时间")

    names = (_("周一"), _("周二"), _("周三"), _("周四"), _("周五"), _("周六"), _("周日"))
    parts = []
    whole_day = _("全天")
    for days, slots in _group_days_by_slots(hours.days):
        day_ranges = []
        for first, last in _group_consecutive_days(days):
            if first == last:
                day_ranges.append(names[first])
            else:
                day_ranges.append(_("%(a)s至%(b)s") % {"a": names[first], "b": names[last]})

        days_text = _("每天") if len(days) == len(names) else _("、").join(day_ranges)
        is_open_all_day = slots == ((0, DAY),)
        times_text = whole_day if is_open_all_day else _("、").join(map(_describe_time_slot, slots))
        parts.append(f"{days_text} {times_text}")

    if not hours.holidays:
        parts.append(_("节假日休息"))

    return _("；").join(parts)
