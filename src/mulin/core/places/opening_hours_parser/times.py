"""Collecting the times in opening hours, and pairing them into slots of an opening and a closing minute."""

from __future__ import annotations

from datetime import timedelta

from mulin.core.parsing import match_time_of_day
from mulin.core.places.opening_hours import DAY, Slot
from mulin.core.places.opening_hours_parser.am_pm import WrittenTime, resolve_closing_minute, resolve_opening_minute
from mulin.core.places.opening_hours_parser.errors import AmbiguousTimeError, UnparsableHoursError

_DAY_PARTS_BY_MEAL = {"早餐": "上午", "晚餐": "下午"}  # breakfast is in the morning, and dinner after noon
_AFTER_NOON_PREFIXES = ("下", "傍", "晚", "夜")  # the words for afternoon, dusk, evening and night begin with these


class TimeCollector:
    """The times that have been read and not yet given to any days."""

    def __init__(self, *, is_on_24_hour_clock: bool) -> None:
        self._is_on_24_hour_clock = is_on_24_hour_clock

        self.minutes: list[int] = []  # since midnight: opening, closing, opening, closing, …
        self.mentions_afternoon = False
        self._unclosed_opening: WrittenTime | None = None

        # These words have been read, and wait for the times that they are about.
        self.pending_day_part = ""  # such as 下午 (afternoon)
        self._is_next_day_pending = False
        self._is_break_pending = False

    @property
    def awaits_closing_time(self) -> bool:
        """Return whether the last slot has only its opening time so far."""
        return self._unclosed_opening is not None

    def note_day_part(self, word: str) -> None:
        """Note that the next time is in a part of the day, such as 下午 (afternoon)."""
        self.pending_day_part = _DAY_PARTS_BY_MEAL.get(word, word)
        if self.pending_day_part.startswith(_AFTER_NOON_PREFIXES):
            self.mentions_afternoon = True

    def note_next_day(self) -> None:
        """Note that the next time is on the following day."""
        self._is_next_day_pending = True

    def note_break(self) -> None:
        """Note that the slot before or after this word is a break, such as lunch."""
        self._is_break_pending = True

    def add_whole_day(self) -> None:
        """Add the slot from midnight to midnight; reject it between an opening and its closing."""
        if self.awaits_closing_time:
            raise UnparsableHoursError

        self.minutes += [0, DAY]

    def add_time(self, text: str) -> None:
        """Open a slot at a time such as 8:30, or close the slot that is open."""
        time = self._parse_time(text)
        last_minute = self.minutes[-1] if self.minutes else None

        if self._unclosed_opening is None:
            self.minutes.append(resolve_opening_minute(time, previous_closing_minute=last_minute))
            self._unclosed_opening = time
        else:
            self.minutes.append(resolve_closing_minute(self._unclosed_opening, time))
            self._unclosed_opening = None

        self.pending_day_part = ""
        self._is_next_day_pending = False

    def _parse_time(self, text: str) -> WrittenTime:
        is_bare_hour = text.isdigit() and len(text) < 3
        clock_text = f"{text}点" if is_bare_hour else text  # 点 is "o'clock"
        parsed_time = match_time_of_day(self.pending_day_part + clock_text)
        if parsed_time is None:
            raise AmbiguousTimeError if self.pending_day_part else UnparsableHoursError

        return WrittenTime(
            minute=parsed_time.after_midnight // timedelta(minutes=1),
            has_day_part=bool(self.pending_day_part) or text.endswith(("am", "pm")),
            is_half_of_day_known=parsed_time.is_half_of_day_known,
            may_mean_pm=parsed_time.may_mean_pm,
            is_on_next_day=self._is_next_day_pending,
            is_on_24_hour_clock=self._is_on_24_hour_clock,
        )

    def is_last_slot_within_previous(self) -> bool:
        """Return whether the last slot lies within the one before it, as in 8:30-17:00 (12:00-13:30)."""
        if len(self.minutes) < 4 or self.awaits_closing_time:
            return False
        outer_start, outer_end, inner_start, inner_end = self.minutes[-4:]
        return outer_start < inner_start < inner_end < outer_end

    def cut_out_pending_break(self) -> None:
        """Turn 8-17 and a break of 12-13 into 8-12 and 13-17, once both slots and the word for a break are read."""
        if self._is_break_pending and self.is_last_slot_within_previous():
            self.minutes[-4:] = sorted(self.minutes[-4:])
            self._is_break_pending = False

    def pair_into_slots(self) -> set[Slot]:
        """Return the times as slots; reject an opening without a closing, and a break without its times."""
        if self.awaits_closing_time or self._is_break_pending:
            raise UnparsableHoursError

        opening_minutes = self.minutes[::2]
        closing_minutes = self.minutes[1::2]
        return set(zip(opening_minutes, closing_minutes, strict=True))

    def clear(self) -> None:
        """Forget the slots and the part of the day, once they have been used."""
        self.minutes = []
        self.mentions_afternoon = False
        self.pending_day_part = ""
