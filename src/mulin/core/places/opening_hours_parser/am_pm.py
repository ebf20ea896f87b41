"""Deciding whether an opening or closing time means the morning or the afternoon, and rejecting it in doubt.

Every minute here is counted from the midnight before the opening.
"""

from __future__ import annotations

from dataclasses import dataclass

from mulin.core.places.opening_hours import DAY, is_probable_am_pm_mistake
from mulin.core.places.opening_hours_parser.errors import AmbiguousTimeError, UnparsableHoursError

_TWELVE_HOURS = 12 * 60
_1_AM = 1 * 60
_5_AM = 5 * 60
_11_AM = 11 * 60
_1_PM = 13 * 60


@dataclass(frozen=True)
class WrittenTime:
    """A time of day, with what its wording says about the half of the day."""

    minute: int  # the time taken literally, so that a bare 5点 (5 o'clock) is 05:00
    has_day_part: bool  # it names its part of the day, as 下午2点 and 2pm do
    is_half_of_day_known: bool  # it has a day part, or only a 24-hour clock writes it so, as 02:00 and 14:00
    may_mean_pm: bool  # its half of the day is unknown, and it is so early that the afternoon is as likely, as 2:00
    is_on_next_day: bool  # it follows 次日 (on the next day)
    is_on_24_hour_clock: bool  # the whole text is known to use that clock

    @property
    def is_certain(self) -> bool:
        """Return whether the time is taken literally, whatever the times beside it are."""
        return self.is_on_24_hour_clock or self.has_day_part or self.is_on_next_day


def resolve_opening_minute(opening: WrittenTime, *, previous_closing_minute: int | None) -> int:
    """Return the minute at which a slot opens; reject an early hour that may be meant as an afternoon one."""
    if opening.is_certain:
        return opening.minute

    # A slot that opens before the previous one has closed suggests a 12-hour clock.
    is_out_of_order = previous_closing_minute is not None and opening.minute < previous_closing_minute
    if opening.minute < _5_AM and (opening.may_mean_pm or is_out_of_order):  # 2:00-4:00
        raise AmbiguousTimeError
    # A later morning hour is believed unless it is out of order, as 6:00 is in 8:00-11:30，6:00-9:00.
    if opening.minute < _11_AM and is_out_of_order and not opening.is_half_of_day_known:
        raise AmbiguousTimeError

    return opening.minute


def resolve_closing_minute(opening: WrittenTime, closing: WrittenTime) -> int:
    """Return the minute at which a slot closes, above `DAY` if that is after midnight; reject a doubtful one."""
    if not closing.is_certain:
        if _closes_twelve_hours_later(opening, closing):
            return closing.minute + _TWELVE_HOURS
        if _can_be_read_in_two_ways(opening, closing):
            raise AmbiguousTimeError

    runs_overnight = closing.minute <= opening.minute  # 22:00-06:00
    if runs_overnight:
        return closing.minute + DAY
    if closing.is_on_next_day:  # 8:00 to 9:00 on the next day is longer than a day
        raise UnparsableHoursError
    return closing.minute


def _closes_twelve_hours_later(opening: WrittenTime, closing: WrittenTime) -> bool:
    """Return whether a bare closing hour certainly means the afternoon, as the 5 does in "2pm to 5"."""
    uses_12_hour_clock = opening.has_day_part and _1_AM <= closing.minute < _1_PM
    is_too_early_as_written = closing.minute <= opening.minute
    fits_twelve_hours_later = opening.minute < closing.minute + _TWELVE_HOURS <= DAY
    return uses_12_hour_clock and is_too_early_as_written and fits_twelve_hours_later


def _can_be_read_in_two_ways(opening: WrittenTime, closing: WrittenTime) -> bool:
    """Return whether a slot whose closing time names no part of the day has a second likely meaning."""
    # 6点到9点 (6 to 9) may be a morning or an evening. A slot that lasts until 11 is believed to be a morning.
    may_be_morning_or_evening = opening.may_mean_pm and closing.minute < _11_AM
    if may_be_morning_or_evening:
        return True

    runs_overnight = closing.minute <= opening.minute
    return runs_overnight and _is_overnight_slot_doubtful(opening, closing)


def _is_overnight_slot_doubtful(opening: WrittenTime, closing: WrittenTime) -> bool:
    may_close_on_same_day = closing.minute + _TWELVE_HOURS > opening.minute  # "9 to 5" probably closes at 17:00
    uses_12_hour_clock = opening.has_day_part  # "10pm to 6" does not say which 6 is meant
    if not closing.is_half_of_day_known and (may_close_on_same_day or uses_12_hour_clock):
        return True
    return is_probable_am_pm_mistake((opening.minute, closing.minute + DAY))  # 09:00-05:00 for 09:00-17:00
